/**
 * Checks that the flags and exported names of earlier releases still exist. They are listed in text
 * files in this directory.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { command as runCommand } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { folder, print, rowsOf } from './support.ts';

test('every command accepts its released flags', async () => {
  const rows = rowsOf('flags.txt');
  const commands = new Set(rows.map(([command]) => command ?? ''));
  assert.equal(commands.size, 25);
  const accepted = async (command: string, words: readonly string[]): Promise<string> => {
    // --help prevents the command from running, but unknown flags are still rejected.
    const { status, stderr } = await runCommand([command, ...words, '--help']);
    return status === 0 ? '' : stderr;
  };
  for (const command of commands) {
    const words = rows.flatMap(([name, ...flag]) => (name === command ? flag : []));
    assert.equal(await accepted(command, words), '', command);
  }
  assert.match(await accepted('run', ['--no-such-flag']), /no-such-flag/);
});

// Flag values need a separate test, because --help skips their validation.
test('--accept-exit and --batch-system still accept the values from release d545acc', async (context) => {
  const line = 'submit --dry-run --output out --accept-exit any,timeout,memory --batch-system lsf';
  assert.match(await print(temporaryDirectory(context), `${line} -- echo ::: a`), /bsub/);
});

const memberOf = (owner: unknown, name: string): unknown =>
  (owner as Record<string, unknown> | undefined)?.[name];

test('the library still exports every name from previous releases', async () => {
  const packages: Record<string, object> = {
    '.': await import('flockstep'),
    './group': await import('flockstep/group'),
    './lock': await import('flockstep/lock'),
    './testing': await import('flockstep/testing'),
  };
  const gone = rowsOf('exports.txt').filter(
    ([entry = '', path = '']) =>
      path.split('.').reduce<unknown>(memberOf, packages[entry]) === undefined,
  );
  assert.deepEqual(gone, []);
});

test(
  'the Python package keeps the public names and parameters of previous releases',
  { skip: missingCloudpickle },
  () => {
    const today = execFileSync(PYTHON, ['-B', '-'], {
      input: readFileSync(join(folder, 'names.py')),
      cwd: PACKAGE_PATH,
      encoding: 'utf8',
    }).split('\n');
    const gone = rowsOf('python-names.txt').filter((row) => !today.includes(row.join(' ')));
    assert.deepEqual(gone, []);
  },
);
