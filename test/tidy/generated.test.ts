/** Checks that generated files are up to date with their sources. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { format, resolveConfig } from 'prettier';
import { cliMarkdown, errorsMarkdown, manPage } from '../tools/docs/cli-reference.ts';
import { performanceBlocks, withBlocks, readmeBlocks, type BenchRecord } from '../../bench/page.ts';
import { fileSystemBlocks } from '../tools/docs/file-system-table.ts';
import { missingPrograms } from '../process/targets/support.ts';
import { pythonApiPage } from '../tools/docs/python-reference/page.ts';
import { projectFiles, projectRoot } from './files.ts';

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');
const formatted = async (path: string, text: string): Promise<string> => {
  const options = await resolveConfig(join(projectRoot, path));
  return format(text, { ...options, parser: 'markdown' });
};
const assertBlocks = async (
  pages: string | readonly string[],
  blocks: Record<string, string>,
): Promise<void> => {
  const paths = [pages].flat();
  const all = paths.map(read).join('');
  for (const name of Object.keys(blocks)) assert.ok(all.includes(`generated:${name}`), name);
  for (const path of paths)
    assert.equal(read(path), await formatted(path, withBlocks(read(path), blocks)));
};

test('docs/reference/cli.md agrees with the command table (npm run generate:docs)', async () => {
  assert.equal(
    read('docs/reference/cli.md'),
    await formatted('docs/reference/cli.md', cliMarkdown()),
  );
});

test(
  'docs/reference/api-python.md agrees with the docstrings (npm run generate:docs)',
  { skip: missingPrograms({ python3: 'python3' }) },
  async () => {
    const path = 'docs/reference/api-python.md';
    assert.equal(read(path), await formatted(path, pythonApiPage()));
  },
);

test('docs/reference/errors.md agrees with the error table (npm run generate:docs)', async () => {
  assert.equal(
    read('docs/reference/errors.md'),
    await formatted('docs/reference/errors.md', errorsMarkdown()),
  );
});

test('the pages on file systems agree with docs/evidence (npm run generate:docs)', () =>
  assertBlocks(
    ['docs/reference/filesystems.md', 'docs/filesystem-tests.md'],
    fileSystemBlocks(join(projectRoot, 'docs', 'evidence')),
  ));

test('docs/performance.md and the README have the figures of docs/benchmarks.json (npm run generate:docs)', async () => {
  const record = JSON.parse(read('docs/benchmarks.json')) as BenchRecord;
  await assertBlocks(
    ['docs/performance.md', 'docs/internals/benchmarks.md'],
    performanceBlocks(record),
  );
  await assertBlocks('README.md', readmeBlocks(record));
  assert.match(read('README.md'), /^\| flockstep +\| +[0-9.]+ ms \|/m);
});

test('the manual page agrees with the command table (npm run generate:docs)', () => {
  assert.equal(read('docs/flockstep.1'), manPage());
});

test('every protocol rule cited in code or tests appears exactly once in protocol.md', () => {
  const sentences = [...read('docs/internals/protocol.md').matchAll(/^- \*\*(P-[0-9]+)\*\*/gm)].map(
    (match) => match[1] ?? '',
  );
  assert.equal(new Set(sentences).size, sentences.length);
  const cited = projectFiles()
    .filter((path) => /^(test|src)\/.*\.ts$/.test(path))
    .flatMap((path) => [...read(path).matchAll(/\bP-[1-9][0-9]+(?=[:\]])/g)].map(([id]) => id));
  assert.ok(cited.length > 0, 'tests cite sentences');
  assert.deepEqual(
    cited.filter((id) => !sentences.includes(id)),
    [],
  );
});
