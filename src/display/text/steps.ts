/**
 * Adds the state of a job's upstream pipeline steps to the output of `status` and `why`, and
 * renders it as text.
 */
import { ERRORS } from '../../base/errors/errors.ts';
import type { Status } from '../../base/records/generated/status.ts';
import type { Why } from '../../base/records/generated/why.ts';
import { shellWords } from '../../base/strings/words.ts';
import { areAllStuck, type Allocations, jobCause, type ReportedCause } from './allocations.ts';

export type UpstreamStatus = NonNullable<Status['from']>;
type Steps = UpstreamStatus['steps'];

const STATE_TEXTS: Partial<Record<Steps[number]['state'], string>> = {
  stuck: "that step's batch jobs cannot start",
  missing: 'this earlier step cannot be found: its directory was removed or renamed',
};

const stepListText = (steps: Steps): string =>
  steps.map(({ name, state }) => `${name} (${STATE_TEXTS[state] ?? state})`).join(', ');

const awaitedSteps = (from: UpstreamStatus | undefined): Steps =>
  from?.steps.filter(({ state }) => state !== 'ended' && state !== 'missing') ?? [];

/**
 * Lists the upstream steps that the job is waiting for. Empty unless the job is running or queued,
 * and an upstream step has not ended.
 */
export const awaitedText = ({ state, from }: Status): string =>
  (state === 'running' || state === 'queued') && awaitedSteps(from).length > 0
    ? `waits for ${stepListText(awaitedSteps(from))}`
    : '';

export const stepLines = (status: Status): string[] =>
  status.from === undefined
    ? []
    : [
        `  from   ${awaitedText(status) || stepListText(status.from.steps)}`,
        ...status.from.problems.map(({ text }) => `         ${text}`),
      ];

/**
 * Adds the upstream steps to a status record and adjusts its state. Call this after
 * `statusWithAllocations`, because it reads the `allocations` field.
 */
export const statusWithSteps = (given: Status, from: UpstreamStatus | null): Status => {
  if (from === null) return given;
  const status = { ...given, from };
  if (status.state === 'running') return status;
  // `isDeferred` means that this job's batch jobs are not in the queue yet, because an upstream
  // step will submit them when it finishes. Report the job as queued in the meantime.
  if (status.allocations?.isDeferred === true && awaitedSteps(from).length > 0)
    return { ...status, state: 'queued', exitCode: 0 };
  const isUpstreamUnfinished =
    status.state === 'done' && from.problems.some(({ kind }) => kind === 'unfinished');
  return isUpstreamUnfinished
    ? { ...status, state: 'resumable', exitCode: 1, incomplete: true }
    : status;
};

/**
 * The causes that `why` omits when the job is waiting for an upstream step, because the wait
 * already explains them.
 */
const CAUSES_EXPLAINED_BY_WAIT: readonly ReportedCause['cause'][] = [
  'waits-for-inputs',
  'nobody-works',
  'finished',
  'allocations-ended',
  'queued',
];

/**
 * Adds the upstream steps to the diagnosis of `why`. `from` is null if the job has none, and
 * `allocations` is null if it has no batch jobs.
 *
 * A problem in an upstream step becomes the main cause. Waiting for a step becomes the main cause
 * only if the job is queued or waiting for inputs; otherwise, it is listed last.
 */
export const whyWithSteps = (
  why: Why,
  from: UpstreamStatus | null,
  allocations: Allocations | null,
): Why => {
  if (from === null) return why;
  const causesExcept = (kinds: readonly ReportedCause['cause'][]): ReportedCause[] =>
    why.causes.filter(({ cause }) => !kinds.includes(cause));
  if (from.problems.length > 0) {
    const haveAllFailed = from.problems.every(({ kind }) => kind === 'failed');
    const { remedy } = ERRORS[haveAllFailed ? 'E_EARLIER_FAILED' : 'E_EARLIER_UNFINISHED'];
    const text =
      'The job is incomplete because of an earlier step: ' +
      `${from.problems.map((each) => each.text).join('; ')}.`;
    const cause = jobCause('earlier-step', text, remedy);
    return { ...why, exitCode: 1, causes: [cause, ...causesExcept(['finished'])] };
  }
  const awaited = awaitedSteps(from);
  const lastAwaited = awaited.at(-1);
  const isQueued =
    allocations !== null &&
    (allocations.isDeferred === true || (allocations.waiting > 0 && !areAllStuck(allocations)));
  if (lastAwaited === undefined) return why;
  const named = awaited.map((step) => ({ ...step, name: `step "${step.name}"` }));
  const cause = jobCause(
    'earlier-step',
    `The job is waiting for ${stepListText(named)}.`,
    `\`${shellWords(['flockstep', 'why', lastAwaited.name])}\` shows details.`,
  );
  if (!isQueued && why.causes[0]?.cause !== 'waits-for-inputs')
    return { ...why, causes: [...why.causes, cause] };
  const causes = [cause, ...causesExcept(CAUSES_EXPLAINED_BY_WAIT)];
  if (awaited.some(({ state }) => state === 'stuck')) return { ...why, exitCode: 1, causes };
  return { ...why, exitCode: causes.length === 1 ? 0 : why.exitCode, causes };
};
