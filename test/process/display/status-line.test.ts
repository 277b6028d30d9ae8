/** Tests that `status` shows the command line that resumes a job. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { realpathSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('status shows the command line that resumes a job, even after a rejected run or a directory move', async (t) => {
  const cwd = realpathSync(temporaryDirectory(t));
  const status = async (...words: string[]): Promise<string> =>
    (await command(['status', ...words], { cwd })).stdout;
  const environment = { FLOCKSTEP_OUTPUT: 'out', FLOCKSTEP_NOTIFY: ': secret' };
  const run = async (...words: string[]): Promise<number | null> =>
    (await command(['run', ...words], { cwd, environment })).status;
  const operands = ['--', 'echo', '{}', ':::', "it's $HOME", 'two\nlines'];
  assert.equal(await run('--masters', '2', '-j1', ...operands), 0);
  assert.equal(await run('--dry-run', 'echo', ':::', 'other'), 0);
  assert.notEqual(await run('--epoch', 'f'.repeat(64), 'echo', ':::', 'other'), 0);

  const [, directory, line] = /^ {2}in +(.*)\n {2}line +(.*)\n$/m.exec(await status('out')) ?? [];
  assert.equal(directory, cwd);
  const { stdout } = spawnSync('bash', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
  const options = 'flockstep run --masters 2 --output out --workers 1'.split(' ');
  assert.deepEqual(stdout.split('\0'), [...options, ...operands, '']);

  assert.equal(await run('echo', '{}'), 0);
  renameSync(join(cwd, 'out'), join(cwd, 'new'));
  const { commandLine, moved, epoch } = JSON.parse(await status('new', '--json')) as Status;
  assert.deepEqual(
    [commandLine?.text, commandLine?.inputsFrom, moved],
    ["flockstep run --output out -- echo '{}'", line, true],
  );

  writeFileSync(join(cwd, `new/.flockstep/epochs/${epoch}/command-line.json`), '');
  assert.match(await status('new'), /^ {2}runs +echo /m);
});
