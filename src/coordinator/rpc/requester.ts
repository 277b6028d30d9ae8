/**
 * The requester, the caller side of RPC, for one peer. Feeds incoming messages (mail) and timer
 * events to the state machine in rules/requester/requester.ts, and carries out the actions
 * (effects) that it returns, in order. A call is sent by posting it where the peer can read it, and
 * is withdrawn once it has been answered.
 *
 * Every call is eventually settled. All waiting goes through the injected `clock` and `mail`, and
 * no timer runs unless a call is outstanding. A failed send is retried like a lost message.
 *
 * The optional outbox is a journal of outstanding calls that lets a later process resume them. With
 * an outbox, a call is sent only after its journal line is durable. After an outbox failure,
 * nothing is sent until the outbox has been reopened. If another process has opened it, this
 * requester closes.
 */
import { errnoOf, isFlockstepError, messageOf } from '../../base/errors/errors.ts';
import type { JournalPort } from '../../base/ports/journal.ts';
import type { Announcement, MailPort } from '../../base/ports/mail.ts';
import { credentialOf, isVerified, signEnvelope, CREDENTIAL } from './rules/authentication.ts';
import type { ClusterKey } from '../../base/records/cluster-key.ts';
import type { CallStep, Principal } from './rules/envelope.ts';
import { recoverOutbox, snapshotLines } from './rules/requester/outbox.ts';
import { leftoverNames, resumeRequester, type ResumedCall } from './rules/requester/resume.ts';
import { isExpected, stepRequester } from './rules/requester/requester.ts';
import {
  REQUESTED_LIMITS,
  REQUESTER_TIMING,
  initialRequester,
  type CallOutcome,
  type RequesterConfig,
  type RequesterEffect,
  type RequesterEvent,
  type RequesterState,
  type RequesterTiming,
  type RequesterRandomValues,
} from './rules/requester/state.ts';
import type { SessionLimits } from './rules/replier/table.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { ignoreFailure, handledElsewhere } from '../../base/errors/expected-failures.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

export interface RequesterOutbox {
  readonly journal: JournalPort;
  /** The unique id of this master, under which it opens the journal. */
  readonly incarnation: string;
  /** Above this size the outbox is compacted to a snapshot. */
  readonly bytesMax: number;
  /** Receives the outcome of a call that a previous process sent. */
  readonly onResumed?: (call: ResumedCall, outcome: CallOutcome) => void;
}

export interface RequesterOptions extends Pick<ControlPorts, 'clock' | 'random'> {
  /** The name by which the peer addresses this caller, such as `rank-0`. */
  readonly endpoint: string;
  /** The endpoint name of the callee. */
  readonly peer: string;
  readonly epoch: string;
  readonly mail: MailPort;
  /** The identity to present in each call's credential. Default: the endpoint name. */
  readonly principal?: Principal;
  /** The host name in the credential, for diagnostics only. */
  readonly machine?: string;
  /**
   * The key that signs calls and verifies replies. Without a key, calls are unsigned and signed
   * replies are ignored.
   */
  readonly key?: ClusterKey;
  /** The session limits to ask the peer for. Default: `REQUESTED_LIMITS`. */
  readonly limits?: Partial<SessionLimits>;
  /** Asks the peer to journal the session, so that it survives a restart of the peer. */
  readonly persistent?: boolean;
  readonly timing?: Partial<RequesterTiming>;
  readonly outbox?: RequesterOutbox | undefined;
  /** Called with the number of calls that were just retransmitted. */
  readonly onResent?: (count: number) => void;
}

export interface RequesterCallOptions {
  readonly signal?: AbortSignal | undefined;
  /** A timeout, counted from the time of the call. Default: no limit. */
  readonly deadlineMs?: number | undefined;
  /** The call is safe to execute twice, so it is resent after its session is lost. */
  readonly guarded?: boolean;
  /**
   * Whether the reply must be cached. If so, the callee fails a request whose reply is too large to
   * cache. Otherwise, it sends such a reply without caching it. Default: true.
   */
  readonly cacheThis?: boolean;
}

/** An upper bound on the size of a reply's fields other than its body. */
const ENVELOPE_BYTES = 16 * 1024;

const configOf = (options: RequesterOptions): RequesterConfig => {
  const { endpoint, peer, epoch, key = null } = options;
  const principal = options.principal ?? { flavor: CREDENTIAL.NAMED, id: endpoint, groups: [] };
  return {
    endpoint,
    peer,
    epoch,
    principal,
    credential: credentialOf(principal, options.machine ?? ''),
    sign: (call) => signEnvelope(call, key),
    isAuthentic: (reply) => isVerified(reply, key),
    asked: { ...REQUESTED_LIMITS, ...options.limits },
    persistent: options.persistent ?? false,
    durable: options.outbox !== undefined,
    timing: { ...REQUESTER_TIMING, ...options.timing },
  };
};

export class Requester {
  readonly config: RequesterConfig;
  private readonly options: RequesterOptions;
  private currentState: RequesterState;
  /** When the state machine needs its next timer event, or Infinity if it needs none. */
  private wakeAt = Infinity;
  private lastCallId = 0;
  /** For each unsettled call, by id, the function that resolves its promise. */
  private readonly waiting = new Map<number, (outcome: CallOutcome) => void>();
  /** The unsettled calls that a previous process sent, by id. */
  private readonly resumed = new Map<number, ResumedCall>();
  /** Serializes sends and withdrawals that have the same message name. */
  private readonly mailQueue = new SerialQueue();
  /** Effects that wait for an outbox line to become durable. */
  private pendingEffects: RequesterEffect[] = [];
  private flushing: Promise<void> | null = null;
  private looping: Promise<void> = Promise.resolve();
  private isLooping = false;
  /** When the current `pause` is due to end, or -Infinity outside a pause. */
  private pausedUntil = -Infinity;
  /** Ends the current `pause` early. */
  private nudge: () => void = () => {};
  private mailWait: { readonly promise: Promise<void>; readonly until: number } | null = null;
  /**
   * The answers that the state machine has ignored. They are remembered so that later polls do not
   * submit and count the same answer again.
   */
  private readonly ignoredAnswers = new Map<string, string>();
  private readonly closing = new AbortController();
  /** Settles when the outbox has been opened. Null once it is open, or if there is none. */
  private ready: Promise<void> | null;
  /** The latest mail or outbox error, for diagnostics. */
  lastError = '';

  constructor(options: RequesterOptions) {
    this.options = options;
    this.config = configOf(options);
    this.currentState = initialRequester(this.drawRandomValues());
    this.ready = options.outbox === undefined ? null : this.open(options.outbox);
    // `call` rethrows this error. Catch it here too, so that it is not an unhandled rejection if no
    // call is made.
    this.ready?.catch((error: unknown) => {
      this.lastError = `outbox: ${messageOf(error)}`;
    });
  }

  get state(): RequesterState {
    return this.currentState;
  }

  /** Rejects only if the outbox cannot be opened. */
  async call(steps: readonly CallStep[], options: RequesterCallOptions = {}): Promise<CallOutcome> {
    if (this.ready !== null) await this.ready;
    const { signal, deadlineMs = Infinity, guarded = false, cacheThis = true } = options;
    if (signal?.aborted === true)
      return {
        kind: 'refused',
        status: 'CANCELLED',
        text: 'the call was cancelled before it was sent',
      };
    this.lastCallId += 1;
    const id = this.lastCallId;
    return new Promise((resolve) => {
      const cancel = (): void =>
        this.dispatch({ kind: 'cancel', id, text: 'the caller cancelled the call' });
      signal?.addEventListener('abort', cancel, { once: true });
      this.waiting.set(id, (outcome) => {
        signal?.removeEventListener('abort', cancel);
        resolve(outcome);
      });
      const deadlineAt = this.options.clock.now() + deadlineMs;
      this.dispatch({ kind: 'call', id, steps, guarded, cacheThis, deadlineAt });
    });
  }

  /**
   * Reports that the peer has left permanently. Calls that it has not answered get the outcome
   * `unknown`.
   */
  peerGone(text: string): void {
    this.readAnswers();
    this.dispatch({ kind: 'peer-gone', text });
  }

  /**
   * Settles all calls immediately. Without an outbox, outstanding calls are withdrawn. With one,
   * they stay posted, and the next process resumes them.
   */
  async close(): Promise<void> {
    if (this.ready !== null) await this.ready.catch(handledElsewhere);
    if (!this.state.closed) this.dispatch({ kind: 'close' });
    this.closing.abort();
    this.nudge();
    await this.flushing;
    await this.mailQueue.idle();
    await this.looping;
    this.options.outbox?.journal.close();
  }

  private drawRandomValues(): RequesterRandomValues {
    const { random } = this.options;
    return {
      seed: random.hex(16),
      tag: random.hex(16),
      verifier: random.hex(16),
      xid: Number.parseInt(random.hex(4), 16),
      jitter: Number.parseInt(random.hex(4), 16),
    };
  }

  /** Opens the outbox, and resumes the session and the calls that are recorded in it. */
  private async open(outbox: RequesterOutbox): Promise<void> {
    const { contents } = await outbox.journal.open(outbox.incarnation);
    const recovered = recoverOutbox(this.config, contents.lines, contents.isCut);
    if (recovered.kind === 'fresh' && recovered.reason !== '') {
      this.lastError = `outbox: ${recovered.reason}`;
      await outbox.journal.setAside(contents.lines);
    }
    const { state, resumed } = resumeRequester(this.drawRandomValues(), recovered);
    this.currentState = state;
    for (const call of resumed) this.resumed.set(call.id, call);
    await outbox.journal.replace(snapshotLines(this.config, state));
    // The previous process may have left finished calls posted. Withdraw them before posting new
    // ones, so that the peer never sees two calls in the same RPC slot.
    for (const name of leftoverNames(state)) this.carryOutMail({ kind: 'withdraw', name });
    this.ready = null;
    this.dispatch({ kind: 'timer' });
  }

  /** Feeds one event to the state machine and carries out its effects. */
  private dispatch(event: RequesterEvent): void {
    const step = stepRequester(this.config, this.state, event, this.options.clock.now());
    const resent = step.state.counters.repeats - this.state.counters.repeats;
    if (resent > 0) this.options.onResent?.(resent);
    this.currentState = step.state;
    this.wakeAt = step.wakeAt;
    for (const effect of step.effects) this.carryOut(effect);
    if (this.state.closed || this.wakeAt === Infinity) return;
    if (!this.isLooping) {
      // Set the flag first, because `loop` reads mail synchronously and so re-enters this method.
      this.isLooping = true;
      this.looping = this.loop();
    } else if (this.wakeAt < this.pausedUntil) this.nudge();
  }

  private carryOut(effect: RequesterEffect): void {
    if (effect.kind === 'settle') return this.settle(effect.id, effect.outcome);
    if (this.options.outbox === undefined) return this.carryOutMail(effect);
    this.pendingEffects.push(effect);
    this.flushing ??= this.flush(this.options.outbox);
  }

  private settle(id: number, outcome: CallOutcome): void {
    const waiting = this.waiting.get(id);
    if (waiting !== undefined) {
      this.waiting.delete(id);
      return waiting(outcome);
    }
    const resumed = this.resumed.get(id);
    this.resumed.delete(id);
    if (resumed !== undefined) this.options.outbox?.onResumed?.(resumed, outcome);
  }

  // --- Outbox ---

  /**
   * Processes the pending effects in batches. Each batch's outbox lines are made durable with one
   * sync before any of its mail is posted or withdrawn.
   */
  private async flush(outbox: RequesterOutbox): Promise<void> {
    // Yield, so that other effects in this event loop turn join the batch.
    await Promise.resolve();
    try {
      while (this.pendingEffects.length > 0) {
        const batch = this.pendingEffects;
        this.pendingEffects = [];
        const lines = batch.flatMap((effect) => (effect.kind === 'record' ? [effect.line] : []));
        if (lines.length > 0 && !(await this.persist(outbox, lines))) return;
        for (const effect of batch) this.carryOutMail(effect);
      }
    } finally {
      this.flushing = null;
    }
  }

  /** Makes the lines durable. Returns false if the requester closed instead. */
  private async persist(outbox: RequesterOutbox, lines: readonly string[]): Promise<boolean> {
    const { journal } = outbox;
    try {
      // If the outbox is too large, write a snapshot of the current state instead of these lines.
      // The snapshot also reflects the effects still queued in `pendingEffects`. Their lines will
      // be appended after it, which is redundant but harmless.
      if (journal.bytes > outbox.bytesMax) await this.compact(journal);
      else await journal.append(lines);
      return true;
    } catch (error) {
      return this.reopen(outbox, error);
    }
  }

  private compact(journal: JournalPort): Promise<void> {
    return journal.replace(snapshotLines(this.config, this.state));
  }

  /**
   * Tries to reopen the outbox after a failed write, until it succeeds. Returns false if the
   * requester closed instead.
   */
  private async reopen(outbox: RequesterOutbox, firstError: unknown): Promise<boolean> {
    let error = firstError;
    while (!this.state.closed) {
      ignoreFailure(error);
      this.lastError = `outbox: ${messageOf(error)}`;
      if (isFlockstepError(error) && error.code === 'E_EVICTED') {
        this.pendingEffects = [];
        this.dispatch({ kind: 'close' });
        return false;
      }
      await this.options.clock.sleep(this.config.timing.retryMs, this.closing.signal);
      try {
        await outbox.journal.open(outbox.incarnation);
        // The snapshot covers all effects so far, including those whose lines failed.
        await this.compact(outbox.journal);
        return true;
      } catch (reopenError) {
        error = reopenError;
      }
    }
    return false;
  }

  // --- Mail ---

  private carryOutMail(effect: RequesterEffect): void {
    if (effect.kind === 'post') this.enqueueMailOperation(effect.name, () => this.post(effect));
    else if (effect.kind === 'withdraw') {
      this.ignoredAnswers.delete(`reply ${effect.name}`);
      this.ignoredAnswers.delete(`refusal ${effect.name}`);
      this.enqueueMailOperation(effect.name, () =>
        this.options.mail.withdraw(this.config.peer, 'call', effect.name),
      );
    }
  }

  private async post({ name, text }: Extract<RequesterEffect, { kind: 'post' }>): Promise<void> {
    const outcome = await this.options.mail.post(this.config.peer, 'call', name, text);
    if (outcome === 'conflict') this.dispatch({ kind: 'conflict', name });
  }

  /** Runs a mail operation after all earlier ones on the same message name. */
  private enqueueMailOperation(name: string, operation: () => Promise<void>): void {
    this.mailQueue.run(operation, name).catch((error: unknown) => {
      ignoreFailure(error);
      // A failed post is repeated by the next retry, like lost mail.
      this.lastError = `mail: ${errnoOf(error) ?? ''} ${messageOf(error)}`;
    });
  }

  /** Reads answers and fires timer events for as long as the state machine is waiting for any. */
  private async loop(): Promise<void> {
    const { clock } = this.options;
    try {
      while (!this.state.closed && this.wakeAt !== Infinity) {
        this.readAnswers();
        if (this.wakeAt <= clock.now()) this.dispatch({ kind: 'timer' });
        if (!this.state.closed && this.wakeAt !== Infinity) await this.pause();
      }
    } finally {
      // Cleared in the same turn as the loop's last check, so that any later event restarts the
      // loop.
      this.isLooping = false;
    }
  }

  private readAnswers(): void {
    const { mail } = this.options;
    const expected = mail
      .announced()
      .filter(
        ({ from, kind, name }) =>
          kind !== 'call' && from === this.config.peer && isExpected(this.state, name),
      );
    // Replies go first, so that a reply wins over an old refusal of the same call.
    for (const kind of ['reply', 'refusal'] as const)
      for (const announcement of expected)
        if (announcement.kind === kind) this.readAnswer(announcement);
  }

  private readAnswer(announcement: Announcement): void {
    const { name, kind } = announcement;
    if (!isExpected(this.state, name)) return;
    const bytesMax = this.config.asked.replyBytesMax + ENVELOPE_BYTES;
    const reading = this.options.mail.read(announcement, bytesMax);
    if (reading.kind !== 'text') {
      if (reading.kind !== 'absent') this.lastError = `mail: ${kind} ${name} is ${reading.kind}`;
      return;
    }
    const key = `${kind} ${name}`;
    const { text, source } = reading;
    if (this.ignoredAnswers.get(key) === text) return;
    const { ignored } = this.state.counters;
    this.dispatch({ kind: 'mail', name, text, source });
    if (this.state.counters.ignored > ignored) this.ignoredAnswers.set(key, text);
  }

  /**
   * Waits until mail may have arrived, `wakeAt` is reached, or a new call makes `wakeAt` earlier.
   */
  private async pause(): Promise<void> {
    const until = this.wakeAt;
    const nudged = new Promise<void>((resolve) => {
      this.nudge = resolve;
    });
    this.pausedUntil = until;
    // Reuse the current wait for mail, unless it would end too late.
    if (this.mailWait === null || until < this.mailWait.until)
      this.mailWait = this.waitForMail(until);
    await Promise.race([this.mailWait.promise, nudged]);
    this.pausedUntil = -Infinity;
    this.nudge = () => {};
  }

  private waitForMail(until: number): { readonly promise: Promise<void>; readonly until: number } {
    const { clock, mail } = this.options;
    const wait = {
      until,
      promise: mail
        .wait(until)
        .catch((error: unknown) => {
          ignoreFailure(error);
          this.lastError = `mail: ${messageOf(error)}`;
          return clock.sleep(this.config.timing.retryMs, this.closing.signal);
        })
        .finally(() => {
          if (this.mailWait === wait) this.mailWait = null;
        }),
    };
    return wait;
  }
}
