/**
 * node large-group-member.js RANK SIZE DIRECTORY GATE VICTIM
 *
 * One member of large-group.ts. After its first sum it writes its process id to GATE/RANK. The
 * victim then waits to be killed. The others recover, sum again, and print their MemberReport.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { FlockstepError, join } from 'flockstep/group';

export interface MemberReport {
  /** What must be the same on all survivors. */
  readonly results: {
    /** The sums in binary notation, with one bit for each member that contributed. */
    readonly sums: readonly string[];
    readonly failure: { readonly code: string; readonly reason: unknown };
    readonly goneRanks: readonly number[];
    readonly size: number;
  };
  /** The wall-clock time at which each step ended. */
  readonly atMs: Readonly<Record<'met' | 'summed' | 'failed' | 'recovered', number>>;
}

const [rankText, sizeText, directory = '', gate = '', victimText] = process.argv.slice(2);
const rank = Number(rankText);

const cluster = await join({
  dir: `${directory}/dir`,
  output: `${directory}/out`,
  create: true,
  rank,
  size: Number(sizeText),
  run: 'large',
  // Use long timeouts, because all members may be starting on just two CPUs.
  joinTimeoutMs: 600_000,
  clusterTimeoutMs: 240_000,
});
const sum = async (): Promise<string> =>
  (await cluster.allreduce(1n << BigInt(rank), (left, right) => left + right)).toString(2);

await cluster.barrier();
const met = Date.now();
const first = await sum();
const summed = Date.now();
writeFileSync(`${gate}/${rank}`, String(process.pid));
if (rankText === victimText) await sleep(3_600_000);

const error = await sum().catch((thrown: unknown) => thrown);
const failed = Date.now();
assert.ok(error instanceof FlockstepError, `the sum without the victim gave ${String(error)}`);
const { gone, size } = await cluster.recover();
const recovered = Date.now();

const report: MemberReport = {
  results: {
    sums: [first, await sum()],
    failure: { code: error.code, reason: error.details['reason'] },
    goneRanks: gone.map((member) => member.rank),
    size,
  },
  atMs: { met, summed, failed, recovered },
};
console.log(JSON.stringify(report));
await cluster.barrier();
process.exitCode = (await cluster.leave()).exitCode;
