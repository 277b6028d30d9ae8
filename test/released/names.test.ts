/** Flags and exported names of the releases: lists beside this file. */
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
    // With --help a command does nothing, but an unknown flag is refused before that.
    const { status, stderr } = await runCommand([command, ...words, '--help']);
    return status === 0 ? '' : stderr;
  };
  for (const command of commands) {
    const words = rows.flatMap(([name, ...flag]) => (name === command ? flag : []));
    assert.equal(await accepted(command, words), '', command);
  }
  assert.match(await accepted('run', ['--no-such-flag']), /no-such-flag/);
});

// With --help, no value is checked.
test('--accept-exit and --batch-system still accept the values from release d545acc', async (context) => {
  const line = 'submit --dry-run --output out --accept-exit any,timeout,memory --batch-system lsf';
  assert.match(await print(temporaryDirectory(context), `${line} -- echo ::: a`), /bsub/);
});

const memberOf = (owner: unknown, name: string): unknown =>
  (owner as Record<string, unknown> | undefined)?.[name];

test('every released name is exported', async () => {
  const packages: Record<string, object> = {
    '.': await import('flockstep'),
    './group': await import('flockstep/group'),
    './testing': await import('flockstep/testing'),
  };
  const gone = rowsOf('exports.txt').filter(
    ([entry = '', path = '']) =>
      path.split('.').reduce<unknown>(memberOf, packages[entry]) === undefined,
  );
  assert.deepEqual(gone, []);
});

test('the Python package keeps its names and parameters', { skip: missingCloudpickle }, () => {
  // As a file, the script would import the old client beside it.
  const today = execFileSync(PYTHON, ['-B', '-'], {
    input: readFileSync(join(folder, 'names.py')),
    cwd: PACKAGE_PATH,
    encoding: 'utf8',
  }).split('\n');
  const gone = rowsOf('python-names.txt').filter((row) => !today.includes(row.join(' ')));
  assert.deepEqual(gone, []);
});
