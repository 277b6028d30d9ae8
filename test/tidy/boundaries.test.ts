/** The import rules of docs/internals/architecture.md. Each folder's README says what it may import. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

/** These folders also run in the simulation, so they reach the host through ports alone. */
const PORTABLE =
  /^(words|records|mounts|command|ports|commit|members|proof|ledger|work|calls|master|sim|agent|text|report)$/;
const PORTABLE_MODULES = /^node:(async_hooks|crypto|events|os|path|vm|zlib)$/;

/** Pure code has no clock, no randomness and no waiting. */
const PURE_FILE = /^src\/(words|records|mounts|command)\/|\/rules\//;
const IMPURE =
  /\b(Date\.|new Date|Math\.random|setTimeout|setInterval|setImmediate|process\.|performance\.|await\b|async\b)/;

const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  words: ['string-width'],
  fs: ['fs-ext', 'proper-lockfile', 'chokidar'],
  inputs: ['chokidar', 'fflate', 'picomatch', 'saxen'],
  calls: ['ajv/dist/2020.js'],
  report: ['uplot'],
  pack: ['fflate'],
  options: ['commander'],
  cli: ['chokidar'],
};

const IMPORT =
  /(?:^|\n)\s*(?:import|export)\b[^'"`;]*?\bfrom\s*['"]([^'"]+)['"]|(?:^|\n)\s*import\s*['"]([^'"]+)['"]|\bimport\(\s*['"`]([^'"`]+)['"`]/g;

const importsOf = (text: string): string[] =>
  [...text.matchAll(IMPORT)].map((match) => match[1] ?? match[2] ?? match[3] ?? '');

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');
const folderOf = (path: string): string => path.split('/')[1] ?? '';
const resolved = (path: string, target: string): string => normalize(join(dirname(path), target));

const allowedIn = (folder: string): string[] => {
  const list = /May import: ([^.]+)\./.exec(read(`src/${folder}/README.md`))?.[1];
  assert.ok(list !== undefined, `src/${folder}/README.md says what the folder may import`);
  return list === 'nothing' ? [] : list.split(/[\s,*]+/);
};

const isAllowed = (path: string, target: string): boolean => {
  const folder = folderOf(path);
  if (target.startsWith('node:')) return !PORTABLE.test(folder) || PORTABLE_MODULES.test(target);
  if (!target.startsWith('.')) return (PACKAGES[folder] ?? []).includes(target);
  const other = folderOf(resolved(path, target));
  if (other === folder) return true;
  if (other === 'calls' && resolved(path, target) !== 'src/calls/index.ts') return false;
  return allowedIn(folder).includes(other);
};

/** The first circle that `next` leads into from any of `nodes`, or an empty list. */
const findCircle = (nodes: Iterable<string>, next: (node: string) => string[]): string[] => {
  const finished = new Set<string>();
  const visit = (node: string, path: string[]): string[] => {
    if (path.includes(node)) return [...path.slice(path.indexOf(node)), node];
    if (finished.has(node)) return [];
    for (const other of next(node)) {
      const circle = visit(other, [...path, node]);
      if (circle.length > 0) return circle;
    }
    finished.add(node);
    return [];
  };
  return [...nodes].map((node) => visit(node, [])).find((circle) => circle.length > 0) ?? [];
};

const sources = projectFiles().filter((path) => /^src\/.+\/.*\.ts$/.test(path));

test('every folder imports only what its README allows', () => {
  assert.ok(sources.length > 100, 'the sources are found');
  const found = sources.flatMap((path) =>
    importsOf(read(path))
      .filter((target) => !isAllowed(path, target))
      .map((target) => `${path}: ${target}`),
  );
  assert.deepEqual(found, []);
});

test('the library imports nothing from the command line', () => {
  const entry = 'src/index.ts';
  const folders = new Set(importsOf(read(entry)).map((name) => folderOf(resolved(entry, name))));
  for (const folder of folders) for (const other of allowedIn(folder)) folders.add(other);
  assert.ok(folders.has('submit') && !folders.has('cli'));
});

test('only a folder with a fixed interface has an index', () => {
  const indexes = sources.filter((path) => /^src\/[^/]+\/index\.ts$/.test(path));
  assert.deepEqual(indexes.map(folderOf).sort(), ['calls', 'sim', 'testing']);
});

test('neither folders nor files import each other in a circle, not even their types', () => {
  assert.deepEqual(findCircle(sources.map(folderOf), allowedIn), []);
  const imported = (path: string): string[] =>
    importsOf(read(path))
      .map((target) => resolved(path, target))
      .filter((target) => sources.includes(target));
  assert.deepEqual(findCircle(sources, imported), []);
});

test('the ground folders and all rules are pure', () => {
  const withoutComments = (text: string): string =>
    text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/\/\/.*$/gm, '');
  const pure = sources.filter((path) => PURE_FILE.test(path));
  assert.deepEqual(
    pure.filter((path) => IMPURE.test(withoutComments(read(path)))),
    [],
  );
  const impureImports = pure.flatMap((path) =>
    importsOf(read(path))
      .filter((target) => target.startsWith('.'))
      .map((target) => resolved(path, target))
      .filter((target) => !PURE_FILE.test(target) && folderOf(target) !== 'ports')
      .map((target) => `${path}: ${target}`),
  );
  assert.deepEqual(impureImports, []);
});

test('the checks themselves see what they must', () => {
  const text = `import a from 'node:fs';\nimport {\n  b,\n} from '../c.ts';\nexport { c } from './d.ts';\nconst e = await import('commander');\nimport './f.ts';\n`;
  assert.deepEqual(importsOf(text), ['node:fs', '../c.ts', './d.ts', 'commander', './f.ts']);
  assert.ok(isAllowed('src/ledger/a.ts', '../members/b.ts'));
  for (const target of ['../work/b.ts', '../fs/b.ts', 'node:fs', 'commander'])
    assert.ok(!isAllowed('src/ledger/a.ts', target), target);
  assert.ok(isAllowed('src/master/a.ts', '../calls/index.ts'));
  assert.ok(!isAllowed('src/master/a.ts', '../calls/mail.ts'));
  const next = (node: string): string[] => [node === 'b' ? 'c' : 'b'];
  assert.deepEqual(findCircle(['a'], next), ['b', 'c', 'b']);
});
