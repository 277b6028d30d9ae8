/**
 * Implements `--metrics`: writes the statistics of one master, or of all masters that `run` started
 * on this host.
 *
 * Guarantee: a reader always sees a complete file. A write failure is reported once and does not
 * stop the job. The file is never removed, and its final version records how the job ended.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { FlockstepError, storeErrorWithAdvice } from '../../base/errors/errors.ts';
import { replaceFile } from '../../host/fs/user-files.ts';
import type { JobProgress } from '../../jobs/reader/state.ts';
import { formatMetrics, NO_FIGURES, type Figures } from '../text/metrics.ts';
import { total } from '../../base/records/collections.ts';

/** The minimum interval between writes while the job runs. */
const WRITE_MS_MIN = 4_000;
/** The period over which the rate of finishing items is averaged. */
const RECENT_MS = 60_000;
/** Deadline for the final write. */
const FINAL_WRITE_MS = 30_000;

/**
 * Merges the counters for renewals of the lock proof. All masters take part in the same renewals,
 * so their counts must not be summed. Taking the maximum ensures that a counter never decreases;
 * Prometheus would interpret a decrease as a restart.
 */
const mergeRenewals = (all: readonly Figures[]): Figures['renewals'] => {
  const each = all.flatMap((figures) => figures.renewals ?? []);
  const [latest] = each.toSorted((a, b) => b.attempts - a.attempts || b.failures - a.failures);
  if (latest === undefined) return undefined;
  const highest = (key: 'successes' | 'failures' | 'totalSeconds'): number =>
    Math.max(...each.map((counters) => counters[key]));
  return {
    ...latest,
    successes: highest('successes'),
    failures: highest('failures'),
    totalSeconds: highest('totalSeconds'),
  };
};

const mergeCounters = (all: readonly Figures[]): Pick<Figures, 'renewals' | 'calls'> => {
  const renewals = mergeRenewals(all);
  const calls = all.flatMap((figures) => figures.calls ?? []);
  const sums = {
    resent: total(calls, 'resent'),
    replayed: total(calls, 'replayed'),
    cachedBytes: total(calls, 'cachedBytes'),
    cachedBytesMax: total(calls, 'cachedBytesMax'),
  };
  return { ...(renewals && { renewals }), ...(calls.length > 0 && { calls: sums }) };
};

/**
 * Takes the job's counts from the master that is furthest ahead, and sums the per-master counters.
 */
export const mergeFigures = (all: readonly Figures[]): Figures => {
  const finishedCount = ({ done, failed }: Figures): number => done + failed;
  const itemCount = (figures: Figures): number =>
    finishedCount(figures) + figures.pending + figures.running;
  const [latest] = all.toSorted(
    (a, b) => finishedCount(b) - finishedCount(a) || itemCount(b) - itemCount(a),
  );
  if (latest === undefined) return NO_FIGURES;
  const evaluatedCount = ({ campaign }: Figures): number => {
    if (campaign === undefined) return -1;
    const { kept, imported, discarded, crashes, hangs } = campaign;
    return kept + imported + discarded + crashes + hangs;
  };
  const campaign = all.toSorted((a, b) => evaluatedCount(b) - evaluatedCount(a))[0]?.campaign;
  return {
    ...latest,
    ...mergeCounters(all),
    ...(campaign === undefined ? {} : { campaign }),
    rank: Math.min(...all.map(({ rank }) => rank)),
    workers: total(all, 'workers'),
    busy: total(all, 'busy'),
    failures: total(all, 'failures'),
    commandMs: total(all, 'commandMs'),
    provedAt: Math.max(0, ...all.map(({ provedAt }) => provedAt)),
  };
};

/** The job's item counts from the run's final report. */
export type FinalCounts = Pick<Figures, 'done' | 'failed'> & { readonly items: number };

/**
 * Prefers the counts in the final report, which are newer than the masters' last statistics. A
 * report with zero items has no usable counts.
 */
const finalFigures = (figures: Figures, counts: FinalCounts | null): Figures => {
  const { done, failed, pending, running } = figures;
  const reported = counts !== null && counts.items > 0 ? counts : null;
  const last = reported ?? { items: pending + running + done + failed, done, failed };
  const left = Math.max(0, last.items - last.done - last.failed);
  const idle = { running: 0, masters: 0, workers: 0, busy: 0 };
  return { ...figures, ...idle, done: last.done, failed: last.failed, pending: left };
};

export class MetricsFile {
  private readonly path: string;
  /** Number of masters that must report before the first write. */
  private mastersAwaited: number;
  /** Output directory of the job. */
  private readonly output: string;
  private readonly onFailure: (error: FlockstepError) => void;
  /** The latest statistics of each master on this host. */
  private readonly figuresByMaster = new Map<number, Figures>();
  /** The number of finished items at each write within the last `RECENT_MS`. */
  private samples: { readonly ended: number; readonly atMs: number }[] = [];
  private writtenAtMs = Number.NEGATIVE_INFINITY;
  private writing: Promise<void> | null = null;
  /** Whether the last write failed. Only the first of consecutive failures is reported. */
  private hasFailed = false;

  constructor(
    path: string,
    { output, localMasters }: { readonly output: string; readonly localMasters: number },
    onFailure: (error: FlockstepError) => void,
  ) {
    this.path = path;
    this.output = output;
    this.mastersAwaited = localMasters;
    this.onFailure = onFailure;
  }

  update(master: number, figures: Figures): void {
    this.figuresByMaster.set(master, figures);
    const now = performance.now();
    if (this.figuresByMaster.size < this.mastersAwaited) return;
    if (this.writing !== null || now - this.writtenAtMs < WRITE_MS_MIN) return;
    this.writtenAtMs = now;
    this.writing = this.write(mergeFigures([...this.figuresByMaster.values()]), null).then(
      (failure) => {
        if (failure !== null && !this.hasFailed) this.onFailure(failure);
        this.hasFailed = failure !== null;
        this.writing = null;
      },
    );
  }

  /**
   * Records that a master has exited. Its worker counts are zeroed here, because a killed master
   * sends no final statistics.
   */
  hasEnded(master: number): void {
    const figures = this.figuresByMaster.get(master);
    if (figures === undefined) this.mastersAwaited -= 1;
    else this.figuresByMaster.set(master, { ...figures, busy: 0, workers: 0 });
  }

  /** Writes the file for the last time; resolves to the failure of that write, if any. */
  end(exitStatus: number, counts: FinalCounts | null = null): Promise<FlockstepError | null> {
    const writeFinal = async (): Promise<FlockstepError | null> => {
      await this.writing;
      return this.write(
        finalFigures(mergeFigures([...this.figuresByMaster.values()]), counts),
        exitStatus,
      );
    };
    const message = `cannot write the metrics to ${this.path}: timed out after ${FINAL_WRITE_MS / 1000} s`;
    const timeout = sleep(FINAL_WRITE_MS, new FlockstepError('E_STORE', message), { ref: false });
    return Promise.race([writeFinal(), timeout]);
  }

  private write(figures: Figures, exitStatus: number | null): Promise<FlockstepError | null> {
    const { pending, running, done, failed, provedAt } = figures;
    const items = pending + running + done + failed;
    const text = formatMetrics({
      labels: { output: this.output, master: `${figures.rank}` },
      figures,
      // `figures.done` already includes the items that are being committed.
      items: { items, pending, leased: running, committing: 0, done, failed },
      // `recent` gives the rate at which items finish. It is omitted in two cases:
      // - This is the final file, in which the rate would soon be stale.
      // - The job's item counts are not known yet. A sample taken now would count 0 finished items,
      //   so the next one would make the items of all earlier runs appear to have just finished.
      recent: exitStatus === null && items > 0 ? this.sampleRecentProgress(figures) : null,
      ...(figures.campaign === undefined ? {} : { campaign: figures.campaign }),
      proofAgeSeconds: provedAt === 0 ? null : Math.max(0, Date.now() - provedAt) / 1000,
      exitStatus,
    });
    return replaceFile(this.path, Buffer.from(text)).then(
      () => null,
      (error: unknown) =>
        storeErrorWithAdvice('write the metrics to', this.path, error, 'check the --metrics path'),
    );
  }

  /** Takes a sample, and returns how many items finished since the oldest one, and in what time. */
  private sampleRecentProgress({ done, failed }: Figures): JobProgress['recent'] {
    const now = { ended: done + failed, atMs: performance.now() };
    this.samples = [...this.samples.filter(({ atMs }) => now.atMs - atMs <= RECENT_MS), now];
    const first = this.samples[0] ?? now;
    return { ended: Math.max(0, now.ended - first.ended), ms: now.atMs - first.atMs };
  }
}
