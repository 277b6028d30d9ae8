/** Items that outlast their master: checkpoints, attempt numbers, and the time limit. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';
import { linesIn } from '../../support/fs.ts';

/** On SIGTERM, this script takes longer than the default grace period to save its checkpoint. */
const SAVES = `trap 'sleep 3; echo saved >>log; exit 0' TERM
echo "attempt $FLOCKSTEP_ATTEMPT" >>log; [ -e go ] && exit; sleep 120 & wait`;

const job = (t: TestContext) => {
  const { path: cwd, allow } = makeFixture(t, 0);
  const log = (): string[] => linesIn(join(cwd, 'log'));
  const run = (...options: string[]) =>
    flockstep(t, ['run', '--json', ...options, '--', 'sh', '-c', SAVES, ':::', 'long'], { cwd });
  return { run, log, allow };
};

test('a command stopped by the user gets --shutdown-grace to save its state and does not count as failed', async (t) => {
  const { run, log, allow } = job(t);
  const options = ['--shutdown-grace', '60', '--max-interruptions', '1', '--max-time', '1h'];
  const first = run(...options);
  await waitUntil(() => log().length === 1, 'the command');
  first.child.kill('SIGTERM');
  const stopped = reportIn(await first.ended);
  assert.deepEqual([stopped.exitCode, stopped.failed, stopped.remaining], [75, 0, 1]);
  allow();
  assert.equal((await run(...options).ended).status, 0);
  assert.deepEqual(log(), ['attempt 1', 'saved', 'attempt 2']);
});

// model/time-limits.test.ts checks when SIGTERM is sent, and covers items that outlast every
// allocation.
test('--max-time leaves the job resumable and shortens a --shutdown-grace that exceeds the limit', async (t) => {
  const ended = await job(t).run('--max-time', '6', '--shutdown-grace', '1h').ended;
  const { exitCode, failed, error } = reportIn(ended);
  assert.deepEqual([exitCode, failed], [75, 0], ended.stderr);
  assert.match(error?.message ?? '', /--max-time 6s/);
  assert.match(ended.stderr, /--shutdown-grace \(.+\) is too long for a run that must end/);
});
