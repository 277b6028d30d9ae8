/**
 * Accumulates one transition of the RPC caller's state machine: the new state and the ordered
 * effects. Also provides helpers for backoff, encoding requests and settling calls.
 */
import { hash } from 'node:crypto';
import { check } from '../../../../base/errors/assert.ts';
import { ACCEPT, REJECT, STATUS, acceptName, authName, rejectName, statusName } from '../status.ts';
import {
  PROCEDURE_STEPS,
  PROGRAM,
  PROGRAM_VERSION,
  RPC_VERSION,
  sealCall,
  workDigestOf,
  type CallStep,
  type UnsealedReply,
} from '../envelope.ts';
import { NO_VERIFIER } from '../authentication.ts';
import { successor } from '../sequence.ts';
import type {
  CallOutcome,
  RequesterConfig,
  RequesterCounters,
  RequesterEffect,
  RequesterState,
  SealedRequest,
  PendingCall,
  RequesterSession,
} from './state.ts';

export class Transition {
  /** A private copy, which only this transition modifies. */
  readonly state: { -readonly [Key in keyof RequesterState]: RequesterState[Key] };
  readonly config: RequesterConfig;
  readonly now: number;
  readonly effects: RequesterEffect[] = [];
  constructor(config: RequesterConfig, state: RequesterState, now: number) {
    this.config = config;
    this.state = { ...state };
    this.now = now;
  }

  /**
   * The current session. Use this only where a session must exist, such as when handling an
   * outstanding request.
   */
  get session(): RequesterSession {
    check(this.state.session !== null, 'the caller must have an open session');
    return this.state.session;
  }

  set(change: Partial<RequesterState>): void {
    Object.assign(this.state, change);
  }

  count(name: keyof RequesterCounters): void {
    const { counters } = this.state;
    this.set({ counters: { ...counters, [name]: counters[name] + 1 } });
  }

  post(name: string, text: string): void {
    this.effects.push({ kind: 'post', name, text });
  }

  withdraw(name: string): void {
    this.effects.push({ kind: 'withdraw', name });
  }

  /**
   * Adds a line to the outbox, the optional journal of outstanding calls. Without an outbox, the
   * line is not built.
   */
  record(line: () => string): void {
    if (this.config.durable) this.effects.push({ kind: 'record', line: line() });
  }

  settle(call: Pick<PendingCall, 'id'>, outcome: CallOutcome): void {
    this.effects.push({ kind: 'settle', id: call.id, outcome });
  }

  /**
   * The time of the next retry after `repetitions` earlier ones. The delay doubles up to the
   * maximum, with ±25% jitter.
   */
  nextRetryAt(repetitions: number): number {
    const { retryMs, retryMsMax } = this.config.timing;
    // Advance the xorshift32 generator. Its state is part of ours, which keeps transitions pure.
    let jitter = this.state.jitter;
    jitter ^= jitter << 13;
    jitter ^= jitter >>> 17;
    jitter ^= jitter << 5;
    jitter >>>= 0;
    this.state.jitter = jitter;
    const delayMs = Math.min(retryMsMax, retryMs * 2 ** Math.min(repetitions, 20));
    return this.now + delayMs * (0.75 + jitter / 2 ** 33);
  }

  /**
   * Picks a new verifier (a random instance id) and forgets the client id, so that the next
   * handshake registers this caller as a new client.
   */
  renewVerifier(): void {
    const draws = this.state.draws + 1;
    const text = `flockstep-requester-verifier-v1\0${this.state.seed}.${draws}`;
    this.set({ draws, verifier: hash('sha256', text, 'hex').slice(0, 32), client: null });
  }

  /** Encodes and signs a request with the next transaction id (xid). */
  seal(steps: readonly CallStep[]): SealedRequest {
    const { xid } = this.state;
    this.state.xid = successor(xid);
    return sealSteps(this.config, xid, steps);
  }
}

/**
 * Encodes and signs a request with the given xid. Retries reuse the text, so they have the same
 * bytes.
 */
export const sealSteps = (
  config: RequesterConfig,
  xid: number,
  steps: readonly CallStep[],
): SealedRequest => {
  const { epoch, endpoint: from, peer: to, credential, principal } = config;
  const target = { program: PROGRAM, version: PROGRAM_VERSION, procedure: PROCEDURE_STEPS };
  const workDigest = workDigestOf({ steps: [...steps], ...target }, principal);
  const call = config.sign({
    schema: 'flockstep-call-v1',
    epoch,
    from,
    to,
    xid,
    rpcVersion: RPC_VERSION,
    ...target,
    credential,
    verifier: NO_VERIFIER,
    steps: [...steps],
    workDigest,
  });
  return { text: sealCall(call), sent: { xid, workDigest } };
};

/**
 * The name of the ONC RPC error in a reply, such as AUTH_ERROR or PROG_MISMATCH, or null if the
 * call passed those protocol-level checks. Returns 'nothing' for a reply that is neither accepted
 * nor denied.
 */
export const rpcRefusal = (reply: UnsealedReply): string | null => {
  const { denied, accepted } = reply;
  if (denied !== null) {
    return denied.status === REJECT.AUTH_ERROR
      ? `${rejectName(denied.status)} ${authName(denied.authentication)}`
      : rejectName(denied.status);
  }
  if (accepted === null) return 'nothing';
  return accepted.status === ACCEPT.SUCCESS ? null : acceptName(accepted.status);
};

/**
 * Settles a call that was never sent, or whose latest request was certainly not executed. The
 * outcome is `refused`, unless an earlier request may have executed all or part of the call.
 */
export const settleUnexecuted = (
  transition: Transition,
  call: PendingCall,
  status: string,
  text: string,
): void => {
  // The call may still have been executed in an earlier session.
  if (call.mayHaveRun) return transition.settle(call, { kind: 'unknown', text, known: null });
  if (call.results.length === 0) return transition.settle(call, { kind: 'refused', status, text });
  // The first steps of the call completed before the peer answered DELAY ("try again later").
  // Report their results, followed by DELAY for the next step.
  const next = call.steps[0];
  const rest =
    next === undefined
      ? []
      : [{ step: next.step, status: STATUS.DELAY, result: null, text: text.slice(0, 512) }];
  transition.settle(call, {
    kind: 'replied',
    body: { status: STATUS.DELAY, results: [...call.results, ...rest] },
  });
};

const FORGOT_CALLER = 'no longer recognizes this caller, and may have restarted';
const INCOMPATIBLE = 'runs an incompatible release of flockstep';

/** What each error says about the called process. */
const PEER_ERRORS: Readonly<Record<string, string>> = {
  AUTH_ERROR: 'could not authenticate this caller; check that both use the same cluster key',
  BADSESSION: FORGOT_CALLER,
  DEADSESSION: 'has closed this connection to new calls',
  GARBAGE_ARGS: 'received a damaged copy of the call',
  PROG_MISMATCH: INCOMPATIBLE,
  PROG_UNAVAIL: 'does not accept this kind of call; check that both run the same release',
  RPC_MISMATCH: INCOMPATIBLE,
  SEQ_FALSE_RETRY:
    'has already received a different call with the same number; check that this ' +
    'caller is not running twice',
  STALE_CLIENTID: FORGOT_CALLER,
};

/** `name` is a status name, or an RPC error as returned by `rpcRefusal`. */
export const describePeerError = (name: string): string => {
  const meaning = PEER_ERRORS[name.split(' ')[0] ?? ''];
  return meaning === undefined
    ? `the called process returned error ${name}`
    : `the called process ${meaning} (${name})`;
};

export const describePeerStatus = (status: number): string => describePeerError(statusName(status));
