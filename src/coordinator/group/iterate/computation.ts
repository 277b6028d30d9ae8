/**
 * The agent's side of one `iterate` call [P-310]. The client (the library in the user's program)
 * only runs the program's two callbacks: `until`, which decides whether a state is final, and
 * `step`, which computes the next state. The agent drives these phases, repeating the last four in
 * each round:
 *
 *   meet         all members recover, then exchange program identities and failures
 *   ┌─ share     rank 0 announces the state; this also confirms that all steps returned
 *   │  until     each client reads the state; rank 0 then stores it
 *   │  decide    rank 0 announces whether the state is final, after storing it
 *   └─ step
 *
 * After any failure, a member returns to the `meet` phase (the meeting). Starting a recovery there
 * makes the other members' operations fail, so they return too.
 *
 * A lone member need not share its states, so they stay in the client unless they must be stored.
 * Such a state is said to be held.
 */
import { FlockstepError, boundedText, knownCode, hasCode } from '../../../base/errors/errors.ts';
import { contentDigest } from '../../../base/records/content.ts';
import { unlessFailing, isExpectedFailure } from '../../../base/errors/expected-failures.ts';
import { isIterationMessage } from '../../../base/records/generated/iteration-message.ts';
import type { IterationMessage } from '../../../base/records/generated/iteration-message.ts';
import { layout } from '../../../base/records/layout.ts';
import { HEARTBEAT_MS, VISIBILITY_TIMEOUT_MS } from '../../../base/records/timing.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { continuedRecord } from './identity.ts';
import {
  computationKey,
  listIterations,
  readNewestRecords,
  type Iteration,
  type IterationProgram,
  type State,
} from './records.ts';
import { choiceNotice, finishedNotice } from './notices.ts';
import { stateValueFile } from './state-store.ts';
import { withoutRecoverAdvice, type Collectives } from '../collectives.ts';
import type { GroupContext } from '../context.ts';
import { COMPARE_CODE_OFF, listNames } from '../program-changes.ts';
import { describeRosterMember, type Roster } from '../rosters.ts';
import type { AgentMessageOf, AgentRequestOf } from '../../wire/messages.ts';
import { groupFailure, type OperationWait } from '../../wire/wait.ts';
import { Leader, type IterateCall } from './leader.ts';
import {
  decideAfterMeeting,
  type IterationFailure,
  type IterationStatus,
  type MeetingDecision,
} from './meeting.ts';

export type Instruction = AgentMessageOf<'iterated'>['instruction'];
export type IterateReport = AgentRequestOf<'iterate'>;
/** A generator that yields instructions to the client and receives the client's reports. */
type Dialogue<T> = AsyncGenerator<Instruction, T, IterateReport>;
type Payload = AgentRequestOf<'exchange'>['payload'];
type MessageOf<T> = Extract<IterationMessage, { type: T }>;
type Checksum = Pick<MessageOf<'state'>, 'crc32'>;

/**
 * The largest state that is sent inside the collective's message rather than as a separate file.
 * The limit leaves room for the state to grow when its JSON text is escaped again as a string in
 * that message.
 */
const INLINE_BYTES_MAX = 16 * 1024;

export interface ComputationContext extends GroupContext {
  readonly collectives: Collectives;
}

/** Why a member has gone back to the meeting. */
interface Setback {
  /**
   * The members of the failed round. If the membership has changed by the time of the meeting, the
   * change may have caused the failure, so `failure` is not reported and the round is retried.
   */
  readonly roster: Roster;
  /** The failure to report to the other members at the meeting. */
  readonly failure?: IterationFailure;
  /** The name of an unreadable state file from an earlier round. */
  readonly damaged?: string;
  /** Whether this member's `until` accepted the current state as final. */
  readonly hasAcceptedFinalState?: boolean;
  /** Whether this member's `until` ends the computation at another round than rank 0's. */
  readonly hasOtherEnd?: boolean;
}

/**
 * Whether a group operation failed as a consequence of something that happened elsewhere: the
 * membership changed (`view`), or another member failed or began a recovery (`broken`).
 */
const isConsequence = (error: unknown): boolean =>
  hasCode(error, 'E_EXCHANGE') && ['view', 'broken'].includes(String(error.details.reason));

/** Converts an error for the status message of a meeting. Rethrows an unexpected error. */
const failureOf = (error: unknown): IterationFailure => {
  if (!isExpectedFailure(error)) throw error;
  const message = boundedText(error.message);
  return { message, code: error.code, isConsequence: isConsequence(error) };
};

/**
 * Whether the state's value exists only in the client's memory, and has not been sent to the agent.
 */
const isHeld = ({ round, value }: State): boolean => round > 0 && value === undefined;

export class Computation {
  /** The deadline and abort signal of the client's pending request. */
  wait: OperationWait;
  /** The state of the current round, or the final state once the computation has finished. */
  state: State = { round: 0 };
  /** Rank 0's duties. Every member has this object, because any member may become rank 0. */
  readonly leader: Leader;
  private readonly context: ComputationContext;
  private readonly iterateCall: IterateCall;
  /** The identity of the program that started the computation. File names are derived from it. */
  private program: IterationProgram;
  /** The pending group operations started by `step`. */
  private readonly operations = new Set<OperationWait>();
  /** Whether one of `operations` has failed because of another member since the last meeting. */
  private hasFailedDueToOthers = false;
  /** The sequence number of the recovery that began the last meeting. */
  private recovery = 0;
  /** Whether this member joined with another `until` than rank 0 has. */
  private hasOtherUntil = false;

  constructor(context: ComputationContext, iterateCall: IterateCall, wait: OperationWait) {
    this.context = context;
    this.iterateCall = iterateCall;
    this.program = iterateCall.program;
    this.wait = wait;
    this.leader = new Leader(context, iterateCall);
  }

  /** Runs the computation to its end, and returns the final instruction for the client. */
  async *run(): Dialogue<Instruction> {
    const { link, rosters } = this.context;
    const { directory, epoch } = link;
    await directory.makeDirectory(layout.iterations(epoch));
    this.program = await withRetry(directory, () => this.continuedProgram());
    let setback: Setback | null = null;
    // A joiner or a lone member first checks whether the computation has already finished. Members
    // that were started together skip this check and meet, so that rank 0's `until` decides for all
    // of them.
    const isJoinerOrAlone = !rosters.isFounder || rosters.first.ids.length === 1;
    let isOver = isJoinerOrAlone && !this.mustRenewFinalState() && (yield* this.adoptFinalState(0));
    while (!isOver) {
      const { roster, statuses, verdict } = await this.meet(setback);
      setback = null;
      if (verdict.kind === 'failed') return await this.failWith(verdict, roster);
      if (verdict.kind === 'refused') this.leaveAsIncompatible(verdict.difference);
      if (verdict.kind === 'behind') {
        isOver = yield* this.adoptFinalState(VISIBILITY_TIMEOUT_MS);
        if (!isOver)
          this.leaveAsIncompatible(
            'fallen behind: they have finished this computation, and its stored result is missing',
            'Check that all members run the same code, then restart them together',
          );
      } else if (verdict.kind === 'compute') {
        this.program = verdict.program;
        this.reconcileValues(statuses[0]?.used);
        const damaged = statuses.flatMap((each) => each.damaged ?? []);
        setback = yield* this.compute(roster, damaged);
        if (setback?.hasOtherEnd === true) this.leaveAsIncompatible('a different `until` function');
        if (setback !== null) this.cancelOperations();
        isOver = setback === null || this.hasFinalState(setback);
      }
    }
    return { action: 'return', digest: digestOf(this.program, this.state) };
  }

  /**
   * Runs a group operation that the program's `step` started, and tracks it so that it can be
   * cancelled if the round must be repeated.
   */
  async runStepOperation<T>(wait: OperationWait, perform: () => Promise<T>): Promise<T> {
    this.operations.add(wait);
    try {
      return await perform();
    } catch (error) {
      this.hasFailedDueToOthers ||= isConsequence(error);
      throw error;
    } finally {
      this.operations.delete(wait);
    }
  }

  /**
   * Cancels the step's operations. A pending collective would block the meeting, and a pending
   * receive could consume a message meant for the repeated round.
   */
  cancelOperations(): void {
    for (const wait of this.operations) wait.cancel();
  }

  /**
   * The identity under which this call's files are stored: that of the stored computation that it
   * continues, or its own if there is none.
   */
  private continuedProgram(): IterationProgram {
    const { directory, epoch } = this.context.link;
    const { program, caller } = this.iterateCall;
    const records = readNewestRecords(directory, epoch, program.position, { fallsBack: true });
    const continued = continuedRecord(this.iterateCall, records);
    if (continued !== undefined || caller?.legacy === undefined)
      return continued?.program ?? program;
    // No readable record matches this program. Release 0.2.0 computed program identities
    // differently, so files may exist under that legacy identity. If they do, but none of their
    // records is readable, adopt the legacy identity, so that rank 0 finds and reports the damage.
    const legacy = { ...program, ...caller.legacy };
    const isReadable = records.some(
      (record) => computationKey(record.program) === computationKey(legacy),
    );
    return !isReadable && listIterations(directory, epoch).has(computationKey(legacy))
      ? legacy
      : program;
  }

  /**
   * Members that were started together may have different values, such as their shares of the data.
   * They all store those of their first rank 0, so that a restart matches whichever of them stored
   * the last state. A joiner must have these values itself.
   */
  private reconcileValues(ofLeader: IterationStatus['used']): void {
    const { used } = this.iterateCall;
    if (this.context.rosters.isFounder) {
      used.values = ofLeader ?? used.values;
      return;
    }
    const { ofStep, hasOtherUntil } = used.compareWithLeader(ofLeader);
    this.hasOtherUntil = hasOtherUntil;
    if (ofStep.length > 0)
      this.leaveAsIncompatible(
        `another version of ${listNames(ofStep)}`,
        `Use separate directories, or if the difference is intended, pass ${COMPARE_CODE_OFF}`,
      );
  }

  /**
   * Adopts the stored final state if the computation has already finished, without involving the
   * other members. Waits up to `timeoutMs` for that state to become visible, and returns whether it
   * was adopted. `until` is called again, because the program may now want more rounds.
   */
  private async *adoptFinalState(timeoutMs: number): Dialogue<boolean> {
    const { clock, notify } = this.context.agent;
    for (const untilMs = clock.now() + timeoutMs; ; await clock.sleep(HEARTBEAT_MS)) {
      const record = this.finishedRecord();
      if (record === null && clock.now() < untilMs) continue;
      if (record === null) return false;
      if ((yield* this.callUntil(record.state)).isLast !== true) return false;
      this.checkFinalState(record);
      notify(finishedNotice(record.state.round));
      const choice = choiceNotice(this.iterateCall, this.program, this.records());
      if (choice !== null) notify(choice);
      return true;
    }
  }

  /** Only rank 0 stores a state, so a lone member must then go through the meeting. */
  private mustRenewFinalState(): boolean {
    const record = this.context.rosters.current.ids.length === 1 ? this.finishedRecord() : null;
    const { used } = this.iterateCall;
    return record !== null && used.mayReturn(record) && used.mustRenew(record);
  }

  /** A refused member leaves, because the others may be waiting for it in a later call. */
  private checkFinalState(record: Iteration): void {
    try {
      this.iterateCall.used.checkStored(record, true);
    } catch (error) {
      if (this.context.rosters.current.ids.length > 1) this.context.agent.leave();
      throw error;
    }
  }

  /**
   * Whether this member already has the stored final state, in which case it returns instead of
   * going back to the meeting. A meeting needs every member, and could hang: a member that joins
   * after the final state was stored just reads that state and never attends. If rank 0 has refused
   * that state, the meeting reports its error to every member.
   */
  private hasFinalState({ hasAcceptedFinalState = false }: Setback): boolean {
    const record = hasAcceptedFinalState ? this.finishedRecord() : null;
    return record?.state.round === this.state.round && this.iterateCall.used.mayReturn(record);
  }

  /**
   * The newest record of each computation stored for this `iterate` call. Read errors are ignored,
   * because rank 0 rereads the records after the meeting and reports any problems.
   */
  private records(): Iteration[] {
    const { directory, epoch } = this.context.link;
    return unlessFailing(() => readNewestRecords(directory, epoch, this.program.position)) ?? [];
  }

  /** The most recent record for this `iterate` call, if it holds this computation's final state. */
  private finishedRecord(): Iteration | null {
    const [newest] = this.records();
    const isOwn =
      newest !== undefined && computationKey(newest.program) === computationKey(this.program);
    return isOwn && newest.isLast ? newest : null;
  }

  /**
   * Holds the meeting: recovers, exchanges statuses with all members and decides what to do next.
   * Starts over if a membership change or another member's failure interrupts it. `setback` is null
   * unless this member has just abandoned a round.
   */
  private async meet(
    setback: Setback | null,
  ): Promise<{ roster: Roster; statuses: IterationStatus[]; verdict: MeetingDecision }> {
    const { collectives } = this.context;
    const { failure, damaged } = setback ?? {};
    const { caller, used } = this.iterateCall;
    for (;;) {
      this.wait.signal.throwIfAborted();
      try {
        this.recovery = (await collectives.recover(0, this.wait)).recovery;
      } catch (error) {
        // A mismatch means that some members completed one more collective than others. That is
        // harmless here, because all of them adopt rank 0's state.
        if (hasCode(error, 'E_EXCHANGE') && error.details.reason === 'mismatch') continue;
        throw error;
      }
      const roster = collectives.agreedRoster;
      const own: IterationStatus = {
        type: 'standing',
        program: this.program,
        ...(caller && { caller, used: used.values }),
        ...(failure !== undefined && roster === setback?.roster && { failure }),
        ...(damaged !== undefined && { damaged }),
      };
      try {
        const payloads = await this.exchange('iterate', own, roster);
        const statuses = payloads.map((payload) => validateMessage(payload, 'standing'));
        this.hasFailedDueToOthers = false;
        return { roster, statuses, verdict: decideAfterMeeting(statuses, own) };
      } catch (error) {
        if (!isConsequence(error)) throw error;
      }
    }
  }

  /**
   * Runs rounds with the members of `roster`. Returns null after the final round, or the reason for
   * returning to the meeting. `damaged` names the state files that a member could not read.
   */
  private async *compute(roster: Roster, damaged: readonly string[]): Dialogue<Setback | null> {
    const { rosters } = this.context;
    const rank = roster.ids.indexOf(rosters.ownId);
    const leader = rank === 0 ? this.leader : null;
    const stepContext = {
      rank,
      members: [...roster.ids],
      view: roster.view,
      recovery: this.recovery,
    };
    const mayHold = this.iterateCall.canHold && roster.ids.length === 1;
    let hasAcceptedFinalState = false;
    try {
      const fetchError = yield* this.fetchHeldState();
      if (fetchError !== undefined) return this.setbackFromError(roster, fetchError);
      let next = await leader?.resume(this.program, roster, this.state, damaged);
      // Members verify the file of a newly computed state by its CRC-32, if they all support that.
      // The first state in this loop is the one being resumed, which is verified by its stored
      // SHA-256.
      let checksum: Checksum = {};
      for (let isResumed = true; ; isResumed = false) {
        const shared =
          next === undefined ? null : ({ type: 'state', state: next, ...checksum } as const);
        const [message] = await this.exchange('end-of-step', shared, roster);
        const { state, crc32 } = validateMessage(message, 'state');
        const untilReport = yield* this.callUntil(state, crc32);
        const file = stateValueFile(state);
        if (untilReport.isUnreadable === true && isResumed && file !== undefined)
          return { roster, damaged: file };
        if (untilReport.error !== undefined)
          return this.setbackFromError(roster, untilReport.error);

        const verdict = { type: 'verdict', isLast: untilReport.isLast === true } as const;
        hasAcceptedFinalState = verdict.isLast;
        if (leader?.handleUntilResult(state, verdict.isLast) === true) {
          const saveFetchError = yield* this.fetchHeldState();
          if (saveFetchError !== undefined) return this.setbackFromError(roster, saveFetchError);
          await leader.save(this.state, verdict.isLast);
        }
        const verdicts = await this.exchange('end-of-until', leader && verdict, roster);
        await leader?.store.sweep(this.state);
        const { isLast } = validateMessage(verdicts[0], 'verdict');
        // If both accept the state that the members resumed from, they may not agree on earlier ones.
        if (this.hasOtherUntil && (isLast !== verdict.isLast || (isLast && isResumed)))
          return { roster, hasOtherEnd: true };
        if (isLast) return null;
        hasAcceptedFinalState = false;

        const hold = mayHold && !this.leader.hasStoreIntervalPassed;
        const report = yield { action: 'step', ...stepContext, ...(hold && { hold }) };
        if (report.error !== undefined) return this.setbackFromError(roster, report.error);
        if (leader === null) continue;
        const round = state.round + 1;
        next = hold ? { round } : await this.reportedState(round, report);
        checksum = this.checksumOf(report);
      }
    } catch (error) {
      this.wait.signal.throwIfAborted();
      return {
        roster,
        failure: failureOf(error),
        hasAcceptedFinalState: hasAcceptedFinalState && isConsequence(error),
      };
    }
  }

  /**
   * Builds the state of `round` from the value that the client reported. A large value is stored in
   * a file, which is moved into the state store.
   */
  private async reportedState(round: number, { payload, packed }: IterateReport): Promise<State> {
    const { store } = this.context;
    const carried = await store.carry({ json: payload, packed }, INLINE_BYTES_MAX);
    const value = 'file' in carried ? await store.withSha256(carried) : carried;
    await this.leader.store.adopt({ round, value });
    return { round, value };
  }

  private checksumOf({ packed }: IterateReport): Checksum {
    return packed !== undefined && 'crc32' in packed ? { crc32: packed.crc32 } : {};
  }

  /**
   * Fetches the value of the current state if only the client has it. Returns the client's error,
   * if any.
   */
  private async *fetchHeldState(): Dialogue<IterateReport['error']> {
    if (!isHeld(this.state)) return undefined;
    const report = yield { action: 'send', rank: 0 };
    if (report.error === undefined) this.state = await this.reportedState(this.state.round, report);
    return report.error;
  }

  /**
   * Makes `state` the current state, and instructs the client to read it and pass it to `until`.
   * `crc32`, if given, is the checksum with which the client can verify the state's file.
   */
  private async *callUntil(
    state: State,
    crc32?: number,
  ): Dialogue<Pick<IterateReport, 'isLast' | 'error' | 'isUnreadable'>> {
    const { link, store, rosters } = this.context;
    const until = { action: 'until', rank: rosters.rank } as const;
    const pathOf = (file: string): string =>
      layout.iterationValue(link.epoch, computationKey(this.program), file);
    this.state = state;
    if (isHeld(state)) return yield { ...until, isHeld: true };
    if (state.value === undefined) return yield until;
    let instruction: Instruction;
    try {
      const value = crc32 === undefined ? state.value : { ...state.value, crc32 };
      const { json, packed } = await store.deliver(value, pathOf);
      instruction = { ...until, state: { payload: json as Payload, ...(packed && { packed }) } };
    } catch (error) {
      if (!hasCode(error, 'E_RECORD')) throw error;
      const { name, code, message } = error;
      return { error: { name, code, message: boundedText(message) }, isUnreadable: true };
    }
    return yield instruction;
  }

  /**
   * Exchanges a message with all members. Fails with reason `view` if the membership no longer
   * matches `roster`.
   */
  private async exchange(
    kind: string,
    payload: IterationMessage | null,
    roster: Roster,
  ): Promise<unknown[]> {
    const head = { type: 'exchange', id: 0, kind, toldView: roster.view } as const;
    const request = { ...head, payload: payload as Payload };
    return (await this.context.collectives.exchange(request, this.wait)).payloads;
  }

  private setbackFromError(roster: Roster, error: NonNullable<IterateReport['error']>): Setback {
    return { roster, failure: { ...error, isConsequence: this.hasFailedDueToOthers } };
  }

  /**
   * Ends the computation with a failure. A failure without a `name` comes from the agent, not from
   * an exception in the program.
   */
  private async failWith(
    { rank, failure }: MeetingDecision & { kind: 'failed' },
    roster: Roster,
  ): Promise<Instruction> {
    const { name, code } = failure;
    // Remove the advice to call recover(), which a step must not do.
    const message = withoutRecoverAdvice(failure.message);
    const who = describeRosterMember(roster, roster.ids[rank] ?? '');
    if (name === undefined)
      throw new FlockstepError(knownCode(code ?? ''), `iterate failed on ${who}: ${message}`);
    await this.leader.saveFailure(boundedText(`${who} threw ${name}: ${message}`));
    const error = { name, message, ...(code !== undefined && { code }) };
    return { action: 'throw', rank, host: roster.hosts[rank] ?? '', error };
  }

  /**
   * Leaves the group and throws E_IN_USE, because the others run a different program. `difference`
   * completes the phrase "this one has". If this member stayed and its program caught the error,
   * the others would wait for it forever.
   */
  private leaveAsIncompatible(
    difference: string,
    remedy = 'Start all members with the same code and data, or use separate directories',
  ): never {
    this.context.agent.leave();
    throw new FlockstepError(
      'E_IN_USE',
      `iterate: this member cannot work with the others, because it has ${difference}. ${remedy}`,
    );
  }
}

/** A digest that identifies a finished computation and its final state. */
const digestOf = (program: IterationProgram, { value }: State): string => {
  const content = value !== undefined && 'file' in value ? value.sha256 : JSON.stringify(value);
  return contentDigest(Buffer.from(`${computationKey(program)} ${content}`));
};

const validateMessage = <T extends IterationMessage['type']>(
  payload: unknown,
  type: T,
): MessageOf<T> => {
  if (isIterationMessage(payload) && payload.type === type) return payload as MessageOf<T>;
  throw groupFailure(
    'mismatch',
    'iterate: another member sent an invalid message; check that all members call iterate ' +
      'at the same point and run the same release of flockstep',
  );
};
