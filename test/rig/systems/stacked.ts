/**
 * Test file systems that mount one local directory twice: bindfs, overlayfs, and the "lying" FUSE
 * file system, which simulates broken locks and stale caches.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { buildLyingFileSystem, type LyingSettings } from '../../../src/testing/faults/index.ts';
import { CLIENT_NAMES } from '../network.ts';
import { isMounted, mountClient, run, startDaemon, untilReady, type Daemon } from '../processes.ts';
import type { Client, Fault, Rig, RigSpec } from '../rig.ts';

const clientOf = (directory: string, name: string): Client =>
  mountClient(name, join(directory, name), join(directory, `local-${name}`));

const bindfsUp = async (directory: string, options: readonly string[]): Promise<Rig> => {
  const back = join(directory, 'back');
  mkdirSync(back);
  const daemons: Daemon[] = [];
  for (const name of CLIENT_NAMES) {
    const point = join(directory, name);
    mkdirSync(point);
    const log = join(directory, 'log', name);
    const daemon = startDaemon(`bindfs ${name}`, ['bindfs', '-f', ...options, back, point], {
      log,
    });
    await untilReady(daemon, () => isMounted(point), `the mount ${name}`);
    daemons.push(daemon);
  }
  const pause: Fault = {
    what: 'SIGSTOP to both bindfs processes',
    begin: async () => daemons.forEach(({ signal }) => signal('SIGSTOP')),
    heal: async () => daemons.forEach(({ signal }) => signal('SIGCONT')),
  };
  const clients = [clientOf(directory, 'a'), clientOf(directory, 'b')] as const;
  return { clients, faults: { 'server-pause': pause }, lockLeaseMs: null, isSlow: false };
};

const BINDFS = { programs: { bindfs: 'bindfs' }, packages: ['bindfs'], devices: ['/dev/fuse'] };

export const bindfs: RigSpec = {
  ...BINDFS,
  name: 'bindfs',
  title: 'bindfs with lock forwarding, twice over one directory',
  expected: { kind: 'qualifies' },
  // bindfs requires --multithreaded for lock forwarding.
  up: (directory) => bindfsUp(directory, ['--multithreaded', '--enable-lock-forwarding']),
};

export const bindfsNoLocks: RigSpec = {
  ...BINDFS,
  name: 'bindfs-no-forwarding',
  title: 'bindfs without lock forwarding',
  expected: { kind: 'refused', status: 65, cause: /lock.forwarding|fuse-locks/i },
  up: (directory) => bindfsUp(directory, ['--multithreaded']),
};

const lyingWith = (settings: LyingSettings): Omit<RigSpec, 'name' | 'title' | 'expected'> => ({
  programs: { cc: 'gcc', 'pkg-config': 'pkg-config' },
  packages: ['libfuse3-dev'],
  devices: ['/dev/fuse'],
  up: async (directory) => {
    const backing = join(directory, 'backing');
    mkdirSync(backing);
    const lying = buildLyingFileSystem(directory);
    for (const name of CLIENT_NAMES) {
      const point = join(directory, name);
      mkdirSync(point);
      await lying.mount({ backing, point, settings });
    }
    const clients = [clientOf(directory, 'a'), clientOf(directory, 'b')] as const;
    return { clients, faults: {}, lockLeaseMs: null, isSlow: false };
  },
});

export const lyingFuse: RigSpec = {
  name: 'lying-fuse',
  title: 'a FUSE file system that answers for locks and keeps them for each mount',
  // No mount option reveals this defect, so only the lock proof can detect it.
  expected: { kind: 'refused', status: 65, cause: /got the lock while another master held it/ },
  ...lyingWith({ locks: 'local' }),
};

export const oneLockFuse: RigSpec = {
  name: 'one-lock-fuse',
  title: 'a FUSE file system that refuses a mount its second lock',
  expected: { kind: 'refused', status: 65, cause: /refuses a client that has another lock/ },
  ...lyingWith({ locks: 'one' }),
};

/**
 * Caches never expire during a test, so a command that relies on cached data fails instead of
 * merely being slow.
 */
const HOUR_MS = 3_600_000;
export const NFS_LIKE: LyingSettings = {
  'attributes-ms': HOUR_MS,
  'absent-ms': HOUR_MS,
  'close-to-open': 1,
  'large-inodes': 1,
};

export const cachingFuse: RigSpec = {
  name: 'caching-fuse',
  title: 'a FUSE file system with the caches of NFS and inode numbers above 2^63',
  expected: { kind: 'qualifies' },
  ...lyingWith(NFS_LIKE),
};

export const overlayTwins: RigSpec = {
  name: 'overlay-twins',
  title: 'two overlays over one lower directory',
  // Each mount has its own upper directory, so neither sees the other's writes.
  expected: { kind: 'refused', status: 65, cause: /overlay/i },
  programs: { mount: 'mount' },
  packages: [],
  devices: [],
  up: async (directory) => {
    // Use tmpfs, because an overlay cannot be stored on another overlay, and a container's root
    // often is one.
    run('mount', '-t', 'tmpfs', 'overlays', directory);
    mkdirSync(join(directory, 'lower'));
    for (const name of CLIENT_NAMES) {
      const [upper, work] = [join(directory, `upper-${name}`), join(directory, `work-${name}`)];
      const point = join(directory, name);
      for (const path of [upper, work, point]) mkdirSync(path);
      const layers = `lowerdir=${join(directory, 'lower')},upperdir=${upper},workdir=${work}`;
      run('mount', '-t', 'overlay', '-o', layers, `overlay-${name}`, point);
    }
    const clients = [clientOf(directory, 'a'), clientOf(directory, 'b')] as const;
    return { clients, faults: {}, lockLeaseMs: null, isSlow: false };
  },
};
