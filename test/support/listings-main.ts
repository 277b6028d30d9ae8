/**
 * Runs listings-run.ts with many seeds in a plain process, which takes half the time that it does
 * under the test runner.
 *
 *   node dist/test/support/listings-main.js [--first 1] [--count 1000] [--until-failure]
 *
 * Exits with status 1 if any seed fails.
 */
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/base/errors/errors.ts';
import { newListingsTally, runListings } from './listings-run.ts';

const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    count: { type: 'string', default: '1000' },
    'until-failure': { type: 'boolean', default: false },
  },
});
const first = Number(values.first);
const count = Number(values.count);
const tally = newListingsTally();
let failed = 0;
for (let seed = first; seed < first + count; seed += 1) {
  if (failed > 0 && values['until-failure']) break;
  try {
    await runListings(seed, tally);
  } catch (error) {
    failed += 1;
    console.log(`seed ${seed}: ${messageOf(error)}`);
  }
}
console.log(`${count} seeds from ${first}, ${failed} failed; ${JSON.stringify(tally)}`);
process.exitCode = failed === 0 ? 0 : 1;
