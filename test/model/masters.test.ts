/**
 * Tests complete simulated masters on a job with feedback, in which a command's output files become
 * new items.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { startMasters, treeCommand } from './cluster.ts';
import { outcomesOf } from '../support/simulated.ts';

test('one, two or three simulated masters process a whole tree of feedback items', async () => {
  for (const size of [1, 2, 3]) {
    await simulate({ seed: size, clients: size }, async (world) => {
      world.files.put('input/root', Buffer.from('1'));
      const masters = startMasters(world, size, { command: treeCommand(5) });
      const outcomes = await outcomesOf(masters);
      for (const outcome of outcomes) {
        assert.equal(outcome.error, null);
        assert.equal(outcome.exitCode, 0);
      }
      const summary = outcomes[0]?.summary;
      assert.ok(summary);
      // The items are the binary strings of length 1 to 6 that start with 1.
      assert.equal(summary.items, 63);
      assert.equal(summary.done, 63);
      assert.equal(summary.clients, size);
      assert.equal(summary.verified, size > 1);
      assert.equal(summary.statistics.length, size);
      assert.equal(
        summary.statistics.reduce((sum, each) => sum + each.published, 0),
        63,
      );
      assert.equal(
        summary.statistics.reduce((sum, each) => sum + each.adopted, 0),
        62,
      );
      assert.equal(summary.quiescence?.votes, size);
    });
  }
});
