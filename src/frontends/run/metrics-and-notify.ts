/**
 * Drives `--metrics` and `--notify` from the messages of this process's masters and from the final
 * report.
 */
import type { Report } from '../../jobs/reader/report-record.ts';
import type { MasterMessage } from '../../base/records/generated/master-message.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { BugNotices } from '../../display/monitoring/bug-notices.ts';
import {
  MetricsFile,
  mergeFigures,
  type FinalCounts,
} from '../../display/monitoring/metrics-file.ts';
import type { Figures } from '../../display/text/metrics.ts';
import { endEvent, Notifier, type Event } from '../../display/monitoring/notify.ts';
import { failureWarning, recordWriteFailure } from '../terminal/output.ts';
import type { Settings } from '../../library/options/settings.ts';

/** Whether the masters need to publish their statistics. */
export const wantsMetricsOrNotify = ({ metrics, notify }: FlagValues): boolean =>
  metrics !== undefined || notify !== undefined;

export type MayNotify = (event: Event) => Promise<boolean>;

export class MetricsAndNotify {
  private readonly metrics: MetricsFile | null;
  private readonly notifier: Notifier | null;
  private readonly bugs: BugNotices | null;
  private readonly mayNotify: MayNotify | undefined;
  /** The latest statistics from each master, by rank. */
  private readonly figuresByRank = new Map<number, Figures>();
  private isTimeUp = false;

  constructor(
    { metrics, notify, 'notify-bugs': notifiesBugs }: FlagValues,
    settings: Settings,
    print: (line: string) => void,
    mayNotify?: MayNotify,
  ) {
    this.mayNotify = mayNotify;
    this.metrics =
      metrics === undefined
        ? null
        : new MetricsFile(metrics, settings, (failure) => {
            if (!settings.quiet) print(failureWarning(failure));
          });
    const notifier = notify === undefined ? null : new Notifier(notify, settings, print);
    this.notifier = notifier;
    // Bug notifications are opt-in, because a --notify command may assume that any event means the
    // run has ended.
    this.bugs =
      notifier !== null && notifiesBugs === true
        ? new BugNotices((notice) => notifier.send(notice), settings.outputAsTyped)
        : null;
  }

  onMessage(message: MasterMessage, rank = 0): void {
    if (message.kind === 'figures') {
      this.figuresByRank.set(rank, message);
      this.metrics?.update(rank, message);
    } else if (message.kind === 'bug') this.bugs?.add(message);
    else if (message.kind === 'time-up') this.isTimeUp = true;
    else if (message.kind === 'alone') {
      const { done, failed, pending, running, campaign } = mergeFigures([
        ...this.figuresByRank.values(),
      ]);
      this.notifier?.notify({
        event: 'alone',
        message:
          `flockstep: the masters on all other hosts were lost (${message.lost}); ` +
          'the job continues on one host',
        counts: { done, failed, left: pending + running },
        exitStatus: null,
        campaign,
      });
    }
  }

  onMasterEnd(rank: number): void {
    this.metrics?.hasEnded(rank);
  }

  /**
   * Writes the final metrics. A failure here affects the exit status. Earlier write failures do
   * not, because each write replaces the whole file.
   */
  async endMetrics(exitCode: number, counts: FinalCounts | null): Promise<void> {
    const failure = (await this.metrics?.end(exitCode, counts)) ?? null;
    if (failure !== null) recordWriteFailure(failure);
  }

  /**
   * Sends the notification for the end of the run. `message` is its text, or null if another master
   * sends it.
   */
  async end(report: Report, message: string | null): Promise<void> {
    const event = endEvent(report, this.isTimeUp);
    // Send pending bug notifications first, so that the end of the run is the last message. This
    // matters for a --notify command that overwrites a status file, for example.
    await this.bugs?.settled();
    if (message !== null && this.notifier !== null && (await this.mayNotify?.(event)) !== false)
      this.notifier.notify({
        event,
        message: message.trimEnd(),
        counts: { done: report.published, failed: report.failed, left: report.remaining },
        exitStatus: report.exitCode,
        campaign: report.campaign,
      });
    await this.notifier?.settled();
  }
}
