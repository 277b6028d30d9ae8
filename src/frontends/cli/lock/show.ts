/** Describes who holds a lock, without changing or creating it. */
import { openLock } from '../../../host/lock/acquire.ts';
import type { LockDirectory } from '../../../host/lock/directory.ts';
import { explainFailure } from '../../../host/lock/failures.ts';
import { newHolder, processStatus } from '../../../host/lock/identity.ts';
import { describeHolder, type State } from '../../../host/lock/rules/names.ts';
import { LOCK_TTL_MS } from '../../../base/records/timing.ts';

/** `ageMs` is the time since the holder's last heartbeat. */
const recordOf = (path: string, state: State | null, ageMs: number): object => {
  const record = { schema: 'flockstep-lock-v1', path, token: state?.token ?? null, holder: null };
  if (state?.kind !== 'held') return record;
  const { user, host, pid, job, ttlMs } = state.holder;
  const holder = { user, host, pid, batchJob: job || null, ttlMs, heartbeatAgeMs: ageMs };
  return { ...record, holder };
};

const textOf = (state: State | null, ageMs: number): string => {
  if (state === null) return 'free (not created yet)';
  if (state.kind === 'free') return 'free';
  const isDead = processStatus(state.holder, newHolder(LOCK_TTL_MS.fallback, 'process')) === 'dead';
  const command = state.holder.scope === 'command' ? ', but whose command may still run' : '';
  const fate = isDead ? `, which has exited${command}` : '';
  const age = `${state.silentMs > 0 ? 'at least ' : ''}${Math.floor(ageMs / 1000)} s`;
  return `held by ${describeHolder(state.holder)}${fate}; last heartbeat ${age} ago`;
};

/** Compares this host's clock with the server's, because reading that would take a write. */
const heartbeatAgeMs = async (directory: LockDirectory, state: State | null): Promise<number> => {
  if (state?.kind !== 'held') return 0;
  const renamedAtMs = (await directory.renamedAtMs(state)) || Date.now();
  return state.silentMs + Math.max(0, Math.round(Date.now() - renamedAtMs));
};

export const describeLock = async (path: string, isJson: boolean): Promise<string> => {
  const directory = openLock(path);
  try {
    await directory.revalidateParent();
    await directory.checkMount();
    const states = await directory.read();
    const state = states.findLast(({ kind }) => kind === 'held') ?? states.at(-1) ?? null;
    const ageMs = await heartbeatAgeMs(directory, state);
    return isJson ? JSON.stringify(recordOf(directory.path, state, ageMs)) : textOf(state, ageMs);
  } catch (error) {
    throw explainFailure(directory.path, error);
  }
};
