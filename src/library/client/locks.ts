/**
 * The program's side of named locks. The agent acquires and holds the locks, and this side runs the
 * callbacks ("blocks") passed to `withLock`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { FlockstepError, isFlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import { describeLock, LOCK_NAME_CHARACTERS_MAX } from '../../base/records/lock-names.ts';
import type { AgentMessageOf } from '../../coordinator/wire/messages.ts';
import type { WaitOptions } from '../../coordinator/wire/wait.ts';
import { CallSite } from './call-site.ts';
import { orAbort, type AgentConnection } from './lines.ts';

/** What the block of `withLock` or `Cluster.withLock` receives. */
export interface HeldLock {
  /**
   * A fencing token: an integer below 2⁵³ that is greater than that of every earlier holder of this
   * name, even in earlier runs. Tokens are not consecutive.
   */
  readonly token: number;
  /**
   * Aborts when this process learns that it has lost the lock. `withLock` rejects with its reason.
   */
  readonly signal: AbortSignal;
}

interface Block {
  /** The id of the request that acquired the lock. */
  readonly id: number;
  readonly name: string;
  readonly site: CallSite;
  /** Aborted when the lock is lost. */
  readonly lost: AbortController;
  isRunning: boolean;
}

/**
 * The `withLock` blocks that enclose the current async task, across all members in this process.
 */
const enclosingBlocks = new AsyncLocalStorage<readonly Block[]>();

const checkArguments = (name: unknown, block: unknown, options: WaitOptions): void => {
  if (typeof name !== 'string' || name === '' || Array.from(name).length > LOCK_NAME_CHARACTERS_MAX)
    refuseUsage(
      `withLock: the name must be a string of 1 to ${LOCK_NAME_CHARACTERS_MAX} characters`,
    );
  if (/\p{Surrogate}/u.test(name)) refuseUsage('withLock: the name is not valid Unicode');
  if (typeof block !== 'function')
    refuseUsage('withLock: the second argument must be a function; options come third');
  // Reject unknown options. Silently ignoring an option such as `timeout`, which other libraries
  // use, could cause an endless wait.
  const isKnown = (key: string): boolean => key === 'deadlineMs' || key === 'signal';
  if (typeof options !== 'object' || options === null || !Object.keys(options).every(isKnown))
    refuseUsage(
      'withLock: the only valid options are { deadlineMs, signal }; ' +
        'to try the lock without waiting, pass { deadlineMs: 0 }',
    );
  const { deadlineMs = 0 } = options;
  if (typeof deadlineMs !== 'number' || !(deadlineMs >= 0))
    refuseUsage(
      'withLock: deadlineMs must be a number, 0 or more; omit it to wait without a limit',
    );
};

const signalLockLost = (
  { name, site, lost }: Block,
  { code, message, details }: FlockstepError,
): void => {
  const error = new FlockstepError(code, `${describeLock(name)} was lost: ${message}`, { details });
  lost.abort(site.locate(error));
};

export class LockClient {
  private readonly lines: AgentConnection;
  private readonly running = new Set<Block>();
  /** Why this member can no longer hold locks, or null. */
  private loss: FlockstepError | null = null;

  constructor(lines: AgentConnection) {
    this.lines = lines;
  }

  async withLock<T>(
    name: string,
    run: (lock: HeldLock) => T,
    options: WaitOptions,
  ): Promise<Awaited<T>> {
    checkArguments(name, run, options);
    options.signal?.throwIfAborted();
    const site = new CallSite();
    if (this.loss !== null) throw site.locate(this.loss);
    // Ignore blocks that have finished, because an async task can outlive the block that started
    // it.
    const enclosing = (enclosingBlocks.getStore() ?? []).filter(({ isRunning }) => isRunning);
    // Tell the agent which locks this task already holds, so that it can refuse a request for one
    // of them instead of deadlocking.
    const inside = enclosing.filter((outer) => this.running.has(outer)).map(({ id }) => id);
    const answer = this.lines.startRequest({ type: 'lock', name, inside }, options, site);
    const { id, token } = (await orAbort(answer, options)) as AgentMessageOf<'locked'>;
    const block: Block = { id, name, site, lost: new AbortController(), isRunning: true };
    const { signal } = block.lost;
    this.running.add(block);
    try {
      // The lock may have been lost, or the request cancelled, while the grant was in transit.
      if (this.loss !== null) signalLockLost(block, this.loss);
      signal.throwIfAborted();
      options.signal?.throwIfAborted();
      return await enclosingBlocks.run([...enclosing, block], run, { token, signal });
    } finally {
      await this.release(block);
    }
  }

  loseAll(cause: FlockstepError): void {
    this.loss ??= cause;
    for (const block of this.running) signalLockLost(block, cause);
  }

  /**
   * Releases the lock, and throws if it was lost while the block ran. This error replaces any that
   * the block threw, because a block often fails only as a result of its `signal` being aborted.
   */
  private async release(block: Block): Promise<void> {
    block.isRunning = false;
    this.running.delete(block);
    try {
      await this.lines.startRequest({ type: 'unlock', lock: block.id }, {}, block.site);
    } catch (error) {
      if (!isFlockstepError(error)) throw error;
      signalLockLost(block, error);
    }
    block.lost.signal.throwIfAborted();
  }
}
