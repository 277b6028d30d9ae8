/**
 * This argument marks a command that runs in a persistent ("resident") process, which is reused
 * across items (host/workers/command/resident-starter.ts).
 */
export const RESIDENT_MARK = '--flockstep-resident';

/**
 * The exit status reported for a command if the persistent process exits without replying, even if
 * it exits with 0.
 */
export const RESIDENT_EXITED = 70;

/**
 * Whether the command runs in a persistent process. Besides the marker, this checks for the Python
 * worker script, because an ordinary command could receive the marker as an item's value.
 */
export const isResident = (argv: readonly string[]): boolean =>
  argv.at(-3) === RESIDENT_MARK && argv.at(-5)?.endsWith('/_worker.py') === true;
