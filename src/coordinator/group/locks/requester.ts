/**
 * A member's side of named locks. It sends lock requests to root, and reports the outstanding ones
 * when a new root takes over [P-267, P-268]. Regardless of the number of requests, at most two
 * calls are in flight: an `update` that adds and removes requests, and a `watch` that waits for
 * grants.
 */
import { deferred, type Deferred } from '../../../base/async/queues.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';
import { contentDigest } from '../../../base/records/content.ts';
import type { LockReply } from '../../../base/records/generated/lock-reply.ts';
import { HEARTBEAT_MS } from '../../../base/records/timing.ts';
import type { GroupContext } from '../context.ts';
import { callLockProcedure, LOCK_BATCH_MAX, type LockCallOf } from './calls.ts';
import type { LockDecision } from './rules/table.ts';

/**
 * Why a request was refused:
 * - `busy`: the lock is held, and the request may not wait.
 * - `exhausted`: root has run out of fencing tokens.
 */
export type LockRefusal = 'busy' | 'exhausted';

export interface NamedLockRequest {
  /** Identifies the request among those of this member. */
  readonly serial: number;
  /** The digest of the lock's name. */
  readonly key: string;
  readonly mayWait: boolean;
  /** The fencing token that root assigns when it queues the request. Null until then. */
  token: number | null;
  /** Resolves to the token once the lock is granted. */
  readonly outcome: Deferred<number | LockRefusal>;
}

const firstBatch = <T>(values: Iterable<T>): T[] => {
  const batch: T[] = [];
  for (const value of values) if (batch.push(value) === LOCK_BATCH_MAX) break;
  return batch;
};

export class LockRequester {
  private readonly context: GroupContext;
  /** The requests that hold a lock or wait for one, in the order of their serial numbers. */
  private readonly requests = new Map<number, NamedLockRequest>();
  /** The requests on which root has made no decision yet. */
  private readonly unanswered = new Set<NamedLockRequest>();
  /** The requests that root has queued but not yet granted. */
  private readonly queued = new Set<NamedLockRequest>();
  /** The removals that root has not acknowledged, by serial number. */
  private readonly removals = new Map<number, Deferred>();
  /**
   * The serial numbers of the requests granted in the last `watch` reply. The next `watch`
   * acknowledges them.
   */
  private lastGrants: number[] = [];
  private lastSerial = 0;
  /** The sequence number of the last `update`, by which root recognizes stale ones. */
  private lastSequence = 0;
  private isUpdating = false;
  private isWatching = false;

  constructor(context: GroupContext) {
    this.context = context;
  }

  add(name: string, { mayWait }: { readonly mayWait: boolean }): NamedLockRequest {
    this.lastSerial += 1;
    const serial = this.lastSerial;
    const key = contentDigest(Buffer.from(name));
    const request: NamedLockRequest = { serial, key, mayWait, token: null, outcome: deferred() };
    this.requests.set(serial, request);
    this.unanswered.add(request);
    void this.sendUpdates();
    return request;
  }

  /** Releases the lock or withdraws the request. Resolves when root has done so. */
  async remove(request: NamedLockRequest): Promise<void> {
    if (!this.requests.has(request.serial)) return;
    this.forget(request);
    const removal = deferred();
    this.removals.set(request.serial, removal);
    void this.sendUpdates();
    await removal.promise;
  }

  /**
   * Reports this member's requests to a new root, one batch per call, starting after the serial
   * number `after`. First waits until this member has entered the new root's view, from which point
   * it ignores replies from the previous root. Otherwise a late reply could grant a lock that is
   * missing from the report.
   */
  async report({ view, after }: LockCallOf<'report'>, signal: AbortSignal): Promise<LockReply> {
    await this.context.rosters.reach(view, signal);
    if (signal.aborted) return { type: 'again' };
    return { type: 'reported', requests: firstBatch(this.requestsWithTokens(after)) };
  }

  private *requestsWithTokens(
    after: number,
  ): Generator<{ serial: number; key: string; token: number }> {
    for (const { serial, key, token } of this.requests.values())
      if (token !== null && serial > after) yield { serial, key, token };
  }

  private async sendUpdates(): Promise<void> {
    if (this.isUpdating) return;
    this.isUpdating = true;
    while (this.unanswered.size > 0 || this.removals.size > 0) {
      const remove = firstBatch(this.removals.keys());
      // A new request must not overtake a removal, or it could be blocked by a lock that this
      // member has already released.
      const added = remove.length < this.removals.size ? [] : firstBatch(this.unanswered);
      this.lastSequence += 1;
      const decisions = await this.callRoot({
        type: 'update',
        view: this.context.rosters.view,
        sequence: this.lastSequence,
        remove,
        add: added.map(({ serial, key, mayWait }) => ({ serial, key, mayWait })),
      });
      if (decisions === null) continue;
      for (const serial of remove) {
        this.removals.get(serial)?.resolve();
        this.removals.delete(serial);
      }
      void this.watchGrants();
    }
    this.isUpdating = false;
  }

  private async watchGrants(): Promise<void> {
    if (this.isWatching) return;
    this.isWatching = true;
    while (this.queued.size > 0) {
      const { view } = this.context.rosters;
      const grants = await this.callRoot({ type: 'watch', view, confirm: this.lastGrants });
      if (grants !== null) this.lastGrants = grants.map(({ serial }) => serial);
    }
    this.isWatching = false;
  }

  /** Applies root's decisions and returns them. Null if the call must be repeated. */
  private async callRoot(call: LockCallOf<'update' | 'watch'>): Promise<LockDecision[] | null> {
    const { rosters } = this.context;
    const root = rosters.rootId;
    const reply = await callLockProcedure(this.context, root, call);
    await this.confirmMembership();
    // Discard a reply from a previous root, because this member may already have reported its
    // requests to the new one.
    if (rosters.rootId !== root) return null;
    if (reply.type !== 'decided') return null;
    for (const decision of reply.decisions) this.apply(decision);
    return reply.decisions;
  }

  /**
   * Resolves once the directory shows that this member is in the latest view [P-268]. Root's reply
   * does not show that, because this member, root or both may have been replaced while their hosts
   * slept. Never settles if this member shuts down first, as it does when it has been evicted.
   */
  private async confirmMembership(): Promise<void> {
    const { link, clock } = this.context;
    const nextPauseMs = doublingPauses(1, HEARTBEAT_MS);
    while (!link.calls.mayAnswer || !link.isViewLatest()) {
      if (link.calls.isClosed) return new Promise(() => {});
      await clock.sleep(nextPauseMs());
    }
  }

  private apply(decision: LockDecision): void {
    const request = this.requests.get(decision.serial);
    if (request === undefined) return;
    if (!('token' in decision)) return this.refuse(request, decision.state);
    request.token = decision.token;
    // Add the request to `queued` only on root's first decision about it. A grant delivered by
    // `watch` can overtake the reply to `update`, and that late reply must not mark a granted
    // request as waiting again.
    if (this.unanswered.delete(request)) this.queued.add(request);
    if (decision.state !== 'granted') return;
    this.queued.delete(request);
    request.outcome.resolve(decision.token);
  }

  private refuse(request: NamedLockRequest, refusal: LockRefusal): void {
    this.forget(request);
    request.outcome.resolve(refusal);
  }

  private forget(request: NamedLockRequest): void {
    this.requests.delete(request.serial);
    this.unanswered.delete(request);
    this.queued.delete(request);
  }
}
