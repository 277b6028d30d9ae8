/**
 * Records the member list (roster) of each view that this agent has seen, and resolves the ranks
 * that its program uses.
 *
 * Ranks shift when a member leaves. A rank is never redirected to a different member until the
 * program is notified of the view change, either by a failure with reason `view` or by a recovery.
 * A program may be in the middle of work that it has split by rank, so it is not even shown the
 * shift unless a member has joined or died [P-380].
 */
import { rankOfEndpoint } from '../rpc/index.ts';
import { contentDigest } from '../../base/records/content.ts';
import { refuseUsage, type FlockstepError } from '../../base/errors/errors.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { groupFailure, noSuchRankText } from '../wire/wait.ts';
import { Condition } from '../../base/async/waiting.ts';
import type { Departures } from './departures.ts';

export interface Roster {
  /** The first view in which this agent saw these members. */
  readonly view: number;
  /** The member ids, indexed by rank. */
  readonly ids: readonly string[];
  readonly hosts: readonly string[];
  /** The digest of `ids`, with which members check that they agree on the membership. */
  readonly digest: string;
  /**
   * An object shared by consecutive rosters that differ only by added members, and therefore agree
   * on all existing ranks. `latest` is the newest of these rosters.
   */
  readonly growth: { latest?: Roster };
}

/** Builds a view's roster. Returns the previous roster, `before`, if the members are the same. */
const rosterOf = ({ view, members }: View, before?: Roster): Roster => {
  const ids = members.map(({ incarnation }) => incarnation);
  const keepsRanks = before?.ids.every((id, rank) => id === ids[rank]) === true;
  if (keepsRanks && before.ids.length === ids.length) return before;
  const hosts = members.map(({ host }) => host);
  const digest = contentDigest(Buffer.from(ids.join()));
  const roster: Roster = { view, ids, hosts, digest, growth: keepsRanks ? before.growth : {} };
  roster.growth.latest = roster;
  return roster;
};

/** Converts an endpoint name such as `rank-2` to its rank. Returns ranks and member ids as is. */
export const rankOf = (peer: number | string): number | string => {
  const rank = typeof peer === 'string' ? rankOfEndpoint(peer) : peer;
  return Number.isNaN(rank) ? peer : rank;
};

export class Rosters {
  readonly ownId: string;
  readonly first: Roster;
  /** Whether this member was in the run's initial view. */
  readonly isFounder: boolean;
  readonly departures: Departures;
  readonly changed = new Condition();
  current: Roster;
  /** The roster from which the program reads its rank and the group's size. */
  shown: Roster;
  /** The number of the latest view that this agent has entered. */
  view: number;
  private readonly history: Roster[];
  /** The latest view that the program has been notified of. */
  private notifiedView: number;
  /** Absent for a program that takes its ranks from every view. */
  private readonly onShown: ((roster: Roster) => void) | undefined;

  constructor(ownId: string, view: View, departures: Departures, onShown?: Rosters['onShown']) {
    this.onShown = onShown;
    this.ownId = ownId;
    this.departures = departures;
    this.isFounder = view.cause.kind === 'founded';
    this.first = rosterOf(view);
    this.current = this.first;
    this.shown = this.first;
    this.history = [this.first];
    this.view = view.view;
    this.notifiedView = view.view;
  }

  get rank(): number {
    return this.current.ids.indexOf(this.ownId);
  }

  /** Root is the oldest member, so it changes only when it is gone. */
  get rootId(): string {
    return this.current.ids[0] ?? this.ownId;
  }

  enter(view: View): void {
    const before = this.current;
    const roster = rosterOf(view, before);
    if (roster !== before) this.history.push(roster);
    this.current = roster;
    this.view = view.view;
    const gone = before.ids.filter((id) => !this.has(id));
    const hasJoiner = roster.ids.length > before.ids.length - gone.length;
    if (hasJoiner || this.onShown === undefined) this.show(roster);
    else for (const id of gone) void this.showIfLost(id);
    this.changed.notifyAll();
  }

  private async showIfLost(id: string): Promise<void> {
    const departure = await this.departures.of(id);
    if (departure === 'lost' && this.shown.ids.includes(id)) this.show(this.current);
  }

  private show(roster: Roster): void {
    if (roster.view <= this.shown.view) return;
    this.shown = roster;
    this.onShown?.(roster);
  }

  has(id: string): boolean {
    return this.current.ids.includes(id);
  }

  /** Whether the member was in any view that this agent has entered. */
  hasSeen(id: string): boolean {
    return this.history.some(({ ids }) => ids.includes(id));
  }

  /** The roster that was in effect in the view with this number. */
  at(view: number): Roster {
    return this.history.findLast((roster) => roster.view <= view) ?? this.first;
  }

  /** Resolves when this agent has entered `view` or a later one, or on abort. */
  async reach(view: number, signal?: AbortSignal): Promise<void> {
    while (this.view < view && signal?.aborted !== true) await this.changed.wait(signal);
  }

  /**
   * The latest roster that is consistent with the ranks the program knows. `clientView` is the last
   * view that the program had been notified of when it sent its request; a newer notification may
   * still be in transit.
   */
  known(clientView = Infinity): Roster {
    const roster = this.at(Math.min(this.notifiedView, clientView));
    return roster.growth.latest ?? roster;
  }

  /**
   * The roster that a request's ranks refer to: that of its communicator's view, if given, and
   * otherwise `known()`.
   */
  forRequest(view: number | undefined): Roster {
    return view === undefined ? this.known() : this.at(view);
  }

  /**
   * Resolves `peer`, which is a rank, an endpoint name such as `rank-2`, or a member id. Returns
   * undefined if the roster has no such rank.
   */
  idOf(peer: number | string, roster: Roster): string | undefined {
    const rank = rankOf(peer);
    return typeof rank === 'number' ? roster.ids[rank] : rank;
  }

  /** Records that the program was notified of this view, whose ranks apply from now on. */
  markNotified(view = this.view): void {
    this.notifiedView = view;
    this.show(this.at(view));
  }

  /** A phrase that describes how these members left, such as "has finished" or "are gone". */
  describeDeparture(...ids: string[]): string {
    const isOne = ids.length === 1;
    if (this.departures.haveFinished(ids)) return isOne ? 'has finished' : 'have finished';
    return isOne ? 'is gone' : 'are gone';
  }

  /**
   * Builds the error that describes how the membership has changed since `known`, and marks the
   * program as notified of the new ranks. `operation` names the failed operation at the start of
   * the message, and `remedy` is advice to append.
   */
  viewFailure(operation: string, known: Roster, remedy = ''): FlockstepError {
    this.markNotified();
    const gone = known.ids.filter((id) => !this.has(id));
    const { length } = this.current.ids;
    const firstNames = gone.slice(0, 3).map((id) => describeRosterMember(known, id));
    const names = `${firstNames.join(', ')}${gone.length > 3 ? ' and others' : ''}`;
    const hasJoined = this.current.ids.some((id) => !known.ids.includes(id));
    const changeWithoutLoss = hasJoined ? 'a member has joined' : 'the members have changed';
    const change =
      gone.length === 0 ? changeWithoutLoss : `${names} ${this.describeDeparture(...gone)}`;
    const newRankText = `You are now rank ${this.rank} in a group of ${length}`;
    return groupFailure(
      'view',
      `${operation} failed because ${change}. ${newRankText}${remedy && `; ${remedy}`}`,
    );
  }

  /**
   * Like `viewFailure`, for one member. `how` follows the member's name in the message, as in "is
   * gone". `ranks.roster` supplies that member's rank. If `ranks.isFixed`, the ranks belong to a
   * communicator and do not shift, so the message omits this member's new rank.
   */
  lossFailure(
    operation: string,
    ranks: { roster: Roster; isFixed: boolean },
    id: string,
    how: string,
  ): FlockstepError {
    this.markNotified();
    const newRankText =
      '. Ranks may have changed: ' +
      `you are now rank ${this.rank} in a group of ${this.current.ids.length}`;
    return groupFailure(
      'view',
      `${operation} failed because ${describeRosterMember(ranks.roster, id)} ${how}` +
        (ranks.isFixed ? '' : newRankText),
    );
  }

  /** The departed members that the program has been notified of. */
  get knownLosses(): string[] {
    return this.lossesUpTo(this.notifiedView);
  }

  /** The ids of the members that had departed by the view `lastView`. */
  lossesUpTo(lastView: number): string[] {
    const known = this.at(lastView);
    const before = this.history.filter(({ view }) => view < known.view).flatMap(({ ids }) => ids);
    return [...new Set(before)].filter((id) => !known.ids.includes(id));
  }

  /**
   * Resolves the recipient of a message or call to a member id. If `ranks.view` is set, a rank
   * refers to that view, and otherwise to `known(ranks.notifiedView)`.
   *
   * Throws E_EXCHANGE if the member is gone, or if the rank now belongs to a different member than
   * the program expects. `remedyForShift` is the advice to give if ranks have shifted. Throws
   * E_USAGE if there is no such rank.
   */
  resolveRecipient(
    operation: string,
    recipient: number | string,
    ranks: { readonly view?: number | undefined; readonly notifiedView?: number | undefined },
    remedyForShift: string,
  ): string {
    const peer = rankOf(recipient);
    const known = ranks.view === undefined ? this.known(ranks.notifiedView) : this.at(ranks.view);
    if (typeof peer === 'string') {
      if (this.has(peer)) return peer;
      this.show(this.current);
      throw groupFailure('view', `${operation}: member ${peer} ${this.describeDeparture(peer)}`);
    }
    const shownHolder = ranks.view === undefined ? this.shown.ids[peer] : undefined;
    const id = known.ids[peer] ?? shownHolder;
    if (id === undefined)
      return refuseUsage(`${operation}: ${noSuchRankText(peer, known.ids.length)}`);
    if (!this.has(id) && ranks.view !== undefined)
      throw this.lossFailure(
        operation,
        { roster: known, isFixed: true },
        id,
        this.describeDeparture(id),
      );
    if (!this.has(id) || (shownHolder ?? id) !== id)
      throw this.viewFailure(operation, known, remedyForShift);
    return id;
  }
}

export const describeRosterMember = ({ ids, hosts }: Roster, id: string): string => {
  const rank = ids.indexOf(id);
  if (rank < 0) return `member ${id}`;
  return `member ${rank} (host ${hosts[rank] ?? 'unknown'})`;
};
