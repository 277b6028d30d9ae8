/**
 * The `doctor` probes for lock types other than flock. A failure here produces no diagnosis,
 * because a job needs only one working type. `base/mounts/lock-advice.ts` recommends a type based
 * on the outcomes.
 */
import { linkSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { fileStatusOf } from '../fs/file-stamp.ts';
import { errnoOf, messageOf } from '../../base/errors/errors.ts';
import {
  answerText,
  askUntilFree,
  withLockInHelper,
  createLockWitness,
} from '../fs/locks/lock-witness.ts';
import { touch } from './write-modes.ts';
import { pollUntil, type ProbeMeasurement } from './examination.ts';
import type { LocalContext, Probe } from './local.ts';
import { isInProcLocks, createLockProcess } from './locks.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

export interface PeerContext extends LocalContext {
  /** The probes' private directory (`own`), as reached through the second mount. */
  readonly peer: string;
}

/** How long to wait for a new file to appear on the second mount. */
export const VISIBLE_MS_MAX = 5_000;

/** Wraps a check as a probe. The check returns the text to display, or throws on failure. */
const withoutDiagnosis =
  <Context>(check: (context: Context) => Promise<string> | string) =>
  async (context: Context): Promise<ProbeMeasurement> => {
    try {
      return { figure: await check(context) };
    } catch (error) {
      ignoreFailure(error);
      return { figure: messageOf(error), failed: true };
    }
  };

/**
 * Throws unless an fcntl lock excludes another process until it is released. `held` and `tried` are
 * paths to the same file: one process locks `held`, and the other tries to lock `tried`.
 */
const checkFcntl = async (
  { held, tried, timeoutMs }: { held: string; tried: string; timeoutMs: number },
  whileHeld: () => void = () => undefined,
): Promise<void> => {
  const locks = createLockProcess(dirname(tried), timeoutMs);
  try {
    const witness = createLockWitness(locks, basename(tried), 'fcntl');
    const answer = await withLockInHelper(held, { kind: 'fcntl', timeoutMs }, () => {
      whileHeld();
      return witness.ask(timeoutMs);
    });
    if (answer !== 'contended')
      throw new Error(
        `another process tried the lock: expected 'contended', got '${answerText(answer)}'`,
      );
    const answerAfterRelease = await askUntilFree(witness, timeoutMs);
    if (answerAfterRelease !== 'acquired')
      throw new Error(
        `could not acquire the lock after it was released: ${answerText(answerAfterRelease)}`,
      );
  } finally {
    locks.close();
  }
};

/**
 * Tests fcntl locks on this host. On FUSE, a lock that appears in /proc/locks is local to this
 * kernel, so the test fails.
 */
const checkLocalFcntl = async ({ lockFile, timeoutMs, isFuse }: LocalContext): Promise<string> => {
  await checkFcntl({ held: lockFile, tried: lockFile, timeoutMs }, () => {
    const file = fileStatusOf(statSync(lockFile, { bigint: true }));
    if (isFuse && isInProcLocks(readFileSync('/proc/locks', 'utf8'), file, 'POSIX'))
      throw new Error('locks are local to this host');
  });
  return 'the lock excluded another process and was then released';
};

export const FCNTL_PROBE: Probe = { name: 'fcntl_lock', run: withoutDiagnosis(checkLocalFcntl) };

/** Checks that an fcntl lock taken through either mount excludes the other mount. */
export const probePeerFcntl = withoutDiagnosis(async ({ own, peer, timeoutMs }: PeerContext) => {
  const name = 'peer-fcntl.lock';
  touch(`${own}/${name}`);
  await pollUntil(() => readdirSync(peer).includes(name), VISIBLE_MS_MAX);
  await checkFcntl({ held: `${own}/${name}`, tried: `${peer}/${name}`, timeoutMs });
  await checkFcntl({ held: `${peer}/${name}`, tried: `${own}/${name}`, timeoutMs });
  return 'a lock on either mount excludes the other';
});

/**
 * Creates the same hard link through two mounts, and throws unless the second attempt fails with
 * EEXIST.
 */
const checkOneWinner = (first: string, second: string, name: string): void => {
  const link = (directory: string, source: string): void => {
    writeFileSync(`${directory}/${source}`, source);
    linkSync(`${directory}/${source}`, `${directory}/${name}`);
  };
  link(first, `${name}-winner`);
  try {
    link(second, `${name}-loser`);
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return;
    throw error;
  }
  throw new Error('exclusive creation of the same file succeeded on both mounts');
};

/** Checks that a name can be created only once across both mounts, as `--lock names` requires. */
export const probePeerCreateOnce = withoutDiagnosis(({ own, peer }: PeerContext) => {
  checkOneWinner(own, peer, 'once-here');
  checkOneWinner(peer, own, 'once-there');
  return 'neither mount could re-create a file created by the other';
});
