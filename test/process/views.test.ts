/** Real masters that join, leave, sleep and are killed while the job goes on. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLong } from '../support/long.ts';
import { publishedResults, type Started } from './targets/support.ts';
import { allExitWith, TTL_S, WitnessedJob } from './witnessed-job.ts';
import { reportIn } from './cli-helpers.ts';

/** What detection, shutdown and a loaded machine may add to the TTL. */
const SLACK_MS = 20_000;

/** Starts three masters, and kills one of them while it holds leases. */
const killOne = async (job: WitnessedJob, victim: number, flags: readonly string[] = []) => {
  const masters = job.startRun(3, { flags });
  await job.untilBusy(`first/${victim}`);
  process.kill(masters[victim]!.pid, 'SIGKILL');
  return { survivors: masters.toSpliced(victim, 1), killedAtMs: performance.now() };
};

const assertTakenOver = (job: WitnessedJob): void => {
  job.assertComplete();
  const regranted = new Set<string>();
  for (const { item, token } of job.lines())
    if (token > 1) regranted.add(item);
    else assert.ok(!regranted.has(item), 'no command of the killed master outlived its lease');
  assert.ok(regranted.size > 0, 'an item of the killed master ran again');
};

for (const victim of [0, 2])
  test(`row 34: kill -9 of ${victim === 0 ? 'root' : 'a peer'}: detection and takeover within bounds of the TTL`, async (context) => {
    const job = new WitnessedJob(context, 150);
    const { survivors, killedAtMs } = await killOne(job, victim);
    await job.untilFile(/^views\/2\.json$/);
    const detectedMs = Math.round(performance.now() - killedAtMs);
    await job.untilFile(/evidence\/2\.0\.json$/);
    const takenMs = Math.round(performance.now() - killedAtMs);
    const [root] = await allExitWith(0, survivors);
    const { masters, items, failed } = reportIn(root!);
    assert.deepEqual([masters, items, failed], [2, job.items, 0]);
    assertTakenOver(job);
    context.diagnostic(
      `TTL ${TTL_S} s: next view after ${detectedMs} ms, proof after ${takenMs} ms`,
    );
    // Its process is gone from this host (P-172): 3 s after its last heartbeat.
    assert.ok(detectedMs >= 2_400, `dropped after ${detectedMs} ms`);
    assert.ok(takenMs <= TTL_S * 1000 + SLACK_MS, `taken over after ${takenMs} ms`);
  });

for (const victim of isLong ? [1, 0] : [1])
  test(`--fail-fast: kill -9 of master ${victim}: exit 75, and the resumed run completes`, async (context) => {
    const job = new WitnessedJob(context, 60, 0.4);
    const { survivors, killedAtMs } = await killOne(job, victim, ['--fail-fast']);
    await allExitWith(75, survivors);
    const stoppedMs = performance.now() - killedAtMs;
    assert.ok(
      stoppedMs <= TTL_S * 1000 + 1.5 * SLACK_MS,
      `the others took ${stoppedMs} ms to stop`,
    );
    const before = publishedResults(job.output, { isKilled: true });
    assert.ok(before.length < job.items, 'the kill came in the middle');
    const [root] = await allExitWith(
      0,
      job.startRun(3, { run: victim === 0 ? 'second' : 'first' }),
    );
    const { masters, items, failed } = reportIn(root!);
    assert.deepEqual([masters, items, failed], [3, job.items, 0]);
    assertTakenOver(job);
    const after = new Set(publishedResults(job.output).map(({ bytes }) => bytes));
    for (const { bytes } of before) assert.ok(after.has(bytes), 'a result is never replaced');
  });

test('a master that sleeps for less than the TTL goes on', async (context) => {
  const job = new WitnessedJob(context, 90);
  const masters = job.startRun(3);
  await job.untilBusy('first/1');
  process.kill(masters[1]!.pid, 'SIGSTOP');
  await sleep(TTL_S * 400);
  process.kill(masters[1]!.pid, 'SIGCONT');
  const [root] = await allExitWith(0, masters);
  assert.equal(reportIn(root!).view, 1, 'the view did not change');
  assert.equal(job.starts().length, job.items, 'nothing ran twice');
  job.assertComplete();
});

test('a root that sleeps for longer than the TTL joins again; the new root reports', async (context) => {
  const job = new WitnessedJob(context, 300);
  const [sleeper, peer] = job.startRun(2) as [Started, Started];
  await job.untilBusy('first/0');
  process.kill(sleeper.pid, 'SIGSTOP');
  await job.untilFile(/^views\/2\.json$/);
  process.kill(sleeper.pid, 'SIGCONT');
  const dropped = await sleeper.ended;
  assert.equal(dropped.status, 0, dropped.stderr);
  assert.equal(dropped.stdout, '', 'only root prints the report');
  const [root] = await allExitWith(0, [peer]);
  const { view, items, published, failed } = reportIn(root!);
  assert.deepEqual([view, items, published, failed], [3, job.items, job.items, 0]);
  job.assertComplete();
});

test('masters join and leave in the middle, root too', async (context) => {
  const job = new WitnessedJob(context, 200);
  const first = job.startMaster('a', ['--join']);
  await job.untilBusy('a');
  const second = job.startMaster('b', ['--join']);
  const third = job.startMaster('c', ['--join', '--run-id', 'default']);
  await Promise.all([job.untilBusy('b'), job.untilBusy('c')]);
  process.kill(first.pid, 'SIGTERM');
  const [left] = await allExitWith(75, [first]);
  assert.equal(reportIn(left!).error?.code, 'E_INTERRUPTED');
  const logged = job.lines().length;
  const ends = await allExitWith(0, [second, third]);
  const later = job.lines().slice(logged);
  assert.ok(!later.some(({ master }) => master === 'a'));
  assert.ok(ends.some((end) => reportIn(end).masters === 2));
  assert.equal(job.starts().length, job.items, 'nothing ran twice');
  job.assertComplete();
});

test('four masters join an empty directory at once', async (context) => {
  const job = new WitnessedJob(context, 80);
  const masters = ['a', 'b', 'c', 'd'].map((name) => job.startMaster(name, ['--join']));
  const ends = await allExitWith(0, masters);
  job.assertComplete();
  assert.equal(new Set(ends.map((end) => reportIn(end).epoch)).size, 1, 'one job');
});

const killedJob = async (context: TestContext): Promise<WitnessedJob> => {
  const job = new WitnessedJob(context, 60);
  const masters = job.startRun(2);
  await job.untilBusy('first/1');
  for (const { pid } of masters) process.kill(pid, 'SIGKILL');
  await Promise.all(masters.map(({ ended }) => ended));
  return job;
};

for (const run of ['first', 'second'])
  test(`row 32: kill -9 of all, started again at once ${run === 'first' ? 'as the same run' : 'as another run'}`, async (context) => {
    const job = await killedJob(context);
    await allExitWith(0, job.startRun(2, { run }));
    job.assertComplete();
    assert.deepEqual(readdirSync(join(job.directory, 'views')).toSorted(), ['1.json', '2.json']);
  });

test('kill -9 of all, joined again at once: the joiners do not wait for dead masters', async (context) => {
  const job = await killedJob(context);
  await allExitWith(0, [job.startMaster('a', ['--join']), job.startMaster('b', ['--join'])]);
  job.assertComplete();
});
