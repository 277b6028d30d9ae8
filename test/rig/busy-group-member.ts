/**
 * node busy-group-member.js RANK DIRECTORY REPORT
 *
 * One member of the group in busy-group.ts, with default options. It runs and checks collectives in
 * a loop, writing its `Progress` to the file REPORT, until any member finds the file REPORT.stop.
 */
import assert from 'node:assert/strict';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { FlockstepError, join } from 'flockstep/group';

export interface Progress {
  readonly size: number;
  /** The number of rounds completed at the current group size. */
  readonly rounds: number;
}

const [rank, directory, report = ''] = process.argv.slice(2);
const cluster = await join({
  dir: `${directory}/dir`,
  output: `${directory}/out`,
  create: true,
  rank: Number(rank),
  size: 4,
  run: 'busy',
  joinTimeoutMs: 600_000,
});

const runRounds = async (): Promise<void> => {
  for (let rounds = 1; ; rounds += 1) {
    const { size } = cluster;
    const own = { rounds, stops: existsSync(`${report}.stop`) };
    const all = (await cluster.exchange(own)) as (typeof own)[];
    assert.deepEqual(
      all.map((each) => each.rounds),
      Array.from({ length: size }, () => rounds),
    );
    writeFileSync(`${report}.part`, JSON.stringify({ size, rounds } satisfies Progress));
    renameSync(`${report}.part`, report);
    if (all.some(({ stops }) => stops)) return;
  }
};

// The rounds may fail only once, when the test kills a member. Any later error terminates the
// program.
await assert.rejects(runRounds(), FlockstepError);
await cluster.recover();
await runRounds();
process.exitCode = (await cluster.leave()).exitCode;
