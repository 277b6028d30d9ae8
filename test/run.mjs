// Runs the compiled tests with Node's runner.
//
//   node test/run.mjs                 the quick set (test/support/sets.ts)
//   node test/run.mjs quick ci        every file
//   node test/run.mjs unit model      the kinds test/unit and test/model
//   node test/run.mjs launcher        test files whose name contains "launcher"
//   node test/run.mjs --update-golden …   rewrites the files' message texts in test/golden
//   node test/run.mjs --test-name-pattern=… --test-concurrency=N …   passed through
//
// Exit status: the runner's; 2 when no file fits.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const compiled = join(root, 'dist', 'test');
if (!existsSync(compiled)) {
  console.error('test/run.mjs: nothing is compiled: npm run build');
  process.exit(2);
}

const { SETS, setOf, testFiles } = await import('../dist/test/support/sets.js');

const NODE_FLAGS = [
  // Test processes are too short to regain what inlining costs V8: a tenth of a simulation's time.
  '--no-turbo-inlining',
  `--import=${new URL('../dist/test/support/untracked-promises.js', import.meta.url).href}`,
];

const DEFAULTS = {
  // Tests with real processes often wait, so two more files keep the processors busy.
  '--test-concurrency': availableParallelism() + 2,
  // This only ends a file that hangs.
  '--test-timeout': process.env.FLOCKSTEP_TEST_LONG === '1' ? 14_400_000 : 1_200_000,
  '--test-reporter': join(compiled, 'support', 'reporter.js'),
};

const words = process.argv.slice(2);
if (words.includes('--update-golden')) process.env.FLOCKSTEP_TEST_UPDATE_GOLDEN = '1';
// Extra certificates cost each start of Node a tenth of a second, and only npm needs them.
if (process.env.NODE_EXTRA_CA_CERTS !== undefined) {
  process.env.FLOCKSTEP_TEST_CERTIFICATES = process.env.NODE_EXTRA_CA_CERTS;
  delete process.env.NODE_EXTRA_CA_CERTS;
}
const options = words.filter((word) => word.startsWith('-') && word !== '--update-golden');
for (const [name, value] of Object.entries(DEFAULTS))
  if (!options.some((option) => option.startsWith(name))) options.push(`${name}=${value}`);
const names = words.filter((word) => !word.startsWith('-'));
if (names.length === 0) names.push('quick');

const fits = (file) =>
  names.some((name) =>
    SETS.includes(name) ? setOf(file) === name : `${file}.test.ts`.includes(name),
  );
const files = testFiles().filter(fits);
if (files.length === 0) {
  console.error(`test/run.mjs: no test file fits ${names.join(' ')}`);
  process.exit(2);
}

const paths = files.map((file) => join(compiled, `${file}.test.js`));
const runner = spawn(process.execPath, [...NODE_FLAGS, '--test', ...options, ...paths], {
  cwd: root,
  stdio: 'inherit',
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => runner.kill(signal));
const [code] = await once(runner, 'close');
process.exitCode = code ?? 1;
