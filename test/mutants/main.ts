/**
 * Tests the mutants (deliberate bugs) of catalogue.ts in temporary copies of the built project, one
 * copy per CPU.
 *
 *   npm run mutants                       all of them
 *   npm run mutants -- NAME…              those whose name contains a NAME
 *   npm run mutants -- --whole-files …    ignores the tags, to find a test that catches a mutant
 *   npm run mutants -- --verbose …        also prints how the catching test failed
 *
 * A mutant is caught if its tests pass without it, and fail or hang with it. The exit status is 0
 * if all are caught, 1 if one survived, and 2 if one could not be evaluated.
 */
import { chmodSync, mkdtempSync, realpathSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '../support/remove-tree.ts';
import { projectRoot } from '../tidy/files.ts';
import { MUTANTS, type Mutant } from './catalogue.ts';
import { applyMutant, bundle, compile, copyProject, needsBundle, revertMutant } from './copy.ts';
import { runTestFile } from './test-file.ts';
import type { Tag } from '../support/tags.ts';

const CONTROL_LIMIT_S = 600;

/**
 * Returns the time after which tests count as hung, given their duration without the mutant. It is
 * long enough for their own timeouts to fire first.
 */
const hangSeconds = (controlMs: number): number => 90 + 3 * Math.ceil(controlMs / 1000);

interface MutantResult {
  readonly kind: 'caught' | 'survived' | 'error';
  readonly text: string;
}

const { values: flags, positionals: words } = parseArgs({
  allowPositionals: true,
  options: { 'whole-files': { type: 'boolean' }, verbose: { type: 'boolean' } },
});
const unknown = words.find((word) => !MUTANTS.some(({ name }) => name.includes(word)));
if (unknown !== undefined) {
  console.error(`no mutant has "${unknown}" in its name`);
  process.exit(2);
}
const chosen = MUTANTS.filter(
  ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
);

const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop.abort());
process.stdout.on('error', () => stop.abort());

const scratch = mkdtempSync(join(realpathSync(tmpdir()), 'mutants-'));
const original = join(scratch, 'original');

/** Resolves to the milliseconds that the tests take without a mutant, and rejects if they fail. */
const runControl = async (file: string, tag: Tag | undefined): Promise<number> => {
  const startedMs = performance.now();
  const options = { tag, signal: stop.signal, limitSeconds: CONTROL_LIMIT_S };
  const failure = await runTestFile(original, file, options);
  if (failure !== null)
    throw new Error(`${file} fails without the mutant: ${failure.cause}\n${failure.details}`);
  return performance.now() - startedMs;
};

/** Mutants that list the same tests share one control run. */
const controls = new Map<string, Promise<number>>();

const judge = async (mutant: Mutant, mutated: string): Promise<MutantResult> => {
  const tag = flags['whole-files'] ? undefined : mutant.tag;
  const options = { tag, signal: stop.signal };
  try {
    applyMutant(mutated, mutant);
    for (const file of mutant.tests) {
      const key = `${file} ${String(tag)}`;
      const control = controls.get(key) ?? runControl(file, tag);
      controls.set(key, control);
      const limitSeconds = hangSeconds(await control);
      const failure = await runTestFile(mutated, file, { ...options, limitSeconds });
      if (failure === null) continue;
      const details = flags.verbose ? `\n${failure.details}` : '';
      return { kind: 'caught', text: `caught by ${failure.cause} (${file})${details}` };
    }
    return { kind: 'survived', text: `survived ${mutant.tests.join(', ')}` };
  } catch (error) {
    return { kind: 'error', text: `not judged: ${(error as Error).message}` };
  } finally {
    revertMutant(original, mutated, mutant);
  }
};

const counts = { caught: 0, survived: 0, error: 0 };
const waiting = chosen.values();

const judgeInCopy = async (name: string): Promise<void> => {
  const mutated = join(scratch, name);
  copyProject(original, mutated);
  for (const mutant of waiting) {
    const { kind, text } = await judge(mutant, mutated);
    if (stop.signal.aborted) return;
    counts[kind] += 1;
    console.log(`${mutant.name}: ${text}`);
  }
};

try {
  chmodSync(scratch, 0o755);
  copyProject(projectRoot, original);
  // All copies are built in the same way, so that only the mutant can make a difference.
  for (const { file } of chosen) compile(original, file);
  if (chosen.some(needsBundle)) bundle(original);
  const length = Math.min(availableParallelism(), chosen.length);
  const copies = Array.from({ length }, (_, index) => judgeInCopy(`mutated-${index}`));
  // Wait for all copies even if one fails, so that none is removed while tests are running in it.
  await Promise.allSettled(copies);
  await Promise.all(copies);
} catch (error) {
  console.error(`the copies of the project cannot be prepared: ${(error as Error).message}`);
} finally {
  removeTree(scratch);
}

const unjudged = chosen.length - counts.caught - counts.survived;
console.log(`${counts.caught} caught, ${counts.survived} survived, ${unjudged} not judged`);
if (unjudged > 0) process.exitCode = 2;
else if (counts.survived > 0) process.exitCode = 1;
