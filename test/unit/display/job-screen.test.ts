/**
 * Tests the rendering of a job's state by `top` and `status`, with various terminal sizes and
 * contents.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isStatus, whyStatus, type Status } from '../../../src/base/records/generated/status.ts';
import { displayWidthOf } from '../../../src/base/strings/columns.ts';
import { refusalWarnings } from '../../../src/display/text/allocations.ts';
import {
  selectableRowsOf,
  helpLines,
  jobLines,
  outputLines,
  divideRows,
  type JobScreen,
  type ScreenLine,
} from '../../../src/display/text/job-screen.ts';
import { formatStatus } from '../../../src/display/text/status-text.ts';
import { golden } from '../../support/golden.ts';
import { excludeHostAdviceOf } from '../../../src/jobs/batch/systems/known.ts';

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
  { columns: 200, rows: 50 },
  { columns: 40, rows: 10 },
] as const;

const hex = (number: number, length: number): string => number.toString(16).padStart(length, '0');

type Master = Status['masters'][number];

const master = (rank: number, about: Partial<Master> = {}): Master => ({
  rank,
  host: `node${rank}`,
  pid: 100 + rank,
  incarnation: hex(rank, 32),
  lifecycle: 'running',
  alive: true,
  held: 2,
  workers: 64,
  busy: 64,
  done: 1000 + rank,
  failed: 0,
  silentSeconds: 0.4,
  slowest: { item: hex(rank, 12), name: `case-${rank}.txt`, seconds: 60 * rank },
  ...about,
});

/** Fifty hosts: ten are busy, of which two are silent, and forty are idle. */
const MASTERS = Array.from({ length: 50 }, (_, rank) => {
  if (rank >= 10) return master(rank, { busy: 0, slowest: undefined as never });
  return master(rank, rank < 2 ? { alive: false, silentSeconds: 20 } : { failed: 10 - rank });
}).map(({ slowest, ...rest }) => (slowest === undefined ? rest : { ...rest, slowest }));

const failure = (number: number): NonNullable<Status['failures']>[number] => ({
  host: `node${number}`,
  item: hex(number, 12),
  name: `bad-${number}.txt`,
  secondsAgo: 60 - number,
  reason: 'exit status 3',
  lastLine: `the ${number}th reason, `.repeat(5),
});

const STATUS: Status = {
  schema: 'flockstep-status-v1',
  exitCode: 0,
  state: 'running',
  epoch: hex(1, 64),
  run: 'night',
  view: 3,
  watchedSeconds: 0,
  masters: MASTERS,
  proof: null,
  abort: null,
  items: { items: 1000, pending: 400, leased: 90, committing: 10, done: 490, failed: 10 },
  itemsPerSecond: 2.5,
  secondsLeft: 200,
  failures: Array.from({ length: 10 }, (_, index) => failure(index)),
};

const SCREEN: JobScreen = {
  status: STATUS,
  sort: 'host',
  chosen: '',
  results: 'flockstep results out',
  remark: '',
};

const textsOf = (lines: readonly ScreenLine[]): string[] => lines.map(({ text }) => text);
const rowOf = (lines: readonly ScreenLine[], what: string): string =>
  textsOf(lines).find((text) => text.includes(what)) ?? assert.fail(`no line with ${what}`);

test('the top screen fits the terminal and shows the key information at every size', (t) => {
  assert.ok(isStatus(STATUS), whyStatus());
  for (const size of SIZES) {
    const lines = jobLines(SCREEN, size);
    assert.equal(lines.length, size.rows);
    for (const { text } of lines) assert.ok(displayWidthOf(text) <= size.columns, text);
    golden(t, textsOf(lines).join('\n'));
  }
});

test('top sorts hosts, keeps the selected row visible and links each host to its slowest item', () => {
  const size = { columns: 80, rows: 16 };
  const first = (sort: JobScreen['sort']): string =>
    textsOf(jobLines({ ...SCREEN, sort }, SIZES[1])).find((text) => / node\d/.test(text)) ?? '';
  assert.match(first('host'), /node0 /);
  assert.match(first('failed'), /node2 /);
  assert.match(first('slowest'), /node9 /);
  const entries = selectableRowsOf(SCREEN);
  assert.equal(entries.length, 20, 'ten hosts and ten failures');
  for (const { key, name } of entries) {
    const lines = jobLines({ ...SCREEN, chosen: key }, size);
    const chosen = lines.filter(({ how }) => how === 'inverse');
    assert.deepEqual([chosen.length, chosen[0]?.text.startsWith('> ')], [1, true], key);
    if (key.startsWith('item')) assert.ok(chosen[0]?.text.includes(name), key);
  }
  assert.deepEqual(entries[5]?.item, hex(5, 12));
});

test('top divides the available rows between hosts and failures', () => {
  assert.deepEqual(divideRows(20, 5, 5), [5, 5]);
  assert.deepEqual(divideRows(12, 50, 10), [8, 4]);
  assert.deepEqual(divideRows(12, 2, 10), [2, 10]);
  assert.deepEqual(divideRows(12, 50, 0), [12, 0]);
  assert.deepEqual(divideRows(0, 50, 10), [0, 0]);
});

test('top shows the outcome and results location of a finished job', (t) => {
  const items = { ...STATUS.items, pending: 0, leased: 0, committing: 0, done: 990 };
  const done = jobLines({ ...SCREEN, status: { ...STATUS, state: 'done', items } }, SIZES[0]);
  golden(t, textsOf(done).join('\n'));
  assert.ok(!textsOf(done).some((text) => text.includes('64/64')), 'no host works any more');
  const abort = { view: 3, rank: 1, code: 'E_NO_SPACE', text: 'the disk is full' };
  const failed = jobLines({ ...SCREEN, status: { ...STATUS, state: 'failed', abort } }, SIZES[0]);
  golden(t, rowOf(failed, 'ended by master'));
});

test('the advice for a job without masters is never truncated', (t) => {
  const run = 'night-of-the-longest-name';
  const status: Status = { ...STATUS, run, state: 'resumable' };
  const [first, second] = textsOf(jobLines({ ...SCREEN, status }, SIZES[0]));
  golden(t, `${first}\n${second}`);
  const wide = textsOf(jobLines({ ...SCREEN, status }, SIZES[1]));
  golden(t, wide[0]);
});

test('the failure table heading is not truncated when item names are short', () => {
  const failures = [{ ...failure(1), name: '7' }];
  const status = { ...STATUS, failures };
  assert.match(rowOf(jobLines({ ...SCREEN, status }, SIZES[0]), 'why'), /^ {2}failed item {2}/);
  assert.match(formatStatus(status, 80), /\n {2}failed item {2}/);
});

test('status prints a one-off job summary and collapses departed masters into one line', (t) => {
  const text = formatStatus(STATUS, 100);
  assert.match(text, /\b500 done, 10 failed, 490 left of 1000\b/);
  golden(t, text);
  for (const line of text.split('\n')) assert.ok(displayWidthOf(line) <= 100, line);
  const left = MASTERS.map((each) => ({ ...each, alive: false, lifecycle: 'left' }));
  const { failures: _, ...rest } = STATUS;
  const over = formatStatus({ ...rest, state: 'done', masters: left }, 100);
  assert.equal(over.split('\n').length, 5, 'fifty masters that have left are one line');
});

test('committed items count as done, even without a running master', (t) => {
  const items = { items: 40, pending: 32, leased: 2, committing: 6, done: 0, failed: 0 };
  const status: Status = { ...STATUS, state: 'resumable', items };
  assert.match(formatStatus(status, 100), /\b6 done, 0 failed, 34 left of 40\b/);
  golden(t, formatStatus(status, 100));
  assert.match(rowOf(jobLines({ ...SCREEN, status }, SIZES[0]), ' items'), / 6 of 40 items/);
});

test('top opens command output at its last line, and its help fits the smallest terminal', () => {
  const lines = Array.from({ length: 100 }, (_, index) => `line ${index + 1}`);
  const shown = (below: number): string[] =>
    textsOf(outputLines({ title: 'output of x', lines, below }, SIZES[0]));
  assert.deepEqual([shown(0)[1], shown(0)[22]], ['line 79', 'line 100']);
  assert.deepEqual([shown(10)[1], shown(10)[22]], ['line 69', 'line 90']);
  assert.deepEqual([shown(1000)[1], shown(1000)[22]], ['line 1', 'line 22']);
  const help = helpLines(SIZES[0]);
  assert.deepEqual([help.length, help.at(-1)?.text], [24, 'any key: back']);
  assert.deepEqual(textsOf(help), textsOf(helpLines({ columns: 200, rows: 24 })), 'nothing is cut');
});

test('status shows "stopping" and no time estimate while a job is stopping', (t) => {
  const masters = MASTERS.map((each) => ({ ...each, lifecycle: 'draining' }));
  const lines = formatStatus({ ...STATUS, masters }, 100).split('\n');
  assert.match(lines[0] ?? '', /stopping/);
  assert.doesNotMatch(lines[1] ?? '', /\d (s|min|h)\b/);
  golden(t, lines.slice(0, 2).join('\n'));
});

test('wait warns about hosts that a running job has rejected', (t) => {
  const absent = (['refused', 'lost'] as const).map((cause) => ({
    host: 'beta',
    pid: 7,
    cause,
    secondsAgo: 1,
    text: 'host beta may not join.',
  }));
  const allocations = { system: 'Slurm', running: 1, waiting: 0, reasons: [] };
  assert.deepEqual(refusalWarnings({ ...STATUS, absent }, excludeHostAdviceOf), [
    'host beta may not join.',
  ]);
  golden(t, refusalWarnings({ ...STATUS, absent, allocations }, excludeHostAdviceOf).join('\n'));
  assert.deepEqual(
    refusalWarnings({ ...STATUS, absent, state: 'queued' }, excludeHostAdviceOf),
    [],
  );
});
