/** Installs the package outside this checkout, and runs a job with it. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishedResults, repository } from './targets/support.ts';

/**
 * Variables set by the test runner, git hooks and `npm test`. They refer to this checkout, so the
 * installation must not inherit them.
 */
const FOREIGN =
  /^(NODE_TEST_CONTEXT|INIT_CWD|GIT_(DIR|INDEX_FILE|WORK_TREE)|npm_(package|lifecycle|command|config_.*prefix).*)$/;
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !FOREIGN.test(name)),
);
environment['NODE_EXTRA_CA_CERTS'] ??= process.env['FLOCKSTEP_TEST_CERTIFICATES'];
// The native addon compiles faster without optimisation.
environment['CXXFLAGS'] ??= '-O0';
environment['npm_config_update_notifier'] = 'false';

export const run = (cwd: string, program: string, ...words: string[]): string => {
  const said = spawnSync(program, words, { cwd, encoding: 'utf8', env: environment });
  assert.equal(said.status, 0, `${program} ${words.join(' ')}\n${said.stdout}${said.stderr}`);
  return said.stdout;
};

type Npm = (cwd: string, ...words: string[]) => string;
export const npm: Npm = (cwd, ...words) => run(cwd, 'npm', ...words);
export const QUIETLY = ['--no-audit', '--no-fund', '--prefer-offline'];

/**
 * Creates a project that installs flockstep from `source` and allows npm to build fs-ext, as
 * described in docs/how-to/install.md.
 */
export const projectWith = (root: string, source: string, use: Npm = npm): string => {
  const project = join(root, 'project');
  mkdirSync(project);
  const manifest = { private: true, allowScripts: { 'fs-ext': true } };
  writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
  use(project, 'install', ...QUIETLY, source);
  return project;
};

export const runsMainJob = (root: string, command: string): void => {
  const input = join(root, 'in');
  mkdirSync(input, { recursive: true });
  for (const name of ['a', 'b']) writeFileSync(join(input, name), `input ${name}\n`);
  const output = join(root, `out-${process.hrtime.bigint()}`);
  run(root, command, 'run', '--input', input, '--output', output, '--', 'cat', '{}');
  assert.equal(publishedResults(output).length, 2);
};

const SUM_OF_RANKS = `from mpi4py import MPI
total = MPI.COMM_WORLD.allreduce(MPI.COMM_WORLD.rank)
if MPI.COMM_WORLD.rank == 0: print(total)`;

/**
 * Runs an mpi4py program. It uses two masters, because only then is the installed command needed to
 * run their agents. -S hides all other Python packages.
 */
export const runsMpiProgram = (root: string, command: string, installed: string): void => {
  const master =
    'FLOCKSTEP="$1" PYTHONPATH="$2/src/python" python3 -S -m flockstep.mpi -n 4 --masters 2 --dir "$3" -c "$4"';
  const words = [command, installed, `ranks-${process.hrtime.bigint()}`, SUM_OF_RANKS];
  assert.equal(run(root, 'sh', '-c', `${master} & ${master} && wait $!`, 'sh', ...words), '6\n');
};

const UNREACHABLE =
  /\bcode (ENOTFOUND|EAI_AGAIN|ECONNREFUSED|E(NET|HOST)UNREACH|ETIMEDOUT|ENOTCACHED)\b/;

/**
 * Returns a reason to skip the test if the npm registry is unreachable, or false. The empty cache
 * forces npm to contact the registry.
 */
export const missingRegistry = (emptyCache: string): string | false => {
  const words = ['view', 'fs-ext', 'name', '--fetch-retries=0', '--cache', emptyCache];
  const { stderr } = spawnSync('npm', words, { encoding: 'utf8', env: environment });
  return UNREACHABLE.test(stderr) && 'needs an npm registry';
};

/**
 * Returns a function that runs the given major version of npm. Installs it in `root` unless it is
 * already on PATH.
 */
export const npmOfVersion = (root: string, version: string): Npm => {
  if (npm(root, '--version').startsWith(`${version}.`)) return npm;
  const tool = join(root, 'tool');
  npm(root, 'install', ...QUIETLY, '--prefix', tool, `npm@${version}`);
  const own = join(tool, 'node_modules/npm/bin/npm-cli.js');
  return (cwd, ...words) => run(cwd, process.execPath, own, ...words);
};

/** Commits the working tree to a new repository in `root`, and returns its URL. */
export const gitUrlOfWorkingTree = (root: string): string => {
  const origin = join(root, 'origin.git');
  const settings = ['user.name=Test', 'user.email=test@example.org', 'commit.gpgSign=false'];
  const options = [
    ...settings.flatMap((setting) => ['-c', setting]),
    `--git-dir=${origin}`,
    '--work-tree=.',
  ];
  run(root, 'git', 'init', '--quiet', '--bare', origin);
  run(repository, 'git', ...options, 'add', '--all');
  run(repository, 'git', ...options, 'commit', '--quiet', '--no-verify', '--message=Working tree');
  return `git+file://${origin}`;
};
