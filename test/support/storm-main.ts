/**
 * Simulates many storms (runs with many random faults) in a plain process. This takes a third less
 * time than under the test runner, which tracks every promise. A failing seed is reported with its
 * error, and the remaining seeds still run.
 *
 *   node dist/test/support/storm-main.js [--first 1] [--count 1000] [--weather honest,late,shards,all]
 *     [--masters 3-12] [--small] [--until-failure]
 *
 * `--weather` selects the file system's behaviour:
 * - `honest`: locks work.
 * - `late`: clients see in-place rewrites late, so masters publish their state in new files. Runs
 *   as many seeds as `honest`.
 * - `shards`, `all`: halfway through, the shard locks or all locks stop excluding, and the lock
 *   proof is not renewed. Runs half as many seeds.
 *
 * `--small` uses 3 masters and 62 items instead of 8 and 254. Exits with status 1 if any seed
 * fails.
 */
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/base/errors/errors.ts';
import { describeTally, FULL_STORM, lieOf, newTally, SMALL_STORM, strike } from './storm-run.ts';

const WEATHERS = ['honest', 'late', 'shards', 'all'];
const USAGE = `usage: storm-main [--first 1] [--count 1000] [--weather ${WEATHERS.join(',')}] [--masters 3-12] [--small] [--until-failure]`;

const wordsGiven = () => {
  try {
    return parseArgs({
      options: {
        first: { type: 'string', default: '1' },
        count: { type: 'string', default: '1000' },
        weather: { type: 'string', default: WEATHERS.join(',') },
        masters: { type: 'string' },
        small: { type: 'boolean', default: false },
        'until-failure': { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    }).values;
  } catch (error) {
    console.error(`${messageOf(error).split('\n')[0]}; ${USAGE}`);
    return process.exit(2);
  }
};

const values = wordsGiven();
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
const first = Number(values.first);
const count = Number(values.count);
const weathers = values.weather.split(',');
const size = values.small ? SMALL_STORM : FULL_STORM;
const [fewest = 0, most = fewest] = (values.masters ?? `${size.masters}`).split('-').map(Number);
const isKnown = fewest >= 1 && most >= fewest && weathers.every((each) => WEATHERS.includes(each));
if (!Number.isSafeInteger(first) || !Number.isSafeInteger(count) || count < 1 || !isKnown) {
  console.error(USAGE);
  process.exit(2);
}

let failed = 0;
for (const weather of weathers) {
  const tally = newTally();
  const isHonest = weather === 'honest' || weather === 'late';
  const seeds = isHonest ? count : Math.ceil(count / 2);
  const beganMs = process.cpuUsage();
  let failures = 0;
  for (let seed = first; seed < first + seeds; seed += 1) {
    if (failures > 0 && values['until-failure']) break;
    if (seed % 25 === 0) console.error(`${weather}: at seed ${seed}`);
    try {
      const lie = isHonest ? null : lieOf(seed, weather === 'all');
      const masters = fewest + (seed % (most - fewest + 1));
      const medium = weather === 'late' ? 'rewrites-late' : 'drawn';
      await strike(seed, tally, lie, medium, { ...size, masters });
    } catch (error) {
      failures += 1;
      console.log(`${weather} seed ${seed}: ${messageOf(error)}`);
    }
  }
  const { user, system } = process.cpuUsage(beganMs);
  const perSeedS = (user + system) / 1e6 / seeds;
  console.log(
    `${weather}: ${seeds} seeds from ${first}, ${failures} failed, ${perSeedS.toFixed(2)} s of processor each; ${describeTally(tally)}`,
  );
  failed += failures;
}
process.exitCode = failed === 0 ? 0 : 1;
