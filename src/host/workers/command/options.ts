/** The options that apply to every command that a master runs, with their defaults. */
import { STREAM_BYTES_MAX_DEFAULT } from '../../../base/records/limits.ts';
import { KILL_GRACE_MS } from '../../../base/records/timing.ts';

export interface CommandOptions {
  /** The time that a command has to exit after SIGTERM, before it gets SIGKILL. */
  readonly killGraceMs: number;
  /** How long the leftover processes of a command may hold its output after it exits. */
  readonly leftoverWaitMs: number;
  /**
   * The number of bytes of each output stream to keep in the log. The same limit applies to the
   * output in the item's result, unless the item has an `OutputSpool` (a directory for long
   * output), whose `bytesMax` then applies instead.
   */
  readonly outputBytesMax: number;
}

export const COMMAND_DEFAULTS: CommandOptions = {
  killGraceMs: KILL_GRACE_MS,
  leftoverWaitMs: 5000,
  outputBytesMax: STREAM_BYTES_MAX_DEFAULT,
};
