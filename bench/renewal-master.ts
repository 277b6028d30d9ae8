/**
 * One master of the renewal benchmark, which poses as a separate client:
 *
 *   node renewal-master.js DIRECTORY RANK SIZE INTERVAL_MS
 *
 * It prints a `Renewed` line for each renewal. Once it receives a line on standard input, all its
 * lock attempts in the proof succeed, which simulates a client whose locks have become local.
 */
import { join } from 'node:path';
import { openHost, runMaster } from '../src/index.ts';
import { syntheticIdentity } from '../test/support/synthetic-client.ts';
import type { LockDescriptor, LockPort } from '../src/base/ports/locks.ts';
import { overriding } from '../test/support/overriding.ts';

/** The report of one renewal. The totals are cumulative since the process started. */
export interface Renewed {
  readonly verified: boolean;
  readonly elapsedMs: number;
  readonly totalProcessorMs: number;
  readonly totalLockAttempts: number;
}

const [root = '', ...numbers] = process.argv.slice(2);
const [rank = 0, size = 1, renewIntervalMs = 0] = numbers.map(Number);
let isBroken = false;
let totalLockAttempts = 0;

const breakableLock = (descriptor: LockDescriptor): LockDescriptor =>
  overriding(descriptor, {
    tryExclusive: async () => {
      totalLockAttempts += 1;
      return isBroken ? { kind: 'acquired' } : descriptor.tryExclusive();
    },
  });

/** Makes the proof's locks breakable. The ledger's locks are unaffected. */
const breakable = (locks: LockPort): LockPort =>
  overriding(locks, {
    open: async (path, how) => {
      const descriptor = await locks.open(path, how);
      return path.includes('/cluster.') ? breakableLock(descriptor) : descriptor;
    },
    anchor: async (path, kind) => {
      const anchor = await locks.anchor(path, kind);
      return overriding(anchor, {
        openLock: async (name) => breakableLock(await anchor.openLock(name)),
      });
    },
  });

const stop = new AbortController();
process.stdin.on('data', () => (isBroken = true)).on('end', () => stop.abort());

const options = {
  run: 'bench',
  size,
  rank,
  workers: 1,
  command: ['sh', '-c', 'exec sleep 600', '{}'],
  renewIntervalMs,
  renewJitter: 0,
};
const dir = join(root, 'job');
const host = { dir, output: join(root, 'out'), input: join(root, 'in'), create: true };
const ports = await openHost(host, options);
const identity = syntheticIdentity(dir, `client-${rank}`);
const { exitCode, error } = await runMaster(
  options,
  { ...ports, identity, locks: breakable(ports.locks) },
  {
    now: stop.signal,
    onEvent: (event) => {
      if (event.kind !== 'renewed') return;
      const { user, system } = process.cpuUsage();
      const { verified, elapsedMs } = event;
      const totalProcessorMs = (user + system) / 1000;
      const line: Renewed = { verified, elapsedMs, totalProcessorMs, totalLockAttempts };
      process.stdout.write(`${JSON.stringify(line)}\n`);
    },
  },
);
process.stderr.write(`${error?.message ?? ''}\n`);
process.exitCode = exitCode;
process.stdin.destroy();
