/**
 * Measures the file system load of `status` and `top`, using strace to count their path lookups and
 * reads in the job's directory. FLOCKSTEP_TOP_ITEMS and FLOCKSTEP_TOP_MASTERS set the size of the
 * job.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { amount, isLong } from '../../support/long.ts';
import { begun, flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';
import { CLI } from '../../support/processes.ts';
import { command } from '../../support/command.ts';

const ITEMS = amount('FLOCKSTEP_TOP_ITEMS', 1_000, 100_000);
const MASTERS = amount('FLOCKSTEP_TOP_MASTERS', 3, 16);
const WATCHED_SECONDS = isLong ? 20 : 8;
const REQUESTS_A_SECOND = 5;

const TRACE = ['-f', '-y', '-qq', '-e', 'trace=%file,read,pread64,getdents64'];
const isTraceable = spawnSync('strace', [...TRACE, '-o', '/dev/null', 'true']).status === 0;

/**
 * Counts the system calls in an strace log that refer to `dir`:
 * - `requests`: calls that look up a path.
 * - `polls`: repeated requests for a register, the file in which a master publishes its state.
 * - `calls`: all calls.
 */
const callsIn = (log: string, dir: string): { requests: number; polls: number; calls: number } => {
  const lines = readFileSync(log, 'utf8')
    .split('\n')
    .filter((line) => line.includes(dir));
  const named = lines.filter((line) =>
    /^\d+ +(open|stat|newfstatat|lstat|access|readlink)/.test(line),
  );
  const registers = named.flatMap((line) => /registers\/[0-9a-f]{32}/.exec(line) ?? []);
  return {
    requests: named.length,
    polls: registers.length - new Set(registers).size,
    calls: lines.length,
  };
};

/**
 * Traces a command until it exits. With `--follow`, stops it WATCHED_SECONDS after its first line
 * of output.
 */
const trace = async (
  t: TestContext,
  { path, output }: { readonly path: string; readonly output: string },
  words: readonly string[],
): Promise<{
  atOnce: ReturnType<typeof callsIn>;
  later: { requests: number; calls: number };
  watchedSeconds: number;
  seconds: number;
}> => {
  const log = join(path, 'trace');
  const child = spawn('strace', [...TRACE, '-o', log, process.execPath, CLI, ...words], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.after(() => child.kill('SIGKILL'));
  const ended = new Promise((settle) => child.once('close', settle));
  let said = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (said += text));
  await waitUntil(() => said.includes('\n'), 'the first words');
  const fromMs = performance.now();
  const atOnce = callsIn(log, output);
  if (words.includes('--follow')) await sleep(1000 * WATCHED_SECONDS);
  child.stdin.end();
  await ended;
  const { requests, calls } = callsIn(log, output);
  assert.match(said, /"state":"running"/);
  return {
    atOnce,
    watchedSeconds: (JSON.parse(said.slice(0, said.indexOf('\n'))) as Status).watchedSeconds,
    seconds: (performance.now() - fromMs) / 1000,
    later: { requests: requests - atOnce.requests, calls: calls - atOnce.calls },
  };
};

test(
  'status and top make few file system requests, regardless of job size',
  { skip: !isTraceable && 'strace traces nothing here' },
  async (t) => {
    const fixture = makeFixture(t, 0);
    const list = join(fixture.path, 'lines');
    writeFileSync(list, Array.from({ length: ITEMS }, (_, index) => `${index}\n`).join(''));
    const run = flockstep(t, [
      ...['run', '--each-line', list, '--output', fixture.output, '--masters', `${MASTERS}`],
      ...['--workers', '1', '--progress', 'none', '--', fixture.patient, '{}'],
    ]);
    const words = ['status', fixture.output, '--json'];
    const isFull = async (): Promise<boolean> =>
      (await command(words)).stdout.includes(`"items":${ITEMS},`);
    const deadline = performance.now() + 400_000;
    while (!(await isFull())) {
      assert.ok(performance.now() < deadline && run.child.exitCode === null, run.words());
      await sleep(1_000);
    }
    await waitUntil(() => begun(fixture) === MASTERS, 'a command of each master');
    const { atOnce: once, watchedSeconds } = await trace(t, fixture, words);
    const { later, seconds } = await trace(t, fixture, [...words, '--follow']);
    const each = later.requests / seconds;
    t.diagnostic(
      `${ITEMS} items, ${MASTERS} masters: status ${once.requests} requests (${once.polls} polls in ${watchedSeconds} s, ${once.calls} calls); ` +
        `top ${each.toFixed(1)} requests a second (${(later.calls / seconds).toFixed(1)} calls)`,
    );
    // Four of these requests refresh the name cache for the job's two directories
    // (host/fs/name-cache.ts). One resolves the output directory at startup, to size the thread pool.
    assert.ok(once.requests - once.polls <= 42, 'status');
    // `status` polls until it sees a heartbeat. It polls only root for the first second, and then
    // all masters.
    const watched = watchedSeconds < 1 ? 1 : MASTERS;
    assert.ok(once.polls <= watched * (12 + 8 * watchedSeconds), 'the polls of status');
    assert.ok(each > 0 && each <= REQUESTS_A_SECOND, 'top');
    run.child.kill('SIGTERM');
    fixture.allow();
    await run.ended;
  },
);
