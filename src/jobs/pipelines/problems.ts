/**
 * Finds the reasons why a step is incomplete even though all of its own items have finished, such
 * as failed items in an upstream job. Each run of a step stores the problems that it found
 * upstream. If an upstream job's items have changed since then, the step is instead reported as not
 * having read that job's latest run.
 */
import { hash } from 'node:crypto';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { digestOfCorrected } from '../reader/corrected-values.ts';
import {
  followLink,
  readStep,
  type Link,
  type Problem,
  type StepEnd,
  type StepRecord,
} from '../reader/step-record.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { readRefusal } from '../../runner/ledger/selection/selections.ts';
import { boundedText, FlockstepError } from '../../base/errors/errors.ts';
import { truncateToJsonBytes } from '../../base/strings/error-text.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import { printable } from '../../base/strings/words.ts';
import { isJobActive, hasUnendedMaster, readActivity, type JobActivity } from './activity.ts';

const NAMES_SHOWN = 5;
const NAME_BYTES_SHOWN = 60;
const REFUSAL_BYTES_SHOWN = 200;
/** The maximum number of problems that the schema of a step's record allows. */
const PROBLEMS_MAX = 64;

export const problem = (kind: Problem['kind'], text: string): Problem => ({
  kind,
  text: boundedText(printable(text)),
});

/** `count` is the total number of items; `names` may list only some of them. */
export const namesText = (names: readonly string[], count = names.length): string => {
  const shown = names.toSorted(compareNames).slice(0, NAMES_SHOWN);
  const more = count > shown.length ? ` and ${count - shown.length} more` : '';
  return (
    shown.map((name) => truncateToJsonBytes(name, NAME_BYTES_SHOWN, 'beginning')).join(', ') + more
  );
};

export const isUnfinished = (problems: readonly Problem[]): boolean =>
  problems.some(({ kind }) => kind === 'unfinished');

export const isOutdated = (problems: readonly Problem[]): boolean =>
  problems.some(({ kind }) => kind === 'outdated');

/**
 * Removes duplicates, which arise if two upstream steps both read the same job. Problems of kind
 * `unfinished` are sorted first.
 */
export const distinctProblems = (problems: readonly Problem[]): Problem[] =>
  [...new Map(problems.map((each) => [each.text, each])).values()]
    .toSorted((a, b) => Number(isUnfinished([b])) - Number(isUnfinished([a])))
    .slice(0, PROBLEMS_MAX);

/**
 * Returns the text that follows the job's name in a message about a rejected input. Null if the job
 * rejected none of its latest inputs.
 */
export const describeRefusedInput = async ({
  job,
  isCurrent,
}: JobActivity): Promise<string | null> => {
  const first =
    job === null || !isCurrent ? null : await readRefusal(job.directory, job.view.epoch);
  if (first === null) return null;
  const example =
    first === '' ? '' : ` (${truncateToJsonBytes(first, REFUSAL_BYTES_SHOWN, 'beginning')})`;
  return `has refused an input${example}; correct or remove each refused input, and repeat its command line`;
};

/**
 * A digest of the outcomes of the job's items (stored as `endings`). It does not depend on their
 * order, and is not affected by a run that changes no item.
 */
export const itemOutcomesDigest = async (
  activity: JobActivity,
  states: readonly ShardState[],
): Promise<string> => {
  const { job, state, isCurrent } = activity;
  let xorOfOutcomes = 0n;
  for (const { items, selection } of isCurrent ? states : [])
    for (const [item, each] of items) {
      if (isSelected(each, selection) && each.phase !== 'withdrawn')
        xorOfOutcomes ^= BigInt(`0x${hash('sha256', `${item} ${each.grants} ${each.phase}`)}`);
      await yieldIfDue();
    }
  const problems = job === null ? [] : (await readStep(job.directory))?.end?.problems;
  const refused = (await describeRefusedInput(activity)) === null ? [] : ['refused'];
  const corrected = job && (await digestOfCorrected({ ...job.view, directory: job.directory }));
  const facts = [job?.view.epoch, state?.phase, `${xorOfOutcomes}`, problems, ...refused];
  if (typeof corrected === 'string') facts.push(corrected);
  return hash('sha256', JSON.stringify(facts));
};

/**
 * Whether an upstream job may have changed since a step read it. `read` is what the step recorded
 * about the job at that time.
 */
const hasChanged = async (
  earlier: RealDirectory,
  read?: StepEnd['read'][number],
): Promise<boolean> => {
  const activity = await readActivity(earlier);
  const { kind, position, job, state } = activity;
  if (isJobActive(activity)) return true;
  if (kind === 'missing' || position === read?.position) return false;
  if (hasUnendedMaster(state)) return true;
  const states = job?.hasLedger() === true ? (await job.ledger()).states : [];
  return (await itemOutcomesDigest(activity, states)) !== read?.endings;
};

/** How messages refer to the step that the user asked about. */
export const THIS_STEP = 'this step';

export const unreadText = (name: string, link: Link): string =>
  `${name} has not read the latest run of ${link.name}`;

/**
 * Returns the upstream jobs that have changed since the step read them. Deleted jobs are ignored,
 * because users delete them to free space.
 */
export const unreadLinks = async (
  directory: RealDirectory,
  { from, end }: StepRecord,
): Promise<Link[]> => {
  const links: Link[] = [];
  for (const [at, link] of from.entries()) {
    const earlier = followLink(directory, link);
    if (earlier !== null && end !== undefined && (await hasChanged(earlier, end.read[at])))
      links.push(link);
  }
  return links;
};

/**
 * Reports each step, among this one and its ancestors, that has not read the latest run of an
 * upstream job. `seen` holds the coordination directories already visited.
 */
export const outdatedSteps = async (
  directory: RealDirectory,
  name = THIS_STEP,
  seen = new Set<string>(),
): Promise<Problem[]> => {
  const record = seen.has(directory.root) ? null : await readStep(directory);
  seen.add(directory.root);
  if (record?.end === undefined) return [];
  const problems: Problem[] = [];
  for (const link of record.from) {
    const earlier = followLink(directory, link);
    if (earlier !== null) problems.push(...(await outdatedSteps(earlier, link.name, seen)));
  }
  const unread = await unreadLinks(directory, record);
  return [...problems, ...unread.map((link) => problem('unfinished', unreadText(name, link)))];
};

/** Empty if the job has no upstream steps. */
export const readUpstreamProblems = async (
  directory: RealDirectory,
  name = THIS_STEP,
): Promise<Problem[]> => {
  const outdated = await outdatedSteps(directory, name);
  if (outdated.length > 0) return distinctProblems(outdated);
  return (await readStep(directory))?.end?.problems ?? [];
};

export const upstreamErrorOf = (problems: readonly Problem[]): FlockstepError | null => {
  if (problems.length === 0) return null;
  const outdated = problems.find(({ kind }) => kind === 'outdated');
  if (outdated !== undefined && !isUnfinished(problems))
    return new FlockstepError('E_OUTDATED', outdated.text);
  const code = isUnfinished(problems) ? 'E_EARLIER_UNFINISHED' : 'E_EARLIER_FAILED';
  return new FlockstepError(code, problems.map(({ text }) => text).join('; '));
};
