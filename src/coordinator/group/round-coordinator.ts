/**
 * Root's side of the collectives [P-290 to P-294]. For each collective (a round), root gathers one
 * contribution from every member and decides the outcome. A fault is a failure that blocks further
 * rounds until all members call `recover` (a recovery). Each request states the member's
 * `position`: its view, its membership digest and the last outcome that it received.
 *
 * A round completes only if every member of root's view has contributed, and all contributions
 * agree on the membership and on the number of rounds that have failed since the last outcome. No
 * member contributes before it has received the previous outcome, so root retains only the latest
 * one. A new root first collects every member's last outcome, so a round that completed for one
 * survivor completes for all.
 */
import { isDeepStrictEqual } from 'node:util';
import { boundedText, messageOf } from '../../base/errors/errors.ts';
import { isGroupReply, type GroupReply } from '../../base/records/generated/group-reply.ts';
import type { GroupRequest, Position } from '../../base/records/generated/group-request.ts';
import { groupFailure } from '../wire/wait.ts';
import { Condition } from '../../base/async/waiting.ts';
import { callMember, type GroupContext } from './context.ts';
import { withoutUnusedReducers } from './reductions.ts';
import { describeRosterMember, type Roster } from './rosters.ts';

export const GROUP_PROCEDURE = 'flockstep.group';
/** The pause after root has failed to take over or to store an outcome. */
const RETRY_MS = 1_000;
/**
 * After a member calls `recover`, root waits this long before it notifies the members that have
 * not. If they all join the recovery in the meantime, no notice is sent.
 */
const RECOVERY_NOTICE_DELAY_MS = 200;

export type RoundOutcome = Extract<GroupReply, { state: 'done' }>['outcome'];
export type Fault = Extract<GroupReply, { state: 'fault' }>['fault'];
/** A member's last outcome and fault, which it reports to a new root. */
export type KnownRoundState = Extract<GroupReply, { state: 'known' }>;
/**
 * A request that carries a member's contribution to a round. Its `attempt` is the number of rounds
 * that have failed for that member since the last outcome, or null if none of its rounds has ended
 * yet.
 */
type Contribution = Extract<GroupRequest, { type: 'give' }>;
type Recover = Extract<GroupRequest, { type: 'recover' }>;
/**
 * A request from a member to root. The other two types go from root to a member: `ask` fetches its
 * `KnownRoundState`, and `recovering` lists the members that are blocked in a recovery.
 */
export type RootRequest = Exclude<GroupRequest, { type: 'ask' | 'recovering' }>;
/**
 * A contribution: the kind of collective, its root rank and the member's values. `refused` is set
 * if the member could not take part, and gives the reason.
 */
export type Part = Contribution['part'];

interface Survivor {
  readonly id: string;
  /**
   * Whether the member's program failed to receive the values of the latest outcome. Null if the
   * member has had no outcome yet.
   */
  readonly hasMissed: boolean | null;
}

/** The result of a recovery, which root sends to all members. */
export interface RecoveryResult {
  /** Indexed by rank. */
  readonly survivors: readonly Survivor[];
  /**
   * The members before the recovery, as last seen by root's program. A member that has not
   * completed any round has no such list of its own, and uses this one.
   */
  readonly former: Pick<Roster, 'ids' | 'hosts'>;
}

/** Root's state as an ordinary participant in the collectives. */
interface OwnSide {
  readonly knowledge: KnownRoundState;
  /** The members as last seen by root's program. */
  readonly agreedRoster: Roster;
}

/**
 * The contribution to a barrier without a payload. If all members send it, the outcome omits the
 * contributions, so that its size does not grow with the group.
 */
export const PLAIN_BARRIER: Part = { kind: 'barrier', root: null, values: [] };

const isPlainBarrier = (part: Part): boolean => isDeepStrictEqual(part, PLAIN_BARRIER);

export const parseGroupReply = (result: object): GroupReply => {
  if (!isGroupReply(result))
    throw groupFailure(
      'unknown',
      'the operation failed because another member sent an invalid reply to an internal call ' +
        `(${GROUP_PROCEDURE}); check that all members run the same release of flockstep`,
    );
  return result;
};

/**
 * Whether the member took part in the round that produced this outcome, but has not yet received
 * the outcome. `after` is the number of the last outcome that it received, and `firstView` is the
 * view of its first operation.
 */
export const isUnseenOutcome = ({ after, firstView }: Position, outcome: RoundOutcome): boolean =>
  outcome.number > after && outcome.view >= firstView;

const describeCollective = ({ kind, root }: Part): string =>
  root === null ? kind : `${kind} with root ${root}`;

/** The agent protocol lets a client omit the root rank. An omitted root matches any other. */
const areAlike = (a: Part, b: Part): boolean =>
  a.kind === b.kind && (a.root ?? b.root) === (b.root ?? a.root);

/** Returns the reason why these contributions are incompatible, or null if they match. */
const findFault = (
  roster: Roster,
  contributions: ReadonlyMap<string, Contribution>,
): Fault | null => {
  const parts = [...contributions].map(([id, { part }]) => ({ id, part }));
  const refusing = parts.find(({ part }) => part.refused !== undefined);
  if (refusing !== undefined) {
    if (parts.every(({ part }) => part.refused !== undefined)) return null;
    const { id, part } = refusing;
    const text =
      `${describeRosterMember(roster, id)} could not make its ${part.kind} call ` +
      `(${part.refused})`;
    return { reason: 'broken', text: boundedText(text) };
  }
  const first = parts.find(({ part }) => part.root !== null) ?? parts[0];
  const other = parts.find(({ part }) => !areAlike(first?.part ?? part, part));
  if (first === undefined || other === undefined) return null;
  const [one, another] = [first, other].map(
    ({ id, part }) => `${describeRosterMember(roster, id)} called ${describeCollective(part)}`,
  );
  return {
    reason: 'mismatch',
    text: boundedText(`the collectives do not match: ${one}, but ${another}`),
  };
};

export class RoundCoordinator {
  private readonly context: GroupContext;
  private readonly own: OwnSide;
  private readonly changed = new Condition();
  private readonly contributions = new Map<string, Contribution>();
  private readonly recoveries = new Map<string, Recover>();
  /**
   * The serial number of each member's latest request. It supersedes any older request that is
   * still blocked in `answer`.
   */
  private readonly serials = new Map<string, number>();
  /**
   * Members that were already in the group when a round failed because of a view change. Even if
   * they have not started that round yet, it must fail for them too, so that all programs see the
   * same sequence of results. Members that joined later simply take part in the current round.
   */
  private readonly expected = new Set<string>();
  private roster: Roster;
  private lastOutcome: RoundOutcome | null = null;
  private fault: Fault | null = null;
  /** The highest number of failed rounds that any member has reported since the last outcome. */
  private failedRounds = 0;
  /** True once this member, as root, knows the last outcome and fault of every member. */
  private hasTakenOver: boolean;
  /**
   * True while root is taking over or storing an outcome. No other decision is made in the
   * meantime.
   */
  private isBusy = false;
  /** True while `announceRecoverySoon` is waiting to send its notice. */
  private isNoticeScheduled = false;

  constructor(context: GroupContext, own: OwnSide) {
    this.context = context;
    this.own = own;
    this.roster = context.rosters.current;
    this.hasTakenOver = context.rosters.rank === 0;
  }

  onView(): void {
    const { rosters } = this.context;
    if (rosters.current !== this.roster) {
      this.roster = rosters.current;
      this.contributions.clear();
      this.recoveries.clear();
      for (const id of this.serials.keys()) if (!rosters.has(id)) this.serials.delete(id);
      for (const id of this.expected) if (!rosters.has(id)) this.expected.delete(id);
    }
    this.changed.notifyAll();
  }

  /** Blocks until the reply is decided, the member sends a newer request, or `signal` aborts. */
  async answer(request: GroupRequest, from: string, signal?: AbortSignal): Promise<GroupReply> {
    const { rosters } = this.context;
    if (request.type === 'recovering') {
      this.context.recoveries.noteWaiting(request);
      return { state: 'again' };
    }
    if (request.type === 'ask') {
      // Enter the new root's view before answering. After that, this member accepts no more
      // outcomes from the previous root.
      await rosters.reach(request.view, signal);
      return signal?.aborted === true ? { state: 'again' } : this.own.knowledge;
    }
    const { serial, view } = request.position;
    if (serial > (this.serials.get(from) ?? 0)) this.serials.set(from, serial);
    // Wake up any request that this one supersedes. Only a withdrawal or recovery can arrive while
    // an earlier request is still blocked.
    if (request.type !== 'give') this.changed.notifyAll();
    while (this.serials.get(from) === serial) {
      if (rosters.rank === 0 && rosters.view >= view && !this.isBusy) {
        if (!this.hasTakenOver) this.whileBusy(() => this.takeOver());
        const reply = this.hasTakenOver ? this.decide(request, from) : null;
        if (reply !== null) return reply;
      }
      if (signal?.aborted === true) break;
      await this.changed.wait(signal);
    }
    return { state: 'again' };
  }

  /**
   * Returns the reply, or null if the request must wait. Called again with the same request after
   * every state change.
   */
  private decide(request: RootRequest, from: string): GroupReply | null {
    const { position } = request;
    if (request.type === 'withdraw') {
      this.contributions.delete(from);
      this.recoveries.delete(from);
      if (request.fault !== null) this.fail(request.fault);
    }
    if (this.lastOutcome !== null && isUnseenOutcome(position, this.lastOutcome))
      return { state: 'done', outcome: this.lastOutcome };
    if (request.type === 'withdraw') return { state: 'withdrawn' };
    if (position.members !== this.roster.digest)
      return { state: 'view', view: this.context.rosters.view };
    return request.type === 'give' ? this.give(request, from) : this.recover(request, from);
  }

  /**
   * Records a contribution, and completes the round if it is the last one missing. Returns null if
   * the member must wait for the outcome.
   */
  private give(give: Contribution, from: string): GroupReply | null {
    if (this.fault !== null) return { state: 'fault', fault: this.fault };
    if ((give.attempt ?? 0) > 0) this.noteExpected(give.position);
    const attempt = give.attempt ?? (this.expected.has(from) ? 0 : this.failedRounds);
    if (attempt < this.failedRounds) return { state: 'view', view: this.context.rosters.view };
    if (attempt > this.failedRounds) {
      this.failedRounds = attempt;
      for (const [id, each] of this.contributions)
        if (each.attempt !== null) this.contributions.delete(id);
      this.changed.notifyAll();
    }
    if (this.contributions.get(from) === give) return null;
    this.contributions.set(from, give);
    const fault = findFault(this.roster, this.contributions);
    if (fault !== null) {
      this.fail(fault);
      return { state: 'fault', fault };
    }
    if (this.contributions.size === this.roster.ids.length) {
      const parts = this.roster.ids.flatMap((id) => this.contributions.get(id)?.part ?? []);
      if (give.part.refused !== undefined) this.complete('refused', null);
      else this.complete('values', parts.every(isPlainBarrier) ? [] : withoutUnusedReducers(parts));
    }
    return null;
  }

  /**
   * Ensures that a round that failed for one member also fails for members that were slow to start
   * it. Called with the position of a member that reports a failed round. The members of its first
   * view were present for that round, so they are added to `expected`.
   *
   * For example, A and B start together, and A's first round fails because C joins. B then makes
   * its first contribution, which root cannot tell from that of a joiner, and accepts. When A
   * retries, root learns that B was present, and discards B's contribution so that B's round fails
   * too.
   */
  private noteExpected({ firstView }: Position): void {
    for (const id of this.context.rosters.at(firstView).ids) {
      this.expected.add(id);
      if (this.contributions.get(id)?.attempt !== null) continue;
      this.contributions.delete(id);
      this.changed.notifyAll();
    }
  }

  /**
   * Records that a member has called `recover`, and completes the recovery once all have. Always
   * returns null, because the member must wait for the outcome.
   */
  private recover(recover: Recover, from: string): null {
    this.fail({
      reason: 'broken',
      text: boundedText(`${describeRosterMember(this.roster, from)} is recovering`),
    });
    if (!this.recoveries.has(from)) void this.announceRecoverySoon();
    this.recoveries.set(from, recover);
    if (this.recoveries.size === this.roster.ids.length) {
      const survivors = this.roster.ids.map((id): Survivor => ({
        id,
        hasMissed: this.recoveries.get(id)?.hasMissed ?? null,
      }));
      const { ids, hosts } = this.own.agreedRoster;
      this.complete('recovery', { survivors, former: { ids, hosts } } satisfies RecoveryResult);
    }
    return null;
  }

  /**
   * After `RECOVERY_NOTICE_DELAY_MS`, sends the list of recovering members to all others, which may
   * be waiting for a message from one of them.
   */
  private async announceRecoverySoon(): Promise<void> {
    if (this.isNoticeScheduled) return;
    this.isNoticeScheduled = true;
    const { clock, link } = this.context;
    await clock.sleep(RECOVERY_NOTICE_DELAY_MS);
    this.isNoticeScheduled = false;
    const members = [...this.recoveries.keys()];
    if (members.length === 0) return;
    const notice: GroupRequest = {
      type: 'recovering',
      after: this.lastOutcome?.number ?? 0,
      members,
    };
    for (const id of this.roster.ids)
      if (!this.recoveries.has(id))
        void link.calls.call(id, GROUP_PROCEDURE, notice, { guarded: true });
  }

  private fail(fault: Fault): void {
    if (this.fault !== null) return;
    this.fault = fault;
    this.contributions.clear();
    this.changed.notifyAll();
  }

  /** Stores the outcome of the current round or recovery, whose content is `json`. */
  private complete(kind: RoundOutcome['kind'], json: unknown): void {
    const { rosters, store } = this.context;
    const { view } = rosters;
    this.contributions.clear();
    this.recoveries.clear();
    this.whileBusy(async () => {
      const value = await store.carry({ json });
      this.lastOutcome = { number: (this.lastOutcome?.number ?? 0) + 1, view, kind, value };
      this.failedRounds = 0;
      if (kind === 'recovery') this.fault = null;
    });
  }

  /** Starts a task, and suspends all decisions until it ends. A failure becomes a fault. */
  private whileBusy(task: () => Promise<void>): void {
    this.isBusy = true;
    void task()
      .catch(async (error: unknown) => {
        this.fail({ reason: 'broken', text: boundedText(`root failed: ${messageOf(error)}`) });
        // Pause before the recovery or takeover is retried.
        await this.context.clock.sleep(RETRY_MS);
      })
      .finally(() => {
        this.isBusy = false;
        this.changed.notifyAll();
      });
  }

  /** Adopts the newest outcome that any member has received, and any unresolved fault. */
  private async takeOver(): Promise<void> {
    const answers = await Promise.all(this.roster.ids.map((id) => this.fetchRoundState(id)));
    const known = answers.filter((answer) => answer !== null);
    for (const { last } of known)
      if (last !== null && last.number > (this.lastOutcome?.number ?? 0)) this.lastOutcome = last;
    // A recovery clears all faults, so ignore a fault reported by a member that has not yet
    // received the last recovery.
    const isFaultCurrent = ({ last }: KnownRoundState): boolean =>
      this.lastOutcome?.kind !== 'recovery' || last?.number === this.lastOutcome.number;
    this.fault ??= known.find((each) => each.fault !== null && isFaultCurrent(each))?.fault ?? null;
    this.hasTakenOver = true;
  }

  /** Fetches a member's last outcome and fault. Returns null if the member is gone. */
  private async fetchRoundState(id: string): Promise<KnownRoundState | null> {
    const args = { type: 'ask', view: this.context.rosters.view };
    for (;;) {
      const result = await callMember(this.context, id, GROUP_PROCEDURE, args);
      if (result === null) return null;
      const reply = parseGroupReply(result);
      if (reply.state === 'known') return reply;
    }
  }
}
