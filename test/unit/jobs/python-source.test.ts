/** Tests which edits of a Python script make the reading commands show its calls as outdated. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourceDigest } from '../../../src/jobs/reader/states/python-source.ts';

const SCRIPT = `
GAIN: float = 2
TITLE = "plot"

def main():
    @cache
    def fit(
        x,
    ):
        color = "red #1"

        return x * GAIN
    print(pool.map(fit, [1]))
`;
const NAMES = ['fit', 'GAIN'];

const isChangedBy = ([before, after]: readonly [string, string], names?: string[]): boolean => {
  assert.ok(SCRIPT.includes(before));
  return sourceDigest(SCRIPT.replace(before, after), names) !== sourceDigest(SCRIPT, names);
};

test('an edit of a function or of a global that it uses changes the digest', () => {
  const edits = [
    ['x * GAIN', 'x + GAIN'],
    ['x * GAIN\n', 'x * GAIN\n        pass\n'],
    ['= 2', '= 3'],
    ['@cache', '@jit'],
    ['#1', '#2'],
    ['def fit', 'def other'],
  ] as const;
  for (const edit of edits) assert.ok(isChangedBy(edit, NAMES), edit[1]);
});

test('the rest of a script does not count, but all of a module does', () => {
  const edits = [
    ['"plot"', '"figure"'],
    ['[1]', '[1, 2]'],
  ] as const;
  for (const edit of edits)
    assert.deepEqual([isChangedBy(edit, NAMES), isChangedBy(edit)], [false, true], edit[1]);
});

test('comments and blank lines never count', () => {
  const edits = [
    ['x * GAIN', 'x * GAIN  # in volts'],
    ['        return', "# It's linear.\n\n        return"],
  ] as const;
  for (const edit of edits)
    assert.deepEqual([isChangedBy(edit, NAMES), isChangedBy(edit)], [false, false], edit[1]);
});
