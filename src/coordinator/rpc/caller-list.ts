/**
 * Root's list of which members are calling which [P-305]. Members normally poll only root's
 * register (its state file), and would miss calls from each other. Root reads every register, so it
 * lists the caller-callee pairs in its own.
 *
 * A pair stays listed for a while after its last call, and only a new pair causes a write. Members
 * that keep calling each other therefore do not wake the rest.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { Peers } from '../members/peers.ts';
import type { OwnRegister } from '../members/register.ts';
import { rankOfEndpoint } from './mail-directories.ts';
import {
  announcementOfPairs,
  calledEndpoints,
  PAIRS_MAX,
  type CallerCalleePair,
} from './rules/callers.ts';

/** How long a pair stays listed after its last call. */
const LISTED_MS = 2_000;
/**
 * The name under which this list claims space in the register. Space is allocated in reverse
 * alphabetical order of such names, so the list gets its share before any calls or replies.
 */
const ANNOUNCER = 'who-calls';

interface Entry {
  /** The ranks of the caller and the callee. */
  readonly pair: CallerCalleePair;
  /**
   * True if the call is addressed to a rank, such as `rank-2`, instead of a member's unique id.
   * Root's list omits such calls [P-305]. Their caller is reported in `unpairedCallers` instead, so
   * that every member polls its register.
   */
  readonly isForRank: boolean;
}

export class CallerList {
  private readonly peers: Peers;
  private readonly own: OwnRegister;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly rankOfId: ReadonlyMap<string, number>;
  /** The calls found in the latest read of each rank's register. */
  private readonly announced = new Map<number, { frame: Frame | null; entries: Entry[] }>();
  private readonly listed = new Map<string, Entry & { readonly untilMs: number }>();

  constructor(peers: Peers, own: OwnRegister, clock: Pick<Clock, 'now'>) {
    this.peers = peers;
    this.own = own;
    this.clock = clock;
    this.rankOfId = new Map(peers.ranks.map((rank) => [peers.get(rank).incarnation, rank]));
    own.setCallAnnouncer((roomBytes) => this.encode(roomBytes), ANNOUNCER);
  }

  /**
   * The callers that are omitted from root's list, because it is full or they address a rank. All
   * members poll these callers' registers.
   */
  get unpairedCallers(): number[] {
    const paired = new Set(this.publishedPairs);
    const others = [...this.listed.values()].filter(({ pair }) => !paired.has(pair));
    return [...new Set(others.map(({ pair: [caller] }) => caller))].toSorted((a, b) => a - b);
  }

  /** Updates the list. Call this after reading the registers. */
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

  private get publishedPairs(): CallerCalleePair[] {
    const entries = [...this.listed.values()].filter(({ isForRank }) => !isForRank);
    return entries.slice(0, PAIRS_MAX).map(({ pair }) => pair);
  }

  private entriesOf(caller: number): Entry[] {
    const { frame } = this.peers.get(caller);
    const known = this.announced.get(caller);
    if (known?.frame === frame) return known.entries;
    const entries = calledEndpoints(frame?.calls).flatMap((endpoint): Entry[] => {
      const rankOfMember = this.rankOfId.get(endpoint);
      const callee = rankOfMember ?? rankOfEndpoint(endpoint);
      // Calls to root (rank 0) need no entry, because root reads every register.
      return callee > 0 ? [{ pair: [caller, callee], isForRank: rankOfMember === undefined }] : [];
    });
    this.announced.set(caller, { frame, entries });
    return entries;
  }

  private encode(roomBytes: number): string {
    const { publishedPairs } = this;
    if (publishedPairs.length === 0) return '';
    const text = JSON.stringify([
      announcementOfPairs(this.own.current.incarnation, publishedPairs),
    ]);
    return text.length <= roomBytes ? text : '';
  }
}
