import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { MUTANTS, type Mutant } from '../mutants/catalogue.ts';
import { projectRoot } from './files.ts';

const namesOf = (mutants: readonly Mutant[]): string[] => mutants.map(({ name }) => name);

test('the code that each mutation test replaces occurs exactly once in its source file', () => {
  const occurrences = ({ file, text }: Mutant): number =>
    readFileSync(join(projectRoot, 'src', file), 'utf8').split(text).length - 1;
  assert.deepEqual(namesOf(MUTANTS.filter((mutant) => occurrences(mutant) !== 1)), []);
});

test('every test file listed in the mutation testing catalogue exists', () => {
  const isMissing = (name: string): boolean =>
    !existsSync(join(projectRoot, `test/${name}.test.ts`));
  assert.deepEqual(namesOf(MUTANTS.filter(({ tests }) => tests.some(isMissing))), []);
});

test('no name in the mutation testing catalogue is a substring of another', () => {
  const names = namesOf(MUTANTS);
  const ambiguous = names.filter((name) => names.filter((each) => each.includes(name)).length > 1);
  assert.deepEqual(ambiguous, []);
});
