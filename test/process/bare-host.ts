/**
 * Simulates a host without a toolchain. In a mount namespace, an empty file hides every Node binary
 * and compiler, and an empty directory hides this checkout. Commands run as `nobody`, with an empty
 * environment and no network.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { requirementsOf } from '../tools/pack/binaries.ts';
import { repository } from './targets/support.ts';

const TOOL = /^(node|nodejs|npm|make|cc|c\+\+|clang.*|(.*-)?(gcc|g\+\+)(-[0-9]+)?)$/;
const SEARCH_PATH = ['/usr/local/bin', '/usr/bin', '/bin'];

const tools = (hasPython: boolean): string[] => {
  const paths = SEARCH_PATH.filter((folder) => existsSync(folder)).flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => TOOL.test(name) || (!hasPython && name.startsWith('python')))
      .map((name) => join(folder, name)),
  );
  const files = [process.execPath, ...paths].filter((path) => existsSync(path));
  return [...new Set(files.map((path) => realpathSync(path)))].filter((path) =>
    statSync(path).isFile(),
  );
};

const HIDE = `
  while [ "$1" != -- ]; do mount --bind /dev/null "$1" || exit 99; shift; done
  mount -t tmpfs none "$2" || exit 99
  shift 2
  exec setpriv --reuid=65534 --regid=65534 --clear-groups env -i "$@"`;

export const bareHost =
  ({ hasPython }: { readonly hasPython: boolean }) =>
  (cwd: string, ...command: string[]) =>
    spawnSync(
      'unshare',
      [
        '--mount',
        '--net',
        'sh',
        '-c',
        HIDE,
        'sh',
        ...tools(hasPython),
        '--',
        repository,
        ...command,
      ],
      { cwd, encoding: 'utf8', timeout: 120_000, killSignal: 'SIGKILL' },
    );

export const whyNoBareHost = (): string | false => {
  if (spawnSync('unshare', ['--mount', '--net', 'setpriv', '--reuid=65534', 'true']).status !== 0)
    return 'needs root, and unshare and setpriv (Debian package util-linux)';
  const { libraries } = requirementsOf([process.execPath]);
  return libraries.some((name) => /^lib(node|uv)\./.test(name))
    ? 'needs a Node that includes its libraries, as the official builds do'
    : false;
};
