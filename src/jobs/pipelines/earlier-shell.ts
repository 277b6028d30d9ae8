/**
 * Decides which part of this shell's environment an earlier step is compared with.
 *
 * A script may give one variable a different value for each step, so a value that a later step uses
 * says nothing about the steps before it. Shell functions are never compared, because a script may
 * likewise define the same function differently for each step.
 */
import type { Environment } from '../../base/records/environment.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { inheritedVariables } from '../../runner/template/shell/variables.ts';
import type { JobReader } from '../reader/open.ts';
import { readUnchangedVariables } from '../reader/states/current-command.ts';

const FUNCTION_ENTRY = /^BASH_FUNC_/;

const without = (shell: Environment, names: readonly string[]): Environment =>
  Object.fromEntries(
    Object.entries(shell).filter(([name]) => !names.includes(name) && !FUNCTION_ENTRY.test(name)),
  );

/** The environment for the steps before one that is about to run `command`. */
export const shellBeforeCommand = (command: readonly string[]): Environment => {
  const shell = exactEnvironment();
  return without(shell, inheritedVariables(command, shell));
};

/** The environment for the steps before `job`, which is itself compared with `shell`. */
export const shellBeforeJob = async (job: JobReader, shell: Environment): Promise<Environment> =>
  without(shell, await readUnchangedVariables(job, shell));
