/** Creates real mounts for tests, which requires root. Each mount is removed when its test ends. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** The reason to skip tests that mount, or false. */
export const mountsMissing: string | false =
  process.platform !== 'linux'
    ? 'mounts need Linux'
    : process.geteuid?.() !== 0
      ? 'mounts need root'
      : spawnSync('mount', ['--version']).status !== 0
        ? 'mounts need util-linux (mount)'
        : false;

/** The reason to skip tests of two bindfs mounts, or false. */
export const bindfsMissing: string | false =
  mountsMissing !== false
    ? mountsMissing
    : spawnSync('bindfs', ['--version']).error !== undefined
      ? 'the Debian package bindfs is missing'
      : existsSync('/dev/fuse')
        ? false
        : 'FUSE is not available (/dev/fuse)';

const run = (program: string, words: readonly string[]): string => {
  const { status, stderr, error } = spawnSync(program, words, { encoding: 'utf8' });
  if (error !== undefined) return error.message;
  return status === 0 ? '' : `${program}: ${stderr.trim() || `status ${status}`}`;
};

/**
 * Creates a 16 MiB ext4 image with the given number of inodes. Returns an error message, or '' on
 * success.
 */
export const makeExt4 = (path: string, inodes: number): string =>
  run('truncate', ['-s', '16M', path]) || run('mkfs.ext4', ['-q', '-N', `${inodes}`, path]);

export const remount = (point: string, options: string): string =>
  run('mount', ['-o', `remount,${options}`, point]);

/**
 * A temporary directory for mount points. They are unmounted before it is removed, so that no file
 * is deleted through a mount.
 */
export class MountFixture {
  readonly root: string;
  readonly #points: string[] = [];

  constructor(test: TestContext) {
    this.root = mkdtempSync(join(realpathSync(tmpdir()), 'flockstep-mounts-'));
    test.after(() => this.#remove());
  }

  /** Mounts a file system at `name`. Returns an error message, or '' on success. */
  mount(name: string, words: readonly string[]): string {
    const point = this.#point(name);
    const why = run('mount', [...words, point]);
    if (why === '') this.#points.push(point);
    return why;
  }

  /** Detaches the mount at `name`, even if it is in use. */
  unmount(name: string): void {
    const point = `${this.root}/${name}`;
    const why = run('umount', ['-l', point]);
    if (why !== '') throw new Error(why);
    this.#points.splice(this.#points.indexOf(point), 1);
  }

  /** Mounts the directory `back` with bindfs. Each such mount acts as a separate client. */
  bindfs(back: string, name: string, words: readonly string[]): string {
    const point = this.#point(name);
    const why = run('bindfs', [...words, `${this.root}/${back}`, point]);
    if (why !== '') throw new Error(why);
    this.#points.push(point);
    return point;
  }

  #point(name: string): string {
    const point = `${this.root}/${name}`;
    mkdirSync(point, { recursive: true });
    return point;
  }

  #remove(): void {
    // If a mount is busy, unmount it lazily: it is detached now, and released when no longer in
    // use.
    const left = this.#points
      .toReversed()
      .map((point) => run('umount', [point]) && run('umount', ['-l', point]))
      .filter((why) => why !== '');
    if (left.length > 0) throw new Error(left.join('; '));
    rmSync(this.root, { recursive: true, force: true });
  }
}

/** Mounts a private tmpfs for one test. If that fails, skips the test and returns null. */
export const mountSmall = (test: TestContext, options: string): string | null => {
  const fixture = new MountFixture(test);
  const why = fixture.mount('small', ['-t', 'tmpfs', '-o', `mode=700,${options}`, 'tmpfs']);
  if (why === '') return `${fixture.root}/small`;
  test.skip(why);
  return null;
};
