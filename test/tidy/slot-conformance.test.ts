/**
 * Checks that every row of the RPC slot conformance table has tests
 * (test/calls/slot-conformance.md).
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it, test } from 'node:test';
import {
  findShown,
  foreignNames,
  lackingLevels,
  LEVELS,
  readStatements,
  type ShownTest,
} from '../support/slot-conformance.ts';
import { SENTENCES } from '../support/slot-sentences.ts';
import { titlesIn } from '../support/test-titles.ts';
import { projectRoot } from './files.ts';
import { temporaryDirectory } from '../support/fs.ts';

describe('the RPC slot conformance table', () => {
  const statements = readStatements();
  let shown: ShownTest[];
  before(() => {
    shown = findShown();
  });

  it('the slot conformance table has 107 distinct rows', () => {
    assert.equal(statements.length, 107);
    assert.equal(new Set(statements.map(({ name }) => name)).size, 107);
  });

  it('every row cited by a test exists in the slot conformance table', () => {
    assert.ok(shown.length > 0, 'tests are found');
    assert.deepEqual(foreignNames(statements, shown), []);
  });

  it('every row of slot-conformance.md is tested on the pure rules, over a directory and with real processes', () => {
    const lacking = statements.filter(({ name }) => lackingLevels(shown, name).length > 0);
    assert.deepEqual(
      lacking.map(({ name }) => name),
      [],
    );
  });

  it('every protocol rule about calls maps to existing conformance rows or test files', () => {
    const text = readFileSync(join(projectRoot, 'docs', 'internals', 'protocol.md'), 'utf8');
    const section = text.split('\n## ').find((part) => part.startsWith('Calls\n')) ?? '';
    const sentences = [...section.matchAll(/^- \*\*(P-2[0-9]{2})\*\*/gm)].map(([, id]) => id ?? '');
    assert.deepEqual(Object.keys(SENTENCES), sentences.toSorted());
    const names = new Set(statements.map(({ name }) => name));
    const absent = Object.values(SENTENCES)
      .flat()
      .filter((name) =>
        name.includes('/') ? !existsSync(join(projectRoot, name)) : !names.has(name),
      );
    assert.deepEqual(absent, []);
  });

  it('every skipped slot conformance test gives a reason', () => {
    const silent = shown.filter(({ skip }) => skip === 'skipped' || skip === '');
    assert.deepEqual(silent, []);
  });
});

test('titlesIn collects test titles without running the tests', (context) => {
  const folder = temporaryDirectory(context);
  const path = join(folder, 'some.test.mjs');
  writeFileSync(
    path,
    `import { describe, it, test } from 'node:test';
     for (const level of ['pure', 'folder'])
       test('SEQ-NEXT (' + level + ')', () => { throw new Error('was run'); });
     describe('a group', () => it('SEQ-NEXT (processes)', { skip: 'why not' }, () => {}));`,
  );
  assert.deepEqual(
    titlesIn([path]).map(({ title, skip }) => [title, skip]),
    [
      ['SEQ-NEXT (pure)', null],
      ['SEQ-NEXT (folder)', null],
      ['SEQ-NEXT (processes)', 'why not'],
    ],
  );
  const found = titlesIn([path]).map(({ skip }, index) => ({
    name: 'SEQ-NEXT',
    level: LEVELS[index] ?? '',
    part: '',
    skip,
  }));
  assert.deepEqual(lackingLevels(found, 'SEQ-NEXT'), []);
  assert.deepEqual(lackingLevels(found.slice(1), 'SEQ-NEXT'), ['pure']);
  assert.deepEqual(foreignNames([], found), ['SEQ-NEXT']);
});
