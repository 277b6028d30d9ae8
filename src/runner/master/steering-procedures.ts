/**
 * Root's procedures for steering. A command stores its request itself, and calls `flockstep.request`
 * for the answer. For a program, `flockstep.pause`, `cancel` and `add` do both.
 *
 * These three procedures have class `outside`, because each execution stores a request. If root dies
 * between that and the reply's commit, the caller learns that the outcome is unknown.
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
import { whyUnreadable } from '../../base/records/items/needs.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { checker, type Procedure, type ProcedureOutcome } from '../../coordinator/rpc/index.ts';
import { readAddition } from '../steering/additions.ts';
import { REQUEST_PROCEDURE } from '../steering/confirm.ts';
import { listedPosition, type Appended } from '../steering/log.ts';
import { storeAddOfList, storeCancel, storePause } from '../steering/store.ts';
import type { Membership } from './membership.ts';
import type { JobWork } from './job-work.ts';
import type { Steering } from './steering.ts';

/** The limit of schemas/control-applied.json. A command reads more outcomes from the ledger. */
const OUTCOMES_MAX = 2_000;
/** How long root's answer to a pause waits for the other masters to follow. */
const FOLLOW_MS_MAX = 15_000;
const FOLLOW_POLL_MS = 50;

/** A refusal means that nothing was stored. Any other failure is thrown, and so is `unknown`. */
const refusalFor = (error: unknown): ProcedureOutcome => {
  ignoreFailure(error);
  if (isFlockstepError(error) && error.code === 'E_OUTCOME_UNKNOWN') throw error;
  return { ok: false, text: boundedText(messageOf(error)) };
};

interface Root {
  readonly membership: Membership;
  readonly job: JobWork;
  readonly steering: Steering;
}

const appliedBy = ({ job }: Root): number | undefined => job.opened?.ledger.selector.applied;

/** The position comes from a caller, so it is not read before a listing shows it. */
const request = async (root: Root, { position }: ControlRequest): Promise<ProcedureOutcome> => {
  const { ports, requests } = root.membership;
  const isKnown =
    position <= requests.end.position || position <= (await listedPosition(ports.directory));
  if (isKnown) await root.steering.applyUntil(position);
  return { ok: true, result: answer(root, position) };
};

const answer = ({ steering, job }: Root, position: number): ControlApplied => {
  if (steering.followed.applied < position) return { status: 'busy', positions: [] };
  const effect = steering.effects.get(position) ?? {};
  const fits = (effect.outcomes?.length ?? 0) <= OUTCOMES_MAX;
  const positions = job.opened?.ledger.owners.knownPositions() ?? [];
  return { status: 'applied', positions, ...(fits ? effect : {}) };
};

const pause = async (
  root: Root,
  { paused }: ControlPause,
  signal: AbortSignal,
): Promise<ProcedureOutcome> => {
  const { ports, view, peers } = root.membership;
  const { clock } = ports;
  const stored = await storePause(ports, view.epoch, paused).catch(refusalFor);
  if ('ok' in stored) return stored;
  const { position } = stored.record;
  await root.steering.applyUntil(position);
  const unconfirmed = (): number =>
    peers.ranks.filter((rank) => (peers.frame(rank)?.steering?.obeyed ?? 0) < position).length;
  const untilMs = clock.now() + FOLLOW_MS_MAX;
  while (unconfirmed() > 0 && clock.now() < untilMs && !signal.aborted)
    await clock.sleep(FOLLOW_POLL_MS, signal);
  const changed = stored.before.paused !== paused;
  return { ok: true, result: { changed, unconfirmed: unconfirmed() } };
};

const cancel = (root: Root, { items }: ControlCancel): Promise<ProcedureOutcome> => {
  const { ports, view } = root.membership;
  return storeAndApply(root, () => storeCancel(ports, view.epoch, items, appliedBy(root)));
};

const add = (root: Root, { addition, retryFailed }: ControlAdd): Promise<ProcedureOutcome> => {
  const { ports, view, options } = root.membership;
  return storeAndApply(root, async () => {
    const why = whyUnreadable(options.needs, await readAddition(ports, view.epoch, addition));
    if (why !== null) throw new Error(`nothing was added: ${why}`);
    return storeAddOfList(ports, view.epoch, addition, { retryFailed, applied: appliedBy(root) });
  });
};

/** Stores the request as work in progress, so that the job does not end before it is applied. */
const storeAndApply = async (
  root: Root,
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
  if (!performed) return { ok: false, text: 'the masters are opening or ending the job' };
  const stored = await performed;
  if (stored.status === 'rejected') return refusalFor(stored.reason);
  const { outcomes, counts } = answer(root, stored.value.record.position);
  const result = counts ?? (outcomes && { outcomes });
  if (result === undefined) throw new Error('the request is stored, and a later root applies it');
  return { ok: true, result };
};

export const steeringProcedures = (root: Root): Procedure[] => {
  if (root.membership.rank !== 0) return [];
  return [
    {
      name: REQUEST_PROCEDURE,
      // The call only hastens what root would do anyway, so it may be executed again.
      effect: 'none',
      checkArguments: checker(CONTROL_REQUEST),
      checkResult: checker(CONTROL_APPLIED),
      run: (args) => request(root, args as ControlRequest),
    },
    {
      name: 'flockstep.pause',
      effect: 'outside',
      checkArguments: checker(CONTROL_PAUSE),
      checkResult: checker(CONTROL_PAUSED),
      run: (args, { signal }) => pause(root, args as ControlPause, signal),
    },
    {
      name: 'flockstep.cancel',
      effect: 'outside',
      checkArguments: checker(CONTROL_CANCEL),
      checkResult: checker(CONTROL_CANCELLED),
      run: (args) => cancel(root, args as ControlCancel),
    },
    {
      name: 'flockstep.add',
      effect: 'outside',
      checkArguments: checker(CONTROL_ADD),
      checkResult: checker(CONTROL_ADDED),
      run: (args) => add(root, args as ControlAdd),
    },
  ];
};
