/**
 * Tests how the file system layer handles delayed errors, and system calls that take effect but
 * report failure.
 */
import assert from 'node:assert/strict';
import {
  mkdirSync,
  readFileSync,
  readdirSync,
  rmdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { RealDirectory } from '../../src/host/fs/directory.ts';
import { openCoordinationDirectory } from '../../src/host/fs/open.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../src/base/records/timing.ts';
import type { DriverAnswer, DriverCall } from '../support/fs-driver.ts';
import { drive, valueOf } from '../support/drive.ts';
import { assertOneWinnerEach } from '../support/race.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { isLong } from '../support/long.ts';

const RACED_NAMES = isLong ? 100 : 40;

describe('lost replies and late errors', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  const freshRoot = async (test: TestContext): Promise<string> =>
    (await openCoordinationDirectory(`${temporaryDirectory(test)}/d`, { create: true })).root;

  /** Performs one file operation in a child process under these fault rules. */
  const under = (root: string, rules: readonly string[], call: DriverCall): DriverAnswer => {
    shim.set(rules);
    return drive([call], shim.environment)[0]!;
  };

  const create = (root: string, text = 'ours\n'): DriverCall => ({
    call: 'createOnce',
    root,
    path: 'views/1.json',
    text,
  });

  for (const errno of ['EEXIST', 'ENOENT', 'EIO', 'ESTALE', 'ETIMEDOUT'])
    it(`createOnce reports success when link succeeds but returns ${errno}`, async (test) => {
      const root = await freshRoot(test);
      const answer = under(root, [`link lost ${errno} 1 views/`], create(root));
      assert.equal(valueOf(answer), 'created');
      assert.equal(readFileSync(`${root}/views/1.json`, 'utf8'), 'ours\n');
      assert.deepEqual(readdirSync(`${root}/tmp`), []);
    });

  it('createOnce fails when link reports success without creating the file @mutants', async (test) => {
    const root = await freshRoot(test);
    const rulesFile = `${temporaryDirectory(test)}/rules`;
    const rules = ['link grant - 1 views/', 'open delay 1 * views/1.json'];
    const answer = drive([create(root)], shim.alone(rulesFile, rules))[0]!;
    assert.ok(!answer.ok && answer.code === 'E_STORE');
    assert.match(answer.message, /views\/1\.json was written but cannot be read back/);
    // A master waits only briefly for a name that it created itself to become visible, because it
    // may be shutting down. Measure the wait by counting the master's polls, which are 100 ms
    // apart: a busy machine can only lower that count.
    const looks = shim.struck(rulesFile).filter((line) => line.startsWith('open')).length;
    assert.ok(looks > 0 && looks < VISIBILITY_TIMEOUT_MS / 100 / 2, `${looks} looks`);
  });

  it("createOnce returns the existing content when link falsely reports success over another writer's file @mutants", async (test) => {
    const root = await freshRoot(test);
    writeFileSync(`${root}/views/1.json`, 'theirs\n');
    assert.equal(valueOf(under(root, ['link grant - 1 views/'], create(root))), 'theirs\n');
  });

  it('createOnce reports the errno of a link that really failed', async (test) => {
    const root = await freshRoot(test);
    const answer = under(root, ['link fail EIO 1 views/'], create(root));
    assert.ok(!answer.ok && answer.code === 'E_STORE' && /EIO/.test(answer.message));
    assert.deepEqual(readdirSync(`${root}/views`), []);
    assert.deepEqual(readdirSync(`${root}/tmp`), []);
  });

  for (const errno of ['EPERM', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK', 'EXDEV']) {
    it(`createOnce falls back to exclusive creation when link fails with ${errno}`, async (test) => {
      const root = await freshRoot(test);
      const rules = [`link fail ${errno} * views/`];
      assert.equal(valueOf(under(root, rules, create(root))), 'created');
      assert.equal(valueOf(under(root, rules, create(root, 'late\n'))), 'ours\n');
      assert.equal(readFileSync(`${root}/views/1.json`, 'utf8'), 'ours\n');
      assert.deepEqual(readdirSync(`${root}/tmp`), []);
    });
  }

  for (const [what, rule] of [
    ['every reply of link is lost', 'link lost EEXIST * views/'],
    ['links are refused', 'link fail EPERM * views/'],
    [
      'hard links are refused and every write is short',
      'link fail EPERM * views/\nwrite short - * views/',
    ],
  ] as const)
    it(`exactly one of the racing processes creates each of ${RACED_NAMES} files when ${what}`, async (test) => {
      const root = await freshRoot(test);
      shim.set([rule]);
      await assertOneWinnerEach(new RealDirectory(root), RACED_NAMES, shim.environment);
    });

  it('createOnce rejects a symlink at the target path, even without hard link support', async (test) => {
    const root = await freshRoot(test);
    symlinkSync(`${root}/unborn`, `${root}/views/1.json`);
    const answer = under(root, ['link fail EPERM * views/'], create(root));
    assert.ok(!answer.ok && answer.code === 'E_RECORD');
    assert.ok(!readdirSync(root).includes('unborn'));
  });

  it('createOnce removes the partial file when exclusive creation runs out of space', async (test) => {
    const root = await freshRoot(test);
    const rules = ['link fail EPERM * views/', 'write fail ENOSPC * views/'];
    const answer = under(root, rules, create(root));
    assert.ok(!answer.ok && answer.code === 'E_NO_SPACE', JSON.stringify(answer));
    assert.deepEqual(readdirSync(`${root}/views`), []);
  });

  it('createOnce succeeds and cleans up when creating its temporary file falsely reports EEXIST', async (test) => {
    const root = await freshRoot(test);
    assert.equal(valueOf(under(root, ['create lost EEXIST 1 d/tmp/'], create(root))), 'created');
    assert.deepEqual(readdirSync(`${root}/tmp`), []);
  });

  it('createOnce succeeds when removing its temporary file falsely reports ENOENT', async (test) => {
    const root = await freshRoot(test);
    assert.equal(valueOf(under(root, ['unlink lost ENOENT 1 d/tmp/'], create(root))), 'created');
  });

  for (const [rule, code] of [
    ['fsync fail ENOSPC 1 d/tmp/', 'E_NO_SPACE'],
    ['fsync fail EIO 1 d/tmp/', 'E_STORE'],
    ['close fail EDQUOT 1 d/tmp/', 'E_NO_SPACE'],
    ['write fail EDQUOT 1 d/tmp/', 'E_NO_SPACE'],
    ['create fail ENOSPC * d/tmp/', 'E_NO_SPACE'],
    ['create fail EROFS * d/tmp/', 'E_STORE'],
  ] as const)
    it(`createOnce fails and leaves no file behind under the fault "${rule}"`, async (test) => {
      const root = await freshRoot(test);
      const answer = under(root, [rule], create(root));
      assert.ok(!answer.ok && answer.code === code, JSON.stringify(answer));
      assert.deepEqual(readdirSync(`${root}/views`), []);
      assert.deepEqual(readdirSync(`${root}/tmp`), []);
    });

  it('createOnce fails if the parent directory cannot be synced', async (test) => {
    const root = await freshRoot(test);
    const answer = under(root, ['fsync fail EIO 1 /views'], create(root));
    assert.ok(!answer.ok && /sync directory .*views: EIO/.test(answer.message));
  });

  it('creating, appending to and rewriting a file store all the data despite short writes', async (test) => {
    const root = await freshRoot(test);
    const text = `${'x'.repeat(3000)}\n`;
    const rules = [`write short - * ${root}`];
    assert.equal(valueOf(under(root, rules, create(root, text))), 'created');
    assert.equal(readFileSync(`${root}/views/1.json`, 'utf8'), text);
    valueOf(under(root, rules, { call: 'append', root, path: 'views/log', text }));
    assert.equal(readFileSync(`${root}/views/log`, 'utf8'), text);
    valueOf(under(root, rules, { call: 'register', root, path: 'registers/1', writes: 2 }));
    const register = readFileSync(`${root}/registers/1`, 'utf8');
    assert.match(register, /^frame 2 +\nframe 1 +\n\0\0$/);
  });

  it('a write fails with E_NO_SPACE if the disk fills after only part of the data is written', async (test) => {
    const root = await freshRoot(test);
    const text = `${'x'.repeat(3000)}\n`;
    for (const [nth, call] of [
      [1, create(root, text)],
      [1, { call: 'append', root, path: 'views/log', text }],
      // Fail the second write of a register (a master's state file), because the first only
      // reserves space for its two lines.
      [2, { call: 'register', root, path: 'registers/1', writes: 1 }],
    ] as const) {
      // The kernel accepts half of the data and rejects the rest, so the caller sees only a
      // successful short write.
      const rules = [`write short - ${nth} ${root}`, `write fail ENOSPC ${nth}+ ${root}`];
      const answer = under(root, rules, call);
      assert.ok(!answer.ok && answer.code === 'E_NO_SPACE', JSON.stringify(answer));
    }
    assert.deepEqual(readdirSync(`${root}/views`), ['log']);
  });

  it('creating a directory, removing a file and creating a state file tolerate false EEXIST and ENOENT errors', async (test) => {
    const root = await freshRoot(test);
    valueOf(
      under(root, ['mkdir lost EEXIST * epochs/'], {
        call: 'makeDirectory',
        root,
        path: 'epochs/a/b',
      }),
    );
    assert.ok(statSync(`${root}/epochs/a/b`).isDirectory());
    writeFileSync(`${root}/views/old`, '');
    valueOf(under(root, ['unlink lost ENOENT 1 old'], { call: 'remove', root, path: 'views/old' }));
    assert.deepEqual(readdirSync(`${root}/views`), []);
    valueOf(
      under(root, ['create lost EEXIST 1 registers/'], {
        call: 'register',
        root,
        path: 'registers/1',
        writes: 1,
      }),
    );
    assert.equal(statSync(`${root}/registers/1`).size, 2 * 4096 + 1);
  });

  it('mkdir is retried after EEXIST, ESTALE or ENOENT if the directory is not visible, but not after other errors', async (test) => {
    const root = await freshRoot(test);
    const make = (rule: string): DriverAnswer =>
      under(root, [rule], { call: 'makeDirectory', root, path: 'epochs/a' });
    // Simulate a race between two clients: this mkdir has no effect, and the other client's
    // directory is not yet visible.
    for (const errno of ['EEXIST', 'ESTALE', 'ENOENT']) {
      valueOf(make(`mkdir fail ${errno} 1 epochs/a`));
      assert.ok(statSync(`${root}/epochs/a`).isDirectory(), errno);
      rmdirSync(`${root}/epochs/a`);
    }
    // Other errors are reported immediately, even though a retry would succeed here.
    for (const errno of ['EACCES', 'ENOSPC', 'EIO', 'EROFS']) {
      const answer = make(`mkdir fail ${errno} 1 epochs/a`);
      assert.ok(!answer.ok && answer.details['errno'] === errno, errno);
      assert.deepEqual(readdirSync(`${root}/epochs`), []);
    }
    const fromMs = performance.now();
    const answer = make('mkdir fail EEXIST * epochs/a');
    assert.ok(!answer.ok && /create directory .*epochs\/a.*EEXIST/.test(answer.message));
    assert.ok(performance.now() - fromMs >= 2_000, 'it was tried for two seconds');
  });

  it('creating directories syncs each parent once, and also syncs a new directory that may stay empty', async (test) => {
    const root = await freshRoot(test);
    const syncedBy = (call: DriverCall): string[] => {
      const earlier = shim.struck().length;
      valueOf(under(root, [`fsync delay 1 * ${root}`], call));
      return shim
        .struck()
        .slice(earlier)
        .map((line) => line.slice(line.indexOf(root)).replace(root, '.'));
    };
    assert.deepEqual(syncedBy({ call: 'makeDirectory', root, path: 'a/b' }), ['./a/b', './a', '.']);
    const paths = ['c/1', 'c/2', 'd'];
    assert.deepEqual(syncedBy({ call: 'makeContainers', root, paths }), ['./c', '.']);
    assert.deepEqual(readdirSync(`${root}/c`), ['1', '2']);
  });

  it('a failed sync of a register or a new directory is reported as an error', async (test) => {
    const root = await freshRoot(test);
    const register = under(root, ['fsync fail EIO 2 registers/'], {
      call: 'register',
      root,
      path: 'registers/1',
      writes: 2,
    });
    assert.ok(!register.ok && /write coordination file .*EIO/.test(register.message));
    const made = under(root, ['fsync fail EIO 1 epochs/a'], {
      call: 'makeDirectory',
      root,
      path: 'epochs/a',
    });
    assert.ok(!made.ok && /sync directory .*epochs\/a: EIO/.test(made.message));
  });

  it('reading a file looks its name up again after ESTALE, and reports EIO', async (test) => {
    const root = await freshRoot(test);
    writeFileSync(`${root}/views/1.json`, 'text');
    const read: DriverCall = { call: 'read', root, path: 'views/1.json' };
    assert.equal(valueOf(under(root, ['open fail ESTALE 1 views/'], read)), 'text');
    assert.equal(valueOf(under(root, ['read fail ESTALE 1 views/'], read)), 'text');
    assert.equal(valueOf(under(root, ['close fail EIO 1 views/'], read)), 'text');
    for (const rule of ['open fail EIO 1 views/', 'read fail EIO 1 views/']) {
      const answer = under(root, [rule], read);
      assert.ok(!answer.ok && answer.code === 'E_STORE' && answer.details['errno'] === 'EIO', rule);
    }
  });

  it('a file is still read when open returns EAGAIN during an NFS delegation recall', async (test) => {
    const root = await freshRoot(test);
    writeFileSync(`${root}/views/1.json`, 'text');
    const answer = under(root, ['open fail EAGAIN 1 views/'], {
      call: 'read',
      root,
      path: 'views/1.json',
    });
    assert.equal(valueOf(answer), 'text');
  });

  it('a coordination directory opens even if the client has cached flockstep.json as missing', async (test) => {
    const root = await freshRoot(test);
    writeFileSync(`${root}/notes`, '');
    valueOf(under(root, ['open fail ENOENT 1 flockstep.json'], { call: 'open', root }));
    writeFileSync(`${root}/flockstep.json`, '{"schema":"flockstep-directory-v9"}\n');
    const answer = under(root, ['open fail ENOENT 1 flockstep.json'], { call: 'open', root });
    assert.ok(!answer.ok && answer.code === 'E_RECORD' && /another version/.test(answer.message));
  });

  it('a new coordination directory opens even if linking flockstep.json falsely reports EEXIST', (test) => {
    const root = `${temporaryDirectory(test)}/d`;
    mkdirSync(root, { mode: 0o700 });
    valueOf(under(root, ['link lost EEXIST 1 flockstep.json'], { call: 'open', root }));
    assert.equal(
      readFileSync(`${root}/flockstep.json`, 'utf8'),
      '{"schema":"flockstep-directory-v1"}\n',
    );
    assert.deepEqual(
      readdirSync(root).filter((name) => name.startsWith('.')),
      [],
    );
  });
});
