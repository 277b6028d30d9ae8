/** Tests that a run does not succeed without the inputs that only a lost master could read. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { flockstep, masterOf, waitUntil } from '../cli-helpers.ts';

test('P-163: a run stops with status 75 if the master that is reading its pipe is killed', async (t) => {
  const cwd = temporaryDirectory(t);
  const line = 'run --masters 2 --output out --each-line - -- echo'.split(' ');
  const run = flockstep(t, line, { cwd, stdin: null });
  run.child.stdin?.write('first\n');
  const epochs = join(cwd, 'out/.flockstep/epochs');
  const hasSelection = (epoch: string): boolean => existsSync(join(epochs, epoch, 'selections/1'));
  await waitUntil(() => existsSync(epochs) && readdirSync(epochs).some(hasSelection), 'the job');
  const reader = masterOf(run.child, 0);
  assert.ok(reader !== undefined);
  process.kill(reader, 'SIGKILL');
  const { status, stderr } = await run.ended;
  assert.equal(status, 75, stderr);
  const again = await flockstep(t, ['run', '--print', ...line.slice(1)], { cwd, stdin: 'first\n' })
    .ended;
  assert.deepEqual([again.status, again.stdout], [0, 'first\n']);
});
