/**
 * Feeds `--metrics` and `--notify` with the messages of this process's masters and with the end of
 * the job.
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
import { failureWarning, noteWriteFailure } from '../terminal/output.ts';
import type { Settings } from '../../library/options/settings.ts';

/** Whether the masters must report their figures. */
export const wantsMetricsOrNotify = ({ metrics, notify }: FlagValues): boolean =>
  metrics !== undefined || notify !== undefined;

export type MayNotify = (event: Event) => Promise<boolean>;

export class MetricsAndNotify {
  private readonly metrics: MetricsFile | null;
  private readonly notifier: Notifier | null;
  private readonly bugs: BugNotices | null;
  private readonly mayNotify: MayNotify | undefined;
  private readonly known = new Map<number, Figures>();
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
    // Only on request, because a command may take any event for the end of the run.
    this.bugs =
      notifier !== null && notifiesBugs === true
        ? new BugNotices((notice) => notifier.send(notice), settings.outputAsTyped)
        : null;
  }

  onMessage(message: MasterMessage, master = 0): void {
    if (message.kind === 'figures') {
      this.known.set(master, message);
      this.metrics?.update(master, message);
    } else if (message.kind === 'bug') this.bugs?.add(message);
    else if (message.kind === 'time-up') this.isTimeUp = true;
    else if (message.kind === 'alone') {
      const { done, failed, pending, running, campaign } = mergeFigures([...this.known.values()]);
      this.notifier?.notify({
        event: 'alone',
        message: `flockstep: the masters of all other hosts were lost: ${message.lost}; the job continues without them`,
        counts: { done, failed, left: pending + running },
        exitStatus: null,
        campaign,
      });
    }
  }

  onMasterEnd(master: number): void {
    this.metrics?.hasEnded(master);
  }

  /** An earlier failure does not count if this write succeeds: each one replaces the whole file. */
  async endMetrics(exitCode: number, counts: FinalCounts | null): Promise<void> {
    const failure = (await this.metrics?.end(exitCode, counts)) ?? null;
    if (failure !== null) noteWriteFailure(failure);
  }

  /** `message` is the text of the notification, or null if another master sends it. */
  async end(report: Report, message: string | null): Promise<void> {
    const event = endEvent(report, this.isTimeUp);
    // The end comes last, for a command that keeps only the latest message.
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
