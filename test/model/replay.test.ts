/**
 * Tests a master that dies after committing a result, but before adding the result's output files
 * (children) as new items. The survivor must add them by replaying the commit, because within the
 * same run no new selection would find them.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { overriding } from '../support/overriding.ts';
import { putInputs } from '../support/simulated.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const textOf = (input: Uint8Array): string => Buffer.from(input).toString('utf8');

// Test both sizes: a short result record is stored in the ledger, while a long one is read from the
// attempt's staging directory.
for (const children of [2, 200])
  test(`with feedback, if a master dies between committing and publishing a result, a survivor adds its ${children} output files as new items`, () =>
    simulate({ seed: children, clients: 2 }, async (world) => {
      putInputs(world, 1);
      const names = Array.from({ length: children }, (_, index) => `child ${index}`);
      const ran: string[] = [];
      const command = (input: Uint8Array) => {
        ran.push(textOf(input));
        const left = textOf(input) === 'item 0' ? names : [];
        return { durationMs: 10, files: Object.fromEntries(left.map((name) => [name, name])) };
      };
      let victim: number | null = null;
      const masters: Started[] = [0, 1].map((rank) =>
        startMaster(world, {
          client: rank,
          command,
          options: { size: 2, rank },
          around: (ports) => ({
            ...ports,
            corpus: (epoch) => {
              const corpus = ports.corpus(epoch);
              return overriding(corpus, {
                publish: (...words) => {
                  if (victim !== null) return corpus.publish(...words);
                  victim = rank;
                  masters[rank]?.master.kill();
                  return new Promise<never>(() => undefined);
                },
              });
            },
          }),
        }),
      );
      const exits = await Promise.all(masters.map(({ exit }) => exit));
      assert.deepEqual(
        exits.filter((_, rank) => rank !== victim).map((exit) => outcomeOf(exit).exitCode),
        [0],
      );
      const survivor = outcomeOf(exits.find((_, rank) => rank !== victim)!).summary?.statistics[0];
      assert.equal(survivor?.published, children, 'a replayed result does not count as run here');
      assert.deepEqual(ran.toSorted(), ['item 0', ...names].toSorted());
    }));
