/** Entry point of the separately built JavaScript bundle for `flockstep agent`. */
import '../../../host/fs/hangs/install.ts';
import { agent } from '../commands/agent.ts';
import { createMain } from '../run-command.ts';

/** The bundle's main function, which start.ts calls. It runs a command line and exits. */
export const answer = createMain({ perform: agent });
