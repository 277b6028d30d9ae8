/** Entry point of the separately built JavaScript bundle for `flockstep results`. */
import { results } from '../commands/results.ts';
import { createMain } from '../run-command.ts';

/** The bundle's main function, which start.ts calls. It runs a command line and exits. */
export const answer = createMain({ perform: results });
