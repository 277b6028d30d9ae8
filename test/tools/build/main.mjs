// Builds dist. Each step is skipped if the content of its inputs is unchanged since it last succeeded.
//
//   --unchecked   omit the type check
//   --unit        bundle only the helper programs, which is enough for test/unit
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const TOOLS = 'test/tools/build';
const GENERATED = 'src/base/records/generated';
const STATE = 'dist/build-state.json';

const { unchecked, unit } = parseArgs({
  options: { unchecked: { type: 'boolean' }, unit: { type: 'boolean' } },
}).values;
process.chdir(fileURLToPath(new URL('../../..', import.meta.url)));
// tsc and esbuild are short-lived Go programs, which gain little from frequent garbage collection.
process.env.GOGC ??= '400';

const filesIn = (directory, pattern) =>
  (existsSync(directory) ? readdirSync(directory, { withFileTypes: true }) : []).flatMap(
    (entry) => {
      const path = `${directory}/${entry.name}`;
      if (entry.name.startsWith('.')) return [];
      if (entry.isDirectory()) return filesIn(path, pattern);
      return pattern.test(path) ? [path] : [];
    },
  );

const digestOf = (paths, read) => {
  const hash = createHash('sha256');
  for (const path of paths) hash.update(`\0${path}\0`).update(read(path));
  return hash.digest('hex');
};

const run = (...args) => spawnSync(process.execPath, args, { stdio: 'inherit' }).status === 0;

/** tsc leaves the output of deleted sources behind. Only its own files have a declaration. */
const removeOrphans = (directory) => {
  for (const declaration of filesIn(`dist/${directory}`, /\.d\.ts$/)) {
    const stem = declaration.slice('dist/'.length, -'.d.ts'.length);
    if (existsSync(`${stem}.ts`)) continue;
    for (const suffix of ['.js', '.js.map', '.d.ts'])
      rmSync(`dist/${stem}${suffix}`, { force: true });
  }
};

const compile = (project, directories) => {
  const args = ['-p', `${TOOLS}/tsconfig.${project}.json`, ...(unchecked ? ['--noCheck'] : [])];
  if (!run('node_modules/typescript/bin/tsc', ...args)) return false;
  directories.forEach(removeOrphans);
  return true;
};

/** Inputs of every step. npm records the installed versions in node_modules/.package-lock.json. */
const CONFIGURATION = [
  ...['package.json', 'tsconfig.json', 'node_modules/.package-lock.json'].filter(existsSync),
  ...filesIn(TOOLS, /./),
];

const STEPS = {
  schemas: {
    inputs: () => filesIn('schemas', /\.json$/),
    build: () => run(`${TOOLS}/schemas.mjs`),
  },
  src: {
    isPartial: unchecked,
    inputs: () => filesIn('src', /\.(ts|json)$/),
    build: () => compile('src', ['src']),
  },
  bundles: {
    isPartial: unit,
    inputs: () => [
      ...filesIn('src', /^(?!src\/python\/)|\.json$/),
      ...filesIn('dist/src', /\.d\.ts$/),
    ],
    build: () => run(`${TOOLS}/bundle.mjs`, ...(unit ? ['--helpers'] : [])),
  },
  // Tests compile against the declarations of src, so editing a function's body skips this step.
  test: {
    isPartial: unchecked,
    inputs: () => ['test', 'bench', 'dist/src'].flatMap((directory) => filesIn(directory, /\.ts$/)),
    build: () => compile('test', ['test', 'bench']),
  },
};

const digestOfTimes = (paths) => digestOf(paths, (path) => String(statSync(path).mtimeMs));

const digestOfOutputs = () =>
  digestOfTimes([...filesIn('dist', /\.(js|ts|html|py)$/), ...filesIn(GENERATED, /./)]);

/** If anything else changed the outputs, such as an interrupted build, no earlier work is reused. */
const finishedSteps = () => {
  const state = existsSync(STATE) ? JSON.parse(readFileSync(STATE, 'utf8')) : {};
  if (state.outputs === digestOfOutputs()) return state.steps;
  for (const path of filesIn('dist', /\.tsbuildinfo$/)) rmSync(path);
  return {};
};

const steps = finishedSteps();
for (const [name, { isPartial, inputs, build }] of Object.entries(STEPS)) {
  const paths = [...CONFIGURATION, ...inputs()];
  const times = digestOfTimes(paths);
  const digest = digestOf(paths, readFileSync);
  const key = isPartial ? `partial ${digest}` : digest;
  if (steps[name] === digest || steps[name] === key) continue;
  delete steps[name];
  if (!build()) {
    process.exitCode = 1;
    break;
  }
  // A step may have read either version of a file that was saved while it ran.
  if (digestOfTimes([...CONFIGURATION, ...inputs()]) === times) steps[name] = key;
}
mkdirSync('dist', { recursive: true });
writeFileSync(`${STATE}.tmp`, JSON.stringify({ steps, outputs: digestOfOutputs() }));
renameSync(`${STATE}.tmp`, STATE);
