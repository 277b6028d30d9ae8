/** Items that outlast their master: checkpoints, attempt numbers, and an end to requeueing. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { flockstep, makeGround, reportIn, waitUntil } from './cli-helpers.ts';
import { linesIn } from '../support/fs.ts';

/** Takes longer to save than a command has by default. */
const SAVES = `trap 'sleep 3; echo saved >>log; exit 0' TERM
echo "attempt $FLOCKSTEP_ATTEMPT" >>log; [ -e go ] && exit; sleep 120 & wait`;

const job = (t: TestContext) => {
  const { path: cwd, allow } = makeGround(t, 0);
  const log = (): string[] => linesIn(join(cwd, 'log'));
  const run = (...options: string[]) =>
    flockstep(t, ['run', '--json', ...options, '--', 'sh', '-c', SAVES, ':::', 'long'], { cwd });
  return { run, log, allow };
};

test('a stopped command has --shutdown-grace to save, and a stop by the user never fails it', async (t) => {
  const { run, log, allow } = job(t);
  const options = ['--shutdown-grace', '60', '--max-interruptions', '1', '--max-time', '1h'];
  const first = run(...options);
  await waitUntil(() => log().length === 1, 'the command');
  // Two different signals, because equal ones may be merged.
  first.child.kill('SIGTERM');
  first.child.kill('SIGINT');
  const stopped = reportIn(await first.ended);
  assert.deepEqual([stopped.exitCode, stopped.failed, stopped.remaining], [75, 0, 1]);
  allow();
  assert.equal((await run(...options).ended).status, 0);
  assert.deepEqual(log(), ['attempt 1', 'saved', 'attempt 2']);
});

test('P-169: an item that outlasts whole allocations saves in time, then fails with a remedy', async (t) => {
  const { run, log, allow } = job(t);
  const options = ['--max-time', '19', '--shutdown-grace', '6', '--max-interruptions', '2'];
  const beganMs = performance.now();
  const first = reportIn(await run(...options).ended);
  assert.ok(performance.now() - beganMs < 19_000, 'TERM came early enough');
  assert.deepEqual([first.exitCode, first.failed], [75, 0]);
  assert.match(first.error?.message ?? '', /--max-time 19s/);
  const second = reportIn(await run(...options).ended);
  assert.deepEqual([second.failed, second.remaining], [1, 0]);
  assert.match(
    second.failedItems[0]?.reason ?? '',
    /longer than an allocation.*--max-interruptions/,
  );
  assert.equal((await run(...options).ended).status, 1);
  allow();
  assert.equal((await run('--retry-failed').ended).status, 0);
  assert.deepEqual(log(), ['attempt 1', 'saved', 'attempt 2', 'saved', 'attempt 3']);
});
