/**
 * Plans the removal of stages [P-140]. A stage holds the private files of one attempt, such as
 * {out}. Its name contains the item and the lease token, and it is removed only if that lease can
 * never commit a result. The ledger that `gc` read may be stale, but it is a real past state and
 * tokens only increase, so these rules are safe:
 *
 * - Unknown item, or a lower token in the ledger: keep the stage, because its lease is not visible
 *   yet.
 * - Same token, committing: keep it, because it may hold part of a committed result.
 * - Same token, leased: remove it after revoking the lease.
 * - Same token in any other state, or a higher token: remove it.
 *
 * Stages of other jobs are kept, unless those jobs were retired from this coordination directory.
 *
 * In a legacy layout, stages are grouped in one directory per master, which also holds a marker
 * file. Such a directory is removed after its last stage.
 */
import { basename, dirname } from 'node:path';
import { revokeLeases } from '../../runner/ledger/leases.ts';
import type { TakenLease } from '../../runner/ledger/rules/lease.ts';
import { shardOf } from '../../runner/ledger/rules/ledger.ts';
import { isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { layout } from '../../base/records/layout.ts';
import {
  markerFileIn,
  parseStageName,
  PRINT_DIRECTORY,
  SHARED_DIRECTORY,
  STAGE_DIRECTORY,
  stageOwnerOf,
} from '../../base/records/output-layout.ts';
import { isLegacyStageGroup } from '../../base/records/legacy/stages.ts';
import type { CollectionPlan } from './plan.ts';
import { type Survey, endedMasters } from './survey.ts';

interface LeasedStage extends TakenLease {
  readonly path: string;
}

const isMasterDirectory = (staged: string): boolean =>
  dirname(staged) === STAGE_DIRECTORY && isLegacyStageGroup(basename(staged));

/**
 * Whether a stage is kept (`stays`), removed (`goes`), or removed only after its lease has been
 * revoked (`leased`).
 */
type StageDecision = 'stays' | 'leased' | 'goes';

const decisionFor = ({ ledger }: Survey, { item, token }: TakenLease): StageDecision => {
  const state = ledger?.states[shardOf(item, ledger.shards)]?.items.get(item);
  if (state === undefined || token > state.grants) return 'stays';
  if (token < state.grants) return 'goes';
  return state.phase === 'committing' ? 'stays' : state.phase === 'leased' ? 'leased' : 'goes';
};

/** Resolves to the items whose lease was revoked. The others may have been committed. */
export const revoke = async (
  { job, ledger }: Survey,
  leases: readonly TakenLease[],
): Promise<Set<string>> => {
  if (job === null || ledger === null || leases.length === 0) return new Set();
  const options = { epoch: job.view.epoch, shards: ledger.shards };
  const outcomes = await revokeLeases(options, job.ports, leases);
  return new Set(leases.filter((_, at) => outcomes[at] === 'released').map(({ item }) => item));
};

/**
 * The fallback for a full disk, where leases cannot be revoked. Resolves to the items whose stages
 * can be removed anyway, because their leases will never commit a result. Two things must hold:
 *
 * - The lease's holder has exited, or ran on this host and has died.
 * - A fresh read of the ledger still shows the lease, so the holder did not commit before it ended.
 */
const itemsOfExitedHolders = async (
  found: Survey,
  stages: readonly LeasedStage[],
): Promise<Set<string>> => {
  const { job, ledger } = found;
  if (job === null || ledger === null) return new Set();
  const ended = endedMasters(found);
  for (const member of job.view.members)
    if (job.ports.isMissing(member)) ended.add(member.incarnation);
  const { states, shards } = await job.withoutCache().ledger();
  const isHeldByExitedMaster = ({ item, token }: TakenLease): boolean => {
    const state = states[shardOf(item, shards)]?.items.get(item);
    return state?.phase === 'leased' && state.grants === token && ended.has(state.owner);
  };
  return new Set(stages.filter(isHeldByExitedMaster).map(({ item }) => item));
};

/**
 * Plans to revoke the leases of these stages, and then to remove each stage whose lease has ended.
 */
const planLeasedStages = (
  plan: CollectionPlan,
  found: Survey,
  stages: readonly LeasedStage[],
): void => {
  const { ports, budget } = plan;
  let revoked = new Set<string>();
  plan.add(async () => {
    if (stages.length === 0 || !budget.take()) return;
    try {
      revoked = await revoke(found, stages);
    } catch (error) {
      if (!isExpectedFailure(error)) throw error;
      if (error.code === 'E_NO_SPACE') revoked = await itemsOfExitedHolders(found, stages);
      if (revoked.size === stages.length) return;
      const path = ports.directory.hostPath(layout.ledger(found.job?.view.epoch ?? ''));
      budget.failures.push({
        path,
        text:
          'gc could not update the ledger, so it kept the files of unfinished attempts. ' +
          `Fix this error, then run gc again: ${error.message}`,
      });
    }
  });
  for (const { item, path } of stages) {
    const remove = async (): Promise<'skipped' | void> =>
      revoked.has(item) ? ports.removeTree(path, budget) : 'skipped';
    plan.add(remove, { kind: 'sweep', path });
  }
};

/**
 * Removes a master's directory of stages (the legacy layout) once it contains none.
 *
 * The master may only be stalled. It could then wake up and create another {out} there just as the
 * directory is being removed, and silently lose the files in it. To prevent that, the marker file
 * is removed first. A master that finds its marker missing reruns the attempt [P-76].
 */
const planMasterDirectory = (plan: CollectionPlan, directory: string): void => {
  const { output, removeTree } = plan.ports;
  if (output === null) return;
  const mark = markerFileIn(directory);
  plan.add(async () => {
    if (output.listFresh(directory)?.some((name) => parseStageName(name) !== null) !== false)
      return;
    await removeTree(output.hostPath(mark), plan.budget);
    if (output.listFresh(directory)?.includes(basename(mark)) === false)
      await removeTree(output.hostPath(directory), plan.budget);
  });
};

/**
 * Adds the removal of unneeded stages to the plan. `retired` lists the epochs whose ledgers will
 * have been removed by the time these steps run. Leased stages are removed after the others,
 * because revoking a lease needs disk space and the disk may be full.
 */
export const planStages = (
  plan: CollectionPlan,
  found: Survey,
  retired: ReadonlySet<string>,
): void => {
  const { output, removeTree } = plan.ports;
  if (output === null) return;
  const epoch = found.job?.view.epoch ?? '';
  const isRetiring = retired.has(epoch);
  const retiredOwners = new Set([...retired].map(stageOwnerOf));
  const belongsToThisOrRetiredJob = (directory: string): boolean => {
    const owner = stageOwnerOf(basename(directory));
    return owner === stageOwnerOf(epoch) || retiredOwners.has(owner);
  };
  const decide = (staged: string): StageDecision => {
    // The print directory holds output that is waiting to be printed. A process may still be
    // printing it after its master has exited, and nothing records when it finishes, so these files
    // are kept until the job is retired.
    if (dirname(staged) === PRINT_DIRECTORY) return isRetiring ? 'goes' : 'stays';
    // These are copies made for `--with`. If their master was only stalled, it detects their
    // removal and fails the attempts that used them.
    if (dirname(staged) === SHARED_DIRECTORY)
      return belongsToThisOrRetiredJob(staged) ? 'goes' : 'stays';
    const name = parseStageName(basename(staged));
    if (name === null) return 'stays';
    if (name.owner !== '' && name.owner !== stageOwnerOf(epoch))
      return retiredOwners.has(name.owner) ? 'goes' : 'stays';
    const decision = decisionFor(found, name);
    return isRetiring && (name.owner !== '' || decision === 'leased') ? 'goes' : decision;
  };
  const leased: LeasedStage[] = [];
  for (const staged of found.staged) {
    const [decision, path] = [decide(staged), output.hostPath(staged)];
    if (decision === 'goes') plan.add(() => removeTree(path, plan.budget), { kind: 'sweep', path });
    const name = parseStageName(basename(staged));
    if (decision === 'leased' && name !== null) leased.push({ ...name, path });
  }
  planLeasedStages(plan, found, leased);
  for (const staged of found.staged)
    if (isMasterDirectory(staged) && belongsToThisOrRetiredJob(staged))
      planMasterDirectory(plan, staged);
};
