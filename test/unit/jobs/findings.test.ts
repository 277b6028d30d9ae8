/**
 * Tests the parts of `findings` that need no subprocess: its text output, and minimizing an input
 * by removing blocks.
 */
import assert from 'node:assert/strict';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { reportPathOf, type Bug } from '../../../src/jobs/reader/exploration/bugs.ts';
import { minimizedPath, reproducerOf } from '../../../src/jobs/reader/exploration/minimized.ts';
import { relocateBuild } from '../../../src/jobs/reader/exploration/moved-build.ts';
import {
  formatBugDetails,
  idCharactersOf,
  formatBugList,
  minimizationText,
  type FindingsView,
  type ListedBug,
} from '../../../src/display/text/findings.ts';
import { removeBlocks } from '../../../src/host/fuzzing/crashes/minimize.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { golden } from '../../support/golden.ts';
import { amount } from '../../support/long.ts';

const VIEW: FindingsView = {
  place: ['my out'],
  idCharacters: 8,
  canMinimize: true,
  momentText: (milliseconds) => `at ${milliseconds}`,
  totals: { crashes: 100, hangs: 50 },
};

const BUG: ListedBug = {
  id: '0123456789abcdef',
  state: 'open',
  type: 'heap-buffer-overflow',
  count: 51,
  kept: 50,
  frames: [{ function: 'parse', file: '/src/app.c', line: 12 }, { function: 'main' }],
  foundAt: 1,
  fixedAt: null,
  movedTo: [],
  lines: [12],
  input: '/out/crashes/1',
  bytes: 9,
  isMinimized: false,
  report: '/out/bugs/1.txt',
  command: './app /out/crashes/1',
};

const list = (bugs: ListedBug[], unexamined = 0): string =>
  formatBugList(
    { schema: 'flockstep-findings-v1', exitCode: 0, bugs, discardedFindings: 1, unexamined },
    VIEW,
  );

test("the findings list and details show each bug's state and the number of discarded findings", (t) => {
  const fixed: ListedBug = { ...BUG, state: 'fixed', fixedAt: 2 };
  const others: ListedBug[] = [
    { ...BUG, state: 'hang', type: 'hang', frames: [] },
    { ...BUG, state: 'unreproduced', type: 'SIGSEGV', frames: [] },
    { ...BUG, state: 'moved', movedTo: ['fedcba9876543210'] },
  ];
  const details = [{ ...BUG, reportText: 'one\n\ttwo\n' }, fixed].map((bug) =>
    formatBugDetails(bug, VIEW),
  );
  golden(t, [list([BUG, ...others, fixed], 7), ...details].join('\n'));
});

test('bugs with the same title are listed with just enough callers to distinguish them', () => {
  const stacks = ['get a main', 'get b one', 'get b two', 'put a main'];
  const bugs = stacks.map((stack) => ({
    ...BUG,
    type: 'SIGSEGV',
    frames: stack.split(' ').map((name) => ({ function: name })),
  }));
  assert.deepEqual(list(bugs).match(/(?<=SIGSEGV in ).*/g), [
    'get from a',
    'get from b from one',
    'get from b from two',
    'put',
  ]);
});

test('open bugs that crash at the same line are listed together as possible duplicates', () => {
  const bugs = [12, 40, 12].map((line, at) => ({
    ...BUG,
    id: `${at}`.repeat(16),
    frames: [{ function: 'parse', file: '/src/app.c', line }, { function: `caller${at}` }],
  }));
  assert.deepEqual(list(bugs).match(/^\d{8}/gm), ['00000000', '22222222', '11111111']);
  assert.deepEqual(list(bugs).match(/^same place:.*/gm), [
    'same place: bugs 00000000, 22222222 crash in parse (app.c:12) and may be duplicates',
  ]);
});

test('bug details list the source lines if there is more than one', () => {
  assert.match(
    formatBugDetails({ ...BUG, lines: [12, 40] }, VIEW),
    /^lines: .* 12, 40; each may be /m,
  );
  assert.doesNotMatch(formatBugDetails(BUG, VIEW), /^lines:/m);
});

test('flockstep findings explains its total if it differs from the crash and hang counts in status', () => {
  assert.match(
    list([BUG]),
    /^count: +51 failures in all, including .*; `flockstep status` .*\(100 crashes, 50 hangs\)$/m,
  );
  assert.doesNotMatch(list([{ ...BUG, count: 150 }]), /^count:/m);
});

test('a bug never shows the report of an input that was reassigned to another bug', () => {
  const smallest = { bug: 'other', reportPath: 'theirs' };
  const pathWith = (...more: object[]): string | null =>
    reportPathOf({ id: BUG.id, smallest, inputs: [smallest, ...more] } as unknown as Bug);
  assert.deepEqual([pathWith(), pathWith({ bug: BUG.id, reportPath: 'own' })], [null, 'own']);
});

test("a build's paths are relocated with a moved output directory unless the originals still exist", (t) => {
  const root = temporaryDirectory(t);
  const buildIn = (directory: string) => ({
    digest: '',
    hangMs: 1,
    directory,
    output: `${root}/old/out`,
    argv: [`${directory}/app`, `--rules=${directory}/rules`, '/dev/null', '@@'],
    sanitizerArgv: [`${directory}/asan`],
    variables: [
      `LD_LIBRARY_PATH=/usr:${directory}`,
      `ASAN_OPTIONS=suppressions="${directory}/rules"`,
    ],
  });
  const make = (directory: string): void => {
    mkdirSync(directory, { recursive: true });
    for (const name of ['app', 'asan', 'rules']) writeFileSync(`${directory}/${name}`, '');
  };
  const [stored, moved] = [buildIn(`${root}/old`), buildIn(`${root}/deep/new`)];
  const found = () => relocateBuild(stored, `${moved.directory}/renamed`);
  assert.deepEqual(found(), stored, 'it is nowhere');
  make(moved.directory);
  assert.deepEqual(found(), moved);
  make(stored.directory);
  assert.deepEqual(found(), stored);
});

test('findings never prints control characters from the target', () => {
  const text = 'a\u001b]0;title\u0007\u001b[2J\u009b2J\r\u0008\u202eb';
  const bug: ListedBug = {
    ...BUG,
    type: text,
    reportText: text,
    frames: [{ function: `${text}\nreproduce:  rm`, file: text, line: 1 }],
    minimization: { outcome: 'impossible', bytesBefore: 9, reason: text },
  };
  for (const shown of [list([bug]), formatBugDetails(bug, VIEW), minimizationText(bug, VIEW)]) {
    assert.match(shown, /^[ -~\n]+$/);
    assert.doesNotMatch(shown, /^reproduce: +rm/m);
  }
});

test('bug IDs are abbreviated only as far as they remain unique', () => {
  assert.equal(idCharactersOf(['0123456789abcdef', 'f123456789abcdef']), 8);
  assert.equal(idCharactersOf(['0123456789abcdef', '0123456789ffffff']), 11);
});

test('a minimized input is no longer used after a newer build partially fixes its bug', (t) => {
  const output = temporaryDirectory(t);
  const smallest = { item: 'a'.repeat(64), path: 'crashes/1', bytes: 9, fixedAt: null };
  const bugWith = (inputAt: number | null, fixedAt: number | null): Bug =>
    ({ id: BUG.id, fixedAt, smallest, inputs: [smallest, { fixedAt: inputAt }] }) as unknown as Bug;
  const path = minimizedPath(output, bugWith(null, null), null);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, 'x');
  utimesSync(path, 5, 5);
  assert.deepEqual(
    [bugWith(null, null), bugWith(4000, null), bugWith(6000, null), bugWith(6000, 6000)].map(
      (bug) => reproducerOf(output, bug, null).isMinimized,
    ),
    [true, true, false, true],
  );
});

test('minimizing an input by removing blocks of bytes leaves only the required bytes and tries each candidate once', () =>
  fc.assert(
    fc.asyncProperty(fc.stringMatching(/^[abc]{0,40}$/), fc.nat(), async (text, choice) => {
      const needed = [...text].filter((_, at) => (choice >> (at % 31)) % 2 === 1);
      const holds = new RegExp(`^${needed.map((letter) => `[^${letter}]*${letter}`).join('')}`);
      const asked: string[] = [];
      let best = text;
      const accepts = (bytes: Uint8Array): Promise<boolean> => {
        const candidate = Buffer.from(bytes).toString();
        asked.push(candidate);
        if (holds.test(candidate)) best = candidate;
        return Promise.resolve(best === candidate);
      };
      await removeBlocks(Buffer.from(text), accepts, new AbortController().signal);
      assert.equal(best, needed.join(''));
      assert.equal(new Set(asked).size, asked.length);
    }),
    { seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1) },
  ));
