/** Entry point of the separately built JavaScript bundle for `flockstep results`. */
import { results } from '../commands/results.ts';
import { createMain } from '../run-command.ts';

export const answer = createMain({ perform: results });
