/**
 * The output streams of the current command. They are the process's own, unless a caller passed
 * others to `runCommand`. `agent` and the `top` screen always use the process's own streams.
 */
import type { Writable } from 'node:stream';

export interface OutputStream extends Writable {
  readonly isTTY: boolean;
  readonly columns: number;
  /** Absent for an in-memory stream. */
  readonly fd?: number;
}

export interface Streams {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
}

export let streams: Streams = process;

export const setStreams = (given: Streams): void => void (streams = given);
