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

/**
 * The log fields that control where a message is printed. Log implementations read them through
 * this type; callers pass one of the constants below.
 */
export type LogSwitches = Partial<Record<LogSwitch, unknown>>;
type LogSwitch = 'isForPeople' | 'isProgress' | 'overridesQuiet' | 'isAboutOption';

/** Marks an `info` message for the CLI to print. It does not print other `info` messages. */
export const FOR_PEOPLE: LogSwitches = { isForPeople: true };
/** Like `FOR_PEOPLE`, for a message that only reports the progress of a slow step. */
export const PROGRESS: LogSwitches = { isForPeople: true, isProgress: true };
/** Marks a warning that is printed even with `--quiet`. */
export const DESPITE_QUIET: LogSwitches = { overridesQuiet: true };
/** Marks a warning about an option. These are the only warnings that an agent prints. */
export const ABOUT_OPTION: LogSwitches = { isAboutOption: true };

/** A log that discards every line. It is the default of the option `log`. */
export const silentLog: Log = { debug() {}, info() {}, warn() {}, error() {} };
