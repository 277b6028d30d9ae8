/** `add`: stores the list of the new items in the job, and has it accepted into the selection. */
import { hostname } from 'node:os';
import { FlockstepError, isFlockstepError, refuseUsage } from '../../records/errors.ts';
import type { ControlAdded } from '../../records/generated/control-added.ts';
import { layout } from '../../records/layout.ts';
import { plural } from '../../records/text/words.ts';
import type { RealDirectory } from '../../fs/directory.ts';
import { acceptAddition, storeAddition } from '../../ledger/selection/additions.ts';
import { lastCommand } from '../../ledger/selection/rounds.ts';
import { addItems, storedSelector } from '../../ledger/steering.ts';
import { portsOf, type JobReader } from '../../job/open.ts';
import { readState } from '../../job/state.ts';
import type { Steered } from '../../job/steer.ts';
import type { Parsed } from '../flags/parse.ts';
import { findInputs, hostOf, type AddedInputs, type Target } from './added-inputs.ts';
import {
  hasBegun,
  NOT_BEGUN,
  openSubmission,
  queuedJob,
  scriptOf,
  type QueuedJob,
} from './queued.ts';
import { NO_MASTER, openForSteering, openForWriting, printOutcome, request } from './request.ts';
import { whyUnreadable } from '../../records/items/needs.ts';
import { NOT_ADDED } from '../../master/steering.ts';
import { needsInScript } from '../run/item-needs.ts';

const noEffect = (why: string): FlockstepError =>
  new FlockstepError('E_UNANSWERED', `${why}, so the request had no effect`);

/** New items are numbered after the known ones, so the job's own list would repeat their numbers. */
const checkPositions = (command: string, isListed: boolean): void => {
  if (!isListed && command.includes('{#}'))
    throw noEffect('the command uses {#}, and the job has not numbered all its own inputs yet');
};

/** A job does not store the flags that name columns. Only a live root and a batch script have them. */
const checkSubmittedNeeds = async (
  directory: RealDirectory,
  items: AddedInputs['items'],
): Promise<void> => {
  const submission = await openSubmission(directory);
  const why = submission && whyUnreadable(needsInScript(scriptOf(submission)), items);
  if (why !== null) refuseUsage(`${NOT_ADDED}${why}`);
};

const targetInQueue = (directory: RealDirectory, { epoch, script }: QueuedJob): Target => {
  checkPositions(script, false);
  return { ports: portsOf(directory), epoch, command: script, isLocal: false, selector: null };
};

const targetOf = async (job: JobReader): Promise<Target> => {
  const { ports, view } = job;
  const { epoch, run, members } = view;
  const command = await lastCommand(ports, epoch);
  if (command.includes('{#}')) checkPositions(command, !(await readState(job)).isIncomplete);
  const isLocal =
    run.startsWith('local-') &&
    members.every(({ host }) => host === hostname()) &&
    (await openSubmission(job.directory)) === null;
  return { ports, epoch, command, isLocal, selector: await storedSelector(ports, view) };
};

const requestAddition = async (
  parsed: Parsed,
  job: JobReader,
  { addition, items, corpus }: AddedInputs & { readonly addition: string },
): Promise<Steered<ControlAdded>> => {
  const { ports, directory } = job;
  const { epoch } = job.view;
  const retryFailed = parsed.values['retry-failed'] === true;
  const onStored = async ({ view }: JobReader): Promise<ControlAdded> => {
    const selector = await storedSelector(ports, view);
    await acceptAddition(directory, { epoch, selection: selector.selection }, addition);
    // Queued allocations begin the next selection, perhaps with other input options.
    if ((await openSubmission(directory)) !== null)
      await acceptAddition(directory, { epoch, selection: view.view + 1 }, addition);
    return addItems(selector, items, { retryFailed, selectsDone: false, results: corpus });
  };
  const args = { addition, retryFailed };
  return request(parsed, job, { procedure: 'flockstep.add', args, isRepeatable: false, onStored });
};

const countsLine = ({ added, open, done, failed }: ControlAdded, refused: number): string =>
  [
    `${plural(added, 'item')} added`,
    ...(open === 0 ? [] : [`${open} waiting or running already`]),
    ...(done === 0 ? [] : [`${done} done already`]),
    ...(failed === 0 ? [] : [`${failed} failed before (--retry-failed runs them again)`]),
    ...(refused === 0 ? [] : [`${refused} refused`]),
  ].join(', ');

export const add = async (parsed: Parsed): Promise<number> => {
  const { place, host } = hostOf(parsed);
  const directory = await openForWriting(place);
  const queued = await queuedJob(directory);
  const target =
    queued === null
      ? await targetOf(await openForSteering(parsed, place))
      : targetInQueue(directory, queued);
  const { epoch } = target;
  const inputs = await findInputs(target, host);
  const { items, refused } = inputs;
  await checkSubmittedNeeds(directory, items);
  const addition = await storeAddition(target.ports, epoch, items);
  const print = (
    { isLive: live, result }: Steered<ControlAdded>,
    remark: string,
  ): Promise<number> =>
    printOutcome(parsed, { exitCode: refused === 0 ? 0 : 1, live, ...result, refused }, [
      countsLine(result, refused),
      ...(live ? [] : [remark]),
    ]);
  if (queued !== null) {
    await acceptAddition(directory, { epoch, selection: 0 }, addition);
    const result = { added: items.length, open: 0, done: 0, failed: 0 };
    if (!(await hasBegun(directory)))
      return print({ isLive: false, result }, `${NOT_BEGUN}: the queued allocations run them`);
  }
  const job = await openForSteering(parsed, place);
  if (job.view.epoch !== epoch) throw noEffect('another job has begun in this directory');
  const steered = await requestAddition(parsed, job, { ...inputs, addition }).catch(
    async (error: unknown) => {
      if (!isFlockstepError(error)) throw error;
      if (error.code !== 'E_UNANSWERED' && error.details['isRefused'] !== true) throw error;
      // Root may have found the list that was accepted in the queue.
      if (queued !== null)
        throw new FlockstepError(
          'E_OUTCOME_UNKNOWN',
          'the job began meanwhile, and no master answered',
        );
      await directory.remove(layout.addition(epoch, addition));
      throw error;
    },
  );
  const { added, open } = steered.result;
  const next =
    added + open === 0 ? '' : ': the next run with the same input options, or none, runs them';
  return print(steered, `${NO_MASTER}${next}`);
};
