// Runs the compiled tests with Node's runner.
//
//   node test/run.mjs                 the quick set (test/times.json)
//   node test/run.mjs quick ci        every file
//   node test/run.mjs unit model      the kinds test/unit and test/model
//   node test/run.mjs launcher        test files whose name contains "launcher"
//   node test/run.mjs --measure …     writes the processor time of each file into test/times.json
//   node test/run.mjs --update-golden …   rewrites the files' message texts in test/golden
//   node test/run.mjs --test-name-pattern=… --test-timeout=MS …   passed through
//
// Exit status: the runner's; 2 when no file fits. As many files run one beside another as there are
// processors: a test has several masters, and more of them than that would miss their deadlines by the
// load that tests make themselves. A single test may take TEST_TIMEOUT_MS. The ci set also has three
// side lanes (test/support/sets.ts), unless --test-concurrency is given.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const isLong = process.env.FLOCKSTEP_TEST_LONG === '1';
const TEST_TIMEOUT_MS = isLong ? 14_400_000 : 600_000;
/** The spare lane gets only the processor time that the others leave. */
const SPARE_SLOWDOWN = 3;
const SPARE_OPTIONS = [
  `--import=${new URL('../dist/test/support/untracked-promises.js', import.meta.url).href}`,
];
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];

const root = fileURLToPath(new URL('..', import.meta.url));
const compiled = join(root, 'dist', 'test');
if (!existsSync(compiled)) {
  console.error('test/run.mjs: nothing is compiled: npm run build');
  process.exit(2);
}

const { SETS, laneOf, readTimes, setOf, testFiles } = await import('../dist/test/support/sets.js');
const { spawnWithLowPriority } = await import('../dist/test/support/low-priority.js');
const { signalEach } = await import('../dist/test/support/processes.js');

const words = process.argv.slice(2);
if (words.includes('--measure')) process.env.FLOCKSTEP_TEST_MEASURE = '1';
if (words.includes('--update-golden')) process.env.FLOCKSTEP_TEST_UPDATE_GOLDEN = '1';
// Extra certificates cost each start of Node a tenth of a second, and only npm needs them.
if (process.env.NODE_EXTRA_CA_CERTS !== undefined) {
  process.env.FLOCKSTEP_TEST_CERTIFICATES = process.env.NODE_EXTRA_CA_CERTS;
  delete process.env.NODE_EXTRA_CA_CERTS;
}
const ownOptions = ['--measure', '--update-golden'];
const options = words.filter((word) => word.startsWith('-') && !ownOptions.includes(word));
const names = words.filter((word) => !word.startsWith('-'));
if (names.length === 0) names.push('quick');

const times = readTimes();
const fits = (file) =>
  names.some((name) =>
    SETS.includes(name)
      ? setOf(file, times) === name
      : file.split('/')[0] === name || file.includes(name),
  );
const files = testFiles().filter(fits);
if (files.length === 0) {
  console.error(`test/run.mjs: no test file fits ${names.join(' ')}`);
  process.exit(2);
}

const given = (name) => options.some((option) => option.startsWith(`--${name}`));
const hasLanes = names.includes('ci') && !given('test-concurrency');

let isInterrupted = false;
/** The failing tests of all lanes, repeated at the end because a long log is read from there. */
const failures = [];

/** Resolves to the exit status. Only the main lane prints as it goes, so that reports do not mix. */
const runLane = async (lane, chosen) => {
  if (chosen.length === 0) return 0;
  if (isInterrupted) return 1;
  const isMain = lane === 'main';
  const concurrency = lane === 'waiting' || lane === 'alone' ? 1 : availableParallelism();
  const timeoutMs = TEST_TIMEOUT_MS * (lane === 'spare' ? SPARE_SLOWDOWN : 1);
  const runner = (lane === 'spare' ? spawnWithLowPriority : spawn)(
    process.execPath,
    [
      ...(lane === 'spare' ? SPARE_OPTIONS : []),
      '--test',
      ...(given('test-concurrency') ? [] : [`--test-concurrency=${concurrency}`]),
      ...(given('test-timeout') ? [] : [`--test-timeout=${timeoutMs}`]),
      ...(given('test-reporter')
        ? []
        : [`--test-reporter=${join(compiled, 'support', 'reporter.js')}`]),
      ...options,
      ...chosen.map((file) => join(compiled, file.replace(/\.ts$/, '.js'))),
    ],
    { cwd: root, stdio: ['inherit', hasLanes ? 'pipe' : 'inherit', 'inherit'] },
  );
  const forward = (signal) => {
    isInterrupted = true;
    if (lane === 'spare') signalEach([-runner.pid], signal);
    else runner.kill(signal);
  };
  for (const signal of SIGNALS) process.on(signal, forward);
  let report = '';
  runner.stdout?.setEncoding('utf8').on('data', (text) => {
    report += text;
    if (isMain) process.stdout.write(text);
  });
  const [code] = await once(runner, 'close');
  for (const signal of SIGNALS) process.off(signal, forward);
  if (!isMain) process.stdout.write(report);
  const start = report.lastIndexOf('✖ failing tests:');
  if (start >= 0) failures.push(report.slice(start));
  return code ?? 1;
};

const lanes = ['alone', 'main', 'waiting', 'spare'];
const laneFor = (file) => (hasLanes && setOf(file, times) === 'ci' ? laneOf(file) : 'main');
const filesOf = (lane) => files.filter((file) => laneFor(file) === lane);
const run = (lane) => runLane(lane, filesOf(lane));
const spare = run('spare');
const alone = await run('alone');
const codes = [alone, ...(await Promise.all([run('main'), run('waiting'), spare]))];
process.stdout.write(failures.join('\n'));
for (const [index, lane] of lanes.entries())
  if (hasLanes && codes[index] !== 0) console.error(`test/run.mjs: the ${lane} lane has failed`);
process.exitCode = Math.max(...codes);
