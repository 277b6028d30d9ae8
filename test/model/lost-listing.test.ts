/** Tests what becomes of a run that loses a master before it has listed its inputs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { InputPort } from '../../src/base/ports/inputs.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { defaults, outcomeOf, selectionsIn, startMaster, type Started } from './cluster.ts';

const ITEMS = 600;

interface Plan {
  /** Replaces methods of the master's inputs. */
  readonly inputs?: Partial<InputPort>;
  readonly options?: Partial<MasterOptions>;
  readonly onCommand?: () => void;
}

const startWith = (world: SimulatedWorld, rank: number, plan: Plan): Started =>
  startMaster(world, {
    client: rank,
    command: () => {
      plan.onCommand?.();
      return { stdout: 'done', durationMs: 5 };
    },
    options: { rank, feedback: false, ...plan.options },
    around: (ports) => ({
      ...ports,
      nextIncarnation: () => ports.random.hex(16),
      corpus: (epoch) =>
        Object.assign(ports.corpus(epoch), { inputOptions: () => 'aa', ...plan.inputs }),
    }),
  });

/** Starts two masters, and returns them while they are still listing the inputs. */
const whileListing = async (world: SimulatedWorld, second: Plan): Promise<[Started, Started]> => {
  for (let item = 0; item < ITEMS; item += 1)
    world.files.put(`input/${item}`, Buffer.from(`${item}`));
  let hasBegun = false;
  const onCommand = (): void => void (hasBegun = true);
  const masters: [Started, Started] = [
    startWith(world, 0, { onCommand }),
    startWith(world, 1, { ...second, onCommand }),
  ];
  await world.until(() => hasBegun, 20_000, 'the first command');
  assert.deepEqual(selectionsIn(world), ['1']);
  return masters;
};

const NO_INPUTS = { namesInputs: () => false };
const PIPE: Partial<InputPort> = { pipeState: () => 'available' };

const SUCCESSORS: readonly (readonly [string, number, Plan])[] = [
  ['the same inputs', 0, {}],
  ['other input options', 75, { inputs: { inputOptions: () => 'bb' } }],
  ['a pipe', 75, { inputs: PIPE }],
  ['no input options', 75, { inputs: NO_INPUTS, options: { continuesSelection: true } }],
  ['no input options, like an agent', 75, { inputs: NO_INPUTS }],
];

for (const [what, exitCode, plan] of SUCCESSORS)
  test(`P-163: if root is killed while listing, a successor with ${what} exits with ${exitCode}`, () =>
    simulate({ seed: 1, clients: 2 }, async (world) => {
      const [root, successor] = await whileListing(world, plan);
      root.master.kill();
      const outcome = outcomeOf(await successor.exit);
      assert.equal(outcome.exitCode, exitCode);
      assert.equal(selectionsIn(world).includes('1.listed'), exitCode === 0);
      assert.equal(outcome.summary?.done === ITEMS, exitCode === 0);
    }));

test('P-163: a root that leaves before its pipe has delivered anything does not end the job', () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    let isReading = false;
    const scan: InputPort['scan'] = async function* ({ signal }) {
      isReading = true;
      while (signal?.aborted !== true) await world.sleep(50);
      yield* [];
    };
    const options = { join: { anyRun: true }, size: 1, rank: null };
    const root = startWith(world, 0, { inputs: { ...PIPE, scan }, options });
    await world.until(() => isReading, 20_000, 'the scan');
    const joiner = { ...options, continuesSelection: true };
    const other = startWith(world, 1, { inputs: NO_INPUTS, options: joiner });
    const hasBegun = (): boolean => other.events.some(({ kind }) => kind === 'progress');
    await world.until(hasBegun, 20_000, 'the joiner');
    root.leave.abort();
    for (const { exit } of [root, other]) assert.equal(outcomeOf(await exit).exitCode, 75);
    assert.deepEqual(selectionsIn(world), ['1']);
  }));

test('P-198: a master that is dropped while reading its pipe does not report success', () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    const [root, reader] = await whileListing(world, { inputs: PIPE });
    reader.master.pause(2 * defaults.memberTtlMs);
    assert.equal(outcomeOf(await root.exit).exitCode, 0);
    const { exitCode, error } = outcomeOf(await reader.exit);
    assert.deepEqual([exitCode, error?.code], [75, 'E_INTERRUPTED']);
  }));
