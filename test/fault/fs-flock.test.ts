/**
 * Tests the handling of flock calls that return false results, are denied, fail or are interrupted.
 */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { FLOCK_ERRNO_EXPLANATIONS } from '../../src/host/fs/locks/flock.ts';
import type { LockOutcome } from '../../src/base/ports/locks.ts';
import { drive, valueOf } from '../support/drive.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { shimForSuite, shimMissing } from './shim.ts';

describe('flock faults', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  const lock = (test: TestContext, rules: readonly string[], times = 1): LockOutcome[] => {
    shim.set(rules);
    const root = temporaryDirectory(test);
    const [answer] = drive([{ call: 'lock', root, path: 'a.lock', times }], shim.environment);
    return valueOf(answer) as LockOutcome[];
  };

  for (const errno of ['EAGAIN', 'EACCES'])
    it(`${errno} from flock is treated as contention`, (test) => {
      assert.deepEqual(lock(test, [`flock fail ${errno} * a.lock`]), [{ kind: 'contended' }]);
    });

  for (const errno of ['EBADF', 'ENOLCK', 'ENOSYS', 'EOPNOTSUPP', 'EIO', 'ESTALE', 'ENOTCONN'])
    it(`${errno} from flock is treated as a failure with a specific message`, (test) => {
      const [outcome] = lock(test, [`flock fail ${errno} * a.lock`]);
      assert.ok(outcome?.kind === 'failed');
      assert.equal(outcome.errno, errno);
      assert.equal(outcome.text, `flock failed with ${errno}: ${FLOCK_ERRNO_EXPLANATIONS[errno]}`);
    });

  it('each flock errno has a distinct message', () => {
    const texts = Object.values(FLOCK_ERRNO_EXPLANATIONS);
    assert.equal(new Set(texts).size, texts.length);
  });

  it('an unexpected flock errno is reported by name', (test) => {
    const [outcome] = lock(test, ['flock fail EMLINK * a.lock']);
    assert.ok(outcome?.kind === 'failed' && outcome.errno === 'EMLINK');
  });

  it('flock is retried a limited number of times after EINTR', (test) => {
    assert.deepEqual(lock(test, ['flock fail EINTR 1 a.lock']), [{ kind: 'acquired' }]);
    const [outcome] = lock(test, ['flock fail EINTR * a.lock']);
    assert.ok(outcome?.kind === 'failed' && outcome.errno === 'EINTR');
  });

  it('locking the same descriptor again detects a lost lock', (test) => {
    assert.deepEqual(lock(test, ['flock deny - 3 a.lock'], 3), [
      { kind: 'acquired' },
      { kind: 'acquired' },
      { kind: 'contended' },
    ]);
    const lost = lock(test, ['flock fail EBADF 2 a.lock'], 2)[1];
    assert.ok(lost?.kind === 'failed' && lost.errno === 'EBADF');
  });

  it('preparing the cluster lock distinguishes contention (E_IN_USE) from failure (E_LOCK)', (test) => {
    for (const [rule, code] of [
      ['flock deny - * cluster.lock', 'E_IN_USE'],
      ['flock fail ENOLCK * cluster.lock', 'E_LOCK'],
    ] as const) {
      const root = `${temporaryDirectory(test)}/d`;
      shim.set([rule]);
      const [, answer] = drive(
        [
          { call: 'open', root },
          { call: 'prepareLock', root, name: 'cluster.lock' },
        ],
        shim.environment,
      );
      assert.ok(answer && !answer.ok);
      assert.equal(answer.code, code);
      assert.match(answer.message, /cluster\.lock/);
    }
  });
});
