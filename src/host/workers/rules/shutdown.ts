/**
 * A pure state machine that shuts down the workers within a deadline. When a worker reports that it
 * is idle (READY), it is sent STOP with a token, which it must echo in an ACK.
 *
 * Guarantee: STOP is sent once, and only to an idle worker. A worker counts as stopped only when it
 * echoes the token issued to it for this shutdown. Workers that have not done so by the deadline
 * are reported as pending and not waited for. The deadline is checked only on a `poll` event, so
 * even with a grace period of 0, messages before the first poll are handled. An outcome is clean
 * only if no worker is pending and no error occurred.
 *
 * A pending worker's command may still be running. pool.ts kills its process group.
 */
import { hash } from 'node:crypto';
import { check } from '../../../base/errors/assert.ts';
import { isHex256, type Hex256 } from '../../../base/records/ids.ts';

/**
 * The token that a worker must echo to acknowledge its stop. `seed` is fresh for each shutdown. The
 * hashed text must match the fixed test vectors in test/unit/vectors/golden.json.
 */
export const shutdownToken = (seed: Hex256, worker: number): Hex256 => {
  check(isHex256(seed), 'a shutdown seed is 64 lowercase hex characters');
  check(Number.isSafeInteger(worker) && worker >= 1, 'workers are numbered from 1');
  return hash('sha256', `symcc-shutdown-v1\0${seed}\0${worker}`, 'hex');
};

export type WorkerPhase = 'busy' | 'stopping' | 'stopped';

/** Only a `current` ACK is accepted. All others are quarantined: counted, but otherwise ignored. */
export type AckClass =
  /** The sender is not a worker of this pool. */
  | 'unowned'
  /** The message is not an ACK, or its worker number does not match its sender. */
  | 'malformed'
  /** No ACK is expected, because the worker was sent no STOP or has acknowledged already. */
  | 'missing'
  /** The token belongs to an earlier shutdown or to another worker. */
  | 'stale'
  | 'current';

export interface Ack {
  readonly worker: number;
  readonly token: string;
}

export interface ShutdownState {
  readonly seed: string;
  readonly startedAtMs: number;
  readonly graceMs: number;
  /** Indexed by worker - 1. */
  readonly phases: readonly WorkerPhase[];
  /** The number of results that the master failed to handle during the shutdown. */
  readonly resultErrors: number;
  readonly quarantinedAcks: number;
  readonly communicationErrors: number;
  readonly ended: boolean;
}

export type ShutdownEvent =
  /** A command has finished. `accepted` is false if the master failed to handle its result. */
  | { readonly kind: 'result'; readonly worker: number; readonly accepted: boolean }
  | { readonly kind: 'ready'; readonly worker: number }
  /** `source` is the worker that sent the message. `ack` is null if the message was malformed. */
  | { readonly kind: 'ack'; readonly source: number; readonly ack: Ack | null }
  | { readonly kind: 'communication-error' }
  /**
   * The process that hosts the workers has died. This counts as an error, and ends the shutdown
   * before its deadline.
   */
  | { readonly kind: 'gone' }
  /** Checks the deadline. */
  | { readonly kind: 'poll' };

export type ShutdownEffect =
  | { readonly kind: 'send-stop'; readonly worker: number; readonly token: string }
  | { readonly kind: 'end' };

export interface ShutdownStep {
  readonly state: ShutdownState;
  readonly effects: readonly ShutdownEffect[];
}

export const classifyAck = (state: ShutdownState, source: number, ack: Ack | null): AckClass => {
  const phase = state.phases[source - 1];
  if (phase === undefined) return 'unowned';
  if (ack === null || ack.worker !== source) return 'malformed';
  if (phase !== 'stopping') return 'missing';
  return ack.token === shutdownToken(state.seed, source) ? 'current' : 'stale';
};

/** Sends STOP to the workers that are already idle. */
export const startShutdown = (
  options: { seed: string; graceMs: number; workers: number; ready: ReadonlySet<number> },
  nowMs: number,
): ShutdownStep => {
  check(options.graceMs >= 0, 'a shutdown grace is not negative');
  const phases = Array.from({ length: options.workers }, (): WorkerPhase => 'busy');
  const state: ShutdownState = {
    seed: options.seed,
    startedAtMs: nowMs,
    graceMs: options.graceMs,
    phases,
    resultErrors: 0,
    quarantinedAcks: 0,
    communicationErrors: 0,
    ended: false,
  };
  return options.workers === 0 ? end(state) : stopWorkers(state, [...options.ready]);
};

/** An ended shutdown ignores all events, so that late messages cannot change its outcome. */
export const stepShutdown = (
  state: ShutdownState,
  event: ShutdownEvent,
  nowMs: number,
): ShutdownStep => {
  if (state.ended) return { state, effects: [] };
  check(nowMs >= state.startedAtMs, 'the shutdown clock is monotonic');
  switch (event.kind) {
    case 'result':
      return {
        state: event.accepted ? state : incrementCounter(state, 'resultErrors'),
        effects: [],
      };
    case 'ready':
      return stopWorkers(state, [event.worker]);
    case 'ack':
      return onAck(state, event.source, event.ack);
    case 'communication-error':
      return { state: incrementCounter(state, 'communicationErrors'), effects: [] };
    case 'gone':
      return end(incrementCounter(state, 'communicationErrors'));
    case 'poll':
      return nowMs < state.startedAtMs + state.graceMs ? { state, effects: [] } : end(state);
  }
};

const stopWorkers = (state: ShutdownState, ready: readonly number[]): ShutdownStep => {
  // A READY from an unknown worker, or from one that was sent STOP, must not cause another STOP.
  const workers = ready.filter((worker) => state.phases[worker - 1] === 'busy');
  const stops = workers.map((worker) => ({ worker, token: shutdownToken(state.seed, worker) }));
  return {
    state: workers.reduce((before, worker) => withPhase(before, worker, 'stopping'), state),
    effects: stops.map((stop) => ({ kind: 'send-stop', ...stop })),
  };
};

const onAck = (before: ShutdownState, source: number, ack: Ack | null): ShutdownStep => {
  if (classifyAck(before, source, ack) !== 'current')
    return { state: incrementCounter(before, 'quarantinedAcks'), effects: [] };
  const state = withPhase(before, source, 'stopped');
  return state.phases.every((phase) => phase === 'stopped') ? end(state) : { state, effects: [] };
};

const end = (state: ShutdownState): ShutdownStep => ({
  state: { ...state, ended: true },
  effects: [{ kind: 'end' }],
});

const incrementCounter = (
  state: ShutdownState,
  counter: 'resultErrors' | 'quarantinedAcks' | 'communicationErrors',
): ShutdownState => ({ ...state, [counter]: state[counter] + 1 });

const withPhase = (state: ShutdownState, worker: number, phase: WorkerPhase): ShutdownState => ({
  ...state,
  phases: state.phases.with(worker - 1, phase),
});

/** Returns the workers that have stopped or, if `stopped` is false, those that have not. */
const selectWorkers = (state: ShutdownState, stopped: boolean): number[] =>
  state.phases.flatMap((phase, index) => ((phase === 'stopped') === stopped ? [index + 1] : []));

/** Summarizes a shutdown. The result has the fields of ShutdownOutcome in base/ports/workers.ts. */
export const shutdownOutcome = (state: ShutdownState, nowMs: number) => {
  const pending = selectWorkers(state, false);
  return {
    clean: pending.length === 0 && state.communicationErrors === 0 && state.resultErrors === 0,
    acknowledged: selectWorkers(state, true),
    pending,
    quarantinedAcks: state.quarantinedAcks,
    communicationErrors: state.communicationErrors,
    elapsedMs: nowMs - state.startedAtMs,
  };
};
