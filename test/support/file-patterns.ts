/**
 * Preloaded into each test file (test/run.mjs). Node's runner takes one list of name patterns for all
 * files, and reads it only from the command line. So a file that has patterns of its own starts itself
 * again with them, and the second process reports to the runner.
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
