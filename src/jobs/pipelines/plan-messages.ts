/**
 * Builds the messages that read-only commands print about outdated, lost and edited results, from
 * the job's plan (the computed state of each item).
 */
import { printable } from '../../base/strings/words.ts';
import { collectDoubts } from '../../runner/changes/rules/doubts.ts';
import type { Suggestion } from '../../base/ports/advice.ts';
import { purposeText, warningsOfDoubts, type PlanWarning } from '../../runner/plan/advice.ts';
import type { PlanNotice } from '../../runner/plan/notices.ts';
import { mayHaveChanges, type ItemPlan } from '../../runner/plan/plan.ts';
import { hasReason } from '../../runner/plan/reasons.ts';
import { reviewPlan } from '../../runner/plan/verdict.ts';
import { locateJob } from '../reader/locate.ts';
import { isAnyMasterAlive, readLosses } from '../reader/states/job-facts.ts';
import { SuggestedCommands } from '../reader/states/suggested-commands.ts';
import { itemPlanIn, type JobPlan } from './job-plan.ts';
import { THIS_STEP } from './problems.ts';

export interface PlanMessage {
  /**
   * `doubt` warns about a path whose changes might go undetected, and `tool` about a changed
   * installed tool. Neither makes a result outdated.
   */
  readonly kind: 'outdated' | 'lost' | 'edited' | 'doubt' | 'tool' | 'not compared';
  readonly text: string;
  /** One line per remedy, such as "to keep it: flockstep run …". */
  readonly remedies: readonly string[];
  /** What the step that the message concerns would call it in its own run (`NoticeFields`). */
  readonly subject?: string;
  /** Whether the remedies concern an earlier step, so that the later ones must run afterwards. */
  readonly affectsLaterSteps?: true;
}

export interface PlanMessages {
  readonly messages: readonly PlanMessage[];
  /** Why the job is not up to date, or null. If there is a single cause, it is one of `messages`. */
  readonly failure: PlanMessage | null;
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

const kindOf = (state: ItemPlan['state']): PlanMessage['kind'] => {
  if (state === 'up-to-date') return 'tool';
  return state === 'lost' || state === 'edited' ? state : 'outdated';
};

/** The reasons why the next run would select other items than the last one did. */
const selectionChanges = (plan: JobPlan, isEarlier: boolean): string[] => {
  const subject = isEarlier ? 'that step' : 'the job';
  const texts = plan.otherLists.map(
    (list) =>
      `${list} has changed since the last run, ` +
      `so ${subject} may lack new items or still include removed ones`,
  );
  if (isEarlier && (plan.hasAllResults || reusesResults(plan)))
    texts.push(
      'the inputs have changed since the last run. Results for the new inputs exist from ' +
        `an earlier run, but will not be current until you run ${subject} again`,
    );
  return texts;
};

/**
 * Returns the messages about one job's own results. `isEarlier` means that the job is upstream of
 * the one that the user asked about. Changes that it inherits from further upstream are then left
 * out, because they are reported for the step where they arose. With `skipsWaiting`, the old result
 * of an edited input is a failure too, because the caller does not wait for the new one.
 */
const ownMessages = async (
  plan: JobPlan,
  isEarlier: boolean,
  skipsWaiting = false,
): Promise<PlanMessages> => {
  const { job, facts, name, unlisted } = plan;
  const changes = selectionChanges(plan, isEarlier);
  if (!mayHaveChanges(facts) && changes.length === 0) return { messages: [], failure: null };
  const commands = new SuggestedCommands(job, isEarlier ? name : null);
  const { notices, verdict } = await reviewPlan(job.ports, facts, {
    mayNameItems: commands.supportsItemOptions,
    unlisted,
    unseen: plan.isComplete ? 'new-inputs' : 'changed-inputs',
  });
  const isRunning = notices.length > 0 && (await isAnyMasterAlive(job));
  const remediesOf = ({ count, advice }: PlanNotice): string[] =>
    // An inherited change has no advice of its own, but the later steps cannot run before this one.
    isEarlier && advice.length === 0
      ? [`to update that step: ${commands.commandFor(updateOf(name))}`]
      : advice.map((each) => `${purposeText(each, count)}: ${commands.commandFor(each)}`);
  const messageOf = (notice: PlanNotice): PlanMessage => ({
    kind: kindOf(notice.state),
    text: notice.text,
    subject: notice.subject,
    remedies: isRunning ? [] : remediesOf(notice),
  });
  const shown = notices
    .filter(({ reasons }) => !(isEarlier && hasReason(reasons, 'earlier-step')))
    .filter(({ state }) => !(isRunning && state === 'waiting'));
  const byNotice = new Map(shown.map((notice) => [notice, messageOf(notice)]));
  const update = commands.commandFor({ purpose: 'rerun', options: [] });
  const ofSelection = changes.map((text): PlanMessage => ({
    kind: 'outdated',
    text,
    remedies: [`to update ${isEarlier ? 'that step' : 'the job'}: ${update}`],
  }));
  const cause = verdict ?? shown.find(({ state }) => skipsWaiting && state === 'waiting');
  return {
    messages: [...byNotice.values(), ...ofSelection],
    failure: cause ? (byNotice.get(cause) ?? messageOf(cause)) : (ofSelection[0] ?? null),
  };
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

const doubtMessages = ({ job, name, facts }: JobPlan, prefix = ''): PlanMessage[] =>
  warningsOfDoubts(collectDoubts(facts.states, facts.verdicts)).map(
    ({ text, suggestions = [] }) => ({
      kind: 'doubt',
      subject: text,
      text: prefix + text,
      remedies: suggestions.map(
        (each) => `${each.label}: ${new SuggestedCommands(job, name).commandFor(each)}`,
      ),
    }),
  );

/** Returns the plans in dependency order, without duplicates. */
export const inStepOrder = (plans: readonly JobPlan[]): JobPlan[] => [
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
  skipsWaiting = false,
): Promise<PlanMessages> => {
  let own = await ownMessages(plan, true, skipsWaiting);
  if (own.messages.length > 0)
    own = await ownMessages(await withStoredLosses(plan), true, skipsWaiting);
  const step = `the earlier step '${plan.name}'`;
  const inStep = ({ kind, text, remedies, subject = text }: PlanMessage): PlanMessage => ({
    kind: kind === 'tool' ? kind : 'outdated',
    subject,
    text: `in ${step}, ${text}`,
    ...(kind === 'tool'
      ? { remedies }
      : { remedies: [...remedies, ...laterStepLines(plan, steps)], affectsLaterSteps: true }),
  });
  const worded = new Map(own.messages.map((message) => [message, inStep(message)]));
  return {
    messages: [
      ...worded.values(),
      ...plan.unreadable.map((text) => messageWithoutRemedy('outdated', text)),
      ...doubtMessages(plan, `in ${step}, `),
    ],
    failure: own.failure && (worded.get(own.failure) ?? inStep(own.failure)),
  };
};

/** Returns the messages about a job and its earlier steps. The failure is that of the first step. */
export const reviewOfPlan = async (plan: JobPlan): Promise<PlanMessages> => {
  const steps = inStepOrder([plan]);
  const earlier = await Promise.all(
    steps.slice(0, -1).map((step) => messagesOfEarlier(step, steps)),
  );
  const own = await ownMessages(plan, false);
  return {
    messages: [
      ...earlier.flatMap(({ messages }) => messages),
      ...plan.unreadable.map((text) => messageWithoutRemedy('outdated', text)),
      ...own.messages,
      ...doubtMessages(plan),
      ...(steps.every(({ isComplete }) => isComplete) ? [] : [INPUTS_NOT_COMPARED]),
    ],
    failure: [...earlier, own].find(({ failure }) => failure !== null)?.failure ?? null,
  };
};

export const messagesOfPlan = async (plan: JobPlan): Promise<readonly PlanMessage[]> =>
  (await reviewOfPlan(plan)).messages;

/** The commands that update each step, in order, that has unread changes of its input. */
export const linesToUpdateSteps = (last: JobPlan): string[] =>
  inStepOrder([last])
    .filter(({ earlier, facts }) => earlier.length > 0 && facts.inputs.size > 0)
    .map(({ job, name }) => {
      const command = new SuggestedCommands(job, name).commandFor(updateOf(name));
      return `to update ${name}: ${command}`;
    });

const warningOf = (message: PlanMessage, { job }: JobPlan): PlanWarning => {
  const { text, remedies, subject = text, affectsLaterSteps } = message;
  return {
    text: printable(text),
    remedies,
    ...(affectsLaterSteps && { suggestions: [updateOf(THIS_STEP)] }),
    subject,
    earlierStep: job.directory.root,
  };
};

/**
 * Returns the warnings that a step prints about its upstream jobs. `failure` is the one among them
 * that says why those jobs are not up to date, or null.
 */
export const reviewOfEarlierSteps = async (
  plans: readonly JobPlan[],
  hasOnly: boolean,
): Promise<{ warnings: PlanWarning[]; failure: PlanWarning | null }> => {
  const warnings: PlanWarning[] = [];
  let failure: PlanWarning | null = null;
  const steps = inStepOrder(plans);
  for (const plan of steps) {
    const found = await messagesOfEarlier(plan, steps, hasOnly);
    const cause: PlanMessage | null = failure === null ? found.failure : null;
    for (const message of found.messages)
      if (message !== cause) warnings.push(warningOf(message, plan));
    if (cause === null) continue;
    failure = warningOf(cause, plan);
    warnings.push(failure);
  }
  return { warnings, failure };
};
