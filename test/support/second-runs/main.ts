/**
 * Tests random sequences of runs on masters in this process: `node main.js FIRST COUNT`. Prints
 * each failure, and then a one-line JSON summary. This is a separate program because the test
 * runner slows down every promise.
 *
 * Workers and kills are simulated. Not covered: an interruption before all inputs are listed,
 * `--watch`, masters with different inputs, and a run without input options after its files have
 * changed.
 */
import { inProcess } from './in-process.ts';
import { emptyTally, playSequence } from './sequence.ts';

const FAILURES_MAX = 5;

const [first = 1, count = 1] = process.argv.slice(2).map(Number);
const tally = { sequences: 0, failures: 0, ...emptyTally() };
for (let seed = first; seed < first + count && tally.failures < FAILURES_MAX; seed += 1) {
  tally.sequences += 1;
  await playSequence(seed, inProcess(), tally).catch((error: Error) => {
    tally.failures += 1;
    console.error(`${error.message}\n`);
  });
}
const { user, system } = process.cpuUsage();
console.log(JSON.stringify({ ...tally, processorSeconds: Math.round((user + system) / 1e6) }));
process.exitCode = tally.failures === 0 ? 0 : 1;
