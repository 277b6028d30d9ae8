/**
 * Replaces `~` at the start of a path by the home directory. A shell leaves it alone in quotes and in
 * `--flag=~/path`, and a directory of that name invites `rm -r ~`.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import type { Environment } from '../../base/records/environment.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { printable } from '../../base/strings/words.ts';

/** `~`, or the `~name` of a user's home before a slash. */
const HOME = /^~$|^~[\w.-]*(?=\/)/;

/** `source` is the flag or variable. A job that already has a directory `~` keeps it. Throws E_USAGE. */
export const withHome = (path: string, source: string, environment: Environment): string => {
  const [start] = HOME.exec(path) ?? [];
  if (start === undefined || existsSync(start)) return path;
  if (start !== '~')
    refuseUsage(
      `${source} ${printable(path)}: only a shell expands ${start}, so use the full path`,
    );
  return (environment['HOME'] || homedir()) + path.slice(start.length);
};
