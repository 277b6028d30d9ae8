/** The crashes of losses.test.ts are believed because they fail broken products (test/support/mutants.ts). */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { isTraceable } from '../support/losses/trace.ts';

const main = fileURLToPath(new URL('../support/losses/main.js', import.meta.url));

interface Case {
  readonly mutant: string;
  readonly job: string;
  readonly loss: string;
  /** More words for the sweep. */
  readonly more?: readonly string[];
  /** Any of the ways in which it may be noticed. */
  readonly noticed: RegExp;
}

/** A sample of one is the crash after the end of the job. */
const AT_THE_END = ['--sample', '1'];

const CASES: readonly Case[] = [
  { mutant: 'unsynced-data', job: 'one', loss: 'power', noticed: /is damaged|run again/ },
  { mutant: 'unsynced-names', job: 'one', loss: 'power', noticed: /visible result and was run/ },
  { mutant: 'unsynced-stage', job: 'table', loss: 'power', noticed: /a sealed file is|not whole/ },
  { mutant: 'unsynced-table', job: 'table', loss: 'power', noticed: /has 0 results instead of 1/ },
  {
    mutant: 'unsynced-failure',
    job: 'failures',
    loss: 'power',
    more: AT_THE_END,
    noticed: /loud-1 names a content that is not whole/,
  },
  {
    mutant: 'unsynced-new-table',
    job: 'table',
    loss: 'power',
    more: [...AT_THE_END, '--fail-sync', 'result'],
    noticed: /has 0 results instead of 1/,
  },
  {
    mutant: 'old-line-counts',
    job: 'failures-table',
    loss: 'power',
    more: AT_THE_END,
    noticed: /without .flockstep readResults gives broken-1 done/,
  },
  {
    mutant: 'damage-is-skipped',
    job: 'damaged',
    loss: 'power',
    more: AT_THE_END,
    noticed: /a damaged transaction was retired/,
  },
  {
    mutant: 'failed-sync-is-retried',
    job: 'failures',
    loss: 'power',
    more: [...AT_THE_END, '--fail-sync', 'staged-file'],
    noticed: /files-1 names a content that is not whole/,
  },
  {
    mutant: 'publishes-before-the-ledger',
    job: 'one',
    loss: 'kill',
    noticed: /visible result and was run/,
  },
  {
    mutant: 'told-before-the-ledger',
    job: 'client',
    loss: 'kill',
    noticed: /told as done and was run again/,
  },
];

describe('broken products', { skip: !isTraceable() && 'strace traces nothing here' }, () => {
  for (const { mutant, job, loss, more = [], noticed } of CASES)
    it(`lose something: ${mutant}`, () => {
      // Each crash, since few calls may meet the mistake.
      const words = ['--job', job, '--loss', loss, '--until-failure', ...more];
      const { status, stdout, stderr } = spawnSync(
        process.execPath,
        [main, ...words, '--mutant', mutant],
        { encoding: 'utf8' },
      );
      assert.equal(status, 1, `${stdout}${stderr}`);
      assert.match(stdout, noticed);
    });
});
