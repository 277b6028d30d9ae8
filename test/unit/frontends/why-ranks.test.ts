/** Tests which findings about the masters `why` still reports when the run is an MPI program. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MpiRanks } from '../../../src/base/records/generated/mpi-ranks.ts';
import { whyWithRanks } from '../../../src/frontends/cli/commands/why.ts';

type Why = Parameters<typeof whyWithRanks>[0];

const RANKS = [{ hasFailed: false, lines: ['rank 0: computing or polling'] }] as MpiRanks[];

const answerTo = (cause: string, records = RANKS): unknown[] => {
  const why = { exitCode: 1, causes: [{ cause, text: '', remedy: '' }] } as unknown as Why;
  const { exitCode, causes } = whyWithRanks(why, records);
  return [exitCode, ...causes.map((each) => each.cause)];
};

test('flockstep why does not mistake polling MPI masters for a deadlock, but reports their other problems', () => {
  assert.deepEqual(answerTo('deadlock'), [0, 'working-group']);
  assert.deepEqual(answerTo('held-up-group'), [1, 'held-up-group', 'working-group']);
  assert.deepEqual(answerTo('deadlock', []), [1, 'deadlock']);
});
