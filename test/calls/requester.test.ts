/**
 * Runs the conformance tests (slot-conformance.md) for the caller of remote calls, against both its
 * state machine (`pure`) and the `Requester` class with in-memory I/O (`memory`).
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STATUS } from '../../src/coordinator/rpc/rules/status.ts';
import { rows } from './rows/requester.ts';
import { halves } from './rows/requester-halves.ts';
import type { RequesterRow } from './requester-row.ts';
import { work } from './requester-world.ts';
import { LEVELS, openWorld } from './requester-worlds.ts';

const runRow = async (row: RequesterRow, level: (typeof LEVELS)[number]): Promise<void> => {
  const world = openWorld(level, row.wish);
  await row.run(world);
  await world.close();
};

const titles = new Map<string, number>();
for (const [group, suffix] of [
  [rows, ''],
  [halves, ' requester'],
] as const)
  for (const row of group)
    for (const level of LEVELS) {
      const key = `${row.name}${suffix} (${level})`;
      const count = (titles.get(key) ?? 0) + 1;
      titles.set(key, count);
      test(count === 1 ? key : `${key} ${count}`, () => runRow(row, level));
    }

// The callee does not reevaluate a refused call while it stays posted, so the caller must withdraw
// it before each retry.
for (const level of LEVELS)
  test(`an RPC client withdraws its request every time the server replies with DELAY (${level}) @mutants`, async () => {
    const world = openWorld(level, {});
    let delays = 0;
    world.replier.script = ({ steps }) => {
      if (steps[0]?.step !== 'sequence') return null;
      delays += 1;
      return { kind: 'header', status: STATUS.DELAY };
    };
    world.call(work('put'));
    await world.advance(2_000);
    assert.ok(delays >= 3, `${delays} delays`);
    assert.deepEqual([...world.lying.keys()], []);
    await world.close();
  });
