/**
 * The lock of one shard, held for one transaction. It makes writing fast and fair, but safety does
 * not depend on it. So after a timeout or a transient error the writer continues without it, and a
 * failed release is only logged.
 */
import { FlockstepError, isFlockstepError, messageOf } from '../../../base/errors/errors.ts';
import type { LockDescriptor } from '../../../base/ports/locks.ts';
import { layout } from '../../../base/records/layout.ts';
import { mayBeTransient } from '../../../base/errors/file-failure.ts';
import type { LedgerContext } from '../types.ts';
import { isTransientStoreError } from '../../../base/async/retry-policy.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';

export const LOCK_TIMEOUT_MS = 1_000;
const PAUSE_MS_MAX = 16;
/**
 * The holder needs about this many round trips to the server for its transaction, so polling faster
 * is useless.
 */
const ROUND_TRIPS = 4;

const mayContinueAfter = (error: unknown): boolean =>
  (isFlockstepError(error) && error.code === 'E_NO_SPACE') || isTransientStoreError(error);

export const releaseShardLock = async (
  { ports }: Pick<LedgerContext, 'ports'>,
  shard: number,
  lock: LockDescriptor,
): Promise<void> => {
  try {
    await lock.close();
  } catch (error) {
    ignoreFailure(error);
    ports.log.warn(
      { shard, error: messageOf(error) },
      'results are not at risk, but closing a ledger lock file failed with this error',
    );
  }
};

/**
 * Takes a shard's lock, or resolves to null if it was not acquired in time. With `triesOnce`, it
 * does not wait for another holder. Each view has its own lock file (`layout.shardLock`).
 */
export const acquireShardLock = async (
  context: LedgerContext,
  shard: number,
  view: number,
  triesOnce: boolean,
): Promise<LockDescriptor | null> => {
  const { ports, counters, lockTimeoutMs, epoch } = context;
  const path = layout.shardLock(epoch, shard, view);
  const deadline = ports.clock.now() + lockTimeoutMs;
  let descriptor: LockDescriptor;
  try {
    descriptor = await ports.locks.open(path, { create: true });
  } catch (error) {
    if (!mayContinueAfter(error)) throw error;
    counters.lockTimeouts++;
    return null;
  }
  const nextPauseMs = doublingPauses(1, PAUSE_MS_MAX);
  for (;;) {
    const attemptStartMs = ports.clock.now();
    // With `--lock names`, locking creates a file, and throws if that fails.
    const outcome = await descriptor.tryExclusive().catch((error: unknown) => {
      if (!mayContinueAfter(error)) throw error;
      return null;
    });
    const roundTripMs = ports.clock.now() - attemptStartMs;
    if (outcome?.kind === 'acquired') return descriptor;
    if (outcome === null || (outcome.kind === 'failed' && mayBeTransient(outcome.errno))) {
      counters.lockTimeouts++;
      break;
    }
    if (outcome.kind === 'failed') {
      await releaseShardLock(context, shard, descriptor);
      const place = ports.directory.hostPath(path);
      throw new FlockstepError('E_LOCK', `flock ${place}: ${outcome.errno} (${outcome.text})`, {
        details: { path, errno: outcome.errno },
      });
    }
    if (context.halted() || triesOnce) break;
    if (ports.clock.now() >= deadline) {
      counters.lockTimeouts++;
      const seconds = lockTimeoutMs / 1000;
      ports.log.info(
        { isLockHeld: true, path },
        `after waiting ${seconds} s, the master continued safely but more slowly ` +
          `without the ledger lock`,
      );
      break;
    }
    const jitter = Number.parseInt(ports.random.hex(1), 16) / 256;
    const pauseMs = Math.max(nextPauseMs(), ROUND_TRIPS * roundTripMs);
    await ports.clock.sleep(pauseMs * (0.5 + jitter));
  }
  await releaseShardLock(context, shard, descriptor);
  return null;
};
