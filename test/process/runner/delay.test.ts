/** Tests that `--delay` spaces out the starts of commands on a host. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { HostTurns } from '../../../src/host/workers/start-turns.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { flockstep, reportIn, waitUntil } from '../cli-helpers.ts';

const HOUR_MS = 3_600_000;

test("--delay serializes a job's command starts on a host and is measured from the previous start", async (t) => {
  const parents = [temporaryDirectory(t)];
  const [first, second] = [new HostTurns('job', 1, parents), new HostTurns('job', 1, parents)];
  const lease = { item: 'a', token: 1 };
  assert.ok(first.take(lease));
  await new Promise((resolve) => setTimeout(resolve, 20));
  first.end({ item: 'earlier', token: 1 });
  assert.ok(!second.take(lease), 'the first is still starting');
  assert.ok(new HostTurns('other', HOUR_MS, parents).take(lease));
  first.end(lease);
  assert.ok(new HostTurns('job', HOUR_MS, parents).waitMs() > HOUR_MS / 2);
  await waitUntil(() => second.take(lease), 'the next turn');
});

test('--delay spaces out command starts across two masters, including retries @gate', async (t) => {
  const cwd = temporaryDirectory(t);
  // Field 22 is the process's start time, in hundredths of a second.
  const script = 'cut -d" " -f22 /proc/$$/stat >>starts; [ {} != 2 ]';
  const words = 'run --json --masters 2 -j 3 --delay 0.3 --max-attempts 2 -- sh -c'.split(' ');
  const report = reportIn(
    await flockstep(t, [...words, script, ':::', '1', '2', '3', '4'], { cwd }).ended,
  );
  assert.deepEqual([report.published, report.failed], [3, 1]);
  const starts = readFileSync(join(cwd, 'starts'), 'utf8')
    .trim()
    .split('\n')
    .map(Number)
    .toSorted((a, b) => a - b);
  assert.equal(starts.length, 5);
  for (const [at, start] of starts.slice(1).entries())
    assert.ok(start - (starts[at] ?? 0) >= 30, starts.join());
});

test('SIGTERM interrupts the --delay wait without counting an attempt for the next item', async (t) => {
  const cwd = temporaryDirectory(t);
  const words = 'run --json -j 3 --delay 1h -- touch {} ::: a b c'.split(' ');
  const run = flockstep(t, words, { cwd });
  await waitUntil(() => existsSync(join(cwd, 'a')), 'the first command');
  run.child.kill('SIGTERM');
  const { exitCode, attempts, remaining } = reportIn(await run.ended);
  assert.deepEqual([exitCode, attempts, remaining], [75, 1, 2]);
});
