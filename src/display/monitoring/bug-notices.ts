/**
 * Sends the `bug` event for `--notify-bugs`. Only one notification command runs at a time, and bugs
 * found in the meantime are combined into the next notification. A burst of bugs therefore neither
 * starts many commands nor delays the end of the run.
 */
import type { MasterMessage } from '../../base/records/generated/master-message.ts';
import { campaignLines, findingsHint, newBugsText } from '../text/campaign.ts';
import type { JobNotification } from './notify.ts';
import { SerialQueue } from '../../base/async/queues.ts';

/** A master's report of `count` new bugs, with the job's statistics at that time. */
type FoundBugs = Omit<Extract<MasterMessage, { kind: 'bug' }>, 'schema' | 'kind'>;

const noticeOf = (
  { count, done, failed, left, campaign }: FoundBugs,
  output: string,
): JobNotification => {
  const { id = '', title = '' } = campaign.newestBug ?? {};
  const message = [
    `flockstep: ${newBugsText({ count, id, title })}`,
    ...campaignLines(campaign).map((line) => `  ${line}`),
    ...findingsHint(campaign, [output]),
  ].join('\n');
  return { event: 'bug', message, counts: { done, failed, left }, exitStatus: null, campaign };
};

export class BugNotices {
  private readonly send: (notice: JobNotification) => Promise<void>;
  /** The output directory, for the command that the message suggests. */
  private readonly output: string;
  /** The bugs for the next notification; null if there are none. */
  private waiting: FoundBugs | null = null;
  private readonly sending = new SerialQueue();

  constructor(send: (notice: JobNotification) => Promise<void>, output: string) {
    this.send = send;
    this.output = output;
  }

  add(found: FoundBugs): void {
    this.waiting = { ...found, count: found.count + (this.waiting?.count ?? 0) };
    void this.sending.run(async () => {
      const { waiting } = this;
      this.waiting = null;
      if (waiting !== null) await this.send(noticeOf(waiting, this.output));
    });
  }

  /** Resolves when all bugs so far have been sent. */
  settled(): Promise<void> {
    return this.sending.idle();
  }
}
