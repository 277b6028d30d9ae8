/**
 * Tests random programs of collectives, messages and calls, among members that die, stall, join and
 * leave. groups/scenario.ts generates them, groups/run.ts simulates them, and groups/checker.ts
 * checks the recorded histories.
 *
 * Also runs the correct programs in groups/programs, without faults. None of their operations may
 * fail or block forever.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amount, hasFreshSeeds } from '../support/long.ts';
import { casesOf, describeHistory } from './groups/cases.ts';
import { check } from './groups/checker.ts';
import { drawProgram, PROGRAMS } from './groups/programs/programs.ts';
import { range, Stage } from './groups/programs/stage.ts';
import { runScenario } from './groups/run.ts';
import { drawScenario } from './groups/scenario.ts';
import { tagIf } from '../support/tags.ts';

/**
 * Together, these seeds reach every case in groups/cases.ts, and catch every mutant (deliberate
 * bug) that lists this test file.
 */
const STORED_SEEDS = [3, 5, 10, 12, 13, 17, 18, 20, 26, 31, 32, 38, 60, 246];
/** A case is considered unreachable if this many seeds all miss it. */
const SEARCHED_SEEDS = 300;

const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
/** The number of seeds to run. 0 runs `STORED_SEEDS`, and each correct program once. */
const SEED_COUNT = amount('FLOCKSTEP_SEEDS', hasFreshSeeds ? PROGRAMS.length : 0, 1_000);
const seedsFromFirst = (length: number): number[] => range(length).map((at) => FIRST_SEED + at);
const SEEDS = SEED_COUNT === 0 ? STORED_SEEDS : seedsFromFirst(SEED_COUNT);

const counts: Record<string, number> = Object.fromEntries(PROGRAMS.map(({ name }) => [name, 0]));
const triedSeeds = new Set<number>();
let refusedMounts = 0;

const count = (cases: Record<string, number>): void => {
  for (const [name, times] of Object.entries(cases)) counts[name] = (counts[name] ?? 0) + times;
};

const missingCases = (): string[] => Object.keys(counts).filter((name) => counts[name] === 0);

const checkScenario = async (seed: number): Promise<void> => {
  const scenario = drawScenario(seed);
  const history = await runScenario(scenario);
  const violations = check(history);
  if (violations.length > 0) assert.fail(`seed ${seed}: ${describeHistory(history, violations)}`);
  triedSeeds.add(seed);
  if (history.mountRefusedAt !== undefined) refusedMounts += 1;
  count(casesOf(scenario, history));
};

for (const seed of SEEDS) {
  const scenario = drawScenario(seed);
  const isSplit = scenario.blows.some(({ kind }) => kind === 'kill-after-first-answer');
  const what = `${scenario.style}${isSplit ? ' with a split outcome' : ''}`;
  test(`seed ${seed}: a group running a random program (${what}) keeps the guarantees for collectives, messages and calls while members die, stall, join and leave @mutants`, () =>
    checkScenario(seed));
}

for (const seed of seedsFromFirst(SEED_COUNT || PROGRAMS.length)) {
  const draw = drawProgram(seed);
  test(`seed ${seed}: ${draw.program.name} neither fails nor hangs when no faults are injected${tagIf(seed === 8, '@mutants')}`, async () => {
    const { violations, cases } = await Stage.run(draw);
    if (violations.length > 0) assert.fail([...new Set(violations)].join('\n'));
    count(cases);
    count({ [draw.program.name]: 1 });
  });
}

if (!hasFreshSeeds && (SEED_COUNT === 0 || SEED_COUNT >= PROGRAMS.length))
  test('the randomly generated group programs and faults together exercise every expected scenario', async (context) => {
    assert.ok('barrier' in counts, 'the histories have been counted');
    const hasFewRefusals = (): boolean => refusedMounts <= triedSeeds.size / 20;
    // Any timing change in flockstep changes the history that a seed produces, so search for new
    // seeds if a rare case is missed.
    for (const seed of seedsFromFirst(SEARCHED_SEEDS).filter((each) => !triedSeeds.has(each))) {
      const missing = missingCases();
      if (missing.length === 0 && hasFewRefusals()) break;
      await checkScenario(seed);
      const reached = missing.filter((name) => counts[name] !== 0);
      if (reached.length > 0)
        context.diagnostic(`add ${seed} to STORED_SEEDS: it reaches ${reached.join(', ')}`);
    }
    context.diagnostic(JSON.stringify({ ...counts, refusedMounts }));
    assert.ok(hasFewRefusals(), 'few runs end early because their mount is unfit');
    assert.deepEqual(missingCases(), []);
  });

test('simulating a random group program twice with the same seed produces the same events', async () => {
  const scenario = drawScenario(FIRST_SEED);
  assert.deepEqual(await runScenario(scenario), await runScenario(scenario));
  const draw = drawProgram(FIRST_SEED);
  assert.deepEqual(await Stage.run(draw), await Stage.run(draw));
});
