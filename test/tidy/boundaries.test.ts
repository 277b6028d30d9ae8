/** The import rules of docs/internals/architecture.md. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { test } from 'node:test';
import { findCycle } from './cycles.ts';
import { projectFiles, projectRoot } from './files.ts';

/** A file may import only from its own directory and from directories listed before it here. */
const GROUPS: Readonly<Record<string, string>> = {
  python: '',
  base: 'strings errors records ports async mounts',
  coordinator: 'members proof rpc wire group lifecycle',
  runner: 'template findings commit ledger changes plan explore scheduler steering master',
  host: 'process lock fs loader inputs workers doctor fuzzing',
  jobs: 'store reader export batch site pipelines gc',
  display: 'text html monitoring',
  library: 'options client agent api',
  frontends: 'terminal run submit executor cli',
  testing: 'sim faults',
};

/** Files at the top level of a group come after its subdirectories. */
const ORDER = Object.entries(GROUPS).flatMap(([group, folders]) => [
  ...(folders.match(/\w+/g) ?? []).map((folder) => `src/${group}/${folder}/`),
  `src/${group}/`,
]);

/**
 * This code also runs in the simulation, so it may access the host only through the interfaces in
 * base/ports.
 */
const PORTABLE =
  /^src\/(base|coordinator|runner|testing\/sim|library\/(client|agent)|display\/(text|html))\//;
const PORTABLE_MODULES = /^node:(async_hooks|crypto|events|os|path|util|vm|zlib)$/;

/**
 * Matches uses of the host's clock, timers and randomness, which a simulation could not reproduce
 * from its seed.
 */
const UNSEEDED = new RegExp(
  [
    /\bDate\.now\b|\bDate\b(?!\.|\(\w)|(?<![.\w])(performance|process|globalThis)\b\s*[.[]/,
    /\b(setTimeout|setInterval|setImmediate|AbortSignal\.timeout|Atomics\.wait\w*)\b/,
    /\b(Math\.random|getRandomValues|webcrypto|random(Bytes|Fill\w*|Int|UUID))\b/,
  ]
    .map(({ source }) => source)
    .join('|'),
);
const SEEDED_FILE = /^src\/(base|coordinator|runner)\//;

/** Files that must be pure, which also rules out `async` and `await`. */
const PURE_FILE = /^src\/(base\/(?!ports\/|async\/)|runner\/(template|findings)\/)|\/rules\//;
const WAITING = /\b(await|async)\b/;

const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  'src/base/strings/': ['string-width'],
  'src/coordinator/rpc/': ['ajv/dist/2020.js'],
  'src/host/fs/': ['fs-ext', 'proper-lockfile', 'chokidar'],
  'src/host/inputs/': ['@exodus/bytes/encoding-lite.js', 'chokidar', 'fflate', 'saxen'],
  'src/display/html/': ['uplot'],
  'src/library/options/': ['commander'],
  'src/frontends/cli/': ['chokidar'],
};

const RPC = 'src/coordinator/rpc/';

const IMPORT =
  /(?:^|\n)\s*(?:import|export)\b[^'"`;]*?\bfrom\s*['"]([^'"]+)['"]|(?:^|\n)\s*import\s*['"]([^'"]+)['"]|\bimport\(\s*['"`]([^'"`]+)['"`]/g;

const importsOf = (text: string): string[] =>
  [...text.matchAll(IMPORT)].map((match) => match[1] ?? match[2] ?? match[3] ?? '');

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');
const folderOf = (path: string): string => ORDER.find((each) => path.startsWith(each)) ?? '';
const resolved = (path: string, target: string): string => normalize(join(dirname(path), target));

const withoutComments = (text: string): string =>
  text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/(?<=^|\s)\/\/.*$/gm, '');

const isAllowed = (path: string, target: string): boolean => {
  const folder = folderOf(path);
  if (target.startsWith('node:')) return !PORTABLE.test(path) || PORTABLE_MODULES.test(target);
  if (!target.startsWith('.')) return (PACKAGES[folder] ?? []).includes(target);
  const file = resolved(path, target);
  const other = folderOf(file);
  if (other === folder) return true;
  if (other === RPC && file !== `${RPC}index.ts`) return false;
  return other !== '' && ORDER.indexOf(other) < ORDER.indexOf(folder);
};

const files = projectFiles().filter(
  (path) => /^src\/.+\//.test(path) && !path.includes('/generated/'),
);
const sources = files.filter((path) => path.endsWith('.ts'));

const filesImportedBy = (path: string): string[] =>
  importsOf(read(path))
    .filter((target) => target.startsWith('.'))
    .map((target) => resolved(path, target))
    .filter((target) => sources.includes(target));

const importsWhere = (paths: string[], isWrong: (path: string, target: string) => boolean) =>
  paths.flatMap((path) =>
    importsOf(read(path))
      .filter((target) => isWrong(path, target))
      .map((target) => `${path}: ${target}`),
  );

const usesOf = (paths: string[], pattern: RegExp): string[] =>
  paths.flatMap((path) => {
    const use = pattern.exec(withoutComments(read(path)));
    return use === null ? [] : [`${path}: ${use[0]}`];
  });

test('the import order lists exactly the directories in src', () => {
  const folders = new Set(files.map((path) => /^src\/\w+\/(\w+\/)?/.exec(path)?.[0] ?? path));
  folders.delete('src/python/flockstep/');
  assert.deepEqual(
    [...folders].filter((folder) => !ORDER.includes(folder)),
    [],
  );
  assert.deepEqual(
    ORDER.filter((folder) => !files.some((path) => path.startsWith(folder))),
    [],
  );
});

test('the diagram in architecture.md matches the enforced import order', () => {
  const rows = [...read('docs/internals/architecture.md').matchAll(/^│ (\w+) +│ ([\w ]+?) +│$/gm)];
  assert.deepEqual(
    rows.reverse().map(([, group, folders]) => [group, folders!.replaceAll(/ +/g, ' ')]),
    Object.entries(GROUPS).filter(([, folders]) => folders !== ''),
  );
});

test('directories import only from lower layers, and portable code imports no host modules', () => {
  assert.ok(sources.length > 100, 'the sources are found');
  assert.deepEqual(
    importsWhere(sources, (path, target) => !isAllowed(path, target)),
    [],
  );
});

test('protocol code gets time and randomness only from injected ports', () => {
  const seeded = sources.filter((path) => SEEDED_FILE.test(path) || PURE_FILE.test(path));
  assert.deepEqual(usesOf(seeded, UNSEEDED), []);
});

test('the library does not import CLI code', () => {
  const reached = new Set(filesImportedBy('src/index.ts'));
  for (const path of reached) for (const other of filesImportedBy(path)) reached.add(other);
  const folders = new Set([...reached].map(folderOf));
  assert.ok(folders.has('src/frontends/submit/') && !folders.has('src/frontends/cli/'));
});

/**
 * The only files that may import each module of the host's notes. A note may refuse a run, inform a
 * dry run or suppress a repeated message, but must not change what a run computes or accepts.
 */
const USERS_OF_NOTES: Readonly<Record<string, readonly string[]>> = {
  'host/process/registry': [
    'host/process/session-notes',
    // These only make a process wait for another, or share the host's resources with it.
    'host/process/start-marks',
    'host/workers/neighbours',
    'host/workers/start-turns',
  ],
  'host/process/session-notes': [
    'frontends/run/earlier-previews',
    'frontends/run/notices',
    'host/process/failed-runs',
  ],
  'host/process/failed-runs': [
    'frontends/cli/run-command',
    'frontends/cli/user-command',
    'jobs/pipelines/starting-runs',
  ],
  // Each of these calls it only for a dry run.
  'frontends/run/earlier-previews': [
    'frontends/run/dry-run',
    'frontends/run/run',
    'frontends/run/touch',
    'frontends/submit/check',
    'frontends/submit/order',
  ],
};

test('notes on the host are imported only to refuse a run, inform a dry run or avoid repetition', () => {
  const imports = new Map(sources.map((path) => [path, filesImportedBy(path)]));
  for (const [module, users] of Object.entries(USERS_OF_NOTES))
    assert.deepEqual(
      sources.filter((path) => imports.get(path)?.includes(`src/${module}.ts`)).toSorted(),
      users.map((user) => `src/${user}.ts`),
      module,
    );
});

test('only directories with a stable interface have an index.ts', () => {
  assert.deepEqual(sources.filter((path) => path === `${folderOf(path)}index.ts`).sort(), [
    'src/coordinator/rpc/index.ts',
    'src/testing/faults/index.ts',
    'src/testing/index.ts',
    'src/testing/sim/index.ts',
  ]);
});

test('source files have no import cycles, even through type-only imports', () => {
  assert.deepEqual(findCycle(sources, filesImportedBy), []);
});

test('rule modules and base modules, except ports and async, are pure', () => {
  const pure = sources.filter((path) => PURE_FILE.test(path));
  assert.deepEqual(usesOf(pure, WAITING), []);
  const isImpure = (path: string, target: string): boolean =>
    target.startsWith('.') &&
    !PURE_FILE.test(resolved(path, target)) &&
    folderOf(resolved(path, target)) !== 'src/base/ports/';
  assert.deepEqual(importsWhere(pure, isImpure), []);
});

test('the import and determinism checks detect deliberate violations', () => {
  const text = `import a from 'node:fs';\nimport {\n  b,\n} from '../c.ts';\nexport { c } from './d.ts';\nconst e = await import('commander');\nimport './f.ts';\n`;
  assert.deepEqual(importsOf(text), ['node:fs', '../c.ts', './d.ts', 'commander', './f.ts']);
  const ledger = 'src/runner/ledger/a.ts';
  assert.ok(isAllowed(ledger, '../../coordinator/members/b.ts'));
  for (const target of ['../scheduler/b.ts', '../../host/fs/b.ts', 'node:fs', 'commander'])
    assert.ok(!isAllowed(ledger, target), target);
  assert.ok(isAllowed('src/runner/master/a.ts', '../../coordinator/rpc/index.ts'));
  assert.ok(!isAllowed('src/runner/master/a.ts', '../../coordinator/rpc/mail.ts'));
  for (const folder of GROUPS['coordinator']!.split(' '))
    assert.ok(!isAllowed(`src/coordinator/${folder}/a.ts`, '../../runner/ledger/b.ts'), folder);
  for (const use of ['Date.now()', 'new Date()', 'Math.random()', 'setTimeout(f)', 'randomUUID()'])
    assert.match(use, UNSEEDED);
  assert.doesNotMatch('new Date(clock.wall()); Date.parse(text); random.bytes(4)', UNSEEDED);
  const next = (node: string): string[] => [node === 'b' ? 'c' : 'b'];
  assert.deepEqual(findCycle(['a'], next), ['b', 'c', 'b']);
});
