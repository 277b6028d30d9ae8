import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutPreloads } from '../../../src/host/process/preloads.ts';

test('only preload options, in any syntax, are removed from NODE_OPTIONS', () => {
  const yarn = '--require "/a b/.pnp.cjs" --experimental-loader file:///a/.pnp.loader.mjs';
  for (const [given, expected] of [
    ['-r a  --require b --import=c --loader d --experimental_loader=e', ''],
    ['--no-warnings "--require" "a \\" b" --import="c d" -C x', '--no-warnings -C x'],
    ['--import a?b=c --title "x -r y"', '--title "x -r y"'],
    [`${yarn} -r a`, yarn],
  ])
    assert.equal(withoutPreloads({ NODE_OPTIONS: given })['NODE_OPTIONS'], expected);
});

test('an environment without preloads is passed on unchanged', () => {
  const environment = { NODE_OPTIONS: ' --no-warnings -C x' };
  assert.equal(withoutPreloads(environment), environment);
});
