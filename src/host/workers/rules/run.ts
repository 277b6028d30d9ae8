/**
 * A pure state machine for one execution of a command (command/run.ts). The state has two parts:
 *
 * - Phase: starting -> running -> leftovers -> ended. A failed start skips `running`.
 * - Termination: none -> SIGTERM -> SIGKILL. Killing leftover processes skips SIGTERM.
 *
 * The two advance independently: a stop may be requested before the command starts, and SIGKILL may
 * be sent after the group leader exits. Guarantee: the first cause of a termination is never
 * overwritten, its SIGKILL is never postponed, and no event changes a run that has ended.
 */

/**
 * In the `leftovers` phase, the command's main process has exited, but other processes in its group
 * may still be running.
 */
type Phase = 'starting' | 'running' | 'leftovers' | 'ended';

/**
 * Why a command is terminated: it exceeded its time limit or its memory limit, or flockstep was
 * asked to stop it.
 */
export type StopCause = 'timeout' | 'memory' | 'stop';

interface Termination {
  readonly cause: StopCause | 'leftovers';
  /**
   * The signal to send. If the command has not started yet, it is signalled as soon as it starts.
   */
  readonly signal: 'SIGTERM' | 'SIGKILL';
  /** When the grace period ends and SIGKILL is due. */
  readonly killAtMs: number;
  /**
   * True if the termination interrupted the command, as opposed to arriving after it had already
   * finished.
   */
  readonly hasCutShort: boolean;
}

export interface RunState {
  readonly phase: Phase;
  readonly termination: Termination | null;
}

export type RunEvent =
  /**
   * `leader-ended` means that the command's main process (the group leader) has exited or failed to
   * start. `ended` means that its leftover processes have been dealt with too.
   */
  | { readonly kind: 'started' | 'leader-ended' | 'ended' }
  | { readonly kind: 'terminate'; readonly cause: StopCause; readonly killAtMs: number }
  /**
   * The termination's first signal is being sent to the process group. `hasMembers` is false if all
   * of its processes have already exited.
   */
  | { readonly kind: 'signalled'; readonly hasMembers: boolean }
  /** Some process still has stdout or stderr open after the command's main process has exited. */
  | { readonly kind: 'output-held' }
  /** The termination's `killAtMs` has been reached. */
  | { readonly kind: 'grace-over' }
  /** Processes that outlived the main process have not exited in time, and must be killed. */
  | { readonly kind: 'leftovers-overdue'; readonly nowMs: number };

export const STARTING_RUN: RunState = { phase: 'starting', termination: null };

const stepTermination = (current: Termination | null, event: RunEvent): Termination | null => {
  if (current === null) {
    const hasCutShort = false;
    if (event.kind === 'terminate')
      return { cause: event.cause, signal: 'SIGTERM', killAtMs: event.killAtMs, hasCutShort };
    if (event.kind === 'leftovers-overdue')
      return { cause: 'leftovers', signal: 'SIGKILL', killAtMs: event.nowMs, hasCutShort };
    return null;
  }
  switch (event.kind) {
    case 'terminate':
      return event.killAtMs < current.killAtMs ? { ...current, killAtMs: event.killAtMs } : current;
    case 'signalled':
      return { ...current, hasCutShort: event.hasMembers };
    case 'output-held':
      // A process that has left the group (setsid) may still be writing output. A stop truncates
      // that output, so the command counts as cut short even if its group is empty.
      return current.cause === 'stop' ? { ...current, hasCutShort: true } : current;
    case 'grace-over':
      return { ...current, signal: 'SIGKILL' };
    default:
      return current;
  }
};

export const stepRun = (state: RunState, event: RunEvent): RunState => {
  if (state.phase === 'ended') return state;
  switch (event.kind) {
    case 'started':
      return { ...state, phase: 'running' };
    case 'leader-ended':
      return { ...state, phase: 'leftovers' };
    case 'ended':
      return { ...state, phase: 'ended' };
    default:
      return { ...state, termination: stepTermination(state.termination, event) };
  }
};

type TerminationFlag = 'exceededMemory' | 'timedOut' | 'isStopped' | 'leftoversKilled';

/** What the termination means for the command's result. At most one field is true. */
export const terminationFlagsOf = ({
  termination,
}: RunState): Readonly<Record<TerminationFlag, boolean>> => ({
  exceededMemory: termination?.cause === 'memory' && termination.hasCutShort,
  timedOut: termination?.cause === 'timeout' && termination.hasCutShort,
  isStopped: termination?.cause === 'stop' && termination.hasCutShort,
  leftoversKilled: termination?.cause === 'leftovers',
});
