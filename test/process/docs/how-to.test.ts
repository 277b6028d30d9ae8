/**
 * Checks that every TypeScript and JavaScript example in the manual compiles and, when run as a
 * process, exits by itself with status 0. A race can keep a process from exiting, so
 * FLOCKSTEP_TEST_LONG=1 repeats each example.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { lyingFileSystemMissing } from 'flockstep/testing';
import { amount } from '../../support/long.ts';
import { makeFixture } from '../cli-helpers.ts';
import { startProgram } from '../own-process.ts';
import { repository } from '../targets/support.ts';

interface Example {
  /** The page and line number where the example starts. */
  readonly title: string;
  readonly file: string;
  readonly text: string;
}

const REPETITIONS = amount('FLOCKSTEP_TEST_EXAMPLES', 1, 20);
/**
 * These examples would submit to this machine's cluster. job-interface.test.ts runs them on a fake
 * cluster instead.
 */
const SUBMITTING = /await (submit|openJob)\(/;
/** The leader election example runs until it is killed, so locks.test.ts tests it instead. */
const LEADING = /withLock\('scheduler\b/;
const BLOCK = /^```(ts|typescript|m?js|javascript)\n([\s\S]*?)^```/gm;

const examplesOf = (page: string): Example[] => {
  const whole = readFileSync(join(repository, page), 'utf8');
  return [...whole.matchAll(BLOCK)].flatMap(({ 1: language = '', 2: text = '', index }) => {
    // A block that imports nothing is a fragment of a program.
    if (!/^import /m.test(text)) return [];
    const line = whole.slice(0, index).split('\n').length;
    const file = `${page.replaceAll(/\W/g, '-')}-${line}.${language.startsWith('t') ? 'ts' : 'js'}`;
    return [{ title: `${page}:${line}`, file, text }];
  });
};

const pages = readdirSync(join(repository, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`)
  .toSorted();

/** Returns the directory of the compiled examples. */
const compile = (context: TestContext, examples: readonly Example[]): string => {
  // Compile inside the package directory, so that imports of `flockstep` resolve to this package.
  const scratch = mkdtempSync(join(repository, 'dist/how-to-'));
  context.after(() => rmSync(scratch, { recursive: true, force: true }));
  for (const { file, text } of examples)
    writeFileSync(join(scratch, file), text.replaceAll("'/shared/", "'./shared-"));
  writeFileSync(
    join(scratch, 'tsconfig.json'),
    JSON.stringify({
      extends: join(repository, 'tsconfig.json'),
      compilerOptions: { rootDir: scratch, outDir: scratch, incremental: false, paths: {} },
      include: [`${scratch}/*.ts`],
      exclude: [],
    }),
  );
  const tsc = join(repository, 'node_modules/.bin/tsc');
  const compiled = spawnSync(tsc, ['-p', scratch], { encoding: 'utf8' });
  assert.equal(compiled.status, 0, compiled.stdout);
  return scratch;
};

test('every example in the manual compiles and exits on its own', async (context) => {
  const byPage = ['README.md', ...pages].map(examplesOf);
  assert.ok(byPage.flat().length >= 12, 'the examples are found');
  const scratch = compile(context, byPage.flat());
  for (let round = 1; round <= REPETITIONS; round += 1)
    for (const examples of byPage.filter(({ length }) => length > 0)) {
      // The examples on a page share a directory, because an example may read a job that an earlier
      // one created.
      const { path } = makeFixture(context, 0);
      mkdirSync(join(path, 'corpus'));
      writeFileSync(join(path, 'corpus/one'), 'one\n');
      for (const { title, file, text } of examples) {
        if (SUBMITTING.test(text) || LEADING.test(text)) continue;
        const skip = text.includes('buildLyingFileSystem') && lyingFileSystemMissing();
        await context.test(
          `the manual's example ${title} exits successfully (repetition ${round})`,
          { skip },
          async (each) => {
            await startProgram(each, [join(scratch, file.replace(/\.ts$/, '.js'))], path).ended;
          },
        );
      }
    }
});
