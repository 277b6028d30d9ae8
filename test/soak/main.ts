/**
 * Runs the randomized tests with fresh seeds until the time is up.
 *
 *   npm run soak -- MINUTES           all of them
 *   npm run soak -- MINUTES NAME…     those whose name contains a NAME
 *   npm run soak -- --bail …          stops at the first failure
 *
 * The output of a failed test, and the files of a failed history, are kept in soak-failures/. The
 * exit status is 1 if a test has failed, and 2 for a usage error.
 */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { capture } from '../support/processes.ts';
import { testFiles } from '../support/sets.ts';
import { projectRoot } from '../tidy/files.ts';

const HISTORIES = 'soak/histories';
/** A history takes minutes but mostly waits, so several run at once, each with a single seed. */
const HISTORIES_PER_CPU = 2;
/** Leaves room for the offsets that tests add to their first seed. */
const SEED_LIMIT = 2 ** 30;
/** A test file takes part if it reads its first seed, directly or through `seeds`. */
const READS_SEED = /FLOCKSTEP_FIRST_SEED'|\bFLOCKSTEP_FIRST_SEED = |\bseeds\(\w/;

const refuse = (text: string): never => {
  console.error(`soak: ${text}`);
  return process.exit(2);
};

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { bail: { type: 'boolean' } },
});
const [minutes, ...names] = positionals;
if (!(Number(minutes) > 0)) refuse('usage: npm run soak -- [--bail] MINUTES [NAME…]');

const files = testFiles()
  .filter((file) => names.length === 0 || names.some((name) => file.includes(name)))
  .filter((file) => READS_SEED.test(readFileSync(`${projectRoot}/test/${file}.test.ts`, 'utf8')));
if (files.length === 0) refuse(`no randomized test has ${names.join(' or ')} in its name`);

const startMs = performance.now();
const elapsedMinutes = (): number => (performance.now() - startMs) / 60_000;
const tally = { passed: 0, failed: 0, histories: 0 };
let isStopped = false;
// The tests in progress may finish, because a history must remove its mounts.
process.once('SIGINT', () => {
  console.error('soak: waiting for the running tests');
  isStopped = true;
});

const runOnce = async (file: string): Promise<void> => {
  const seed = randomInt(SEED_LIMIT);
  const seeds = {
    FLOCKSTEP_FIRST_SEED: `${seed}`,
    ...(file === HISTORIES && { FLOCKSTEP_SEEDS: '1' }),
  };
  const evidence = join(projectRoot, 'soak-failures', `${file.replaceAll('/', '-')}-${seed}`);
  const child = spawn(process.execPath, ['test/run.mjs', `${file}.test.ts`], {
    cwd: projectRoot,
    env: { ...process.env, ...seeds, FLOCKSTEP_TEST_EVIDENCE: evidence },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const { status, stdout, stderr } = await capture(child).ended;
  // A file that cannot run on this machine must not pass for a clean one.
  if (status === 0 && !/^ℹ pass [1-9]/m.test(stdout)) return skip(file, stdout);
  if (file === HISTORIES) tally.histories += 1;
  tally[status === 0 ? 'passed' : 'failed'] += 1;
  if (status === 0) return;
  mkdirSync(evidence, { recursive: true });
  writeFileSync(join(evidence, 'output'), stdout + stderr);
  const variables = Object.entries(seeds).map((entry) => entry.join('='));
  console.log(`${file} failed after ${elapsedMinutes().toFixed(1)} minutes; see ${evidence}`);
  console.log(`  ${variables.join(' ')} node test/run.mjs ${file}.test.ts`);
  isStopped ||= flags.bail === true;
};

const skipped = new Set<string>();
const skip = (file: string, output: string): void => {
  if (!skipped.has(file)) console.log(`${file} is skipped: ${/ # (.*)/.exec(output)?.[1] ?? ''}`);
  skipped.add(file);
};

/** Runs the files in turn, `lanes` at a time, beginning with a random one. */
const cycleThrough = async (cycle: readonly string[], lanes: number): Promise<void> => {
  let turn = randomInt(SEED_LIMIT);
  const runLane = async (): Promise<void> => {
    for (;;) {
      const runnable = cycle.filter((file) => !skipped.has(file));
      if (isStopped || runnable.length === 0 || elapsedMinutes() >= Number(minutes)) return;
      turn += 1;
      await runOnce(runnable[turn % runnable.length]!);
    }
  };
  await Promise.all(Array.from({ length: lanes }, runLane));
};

const cpus = availableParallelism();
const simulations = files.filter((file) => file !== HISTORIES);
await Promise.all([
  cycleThrough(simulations, Math.max(1, files.includes(HISTORIES) ? cpus - 1 : cpus)),
  cycleThrough(files.includes(HISTORIES) ? [HISTORIES] : [], HISTORIES_PER_CPU * cpus),
]);
console.log(
  `soak: ${tally.passed} runs passed and ${tally.failed} failed in ` +
    `${elapsedMinutes().toFixed(1)} minutes; ${tally.histories} of them were histories`,
);
if (tally.failed > 0) process.exitCode = 1;
