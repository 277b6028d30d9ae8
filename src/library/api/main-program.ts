/** Reads the arguments and the source files of the program that uses the library. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, relative } from 'node:path';
import { callForeign } from '../../base/errors/expected-failures.ts';
import type { MainProgram } from '../../coordinator/wire/channel.ts';
import { packageFile } from '../../host/process/package-files.ts';

const RELATIVE_IMPORT = /\b(?:from|import|require)[\s(]*["'](\.\.?\/[^"'\n]*)["']/g;
/** With the other entries, the modules must fit in one request to the agent. */
const MODULES_MAX = 1000;

/** Finds a file as Node does, or as a TypeScript loader does if it has no compiled form. */
const resolveModule = (importer: string, name: string): string | undefined =>
  [name, name.replace(/(?:\.([cm]?)js)?$/, '.$1ts')]
    .map((each) => callForeign(() => createRequire(importer).resolve(each)).value)
    .find((path) => path !== undefined);

export const readMainProgram = (): MainProgram => {
  const given = process.argv[1] ?? '';
  const main = isAbsolute(given) ? resolveModule(given, given) : undefined;
  const words = process.argv.slice(isAbsolute(given) ? 2 : 1);
  if (main === undefined) return { words, source: null };
  // An upgrade of flockstep or another package is no change to the program.
  const ownCode = `${dirname(dirname(packageFile('main')))}/`;
  const isInstalled = (path: string): boolean =>
    path.includes('/node_modules/') || path.startsWith(ownCode);
  const read = (path: string): string => callForeign(() => readFileSync(path, 'utf8')).value ?? '';
  const sources = new Map([[main, read(main)]]);
  for (const [importer, source] of sources)
    for (const [, name = ''] of source.matchAll(RELATIVE_IMPORT)) {
      const path = resolveModule(importer, name);
      if (path === undefined || sources.has(path) || isInstalled(path)) continue;
      if (sources.size <= MODULES_MAX) sources.set(path, read(path));
    }
  const modules = [...sources]
    .slice(1)
    .map(([path, source]) => ({ name: relative(dirname(main), path), source }));
  return { words, source: sources.get(main) ?? null, modules };
};
