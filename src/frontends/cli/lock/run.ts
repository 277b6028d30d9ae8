/** Runs a command while its lock is held, and forwards signals to it. */
import { constants } from 'node:os';
import { errnoOf } from '../../../base/errors/errors.ts';
import { HELD_VARIABLE, inheritedNonces, LockedCommand } from '../../../host/lock/command.ts';
import type { Holding } from '../../../host/lock/holding.ts';
import { Child, type ChildEnd } from '../../../host/process/child.ts';
import { processState } from '../../../host/process/process-table.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import { ignoresHangup, listen } from '../../terminal/stop-signals.ts';

export interface Invocation {
  readonly words: readonly string[];
  readonly stdio: (number | 'ignore')[];
  readonly log: (text: string) => void;
}

export type Ending = Pick<ChildEnd, 'status' | 'signal' | 'startError'>;

/** These ask the whole command to end. The others are messages for its first process. */
const ENDING_SIGNALS = new Set(['SIGTERM', 'SIGHUP', 'SIGINT', 'SIGQUIT']);
const TRACK_MS = 250;
const LEFTOVER_NOTICE_MS = 3_000;

/** Calls `onSignal` for each signal that would otherwise end this process. */
export const onSignals = (onSignal: (signal: NodeJS.Signals) => void): (() => void) => {
  const stopListening = listen(onSignal);
  process.on('SIGQUIT', onSignal);
  return () => {
    stopListening();
    process.off('SIGQUIT', onSignal);
  };
};

/** Whether a terminal's Ctrl-C reaches this process group, and so the command too. */
const isInForeground = (): boolean => {
  const own = processState(process.pid);
  return own?.group === own?.foregroundGroup;
};

export const statusOf = ({ status, signal, startError }: Ending): number => {
  if (startError !== null) return errnoOf(startError) === 'ENOENT' ? 127 : 126;
  return status ?? 128 + (signal === null ? 0 : constants.signals[signal]);
};

const start = ({ words, stdio }: Invocation, holding: Holding): Child => {
  // Node resets ignored signals in its children, so nohup must be applied again.
  const [file = '', ...args] = ignoresHangup() ? ['nohup', ...words] : words;
  const env = {
    ...exactEnvironment(),
    FLOCKSTEP_LOCK_TOKEN: String(holding.token),
    [HELD_VARIABLE]: [...inheritedNonces(), holding.holder.nonce].join(':'),
  };
  return new Child(file, args, { env, stdio });
};

/**
 * Resolves when the lock may be released. A command that exits by itself may leave daemons behind.
 * One that was interrupted may have left its work running, so all its processes are awaited.
 */
export const runLocked = async (invocation: Invocation, holding: Holding): Promise<Ending> => {
  let child: Child;
  try {
    child = start(invocation, holding);
  } catch (error) {
    // Node throws some errors of exec, such as ENOTDIR, instead of emitting them.
    if (errnoOf(error) === undefined) throw error;
    return { status: null, signal: null, startError: error as Error };
  }
  const command = new LockedCommand(holding.holder);
  const first = child.process.pid === undefined ? null : processState(child.process.pid);
  if (first !== null) {
    command.add(first);
    holding.announce([first]);
  }
  const tracker = setInterval(() => holding.announce(command.trackDescendants()), TRACK_MS);
  let isInterrupted = false;
  onSignals((signal) => {
    if (!ENDING_SIGNALS.has(signal)) return child.signal(signal);
    isInterrupted = true;
    const isFromTerminal = (signal === 'SIGINT' || signal === 'SIGQUIT') && isInForeground();
    if (!isFromTerminal) command.signal(signal);
  });
  holding.signal.addEventListener('abort', () => void command.terminate());
  const ending = await child.ended;
  clearInterval(tracker);
  if (!isInterrupted && ending.signal === null && !holding.signal.aborted) return ending;
  const notice = setTimeout(() => {
    const pids = command.search().join(', ');
    invocation.log(`keeping the lock until the command's other processes have ended: ${pids}`);
  }, LEFTOVER_NOTICE_MS);
  await command.ended();
  clearTimeout(notice);
  return ending;
};
