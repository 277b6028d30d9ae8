/** Which exported functions a command depends on, and when their results are outdated. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { functionsOf } from '../../../src/host/workers/command/shell-functions.ts';
import { jobRevisionOf, revisionRequest } from '../../../src/runner/ledger/rules/revisions.ts';

const COMMAND = ['bash', '-c', 'outer "$1" | cat', 'bash', '{}'];

type Functions = Readonly<Record<string, string>>;

/**
 * For each run but the last, returns the functions edited since. A null argument stands for a run
 * by a release that did not record functions.
 */
const editedAfter = (...runs: readonly (Functions | null)[]): (readonly string[])[] => {
  const revisions = runs.map((functions) => {
    const variables = Object.entries(functions ?? {}).map(
      ([name, body]) => [`BASH_FUNC_${name}%%`, `() {  ${body}\n}`] as const,
    );
    const environment = { PATH: '/usr/bin:/bin', ...Object.fromEntries(variables) };
    return revisionRequest(COMMAND, functions ? functionsOf(COMMAND, environment) : [], null);
  });
  const { changes } = jobRevisionOf(revisions);
  return runs.slice(1).map((_, at) => changes.get(at + 1)?.edited ?? []);
};

const FIRST = { outer: 'x=$(inner); module load a', inner: 'outer', other: '1', module: '1' };

test('only edits to shell functions that the command calls make results outdated', () => {
  assert.deepEqual(editedAfter(FIRST, { ...FIRST, inner: 'true' }), [['function inner']]);
  assert.deepEqual(editedAfter(FIRST, { ...FIRST, other: '2', module: '2' }), [[]]);
});

test('newly exporting a shell function counts as a change, but no longer exporting one does not', () => {
  const outer = 'inner | sort';
  assert.deepEqual(editedAfter({}, { outer }), [['function outer']]);
  assert.deepEqual(editedAfter({ outer }, { outer, inner: 'true' }), [['function inner']]);
  assert.deepEqual(editedAfter(FIRST, {}), [[]]);
});

test('results with no recorded shell functions stay up to date until a function is edited', () => {
  assert.deepEqual(editedAfter(null, FIRST), [[]]);
  assert.deepEqual(editedAfter(null, {}, FIRST)[0], []);
  assert.deepEqual(editedAfter(null, FIRST, { ...FIRST, inner: 'true' })[0], ['function inner']);
});
