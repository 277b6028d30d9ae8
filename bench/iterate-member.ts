/** One member of the benchmark in iterate.ts. Rank 0 prints the figures. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { join } from '../src/group.ts';

export interface RoundSettings {
  readonly directory: string;
  readonly rank: number;
  readonly members: number;
  readonly rounds: number;
  readonly bytes: number;
}

export interface RoundFigures {
  readonly storedMs: number;
  readonly unstoredMs: number;
  readonly barrierMs: number;
  readonly writeMs: number;
}

const HOUR_MS = 3_600_000;

const { directory, rank, members, rounds, bytes } = JSON.parse(
  process.argv[2] ?? '',
) as RoundSettings;
const [dir, output] = [`${directory}/job`, `${directory}/out`];
const cluster = await join({ dir, output, create: true, size: members, rank });
const content = rank === 0 ? randomBytes(bytes) : Buffer.of();

const medianGap = (moments: readonly number[]): number => {
  const gaps = moments.slice(1).map((moment, index) => moment - (moments[index] ?? NaN));
  return gaps.toSorted((a, b) => a - b)[gaps.length >> 1] ?? NaN;
};

const timeRounds = async (storeIntervalMs: number): Promise<number> => {
  const moments: number[] = [];
  const last = await cluster.iterate<{ round: number; data: Uint8Array }>(
    { round: 0, data: Buffer.of() },
    ({ round }) => {
      moments.push(performance.now());
      return { round: round + 1, data: content };
    },
    { until: ({ round }) => round > rounds, storeIntervalMs },
  );
  assert.deepEqual([moments.length, last.data.length], [rounds + 1, bytes]);
  return medianGap(moments);
};

const timeEach = async (action: () => Promise<void>): Promise<number> => {
  const moments = [performance.now()];
  while (moments.length <= rounds) moments.push(await action().then(() => performance.now()));
  return medianGap(moments);
};

const write = async (): Promise<void> => {
  const file = await open(`${directory}/floor`, 'wx');
  await file.writeFile(content);
  await file.sync();
  await file.close();
  await rm(`${directory}/floor`);
};

const figures: RoundFigures = {
  storedMs: await timeRounds(0),
  unstoredMs: await timeRounds(HOUR_MS),
  barrierMs: await timeEach(() => cluster.barrier()),
  writeMs: rank === 0 ? await timeEach(write) : NaN,
};
await cluster.barrier();
if (rank === 0) console.log(JSON.stringify(figures));
await cluster.leave();
