/**
 * Tests that `verify --contents` gives only advice that works for results outside the latest run's
 * selection.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

const storedIn = (shell: Shell, folder: string): string[] =>
  readdirSync(join(shell.path, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /[0-9a-f]{64}/.test(name))
    .map((name) => join(folder, name));

test('verify ignores a deleted superseded result and explains how to rerun a lost result whose input is no longer selected', async (t) => {
  const shell = new Shell(t);
  const run = (input: string): Promise<unknown> =>
    shell.expect(0, `run --rerun changed --output out --input ${input}`, 'cp {} {out}/copy');
  shell.write('first/a', 'old');
  await run('first');
  const [[oldRecord = ''], [oldFile = '']] = [
    storedIn(shell, 'out/results'),
    storedIn(shell, 'out/files'),
  ];
  shell.write('first/a', 'new');
  await run('first');

  shell.remove(oldFile);
  const ofFile = await shell.expect(1, 'verify out --contents');
  assert.match(ofFile.stderr, /^[^\n]*flockstep gc \S+ --replaced --yes\n$/);
  shell.remove(oldRecord);
  await shell.expect(0, 'verify out --contents');

  const [record = ''] = storedIn(shell, 'out/results');
  shell.write('second/b', 'other');
  await run('second');
  shell.remove(record);
  const ofBatch = await shell.expect(1, 'verify out --contents');
  assert.match(ofBatch.stderr, /^[^\n]*the command that made them, adding --rerun changed\n$/);
  await run('first');
  await shell.expect(0, 'verify out --contents');
});
