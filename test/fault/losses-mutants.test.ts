/**
 * Checks that the crash sweep of losses.test.ts, which resumes a job after a crash at each file
 * call, detects deliberate bugs.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { FaultPoint } from '../../src/base/errors/fault-points.ts';
import { isTraceable } from '../support/losses/trace.ts';
import { isLong, skipUnlessLong } from '../support/long.ts';

const main = fileURLToPath(new URL('../support/losses/main.js', import.meta.url));

interface Case {
  readonly fault: FaultPoint;
  readonly job: string;
  readonly loss: string;
  /** More arguments for the sweep. */
  readonly more: readonly string[];
  /** Matches every message with which the sweep may report the bug. */
  readonly noticed: RegExp;
}

/** With a sample size of one, the sweep tries only the crash after the job has finished. */
const AT_THE_END = ['--sample', '1'];

/**
 * By default, runs only the crash that is known to expose the bug. With FLOCKSTEP_TEST_LONG=1, the
 * sweep has to find one itself.
 */
const at = (crash: string): string[] => (isLong ? ['--sample', 'Infinity'] : ['--case', crash]);

const CASES: readonly Case[] = [
  {
    fault: 'no-data-sync',
    job: 'one',
    loss: 'power',
    more: at('first-result:power'),
    noticed: /is damaged|run again/,
  },
  {
    fault: 'no-name-sync',
    job: 'one',
    loss: 'power',
    more: at('first-result:power'),
    noticed: /visible result and was run|69.*the j/,
  },
  { fault: 'no-stage-sync', job: 'table', loss: 'power', more: AT_THE_END, noticed: /not whole/ },
  {
    fault: 'no-table-sync',
    job: 'table',
    loss: 'power',
    more: AT_THE_END,
    noticed: /has 0 results instead of 1/,
  },
  {
    fault: 'no-failure-sync',
    job: 'failures',
    loss: 'power',
    more: AT_THE_END,
    noticed: /loud-1 names a content that is not whole/,
  },
  {
    fault: 'table-synced-last',
    job: 'table',
    loss: 'power',
    more: [...AT_THE_END, '--fail-sync', 'result'],
    noticed: /has 0 results instead of 1/,
  },
  {
    fault: 'older-table-line-kept',
    job: 'failures-table',
    loss: 'power',
    more: AT_THE_END,
    noticed: /without .flockstep readResults gives broken-1 done/,
  },
  {
    fault: 'damaged-transaction-skipped',
    job: 'damaged',
    loss: 'power',
    more: AT_THE_END,
    noticed: /a damaged transaction was retired/,
  },
  {
    fault: 'failed-sync-retried',
    job: 'failures',
    loss: 'power',
    more: [...AT_THE_END, '--fail-sync', 'staged-file'],
    noticed: /files-1 names a content that is not whole/,
  },
  {
    fault: 'publish-before-commit',
    job: 'one',
    loss: 'kill',
    more: at('first-result:kill'),
    noticed: /visible result and was run/,
  },
  {
    fault: 'report-before-commit',
    job: 'client',
    loss: 'kill',
    more: at('first-told:kill'),
    noticed: /told as done and was run again/,
  },
];

/**
 * The bugs tested by default, one for each aspect that the sweep models: file data, directory
 * entries, failed syncs, results and reports.
 */
const SHORT_FORM: ReadonlySet<FaultPoint> = new Set([
  'no-data-sync',
  'no-name-sync',
  'failed-sync-retried',
  'publish-before-commit',
  'report-before-commit',
]);

describe('the crash sweep', { skip: !isTraceable() && 'strace traces nothing here' }, () => {
  for (const { fault, job, loss, more, noticed } of CASES)
    it(
      `simulating crashes at the file operations of a job exposes the injected durability bug ${fault}`,
      { skip: !SHORT_FORM.has(fault) && skipUnlessLong },
      () => {
        const args = ['--job', job, '--loss', loss, '--until-failure', ...more];
        const { status, stdout, stderr } = spawnSync(
          process.execPath,
          [main, ...args, '--fault', fault],
          { encoding: 'utf8' },
        );
        assert.equal(status, 1, `${stdout}${stderr}`);
        assert.match(stdout, noticed);
      },
    );
});
