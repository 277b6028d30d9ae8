/** Installs the package outside this checkout, and runs a job with it. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publishedResults, repository } from './targets/support.ts';
import { isLong } from '../support/long.ts';

/** What a test runner and `npm test` leave in the environment is for this checkout. */
const FOREIGN = /^(NODE_TEST_CONTEXT|INIT_CWD|npm_(package|lifecycle|command|config_.*prefix).*)$/;
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !FOREIGN.test(name)),
);
environment['NODE_EXTRA_CA_CERTS'] ??= process.env['FLOCKSTEP_TEST_CERTIFICATES'];

export const run = (cwd: string, program: string, ...words: string[]): string => {
  const said = spawnSync(program, words, { cwd, encoding: 'utf8', env: environment });
  assert.equal(said.status, 0, `${program} ${words.join(' ')}\n${said.stdout}${said.stderr}`);
  return said.stdout;
};

type Npm = (cwd: string, ...words: string[]) => string;
export const npm: Npm = (cwd, ...words) => run(cwd, 'npm', ...words);
export const QUIETLY = ['--no-audit', '--no-fund', '--prefer-offline'];

/** A project that has flockstep from `source`, and lets npm build fs-ext, as the README says. */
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

/** Each of these treats git URLs and scripts in its own way. */
export const NPM_VERSIONS = isLong ? ['11', '12'] : ['11'];

/** Installs that npm in `root`, beside a bare clone of this repository. */
export const gitSource = (root: string, version: string): { use: Npm; url: string } => {
  const tool = join(root, 'tool');
  npm(root, 'install', ...QUIETLY, '--prefix', tool, `npm@${version}`);
  const own = join(tool, 'node_modules/npm/bin/npm-cli.js');
  run(root, 'git', 'clone', '--quiet', '--bare', repository, join(root, 'origin.git'));
  return {
    use: (cwd, ...words) => run(cwd, process.execPath, own, ...words),
    url: `git+file://${join(root, 'origin.git')}`,
  };
};
