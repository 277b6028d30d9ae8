/**
 * Tests through the CLI that an item is done only if its command ran to completion, and that the
 * reported last line really is the last.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { readResults } from 'flockstep';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, waitUntil, type Ended, type Running } from '../cli-helpers.ts';
import { recordsIn } from '../job-files.ts';
import { processesWith } from '../../support/processes.ts';

interface Job {
  readonly path: string;
  readonly output: string;
  start(flags: readonly string[], script: string): Running;
  run(flags: readonly string[], script: string): Promise<Ended>;
  ask(...words: string[]): Promise<string>;
  results(): Promise<ItemResult[]>;
}

/** A job of one input, 0.txt, with one attempt. */
const makeJob = (t: TestContext): Job => {
  const { path, input, output } = makeFixture(t, 1);
  const run = ['run', '--input', input, '--output', output, '--max-attempts', '1'];
  const options = { cwd: path, environment: { JOB_MARK: path } };
  return {
    path,
    output,
    start: (flags, script) => flockstep(t, [...run, ...flags, '--', 'bash', '-c', script], options),
    run: (flags, script) => command([...run, ...flags, '--', 'bash', '-c', script], options),
    ask: async (...words) => (await command([...words, '--output', output])).stdout,
    async results() {
      const found: ItemResult[] = [];
      for await (const result of readResults({ output })) found.push(result);
      return found;
    },
  };
};

const EXITS_0_ON_TERM = `trap 'echo half; exit 0' TERM
  [ -e fast ] || { : >begun; sleep 600 & wait; }; echo whole`;

const STOPS: Readonly<Record<string, (running: Running, job: Job) => Promise<void> | void>> = {
  async 'a second TERM'(running) {
    running.child.kill('SIGTERM');
    await waitUntil(() => running.words().includes('stopping'), 'the first request');
    running.child.kill('SIGTERM');
  },
  'one TERM to every process of the job'(_, job) {
    for (const pid of processesWith(`JOB_MARK=${job.path}`)) process.kill(pid, 'SIGTERM');
  },
};

for (const [name, stop] of Object.entries(STOPS))
  test(`a command that exits 0 after ${name} is rerun without counting as a failure`, async (t) => {
    const job = makeJob(t);
    const flags = ['--accept-exit', 'any', '--feedback'];
    const running = job.start(flags, EXITS_0_ON_TERM);
    await waitUntil(() => existsSync(join(job.path, 'begun')), 'the command');
    await stop(running, job);
    assert.equal((await running.ended).status, 75, running.words());
    assert.deepEqual(await job.results(), []);
    writeFileSync(join(job.path, 'fast'), '');
    assert.equal((await job.run(flags, EXITS_0_ON_TERM)).status, 0);
    const [result] = await job.results();
    assert.deepEqual([result?.status, result?.lastLine, result?.attempts], ['done', 'whole', 1]);
  });

test('Ctrl-C lets a running command finish and records its item as done', async (t) => {
  const job = makeJob(t);
  const running = job.start([], ': >begun; until [ -e go ]; do sleep 0.05; done; echo whole');
  await waitUntil(() => existsSync(join(job.path, 'begun')), 'the command');
  process.kill(-(running.child.pid ?? NaN), 'SIGINT');
  await waitUntil(() => running.words().includes('stopping'), 'the request');
  writeFileSync(join(job.path, 'go'), '');
  await running.ended;
  const [result] = await job.results();
  assert.deepEqual([result?.status, result?.lastLine], ['done', 'whole']);
});

test('a real-time signal fails the item and appears in the failure reason and the job log', async (t) => {
  const job = makeJob(t);
  const flags = ['--accept-exit', 'any', '--joblog', 'joblog'];
  assert.equal((await job.run(flags, 'kill -35 $$')).status, 1);
  const [result] = await job.results();
  assert.deepEqual([result?.status, result?.reason], ['failed', 'ended by signal SIG35']);
  const [, line = ''] = readFileSync(join(job.path, 'joblog'), 'utf8').split('\n');
  assert.equal(line.split('\t')[7], '35');
});

test('a command that leaves a daemon running succeeds, and the daemon is killed and reported', async (t) => {
  const daemon = 'sleep 600 >/dev/null 2>&1 &';
  const killed = /left processes running, which were killed/;
  // A command without output has no result file, so its attempt is recorded only in the ledger.
  for (const rest of ['echo answer', 'true']) {
    const job = makeJob(t);
    const ended = await job.run([], `${daemon} ${rest}`);
    assert.equal(ended.status, 0, ended.stderr);
    assert.match(ended.stderr, /warning: 0\.txt: the command left processes running/);
    assert.deepEqual(processesWith(`JOB_MARK=${job.path}`), []);
    const stored = recordsIn(job.output, 'results').map((result) => result.leftoversKilled);
    assert.deepEqual(stored, rest === 'true' ? [] : [true]);
    assert.match(await job.ask('logs', '0.txt'), killed);
    assert.match(await job.ask('logs', '0.txt', '--json'), /"leftoversKilled":true/);
  }
});

test('output through a process substitution is captured in full, without a warning', async (t) => {
  const job = makeJob(t);
  const ended = await job.run(['--print'], 'exec > >(sleep 0.4; cat); echo answer');
  assert.deepEqual([ended.status, ended.stdout], [0, 'answer\n']);
  assert.doesNotMatch(ended.stderr + (await job.ask('logs', '0.txt')), /killed/);
});

const LONG_OUTPUT = 'seq 100000; echo VERDICT; seq 100000 >&2; echo CAUSE >&2';
const CUT = /\n\[flockstep: \d+ bytes cut \(--max-output\); the last \d+ bytes follow\]\n/;

for (const limit of ['1', '40k', '100k'])
  test(`with --max-output ${limit}, --print, --export and logs mark the truncation and keep the last lines`, async (t) => {
    const job = makeJob(t);
    const printed = await job.run(['--max-output', limit, '--print'], LONG_OUTPUT);
    assert.equal(printed.status, 0, printed.stderr);
    assert.match(printed.stderr, /stdout had 588.?903 bytes and was truncated/);
    assert.match(printed.stderr, /\n100000\nCAUSE\n/);
    assert.equal((await job.results())[0]?.lastLine, 'VERDICT');
    const exported = join(job.path, 'exported');
    await job.ask('results', '--export', exported);
    const stdout = readFileSync(join(exported, '0.txt', 'stdout'), 'utf8');
    assert.equal(printed.stdout, stdout);
    assert.match(stdout, CUT);
    assert.ok(stdout.startsWith('1') && stdout.endsWith('\n100000\nVERDICT\n'));
    assert.ok(readFileSync(join(exported, '0.txt', 'stderr'), 'utf8').endsWith('\nCAUSE\n'));
    const logs = await job.ask('logs', '0.txt');
    for (const part of [CUT, /\nVERDICT\n/, /\nCAUSE\n/]) assert.match(logs, part);
  });

for (const flags of [[], ['--max-output', '1k'], ['--max-output', '100k', '--results', 'table']])
  test(`run, status and readResults show the last line of a failed command's long output, with ${flags.join(' ') || 'default options'}`, async (t) => {
    const job = makeJob(t);
    const ended = await job.run(flags, `${LONG_OUTPUT}; exit 3`);
    assert.equal(ended.status, 1);
    assert.match(ended.stderr, /CAUSE/);
    assert.equal((await job.results())[0]?.lastLine, 'CAUSE');
    assert.match(await job.ask('status'), /exit status 3: CAUSE/);
  });
