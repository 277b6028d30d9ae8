/**
 * node contender.js TOOL ACTION DIRECTORY PREFIX
 *
 * A program that uses a lock in DIRECTORY. contenders.ts describes the actions and the events.
 */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const [tool, action, directory = '', prefix] = process.argv.slice(2);
const REPEATS = 20;
/** The lock on a path has no queue, so a program that never pauses would starve the others. */
const PAUSE_MS = 200;

const report = (event: string, value = 0): void => {
  writeFileSync(`${prefix}.part`, `${value}`);
  renameSync(`${prefix}.part`, `${prefix}.${event}`);
};
const isStopped = (): boolean => existsSync(`${prefix}.stop`);
const untilStopped = async (): Promise<void> => {
  while (!isStopped()) await sleep(100);
};

mkdirSync(directory, { recursive: true });
process.chdir(directory);
const cluster =
  tool === 'flockstep'
    ? await (await import('flockstep/group')).join({ dir: 'job', output: 'out', create: true })
    : null;

const withLock = async (block: (token: number) => unknown): Promise<unknown> => {
  if (cluster !== null) return cluster.withLock('counter', ({ token }) => block(token));
  if (tool === 'withLock')
    return (await import('flockstep/lock')).withLock('counter.lock', ({ token }) => block(token));
  const { lock } = await import('proper-lockfile');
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

/** Unlike a rename, these two steps go wrong if another program is in its block too. */
const tally = async (token: number): Promise<void> => {
  const [name = '', ...others] = readdirSync('tally');
  const [count = NaN, lastToken = NaN] = name.split('-').map(Number);
  assert.ok(others.length === 0 && token > lastToken, `token ${token} finds ${name} ${others[0]}`);
  await sleep(20);
  writeFileSync(`tally/${count + 1}-${token}`, '');
  unlinkSync(`tally/${name}`);
};

const hold = (): Promise<void> => {
  report('acquired', process.pid);
  return untilStopped();
};

const compute = (): void => {
  report('acquired', process.pid);
  // This blocks the event loop as a computation would, but leaves the CPUs to the rig.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120_000);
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
if (action === 'once') await withLock(() => {});
if (action === 'hold') await withLock(hold);
if (action === 'compute') await withLock(compute);
if (action === 'count-slowly') await withLock((token) => increment(token, hold));
if (action === 'count')
  for (let count = 1; !isStopped(); count += 1) {
    await withLock((token) => increment(token, () => sleep(50)));
    report('counted', count);
  }
if (action === 'tally')
  for (let count = 1; !isStopped(); count += 1) {
    await withLock(tally);
    report('counted', count);
    await sleep(PAUSE_MS);
  }
if (action === 'time') report('lock-ms', await medianMs(() => withLock(() => {})));
await cluster?.leave();
