/**
 * Tests a resumed exploration whose masters die while they add the descendants of their inputs to
 * the selection.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CorpusPort } from '../../src/base/ports/corpus.ts';
import { simulate, type SimulatedCommand } from '../../src/testing/sim/index.ts';
import { seeds } from '../support/long.ts';
import { outcomeOf, startMaster, startMasters, treeCommand, type Started } from './cluster.ts';

const DEPTH = 3;
const LEAVES = 2 ** DEPTH;
const SEEDS = seeds(2, 40);

const without = (name: string, corpus: CorpusPort): CorpusPort => {
  const scan = corpus.scan.bind(corpus);
  corpus.scan = async function* (share) {
    for await (const entry of scan(share))
      if (entry.kind !== 'input' || entry.input.name !== name) yield entry;
  };
  return corpus;
};

test('P-164: a resumed run processes exactly the descendants of the selected inputs, even if a master dies', async () => {
  let killed = 0;
  for (const seed of SEEDS)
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
      let selects = 0;
      const masters: Started[] = [0, 1, 2].map((rank) =>
        startMaster(world, {
          client: rank,
          command,
          options: { ...options, size: 3, rank, retryFailed: true },
          around: (ports) => {
            const createOnce = ports.directory.createOnce.bind(ports.directory);
            // One master dies right after a transaction that selects finished items.
            ports.directory.createOnce = async (path, bytes, about) => {
              const outcome = await createOnce(path, bytes, about);
              const isSelect = Buffer.from(bytes).includes('"kind":"select"');
              if (isSelect && selects++ === seed % 8) masters[rank]?.master.kill();
              return outcome;
            };
            return { ...ports, corpus: (epoch) => without('c', ports.corpus(epoch)) };
          },
        }),
      );
      for (const { exit } of masters) {
        const ended = await exit;
        if (ended.kind === 'killed') killed += 1;
        else assert.equal(outcomeOf(ended).exitCode, 0, `seed ${seed}`);
      }
      const wrong = [...ran].filter((text) => text.startsWith('c') || text.length <= DEPTH);
      assert.deepEqual([ran.size, wrong], [2 * LEAVES, []], `seed ${seed}`);
    });
  assert.equal(killed, SEEDS.length);
});
