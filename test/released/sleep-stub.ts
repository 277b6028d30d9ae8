/** Replaces `sleep`, which every archived command calls once, without outdating stored results. */
import { execFileSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Creates a `sleep` in the directory `bin` that runs `script`, and returns the variable that it
 * needs. A script in PATH would outdate the results, but a compiled program is an installed tool.
 * The stub is therefore Bash itself, which reads BASH_ENV before it looks at its arguments.
 */
export const stubSleep = (bin: string, script: string): { BASH_ENV: string } => {
  const bash = execFileSync('sh', ['-c', 'command -v bash'], { encoding: 'utf8' }).trim();
  symlinkSync(bash, join(bin, 'sleep'));
  const path = join(bin, 'sleep.bash');
  writeFileSync(path, `[ "\${BASH##*/}" = sleep ] || return 0\n${script}\nexit 0\n`);
  return { BASH_ENV: path };
};
