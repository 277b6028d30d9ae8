/**
 * Adds the state of the batch jobs that `submit` created to the output of `status` and `why`, and
 * renders it as text.
 */
import type { Status } from '../../base/records/generated/status.ts';
import type { Why } from '../../base/records/generated/why.ts';
import {
  MEMORY_REMEDY,
  isOutOfMemoryMessage,
  withoutMemoryRemedy,
} from '../../base/strings/error-text.ts';
import { plural } from '../../base/strings/words.ts';

/**
 * A summary of a job's batch jobs:
 * - `running` counts those that have started, including the `suspended` ones.
 * - `waiting` counts the queued ones, and `reasons` says why they are queued.
 * - `trouble` is set if the batch system did not answer.
 * - `lastEnd` says how the last batch job ended, if none remains.
 */
export type Allocations = NonNullable<Status['allocations']>;

const REASONS_SHOWN = 5;

const reasonsText = ({ reasons, startsAt }: Pick<Allocations, 'reasons' | 'startsAt'>): string => {
  const named = reasons
    .slice(0, REASONS_SHOWN)
    .map(({ reason, count }) => (reasons.length === 1 ? reason : `${count} ${reason}`));
  return `${named.join(', ')}${startsAt === undefined ? '' : `; expected to start at ${startsAt}`}`;
};

export const allocationsText = (allocations: Allocations): string => {
  const { system, running, suspended = 0, waiting, trouble, lastEnd } = allocations;
  if (trouble !== undefined) return `unknown (cannot read the ${system} queue: ${trouble})`;
  if (allocations.isDeferred === true)
    return 'none yet; waiting for an earlier pipeline step to submit this one';
  if (running + waiting === 0)
    return `none running or queued${lastEnd === undefined ? '' : `: ${lastEnd}`}`;
  const queued =
    waiting === 0 ? '' : `, ${waiting} queued (${system}: ${reasonsText(allocations)})`;
  const suspendedText = suspended === 0 ? '' : `, ${suspended} suspended by ${system}`;
  return `${running - suspended} running${suspendedText}${queued}`;
};

/** True if all batch jobs are queued for reasons that will never clear. */
export const areAllStuck = ({ running, waiting, reasons }: Allocations): boolean =>
  running === 0 && waiting > 0 && reasons.every(({ isStuck }) => isStuck);

/**
 * True if no batch job remains and one of them exceeded its memory limit. Resubmitting with the
 * same limit would fail again.
 */
const hasExceededMemory = ({ lastEnd }: Allocations): boolean =>
  lastEnd !== undefined && isOutOfMemoryMessage(lastEnd);

const GENERAL_REMEDY = 'Submit again with different resource limits.';

/** Whether batch jobs that are queued for this reason need manual intervention to start. */
const needsAction = ({ isStuck, remedy }: Allocations['reasons'][number]): boolean =>
  isStuck || remedy !== undefined;

/** Advice for blocked batch jobs, in complete sentences. Empty if none needs intervention. */
const remedyOf = ({ reasons }: Allocations): string => {
  const shown = reasons.filter(needsAction).slice(0, REASONS_SHOWN);
  return [...new Set(shown.map(({ remedy = GENERAL_REMEDY }) => remedy))].join(' ');
};

/**
 * The message that `submit` and `wait` print about batch jobs that cannot start without
 * intervention, or null if there are none.
 */
export const stuckText = (allocations: Allocations): string | null => {
  const { system, running, waiting, reasons } = allocations;
  const blocked = reasons.filter(needsAction);
  if (blocked.length === 0) return null;
  const areAllBlocked = running === 0 && blocked.length === reasons.length;
  const count = blocked.reduce((sum, reason) => sum + reason.count, 0);
  const areBlocked = areAllBlocked || count > 1 ? 'are blocked' : 'is blocked';
  const how = blocked.every(({ isStuck }) => isStuck) ? 'can never start' : areBlocked;
  const state = areAllBlocked
    ? `the batch jobs ${how}: ${allocationsText(allocations)}`
    : `${count} of the ${running + waiting} batch jobs ${how} ` +
      `(${system}: ${reasonsText({ reasons: blocked })})`;
  return `${state}. ${remedyOf(allocations)}`;
};

/** The status of a submitted job before its first master has started. */
export const statusBeforeJob = (isPaused: boolean): Status => ({
  schema: 'flockstep-status-v1',
  exitCode: 1,
  state: 'resumable',
  epoch: null,
  run: null,
  view: null,
  watchedSeconds: 0,
  masters: [],
  items: { items: 0, pending: 0, leased: 0, committing: 0, done: 0, failed: 0 },
  incomplete: true,
  proof: null,
  abort: null,
  ...(isPaused && { paused: true }),
});

export const statusWithAllocations = (status: Status, allocations: Allocations | null): Status => {
  if (allocations === null) return status;
  // An unfinished, paused job counts as queued even if it has no batch jobs, because `resume`
  // queues batch jobs for it again, without another `submit`.
  const isHeld = status.paused === true && status.state !== 'done';
  const isExpected = allocations.running + allocations.waiting > 0 || isHeld;
  if (status.state === 'running' || !isExpected) return { ...status, allocations };
  return { ...status, state: 'queued', exitCode: areAllStuck(allocations) ? 1 : 0, allocations };
};

/** Returns the named batch system's option for excluding a host, if it has one. */
type ExcludeHostAdvice = (system: string) => string | undefined;

/** Advice on what to do about a host that was not allowed to join the job. */
const refusalAdvice = ({ system }: Allocations, adviceOf: ExcludeHostAdvice): string => {
  const option = adviceOf(system);
  const how = option ?? 'a suitable --partition or --batch-option';
  return (
    "The rejected host's batch job will not be replaced. To exclude a host, submit " +
    `again with ${how} (stop the job first if it is running there).`
  );
};

/**
 * Returns the message for a node that was rejected before the job started. Such a node is missing
 * from `absent`, the status record's list of lost and rejected hosts.
 */
export const earlyRefusals = ({ absent = [], allocations }: Status): string[] =>
  allocations?.refusal === undefined || absent.some(({ cause }) => cause === 'refused')
    ? []
    : [allocations.refusal];

/** One warning for each host that a running job has rejected. */
export const refusalWarnings = (status: Status, adviceOf: ExcludeHostAdvice): string[] => {
  const { state, absent = [], allocations } = status;
  const refused = absent.filter(({ cause }) => state === 'running' && cause === 'refused');
  return [...earlyRefusals(status), ...refused.map(({ text }) => text)].map((text) =>
    allocations === undefined
      ? text
      : `${text.replace(/\.$/, '')}. ${refusalAdvice(allocations, adviceOf)}`,
  );
};

export type ReportedCause = Why['causes'][number];

/**
 * Creates an entry for the list of causes that `why` prints. The entry concerns the whole job
 * rather than one master or item.
 */
export const jobCause = (
  cause: ReportedCause['cause'],
  text: string,
  remedy = '',
): ReportedCause => ({
  cause,
  text,
  remedy,
  master: null,
  item: null,
});

/** Describes the state of the batch jobs as one of the causes that `why` prints, with a remedy. */
const allocationsCause = (allocations: Allocations): ReportedCause => {
  const { system, running, waiting, trouble, reasons } = allocations;
  const text = `Allocations: ${allocationsText(allocations).replace(/\.$/, '')}.`;
  if (trouble !== undefined)
    return jobCause(
      'queued',
      text,
      `Try again as the user who submitted the batch jobs, on a host that can reach ${system}.`,
    );
  if (hasExceededMemory(allocations))
    return jobCause(
      'allocations-ended',
      withoutMemoryRemedy(text),
      `${MEMORY_REMEDY.replace(/^s/, 'S')}.`,
    );
  if (running + waiting === 0)
    return jobCause(
      'allocations-ended',
      text,
      'Repeat the submit command to continue the job, or run `flockstep resume` to submit ' +
        'it again with the same inputs.',
    );
  const cause = reasons.some(needsAction) ? 'never-starts' : 'queued';
  const conclusion = reasons.some(({ isStuck }) => isStuck)
    ? 'The batch jobs cannot start as submitted. '
    : '';
  return jobCause(cause, text, `${conclusion}${remedyOf(allocations)}`);
};

/**
 * The causes that `why` reports when no master is running. That is normal while batch jobs are
 * queued.
 */
export const NO_MASTER_CAUSES: ReadonlySet<ReportedCause['cause']> = new Set([
  'nobody-works',
  'finished',
]);

/**
 * Replaces advice that does not apply to a submitted job, whose masters are not started manually.
 */
const withRemedy = (
  cause: ReportedCause,
  allocations: Allocations,
  adviceOf: ExcludeHostAdvice,
): ReportedCause => {
  const remedies: Partial<Record<ReportedCause['cause'], string>> = {
    'refused-hosts': refusalAdvice(allocations, adviceOf),
    'lost-hosts':
      'Failed nodes are replaced automatically. If `flockstep status` shows no replacement ' +
      'running or queued, repeat the submit command.',
  };
  return { ...cause, remedy: remedies[cause.cause] ?? cause.remedy };
};

/** Adds a cause for a node that was rejected, unless `causes` already has one. */
const withRefusal = (causes: ReportedCause[], { refusal }: Allocations): ReportedCause[] => {
  if (refusal === undefined || causes.some(({ cause }) => cause === 'refused-hosts')) return causes;
  const capitalized = refusal.charAt(0).toUpperCase() + refusal.slice(1);
  return [...causes, jobCause('refused-hosts', `A node was rejected. ${capitalized}`)];
};

/**
 * If the submission ended before any master started, reports that as the main cause. `end` explains
 * why it ended; if `end` is null, `why` is returned unchanged.
 */
export const whyWithEarlyEnd = (why: Why, end: string | null): Why => {
  if (end === null) return why;
  const text = `The job did not start on any node: ${end.replace(/\.$/, '')}.`;
  const cause = jobCause('allocations-ended', text, 'Fix any reported problem, then submit again.');
  const others = why.causes.filter((each) => each.cause !== 'nobody-works');
  return { ...why, exitCode: 1, causes: [cause, ...others] };
};

/**
 * The causes that `why` finds for the master of a suspended batch job: `sleeping-master` if `why`
 * runs on the same host, and `silent-master` otherwise.
 */
const SILENT_MASTER_CAUSES: ReadonlySet<ReportedCause['cause']> = new Set([
  'sleeping-master',
  'silent-master',
]);

/**
 * Adds a cause for the suspended batch jobs, and removes the causes that the suspension explains or
 * contradicts:
 * - that no master is running;
 * - that masters are silent, unless they outnumber the suspended batch jobs;
 * - that all is well, if every running batch job is suspended.
 *
 * The first cause in the list is the main one. The new cause takes that place, unless the existing
 * main cause still applies and needs the user's attention.
 */
const whyWithSuspension = (why: Why, allocations: Allocations): Why => {
  const { system, running, suspended = 0 } = allocations;
  const queued = allocationsCause(allocations);
  const cause: ReportedCause = {
    ...queued,
    text: `${system} has suspended ${plural(suspended, 'batch job')}. ${queued.text}`,
    remedy:
      `Wait until ${system} resumes them, or submit again with more --nodes. ${queued.remedy}`.trim(),
  };
  const isSilenceExplained =
    why.causes.filter((each) => SILENT_MASTER_CAUSES.has(each.cause)).length <= suspended;
  const others = why.causes.filter(
    (each) =>
      !NO_MASTER_CAUSES.has(each.cause) &&
      !(isSilenceExplained && SILENT_MASTER_CAUSES.has(each.cause)) &&
      !(suspended === running && each.cause === 'goes-well'),
  );
  const needsUser = why.exitCode !== 0 && others[0] === why.causes[0];
  return needsUser
    ? { ...why, causes: [...others, cause] }
    : { ...why, exitCode: 0, causes: [cause, ...others] };
};

/**
 * Adapts the findings of `why` to a submitted job: adds the state of its batch jobs as a cause, and
 * replaces advice that assumes manually started masters. `allocations` is null if the job was not
 * submitted.
 */
export const whyWithAllocations = (
  given: Why,
  allocations: Allocations | null,
  adviceOf: ExcludeHostAdvice,
): Why => {
  if (allocations === null) return given;
  const causes = withRefusal(given.causes, allocations).map((each) =>
    withRemedy(each, allocations, adviceOf),
  );
  const why = { ...given, causes };
  if (allocations.suspended !== undefined) return whyWithSuspension(why, allocations);
  const { running, waiting, reasons, trouble } = allocations;
  const cause = allocationsCause(allocations);
  const others = why.causes.filter((each) => !NO_MASTER_CAUSES.has(each.cause));
  // Nothing was filtered out, so masters are running. Mention batch jobs only if some are queued.
  if (others.length === why.causes.length)
    return waiting === 0 ? why : { ...why, causes: [...why.causes, cause] };
  // No master is running, and no batch job is known that could start one.
  if (running + waiting === 0) {
    if (why.causes[0]?.cause === 'finished') return why;
    if (trouble === undefined && others.some((each) => each.cause === 'paused'))
      return { ...why, causes: others };
    if (hasExceededMemory(allocations))
      return {
        ...why,
        causes: [cause, ...others.filter((each) => !SILENT_MASTER_CAUSES.has(each.cause))],
      };
    // If the batch system did not respond, drop the advice to restart the job, because batch jobs
    // may still exist.
    return { ...why, causes: trouble === undefined ? [...causes, cause] : [cause, ...others] };
  }
  // No master is running yet, but batch jobs exist.
  const mainCause = { ...cause, text: `The job is waiting for its nodes. ${cause.text}` };
  const exitCode = running === 0 && reasons.every(needsAction) ? 1 : 0;
  return { ...why, exitCode, causes: [mainCause, ...others] };
};
