/**
 * Makes each of the nine local file system probes fail in turn, and checks that the error names
 * that probe.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import type { DriverAnswer } from '../support/fs-driver.ts';
import { drive } from '../support/drive.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { golden } from '../support/golden.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { LOCAL_OPERATIONS, type LocalOperation } from '../../src/base/ports/identity.ts';

interface Fault {
  readonly probe: LocalOperation;
  readonly rule: string;
  /**
   * The expected message for a hang. It cannot be compared with a golden file, because under load
   * an earlier step may time out instead.
   */
  readonly cause?: RegExp;
}

const FAULTS: readonly Fault[] = [
  { probe: 'file_fsync', rule: 'fsync fail EIO * left/current' },
  { probe: 'directory_fsync', rule: 'fsync fail EINVAL 1 /left$' },
  { probe: 'same_directory_replace', rule: 'rename fail EACCES * left/current' },
  { probe: 'same_directory_replace', rule: 'rename grant - * left/current' },
  { probe: 'cross_directory_replace', rule: 'rename fail EXDEV * right/cross' },
  { probe: 'publication_replace', rule: 'rename fail EXDEV * /published' },
  { probe: 'hard_link', rule: 'link fail EPERM * right/linked' },
  { probe: 'durable_unlink', rule: 'unlink grant - 1 /published' },
  { probe: 'advisory_lock_exclusion', rule: 'flock grant - * record.lock lock-process-child' },
  { probe: 'advisory_lock_exclusion', rule: 'flock fail ENOLCK * record.lock lock-process-child' },
  { probe: 'advisory_lock_exclusion', rule: 'flock fail ENOSYS 1 record.lock fs-driver' },
  {
    probe: 'advisory_lock_exclusion',
    rule: 'flock hang - * record.lock',
    cause:
      /could not lock a new test file: no answer within 1500 ms: flock hangs.*--outage-timeout/,
  },
  {
    probe: 'advisory_lock_exclusion',
    rule: 'flock hang - 2 record.lock lock-process-child',
    cause: /1500 ms.*--outage-timeout/,
  },
  { probe: 'advisory_lock_exclusion', rule: 'flock grant - 2 record.lock lock-process-child' },
  { probe: 'advisory_lock_exclusion', rule: 'flock deny - * record.lock fs-driver' },
  { probe: 'advisory_lock_release', rule: 'flock fail EIO 3+ record.lock lock-process-child' },
  {
    probe: 'advisory_lock_release',
    rule: 'flock hang - 3+ record.lock lock-process-child',
    cause: /released: no answer.*--outage-timeout/,
  },
  { probe: 'advisory_lock_release', rule: 'flock deny - 3+ record.lock lock-process-child' },
];

describe('local probes under faults', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  const probe = (
    test: TestContext,
    rules: readonly string[],
    timeoutMs = 20_000,
  ): { answer: DriverAnswer; stateRoot: string; publicationRoot: string } => {
    const root = temporaryDirectory(test);
    const [stateRoot, publicationRoot] = [`${root}/state`, `${root}/output`];
    mkdirSync(stateRoot);
    mkdirSync(publicationRoot);
    shim.set(rules);
    const call = { call: 'probe', stateRoot, publicationRoot, timeoutMs } as const;
    return { answer: drive([call], shim.environment)[0]!, stateRoot, publicationRoot };
  };

  it('all nine file system probes pass when no fault is injected', (test) => {
    assert.ok(probe(test, []).answer.ok);
  });

  it('every file system probe is tested with an injected fault', () => {
    assert.deepEqual([...new Set(FAULTS.map((fault) => fault.probe))], [...LOCAL_OPERATIONS]);
  });

  for (const { probe: name, rule, cause } of FAULTS)
    it(`the ${name} probe fails under "${rule}", and the error names the probe`, (test) => {
      const { answer, stateRoot, publicationRoot } = probe(test, [rule], cause ? 1500 : 20_000);
      assert.ok(!answer.ok, 'a probe under a fault must fail');
      assert.equal(answer.code, 'E_NOT_QUALIFIED');
      if (cause) assert.match(answer.message, cause);
      else golden(test, answer.message);
      assert.equal(answer.details['probe'], name);
      assert.deepEqual(readdirSync(stateRoot), [], 'the state root is clean again');
      assert.deepEqual(readdirSync(publicationRoot), [], 'the publication root is clean again');
    });

  it('the probes pass even if their temporary directory cannot be removed', (test) => {
    assert.ok(probe(test, ['rmdir fail EBUSY * .flockstep-probe-']).answer.ok);
  });

  it('probe cleanup lists a directory again if it is still not empty @gate', (test) => {
    const { answer, stateRoot, publicationRoot } = probe(test, ['unlink grant - 1 /right/']);
    assert.ok(answer.ok);
    assert.deepEqual([...readdirSync(stateRoot), ...readdirSync(publicationRoot)], []);
  });

  it('a probe that fails on a full disk reports E_NO_SPACE', (test) => {
    const { answer } = probe(test, ['write fail ENOSPC * left/']);
    assert.ok(!answer.ok && answer.code === 'E_NO_SPACE');
    golden(test, answer.message);
  });

  it('the file system probes fail and leave no child process behind when flock hangs', (test) => {
    const { answer, stateRoot } = probe(test, ['flock hang - * record.lock'], 1500);
    assert.ok(!answer.ok);
    const listed = spawnSync('pgrep', ['-f', stateRoot], { encoding: 'utf8' });
    if (listed.error) return test.skip('pgrep is not installed');
    assert.equal(listed.stdout, '');
  });
});
