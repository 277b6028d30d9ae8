/**
 * The root master's steps for opening a job in a view: it sets up the job record, the revision (the
 * stored version of the command), the selection and the request log.
 */
import { configurationDigest } from './configuration.ts';
import { layout } from '../../base/records/layout.ts';
import { SHARDS_MAX, shardsFor } from '../../base/records/limits.ts';
import { revisionRequest } from '../ledger/rules/revisions.ts';
import type { RootValues } from '../../coordinator/members/agreement.ts';
import { ensureJobRecord, warnIfOncePerContentIgnored } from '../ledger/selection/job-record.ts';
import type { Membership } from './membership.ts';
import type { Steering } from './steering.ts';
import { markLimits } from '../changes/limit-marks.ts';
import { commandLimitsOf } from '../scheduler/attempt-limits.ts';
import { checkRepeatedCommand, openRevision } from '../ledger/selection/revisions.ts';
import {
  createSelectionMarker,
  checkCanContinue,
  lastSelection,
} from '../ledger/selection/selections.ts';
import { commandIdentity } from '../template/template.ts';
import { declarationsOf } from '../template/declared-paths.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { isLedgerDeferred, listShards } from '../ledger/deferred.ts';
import { createLedgerOpener } from '../steering/ledger-opener.ts';
import { createMark } from '../../base/async/marks.ts';
import type { Job } from '../../base/records/record-kinds.ts';
import { settleDependencies } from '../changes/dependency-marks.ts';
import { upgradeMarks } from './mark-upgrade.ts';

type Run = Readonly<Record<'revision' | 'selection', number>>;

/**
 * Returns the number of the run's selection. A run with input options normally starts a new
 * selection, which takes the number of the current view. The latest selection is continued instead
 * if:
 * - the run has no input options;
 * - this master is rejoining the run; or
 * - an earlier master started that selection with the same command line.
 */
const openSelection = async (membership: Membership): Promise<number> => {
  const { options, ports, view, isReturning = false } = membership;
  if (options.ownSelections !== undefined) {
    const { selection } = await lastSelection(ports.directory, view.epoch);
    if (options.ownSelections.includes(selection)) return selection;
  }
  const corpus = ports.corpus(view.epoch);
  if (!isReturning && corpus.namesInputs?.() !== false) {
    await createSelectionMarker(ports.directory, view.epoch, view.view, corpus.inputOptions?.());
    return view.view;
  }
  const last = await lastSelection(ports.directory, view.epoch);
  if (options.continuesSelection === true) checkCanContinue(last);
  return last.selection;
};

const startRun = async (membership: Membership, job: Job): Promise<Run> => {
  const { options, ports, view, incarnation } = membership;
  const programs = (await ports.programs?.()) ?? [];
  const request = revisionRequest(
    commandIdentity(options),
    programs,
    options.rerun ?? null,
    declarationsOf(options),
  );
  await checkRepeatedCommand(ports, view.epoch, request, ports.versions?.throwIfDenied);
  const selection = await openSelection(membership);
  const limits = ports.versions && commandLimitsOf(options);
  if (limits) await markLimits(ports, view.epoch, limits);
  const writer = { epoch: view.epoch, incarnation };
  const revision = await openRevision(ports, writer, request, options.scope);
  const isNewJob = job.incarnation === incarnation;
  await settleDependencies(ports, job, { isNewJob });
  await upgradeMarks(ports.directory, job, { isNewJob });
  return { revision, selection };
};

/**
 * Opens the job, and returns the values that all masters must use. `running` is the revision and
 * selection that this master is already working on, if any. If it is null, this starts a new run.
 * That applies even after a view change, because the masters of the first view may have died before
 * recording their command line.
 */
export const openAsRoot = async (
  membership: Membership,
  running: Run | null,
  steering: Steering,
): Promise<RootValues> => {
  const { options, ports, view, incarnation } = membership;
  // Create this before the job record, so that readers recognize the job as an exploration from the
  // start.
  if (options.explore !== undefined) await createMark(ports.directory, layout.coverage(view.epoch));
  // The number of shards cannot be changed later, so a new job gets the maximum if more masters may
  // join it. No extra shards are reserved if the items come from a program in this process
  // (`feeder`).
  const mayGrow = options.join !== undefined && membership.control.feeder === undefined;
  // An agent (`control.member`) without input options may never add an item, so the shards can be
  // created on demand.
  const defersLedger =
    membership.control.member !== undefined && ports.corpus(view.epoch).namesInputs?.() === false;
  const job = await ensureJobRecord(ports.directory, {
    epoch: view.epoch,
    shards: options.shards,
    shardsOfNew: mayGrow ? SHARDS_MAX : shardsFor(options.size),
    configuration: configurationDigest(options),
    incarnation,
    items: options.oncePerContent === true ? 'content' : 'named',
    defersLedger,
  });
  if (running === null) warnIfOncePerContentIgnored(job, options.oncePerContent, ports.log);
  const { revision, selection } = running ?? (await startRun(membership, job));
  await steering.openAsRoot({ creator: job.incarnation, selection });
  // A group's ledger is normally opened only when its first item is added: a master creates the
  // shards, and records that in the request log. Open it now if this run needs it from the start,
  // or if the shards already exist. In the latter case the log entry may be missing, because its
  // writer died or the log was lost.
  const hasShards = (): boolean => listShards(ports.directory, job).length > 0;
  if (isLedgerDeferred(job) && (!defersLedger || (await withRetry(ports.directory, hasShards))))
    await createLedgerOpener(ports, membership.requests).open(job, view.view);
  return { shards: job.shards, round: revision, selection };
};
