/**
 * node operations-member.js RANK DIRECTORY LIBRARY
 *
 * One of two members on an NFS mount. It prints the requests that its kernel sent in each phase,
 * as MemberCounts in JSON. Nothing else on that kernel uses the mount.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinGroup } from '../../bench/group-port.ts';

const ROUNDS = 200;
/**
 * Enough rounds for the members to choose how they publish their state (`--carrier auto`), and for
 * the code to be JIT-compiled.
 */
const WARM_UP_ROUNDS = 300;
/** In a quiet phase (idle or waiting), counting starts after this delay. */
const SETTLE_MS = 5_000;
const QUIET_MS = 15_000;

export interface PhaseCount {
  /**
   * The number of requests of each kind (OPEN, READ …) per operation, or per second in a quiet
   * phase.
   */
  readonly requests: Readonly<Record<string, number>>;
  /** The bytes of those requests and their replies. */
  readonly bytes: number;
  /** The mean time of an operation; null in a quiet phase. */
  readonly ms: number | null;
}

export type MemberCounts = Readonly<Record<'allreduce' | 'call' | 'waiting' | 'idle', PhaseCount>>;

const requestsSoFar = (): Map<string, number> => {
  const lines = readFileSync('/proc/self/mountstats', 'utf8').matchAll(/^\s+([A-Z_]+): (\d+) /gm);
  return new Map([...lines].map(([, kind = '', count]) => [kind, Number(count)]));
};

/**
 * Returns the total NFS traffic. Each mountstats row lists the requests, transmissions, timeouts,
 * bytes sent and bytes received for one kind of request.
 */
const bytesSoFar = (): number => {
  const text = readFileSync('/proc/self/mountstats', 'utf8');
  const rows = [...text.matchAll(/^\s+[A-Z_]+: \d+ \d+ \d+ (\d+) (\d+) /gm)];
  return rows.reduce((sum, [, sent, received]) => sum + Number(sent) + Number(received), 0);
};

const trafficIn = async (
  units: number,
  phase: () => Promise<void>,
): Promise<Omit<PhaseCount, 'ms'>> => {
  const before = requestsSoFar();
  assert.ok(before.size > 0, 'this kernel has no NFS mount');
  const bytesBefore = bytesSoFar();
  await phase();
  const requests = Object.fromEntries(
    [...requestsSoFar()]
      .map(([kind, count]) => [kind, (count - (before.get(kind) ?? 0)) / units] as const)
      .filter(([, count]) => count > 0),
  );
  return { requests, bytes: (bytesSoFar() - bytesBefore) / units };
};

const [, , rankText, directory = '', library = ''] = process.argv;
const rank = Number(rankText);
const group = await joinGroup({ directory, rank, size: 2 }, library);

const countRounds = async (operation: (round: number) => Promise<void>): Promise<PhaseCount> => {
  for (let round = 0; round < WARM_UP_ROUNDS; round += 1) await operation(round);
  const startMs = performance.now();
  const traffic = await trafficIn(ROUNDS, async () => {
    for (let round = 0; round < ROUNDS; round += 1) await operation(WARM_UP_ROUNDS + round);
  });
  return { ...traffic, ms: (performance.now() - startMs) / ROUNDS };
};

const countQuiet = async (): Promise<PhaseCount> => {
  await sleep(SETTLE_MS);
  return { ...(await trafficIn(QUIET_MS / 1000, () => sleep(QUIET_MS))), ms: null };
};

const allreduce = await countRounds(async (round) =>
  assert.equal(await group.allreduce(round + rank), 2 * round + 1),
);
const call = await countRounds(async (round) => {
  if (rank === 0) await group.answer(round);
  else assert.equal(await group.call(round), round + 1);
});
const idle = await countQuiet();
// Rank 1 waits in a barrier, which rank 0 enters only after it has finished counting.
const entered = rank === 1 ? group.barrier() : null;
const waiting = await countQuiet();
await (entered ?? group.barrier());

console.log(JSON.stringify({ allreduce, call, waiting, idle } satisfies MemberCounts));
await group.barrier();
await group.close();
