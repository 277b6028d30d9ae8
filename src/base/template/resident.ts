/** A command with this word runs in a lasting process (host/workers/command/resident-starter.ts). */
export const RESIDENT_MARK = '--flockstep-resident';

/** The status of a command whose process has exited instead of answering, even with status 0. */
export const RESIDENT_EXITED = 70;

/** The script's name keeps an ordinary command from matching by a value of its item. */
export const isResident = (argv: readonly string[]): boolean =>
  argv.at(-3) === RESIDENT_MARK && argv.at(-5)?.endsWith('/_worker.py') === true;
