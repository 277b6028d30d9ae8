/**
 * Decides whether a message that is not in the inbox can still come [P-301].
 *
 * A member that has finished is no failure, so a receive from anybody goes on waiting for the others. But
 * one that has not answered this member's last message may have left from a `finally` block, with its task
 * undone. The receive then fails once all members do nothing but wait.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { groupFailure, noSuchRank } from '../wire/wait.ts';
import type { GroupContext } from './context.ts';
import type { Departure } from './departures.ts';
import { ALL_IDLE_MS } from './idle-members.ts';
import { nameIn, type Roster } from './rosters.ts';

/** The messages for which a receive or a probe asks. */
export interface Wanted {
  /** The members to which the program's ranks refer. */
  readonly roster: Roster;
  /** Whether these are the ranks of a communicator. */
  readonly isFixed: boolean;
  readonly from: number | string | undefined;
  readonly tag: number | undefined;
}

/** Creates the error lazily, because creating a failure with the reason `view` switches the program to new ranks. */
export type Failure = () => Error;

const NEW_COMMUNICATOR = 'a new communicator has the current members';

export const recoveringFailure = (what: string, roster: Roster, id: string): Error =>
  groupFailure('broken', `${what}: ${nameIn(roster, id)} is recovering; call recover() too`);

export class Senders {
  private readonly context: GroupContext;
  /** The members to which this member has sent a message, and from which it has received none since. */
  private readonly owing = new Set<string>();
  /** The probes for members that have left, since the program last looked for a message that can come. */
  private readonly probesForDeparted = new Set<string>();

  constructor(context: GroupContext) {
    this.context = context;
  }

  owes(id: string): boolean {
    return this.owing.has(id);
  }

  noteSent(id: string): void {
    this.owing.add(id);
  }

  noteArrived(id: string): void {
    this.owing.delete(id);
  }

  /** Call this when the program has got a message, or has probed for one that may yet come. */
  forgetProbes(): void {
    this.probesForDeparted.clear();
  }

  /** Why a receive must not wait, or null. */
  async failureOfReceive(wanted: Wanted): Promise<Failure | null> {
    const { rosters } = this.context;
    const { roster, from } = wanted;
    if (from !== undefined) return this.failureOfOne('receive', wanted, from);
    if (roster !== rosters.current) {
      if (!rosters.current.ids.every((id) => roster.ids.includes(id)))
        return () => rosters.viewFailure('receive', roster, NEW_COMMUNICATOR);
      const loss = await this.lossIn('receive', wanted, ['left', 'lost']);
      if (loss !== null) return loss;
      if (rosters.current.ids.length === 1)
        return () => this.nobodyLeft('all other members have finished');
    }
    return this.recoveryAmong('receive', roster, roster.ids);
  }

  /**
   * Why a probe must not say that there is no message yet, or null. A program may poll each worker in
   * turn, or take the last messages of one, after that worker has left in order. So such a probe fails only
   * if the program repeats it without having looked for any message that can come.
   */
  async failureOfProbe(wanted: Wanted): Promise<Failure | null> {
    const { rosters } = this.context;
    const { roster, from, tag, isFixed } = wanted;
    const id = from === undefined ? undefined : rosters.idOf(from, roster);
    if (id !== undefined && !rosters.has(id) && (await rosters.departures.of(id)) !== 'lost') {
      const key = `${id} ${tag}`;
      if (this.probesForDeparted.has(key)) return this.failureOfOne('probe', wanted, id);
      this.probesForDeparted.add(key);
      return null;
    }
    this.forgetProbes();
    if (from === undefined) {
      const loss = await this.lossIn('probe', wanted, ['lost']);
      return loss ?? this.recoveryAmong('probe', roster, roster.ids);
    }
    // Without a communicator, the member may be yet to join.
    return id === undefined && !isFixed ? null : this.failureOfOne('probe', wanted, from);
  }

  /** The failure of a receive from anybody if all members are idle; null if it may wait even then. */
  failureIfAllIdle({ roster, from }: Wanted): Failure | null {
    if (from !== undefined) return null;
    const owing = this.goneFrom(roster).find((id) => this.owing.has(id));
    if (owing === undefined) return null;
    return () =>
      this.nobodyLeft(
        `${nameIn(roster, owing)} has finished without answering the last message to it, ` +
          `and all other members have been waiting for ${ALL_IDLE_MS / 1000} s`,
      );
  }

  private failureOfOne(what: string, wanted: Wanted, from: number | string): Failure | null {
    const { rosters } = this.context;
    const { roster, isFixed, tag } = wanted;
    const id = rosters.idOf(from, roster);
    if (id === undefined) {
      const text = `${what}: ${noSuchRank(from, roster.ids.length)}`;
      return () => (isFixed ? new FlockstepError('E_USAGE', text) : groupFailure('view', text));
    }
    if (rosters.has(id)) return this.recoveryAmong(what, roster, [id]);
    const rest = `the inbox has no message from it${tag === undefined ? '' : ` with tag ${tag}`}`;
    return () => rosters.lossFailure(what, wanted, id, `${rosters.departureOf(id)}, and ${rest}`);
  }

  private goneFrom(roster: Roster): string[] {
    const { rosters } = this.context;
    return roster === rosters.current ? [] : roster.ids.filter((id) => !rosters.has(id));
  }

  private async lossIn(
    what: string,
    wanted: Wanted,
    losses: readonly Departure[],
  ): Promise<Failure | null> {
    const gone = this.goneFrom(wanted.roster);
    const departures = await Promise.all(gone.map((id) => this.context.rosters.departures.of(id)));
    const lost = gone[departures.findIndex((departure) => losses.includes(departure))];
    if (lost === undefined) return null;
    const how = `is gone without calling leave(), so its work may be incomplete; ${NEW_COMMUNICATOR}`;
    return () => this.context.rosters.lossFailure(what, wanted, lost, how);
  }

  private recoveryAmong(what: string, roster: Roster, ids: readonly string[]): Failure | null {
    const recovering = ids.find((id) => this.context.recoveries.isAwaitedBy(id));
    return recovering === undefined ? null : () => recoveringFailure(what, roster, recovering);
  }

  private nobodyLeft(why: string): Error {
    this.context.rosters.markNotified();
    return groupFailure('view', `receive: nobody is left who could send, because ${why}`);
  }
}
