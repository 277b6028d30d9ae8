/**
 * Tests how test files are grouped into sets, and the features that our reporter adds to Node's
 * test runner.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { GATE, OUTSIDE_GATE } from '../gate.ts';
import { MUTANTS } from '../mutants/catalogue.ts';
import { costTables } from '../support/costs.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { unusedTags } from '../support/reporter.ts';
import {
  covers,
  EXCEPTIONS,
  inStartingOrder,
  select,
  testFiles,
  WAITING,
} from '../support/sets.ts';
import { projectFiles, projectRoot } from './files.ts';

const REPORTER = join(import.meta.dirname, '../support/reporter.js');
const FILE_PATTERNS = new URL('../support/file-patterns.js', import.meta.url);
const UNTRACKED = new URL('../support/untracked-promises.js', import.meta.url);

test('every file listed in a test set exists', () => {
  const files = testFiles();
  assert.deepEqual(
    [...Object.keys(EXCEPTIONS), ...WAITING, ...OUTSIDE_GATE].filter(
      (file) => !files.includes(file),
    ),
    [],
  );
  assert.deepEqual(
    GATE.filter(([path]) => !files.some((file) => covers(path, file))),
    [],
  );
});

test("the quick and gate test sets cover every mutant's tests and do not overlap", () => {
  const selection = select(['quick', 'gate']);
  for (const { name, tests, tag } of MUTANTS)
    for (const tags of tests.map((file) => selection.get(file)))
      assert.ok(tags?.length === 0 || tags?.some((each) => each === tag), name);
  assert.equal(select(['quick']).size + select(['gate']).size, selection.size);
  assert.deepEqual(
    OUTSIDE_GATE.filter((file) => selection.has(file)),
    [],
  );
});

test('the quick and ci test sets together run every test file in full', () => {
  assert.deepEqual(
    [...select(['quick', 'ci'])],
    testFiles().map((file) => [file, []]),
  );
});

test('a test file runs only the tests that match its name patterns, and preserves its exit status', (context) => {
  const file = join(temporaryDirectory(context), 'some.test.js');
  writeFileSync(
    file,
    `const { test } = require('node:test');
    for (const name of ['a', 'b', 'fails'])
      test(name, () => {
        console.error(name);
        if (name === 'fails') throw new Error(name);
      });`,
  );
  const run = (patterns: object) => {
    const words = [`--import=${FILE_PATTERNS.href}`, file];
    const env = { FLOCKSTEP_TEST_PATTERNS: JSON.stringify(patterns) };
    const { status, stderr } = spawnSync(process.execPath, words, { env, encoding: 'utf8' });
    return [status, stderr];
  };
  assert.deepEqual(run({ [file]: ['/^a/', '/^b/'] }), [0, 'a\nb\n']);
  assert.deepEqual(run({ [file]: ['/fails/'] }), [1, 'fails\n']);
  assert.deepEqual(run({ other: ['/^a/'] }), [1, 'a\nb\nfails\n']);
});

test("the test runner reports a file's tag as unused if no test with that tag ran in the file", () => {
  const countUnused = (name: string, module: string, skip = false): number => {
    const file = join(import.meta.dirname, '../rig', module);
    return unusedTags([{ name, file, skip }], new Map([['rig/a', ['@gate']]])).length;
  };
  assert.equal(countUnused('own @gate', 'a.test.js'), 0);
  assert.equal(countUnused('shared @gate', 'helper.js'), 0);
  assert.equal(countUnused('untagged', 'a.test.js'), 1);
  assert.equal(countUnused('skipped @gate', 'a.test.js', true), 1);
  assert.equal(countUnused('moved @gate', 'b.test.js'), 1);
});

test('the test sets that CI runs include every test tagged for the gate or for mutation testing', () => {
  const selection = select(['quick', 'gate']);
  for (const file of testFiles()) {
    const source = readFileSync(join(projectRoot, `test/${file}.test.ts`), 'utf8');
    const selected = selection.get(file);
    for (const tag of ['@gate', '@mutants'] as const)
      if (source.includes(tag))
        assert.ok(selected?.length === 0 || selected?.includes(tag), `${file} ${tag}`);
  }
});

test('the cost report sorts test files and directories by CPU time', () => {
  const files = [
    { name: 'process/host/a', processorS: 2, wallS: 90 },
    { name: 'model/b', processorS: 4, wallS: 5 },
    { name: 'process/host/c', processorS: 3, wallS: 10 },
  ];
  const rows = costTables(files, []).filter((line) => line.startsWith(' '));
  assert.deepEqual(
    rows.map((row) => row.trim().replaceAll(/ +/g, ' ')),
    [
      '4.0 5.0 model/b',
      '3.0 10.0 process/host/c',
      '2.0 90.0 process/host/a',
      '5.0 100.0 process/host',
      '4.0 5.0 model',
    ],
  );
});

test('the test runner starts each file once, interleaving simulations with mostly idle tests', () => {
  const files = ['fault/a', 'model/a', 'model/b', 'model/c', 'process/docs/manual', 'rig/rigs'];
  assert.equal(
    inStartingOrder(files).join(' '),
    'process/docs/manual model/a model/b rig/rigs model/c fault/a',
  );
  assert.deepEqual(inStartingOrder(testFiles()).toSorted(), testFiles());
});

test('the test reporter prints timings and fails on any unexpected skip', (context) => {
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
  assert.match(
    passed.stdout,
    /FILES\n.*some\n.*FOLDERS\n.*\n.*TOTALS\n.*all files\n.*the whole machine\n.* tests 3\n/,
  );
  const { status, stdout } = runExpecting('no GPU\n');
  assert.deepEqual([status, stdout.match(/unexpected skip/g)?.length], [1, 3]);
});

test('simulation tests keep their suite nesting and fail on unhandled rejections', (context) => {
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

test('unit tests do not import bundles, which the unit test build does not refresh', () => {
  const usesBundle =
    /^import .*(\bCLI\b|'flockstep[/']|\/(support\/(command|bundle)|cli-helpers)\.ts)/m;
  const offenders = projectFiles()
    .filter((path) => path.startsWith('test/unit/'))
    .filter((path) => usesBundle.test(readFileSync(join(projectRoot, path), 'utf8')));
  assert.deepEqual(offenders, []);
});
