/** Entry point of the separately built JavaScript bundle for `flockstep status`. */
import { status } from '../commands/status.ts';
import { createMain } from '../run-command.ts';

export const answer = createMain({ perform: status });
