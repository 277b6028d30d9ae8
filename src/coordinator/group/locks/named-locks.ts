/**
 * Tracks the named locks that an agent holds or awaits for its program, and builds the errors that
 * the program sees. A block is the code that the program runs while it holds a lock.
 */
import { deferred } from '../../../base/async/queues.ts';
import { unlessAborted, within } from '../../../base/async/waiting.ts';
import { FlockstepError, hasCode, refuseUsage } from '../../../base/errors/errors.ts';
import { LOCK_CALL } from '../../../base/records/generated/lock-call.ts';
import { describeLock } from '../../../base/records/lock-names.ts';
import type { Procedure } from '../../rpc/index.ts';
import type { AgentRequestOf } from '../../wire/messages.ts';
import { groupFailure, type OperationWait } from '../../wire/wait.ts';
import { defineRepeatableProcedure, type GroupContext } from '../context.ts';
import { describeRosterMember } from '../rosters.ts';
import { LOCK_PROCEDURE } from './calls.ts';
import { LockRequester, type LockRefusal, type NamedLockRequest } from './requester.ts';
import { LockServer } from './server.ts';
import { LEAVE_GRACE_MS } from '../../../base/records/timing.ts';

export interface HeldNamedLock {
  /** The id of the program's request. */
  readonly id: number;
  readonly name: string;
  /** The fencing token: a number that increases with each grant of the lock. */
  readonly token: number;
  readonly sinceMs: number;
}

const leavingError = (name: string): FlockstepError =>
  new FlockstepError(
    'E_INTERRUPTED',
    `${describeLock(name)} was not acquired, because this member is leaving the group`,
  );

export class NamedLocks {
  /** Answers the lock calls of other members. */
  readonly procedure: Procedure;
  /** The view in which the program last acquired a lock, or 0. */
  lastGrantView = 0;
  private readonly context: GroupContext;
  private readonly server: LockServer;
  private readonly requester: LockRequester;
  /** The requests that hold or await a lock, keyed by the program's request id. */
  private readonly requests = new Map<number, { request: NamedLockRequest; wait: OperationWait }>();
  private readonly holdings = new Map<number, HeldNamedLock>();
  private readonly blocksEnded = deferred();
  private isLeaving = false;

  constructor(context: GroupContext) {
    this.context = context;
    this.server = new LockServer(context);
    this.requester = new LockRequester(context);
    this.procedure = defineRepeatableProcedure(LOCK_PROCEDURE, LOCK_CALL, (call, caller) => {
      if (call.type === 'report') return this.requester.report(call, caller.signal);
      if (call.type === 'update') return this.server.update(call, caller);
      return this.server.watch(call, caller);
    });
  }

  /** The locks currently held, oldest first. */
  get held(): HeldNamedLock[] {
    return [...this.holdings.values()];
  }

  onView(): void {
    this.server.onView();
  }

  /**
   * Fails all pending and future lock requests. This member is leaving, so the next view may drop
   * it at any moment, and it would lose any lock that it had just acquired.
   */
  onLeaving(): void {
    this.isLeaving = true;
    for (const { wait } of this.requests.values()) wait.cancel();
  }

  /** After `onLeaving`, gives the running blocks time to end while they still hold their locks. */
  awaitBlocks(): Promise<void> {
    return within(this.context.clock, LEAVE_GRACE_MS, this.blocksEnded.promise);
  }

  onClientGone(): void {
    this.onLeaving();
    this.blocksEnded.resolve();
  }

  /**
   * Resolves to the lock's fencing token. On failure, the request is withdrawn even if root has
   * already granted it.
   */
  async acquire(lock: AgentRequestOf<'lock'>, wait: OperationWait): Promise<number> {
    const { id, name, deadlineMs, inside = [] } = lock;
    if (this.requests.has(id))
      refuseUsage(`request id ${id} cannot be reused until the lock that it requested is released`);
    // `inside` lists the ids of the requests whose blocks enclose this request.
    if (inside.some((outer) => this.holdings.get(outer)?.name === name))
      refuseUsage(
        `${describeLock(name)} was requested by code that already holds it; locks are not reentrant`,
      );
    if (this.isLeaving) throw leavingError(name);
    const request = this.requester.add(name, { mayWait: deadlineMs !== 0 });
    this.requests.set(id, { request, wait });
    try {
      const outcome = await unlessAborted(request.outcome.promise, wait.signal);
      wait.signal.throwIfAborted();
      if (typeof outcome !== 'number') throw this.refusalError(name, outcome);
      this.holdings.set(id, { id, name, token: outcome, sinceMs: this.context.clock.now() });
      this.lastGrantView = this.context.rosters.view;
      return outcome;
    } catch (error) {
      void this.release(id);
      if (this.isLeaving) throw leavingError(name);
      const hasTimedOut = hasCode(error, 'E_EXCHANGE') && error.details.reason === 'deadline';
      throw hasTimedOut && request.mayWait ? this.deadlineError(name, request) : error;
    }
  }

  /**
   * Releases a lock or withdraws a pending request. Resolves once root has acknowledged it, and
   * the directory has shown that this member was not evicted while it held the lock [P-269].
   */
  async release(id: number): Promise<void> {
    const entry = this.requests.get(id);
    if (entry === undefined) return;
    this.requests.delete(id);
    if (!this.holdings.delete(id)) entry.wait.cancel();
    if (this.isLeaving && this.holdings.size === 0) this.blocksEnded.resolve();
    await this.requester.remove(entry.request);
  }

  private deadlineError(name: string, { token }: NamedLockRequest): FlockstepError {
    const { current, rootId } = this.context.rosters;
    const cause =
      token === null
        ? `${describeRosterMember(current, rootId)}, which grants locks, has not answered`
        : 'it was already held; `flockstep status` shows the holder';
    return groupFailure('deadline', `${describeLock(name)} was not acquired in time: ${cause}`);
  }

  private refusalError(name: string, refusal: LockRefusal): FlockstepError {
    const lock = describeLock(name);
    if (refusal === 'busy') return groupFailure('deadline', `${lock} is already held`);
    return new FlockstepError(
      'E_BUDGET',
      `${lock} was not acquired, because the group has reached its limit on lock ` +
        'requests. Restart any member to reset the limit. If the error persists, use a ' +
        'new directory, but note that fencing tokens start over there (see ' +
        'docs/reference/groups.md#locks)',
    );
  }
}
