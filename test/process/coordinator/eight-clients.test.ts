/**
 * Runs masters that each have their own mount, and so are separate clients. They prove the lock,
 * run items, idle, lose one master and finish. Each mount counts its requests, which measures the
 * load that a job puts on a file server (docs/performance.md).
 *
 * By default, the test bounds only the figures that a busy machine cannot inflate: an idle master's
 * request rate, and the directory changes per item. Reads grow with a job's duration, so
 * model/item-cost counts them in virtual time. The long form (FLOCKSTEP_TEST_LONG=1) needs a quiet
 * machine. It uses the default settings, counts all requests, and produces the figures in
 * docs/performance.md.
 */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { openCountingMount, type CountingMount } from '../../../bench/counting-mount.ts';
import { memberIntervalsFor } from '../../../src/coordinator/members/rules/intervals.ts';
import { bindfsMissing } from '../../support/mounts.ts';
import { cliArgv, publishedResults, start, type Started } from '../targets/support.ts';
import { SerialQueue } from '../../../src/base/async/queues.ts';
import { isLong } from '../../support/long.ts';
import { waitUntil } from '../../support/wait.ts';
import { reportIn } from '../cli-helpers.ts';
import { signalEach } from '../../support/processes.ts';
import { untilListed } from '../../support/listed.ts';

const SIZES = isLong ? [3, 8, 16] : [8];
const TTL_S = isLong ? 30 : 12;
const RENEW_S = isLong ? 60 : 0;
const BEAT_S = memberIntervalsFor(1000 * TTL_S, false).beatMs / 1000;
const ITEMS_EACH = isLong ? 500 : 10;
/**
 * The fraction of items to count. The last ones are excluded, because their cost is not typical.
 */
const COUNTED_PART = 0.9;
const WAIT_MS = isLong ? 600_000 : 120_000;
/**
 * The time to wait before measuring, because masters poll less and less often while their commands
 * run.
 */
const SETTLE_MS = isLong ? 30_000 : 4_000;
const WINDOW_MS = isLong ? 600_000 : 4_000;

/**
 * The limit on an idle master's requests per heartbeat. Typical values are 25 to 30, or 40 in the
 * long form.
 */
const IDLE_MAX = isLong ? 60 : 45;
const NAME_CHANGES = ['CREATE', 'LINK', 'UNLINK', 'RENAME', 'MKDIR', 'RMDIR'];
/**
 * The limit on directory changes per item. Without batching, an item needs three transactions
 * (claim, commit, completion), each created, linked and unlinked, plus its result file and a
 * directory. A typical value is 6.
 */
const NAME_CHANGES_MAX = 3 * 3 + 2;
/** The limit on all requests per item in the long form. A typical value is 25. */
const ITEM_MAX = 30;
/**
 * The limit on requests per second of an idle master other than root, in the long form. Typical
 * values are 7.4 to 8.8.
 */
const OTHER_MAX = 9.5;
/**
 * The allowed growth from three masters to eight. If every master polled every other, the factor
 * would be 3.5.
 */
const IDLE_GROWTH_MAX = 1.5;
const ITEM_GROWTH_MAX = 2;

interface Cost {
  /** The requests of each idle master per heartbeat. */
  readonly idle: number;
  readonly item: number;
}

interface Fixture {
  readonly root: string;
  readonly mounts: CountingMount[];
  readonly masters: Started[];
}

/**
 * Kills the masters, unmounts, and only then removes the files, so that nothing is removed through
 * a mount.
 */
const clear = async ({ root, mounts, masters }: Fixture): Promise<void> => {
  for (const { pid } of masters) signalEach([-pid], 'SIGKILL');
  await Promise.allSettled(masters.map(({ ended }) => ended));
  for (const mount of mounts) await mount.close();
  const outside = statSync(root).dev;
  for (const { point } of mounts) assert.equal(statSync(point).dev, outside, `${point} is mounted`);
  rmSync(root, { recursive: true, force: true });
};

/**
 * Returns the rank and item of each started command, in order, from the log that the commands
 * write.
 */
const begun = (root: string): { rank: number; name: string }[] =>
  (existsSync(join(root, 'witness')) ? readFileSync(join(root, 'witness'), 'utf8') : '')
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const [rank = '', name = ''] = line.split(' ');
      return { rank: Number(rank), name };
    });

/**
 * Every command waits for the file `go`. The item `long` then also waits for the file `open`. This
 * is stored as a file, because the variables of an `sh -c` script must be equal on all masters.
 */
const SCRIPT = [
  'echo "$RANK ${2##*/}" >>"$1/witness"',
  'until [ -e "$1/go" ]; do sleep 0.2; done',
  'case $2 in */long) until [ -e "$1/open" ]; do sleep 0.2; done;; *) sleep 0.2;; esac',
  'echo "$RANK"',
].join('; ');

const startMaster = (context: TestContext, { root, mounts }: Fixture, rank: number): Started => {
  const point = mounts[rank]?.point ?? '';
  const options = [
    ...['master', '--create', '--json', '--size', `${mounts.length}`, '--rank', `${rank}`],
    ...['--workers', '1', '--member-ttl', `${TTL_S}`, '--renew-interval', `${RENEW_S}`],
    ...['--cluster-timeout', '60', '--run-id', 'clients'],
    // Force in-place writes, because heartbeats written to new files would count as directory
    // changes.
    ...(isLong ? [] : ['--carrier', 'in-place']),
    ...['--input', join(point, 'in'), '--output', join(point, 'out')],
  ];
  const words = cliArgv([...options, '--', 'sh', join(root, 'script'), root, '{}']);
  return start(context, words, { RANK: `${rank}` });
};

/** Sums the request counts of all mounts, by kind. */
const countsOf = (mounts: readonly CountingMount[]): Map<string, number> => {
  const all = new Map<string, number>();
  for (const mount of mounts)
    for (const [kind, count] of mount.counts()) all.set(kind, (all.get(kind) ?? 0) + count);
  return all;
};

/** Starts counting. The returned function gives the requests made since then, divided by `each`. */
const counter = (
  mounts: readonly CountingMount[],
): ((each: number) => { total: number; nameChanges: number; text: string }) => {
  const before = countsOf(mounts);
  return (each) => {
    const kinds = [...countsOf(mounts)].map(
      ([kind, count]) => [kind, (count - (before.get(kind) ?? 0)) / each] as const,
    );
    const total = kinds.reduce((sum, [, count]) => sum + count, 0);
    const reported = kinds
      .filter(([, count]) => count >= 0.05)
      .map(([kind, count]) => `${kind} ${count.toFixed(1)}`);
    const nameChanges = kinds
      .filter(([kind]) => NAME_CHANGES.includes(kind))
      .reduce((sum, [, count]) => sum + count, 0);
    return { total, nameChanges, text: `${total.toFixed(1)} (${reported.join(', ')})` };
  };
};

/**
 * In the long form, the jobs take turns running their items, because an item takes longer than its
 * 0.2 s when the CPUs are busy.
 */
const turns = new SerialQueue();

const story = async (context: TestContext, fixture: Fixture, size: number): Promise<Cost> => {
  const { root, mounts, masters } = fixture;
  const quick = size * ITEMS_EACH;
  mkdirSync(join(root, 'files/in'), { recursive: true });
  for (const name of ['long', ...Array.from({ length: quick }, (_, index) => `${index}`)])
    writeFileSync(join(root, 'files/in', name), `${name}\n`);
  writeFileSync(join(root, 'script'), SCRIPT);
  for (let rank = 0; rank < size; rank += 1) {
    const mount = await openCountingMount(join(root, 'files'), join(root, `client-${rank}`));
    if (typeof mount === 'string') throw new Error(mount);
    mounts.push(mount);
  }
  for (let rank = 0; rank < size; rank += 1) masters.push(startMaster(context, fixture, rank));

  await waitUntil(
    () => begun(root).length === size,
    `a command of each of ${size} masters`,
    WAIT_MS,
  );
  await untilListed(join(root, 'files/out'));
  await delay(SETTLE_MS);
  const [all, others] = [counter(mounts), counter(mounts.slice(1))];
  const fromMs = performance.now();
  await delay(WINDOW_MS);
  const seconds = (performance.now() - fromMs) / 1000;
  const mean = all(seconds * size).total;
  const idle = mean * BEAT_S;
  const other = others(seconds * (size - 1));
  context.diagnostic(
    `${size} idle masters, a second: mean ${mean.toFixed(1)}, each but root ${other.text}`,
  );
  if (isLong) assert.ok(other.total < OTHER_MAX, `an idle master among ${size}: ${other.text}`);

  let item = 0;
  const doItems = async (): Promise<void> => {
    const items = counter(mounts);
    writeFileSync(join(root, 'go'), '');
    await waitUntil(() => begun(root).length > COUNTED_PART * quick, 'most items', WAIT_MS);
    const { total, nameChanges, text } = items(begun(root).length - size);
    assert.ok(nameChanges >= 1 && nameChanges <= NAME_CHANGES_MAX, `an item: ${text}`);
    item = total;
    context.diagnostic(`${size} masters, an item: ${text}`);
    await waitUntil(() => begun(root).length > quick, `all items of ${size} masters`);
  };
  await (isLong ? turns.run(doItems) : doItems());

  const longs = (): number[] =>
    begun(root)
      .filter(({ name }) => name === 'long')
      .map(({ rank }) => rank);
  const [lost = 0] = longs();
  process.kill(masters[lost]?.pid ?? 0, 'SIGKILL');
  await waitUntil(() => longs().length > 1, 'another master that runs the item of the lost one');
  writeFileSync(join(root, 'open'), '');
  const ends = await Promise.all(masters.map(({ ended }) => ended));
  for (const [rank, end] of ends.entries())
    assert.equal(end.status, rank === lost ? null : 0, `master ${rank} of ${size}: ${end.stderr}`);
  // Only root prints a report, which covers all masters.
  const reports = ends.filter(({ stdout }) => stdout !== '').map(reportIn);
  assert.deepEqual(
    reports.map((each) => [each.verified, each.clients, each.masters, each.published]),
    [[true, size - 1, size - 1, quick + 1]],
  );
  assert.equal(publishedResults(join(root, 'files/out')).length, quick + 1);
  return { idle, item };
};

const costOf = async (context: TestContext, size: number): Promise<Cost> => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-clients-'));
  const fixture: Fixture = { root, mounts: [], masters: [] };
  try {
    return await story(context, fixture, size);
  } finally {
    await clear(fixture);
  }
};

test(
  'eight clients prove the lock, lose a master and finish the job with few file server requests',
  { skip: bindfsMissing },
  async (context) => {
    // Run the jobs concurrently, because they mostly wait. If one fails, the others still finish
    // and are cleaned up.
    const ends = await Promise.allSettled(SIZES.map((size) => costOf(context, size)));
    const costs = ends.map((end) => {
      if (end.status === 'rejected') throw end.reason;
      return end.value;
    });
    const reported = JSON.stringify(costs);
    for (const { idle } of costs)
      assert.ok(idle > 0 && idle < IDLE_MAX, `an idle master: ${reported}`);
    if (!isLong) return;
    for (const { item } of costs) assert.ok(item < ITEM_MAX, `an item: ${reported}`);
    const [three, eight] = costs;
    assert.ok(three !== undefined && eight !== undefined);
    assert.ok(
      eight.idle < IDLE_GROWTH_MAX * three.idle,
      `idle masters cost more among more: ${reported}`,
    );
    assert.ok(
      eight.item < ITEM_GROWTH_MAX * three.item,
      `items cost more among more masters: ${reported}`,
    );
  },
);
