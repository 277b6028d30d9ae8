import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AgentMessage } from '../../../src/coordinator/wire/messages.ts';
import { ClientPool } from '../../../src/library/agent/pool.ts';
import type { CommandResult } from '../../../src/base/ports/workers.ts';
import { VirtualClock } from '../support/barrier.ts';

const holding = async (item: string) => {
  const clock = new VirtualClock();
  const sent: AgentMessage[] = [];
  const results: CommandResult[] = [];
  const send = (message: AgentMessage): void => void sent.push(message);
  const pool = new ClientPool({ size: 1, clock, send, writeFile: () => undefined });
  const result = (each: CommandResult): void => void results.push(each);
  await pool.start({ ready: () => undefined, died: () => undefined, result });
  pool.claim(1);
  pool.assign(1, { item, token: 1, argv: [], environment: {}, timeoutMs: 0 });
  const wait = (ms: number): Promise<void> => clock.drive(clock.sleep(ms));
  return { pool, sent, results, wait };
};

test('if a program exits its claim loop without finishing an item, the item is revoked after five seconds and its attempt fails', async () => {
  const { pool, sent, results, wait } = await holding('a');
  pool.abandon({ item: 'a', token: 1 });
  await wait(4_900);
  assert.equal(results.length, 0);
  await wait(200);
  assert.match(results[0]?.failed ?? '', /loop exited before the item was finished.*claim\(\)/);
  assert.equal(sent.at(-1)?.type, 'revoked');
});

test('a program that has exited its claim loop can still complete its item before the item is revoked', async () => {
  const { pool, sent, results, wait } = await holding('a');
  pool.abandon({ item: 'a', token: 2 });
  await wait(10_000);
  pool.abandon({ item: 'a', token: 1 });
  await wait(1_000);
  pool.complete({ type: 'complete', item: 'a', token: 1, stdout: 'ok' });
  await wait(10_000);
  assert.deepEqual(
    results.map(({ failed }) => failed),
    [undefined],
  );
  assert.equal(sent.at(-1)?.type, 'item');
});
