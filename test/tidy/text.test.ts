/**
 * Checks the project's text files for long lines, broken file references and leftover to-do
 * markers.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { isGenerated, isText, projectFiles, projectRoot } from './files.ts';

const TOO_LONG = /^.{121}/;

const LEFTOVERS = /\b(FIXME|TODO|XXX)\b/;

/** This file is exempt, because it must contain the patterns that it searches for. */
const SELF = 'test/tidy/text.test.ts';

const lines = (path: string): string[] =>
  readFileSync(join(projectRoot, path), 'utf8').replace(/\n$/, '').split('\n');

const texts = projectFiles().filter((path) => isText(path) && !isGenerated(path) && path !== SELF);

const offending = (paths: readonly string[], pattern: RegExp): string[] =>
  paths.flatMap((path) =>
    lines(path).flatMap((line, index) =>
      pattern.test(line) ? [`${path}:${index + 1}: ${line.trim().slice(0, 100)}`] : [],
    ),
  );

test('no line of source is longer than 120 columns', () => {
  const sources = texts.filter((path) => /^src\/.*\.ts$/.test(path));
  assert.ok(sources.length > 20, 'the sources are found');
  assert.deepEqual(offending(sources, TOO_LONG), []);
});

test('every source file that a comment or the manual names exists', () => {
  const all = projectFiles();
  const exists = (name: string): boolean => all.some((path) => `/${path}`.endsWith(`/${name}`));
  const missing = texts
    .filter((path) => /^(src\/.*\.ts|docs\/.*\.md)$/.test(path))
    .flatMap((path) =>
      lines(path)
        .flatMap((line) => line.match(/(?<![\w./'-])[a-z][\w./-]*\.ts\b/g) ?? [])
        .filter((name) => !exists(name))
        .map((name) => `${path}: ${name}`),
    );
  assert.deepEqual(missing, []);
});

test('no file contains a marker for unfinished work', () => {
  assert.deepEqual(offending(texts, LEFTOVERS), []);
});

test('the line length and unfinished-work checks detect deliberate violations', () => {
  assert.match(`'${'x'.repeat(119)}'`, TOO_LONG);
  assert.match('// TODO: later', LEFTOVERS);
});
