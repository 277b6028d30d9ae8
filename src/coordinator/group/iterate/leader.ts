/** What rank 0 does for a computation: it chooses the state to go on from, and stores the new ones. */
import { differenceOf, newestRecords, type Program, type State } from './records.ts';
import { fileOf, StateStore, type Stored } from './state-store.ts';
import { invariant } from '../../../base/errors/assert.ts';
import type { GroupContext } from '../context.ts';
import type { Roster } from '../rosters.ts';

export interface Begun {
  readonly program: Program;
  readonly storeIntervalMs: number;
  /** Counts this member's calls of `iterate`. */
  readonly call: number;
}

export const finishedNotice = (round: number): string =>
  `the state of round ${round} is stored and is the last, so no round runs; ` +
  'after a change of other code or data, give another version';

const resumedNotice = (round: number): string =>
  `the computation goes on from the stored state of round ${round}`;

type LeaderContext = GroupContext & { readonly notify: (text: string) => void };

export class Leader {
  /** The number of members in the last meeting at which this one was rank 0. */
  members = 0;
  private readonly context: LeaderContext;
  private readonly begun: Begun;
  private opened: StateStore | null = null;
  private storedAtMs = 0;
  /** Whether the notice about a finished computation waits for the answer of `until`. */
  private isNoticeDue = false;

  constructor(context: LeaderContext, begun: Begun) {
    this.context = context;
    this.begun = begun;
  }

  get newest(): Stored | undefined {
    return this.opened?.stored[0];
  }

  private get store(): StateStore {
    invariant(this.opened !== null, 'rank 0 opens the store before a round');
    return this.opened;
  }

  /**
   * Resolves to the state of the next round. `held` is this member's own, which may be newer than the
   * stored one. No other member has a newer one, because rank 0 is the oldest.
   */
  async resume(roster: Roster, held: State, damaged: readonly string[]): Promise<State> {
    const { notify } = this.context;
    this.members = roster.ids.length;
    if (this.opened === null) await this.open(roster, held);
    for (const file of damaged) this.store.forget(file);
    const isHeldWhole = !damaged.includes(fileOf(held) ?? '');
    const stored = this.newest?.state;
    if (stored === undefined && !(isHeldWhole && held.round > 0)) throw this.store.allDamaged();
    const state =
      stored === undefined || (isHeldWhole && held.round > stored.round) ? held : stored;
    this.isNoticeDue &&= damaged.length === 0;
    if (damaged.length > 0)
      notify(
        `a state is damaged or missing, so the computation goes back to round ${state.round + 1}`,
      );
    return state;
  }

  async adopt(state: State): Promise<State> {
    await this.store.adopt(state);
    return state;
  }

  async storeIfDue(state: State, isLast: boolean): Promise<void> {
    const { clock, notify } = this.context;
    const { newest, members } = this;
    if (this.isNoticeDue) notify((isLast ? finishedNotice : resumedNotice)(state.round));
    this.isNoticeDue = false;
    if (newest?.state.round === state.round && newest.isLast === isLast) return;
    if (!isLast && clock.now() - this.storedAtMs < this.begun.storeIntervalMs) return;
    try {
      await this.store.save({ state, isLast, members, at: Math.round(clock.wall()) });
    } catch (error) {
      this.opened = null;
      throw error;
    }
    this.storedAtMs = clock.now();
  }

  sweep(current: State): Promise<void> {
    return this.store.sweep(current);
  }

  private async open({ view }: Roster, held: State): Promise<void> {
    const { link, clock, notify } = this.context;
    const { directory, epoch, id } = link;
    const { program, call } = this.begun;
    const [before] = newestRecords(directory, epoch, program.position);
    const context = { directory, clock, epoch, id, view, call, program, notify };
    this.opened = await StateStore.open(context);
    const round = this.newest?.state.round ?? 0;
    // If each new rank 0 waited a whole interval, short batch jobs would never store a state.
    this.storedAtMs = held.round > round ? -Infinity : clock.now();
    const difference = before === undefined ? '' : differenceOf(program, before.program);
    if (this.newest?.isLast === true) this.isNoticeDue = true;
    else if (held.round > 0) return;
    else if (round > 0) notify(resumedNotice(round));
    else if (difference !== '')
      notify(`the computation begins anew, because it has ${difference} than the stored one`);
  }
}
