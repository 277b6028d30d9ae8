// Makes what the package ships. It runs after tsc, and overwrites none of its files.
//
//   dist/src/commands: one bundle for each program, since to load hundreds of modules takes longer than a short job
//   main.js and the helper programs: small files that load their bundle through the code cache
//   dist/library: what other programs import, in a few files, and the types of what is exported
//   dist/src/report/page.html: the page of `report` with its style and its script, still without data
//
// With --helpers, the bundles of the command line and the library are not updated.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { chmod, copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import { packageFile, packageRoot } from '../../../dist/src/host/process/package-files.js';
import { COMMAND_HEADER } from '../../../dist/src/host/process/shell-launcher.js';
import { libraryFs } from './library-fs.mjs';

const compiled = join(packageRoot(), 'dist/src');
const commands = join(packageRoot(), 'dist/src/commands');
const library = join(packageRoot(), 'dist/library');

/** The entry point of each program that the command line or the library starts. */
const PROGRAMS = {
  lockProcess: 'src/host/fs/locks/lock-process-main.ts',
  doctorChild: 'src/host/doctor/child.ts',
  workerHost: 'src/host/workers/host-main.ts',
  watchdog: 'src/host/fuzzing/watchdog-main.ts',
};

const COMMON = {
  bundle: true,
  packages: 'external',
  platform: 'node',
  target: 'node20',
  format: 'esm',
  absWorkingDir: packageRoot(),
  logLevel: 'warning',
  sourcemap: true,
  sourcesContent: false,
  // Names stay, for stack traces and for the classes of the library.
  minifySyntax: true,
  minifyWhitespace: true,
  // Node prints the line at which an uncaught error was thrown.
  lineLimit: 120,
};

/** Node loads CommonJS sooner than an ES module, and without starting the thread pool. */
const makeCommonJs = async (name, options) => {
  const outfile = packageFile(name);
  await build({ ...COMMON, format: 'cjs', outfile, ...options });
  await writeFile(join(dirname(outfile), 'package.json'), '{ "type": "commonjs" }\n');
};

const makePrograms = async () => {
  await makeCommonJs('main', {
    entryPoints: ['src/frontends/cli/cli-main.ts'],
    banner: { js: COMMAND_HEADER },
    // An old Node must get as far as require-node.ts.
    target: 'node12',
    supported: { 'dynamic-import': true },
  });
  await chmod(packageFile('main'), 0o755);
  await makeCommonJs('guardThread', { entryPoints: ['src/host/fs/hangs/guard-main.ts'] });
  await makeCommonJs('lockKeeper', {
    entryPoints: ['src/host/lock/keeper-main.ts'],
  });
  for (const name of Object.keys(PROGRAMS)) {
    const bundle = relative(dirname(packageFile(name)), join(commands, `${name}.js`));
    await makeCommonJs(name, {
      entryPoints: ['src/host/loader/helper-main.ts'],
      define: { BUNDLE: JSON.stringify(bundle) },
    });
  }
  const starter = join(packageRoot(), 'src/host/workers/command/starter.py');
  await mkdir(dirname(packageFile('pythonStarter')), { recursive: true });
  await copyFile(starter, packageFile('pythonStarter'));
};

/**
 * The bundles of the command line. They import each other, and each has its own copy of any other module
 * that it uses. Shared chunks would be dozens for each command, and would keep the code that it does not use.
 */
const COMMAND_FILES = {
  start: 'src/frontends/cli/start.ts',
  // These two have state that start.js sets and a command reads.
  signals: 'src/frontends/terminal/stop-signals.ts',
  threads: 'src/host/process/thread-pool.ts',
  masters: 'src/frontends/cli/bundles/masters.ts',
  agent: 'src/frontends/cli/bundles/agent.ts',
  status: 'src/frontends/cli/bundles/status.ts',
  results: 'src/frontends/cli/bundles/results.ts',
  lock: 'src/frontends/cli/bundles/lock.ts',
  all: 'src/frontends/cli/bundles/all.ts',
};

/** Each import that passes a plugin's filter costs a round trip between esbuild and Node. */
const COMMAND_FILE_NAME = new RegExp(
  `/(${Object.values(COMMAND_FILES)
    .map((path) => basename(path))
    .join('|')})$`,
);

/** Makes a bundle import the others of COMMAND_FILES instead of copying them. */
const commandFiles = {
  name: 'command-files',
  setup: (run) =>
    run.onResolve({ filter: COMMAND_FILE_NAME }, ({ path, resolveDir, kind }) => {
      const source = relative(packageRoot(), join(resolveDir, path));
      const name = Object.keys(COMMAND_FILES).find((each) => COMMAND_FILES[each] === source);
      if (name === undefined || kind === 'entry-point') return null;
      return { path: `./${name}.js`, external: true };
    }),
};

/** Leaves `import()` of a package to the loader. A module that exports `then` resolves like a promise. */
const importedPackages = {
  name: 'imported-packages',
  setup: (run) => {
    run.onResolve({ filter: /^[^.]/ }, ({ path, kind }) =>
      kind === 'dynamic-import' ? { path, namespace: 'package' } : null,
    );
    run.onLoad({ filter: /./, namespace: 'package' }, ({ path }) => ({
      contents: `export const then = (resolve) => resolve(importPackage(${JSON.stringify(path)}));`,
    }));
  },
};

/** The library loads Commander at run time. As part of a bundle, it is in the code cache. */
const inlinedCommander = {
  name: 'inlined-commander',
  setup: (run) =>
    run.onLoad({ filter: /options\/arguments\.ts$/ }, async ({ path }) => {
      const call = "requireDependency('commander')";
      const text = await readFile(path, 'utf8');
      if (!text.includes(call)) throw new Error(`${path} does not contain ${call}`);
      return { loader: 'ts', contents: text.replace(call, "require('commander')") };
    }),
};

/** The validators that a bundle calls (schemas.mjs). They are minified already, so they bypass esbuild. */
const validatorsOf = (sources) =>
  sources
    .filter((path) => dirname(path) === join(packageRoot(), 'src/base/records/generated'))
    .map((path) => readFileSync(path.replace(/\.ts$/, '.validator')));

/** The licences of the packages that these files belong to. */
const licencesOf = async (paths) => {
  const folders = new Set(paths.flatMap((path) => path.match(/.*node_modules\/[^/]+/) ?? []));
  const texts = [...folders].map(async (path) => {
    const licence = (await readdir(path)).find((name) => /^licen[cs]e/i.test(name));
    return `${basename(path)}\n\n${await readFile(join(path, licence), 'utf8')}`;
  });
  return (await Promise.all(texts)).join('\n\n');
};

/**
 * Each bundle has the form that src/host/loader/load-bundle.ts expects, and ends with its digest.
 * Returns the paths of the sources.
 */
const makeBundles = async (entryPoints, plugins) => {
  const { outputFiles } = await build({
    ...COMMON,
    entryPoints,
    outdir: commands,
    format: 'cjs',
    packages: 'bundle',
    supported: { 'dynamic-import': false },
    define: {
      'import.meta.url': 'bundleUrl',
      RELATIVE_ROOT: JSON.stringify(relative(commands, packageRoot())),
      VALIDATORS_ARE_LINKED: 'true',
    },
    banner: { js: '(function (module, require, importPackage, bundleUrl) {"use strict";' },
    sourcemap: 'external',
    plugins: [...plugins, importedPackages, inlinedCommander],
    write: false,
  });
  await mkdir(commands, { recursive: true });
  const allSources = [];
  for (const { path, contents } of outputFiles.filter((file) => file.path.endsWith('.js'))) {
    const map = outputFiles.find((file) => file.path === `${path}.map`);
    await writeFile(map.path, map.contents);
    // The source map lists the files that survived tree shaking, which saves generating a metafile.
    const sources = JSON.parse(map.text).sources.map((url) =>
      resolve(commands, decodeURIComponent(url)),
    );
    allSources.push(...sources);
    const code = Buffer.concat([
      contents,
      ...validatorsOf(sources),
      Buffer.from(`})\n//# sourceMappingURL=${basename(path)}.map\n`),
    ]);
    await writeFile(path, [code, `// ${createHash('sha256').update(code).digest('hex')}\n`]);
  }
  return allSources;
};

const makeCommands = async () => {
  await rm(commands, { recursive: true, force: true });
  const sources = await Promise.all([
    makeBundles(COMMAND_FILES, [commandFiles]),
    makeBundles(PROGRAMS, []),
  ]);
  await writeFile(join(commands, 'licenses.txt'), await licencesOf(sources.flat()));
};

/** Relative specifiers in a file of types, with the file that each names. */
const SPECIFIER = /(?<=from '|import\(")\.[^'"]+(?=['"])/g;

/** Types that those of `entry` need, itself included. */
const typesOf = async (entry, found = new Map()) => {
  if (found.has(entry)) return found;
  const text = await readFile(join(compiled, entry), 'utf8');
  found.set(entry, text);
  for (const [name] of text.matchAll(SPECIFIER))
    await typesOf(join(dirname(entry), name.replace(/\.[jt]s$/, '.d.ts')), found);
  return found;
};

const makeLibrary = async () => {
  await rm(library, { recursive: true, force: true });
  await build({
    ...COMMON,
    entryPoints: {
      index: 'src/index.ts',
      group: 'src/group.ts',
      testing: 'src/testing/index.ts',
    },
    outdir: library,
    splitting: true,
    plugins: [libraryFs],
    inject: ['src/host/process/real-timers.ts'],
  });
  // The lock handles file errors itself, so it gets the real node:fs and shares no chunk.
  await build({
    ...COMMON,
    entryPoints: { lock: 'src/lock.ts' },
    outdir: library,
    inject: ['src/host/process/real-timers.ts'],
  });
  const types = new Map();
  for (const entry of ['index.d.ts', 'lock.d.ts', 'testing/index.d.ts'])
    await typesOf(entry, types);
  for (const [name, text] of types) {
    const target = join(library, 'types', name);
    await mkdir(dirname(target), { recursive: true });
    await writeFile(target, text);
  }
};

const page = join(packageRoot(), 'src/display/html/page');
const chartLibrary = dirname(fileURLToPath(import.meta.resolve('uplot/package.json')));

/** The page says itself what may run in it: this script and this style, and nothing from elsewhere. */
const makePage = async () => {
  const read = (folder, name) => readFile(join(folder, name), 'utf8');
  const options = { bundle: true, minify: true, write: false, format: 'iife', target: 'es2022' };
  const {
    outputFiles: [{ text }],
  } = await build({ ...options, entryPoints: [join(page, 'main.ts')], legalComments: 'none' });
  const script = text.trim();
  const styles = [await read(chartLibrary, 'dist/uPlot.min.css'), await read(page, 'page.css')];
  const { code } = await transform(styles.join('\n'), { loader: 'css', minify: true });
  const style = code.trim();
  const hash = (part) => `'sha256-${createHash('sha256').update(part).digest('base64')}'`;
  const policy = [
    ["default-src 'none'", 'img-src data:', "base-uri 'none'", "form-action 'none'"],
    [`script-src ${hash(script)}`, `style-src ${hash(style)}`],
  ].flat();
  const licence = `<!--\nCharts are drawn by uPlot.\n\n${await read(chartLibrary, 'LICENSE')}\n-->`;
  const parts = { policy: policy.join('; '), licence, style, script };
  const template = await read(page, 'page.html');
  const whole = template.replaceAll(/\s*<!-- (\w+) -->\s*/g, (place, name) => parts[name] ?? place);
  await mkdir(dirname(packageFile('reportPage')), { recursive: true });
  await writeFile(packageFile('reportPage'), whole);
};

const bundles = process.argv.includes('--helpers')
  ? [makeBundles(PROGRAMS, [])]
  : [makeCommands(), makeLibrary()];
await Promise.all([...bundles, makePrograms(), makePage()]);
