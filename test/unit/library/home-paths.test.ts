/** Tests path options that contain a `~` that the shell has not expanded. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { test } from 'node:test';
import { FLAGS, type FlagSpec } from '../../../src/library/options/flags.ts';
import { readSpec } from '../../../src/library/options/parse.ts';
import { failsWith, temporaryDirectory } from '../../support/fs.ts';

const read = (flags: object, variables = {}): ReturnType<typeof readSpec> =>
  readSpec('run', { flags, operands: ['true'] }, { HOME: '/people/me', ...variables });

test('a leading ~ in a path option is expanded, including in options passed to other masters', () => {
  const { values, flags } = read(
    {
      workdir: '~/runs/{}',
      export: '~',
      with: ['ref=~/g.fa', '~/h'],
      joblog: 'a/~/b',
      name: '~/{}',
    },
    { FLOCKSTEP_OUTPUT: '~/out' },
  );
  assert.deepEqual(
    [values.workdir, values.export, values.with, values.output, values.joblog, values.name],
    [
      '/people/me/runs/{}',
      '/people/me',
      ['ref=/people/me/g.fa', '/people/me/h'],
      '/people/me/out',
      'a/~/b',
      '~/{}',
    ],
  );
  assert.deepEqual([flags.workdir, flags.output], [['/people/me/runs/{}'], ['/people/me/out']]);
  assert.equal(read({ table: '~$sheet.xlsx' }).values.table, '~$sheet.xlsx');
  assert.throws(() => read({ export: '~bob/x' }), failsWith('E_USAGE', /does not expand ~bob/));
});

test('every option documented as a path is parsed as a path', () => {
  for (const [name, { value }] of Object.entries<FlagSpec>(FLAGS))
    if (/DIR|FILE|PATH|JOB|BINARY/.test(value?.placeholder ?? ''))
      assert.ok(value?.beforePath, name);
});

test('~ is not expanded if a directory named ~ exists', (t) => {
  const before = process.cwd();
  process.chdir(temporaryDirectory(t));
  try {
    mkdirSync('~');
    assert.equal(read({ workdir: '~/runs/{}' }).values.workdir, '~/runs/{}');
  } finally {
    process.chdir(before);
  }
});
