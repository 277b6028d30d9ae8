/**
 * Runs requests-run.ts with many seeds, in a plain process without the test runner.
 *
 *   node dist/test/support/requests-main.js [--first 1] [--count 1000]
 *
 * Exits with status 1 if any seed fails.
 */
import { parseArgs } from 'node:util';
import { describeTally, runRequests, type Tally } from './requests-run.ts';

const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    count: { type: 'string', default: '1000' },
  },
});
const first = Number(values.first);
const count = Number(values.count);
const tally: Tally = new Map();
let failed = 0;
for (let seed = first; seed < first + count; seed += 1)
  try {
    await runRequests(seed, tally);
  } catch (error) {
    failed += 1;
    console.log(`seed ${seed}: ${error instanceof Error ? error.message : String(error)}`);
  }
console.log(`${count} seeds from ${first}, ${failed} failed; ${describeTally(tally)}`);
process.exitCode = failed === 0 ? 0 : 1;
