/** Entry point of the separately built JavaScript bundle for `flockstep status`. */
import { status } from '../commands/status.ts';
import { answerWith } from '../run-command.ts';

export const answer = answerWith({ perform: status });
