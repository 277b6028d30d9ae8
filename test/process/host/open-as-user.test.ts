/**
 * Tests the rejection of unsuitable coordination directories, in cases that need root privileges to
 * set up.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, chownSync, cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { drive } from '../../support/drive.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { golden } from '../../support/golden.ts';

const isRoot = process.geteuid?.() === 0;

/** These tests run as an unprivileged user. Switching to that user requires root privileges. */
describe('opening as another user', { skip: isRoot ? false : 'needs root to change user' }, () => {
  const NOBODY = 65534;

  /**
   * Opens the coordination directory as uid 65534, using a copy of the compiled code that this user
   * can read.
   */
  const openAsNobody = (root: string, path: string): { code: string; message: string } => {
    const dist = fileURLToPath(new URL('../../../', import.meta.url));
    if (!existsSync(`${root}/dist`)) {
      cpSync(`${dist}/src`, `${root}/dist/src`, { recursive: true });
      writeFileSync(`${root}/package.json`, '{"type":"module"}');
    }
    const result = spawnSync(
      process.execPath,
      [
        '--input-type=module',
        '--eval',
        `import { openCoordinationDirectory } from ${JSON.stringify(`${root}/dist/src/host/fs/open.js`)};
         openCoordinationDirectory(process.env.OPEN_PATH, { create: true }).then(
           () => console.log(JSON.stringify({ code: 'opened', message: '' })),
           (error) => console.log(JSON.stringify({ code: error.code, message: error.message })));`,
      ],
      {
        cwd: root,
        encoding: 'utf8',
        env: { ...process.env, OPEN_PATH: path },
        uid: NOBODY,
        gid: NOBODY,
      },
    );
    if (result.status !== 0) throw new Error(result.stderr);
    return JSON.parse(result.stdout) as { code: string; message: string };
  };

  it('opening a directory fails with E_DIRECTORY if the user does not own it or cannot write, reach or create it', (test) => {
    const root = temporaryDirectory(test);
    chmodSync(root, 0o755);
    if (spawnSync('ls', [root], { uid: NOBODY, gid: NOBODY }).status !== 0)
      return test.skip('the temporary directory is closed to uid 65534 (a private mount)');
    for (const name of ['own', 'closed', 'theirs', 'hidden', 'plain']) mkdirSync(`${root}/${name}`);
    for (const name of ['own', 'closed']) chownSync(`${root}/${name}`, NOBODY, NOBODY);
    chmodSync(`${root}/closed`, 0o500);
    chmodSync(`${root}/hidden`, 0o700);
    mkdirSync(`${root}/hidden/d`);
    assert.equal(openAsNobody(root, `${root}/own`).code, 'opened');
    for (const path of ['closed', 'theirs', 'hidden/d', 'plain/new'] as const) {
      const { code, message } = openAsNobody(root, `${root}/${path}`);
      assert.equal(code, 'E_DIRECTORY', message);
      golden(test, message);
    }
  });

  it('refuses a file system that is mounted read-only', (test) => {
    if (spawnSync('unshare', ['--mount', 'true']).status !== 0)
      return test.skip('needs a mount namespace');
    const root = temporaryDirectory(test);
    const path = `${root}/ro`;
    mkdirSync(path);
    const mounted = spawnSync(
      'unshare',
      [
        '-m',
        'sh',
        '-c',
        `mount -t tmpfs -o ro,mode=700 tmpfs "$1" && exec "$2" "$3" "$4"`,
        'sh',
        path,
        process.execPath,
        fileURLToPath(new URL('../../support/fs-driver.js', import.meta.url)),
        JSON.stringify([{ call: 'open', root: path }]),
      ],
      { encoding: 'utf8' },
    );
    assert.equal(mounted.status, 0, mounted.stderr);
    const [answer] = JSON.parse(mounted.stdout) as ReturnType<typeof drive>;
    assert.ok(answer && !answer.ok && answer.code === 'E_DIRECTORY');
    golden(test, answer.message);
  });
});
