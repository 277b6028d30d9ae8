/**
 * Plans `gc --retire`, which permanently removes a job's coordination state [P-142, P-143]:
 *
 * 1. Add an entry to the request log and revoke all leases. No more items can be added, and a
 *    stalled master cannot commit a result.
 * 2. Create the next view, with no members. This fails if a concurrent run has taken the view
 *    number. A run that starts later creates a new job.
 * 3. Rename the epoch's directory into `retired/`. No more ledger transactions can be written.
 * 4. Remove the contents of `retired/`.
 *
 * A stalled master or `gc` finds its next view number taken, or marked as collected [P-351].
 * Once step 2 is done, any later `gc` completes an interrupted retirement.
 */
import { closedSubmissions } from '../batch/submission.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { countsOf } from '../../runner/ledger/rules/counts.ts';
import {
  isRetirement,
  retirementAfter,
  type ViewBody,
} from '../../coordinator/members/rules/view.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import { listWithRetry } from '../../base/async/record-reader.ts';
import { collectedThrough } from '../../base/records/collected.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { layout } from '../../base/records/layout.ts';
import { plural } from '../../base/strings/words.ts';
import { appendRequest, type RequestEntry } from '../../runner/steering/log.ts';
import type { RequestState } from '../../runner/steering/rules/state.ts';
import type { CollectionPlan } from './plan.ts';
import { revoke } from './stages.ts';
import { type Survey, hasWaitingRequest } from './survey.ts';
import { createMark } from '../../base/async/marks.ts';

/**
 * Counts the unfinished items, including those set aside, because a later run may select them
 * again.
 */
export const countUnfinishedItems = (states: readonly ShardState[]): number => {
  const { pending, leased, committing } = countsOf(states);
  const setAside = states.flatMap(({ setAside: keys, items }) =>
    [...keys].filter((item) => items.get(item)?.phase === 'pending'),
  );
  return pending + leased + committing + setAside.length;
};

const rootOf = (directory: SharedDirectory): string =>
  directory.hostPath(layout.marker).slice(0, -layout.marker.length - 1);

export const inUseError = (
  text: string,
  remedy: string | null = 'Run gc again when the job is idle.',
): FlockstepError => new FlockstepError('E_IN_USE', text, { details: { remedy } });

/** For a job that is idle but still needed, where the advice to wait for a run would mislead. */
export const stillNeededError = (text: string): FlockstepError =>
  new FlockstepError('E_IN_USE', text, { details: { remedy: null } });

export const notRetiredError = (reason: string): FlockstepError =>
  stillNeededError(
    `the job was not retired, because ${reason}; pass --unfinished to retire the job anyway`,
  );

export const checkNoneLive = (root: string, { live }: Survey): void => {
  if (live.length > 0)
    throw inUseError(
      `gc cannot continue, because ${root} is in use by ${plural(live.length, 'live master')}`,
      'Wait for the job to finish, or stop it with `flockstep stop`.',
    );
};

const noClobberError = (directory: SharedDirectory, path: string): FlockstepError =>
  new FlockstepError(
    'E_NO_CLOBBER',
    `cannot retire the job: the destination for its records, ${directory.hostPath(path)}, ` +
      'already exists',
    { details: { path } },
  );

export const noJobToRetireError = (directory: SharedDirectory): FlockstepError =>
  new FlockstepError('E_DIRECTORY', `${rootOf(directory)} holds no job to retire`);

/** Throws if the job may not be retired. `isForced` (--unfinished) allows work to be left over. */
const checkRetirable = (directory: SharedDirectory, found: Survey, isForced: boolean): void => {
  const root = rootOf(directory);
  const states = found.ledger?.states ?? [];
  checkNoneLive(root, found);
  const open = countUnfinishedItems(states);
  const { pending, leased, committing } = countsOf(states);
  const setAsideCount = open - pending - leased - committing;
  const refuseUnlessForced = (reason: string): void => {
    if (!isForced) throw notRetiredError(reason);
  };
  const setAside = setAsideCount > 0 ? ` (including ${setAsideCount} set aside)` : '';
  const left = `${plural(open, 'item')} left${setAside}`;
  if (open > 0) refuseUnlessForced(`it has ${left} and can be resumed`);
  if (hasWaitingRequest(found))
    refuseUnlessForced('a request (such as add or cancel) has not been applied yet');
  const iteration = found.job?.iterations().find(({ isLast, state }) => !isLast && state.round > 0);
  if (iteration !== undefined)
    refuseUnlessForced(
      `an unfinished iterate() computation can be resumed after round ${iteration.state.round}`,
    );
  if (committing > 0)
    throw stillNeededError(
      `cannot retire the job in ${root}, because ${plural(committing, 'result')} must still be ` +
        'saved to the output directory; resume the job first (you need not let it finish)',
    );
};

/**
 * Plans steps 1 and 2, which lock out all masters. Returns the view that they create, or null if
 * there is no job. `isForced` (--unfinished) retires the job even if work is left.
 */
export const planFence = (
  plan: CollectionPlan,
  found: Survey,
  isForced: boolean,
): ViewBody | null => {
  const { directory, random } = plan.ports;
  if (found.job === null) return null;
  checkRetirable(directory, found, isForced);
  const { epoch } = found.job.view;
  if (directory.listFresh(layout.retired)?.includes(epoch) === true)
    throw noClobberError(directory, layout.retiredEpoch(epoch));
  const retirement = retirementAfter(found.job.view, random.hex(16));
  const held = found.ledger?.held ?? [];
  const leases = held.map(({ item, state }) => ({ item, token: state.grants }));
  const conflictError = inUseError(
    `cannot retire the job, because another flockstep process changed ${rootOf(directory)} ` +
      'while gc was checking it',
  );
  const entry = ({ view, lastOnItems }: RequestState): RequestEntry => {
    // Give up if a newer view has started or, unless forced, if a request that affects items has
    // arrived since the survey.
    if (view >= retirement.view || (!isForced && lastOnItems !== found.requests?.lastOnItems))
      throw conflictError;
    return { request: { kind: 'retire' } };
  };
  plan.add(async () => {
    await appendRequest(plan.ports, { epoch, entry }).catch((error: unknown) => {
      throw isFlockstepError(error) && error.code === 'E_UNANSWERED' ? conflictError : error;
    });
    const revoked = await revoke(found, leases).catch(async (error: unknown) => {
      ignoreFailure(error);
      throw (await latestView(plan.ports))?.epoch === epoch ? error : conflictError;
    });
    if (revoked.size < leases.length) throw conflictError;
    const path = layout.view(retirement.view);
    const { outcome } = await directory.createOnce(path, sealRecord(retirement));
    if (outcome !== 'created') throw conflictError;
    if (retirement.view <= collectedThrough(await listWithRetry(directory, layout.views)))
      throw conflictError;
  });
  return retirement;
};

/**
 * Whether the directory of an epoch can never be used again. Each job that has used this
 * coordination directory has its own epoch. Do not call this for the current job's.
 *
 * - `names`: the entries of the epoch's directory.
 * - `isRetired`: the epoch has a view with no members, so step 2 was done for it.
 * - `isFenced`: this `gc` is about to perform steps 1 and 2 for the current job.
 */
const isEpochAbandoned = (
  names: readonly string[],
  isRetired: boolean,
  isFenced: boolean,
): boolean => {
  // Up to storage format 4, retirement started by moving the views into the epoch's directory, so
  // this is an interrupted retirement.
  if (names.includes(layout.views)) return true;
  // Another epoch can have a ledger without being retired if a master created it while trying to
  // start a new job. That job can never start, because step 2 takes the view number that it needs.
  if (isFenced) return isRetired || names.includes('ledger');
  return isRetired && names.includes('job.json');
};

/**
 * Returns the epochs to move into `retired/` in step 3 (`over`), and all epochs that will have no
 * ledger afterwards (`retired`). `fence` is the result of `planFence`, or null without --retire.
 * `taken` holds the names that already exist in `retired/`.
 *
 * An epoch is not moved merely because no view refers to it: a starting master, or a request to a
 * queued job, creates the epoch before its first view.
 */
const classifyEpochs = (
  directory: SharedDirectory,
  found: Survey,
  { fence, taken }: { readonly fence: ViewBody | null; readonly taken: ReadonlySet<string> },
): { readonly over: string[]; readonly retired: Set<string> } => {
  const current = found.job?.view.epoch ?? '';
  const retired = new Set(found.views.filter(isRetirement).map(({ epoch }) => epoch));
  retired.delete(current);
  const over = fence === null ? [] : [current];
  for (const epoch of found.epochs) {
    if (epoch === current) continue;
    const names = directory.listFresh(layout.state(epoch)) ?? [];
    // If its name already exists in `retired/`, the epoch is left for the next collection.
    if (isEpochAbandoned(names, retired.has(epoch), fence !== null) && !taken.has(epoch))
      over.push(epoch);
    else if (names.includes('job.json')) retired.delete(epoch);
  }
  return { over, retired: new Set([...retired, ...over]) };
};

/**
 * Plans steps 3 and 4, and returns the epochs that have no ledger afterwards. `wanted.fence` is the
 * result of `planFence`, or null without --retire. If `wanted.hasSubmissions` is true, the records
 * of closed submissions (`flockstep submit`) are removed too.
 */
export const planRetired = (
  plan: CollectionPlan,
  found: Survey,
  wanted: { readonly fence: ViewBody | null; readonly hasSubmissions: boolean },
): Set<string> => {
  const { directory } = plan.ports;
  const { fence } = wanted;
  const taken = new Set(directory.listFresh(layout.retired));
  const move = (source: SharedPath, name: string): void => {
    const target = `${layout.retired}/${name}`;
    const step = async (): Promise<void> => {
      await directory.makeDirectory(layout.retired);
      // A missing source is not an error: either another `gc` moved it, or this rename succeeded
      // and was retransmitted after a lost reply.
      if ((await directory.retire(source, target)) === 'taken')
        throw noClobberError(directory, target);
    };
    plan.add(step, { kind: 'retire', path: directory.hostPath(source) });
    taken.add(name);
  };
  const { over, retired } = classifyEpochs(directory, found, { fence, taken });
  for (const epoch of over) move(layout.state(epoch), epoch);
  for (const number of wanted.hasSubmissions ? closedSubmissions(directory) : []) {
    if (taken.has(`submission-${number}`)) continue;
    plan.add(() => createMark(directory, layout.retiredSubmission(number)));
    move(layout.submission(number), `submission-${number}`);
  }
  for (const name of taken) plan.remove(`${layout.retired}/${name}`, 'collect');
  const lastRetirementView = (fence ?? found.views.findLast(isRetirement))?.view ?? 0;
  for (const name of directory.listFresh(layout.aborts) ?? [])
    if (Number.parseInt(name, 10) < lastRetirementView) plan.remove(`${layout.aborts}/${name}`);
  return retired;
};
