/**
 * Tests ledgers in separate processes on a real directory: running concurrently, with broken locks,
 * and being killed.
 */
import assert from 'node:assert/strict';
import { fork, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { createLedger } from '../../../src/runner/ledger/selection/job-record.ts';
import { incarnationOf, newItem, seeded } from '../../support/ledger-world.ts';
import { realLedger, type ChildOptions } from '../ledger-child.ts';
import { isLong } from '../../support/long.ts';
import { waitUntil } from '../../support/wait.ts';

const child = fileURLToPath(new URL('../ledger-child.js', import.meta.url));
const epoch = 'e'.repeat(64);
const SHARDS = 8;
const MASTERS = 4;
const ITEMS = isLong ? 5000 : 1000;
const KILLED_VIEWS = isLong ? 6 : 2;

interface Scene {
  readonly directory: string;
  start(view: number, members: readonly string[], index: number, lie: boolean): Running;
  /** Returns the grants or completions that the processes have logged, across all views. */
  reported(kind: 'grant' | 'done'): string[];
}

interface Running {
  readonly process: ChildProcess;
  readonly ended: Promise<number | NodeJS.Signals>;
}

const scene = (context: TestContext): Scene => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-ledger-'));
  const running = new Set<Running>();
  const logs: string[] = [];
  context.after(async () => {
    for (const one of running) one.process.kill('SIGKILL');
    await Promise.all([...running].map((one) => one.ended));
    rmSync(root, { recursive: true, force: true });
  });
  return {
    directory: root,
    start: (view, members, index, lie) => {
      const log = join(root, `told-${view}-${index}`);
      logs.push(log);
      // A lone master has to finish all remaining items, so it claims large batches.
      const batch = members.length === 1 ? 256 : 8 + 7 * index;
      const options: ChildOptions = {
        directory: root,
        epoch,
        view,
        members,
        index,
        shards: SHARDS,
        batch,
        lie,
        log,
      };
      const process = fork(child, [JSON.stringify(options)], { execArgv: [] });
      const ended = new Promise<number | NodeJS.Signals>((resolve) =>
        process.on('exit', (code, signal) => resolve(code ?? signal ?? -1)),
      );
      const one = { process, ended };
      running.add(one);
      void ended.then(() => running.delete(one));
      return one;
    },
    reported: (kind) =>
      logs
        .filter((log) => existsSync(log))
        .flatMap((log) => readFileSync(log, 'utf8').split('\n').slice(0, -1))
        .filter((line) => line.startsWith(`${kind} `))
        .map((line) => line.slice(kind.length + 1)),
  };
};

const importItems = async (directory: string, view: number, members: string[], count: number) => {
  const origin = '0'.repeat(32);
  await createLedger(new RealDirectory(directory), { epoch, shards: SHARDS, origin });
  const ledger = realLedger({
    directory,
    epoch,
    view,
    members,
    index: members.length - 1,
    shards: SHARDS,
    lie: false,
  });
  await ledger.recover();
  const items = Array.from({ length: count }, (_, index) => newItem(index));
  assert.deepEqual(await ledger.add(items), { added: count, again: 0, known: 0 });
  await ledger.stop();
};

const assertContiguous = (directory: string): void => {
  for (let shard = 0; shard < SHARDS; shard++) {
    const [segment = '', ...others] = readdirSync(join(directory, layout.shard(epoch, shard)));
    assert.deepEqual(others, []);
    const names = readdirSync(join(directory, layout.segment(epoch, shard, segment)));
    const numbers = names
      .filter((name) => name.endsWith('.json'))
      .map((name) => Number.parseInt(name, 10))
      .sort((a, b) => a - b);
    assert.deepEqual(
      numbers,
      numbers.map((_, index) => index + 1),
      `shard ${shard}`,
    );
  }
};

const assertUnique = (lines: readonly string[], what: string): void => {
  const seen = new Set<string>();
  for (const line of lines) {
    assert.ok(!seen.has(line), `${what} twice: ${line}`);
    seen.add(line);
  }
};

for (const lie of [false, true])
  test(`${MASTERS} processes claim each of ${ITEMS} items exactly once using ${lie ? 'broken locks that exclude nobody' : 'flock'}`, async (context) => {
    const stage = scene(context);
    const members = Array.from({ length: MASTERS + 1 }, (_, index) => incarnationOf(index));
    await importItems(stage.directory, 1, members, ITEMS);
    const all = members.slice(0, MASTERS).map((_, index) => stage.start(1, members, index, lie));
    assert.deepEqual(
      await Promise.all(all.map((one) => one.ended)),
      all.map(() => 0),
    );
    const granted = stage.reported('grant');
    assertUnique(granted, 'granted');
    assert.equal(granted.length, ITEMS);
    assert.deepEqual(stage.reported('done').sort(), granted.sort());
    assertContiguous(stage.directory);
  });

test('when processes are killed at random, acknowledged completions survive and all items finish', async (context) => {
  const stage = scene(context);
  const random = seeded(7);
  const count = 500 * KILLED_VIEWS;
  let view = 1;
  let born = 0;
  const newborn = (): string => incarnationOf(born++);
  await importItems(stage.directory, view, [newborn()], count);
  let killed = 0;
  for (; view <= KILLED_VIEWS; view++) {
    const members = Array.from({ length: 3 }, newborn);
    const all = members.map((_, index) => stage.start(view + 1, members, index, view % 2 === 0));
    // Let each view make progress before killing its masters, however slow the machine is.
    const enough = stage.reported('grant').length + 20 + 300 * random();
    const haveEnded = (): boolean => all.every((one) => one.process.exitCode !== null);
    await waitUntil(() => stage.reported('grant').length >= enough || haveEnded(), 'some grants');
    for (const one of all) if (one.process.kill('SIGKILL')) killed++;
    await Promise.all(all.map((one) => one.ended));
    assertContiguous(stage.directory);
  }
  const members = [newborn()];
  const last = stage.start(view + 1, members, 0, false);
  assert.equal(await last.ended, 0);
  assertUnique(stage.reported('grant'), 'granted');
  const done = stage.reported('done');
  assertUnique(
    done.map((line) => line.split(' ')[0] ?? ''),
    'completed',
  );
  const reader = realLedger({
    directory: stage.directory,
    epoch,
    view: view + 2,
    members: [newborn()],
    index: 0,
    shards: SHARDS,
    lie: false,
  });
  await reader.recover();
  const counts = reader.counts();
  assert.deepEqual([counts.items, counts.done], [count, count]);
  for (const line of done) {
    const [item = '', token = ''] = line.split(' ');
    const entry = reader.item(item);
    assert.deepEqual(
      [entry?.phase, entry?.grants],
      ['done', Number(token)],
      'what was told stands',
    );
  }
  await reader.stop();
  const regrants = stage.reported('grant').length - count;
  context.diagnostic(
    `${killed} processes killed, ${done.length} of ${count} completions told, ${regrants} granted again`,
  );
});

test('a shard lock held by a suspended process does not block masters in the next view', async (context) => {
  const stage = scene(context);
  const members = [incarnationOf(0), incarnationOf(1)];
  await importItems(stage.directory, 1, members, 40);
  // Hold every shard lock in this process. To flock, this is indistinguishable from a suspended
  // master.
  const locks = new FileLocks(stage.directory);
  const held = [];
  for (let shard = 0; shard < SHARDS; shard++) {
    const lock = await locks.open(layout.shardLock(epoch, shard, 1), { create: true });
    assert.equal((await lock.tryExclusive()).kind, 'acquired');
    held.push(lock);
  }
  const next = stage.start(2, [incarnationOf(2)], 0, false);
  assert.equal(await next.ended, 0);
  assert.equal(stage.reported('done').length, 40);
  for (const lock of held) await lock.close();
});
