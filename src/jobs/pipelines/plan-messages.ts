/**
 * Builds the messages that read-only commands print about outdated, lost and edited results, from
 * the job's plan (the computed state of each item). These messages never affect the exit status.
 */
import { printable } from '../../base/strings/words.ts';
import { collectDoubts } from '../../runner/changes/rules/doubts.ts';
import type { Doubts } from '../../runner/changes/rules/rerun-decision.ts';
import {
  purposeText,
  warningsOfDoubts,
  type PlanWarning,
  type Suggestion,
} from '../../runner/plan/advice.ts';
import { buildPlanNotices } from '../../runner/plan/notices.ts';
import { mayHaveChanges } from '../../runner/plan/plan.ts';
import { hasReason } from '../../runner/plan/reasons.ts';
import { locateJob } from '../reader/locate.ts';
import { isAnyMasterAlive, readLosses } from '../reader/states/job-facts.ts';
import { SuggestedCommands } from '../reader/states/suggested-commands.ts';
import type { NamedJob } from './earlier-states.ts';
import { createReaderForRun, itemPlanIn, unreadableText, type JobPlan } from './job-plan.ts';
import { THIS_STEP } from './problems.ts';

export interface PlanMessage {
  /**
   * `doubt` warns about a path whose changes might go undetected. It does not make any result
   * outdated.
   */
  readonly kind: 'outdated' | 'lost' | 'edited' | 'doubt' | 'not compared';
  readonly text: string;
  /** One line per remedy, such as "to keep it: flockstep run …". */
  readonly remedies: readonly string[];
  /** What the step that the message concerns would call it in its own run (`NoticeFields`). */
  readonly subject?: string;
  /** Whether the remedies concern an earlier step, so that the later ones must run afterwards. */
  readonly affectsLaterSteps?: true;
}

const messageWithoutRemedy = (kind: PlanMessage['kind'], text: string): PlanMessage => ({
  kind,
  text,
  remedies: [],
});

const INPUTS_NOT_COMPARED = messageWithoutRemedy(
  'not compared',
  'some large input files have new timestamps, so results may be outdated; ' +
    'run `flockstep why` to check their contents',
);

export const messageLines = ({ text, remedies }: PlanMessage): string =>
  [text, ...remedies].map(printable).join('\n  ');

/**
 * Whether some input has reverted to an older version whose stored result is still up to date, so
 * that the next run will reuse that result.
 */
export const reusesResults = (plan: JobPlan): boolean =>
  [...plan.facts.inputs].some(
    ([item, { returnsTo }]) =>
      returnsTo !== undefined && itemPlanIn(plan, item)?.state === 'up-to-date',
  );

/**
 * Returns the messages about one job's own results. `isEarlier` means that the job is upstream of
 * the one that the user asked about. Changes that it inherits from further upstream are then left
 * out, because they are reported for the step where they arose.
 */
const ownMessages = async (plan: JobPlan, isEarlier: boolean): Promise<PlanMessage[]> => {
  const { job, facts, name, otherLists, unlisted } = plan;
  const needsNewSelection = isEarlier && (plan.hasAllResults || reusesResults(plan));
  if (!mayHaveChanges(facts) && otherLists.length === 0 && !needsNewSelection) return [];
  const commands = new SuggestedCommands(job, isEarlier ? name : null);
  const notices = await buildPlanNotices(job.ports, facts, {
    mayNameItems: commands.supportsItemOptions,
    unlisted,
    unseen: plan.isComplete ? 'new-inputs' : 'changed-inputs',
  });
  const isRunning = notices.length > 0 && (await isAnyMasterAlive(job));
  const subject = isEarlier ? 'that step' : 'the job';
  const outdatedMessage = (text: string): PlanMessage => ({
    kind: 'outdated',
    text,
    remedies: [`to update ${subject}: ${commands.commandFor({ purpose: 'rerun', options: [] })}`],
  });
  return [
    ...notices
      .filter(({ reasons }) => !(isEarlier && hasReason(reasons, 'earlier-step')))
      .filter(({ state }) => !(isRunning && state === 'waiting'))
      .map(({ state, count, text, subject: items, advice }): PlanMessage => ({
        kind: state === 'lost' || state === 'edited' ? state : 'outdated',
        text,
        subject: items,
        remedies: isRunning
          ? []
          : advice.map((each) => `${purposeText(each, count)}: ${commands.commandFor(each)}`),
      })),
    ...otherLists.map((list) =>
      outdatedMessage(
        `${list} has changed since the last run, ` +
          `so ${subject} may lack new items or still include removed ones`,
      ),
    ),
    ...(needsNewSelection
      ? [
          outdatedMessage(
            'the inputs have changed since the last run. Results for the new inputs exist from ' +
              `an earlier run, but will not be current until you run ${subject} again`,
          ),
        ]
      : []),
  ];
};

/**
 * Adds the upstream job's lost results to its plan, which normally omits them. They affect the
 * advice, because `--touch` cannot keep a result whose stored files are lost.
 */
const withStoredLosses = async (plan: JobPlan): Promise<JobPlan> => {
  const { job, facts } = plan;
  return {
    ...plan,
    facts: { ...facts, losses: await readLosses(job, locateJob(job.directory.root).output) },
  };
};

const doubtMessages = ({ job, name }: JobPlan, doubts: Doubts, prefix = ''): PlanMessage[] =>
  warningsOfDoubts(doubts).map(({ text, suggestions = [] }) => ({
    kind: 'doubt',
    subject: text,
    text: prefix + text,
    remedies: suggestions.map(
      (each) => `${each.label}: ${new SuggestedCommands(job, name).commandFor(each)}`,
    ),
  }));

/** Returns the plans in dependency order, without duplicates. */
const inStepOrder = (plans: readonly JobPlan[]): JobPlan[] => [
  ...new Set(plans.flatMap((plan) => [...inStepOrder(plan.earlier), plan])),
];

const updateOf = (name: string): Suggestion => ({
  purpose: 'rerun',
  label: `then, to update ${name}`,
  options: ['--rerun', 'changed'],
});

/** The commands for those of `steps` that come after `plan`. */
const laterStepLines = (plan: JobPlan, steps: readonly JobPlan[]): string[] =>
  steps
    .filter(({ earlier }) => inStepOrder(earlier).includes(plan))
    .map(({ job, name }) => {
      const update = updateOf(name);
      return `${update.label}: ${new SuggestedCommands(job, name).commandFor(update)}`;
    });

/** `steps` are the plans of the whole pipeline, in order. */
const messagesOfEarlier = async (
  plan: JobPlan,
  steps: readonly JobPlan[],
): Promise<PlanMessage[]> => {
  const { name, facts } = plan;
  const hasMessages = (await ownMessages(plan, true)).length > 0;
  const messages = hasMessages ? await ownMessages(await withStoredLosses(plan), true) : [];
  const { doubted, gone } = collectDoubts(facts.states, facts.verdicts);
  const step = `the earlier step '${name}'`;
  return [
    ...messages.map(({ text, remedies, subject = text }): PlanMessage => ({
      kind: 'outdated',
      subject,
      text: `in ${step}, ${text}`,
      remedies: [...remedies, ...laterStepLines(plan, steps)],
      affectsLaterSteps: true,
    })),
    ...plan.unreadable.map((text) => messageWithoutRemedy('outdated', text)),
    ...doubtMessages(plan, { doubted, unlisted: [], gone: [] }, `in ${step}, `),
    ...doubtMessages(plan, { doubted: [], unlisted: [], gone }, `in ${step}, flockstep `),
  ];
};

const messagesOfSteps = async (last: JobPlan): Promise<PlanMessage[]> => {
  const steps = inStepOrder([last]);
  return (
    await Promise.all(steps.slice(0, -1).map((plan) => messagesOfEarlier(plan, steps)))
  ).flat();
};

export const messagesOfPlan = async (plan: JobPlan): Promise<PlanMessage[]> => [
  ...(await messagesOfSteps(plan)),
  ...plan.unreadable.map((text) => messageWithoutRemedy('outdated', text)),
  ...(await ownMessages(plan, false)),
  ...doubtMessages(plan, collectDoubts(plan.facts.states, plan.facts.verdicts)),
  ...(inStepOrder([plan]).every(({ isComplete }) => isComplete) ? [] : [INPUTS_NOT_COMPARED]),
];

/**
 * Returns the warnings that a step prints about these upstream jobs, such as that their results are
 * outdated.
 */
export const warningsOfEarlierSteps = async (jobs: readonly NamedJob[]): Promise<PlanWarning[]> => {
  const reader = createReaderForRun();
  try {
    const plans: (JobPlan | null)[] = [];
    for (const job of jobs) plans.push(await reader.readEarlier(job));
    const warnings: PlanWarning[] = [];
    const steps = inStepOrder(plans.filter((each) => each !== null));
    for (const plan of steps)
      for (const message of await messagesOfEarlier(plan, steps)) {
        const { text, remedies, subject = text, affectsLaterSteps } = message;
        warnings.push({
          text: printable(text),
          remedies,
          ...(affectsLaterSteps && { suggestions: [updateOf(THIS_STEP)] }),
          subject,
          earlierStep: plan.job.directory.root,
        });
      }
    return warnings;
  } catch (error) {
    return [{ text: unreadableText(error) }];
  }
};
