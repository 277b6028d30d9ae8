/** The sets of test files, and what the reporter adds to Node's runner. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../support/fs.ts';
import { EXCEPTIONS, inStartingOrder, testFiles, WAITING } from '../support/sets.ts';

const REPORTER = join(import.meta.dirname, '../support/reporter.js');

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
