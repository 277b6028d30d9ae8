/**
 * Decides whether a job is up to date. Runs, later steps and the reading commands all take their
 * exit status from this verdict.
 */
import type { ReadPorts } from '../../base/async/record-reader.ts';
import type { Advice } from '../../base/ports/advice.ts';
import {
  adviceFor,
  noticesOf,
  surveyPlan,
  type NoticeOptions,
  type PlanNotice,
  type PlanSurvey,
} from './notices.ts';
import type { ItemPlan, PlanFacts } from './plan.ts';

/** Whether a result in this state fails the job. A result that `gc` has freed does not. */
export const isStale = ({ state }: Pick<ItemPlan, 'state'>): boolean =>
  state === 'outdated' || state === 'edited' || state === 'lost';

export interface PlanReview {
  readonly notices: readonly PlanNotice[];
  /**
   * A notice for all stale results together, or null if there are none. It names the first cause,
   * and its advice settles them all. If one of `notices` says as much, it is that object. With
   * `--only`, only the named items count.
   */
  readonly verdict: PlanNotice | null;
}

/** Advice for a run with `--only`, whose names already select the right items. */
const withOwnNames = ({ first: _, ...advice }: Advice): Advice => ({
  ...advice,
  options: advice.purpose === 'keep' ? ['--touch'] : ['--rerun', 'changed'],
  keepsOnly: true,
});

const verdictOf = (
  survey: PlanSurvey,
  notices: readonly PlanNotice[],
  options: NoticeOptions,
): PlanNotice | null => {
  const { scope } = options;
  const stale = survey.items.filter(
    ({ plan, identity }) => isStale(plan) && scope?.identities.has(identity ?? '') !== false,
  );
  const sameNotice = notices.find((notice) => isStale(notice) && notice.count === stale.length);
  if (scope === undefined && sameNotice !== undefined) return sameNotice;
  const [first] = noticesOf({ ...survey, items: stale }, options);
  if (first === undefined) return null;
  const others = stale.length - first.count;
  const advice = adviceFor(stale, survey, options);
  return {
    ...first,
    count: stale.length,
    text: others === 0 ? first.text : `${first.text}; ${others} more for other reasons`,
    advice: scope === undefined ? advice : advice.map(withOwnNames),
  };
};

export const reviewPlan = async (
  ports: ReadPorts,
  facts: PlanFacts,
  options: NoticeOptions,
): Promise<PlanReview> => {
  const survey = await surveyPlan(ports, facts, options);
  const notices = noticesOf(survey, options);
  return { notices, verdict: verdictOf(survey, notices, options) };
};
