/**
 * Root's queues of requests for named locks, one queue per lock [P-265, P-266].
 *
 * A request gets a token, an ever-increasing number, when it enters a queue. The request with the
 * lowest token in each queue holds the lock. The tokens alone therefore determine the holder and
 * the order of the waiters, so a new root can rebuild the table from the tokens that the members
 * report.
 */
import { check } from '../../../../base/errors/assert.ts';
import type { LockReply } from '../../../../base/records/generated/lock-reply.ts';

export type LockDecision = Extract<LockReply, { type: 'decided' }>['decisions'][number];

export interface QueuedRequest {
  readonly member: string;
  /** Identifies the request among those of its member. */
  readonly serial: number;
  /** The digest of the lock's name. */
  readonly key: string;
  readonly token: number;
}

interface MemberRequests {
  readonly bySerial: Map<number, QueuedRequest>;
  /** Requests that have been granted, but whose member has not yet confirmed the grant. */
  readonly unconfirmed: Set<QueuedRequest>;
  heldCount: number;
}

/**
 * Each view has its own range of tokens, starting at its view number times this constant. Tokens
 * stay below `Number.MAX_SAFE_INTEGER` for about nine million views.
 */
export const TOKENS_PER_VIEW = 1_000_000_000;

/**
 * The token that follows `last`, or null if the view has none left. View numbers are durable and each
 * view has one root, so tokens increase across roots and runs without being stored.
 */
export const nextLockToken = (last: number, view: number): number | null => {
  const token = Math.max(last, view * TOKENS_PER_VIEW) + 1;
  return token < (view + 1) * TOKENS_PER_VIEW && Number.isSafeInteger(token) ? token : null;
};

export class NamedLockTable {
  /** The queue of each lock key, in token order. Empty queues are removed. */
  private readonly queues = new Map<string, Set<QueuedRequest>>();
  private readonly members = new Map<string, MemberRequests>();
  private lastToken = 0;

  /** `reported` lists the requests that received a token from a previous root. */
  constructor(reported: readonly QueuedRequest[]) {
    for (const request of reported.toSorted((a, b) => a.token - b.token)) this.enqueue(request);
  }

  /** Queues a request. A retransmitted request keeps its place in the queue. */
  add(
    member: string,
    { serial, key, mayWait }: { serial: number; key: string; mayWait: boolean },
    view: number,
  ): LockDecision {
    const known = this.requestsOf(member).bySerial.get(serial);
    if (known !== undefined) return this.decisionOn(known);
    if (!mayWait && this.queues.has(key)) return { serial, state: 'busy' };
    const token = nextLockToken(this.lastToken, view);
    if (token === null) return { serial, state: 'exhausted' };
    check(token > this.lastToken, 'lock tokens increase');
    this.lastToken = token;
    const request = { member, serial, key, token };
    this.enqueue(request);
    return this.decisionOn(request);
  }

  /** Releases a lock or withdraws a waiter. Does nothing for an unknown request. */
  remove(member: string, serial: number): void {
    const requests = this.requestsOf(member);
    const request = requests.bySerial.get(serial);
    if (request === undefined) return;
    const wasHolder = this.holderOf(request.key) === request;
    requests.bySerial.delete(serial);
    requests.unconfirmed.delete(request);
    this.queues.get(request.key)?.delete(request);
    if (!wasHolder) return;
    requests.heldCount -= 1;
    check(requests.heldCount >= 0, 'a lock is released only if it was granted');
    const next = this.holderOf(request.key);
    if (next === undefined) this.queues.delete(request.key);
    else this.grant(next);
  }

  /** Removes the requests of every member that is not in `ids`. */
  retainMembers(ids: readonly string[]): void {
    for (const [member, { bySerial }] of this.members) {
      if (ids.includes(member)) continue;
      for (const serial of bySerial.keys()) this.remove(member, serial);
      this.members.delete(member);
    }
  }

  /** Records that the member has received this grant. */
  confirm(member: string, serial: number): void {
    const { bySerial, unconfirmed } = this.requestsOf(member);
    const request = bySerial.get(serial);
    if (request !== undefined) unconfirmed.delete(request);
  }

  unconfirmedGrants(member: string): LockDecision[] {
    return Array.from(this.requestsOf(member).unconfirmed, (request) => this.decisionOn(request));
  }

  isWaiting(member: string): boolean {
    const { bySerial, heldCount } = this.requestsOf(member);
    return bySerial.size > heldCount;
  }

  private enqueue(request: QueuedRequest): void {
    const holder = this.holderOf(request.key);
    check(
      holder === undefined || holder.token < request.token,
      'a waiter has a higher token than the holder',
    );
    const queue = this.queues.get(request.key) ?? new Set();
    this.queues.set(request.key, queue.add(request));
    this.requestsOf(request.member).bySerial.set(request.serial, request);
    if (queue.size === 1) this.grant(request);
  }

  private grant(request: QueuedRequest): void {
    check(this.holderOf(request.key) === request, 'only the first in its queue holds a lock');
    const requests = this.requestsOf(request.member);
    requests.heldCount += 1;
    requests.unconfirmed.add(request);
  }

  private holderOf(key: string): QueuedRequest | undefined {
    const [holder] = this.queues.get(key) ?? [];
    return holder;
  }

  private decisionOn(request: QueuedRequest): LockDecision {
    const { serial, key, token } = request;
    return { serial, state: this.holderOf(key) === request ? 'granted' : 'queued', token };
  }

  private requestsOf(member: string): MemberRequests {
    let requests = this.members.get(member);
    if (requests === undefined) {
      requests = { bySerial: new Map(), unconfirmed: new Set(), heldCount: 0 };
      this.members.set(member, requests);
    }
    return requests;
  }
}
