/** Rank 0's duties in `iterate`: choosing the state to resume from, and storing new states. */
import type { Identity } from './identity.ts';
import { restartNotice, finishedNotice, choiceNotice, resumedNotice } from './notices.ts';
import type { UsedValueCheck } from './used-values.ts';
import { readNewestRecords, type IterationProgram, type State } from './records.ts';
import { stateValueFile, StateStore, type StoredIterationState } from './state-store.ts';
import { invariant } from '../../../base/errors/assert.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import type { GroupContext } from '../context.ts';
import type { Roster } from '../rosters.ts';

/** The identity and options of one call of `iterate` by this member's program. */
export interface IterateCall extends Identity {
  /** Compares the variables that `step` uses with stored values and those of other members. */
  readonly used: UsedValueCheck;
  /** Whether the program can keep a state in its own memory until the agent requests it. */
  readonly canHold: boolean;
  /** The minimum time between stored states. The final state is always stored. */
  readonly storeIntervalMs: number;
  /** The ordinal number of this call among the member's calls of `iterate`, starting at 1. */
  readonly call: number;
}

export class Leader {
  /** The size of the group when this member last started or resumed rounds as rank 0. */
  members = 0;
  private readonly context: GroupContext;
  private readonly iterateCall: IterateCall;
  /** Null until this member first acts as rank 0, and again after a failed save. */
  private openStore: StateStore | null = null;
  private storedAtMs = 0;
  /**
   * True if the stored state is marked as final and the user has not yet been told what happens
   * next. The notice is delayed until `until` has been called on that state, because an edited
   * program may want more rounds. It then reports either that the computation has already finished
   * or that it resumes.
   */
  private isNoticeDue = false;

  constructor(context: GroupContext, iterateCall: IterateCall) {
    this.context = context;
    this.iterateCall = iterateCall;
  }

  get newestStored(): StoredIterationState | undefined {
    return this.openStore?.stored[0];
  }

  get store(): StateStore {
    invariant(this.openStore !== null, 'rank 0 must open the stored state before a round starts');
    return this.openStore;
  }

  /**
   * Returns the state that the next round starts from. `ownState` is this member's current state,
   * which may be newer than the stored one. No other member can have a newer state, because rank 0
   * is the oldest member. `damaged` names the state files that a member could not read; those
   * states are skipped.
   */
  async resume(
    program: IterationProgram,
    roster: Roster,
    ownState: State,
    damaged: readonly string[],
  ): Promise<State> {
    const { notify } = this.context.agent;
    this.members = roster.ids.length;
    if (this.openStore === null) await this.open(program, roster, ownState);
    for (const file of damaged) this.store.forget(file);
    const isOwnStateIntact = !damaged.includes(stateValueFile(ownState) ?? '');
    const stored = this.newestStored?.state;
    if (stored === undefined && !(isOwnStateIntact && ownState.round > 0))
      throw this.store.allDamagedError();
    const state =
      stored === undefined || (isOwnStateIntact && ownState.round > stored.round)
        ? ownState
        : stored;
    this.isNoticeDue &&= damaged.length === 0;
    if (damaged.length > 0)
      notify(
        `the state of round ${ownState.round} is damaged or missing, ` +
          `so the computation goes back to the state of round ${state.round}`,
      );
    return state;
  }

  get hasStoreIntervalPassed(): boolean {
    return this.context.clock.now() - this.storedAtMs >= this.iterateCall.storeIntervalMs;
  }

  /**
   * Handles the result of `until`. Returns whether the state must be stored. Throws E_OUTDATED if a
   * changed `until` has accepted the stored state.
   */
  handleUntilResult({ round }: State, isLast: boolean): boolean {
    const { newestStored } = this;
    const { notify } = this.context.agent;
    if (isLast && newestStored?.state.round === round)
      this.iterateCall.used.checkStored(newestStored, true);
    if (this.isNoticeDue) notify((isLast ? finishedNotice : resumedNotice)(round));
    this.isNoticeDue = false;
    if (newestStored?.state.round === round) {
      if (this.iterateCall.used.mustRenew(newestStored)) return true;
      if (newestStored.isLast === isLast) return false;
    }
    return isLast || this.hasStoreIntervalPassed;
  }

  async save(state: State, isLast: boolean): Promise<void> {
    const { clock } = this.context;
    const { newestStored, members } = this;
    const earlier = newestStored?.state.round === state.round ? newestStored.used : [];
    const used = this.iterateCall.used.valuesAfter(earlier);
    const at = Math.round(clock.wall());
    try {
      await this.store.save({ state, isLast, members, at, ...(used.length > 0 && { used }) });
    } catch (error) {
      this.openStore = null;
      throw error;
    }
    this.storedAtMs = clock.now();
  }

  /**
   * Stores the failure for `flockstep why`. Write errors are ignored, so that the program still
   * gets its original exception.
   */
  async saveFailure(text: string): Promise<void> {
    await this.openStore?.saveFailure(text).catch(ignoreFailure);
  }

  /**
   * Takes over the state store, and tells the user whether the computation resumes or restarts.
   * `ownState` is this member's current state. Throws E_OUTDATED if the step's values have changed.
   */
  private async open(program: IterationProgram, { view }: Roster, ownState: State): Promise<void> {
    const { link, agent } = this.context;
    const { clock, notify } = agent;
    const records = readNewestRecords(link.directory, link.epoch, program.position);
    const store = await StateStore.open({
      ...link,
      ...this.iterateCall,
      program,
      view,
      clock,
      notify,
    });
    const [stored] = store.stored;
    if (stored !== undefined) this.iterateCall.used.checkStored(stored, false);
    this.openStore = store;
    const round = stored?.state.round ?? 0;
    // If this member has computed rounds that are not stored yet, treat the store interval as
    // already elapsed. Otherwise the interval would restart with every new rank 0, and a series of
    // batch jobs that are each shorter than the interval would never store a state.
    this.storedAtMs = ownState.round > round ? -Infinity : clock.now();
    this.isNoticeDue = this.newestStored?.isLast === true;
    if (ownState.round > 0 && !this.isNoticeDue) return;
    const notice = round > 0 ? resumedNotice(round) : restartNotice(this.iterateCall, records);
    if (notice !== null && !this.isNoticeDue) notify(notice);
    const choice = choiceNotice(this.iterateCall, program, records);
    if (choice !== null) notify(choice);
  }
}
