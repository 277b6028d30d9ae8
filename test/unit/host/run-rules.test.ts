/**
 * Tests how a command is terminated, for every ordering of a timeout, a stop and leftover child
 * processes.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  STARTING_RUN,
  stepRun,
  terminationFlagsOf,
  type RunEvent,
  type RunState,
} from '../../../src/host/workers/rules/run.ts';

const STARTED: RunEvent = { kind: 'started' };
const LEADER_ENDED: RunEvent = { kind: 'leader-ended' };
const TIMEOUT: RunEvent = { kind: 'terminate', cause: 'timeout', killAtMs: 20 };
const STOP: RunEvent = { kind: 'terminate', cause: 'stop', killAtMs: 10 };
const REACHED: RunEvent = { kind: 'signalled', hasMembers: true };
const MISSED: RunEvent = { kind: 'signalled', hasMembers: false };
const HELD: RunEvent = { kind: 'output-held' };
const GRACE_OVER: RunEvent = { kind: 'grace-over' };
const OVERDUE: RunEvent = { kind: 'leftovers-overdue', nowMs: 5 };

const after = (...events: RunEvent[]): RunState => events.reduce(stepRun, STARTING_RUN);

const verdicts = (...events: RunEvent[]): string[] =>
  Object.entries(terminationFlagsOf(after(STARTED, ...events))).flatMap(([name, is]) =>
    is ? [name] : [],
  );

test('a command counts as timed out or stopped only if the signal reached it', () => {
  assert.deepEqual(verdicts(LEADER_ENDED), []);
  assert.deepEqual(verdicts(TIMEOUT, REACHED, LEADER_ENDED), ['timedOut']);
  assert.deepEqual(verdicts(STOP, REACHED, LEADER_ENDED), ['isStopped']);
  assert.deepEqual(verdicts(TIMEOUT, MISSED, LEADER_ENDED), []);
  assert.deepEqual(verdicts(STOP, MISSED, LEADER_ENDED), []);
});

test('a command whose detached child keeps its output open can count as stopped, but not as timed out', () => {
  assert.deepEqual(verdicts(STOP, MISSED, LEADER_ENDED, HELD), ['isStopped']);
  assert.deepEqual(verdicts(TIMEOUT, MISSED, LEADER_ENDED, HELD), []);
  assert.deepEqual(verdicts(LEADER_ENDED, HELD), []);
  assert.deepEqual(verdicts(LEADER_ENDED, HELD, OVERDUE, STOP), ['leftoversKilled']);
});

test('a command that starts after a stop gets SIGTERM, or SIGKILL if the grace period is over', () => {
  assert.equal(after(STOP, STARTED).termination?.signal, 'SIGTERM');
  assert.equal(after(STOP, GRACE_OVER, STARTED).termination?.signal, 'SIGKILL');
});

test('a command keeps its first termination cause, and its SIGKILL is never postponed', () => {
  assert.equal(after(TIMEOUT, STOP).termination?.killAtMs, 10);
  const events: RunEvent[] = [
    STARTED,
    LEADER_ENDED,
    TIMEOUT,
    STOP,
    REACHED,
    MISSED,
    HELD,
    GRACE_OVER,
    OVERDUE,
    { kind: 'ended' },
  ];
  const reached = new Map([[JSON.stringify(STARTING_RUN), STARTING_RUN]]);
  for (const state of reached.values())
    for (const event of events) {
      const next = stepRun(state, event);
      reached.set(JSON.stringify(next), next);
      if (state.phase === 'ended') assert.deepEqual(next, state);
      if (state.termination === null) continue;
      assert.equal(next.termination?.cause, state.termination.cause);
      assert.ok(next.termination.killAtMs <= state.termination.killAtMs);
    }
  assert.equal(new Set([...reached.values()].map(({ phase }) => phase)).size, 4);
});
