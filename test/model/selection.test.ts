/** A resumed exploration whose masters die while they select the descendants of their inputs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate, type SimulatedCommand } from '../../src/sim/index.ts';
import { amount } from '../support/long.ts';
import { outcomeOf, startMaster, startMasters, treeCommand } from './cluster.ts';

const DEPTH = 4;
const LEAVES = 2 ** DEPTH;
const SEEDS = amount('FLOCKSTEP_SEEDS', 12, 200);

test('P-164: every descendant of a named input runs, and no other, whenever a master dies', async () => {
  let killed = 0;
  for (let seed = 1; seed <= SEEDS; seed++)
    await simulate({ seed, clients: 3 }, async (world) => {
      for (const name of ['a', 'b', 'c']) world.files.put(`input/${name}`, Buffer.from(name));
      const tree = treeCommand(DEPTH);
      const leavesFail: SimulatedCommand = (input, ...rest) =>
        input.length > DEPTH ? { exitStatus: 1 } : tree(input, ...rest);
      const options = { maxAttempts: 1, snapshotEvery: 4 };
      for (const { exit } of startMasters(world, 2, { command: leavesFail, options }))
        assert.equal(outcomeOf(await exit).summary?.failed, 3 * LEAVES);

      const ran = new Set<string>();
      const command: SimulatedCommand = (input, ...rest) => {
        ran.add(Buffer.from(input).toString());
        return tree(input, ...rest);
      };
      let reads = 0;
      let victim = -1;
      const masters = [0, 1, 2].map((rank) =>
        startMaster(world, {
          client: rank,
          command,
          options: { ...options, size: 3, rank, retryFailed: true },
          around: (ports) => ({
            ...ports,
            corpus: (epoch) => {
              const corpus = ports.corpus(epoch);
              const [scan, files] = [corpus.scan.bind(corpus), corpus.resultFiles.bind(corpus)];
              corpus.scan = async function* (share) {
                for await (const entry of scan(share))
                  if (entry.kind !== 'input' || entry.input.name !== 'c') yield entry;
              };
              corpus.resultFiles = (...result) => {
                if (++reads === 1 + ((seed * 5) % (2 * LEAVES - 2))) victim = rank;
                return files(...result);
              };
              return corpus;
            },
          }),
        }),
      );
      await world.until(() => victim >= 0, 60_000, 'a result to be read');
      // Up to a few transactions later, so that some die between the levels of a tree.
      const untilMs = world.now + (seed % 4) * 10;
      await world.until(() => world.now >= untilMs, 60_000, 'the moment');
      masters[victim]?.master.kill();
      for (const { exit } of masters) {
        const ended = await exit;
        if (ended.kind === 'killed') killed += 1;
        else assert.equal(outcomeOf(ended).exitCode, 0, `seed ${seed}`);
      }
      const wrong = [...ran].filter((text) => text.startsWith('c') || text.length <= DEPTH);
      assert.deepEqual([ran.size, wrong], [2 * LEAVES, []], `seed ${seed}`);
    });
  assert.equal(killed, SEEDS);
});
