/** Tests whether an attempt counts as successful, and the reason given if it does not. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failureReasonOf, noResult } from '../../../src/runner/scheduler/attempt.ts';
import type { CommandResult } from '../../../src/base/ports/workers.ts';
import { golden } from '../../support/golden.ts';
import { STOPPED } from '../../../src/base/records/items/failure-reasons.ts';

const limits = { timeoutMs: 600_000, memoryBytes: 0 };
const options = { acceptExit: [10], feedback: false };
const judge = (result: Partial<CommandResult>, isDraining = false): string | null =>
  failureReasonOf(
    { ...noResult({ item: 'a', token: 1 }, 1), ...result },
    options,
    isDraining,
    limits,
  );

test('a command terminated by a stop does not count as failed, whatever its exit status', () => {
  assert.equal(judge({ exitStatus: 3 }), 'exit status 3');
  assert.equal(judge({ exitStatus: 3, isStopped: true }), STOPPED);
  assert.equal(judge({ signal: 'SIGTERM' }), 'ended by signal SIGTERM');
  assert.equal(judge({ signal: 'SIGTERM' }, true), STOPPED);
  assert.equal(judge({ exitStatus: 143 }, true), STOPPED, 'a shell says so of its program');
  assert.equal(judge({ exitStatus: 3 }, true), 'exit status 3', 'nobody has told it');
});

test('a command terminated by a stop is not done, even with --accept-exit any', () => {
  const lenient = { acceptExit: 'any', feedback: true } as const;
  const judgeLeniently = (result: Partial<CommandResult>, isDraining: boolean): string | null =>
    failureReasonOf(
      { ...noResult({ item: 'a', token: 1 }, 1), ...result },
      lenient,
      isDraining,
      limits,
    );
  for (const ending of [{ exitStatus: 0 }, { exitStatus: 10 }, { signal: 'SIGABRT' }]) {
    assert.equal(judgeLeniently(ending, true), null, 'it ended by itself during the stop');
    assert.equal(judgeLeniently({ ...ending, isStopped: true }, true), STOPPED);
    assert.match(judge({ ...ending, timedOut: true }, true) ?? '', /--timeout/);
    const interrupted = { ...ending, interruptedBy: 'SIGTERM' };
    assert.equal(judgeLeniently(interrupted, true), STOPPED);
    assert.equal(judgeLeniently(interrupted, false), 'interrupted by signal SIGTERM');
  }
  assert.equal(
    judgeLeniently({ exitStatus: 143 }, true),
    STOPPED,
    'a shell whose program got TERM',
  );
  assert.equal(judgeLeniently({ exitStatus: 143 }, false), null);
});

test('with --feedback, a command that reaches its time limit has not failed', () => {
  const searching = { ...options, feedback: true };
  const late = (result: Partial<CommandResult>): string | null =>
    failureReasonOf(
      { ...noResult({ item: 'a', token: 1 }, 1), timedOut: true, ...result },
      searching,
      false,
      limits,
    );
  assert.equal(late({ signal: 'SIGTERM' }), null);
  assert.equal(late({ signal: 'SIGKILL' }), null);
  assert.equal(late({ exitStatus: 143 }), null, 'a shell says so of its program');
  assert.equal(late({ exitStatus: 1, interruptedBy: 'SIGTERM' }), 'interrupted by signal SIGTERM');
  assert.match(late({}) ?? '', /--timeout/, 'the program of an agent has not answered');
});

test('the time limit is printed in command-line notation', () => {
  assert.equal(
    judge({ timedOut: true, signal: 'SIGTERM' }),
    'exceeded its time of 10m (--timeout)',
  );
});

test('an out-of-memory failure suggests --memory-per-item', (t) => {
  const killed = { signal: 'SIGKILL', lackedMemory: true } as const;
  assert.match(judge(killed) ?? '', /--memory-per-item/);
  golden(t, judge(killed));
  assert.equal(judge({ signal: 'SIGKILL' }), 'ended by signal SIGKILL');
});
