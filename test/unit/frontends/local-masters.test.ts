/** Tests how `run` combines the reports of its masters. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mostSevere } from '../../../src/frontends/terminal/exit-statuses.ts';
import {
  combinedReport,
  endOf,
  noReportError,
  describeUnreportedFailures,
  type LocalRun,
  type MasterEnd,
} from '../../../src/frontends/run/local-masters.ts';
import { reportOf } from '../../../src/jobs/reader/report-record.ts';
import { hasJobEnded } from '../../../src/frontends/run/final-export.ts';
import type { ErrorCode } from '../../../src/base/errors/errors.ts';
import type { Report } from '../../../src/base/records/generated/report.ts';

const report = (exitCode: number, code: ErrorCode | null, message = 'm'): Report =>
  reportOf(
    {
      exitCode,
      error: code === null ? null : { code, message },
      rank: null,
      summary: null,
    },
    { run: 'r', elapsedMs: 1 },
  );

const runOf = (...ends: readonly Omit<MasterEnd, 'rank'>[]): LocalRun => ({
  exitCode: mostSevere(ends.map((end) => end.exitCode)),
  ends: ends.map((end, rank) => ({ rank, ...end })),
});
const ended = (
  exitCode: number,
  code: ErrorCode | null,
  message?: string,
): Omit<MasterEnd, 'rank'> => ({
  exitCode,
  lost: null,
  report: report(exitCode, code, message),
});
const { rank: _rank, ...killed } = endOf(1, { status: null, signal: 'SIGKILL' }, null);

test("when several local masters all succeed, flockstep run uses the root master's report", () => {
  const run = runOf(ended(0, null), ended(0, null));
  assert.deepEqual(combinedReport(run), run.ends[0]?.report);
  assert.deepEqual(describeUnreportedFailures(run, combinedReport(run)), []);
});

test("the combined report uses the run's exit status and the error of the master that caused it", () => {
  const run = runOf(ended(75, 'E_MEMBER_LOST'), ended(70, 'E_CONTROL', 'broken'));
  const combined = combinedReport(run);
  assert.deepEqual([combined?.exitCode, combined?.error?.code], [70, 'E_CONTROL']);
  assert.deepEqual(combined?.error?.message, 'broken');
});

test('if the others finish after a file error of the root master, the job ends and is exported', () => {
  const quiescence = {} as Report['quiescence'];
  const finished = { ...ended(0, null), report: { ...report(0, null), quiescence } };
  const run = { ...runOf(ended(69, 'E_STORE', 'no access'), finished), exitCode: 0 };
  const combined = combinedReport(run)!;
  assert.ok(hasJobEnded(combined));
  assert.deepEqual(describeUnreportedFailures(run, combined), ['[master 0] no access [E_STORE]']);
});

test('a master killed at the very end is reported, and the run exits with status 75', () => {
  const run = runOf(ended(0, null), killed);
  const combined = combinedReport(run);
  assert.deepEqual([run.exitCode, combined?.exitCode], [75, 75]);
  assert.deepEqual(combined?.error, {
    code: 'E_MEMBER_LOST',
    message: 'master 1 was killed by SIGKILL',
  });
  assert.deepEqual(describeUnreportedFailures(run, combined), ['[master 1] was killed by SIGKILL']);
});

test('if all local masters fail with the same error, it is reported only once', () => {
  const run = runOf(ended(65, 'E_NOT_QUALIFIED', 'x'), ended(65, 'E_NOT_QUALIFIED', 'x'));
  assert.deepEqual(describeUnreportedFailures(run, combinedReport(run)), []);
  const other = runOf(ended(65, 'E_NOT_QUALIFIED', 'x'), ended(69, 'E_STORE', 'y\u0007'));
  assert.deepEqual(describeUnreportedFailures(other, combinedReport(other)), [
    '[master 1] y? [E_STORE]',
  ]);
});

test('a master that exits on a forwarded signal counts as interrupted rather than lost', () => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    const { rank: _, ...asked } = endOf(0, { status: null, signal, asked: signal }, null);
    const run = runOf(asked, asked);
    assert.deepEqual([run.exitCode, noReportError(run).code], [75, 'E_INTERRUPTED']);
    assert.deepEqual(describeUnreportedFailures(run, null), []);
    const late = combinedReport(runOf(asked, ended(75, 'E_INTERRUPTED', 'before they met')));
    assert.equal(late?.error?.code, 'E_INTERRUPTED');
  }
  const other = endOf(0, { status: null, signal: 'SIGKILL', asked: 'SIGINT' }, null);
  assert.equal(other.lost, 'was killed by SIGKILL');
});

test('if no master reports, the error lists how each one exited', () => {
  const run = runOf(killed, { exitCode: 70, lost: null, report: null });
  assert.equal(combinedReport(run), null);
  assert.equal(
    noReportError(run).message,
    'the run ended before any master reported its outcome: ' +
      'master 0 was killed by SIGKILL; master 1 exited with status 70',
  );
});
