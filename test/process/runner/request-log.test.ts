/**
 * Tests the request log when a command dies, a file is damaged, or file times or owners are
 * misleading.
 */
import assert from 'node:assert/strict';
import { chownSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { waitUntil } from '../cli-helpers.ts';
import { requestFault, steeredJob } from '../steering-helpers.ts';

const RECORDS = 'flockstep-out/.flockstep';

const finishedJob = async (t: TestContext) => {
  const job = steeredJob(t, 0);
  job.allow();
  const run = (status = 0) => job.ask('run --workers 1 -- sh work.sh {} ::: a', status);
  await run();
  const entry = (position: number): string => join(job.path, RECORDS, `requests/${position}.json`);
  return { ...job, run, entry, ran: () => job.began().map(({ name }) => name) };
};

test('new requests work again once a damaged, already applied request file is moved away', async (t) => {
  const job = await finishedJob(t);
  await job.ask('add ::: x y');
  await job.ask('cancel x');
  writeFileSync(job.entry(3), 'junk\n');
  assert.match(await job.ask('cancel y', 69), /requests\/3\.json: .*move the file away/);
  assert.match(await job.ask('verify flockstep-out', 1), /requests\/3\.json/);
  renameSync(job.entry(3), join(job.path, 'moved'));
  await job.ask('cancel y');
  await job.run(1);
  assert.deepEqual(job.ran(), ['a']);
});

test('a job still applies its remaining requests after an older request file is moved away', async (t) => {
  const job = await finishedJob(t);
  await job.ask('add ::: x');
  await job.ask('add ::: y');
  await job.ask('pause');
  await job.ask('resume');
  renameSync(job.entry(3), join(job.path, 'moved'));
  await job.run();
  assert.deepEqual(job.ran(), ['a', 'x']);
});

test('a truncated last request file does not stop a running job', async (t) => {
  const job = steeredJob(t, 2);
  const run = job.work('run --input in');
  await job.untilBegun(1);
  writeFileSync(join(job.path, RECORDS, 'requests/2.json'), '{"schema":');
  await waitUntil(() => run.words().includes('`cancel`) are blocked'), 'the warning');
  job.allow();
  assert.equal((await run.ended).status, 0);
});

test('add exits with status 76 if its sync fails, but the already visible request still takes effect', async (t) => {
  const job = await finishedJob(t);
  const environment = requestFault('no-links-sync-fails');
  assert.equal((await job.start(['add', ':::', 'x'], { environment }).ended).status, 76);
  await job.run();
  assert.deepEqual(job.ran(), ['a', 'x']);
});

test('pause waits for a live master even if its heartbeat file has an old timestamp', async (t) => {
  const job = steeredJob(t, 1);
  const run = job.work('run --input in');
  await job.untilBegun(1);
  const environment = requestFault('old-registers');
  const { stdout } = await job.start(['pause', '--json'], { environment }).ended;
  assert.match(stdout, /"exitCode":0,"live":true/);
  job.allow();
  assert.equal((await run.ended).status, 0);
});

test("requests made by the root user are written as the job's owner", async (t) => {
  if (process.geteuid?.() !== 0) return t.skip('only root can act as another user');
  const job = await finishedJob(t);
  const files = (): string[] =>
    readdirSync(job.path, { recursive: true, encoding: 'utf8' }).map((name) =>
      join(job.path, name),
    );
  for (const path of [job.path, ...files()]) chownSync(path, 65_534, 65_534);
  // Run each command in a separate process, because it permanently changes the process's user ID.
  for (const words of [['add', ':::', 'x'], ['stop']]) {
    const { status, stderr } = await job.start(words).ended;
    assert.equal(status, 0, stderr);
  }
  assert.deepEqual(
    files().filter((path) => statSync(path).uid !== 65_534),
    [],
  );
});

test('a job rejects requests once gc --retire has removed it', async (t) => {
  const job = await finishedJob(t);
  const add = job.start(['add', '--each-line', '-'], { stdin: null });
  // Write more than the pipe can buffer. When the write completes, the command must have opened the
  // job.
  await new Promise((resolve) =>
    add.child.stdin?.write('x'.repeat(99).concat('\n').repeat(5_000), resolve),
  );
  await job.ask('gc --retire --yes');
  add.child.stdin?.end();
  const { status, stderr } = await add.ended;
  assert.equal(status, 75, stderr);
  assert.match(stderr, /`flockstep gc` is retiring the job/);
});

test('wait does not report success for a run that was rejected before it opened the job', async (t) => {
  const job = await finishedJob(t);
  await job.ask('gc --retire --yes');
  await job.ask('run -- sh work.sh {}', 2);
  await job.ask('wait', 2);
});

test('verify accepts an output directory with results from both before and after gc --retire', async (t) => {
  const job = await finishedJob(t);
  await job.ask('gc --retire --yes');
  await job.ask('run -- sh work.sh {} ::: b');
  await job.ask('verify flockstep-out');
});
