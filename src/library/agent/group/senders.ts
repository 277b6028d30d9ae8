/**
 * Decides whether a message that is not in the inbox can still come [P-301].
 *
 * A member that has finished is no failure, so a receive from anybody goes on waiting for the others. But
 * one that has not answered this member's last message may have left from a `finally` block, with its task
 * undone. The receive then fails once all members do nothing but wait.
 */
import { FlockstepError } from '../../../base/records/errors.ts';
import { groupFailure, noSuchRank } from '../wait.ts';
import type { GroupContext } from './context.ts';
import type { FinishedMembers } from './finished-members.ts';
import { ALL_IDLE_MS } from './idle-members.ts';
import { nameIn, type Roster } from './rosters.ts';

/** The senders that a receive or a probe names. */
export interface Source {
  /** The ranks that the program means. */
  readonly roster: Roster;
  /** Whether these are the ranks of a communicator. */
  readonly isFixed: boolean;
  readonly from: number | string | undefined;
}

/** Makes the error only when it is thrown, because a failure with `view` tells the program new ranks. */
export type Failure = () => Error;

const NEW_COMMUNICATOR = 'a new communicator has the current members';

export const recoveringFailure = (what: string, roster: Roster, id: string): Error =>
  groupFailure('broken', `${what}: ${nameIn(roster, id)} is recovering; call recover() too`);

export class Senders {
  private readonly context: GroupContext;
  private readonly finished: FinishedMembers;
  /** The members to which this member has sent a message, and from which it has received none since. */
  private readonly owing = new Set<string>();
  /** The probes that have found the messages of a finished member used up. */
  private readonly usedUp = new Set<string>();

  constructor(context: GroupContext, finished: FinishedMembers) {
    this.context = context;
    this.finished = finished;
  }

  noteSent(id: string): void {
    this.owing.add(id);
  }

  noteArrived(id: string): void {
    this.owing.delete(id);
  }

  /** Why a receive must not wait, or null. */
  async failureOfReceive(source: Source): Promise<Failure | null> {
    const { rosters } = this.context;
    const { roster, from } = source;
    if (from !== undefined) return this.failureOfOne('receive', source, from);
    if (roster !== rosters.current) {
      if (!rosters.current.ids.every((id) => roster.ids.includes(id)))
        return () => rosters.viewFailure('receive', roster, NEW_COMMUNICATOR);
      const loss = await this.lossIn('receive', roster);
      if (loss !== null) return loss;
      if (rosters.current.ids.length === 1)
        return () => this.nobodyLeft('all other members have finished');
    }
    return this.recoveryAmong('receive', roster, roster.ids);
  }

  /**
   * Why a probe must not say that there is no message yet, or null. A probe does not wait, so it may go on
   * after members have joined or finished. The loop that takes the last messages of a finished member ends
   * with one probe that finds nothing, so only a second such probe fails.
   */
  async failureOfProbe(source: Source, tag: number | undefined): Promise<Failure | null> {
    const { rosters } = this.context;
    const { roster, from, isFixed } = source;
    if (from === undefined)
      return (
        (await this.lossIn('probe', roster)) ?? this.recoveryAmong('probe', roster, roster.ids)
      );
    const id = rosters.idOf(from, roster);
    // The member may be yet to join.
    if (id === undefined && !isFixed) return null;
    const key = `${id} ${tag}`;
    const isGone = id !== undefined && !rosters.has(id);
    if (!isGone || this.usedUp.has(key) || !(await this.finished.includes(id)))
      return this.failureOfOne('probe', source, from);
    this.usedUp.add(key);
    return null;
  }

  /** The failure of a receive from anybody if all members are idle; null if it may wait even then. */
  failureIfAllIdle({ roster, from }: Source): Failure | null {
    if (from !== undefined) return null;
    const owing = this.goneFrom(roster).find((id) => this.owing.has(id));
    if (owing === undefined) return null;
    return () =>
      this.nobodyLeft(
        `${nameIn(roster, owing)} has finished without answering the last message to it, ` +
          `and all other members have been waiting for ${ALL_IDLE_MS / 1000} s`,
      );
  }

  private failureOfOne(what: string, source: Source, from: number | string): Failure | null {
    const { rosters } = this.context;
    const { roster, isFixed } = source;
    const id = rosters.idOf(from, roster);
    if (id === undefined) {
      const text = `${what}: ${noSuchRank(from, roster.ids.length)}`;
      return () => (isFixed ? new FlockstepError('E_USAGE', text) : groupFailure('view', text));
    }
    if (!rosters.has(id)) return () => rosters.viewFailure(what, roster, '', id);
    return this.recoveryAmong(what, roster, [id]);
  }

  private goneFrom(roster: Roster): string[] {
    const { rosters } = this.context;
    return roster === rosters.current ? [] : roster.ids.filter((id) => !rosters.has(id));
  }

  private async lossIn(what: string, roster: Roster): Promise<Failure | null> {
    const gone = this.goneFrom(roster);
    const verdicts = await Promise.all(gone.map((id) => this.finished.includes(id)));
    const lost = gone.find((_, index) => verdicts[index] === false);
    if (lost === undefined) return null;
    const remedy = `it has not called leave(), so its work may be undone; ${NEW_COMMUNICATOR}`;
    return () => this.context.rosters.viewFailure(what, roster, remedy, lost);
  }

  private recoveryAmong(what: string, roster: Roster, ids: readonly string[]): Failure | null {
    const recovering = ids.find((id) => this.context.recoveries.isAwaitedBy(id));
    return recovering === undefined ? null : () => recoveringFailure(what, roster, recovering);
  }

  private nobodyLeft(why: string): Error {
    this.context.rosters.tell();
    return groupFailure('view', `receive: nobody is left who could send, because ${why}`);
  }
}
