/** Checks that the benchmarks run and fill their tables. The measured performance is not tested. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { readmeBlocks, type BenchRecord } from '../../../bench/page.ts';
import type { ServerCost } from '../../../bench/server.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { skipUnlessLong } from '../../support/long.ts';

const main = resolve(import.meta.dirname, '../../../bench/main.js');
const run = promisify(execFile);

test('with --short, the items benchmark fills every table cell or reports what it skipped', async (t) => {
  const scratch = temporaryDirectory(t);
  const json = join(scratch, 'result.json');
  const words = [main, '--short', '--only', 'items', '--json', json];
  const { stdout } = await run(process.execPath, words, { timeout: 500_000 });

  const { items } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
  const { rows = [], skipped = [] } = items ?? {};
  const isSkipped = (what: string): boolean => skipped.some((text) => text.startsWith(what));
  assert.deepEqual(
    rows.map(({ runBy }) => runBy),
    ['`xargs -P2`', '`parallel -j2`', 'flockstep, 1 × 2'].filter(
      (name) => !name.includes('parallel') || !isSkipped(name),
    ),
  );
  for (const { runBy, costs, linear, fewSeconds, files, ...counted } of rows) {
    assert.equal(costs.length, 3, runBy);
    const times = costs.flatMap(({ perSecond, processorMs }) => [perSecond, processorMs]);
    for (const time of [...times, fewSeconds])
      assert.ok(Number.isFinite(time) && time > 0, `${runBy}: ${time}`);
    // Noise can make the slope between two short runs negative.
    assert.ok(linear.fixedSeconds >= 0 && Number.isFinite(linear.marginalMs), runBy);
    assert.ok(files !== null && files >= 0, runBy);
    for (const [what, count] of Object.entries(counted))
      assert.ok(count === null ? isSkipped(what) : count >= 0, `${runBy}: ${what} ${count}`);
  }
  // `files` is the number of files left per item. It is derived from the difference between two
  // short runs, whose numbers of ledger files vary with the load. It can therefore be below 1, even
  // though each item leaves a result.
  assert.deepEqual(
    rows.filter(({ files }) => files !== 0).map(({ runBy }) => runBy),
    ['flockstep, 1 × 2'],
    'only flockstep leaves files',
  );
  for (const { runBy } of rows)
    assert.equal(stdout.split(`\n| ${runBy} `).length - 1, 2, `${runBy} is in both tables`);
});

test(
  'with --short, the result-files benchmark reports all its measurements',
  { skip: skipUnlessLong },
  async (t) => {
    const json = join(temporaryDirectory(t), 'result.json');
    await run(process.execPath, [main, '--short', '--only', 'files', '--json', json]);

    const { files } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
    const { rows = [], skipped = [] } = files ?? {};
    if (skipped.length > 0) return t.skip(skipped.join());
    assert.equal(rows.filter(({ value }) => value > 0).length, 5);
  },
);

test('with --short, the slow-server benchmark counts how often each tool waits for the server', async (t) => {
  const json = join(temporaryDirectory(t), 'result.json');
  await run(process.execPath, [main, '--short', '--only', 'server', '--json', json]);

  const record = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
  const { rows = [], skipped = [] } = record.server ?? {};
  if (rows.length === 0) return t.skip(skipped.join());
  const [ours, xargs] = [rows[0], rows.at(-1)];
  // `waits` counts how often an item waits for the file server. Under xargs, the shell waits twice,
  // to create and write its output file. In the `from` case, it also opens the file that it copies.
  assert.deepEqual([xargs?.file.waits, xargs?.from.waits, xargs?.file.blocking], [2, 3, null]);
  for (const { perSecond = 0, waits = 0, blocking } of [
    ours?.file ?? {},
    ours?.from ?? {},
  ] as Partial<ServerCost>[])
    assert.ok(perSecond > 0 && (blocking ?? 0) > 0 && waits > (blocking ?? 0));
  assert.match(readmeBlocks(record)['cost'] ?? '', /^\| flockstep \| [0-9.]+ \| [0-9.]+ \|$/m);
});

test(
  'the rerun benchmark prints the figures of a second build given with --beside but does not save them',
  { skip: skipUnlessLong },
  async (t) => {
    const json = join(temporaryDirectory(t), 'result.json');
    const beside = ['--beside', resolve(main, '../../..')];
    const words = [main, '--short', '--only', 'unchanged', ...beside, '--json', json];
    const { stdout } = await run(process.execPath, words);

    const { unchanged } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
    const { rows = [], skipped = [] } = unchanged ?? {};
    if (skipped.length > 0) return t.skip(skipped.join());
    assert.equal(rows.filter((row) => row.processorSeconds * row.writtenKilobytes > 0).length, 4);
    assert.equal(stdout.match(/second unchanged run/g)?.length, 2);
  },
);

// This benchmark needs four masters, each on a separate mount.
test(
  'with --short, the busy-workers benchmark reports utilization and pause time',
  { skip: skipUnlessLong },
  async (t) => {
    const scratch = temporaryDirectory(t);
    const json = join(scratch, 'result.json');
    await run(process.execPath, [main, '--short', '--only', 'busy', '--json', json]);

    const { busy } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
    const { rows = [], skipped = [] } = busy ?? {};
    if (skipped.length > 0) return t.skip(skipped.join());
    assert.equal(rows.length, 1);
    for (const { name, busyPercent, pauseSeconds } of rows)
      assert.ok(busyPercent > 0 && busyPercent <= 100 && pauseSeconds > 0, name);
  },
);

// These benchmarks measure 23 commands, each in a separate process.
test(
  'with --short, the large-job benchmarks report CPU time and memory for each command',
  { skip: skipUnlessLong },
  async (t) => {
    const json = join(temporaryDirectory(t), 'result.json');
    await run(process.execPath, [main, '--short', '--only', 'open', 'done', '--json', json]);

    const { open, done } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
    assert.ok(open !== undefined);
    if (open.skipped.length > 0) return t.skip(open.skipped.join());
    const costs = [open, done].flatMap((part) => part?.jobs[0]?.costs ?? []);
    assert.equal(costs.length, 23);
    for (const { name, processorSeconds, megabytes, firstRowSeconds = 1 } of costs)
      assert.ok(processorSeconds > 0 && megabytes > 0 && firstRowSeconds > 0, name);
  },
);

test('with --short, the group benchmark reports the time per operation and the resources per member', async (t) => {
  const json = join(temporaryDirectory(t), 'result.json');
  await run(process.execPath, [main, '--short', '--only', 'group', '--json', json]);

  const { group } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
  const { flockstep, bare, mpi, costs, memory } =
    group?.rows[0] ?? assert.fail('the part has no row');
  assert.equal(mpi === null, group?.skipped.length === 1);
  for (const times of [flockstep, bare, mpi ?? bare])
    assert.equal(Object.values(times).filter((ms) => ms > 0).length, 6, JSON.stringify(times));
  // Ten barriers may use less than one kernel tick of CPU time, so zero is valid.
  for (const { barrierProcessorMs, threads, megabytes } of [costs.root, costs.other])
    assert.ok(barrierProcessorMs >= 0 && threads > 1 && megabytes > 0, JSON.stringify(costs));
  assert.ok(Number.isFinite(memory.sender) && Number.isFinite(memory.receiver));
  if (mpi === null) t.skip(group?.skipped.join());
});

test('with --short, the renewal benchmark reports the cost of a renewal and the time to stop on a broken lock', async (t) => {
  const json = join(temporaryDirectory(t), 'result.json');
  await run(process.execPath, [main, '--short', '--only', 'renewal', '--json', json]);

  const { renewal } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
  const { masters, lockAttempts, ...times } = renewal?.rows[0] ?? assert.fail('it has no row');
  // Each master makes four attempts: its own lock, the other master's lock, a free lock, and the
  // other master's lock again after its release.
  assert.deepEqual([masters, lockAttempts], [2, 8]);
  assert.equal(Object.values(times).filter((ms) => ms > 0).length, 4, JSON.stringify(times));
});

// This benchmark boots three kernels.
test(
  'the NFS benchmark counts the requests of each phase on both clients',
  { skip: skipUnlessLong },
  async (t) => {
    const json = join(temporaryDirectory(t), 'result.json');
    await run(process.execPath, [main, '--only', 'operations', '--json', json]);

    const { operations } = JSON.parse(readFileSync(json, 'utf8')) as BenchRecord;
    const { members = [], skipped = [] } = operations ?? {};
    if (skipped.length > 0) return t.skip(skipped.join());
    const phases = members.flatMap((member) => Object.values(member));
    assert.equal(phases.filter(({ requests }) => (requests['WRITE'] ?? 0) > 0).length, 8);
  },
);

test('an unknown benchmark name is rejected with a one-line list of the valid names', async () => {
  await assert.rejects(run(process.execPath, [main, '--only', 'control']), (error: Error) => {
    const { code, stderr } = error as Error & { code: number; stderr: string };
    assert.equal(code, 2);
    assert.equal(
      stderr,
      'bench: there is no part control; there are items, files, server, readers, space, idle, busy, python, resume, pipeline, open, done, unchanged, group, iterate, mpi, operations, renewal\n',
    );
    return true;
  });
});
