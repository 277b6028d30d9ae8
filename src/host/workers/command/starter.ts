/**
 * The interface for starting a command, implemented by python-starter.ts and thread-starter.ts.
 *
 * Guarantee: the command leads its own session and process group, reads /dev/null, and writes to
 * the two pipes. It inherits no other descriptor, and no ignored or blocked signal. Its program is
 * found as execvp finds it.
 */
import { constants } from 'node:os';
import type { AttemptUsage } from '../../../base/records/items/item.ts';
import { hasRawBytes } from '../../../base/strings/bytes.ts';
import type { CapturePipe } from './capture-pipe.ts';

export interface StartRequest {
  readonly argv: readonly string[];
  /** An absolute path that exists. Default: the working directory of this process. */
  readonly directory?: string | undefined;
  /** The environment that all commands share. It is the same object until `--setup` changes it. */
  readonly common: Readonly<Record<string, string>>;
  /** This command's own variables, which are added to `common`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly stdout: CapturePipe;
  readonly stderr: CapturePipe;
}

export interface StartEvents {
  /**
   * Called when the command has started. With resident-starter.ts, which reuses one process for
   * many commands, it is called again with the new pid if that process has to be replaced before it
   * can run the command.
   */
  started(pid: number): void;
  /** Called instead of `started` if the start fails. `start` never calls it synchronously. */
  failed(error: unknown): void;
  /**
   * Called when the command's main process has exited. `mayHaveLeftovers` is false if its process
   * group is known to be empty. `usage` covers that process and the children that it waited for.
   */
  ended(
    exitStatus: number | null,
    signal: string | null,
    mayHaveLeftovers: boolean,
    usage?: AttemptUsage,
  ): void;
  /**
   * Called instead of `ended` if the process stays alive to run the next command. The output has
   * already been read.
   */
  returned(exitStatus: number, usage: AttemptUsage): void;
  /**
   * True once flockstep has started terminating the command. After that, the starter must not call
   * `returned`.
   */
  isBeingEnded(): boolean;
  /**
   * Switches the command's `--timeout` off (false), or restarts it from zero (true). This excludes
   * the time that resident-starter.ts spends preparing its process.
   */
  setTimed(isTimed: boolean): void;
}

export interface Starter {
  start(request: StartRequest, events: StartEvents): void;
}

/**
 * Returns the arguments and `cwd` for spawn(). Node cannot pass a `cwd` that is not UTF-8, so in
 * that case a shell changes directory instead.
 */
export const spawnArgumentsOf = (
  argv: readonly string[],
  directory: string | undefined,
): { argv: readonly string[]; cwd: string | undefined } =>
  directory !== undefined && hasRawBytes(directory)
    ? { argv: ['/bin/sh', '-c', 'cd -P "$0" && exec "$@"', directory, ...argv], cwd: undefined }
    : { argv, cwd: directory };

const SIGNAL_NAMES = new Map<number, string>();
for (const [name, number] of Object.entries(constants.signals))
  if (!SIGNAL_NAMES.has(number)) SIGNAL_NAMES.set(number, name);

/** A real-time signal has no name, so signal 35 is called SIG35. */
export const signalName = (signal: number): string => SIGNAL_NAMES.get(signal) ?? `SIG${signal}`;

/** Splits a wait(2) status into exit status and signal. */
export const decodeWaitStatus = (status: number): [number | null, string | null] => {
  const signal = status & 0x7f;
  return signal === 0 ? [(status >> 8) & 0xff, null] : [null, signalName(signal)];
};
