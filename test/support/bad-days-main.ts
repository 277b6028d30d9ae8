/**
 * Runs the simulation in bad-days-run.ts for many seeds, outside the test runner.
 *
 *   node dist/test/support/bad-days-main.js [--first 1] [--count 1000]
 *
 * Exits with status 1 if any seed fails.
 */
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/base/errors/errors.ts';
import { newBadDaysTally, runBadDays } from './bad-days-run.ts';

const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    count: { type: 'string', default: '1000' },
  },
});
const first = Number(values.first);
const count = Number(values.count);
const tally = newBadDaysTally();
let failed = 0;
for (let seed = first; seed < first + count; seed += 1)
  try {
    await runBadDays(seed, tally);
  } catch (error) {
    failed += 1;
    console.log(`seed ${seed}: ${messageOf(error)}`);
  }
console.log(`${count} seeds from ${first}, ${failed} failed; ${JSON.stringify(tally)}`);
process.exitCode = failed === 0 ? 0 : 1;
