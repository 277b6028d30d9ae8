/**
 * Describes a job's outdated and lost results for `why`, `status` and the report. The information
 * comes from the job's plan, which compares the stored results with the current command and files.
 */
import { PlanReader, type JobPlan } from '../../../jobs/pipelines/job-plan.ts';
import { QUICK_PLAN_LIMITS } from '../../../jobs/pipelines/overview.ts';
import { verdictOfJob } from '../../../jobs/pipelines/verdict.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import {
  inStepOrder,
  messageLines,
  messagesOfPlan,
  reusesResults,
  type PlanMessage,
} from '../../../jobs/pipelines/plan-messages.ts';
import type { JobReader } from '../../../jobs/reader/open.ts';
import type { Why } from '../../../base/records/generated/why.ts';
import { ADOPTED } from '../../../base/records/items/item.ts';
import { compareNames } from '../../../base/strings/name-order.ts';
import { listFirstNames, plural, printable } from '../../../base/strings/words.ts';
import { findDenials } from '../../../jobs/reader/states/denied.ts';
import { readStoredLine } from '../../../jobs/reader/stored-line.ts';
import { fetchFinishedItems } from '../../../runner/ledger/finished-items.ts';
import { hasResult, isSelected } from '../../../runner/ledger/rules/selection.ts';
import { jobCause } from '../../../display/text/allocations.ts';
import { readsPipe } from './command-line.ts';
import { readAllRevisions } from '../../../runner/ledger/selection/revisions.ts';

/** The maximum length that the JSON schema of `why` allows. */
const CAUSE_CHARACTERS_MAX = 4096;

/** Excludes the messages that are only advisory, and mark no result as outdated. */
const problemsAmong = (messages: readonly PlanMessage[]): PlanMessage[] =>
  messages.filter(({ kind }) => kind !== 'doubt' && kind !== 'tool');

/**
 * Returns a `why` entry that names the current items that `--touch` marked as done because their
 * output already existed, or no entry if there are none.
 */
const readAdoptionCauses = async (job: JobReader): Promise<Why['causes']> => {
  if (!job.hasLedger()) return [];
  const revisions = await readAllRevisions(job.ports, job.view.epoch);
  if (revisions.every(({ declared }) => declared === undefined)) return [];
  const names = new Map<string, string>();
  const query = { mentioning: [ADOPTED], onDamage: (): void => undefined };
  for (const shard of (await job.ledger()).states)
    for await (const { ending, state } of fetchFinishedItems(job.directory, shard, query))
      if (
        ending.result.cause === ADOPTED &&
        state &&
        hasResult(state) &&
        isSelected(state, shard.selection)
      )
        names.set(ending.item, ending.result.name ?? ending.item);
  if (names.size === 0) return [];
  const shown = listFirstNames([...names.values()].toSorted(compareNames));
  const text =
    `--touch accepted existing output files for ${plural(names.size, 'item')} ` +
    `without running the command: ${shown}.`;
  return [jobCause('adopted-results', text)];
};

/**
 * Extra sentences for `why` to print about a finished job, in two cases:
 * - Its input list came from a pipe, so the list could not be checked for changes.
 * - It already has results for its current inputs, but must run once more before downstream steps
 *   can see them.
 */
const remarksOn = (plan: JobPlan): string[] => {
  const { directory, view } = plan.job;
  const line = readStoredLine(directory, view.epoch)?.line;
  return [
    ...(line !== undefined && readsPipe(line.text)
      ? ['The input list came from a pipe, so it could not be checked for changes.']
      : []),
    ...(plan.hasAllResults || reusesResults(plan)
      ? [
          'An earlier step or an input has changed, but the job already has the results for it. ' +
            'Later steps will not use them until you run the job again.',
        ]
      : []),
  ];
};

/**
 * Extends the causes that `why` reports with entries for outdated and lost results, and for items
 * that `--touch` adopted (marked as done because their output already existed).
 */
export const addPlanCauses = async (
  why: Why,
  job: JobReader,
  output: string | null,
): Promise<Why> => {
  if (!job.hasLedger()) return why;
  const plan = await new PlanReader().read(job, output);
  const { error, messages } = await verdictOfJob(plan);
  const problems = problemsAmong(messages).map(({ kind, text, remedies }) =>
    jobCause(
      kind === 'outdated' ? 'outdated-results' : 'lost-results',
      `${printable(text)}.`.slice(0, CAUSE_CHARACTERS_MAX),
      remedies
        .map((line) => `  ${printable(line)}`)
        .join('\n')
        .slice(0, CAUSE_CHARACTERS_MAX),
    ),
  );
  const adoptions = await readAdoptionCauses(job);
  if (error !== null) {
    const others = why.causes.filter(({ cause }) => cause !== 'finished');
    return { ...why, exitCode: 1, causes: [...others, ...problems, ...adoptions] };
  }
  const causes = why.causes.map((each) =>
    each.cause === 'finished' ? { ...each, text: [each.text, ...remarksOn(plan)].join(' ') } : each,
  );
  return { ...why, causes: [...causes, ...problems, ...adoptions] };
};

const textOf = (message: PlanMessage): string => `${message.kind}: ${messageLines(message)}`;

/**
 * Returns one message per problem in the plan. Each message ends with its remedies, one per
 * indented line.
 */
export const outdatedTexts = async (plan: JobPlan): Promise<string[]> =>
  problemsAmong(await messagesOfPlan(plan)).map(textOf);

/** Adds the problems in the job's plan to its status. A job that is not up to date is not `done`. */
export const statusWithVerdict = async (
  status: Status,
  job: JobReader,
  output: string | null,
): Promise<Status> => {
  const plan = await new PlanReader(QUICK_PLAN_LIMITS).read(job, output);
  const { error, messages } = await verdictOfJob(plan);
  const { notice: notChecked } = await findDenials(inStepOrder([plan]));
  const outdated = problemsAmong(messages).map(textOf);
  return {
    ...status,
    ...(error !== null && status.state === 'done' && { state: 'outdated', exitCode: 1 }),
    ...(outdated.length > 0 && { outdated }),
    ...(notChecked !== null && { notChecked }),
  };
};
