/** Tests how a master that arrives in a used directory judges its members and its history. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sealRecord } from '../../src/base/records/envelope.ts';
import type { View } from '../../src/base/records/record-kinds.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { overriding } from '../support/overriding.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

const join = (
  world: SimulatedWorld,
  client: number,
  memberTtlMs: number,
  around?: (ports: MasterPorts) => MasterPorts,
): Started =>
  startMaster(world, {
    client,
    command: () => ({ durationMs: Infinity }),
    options: { size: 1, rank: null, join: { anyRun: false }, timeoutMs: 0, memberTtlMs },
    ...(around && { around }),
  });

const untilMember = (world: SimulatedWorld, { events }: Started): Promise<void> =>
  world.until(() => events.some(({ kind }) => kind === 'qualified'), 120_000, 'its first proof');

const inWorld = (seed: number, body: (world: SimulatedWorld) => Promise<void>): Promise<void> =>
  simulate({ seed, clients: 2 }, (world) => {
    world.files.put('input/a', Buffer.from('a'));
    return body(world);
  });

test('P-23: a newcomer with a short TTL never replaces a member that writes less often @mutants', async () => {
  for (const delayMs of [5_000, 6_000, 7_000, 8_000])
    await inWorld(delayMs, async (world) => {
      await untilMember(world, join(world, 0, 30_000));
      await world.sleep(delayMs);
      const newcomer = join(world, 1, 2_000);
      await world.sleep(20_000);
      assert.deepEqual(world.files.pristineNames('shared/views'), ['1.json']);
      assert.match(outcomeOf(await newcomer.exit).error?.message ?? '', /--member-ttl/);
    });
});

for (const [memberTtlMs, newcomerTtlMs] of [
  [30_000, 2_000],
  [4_000, 30_000],
] as const)
  test(`P-23: a dead member with a TTL of ${memberTtlMs} ms is replaced after that time, whatever the newcomer's TTL`, () =>
    inWorld(1, async (world) => {
      const member = join(world, 0, memberTtlMs);
      await untilMember(world, member);
      member.master.kill();
      const killedAtMs = world.now;
      await untilMember(world, join(world, 1, newcomerTtlMs));
      const waitedMs = world.now - killedAtMs;
      assert.ok(waitedMs > memberTtlMs && waitedMs < memberTtlMs + 2_000, `${waitedMs} ms`);
    }));

test('P-193: a joiner is admitted without anybody reading the views of earlier runs', () =>
  inWorld(1, async (world) => {
    const RUNS = 2_000;
    const first = join(world, 0, 4_000);
    await untilMember(world, first);
    first.master.kill();
    const bytes = world.files.pristine('shared/views/1.json') ?? assert.fail();
    const { digest: _, ...body } = JSON.parse(Buffer.from(bytes).toString()) as View;
    for (let view = 2; view <= RUNS; view += 1)
      world.files.put(`shared/views/${view}.json`, sealRecord({ ...body, view }));
    const read = new Set<number>();
    const watching = ({ directory, ...ports }: MasterPorts): MasterPorts => ({
      ...ports,
      directory: overriding(directory, {
        readFresh: (path, ...rest) => {
          if (path.startsWith('views/')) read.add(Number.parseInt(path.slice('views/'.length), 10));
          return directory.readFresh(path, ...rest);
        },
      }),
    });
    await untilMember(world, join(world, 0, 4_000, watching));
    const arrivedAtMs = world.now;
    await untilMember(world, join(world, 1, 4_000, watching));
    assert.ok(world.now - arrivedAtMs < 5_000, `${world.now - arrivedAtMs} ms`);
    assert.deepEqual([...read], [RUNS, RUNS + 1, RUNS + 2]);
  }));
