/**
 * Puts upper bounds on the work that a master does per item. A large job pays this cost a million
 * times, so raise a bound only with good reason. The counts exclude time-driven polls and
 * transactions, whose number depends on the machine's speed.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promiseHooks } from 'node:v8';
import { sealResult } from '../../../src/base/records/result.ts';
import { RealCorpus } from '../../../src/host/inputs/corpus.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import { simulate } from '../../../src/testing/sim/index.ts';
import { published, startMasters } from '../../model/cluster.ts';
import { sha256, temporaryDirectory } from '../../support/fs.ts';
import { outcomesOf, putInputs } from '../../support/simulated.ts';
import { Shell } from '../pipeline-helpers.ts';

const ITEMS = 20;

/**
 * Matches calls on an item's input, staging directory, record or stored files. Calls on their
 * parent directories are shared between items.
 */
const OF_ONE_ITEM = / (in\/|\w+\/(\.flockstep-stage|results|files)\/\w+\/)/;

const assertAtMost = (t: TestContext, what: string, count: number, bound: number): void => {
  t.diagnostic(`${what}: ${count}`);
  assert.ok(count > 0 && count <= bound, `${count} ${what} for an item, and the bound is ${bound}`);
};

test('file system calls and thread pool tasks per item stay within budget on a file server', async (t) => {
  const shell = new Shell(t);
  const imports = ['distant-files', 'item-calls'].map(
    (name) => `--import='${new URL(`../../support/${name}.js`, import.meta.url).href}'`,
  );
  shell.before = `node=$1; shift; exec "$node" ${imports.join(' ')} "$@"`;
  for (let index = 0; index < ITEMS; index++) shell.write(`in/${index}`, `${index}\n`);
  // The bounds allow for two extra checks of the input, which happen if its item is slow.
  for (const [line, script, bound] of [
    ['--input in --output printed', 'cat {}', 14],
    ['--input in --output first', 'cp {} {out}/f', 36],
    ['--from first --output second', 'cp {}/f {out}/g', 56],
  ] as const) {
    await shell.expect(0, `run --workers 1 ${line}`, script);
    const calls = shell.lines('calls').filter((call) => OF_ONE_ITEM.test(call));
    const trips = calls.filter((call) => call.startsWith('pooled'));
    assertAtMost(t, `calls of ${script}`, calls.length / ITEMS, bound);
    assertAtMost(t, `trips of ${script}`, trips.length / ITEMS, bound);
  }
});

const promisesOf = async (work: () => Promise<unknown>): Promise<number> => {
  let count = 0;
  const stop = promiseHooks.onInit(() => (count += 1));
  try {
    await work();
  } finally {
    stop();
  }
  return count;
};

test('promises created per item by the scheduler, ledger and commit path stay within budget', async (t) => {
  const run = (items: number): Promise<void> =>
    simulate({ seed: 1, clients: 1 }, async (world) => {
      putInputs(world, items);
      await outcomesOf(
        startMasters(world, 1, {
          command: (_, { item }) => ({ durationMs: 1, files: { f: item } }),
          options: { feedback: false },
        }),
      );
      assert.equal(published(world).length, items);
    });
  const [few, many] = [await promisesOf(() => run(50)), await promisesOf(() => run(150))];
  assertAtMost(t, 'promises', (many - few) / 100, 360);
});

test("promises created to read an item's input and store its output stay within budget", async (t) => {
  const [directory, output, path] = [
    temporaryDirectory(t),
    temporaryDirectory(t),
    temporaryDirectory(t),
  ];
  const epoch = 'e'.repeat(64);
  const corpus = new RealCorpus({ epoch, directory, output, input: { kind: 'directory', path } });
  const run = async (name: string): Promise<void> => {
    const lease = { item: sha256(name), name, token: 1 };
    const { item } = lease;
    writeFileSync(join(path, name), name);
    assert.ok('path' in (await corpus.open({ id: item, name, adopted: false })));
    writeFileSync(join(await corpus.stage(item, 1), 'f'), name);
    const inventory = await corpus.inventory(item, 1);
    assert.ok('files' in inventory && (await corpus.isStageIntact(item, 1)));
    const { record, value } = sealResult({
      epoch,
      lease,
      result: noResult(lease, 1),
      ...inventory,
    });
    await corpus.seal(item, 1, inventory.files, record, true, value);
    assert.equal(await corpus.publish(item, 1, sha256(record), record, value), 'published');
    await corpus.discard(item, 1);
  };
  const counts: number[] = [];
  // A slow machine yields to the event loop more often, which the bound allows for.
  for (let index = 0; index < ITEMS; index++) counts.push(await promisesOf(() => run(`${index}`)));
  assertAtMost(t, 'promises', Math.min(...counts), 330);
});
