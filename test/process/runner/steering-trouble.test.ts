/**
 * Tests requests such as `cancel` and `add` with dying or suspended masters, a cluster key, other
 * hosts and other inputs, and when sent from `top`.
 */
import assert from 'node:assert/strict';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import { hasTmux, openTerminal } from '../../support/tmux.ts';
import { askUntil, waitUntil } from '../cli-helpers.ts';
import { steeredJob } from '../steering-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { isRunning, CLI } from '../../support/processes.ts';
import { inLongForm } from '../../support/long.ts';

const DYING = {
  environment: {
    NODE_OPTIONS: `--import=${new URL('../../support/die-before-reply.js', import.meta.url).href}`,
  },
};

for (const [request, effect] of [
  ...inLongForm(['cancel 2.txt', /1 failed, 2 left of 3/]),
  ['add --input more', /0 failed, 4 left of 4/],
] as const) {
  test(`the request "${request}" is answered by the new root master if the old one applies it but is killed before replying`, async (t) => {
    const job = steeredJob(t, 3);
    job.makeInputs('more', 'x');
    const master = (rank: number): string => `master --create --size 2 --rank ${rank} --input in`;
    const root = job.work(master(0), DYING);
    const other = job.work(master(1));
    await job.untilBegun(2);
    await waitUntil(() => root.words().includes('inputs found'), 'the listing');
    assert.match(await job.ask(request), /^flockstep: (2\.txt was cancelled|1 item added$)/m);
    assert.equal((await root.ended).status, null);
    await job.ask('stop --now');
    await other.ended;
    assert.match(await job.ask('status', 1), effect);
  });

  test(`the request "${request}" is still confirmed if the only master is killed before it replies`, async (t) => {
    const job = steeredJob(t, 3);
    job.makeInputs('more', 'x');
    job.work('run --input in', DYING);
    await job.untilBegun(1);
    assert.match(await job.ask(request), /^flockstep: (2\.txt was cancelled|1 item added$)/m);
    assert.match(await job.ask('status', 1), effect);
  });
}

test('a request that no master confirms in time exits with status 1 but still takes effect', async (t) => {
  const job = steeredJob(t, 2);
  job.makeInputs('more', 'x');
  const run = job.work('run --input in --fail-fast --member-ttl 1h');
  await job.untilBegun(1);
  run.child.kill('SIGSTOP');
  t.after(() => run.child.kill('SIGCONT'));
  golden(t, await job.ask('add --input more --answer-timeout 1', 1));
  run.child.kill('SIGCONT');
  // The master may not read the request until its next heartbeat, so the run must last until then.
  await askUntil(
    () => job.call('status'),
    ({ stdout }) => stdout.includes('3 left of 3'),
  );
  job.allow();
  assert.equal((await run.ended).status, 0);
  assert.equal(job.began().length, 3);
});

test('a cancel request made while the master is suspended takes effect when the master wakes', async (t) => {
  const job = steeredJob(t, 1);
  const run = job.work('run --input in');
  await job.untilBegun(1);
  run.child.kill('SIGSTOP');
  t.after(() => run.child.kill('SIGCONT'));
  await askUntil(
    () => job.call('status'),
    ({ status }) => status === 1,
  );
  const cancel = job.start(['cancel', '0.txt', '--json']);
  await waitUntil(() => cancel.words() !== '' || cancel.child.exitCode !== null, 'a notice');
  run.child.kill('SIGCONT');
  assert.match((await cancel.ended).stdout, /"live":true.*"cancelled-running"/);
  assert.equal((await run.ended).status, 1);
});

test('a job with a cluster key rejects requests that lack that key', async (t) => {
  const job = steeredJob(t, 1);
  for (const name of ['key', 'other'])
    writeFileSync(join(job.path, name), name.repeat(16), { mode: 0o600 });
  const run = job.work('run --input in --cluster-key key');
  await job.untilBegun(1);
  golden(t, await job.ask('stop', 2));
  golden(t, await job.ask('cancel 0.txt --cluster-key other', 2));
  await job.ask('stop --now --cluster-key key');
  assert.equal((await run.ended).status, 75);
  await job.ask('cancel 0.txt', 2);
});

test('a run with different input options sets added items aside, and so does its dry run', async (t) => {
  const job = steeredJob(t, 1);
  job.allow();
  await job.workToEnd('run --input in');
  job.makeInputs('more', 'x');
  await job.ask('add --input more');
  assert.match((await job.workToEnd('run --input in --dry-run')).stdout, /more\/x/);
  assert.doesNotMatch(
    (await job.workToEnd('run --input in --include *.txt --dry-run')).stdout,
    /more\/x/,
  );
  assert.equal((await job.workToEnd('run --input in --include *.txt')).status, 0);
  assert.equal(job.began().length, 1);
  assert.equal((await job.workToEnd('run --input in')).status, 0);
  assert.deepEqual(
    job.began().map(({ name }) => name),
    ['0.txt', 'x'],
  );
  golden(t, await job.ask('add --input more'));
});

test('add accepts table rows, but rejects a table that lacks a column used by the command', async (t) => {
  const job = steeredJob(t, 0);
  const tables = {
    'first.csv': 'a,b\n1,2\n',
    'next.csv': 'b,a\n2,1\n4,3\n',
    'wrong.csv': 'a,c\n5,6\n',
  };
  for (const [name, text] of Object.entries(tables)) writeFileSync(join(job.path, name), text);
  const line = 'run --table first.csv --quiet --print -- echo {a}+{b}';
  assert.equal(await job.ask(line), '1+2');
  golden(t, await job.ask('add --table next.csv'));
  golden(t, await job.ask('add --table wrong.csv', 2));
  golden(t, await job.ask('add', 2));
  assert.deepEqual((await job.ask(line)).split('\n').toSorted(), ['1+2', '3+4']);
});

test('`add --retry-failed` brings a cancelled item back into the live job', async (t) => {
  const job = steeredJob(t, 0);
  const run = job.start(['run', '--workers', '1', '--', 'sh', 'work.sh', '{}', ':::', 'a', 'b']);
  await job.untilBegun(1);
  await job.ask('cancel a');
  assert.match(await job.ask('logs --failed'), /working/);
  golden(t, await job.ask('add ::: a b c'));
  const answer = JSON.parse(await job.ask('add --retry-failed --json ::: a')) as object;
  assert.deepEqual(answer, {
    ...answer,
    live: true,
    confirmed: true,
    added: 1,
    open: 0,
    failed: 0,
  });
  job.allow();
  assert.equal((await run.ended).status, 0);
  assert.deepEqual(
    job
      .began()
      .map(({ name }) => name)
      .toSorted(),
    ['a', 'a', 'b', 'c'],
  );
});

test('add copies files from a host-local disk so that the masters can read them', async (t) => {
  const job = steeredJob(t, 1);
  if (!existsSync('/dev/shm') || statSync('/dev/shm').dev === statSync(job.path).dev)
    return t.skip('/dev/shm is no file system of its own here');
  const local = temporaryDirectory(t, '/dev/shm');
  writeFileSync(join(local, 'x'), 'x');
  const master = job.work('master --join --create --input in');
  await job.untilBegun(1);
  await job.ask(`add --input ${local}`);
  rmSync(local, { recursive: true });
  job.allow();
  assert.equal((await master.ended).status, 0);
  assert.deepEqual(
    job.began().map(({ name }) => name),
    ['0.txt', 'x'],
  );
});

test(
  'in top, p pauses the job and c cancels an item after confirmation',
  { skip: !hasTmux && 'there is no tmux here' },
  async (t) => {
    const job = steeredJob(t, 2);
    const run = job.work('run --input in');
    await job.untilBegun(1);
    const { name = '', pid = 0 } = job.began()[0] ?? {};
    const terminal = openTerminal(t, { columns: 80, rows: 24, cwd: job.path });
    terminal.keys(`${process.execPath} ${CLI} top`, 'Enter');
    await terminal.until(new RegExp(name));
    terminal.keys('p');
    await terminal.until(/: paused/);
    // Wait for the request's confirmation too. It may appear after the new state, and would
    // overwrite the next notice.
    await terminal.until(/the job is paused/);
    terminal.keys('c');
    await terminal.until(/choose a host first/);
    terminal.keys('Down', 'c');
    await terminal.until(new RegExp(`cancel ${name}\\? Press y`));
    terminal.keys('n');
    await terminal.until(/^q quit/m);
    assert.ok(isRunning(pid));
    terminal.keys('c', 'y');
    await terminal.until(new RegExp(`${name} was cancelled`));
    await waitUntil(() => !isRunning(pid), 'the command to end');
    assert.equal(job.began().length, 1);
    terminal.keys('p');
    await job.untilBegun(2);
    job.allow();
    assert.equal((await run.ended).status, 1);
  },
);
