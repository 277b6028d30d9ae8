/**
 * A joiner's side of probation, the trial lock proof with root that precedes admission. Root starts
 * each probation by creating an invitation file. The joiner responds to these invitations until it
 * is admitted to a view.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { Invitation } from '../members/invitation.ts';
import { cleanupStep } from '../members/membership.ts';
import type { CandidateProbation } from '../members/roster-reader.ts';
import { runProbation, type ProbationSide } from './probation.ts';
import { CANDIDATE } from './rules/probation.ts';

type Context = Pick<ProbationSide, 'options' | 'ports' | 'observation' | 'lock' | 'own'>;

/** The join timeout is paused during probations, but resumes after this many inconclusive ones. */
const TIMEOUT_PAUSES_MAX = 3;

interface Running {
  readonly id: string;
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}

export class Probationer implements CandidateProbation {
  /** True while root is running a probation for any joiner, which pauses the join timeout. */
  isAwaited = false;
  /** Why the last probation was inconclusive, or null. */
  trouble: string | null = null;
  private readonly context: Context;
  private readonly startedIds = new Set<string>();
  private running: Running | null = null;
  private refusal: string | null = null;

  constructor(context: Context) {
    this.context = context;
  }

  /**
   * This master's client identity, or '' if its local file system probes failed. Root admits a
   * joiner without probation if its client has already been verified, so a joiner whose probes
   * failed must not report its client.
   */
  get client(): string {
    const { identity, localError } = this.context.observation;
    return localError === '' ? (identity?.client ?? '') : '';
  }

  /**
   * Starts a probation for a new invitation. Cancels the running one if root has withdrawn or
   * replaced its invitation. Throws once a probation has rejected this joiner.
   */
  follow(view: View | null, invitations: readonly Invitation[]): void {
    if (this.refusal !== null) throw new FlockstepError('E_NOT_QUALIFIED', this.refusal);
    const viewInvitations = invitations.filter((each) => each.view === view?.view);
    const ownInvitations = viewInvitations.filter(
      ({ candidate }) => candidate === this.context.ports.incarnation,
    );
    this.isAwaited = viewInvitations.length > 0 && this.startedIds.size <= TIMEOUT_PAUSES_MAX;
    const next = ownInvitations.find(({ id }) => !this.startedIds.has(id));
    const { running } = this;
    if (running === null) {
      if (view !== null && next !== undefined) this.start(view, next);
    } else if (next !== undefined || !ownInvitations.some(({ id }) => id === running.id))
      running.stop.abort();
  }

  private start(view: View, invitation: Invitation): void {
    const stop = new AbortController();
    const { signal } = stop;
    const side = { ...this.context, rank: CANDIDATE, view, invitation, signal } as const;
    const ended = runProbation(side).then((decision) => {
      if (decision.kind === 'refused') this.refusal = decision.text;
      this.trouble = decision.kind === 'undecided' ? decision.why : null;
      this.running = null;
    });
    this.startedIds.add(invitation.id);
    this.running = { id: invitation.id, stop, ended };
  }

  /**
   * Stops any probation in progress, so that it cannot overwrite the messages that this master
   * publishes in its new view.
   */
  async close(): Promise<void> {
    const { running } = this;
    if (running === null) return;
    running.stop.abort();
    await cleanupStep(this.context.ports, 'cancelling its lock test', () => running.ended);
  }
}
