/** test/times.json: each test file is in one set, and what runs often is quick. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../support/fs.ts';
import { spawnWithLowPriority } from '../support/low-priority.ts';
import { capture, procFile } from '../support/processes.ts';
import {
  laneOf,
  noticeOf,
  readTimes,
  setOf,
  SETS,
  testFiles,
  withMeasured,
} from '../support/sets.ts';

/**
 * Of processor time, for all files together. Two processors share it and are not always busy, so
 * these sums take about 3 and 62 minutes.
 */
const QUICK_MAX_S = 260;
const CI_MAX_S = 5_700;

const times = readTimes();
const named = SETS.flatMap((set) => Object.keys(times[set]));
const sum = (seconds: Readonly<Record<string, number>>): number =>
  Object.values(seconds).reduce((total, each) => total + each, 0);

test('every named file is there, and named once', () => {
  const files = new Set(testFiles());
  assert.deepEqual(
    named.filter((file) => !files.has(file)),
    [],
  );
  assert.equal(new Set(named).size, named.length);
});

test('the quick set and the rest of CI keep to their time', () => {
  assert.ok(sum(times.quick) <= QUICK_MAX_S, `${sum(times.quick)} s in the quick set`);
  assert.ok(sum(times.ci) <= CI_MAX_S, `${sum(times.ci)} s in the rest of CI`);
});

test('a file that is not named yet belongs to a set', () => {
  const none = { quick: {}, ci: {} };
  assert.equal(setOf('unit/new.test.ts', none), 'quick');
  assert.equal(setOf('tidy/new.test.ts', none), 'quick');
  assert.equal(setOf('process/new.test.ts', none), 'ci');
});

test('no file with real masters runs at the lowest priority', () => {
  assert.deepEqual(
    [
      'model/a',
      'calls/mail',
      'calls/processes',
      'fault/a',
      'process/a',
      'process/slurm-events',
      'process/explore-requests',
    ].map((name) => laneOf(`${name}.test.ts`)),
    ['spare', 'spare', 'main', 'main', 'main', 'waiting', 'alone'],
  );
});

test(
  'the lowest priority also holds against other sessions, and leaves this session alone',
  { skip: !existsSync('/proc/self/autogroup') && 'this kernel has no autogrouping' },
  async () => {
    const before = procFile(process.pid, 'autogroup');
    const child = spawnWithLowPriority('sh', ['-c', 'nice; cat /proc/self/autogroup'], {});
    assert.match((await capture(child).ended).stdout, /^19\n\S+ nice 19\n$/);
    assert.equal(procFile(process.pid, 'autogroup'), before);
  },
);

test('a measured file stays in its set, others keep their time', () => {
  const [first = '', second = '', third = ''] = testFiles();
  const before = { quick: { [first]: 1 }, ci: { [second]: 2, 'gone.test.ts': 3 } };
  const after = withMeasured(before, new Map([[second, 5]]).set(third, 6));
  assert.deepEqual(after, { quick: { [first]: 1 }, ci: { [second]: 5, [third]: 6 } });
});

test('a quick file that has become slow is told, and one without a time', () => {
  const some = { quick: { 'unit/a.test.ts': 1 }, ci: { 'model/b.test.ts': 1 } };
  assert.equal(noticeOf('unit/a.test.ts', 3, some), undefined);
  assert.match(
    noticeOf('unit/a.test.ts', 50, some) ?? '',
    /takes 50 s of processor time instead of 1 s/,
  );
  assert.match(noticeOf('unit/new.test.ts', 1, some) ?? '', /no measured time/);
  assert.equal(noticeOf('model/b.test.ts', 50, some), undefined);
});

test('an uncaught error fails a simulation whose promises are not tracked', (t) => {
  const folder = join(temporaryDirectory(t), 'model');
  mkdirSync(folder);
  const preload = new URL('../support/untracked-promises.js', import.meta.url).href;
  const statusOf = (statement: string): number | null => {
    const file = join(folder, 'a.test.js');
    writeFileSync(file, `require('node:test')('a', () => { ${statement} });`);
    return spawnSync(process.execPath, ['--import', preload, '--test', file], { env: {} }).status;
  };
  const statements = ['', 'Promise.reject(Error())', 'setTimeout(() => { throw Error() })'];
  assert.deepEqual(statements.map(statusOf), [0, 1, 1]);
});
