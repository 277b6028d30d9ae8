/**
 * Tests how often a master that waits for calls or replies polls its peers' registers (state
 * files): frequently while it expects a message, and rarely otherwise.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HEARTBEAT_MS } from '../../src/base/records/timing.ts';
import { MailWait } from '../../src/coordinator/rpc/mail-wait.ts';

/**
 * Creates a `MailWait` that polls in virtual time. A nonzero `lookMs` simulates polls that go to a
 * file server.
 */
const worldOf = ({ hasCalls = false, lookMs = 0 } = {}) => {
  const world = { now: 0, looks: [] as number[], newsAt: Infinity, nudges: 0 };
  const hooks = { onSleep: (untilMs: number): void => void (world.now = untilMs) };
  const waiting: MailWait = new MailWait({
    clock: { now: () => world.now },
    wakeup: {
      wait: () => assert.fail('the mail chooses its own intervals'),
      idle: async (untilMs) => {
        await Promise.resolve();
        hooks.onSleep(Math.max(world.now, untilMs));
      },
      nudge: () => void (world.nudges += 1),
      close: () => {},
    },
    readRegisters: () => {
      world.looks.push(world.now);
      world.now += lookMs;
      if (world.looks.length === world.newsAt) waiting.noteNewMail();
    },
    isClosed: () => false,
    hasCalls: () => hasCalls,
    idleMs: () => HEARTBEAT_MS,
    readsQuickly: () => lookMs === 0,
  });
  const write = (durationMs: number): void => {
    world.now += durationMs;
    waiting.noteWrite(world.now - durationMs);
  };
  return { world, hooks, waiting, write };
};

const gapsOf = (looks: readonly number[]): number[] =>
  looks.map((atMs, index) => atMs - (looks[index - 1] ?? 0));

test('registers are polled once per heartbeat while there are no calls', async () => {
  const { world, waiting } = worldOf();
  await waiting.until(10 * HEARTBEAT_MS);
  assert.deepEqual([world.looks.length, world.now], [10, 10 * HEARTBEAT_MS]);
});

test('P-188: polling adds at most one eighth to the wait for a reply and backs off to the idle rate', async () => {
  const { world, waiting } = worldOf({ hasCalls: true });
  waiting.expect();
  await waiting.until(60_000);
  for (const [index, gapMs] of gapsOf(world.looks).entries())
    assert.ok(gapMs <= Math.max(1, (world.looks[index] ?? 0) / 8), `look ${index}: ${gapMs} ms`);
  assert.equal(world.looks.filter((atMs) => atMs > 10_000 && atMs <= 50_000).length, 160);
});

test('registers are polled rapidly for a short time after a message', async () => {
  const { world, waiting } = worldOf();
  waiting.expect();
  await waiting.until(1_000);
  const gaps = gapsOf(world.looks);
  assert.deepEqual([gaps[0], Math.round(gaps.at(-2) ?? 0)], [1, HEARTBEAT_MS]);
});

test('after a register write or poll, a master waits as long as that operation took before polling again', async () => {
  const { world, waiting, write } = worldOf({ hasCalls: true, lookMs: 3 });
  write(10);
  world.newsAt = 3;
  await waiting.until(1_000);
  assert.deepEqual(world.looks, [20, 26, 32]);
});

test('a stream of writes does not keep the registers from being read', async () => {
  const { world, hooks, waiting, write } = worldOf({ hasCalls: true, lookMs: 1 });
  hooks.onSleep = () => write(5);
  await waiting.until(1_000);
  assert.ok(Math.max(...gapsOf(world.looks), 1_000 - (world.looks.at(-1) ?? 0)) < 20);
});

test('a write interrupts a long polling sleep because a reply is expected soon', async () => {
  const { world, hooks, waiting, write } = worldOf({ lookMs: 1 });
  const { onSleep } = hooks;
  hooks.onSleep = () => {
    write(5);
    hooks.onSleep = onSleep;
  };
  world.newsAt = 1;
  await waiting.until(1_000);
  assert.deepEqual([world.nudges, world.looks], [1, [10]]);
});

test('an incoming message wakes every waiter', async () => {
  const { world, waiting } = worldOf({ hasCalls: true });
  waiting.expect();
  world.newsAt = 7;
  await Promise.all([waiting.until(5_000), waiting.until(9_000), waiting.until(7_000)]);
  assert.deepEqual([world.looks.length, world.now], [7, 7]);
});

test('a message that is announced but not yet visible is polled again within 50 ms', async () => {
  const { world, waiting } = worldOf();
  waiting.noteMissingFile();
  await waiting.until(10_000);
  assert.ok(world.now <= 50, `after ${world.now} ms`);
});
