/** A structured log. A pino instance satisfies this interface. */
export interface Log {
  debug(fields: Record<string, unknown>, message: string): void;
  info(fields: Record<string, unknown>, message: string): void;
  warn(fields: Record<string, unknown>, message: string): void;
  error(fields: Record<string, unknown>, message: string): void;
}

/** The fields of an `info` line that the command line prints. It drops the others. */
export const FOR_PEOPLE = { isForPeople: true } as const;
/** The fields of such a line that only says how far a slow step has come. */
export const PROGRESS = { isForPeople: true, isProgress: true } as const;
/** The fields of a warning that is printed also with `--quiet`. */
export const DESPITE_QUIET = { overridesQuiet: true } as const;

/** A log that discards every line. It is the default of the option `log`. */
export const silentLog: Log = { debug() {}, info() {}, warn() {}, error() {} };
