/** Tests `gc` on a full disk. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { flockstep, makeFixture, waitUntil } from '../process/cli-helpers.ts';
import { command } from '../support/command.ts';
import { mountSmall } from '../support/mounts.ts';

test('gc removes the attempt files of a dead local master even when the disk is completely full', async (t) => {
  const { path: cwd } = makeFixture(t, 0);
  const root = mountSmall(t, 'size=2m');
  if (root === null) return;
  const output = ['--output', join(root, 'out')];
  const fill = 'sleep 1; cat /dev/zero >"$0/big"; touch filled; sleep 60';
  const line = ['run', ...output, '--member-ttl', '4', '--', 'sh', '-c', fill, '{out}', ':::', 'a'];
  const run = flockstep(t, line, { cwd });
  await waitUntil(() => existsSync(join(cwd, 'filled')), 'a full disk');
  run.child.kill('SIGKILL');
  await run.ended;
  const before = statfsSync(root).bavail;
  const gc = await flockstep(t, ['gc', ...output, '--yes'], { cwd }).ended;
  assert.equal(gc.status, 0, gc.stdout + gc.stderr);
  assert.equal(before, 0);
  assert.ok(statfsSync(root).bavail > 256, 'the file of the attempt is gone');
});

test('with no free inodes, gc removes superseded results or explains how to make room first', async (t) => {
  const root = mountSmall(t, 'nr_inodes=600');
  if (root === null) return;
  const output = join(root, 'out');
  for (const word of ['earlier', 'latest']) {
    const line = ['sh', '-c', `echo ${word} {} >{out}/f`, ':::', 'a'];
    const ran = await command(['run', '--output', output, '--rerun', 'all', '--', ...line]);
    assert.equal(ran.status, 0, ran.stderr);
  }
  for (let left = statfsSync(root).ffree; left > 0; left--)
    writeFileSync(join(root, `${left}`), '');
  const gc = () => command(['gc', output, '--replaced', '--yes']);
  const first = await gc();
  if (first.status !== 0) {
    assert.equal(first.status, 75, first.stderr);
    assert.match(first.stderr, /up to five small files/);
    for (let left = 5; left > 0; left--) rmSync(join(root, `${left}`));
    const second = await gc();
    assert.equal(second.status, 0, second.stderr);
  }
  const stored = readdirSync(join(output, 'files'), { recursive: true, withFileTypes: true });
  assert.equal(stored.filter((entry) => entry.isFile()).length, 1);
});
