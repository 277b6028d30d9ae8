/**
 * Measures the cost of renewing the lock proof, and how soon all masters exit after the lock
 * breaks. The masters are processes on this host, each posing as a separate client.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { environment } from './product.ts';
import type { Renewed } from './renewal-master.ts';
import { inScratch } from './scratch.ts';

const MASTER = fileURLToPath(new URL('renewal-master.js', import.meta.url));
const SIZES = [2, 3, 4, 16];
const INTERVAL_MS = 500;
const RENEWALS = 10;
/** The first renewal is not measured, because it also creates files and compiles code. */
const WARM_UP = 1;
const RUN_MS_MAX = 300_000;

export interface RenewalPart {
  readonly intervalMs: number;
  readonly renewals: number;
  readonly rows: readonly {
    readonly masters: number;
    /** The median duration of a renewal on root. */
    readonly renewalMs: number;
    /**
     * The CPU time of one renewal and the interval before it, for root and for the average other
     * master.
     */
    readonly rootProcessorMs: number;
    readonly peerProcessorMs: number;
    /** The lock attempts per renewal, summed over all masters. */
    readonly lockAttempts: number;
    /**
     * The time from breaking one client's lock, right after a renewal, until the last master exits.
     */
    readonly stopMs: number;
  }[];
}

const startMaster = (root: string, rank: number, size: number) => {
  const words = [MASTER, root, ...[rank, size, INTERVAL_MS].map(String)];
  const child = spawn(process.execPath, words, { env: environment(), timeout: RUN_MS_MAX });
  const master = { child, renewed: [] as Renewed[], errors: '', closed: once(child, 'close') };
  createInterface(child.stdout).on('line', (line) => master.renewed.push(JSON.parse(line)));
  child.stderr.on('data', (text) => (master.errors += text));
  // Ignore errors from writing to a master that has exited. Its exit status reports the problem.
  child.stdin.on('error', () => undefined);
  return master;
};

type Master = ReturnType<typeof startMaster>;

const untilRenewed = async (masters: readonly Master[], count: number): Promise<void> => {
  while (masters.some(({ renewed }) => renewed.length < count)) {
    const ended = masters.find(({ child }) => child.exitCode !== null || child.signalCode !== null);
    if (ended !== undefined) throw new Error(`a master ended early: ${ended.errors}`);
    await delay(10);
  }
  if (masters.some(({ renewed }) => renewed.some(({ verified }) => !verified)))
    throw new Error('a renewal has failed before the lock was broken');
};

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

const measure = async (masters: readonly Master[], renewals: number) => {
  await untilRenewed(masters, WARM_UP + renewals);
  const brokenAtMs = performance.now();
  masters.at(-1)?.child.stdin.write('break\n');
  await Promise.all(masters.map(({ closed }) => closed));
  const stopMs = performance.now() - brokenAtMs;
  const odd = masters.find(({ child }) => child.exitCode !== 70);
  if (odd !== undefined) throw new Error(`a master did not end with 70: ${odd.errors}`);

  const perRenewal = (key: 'totalProcessorMs' | 'totalLockAttempts'): number[] =>
    masters.map(({ renewed }) => {
      const [first, last] = [renewed[WARM_UP - 1], renewed[WARM_UP + renewals - 1]];
      return ((last?.[key] ?? 0) - (first?.[key] ?? 0)) / renewals;
    });
  const [rootProcessorMs = 0, ...ofPeers] = perRenewal('totalProcessorMs');
  const durations = (masters[0]?.renewed ?? [])
    .slice(WARM_UP, WARM_UP + renewals)
    .map(({ elapsedMs }) => elapsedMs);
  return {
    masters: masters.length,
    renewalMs: durations.toSorted((a, b) => a - b)[Math.floor(renewals / 2)] ?? 0,
    rootProcessorMs,
    peerProcessorMs: sum(ofPeers) / ofPeers.length,
    lockAttempts: sum(perRenewal('totalLockAttempts')),
    stopMs,
  };
};

const runJob = (size: number, renewals: number): Promise<RenewalPart['rows'][number]> =>
  inScratch(async (root) => {
    mkdirSync(join(root, 'in'));
    // One item per master, so that each master also has a command to terminate.
    for (let item = 0; item < size; item++) writeFileSync(join(root, `in/${item}`), `${item}\n`);
    const masters = Array.from({ length: size }, (_, rank) => startMaster(root, rank, size));
    try {
      return await measure(masters, renewals);
    } finally {
      for (const { child } of masters) child.stdin.end();
      await Promise.all(masters.map(({ closed }) => closed));
    }
  });

export const benchRenewal = async ({ short }: { short: boolean }): Promise<RenewalPart> => {
  const renewals = short ? 1 : RENEWALS;
  const rows = [];
  for (const size of short ? SIZES.slice(0, 1) : SIZES) rows.push(await runJob(size, renewals));
  return { intervalMs: INTERVAL_MS, renewals, rows };
};
