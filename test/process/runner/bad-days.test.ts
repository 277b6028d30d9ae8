/**
 * Tests common cluster incidents: masters that stall, and masters that return after a node failure.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { master } from '../bad-input-helpers.ts';
import { makeFixture, waitUntil, type Fixture, type Running, begun } from '../cli-helpers.ts';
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

const startMasters = (context: TestContext, fixture: Fixture, size: number): Running[] =>
  Array.from({ length: size }, (_, rank) =>
    master(context, fixture, {
      size,
      rank,
      command: [fixture.patient, '{}'],
      more: ['--create', '--member-ttl', String(TTL_S)],
    }),
  );

const assertDone = async (running: readonly Running[], fixture: Fixture): Promise<void> => {
  for (const { status, stderr } of await Promise.all(running.map(({ ended }) => ended)))
    assert.equal(status, 0, stderr);
  assert.equal(publishedResults(fixture.output).length, ITEMS);
};

describe('suspended and restarted masters', { concurrency: true }, () => {
  for (const size of [2, ...inLongForm(1)])
    test(`${size === 1 ? 'a master alone' : 'all masters'} can continue after being suspended for longer than the member TTL`, async (context) => {
      const fixture = makeFixture(context, ITEMS);
      const masters = startMasters(context, fixture, size);
      await waitUntil(() => begun(fixture) === size, 'the masters to work');
      signal(masters, 'SIGSTOP');
      await sleep(SLEEP_MS);
      signal(masters, 'SIGCONT');
      fixture.allow();
      await assertDone(masters, fixture);
      assert.equal(begun(fixture), ITEMS, 'what ran before was not run again');
    });

  test('restarted masters join the surviving master of their run', async (context) => {
    const fixture = makeFixture(context, ITEMS);
    const first = startMasters(context, fixture, 2);
    await waitUntil(() => begun(fixture) === 2, 'the masters to work');
    const [survivor, lost] = first;
    assert.ok(survivor !== undefined && lost !== undefined);
    signal([lost], 'SIGKILL');
    const again = startMasters(context, fixture, 2);
    await waitUntil(() => begun(fixture) >= 4, 'those who came again to work');
    fixture.allow();
    await assertDone([survivor, ...again], fixture);
  });
});
