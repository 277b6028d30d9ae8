/**
 * A member's side of the collectives [P-290 to P-294]. Collectives run one at a time, in request
 * order. Each is one round: every member sends a contribution to root, which replies with a common
 * outcome.
 *
 * A round that fails because of a membership change fails for every survivor, so the next round may
 * start immediately. Any other failure is a fault: the members no longer agree on which round is
 * next, and this member stops contributing until all of them have recovered. See
 * collective-state.ts for the state table.
 */
import { deferred, SerialQueue, type Deferred } from '../../base/async/queues.ts';
import { boundedText, messageOf, refuseUsage } from '../../base/errors/errors.ts';
import type { GroupReply } from '../../base/records/generated/group-reply.ts';
import type { Position } from '../../base/records/generated/group-request.ts';
import type { AgentMessageOf, AgentRequestOf } from '../wire/messages.ts';
import type { LineValue } from '../wire/values/transfer.ts';
import {
  groupFailure,
  ignoreRequestFailure,
  noSuchRankText,
  type OperationWait,
} from '../wire/wait.ts';
import { Condition } from '../../base/async/waiting.ts';
import { nextCollectiveState, READY, type CollectiveEvent } from './collective-state.ts';
import type { GroupContext } from './context.ts';
import type { Delivery } from './delivery.ts';
import { reducerValue } from './reductions.ts';
import type { RootRequests } from './root-requests.ts';
import { describeRosterMember, type Roster } from './rosters.ts';
import { PLAIN_BARRIER } from './round-coordinator.ts';
import type {
  Fault,
  KnownRoundState,
  RoundOutcome,
  Part,
  RecoveryResult,
  RootRequest,
} from './round-coordinator.ts';
import { CARRIED_BYTES_MAX } from './value-store.ts';
import { traitsOf } from './collective-kinds.ts';

type Exchange = AgentRequestOf<'exchange'>;
type Exchanged = AgentMessageOf<'exchanged'>;
type Recovered = AgentMessageOf<'recovered'>;
/** The result of a recovery, with the view in which it completed and its round number. */
type RecoveryOutcome = RecoveryResult & Pick<RoundOutcome, 'view' | 'number'>;

/** This member's position in the sequence of rounds. Root uses it to match up contributions. */
interface Progress {
  /** The latest outcome that this member has received. */
  last: RoundOutcome | null;
  /**
   * How many rounds have failed because of a view change since `last`. Null until a round has
   * ended.
   */
  attempt: number | null;
  /**
   * Whether the program failed to receive the values of the latest outcome. Null before the first
   * outcome.
   */
  hasMissed: boolean | null;
}

/**
 * The membership that the program believes the group has. If that belief is out of date, the
 * program's next round fails with reason `view`.
 */
interface Expectation {
  /** The view that the program expected in its first operation. Only that operation sets it. */
  firstView: number | null;
  /** The latest view that a failure or recovery has reported to the program, or 0. */
  notifiedView: number;
  /** The membership at the time of the program's last completed operation. */
  agreed: Roster | null;
}

/**
 * How long a member waits before it reports a local failure to the others. Starting another
 * operation ends the wait early. If the program exits during the wait, the others see only that a
 * member has left, so they can recover and repeat their collective.
 */
const LINGER_MS = 2_000;
const RECOVER_ADVICE = 'all members must call recover() before the next collective';

/**
 * Removes the advice to call `recover()` from the message of a failed collective. Code that builds
 * such a message must put "; " before the advice, or it will not be found.
 */
export const withoutRecoverAdvice = (message: string): string =>
  message.replace(`; ${RECOVER_ADVICE}`, '');

/**
 * The values that a request contributes, in the form in which the program sent them: one per member
 * at the root of a `scatter`, and otherwise one.
 */
const lineValuesOf = ({ kind, payload, packed, shares = [] }: Exchange): LineValue[] =>
  (traitsOf(kind).flow === 'shares-from-root' && shares.length > 0
    ? shares
    : [{ payload, packed }]
  ).map((share) => ({
    json: share.payload,
    packed: share.packed,
  }));

/** Validates the root rank and the number of scatter values. Throws E_USAGE. */
const checkRoot = ({ kind, root, shares }: Exchange, size: number, rank: number): void => {
  if (root === undefined) return;
  const { flow } = traitsOf(kind);
  if (flow === 'all-to-all') refuseUsage(`${kind} does not take a root rank`);
  if (root >= size) refuseUsage(`${kind}: ${noSuchRankText(root, size)}`);
  if (flow === 'shares-from-root' && root === rank && shares?.length !== size)
    refuseUsage(
      `${kind} needs one value for each of the ${size} members, not ${shares?.length ?? 0}`,
    );
};

export class Collectives {
  private readonly context: GroupContext;
  private readonly root: RootRequests;
  private readonly delivery: Delivery;
  private readonly queue = new SerialQueue();
  /** Notified whenever the program requests an operation. */
  private readonly operationRequested = new Condition();
  private readonly progress: Progress = { last: null, attempt: null, hasMissed: null };
  private readonly expectation: Expectation = { firstView: null, notifiedView: 0, agreed: null };
  private state = READY;
  /** How many operations wait behind the running one. */
  private queuedCount = 0;
  /** The operation, if any, whose result must be delivered even if its deadline passes. */
  private committed: OperationWait | null = null;
  /**
   * The serial number of the latest request to root. Root ignores all but a member's newest
   * request.
   */
  private serial = 0;
  /**
   * The result of a recovery that completed just as the program stopped waiting for it. The
   * program's next `recover` returns this result instead of starting another recovery.
   */
  private undeliveredRecovery: RecoveryOutcome | null = null;

  constructor(context: GroupContext, root: RootRequests, delivery: Delivery) {
    this.context = context;
    this.root = root;
    this.delivery = delivery;
  }

  /** The last outcome and the reported fault. A new root collects these from every member. */
  get knowledge(): KnownRoundState {
    const { stage, fault } = this.state;
    return { state: 'known', last: this.progress.last, fault: stage === 'broken' ? fault : null };
  }

  /**
   * The members as of the last operation that the program completed, or else those of its first
   * view.
   */
  get agreedRoster(): Roster {
    return this.expectation.agreed ?? this.context.rosters.at(this.expectation.firstView ?? 0);
  }

  exchange(request: Exchange, wait: OperationWait): Promise<Exchanged> {
    const firstView = this.pinFirstView(request.view);
    // `toldView` is the latest view that the program had been told about when it made the request.
    const notifiedView = Math.min(request.toldView ?? Infinity, this.expectation.notifiedView);
    const expectedView = notifiedView === 0 ? firstView : notifiedView;
    return this.enqueue(wait, (answer) => this.runRound(request, expectedView, wait, answer));
  }

  recover(id: number, wait: OperationWait): Promise<Recovered> {
    this.pinFirstView();
    return this.enqueue(wait, (answer) => this.runRecovery(id, wait, answer));
  }

  /**
   * Chooses, once, the view that the program's first operation expects. Members that joined before
   * that operation should not make it fail. The choice therefore starts at this member's first
   * view, and advances through the following views as long as they only add members. It never goes
   * beyond `view`, the last one that the program has seen.
   */
  private pinFirstView(view?: number): number {
    const { rosters } = this.context;
    const grown = rosters.first.growth.latest ?? rosters.first;
    this.expectation.firstView ??= Math.min(view ?? Infinity, grown.view);
    return this.expectation.firstView;
  }

  /**
   * Queues a task. It may keep running after it has settled `answer`, and the next task starts only
   * when it ends.
   */
  private enqueue<T>(
    wait: OperationWait,
    task: (answer: Deferred<T>) => Promise<void>,
  ): Promise<T> {
    const answer = deferred<T>();
    const giveUp = (): void => {
      if (wait !== this.committed) answer.reject(wait.signal.reason);
    };
    if (wait.signal.aborted) giveUp();
    wait.signal.addEventListener('abort', giveUp, { once: true });
    this.queuedCount += 1;
    this.operationRequested.notifyAll();
    void this.queue.run(async () => {
      this.queuedCount -= 1;
      try {
        await task(answer);
      } catch (error) {
        answer.reject(error);
        // An error while reporting the fault to root can be ignored: the others learn of the fault
        // when this member recovers or leaves.
        await this.reportFault(error).catch(ignoreRequestFailure);
      }
    });
    return answer.promise;
  }

  // --- Rounds ---

  /**
   * Runs one collective. A thrown error becomes this member's fault and requires a recovery,
   * whereas merely rejecting `answer` does not.
   */
  private async runRound(
    request: Exchange,
    expectedView: number,
    wait: OperationWait,
    answer: Deferred<Exchanged>,
  ): Promise<void> {
    const { rosters, store } = this.context;
    const { kind } = request;
    const expected = rosters.at(expectedView);
    const isStale = expected !== rosters.current;
    // `refused` is set if the program itself found that it cannot contribute, and says why.
    const isGivenUp = request.refused !== undefined || wait.signal.aborted;
    const { stage, fault } = this.state;
    if (stage !== 'ready' || (isStale && !isGivenUp)) {
      store.discard(lineValuesOf(request));
      if (stage === 'ready') return this.failWithView(kind, expected, answer);
      return answer.reject(
        groupFailure(
          'broken',
          `${kind}: an earlier collective failed (${fault.text}), so ${RECOVER_ADVICE}`,
        ),
      );
    }
    let part: Part;
    try {
      wait.signal.throwIfAborted();
      part = await this.buildPart(request, expected);
    } catch (error) {
      store.discard(lineValuesOf(request));
      answer.reject(error);
      return this.refuseRound(kind, expected, error);
    }
    const reply = (await this.contribute(part, expected, wait.signal)) ?? (await this.withdraw());
    if (reply.state === 'done')
      return this.deliver(request.id, reply.outcome, expected, wait, answer);
    for (const value of part.values) void store.release(value);
    if (reply.state === 'view') await rosters.reach(reply.view);
    if (reply.state === 'fault') {
      this.apply({ type: 'reported', fault: reply.fault });
      const { reason, text } = reply.fault;
      return answer.reject(groupFailure(reason, `${kind}: ${text}; ${RECOVER_ADVICE}`));
    }
    wait.signal.throwIfAborted();
    this.failWithView(kind, expected, answer);
  }

  /** Validates the request, and builds this member's contribution (its `Part`) to the round. */
  private async buildPart(request: Exchange, roster: Roster): Promise<Part> {
    const { rosters, store } = this.context;
    const { kind, root = null, refused, reducer } = request;
    if (refused !== undefined) refuseUsage(refused);
    checkRoot(request, roster.ids.length, roster.ids.indexOf(rosters.ownId));
    const given = lineValuesOf(request);
    const isEmpty = ({ json, packed }: LineValue): boolean => (json ?? packed ?? null) === null;
    const traits = traitsOf(kind);
    if (traits.values === 'optional' && given.every(isEmpty)) return PLAIN_BARRIER;
    const carry = (value: LineValue) => store.carry(value, CARRIED_BYTES_MAX / given.length);
    const values = await Promise.all(given.map(carry));
    if (traits.values === 'reduced' && reducer !== undefined) values.push(reducerValue(reducer));
    return { kind, root, values };
  }

  /** Fails the round because the membership is no longer the `expected` one. */
  private failWithView(kind: string, expected: Roster, answer: Deferred<Exchanged>): void {
    const { rosters } = this.context;
    this.progress.attempt = (this.progress.attempt ?? 0) + 1;
    this.expectation.notifiedView = rosters.view;
    answer.reject(
      rosters.viewFailure(kind, expected, 'call recover() to continue with the current members'),
    );
  }

  /**
   * Tells root that this member cannot contribute to the round. If every member refuses the same
   * round, the members still agree on which round is next, and need no recovery.
   */
  private async refuseRound(kind: string, expected: Roster, error: unknown): Promise<void> {
    if (!(await this.lingerBeforeReport()))
      return this.apply({ type: 'failed', fault: this.ownFault(error) });
    const refused = boundedText(messageOf(error));
    const reply = await this.contribute({ kind, root: null, values: [], refused }, expected);
    if (reply?.state === 'done') this.recordOutcome(reply.outcome);
    else if (reply?.state === 'fault') this.apply({ type: 'reported', fault: reply.fault });
    else throw error;
  }

  /**
   * Sends this member's contribution to root, and waits for the reply. Returns null if `signal`
   * aborts first.
   */
  private contribute(
    part: Part,
    expected: Roster,
    signal?: AbortSignal,
  ): Promise<GroupReply | null> {
    const { attempt } = this.progress;
    const buildRequest = (): RootRequest => ({
      type: 'give',
      position: this.nextPosition(expected),
      attempt,
      part,
    });
    return this.root.ask(buildRequest, signal);
  }

  /** Delivers the round's values to the program, and waits until it has read them. */
  private async deliver(
    id: number,
    outcome: RoundOutcome,
    roster: Roster,
    wait: OperationWait,
    answer: Deferred<Exchanged>,
  ): Promise<void> {
    this.recordOutcome(outcome);
    this.progress.hasMissed = true;
    const parts = (await this.readOutcome(outcome, roster.ids.length)) as Part[];
    await this.delivery.deliver({
      round: outcome.number,
      parts: parts.length > 0 ? parts : roster.ids.map(() => PLAIN_BARRIER),
      roster,
      signal: wait.signal,
      commit: () => (this.committed = wait),
      answer: (fields) => answer.resolve({ type: 'exchanged', id, ...fields }),
    });
    this.progress.hasMissed = false;
    this.expectation.agreed = roster;
  }

  /**
   * Reads the JSON value of an outcome. It needs no validation: root wrote it, and the digest of
   * its envelope or file has been verified.
   */
  private async readOutcome({ value }: RoundOutcome, readers: number): Promise<unknown> {
    const { store } = this.context;
    const json = await store.readJson(value);
    void store.release(value, readers);
    return json;
  }

  // --- Recovery ---

  private async runRecovery(
    id: number,
    wait: OperationWait,
    answer: Deferred<Recovered>,
  ): Promise<void> {
    this.undeliveredRecovery ??= await this.awaitRecovery(wait);
    wait.signal.throwIfAborted();
    const { survivors, former, view, number } = this.undeliveredRecovery;
    this.undeliveredRecovery = null;
    const missedByRank = survivors.map((survivor) => survivor.hasMissed);
    if (missedByRank.includes(true) && missedByRank.includes(false)) {
      const text =
        `member ${missedByRank.indexOf(true)} missed the result of a collective that member ` +
        `${missedByRank.indexOf(false)} completed`;
      this.apply({ type: 'diverged', fault: { reason: 'broken', text } });
      const remedy =
        'their data may now differ, so call recover() again, ' +
        'then broadcast one member’s state to the others';
      return answer.reject(groupFailure('mismatch', `recover: ${text}; ${remedy}`));
    }
    const members = survivors.map((survivor) => survivor.id);
    const group = this.regroup(members, view, former);
    this.context.recoveries.complete(number, members);
    answer.resolve({ type: 'recovered', id, group, recovery: number });
  }

  /**
   * Waits for the outcome of a recovery. If the wait is aborted, asks root to withdraw this member
   * from the recovery, and throws once root confirms. If the recovery has already completed by
   * then, returns its outcome instead.
   */
  private async awaitRecovery({ signal }: OperationWait): Promise<RecoveryOutcome> {
    const { rosters } = this.context;
    const request = (): RootRequest => ({
      type: 'recover',
      position: this.nextPosition(),
      hasMissed: this.progress.hasMissed,
    });
    for (;;) {
      const reply = (await this.root.ask(request, signal)) ?? (await this.withdraw());
      if (reply.state === 'withdrawn') throw signal.reason as Error;
      if (reply.state === 'view') await rosters.reach(reply.view, signal);
      if (reply.state !== 'done') continue;
      const { outcome } = reply;
      this.recordOutcome(outcome);
      // Root may instead reply with the outcome of an earlier round, which completed after the
      // collective had already failed on this member. The program never received that result, so
      // record the miss and ask again.
      this.progress.hasMissed = outcome.kind !== 'recovery';
      if (this.progress.hasMissed) continue;
      const size = rosters.at(outcome.view).ids.length;
      const { view, number } = outcome;
      return { ...((await this.readOutcome(outcome, size)) as RecoveryResult), view, number };
    }
  }

  /**
   * Adopts the membership that a recovery agreed on, and returns it with the changes since the
   * program's last completed operation. If there was none, the changes are relative to `former`.
   */
  private regroup(
    members: string[],
    view: number,
    former: RecoveryResult['former'],
  ): Recovered['group'] {
    const { rosters } = this.context;
    const { ids, hosts } = this.expectation.agreed ?? former;
    this.expectation.agreed = rosters.at(view);
    this.expectation.notifiedView = view;
    rosters.markNotified(view);
    return {
      rank: members.indexOf(rosters.ownId),
      size: members.length,
      members,
      gone: ids
        .map((id, rank) => ({ id, rank, host: hosts[rank] ?? '' }))
        .filter(({ id }) => !members.includes(id)),
      joined: members.filter((id) => !ids.includes(id)),
    };
  }

  // --- Failures ---

  private ownFault(error: unknown): Fault {
    const { current, ownId } = this.context.rosters;
    const text = `an operation failed on ${describeRosterMember(current, ownId)}: ${messageOf(error)}`;
    return { reason: 'broken', text: boundedText(text) };
  }

  private apply(event: CollectiveEvent): void {
    this.state = nextCollectiveState(this.state, event);
  }

  /**
   * Records an error as this member's fault, and reports it to root unless this member is leaving.
   */
  private async reportFault(error: unknown): Promise<void> {
    const fault = this.state.fault ?? this.ownFault(error);
    this.apply({ type: 'failed', fault });
    if (!(await this.lingerBeforeReport())) return;
    this.apply({ type: 'reported', fault });
    await this.withdraw(fault);
  }

  /**
   * Waits up to `LINGER_MS` for another operation. Returns false if this member is leaving, in
   * which case its failure need not be reported.
   */
  private async lingerBeforeReport(): Promise<boolean> {
    if (this.queuedCount === 0)
      await this.operationRequested.waitUpTo(this.context.clock, LINGER_MS);
    return this.queuedCount > 0 || !this.context.agent.isLeaving();
  }

  // --- Requests to root ---

  private recordOutcome(outcome: RoundOutcome): void {
    this.progress.last = outcome;
    this.progress.attempt = 0;
    if (outcome.kind !== 'recovery') return;
    this.context.recoveries.noteOutcome(outcome.number);
    this.apply({ type: 'recovered' });
  }

  /**
   * Describes where this member is in the sequence of rounds, for a new request to root. Each call
   * uses up a serial number.
   */
  private nextPosition(roster = this.context.rosters.current): Position {
    const { current, view } = this.context.rosters;
    this.serial += 1;
    return {
      serial: this.serial,
      view: roster === current ? view : roster.view,
      members: roster.digest,
      firstView: this.context.rosters.at(this.expectation.firstView ?? 0).view,
      after: this.progress.last?.number ?? 0,
    };
  }

  /**
   * Asks root to withdraw this member's pending request, and reports `fault` if there is one. If
   * the round has already completed, the reply is its outcome.
   */
  private async withdraw(fault: Fault | null = null): Promise<GroupReply> {
    const reply = await this.root.ask(() => ({
      type: 'withdraw',
      position: this.nextPosition(),
      fault,
    }));
    return reply ?? { state: 'withdrawn' };
  }
}
