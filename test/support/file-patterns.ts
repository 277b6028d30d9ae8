/**
 * Preloaded into each test file by test/run.mjs, to support per-file test name patterns. Node's
 * runner accepts only one list of patterns for all files, and only on the command line. A file with
 * its own patterns therefore reruns itself with them in a child process, which reports to the
 * runner.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

const [, file = ''] = process.argv;
const byFile = JSON.parse(process.env['FLOCKSTEP_TEST_PATTERNS'] ?? '{}') as Record<
  string,
  string[]
>;
const options = (byFile[file] ?? []).map((pattern) => `--test-name-pattern=${pattern}`);

delete process.env['FLOCKSTEP_TEST_PATTERNS'];
process.execArgv = process.execArgv.filter((option) => option !== `--import=${import.meta.url}`);

if (options.length > 0) {
  const child = spawn(process.execPath, [...process.execArgv, ...options, file], {
    stdio: 'inherit',
  });
  process.on('SIGTERM', () => child.kill());
  await once(child, 'exit');
  process.exit(child.exitCode ?? 1);
}
