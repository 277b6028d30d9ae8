/**
 * Assembles a directory that runs without an installed Node. It contains the package, its
 * dependencies and the Node binary that runs this code.
 */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { requirementsOf, type Requirements } from './binaries.ts';
import { standaloneLauncher } from '../../../src/host/process/shell-launcher.ts';

export const PROJECT = resolve(import.meta.dirname, '../../../..');
export const MANIFEST = JSON.parse(readFileSync(join(PROJECT, 'package.json'), 'utf8')) as Record<
  'version' | 'description' | 'license',
  string
>;
const ADDON = 'node_modules/fs-ext/build/Release/fs_ext.node';

/** Paths within that directory. Node is not in `bin`, where it would shadow the user's own. */
const NODE = 'libexec/node';
const PACKAGE = 'lib/flockstep';

/** The compiler's run-time libraries, which every distribution provides. */
const SYSTEM_LIBRARY = /^lib(stdc\+\+|gcc_s|atomic)\.so/;

const npm = (...args: string[]): string =>
  execFileSync('npm', args, { cwd: PROJECT, encoding: 'utf8', stdio: 'pipe' });

const copy = (from: string, to: string): void =>
  cpSync(from, to, { recursive: true, dereference: true });

export const checkedRequirements = (): Requirements => {
  try {
    process.dlopen({ exports: {} }, join(PROJECT, ADDON));
  } catch (cause) {
    throw new Error('fs-ext is not compiled for this Node; run `npm rebuild fs-ext`', { cause });
  }
  return requirementsOf([process.execPath, join(PROJECT, ADDON)]);
};

/** The official builds keep the licence beside `bin`, and their system packages in `share/doc`. */
const nodeLicence = (): string | undefined =>
  ['LICENSE', 'share/doc/nodejs/LICENSE', 'share/doc/node/LICENSE']
    .map((place) => resolve(process.execPath, '../..', place))
    .find((path) => existsSync(path));

/**
 * Returns why this Node binary cannot be copied to other hosts, or null if it can. Builds from a
 * Linux distribution or conda cannot.
 */
export const whyNodeIsLocal = ({ libraries }: Requirements): string | null => {
  const foreign = libraries.filter((name) => !SYSTEM_LIBRARY.test(name));
  if (foreign.length > 0) return `${process.execPath} needs ${foreign.join(', ')}`;
  return nodeLicence() === undefined ? `${process.execPath} has no licence file` : null;
};

const addPackage = (folder: string): void => {
  const [packed] = JSON.parse(npm('pack', '--dry-run', '--json', '--ignore-scripts')) as [
    { files: { path: string }[] },
  ];
  for (const { path } of packed.files) copy(join(PROJECT, path), join(folder, PACKAGE, path));
  copy(join(PROJECT, 'docs/flockstep.1'), join(folder, 'share/man/man1/flockstep.1'));
  copy(
    join(PROJECT, 'docs/examples/python/flockstep.py'),
    join(folder, 'share/python/flockstep.py'),
  );
  copy(join(PROJECT, 'LICENSE'), join(folder, 'licenses/flockstep.txt'));
};

const addDependencies = (folder: string): void => {
  const [, ...dependencies] = npm('ls', '--omit=dev', '--all', '--parseable').trim().split('\n');
  for (const dependency of dependencies) {
    copy(dependency, join(folder, PACKAGE, relative(PROJECT, dependency)));
    const licence = readdirSync(dependency).find((name) => /^licen[cs]e/i.test(name));
    if (licence === undefined) throw new Error(`${dependency} has no licence file`);
    const name = dependency.replace(/.*\/node_modules\/@?/, '').replace('/', '-');
    copy(join(dependency, licence), join(folder, 'licenses', `${name}.txt`));
  }
  // Keep only the addon itself, because its other build files contain paths from this machine.
  rmSync(join(folder, PACKAGE, 'node_modules/fs-ext/build'), { recursive: true });
  copy(join(PROJECT, ADDON), join(folder, PACKAGE, ADDON));
};

const addNode = (folder: string, requirements: Requirements): void => {
  const licence = whyNodeIsLocal(requirements) === null ? nodeLicence() : undefined;
  if (licence !== undefined) {
    copy(process.execPath, join(folder, NODE));
    copy(licence, join(folder, 'licenses/node.txt'));
  }
  const node = licence === undefined ? process.execPath : NODE;
  const launcher = join(folder, 'bin/flockstep');
  mkdirSync(join(folder, 'bin'));
  writeFileSync(launcher, standaloneLauncher(node, `${PACKAGE}/dist/src/cli/main.js`));
  chmodSync(launcher, 0o755);
};

export const requirementsText = ({ glibc, glibcxx, libraries }: Requirements): string =>
  `Node ${process.versions.node}; ` +
  `runs on ${glibc === null ? 'the C library of this machine' : `glibc ${glibc} or newer`}` +
  (libraries.length === 0 ? '' : `, with ${libraries.join(', ')}`) +
  (glibcxx === null ? '' : ` (GLIBCXX_${glibcxx})`);

export const addRuntime = (folder: string, requirements: Requirements): void => {
  addPackage(folder);
  addDependencies(folder);
  addNode(folder, requirements);
  writeFileSync(join(folder, 'REQUIREMENTS'), `${requirementsText(requirements)}\n`);
};
