/**
 * Benchmarks locks.
 *
 *   node dist/bench/locks.js local|RIG             compares flockstep's locks with other tools
 *   node dist/bench/locks.js costs                 measures the CPU time of a run, and fifty jobs
 *   node --expose-gc dist/bench/locks.js growth    measures storage and memory as acquisitions add up
 */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCluster } from '../src/testing/index.ts';
import { launchRig } from '../test/rig/launch.ts';
import { compareLocks } from '../test/rig/named-locks/comparison.ts';
import { foreignClient } from '../test/rig/processes.ts';
import { removeTree } from '../test/support/remove-tree.ts';
import { measureLockCosts } from './lock-costs.ts';

/** Lets the members replace their state files, and finish their calls. */
const SETTLE_MS = 3_000;

/**
 * Measures growth while two members contend for a new lock name each time. Both programs and both
 * agents share this process's heap.
 */
const measureGrowth = async (directory: string): Promise<void> => {
  const collect = globalThis.gc ?? assert.fail('start Node with --expose-gc');
  const cluster = await startCluster({ masters: 2, directory });
  let count = 0;
  for (const target of [1_000, 10_000, 20_000]) {
    for (; count < target; count += cluster.members.length) {
      const name = `lock ${count}`;
      await Promise.all(cluster.members.map((member) => member.withLock(name, () => {})));
    }
    await cluster.sleep(SETTLE_MS);
    collect();
    const heap = (process.memoryUsage().heapUsed / 1e6).toFixed(1);
    const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .map((name) => statSync(join(directory, name)))
      .filter((status) => status.isFile());
    const bytes = files.reduce((sum, { size }) => sum + size, 0);
    console.log(`${count} acquisitions: ${files.length} files, ${bytes} bytes, heap ${heap} MB`);
  }
  await cluster.close();
};

const compareLocally = (directory: string): Promise<void> => {
  const client = foreignClient('local', directory, join(directory, 'events'));
  return compareLocks({ clients: [client, client] }, 'auto', [
    'acquisitionTime',
    'killedHolder',
    'busyHolder',
  ]);
};

const [subject = 'local', ...only] = process.argv.slice(2);
const onThisHost = new Map([
  ['local', compareLocally],
  ['costs', measureLockCosts],
  ['growth', measureGrowth],
]).get(subject);
if (onThisHost !== undefined) {
  const directory = mkdtempSync(join(tmpdir(), 'flockstep-locks-'));
  try {
    await onThisHost(directory);
  } finally {
    removeTree(directory);
  }
} else {
  const { status, record } = await launchRig(subject, 'named-locks', ['comparison', ...only]);
  assert.equal(status, 0, record?.failed);
}
