/** What happens to masters on a cluster: they sleep, and they come back after a failure of their node. */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { master } from '../bad-input-helpers.ts';
import { makeGround, waitUntil, type Ground, type Running, begun } from '../cli-helpers.ts';
import { publishedResults } from '../targets/support.ts';
import { signalEach, withDescendants } from '../../support/processes.ts';
import { inLongForm } from '../../support/long.ts';

const ITEMS = 6;
const TTL_S = 10;
const SLEEP_MS = (TTL_S + 2) * 1_000;

const signal = (running: readonly Running[], name: NodeJS.Signals): void => {
  for (const { child } of running)
    if (child.pid !== undefined) signalEach(withDescendants(child.pid), name);
};

const startMasters = (context: TestContext, ground: Ground, size: number): Running[] =>
  Array.from({ length: size }, (_, rank) =>
    master(context, ground, {
      size,
      rank,
      command: [ground.patient, '{}'],
      more: ['--create', '--member-ttl', String(TTL_S)],
    }),
  );

const assertDone = async (running: readonly Running[], ground: Ground): Promise<void> => {
  for (const { status, stderr } of await Promise.all(running.map(({ ended }) => ended)))
    assert.equal(status, 0, stderr);
  assert.equal(publishedResults(ground.output).length, ITEMS);
};

describe('bad days', { concurrency: true }, () => {
  for (const size of [2, ...inLongForm(1)])
    test(`${size === 1 ? 'a master alone' : 'all masters'} may sleep for longer than the member TTL`, async (context) => {
      const ground = makeGround(context, ITEMS);
      const masters = startMasters(context, ground, size);
      await waitUntil(() => begun(ground) === size, 'the masters to work');
      signal(masters, 'SIGSTOP');
      await sleep(SLEEP_MS);
      signal(masters, 'SIGCONT');
      ground.allow();
      await assertDone(masters, ground);
      assert.equal(begun(ground), ITEMS, 'what ran before was not run again');
    });

  test('masters that are started again join the survivor of their run', async (context) => {
    const ground = makeGround(context, ITEMS);
    const first = startMasters(context, ground, 2);
    await waitUntil(() => begun(ground) === 2, 'the masters to work');
    const [survivor, lost] = first;
    assert.ok(survivor !== undefined && lost !== undefined);
    signal([lost], 'SIGKILL');
    const again = startMasters(context, ground, 2);
    await waitUntil(() => begun(ground) >= 4, 'those who came again to work');
    ground.allow();
    await assertDone([survivor, ...again], ground);
  });
});
