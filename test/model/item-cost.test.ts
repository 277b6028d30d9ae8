/**
 * Counts the shared file operations per item while all masters are busy. This cost must not grow
 * with the number of masters: a master reads only the shards assigned to it while they have items,
 * and only a few of its peers' state files per heartbeat.
 *
 * With feedback, in which a command's output files become new items, a master also reads the shards
 * to which it adds those items. That cost does grow, so the test only bounds it.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shardsFor } from '../../src/base/records/limits.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster } from './cluster.ts';
import { byKind, type Kinds } from './counting.ts';
import { putInputs } from '../support/simulated.ts';
import { isLong } from '../support/long.ts';

const ITEMS_A_MASTER = 60;
const COMMAND_MS = 200;
/**
 * The maximum calls per item, without and with feedback. Each call takes one to four requests to a
 * file server.
 */
const CALLS_MAX = [4, 20] as const;

interface Cost {
  /** The calls per item, by kind. */
  readonly kinds: Readonly<Record<string, number>>;
  readonly total: number;
}

const costOf = async (size: number, feedback: boolean): Promise<Cost> =>
  simulate({ seed: 7, clients: size }, async (world) => {
    const items = size * ITEMS_A_MASTER;
    const first = feedback ? items / 3 : items;
    putInputs(world, first);
    const kinds: Kinds = new Map();
    let ended = 0;
    // Count only the second quarter of the job, to exclude startup and shutdown. Masters claim
    // items seconds ahead, so by the third quarter some have emptied their shards and are reading
    // others.
    const isOn = (): boolean => ended >= items / 4 && ended < items / 2;
    await Promise.all(
      Array.from({ length: size }, async (_, rank) => {
        const { exit } = startMaster(world, {
          client: rank,
          workers: 2,
          command: (input) => {
            ended += 1;
            const text = Buffer.from(input).toString();
            const files = { a: `${text} a`, b: `${text} b` };
            const isParent = feedback && !/[ab]$/.test(text);
            return {
              durationMs: COMMAND_MS,
              stdout: 'some output',
              ...(isParent ? { files } : {}),
            };
          },
          options: {
            size,
            rank,
            feedback,
            shards: shardsFor(size),
            renewIntervalMs: 0,
            memberTtlMs: 30_000,
          },
          around: (ports) => ({ ...ports, ...byKind(ports, kinds, isOn) }),
        });
        const { exitCode, summary } = outcomeOf(await exit);
        assert.deepEqual([exitCode, summary?.done], [0, items]);
      }),
    );
    const perItem = [...kinds].map(([kind, count]) => [kind, count / (items / 4)] as const);
    return {
      kinds: Object.fromEntries(perItem.toSorted(([a], [b]) => (a < b ? -1 : 1))),
      total: perItem.reduce((sum, [, count]) => sum + count, 0),
    };
  });

const tell = ({ kinds, total }: Cost): string =>
  `${total.toFixed(1)} an item: ${Object.entries(kinds)
    .map(([kind, count]) => `${kind} ${count.toFixed(1)}`)
    .join(', ')}`;

for (const feedback of [false, true])
  test(`an item${feedback ? ' that generates new items' : ''} costs only a few file operations, regardless of the number of masters`, async (context) => {
    for (const size of isLong ? [2, 8, 16] : [2, feedback ? 8 : 16]) {
      const cost = await costOf(size, feedback);
      context.diagnostic(`${size} masters: ${tell(cost)}`);
      assert.ok(cost.total <= CALLS_MAX[feedback ? 1 : 0], tell(cost));
    }
  });
