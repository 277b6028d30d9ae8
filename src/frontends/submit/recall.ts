/**
 * Brings back nodes that were given back, when work has come back: from `--feedback`, `--watch`, `add`
 * or a lost master, and those whose masters could not arrange their replacement.
 * Only root does this, and only for a backlog that lasts.
 */
import { reconcile } from '../../jobs/batch/reconcile.ts';
import type { StoredSubmission } from '../../jobs/batch/submission.ts';
import { recallGivenBack } from '../../jobs/batch/version-1.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { handledElsewhere, ignoreFailure } from '../../base/errors/expected-failures.ts';
import { hasBacklog, type ProgressEvent } from '../run/idle.ts';

/** After a recall, or a refusal, the next one waits this many times as long as the first. */
const LATER_FACTOR = 4;

export interface RecallOptions {
  /** How long items must have been pending. */
  readonly backlogMs: number;
  /** The number of workers on one node. */
  readonly workers: number;
  readonly say: (text: string) => void;
}

export class Recall {
  private readonly submission: StoredSubmission;
  private readonly options: RecallOptions;
  private dueMs: number | null = null;
  private running: Promise<void> | null = null;

  constructor(submission: StoredSubmission, options: RecallOptions) {
    this.submission = submission;
    this.options = options;
  }

  onProgress(progress: ProgressEvent, nowMs: number): void {
    const { pending, leased } = progress;
    const { backlogMs, say } = this.options;
    // Without leases the job is paused or stopping, and more nodes would not help.
    this.dueMs = leased > 0 && hasBacklog(progress) ? (this.dueMs ?? nowMs + backlogMs) : null;
    if (this.dueMs === null || nowMs < this.dueMs || this.running !== null) return;
    this.dueMs = nowMs + LATER_FACTOR * backlogMs;
    this.running = this.recall(pending)
      .catch((error: unknown) => {
        ignoreFailure(error);
        say(`warning: no node could be added: ${messageOf(error)}`);
      })
      .then(() => void (this.running = null));
    this.running.catch(handledElsewhere);
  }

  /** Rejects if a recall has met a programming error, after which there are no more. */
  async settled(): Promise<void> {
    await this.running;
  }

  private async recall(pending: number): Promise<void> {
    const { submission, options } = this;
    const recalls = Math.ceil(pending / options.workers);
    const say = (id: string): void => options.say(`there is new work: submitted batch job ${id}`);
    const wanted = await submission.wanted();
    if (wanted === null) return (await recallGivenBack(submission, recalls)).forEach(say);
    const { open, slots } = await submission.tickets.read();
    if (slots >= wanted.nodes && open.every(({ returns }) => returns === null)) return;
    const { submitted, trouble } = await reconcile(submission, { recalls });
    submitted.forEach(say);
    if (trouble !== null) throw trouble;
  }
}
