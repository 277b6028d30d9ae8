/**
 * Reads the cluster key, a secret shared by all masters of a run. It is stored on each host or in a
 * shared home directory.
 *
 * The key must be a regular file, or a link to one, that this user owns and no other user can
 * access. It has 32 to 4096 bytes, all of which are significant, including a trailing newline. Each
 * error is one actionable line that reveals nothing about the key.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { FlockstepError, errnoOf, messageOf } from '../../base/errors/errors.ts';
import { CLUSTER_KEY_BYTES } from '../../base/records/cluster-key.ts';

const keyError = (path: string, why: string): FlockstepError =>
  new FlockstepError('E_USAGE', `--cluster-key ${path}: ${why}`);

/** The permission bits of group and others. */
const GROUP_AND_OTHER_BITS = 0o077;

export const readClusterKey = (path: string): Uint8Array => {
  let descriptor: number;
  try {
    // With O_NONBLOCK, a FIFO cannot hang the master.
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (error) {
    throw keyError(path, errnoOf(error) === 'ENOENT' ? 'does not exist' : messageOf(error));
  }
  try {
    const status = fstatSync(descriptor);
    if (!status.isFile()) throw keyError(path, 'is not a regular file');
    const uid = process.getuid?.() ?? status.uid;
    if (status.uid !== uid)
      throw keyError(path, `belongs to user ${status.uid}, not to the current user (${uid})`);
    if ((status.mode & GROUP_AND_OTHER_BITS) !== 0)
      throw keyError(
        path,
        `is accessible by other users (mode ${(status.mode & 0o7777).toString(8).padStart(4, '0')}); ` +
          `run chmod 600 on it`,
      );
    const { min, max } = CLUSTER_KEY_BYTES;
    if (status.size < min || status.size > max)
      throw keyError(path, `has ${status.size} bytes; expected ${min} to ${max}`);
    const key = readFileSync(descriptor);
    if (key.length !== status.size) throw keyError(path, 'changed while being read');
    return key;
  } finally {
    closeSync(descriptor);
  }
};
