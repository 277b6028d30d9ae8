/** Tests that a signal to `run` stops only the masters that it started. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitUntil } from '../cli-helpers.ts';
import { Shell } from '../pipeline-helpers.ts';

test('SIGTERM to a run does not stop a master that joined separately, which finishes the job', async (t) => {
  const shell = new Shell(t);
  const script = 'echo {} >>begun; until [ -e go ]; do sleep 0.05; done';
  const items = [':::', 'a', 'b', 'c', 'd'];
  const first = shell.start('run --workers 1 --output out', script, ...items);
  await shell.untilLines('begun', 1);
  const second = shell.start('master --join --workers 1 --output out', script, ...items);
  await shell.untilLines('begun', 2);
  first.child.kill('SIGTERM');
  await waitUntil(() => first.words().includes('stopping'), 'the signal to arrive');
  shell.write('go');
  await first.ended;
  assert.equal((await second.ended).status, 0);
  assert.deepEqual(shell.lines('begun'), ['a', 'b', 'c', 'd']);
});
