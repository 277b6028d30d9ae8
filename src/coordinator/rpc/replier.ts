/**
 * The replier, the callee side of RPC. It reads incoming calls, runs their procedures, commits
 * their changes to its journal (a durable log), and only then answers. A call stays announced
 * (visible to the replier) until its caller withdraws it. The decision logic is in rules/replier;
 * this file adds the clock, the journal and the message transport. Each call goes through these
 * stages:
 *
 *   admit -> run -> commit -> wait until durable -> apply `marked` effects -> publish the answer
 *
 * A `marked` effect is a change outside the journal that a procedure has prepared, and that is
 * carried out only after its description has been committed
 * (docs/reference/calls.md#effect-classes).
 *
 * An answer is published only once its own changes and all earlier ones are durable. Requests that
 * finish together share one sync, and later requests run during that sync.
 *
 * Each opening of the journal starts a new journal generation. If the journal fails, all changes
 * that are not durable are discarded, and the state is recovered in a new generation.
 * Non-persistent sessions end, as they would at a restart. If recovery is impossible, because
 * another process has started a later generation or an essential line is damaged, `run` rejects and
 * nothing more is answered.
 */
import { FlockstepError, isFlockstepError, messageOf } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { NO_VERIFIER, signEnvelope } from './rules/authentication.ts';
import { sealReply } from './rules/envelope.ts';
import type { Procedure } from './rules/procedure.ts';
import { admit, refusalWithdrawn } from './rules/replier/admission.ts';
import { expire } from './rules/replier/leases.ts';
import { enforce, setTarget } from './rules/replier/resize.ts';
import type {
  ReplierAnswer,
  GoneSession,
  ReplierCounters,
  ReplierRules,
  RequestRun,
} from './rules/replier/state.ts';
import type { CallTableChange, PendingEffect } from './rules/replier/table.ts';
import { startReplierGeneration, type ReplierGeneration } from './replier-generation.ts';
import { CallInbox, type DueCall } from './inbox.ts';
import {
  applyPending,
  pendingEffectsOf,
  runSteps,
  type RequestRunOutcome,
  type StepContext,
} from './run-steps.ts';
import { Publisher } from './publisher.ts';
import {
  REPLIER_SETTINGS,
  rulesOf,
  type ReplierContext,
  type ReplierPoint,
  type ReplierSettings,
} from './replier-options.ts';
import { doublingPauses, within } from '../../base/async/waiting.ts';

/** The bounds of the backoff between attempts to reopen a failed journal. */
const REOPEN_MS_MIN = 100;
const REOPEN_MS_MAX = 5_000;
/**
 * The longest interval between checks for expired leases. Here, a lease is the period for which an
 * idle caller's sessions are retained; it is unrelated to leases on items.
 */
const EXPIRY_CHECK_INTERVAL_MS_MAX = 1_000;
/** The interval at which a paused replier checks whether it may resume. */
const PAUSED_POLL_INTERVAL_MS = 50;

/** File errors that may clear up, by themselves or when space is freed. */
const isTransient = (error: unknown): boolean =>
  isFlockstepError(error) && (error.code === 'E_STORE' || error.code === 'E_NO_SPACE');

/** A replier's counters and sizes, for diagnostics and for tests of its limits. */
export interface ReplierStatistics {
  readonly counters: ReplierCounters | null;
  readonly clients: number;
  readonly sessions: number;
  /** Total size of the reply cache. */
  readonly cachedBytes: number;
  /** The number of replies that are currently published. `refusals` is the same for refusals. */
  readonly replies: number;
  readonly refusals: number;
  /**
   * How many times an answer could not be published, because different content already existed
   * under its name.
   */
  readonly conflicts: number;
  /** How many incoming messages were moved out of the inbox, so that they are not read again. */
  readonly setAside: number;
}

export class Replier {
  private readonly context: ReplierContext;
  private readonly settings: ReplierSettings;
  private readonly procedures: ReadonlyMap<string, Procedure>;
  private readonly rules: ReplierRules;
  private readonly inbox: CallInbox;
  private readonly publisher: Publisher;
  private readonly tasks = new Set<Promise<void>>();
  private readonly stopping = new AbortController();
  private generation: ReplierGeneration | null = null;
  private failure: unknown = null;
  private nextExpiryCheckAtMs = 0;
  /** Interrupts the current wait in `run`, so that it polls again at once. */
  private wake: (() => void) | null = null;

  constructor(context: ReplierContext) {
    this.context = context;
    this.settings = { ...REPLIER_SETTINGS, ...context.settings };
    this.procedures = new Map(context.procedures.map((each) => [each.name, each]));
    this.rules = rulesOf(context, this.settings, this.procedures);
    const { mail, log, clock } = context;
    this.publisher = new Publisher({
      mail,
      log,
      now: () => clock.now(),
      onPoint: (point) => this.reach(point),
      refusalGone: (to, name) => {
        if (this.generation !== null) refusalWithdrawn(this.generation.state, to, name);
      },
      failed: (error) => this.fail(error),
    });
    this.inbox = new CallInbox({
      mail,
      log,
      bytesMax: this.settings.requestBytesMax,
      growMs: this.settings.growMs,
      gone: (from, name) => this.publisher.withdraw(from, name),
      isHeld: (from, name) => this.publisher.has(from, 'reply', name),
      repeat: (from, name) => {
        if (this.publisher.repeat(from, name)) context.onReplayed?.();
      },
    });
  }

  /**
   * Recovers from the journal and removes the answers left by a previous process. Call this before
   * `run`.
   */
  async start(): Promise<void> {
    await this.startGeneration();
    await this.clearLeftovers();
    this.reach('recovery.end');
  }

  /** Serves calls until `signal` aborts, then drains. Rejects on a fatal error. */
  async run(signal: AbortSignal): Promise<void> {
    const onAbort = (): void => this.wake?.();
    signal.addEventListener('abort', onAbort);
    try {
      while (!signal.aborted && this.failure === null) {
        const untilMs = this.poll();
        const interrupted = new Promise<void>((resolve) => {
          this.wake = resolve;
        });
        if (signal.aborted) break;
        await Promise.race([this.context.mail.wait(untilMs), interrupted]);
      }
    } finally {
      signal.removeEventListener('abort', onAbort);
      await this.stop();
    }
    if (this.failure !== null) throw this.failure;
  }

  /**
   * Handles all work that is due. Returns the time at which to poll again if no call arrives first.
   */
  poll(): number {
    const { generation } = this;
    const nowMs = this.context.clock.now();
    if (generation === null || this.stopping.signal.aborted)
      return nowMs + EXPIRY_CHECK_INTERVAL_MS_MAX;
    if (this.context.isPaused?.() === true) return nowMs + PAUSED_POLL_INTERVAL_MS;
    if (nowMs >= this.nextExpiryCheckAtMs) this.expire(generation, nowMs);
    let pollAtMs = Infinity;
    try {
      pollAtMs = this.inbox.poll(nowMs, (picked) => this.handleCall(generation, picked, nowMs));
    } catch (error) {
      // Retrying later is safe, because calls stay announced.
      if (!isTransient(error)) throw error;
      this.context.log.warn(
        { error: messageOf(error) },
        'incoming calls could not be read and will be retried shortly',
      );
      pollAtMs = nowMs + REOPEN_MS_MIN;
    }
    return Math.min(this.nextExpiryCheckAtMs, pollAtMs, this.publisher.retry(nowMs));
  }

  /** Stops accepting calls, waits up to `drainMs` for running ones, and closes the journal. */
  async stop(): Promise<void> {
    const { clock, journal } = this.context;
    this.stopping.abort();
    this.generation?.askToStop();
    await within(clock, this.settings.drainMs, this.settled());
    this.generation?.end();
    this.generation = null;
    journal?.close();
  }

  /** Resolves when no background task is running. */
  async settled(): Promise<void> {
    do {
      await Promise.all(this.tasks);
      await this.publisher.settled();
      await this.inbox.settled();
    } while (this.tasks.size > 0);
  }

  /** Asks a session's caller to use only slots 0 to `target`, which limits its concurrent calls. */
  setTarget(session: string, target: number): void {
    const { generation } = this;
    if (generation !== null) void generation.commit(setTarget(generation.state, session, target));
  }

  /** Makes a session refuse new calls above the target set by `setTarget`. */
  enforce(session: string): void {
    const { generation } = this;
    if (generation !== null) void generation.commit(enforce(generation.state, session));
  }

  statistics(): ReplierStatistics {
    const { table, counters = null } = this.generation?.state ?? {};
    return {
      counters: counters && { ...counters },
      clients: table?.clients.size ?? 0,
      sessions: table?.sessions.size ?? 0,
      cachedBytes: table?.cachedBytes ?? 0,
      replies: this.publisher.count('reply'),
      refusals: this.publisher.count('refusal'),
      conflicts: this.publisher.conflicts,
      setAside: this.inbox.quarantinedCount,
    };
  }

  /**
   * The current journal generation, or null if there is none. Read-only; used for diagnostics,
   * tests and reading the state of procedures.
   */
  get current(): ReplierGeneration | null {
    return this.generation;
  }

  // --- Journal generations ---

  private async startGeneration(): Promise<void> {
    const generation = await startReplierGeneration(this.context, this.rules, (error) =>
      this.journalFailed(error),
    );
    // Apply the effects that were committed but not yet applied. Retries of those requests go
    // unanswered until then.
    for (const pending of generation.state.table.pending.values())
      this.track(applyPending(this.stepContext(generation), pending));
    this.generation = generation;
    this.nextExpiryCheckAtMs = this.context.clock.now();
  }

  /**
   * Withdraws the answers left by a previous process. A caller that is still waiting keeps its call
   * announced, and is answered again.
   */
  private async clearLeftovers(): Promise<void> {
    const { mail, log } = this.context;
    try {
      for (const { to, kind, name } of mail.answers()) await mail.withdraw(to, kind, name);
    } catch (error) {
      ignoreFailure(error);
      log.warn(
        { error: messageOf(error) },
        'continuing without deleting old reply files, because a file operation failed',
      );
    }
  }

  /**
   * Ends the journal generation after a failed write, and reopens the journal if the error is
   * transient. Changes that are not durable are discarded. That is safe because their calls have
   * not been answered: they are still announced, and will be evaluated again.
   */
  private journalFailed(error: unknown): void {
    if (this.generation === null) return;
    this.context.log.error(
      { error: messageOf(error) },
      isTransient(error)
        ? 'incoming calls are on hold until they can be recorded on disk. Retrying ' +
            'automatically after a file system error'
        : 'cannot record incoming calls',
    );
    this.generation.end();
    this.generation = null;
    this.inbox.clear();
    if (!isTransient(error)) this.fail(error);
    else if (!this.stopping.signal.aborted) this.track(this.reopen());
  }

  private async reopen(): Promise<void> {
    const { clock, log } = this.context;
    const { signal } = this.stopping;
    const nextPauseMs = doublingPauses(REOPEN_MS_MIN, REOPEN_MS_MAX);
    for (;;) {
      await clock.sleep(nextPauseMs(), signal);
      if (signal.aborted) return;
      try {
        await this.startGeneration();
        this.wake?.();
        return;
      } catch (error) {
        if (!isTransient(error)) return this.fail(error);
        log.warn(
          { error: messageOf(error) },
          'incoming calls are on hold until the call journal can be reopened; the latest ' +
            'attempt failed',
        );
      }
    }
  }

  /**
   * Stops the replier permanently. Also used after a bug here or in a procedure's `reduce`
   * function, when the state can no longer be trusted.
   */
  private fail(error: unknown): void {
    this.failure ??= error ?? new FlockstepError('E_INVARIANT', 'unknown error');
    this.generation?.end();
    this.generation = null;
    this.wake?.();
  }

  // --- Requests ---

  /** Runs, answers, defers or sets aside one incoming call, as `admit` decides. */
  private handleCall(generation: ReplierGeneration, picked: DueCall, nowMs: number): void {
    const { from, name, isStable } = picked;
    // An earlier call in this poll may have ended the generation.
    if (generation.hasEnded) return;
    this.reach('pick');
    const admission = admit(generation.state, picked, nowMs);
    switch (admission.kind) {
      case 'noise':
        return this.inbox.setAside(from, name);
      case 'silent':
        return this.inbox.defer(from, name, nowMs);
      case 'answer':
        // The call is malformed, but its file may still be being written. Cancel the refusal, and
        // read the file again later.
        if (admission.answer.mayGrow && !isStable) {
          refusalWithdrawn(generation.state, from, name);
          return this.inbox.torn(from, name, nowMs);
        }
        if (admission.isCached === true) this.context.onReplayed?.();
        return this.answer(generation, admission.answer, []);
      case 'execute':
        this.inbox.began(from, name, nowMs);
        return this.execute(generation, admission.run, admission.intent);
    }
  }

  private stepContext(generation: ReplierGeneration): StepContext {
    return {
      generation: generation,
      procedures: this.procedures,
      clock: this.context.clock,
      log: this.context.log,
      attemptsMax: this.settings.attemptsMax,
      threw: (run) => this.inbox.threw(run.from, run.name),
      reach: (point) => this.reach(point),
    };
  }

  /**
   * Runs an admitted request, which consists of steps (procedure calls).
   *
   * If one of the steps must never run twice, crash recovery has to know that it may have started.
   * For such a request, `intent` holds a change that marks the request's slot as running, and no
   * step starts until that change is durable. For any other request, `intent` is empty.
   */
  private execute(
    generation: ReplierGeneration,
    run: RequestRun,
    intent: readonly CallTableChange[],
  ): void {
    if (intent.length > 0) return this.track(this.executeAfterIntent(generation, run, intent));
    try {
      const ran = runSteps(this.stepContext(generation), run);
      // A synchronous request is committed at once, so that no other request runs in between.
      if (ran instanceof Promise)
        this.track(ran.then((end) => this.handleRunOutcome(generation, run, end)));
      else this.handleRunOutcome(generation, run, ran);
    } catch (error) {
      this.fail(error);
    }
  }

  private async executeAfterIntent(
    generation: ReplierGeneration,
    run: RequestRun,
    intent: readonly CallTableChange[],
  ): Promise<void> {
    await generation.commit(intent);
    if (generation.hasEnded) return;
    this.reach('intent.durable');
    this.handleRunOutcome(generation, run, await runSteps(this.stepContext(generation), run));
  }

  /** Answers a request that has stopped running, or schedules its call to be evaluated again. */
  private handleRunOutcome(
    generation: ReplierGeneration,
    run: RequestRun,
    end: RequestRunOutcome,
  ): void {
    if (generation.hasEnded) return;
    const { from, name } = run;
    this.inbox.ended(from, name);
    if (end.kind === 'answer')
      return this.answer(generation, end.answer, pendingEffectsOf(generation.state, run));
    if (end.kind === 'again') {
      void generation.commit(end.changes);
      this.inbox.scheduleRetry(from, name, this.context.clock.now());
    } else this.inbox.defer(from, name, this.context.clock.now());
    // Wake the loop in `run`, which could otherwise sleep past the retry that was just scheduled.
    this.wake?.();
  }

  /** Commits an answer's changes, then applies its `marked` effects, then publishes it. */
  private answer(
    generation: ReplierGeneration,
    answer: ReplierAnswer,
    pending: readonly PendingEffect[],
  ): void {
    if (answer.changes.length > 0) this.reach('commit.begin');
    const durable = generation.commit(answer.changes);
    this.track(this.publishWhenDurable(generation, answer, pending, durable));
  }

  private async publishWhenDurable(
    generation: ReplierGeneration,
    answer: ReplierAnswer,
    pending: readonly PendingEffect[],
    durable: Promise<void>,
  ): Promise<void> {
    await durable;
    if (generation.hasEnded) return;
    if (answer.changes.length > 0) this.reach('commit.durable');
    for (const each of pending) await applyPending(this.stepContext(generation), each);
    if (!generation.hasEnded) this.publish(answer);
  }

  private publish(answer: ReplierAnswer): void {
    const { as, to, name, reply, gone } = answer;
    if (gone.length > 0) this.removeSessionMessages(gone, answer);
    const text = sealReply(signEnvelope({ ...reply, verifier: NO_VERIFIER }, this.context.key));
    this.publisher.publish(as, to, name, text);
    this.inbox.answered(to, name, as, this.context.clock.now());
  }

  /** Removes the callers whose leases have expired, and schedules the next check. */
  private expire(generation: ReplierGeneration, nowMs: number): void {
    const { leaseMs, graceMs } = this.settings;
    for (const { clientId, principal } of generation.state.table.clients.values())
      if (this.context.isAlive?.(principal.id) === true)
        generation.state.leases.set(clientId, nowMs);
    const { changes, gone } = expire(generation.state, nowMs);
    this.nextExpiryCheckAtMs = nowMs + EXPIRY_CHECK_INTERVAL_MS_MAX;
    for (const renewedAtMs of generation.state.leases.values()) {
      const endMs = Math.floor(renewedAtMs + leaseMs + graceMs) + 1;
      // Skip leases that have already expired. They remain only because their callers have a
      // running request.
      if (endMs > nowMs) this.nextExpiryCheckAtMs = Math.min(this.nextExpiryCheckAtMs, endMs);
    }
    if (gone.length === 0 && changes.length === 0) return;
    const commitAndRemoveMessages = async (): Promise<void> => {
      await generation.commit(changes);
      if (generation.hasEnded) return;
      this.reach('expire.durable');
      this.removeSessionMessages(gone);
    };
    this.track(commitAndRemoveMessages());
  }

  /**
   * Removes the calls and answers of sessions that have ended. `pendingAnswer` is the answer about
   * to be published, if any. Its call is left in place, because a call that destroys its own
   * session must still be answered.
   */
  private removeSessionMessages(gone: readonly GoneSession[], pendingAnswer?: ReplierAnswer): void {
    for (const { session, requester } of gone) {
      this.reach('gone.begin');
      this.publisher.withdrawSession(requester, session);
      this.inbox.setAsideSession(requester, session, pendingAnswer?.name ?? '');
    }
  }

  // --- Helpers ---

  /** Registers a background task for `settled` to wait for. If it rejects, the replier fails. */
  private track(task: Promise<void>): void {
    const tracked = task.catch((error: unknown) => this.fail(error));
    this.tasks.add(tracked);
    void tracked.then(() => this.tasks.delete(tracked));
  }

  /** Notifies the test hook, if any, that processing has reached `point`. */
  private reach(point: ReplierPoint): void {
    this.context.onPoint?.(point);
  }
}
