/**
 * Lets tests run flockstep as an unprivileged user. That user may be unable to read the repository
 * or the Node binary, so this provides a world-readable copy of the build.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../support/remove-tree.ts';
import { repository } from '../targets/support.ts';

export const NOBODY = { uid: 65_534, gid: 65_534 };

export const isRoot = process.getuid?.() === 0;

const dependencies = (): string[] => {
  const { packages } = JSON.parse(readFileSync(join(repository, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { dev?: boolean }>;
  };
  return Object.keys(packages).filter((path) => path !== '' && packages[path]?.dev !== true);
};

const COPY = `tar --create --dereference --exclude='*.map' --exclude='*.ts' "$@" | tar --extract --directory "$0"`;

const install = (): string => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-copy-'));
  process.once('exit', () => removeTree(root));
  const parts = ['package.json', 'dist/src', 'docs/examples', ...dependencies()];
  execFileSync('bash', ['-o', 'pipefail', '-c', COPY, root, ...parts], { cwd: repository });
  const isNodeHidden = isRoot && spawnSync(process.execPath, ['-v'], NOBODY).status !== 0;
  const node = isNodeHidden ? join(root, 'node') : process.execPath;
  if (isNodeHidden) copyFileSync(process.execPath, node);
  mkdirSync(join(root, 'bin'));
  const launcher = `#!/bin/sh\nexec "${node}" "${root}/dist/src/cli/main.js" "$@"\n`;
  writeFileSync(join(root, 'bin/flockstep'), launcher, { mode: 0o755 });
  execFileSync('chmod', ['-R', 'a+rX', root]);
  return root;
};

let installed: string | undefined;

/**
 * Returns a directory that contains `bin/flockstep` and `docs/examples`. All tests in a file share
 * it.
 */
export const readableCopy = (): string => (installed ??= install());
