/**
 * Keeps a step from running items on the outdated results of its earlier steps. An item that is
 * already done stays selected, so that the reading commands can still show it as outdated.
 */
import type { FlockstepError } from '../../base/errors/errors.ts';
import type { FoundInput, ScanEntry } from '../../base/ports/inputs.ts';
import { FOR_PEOPLE } from '../../base/ports/log.ts';
import { isInScope } from '../../runner/ledger/rules/scope.ts';
import type { PlanWarning } from '../../runner/plan/advice.ts';
import { findDenials } from '../reader/states/denied.ts';
import type { Problem } from '../reader/step-record.ts';
import { isJobActive, readActivity } from './activity.ts';
import { createOutdatedExplainer, type OutdatedExplainer } from './affected-items.ts';
import type { NamedItem } from './earlier-results.ts';
import { awaitUpstreamEnd, type ScanContext } from './following.ts';
import {
  PLAN_OPTIONS_OF_RUN,
  PlanReader,
  replacedIn,
  unreadableText,
  type JobPlan,
} from './job-plan.ts';
import { inStepOrder, reviewOfEarlierSteps } from './plan-messages.ts';
import { problem } from './problems.ts';
import { jobsOf, type EarlierJob } from './step.ts';

interface Review {
  readonly warnings: readonly PlanWarning[];
  /** Why the earlier steps are not up to date, or null. If it is set, it is one of `warnings`. */
  readonly failure: PlanWarning | null;
  /** Set if this user may not read a file of an earlier step of their own. */
  readonly denial: FlockstepError | null;
  /** Each tells whether an item reads outdated results of one earlier step. */
  readonly explainers: readonly OutdatedExplainer[];
  /** The state of the earlier steps when they were reviewed. Null if one of them was active. */
  readonly position: string | null;
}

const positionOf = async (jobs: readonly EarlierJob[]): Promise<string | null> => {
  const activities = await Promise.all(jobs.map(({ directory }) => readActivity(directory)));
  return activities.some(isJobActive) ? null : activities.map(({ position }) => position).join();
};

export class OutdatedInput {
  /** The items that do not run, because their input is outdated. */
  readonly withheld: NamedItem[] = [];
  /** Whether any item reads outdated results. With `--only`, only the named items count. */
  hasAffectedItems = false;
  private readonly context: ScanContext;
  private readonly withKey: (input: FoundInput) => Promise<FoundInput>;
  private readonly jobs: readonly EarlierJob[];
  private review: Review | undefined;

  constructor(context: ScanContext, withKey: OutdatedInput['withKey']) {
    this.context = context;
    this.withKey = withKey;
    this.jobs = jobsOf(context.step).filter(({ isNew }) => !isNew);
  }

  /**
   * Call this before reading results from jobs that may still be running. A running job may or may
   * not replace its outdated results, so the step then waits for its end.
   */
  async awaitCertainty(): Promise<void> {
    const { storage, log, share } = this.context;
    const { failure, position } = await this.currentReview();
    if (failure === null || position !== null || storage === null) return;
    await awaitUpstreamEnd(this.jobs, (text) => log.info(FOR_PEOPLE, text), share.signal);
    this.review = undefined;
  }

  /** Whether the entry may be selected. A dry run assumes that the earlier steps run first. */
  async admits(entry: ScanEntry): Promise<boolean> {
    const { forecasts, scope, job, isRerun } = this.context;
    if (entry.kind !== 'input' || forecasts !== undefined || this.jobs.length === 0) return true;
    const { input } = entry;
    const { explainers } = this.review ?? (await this.currentReview());
    if (!explainers.some((explain) => explain(input) !== undefined)) return true;
    if (!isInScope(scope, input)) return true;
    this.hasAffectedItems = true;
    if (!isRerun && job?.isDone?.(await this.withKey(input)) === true) return true;
    this.withheld.push({ name: input.name ?? input.id, parameters: input.parameters ?? [] });
    return false;
  }

  /** Call this after the scan. With `--only`, a failure counts only if it affects a named item. */
  async conclude(): Promise<{ warnings: PlanWarning[]; problems: Problem[] }> {
    const { scope, forecasts } = this.context;
    // The review that has affected items must also explain them, even if it no longer holds.
    const review = this.hasAffectedItems ? this.review : undefined;
    const { warnings, failure } = review ?? (await this.currentReview());
    const isRelevant = forecasts === undefined && (scope === undefined || this.hasAffectedItems);
    if (failure === null || !isRelevant) return { warnings: [...warnings], problems: [] };
    return {
      warnings: warnings.map((each) => (each === failure ? { ...each, isVerdict: true } : each)),
      problems: [problem('outdated', failure.text)],
    };
  }

  private async currentReview(): Promise<Review> {
    const { persist } = this.context;
    const position = await persist(() => positionOf(this.jobs));
    if (position === null || this.review?.position !== position)
      this.review = { ...(await persist(() => this.readReview())), position };
    if (this.review.denial !== null) throw this.review.denial;
    return this.review;
  }

  private async readReview(): Promise<Omit<Review, 'position'>> {
    const reader = new PlanReader({ ...PLAN_OPTIONS_OF_RUN, readsActiveJobs: true });
    try {
      const plans = new Map<EarlierJob, JobPlan>();
      for (const job of this.jobs) {
        const plan = await reader.readEarlier(job, this.context.earlierShell);
        if (plan !== null) plans.set(job, plan);
      }
      const hasOnly = this.context.scope !== undefined;
      const { warnings, failure } = await reviewOfEarlierSteps([...plans.values()], hasOnly);
      const explainers = failure === null ? [] : await this.explainersOf(plans);
      const { notice, error: denial } = await findDenials(inStepOrder([...plans.values()]));
      if (notice !== null) warnings.push({ text: notice });
      return { warnings, failure, denial, explainers };
    } catch (error) {
      return {
        warnings: [{ text: unreadableText(error) }],
        failure: null,
        denial: null,
        explainers: [],
      };
    }
  }

  private async explainersOf(
    plans: ReadonlyMap<EarlierJob, JobPlan>,
  ): Promise<OutdatedExplainer[]> {
    const { step } = this.context;
    const explainers: (OutdatedExplainer | null)[] = [];
    for (const [job, plan] of plans)
      explainers.push(
        createOutdatedExplainer(await replacedIn(plan), step, step.from.includes(job)),
      );
    return explainers.filter((each) => each !== null);
  }
}
