/**
 * The RPC procedures through which the root master handles user requests. A CLI command appends its
 * request to the job's request log itself, then calls `flockstep.request` to get the result. A
 * program instead calls `flockstep.pause`, `flockstep.cancel` or `flockstep.add`, which both store
 * the request and return its result.
 *
 * Those three are not safe to repeat, because each execution stores a new request, so their effect
 * class is `outside` (docs/reference/calls.md). If the root master dies after storing the request
 * but before committing the reply, the caller gets the outcome `unknown`.
 */
import { boundedText, isFlockstepError, messageOf } from '../../base/errors/errors.ts';
import { CONTROL_ADD, type ControlAdd } from '../../base/records/generated/control-add.ts';
import { CONTROL_ADDED } from '../../base/records/generated/control-added.ts';
import {
  CONTROL_APPLIED,
  type ControlApplied,
} from '../../base/records/generated/control-applied.ts';
import { CONTROL_CANCEL, type ControlCancel } from '../../base/records/generated/control-cancel.ts';
import { CONTROL_CANCELLED } from '../../base/records/generated/control-cancelled.ts';
import { CONTROL_PAUSE, type ControlPause } from '../../base/records/generated/control-pause.ts';
import { CONTROL_PAUSED } from '../../base/records/generated/control-paused.ts';
import {
  CONTROL_REQUEST,
  type ControlRequest,
} from '../../base/records/generated/control-request.ts';
import { validateItemNeeds } from '../../base/records/items/needs.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import {
  createValidator,
  type Procedure,
  type ProcedureOutcome,
} from '../../coordinator/rpc/index.ts';
import { readAddition } from '../steering/additions.ts';
import { REQUEST_PROCEDURE } from '../steering/confirm.ts';
import { listedPosition, type Appended } from '../steering/log.ts';
import { storeAddOfList, storeCancel, storePause } from '../steering/store.ts';
import type { Membership } from './membership.ts';
import type { JobWork } from './job-work.ts';
import type { Steering } from './steering.ts';

/**
 * The maximum number of per-item outcomes in a reply, as set in schemas/control-applied.json. If a
 * request has more, the reply omits them and the CLI reads them from the ledger.
 */
const OUTCOMES_MAX = 2_000;
/** How long the root master waits for the others to confirm a pause before it replies. */
const CONFIRM_MS_MAX = 15_000;
const CONFIRM_POLL_MS = 50;

/**
 * Converts an error into a reply that rejects the call, which guarantees to the caller that its
 * request was not stored. If the request may have been stored, the error is rethrown instead, and
 * the caller gets the outcome `unknown`.
 */
const refusalFor = (error: unknown): ProcedureOutcome => {
  ignoreFailure(error);
  if (isFlockstepError(error) && error.code === 'E_OUTCOME_UNKNOWN') throw error;
  return { ok: false, text: boundedText(messageOf(error)) };
};

interface RootContext {
  readonly membership: Membership;
  readonly job: JobWork;
  readonly steering: Steering;
}

/** The position in the request log up to which the ledger reflects the requests. */
const appliedPositionOf = ({ job }: RootContext): number | undefined =>
  job.opened?.ledger.selector.applied;

/**
 * Applies the request log up to `position`. The caller may pass a position that does not exist, so
 * an unknown one is first checked against a directory listing.
 */
const handleRequest = async (
  root: RootContext,
  { position }: ControlRequest,
): Promise<ProcedureOutcome> => {
  const { ports, requests } = root.membership;
  const isKnown =
    position <= requests.end.position || position <= (await listedPosition(ports.directory));
  if (isKnown) await root.steering.applyUntil(position);
  return { ok: true, result: buildReply(root, position) };
};

/**
 * Builds the reply for the request at `position`: its effect, or `busy` if it has not been applied
 * yet. `positions` holds the latest transaction number of each ledger shard.
 */
const buildReply = ({ steering, job }: RootContext, position: number): ControlApplied => {
  if (steering.followed.applied < position) return { status: 'busy', positions: [] };
  const effect = steering.effects.get(position) ?? {};
  const fits = (effect.outcomes?.length ?? 0) <= OUTCOMES_MAX;
  const positions = job.opened?.ledger.owners.knownPositions() ?? [];
  return { status: 'applied', positions, ...(fits ? effect : {}) };
};

/** Stores a pause or resume request, and waits a limited time for the other masters to obey it. */
const pause = async (
  root: RootContext,
  { paused }: ControlPause,
  signal: AbortSignal,
): Promise<ProcedureOutcome> => {
  const { ports, view, peers } = root.membership;
  const { clock } = ports;
  const stored = await storePause(ports, view.epoch, paused).catch(refusalFor);
  if ('ok' in stored) return stored;
  const { position } = stored.record;
  await root.steering.applyUntil(position);
  const countUnconfirmed = (): number =>
    peers.ranks.filter((rank) => (peers.frame(rank)?.steering?.obeyed ?? 0) < position).length;
  const untilMs = clock.now() + CONFIRM_MS_MAX;
  while (countUnconfirmed() > 0 && clock.now() < untilMs && !signal.aborted)
    await clock.sleep(CONFIRM_POLL_MS, signal);
  const changed = stored.before.paused !== paused;
  return { ok: true, result: { changed, unconfirmed: countUnconfirmed() } };
};

const cancel = (root: RootContext, { items }: ControlCancel): Promise<ProcedureOutcome> => {
  const { ports, view } = root.membership;
  return storeAndApply(root, () => storeCancel(ports, view.epoch, items, appliedPositionOf(root)));
};

const add = (
  root: RootContext,
  { addition, retryFailed }: ControlAdd,
): Promise<ProcedureOutcome> => {
  const { ports, view, options } = root.membership;
  return storeAndApply(root, async () => {
    const refusal = validateItemNeeds(
      options.needs,
      await readAddition(ports, view.epoch, addition),
    );
    if (refusal !== null) throw new Error(`nothing was added: ${refusal}`);
    return storeAddOfList(ports, view.epoch, addition, {
      retryFailed,
      applied: appliedPositionOf(root),
    });
  });
};

/**
 * Stores and applies a request. This counts as work in progress, so that the job cannot end in
 * between.
 */
const storeAndApply = async (
  root: RootContext,
  store: () => Promise<Appended>,
): Promise<ProcedureOutcome> => {
  const { job, steering } = root;
  const performed = !job.isReady
    ? null
    : job.opened?.work.perform(async () => {
        const [stored] = await Promise.allSettled([store()]);
        if (stored.status === 'fulfilled') await steering.applyUntil(stored.value.record.position);
        return stored;
      });
  if (!performed)
    return {
      ok: false,
      text: 'the request was not stored, because the run is starting or stopping; try again later',
    };
  const stored = await performed;
  if (stored.status === 'rejected') return refusalFor(stored.reason);
  const { outcomes, counts } = buildReply(root, stored.value.record.position);
  const result = counts ?? (outcomes && { outcomes });
  if (result === undefined)
    throw new Error(
      'the request is stored but not applied yet. Do not send it again; ' +
        'it will take effect when another master takes over or the job resumes',
    );
  return { ok: true, result };
};

export const steeringProcedures = (root: RootContext): Procedure[] => {
  if (root.membership.rank !== 0) return [];
  return [
    {
      name: REQUEST_PROCEDURE,
      // The root master would apply the request anyway. The call only makes it do so sooner, so it
      // is safe to repeat.
      effect: 'none',
      checkArguments: createValidator(CONTROL_REQUEST),
      checkResult: createValidator(CONTROL_APPLIED),
      run: (args) => handleRequest(root, args as ControlRequest),
    },
    {
      name: 'flockstep.pause',
      effect: 'outside',
      checkArguments: createValidator(CONTROL_PAUSE),
      checkResult: createValidator(CONTROL_PAUSED),
      run: (args, { signal }) => pause(root, args as ControlPause, signal),
    },
    {
      name: 'flockstep.cancel',
      effect: 'outside',
      checkArguments: createValidator(CONTROL_CANCEL),
      checkResult: createValidator(CONTROL_CANCELLED),
      run: (args) => cancel(root, args as ControlCancel),
    },
    {
      name: 'flockstep.add',
      effect: 'outside',
      checkArguments: createValidator(CONTROL_ADD),
      checkResult: createValidator(CONTROL_ADDED),
      run: (args) => add(root, args as ControlAdd),
    },
  ];
};
