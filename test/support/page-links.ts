/**
 * Converts a path mentioned in a doc comment or docstring into a Markdown link relative to
 * docs/reference.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { projectRoot } from '../tidy/files.ts';

const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

const titleOf = (path: string): string => {
  const [file = '', anchor] = path.split('#');
  if (!file.endsWith('.md')) return posix.basename(file);
  const text = readFileSync(join(projectRoot, file), 'utf8');
  const headings: readonly string[] = text.match(/(?<=^#+ ).+/gm) ?? [];
  const heading = headings.find((each) => anchor === undefined || anchorOf(each) === anchor);
  assert.ok(heading !== undefined, `${path} names no heading`);
  return anchor === undefined ? heading : `${headings[0]}: ${heading}`;
};

export const pageLink = (path: string): string =>
  `[${titleOf(path)}](${posix.relative('docs/reference', path)})`;
