/**
 * Creates a sparse disk image for a test file server, and provides faults that fill it or make it
 * read-only.
 */
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  rmSync,
  statfsSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { run } from './processes.ts';
import type { Fault } from './rig.ts';

export interface Disk {
  readonly directory: string;
  /**
   * Makes the disk read-only as the kernel does after a disk error, even while files are open.
   * Earlier writes are flushed first, because a server that acknowledges unflushed writes has been
   * seen to lose them.
   */
  readonly makeReadOnly: () => void;
  /** Checks the disk and remounts it. All files on it must be closed. */
  readonly mountAgain: () => void;
}

/** Creates an ext4 image and mounts it through a loop device. */
export const makeDisk = (directory: string, sizeMiB: number): Disk => {
  const point = join(directory, 'disk');
  mkdirSync(point);
  const image = join(directory, 'disk.img');
  run('truncate', '-s', `${sizeMiB}M`, image);
  const lazily = 'lazy_itable_init=1,lazy_journal_init=1,nodiscard';
  run('mkfs.ext4', '-q', '-E', lazily, '-m', '0', image);
  const mount = (): void =>
    void run('mount', '-o', 'loop,noinit_itable,errors=remount-ro', '-t', 'ext4', image, point);
  mount();
  return {
    directory: point,
    makeReadOnly: () => {
      const device = basename(run('findmnt', '-n', '-o', 'SOURCE', point).trim());
      run('fsfreeze', '-f', point);
      writeFileSync(`/sys/fs/ext4/${device}/trigger_fs_error`, 'made read-only by a rig\n');
      run('fsfreeze', '-u', point);
    },
    mountAgain: () => {
      run('umount', point);
      // Ignore the exit status, because e2fsck exits with 1 after repairing errors.
      spawnSync('e2fsck', ['-p', image], { stdio: 'ignore' });
      mount();
    },
  };
};

const BLOCK = Buffer.alloc(1 << 20, 1);
const SMALL = Buffer.alloc(4096, 1);

const fill = (path: string): void => {
  // Allocate nearly all free blocks without writing them. The writes below consume the rest.
  const { bavail, bsize } = statfsSync(dirname(path));
  spawnSync('fallocate', ['-l', `${bavail * bsize}`, path], { stdio: 'ignore' });
  const descriptor = openSync(path, 'a');
  try {
    for (const block of [BLOCK, SMALL]) {
      try {
        for (;;) writeSync(descriptor, block);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
      }
    }
    fsyncSync(descriptor);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  } finally {
    closeSync(descriptor);
  }
};

export const fillDisk = (directory: string): Pick<Fault, 'begin' | 'heal' | 'countsFromBegun'> => ({
  countsFromBegun: true,
  begin: async () => fill(join(directory, 'filler')),
  heal: async () => rmSync(join(directory, 'filler'), { force: true }),
});

/**
 * Returns a fault that makes a server's disk read-only. Healing it stops the server, remounts the
 * disk and restarts the server.
 */
export const breakDisk = (
  disk: Disk,
  whose: string,
  server: { readonly stop: () => Promise<void>; readonly start: () => Promise<void> },
): Fault => ({
  what: `an error made the kernel turn ${whose} disk read-only; healed by a check and a new mount`,
  begin: async () => disk.makeReadOnly(),
  heal: async () => {
    await server.stop();
    disk.mountAgain();
    await server.start();
  },
});
