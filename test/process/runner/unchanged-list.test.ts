/**
 * Tests that a run reselects an unchanged long input list in one operation, and scans it item by
 * item after any change [P-323].
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import type { LedgerCounts } from '../../../src/base/records/items/item.ts';
import { readOrder } from '../../../src/host/inputs/stored-order.ts';
import { openJob } from '../../../src/jobs/reader/open.ts';
import { LONG_LIST_MIN } from '../../../src/runner/scheduler/input-import.ts';
import { Project } from '../second-run-helpers.ts';

const JOB = 'flockstep-out/.flockstep';
const LINES = Array.from({ length: LONG_LIST_MIN }, (_, index) => `v${index + 1}`);

const jobWith = (context: TestContext, lines: readonly string[]) => {
  const project = new Project(context, { list: lines.join('\n') });
  /**
   * Runs one item, and reports whether the list was reselected in one operation ('kept') or
   * scanned. Only the former creates the marker `requires.kept-pending`.
   */
  const runOne = async (options = ''): Promise<string> => {
    const mark = project.at(`${JOB}/requires.kept-pending`);
    rmSync(mark, { recursive: true, force: true });
    const value = await project.stop(`--each-line list ${options}`);
    return `${existsSync(mark) ? 'kept' : 'scanned'} ${value}`;
  };
  return { project, runOne };
};

test('a long list resumes in order after add and cancel, even with a duplicate line', async (t) => {
  const { project, runOne } = jobWith(t, [...LINES, 'v9']);
  assert.equal(await runOne(), 'scanned v1');
  await project.ask(['cancel', 'v2']);
  assert.equal(await runOne(), 'kept v3');
  await project.ask(['add', ':::', 'extra']);
  assert.match(await runOne(), /^kept (v4|extra)$/);
  const { stdout } = await project.ask(['status', '--json']);
  const { items, done, failed } = (JSON.parse(stdout) as { items: LedgerCounts }).items;
  assert.deepEqual([items, done, failed], [LONG_LIST_MIN + 2, 3, 1]);
  assert.equal((await project.ask(['verify'])).status, 0);
});

test('a reordered list is scanned once, and later runs reuse the stored order or rebuild it if missing', async (t) => {
  const { project, runOne } = jobWith(t, LINES);
  await runOne();
  project.write({ list: LINES.toReversed().join('\n') });
  assert.equal(await runOne(), `scanned ${LINES.at(-1)}`);
  assert.equal(await runOne(), `kept ${LINES.at(-2)}`);
  const { directory, view } = await openJob(project.at(JOB), 'test');
  const positionOfFirst = async (): Promise<number | undefined> =>
    (await readOrder({ directory, epoch: view.epoch })).get('v1');
  assert.equal(await positionOfFirst(), LONG_LIST_MIN);
  const orders = project.at(`${JOB}/epochs/${view.epoch}/orders`);
  for (const name of readdirSync(orders)) rmSync(`${orders}/${name}`);
  assert.equal(await runOne(), `scanned ${LINES.at(-3)}`);
  assert.equal(await positionOfFirst(), LONG_LIST_MIN);
});

test('a new --makes pattern is checked for collisions even if the input list is unchanged', async (t) => {
  const { project, runOne } = jobWith(t, [...LINES, 'same.a', 'same.b']);
  await runOne();
  const run = project.start([
    'run',
    '--each-line',
    'list',
    '--makes',
    '{.}.out',
    '--',
    'sh',
    '-c',
    'sleep 1',
    '{}',
  ]);
  const { status, stderr } = await run.ended;
  assert.notEqual(status, 0);
  assert.match(stderr, /same\.a and same\.b/);
});
