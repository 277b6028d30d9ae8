/**
 * Identifies the file system client of this process by the kernel's boot id and the superblock
 * (device number) of the coordination directory's mount.
 *
 * Two processes on one kernel and one mount are one client, even in different containers. Two
 * mounts of a network file system with separate superblocks are two clients. No option, file or
 * environment variable overrides this, and an identity that a test injects is marked as synthetic.
 */
import { constants, fstatSync, readFileSync, statSync } from 'node:fs';
import { hostname, release, type } from 'node:os';
import { invariant } from '../../../base/errors/assert.ts';
import { storeErrorWithAdvice, withStoreError } from '../../../base/errors/errors.ts';
import type { ClientIdentity, IdentityPort } from '../../../base/ports/identity.ts';
import { mountWithFuseOptions } from './mount-options.ts';
import type { FileIdentity } from '../../../base/ports/locks.ts';
import { fileIdentityOf } from '../file-stamp.ts';
import { withOpenedSync } from '../read.ts';
import { BOOT_ID_PATH } from '../../process/incarnation.ts';

const CLIENT_CHARACTERS_MAX = 255;
const ROOT_FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;

export const deviceNumbers = (device: bigint): { major: bigint; minor: bigint } => ({
  major: ((device >> 8n) & 0xfffn) | ((device >> 32n) & ~0xfffn),
  minor: (device & 0xffn) | ((device >> 12n) & ~0xffn & 0xffffffffn),
});

/** Formats st_dev as the kernel does: "major:minor". */
export const deviceText = (device: bigint): string => {
  const { major, minor } = deviceNumbers(device);
  return `${major}:${minor}`;
};

const readBootId = (): string => {
  try {
    return readFileSync(BOOT_ID_PATH, 'utf8').trim();
  } catch (error) {
    const advice = 'flockstep identifies this host by that file, so /proc must be mounted';
    throw storeErrorWithAdvice('read the boot id from', BOOT_ID_PATH, error, advice);
  }
};

const superblockOf = (directory: string): string =>
  withStoreError('look at', directory, () => deviceText(statSync(directory, { bigint: true }).dev));

export class RealIdentity implements IdentityPort {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  observe(): ClientIdentity {
    const client = `${readBootId()}/${superblockOf(this.#directory)}`;
    invariant(client.length <= CLIENT_CHARACTERS_MAX, 'a client identity has 255 characters');
    const mount = mountWithFuseOptions(this.#directory);
    return {
      client,
      synthetic: false,
      host: hostname(),
      pid: process.pid,
      kernel: `${type()} ${release()}`,
      mount: { type: mount.type, source: mount.source, options: mount.options },
    };
  }
}

/** The (st_dev, st_ino) of the directory now at `path`. Comparable only on this client. */
export const directoryIdentity = async (path: string): Promise<FileIdentity> =>
  withStoreError('open directory', path, () =>
    fileIdentityOf(
      withOpenedSync(path, ROOT_FLAGS, (descriptor) => fstatSync(descriptor, { bigint: true })),
    ),
  );
