/**
 * Chooses the carrier of this master's register from its readers' reports, and measures the
 * carriers of the registers that it reads [P-15 to P-17]. Root's readers are all members; every
 * other member's reader is root. The decisions are in rules/carrier.ts.
 */
import {
  carrierReport,
  chooseCarrier,
  recordRead,
  NO_MEASUREMENT,
  type CarrierRead,
  type CarrierOption,
  type CarrierMeasurement,
} from './rules/carrier.ts';
import { MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { Reach } from '../../base/ports/reach.ts';
import type { Peers, CarrierMonitor } from './peers.ts';

export class CarrierControl implements CarrierMonitor {
  private readonly clock: Pick<Clock, 'now'>;
  private readonly option: CarrierOption;
  private readonly readsQuickly: () => boolean;
  private isCompared: boolean;
  private readonly measurements = new Map<string, CarrierMeasurement>();
  private elsewhere: number | null = null;
  private peers: Peers | null = null;

  constructor(parts: {
    readonly clock: Pick<Clock, 'now'>;
    readonly option: CarrierOption;
    readonly readsQuickly: () => boolean;
    /** False in a large view for masters that adopt the carrier found by the first ones [P-190]. */
    readonly isCompared?: boolean;
  }) {
    this.clock = parts.clock;
    this.option = parts.option;
    this.readsQuickly = parts.readsQuickly;
    this.isCompared = parts.isCompared ?? true;
  }

  recordRead(incarnation: string, read: CarrierRead): void {
    this.measurements.set(
      incarnation,
      recordRead(this.measurements.get(incarnation) ?? NO_MEASUREMENT, read),
    );
  }

  /** Called once the members have exchanged their client identities. */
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
   * The `carrier` field of the next frames: the carrier in use, and this master's report as a
   * reader.
   */
  next(): Frame['carrier'] {
    const { peers, elsewhere, option } = this;
    const readers = (peers?.followed ?? []).slice(0, MASTERS_INLINE_MAX);
    const measurements =
      peers === null
        ? [...this.measurements.values()]
        : readers.map(({ incarnation }) => this.measurements.get(incarnation) ?? NO_MEASUREMENT);
    const sees = carrierReport(measurements, this.clock.now());
    if (option !== 'auto') return { uses: option, sees };
    const reports = readers.map(({ frame }) => frame?.carrier.sees ?? 'unknown');
    if (!this.isCompared)
      return { uses: reports.includes('fresh-name') ? 'fresh-name' : 'in-place', sees };
    const uses = chooseCarrier({ elsewhere, readsQuickly: this.readsQuickly(), reports });
    return { uses, sees };
  }
}
