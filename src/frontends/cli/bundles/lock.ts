/**
 * Entry point of the JavaScript bundle for `flockstep lock`. It shares no parser or output code
 * with the other commands, because those load the coordinator and wrap the file calls.
 */
import { exactArguments } from '../../../host/process/raw-bytes.ts';
import { asksForHelp } from '../lock/arguments.ts';
import { lock } from '../lock/lock.ts';

/** The bundle's main function, which start.ts calls. It runs a command line and exits. */
export const answer = async (words: readonly string[]): Promise<never> =>
  asksForHelp(words)
    ? (await import('./all.ts')).answer(words)
    : lock(exactArguments(words).slice(1));
