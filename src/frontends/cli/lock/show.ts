/** Describes who holds a lock, without changing or creating it. */
import { openLock } from '../../../host/lock/acquire.ts';
import { explainFailure } from '../../../host/lock/failures.ts';
import { newHolder, processStatus } from '../../../host/lock/identity.ts';
import { describeHolder, TTL_MS, type State } from '../../../host/lock/rules/names.ts';

const recordOf = (path: string, state: State | null): object => {
  const record = { schema: 'flockstep-lock-v1', path, token: state?.token ?? null, holder: null };
  if (state?.kind !== 'held') return record;
  const { user, host, pid, job, ttlMs } = state.holder;
  return { ...record, holder: { user, host, pid, batchJob: job || null, ttlMs } };
};

const textOf = (state: State | null): string => {
  if (state === null) return 'free (not created yet)';
  if (state.kind === 'free') return 'free';
  const isDead = processStatus(state.holder, newHolder(TTL_MS.fallback, 'process')) === 'dead';
  const held = `held by ${describeHolder(state.holder)}`;
  if (!isDead) return held;
  return `${held}, which has exited${state.holder.scope === 'command' ? ', but whose command may still run' : ''}`;
};

export const describeLock = async (path: string, isJson: boolean): Promise<string> => {
  const directory = openLock(path);
  try {
    await directory.checkMount();
    const state = await directory.read();
    return isJson ? JSON.stringify(recordOf(directory.path, state)) : textOf(state);
  } catch (error) {
    throw explainFailure(directory.path, error);
  }
};
