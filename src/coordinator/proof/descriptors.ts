/**
 * Opens and checks the file descriptors that one lock proof needs, and closes them all when it
 * ends. The lock files are in the job's state directory, called the state root.
 *
 * Guarantee: every descriptor is closed exactly once, even if its open call returns after the
 * caller has timed out. If a close hangs forever, the kernel keeps the descriptor.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import type {
  DirectoryAnchor,
  FileIdentity,
  LockDescriptor,
  LockOutcome,
} from '../../base/ports/locks.ts';
import { kindOfLockCall, lockFailure } from '../../base/errors/failure-kinds.ts';
import { layout } from '../../base/records/layout.ts';
import { LOCK_FAILURES } from './rules/messages.ts';
import { retryProofStep } from '../../base/async/retry-policy.ts';
import {
  boundedBy,
  ignoreOrdinaryError,
  FAIR_FRACTION,
  type Bounded,
} from '../../base/async/containment.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { LOCK_TEXTS } from '../../base/records/lock-texts.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { lockRecord } from './rules/digest.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

/**
 * Local operations time out up to this long before the proof's deadline, which leaves time to
 * report the failure to the peers.
 */
const OPERATION_MARGIN_MS_MAX = 1000;
const OPERATION_MARGIN_FRACTION = 0.3;

const CLOSE_GRACE_MS = 1000;
/** Longest sleep between attempts to open a file that another client has just created. */
const BACKOFF_MS_MAX = 50;

/**
 * Limits the queued lock calls. A master performs them in order, so a proof among hundreds of
 * clients could otherwise delay the ledger's lock calls by seconds [P-175].
 */
const CALLS_AT_ONCE = 4;

/** Makes a lock call for each item, a few at a time. */
export const callForEach = async <T, R>(
  items: readonly T[],
  call: (item: T) => Promise<R>,
): Promise<R[]> => {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += CALLS_AT_ONCE)
    results.push(...(await Promise.all(items.slice(at, at + CALLS_AT_ONCE).map(call))));
  return results;
};

export const sameFile = (left: FileIdentity, right: FileIdentity): boolean =>
  left.device === right.device && left.inode === right.inode;

/** The error for an unexpected outcome of a lock call. `message` formats the outcome's description. */
export const lockOutcomeError = (
  outcome: LockOutcome,
  message: (state: string) => string,
): FlockstepError =>
  outcome.kind === 'failed'
    ? lockFailure(kindOfLockCall(outcome), message(`failed: ${outcome.text}`))
    : lockFailure('other', message(outcome.kind));

interface Closable {
  close(): Promise<void>;
}

/**
 * True if the error may only mean that the file or its content is not yet visible on this client.
 */
const mayBeVisibilityDelay = (error: unknown): boolean =>
  error instanceof FlockstepError &&
  (error.details.tooEarly === true || error.details.errno === 'ENOENT');

/**
 * The identities of the state root and lock files in earlier proofs. The next proof must find the
 * same files, because a replaced file has a different lock from the one that other masters may hold
 * [P-99].
 */
export interface ProvedFiles {
  root: FileIdentity | null;
  /**
   * The identity of each lock file, keyed by file name. Names are unique across views, because each
   * view has its own lock files [P-185].
   */
  readonly locks: Map<string, FileIdentity>;
}

export const emptyProvedFiles = (): ProvedFiles => ({ root: null, locks: new Map() });

interface DescriptorSources extends Pick<ControlPorts, 'locks' | 'clock'> {
  readonly proved?: ProvedFiles;
  /** The deadline of the proof, on the monotonic clock. */
  readonly deadlineMs: number;
  readonly epoch: string;
  /**
   * The view number, or the label of a joiner's trial proof. It is part of the lock files' names.
   */
  readonly view: number | string;
  readonly directory: Pick<SharedDirectory, 'listFresh'>;
}

export class ProofDescriptors {
  /** Runs a local operation, and fails it if it has not finished by the deadline. */
  readonly bounded: Bounded;
  /** The same, for an operation on a lock file. */
  readonly boundedLockCall: Bounded;
  readonly #sources: DescriptorSources;
  readonly #proved: ProvedFiles;
  /** The content that every lock file must have. */
  readonly #record: Uint8Array;
  /** The deadline for local operations, shortly before the proof's own. */
  readonly #untilMs: number;
  readonly #open = new Set<Closable>();
  #isClosed = false;

  constructor(sources: DescriptorSources) {
    const { clock, deadlineMs } = sources;
    const budgetMs = Math.max(0, deadlineMs - clock.now());
    const marginMs = Math.min(OPERATION_MARGIN_MS_MAX, budgetMs * OPERATION_MARGIN_FRACTION);
    this.#sources = sources;
    this.#proved = sources.proved ?? emptyProvedFiles();
    this.#record = lockRecord(sources.epoch);
    this.#untilMs = deadlineMs - marginMs;
    const fairMs = budgetMs * FAIR_FRACTION;
    this.bounded = boundedBy(clock, this.#untilMs, fairMs);
    this.boundedLockCall = boundedBy(clock, this.#untilMs, fairMs, ignoreFailure, 'lock-call-hung');
  }

  /** Opens the state root at the start of a proof, and checks that it is the one proved before. */
  async openAndCheckRoot(): Promise<DirectoryAnchor> {
    const root = await this.#retryUntilVisible(layout.epochs, () => this.openRoot());
    const before = this.#proved.root;
    if (before !== null && !sameFile(root.identity, before))
      throw new FlockstepError('E_LOCK', LOCK_FAILURES.rootBetween);
    this.#proved.root = root.identity;
    return root;
  }

  /** True if an earlier proof in this view has opened the lock files and verified their content. */
  get isProvedBefore(): boolean {
    return this.#proved.locks.has(layout.clusterLock(this.#sources.view, 0));
  }

  /** Opens the state root by its path. */
  openRoot(): Promise<DirectoryAnchor> {
    const { epoch, locks } = this.#sources;
    const opening = (): Promise<DirectoryAnchor> => locks.anchor(layout.state(epoch));
    return this.#retry(() => this.#openTracked('opening the state root', opening));
  }

  #retry<T>(step: () => T | Promise<T>): Promise<T> {
    return retryProofStep({ clock: this.#sources.clock, deadlineMs: this.#untilMs }, step);
  }

  /** Opens a descriptor and tracks it. One that arrives after `closeAll` is closed at once. */
  async #openTracked<T extends Closable>(
    what: string,
    opening: () => Promise<T>,
    bounded = this.bounded,
  ): Promise<T> {
    const opened = await bounded(what, opening, (late) => late.close());
    if (!this.#isClosed) this.#open.add(opened);
    else opened.close().catch(ignoreFailure);
    return opened;
  }

  /**
   * Opens the file for the free lock of master `rank`, creating it if necessary. A free lock is one
   * that no other master tries to take, so that master's request for it must succeed. This check
   * rules out a file system that only appears to exclude contenders because it refuses every lock.
   * A master on another client also opens the file, which forces the lock request to go to the
   * server [P-85].
   */
  openFreeLock(rank: number): Promise<LockDescriptor> {
    const { epoch, view, locks } = this.#sources;
    const path = `${layout.state(epoch)}/${layout.freeLock(view, rank)}`;
    const opening = (): Promise<LockDescriptor> => locks.open(path, { create: true });
    return this.#retry(() => this.#openTracked('opening a free lock', opening));
  }

  /**
   * Opens lock file number `file` in the directory `anchor`, and checks that it is the same file as
   * before. Its content is verified on the first open in a view, and when a holder reopens it at
   * the end of a proof (`isReopening`) [P-44].
   */
  async openLock(
    anchor: DirectoryAnchor,
    file: number,
    isReopening = false,
  ): Promise<LockDescriptor> {
    const { epoch, view } = this.#sources;
    const name = layout.clusterLock(view, file);
    const before = this.#proved.locks.get(name);
    const open = (): Promise<LockDescriptor> =>
      this.#openTracked(
        `opening the ${LOCK_TEXTS.lockFile}`,
        () => anchor.openLock(name),
        this.boundedLockCall,
      );
    const verifiesContent = before === undefined || isReopening;
    const opening = (): Promise<LockDescriptor> =>
      this.#retry(verifiesContent ? async () => this.#verifyContent(await open()) : open);
    if (before === undefined) {
      const lock = await this.#retryUntilVisible(layout.state(epoch), opening);
      this.#proved.locks.set(name, lock.identity);
      return lock;
    }
    const lock = await opening().catch((error: unknown) => {
      // This client has opened the file before, so its absence cannot be a visibility delay.
      if (isReopening || !mayBeVisibilityDelay(error)) throw error;
      throw new FlockstepError('E_LOCK', LOCK_FAILURES.missing);
    });
    if (sameFile(lock.identity, before)) return lock;
    throw new FlockstepError(
      'E_LOCK',
      isReopening ? LOCK_FAILURES.path : LOCK_FAILURES.pathBetween,
    );
  }

  async #verifyContent(descriptor: LockDescriptor): Promise<LockDescriptor> {
    const content = await this.boundedLockCall(`reading the ${LOCK_TEXTS.lockFile}`, () =>
      descriptor.read(),
    );
    if (Buffer.compare(content, this.#record) === 0) return descriptor;
    await this.close(descriptor);
    // A prefix of the expected content may only mean that the rest is not visible yet.
    const isPrefix = Buffer.compare(content, this.#record.subarray(0, content.length)) === 0;
    throw new FlockstepError('E_LOCK', LOCK_FAILURES.record, { details: { tooEarly: isPrefix } });
  }

  /**
   * Retries until the name and content of a file that another client has just created are visible.
   * That takes a second on GlusterFS and 5 s on CephFS, and is not a lock failure. Unexpected
   * content fails immediately.
   */
  async #retryUntilVisible<T>(parent: SharedPath, attempt: () => Promise<T>): Promise<T> {
    const { clock, directory } = this.#sources;
    const nextPauseMs = doublingPauses(1, BACKOFF_MS_MAX);
    for (;;) {
      const backoffMs = nextPauseMs();
      try {
        return await attempt();
      } catch (error) {
        if (
          !mayBeVisibilityDelay(error) ||
          this.#isClosed ||
          clock.now() + backoffMs > this.#untilMs
        )
          throw error;
      }
      await clock.sleep(backoffMs);
      // A fresh listing makes a client that has cached the name as absent ask the server again.
      await this.#retry(() => directory.listFresh(parent));
    }
  }

  /** Closing a lock descriptor releases its lock, so a failed close fails the proof. */
  async close(each: Closable): Promise<void> {
    if (!this.#open.delete(each)) return;
    await this.bounded('closing a descriptor', () => each.close());
  }

  /**
   * Closes all open descriptors, and runs the caller's own cleanup, `cleanUp`. Ignores errors,
   * because the proof's outcome is already decided. Closing continues in the background if it takes
   * longer than `CLOSE_GRACE_MS`.
   */
  async closeAll(cleanUp: () => Promise<void>): Promise<void> {
    const { clock } = this.#sources;
    const quietly = (operation: () => Promise<unknown>): Promise<unknown> =>
      boundedBy(clock, clock.now() + CLOSE_GRACE_MS)('closing', operation).catch(
        ignoreOrdinaryError,
      );
    this.#isClosed = true;
    const open = [...this.#open];
    this.#open.clear();
    const closeEach = (): Promise<unknown> =>
      callForEach(open, (each) => quietly(() => each.close()));
    await Promise.all([quietly(closeEach), quietly(cleanUp)]);
  }
}
