/** What a running batch job does with its ticket, from its start to its end. */
import { type Leaving, Replacement } from './leaving.ts';
import { reconcile, type Reconcilable } from './reconcile.ts';
import type { Return } from './rules/queue-plan.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

export class OwnTicket {
  private readonly submission: Reconcilable;
  private readonly leaving: Leaving;

  constructor(submission: Reconcilable, leaving: Leaving) {
    this.submission = submission;
    this.leaving = leaving;
  }

  /** Resolves to true if the batch job may work. Otherwise it has said why not. */
  async begin(id: string): Promise<boolean> {
    const { submission } = this;
    const { ticket, say } = this.leaving;
    if (submission.isClosed) {
      say('the job has ended or was stopped: this allocation is not needed');
      // The batch system may not have answered when the others were to be cancelled.
      await reconcile(submission);
      return false;
    }
    if (ticket !== null) await submission.tickets.begin(ticket, id);
    if (this.isVoid) say('this batch job was replaced or is no longer needed; exiting');
    else if (await this.isPaused()) await this.leaveForPause();
    else return true;
    return false;
  }

  get isVoid(): boolean {
    const { ticket } = this.leaving;
    return ticket !== null && this.submission.tickets.isVoid(ticket);
  }

  get whyUnwanted(): string | null {
    if (this.submission.isClosed) return 'the submission was stopped';
    return this.isVoid ? 'this batch job is no longer wanted' : null;
  }

  /** Without a ticket, `resume` could not ask for the node again, so a pause does not count. */
  async isPaused(): Promise<boolean> {
    return (
      this.leaving.ticket !== null && (await this.submission.isPaused().catch(onFailure(false)))
    );
  }

  /** Whoever has made the ticket void before has also decided about its node. */
  async giveUp(returns: Return | null): Promise<void> {
    const { ticket } = this.leaving;
    if (ticket !== null && !this.isVoid) await this.submission.tickets.makeVoid(ticket, returns);
  }

  /** If the allocation ends before its replacement is arranged, root or a `resume` asks for the node. */
  async markDueIfValid(): Promise<void> {
    const { ticket } = this.leaving;
    if (ticket !== null && unlessFailing(() => this.isVoid) === false)
      await this.submission.tickets.mark(ticket, 'due').catch(ignoreFailure);
  }

  /** A `resume` may have counted this batch job just now, so its successor may be due at once. */
  async leaveForPause(): Promise<void> {
    this.leaving.say('the job is paused: this node is released until `flockstep resume`');
    await this.giveUp('due');
    if (!(await this.isPaused())) await this.arrangeReplacement();
  }

  arrangeReplacement(): Promise<number | null> {
    return new Replacement(this.submission, this.leaving).run();
  }
}
