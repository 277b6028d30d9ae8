/**
 * Tests that however a master ends, it leaves no timers behind and the program that embeds it exits
 * by itself.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { amount } from '../../support/long.ts';
import { makeFixture, waitUntil } from '../cli-helpers.ts';
import { endingNames } from '../ending-program.ts';
import { startProgram } from '../own-process.ts';

const PROGRAM = join(import.meta.dirname, '../ending-program.js');
const EVICTED = 'a master is evicted';
const REPETITIONS = amount('FLOCKSTEP_TEST_ENDINGS', 1, 10);

const end = async (context: TestContext, name: string): Promise<void> => {
  const { path } = makeFixture(context, 0);
  const { child, ended } = startProgram(context, [PROGRAM, name], path);
  if (name === EVICTED) {
    await waitUntil(() => existsSync(join(path, 'started')), 'the first command');
    child.kill('SIGSTOP');
    await startProgram(context, [PROGRAM, 'a master finishes its job'], path).ended;
    child.kill('SIGCONT');
  }
  assert.equal(await ended, 'ended\n');
};

describe('the host program exits on its own after', { concurrency: 3 }, () => {
  for (const name of endingNames)
    it(name, async (context) => {
      for (let count = 0; count < REPETITIONS; count += 1) await end(context, name);
    });
});
