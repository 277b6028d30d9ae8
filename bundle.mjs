// Makes what the package ships. It runs after tsc, and overwrites none of its files.
//
//   the programs: one file each, since to load hundreds of modules takes longer than a short job
//   dist/src/commands: what main.js loads (see COMMAND_FILES)
//   dist/library: what other programs import, in a few files, and the types of what is exported
//   dist/src/report/page.html: the page of `report` with its style and its script, still without data
import { createHash } from 'node:crypto';
import { chmod, copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import { packageFile, packageRoot } from './dist/src/host/process/package-files.js';
import { COMMAND_HEADER } from './dist/src/pack/launcher.js';

const compiled = join(packageRoot(), 'dist/src');
const commands = join(packageRoot(), 'dist/src/commands');
const library = join(packageRoot(), 'dist/library');

/** The entry point of each program that the command line or the library starts. */
const PROGRAMS = {
  guardThread: 'src/frontends/run/guard-main.ts',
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

const makePrograms = async () => {
  for (const [name, entry] of Object.entries(PROGRAMS)) {
    // The thread's file lies beside main.js.
    const format = name === 'guardThread' ? 'cjs' : 'esm';
    await build({ ...COMMON, format, entryPoints: [entry], outfile: packageFile(name) });
  }
  const starter = join(packageRoot(), 'src/host/workers/command/starter.py');
  await mkdir(dirname(packageFile('pythonStarter')), { recursive: true });
  await copyFile(starter, packageFile('pythonStarter'));
};

/**
 * The files of dist/src/commands. They import each other, and each has its own copy of any other module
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
  all: 'src/frontends/cli/bundles/all.ts',
};

/** A plugin for a bundle in `folder`, which imports those files of dist/src/commands instead of copying them. */
const importing = (names, folder) => ({
  name: 'command-files',
  setup: (run) =>
    run.onResolve({ filter: /^\./ }, ({ path, resolveDir, kind }) => {
      const source = relative(packageRoot(), join(resolveDir, path));
      const name = names.find((each) => COMMAND_FILES[each] === source);
      if (name === undefined || kind === 'entry-point') return null;
      return { path: `./${relative(folder, join(commands, `${name}.js`))}`, external: true };
    }),
});

const makeCommands = async () => {
  await rm(commands, { recursive: true, force: true });
  const plugins = [importing(Object.keys(COMMAND_FILES), commands)];
  await build({ ...COMMON, entryPoints: COMMAND_FILES, outdir: commands, plugins });
};

/** main.js is CommonJS, which Node loads without starting the thread pool. */
const makeMain = async () => {
  const folder = dirname(packageFile('main'));
  await build({
    ...COMMON,
    entryPoints: ['src/frontends/cli/cli-main.ts'],
    outfile: packageFile('main'),
    format: 'cjs',
    plugins: [importing(['start'], folder)],
    banner: { js: COMMAND_HEADER },
  });
  await writeFile(join(folder, 'package.json'), '{ "type": "commonjs" }\n');
  await chmod(packageFile('main'), 0o755);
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
    entryPoints: { index: 'src/index.ts', group: 'src/group.ts', testing: 'src/testing/index.ts' },
    outdir: library,
    splitting: true,
  });
  const types = await typesOf('testing/index.d.ts', await typesOf('index.d.ts'));
  for (const [name, text] of types) {
    const target = join(library, 'types', name);
    await mkdir(dirname(target), { recursive: true });
    await writeFile(target, text);
  }
};

const page = fileURLToPath(new URL('src/display/html/page/', import.meta.url));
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

await Promise.all([makePrograms(), makeCommands(), makeMain(), makeLibrary(), makePage()]);
