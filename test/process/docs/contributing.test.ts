/** Checks the recipes in docs/CONTRIBUTING.md against the source. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { projectFiles, projectRoot } from '../../tidy/files.ts';

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');

const PAGE = read('docs/CONTRIBUTING.md');
const CODE_BLOCK = /^( *)```(\w*)\n(.*?)^ *```$/gms;

interface Edit {
  readonly path: string;
  readonly before: string;
  readonly after: string;
}

const editOf = (hunk: string): Edit => {
  const [path = '', ...lines] = hunk.trimEnd().split('\n');
  const linesWithout = (sign: string): string =>
    lines.flatMap((line) => (line.startsWith(sign) ? [] : `\n${line.slice(1)}`)).join('');
  return { path, before: `${linesWithout('+')}\n`, after: `${linesWithout('-')}\n` };
};

const editsIn = (page: string): Edit[] =>
  [...page.matchAll(CODE_BLOCK)].flatMap(([, indent = '', language = '', body = '']) => {
    assert.match(language, /^(diff|sh|json)$/, 'source code must be shown as a diff');
    if (language !== 'diff') return [];
    const [, ...hunks] = body.replaceAll(new RegExp(`^${indent}`, 'gm'), '').split(/^--- /m);
    return hunks.map(editOf);
  });

test('the examples in the recipes apply to the source, and compile', (context) => {
  const copy = temporaryDirectory(context);
  for (const name of ['src', 'package.json', 'tsconfig.json'])
    cpSync(join(projectRoot, name), join(copy, name), { recursive: true });
  symlinkSync(join(projectRoot, 'node_modules'), join(copy, 'node_modules'));
  const edits = editsIn(PAGE);
  assert.ok(edits.length > 0);
  for (const { path, before, after } of edits) {
    const parts = readFileSync(join(copy, path), 'utf8').split(before);
    assert.equal(parts.length, 2, `${path} must have these lines once:${before}`);
    writeFileSync(join(copy, path), parts.join(after));
  }
  const words = ['node_modules/typescript/bin/tsc', '--noEmit'];
  const compiled = spawnSync(process.execPath, words, { cwd: copy, encoding: 'utf8' });
  assert.equal(compiled.status, 0, compiled.stdout + compiled.stderr);
});

test('the files and names that the recipes mention exist', () => {
  const files = projectFiles();
  const sources = files.filter((path) => /^(src|test|schemas)\/.*\.(ts|mjs|py|json)$/.test(path));
  const names = new Set(sources.flatMap((path) => read(path).match(/\w+/g) ?? []));
  const isMissing = (code: string): boolean => {
    if (/^(?!NAME\.)[\w./-]+\.(ts|mjs|py|json|md)$/.test(code))
      return !files.some((path) => `/${path}`.endsWith(`/${code}`));
    return /^\w+(\.\w+)*$/.test(code) && code.split('.').some((name) => !names.has(name));
  };
  const mentioned = PAGE.replaceAll(CODE_BLOCK, '').matchAll(/`([^`]+)`/g);
  assert.deepEqual(Array.from(mentioned, ([, code = '']) => code).filter(isMissing), []);
});
