/**
 * Measures a large ledger, in one process on a real directory: the memory, disk space and inodes
 * per done item, and the startup time compared with a raw read of the same number of bytes.
 */
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { FileLocks } from '../../src/host/fs/locks/locks.ts';
import { RealClock } from '../../src/host/process/clock.ts';
import { realRandom } from '../../src/host/process/random.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import { layout } from '../../src/base/records/layout.ts';
import { Ledger } from '../../src/runner/ledger/ledger.ts';
import { createLedger } from '../../src/runner/ledger/selection/job-record.ts';

const epoch = 'c'.repeat(64);
const SHARDS = 4;
const BATCH = 4000;
const incarnation = 'c'.repeat(32);
const result = {
  exitStatus: 0,
  signal: null,
  durationMs: 1,
  stdout: { bytes: 0, sha256: '0'.repeat(64) },
  stderr: { bytes: 0, sha256: '0'.repeat(64) },
};

const openLedger = (root: string, view: number, pace: { snapshotEvery?: number } = {}): Ledger =>
  new Ledger(
    {
      epoch,
      view,
      shards: SHARDS,
      members: [incarnation],
      incarnation,
      origin: '0'.repeat(32),
      maxAttempts: 3,
      ...pace,
    },
    {
      directory: new RealDirectory(root),
      locks: new FileLocks(root),
      clock: new RealClock(),
      random: realRandom,
      log: silentLog,
    },
  );

const itemOf = (index: number) => ({
  item: createHash('sha256').update(`item ${index}`).digest('hex'),
  name: `inputs/${index}`,
  bytes: 100,
  parent: null,
  adopted: false,
});

/** Adds and finishes items in batches, so that few are open at any time. */
const fill = async (ledger: Ledger, count: number): Promise<void> => {
  for (let from = 0; from < count; from += BATCH) {
    const size = Math.min(BATCH, count - from);
    await ledger.add(Array.from({ length: size }, (_, index) => itemOf(from + index)));
    // A master's main loop also compacts the ledger while there is work.
    ledger.compact();
    for (let open = size; open > 0;) {
      const leases = await ledger.claim(open);
      open -= leases.length;
      await Promise.all(leases.map((lease) => ledger.complete(lease, result)));
    }
  }
};

const filesBelow = (path: string): string[] =>
  readdirSync(path, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

const memoryNow = (): number => {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
};

export interface ScaleFacts {
  readonly items: number;
  readonly fillMs: number;
  readonly startMs: number;
  readonly rawMs: number;
  readonly diskBytes: number;
  readonly inodes: number;
  readonly memoryBytes: number;
  readonly transactionsRead: number;
}

/** Measures the resource usage of a ledger with `items` done items. */
export const measureScale = async (items: number, parent = tmpdir()): Promise<ScaleFacts> => {
  const root = mkdtempSync(join(parent, 'flockstep-scale-'));
  try {
    mkdirSync(join(root, layout.temporary));
    const origin = '0'.repeat(32);
    await createLedger(new RealDirectory(root), { epoch, shards: SHARDS, origin });
    const first = openLedger(root, 1, { snapshotEvery: 16 });
    await first.recover();
    const began = performance.now();
    await fill(first, items);
    await first.stop();
    const fillMs = performance.now() - began;
    const files = filesBelow(join(root, layout.ledger(epoch)));
    const diskBytes = files.reduce((sum, path) => sum + statSync(path).size, 0);
    const rawBegan = performance.now();
    for (const path of files) createHash('sha256').update(readFileSync(path)).digest();
    const rawMs = performance.now() - rawBegan;
    const before = memoryNow();
    const again = openLedger(root, 2);
    const startBegan = performance.now();
    await again.recover();
    const startMs = performance.now() - startBegan;
    if (again.counts().done !== items) throw new Error(`${again.counts().done} items came back`);
    const memoryBytes = memoryNow() - before;
    const { transactionsRead } = again.counters;
    await again.stop();
    const facts = { items, fillMs, startMs, rawMs, diskBytes, memoryBytes, transactionsRead };
    return { ...facts, inodes: files.length };
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
};
