/**
 * Tests when a master may claim items, start commands and write to the ledger, in every reachable
 * state.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CLOSED_GATE,
  mayClaim,
  mayStart,
  mayWrite,
  stepGate,
  type Gate,
  type GateEvent,
  type Hold,
} from '../../../src/runner/scheduler/rules/gate.ts';

const HOLDS: Hold[] = ['view', 'ballot', 'requests', 'user'];
const OPEN = stepGate(CLOSED_GATE, { kind: 'lift', hold: 'view' });

const rights = (gate: Gate): boolean[] => [mayClaim(gate, 0), mayStart(gate), mayWrite(gate)];

const eventsIn = (gate: Gate): GateEvent[] => [
  ...HOLDS.flatMap((hold): GateEvent[] => [
    { kind: 'hold', hold },
    { kind: 'lift', hold },
  ]),
  { kind: 'drain' },
  ...(gate.claim === 'in-flight' ? [{ kind: 'claim-ended' } as const] : []),
  ...(mayClaim(gate, 0) ? (['shared', 'alone'] as const) : []).map((leases): GateEvent => ({
    kind: 'claim-began',
    leases,
  })),
];

test('a master claims and starts no items while starting up, draining, paused or voting to finish the job', () => {
  assert.deepEqual(rights(CLOSED_GATE), [false, false, false]);
  assert.deepEqual(rights(OPEN), [true, true, true]);
  assert.deepEqual(rights(stepGate(OPEN, { kind: 'drain' })), [false, false, true]);
  const held = (hold: Hold): boolean[] => rights(stepGate(OPEN, { kind: 'hold', hold }));
  assert.deepEqual(held('ballot'), [false, false, false]);
  assert.deepEqual(held('requests'), [false, false, true]);
  assert.deepEqual(held('user'), [false, false, true]);
});

test('a draining master never starts items again, and each other reason to hold back items is cleared only by its own event', () => {
  const keyOf = (gate: Gate): string =>
    JSON.stringify({ ...gate, holds: [...gate.holds].toSorted() });
  const reached = new Map([[keyOf(CLOSED_GATE), CLOSED_GATE]]);
  for (const gate of reached.values())
    for (const event of eventsIn(gate)) {
      const next = stepGate(gate, event);
      if (gate.phase === 'draining') assert.equal(mayStart(next), false);
      const lifted = [...gate.holds].filter((hold) => !next.holds.has(hold));
      assert.ok(lifted.every((hold) => event.kind === 'lift' && event.hold === hold));
      if (!reached.has(keyOf(next))) reached.set(keyOf(next), next);
    }
  assert.equal(reached.size, 2 * 2 ** HOLDS.length * 2 * 2);
});

test('a master makes one claim at a time, and none while an item is running in isolation', () => {
  const claiming = stepGate(OPEN, { kind: 'claim-began', leases: 'alone' });
  assert.deepEqual(rights(claiming), [false, true, true]);
  assert.throws(() => stepGate(claiming, { kind: 'claim-began', leases: 'shared' }));
  const alone = stepGate(claiming, { kind: 'claim-ended' });
  assert.deepEqual(
    [mayClaim(alone, 1), mayClaim(alone, 0), mayClaim(OPEN, 1)],
    [false, true, true],
  );
});
