/**
 * Plays seeded random histories of ordinary edits through the CLI, and compares every result with a
 * computation from scratch. See support/edit-histories/history.ts for the invariants.
 */
import { test } from 'node:test';
import { EDIT_KINDS } from '../../support/edit-histories/edits.ts';
import { planOf, playHistory } from '../../support/edit-histories/history.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { amount, assertReached, seeds } from '../../support/long.ts';
import { missingPrograms } from '../targets/support.ts';

const skip = missingPrograms({ git: 'git', python3: 'python3' });
const ROUNDS = amount('FLOCKSTEP_ROUNDS', 5, 12);
/**
 * The four short histories from this seed have every kind of edit. The helper, the index, the
 * wildcard and the variable each change once in a round of their own, where nothing can mask them.
 */
const FIRST_SEED = 35_125;
const PLANS = seeds(4, 40, FIRST_SEED).map((seed) => planOf(seed, ROUNDS));

for (const plan of PLANS)
  test(
    `after random edits, exit status 0 means up to date, and the advice repairs any other job (seed ${plan.seed})`,
    { skip },
    (context) => playHistory(temporaryDirectory(context), plan),
  );

test('the default histories include every kind of edit', () => {
  const kinds = new Set(
    PLANS.flatMap(({ rounds }) => rounds).flatMap(({ edits }) => edits.map(({ kind }) => kind)),
  );
  for (const kind of EDIT_KINDS) assertReached(kinds.has(kind), kind);
});
