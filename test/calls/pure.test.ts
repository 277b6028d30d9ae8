/**
 * Runs the slot-table conformance tests (the rows described in slot-conformance.md) against the
 * callee's pure functions, without I/O.
 */
import { test } from 'node:test';
import { PureWorld } from './pure-world.ts';
import * as replier from './replier-functions.ts';
import { replierRows } from './rows/index.ts';

for (const row of replierRows) {
  const skip = row.notAt?.pure ?? false;
  test(`${row.name} (pure)`, { skip }, async () => {
    const world = new PureWorld(replier, row.options);
    try {
      await row.run(world);
    } finally {
      await world.close();
    }
  });
}
