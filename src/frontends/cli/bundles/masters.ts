/** Entry point of the separately built JavaScript bundle for `run`, `master` and `explore`. */
import '../../../host/fs/hangs/install.ts';
import { runMasters } from '../commands/masters.ts';
import { answerWith } from '../run-command.ts';
import { withUserCommand } from '../user-command.ts';

export const answer = answerWith({ perform: runMasters, withUserCommand });
