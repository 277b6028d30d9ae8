import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('a test cluster on a real directory receives its inputs with the correct names and contents', async (t) => {
  const inputs = { a: 'one', b: 'two' };
  const cluster = await startCluster({
    masters: 1,
    inputs,
    directory: temporaryDirectory(t),
    options: { renewIntervalMs: 0, memberTtlMs: 3_600_000 },
  });
  const found: Record<string, string> = {};
  try {
    for await (const item of cluster.members[0]!) {
      found[item.name ?? ''] = Buffer.from(await item.read()).toString();
      await item.complete();
    }
  } finally {
    await cluster.close();
  }
  assert.deepEqual(found, inputs);
});
