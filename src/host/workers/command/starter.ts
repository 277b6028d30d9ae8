/**
 * The interface for starting a command, implemented by python-starter.ts and thread-starter.ts.
 *
 * Guarantee: the command leads its own session and process group, reads /dev/null, and writes to
 * the two pipes. It inherits no other descriptor, and no ignored or blocked signal. Its program is
 * found as execvp finds it.
 */
import { constants } from 'node:os';
import type { Usage } from '../../../base/records/items/item.ts';
import { hasRawBytes } from '../../../base/strings/bytes.ts';
import type { CapturePipe } from './capture-pipe.ts';

export interface StartRequest {
  readonly argv: readonly string[];
  /** An absolute path that exists. Default: the working directory of this process. */
  readonly directory?: string | undefined;
  /** The environment that all commands share. It is the same object until `--setup` changes it. */
  readonly common: Readonly<Record<string, string>>;
  /** Added to `common`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly stdout: CapturePipe;
  readonly stderr: CapturePipe;
}

export interface StartEvents {
  /** Called again if another process takes the command over before it has begun. */
  started(pid: number): void;
  /** Called instead of `started`, and never synchronously by `start`. */
  failed(error: unknown): void;
  /**
   * The leader has ended. `mayBeLeft` is false if its group is known to be empty. `usage` covers the
   * leader and the processes that it has waited for.
   */
  ended(exitStatus: number | null, signal: string | null, mayBeLeft: boolean, usage?: Usage): void;
  /** Called instead of `ended` if the leader stays for the next command. Its output has been read. */
  returned(exitStatus: number, usage: Usage): void;
  /** True once the command has been told to end. It may then not call `returned`. */
  isBeingEnded(): boolean;
  /** False stops the timeout, and true begins it anew. */
  setTimed(isTimed: boolean): void;
}

export interface Starter {
  start(request: StartRequest, events: StartEvents): void;
}

/** Node cannot pass a directory whose name is not UTF-8, so a shell changes to that. */
export const forSpawn = (
  argv: readonly string[],
  directory: string | undefined,
): { argv: readonly string[]; cwd: string | undefined } =>
  directory !== undefined && hasRawBytes(directory)
    ? { argv: ['/bin/sh', '-c', 'cd -P "$0" && exec "$@"', directory, ...argv], cwd: undefined }
    : { argv, cwd: directory };

const SIGNALS = new Map<number, string>();
for (const [name, number] of Object.entries(constants.signals))
  if (!SIGNALS.has(number)) SIGNALS.set(number, name);

/** A real-time signal has no name, so signal 35 is called SIG35. */
export const signalName = (signal: number): string => SIGNALS.get(signal) ?? `SIG${signal}`;

/** Splits a wait(2) status into exit status and signal. */
export const endingOf = (status: number): [number | null, string | null] => {
  const signal = status & 0x7f;
  return signal === 0 ? [(status >> 8) & 0xff, null] : [null, signalName(signal)];
};
