/**
 * Decides whether what `results` has written is up to date and complete. Data for programs fails if
 * it is not, whereas the table for people only gets warnings.
 */
import { FlockstepError } from '../../../base/errors/errors.ts';
import { listFirstNames, plural, shellWords } from '../../../base/strings/words.ts';
import type { OpenedResults } from '../../../jobs/batch/queued-job.ts';
import { hasUnlistedInputs, whyItemsAreMissing } from '../../../jobs/export/leftovers.ts';
import { itemPlanIn } from '../../../jobs/pipelines/job-plan.ts';
import { readNextCommands } from '../../../jobs/pipelines/next-commands.ts';
import {
  inStepOrder,
  messageLines,
  messagesOfPlan,
  type PlanMessage,
} from '../../../jobs/pipelines/plan-messages.ts';
import { findDenials } from '../../../jobs/reader/states/denied.ts';
import { upstreamProblemsOf, verdictOfJob } from '../../../jobs/pipelines/verdict.ts';
import type { JobReader } from '../../../jobs/reader/open.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import type { ResultListing } from '../../../jobs/reader/results/listing.ts';
import { isAnyMasterAlive } from '../../../jobs/reader/states/job-facts.ts';
import { SuggestedCommands } from '../../../jobs/reader/states/suggested-commands.ts';
import type { PlannedListing } from '../../../library/api/planned-listing.ts';
import { NO_MASTER_STARTED } from '../../../library/api/steering/queued.ts';
import { flagNamesOf, textsOf } from '../../../library/options/job-spec.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { otherItemsOf } from '../../../library/options/settings.ts';
import { countsOf } from '../../../runner/ledger/rules/counts.ts';
import { countedResults } from '../../../runner/plan/notices.ts';
import { isStale } from '../../../runner/plan/verdict.ts';
import { printNotice, printWarning } from '../../terminal/output.ts';
import { countOf, selectRows, wantsOnlyFailed, type SelectedRows } from './results-selection.ts';

export interface Shown extends PlannedListing, Pick<OpenedResults, 'job' | 'queued'> {
  readonly parsed: Parsed;
  readonly chosen: SelectedRows;
}

/** Returns the user's `results` command with additional options. */
export const commandWith = ({ flags, typed, operands }: Parsed, ...options: string[]): string =>
  shellWords([
    'flockstep',
    'results',
    ...operands.map((operand) => (operand.startsWith('-') ? `./${operand}` : operand)),
    ...options,
    ...flagNamesOf(flags)
      .filter((name) => typed.has(name))
      .flatMap((name) => [`--${name}`, ...textsOf(flags, name)]),
  ]);

const hasStaleState = ({ state }: ItemResult): boolean => state !== undefined && isStale({ state });

const nameWithReason = ({ name, item, stateReason }: ItemResult): string =>
  `${name ?? item} (${stateReason})`;

/**
 * Most outdated and lost results are reported from `plan`, the comparison of the stored results
 * with the current files. This function describes the two kinds that `plan` does not cover:
 * - old results that are still shown while their items wait to run again (`retained`);
 * - lost results of a job whose ledger was removed (`unrecorded`).
 */
const describeUnplanned = ({ chosen, listing, plan }: Shown): string | null => {
  const { retained, unrecorded } = listing.parts;
  if ((retained ?? unrecorded?.lost ?? new Map()).size === 0) return null;
  const state = retained === undefined ? 'lost' : 'outdated';
  const planned = new Set(Array.from(plan?.facts.predecessors.values() ?? [], ({ item }) => item));
  const names: string[] = [];
  for (const row of chosen.rows) {
    if (row.state !== state || !row.current || planned.has(row.item)) continue;
    if (plan === null || itemPlanIn(plan, row.item)?.state === 'up-to-date')
      names.push(nameWithReason(row));
  }
  if (names.length === 0) return null;
  const run =
    state === 'lost' ? 'repeat the original command' : 'repeat the last run with the same options';
  const caveat = state === 'lost' ? " (this reruns every item, as the job's ledger is gone)" : '';
  return (
    `${countedResults(names.length, state)}: ${listFirstNames(names)}; ` +
    `${run} to remake ${names.length === 1 ? 'it' : 'them'}${caveat}`
  );
};

const printMessages = async (messages: readonly PlanMessage[]): Promise<void> => {
  for (const message of messages) await printNotice(`warning: ${messageLines(message)}`);
};

/** The number of waiting and running items. Reads the ledger only if there may be any. */
const countUnfinished = async (listing: ResultListing, job: JobReader): Promise<number> => {
  const isUnfinished = ({ status }: ItemResult): boolean =>
    status === 'waiting' || status === 'running';
  if (listing.parts.lacksOpen !== true && !listing.samples().some(isUnfinished)) return 0;
  const { pending, leased } = countsOf((await job.ledger()).states);
  return pending + leased;
};

/** Returns why the job does not have a row for every input yet, or null. */
const whyUnfinished = async ({ listing, job, plan, queued }: Shown): Promise<string | null> => {
  if (queued !== null)
    return `${NO_MASTER_STARTED}: ${plural((await queued.counts()).pending, 'item')} waiting`;
  if (job === null) return null;
  // A result whose master died while committing it has a row, but the plan cannot compare it.
  const uncompared = plan === null ? 0 : countsOf(plan.facts.states).committing;
  const left = uncompared + (await countUnfinished(listing, job));
  const why = await whyItemsAreMissing(job);
  const causes = [
    left > 0 && `${plural(left, 'item')} left`,
    why !== null && `the last run ${why}`,
  ];
  const text = causes.filter(Boolean).join(', and ');
  return text === '' ? null : `the job is unfinished: ${text}`;
};

/** Prints what is wrong with the rows of the table for people. */
export const warnAboutRows = async (shown: Shown): Promise<void> => {
  const { listing, plan, parsed } = shown;
  const gap = listing.parts.unrecorded?.gap ?? null;
  if (gap !== null)
    printWarning(
      `${gap}; showing the remaining results. To recreate the rest, rerun the job from scratch`,
    );
  const [unplanned, unfinished] = [describeUnplanned(shown), await whyUnfinished(shown)];
  if (unplanned !== null) await printNotice(unplanned);
  for (const text of await upstreamProblemsOf(plan)) printWarning(text);
  if (plan !== null) await printMessages(await messagesOfPlan(plan));
  if (unfinished !== null && parsed.values.all !== true)
    await printNotice(`${unfinished}; use --all to list unfinished items too`);
};

const incomplete = (message: string, remedies: readonly string[] = []): FlockstepError =>
  new FlockstepError('E_INCOMPLETE', message, { details: { remedies, remedy: null } });

const runCommandOf = (job: JobReader | null, options: readonly string[]): string =>
  job === null
    ? 'repeat the original command'
    : new SuggestedCommands(job, null).commandFor({ purpose: 'rerun', options });

/** --done and --failed ask for a part of the job, so the rest may be unfinished. */
const asksForPart = ({ values }: Parsed): boolean => values.done === true || values.failed === true;

/** While a resumed run lists its inputs, even the finished items of the selection are unknown. */
const mayLackFinishedRows = async ({ job, parsed }: Shown): Promise<boolean> =>
  job !== null && otherItemsOf(parsed.values) !== 'included' && (await hasUnlistedInputs(job));

const unfinishedError = async (shown: Shown): Promise<FlockstepError | null> => {
  const { job, queued, parsed } = shown;
  const text = await whyUnfinished(shown);
  if (text === null) return null;
  const lacksFinished = await mayLackFinishedRows(shown);
  if (asksForPart(parsed) && !lacksFinished) return printNotice(text).then(() => null);
  const isActive = queued !== null || (job !== null && (await isAnyMasterAlive(job)));
  const { output, dir } = parsed.values;
  const wait = shellWords([
    ...['flockstep', 'wait', ...parsed.operands],
    ...(parsed.typed.has('output') ? [`--output=${output}`] : []),
    ...(parsed.typed.has('dir') ? [`--dir=${dir}`] : []),
  ]);
  return incomplete(text, [
    isActive ? `to wait for it: ${wait}` : `to finish it: ${runCommandOf(job, [])}`,
    ...(lacksFinished ? [] : [`to get only what is done: ${commandWith(parsed, '--done')}`]),
  ]);
};

const upstreamError = async (
  text: string,
  job: JobReader,
  parsed: Parsed,
): Promise<FlockstepError> => {
  const commands = await readNextCommands(job.directory);
  const repeat = `to complete them, once the earlier steps are done: ${runCommandOf(job, [])}`;
  return incomplete(text, [
    ...(commands.length > 0 ? commands : [repeat]),
    `to get only what is done: ${commandWith(parsed, '--done')}`,
  ]);
};

const adviceForFailed = (count: number, retry: string, parsed: Parsed): string[] => {
  const them = count === 1 ? 'it' : 'them';
  return [`to retry ${them}: ${retry}`, `to leave ${them} out: ${commandWith(parsed, '--done')}`];
};

/** Output has no status column that would reveal a failed item. */
const failedItemsError = ({ listing, job, parsed }: Shown): FlockstepError | null => {
  if (asksForPart(parsed)) return null;
  const count = countOf(selectRows(listing, {}), ({ status }) => status === 'failed');
  if (count === 0) return null;
  return incomplete(
    `the output of ${plural(count, 'failed item')} is missing or incomplete`,
    adviceForFailed(count, runCommandOf(job, ['--retry-failed']), parsed),
  );
};

/** The row of a failed item is no longer its outcome once a change has made a plain run retry it. */
const outdatedFailuresError = ({ listing, plan, parsed }: Shown): FlockstepError | null => {
  if (plan === null || asksForPart(parsed)) return null;
  const { rows, samples } = selectRows(listing, { failed: true });
  let count = 0;
  for (const { item } of samples.length > 0 ? rows : [])
    if (itemPlanIn(plan, item)?.remedies.includes('run') === true) count += 1;
  if (count === 0) return null;
  return incomplete(
    `${plural(count, 'failed item')} must run again after a change`,
    adviceForFailed(count, runCommandOf(plan.job, []), parsed),
  );
};

/** Covers the rows that the job's verdict does not: old results, and those outside the selection. */
const staleRowsError = ({ chosen, job, parsed }: Shown): FlockstepError | null => {
  const count = countOf(chosen, hasStaleState);
  const first = chosen.samples.find(hasStaleState);
  if (first === undefined) return null;
  const hasCurrent = chosen.samples.some((row) => row.current && hasStaleState(row));
  const remedies = hasCurrent
    ? [`to update the job: ${runCommandOf(job, ['--rerun', 'changed'])}`]
    : [
        'to update them: repeat the runs that selected them, with --rerun changed',
        `to limit the output to the last run: ${commandWith(parsed, '--current')}`,
      ];
  const text = `the output has ${plural(count, 'outdated or lost result')}, such as`;
  return new FlockstepError('E_OUTDATED', `${text} ${nameWithReason(first)}`, {
    details: { remedies },
  });
};

/**
 * Resolves to the first reason why the data is outdated or incomplete, or to null. `holds` is
 * whether the data consists of rows, in which a failed item is complete, or of the items' output.
 */
export const verdictOfData = async (
  shown: Shown,
  holds: 'rows' | 'output',
): Promise<FlockstepError | null> => {
  const { listing, plan, parsed } = shown;
  const gap = listing.parts.unrecorded?.gap ?? null;
  if (gap !== null) return incomplete(gap, ['to recreate the rest: rerun the job from scratch']);
  if (wantsOnlyFailed(parsed.values)) return unfinishedError(shown);
  const { error = null, warnings = [] } = plan === null ? {} : await verdictOfJob(plan);
  await printMessages(warnings);
  const denials = await findDenials(plan === null ? [] : inStepOrder([plan]));
  if (denials.notice !== null) await printNotice(denials.notice);
  if (error !== null) return error;
  if (denials.error !== null) return denials.error;
  const [upstream] = await upstreamProblemsOf(plan);
  if (plan !== null && upstream !== undefined && !asksForPart(parsed))
    return upstreamError(upstream, plan.job, parsed);
  return (
    (await unfinishedError(shown)) ??
    (holds === 'output' ? failedItemsError(shown) : outdatedFailuresError(shown)) ??
    staleRowsError(shown)
  );
};
