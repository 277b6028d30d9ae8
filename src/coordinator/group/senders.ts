/**
 * Decides whether a message that is not in the inbox can still arrive [P-301].
 *
 * It is not an error for a member to finish, so a receive from any sender keeps waiting for the
 * remaining members. However, a member that finished without answering this member's last message
 * may have left from a `finally` block without completing its task. In that case, the receive fails
 * once all members are idle.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { groupFailure, noSuchRankText } from '../wire/wait.ts';
import type { GroupContext } from './context.ts';
import type { Departure } from './departures.ts';
import { ALL_IDLE_MS } from './idle-members.ts';
import { describeRosterMember, type Roster } from './rosters.ts';

/** The criteria by which a receive or probe selects messages. */
export interface MessageSelector {
  /** The members to which the program's ranks refer. */
  readonly roster: Roster;
  /** True if the ranks belong to a communicator, and so never shift. */
  readonly isFixed: boolean;
  /** The sender's rank or id, or undefined for any sender. */
  readonly from: number | string | undefined;
  readonly tag: number | undefined;
}

/**
 * Creates an error lazily, because creating an error with reason `view` has a side effect: it
 * switches the program to the new ranks.
 */
export type LazyError = () => Error;

const NEW_COMMUNICATOR_ADVICE = 'create a new communicator to continue with the current members';

export const recoveringFailure = (operation: string, roster: Roster, id: string): Error =>
  groupFailure(
    'broken',
    `${operation}: ${describeRosterMember(roster, id)} is recovering; call recover() too`,
  );

export class SenderLiveness {
  private readonly context: GroupContext;
  /** The members that have not replied since this member last sent them a message. */
  private readonly owingReply = new Set<string>();
  /**
   * The combinations of departed sender and tag for which the program has probed since the last
   * `forgetProbes`. Probing the same combination again fails, because the program is then polling
   * for a message that cannot arrive.
   */
  private readonly probesForDeparted = new Set<string>();

  constructor(context: GroupContext) {
    this.context = context;
  }

  owesReply(id: string): boolean {
    return this.owingReply.has(id);
  }

  noteSent(id: string): void {
    this.owingReply.add(id);
  }

  noteArrived(id: string): void {
    this.owingReply.delete(id);
  }

  /** Called when the program receives a message, or probes for one that may still arrive. */
  forgetProbes(): void {
    this.probesForDeparted.clear();
  }

  /** Returns the error with which a receive must fail, or null if it may keep waiting. */
  async failureOfReceive(wanted: MessageSelector): Promise<LazyError | null> {
    const { rosters } = this.context;
    const { roster, from } = wanted;
    if (from !== undefined) return this.failureOfSender('receive', wanted, from);
    if (roster !== rosters.current) {
      if (!rosters.current.ids.every((id) => roster.ids.includes(id)))
        return () => rosters.viewFailure('receive', roster, NEW_COMMUNICATOR_ADVICE);
      const loss = await this.failureIfDeparted('receive', wanted, ['left', 'lost']);
      if (loss !== null) return loss;
      if (rosters.current.ids.length === 1)
        return () => this.noSenderError('all other members have finished');
    }
    return this.failureIfRecovering('receive', roster, roster.ids);
  }

  /**
   * Returns the error with which a probe must fail, or null if it may report "no message yet".
   * Probing a member that has left cleanly is legitimate: a program may poll each worker in turn,
   * or collect a worker's last messages. Such a probe therefore fails only if the program repeats
   * it without checking any live sender in between.
   */
  async failureOfProbe(wanted: MessageSelector): Promise<LazyError | null> {
    const { rosters } = this.context;
    const { roster, from, tag, isFixed } = wanted;
    const id = from === undefined ? undefined : rosters.idOf(from, roster);
    if (id !== undefined && !rosters.has(id) && (await rosters.departures.of(id)) !== 'lost') {
      const key = `${id} ${tag}`;
      if (this.probesForDeparted.has(key)) return this.failureOfSender('probe', wanted, id);
      this.probesForDeparted.add(key);
      return null;
    }
    this.forgetProbes();
    if (from === undefined) {
      const loss = await this.failureIfDeparted('probe', wanted, ['lost']);
      return loss ?? this.failureIfRecovering('probe', roster, roster.ids);
    }
    // Without a communicator, an unknown rank may belong to a member that has not joined yet.
    return id === undefined && !isFixed ? null : this.failureOfSender('probe', wanted, from);
  }

  /**
   * The error for a receive from any sender once all members are idle, or null if it may keep
   * waiting even then.
   */
  failureIfAllIdle({ roster, from }: MessageSelector): LazyError | null {
    if (from !== undefined) return null;
    const owing = this.departedMembers(roster).find((id) => this.owingReply.has(id));
    if (owing === undefined) return null;
    return () =>
      this.noSenderError(
        `${describeRosterMember(roster, owing)} has finished without answering your last ` +
          `message. All remaining members have been waiting for ${ALL_IDLE_MS / 1000} s, ` +
          'so this is a deadlock',
      );
  }

  /** The error for a receive or probe from one sender, or null if it may still send a message. */
  private failureOfSender(
    operation: string,
    wanted: MessageSelector,
    from: number | string,
  ): LazyError | null {
    const { rosters } = this.context;
    const { roster, isFixed, tag } = wanted;
    const id = rosters.idOf(from, roster);
    if (id === undefined) {
      const text = `${operation}: ${noSuchRankText(from, roster.ids.length)}`;
      return () => (isFixed ? new FlockstepError('E_USAGE', text) : groupFailure('view', text));
    }
    if (rosters.has(id)) return this.failureIfRecovering(operation, roster, [id]);
    const noMessageText = `there is no pending message from it${tag === undefined ? '' : ` with tag ${tag}`}`;
    return () =>
      rosters.lossFailure(
        operation,
        wanted,
        id,
        `${rosters.describeDeparture(id)}, and ${noMessageText}`,
      );
  }

  private departedMembers(roster: Roster): string[] {
    const { rosters } = this.context;
    return roster === rosters.current ? [] : roster.ids.filter((id) => !rosters.has(id));
  }

  /**
   * The error to report if a member of `wanted.roster` has departed in one of the ways listed in
   * `fatalDepartures`, or null if none has.
   */
  private async failureIfDeparted(
    operation: string,
    wanted: MessageSelector,
    fatalDepartures: readonly Departure[],
  ): Promise<LazyError | null> {
    const gone = this.departedMembers(wanted.roster);
    const departures = await Promise.all(gone.map((id) => this.context.rosters.departures.of(id)));
    const lost = gone[departures.findIndex((departure) => fatalDepartures.includes(departure))];
    if (lost === undefined) return null;
    const how = `is gone without calling leave(), so its work may be incomplete; ${NEW_COMMUNICATOR_ADVICE}`;
    return () => this.context.rosters.lossFailure(operation, wanted, lost, how);
  }

  /** The error to report if one of `ids` is blocked in a recovery, or null if none is. */
  private failureIfRecovering(
    operation: string,
    roster: Roster,
    ids: readonly string[],
  ): LazyError | null {
    const recovering = ids.find((id) => this.context.recoveries.isAwaitedBy(id));
    return recovering === undefined ? null : () => recoveringFailure(operation, roster, recovering);
  }

  private noSenderError(why: string): Error {
    this.context.rosters.markNotified();
    return groupFailure('view', `receive: no message can arrive, because ${why}`);
  }
}
