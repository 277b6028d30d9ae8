/**
 * Checks the Markdown links in the repository. installed.test.ts and standalone.test.ts check the
 * links in the shipped packages.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../support/fs.ts';
import { deadLinksOfPackage, deadOf, linksIn } from '../support/links.ts';
import { projectFiles, projectRoot } from './files.ts';

const files = projectFiles();
const links = linksIn(projectRoot, files);

test('every relative link and image points to an existing file or heading', () => {
  assert.deepEqual(deadOf(links), []);
});

test('the index lists every page of the manual', () => {
  const listed = new Set(
    links.filter(({ page }) => page === 'docs/README.md').map(({ path }) => path),
  );
  const pages = files.filter((path) => /^docs\/(?!examples\/|README).*\.md$/.test(path));
  assert.ok(pages.length > 20, 'the pages are found');
  assert.deepEqual(
    pages.filter((path) => !listed.has(path)),
    [],
  );
});

test('the link checker detects missing files, images and headings, and ignores code spans', (context) => {
  const root = temporaryDirectory(context);
  mkdirSync(join(root, 'docs'));
  writeFileSync(join(root, 'docs/a.md'), '# The `--x` flag?\n## Two\n## Two\n```sh\n# no\n```\n');
  const good = ['docs', 'docs/a.md#the---x-flag', 'docs/a.md#two-1', '#top', 'https://example.org'];
  const bad = ['docs/b.md', 'docs/a.md#no', 'docs/a.md#two-2', '#two', '../README.md'];
  const inline = [...good, ...bad].map((target) => `[\`text\`](${target})`);
  const others = ['![picture](a.png)', '[name]: c.md', '`f[0](x)`'];
  writeFileSync(join(root, 'README.md'), ['# Top', ...inline, ...others].join('\n'));
  assert.deepEqual(
    deadLinksOfPackage(root),
    [...bad, 'a.png', 'c.md'].map((target) => `README.md: ${target}`),
  );
});
