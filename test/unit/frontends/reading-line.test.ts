/** Tests the progress line that a command shows while reading a large job. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadingLine } from '../../../src/frontends/terminal/reading-line.ts';

const ERASE = '\r\u001b[K';
const SNAPSHOT = '/job/epochs/e/ledger/0/snapshot-9.jsonl';
const MIB = 2 ** 20;

const scene = (columns = 80) => {
  const clock = { nowMs: 0 };
  const written: string[] = [];
  const line = new ReadingLine({ columns, write: (text) => written.push(text) }, () => clock.nowMs);
  return { clock, written, line };
};

test('the loading indicator stays hidden for fast reads, small jobs and polling', () => {
  const [quick, small] = [scene(), scene()];
  quick.line.onRead(SNAPSHOT, 100 * MIB);
  small.clock.nowMs = 60_000;
  small.line.onRead(SNAPSHOT, MIB);
  small.line.onItems('exporting', 256);
  for (let poll = 0; poll < 5000; poll++) small.line.onRead('/results/registers/a.json', MIB);
  for (const { line } of [quick, small]) line.erase();
  assert.deepEqual([...quick.written, ...small.written], []);
});

test('a slow job load shows a one-line progress indicator and erases it afterwards', () => {
  const { clock, written, line } = scene(46);
  clock.nowMs = 2000;
  line.onRead(SNAPSHOT, 100 * MIB);
  line.onRead(SNAPSHOT, MIB);
  clock.nowMs = 3000;
  line.onItems('reading the job', 4096, 8192);
  line.erase();
  assert.match(written[0] ?? '', /flockstep: reading the job: 100 MiB so far, 2/);
  assert.deepEqual(written.slice(1), [
    `${ERASE}flockstep: reading the job: 4096 items (50%),`,
    ERASE,
  ]);
});
