/** Tests how many attempts an item gets, varying one factor at a time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  NO_RETRY,
  decideRetry,
  type FailedAttempt,
  type Retry,
} from '../../../src/runner/scheduler/retry.ts';

const OPTIONS = {
  maxAttempts: 3,
  timeoutMs: 1_000,
  laterTimeoutsMs: [2_000, 4_000],
  memoryPerItemBytes: [100, 200],
  retryDelaysMs: [50],
};

type Past = Parameters<typeof decideRetry>[0];

const LIMITS: [string, NonNullable<Past['exhausted']>, number][] = [
  ['neither the memory limit nor the timeout was raised', {}, 3],
  ['the memory limit was raised', { memory: 1 }, 4],
  ['the timeout was raised', { timeout: 1 }, 4],
  ['the timeout was raised twice', { timeout: 2 }, 5],
  ['the memory limit was raised once and the timeout twice', { memory: 1, timeout: 2 }, 6],
];

for (const [past, exhausted, limit] of LIMITS)
  test(`a limit of three attempts becomes ${limit} if ${past}, with no delay after the last attempt`, () => {
    const after = (attempts: number): Retry =>
      decideRetry({ attempts, exhausted }, { cause: 'exit' }, OPTIONS);
    assert.deepEqual(after(limit - 1), { limit, delayMs: 50 });
    assert.deepEqual(after(limit), { limit, delayMs: 0 });
  });

const LISTS: [string, Past, FailedAttempt, Retry][] = [
  [
    'an item that times out on its last attempt is retried with the next --timeout value and keeps its raised memory limit',
    { attempts: 4, exhausted: { memory: 1 } },
    { cause: 'timeout' },
    { limit: 5, delayMs: 50, exhausted: { memory: 1, timeout: 1 } },
  ],
  [
    'an item that exceeds the last --timeout value is not retried',
    { attempts: 3, exhausted: { timeout: 2 } },
    { cause: 'timeout' },
    NO_RETRY,
  ],
  [
    'an item that exceeds the last memory limit in the list is not retried',
    { attempts: 2, exhausted: { memory: 1 } },
    { cause: 'memory', result: { exitStatus: null, exceededMemory: true } },
    NO_RETRY,
  ],
  [
    'a command killed by the kernel below the last memory limit is retried like any other failure',
    { attempts: 2, exhausted: { memory: 1 } },
    { cause: 'memory', result: { exitStatus: null } },
    { limit: 4, delayMs: 50 },
  ],
];

for (const [title, past, failed, expected] of LISTS)
  test(title, () => assert.deepEqual(decideRetry(past, failed, OPTIONS), expected));
