/** The rows of the conformance table on functions alone. */
import { test } from 'node:test';
import * as calls from '../../src/calls/index.ts';
import * as execution from '../../src/calls/rules/replier/execution.ts';
import { PureWorld } from './pure-world.ts';
import { replierRows } from './rows/index.ts';

for (const row of replierRows) {
  const skip = row.notAt?.pure ?? false;
  test(`${row.name} (pure)`, { skip }, async () => {
    const world = new PureWorld({ ...calls, ...execution }, row.options);
    try {
      await row.run(world);
    } finally {
      await world.close();
    }
  });
}
