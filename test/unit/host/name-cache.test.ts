/**
 * Tests which directories a run opens in order to refresh the NFS name cache.
 * test/rig/second-client.test.ts shows the effect on real NFS clients.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { hashFile } from '../../../src/host/fs/content.ts';
import { freshStatusAsync, freshStatus } from '../../../src/host/fs/file-stamp.ts';
import { forgetRenewedNames } from '../../../src/host/fs/name-cache.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const LOOKS = {
  freshStatus: async (path: string) => freshStatus(path),
  freshStatusAsync,
  hashFile: (path: string) => hashFile(path, { maxBytes: 1, follow: true }),
};

for (const [name, look] of Object.entries(LOOKS))
  test(`${name} opens each parent directory of a file once per run, following symlinks @mutants`, async (context) => {
    const root = temporaryDirectory(context);
    for (const folder of ['disk/reads', 'raw'])
      fs.mkdirSync(`${root}/${folder}`, { recursive: true });
    for (const file of ['disk/reads/a', 'raw/b']) fs.writeFileSync(`${root}/${file}`, '');
    fs.symlinkSync('disk/reads', `${root}/reads`);
    fs.symlinkSync(`${root}/raw/b`, `${root}/reads/b`);
    fs.symlinkSync('circle/x', `${root}/circle`);
    const spies = [context.mock.method(fs, 'openSync'), context.mock.method(fs, 'open')];
    syncBuiltinESMExports();
    context.after(() => {
      context.mock.restoreAll();
      syncBuiltinESMExports();
    });
    const openedBy = async (...files: string[]): Promise<string[]> => {
      for (const spy of spies) spy.mock.resetCalls();
      for (const file of files) await look(`${root}/${file}`);
      return spies
        .flatMap((spy) => spy.mock.calls.map(({ arguments: [path, flags] }) => ({ path, flags })))
        .filter(({ flags }) => (Number(flags) & fs.constants.O_DIRECTORY) !== 0)
        .map(({ path }) => String(path))
        .filter((path) => path.startsWith(root))
        .map((path) => `.${path.slice(root.length)}`);
    };
    const all = ['.', './reads', './disk', './disk/reads', './raw'];
    assert.deepEqual(await openedBy('reads/a', 'reads/b'), all);
    assert.deepEqual(await openedBy('reads/a', 'reads/b'), []);
    forgetRenewedNames();
    assert.deepEqual(await openedBy('reads/b'), all);
    assert.ok((await openedBy('circle/file')).includes('./circle'));
  });
