/**
 * The members of each view that this agent has seen, and what a rank means to its program.
 *
 * Ranks shift when a member is gone. Until a failure with the reason `view` or a recovery has told the
 * program so, a rank never reaches another member than before.
 */
import { rankOfEndpoint } from '../rpc/index.ts';
import { contentDigest } from '../../base/records/content.ts';
import { refuseUsage, type FlockstepError } from '../../base/errors/errors.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { groupFailure, noSuchRank } from '../wire/wait.ts';
import { Condition } from '../../base/async/waiting.ts';
import type { Departures } from './departures.ts';

export interface Roster {
  /** The first view in which this agent saw these members. */
  readonly view: number;
  /** By rank. */
  readonly ids: readonly string[];
  readonly hosts: readonly string[];
  readonly digest: string;
  /** Shared by the rosters that only add members to each other, and so agree on their ranks. */
  readonly growth: { latest?: Roster };
}

const rosterOf = ({ view, members }: View, before?: Roster): Roster => {
  const ids = members.map(({ incarnation }) => incarnation);
  const hasGrown = before?.ids.every((id, rank) => id === ids[rank]) === true;
  if (hasGrown && before.ids.length === ids.length) return before;
  const hosts = members.map(({ host }) => host);
  const digest = contentDigest(Buffer.from(ids.join()));
  const roster: Roster = { view, ids, hosts, digest, growth: hasGrown ? before.growth : {} };
  roster.growth.latest = roster;
  return roster;
};

const rankOf = (peer: number | string): number | string => {
  const rank = typeof peer === 'string' ? rankOfEndpoint(peer) : peer;
  return Number.isNaN(rank) ? peer : rank;
};

export class Rosters {
  readonly ownId: string;
  readonly first: Roster;
  /** Whether this member is one of those that began the run. */
  readonly isFounder: boolean;
  readonly departures: Departures;
  readonly changed = new Condition();
  current: Roster;
  view: number;
  private readonly history: Roster[];
  private notifiedView: number;

  constructor(ownId: string, view: View, departures: Departures) {
    this.ownId = ownId;
    this.departures = departures;
    this.isFounder = view.cause.kind === 'founded';
    this.first = rosterOf(view);
    this.current = this.first;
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
    const roster = rosterOf(view, this.current);
    if (roster !== this.current) this.history.push(roster);
    this.current = roster;
    this.view = view.view;
    this.changed.notifyAll();
  }

  has(id: string): boolean {
    return this.current.ids.includes(id);
  }

  /** Whether the member was in any view that this agent has entered. */
  hasSeen(id: string): boolean {
    return this.history.some(({ ids }) => ids.includes(id));
  }

  at(view: number): Roster {
    return this.history.findLast((roster) => roster.view <= view) ?? this.first;
  }

  /** Resolves when this agent has entered `view` or a later one, or on abort. */
  async reach(view: number, signal?: AbortSignal): Promise<void> {
    while (this.view < view && signal?.aborted !== true) await this.changed.wait(signal);
  }

  /**
   * The ranks that the program knows. `clientView` is the last view that the client had heard of when it
   * sent its request, which may be older than the last one that this agent has told it.
   */
  known(clientView = Infinity): Roster {
    const roster = this.at(Math.min(this.notifiedView, clientView));
    return roster.growth.latest ?? roster;
  }

  /** The ranks of a communicator's view, or else those that the program knows. */
  meant(view: number | undefined): Roster {
    return view === undefined ? this.known() : this.at(view);
  }

  /** `peer` is a rank, the endpoint of a rank, or an id. Undefined if the roster has no such rank. */
  idOf(peer: number | string, roster: Roster): string | undefined {
    const rank = rankOf(peer);
    return typeof rank === 'number' ? roster.ids[rank] : rank;
  }

  /** From now on, ranks are those of this view. */
  markNotified(view = this.view): void {
    this.notifiedView = view;
  }

  /** The words for how these members have left the view, such as "has finished" or "are gone". */
  departureOf(...ids: string[]): string {
    const isOne = ids.length === 1;
    if (this.departures.haveFinished(ids)) return isOne ? 'has finished' : 'have finished';
    return isOne ? 'is gone' : 'are gone';
  }

  /** Tells the program the current ranks, and returns the failure that says how they came about. */
  viewFailure(what: string, known: Roster, remedy = ''): FlockstepError {
    this.markNotified();
    const gone = known.ids.filter((id) => !this.has(id));
    const { length } = this.current.ids;
    const first = gone.slice(0, 3).map((id) => nameIn(known, id));
    const names = `${first.join(', ')}${gone.length > 3 ? ' and others' : ''}`;
    const hasJoined = this.current.ids.some((id) => !known.ids.includes(id));
    const unnamed = hasJoined ? 'a member has joined' : 'the members have changed';
    const change = gone.length === 0 ? unnamed : `${names} ${this.departureOf(...gone)}`;
    const now = `this member now has rank ${this.rank} of ${length}`;
    return groupFailure('view', `${what}: ${change}, and ${now}${remedy && `; ${remedy}`}`);
  }

  /** Like `viewFailure`, for one member. `how` follows the member's name in the message, as in "is gone". */
  lossFailure(
    what: string,
    ranks: { roster: Roster; isFixed: boolean },
    id: string,
    how: string,
  ): FlockstepError {
    this.markNotified();
    const now = `; this member now has rank ${this.rank} of ${this.current.ids.length}`;
    return groupFailure(
      'view',
      `${what}: ${nameIn(ranks.roster, id)} ${how}${ranks.isFixed ? '' : now}`,
    );
  }

  /** The members that have gone, and of whose loss the program has been notified. */
  get knownLosses(): string[] {
    return this.lossesUpTo(this.notifiedView);
  }

  lossesUpTo(lastView: number): string[] {
    const known = this.at(lastView);
    const before = this.history.filter(({ view }) => view < known.view).flatMap(({ ids }) => ids);
    return [...new Set(before)].filter((id) => !known.ids.includes(id));
  }

  /**
   * The id of the member that a message or call is for. `ranks.view` fixes the meaning of a rank.
   * Throws E_EXCHANGE if that member is gone or the rank is ambiguous, and E_USAGE if there is none.
   */
  recipient(
    what: string,
    given: number | string,
    ranks: { readonly view?: number | undefined; readonly notifiedView?: number | undefined },
    remedyForShift: string,
  ): string {
    const peer = rankOf(given);
    const known = ranks.view === undefined ? this.known(ranks.notifiedView) : this.at(ranks.view);
    if (typeof peer === 'string') {
      if (!this.has(peer))
        throw groupFailure('view', `${what}: member ${peer} ${this.departureOf(peer)}`);
      return peer;
    }
    const successor = ranks.view === undefined ? this.current.ids[peer] : undefined;
    const id = known.ids[peer] ?? successor;
    if (id === undefined) return refuseUsage(`${what}: ${noSuchRank(peer, known.ids.length)}`);
    if (!this.has(id) && ranks.view !== undefined)
      throw this.lossFailure(what, { roster: known, isFixed: true }, id, this.departureOf(id));
    if (!this.has(id) || (successor ?? id) !== id)
      throw this.viewFailure(what, known, remedyForShift);
    return id;
  }
}

export const nameIn = ({ ids, hosts }: Roster, id: string): string => {
  const rank = ids.indexOf(id);
  if (rank < 0) return `member ${id}`;
  return `member ${rank} (host ${hosts[rank] ?? 'unknown'})`;
};
