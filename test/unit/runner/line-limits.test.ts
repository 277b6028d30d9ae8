/**
 * Tests which finished items become outdated under the current limits, and when an attempt that hit
 * a limit counts as done.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AttemptResult } from '../../../src/base/records/items/item.ts';
import {
  findLimitMismatch,
  type CommandLimits,
} from '../../../src/runner/changes/rules/command-limits.ts';
import { limitsOf } from '../../../src/runner/scheduler/attempt-limits.ts';
import { failureReasonOf, noResult } from '../../../src/runner/scheduler/attempt.ts';
import { decodeAttemptFailure } from '../../../src/base/records/items/failure-reasons.ts';

const MIB = 2 ** 20;
const STREAM = { bytes: 0, sha256: '' };
const ENDED = { exitStatus: 0, signal: null, durationMs: 500, stdout: STREAM, stderr: STREAM };
const KILLED = { exitStatus: null, signal: 'SIGTERM' };
const TIMED_OUT = { ...KILLED, timedOut: true, durationMs: 1100, resources: { timeoutMs: 1000 } };
const OUT_OF_MEMORY = { ...KILLED, cause: 'memory', resources: { memoryBytes: MIB } };
const LARGE = { startedAt: 5, usage: { peakMemoryBytes: 2 * MIB } } as Partial<AttemptResult>;

type Row = [
  Partial<AttemptResult>,
  failure: string | undefined,
  Partial<CommandLimits>,
  RegExp | null,
];
const ROWS: Readonly<Record<string, Row>> = {
  'exited with a status that is no longer accepted': [
    { exitStatus: 3 },
    undefined,
    { acceptExit: [10] },
    /no longer .* 3/,
  ],
  'exited with a status that is still accepted': [
    { exitStatus: 3 },
    undefined,
    { acceptExit: ['any', 'timeout'] },
    null,
  ],
  'failed with a status that is now accepted': [
    { exitStatus: 3 },
    'exit status 3',
    { acceptExit: [3] },
    /status 3, which --accept-exit now accepts/,
  ],
  'did not create its --makes file': [{}, 'did not make x (--makes)', {}, null],
  'ran longer than a newly set --timeout': [
    {},
    undefined,
    { timeout: 400 },
    /exceeded the time limit/,
  ],
  'succeeded despite slightly exceeding an unchanged --timeout': [
    { resources: { timeoutMs: 400 } },
    undefined,
    { timeout: 400 },
    null,
  ],
  'timed out under an unchanged --timeout': [
    TIMED_OUT,
    'exceeded its time',
    { timeout: 1000 },
    null,
  ],
  'timed out before --timeout was raised': [
    TIMED_OUT,
    'exceeded its time',
    { timeout: 1001 },
    /time limit was 1s/,
  ],
  'timed out before --timeout was removed': [
    TIMED_OUT,
    'exceeded its time',
    {},
    /time limit was 1s/,
  ],
  'timed out before --timeout was lowered': [
    TIMED_OUT,
    'exceeded its time',
    { timeout: 500 },
    null,
  ],
  'timed out in a job that now takes its time limits from a column': [
    TIMED_OUT,
    'exceeded its time',
    { timeout: null },
    null,
  ],
  'timed out before timeouts were accepted': [
    TIMED_OUT,
    'exceeded its time',
    { timeout: 1000, acceptExit: ['timeout'] },
    /now includes/,
  ],
  'had an accepted timeout but did not create its declared output': [
    TIMED_OUT,
    'did not make x',
    { timeout: 1000, acceptExit: ['timeout'] },
    null,
  ],
  'had an accepted timeout under an unchanged --timeout': [
    TIMED_OUT,
    undefined,
    { timeout: 1000, acceptExit: ['timeout'] },
    null,
  ],
  'had an accepted timeout before --timeout was lowered': [
    TIMED_OUT,
    undefined,
    { timeout: 500, acceptExit: ['timeout'] },
    /was 1s/,
  ],
  'had a timeout that is no longer accepted': [
    TIMED_OUT,
    undefined,
    { timeout: 1000, acceptExit: 'any' },
    /no longer/,
  ],
  'exceeded a memory limit that has since been raised': [
    OUT_OF_MEMORY,
    'exceeded its memory',
    { memory: 2 * MIB },
    /was 1 MiB/,
  ],
  'was killed by the kernel for lack of memory': [
    OUT_OF_MEMORY,
    'ended by signal SIGKILL',
    {},
    null,
  ],
  'used more memory than a newly set limit': [
    LARGE,
    undefined,
    { memory: MIB },
    /exceeded the memory limit/,
  ],
  'succeeded despite exceeding the memory limit already in force': [
    { ...LARGE, startedAt: 15 },
    undefined,
    { memory: MIB },
    null,
  ],
};

for (const [name, [result, reason, limits, expected]] of Object.entries(ROWS))
  test(`the result of a command that ${name} is ${expected === null ? 'up to date' : 'outdated'}`, () => {
    const today = { acceptExit: [0], timeout: 0, memory: 0, ...limits };
    assert.match(
      findLimitMismatch(
        {
          result: { ...ENDED, ...result },
          failure: reason === undefined ? undefined : decodeAttemptFailure(reason),
        },
        today,
        10,
      ) ?? '',
      expected ?? /^$/,
    );
  });

test('--accept-exit timeout or memory applies only at the last limit in the list', () => {
  const options = {
    acceptExit: ['timeout', 'memory'] as const,
    feedback: false,
    enforceMemory: true,
    timeoutMs: 1000,
    laterTimeoutsMs: [2000],
    memoryPerItemBytes: [MIB, 2 * MIB],
  };
  for (const [limit, end] of [
    ['timeout', { timedOut: true }],
    ['memory', { exceededMemory: true }],
  ] as const) {
    const result = { ...noResult({ item: '', token: 1 }, 1), signal: 'SIGTERM', ...end };
    const failureAt = (step: number, given: Parameters<typeof failureReasonOf>[1] = options) =>
      failureReasonOf(result, given, false, limitsOf({ exhausted: { [limit]: step } }, options));
    assert.match(failureAt(0) ?? '', /exceeded its/);
    assert.equal(failureAt(1), null);
    assert.match(failureAt(1, { ...options, acceptExit: 'any' }) ?? '', /exceeded its/);
  }
});
