/** A structured log. A pino instance satisfies this interface. */
export interface Log {
  debug(fields: Record<string, unknown>, message: string): void;
  info(fields: Record<string, unknown>, message: string): void;
  warn(fields: Record<string, unknown>, message: string): void;
  error(fields: Record<string, unknown>, message: string): void;
}

/** A log that discards every line. It is the default of the option `log`. */
export const silentLog: Log = { debug() {}, info() {}, warn() {}, error() {} };
