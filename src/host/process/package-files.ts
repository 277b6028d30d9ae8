/**
 * Locates the package files that are read or executed at run time. Works in both bundled and
 * unbundled builds.
 */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refuseUsage } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * The files' paths, relative to the package root. Do not change them. They must stay valid across
 * an upgrade, because queued batch scripts and running masters refer to them.
 */
export const PACKAGE_FILES = {
  manifest: 'package.json',
  main: 'dist/src/cli/main.js',
  guardThread: 'dist/src/cli/guard-thread.js',
  lockProcess: 'dist/src/fs/lock-process-child.js',
  lockKeeper: 'dist/src/fs/lock-keeper.js',
  doctorChild: 'dist/src/fs/doctor/child.js',
  workerHost: 'dist/src/workers/host.js',
  watchdog: 'dist/src/workers/afl/watchdog-child.js',
  pythonStarter: 'dist/src/workers/command/starter.py',
  reportPage: 'dist/src/report/page.html',
} as const;

/** The package's directory, relative to the bundle. bundle.mjs defines it for dist/src/commands. */
declare const RELATIVE_ROOT: string | undefined;

const findRoot = (): string | null => {
  // In a CommonJS bundle of another program, `import.meta` is empty.
  const here = (import.meta as Partial<ImportMeta>).url ?? __filename;
  // Resolving the package by its name loads Node's resolver, which slows down each start.
  if (typeof RELATIVE_ROOT === 'string') return join(dirname(fileURLToPath(here)), RELATIVE_ROOT);
  // If another program has bundled flockstep, its bundler may have rewritten these calls to return
  // `undefined` or a numeric module ID.
  const manifest: unknown = unlessFailing(() =>
    (createRequire(here) as NodeJS.Require | undefined)?.resolve('flockstep/package.json'),
  );
  return typeof manifest === 'string' ? dirname(manifest) : null;
};

/** Resolved at import time, because an upgrade may briefly remove the package while a job runs. */
const root = findRoot();

/**
 * Returns the package's directory. Throws E_USAGE if another program has bundled flockstep and runs
 * where the package is not installed. Such a program must still be able to load, so never call this
 * at import time.
 */
export const packageRoot = (): string =>
  root ??
  refuseUsage(
    'flockstep was bundled into this program, so it cannot find its own package files. Mark ' +
      'flockstep as external (esbuild: --external:flockstep), and install it where the program runs',
  );

export const packageFile = (name: keyof typeof PACKAGE_FILES): string =>
  join(packageRoot(), PACKAGE_FILES[name]);

let requireInPackage: NodeJS.Require | undefined;

/** Loads a dependency that a bundler cannot inline, from the installed package. */
export const requireDependency = (name: 'commander' | 'fs-ext'): unknown =>
  (requireInPackage ??= createRequire(packageFile('manifest')))(name);
