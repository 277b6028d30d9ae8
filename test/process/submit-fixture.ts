/**
 * Creates a working directory with two inputs and a fake Slurm, in which a test can run bash
 * scripts.
 */
import assert from 'node:assert/strict';
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { command } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { cleanEnvironment, type Ended } from '../support/processes.ts';
import { imitateSlurm } from './imitated-slurm.ts';

export interface SubmitFixture {
  readonly root: string;
  readonly run: (lines: string, status?: number) => SpawnSyncReturns<string>;
  /** Runs one `flockstep` command inside this process. Bash only splits the line into words. */
  readonly call: (line: string, status?: number, variables?: NodeJS.ProcessEnv) => Promise<Ended>;
  readonly lines: (file: string) => string[];
}

/**
 * Unsets all inherited variables, because `submit` stores its environment and uses it to detect the
 * batch system.
 */
const NO_VARIABLES = Object.fromEntries(
  Object.keys(cleanEnvironment).map((name) => [name, undefined]),
);

export const printed = ({ stdout, stderr }: Ended): string => stdout + stderr;

export const setUp = (context: TestContext): SubmitFixture => {
  const root = temporaryDirectory(context);
  mkdirSync(join(root, 'in'));
  for (const name of ['in/a', 'in/b', 'submitted', 'queue', 'asked', 'ran'])
    writeFileSync(join(root, name), '');
  const env = imitateSlurm(root);
  const run: SubmitFixture['run'] = (lines, status = 0) => {
    const ran = spawnSync('bash', ['-c', lines], {
      cwd: root,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
      timeout: 180_000,
    });
    assert.equal(ran.status, status, `${lines}\n${ran.stdout}${ran.stderr}`);
    return ran;
  };
  const call: SubmitFixture['call'] = async (line, status = 0, variables = {}) => {
    const [program, ...words] = run(`words=(${line}); printf '%s\\0' "\${words[@]}"`)
      .stdout.split('\0')
      .slice(0, -1);
    assert.equal(program, 'flockstep');
    const environment = { ...NO_VARIABLES, ...env, ...variables };
    const ended = await command(words, { cwd: root, environment });
    assert.equal(ended.status, status, `${line}\n${ended.stdout}${ended.stderr}`);
    return ended;
  };
  return {
    root,
    run,
    call,
    lines: (file) => readFileSync(join(root, file), 'utf8').split('\n').slice(0, -1),
  };
};
