/** Tests that `status` tells a job that has moved from one that is seen through another mount. */
import assert from 'node:assert/strict';
import { mkdirSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { bindfsMissing, MountFixture } from '../../support/mounts.ts';

test(
  'status reports a move, but not another mount point',
  { skip: bindfsMissing },
  async (context) => {
    const mounts = new MountFixture(context);
    mkdirSync(`${mounts.root}/disk`);
    const [first, second] = ['first', 'second'].map((name) => mounts.bindfs('disk', name, []));
    const hasMoved = async (output: string): Promise<boolean> =>
      'moved' in JSON.parse((await command(['status', '--json', output])).stdout);
    await command(['run', '--output', `${first}/out`, '--', 'true', ':::', 'a']);
    assert.equal(await hasMoved(`${second}/out`), false);
    renameSync(`${first}/out`, `${first}/renamed`);
    assert.equal(await hasMoved(`${first}/renamed`), true);
    assert.equal(await hasMoved(`${second}/renamed`), true);
  },
);
