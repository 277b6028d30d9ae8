/**
 * Tests retries by failure cause, and memory limits with real commands. Environment variables
 * simulate a host with little memory.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { command } from '../../support/command.ts';
import { askUntil, flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';

const HOST = { SLURM_JOB_ID: '1', SLURM_MEM_PER_NODE: '600' };

/**
 * Allocates the given number of megabytes. If that exceeds the attempt's limit, it sleeps until
 * killed, so the outcome does not depend on when memory usage is sampled.
 */
const TAKE = `import os, sys, time
megabytes = int(sys.argv[1])
held = b'x' * (megabytes << 20)
if megabytes > (100, 500)[int(os.environ['FLOCKSTEP_ATTEMPT']) - 1]: time.sleep(600)`;

const jobOf = (t: TestContext) => {
  const { path: cwd, allow } = makeFixture(t, 0);
  const start = (flags: string, ...words: string[]) =>
    flockstep(t, [...flags.split(' '), ...words], { cwd, environment: HOST });
  const call = (flags: string, ...words: string[]) =>
    command([...flags.split(' '), ...words], { cwd, environment: HOST });
  const printed = async (flags: string): Promise<string> => (await call(flags)).stdout;
  const rows = async (columns: string): Promise<string[]> =>
    (await printed(`results --columns ${columns}`)).trimEnd().replaceAll('\t', ' ').split('\n');
  return { cwd, allow, start, call, printed, rows };
};

test('with --memory-per-item 100M,500M, an item is retried at the higher limit and fails if it exceeds both @gate', async (t) => {
  const { call, printed, rows } = jobOf(t);
  const flags = 'run --memory-per-item 100M,500M --enforce-memory -- python3 -c';
  const { status, stderr } = await call(flags, TAKE, ':::', '50', '300', '520');
  assert.equal(status, 1, stderr);
  assert.match(stderr, /520: exceeded its memory of 500 MiB \(--memory-per-item\)/);
  assert.deepEqual(await rows('input,status,attempts,cause,memory-per-item'), [
    `50 done 1 - ${100 * 2 ** 20}`,
    `300 done 2 - ${500 * 2 ** 20}`,
    `520 failed 2 memory ${500 * 2 ** 20}`,
  ]);
  assert.match(
    await printed('results --failed --csv'),
    /,cause,memory-per-item,timeout\r\n.*,memory,524288000,\r\n$/,
  );
  assert.match(
    await printed('results --failed --jsonl'),
    /"cause":"memory","memory-per-item":524288000,"timeout":null\}/,
  );
  assert.match(await printed('logs --failed'), /--- ran out of memory after/);
});

/** Starts four processes that hold 30 MB, either shared or separately. Three of them daemonize. */
const FORKS = `import fcntl, os, sys, time
lock = open('lock', 'w')
fcntl.flock(lock, fcntl.LOCK_SH)
shares = sys.argv[1] == 'shared'
held = b'x' * (30 << 20) if shares else None
children = 0
while children < 3 and os.fork(): children += 1
if children < 3:
    os.setsid()
    if os.fork(): os._exit(0)
held = held or b'x' * (30 << 20)
time.sleep(1.5 if shares else 600)`;

test('--enforce-memory counts and kills all descendant processes, counting shared pages once', async (t) => {
  const { call, rows } = jobOf(t);
  const flags = 'run --workers 1 --max-attempts 1 --memory-per-item 100M --enforce-memory -- sh -c';
  // The lock is free only once all of the previous item's processes have exited.
  const script = 'flock -w 60 lock true && exec python3 -c "$0" "$1"';
  await call(flags, script, FORKS, '{}', ':::', 'own', 'shared');
  assert.deepEqual(await rows('input,status,cause'), ['own failed memory', 'shared done -']);
});

test('without --enforce-memory, a command that exceeds its memory limit gets exactly one warning', async (t) => {
  const { start, allow } = jobOf(t);
  const program = `import os, sys, time
held = b'x' * ((1 if sys.argv[1] == 'small' else 80) << 20)
while sys.argv[1] == 'long' and not os.path.exists('go'): time.sleep(0.05)`;
  const run = start(
    'run --memory-per-item 50M -- python3 -c',
    program,
    ':::',
    'small',
    'quick',
    'long',
  );
  await waitUntil(() => run.words().includes('long used'), 'the warning');
  allow();
  const { status, stderr } = await run.ended;
  assert.equal(status, 0, stderr);
  const named = stderr.match(
    /\w+(?= used \d+ MiB of memory, more than its reserved 50 MiB \(--memory-per-item\))/g,
  );
  assert.deepEqual(named?.toSorted(), ['long', 'quick']);
});

test('a table cell can list per-attempt timeouts, and results shows the failure cause and last timeout', async (t) => {
  const { cwd, call, rows } = jobOf(t);
  const table = 'script,limit\nsleep 600,"0.1s,0.2s"\nexit 3,1h\nexit 75,1h\nkill -SEGV $$,\n';
  writeFileSync(join(cwd, 'runs.csv'), table);
  await call('run --table runs.csv --timeout {limit} --retry-on 75 -- sh -c', 'eval "$script"');
  assert.deepEqual(await rows('attempts,cause,timeout'), [
    '2 timeout 0.2',
    '1 exit 3600',
    '3 exit 3600',
    '1 signal -',
  ]);
});

test('status and why explain a pending --retry-delay, and SIGTERM interrupts the delay', async (t) => {
  const { cwd, start, call, printed } = jobOf(t);
  const run = start('run --retry-delay 1h -- sh -c', 'echo $0 >>starts; exit 3', ':::', 'a');
  const waits = /1 item is waiting to be retried \(--retry-delay\)/;
  await waitUntil(() => existsSync(join(cwd, 'starts')), 'the first attempt');
  await askUntil(
    () => printed('status'),
    (text) => waits.test(text),
  );
  const why = await call('why');
  assert.match(
    why.stdout.replace(/\s+/g, ' '),
    /The job is waiting to retry 1 item \(--retry-delay\)\. Item a failed \(exit status 3\)\. Its retry delay is .*, with .* left/,
  );
  run.child.kill('SIGTERM');
  assert.equal((await run.ended).status, 75);
  assert.equal(JSON.parse(await printed('status --json')).items.delayed, 1);
  assert.equal(readFileSync(join(cwd, 'starts'), 'utf8'), 'a\n');
});

test('an item whose next memory limit fits no host fails with the cause "memory"', async (t) => {
  const { call, rows } = jobOf(t);
  await call('run --memory-per-item 20M,1G --enforce-memory -- python3 -c', TAKE, ':::', '101');
  const [row = ''] = await rows('status,cause,reason');
  assert.match(row, /^failed memory ran out of memory, and now fits no host: it needs 1.0 GiB/);
});

test('--enforce-memory still measures a process after its main thread exits', async (t) => {
  const script = `import ctypes, threading, time
def take():
  while 'RssAnon' in open('/proc/self/status').read(): time.sleep(0.01)
  held = b'x' * (150 << 20)
  time.sleep(600)
threading.Thread(target=take).start()
ctypes.CDLL(None).pthread_exit(None)`;
  const flags = 'run --max-attempts 1 --memory-per-item 100M --enforce-memory -- python3 -c';
  const { stderr } = await jobOf(t).call(flags, script, ':::', 'a');
  assert.match(stderr, /a: exceeded its memory of 100 MiB/);
});

test('a watched file that is corrected does not wait for a retry of its earlier content', async (t) => {
  const { cwd, start, printed } = jobOf(t);
  mkdirSync(join(cwd, 'uploads'));
  writeFileSync(join(cwd, 'uploads/file'), 'half');
  const flags = 'run --input uploads --watch --watch-idle 1 --retry-delay 1h -- sh -c';
  const job = start(flags, 'grep good {} || ! touch up');
  await waitUntil(() => existsSync(join(cwd, 'up')), 'the failure');
  writeFileSync(join(cwd, 'uploads/file'), 'good');
  assert.equal((await job.ended).status, 0);
  assert.match(await printed('results --columns status'), /^done\n$/);
});

test('a joining master warns that --retry-failed and --rerun have no effect', async (t) => {
  const { cwd, start } = jobOf(t);
  const script = 'touch up; until [ -e go ]; do sleep 0.1; done';
  const master = (flags: string) =>
    start(`master --join --create --output out ${flags} -- sh -c`, script, ':::', 'a');
  const first = master('--retry-failed');
  await waitUntil(() => existsSync(join(cwd, 'up')), 'the command');
  const second = master('--retry-failed --rerun all');
  for (const flag of ['--retry-failed', '--rerun all'])
    await waitUntil(() => second.words().includes(`${flag} has no effect`), flag);
  writeFileSync(join(cwd, 'go'), '');
  assert.doesNotMatch((await first.ended).stderr, /no effect/);
  await second.ended;
});
