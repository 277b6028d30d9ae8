/**
 * Runs seeded random sequences of edits and runs through the real CLI, and compares them with a
 * model of the documented behaviour.
 */
import { test } from 'node:test';
import { amount } from '../../support/long.ts';
import { commandLine } from '../../support/second-runs/command-line.ts';
import { emptyTally, playSequence } from '../../support/second-runs/sequence.ts';

const FIRST = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
const SEEDS = amount('FLOCKSTEP_SEEDS', 1, 50);

for (let seed = FIRST; seed < FIRST + SEEDS; seed += 1)
  test(`a random sequence of edits and runs behaves as documented (seed ${seed})`, async (context) => {
    const tally = emptyTally();
    await playSequence(seed, commandLine(context), tally);
    context.diagnostic(JSON.stringify(tally));
  });
