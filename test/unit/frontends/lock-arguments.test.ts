/** Tests the parser of `flockstep lock`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LOCK_OPTIONS, parseLockArguments } from '../../../src/frontends/cli/lock/arguments.ts';
import { COMMANDS } from '../../../src/library/options/table.ts';

const parse = (line: string, environment = {}) => parseLockArguments(line.split(' '), environment);

test('the parser accepts the flags that the help lists', () => {
  assert.deepEqual(Object.keys(LOCK_OPTIONS), COMMANDS.find(({ name }) => name === 'lock')?.flags);
});

test('flags may follow the path or come from the environment, and end at --', () => {
  const environment = { FLOCKSTEP_TTL: '2m', FLOCKSTEP_DEADLINE: '9', FLOCKSTEP_JSON: '1' };
  assert.deepEqual(parse('--quiet a --deadline=0.5 -- make --ttl 1 -- x', environment), {
    ...{ path: 'a', command: ['make', '--ttl', '1', '--', 'x'] },
    ...{ deadlineMs: 500, ttlMs: 120_000, isQuiet: true, isJson: true },
  });
  const { deadlineMs, ttlMs } = parse('a -- true');
  assert.deepEqual([deadlineMs, ttlMs], [Infinity, 30_000]);
});

test('a mistaken command line is refused with advice', () => {
  for (const [line, message] of Object.entries({
    '-- true': /the path/,
    'a make': /after --/,
    'a --': /a command after --/,
    '-n a -- true': /--deadline 0/,
    '--deadline 0 a': /needs a command/,
    '--json a -- true': /cannot have/,
    'a --ttl -- true': /needs a value/,
    '--quiet=1 a -- true': /takes no value/,
    '--ttl 0 a -- true': /from 1 to 86400/,
    '--deadline -1 a -- true': /not a duration/,
  }))
    assert.throws(() => parse(line), { code: 'E_USAGE', message }, line);
});
