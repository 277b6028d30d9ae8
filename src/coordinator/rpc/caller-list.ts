/**
 * Root's side of [P-305]: finds the calls between other members in their registers, and lists the pairs in
 * its own.
 *
 * A pair stays listed for a while after its last call, and only a new pair causes a write. So members
 * that keep calling each other wake no other member.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { Peers } from '../members/peers.ts';
import type { OwnRegister } from '../members/register.ts';
import { rankOfEndpoint } from './folders.ts';
import { announcementOfPairs, calledEndpoints, PAIRS_MAX, type Pair } from './rules/callers.ts';

const LISTED_MS = 2_000;
/** This name sorts before all mail endpoints, so the list gets its space in the frame first. */
const ANNOUNCER = 'who-calls';

interface Entry {
  readonly pair: Pair;
  /** The call is addressed to a rank and not to a member's id. That rank's master may not read root's list. */
  readonly isForRank: boolean;
}

export class CallerList {
  private readonly peers: Peers;
  private readonly own: OwnRegister;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly rankOfId: ReadonlyMap<string, number>;
  /** What the newest frame of each rank announces. */
  private readonly announced = new Map<number, { frame: Frame | null; entries: Entry[] }>();
  private readonly listed = new Map<string, Entry & { readonly untilMs: number }>();

  constructor(peers: Peers, own: OwnRegister, clock: Pick<Clock, 'now'>) {
    this.peers = peers;
    this.own = own;
    this.clock = clock;
    this.rankOfId = new Map(peers.ranks.map((rank) => [peers.get(rank).incarnation, rank]));
    own.setCallAnnouncer((roomBytes) => this.encode(roomBytes), ANNOUNCER);
  }

  /** Callers missing from root's list, because it is full or they call a rank. All members poll their registers. */
  get unpaired(): number[] {
    const paired = new Set(this.paired);
    const others = [...this.listed.values()].filter(({ pair }) => !paired.has(pair));
    return [...new Set(others.map(({ pair: [caller] }) => caller))].toSorted((a, b) => a - b);
  }

  /** Call this after the registers were read. */
  update(): void {
    const now = this.clock.now();
    const sizeBefore = this.listed.size;
    for (const rank of this.peers.ranks)
      for (const entry of this.entriesOf(rank)) {
        const key = `${entry.pair.join()} ${entry.isForRank}`;
        this.listed.set(key, { ...entry, untilMs: now + LISTED_MS });
      }
    if (this.listed.size > sizeBefore) this.own.update({});
    for (const [key, { untilMs }] of this.listed) if (untilMs <= now) this.listed.delete(key);
  }

  close(): void {
    this.own.setCallAnnouncer(null, ANNOUNCER);
  }

  private get paired(): Pair[] {
    const entries = [...this.listed.values()].filter(({ isForRank }) => !isForRank);
    return entries.slice(0, PAIRS_MAX).map(({ pair }) => pair);
  }

  private entriesOf(caller: number): Entry[] {
    const { frame } = this.peers.get(caller);
    const known = this.announced.get(caller);
    if (known?.frame === frame) return known.entries;
    const entries = calledEndpoints(frame?.calls).flatMap((endpoint): Entry[] => {
      const ofMember = this.rankOfId.get(endpoint);
      const callee = ofMember ?? rankOfEndpoint(endpoint);
      return callee > 0 ? [{ pair: [caller, callee], isForRank: ofMember === undefined }] : [];
    });
    this.announced.set(caller, { frame, entries });
    return entries;
  }

  private encode(roomBytes: number): string {
    const { paired } = this;
    if (paired.length === 0) return '';
    const text = JSON.stringify([announcementOfPairs(this.own.current.incarnation, paired)]);
    return text.length <= roomBytes ? text : '';
  }
}
