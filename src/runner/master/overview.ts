/**
 * The overview is a small file in which the root master summarizes the members, totals, log
 * positions and throughput. It saves observers from reading every ledger shard and every master's
 * register (state file) [P-149].
 *
 * The overview may be missing. The job does not depend on it, and a failed write is only logged.
 */
import { messageOf, outageOf, storeErrnoOf } from '../../base/errors/errors.ts';
import { lacksSpace } from '../../base/async/full-disk.ts';
import { isServerErrno } from '../../base/errors/file-failure.ts';
import type { RegisterWriter, SharedDirectory } from '../../base/ports/directory.ts';
import type { StatusReport } from '../ledger/rules/shard-owners.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX, REGISTER_PAGE_BYTES } from '../../base/records/limits.ts';
import { BEAT_MS_MAX } from '../../base/records/timing.ts';
import { OVERVIEW, type Overview, type View } from '../../base/records/record-kinds.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { encodeText, parseLatestRecord } from '../../coordinator/members/rules/register.ts';
import { TimeLeft } from './rules/time-left.ts';
import type { LatestFailures } from './latest-failures.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { ViewMembership } from '../../coordinator/members/membership.ts';
import { memberIntervalsOf } from '../../coordinator/members/intervals.ts';
import { displayHost } from '../scheduler/work-status.ts';

/**
 * The overview file has room for `HEAD_BYTES` of job-wide data, including shards and failures, plus
 * `MEMBER_BYTES` for each member.
 */
const HEAD_BYTES = 6_144;
const MEMBER_BYTES = 384;
const WRITE_MS_MIN = 1_000;

type Row = Overview['members'][number];

export interface SeenOverview {
  readonly overview: Overview;
  /** The age of the overview file, or null if it is unknown. */
  readonly ageMs: number | null;
}

/** The interval at which root rewrites the overview. */
export const overviewPauseMs = (beatMs: number): number => Math.max(WRITE_MS_MIN, beatMs);

/**
 * Reads an overview that is known to have existed, so the directory need not be listed first.
 * Returns null if it is gone or damaged.
 */
export const readOverviewAgain = (
  directory: Pick<SharedDirectory, 'examine'>,
  { epoch, view }: Pick<View, 'epoch' | 'view'>,
): SeenOverview | null => {
  const reading = directory.examine(layout.overview(epoch, view), RECORD_BYTES_MAX);
  if (reading.kind !== 'bytes') return null;
  const latest = parseLatestRecord(reading.bytes, OVERVIEW);
  return latest?.ok === true ? { overview: latest.value, ageMs: reading.ageMs ?? null } : null;
};

/**
 * Reads the overview of a view, or returns null if there is none. It lists the directory first,
 * because the file system client may cache a failed lookup [P-2].
 */
export const readOverview = (
  directory: Pick<SharedDirectory, 'listFresh' | 'examine'>,
  about: Pick<View, 'epoch' | 'view'>,
): SeenOverview | null => {
  const path = layout.overview(about.epoch, about.view);
  const names = directory.listFresh(layout.state(about.epoch)) ?? [];
  return names.some((name) => path.endsWith(`/${name}`))
    ? readOverviewAgain(directory, about)
    : null;
};

interface JobStatus {
  readonly failures: LatestFailures;
  /** True while inputs are still being listed. */
  readonly isListing: boolean;
}

export class OverviewWriter {
  private readonly membership: ViewMembership;
  private readonly ledger: Ledger;
  private readonly buffer: Buffer;
  private writer: RegisterWriter | null = null;
  private writtenAtMs = Number.NEGATIVE_INFINITY;
  private sequence = 0;
  private readonly timeLeft = new TimeLeft();
  private readonly job: JobStatus;
  /**
   * Each member's last work status. It is cached because a member omits it when its register is
   * full.
   */
  private readonly lastStatuses = new Map<number, StatusReport>();
  /** True once `close` was called or a write has failed permanently. */
  private isDisabled = false;
  /**
   * The heartbeat interval announced in the overview, and when it last equalled the interval
   * actually in use.
   */
  private announcedBeat = { ms: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor(membership: ViewMembership, ledger: Ledger, job: JobStatus) {
    this.membership = membership;
    this.ledger = ledger;
    this.job = job;
    const bytes = HEAD_BYTES + MEMBER_BYTES * membership.view.members.length;
    this.buffer = Buffer.alloc(REGISTER_PAGE_BYTES * Math.ceil(bytes / REGISTER_PAGE_BYTES));
  }

  /** Called on each iteration of root's main loop. */
  poll(): void {
    const { ports } = this.membership;
    const now = ports.clock.now();
    const { beatMs } = memberIntervalsOf(this.membership);
    // Readers use the announced interval to detect staleness, so announce a longer one before using
    // it.
    const isSlower = beatMs > this.announcedBeat.ms;
    const isDue = isSlower || now - this.writtenAtMs >= 0.9 * overviewPauseMs(beatMs);
    if (this.isDisabled || !isDue) return;
    this.writtenAtMs = now;
    try {
      this.write(now);
    } catch (error) {
      ignoreFailure(error);
      // The next poll writes the whole overview again.
      const mayPass = lacksSpace(error) || outageOf(error) !== undefined;
      if (mayPass || isServerErrno(storeErrnoOf(error))) return;
      this.isDisabled = true;
      ports.log.warn(
        { error: messageOf(error) },
        'the run continues, but `flockstep status` may be slower, ' +
          'because writing its summary file failed with this error',
      );
    }
  }

  private write(now: number): void {
    const { ports, view } = this.membership;
    const { directory } = ports;
    const path = layout.overview(view.epoch, view.view);
    if (this.writer === null) {
      this.writer = directory.createRegister(path, this.buffer.length);
      // Remove the previous view's overview, which remains if its root master died.
      const removal = directory.remove(layout.overview(view.epoch, view.view - 1));
      removal.catch(ignoreFailure);
    }
    this.sequence += 1;
    const line = encodeText(
      JSON.stringify(this.buildOverview(now)),
      this.buffer.length,
      this.buffer,
    );
    if (line !== null) this.writer.write(line, this.sequence);
  }

  private buildOverview(now: number): Omit<Overview, 'digest'> {
    const { view } = this.membership;
    const totals = this.ledger.counts();
    if (this.ledger.owners.hasTotals)
      this.timeLeft.note({ ...totals, done: totals.done + totals.committing }, now);
    const leftMs = this.timeLeft.leftMs(now);
    const members = view.members.map((member) => this.buildRow(member, now));
    return {
      schema: 'flockstep-overview-v3',
      epoch: view.epoch,
      view: view.view,
      sequence: this.sequence,
      beatMs: Math.round(this.updateAnnouncedBeatMs(now)),
      totals,
      ...(this.job.isListing ? { incomplete: true } : {}),
      ...(this.membership.own.current.steering?.paused === true ? { paused: true } : {}),
      positions: this.ledger.owners.knownPositions(),
      recent: this.timeLeft.recent(now),
      leftMs: leftMs === null ? null : Math.round(leftMs),
      failures: this.job.failures.list(now),
      members,
    };
  }

  /**
   * The heartbeat interval to announce. A shorter one is announced only after a delay, because
   * members may still be sleeping for the longer one.
   */
  private updateAnnouncedBeatMs(now: number): number {
    const { beatMs } = memberIntervalsOf(this.membership);
    if (beatMs >= this.announcedBeat.ms || now - this.announcedBeat.atMs > BEAT_MS_MAX)
      this.announcedBeat = { ms: beatMs, atMs: now };
    return this.announcedBeat.ms;
  }

  /**
   * Builds a member's row from its register, and adds its new failures to the job's list. `hungry`
   * is the number of its idle workers, and `shown` is the status that it publishes for display.
   */
  private buildRow({ rank, incarnation, host }: View['members'][number], now: number): Row {
    const { own, peers, rank: ownRank } = this.membership;
    const frame = rank === ownRank ? own.current : peers.get(rank).frame;
    const silentMs = rank === ownRank ? 0 : Math.round(peers.get(rank).silentForMs(now));
    const {
      hungry = 0,
      published = 0,
      failed = 0,
      shown = this.lastStatuses.get(rank),
    } = frame?.work ?? {};
    const about = { lifecycle: frame?.lifecycle ?? '', silentMs, hungry, published, failed };
    if (shown === undefined) return { ...about, workers: 0, busy: 0, held: 0 };
    this.lastStatuses.set(rank, shown);
    const { failures, slowest, ...numbers } = shown;
    this.job.failures.collect({ incarnation, host: displayHost(host) }, failures, now);
    if (slowest === undefined) return { ...about, ...numbers };
    return { ...about, ...numbers, slowest: { ...slowest, ranMs: slowest.ranMs + silentMs } };
  }

  /** Removes the overview when the view or the job ends. */
  async close(): Promise<void> {
    this.isDisabled = true;
    const { ports, view } = this.membership;
    if (this.writer === null) return;
    this.writer.close();
    await ports.directory.remove(layout.overview(view.epoch, view.view));
  }
}
