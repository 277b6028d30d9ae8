/**
 * Performs this master's part of each phase of a lock proof: opening, locking, writing and reading
 * [P-47]. Some masters (the holders) each take a lock, and the others check that they cannot take
 * it. Before unlocking, a holder writes a random value to its nonce file. Another master (its
 * successor) then takes the lock and must read that value back.
 *
 * Guarantee: every asynchronous operation is bounded by the proof's deadline, and every descriptor
 * is closed at the end, even if its open call returns late. Synchronous reads and writes of the
 * directory have no time limit.
 */
import { assertNever } from '../../base/errors/assert.ts';
import {
  locksOfKind,
  type DirectoryAnchor,
  type LockDescriptor,
  type LockOutcome,
} from '../../base/ports/locks.ts';
import { lockRecord } from './rules/digest.ts';
import { layout } from '../../base/records/layout.ts';
import {
  freeLockOwnersOf,
  READ_METHODS,
  type ProofPhase,
  type ProofProgress,
  type ProofLock,
  type ReadMethod,
} from './rules/phases.ts';
import { failedMessage, LOCK_FAILURES, passedMessage } from './rules/messages.ts';
import type { PayloadPhase } from '../../base/records/generated/payload-phase.ts';
import { describe, mustPropagate, type Bounded } from '../../base/async/containment.ts';
import {
  callForEach,
  ProofDescriptors,
  sameFile,
  lockOutcomeError,
  type ProvedFiles,
} from './descriptors.ts';
import { retryOutcome, retryProofStep } from '../../base/async/retry-policy.ts';
import { storeErrnoOf } from '../../base/errors/errors.ts';
import { kindOfError, lockFailure } from '../../base/errors/failure-kinds.ts';
import { NonceFiles, type NonceReadings } from './nonce-files.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';
import { LOCK_TEXTS } from '../../base/records/lock-texts.ts';
import { ProofNames, type NameSources } from './names.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { doublingPauses } from '../../base/async/waiting.ts';
import { NAME_VISIBLE_MS_MAX } from '../../base/records/timing.ts';

/** Poll interval while waiting for a holder's write to become visible. */
const POLL_MS = 5;

/** The read methods that returned the expected nonce, which a null reading indicates. */
const currentReadMethods = (readings: NonceReadings): ReadMethod[] =>
  READ_METHODS.filter((way) => readings.problems[way] === null);

/** Unwraps a value that an earlier phase must have set. */
const required = <T>(value: T | null | undefined): T => {
  if (value === null || value === undefined)
    throw lockFailure('other', 'a phase of the proof was left out');
  return value;
};

export interface ProofSources
  extends NameSources, Pick<ControlPorts, 'locks' | 'random' | 'clock'> {
  /** Default: flock. */
  readonly lock?: LockKind;
  readonly deadlineMs: number;
  /** Nonce files that are reused across proofs. By default, this proof creates its own. */
  readonly nonceFiles?: NonceFiles;
  /**
   * The identities of the files that earlier proofs tested. This proof adds the files that it
   * tests.
   */
  readonly proved?: ProvedFiles;
}

export class ProofSteps {
  /** Runs an asynchronous operation, and fails if it outlasts the proof's deadline. */
  readonly bounded: Bounded;
  readonly #input: ProofSources;
  readonly #nonceFiles: NonceFiles;
  #oldNonceFiles: readonly string[] = [];
  readonly #descriptors: ProofDescriptors;
  /** Null unless the kind of lock is `names`. */
  readonly #names: ProofNames | null;
  /** The open directory that holds the lock files; null until the `prepare` phase. */
  #root: DirectoryAnchor | null = null;
  /** The key is the number of the lock file. */
  readonly #locks = new Map<number, LockDescriptor>();
  /** A lock file that no other master locks. See `#takeFreeLock`. */
  #freeLock: LockDescriptor | null = null;
  /** When this master finished its part of the `released` phase. */
  #releasedAtMs = 0;

  constructor(input: ProofSources) {
    this.#input = input;
    const locks = locksOfKind(input.locks, () => input.lock ?? 'flock');
    this.#descriptors = new ProofDescriptors({ ...input, locks });
    this.bounded = this.#descriptors.bounded;
    this.#names = input.lock === 'names' ? new ProofNames(input, this.bounded) : null;
    this.#nonceFiles = input.nonceFiles ?? new NonceFiles(input, input.epoch);
  }

  /**
   * Closes the proof's descriptors and cleans up its nonce files. If the proof had no error
   * (`isClean`), also removes the files that stood in for locks under `--lock names`. This cannot
   * fail the proof or delay it for long.
   */
  cleanUp(isClean: boolean): Promise<void> {
    const { nonceFiles: reused } = this.#input;
    return this.#descriptors.closeAll(async () => {
      await (reused ? reused.removeFreshFile() : this.#nonceFiles.close());
      if (isClean) await this.#names?.remove();
    });
  }

  /**
   * Runs this master's part of a phase and returns its message, which reports any ordinary failure.
   */
  async run(phase: ProofPhase, progress: ProofProgress): Promise<PayloadPhase> {
    const { rank } = this.#input;
    try {
      return passedMessage(rank, await this.#step(phase, progress));
    } catch (error) {
      if (mustPropagate(error)) throw error;
      return failedMessage(rank, describe(error), kindOfError(error));
    }
  }

  /**
   * Runs this master's part of a phase, and returns the additional fields of its success message.
   * With `--lock names`, exclusive file creation replaces each lock [P-105].
   */
  async #step(
    phase: ProofPhase,
    progress: ProofProgress,
  ): Promise<Parameters<typeof passedMessage>[1]> {
    const { rank } = this.#input;
    const names = this.#names;
    const ownLock = progress.locks.find(({ holder }) => holder === rank);
    switch (phase) {
      case 'prepare':
        return this.#prepare(progress);
      case 'open':
        return this.#open(progress);
      case 'raced': {
        const nonce = await required(names).race();
        await this.#sweep(progress);
        return { nonce };
      }
      case 'held':
        return (
          ownLock && (names?.take(ownLock, 'holder') ?? this.#take(ownLock, LOCK_FAILURES.held))
        );
      case 'excluded': {
        const others = progress.locks.filter((lock) => lock !== ownLock);
        if (names === null) await this.#contend(others);
        else for (const lock of others) await names.lose(lock);
        return this.#cacheOldNonce(progress);
      }
      case 'released': {
        const message = ownLock && (await this.#release(ownLock));
        this.#releasedAtMs = this.#input.clock.now();
        return message;
      }
      case 'reacquired':
        return this.#reacquire(progress);
      case 'namespace-identity-closed':
        if (names !== null) await names.checkRace();
        return this.#checkPathsUnchanged(ownLock ?? progress.locks[rank % progress.locks.length]);
      case 'attested':
        // Close this master's lock file to confirm that it never lost the lock. Locks are held by a
        // helper process, and closing fails if that process has died [P-39].
        return ownLock && this.#unlock(ownLock);
      default:
        return assertNever(phase, 'phase');
    }
  }

  /**
   * Opens the directory of the lock files. The lowest rank on each client also creates its lock
   * files and its nonce file, and returns the nonce file's name in the `nonce` field.
   */
  async #prepare({ topology }: ProofProgress): Promise<{ nonce: string } | undefined> {
    const { rank } = this.#input;
    this.#root = await this.#descriptors.openAndCheckRoot();
    if (this.#shouldSweep(topology))
      this.#oldNonceFiles = await retryProofStep(this.#input, () => this.#nonceFiles.list());
    const index = topology.representatives.indexOf(rank);
    if (index < 0) return undefined;
    const creating = this.bounded('making the nonce file', () => this.#nonceFiles.open());
    if (this.#names !== null) return { nonce: await creating };
    const [nonce] = await Promise.all([
      creating,
      // Do not recreate a lock file that an earlier proof created. If it has disappeared, the proof
      // must fail.
      this.#descriptors.isProvedBefore ? undefined : this.#createLockFile(index),
      ...freeLockOwnersOf(topology, rank).map((owner) => this.#descriptors.openFreeLock(owner)),
    ]);
    return { nonce };
  }

  /** Creates the lock file with its expected content, unless it exists. */
  async #createLockFile(file: number): Promise<void> {
    const { directory, epoch, view } = this.#input;
    const name = layout.clusterLock(view, file);
    const found = await retryProofStep(this.#input, () =>
      this.#descriptors.boundedLockCall(`preparing the ${LOCK_TEXTS.lockFile}`, () =>
        required(this.#root).prepareLock(name, lockRecord(epoch)),
      ),
    );
    if (found !== 'different') return;
    throw lockFailure(
      'other',
      LOCK_FAILURES.foreign(directory.hostPath(`${layout.state(epoch)}/${name}`)),
    );
  }

  /**
   * Opens all the lock files. Every master does this before any file is locked, because SMB refuses
   * to open a locked file [P-66].
   */
  async #open(progress: ProofProgress): Promise<undefined> {
    const { rank } = this.#input;
    const { locks } = progress;
    await this.#sweep(progress);
    const root = required(this.#root);
    const opening = callForEach(locks, async ({ file }) => {
      this.#locks.set(file, await this.#descriptors.openLock(root, file));
    });
    [this.#freeLock] = await Promise.all([this.#descriptors.openFreeLock(rank), opening]);
  }

  /**
   * Whether this master removes leftover nonce files. Only the lowest rank does, and only in a
   * view's first proof, because later it could remove files that renewals reuse.
   */
  #shouldSweep(topology: ProofProgress['topology']): boolean {
    const { rank, generation } = this.#input;
    const isFirst = this.#names === null ? !this.#descriptors.isProvedBefore : generation === 0n;
    return rank === topology.members[0]?.rank && isFirst;
  }

  async #sweep({ topology, nonceFiles }: ProofProgress): Promise<void> {
    if (this.#shouldSweep(topology))
      await this.bounded('sweeping old nonce files', () =>
        this.#nonceFiles.sweep(this.#oldNonceFiles, new Set(nonceFiles.values())),
      );
  }

  async #take(lock: ProofLock, failure: (state: string) => string): Promise<undefined> {
    const outcome = await this.#tryExclusive(this.#lockOf(lock));
    if (outcome.kind !== 'acquired') throw lockOutcomeError(outcome, failure);
  }

  /** Checks that this master is refused each of the locks that other masters hold. */
  async #contend(others: readonly ProofLock[]): Promise<void> {
    const tries = await callForEach(others, async (lock) => {
      const descriptor = this.#lockOf(lock);
      const outcome = await this.#tryExclusive(descriptor);
      // Release a wrongly granted lock at once.
      if (outcome.kind === 'acquired') await this.#descriptors.close(descriptor);
      return { lock, outcome };
    });
    // A lock that was granted twice is conclusive, so no failed call may hide it.
    for (const { lock, outcome } of tries)
      if (outcome.kind === 'acquired')
        throw lockFailure('granted-twice', LOCK_FAILURES.granted(lock.holder));
    for (const { outcome } of tries)
      if (outcome.kind === 'failed') throw lockOutcomeError(outcome, LOCK_FAILURES.contending);
    await this.#takeFreeLock();
  }

  /**
   * Reads the holder's nonce file before it is rewritten, because a stale read can be detected only
   * if the old content is cached. Waits for the file to appear, so that a slow-to-appear name is
   * not mistaken for stale data.
   */
  async #cacheOldNonce({ locks, nonceFiles }: ProofProgress): Promise<undefined> {
    const { rank, clock, deadlineMs } = this.#input;
    const lockToReacquire = locks.find(({ successor }) => successor === rank);
    if (lockToReacquire === undefined) return;
    const file = nonceFiles.get(lockToReacquire.holder) ?? '';
    const untilMs = Math.min(deadlineMs, clock.now() + NAME_VISIBLE_MS_MAX);
    const nextPauseMs = doublingPauses(1, 50);
    while (!this.#nonceFiles.prime(file)) {
      const pauseMs = nextPauseMs();
      if (clock.now() + pauseMs > untilMs) return;
      await this.bounded('waiting for a nonce file', () => clock.sleep(pauseMs));
    }
  }

  /**
   * Takes a lock that no master holds. Being refused the other locks proves nothing if this master
   * is refused every lock [P-85].
   */
  async #takeFreeLock(): Promise<void> {
    const freeLock = required(this.#freeLock);
    const outcome = await this.#tryExclusive(freeLock);
    await this.#descriptors.close(freeLock);
    if (outcome.kind === 'contended') throw lockFailure('other', LOCK_FAILURES.second);
    if (outcome.kind === 'failed') throw lockOutcomeError(outcome, LOCK_FAILURES.free);
  }

  /**
   * Writes the nonce just before the release, so that the successor's cache has no time to expire
   * by itself.
   */
  async #release(lock: ProofLock): Promise<{ nonce: string }> {
    const nonce = await this.bounded('writing the nonce', () => this.#nonceFiles.write());
    await this.#unlock(lock);
    return { nonce };
  }

  /** Releases a lock by closing its descriptor. With `--lock names` there is nothing to release. */
  async #unlock(lock: ProofLock): Promise<undefined> {
    if (this.#names === null) await this.#descriptors.close(this.#lockOf(lock));
  }

  async #reacquire({
    locks,
    nonceFiles,
    nonces,
  }: ProofProgress): Promise<{ ways: ReadMethod[] } | undefined> {
    const { rank, clock } = this.#input;
    const lock = locks.find(({ successor }) => successor === rank);
    if (lock === undefined) return undefined;
    const untilMs = 2 * clock.now() - this.#releasedAtMs;
    await (this.#names?.take(lock, 'successor') ?? this.#take(lock, LOCK_FAILURES.released));
    const [file, nonce] = [nonceFiles, nonces].map((by) => by.get(lock.holder) ?? '');
    const read = (): NonceReadings => this.#nonceFiles.read(file ?? '', nonce ?? '');
    let readings = await retryOutcome(
      (step) => retryProofStep(this.#input, step),
      async () => read(),
      ({ error }) => storeErrnoOf(error),
    );
    // The holder's nonce may take as long to become visible as any other write, so a stale read is
    // not yet a failure [P-42]. The messages of the `released` phase show how long a write takes:
    // if this master waited 40 ms for them, `untilMs` allows another 40 ms. Retry until then, or
    // until both read methods (reopening the file, and finding a new one) return the nonce.
    while (
      currentReadMethods(readings).length < READ_METHODS.length &&
      clock.now() + POLL_MS <= untilMs
    ) {
      await clock.sleep(POLL_MS);
      readings = read();
    }
    const ways = currentReadMethods(readings);
    await this.#unlock(lock);
    if (ways.length === 0)
      throw lockFailure(kindOfError(readings.error), LOCK_FAILURES.stale(readings.problems));
    return { ways };
  }

  /** Checks that the paths still lead to the directory and the lock file that were tested. */
  async #checkPathsUnchanged(lock: ProofLock | undefined): Promise<undefined> {
    const root = await this.#descriptors.openRoot();
    if (!sameFile(root.identity, required(this.#root).identity))
      throw lockFailure('other', LOCK_FAILURES.root);
    // `cleanUp` closes both descriptors.
    if (lock !== undefined && this.#names === null)
      await this.#descriptors.openLock(root, lock.file, true);
  }

  #tryExclusive(descriptor: LockDescriptor): Promise<LockOutcome> {
    return this.#descriptors.boundedLockCall(LOCK_TEXTS.taking, () => descriptor.tryExclusive());
  }

  #lockOf({ file }: ProofLock): LockDescriptor {
    return required(this.#locks.get(file));
  }
}
