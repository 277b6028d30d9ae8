/**
 * Tests writes to a real, full file system. No partial file may be published, and the error code
 * must indicate that the job can be resumed.
 */
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { RealDirectory } from '../../src/host/fs/directory.ts';
import { openCoordinationDirectory } from '../../src/host/fs/open.ts';
import { bytesOf, failsWith, lineOf, probe } from '../support/fs.ts';
import { mountSmall } from '../support/mounts.ts';

const fill = (path: string): void => {
  const chunk = Buffer.alloc(4096, 1);
  for (let number = 0; ; number++) {
    try {
      writeFileSync(`${path}/filler-${number}`, chunk);
    } catch {
      return;
    }
  }
};

const published = (directory: RealDirectory): string[] => directory.listFresh('views') ?? [];

describe('a full file system', () => {
  it('writes to a full file system fail with E_NO_SPACE and leave no partial files', async (test) => {
    const path = mountSmall(test, 'size=512k');
    if (path === null) return;
    const directory = await openCoordinationDirectory(path);
    const register = directory.createRegister('registers/1', 4096);
    fill(directory.hostPath('epochs'));
    await assert.rejects(
      directory.createOnce('views/1', Buffer.alloc(20_000, 'x')),
      failsWith('E_NO_SPACE', /ENOSPC/),
    );
    assert.deepEqual(published(directory), []);
    assert.deepEqual(directory.listFresh('tmp'), []);
    await assert.rejects(
      directory.append('epochs/log', Buffer.alloc(20_000, 'x')),
      failsWith('E_NO_SPACE', /ENOSPC/),
    );
    for (let sequence = 1; sequence <= 64; sequence++)
      register.write(lineOf(`frame ${sequence}`, 4096), sequence);
    assert.match(readFileSync(directory.hostPath('registers/1'), 'utf8'), /^frame 64 /);
    register.close();
    await assert.rejects(
      probe({ stateRoot: path, publicationRoot: path }),
      failsWith('E_NO_SPACE', / \(check '\w+'\): .*ENOSPC/),
    );
    assert.deepEqual(
      readdirSync(path).filter((name) => name.startsWith('.')),
      [],
    );
  });

  it('creating files and directories fails with E_NO_SPACE when no inodes are left', async (test) => {
    const path = mountSmall(test, 'size=4m,nr_inodes=40');
    if (path === null) return;
    const directory = await openCoordinationDirectory(path);
    fill(directory.hostPath('epochs'));
    await assert.rejects(
      directory.createOnce('views/1', bytesOf('small\n')),
      failsWith('E_NO_SPACE', /ENOSPC/),
    );
    await assert.rejects(directory.makeDirectory('epochs/a'), failsWith('E_NO_SPACE', /ENOSPC/));
    assert.throws(
      () => directory.createRegister('registers/1', 4096),
      failsWith('E_NO_SPACE', /ENOSPC/),
    );
    assert.deepEqual(published(directory), []);
  });

  it('opening a coordination directory on a full file system fails with a clear error', async (test) => {
    const path = mountSmall(test, 'size=4m,nr_inodes=2');
    if (path === null) return;
    fill(path);
    await assert.rejects(
      openCoordinationDirectory(path),
      (error: unknown) =>
        failsWith('E_NO_SPACE', /ENOSPC/)(error) || failsWith('E_DIRECTORY', /filler/)(error),
    );
  });
});
