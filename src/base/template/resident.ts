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
 * Also checks the script's name, so that an ordinary command does not match merely because an
 * item's value equals the marker.
 */
export const isResident = (argv: readonly string[]): boolean =>
  argv.at(-3) === RESIDENT_MARK && argv.at(-5)?.endsWith('/_worker.py') === true;
