/** Which words of a command name a script or a binary. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { programsOf } from '../../../src/host/workers/command/programs.ts';

test('scripts and binaries anywhere in the command are tracked as programs, but data files are not', async (t) => {
  const place = mkdtempSync(join(tmpdir(), 'flockstep-programs-'));
  const before = process.cwd();
  process.chdir(place);
  t.after(() => {
    process.chdir(before);
    rmSync(place, { recursive: true, force: true });
  });
  writeFileSync('solve', 'echo\n', { mode: 0o755 });
  for (const name of ['step.py', 'plain', 'my step.R', 'log', 'data.csv'])
    writeFileSync(name, 'x\n');
  writeFileSync('tool', '#!/bin/sh\n');
  const named = async (...command: string[]): Promise<string[]> =>
    (await programsOf(command)).map(({ name }) => name);
  assert.deepEqual(await named('./solve', 'data.csv', '{}'), ['./solve']);
  assert.deepEqual(await named('sh', '-e', 'plain', 'log'), ['sh', 'plain']);
  assert.deepEqual(await named('sh', '-c', ': >>"$1"', 'sh', 'log'), ['sh']);
  assert.deepEqual(await named('./solve', '--hook=tool', 'my step.R'), [
    './solve',
    'tool',
    'my step.R',
  ]);
  assert.deepEqual(await named('sh', '-c', './solve "$1"|step.py >>log'), [
    'sh',
    './solve',
    'step.py',
  ]);
  mkdirSync('d');
  for (const name of ['sim(2)', 'd/inner']) writeFileSync(name, 'echo\n', { mode: 0o755 });
  for (const [script, ...expected] of [
    ['sh "my step.R" {}', 'my step.R'],
    ['"./sim(2)" {}', './sim(2)'],
    ['"$PWD"/solve', './solve'],
    ['cd d && ./inner', './d/inner'],
    ['cd d; sh inner', './d/inner'],
    ['cd "$1" && ./inner "data.csv"'],
  ])
    assert.deepEqual(await named('sh', '-c', script ?? ''), ['sh', ...expected], script);
  assert.deepEqual(await named('{}', 'missing.py', '/dev/zero'), []);
});
