/**
 * Tries a few points of each scenario of the sweep. The gate's sample is fixed. With a fresh seed,
 * as in the soak, any point can be drawn, including repetitions and lasting faults.
 */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { shimMissing } from '../fault/shim.ts';
import { sha256, temporaryDirectory } from '../support/fs.ts';
import { hasFreshSeeds, seeds } from '../support/long.ts';
import { missingCloudpickle } from '../support/python.ts';
import { describePoint, type Point } from './faults.ts';
import { SCENARIOS } from './scenarios.ts';
import { Trials, Workshop } from './trials.ts';

/** The faults that would do the most harm if they were taken for an answer. */
const ALWAYS_TRIED: Readonly<Record<string, readonly string[]>> = {
  'first-makes': ['single drop EDQUOT write ./res/p 1'],
  'edited-script': [
    'lasting fail EIO read ./tool.sh 1',
    'lasting fail ESTALE read ./tool.sh 2',
    'lasting fail ESTALE link ./job/.flockstep/epochs/#/evidence/#.#.json 1',
  ],
  executor: [
    'lasting fail EIO stat ./factor 1',
    'lasting fail ESTALE close ./factor 2',
    'lasting fail EIO open ./job/python/environment.json 1',
  ],
  'edited-input': ['lasting fail EIO read ./in/p 1'],
  report: ['single fail EIO stat ./report.html 2', 'lasting fail EIO open ./job 1'],
  gc: ['lasting fail ESTALE read ./job/results/#/#.json 1'],
  lock: ['lasting fail ESTALE list ./shelf 1'],
};

/** Ranks by a digest, so that a new call elsewhere in the command rarely changes the choice. */
const draw = (points: readonly Point[], seed: number): Point => {
  const ranked = points
    .filter(({ fault, isRepetition }) => hasFreshSeeds || (fault !== 'lasting' && !isRepetition))
    .map((point) => ({ point, rank: sha256(`${seed} ${describePoint(point)}`) }));
  return ranked.reduce((first, each) => (each.rank < first.rank ? each : first)).point;
};

const check = async (context: TestContext, name: string): Promise<void> => {
  const trials = await Trials.prepare(new Workshop(temporaryDirectory(context)), name);
  const required = (ALWAYS_TRIED[name] ?? []).map((text) => {
    const point = trials.points.find((each) => describePoint(each) === text);
    return point ?? assert.fail(`the command no longer reaches the point "${text}"`);
  });
  for (const point of [...required, ...seeds(3, 30).map((seed) => draw(trials.points, seed))]) {
    const { wasStruck, problems, stderr } = await trials.try(point);
    const repeat = `npm run sweep -- ${name} --repetitions --match '${describePoint(point)}$'`;
    assert.deepEqual(problems, [], `${JSON.stringify(problems)}\n${stderr}\n${repeat}`);
    assert.ok(wasStruck || !required.includes(point), repeat);
  }
};

describe('a failed file call', { skip: shimMissing || missingCloudpickle, concurrency: 3 }, () => {
  for (const name of Object.keys(SCENARIOS))
    it(`gives the right outcome or a clear error: ${name}${name === 'gc' ? ' @mutants' : ''}`, (context) =>
      check(context, name));
});
