/**
 * Tests that an option on the command line causes a warning if and only if it can have no effect.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Environment } from '../../../src/base/records/environment.ts';
import { parse } from '../../../src/library/options/parse.ts';
import { findUnusedOptions } from '../../../src/library/options/unused.ts';

const warningsOf = (line: string, environment: Environment = {}): string[] => {
  const result = parse(line.split(' '), environment);
  assert.ok(result.kind === 'command');
  return findUnusedOptions(result.parsed, (path) => path === 'folder');
};

/**
 * Each case has an option, a command line on which it has no effect, and a similar one on which it
 * does. `%` marks the option's position.
 */
const CASES = [
  ['--include a', 'run % -- c ::: a', 'run % --input folder -- c'],
  ['--exclude a', 'add % --input list', 'add % --input list --input folder'],
  ['--watch', 'run % --input list -- c', 'run % --input folder -- c'],
  ['--watch', 'agent %', 'agent % --input folder'],
  ['--rehash', 'master % -- c', 'master % --input list -- c'],
  ['--null', 'run % --input folder -- c', 'run % --input - -- c'],
  ['--null', 'run % --table t -- c', 'run % --each-line t -- c'],
  ['--null', 'submit % -- c ::: t', 'submit % -- c :::: t'],
  ['--max-item-bytes 1', 'run % -- c ::: a', 'run % --feedback -- c ::: a'],
  ['--max-item-bytes 1', 'add % ::: a', 'agent %'],
  ['--max-out-bytes 1', 'explore % -- c', 'run % -- c'],
  ['--max-out-files 1', 'run % --stdin -- c', 'run % -- c'],
  ['--fuzzer-options=-d', 'explore % --fuzzers 0 -- c', 'explore % --fuzzers 1 -- c'],
  ['--renew-whole', 'run % --renew-interval 0 -- c', 'run % -- c'],
  ['--renew-jitter 0.1', 'agent % --renew-interval 0', 'agent %'],
  ['--leave-idle 5', 'master % --fail-fast -- c', 'master % -- c'],
  ['--leave-idle 5', 'submit % --fuzzers 1 -- c', 'submit % --fuzzers 0 -- c'],
  ['--progress lines', 'wait % --quiet', 'submit % --quiet -- c'],
  ['--csv', 'results % --export d', 'results %'],
  ['--all', 'run % -- c', 'run % --export d -- c'],
  ['--current', 'submit % -- c', 'results %'],
  ['--yes', 'report % -o -', 'report % -o page'],
  ['--unfinished', 'gc %', 'gc % --retire'],
  ['--table a', 'run % --table b -- c', 'run % --table a -- c'],
] as const;

for (const [option, unused, used] of CASES)
  test(`a warning says that ${option} has no effect when given in place of % in: ${unused}`, () => {
    const [warning = '', ...more] = warningsOf(unused.replace('%', option));
    assert.ok(warning.split(' ').includes(option.split(/[ =]/)[0] ?? ''), warning);
    assert.deepEqual(more, []);
    assert.deepEqual(warningsOf(used.replace('%', option)), []);
  });

test('no unused-option warning is printed for environment variables, repeated options or under --quiet', () => {
  const environment = { FLOCKSTEP_INCLUDE: 'a', FLOCKSTEP_NULL: '1' };
  assert.deepEqual(warningsOf('run -- c ::: a', environment), []);
  assert.deepEqual(warningsOf('run --workers 1 --workers 2 -- c ::: a'), []);
  assert.deepEqual(warningsOf('run --quiet --null -- c ::: a'), []);
});

test('--help or --version before a subcommand takes effect instead of running it', () => {
  const help = parse(['--help', '--all', 'gc', '--yes'], {});
  assert.ok(help.kind === 'help');
  assert.deepEqual([help.command?.name, help.isWhole], ['gc', true]);
  assert.equal(parse(['--version', 'gc', '--yes'], {}).kind, 'version');
});
