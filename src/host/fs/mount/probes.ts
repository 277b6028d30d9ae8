/**
 * The nine local probes, which check that a job's coordination and output directories support the
 * file operations that a master needs.
 *
 * Each operation is performed in a private subdirectory, and its effect is read back. A witness
 * tries the lock while it is held and while it is free. The first failure is reported with the
 * probe, the cause and the remedy. The private directories are removed afterwards. The probes prove
 * nothing about other hosts.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, constants, existsSync, linkSync, openSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  FlockstepError,
  NO_SPACE_ERRNOS,
  errnoOf,
  isFlockstepError,
  messageOf,
} from '../../../base/errors/errors.ts';
import { PROBE_TIMEOUT_MS_DEFAULT } from '../../../base/records/limits.ts';
import { inodeOf } from '../file-stamp.ts';
import {
  fsyncDirectory,
  makeDirectoriesDurable,
  makeDirectoryOnce,
  renameOver,
  unlinkIfPresent,
  writeNewFile,
} from '../durable.ts';
import { loadFlock, tryFlock } from '../locks/flock.ts';
import type { LockProcess } from '../locks/lock-process.ts';
import {
  answerError,
  expectAcquired,
  answerText,
  askUntilFree,
  withLockInHelper,
  createLocalWitness,
  createLockWitness,
  type LockWitness,
} from '../locks/lock-witness.ts';
import { isLocalFileSystem } from './mount.ts';
import { removeGradually } from '../remove-gradually.ts';
import { closeQuietly, readRegularFile } from '../read.ts';
import {
  operationsFor,
  type LocalFailure,
  type LocalOperation,
} from '../../../base/ports/identity.ts';
import type { LockKind } from '../../../base/records/lock-kinds.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { LOCK_TEXTS } from '../../../base/records/lock-texts.ts';
import { kindOfError, lockFailure, type FailureKind } from '../../../base/errors/failure-kinds.ts';

export interface ProbeOptions {
  /** The job's state directory, inside the coordination directory. Created if missing. */
  readonly stateRoot: string;
  /** The host path of the output directory. Created if missing. */
  readonly publicationRoot: string;
  /** The helper process that competes for the lock. Its paths are relative to `stateRoot`. */
  readonly locks: LockProcess;
  /** True if the master starts alone, and so makes no other lock call until another one joins. */
  readonly isAlone?: boolean;
  /** The timeout for each answer of the helper. Clamped to between 1 ms and 60 s. */
  readonly timeoutMs?: number | undefined;
  /** The value of --outage-timeout. If `timeoutMs` is not set, this is used instead, unclamped. */
  readonly outageTimeoutMs?: number | null;
  /** The lock type. Default: flock. With `names`, the two lock probes are skipped. */
  readonly kind?: LockKind;
}

const TIMEOUT_MS_MIN = 1;
const TIMEOUT_MS_MAX = 60_000;
const PROBE_DIRECTORY = '.flockstep-probe-';
const LOCK_FILE = 'record.lock';
const CONTENT_BYTES_MAX = 64;
/** The maximum length of an error message that may be stored in a record. */
const ERROR_CHARACTERS_MAX = 512;

const REMEDIES: Readonly<Record<LocalOperation, string>> = {
  file_fsync: 'use a file system that can sync files',
  directory_fsync: 'use a file system that can sync directories',
  same_directory_replace: 'use a file system that supports this',
  cross_directory_replace: 'use a file system that supports this',
  publication_replace: 'put --dir and --output on one file system',
  hard_link: 'use a file system with hard links',
  durable_unlink: 'use a file system on which deleted files disappear at once',
  advisory_lock_exclusion:
    'use a mount whose locks work across hosts (without nolock, local_lock or localflocks), ' +
    'or pass --lock names',
  advisory_lock_release: 'use a file system that releases locks correctly, or pass --lock names',
};

/**
 * The private directories and helpers of one probe run. `left` and `right` are scratch directories
 * inside the state directory; there are two so that files can be moved and linked between them.
 * `publication` is a scratch directory inside the output directory.
 */
export interface ProbeContext {
  readonly left: string;
  readonly right: string;
  readonly publication: string;
  readonly lockFile: string;
  /** Tries the lock while it is held and after its release. */
  readonly witness: LockWitness;
  readonly timeoutMs: number;
  /** How long attempts to take a lock may still fail after its release. Default: `timeoutMs`. */
  readonly releaseTimeoutMs?: number;
  /** The lock type that the witness uses. Default: flock. */
  readonly kind?: LockKind;
}

type ProbeStage = LocalOperation | 'setup';

/** What the failure of each stage means, in plain words. */
const CONCLUSIONS: Readonly<Record<ProbeStage, string>> = {
  setup: 'cannot prepare to test the file system',
  file_fsync: 'cannot write and sync a test file in the coordination directory',
  directory_fsync: 'cannot sync a test directory',
  same_directory_replace: 'renaming a file over an existing one does not work',
  cross_directory_replace: 'moving a file between directories does not work',
  publication_replace: 'cannot move files from the coordination directory to the output directory',
  hard_link: 'creating a hard link does not work',
  durable_unlink: 'deleting a file does not work',
  advisory_lock_exclusion: 'file locking failed its test',
  advisory_lock_release: 'releasing a file lock failed its test',
};

const remedyOf = (stage: ProbeStage, kind: FailureKind): string | null => {
  if (kind === 'lock-process-lost') return null;
  if (kind === 'lock-call-hung')
    return "check the server's lock service, or raise --outage-timeout to wait longer";
  return (REMEDIES as Readonly<Record<string, string>>)[stage] ?? null;
};

/** Wraps the error of a stage in one that names the stage, the cause and, if known, the remedy. */
const createProbeError = (stage: ProbeStage, error: unknown): FlockstepError => {
  ignoreFailure(error);
  const kind = kindOfError(error);
  if (kind === 'task-limit')
    return new FlockstepError('E_LIMIT', messageOf(error), { cause: error });
  const cause = isFlockstepError(error) ? error.details.errno : errnoOf(error);
  const errno = typeof cause === 'string' ? cause : undefined;
  const isFull = errno !== undefined && NO_SPACE_ERRNOS.has(errno);
  const isAddonError = isFlockstepError(error) && error.code === 'E_NATIVE';
  const advice = isFull || isAddonError ? null : remedyOf(stage, kind);
  const prefix = `${CONCLUSIONS[stage]} (check '${stage}'): `;
  const suffix = advice === null ? '' : `; ${advice}`;
  // Truncate the cause, which may hold long paths, and never the advice.
  const room = ERROR_CHARACTERS_MAX - prefix.length - suffix.length;
  return new FlockstepError(
    isFull ? 'E_NO_SPACE' : isAddonError ? 'E_NATIVE' : 'E_NOT_QUALIFIED',
    `${prefix}${messageOf(error).slice(0, room)}${suffix}`,
    { details: { probe: stage, errno }, cause: error },
  );
};

const expectContent = (path: string, expected: string): void => {
  const bytes = readRegularFile(path, CONTENT_BYTES_MAX);
  if (bytes === null) throw new Error(`the test file ${path} is missing`);
  const found = JSON.stringify(Buffer.from(bytes).toString('latin1'));
  if (found !== JSON.stringify(expected))
    throw new Error(
      `the test file ${path} has the wrong content ` +
        `(${found}, expected ${JSON.stringify(expected)})`,
    );
};

const writeSynced = (path: string, content: string): Promise<void> =>
  writeNewFile(path, Buffer.from(content), { durable: true, isOwn: true });

const replaceAndCheck = async (source: string, target: string, content: string): Promise<void> => {
  await writeSynced(source, content);
  await renameOver(source, target);
  await fsyncDirectory(dirname(target));
  expectContent(target, content);
};

const checkLink = async (source: string, target: string): Promise<void> => {
  let linkError: unknown = null;
  try {
    linkSync(source, target);
  } catch (error) {
    // The link may have succeeded although the server's reply was lost, so check whether the target
    // exists.
    linkError = error;
    if (!existsSync(target)) throw error;
  }
  const [first, second] = [source, target].map((path) => inodeOf(statSync(path, { bigint: true })));
  if (first !== second)
    throw new Error(`${target} is not a hard link to ${source}`, { cause: linkError });
};

const checkUnlink = async (path: string, directory: string): Promise<void> => {
  await unlinkIfPresent(path);
  await fsyncDirectory(directory);
  if (readRegularFile(path, CONTENT_BYTES_MAX) !== null)
    throw new Error(`the test file ${path} still exists after being removed`);
};

const expectContended = async ({ witness, timeoutMs }: ProbeContext): Promise<void> => {
  const answer = await witness.ask(timeoutMs);
  if (answer === 'acquired')
    throw lockFailure('granted-twice', `another process ${LOCK_TEXTS.grantedLocally}`);
  if (answer !== 'contended') throw answerError(answer, answer.failed);
};

/**
 * Checks that a lock held here excludes the witness. The witness tries the free lock first, so that
 * a hanging flock blocks the witness and not the master.
 */
const checkExclusion = async (context: ProbeContext): Promise<void> => {
  const { lockFile, witness, timeoutMs, kind = 'flock' } = context;
  await writeNewFile(lockFile, Buffer.of(), { durable: false, isOwn: true });
  const firstAnswer = await witness.ask(timeoutMs);
  if (firstAnswer !== 'acquired')
    throw answerError(
      firstAnswer,
      firstAnswer === 'contended'
        ? 'a new test file was wrongly reported as already locked'
        : `could not lock a new test file: ${answerText(firstAnswer)}`,
    );
  if (kind !== 'flock')
    return withLockInHelper(lockFile, { kind, timeoutMs }, () => expectContended(context));
  const descriptor = openSync(lockFile, constants.O_RDWR | constants.O_NOFOLLOW);
  try {
    expectAcquired(tryFlock(descriptor));
    await expectContended(context);
    closeSync(descriptor);
  } catch (error) {
    closeQuietly(descriptor);
    throw error;
  }
};

/** Checks that the witness can take the lock, now that `checkExclusion` has released it. */
const checkRelease = async (context: ProbeContext): Promise<void> => {
  const answer = await askUntilFree(context.witness, context.timeoutMs, context.releaseTimeoutMs);
  if (answer !== 'acquired')
    throw answerError(
      answer,
      'could not lock a test file after its lock was released: ' +
        (answer === 'contended'
          ? 'the file system still reported it as locked'
          : answerText(answer)),
    );
};

/** The probes, by name. Their order matters, because some use files that earlier ones left. */
export const PROBE_STEPS: Readonly<
  Record<LocalOperation, (context: ProbeContext) => Promise<void>>
> = {
  file_fsync: async ({ left }) => {
    await writeSynced(`${left}/current`, 'first');
    expectContent(`${left}/current`, 'first');
  },
  directory_fsync: ({ left }) => fsyncDirectory(left),
  same_directory_replace: ({ left }) =>
    replaceAndCheck(`${left}/replacement.tmp`, `${left}/current`, 'second'),
  cross_directory_replace: ({ left, right }) =>
    replaceAndCheck(`${left}/cross.tmp`, `${right}/cross`, 'crossed'),
  publication_replace: ({ left, publication }) =>
    replaceAndCheck(`${left}/publication.tmp`, `${publication}/published`, 'published'),
  hard_link: ({ left, right }) => checkLink(`${left}/current`, `${right}/linked`),
  durable_unlink: ({ publication }) => checkUnlink(`${publication}/published`, publication),
  advisory_lock_exclusion: checkExclusion,
  advisory_lock_release: checkRelease,
};

const clampTimeout = (timeoutMs: number): number =>
  Math.min(TIMEOUT_MS_MAX, Math.max(TIMEOUT_MS_MIN, timeoutMs));

/** Runs one stage, and reports its error as the failure of that stage. */
const runStage = (stage: ProbeStage, run: () => Promise<void>): Promise<void> =>
  run().catch((error: unknown) => Promise.reject(createProbeError(stage, error)));

/** Starts the helper process only if the probes or the first lock proof will need it. */
const startWitness = (options: ProbeOptions, lockFile: string): LockWitness => {
  const { stateRoot, locks, isAlone = false, kind = 'flock' } = options;
  if (isAlone && kind === 'flock' && isLocalFileSystem(stateRoot))
    return createLocalWitness(stateRoot, lockFile);
  locks.warmUp();
  return createLockWitness(locks, lockFile, kind);
};

/** Runs all nine probes. Throws E_NOT_QUALIFIED, E_NO_SPACE, E_LIMIT or E_NATIVE. */
export const probeCapabilities = async (options: ProbeOptions): Promise<void> => {
  const { stateRoot, publicationRoot, kind = 'flock' } = options;
  await runStage('setup', async () => {
    // Do this even if the directory exists, because the process that created it may not have synced
    // it.
    for (const path of [stateRoot, publicationRoot]) await makeDirectoriesDurable(path);
  });
  const name = `${PROBE_DIRECTORY}${randomBytes(8).toString('hex')}`;
  const state = `${stateRoot}/${name}`;
  const timeoutMs = clampTimeout(options.timeoutMs ?? PROBE_TIMEOUT_MS_DEFAULT);
  const context: ProbeContext = {
    left: `${state}/left`,
    right: `${state}/right`,
    publication: `${publicationRoot}/${name}-p`,
    lockFile: `${state}/${LOCK_FILE}`,
    witness: startWitness(options, `${name}/${LOCK_FILE}`),
    timeoutMs: options.timeoutMs === undefined ? (options.outageTimeoutMs ?? timeoutMs) : timeoutMs,
    releaseTimeoutMs: timeoutMs,
    kind,
  };
  const { left, right, publication } = context;
  loadFlock();
  try {
    for (const path of [state, left, right, publication])
      await runStage('setup', () => makeDirectoryOnce(path));
    for (const probe of operationsFor(kind))
      await runStage(probe, () => PROBE_STEPS[probe](context));
  } finally {
    // A failed removal does not fail the probes: it leaves only a small hidden directory.
    for (const path of [publication, state]) await removeGradually(path).catch(ignoreFailure);
  }
};

/**
 * Runs the probes for a master. Returns null if all pass, and otherwise the failure to send
 * to the peers. A full file system throws instead, because it does not make the mount unsuitable
 * and has its own exit status.
 */
export const runLocalProbes = async (options: ProbeOptions): Promise<LocalFailure | null> => {
  try {
    await probeCapabilities(options);
    return null;
  } catch (error) {
    const isProbeFailure =
      isFlockstepError(error) && error.code !== 'E_INVARIANT' && error.code !== 'E_NO_SPACE';
    if (!isProbeFailure) throw error;
    const { probe, errno } = error.details;
    const isFromLockProbe =
      probe === 'advisory_lock_exclusion' || probe === 'advisory_lock_release';
    return { text: messageOf(error), cause: { kind: kindOfError(error), isFromLockProbe }, errno };
  }
};
