/**
 * The streams on which the running command prints: those of the process, or those that a caller has
 * given to `runCommand`. `agent` and the screen of `top` always use those of the process.
 */
import type { Writable } from 'node:stream';

export interface OutputStream extends Writable {
  readonly isTTY: boolean;
  readonly columns: number;
  /** Absent for a stream in memory. */
  readonly fd?: number;
}

export interface Streams {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
}

export let streams: Streams = process;

export const setStreams = (given: Streams): void => void (streams = given);
