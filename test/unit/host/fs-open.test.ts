import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { openCoordinationDirectory, openOutputDirectory } from '../../../src/host/fs/open.ts';
import { failsWith, temporaryDirectory } from '../../support/fs.ts';
import { goldenError } from '../../support/golden.ts';

const MARKER = '{"schema":"flockstep-directory-v1"}\n';
const FIXED = ['aborts', 'epochs', 'payloads', 'registers', 'roster', 'tmp', 'views'];

describe('opening a coordination directory', () => {
  it('an empty coordination directory is initialized and can be reopened', async (test) => {
    const path = join(temporaryDirectory(test), 'd');
    mkdirSync(path, { mode: 0o755 });
    const directory = await openCoordinationDirectory(path);
    assert.equal(directory.root, path);
    assert.equal(readFileSync(`${path}/flockstep.json`, 'utf8'), MARKER);
    assert.deepEqual(readdirSync(path).sort(), ['flockstep.json', ...FIXED].sort());
    await openCoordinationDirectory(`${path}/`);
  });

  it('the create option creates a missing coordination directory but not its parents', async (test) => {
    const root = temporaryDirectory(test);
    await assert.rejects(openCoordinationDirectory(`${root}/d`), goldenError(test, 'E_DIRECTORY'));
    assert.equal(existsSync(`${root}/d`), false);
    await openCoordinationDirectory(`${root}/d`, { create: true });
    assert.equal(statSync(`${root}/d`).mode & 0o777, 0o775 & ~process.umask());
    await assert.rejects(
      openCoordinationDirectory(`${root}/x/y`, { create: true }),
      goldenError(test, 'E_DIRECTORY'),
    );
    assert.equal(existsSync(`${root}/x`), false);
  });

  it('many masters can create the same coordination directory concurrently', async (test) => {
    const path = join(temporaryDirectory(test), 'd');
    await Promise.all(
      Array.from({ length: 20 }, () => openCoordinationDirectory(path, { create: true })),
    );
    assert.equal(readFileSync(`${path}/flockstep.json`, 'utf8'), MARKER);
    assert.deepEqual(readdirSync(path).sort(), ['flockstep.json', ...FIXED].sort());
  });

  it('the coordination directory may have symlinked parents but cannot itself be a symlink', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/real`);
    symlinkSync('real', `${root}/link`);
    const directory = await openCoordinationDirectory(`${root}/link/d`, { create: true });
    assert.equal(directory.root, `${root}/real/d`);
    await assert.rejects(
      openCoordinationDirectory(`${root}/link`),
      goldenError(test, 'E_DIRECTORY'),
    );
    symlinkSync('nowhere', `${root}/dangling`);
    for (const create of [true, false])
      await assert.rejects(
        openCoordinationDirectory(`${root}/dangling`, { create }),
        goldenError(test, 'E_DIRECTORY'),
      );
    assert.equal(existsSync(`${root}/nowhere`), false);
  });

  it('refuses files, paths below files, and the root of the file system', async (test) => {
    const root = temporaryDirectory(test);
    writeFileSync(`${root}/file`, '');
    await assert.rejects(
      openCoordinationDirectory(`${root}/file`),
      goldenError(test, 'E_DIRECTORY'),
    );
    await assert.rejects(
      openCoordinationDirectory(`${root}/file/d`, { create: true }),
      goldenError(test, 'E_DIRECTORY'),
    );
    await assert.rejects(openCoordinationDirectory('/'), goldenError(test, 'E_DIRECTORY'));
  });

  it('refuses a world-writable directory', async (test) => {
    const path = join(temporaryDirectory(test), 'd');
    mkdirSync(path);
    for (const mode of [0o777, 0o1777, 0o702]) {
      chmodSync(path, mode);
      await assert.rejects(openCoordinationDirectory(path), goldenError(test, 'E_DIRECTORY'));
      await assert.rejects(openOutputDirectory(path), goldenError(test, 'E_DIRECTORY'));
    }
    assert.deepEqual(readdirSync(path), []);
  });

  it('refuses a directory that contains unrelated files, without modifying it', async (test) => {
    const path = temporaryDirectory(test);
    writeFileSync(`${path}/thesis.tex`, '');
    await assert.rejects(openCoordinationDirectory(path), goldenError(test, 'E_DIRECTORY'));
    assert.deepEqual(readdirSync(path), ['thesis.tex']);
    await openOutputDirectory(path);
  });

  it('finishes initializing a directory whose first master died partway through', async (test) => {
    const path = temporaryDirectory(test);
    mkdirSync(`${path}/tmp`);
    writeFileSync(`${path}/.flockstep-marker-${'0'.repeat(32)}`, 'half');
    writeFileSync(`${path}/.nfs000000000001`, '');
    await openCoordinationDirectory(path);
    assert.equal(readFileSync(`${path}/flockstep.json`, 'utf8'), MARKER);
  });

  for (const text of [
    '',
    '{"schema":"flockstep-dir',
    '{"schema":"flockstep-directory-v2"}\n',
    '{"schema":"flockstep-directory-v1","x":1}\n',
    '{ "schema":"flockstep-directory-v1"}\n',
    '{"schema":"flockstep-directory-v1"}',
    '{"schema":"x","schema":"flockstep-directory-v1"}\n',
    '[]\n',
    'null\n',
    'x'.repeat(5000),
  ] as const)
    it(`rejects a flockstep.json containing ${JSON.stringify(text.slice(0, 50))}`, async (test) => {
      const path = temporaryDirectory(test);
      writeFileSync(`${path}/flockstep.json`, text);
      await assert.rejects(openCoordinationDirectory(path), goldenError(test, 'E_RECORD'));
      assert.deepEqual(readdirSync(path), ['flockstep.json']);
    });

  it('row 44: rejects a symbolic link in place of flockstep.json or any standard subdirectory', async (test) => {
    for (const name of ['flockstep.json', ...FIXED]) {
      const root = temporaryDirectory(test);
      mkdirSync(`${root}/d`);
      mkdirSync(`${root}/victim`);
      symlinkSync(name === 'flockstep.json' ? '../unborn' : '../victim', `${root}/d/${name}`);
      await assert.rejects(
        openCoordinationDirectory(`${root}/d`),
        (error: unknown) =>
          failsWith('E_RECORD', /not a regular file/)(error) ||
          failsWith('E_DIRECTORY', new RegExp(`/${name} is a symbolic link`))(error),
        name,
      );
      assert.deepEqual(readdirSync(`${root}/victim`), []);
      assert.equal(existsSync(`${root}/unborn`), false);
    }
  });
});

describe('opening an output directory', () => {
  it('openOutputDirectory returns an absolute path and rejects a missing path or a file', async (test) => {
    const root = temporaryDirectory(test);
    assert.equal(await openOutputDirectory(`${root}/./out/`, { create: true }), `${root}/out`);
    assert.deepEqual(readdirSync(`${root}/out`), []);
    await assert.rejects(openOutputDirectory(`${root}/absent`), goldenError(test, 'E_DIRECTORY'));
    rmSync(`${root}/out`, { recursive: true });
    writeFileSync(`${root}/out`, '');
    await assert.rejects(openOutputDirectory(`${root}/out`), goldenError(test, 'E_DIRECTORY'));
  });
});

describe('opening a coordination or output directory', () => {
  it('a symlink or file in place of the directory is reported and left untouched', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/real`);
    symlinkSync('real', `${root}/link`);
    writeFileSync(`${root}/file`, 'dear diary');
    for (const open of [openCoordinationDirectory, openOutputDirectory]) {
      await assert.rejects(
        open(`${root}/link`),
        failsWith('E_DIRECTORY', /\/link is a symbolic link/),
      );
      await assert.rejects(
        open(`${root}/file`),
        failsWith('E_DIRECTORY', /\/file is not a directory/),
      );
    }
    assert.deepEqual(readdirSync(`${root}/real`), []);
    assert.equal(readFileSync(`${root}/file`, 'utf8'), 'dear diary');
  });
});
