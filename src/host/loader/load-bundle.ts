/**
 * Loads the bundles in dist/src/commands. Node's own module loaders give no access to the V8 code
 * cache, so bundle.mjs emits each bundle as a single ASCII function expression, which is compiled
 * and called here.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileCached } from './code-cache.ts';

interface Module {
  exports: unknown;
}

type Bundle = (
  module: Module,
  require: (name: string) => unknown,
  importPackage: (name: string) => Promise<unknown>,
  bundleUrl: string,
) => void;

const modules = new Map<string, Module>();

/**
 * Passed to bundles as a replacement for `import()`, which fails inside a script loaded from the
 * code cache.
 */
const importPackage = (name: string): Promise<unknown> => import(name);

/** Runs the bundle unless it has run before, and returns its exports. */
export const loadBundle = (path: string): unknown => {
  const known = modules.get(path);
  if (known !== undefined) return known.exports;
  const module: Module = { exports: {} };
  modules.set(path, module);
  const requireOther = createRequire(path);
  const requireInBundle = (name: string): unknown =>
    name.startsWith('.') ? loadBundle(join(dirname(path), name)) : requireOther(name);
  const bundle = compileCached(path, readFileSync(path, 'latin1')).runInThisContext() as Bundle;
  bundle(module, requireInBundle, importPackage, pathToFileURL(path).href);
  return module.exports;
};
