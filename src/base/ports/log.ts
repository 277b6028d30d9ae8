/** A structured log. A pino instance satisfies this interface. */
export interface Log {
  /** Logs debugging information. */
  debug(fields: Record<string, unknown>, message: string): void;
  /** Logs a normal event. */
  info(fields: Record<string, unknown>, message: string): void;
  /** Logs a non-fatal problem. */
  warn(fields: Record<string, unknown>, message: string): void;
  /** Logs a failure. */
  error(fields: Record<string, unknown>, message: string): void;
}

/** The fields that choose where a line is printed. Readers use this type, and writers the constants. */
export type LogSwitches = Partial<Record<LogSwitch, unknown>>;
type LogSwitch = 'isForPeople' | 'isProgress' | 'overridesQuiet' | 'isAboutOption';

/** The fields of an `info` line that the command line prints. It drops the others. */
export const FOR_PEOPLE: LogSwitches = { isForPeople: true };
/** The fields of such a line that only says how far a slow step has come. */
export const PROGRESS: LogSwitches = { isForPeople: true, isProgress: true };
/** The fields of a warning that is printed also with `--quiet`. */
export const DESPITE_QUIET: LogSwitches = { overridesQuiet: true };
/** The fields of a warning about an option. An agent prints no other warning. */
export const ABOUT_OPTION: LogSwitches = { isAboutOption: true };

/** A log that discards every line. It is the default of the option `log`. */
export const silentLog: Log = { debug() {}, info() {}, warn() {}, error() {} };
