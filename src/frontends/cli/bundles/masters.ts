/** Entry point of the separately built JavaScript bundle for `run`, `master` and `explore`. */
import '../../../host/fs/hangs/install.ts';
import { runMasters } from '../commands/masters.ts';
import { createMain } from '../run-command.ts';
import { withUserCommand } from '../user-command.ts';

/** The bundle's main function, which start.ts calls. It runs a command line and exits. */
export const answer = createMain({ perform: runMasters, withUserCommand });
