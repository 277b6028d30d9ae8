/**
 * Random programs of collectives, messages and calls, among members that die, stall, join and leave.
 * groups/scenario.ts draws them, groups/run.ts runs them in the simulation, and groups/checker.ts judges
 * what they have seen.
 *
 * groups/programs has correct programs that run to their end without any fault. None of their operations
 * may fail or wait for ever.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amount } from '../support/long.ts';
import { casesOf, describeHistory } from './groups/cases.ts';
import { check } from './groups/checker.ts';
import { drawProgram, PROGRAMS } from './groups/programs/programs.ts';
import { Stage } from './groups/programs/stage.ts';
import { runScenario } from './groups/run.ts';
import { drawScenario } from './groups/scenario.ts';

const SHORT_SEEDS = 60;
const SEEDS = amount('FLOCKSTEP_SEEDS', SHORT_SEEDS, 1_000);
const PROGRAM_SEEDS = amount('FLOCKSTEP_SEEDS', PROGRAMS.length, 1_000);
const FIRST_SEED = amount('FLOCKSTEP_FIRST_SEED', 1, 1);
const LAST_SEED = FIRST_SEED + SEEDS - 1;

const counts: Record<string, number> = Object.fromEntries(PROGRAMS.map(({ name }) => [name, 0]));
let refusedMounts = 0;

const count = (cases: Record<string, number>): void => {
  for (const [name, times] of Object.entries(cases)) counts[name] = (counts[name] ?? 0) + times;
};

for (let seed = FIRST_SEED; seed <= LAST_SEED; seed += 1) {
  const scenario = drawScenario(seed);
  const isSplit = scenario.blows.some(({ kind }) => kind === 'kill-after-first-answer');
  const what = `${scenario.style}${isSplit ? ' with a split outcome' : ''}`;
  test(`seed ${seed}: a group of the style ${what} keeps the four rules`, async () => {
    const history = await runScenario(scenario);
    const violations = check(history);
    if (violations.length > 0) assert.fail(describeHistory(history, violations));
    if (history.mountRefusedAt !== undefined) refusedMounts += 1;
    count(casesOf(scenario, history));
  });
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + PROGRAM_SEEDS; seed += 1) {
  const draw = drawProgram(seed);
  test(`seed ${seed} without faults: nothing fails or waits for ever with ${draw.program.name}`, async () => {
    const { violations, cases } = await Stage.run(draw);
    if (violations.length > 0) assert.fail([...new Set(violations)].join('\n'));
    count(cases);
    count({ [draw.program.name]: 1 });
  });
}

if (SEEDS >= SHORT_SEEDS)
  test('the seeds have reached every case', (context) => {
    context.diagnostic(JSON.stringify({ ...counts, refusedMounts }));
    assert.ok(refusedMounts <= SEEDS / 20, 'few runs end early because their mount is unfit');
    assert.ok('barrier' in counts, 'the histories have been counted');
    assert.deepEqual(
      Object.keys(counts).filter((name) => counts[name] === 0),
      [],
    );
  });

test('one seed is one run', async () => {
  const scenario = drawScenario(FIRST_SEED);
  assert.deepEqual(await runScenario(scenario), await runScenario(scenario));
  const draw = drawProgram(FIRST_SEED);
  assert.deepEqual(await Stage.run(draw), await Stage.run(draw));
});
