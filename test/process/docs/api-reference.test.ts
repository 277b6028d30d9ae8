/** The TypeScript reference is current and complete, and its examples compile. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { format, resolveConfig } from 'prettier';
import { PAGES } from '../../tools/docs/api-reference/contents.ts';
import { entriesOf } from '../../tools/docs/api-reference/entries.ts';
import { apiPages } from '../../tools/docs/api-reference/markdown.ts';
import { withProject } from '../../tools/docs/api-reference/project.ts';
import { projectRoot } from '../../tidy/files.ts';

const pathOf = (page: string): string => join(projectRoot, 'docs/reference', page);
const read = (page: string): string => readFileSync(pathOf(page), 'utf8');

/** The names that an example may use without declaring them. */
const PRELUDE = `
import { defineProcedure, ERRORS, isFlockstepError, join, NdArray, openHost, openJob, readResults,
  runMaster, submit, type Cluster, type Communicator, type Job, type JournalProcedure } from 'flockstep';
import { withLock } from 'flockstep/lock';
declare const cluster: Cluster, world: Communicator, job: Job;
`;

/** Matches a TypeScript example. Skips a block directly below a heading, which is a signature. */
const EXAMPLE = /(?<!^###[^\n]*\n\n)^```ts\n(.*?)^```/gms;

const examples = [...PAGES.map(({ file }) => file), 'groups.md'].flatMap((page) =>
  Array.from(read(page).matchAll(EXAMPLE), ([, code]) => `{\n${code}}\n`),
);
const program = PRELUDE + examples.join('');
const { entries, diagnostics } = withProject(projectRoot, { 'examples.ts': program }, (project) => {
  const file = join(projectRoot, 'examples.ts');
  return {
    entries: entriesOf(project, projectRoot),
    diagnostics: [
      ...project.program.getSyntacticDiagnostics(file),
      ...project.program.getSemanticDiagnostics(file),
    ],
  };
});

test('the API reference pages match the doc comments (npm run generate:docs)', async () => {
  for (const [page, text] of await apiPages(entries)) {
    const options = await resolveConfig(pathOf(page));
    assert.equal(read(page), await format(text, { ...options, parser: 'markdown' }));
  }
});

test('every API method, option and field is documented, unless it is generated from a schema', () => {
  const withoutText = entries.flatMap((entry) =>
    [entry, ...entry.members]
      .filter(({ text, location }) => text === '' && !location.includes('/records/generated/'))
      .map(({ name }) => `${entry.name}: ${name}`),
  );
  assert.deepEqual(withoutText, []);
});

test('the API reference examples compile', () => {
  assert.ok(examples.length >= entries.flatMap((entry) => entry.examples).length, 'they are found');
  assert.deepEqual(
    diagnostics.map(({ pos, end, text }) => `${program.slice(pos, end)}: ${text}`),
    [],
  );
});
