/** The bundle of `status`. */
import { status } from '../commands/status.ts';
import { answerWith } from '../run-command.ts';

export const answer = answerWith({ perform: status });
