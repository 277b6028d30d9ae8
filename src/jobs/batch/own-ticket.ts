/**
 * Manages the ticket of the batch job that this process runs in. A ticket is the stored record that
 * authorizes one batch job to run; once it is revoked ("void"), the batch job must exit.
 */
import { type LeavingBatchJob, Replacement } from './leaving.ts';
import { reconcile, type Reconcilable } from './reconcile.ts';
import type { RecallPolicy } from './rules/queue-plan.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

export class OwnTicket {
  private readonly submission: Reconcilable;
  private readonly leaving: LeavingBatchJob;

  constructor(submission: Reconcilable, leaving: LeavingBatchJob) {
    this.submission = submission;
    this.leaving = leaving;
  }

  /**
   * Records that the batch job `id` has started, and resolves to true if it may run. Otherwise logs
   * the reason and resolves to false.
   */
  async begin(id: string): Promise<boolean> {
    const { submission } = this;
    const { ticket, log } = this.leaving;
    if (submission.isClosed) {
      log(
        'this batch job is not needed, because its flockstep job has ended or was stopped; exiting',
      );
      // Cancel any batch jobs that are still waiting. An earlier attempt to do so, when the job
      // finished or was stopped, may have failed because the batch system was unresponsive.
      await reconcile(submission);
      return false;
    }
    await submission.tickets.recordStart(ticket, id);
    if (this.isVoid) log('this batch job was replaced or is no longer needed; exiting');
    else if (await this.isPaused()) await this.leaveForPause();
    else return true;
    return false;
  }

  get isVoid(): boolean {
    return this.submission.tickets.isVoid(this.leaving.ticket);
  }

  /** The reason why this batch job must exit, or null if it may continue. */
  get whyUnwanted(): string | null {
    if (this.submission.isClosed)
      return 'the flockstep job has ended or was stopped, so this batch job is no longer needed';
    return this.isVoid
      ? 'flockstep has replaced this batch job or now needs fewer nodes; no action is needed'
      : null;
  }

  isPaused(): Promise<boolean> {
    return this.submission.isPaused().catch(onFailure(false));
  }

  /**
   * Revokes the ticket. `recallPolicy` says when to request the node again, or is null for never.
   * Does nothing if the ticket is already revoked, because whoever revoked it has made that
   * decision.
   */
  async revoke(recallPolicy: RecallPolicy | null): Promise<void> {
    if (!this.isVoid) await this.submission.tickets.revoke(this.leaving.ticket, recallPolicy);
  }

  /**
   * Marks the node as needing a replacement, so that the root master or `resume` requests one if
   * the allocation ends before this process can.
   */
  async markDueIfValid(): Promise<void> {
    if (unlessFailing(() => this.isVoid) === false)
      await this.submission.tickets.mark(this.leaving.ticket, 'due').catch(ignoreFailure);
  }

  /**
   * Releases the node because the job is paused. Normally, `resume` requests the node again later.
   *
   * However, a `resume` that runs just before the ticket is revoked still counts this batch job as
   * running, and submits no replacement. The pause is therefore checked again afterwards. If it has
   * ended, this batch job arranges its own replacement.
   */
  async leaveForPause(): Promise<void> {
    this.leaving.log(
      'releasing this node because the job is paused; run `flockstep resume` to continue',
    );
    await this.revoke('due');
    if (!(await this.isPaused())) await this.arrangeReplacement();
  }

  /**
   * Requeues this batch job or submits a successor. If the batch system requeues a batch job by its
   * exit status, resolves to that status, and otherwise to null.
   */
  arrangeReplacement(): Promise<number | null> {
    return new Replacement(this.submission, this.leaving).run();
  }
}
