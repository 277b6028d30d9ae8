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
  /** Any of the ways in which it may be noticed. */
  readonly noticed: RegExp;
}

const CASES: readonly Case[] = [
  { mutant: 'unsynced-data', job: 'one', loss: 'power', noticed: /is damaged|run again/ },
  { mutant: 'unsynced-names', job: 'one', loss: 'power', noticed: /visible result and was run/ },
  { mutant: 'unsynced-stage', job: 'table', loss: 'power', noticed: /a sealed file is/ },
  { mutant: 'unsynced-table', job: 'table', loss: 'power', noticed: /has 0 results instead of 1/ },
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
  for (const { mutant, job, loss, noticed } of CASES)
    it(`lose something: ${mutant}`, () => {
      // Each crash, since few calls may meet the mistake.
      const words = ['--job', job, '--loss', loss, '--until-failure'];
      const { status, stdout, stderr } = spawnSync(
        process.execPath,
        [main, ...words, '--mutant', mutant],
        { encoding: 'utf8' },
      );
      assert.equal(status, 1, `${stdout}${stderr}`);
      assert.match(stdout, noticed);
    });
});
