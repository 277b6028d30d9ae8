/**
 * node contender.js TOOL ACTION DIRECTORY PREFIX
 *
 * A program that uses a lock in DIRECTORY. contenders.ts describes the actions and the events.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from 'flockstep/group';
import { lock } from 'proper-lockfile';

const [tool, action, directory = '', prefix] = process.argv.slice(2);
const REPEATS = 200;

const report = (event: string, value = 0): void => {
  writeFileSync(`${prefix}.part`, `${value}`);
  renameSync(`${prefix}.part`, `${prefix}.${event}`);
};
const isStopped = (): boolean => existsSync(`${prefix}.stop`);
const untilStopped = async (): Promise<void> => {
  while (!isStopped()) await sleep(100);
};

const procedures = {
  increment: {
    effect: 'journal',
    initialState: 0,
    decide: () => ({ outcome: { ok: true, result: {} } as const, effect: {} }),
    reduce: (count: number) => count + 1,
  },
} as const;

mkdirSync(directory, { recursive: true });
process.chdir(directory);
const cluster =
  tool === 'flockstep' ? await join({ dir: 'job', output: 'out', create: true, procedures }) : null;

const withLock = async (block: (token: number) => unknown): Promise<unknown> => {
  if (cluster !== null) return cluster.withLock('counter', ({ token }) => block(token));
  const retries = { forever: true, minTimeout: 50, maxTimeout: 50 };
  const release = await lock('counter', { realpath: false, retries });
  await block(0);
  return release();
};

const increment = async (token: number, meanwhile: () => Promise<void>): Promise<void> => {
  const [count, lastToken] = JSON.parse(readFileSync('counter', 'utf8')) as [number, number];
  assert.ok(token > lastToken, `token ${token} follows ${lastToken}`);
  await meanwhile();
  writeFileSync('counter', JSON.stringify([count + 1, token]));
};

const hold = (): Promise<void> => {
  report('acquired');
  return untilStopped();
};

const compute = (): void => {
  report('acquired');
  setPriority(19);
  for (const endMs = performance.now() + 60_000; performance.now() < endMs;);
  report('computed');
};

const medianMs = async (operation: () => Promise<unknown>): Promise<number> => {
  const durations: number[] = [];
  while (durations.length < REPEATS) {
    const startMs = performance.now();
    await operation();
    durations.push(performance.now() - startMs);
  }
  return durations.toSorted((a, b) => a - b)[REPEATS / 2] ?? NaN;
};

report('ready');
if (action === 'idle') await untilStopped();
if (action === 'hold') await withLock(hold);
if (action === 'compute') await withLock(compute);
if (action === 'count-slowly') await withLock((token) => increment(token, hold));
if (action === 'count')
  for (let count = 1; !isStopped(); count += 1) {
    await withLock((token) => increment(token, () => sleep(50)));
    report('counted', count);
  }
if (action === 'time') {
  report('lock-ms', await medianMs(() => withLock(() => {})));
  if (cluster !== null) {
    const call = async (): Promise<void> => {
      const answer = await cluster.call(0, 'increment', {});
      assert.ok(answer.kind === 'replied' && answer.ok);
    };
    report('journal-ms', await medianMs(call));
  }
}
await cluster?.leave();
