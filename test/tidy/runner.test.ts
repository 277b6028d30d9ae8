/** The sets of test files, and what the reporter adds to Node's runner. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../support/fs.ts';
import { EXCEPTIONS, inStartingOrder, testFiles, WAITING } from '../support/sets.ts';

const REPORTER = join(import.meta.dirname, '../support/reporter.js');
const UNTRACKED = new URL('../support/untracked-promises.js', import.meta.url);

test('every file that a set names exists', () => {
  const files = testFiles();
  assert.deepEqual(
    [...Object.keys(EXCEPTIONS), ...WAITING].filter((file) => !files.includes(file)),
    [],
  );
});

test('each file starts once, and simulations come between the files that wait', () => {
  const files = ['fault/a', 'model/a', 'model/b', 'model/c', 'process/docs/manual', 'rig/rigs'];
  assert.equal(
    inStartingOrder(files).join(' '),
    'process/docs/manual model/a model/b rig/rigs model/c fault/a',
  );
  assert.deepEqual(inStartingOrder(testFiles()).toSorted(), testFiles());
});

test('a run lists its slowest files, and fails on each kind of unexpected skip', (context) => {
  const cwd = temporaryDirectory(context);
  writeFileSync(
    join(cwd, 'some.test.js'),
    `const { describe, test } = require('node:test');
    test('a', { skip: 'no gcc' }, () => {});
    test('b', (t) => t.skip('no gdb'));
    describe('c', { skip: 'no root' }, () => {});
    test('d', { skip: false }, () => {});`,
  );
  const runExpecting = (reasons: string) => {
    writeFileSync(join(cwd, 'skips'), reasons);
    const words = ['--test', `--test-reporter=${REPORTER}`, 'some.test.js'];
    const env = { FLOCKSTEP_TEST_SKIPS: 'skips' };
    return spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
  };
  const passed = runExpecting('no gcc\nno gdb\nno root\n');
  assert.equal(passed.status, 0, passed.stdout);
  assert.match(passed.stdout, /slowest files\n.*some\n.*the whole run\n.* tests 3\n/);
  const { status, stdout } = runExpecting('no GPU\n');
  assert.deepEqual([status, stdout.match(/unexpected skip/g)?.length], [1, 3]);
});

test('a simulation keeps its suites, and fails on a rejection that nothing handles', (context) => {
  const cwd = temporaryDirectory(context);
  mkdirSync(join(cwd, 'test/model'), { recursive: true });
  writeFileSync(
    join(cwd, 'test/model/some.test.js'),
    `const { describe, test } = require('node:test');
    describe('suite', () =>
      test('inner', async () => {
        await null;
        if (process.argv[2] === 'reject') Promise.reject(new Error('unhandled'));
        await new Promise(setImmediate);
      }));`,
  );
  const run = (word: string) => {
    const words = [`--import=${UNTRACKED.href}`, '--test-reporter=tap', 'test/model/some.test.js'];
    return spawnSync(process.execPath, [...words, word], { cwd, env: {}, encoding: 'utf8' });
  };
  const passed = run('pass');
  assert.equal(passed.status, 0, passed.stdout);
  assert.match(passed.stdout, /^ +ok 1 - inner$[^]*^ok 1 - suite$/m);
  const failed = run('reject');
  assert.equal(failed.status, 1);
  assert.match(failed.stdout, /Error: unhandled/);
});
