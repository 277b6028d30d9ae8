/** `add`: finds and checks the new items on this host, and then stores the request for them. */
import { hostname } from 'node:os';
import { RESIDENT_MARK } from '../../../runner/template/resident.ts';
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import type { ControlAdded } from '../../../base/records/generated/control-added.ts';
import { validateItemNeeds } from '../../../base/records/items/needs.ts';
import { plural } from '../../../base/strings/words.ts';
import { lastCommand } from '../../../runner/ledger/selection/revisions.ts';
import { predictAdd } from '../../../runner/steering/add.ts';
import { readLogEnd, type Appended } from '../../../runner/steering/log.ts';
import { storeAdd, storeRetry } from '../../../runner/steering/store.ts';
import { StoredLogs, openStoredSelector } from '../../../runner/steering/target.ts';
import type { JobReader } from '../../../jobs/reader/open.ts';
import { readState } from '../../../jobs/reader/state.ts';
import { findInputs, type InputsToAdd, type TargetJob } from './added-inputs.ts';
import { requestNodesForWork, describeOversizedItem } from './nodes.ts';
import {
  prepareCountCorrection,
  NO_MASTER_STARTED,
  openActiveSubmission,
  findQueuedJob,
  specOf,
} from './queued.ts';
import {
  rejectOlderMasters,
  confirm,
  NO_MASTER,
  buildSteeringAnswer,
  type SteeringAnswer,
  jobNotStartedError,
  type Steerable,
} from './request.ts';
import type { HostOptions } from '../../options/host-options.ts';
import { needsOfColumns } from '../../options/column-needs.ts';
import { itemSourcesOf, readCurrentStep } from '../../../jobs/pipelines/step.ts';
import { needColumnsOf } from '../../options/item-needs.ts';
import { splitOperands } from '../../options/groups.ts';
import { existsNow } from '../../../host/fs/file-stamp.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';
import { inputFileOf } from '../../../base/records/items/values.ts';
import { readSpec } from '../../options/parse.ts';

/**
 * Rejects an `add` if the command uses {#} and the job has not finished listing its original
 * inputs. Added items are numbered after the inputs known so far, so their numbers would collide
 * with those of inputs that are listed later.
 */
const checkCanNumberItems = (command: string, areInputsListed: boolean): void => {
  if (!areInputsListed && command.includes('{#}'))
    throw new FlockstepError(
      'E_UNANSWERED',
      'nothing was added: the command uses {#}, and new items cannot be numbered yet. Try again ' +
        'once the job has started and listed all its inputs',
      { details: { remedy: null } },
    );
};

const targetInJob = async (job: JobReader, stored: StoredLogs): Promise<TargetJob> => {
  const { ports, view } = job;
  const { epoch, run, members } = view;
  const command = await lastCommand(ports, epoch);
  if (command.includes('{#}')) checkCanNumberItems(command, !(await readState(job)).isIncomplete);
  const isLocal =
    run.startsWith('local-') &&
    members.every(({ host }) => host === hostname()) &&
    (await openActiveSubmission(job.directory)) === null;
  return {
    ports,
    epoch,
    command,
    isLocal,
    selector: await openStoredSelector(ports, view, { stored }),
  };
};

const targetOf = async (steerable: Steerable, stored: StoredLogs): Promise<TargetJob> => {
  const { job, ports, directory } = steerable;
  if (job?.hasLedger() === true) return targetInJob(job, stored);
  const queued = await findQueuedJob(directory);
  if (queued === null) throw jobNotStartedError(steerable);
  checkCanNumberItems(queued.command, false);
  return { ports, ...queued, isLocal: false, selector: null };
};

/**
 * If the job runs each input file with each `:::` value, an added item must also consist of a file
 * and values. Otherwise, a value would be substituted where the command expects a file, or vice
 * versa.
 */
const checkFilesWithValues = async (
  { directory }: Steerable,
  { items }: InputsToAdd,
): Promise<void> => {
  const submission = await openActiveSubmission(directory);
  const queued = submission && readSpec('master', specOf(submission), {});
  const combinesFilesWithValues =
    queued === null
      ? existsNow(directory.hostPath(capabilityMark('file-values')))
      : queued.values.input !== undefined && splitOperands(queued).combinations.length > 0;
  if (
    combinesFilesWithValues &&
    items.some(({ parameters }) => inputFileOf(parameters) === undefined)
  )
    refuseUsage('this job combines each input file with values: pass both --input and :::');
};

/**
 * Stores the `add` request. If the job reads each item's resource requirements from columns,
 * rejects items whose values are invalid or exceed what the batch jobs provide. The column names
 * come from the active `submit` command or, if there is none, from the last run.
 */
const storeInputs = async (
  { ports, directory, job, notify }: Steerable,
  { epoch, selector }: TargetJob,
  { items }: InputsToAdd,
  retryFailed: boolean,
): Promise<Appended> => {
  const submission = await openActiveSubmission(directory);
  const columns =
    submission === null
      ? (await readLogEnd(ports, epoch)).state.needs
      : needColumnsOf(readSpec('master', specOf(submission), {}).values);
  const needs = needsOfColumns(columns);
  const refusal =
    validateItemNeeds(needs, items) ?? (await describeOversizedItem(directory, needs, items));
  if (refusal !== null) refuseUsage(`nothing was added: ${refusal}`);
  const itemWithWarning = items.find(({ parameters = [] }) => needs.noticeOf?.(parameters));
  if (itemWithWarning !== undefined)
    notify(`warning: ${needs.noticeOf?.(itemWithWarning.parameters ?? [])}`);
  // When queued batch jobs start, their masters make a new selection, and set aside unfinished
  // items that are not in it. The request must therefore add the items to that future selection
  // too. Its number will be that of the next view.
  const nextSelection = submission === null ? undefined : (job?.view.view ?? 0) + 1;
  return storeAdd(ports, epoch, items, { retryFailed, nextSelection, applied: selector?.applied });
};

const countsLine = ({ added, open, done, failed }: ControlAdded, refused: number): string =>
  [
    `${plural(added, 'item')} added`,
    ...(open === 0 ? [] : [`${open} already waiting or running`]),
    ...(done === 0 ? [] : [`${done} already done`]),
    ...(failed === 0 ? [] : [`${failed} already failed (use --retry-failed to retry)`]),
    ...(refused === 0 ? [] : [`${refused} refused`]),
  ].join(', ');

const describeWhoWillRun = ({ selector }: TargetJob, { added, open }: ControlAdded): string => {
  if (selector === null) return `${NO_MASTER_STARTED}: the queued allocations will run the items`;
  if (added + open === 0) return 'there is nothing new to run';
  return (
    `${NO_MASTER}, so the added items will run when you resume the job. ` +
    'Resume with the same input options, or they may be skipped'
  );
};

/**
 * Adds the inputs that `inputOptions` specifies. If `inputOptions` is null, all failed items are
 * retried instead. With `retryFailed`, a given input whose item has already failed runs again.
 */
export const addItems = async (
  steerable: Steerable,
  inputOptions: HostOptions | null,
  retryFailed: boolean,
): Promise<SteeringAnswer> => {
  await rejectOlderMasters(steerable);
  const step = inputOptions && (await readCurrentStep(steerable.directory));
  if (itemSourcesOf(step).length > 0)
    refuseUsage(
      'this job takes its items from an earlier step (--from); ' +
        'add the items to that step instead',
    );
  if (step !== null)
    refuseUsage(
      'this job uses --with or --name, so `add` is not supported: ' +
        'add the items to its inputs, then repeat the original command',
    );
  const stored = new StoredLogs();
  const target = await targetOf(steerable, stored);
  if (inputOptions !== null && target.command.includes(RESIDENT_MARK))
    refuseUsage(
      'the items of this job are Python calls: add them in the Python script that runs the job',
    );
  const inputs =
    inputOptions === null ? null : await findInputs(target, inputOptions, steerable.notify);
  if (inputs !== null) await checkFilesWithValues(steerable, inputs);
  const predicted = predictAdd(target.selector, inputs?.items ?? null, retryFailed);
  const correctCounts = await prepareCountCorrection(
    steerable.directory,
    inputs?.items ?? null,
    retryFailed,
  );
  const { record } =
    inputs === null
      ? await storeRetry(steerable.ports, target.epoch, target.selector?.applied)
      : await storeInputs(steerable, target, inputs, retryFailed);
  const confirmation = await confirm(steerable, record, stored);
  const { isLive, trouble } = confirmation;
  const counts = correctCounts(confirmation.counts ?? predicted);
  const refused = inputs?.refused ?? 0;
  const line =
    inputs === null
      ? `${plural(counts.added, 'failed item')} will run again`
      : countsLine(counts, refused);
  const hasWork = counts.added + counts.open > 0;
  const nodes = hasWork ? await requestNodesForWork(steerable.directory, isLive) : null;
  const { lines = [], isPartial = false, fields = {} } = nodes ?? {};
  const omitsWhoWillRun =
    isLive || trouble !== null || (nodes !== null && target.selector !== null);
  return buildSteeringAnswer(
    'add',
    { record, confirmation, isPartial: isPartial || refused > 0, ...counts, refused, ...fields },
    [line, ...(omitsWhoWillRun ? [] : [describeWhoWillRun(target, counts)]), ...lines],
  );
};
