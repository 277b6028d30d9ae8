/**
 * Chooses the write mode (stored as `carrier`) of this master's register, the state file that its
 * peers poll. A register is either rewritten in place or written under a fresh name each time. The
 * choice is based on reports from the register's readers, and this master in turn measures the
 * registers that it reads [P-15 to P-17].
 *
 * Root's register is read by all members, and every other register by root. The decision logic is
 * in rules/write-mode.ts.
 */
import {
  writeModeReport,
  chooseWriteMode,
  recordRead,
  NO_MEASUREMENT,
  type WriteModeRead,
  type CarrierOption,
  type WriteModeMeasurement,
} from './rules/write-mode.ts';
import { MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { Reach } from '../../base/ports/reach.ts';
import type { Peers, WriteModeMonitor } from './peers.ts';

export class WriteModeControl implements WriteModeMonitor {
  private readonly clock: Pick<Clock, 'now'>;
  private readonly option: CarrierOption;
  private readonly readsQuickly: () => boolean;
  private isCompared: boolean;
  private readonly measurements = new Map<string, WriteModeMeasurement>();
  /** The number of members on other file system clients, or null until that is known. */
  private elsewhere: number | null = null;
  private peers: Peers | null = null;

  constructor(parts: {
    readonly clock: Pick<Clock, 'now'>;
    readonly option: CarrierOption;
    /** True if rereading a register needs no round trip to a server. */
    readonly readsQuickly: () => boolean;
    /**
     * Whether this master takes part in comparing the write modes. With many members, only the
     * lowest ranks do. The others use the mode that root prefers after measuring those ranks
     * [P-190].
     */
    readonly isCompared?: boolean;
  }) {
    this.clock = parts.clock;
    this.option = parts.option;
    this.readsQuickly = parts.readsQuickly;
    this.isCompared = parts.isCompared ?? true;
  }

  recordRead(incarnation: string, read: WriteModeRead): void {
    this.measurements.set(
      incarnation,
      recordRead(this.measurements.get(incarnation) ?? NO_MEASUREMENT, read),
    );
  }

  /**
   * Records how many members are on other file system clients. Called once the members have
   * exchanged their client identities.
   */
  setReach({ elsewhere }: Reach): void {
    this.elsewhere = elsewhere;
  }

  /** Switches to the peers of a new view, and forgets the measurements of all other masters. */
  follow(peers: Peers): void {
    this.peers = peers;
    this.isCompared = peers.ownRank <= MASTERS_INLINE_MAX;
    const known = new Set(peers.followed.map(({ incarnation }) => incarnation));
    for (const incarnation of this.measurements.keys())
      if (!known.has(incarnation)) this.measurements.delete(incarnation);
  }

  /**
   * The `carrier` field for the next register writes: the write mode that this master uses
   * (`uses`), and the mode that it prefers as a reader (`sees`).
   */
  next(): Frame['carrier'] {
    const { peers, elsewhere, option } = this;
    // The peers that this master reads are also the ones that read its register.
    const readers = (peers?.followed ?? []).slice(0, MASTERS_INLINE_MAX);
    const measurements =
      peers === null
        ? [...this.measurements.values()]
        : readers.map(({ incarnation }) => this.measurements.get(incarnation) ?? NO_MEASUREMENT);
    const sees = writeModeReport(measurements, this.clock.now());
    if (option !== 'auto') return { uses: option, sees };
    const reports = readers.map(({ frame }) => frame?.carrier.sees ?? 'unknown');
    if (!this.isCompared)
      return { uses: reports.includes('fresh-name') ? 'fresh-name' : 'in-place', sees };
    const uses = chooseWriteMode({ elsewhere, readsQuickly: this.readsQuickly(), reports });
    return { uses, sees };
  }
}
