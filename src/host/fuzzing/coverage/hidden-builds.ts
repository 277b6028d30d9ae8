/**
 * Warns if `--coverage` or `--sanitizer-build` names a script that starts the real target. A job
 * detects changes only in the program that the option names, so it would not notice when the target
 * is rebuilt.
 */
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { printable } from '../../../base/strings/words.ts';
import { INTERPRETER } from '../../../runner/template/shell/script-commands.ts';
import { basename } from 'node:path';
import { targetFileOf } from './coverage-build.ts';
import { readMagicBytes } from '../../workers/command/program-kinds.ts';

/** Returns one warning for each option that names a script or an interpreter. */
export const checkForScriptBuilds = async (build?: CoverageBuild | null): Promise<string[]> => {
  const options = { '--coverage': build?.argv, '--sanitizer-build': build?.sanitizerArgv };
  const warnings: string[] = [];
  for (const [option, [program, ...words] = []] of Object.entries(options)) {
    if (program === undefined) continue;
    const file = targetFileOf(program, words);
    const name = basename(file);
    if (INTERPRETER.test(name) || (await readMagicBytes(file)).startsWith('#!'))
      warnings.push(
        `${option}: flockstep cannot detect a rebuild of the binary that ` +
          `${printable(name)} runs. Specify the binary directly; if it needs variables, ` +
          `write ${option} 'env NAME=VALUE ./binary {}'`,
      );
  }
  return warnings;
};
