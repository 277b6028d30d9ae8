/**
 * Tests that on a nearly full disk, a request takes effect either completely or not at all, and
 * that its exit status reports which.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { isLong } from '../../support/long.ts';
import { mountSmall, mountsMissing } from '../../support/mounts.ts';
import { waitUntil } from '../cli-helpers.ts';
import { steeredJob } from '../steering-helpers.ts';

const OWN = ['a', 'b', 'c', 'd', 'e', 'f'];
const ADDED = ['u', 'v', 'w', 'x', 'y', 'z'];

interface Case {
  readonly request: string;
  /** The items that the next run starts if the request is stored. */
  readonly runs: readonly string[];
  /**
   * The numbers of free disk blocks to try. With zero, the request is rejected. With the largest,
   * it is stored but not fully applied.
   */
  readonly freeBlocks: readonly number[];
}

const CASES: readonly Case[] = [
  { request: `add ::: ${ADDED.join(' ')}`, runs: [...OWN, ...ADDED], freeBlocks: [0, 1, 4] },
  { request: `cancel ${OWN.slice(1).join(' ')}`, runs: ['a'], freeBlocks: [0, 3] },
];

test(
  'add and cancel requests are never partially applied when the disk is full',
  { skip: mountsMissing },
  async (t) => {
    const job = steeredJob(t, 0);
    const disk = mountSmall(t, 'size=8m');
    if (disk === null) return;
    const [output, saved, filler] = [
      join(disk, 'out'),
      join(job.path, 'saved'),
      join(disk, 'fill'),
    ];
    const options = `master --join --create --shards 4 --workers 1 --output ${output}`;
    const line = `${options} -- sh work.sh {} ::: ${OWN.join(' ')}`;
    const work = () => job.start(line.split(' '));
    const first = work();
    await job.untilBegun(1);
    await job.ask(`stop --now ${output}`);
    await first.ended;
    job.allow();
    spawnSync('cp', ['-a', output, saved]);

    /**
     * Sends the request with only `blocks` disk blocks free, then frees the space again. Returns the
     * exit status.
     */
    const askWith = async (request: string, blocks: number): Promise<number | null> => {
      for (const name of readdirSync(disk)) rmSync(join(disk, name), { recursive: true });
      spawnSync('cp', ['-a', saved, output]);
      writeFileSync(join(job.path, 'began'), '');
      const { bavail, bsize } = statfsSync(disk);
      writeFileSync(filler, Buffer.alloc((bavail - blocks) * bsize));
      const [command = '', ...rest] = request.split(' ');
      const { status } = await job.call([command, '--output', output, ...rest].join(' '));
      rmSync(filler);
      return status;
    };
    const started = (): string[] => job.began().map(({ name }) => name);

    for (const { request, runs, freeBlocks } of CASES)
      await t.test(
        `on a full disk, ${request} applies to all of its items or to none`,
        async () => {
          const statuses = new Set<number | null>();
          for (const blocks of isLong ? [0, 1, 2, 3, 4, 5, 6, 7, 8, 12] : freeBlocks) {
            const status = await askWith(request, blocks);
            statuses.add(status);
            assert.ok([0, 1, 75].includes(status ?? -1), `${blocks} free blocks: exit ${status}`);
            await job.call(line);
            const expected = status === 75 ? OWN : runs;
            assert.deepEqual(
              started().toSorted(),
              expected,
              `${blocks} free blocks: exit ${status}`,
            );
          }
          assert.ok(statuses.has(75) && statuses.has(1), [...statuses].join());
        },
      );

    await t.test('a pause request that cannot be stored does not pause the next run', async () => {
      assert.equal(await askWith('pause', 0), 75);
      const next = work();
      await waitUntil(() => next.child.exitCode !== null || /paused/.test(next.words()), 'its end');
      assert.deepEqual(started().toSorted(), OWN);
    });
  },
);
