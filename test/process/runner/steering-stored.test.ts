/**
 * Tests how stored requests affect later runs, retired jobs, batch jobs and the commands that read
 * a job.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { portsOf } from '../../../src/jobs/reader/open.ts';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { storeStop } from '../../../src/runner/steering/store.ts';
import { openCoordinationDirectory } from '../../../src/host/fs/open.ts';
import { StoredSubmission } from '../../../src/jobs/batch/submission.ts';
import { resealed } from '../bad-input-helpers.ts';
import { waitUntil } from '../cli-helpers.ts';
import { steeredJob } from '../steering-helpers.ts';
import { setUp } from '../submit-fixture.ts';

type Job = ReturnType<typeof steeredJob>;

const MASTER = 'master --join --create --shards 2';

const recordsOf = (job: Job): string => join(job.path, 'flockstep-out/.flockstep');
const namesOf = (job: Job): string[] => job.began().map(({ name }) => name);
const requestsOf = (job: Job): string[] => readdirSync(join(recordsOf(job), 'requests'));

const finish = async (job: Job, line: string, status = 0): Promise<void> => {
  const ended = await job.workToEnd(line);
  assert.equal(ended.status, status, `${line}\n${ended.stderr}`);
};

test('add --retry-failed works without input options, whether or not the job is running', async (t) => {
  const job = steeredJob(t, 3);
  const master = job.work(`${MASTER} --input in`);
  await job.untilBegun(1);
  const [first = '', second = ''] = ['0.txt', '1.txt', '2.txt'].filter(
    (name) => name !== namesOf(job)[0],
  );
  const retry = async (live: boolean, added: number): Promise<void> => {
    const answer = JSON.parse(await job.ask('add --retry-failed --json')) as object;
    assert.deepEqual(answer, { ...answer, live, confirmed: true, added });
  };
  await job.ask(`cancel ${first}`);
  await retry(true, 1);
  await job.ask(`cancel ${second}`);
  job.allow();
  assert.equal((await master.ended).status, 1);
  assert.deepEqual(namesOf(job).slice(1), [first], 'a retry does not reach a later failure');
  await retry(false, 1);
  await retry(false, 0);
  await finish(job, `${MASTER} --input in`);
  assert.deepEqual(namesOf(job).slice(1), [first, second]);
});

test('a job with a pending add request is not reported as done, and the next run applies the request', async (t) => {
  const job = steeredJob(t, 1);
  job.allow();
  await finish(job, `${MASTER} --input in`);
  job.makeInputs('more', 'x');
  // Roll back the ledger to simulate an `add` that was killed just after storing its request.
  const [epoch = ''] = readdirSync(join(recordsOf(job), 'epochs'));
  const ledger = join(recordsOf(job), 'epochs', epoch, 'ledger');
  const listed = (): string[] => readdirSync(ledger, { recursive: true, encoding: 'utf8' });
  const before = new Set(listed());
  await job.ask('add --input more');
  for (const name of listed()) if (!before.has(name)) rmSync(join(ledger, name));
  const [status, wait, dry] = await Promise.all([
    job.call('status --json'),
    job.call('wait'),
    job.workToEnd('run --input in --dry-run'),
  ]);
  assert.equal((JSON.parse(status.stdout) as Status).state, 'resumable');
  assert.equal(wait.status, 75, wait.stderr);
  assert.match(dry.stdout, /more\/x/);
  assert.deepEqual(new Set(listed()), before, 'no reader has applied the request');
  assert.match(await job.ask('gc --yes --retire', 69), /a request .* has not been applied/);
  await finish(job, `${MASTER} --input in`);
  assert.deepEqual(namesOf(job), ['0.txt', 'x']);
  await job.ask('wait');
});

test('add on a stopped job rejects a whole table if one row has an invalid resource value', async (t) => {
  const job = steeredJob(t, 0);
  const tables = { first: 'a,1h\n', bad: 'b,1h\nc,soon\n', good: 'e,1h\n' };
  for (const [name, rows] of Object.entries(tables))
    writeFileSync(join(job.path, name), `name,limit\n${rows}`);
  job.allow();
  const line = `${MASTER} --table first --timeout {limit}`;
  await finish(job, line);
  const stored = requestsOf(job);
  assert.match(await job.ask('add --table bad', 2), /\{limit\}: "soon" .*\[E_USAGE\]/);
  assert.deepEqual(requestsOf(job), stored);
  await job.ask('add --table good');
  await finish(job, line);
  assert.deepEqual(namesOf(job), ['a', 'e']);
});

for (const isSameEpoch of [false, true])
  test(`requests stored before gc --retire do not apply to the next job${isSameEpoch ? ' with the same --epoch' : ''}`, async (t) => {
    const job = steeredJob(t, 2);
    const line = `${MASTER} --input in${isSameEpoch ? ` --epoch ${'e'.repeat(64)}` : ''}`;
    job.makeInputs('more', 'x');
    const first = job.work(line);
    await job.untilBegun(1);
    await job.ask('stop --now');
    await first.ended;
    for (const request of ['cancel 0.txt 1.txt', 'add --input more', 'pause'])
      await job.ask(request);
    await job.ask('gc --yes --retire --unfinished');
    await job.ask('pause', 75);
    job.allow();
    const next = job.work(line);
    await waitUntil(() => next.child.exitCode !== null || /paused/.test(next.words()), 'its end');
    assert.equal(next.child.exitCode, 0, next.words());
    assert.deepEqual(namesOf(job).slice(1).toSorted(), ['0.txt', '1.txt']);
    await job.ask('add --input more');
    await finish(job, line);
    assert.deepEqual(namesOf(job).slice(3), ['x']);
  });

test(
  'a user who does not own the job cannot store requests, even with write access',
  { skip: process.getuid?.() !== 0 && 'needs root, to be two users' },
  async (t) => {
    const job = steeredJob(t, 1);
    job.allow();
    await finish(job, `${MASTER} --input in`);
    chmodSync(job.path, 0o755);
    spawnSync('chmod', ['-R', 'a+rwX', join(job.path, 'flockstep-out')]);
    const stored = requestsOf(job);
    const asUser = resolve(import.meta.dirname, '../../support/as-user.js');
    for (const line of ['stop', 'pause', 'resume', 'cancel 0.txt', 'add ::: x', 'gc --yes']) {
      const { status, stderr } = spawnSync(
        process.execPath,
        [asUser, '54321', ...line.split(' ')],
        { cwd: job.path, encoding: 'utf8' },
      );
      assert.equal(status, 69, `${line}: ${stderr}`);
      assert.match(stderr, /belongs to another user/, line);
    }
    assert.deepEqual(requestsOf(job), stored);
  },
);

test('masters of an earlier release get no request', async (t) => {
  const job = steeredJob(t, 2);
  const master = job.work(`${MASTER} --input in`);
  await job.untilBegun(1);
  const rosters = join(recordsOf(job), 'roster');
  const schema = 'flockstep-roster-v8';
  for (const name of readdirSync(rosters, { recursive: true, encoding: 'utf8' }))
    if (name.endsWith('.json'))
      writeFileSync(join(rosters, name), resealed(readFileSync(join(rosters, name)), { schema }));
  const stored = requestsOf(job);
  const refusal = /earlier release.*\[E_IN_USE\]/;
  const lines = ['stop', 'pause', 'resume', 'cancel 0.txt', 'add ::: x', 'add --retry-failed'];
  for (const said of await Promise.all(lines.map((line) => job.ask(line, 69))))
    assert.match(said, refusal);
  assert.deepEqual(requestsOf(job), stored);
  job.allow();
  assert.equal((await master.ended).status, 0);
  await job.ask('pause');
});

test('a stop killed just after storing its request applies to queued batch jobs but not to a new submission', async (t) => {
  const { root, run, call, lines } = setUp(t);
  const submit = `flockstep submit --nodes 2 --input in -- sh -c 'echo {/} >>ran'`;
  await call(submit);
  const directory = await openCoordinationDirectory(join(root, 'flockstep-out/.flockstep'));
  const submission = (await StoredSubmission.open(directory))?.record.digest;
  await storeStop(portsOf(directory), null, { now: false, submission });
  run('begin 1; :');
  assert.deepEqual(lines('ran'), []);
  await call('flockstep wait', 75);
  await call(submit);
  run('begin 2; :');
  assert.deepEqual(lines('ran'), [], 'the second batch job belongs to the stopped submission');
  run('begin 3');
  assert.deepEqual(lines('ran').toSorted(), ['a', 'b']);
});
