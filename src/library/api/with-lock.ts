/** Runs a block under the lock on a path (host/lock). */
import { AsyncLocalStorage } from 'node:async_hooks';
import { fileURLToPath } from 'node:url';
import { refuseUsage } from '../../base/errors/errors.ts';
import { callForeign } from '../../base/errors/expected-failures.ts';
import { printable } from '../../base/strings/words.ts';
import { acquire } from '../../host/lock/acquire.ts';
import type { Holding } from '../../host/lock/holding.ts';
import { LOCK_TTL_MS } from '../../base/records/timing.ts';
import type { HeldLock } from '../client/locks.ts';

/** The options of `withLock`. */
export interface LockOptions {
  /**
   * How long to wait for the lock. 0 tries once, which waits only until it is clear whether the
   * holder is alive. Default: no limit.
   */
  readonly deadlineMs?: number | undefined;
  /** Aborting ends the wait, which rejects with the signal's reason. It does not end the block. */
  readonly signal?: AbortSignal | undefined;
  /** Others may take the lock if this host is silent for this long, from 1 s to a day. Default: 30 s. */
  readonly ttlMs?: number | undefined;
  /** Receives a line about a long wait or a takeover. Default: `console.warn`. */
  readonly log?: ((text: string) => void) | undefined;
}

const OPTION_NAMES = ['deadlineMs', 'signal', 'ttlMs', 'log'];

/** The blocks that enclose the current async task. A task can outlive the block that started it. */
const enclosingBlocks = new AsyncLocalStorage<readonly Holding[]>();
const runningBlocks = new Set<Holding>();

const checkedPath = (path: unknown): string => {
  const text = path instanceof URL && path.protocol === 'file:' ? fileURLToPath(path) : path;
  if (typeof text !== 'string' || text === '' || /[\0\p{Surrogate}]/u.test(text))
    refuseUsage('withLock: the first argument must be a path');
  return text;
};

const checkOptions = (options: LockOptions): void => {
  // Ignoring an option of another library, such as `timeout`, could cause an endless wait.
  const isKnown = (key: string): boolean => OPTION_NAMES.includes(key);
  if (typeof options !== 'object' || options === null || !Object.keys(options).every(isKnown))
    refuseUsage(`withLock: the only valid options are { ${OPTION_NAMES.join(', ')} }`);
  const { deadlineMs = 0, ttlMs = LOCK_TTL_MS.fallback, signal, log } = options;
  if (typeof deadlineMs !== 'number' || !(deadlineMs >= 0))
    refuseUsage(
      'withLock: deadlineMs must be a number, 0 or more; omit it to wait without a limit',
    );
  if (typeof ttlMs !== 'number' || !(ttlMs >= LOCK_TTL_MS.least && ttlMs <= LOCK_TTL_MS.most))
    refuseUsage(
      `withLock: ttlMs must be a number from ${LOCK_TTL_MS.least} to ${LOCK_TTL_MS.most}`,
    );
  if (signal !== undefined && typeof signal?.throwIfAborted !== 'function')
    refuseUsage('withLock: signal must be an AbortSignal');
  if (log !== undefined && typeof log !== 'function')
    refuseUsage('withLock: log must be a function');
};

const warn = (text: string): void => console.warn(`flockstep: ${text}`);

/** Throws if the lock was lost. That error replaces the block's own, which it has often caused. */
const release = async (holding: Holding): Promise<void> => {
  runningBlocks.delete(holding);
  const loss = await holding.release();
  if (loss !== null) throw loss;
};

/**
 * Runs `block` while holding the lock at `path`, and returns its result. The lock excludes every
 * program on any host that uses the same path, including `flockstep lock` and Python's
 * `flockstep.Lock`. It stays held while the block computes without yielding, and is released if the
 * process dies. If `withLock` resolves, the lock was held throughout. See docs/how-to/locks.md.
 *
 * @param path - The lock, which is a directory that is created on first use. Its parent must exist.
 * @throws `E_EXCHANGE` with the reason `deadline` if the lock was not acquired in time.
 * @throws `E_LOCK` when the block ends, if the lock was lost.
 * @throws `E_USAGE` if it is called inside a block of the same lock.
 * @throws `E_DIRECTORY` if `path` cannot be a lock, or `E_NOT_QUALIFIED` if its mount is unsafe.
 * @example
 * ```ts
 * await withLock('model.lock', ({ token }) => console.log(`building with token ${token}`), {
 *   deadlineMs: 60_000,
 * });
 * ```
 */
export const withLock = async <T>(
  path: string | URL,
  block: (lock: HeldLock) => T,
  options: LockOptions = {},
): Promise<Awaited<T>> => {
  const location = checkedPath(path);
  if (typeof block !== 'function')
    refuseUsage('withLock: the second argument must be a function; options come third');
  checkOptions(options);
  const { deadlineMs = Infinity, ttlMs = LOCK_TTL_MS.fallback, signal, log = warn } = options;
  const enclosing = (enclosingBlocks.getStore() ?? []).filter((each) => runningBlocks.has(each));
  const holding = await acquire(location, {
    deadlineMs,
    ttlMs: Math.round(ttlMs),
    signal,
    scope: 'process',
    enclosing: enclosing.map(({ holder }) => holder.nonce),
    // A logger that throws must not interrupt an acquisition halfway.
    log: (text) => void callForeign(() => log(printable(text))),
  });
  runningBlocks.add(holding);
  try {
    const held = { token: holding.token, signal: holding.signal };
    return await enclosingBlocks.run([...enclosing, holding], block, held);
  } finally {
    await release(holding);
  }
};
