/**
 * Tests commands that the kernel or the worker host rejects, and unresponsive worker hosts. The
 * worker host is the child process that runs a master's commands.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { whyTooLong } from '../../../src/runner/template/expansion.ts';
import { startLimits } from '../../../src/host/workers/command/check.ts';
import { command as inProcess } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, type Fixture } from '../cli-helpers.ts';
import { visibleResults } from '../bad-input-helpers.ts';
import { itemId, killAllWith, shell, startPool } from '../workers-helpers.ts';
import { waitUntil } from '../../support/wait.ts';
import { childrenOf, processesWith } from '../../support/processes.ts';

const runOn = (fixture: Fixture, more: readonly string[], command: readonly string[]): string[] => [
  ...['run', '--input', fixture.input, '--output', fixture.output, '--workers', '1', '--json'],
  ...[...more, '--', ...command],
];

/**
 * Returns whether the kernel starts the command, and whether `whyTooLong` predicts that it will.
 */
const bothVerdicts = (argv: readonly string[]): [boolean, boolean] => {
  const { error } = spawnSync(argv[0] as string, argv.slice(1), { env: {} });
  return [error === undefined, whyTooLong(argv, {}, startLimits()) === null];
};

test("the limits on single and total argument size match the kernel's", () => {
  const { textBytesMax, totalBytesMax } = startLimits();
  const program = '/bin/true';
  assert.deepEqual(bothVerdicts([program, 'x'.repeat(textBytesMax - 1)]), [true, true]);
  assert.deepEqual(bothVerdicts([program, 'x'.repeat(textBytesMax)]), [false, false]);
  assert.deepEqual(bothVerdicts([program, 'é'.repeat(textBytesMax / 2)]), [false, false]);
  // The kernel also counts the path of the program and a few pointers of its own.
  const slackBytes = 100;
  for (const [bytes, fits] of [
    [totalBytesMax - slackBytes, true],
    [totalBytesMax + slackBytes, false],
  ] as const) {
    const short = Array.from({ length: Math.floor(bytes / 10) }, () => 'x');
    assert.deepEqual(bothVerdicts([program, ...short]), [fits, fits], `${bytes} bytes in short`);
    const long = Array.from({ length: Math.floor(bytes / 100_000) }, () => 'x'.repeat(99_991));
    const rest = 'x'.repeat(Math.max(0, (bytes % 100_000) - 30));
    assert.deepEqual(bothVerdicts([program, ...long, rest]), [fits, fits], `${bytes} in long`);
  }
});

test('a command of 70 000 arguments is run', async (t) => {
  const fixture = makeFixture(t, 1);
  const numbers = Array.from({ length: 70_000 }, (_, index) => String(index + 1));
  const words = runOn(fixture, ['--timeout', '1h'], ['sh', '-c', 'echo $#', 'sh', ...numbers]);
  const ended = await flockstep(t, words).ended;
  assert.equal(ended.status, 0, ended.stderr);
  const [item = ''] = visibleResults(fixture.output);
  const path = join(fixture.output, 'results', item.slice(0, 2), `${item}.json`);
  assert.match(readFileSync(path, 'utf8'), /"text":"70001\\n"/);
});

test('a command that is too long for every item is rejected at startup', async (t) => {
  const fixture = makeFixture(t, 1);
  // flockstep's own command line has the same limit, so the argument must exceed it only after {id}
  // is expanded.
  const long = 'x'.repeat(startLimits().textBytesMax - 10);
  for (const masters of ['1', '2']) {
    const words = runOn(fixture, ['--masters', masters], ['echo', `${long}{id}`]);
    const ended = await flockstep(t, words).ended;
    assert.equal(ended.status, 2, ended.stderr);
    assert.match(ended.stderr, /^flockstep: command: argument 1 has \d+ bytes, [^\n]+\n$/);
  }
  assert.ok(!existsSync(fixture.output), 'nothing was written');
});

test('an item whose expanded command is too long fails with E2BIG and an explanation', async (t) => {
  const fixture = makeFixture(t, 2);
  const long = 'x'.repeat(startLimits().textBytesMax - 12);
  const ended = await inProcess(runOn(fixture, [], ['echo', `${long}{}`]));
  assert.equal(ended.status, 1, ended.stderr);
  const { failedItems } = reportIn(ended);
  assert.deepEqual(failedItems.map(({ name }) => name ?? '').toSorted(), ['0.txt', '1.txt']);
  for (const { reason } of failedItems)
    assert.match(reason, /could not be started: E2BIG .*argument 1 has \d+ bytes, the limit is/);
});

test('a command that the worker host rejects fails its attempt, and the worker stays usable', async (t) => {
  const bench = await startPool(t);
  const grown = Array.from({ length: 500 }, () => 'x'.repeat(100_000));
  for (const [argv, overrides, cause] of [
    [['true'], { name: 'x'.repeat(5000) }, /refused by the worker host: .*name/],
    [['true'], { environment: { 'no name': '1' } }, /refused by the worker host: .*environment/],
    [['true', 'a\0b'], {}, /refused by the worker host: .*argv/],
    [['true'], { spool: { directory: 'relative', bytesMax: 1 } }, /spool\/directory/],
    [['true'], { environment: { FLOCKSTEP_INPUT: 'x'.repeat(200_000) } }, /E2BIG.*FLOCKSTEP_INPUT/],
    [['true', ...grown], {}, /E2BIG.*its 501 words and the environment/],
  ] as const) {
    const result = await bench.run(argv, overrides);
    assert.match(result.startError ?? '', cause);
    assert.equal(result.exitStatus, null);
  }
  assert.equal((await bench.run(['true'])).exitStatus, 0);
  assert.deepEqual(bench.deaths, []);
});

// These tests run concurrently, because both wait for the same fixed timeout in the pool.
describe('a suspended worker host', { concurrency: true }, () => {
  test('killAll terminates commands even if the worker host is unresponsive', async (t) => {
    const bench = await startPool(t, { commands: { killGraceMs: 100 } });
    const mark = `deaf-host-${process.pid}`;
    t.after(() => killAllWith(mark));
    const [worker = 0] = bench.idle;
    const lease = { item: itemId(1), token: 1, environment: {}, timeoutMs: 0 };
    bench.pool.assign(worker, { ...lease, argv: shell(`MARK=${mark} exec sleep 600`) });
    await waitUntil(() => processesWith(mark).length > 0, 'the command runs');
    process.kill(bench.pool.hostPid as number, 'SIGSTOP');
    bench.pool.killAll();
    await waitUntil(() => bench.deaths.length > 0, 'the host is given up');
    assert.match(bench.deaths[0] ?? '', /worker 1 could not be killed within 10\.1 s/);
    await waitUntil(() => processesWith(mark).length === 0, 'the command is gone');
  });

  test('a second SIGTERM ends a run whose worker host is unresponsive', async (t) => {
    const fixture = makeFixture(t, 1);
    const run = flockstep(t, runOn(fixture, [], [fixture.patient]));
    await waitUntil(() => fixture.executions().length > 0, 'the command');
    const host = childrenOf(run.child.pid ?? 0).find((pid) =>
      readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('workers/host.js'),
    );
    assert.ok(host !== undefined);
    process.kill(host, 'SIGSTOP');
    run.child.kill('SIGTERM');
    await waitUntil(() => run.words().includes('finishing'), 'the first request is heard');
    run.child.kill('SIGTERM');
    const ended = await run.ended;
    assert.equal(ended.status, 75);
    assert.match(ended.stderr, /could not be killed within 12 s/);
  });
});
