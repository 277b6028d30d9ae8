/** Polls a lock until this process has claimed it, or must give up. */
import { errnoOf, type FlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { LOCK_REFRESH_MS, OUTAGE_TIMEOUT_MS } from '../../base/records/timing.ts';
import { inheritedNonces } from './command.ts';
import type { LockDirectory } from './directory.ts';
import { explainFailure, isSystemError, lockError } from './failures.ts';
import { isSameHost, processStatus } from './identity.ts';
import { pause } from './pause.ts';
import { describeHolder, type Held, type Holder, type State } from './rules/names.ts';
import * as rules from './rules/protocol.ts';
import { Tenure } from './tenure.ts';

const POLL_MS = { first: 2, growth: 1.5, most: 250 };
/** A listing that takes longer than this is reported as the reason for the wait. */
const UNANSWERED_MS = 2_500;
/** So many attempts in a row take a few seconds, which outlasts a race with another process. */
const STALE_ATTEMPTS_MAX = 30;

export interface WaitPlan {
  /** 0 for a single try, and Infinity for no limit. */
  readonly deadlineMs: number;
  /** The nonces of the locks whose blocks enclose the caller. */
  readonly enclosing: readonly string[];
  readonly log: (text: string) => void;
}

const wholeSeconds = (durationMs: number): string => `${Math.round(durationMs / 1000)} s`;

export class Waiter {
  private readonly directory: LockDirectory;
  private readonly holder: Holder;
  private readonly plan: WaitPlan;
  private watch: rules.Watch | null = null;
  private status: rules.ProcessStatus = 'unknown';
  private listedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether a call has failed since the last listing. */
  private hasFailed = false;
  /** How many attempts in a row have met ESTALE. */
  private staleAttempts = 0;
  private refreshedAtMs = Number.NEGATIVE_INFINITY;
  /** The last claim that did not report success. It may have succeeded all the same. */
  private doubtful: Held | null = null;
  private outage: { readonly errno: string; readonly sinceMs: number } | null = null;

  constructor(directory: LockDirectory, holder: Holder, plan: WaitPlan) {
    this.directory = directory;
    this.holder = holder;
    this.plan = plan;
  }

  /** Says why the lock has not been acquired yet. */
  obstacle(): string {
    if (this.outage !== null) return `the file system reports ${this.outage.errno}`;
    const { watch, listedAtMs } = this;
    if (performance.now() - listedAtMs > UNANSWERED_MS) return 'the file system is not responding';
    if (watch?.state.kind !== 'held') return 'it is changing hands';
    const held = `it is held by ${describeHolder(watch.state.holder)}`;
    if (!rules.isOverdue(watch)) return held;
    if (this.status === 'alive') return `${held}, which is silent but still exists on this host`;
    const limitMs = rules.silenceLimitMs(watch, watch.state.holder.ttlMs, this.directory.isLocal);
    const [silent, limit] = [watch.silentMs, limitMs].map(wholeSeconds);
    return `${held}, which has been silent for ${silent} and loses it after ${limit}`;
  }

  deadlineError(): FlockstepError {
    const { path } = this.directory;
    const text = `did not acquire lock ${path} in time: ${this.obstacle()}`;
    return lockError('E_EXCHANGE', text, { path, reason: 'deadline' });
  }

  /** Throws the reason of `signal` once it aborts. Nothing is held after an error. */
  async claim(signal: AbortSignal): Promise<Tenure> {
    try {
      return await this.poll(signal);
    } catch (error) {
      const { doubtful, directory } = this;
      if (doubtful) await new Tenure(directory, doubtful).withdraw();
      throw explainFailure(directory.path, error);
    }
  }

  private async poll(signal: AbortSignal): Promise<Tenure> {
    const { deadlineMs } = this.plan;
    const endMs = deadlineMs === 0 ? Infinity : performance.now() + deadlineMs;
    await this.directory.checkMount();
    let outcome = await this.attempt();
    if (typeof outcome === 'string') await this.directory.checkAccess();
    for (let pollMs = POLL_MS.first; typeof outcome === 'string'; pollMs *= POLL_MS.growth) {
      const leftMs = endMs - performance.now();
      if (leftMs <= 0 || (deadlineMs === 0 && outcome === 'busy')) return this.giveUp();
      pollMs = Math.min(pollMs, POLL_MS.most);
      await pause(Math.min(pollMs * (0.5 + Math.random() / 2), leftMs), signal);
      signal.throwIfAborted();
      outcome = await this.attempt().catch((error: unknown) => this.waitThrough(error));
    }
    return outcome;
  }

  /** The directory worked a moment ago, so a failed call is an outage and not an answer. */
  private waitThrough(error: unknown): 'wait' {
    if (!isSystemError(error) || this.plan.deadlineMs === 0) throw error;
    // Only the creation of the lock fails in these ways, which waiting does not cure.
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') throw error;
    const sinceMs = this.outage?.sinceMs ?? performance.now();
    if (performance.now() - sinceMs > OUTAGE_TIMEOUT_MS.fallback) throw error;
    this.outage = { errno: errnoOf(error) ?? '', sinceMs };
    this.hasFailed = true;
    return 'wait';
  }

  private async giveUp(): Promise<never> {
    const error = this.deadlineError();
    const { watch } = this;
    const recorded = watch && this.status !== 'alive' && rules.recordSilence(watch);
    if (recorded) await this.directory.swap(watch.state, recorded).catch(ignoreFailure);
    throw error;
  }

  private async attempt(): Promise<Tenure | 'busy' | 'wait'> {
    // A waiter can read during an NFSv4 grace period, but the holder cannot send heartbeats. The
    // refresh then blocks or fails as they do, so that time does not count as silence.
    const isSuspect = this.watch !== null && rules.isOverdue(this.watch);
    const isDue = isSuspect && performance.now() - this.refreshedAtMs >= LOCK_REFRESH_MS;
    const failure = isDue ? await this.refresh().catch((error: Error) => error) : undefined;
    if (failure) this.hasFailed = true;
    const outcome = await this.act(await this.look());
    const lastingError = this.takeLastingStaleError();
    if (outcome === 'wait' && (failure ?? lastingError)) throw failure ?? lastingError;
    this.outage = null;
    return outcome;
  }

  /** Counts an attempt. Returns its ESTALE if a deleted file can no longer explain that. */
  private takeLastingStaleError(): unknown {
    const error = this.directory.staleError;
    this.directory.staleError = null;
    this.staleAttempts = error === null ? 0 : this.staleAttempts + 1;
    return this.staleAttempts >= STALE_ATTEMPTS_MAX ? error : null;
  }

  /** Lists the directory. Null if the lock does not exist. */
  private async look(): Promise<rules.Watch | null> {
    const states = await this.directory.read(this.watch !== null);
    const nowMs = performance.now();
    this.watch = rules.observe(this.watch, states, nowMs - this.listedAtMs, this.hasFailed);
    this.listedAtMs = nowMs;
    this.hasFailed = false;
    for (const state of states) if (state.kind === 'held') this.refuseReentry(state.holder);
    return this.watch;
  }

  private async refresh(): Promise<void> {
    const serverMs = await this.directory.refresh();
    const { watch } = this;
    if (watch?.unseenMs === Infinity)
      this.watch = rules.date(watch, serverMs - (await this.directory.renamedAtMs(watch.state)));
    this.refreshedAtMs = performance.now();
  }

  private async act(watch: rules.Watch | null): Promise<Tenure | 'busy' | 'wait'> {
    if (watch === null) return this.take(null);
    const { state } = watch;
    this.status = state.kind === 'held' ? processStatus(state.holder, this.holder) : 'unknown';
    const decision = rules.decide(watch, this.holder, this.status, this.directory.isLocal);
    if (decision === 'remove') return this.removeOldest(state);
    if (decision !== 'claim') return decision;
    const outcome = await this.take(state);
    if (outcome !== 'wait' && state.kind === 'held' && !rules.isHeldBy(state, this.holder))
      this.plan.log(`took over lock ${this.directory.path} from ${describeHolder(state.holder)}`);
    return outcome;
  }

  /** The refresh ends a stale listing, in which the state would stay. */
  private async removeOldest(state: State): Promise<'wait'> {
    await this.directory.remove(state);
    await this.refresh();
    return 'wait';
  }

  private refuseReentry(owner: Holder): void {
    // A batch job inherits the environment of the command that submitted it, but is not part of it.
    const inherited = isSameHost(owner, this.holder) ? inheritedNonces() : [];
    if (![...this.plan.enclosing, ...inherited].includes(owner.nonce)) return;
    const text = `lock ${this.directory.path} was requested inside its own block or command`;
    throw lockError('E_USAGE', `${text}; locks are not reentrant`);
  }

  private async take(state: State | null): Promise<Tenure | 'wait'> {
    const { directory } = this;
    const held = rules.claim(state ?? rules.initialState(Date.now()), this.holder);
    // A claim that failed before shows that the listing is stale.
    const isRepeated = this.doubtful?.token === held.token;
    this.doubtful = held;
    const startMs = performance.now();
    if (!(await (state === null ? directory.create(held) : directory.swap(state, held)))) {
      if (isRepeated && state !== null) await this.refresh();
      return 'wait';
    }
    const tenure = new Tenure(directory, held);
    await Promise.all([state && directory.touch(held), directory.revalidateParent()]);
    // The lock may have been taken over while a late reply was on its way.
    const isLate = performance.now() - startMs > rules.heartbeatMs(this.holder.ttlMs);
    return !isLate || (await tenure.beat()) === 'done' ? tenure : 'wait';
  }
}
