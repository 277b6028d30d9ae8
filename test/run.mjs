// Runs the compiled tests with Node's runner.
//
//   node test/run.mjs                 the quick set (test/support/sets.ts)
//   node test/run.mjs gate            what CI runs after the quick set (test/gate.ts)
//   node test/run.mjs quick ci        every file
//   node test/run.mjs unit model      the kinds test/unit and test/model
//   node test/run.mjs launcher        test files whose name contains "launcher"
//   node test/run.mjs --update-golden …   rewrites the files' message texts in test/golden
//   node test/run.mjs --test-name-pattern=… --test-concurrency=N --test-timeout=MS …   as in Node
//
// Exit status: 1 if a test has failed; 2 when no file fits.
import { setMaxListeners } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from 'node:test';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const root = fileURLToPath(new URL('..', import.meta.url));
const compiled = join(root, 'dist', 'test');
if (!existsSync(compiled)) {
  console.error('test/run.mjs: nothing is compiled: npm run build');
  process.exit(2);
}

const { isLong } = await import('../dist/test/support/long.js');
const { default: report } = await import('../dist/test/support/reporter.js');
const { inStartingOrder, select } = await import('../dist/test/support/sets.js');

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    'update-golden': { type: 'boolean' },
    'test-name-pattern': { type: 'string', multiple: true },
    // Tests with real processes often wait, so two more files keep the processors busy.
    'test-concurrency': { type: 'string', default: `${availableParallelism() + 2}` },
    // This only ends a file that hangs.
    'test-timeout': { type: 'string', default: `${isLong ? 14_400_000 : 1_200_000}` },
  },
});
if (names.length === 0) names.push('quick');

const selection = select(names);
if (selection.size === 0) {
  console.error(`test/run.mjs: no test file fits ${names.join(' ')}`);
  process.exit(2);
}

const pathOf = (file) => join(compiled, `${file}.test.js`);
process.env.FLOCKSTEP_TEST_PATTERNS = JSON.stringify(
  Object.fromEntries(
    [...selection]
      .filter(([, tags]) => tags.length > 0)
      .map(([file, tags]) => [pathOf(file), tags]),
  ),
);
if (options['update-golden']) process.env.FLOCKSTEP_TEST_UPDATE_GOLDEN = '1';
// Extra certificates cost each start of Node a tenth of a second, and only npm needs them.
if (process.env.NODE_EXTRA_CA_CERTS !== undefined) {
  process.env.FLOCKSTEP_TEST_CERTIFICATES = process.env.NODE_EXTRA_CA_CERTS;
  delete process.env.NODE_EXTRA_CA_CERTS;
}
// All tests share one code cache, which ends with the run. Some run commands as another user.
if (process.env.FLOCKSTEP_CODE_CACHE === undefined) {
  const parent = mkdtempSync(join(tmpdir(), 'flockstep-test-code-'));
  chmodSync(parent, 0o1777);
  process.env.FLOCKSTEP_CODE_CACHE = parent;
  process.once('exit', () => rmSync(parent, { recursive: true, force: true, maxRetries: 3 }));
}
// The process of each file inherits this flag, which changes no behaviour. A simulation ends before
// inlining has paid for its compilation: model/group-histories takes a tenth less processor time.
process.execArgv.push('--no-turbo-inlining');
for (const preloaded of ['file-patterns', 'untracked-promises'])
  process.execArgv.push(`--import=${import.meta.resolve(`../dist/test/support/${preloaded}.js`)}`);
process.chdir(root);

const stop = new AbortController();
setMaxListeners(Infinity, stop.signal);
process.stdout.on('error', () => stop.abort());
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => stop.abort());

// `node --test` would sort the files by name.
run({
  files: inStartingOrder([...selection.keys()]).map(pathOf),
  concurrency: Number(options['test-concurrency']),
  timeout: Number(options['test-timeout']),
  testNamePatterns: options['test-name-pattern'],
  signal: stop.signal,
})
  .on('test:fail', () => (process.exitCode = 1))
  .compose((events) => report(events, { selection }))
  .pipe(process.stdout);
