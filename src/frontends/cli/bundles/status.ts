/** Entry point of the separately built JavaScript bundle for `flockstep status`. */
import { status } from '../commands/status.ts';
import { createMain } from '../run-command.ts';

/** The bundle's main function, which start.ts calls. It runs a command line and exits. */
export const answer = createMain({ perform: status });
