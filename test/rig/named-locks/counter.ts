/**
 * A TypeScript member and a Python member on different clients increment a counter file under a
 * lock. The first holder, which is also root, is killed. The server then restarts twice: while the
 * lock changes hands, and while a holder is between its read and its write.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { output, sleep, type Rig } from '../rig.ts';
import { Contender, type Contest } from './contenders.ts';

/**
 * How long to wait after restarting the server. This exceeds the NFS grace period, so that a
 * renewal of the lock proof falls within that period.
 */
const RESTART_MS = 110_000;
const INCREMENTS_PER_STEP = 10;

export const countUnderLock = async (
  rig: Rig,
  lock: Contest['lock'],
): Promise<{ total: number; counts: number[] }> => {
  const [a, b] = rig.clients;
  const contest = { name: 'counter', lock };
  const directory = join(a.directory, contest.name);
  await output(a, ['sh', '-c', 'mkdir "$0" && echo "[0, 0]" >"$0/counter"', directory]);
  const victim = await Contender.start(contest, a, 'flockstep', 'count-slowly');
  await victim.reach('acquired');
  const counters = [
    await Contender.start(contest, b, 'flockstep-python', 'count'),
    await Contender.start(contest, a, 'flockstep', 'count'),
  ];
  const countOf = (counter: Contender): number => counter.read('counted') ?? 0;
  const advance = (): Promise<unknown> =>
    Promise.all(counters.map((each) => each.reach('counted', countOf(each) + INCREMENTS_PER_STEP)));
  const restartServer = async (): Promise<void> => {
    await (rig.faults['server-restart'] ?? assert.fail('the server cannot restart')).begin();
    await sleep(RESTART_MS);
  };

  assert.deepEqual(counters.map(countOf), [0, 0]);
  await victim.running.kill();
  await advance();
  await restartServer();
  await advance();
  const slow = await Contender.start(contest, a, 'flockstep', 'count-slowly');
  await slow.reach('acquired');
  await restartServer();
  await slow.stop();
  await advance();
  await Promise.all(counters.map((counter) => counter.stop()));

  const counts = [...counters.map(countOf), 1];
  const [total] = JSON.parse(await output(a, ['cat', join(directory, 'counter')])) as [number];
  assert.equal(
    total,
    counts.reduce((sum, count) => sum + count),
  );
  return { total, counts };
};
