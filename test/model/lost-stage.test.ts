/**
 * Tests running commands whose staging directories, which contain {out}, are removed by another
 * process. The commands then recreate {out}.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { published, startMasters } from './cluster.ts';
import { outcomesOf, putInputs } from '../support/simulated.ts';

const ITEMS = 6;
const MASTERS = 2;

/**
 * Runs the job. `isRemoved` receives the number of an item's execution, from 1, and decides whether
 * to remove its staging directory.
 */
const run = (isRemoved: (start: number) => boolean) =>
  simulate({ seed: 3, clients: MASTERS }, async (world) => {
    putInputs(world, ITEMS);
    const starts = new Map<string, number>();
    const masters = startMasters(world, MASTERS, {
      command: (_, { item, environment }) => {
        const start = (starts.get(item) ?? 0) + 1;
        starts.set(item, start);
        const [stage = ''] = /output\/.*(?=\/out$)/.exec(environment['FLOCKSTEP_OUT'] ?? '') ?? [];
        if (isRemoved(start)) assert.ok(world.files.unlink(0, stage), stage);
        return { durationMs: 50, files: { [isRemoved(start) ? 'part' : 'whole']: item } };
      },
      options: { feedback: false, maxAttempts: 1 },
    });
    const statuses = (await outcomesOf(masters)).map(({ exitCode }) => exitCode);
    const names = published(world)
      .map((path) => String(Buffer.from(world.files.pristine(path) ?? '')))
      .flatMap((text) => (JSON.parse(text) as { files: { name: string }[] }).files)
      .map(({ name }) => name);
    return { statuses, names, starts: [...starts.values()] };
  });

test('P-76: an attempt whose staging directory was removed is not published and does not count towards the attempt limit', async () => {
  assert.deepEqual(await run((start) => start === 1), {
    statuses: [0, 0],
    names: Array(ITEMS).fill('whole'),
    starts: Array(ITEMS).fill(2),
  });
});

test('P-76: an item that always loses its staging directory fails after at most one uncounted attempt per master', async () => {
  const { statuses, names, starts } = await run(() => true);
  assert.deepEqual([statuses, names], [[1, 1], []]);
  assert.ok(Math.max(...starts) <= MASTERS + 1, String(starts));
});
