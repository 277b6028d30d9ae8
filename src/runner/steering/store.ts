/**
 * Appends users' requests to the request log, on behalf of a CLI command or a remote call to root.
 *
 * Guarantee: if a function resolves, it has stored its request exactly once. If it rejects with
 * E_OUTCOME_UNKNOWN, the request may have been stored. After any other error, it was not stored.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import { lastListedSelection, lastSelection } from '../ledger/selection/selections.ts';
import { storeAddition } from './additions.ts';
import { appendRequest, type Appended, type RequestEntry, type WritingPorts } from './log.ts';
import type { ReusedSet } from './rules/reused-set.ts';
import type { RequestState } from './rules/state.ts';

/** Appends a user's request. While `gc` is retiring the job, only a stop is accepted. */
const store = (
  ports: WritingPorts,
  epoch: string | null,
  entry: (state: RequestState) => RequestEntry,
  applied?: number,
): Promise<Appended> => {
  const unlessRetired = (state: RequestState): RequestEntry => {
    const wanted = entry(state);
    if (state.retired !== true || wanted.request.kind === 'stop') return wanted;
    throw new FlockstepError(
      'E_UNANSWERED',
      '`flockstep gc` is retiring the job, so the request had no effect',
      { details: { remedy: 'Let `gc` finish, start a new job, then send the request again.' } },
    );
  };
  return appendRequest(ports, { epoch, entry: unlessRetired, applied, isForUser: true });
};

/**
 * Stores a request to stop the run. With `now`, the running commands are killed. `submission` is
 * the digest of the active `flockstep submit` record, if any. The stop then also applies to its
 * batch jobs.
 */
export const storeStop = (
  ports: WritingPorts,
  epoch: string | null,
  { now, submission }: { readonly now: boolean; readonly submission?: string | undefined },
): Promise<Appended> =>
  store(ports, epoch, () => ({
    request: { kind: 'stop', now },
    facts: submission === undefined ? {} : { stoppedSubmission: submission },
  }));

export const storePause = (
  ports: WritingPorts,
  epoch: string,
  paused: boolean,
): Promise<Appended> =>
  store(ports, epoch, () => ({ request: paused ? { kind: 'pause' } : { kind: 'resume' } }));

/**
 * Stores a request to cancel items. In this and the following functions, `applied` is the number of
 * the last request that the ledger has applied. The new request always gets a higher number (see
 * `AppendOptions`).
 */
export const storeCancel = (
  ports: WritingPorts,
  epoch: string,
  items: readonly string[],
  applied?: number,
): Promise<Appended> =>
  store(ports, epoch, () => ({ request: { kind: 'cancel', items: [...items] } }), applied);

/**
 * Like `storeCancel`, but also takes the `names` of inputs that are not in the ledger yet. Each is
 * cancelled when a master finds it.
 */
export const storeHeldCancel = async (
  ports: WritingPorts,
  epoch: string,
  { items, names }: { readonly items: string[]; readonly names: string[] },
  applied?: number,
): Promise<Appended> => {
  const { selection } = await lastSelection(ports.directory, epoch);
  const request = { kind: 'cancel' as const, items, held: { names, selection } };
  return store(ports, epoch, () => ({ request }), applied);
};

/**
 * Stores a request to retry all failed items. It refers to the last selection whose inputs were
 * fully listed, because the selection of a run that is still listing may not include all the failed
 * items yet.
 */
export const storeRetry = async (
  ports: WritingPorts,
  epoch: string,
  applied?: number,
): Promise<Appended> => {
  const selection = await lastListedSelection(ports.directory, epoch);
  return store(ports, epoch, () => ({ request: { kind: 'retry', selection } }), applied);
};

export interface AddOptions {
  readonly retryFailed: boolean;
  /**
   * Set if batch jobs are queued: the number of the selection that they will start. The items are
   * added to that selection too, because its input options may differ from the current ones.
   */
  readonly nextSelection?: number | undefined;
  /** The position of the last request that the ledger has applied. */
  readonly applied?: number | undefined;
}

/**
 * Stores an `add` request for a list that `storeAddition` has already written. `addition` is the
 * list's digest.
 */
export const storeAddOfList = async (
  ports: WritingPorts,
  epoch: string,
  addition: string,
  { retryFailed, nextSelection, applied }: AddOptions,
): Promise<Appended> => {
  const last = await lastSelection(ports.directory, epoch);
  const next = nextSelection === undefined ? [] : [nextSelection];
  return store(
    ports,
    epoch,
    ({ selection }) => {
      const selections = [Math.max(selection, last.selection), ...next];
      return { request: { kind: 'add', addition, retryFailed, selections } };
    },
    applied,
  );
};

/**
 * Stores `items` as a list, and then an `add` request that refers to it. `options.kept` holds done
 * items that join the selection without running again.
 */
export const storeAdd = async (
  ports: WritingPorts,
  epoch: string,
  items: readonly NewItem[],
  options: AddOptions & { readonly kept?: ReusedSet },
): Promise<Appended> => {
  const addition = await storeAddition(ports, epoch, items, options.kept);
  try {
    return await storeAddOfList(ports, epoch, addition, options);
  } catch (error) {
    // A failed removal is harmless, because a list has no effect unless a request refers to it.
    if (isFlockstepError(error) && error.code !== 'E_OUTCOME_UNKNOWN')
      await ports.directory.remove(layout.addition(epoch, addition)).catch(ignoreFailure);
    throw error;
  }
};
