/** Tests what becomes of a run whose root is killed before it has listed the inputs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate, type SimulatedInputs } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const ITEMS = 600;

for (const [kind, exitCode, markers] of [
  ['directory', 0, ['1', '1.listed']],
  ['none', 75, ['1']],
] as const)
  test(`P-163: a successor with inputs of the kind '${kind}' exits with ${exitCode}`, () =>
    simulate({ seed: 1, clients: 2 }, async (world) => {
      for (let item = 0; item < ITEMS; item += 1)
        world.files.put(`input/${item}`, Buffer.from(`${item}`));
      let hasBegun = false;
      const start = (rank: number, inputs: SimulatedInputs): Started =>
        startMaster(world, {
          client: rank,
          inputs,
          command: () => {
            hasBegun = true;
            return { stdout: 'done', durationMs: 5 };
          },
          options: { rank, feedback: false, continuesSelection: inputs.kind === 'none' },
        });
      const selections = (): string[] => {
        const [epoch] = world.files.pristineNames('shared/epochs') ?? [];
        return world.files.pristineNames(`shared/epochs/${epoch}/selections`) ?? [];
      };
      const [root, successor] = [start(0, { kind: 'directory' }), start(1, { kind })];
      await world.until(() => hasBegun, 20_000, 'the first command');
      root.master.kill();
      assert.deepEqual(selections(), ['1']);
      const outcome = outcomeOf(await successor.exit);
      assert.deepEqual([outcome.exitCode, selections()], [exitCode, markers]);
      assert.equal(outcome.summary?.done === ITEMS, exitCode === 0);
    }));
