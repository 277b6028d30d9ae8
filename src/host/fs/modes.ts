/**
 * Decides who may read what a job stores: nobody who may not read its source (docs/SECURITY.md).
 * Only mode bits are compared, because Node cannot read an ACL.
 */
import type { Stats } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';
import { isAbsent } from './presence.ts';

/**
 * The modes of new directories and files. They allow reading by everyone, so the umask alone
 * decides who may read an ordinary job. They never allow writing by everyone, because masters
 * refuse to work in a world-writable directory.
 */
export const DIRECTORY_MODE = 0o775;
export const FILE_MODE = 0o664;
export const PRIVATE_FILE_MODE = 0o600;

/** The permission bits of each class of users. */
export const OWNER = 0o700;
export const GROUP = 0o070;
export const OTHERS = 0o007;
export const EVERYONE = OWNER | GROUP | OTHERS;

const READ = 0o444;
export const SEARCH = 0o111;

/** The classes that may use a source with this status, from the view of a file of group `gid`. */
export const readersOf = (source: Pick<Stats, 'mode' | 'gid' | 'isFile'>, gid: number): number => {
  const granted = source.mode & (source.isFile() ? READ : SEARCH);
  const admitsGroup = (granted & (source.gid === gid ? GROUP : OTHERS)) !== 0;
  return OWNER | (admitsGroup ? GROUP : 0) | ((granted & OTHERS) !== 0 ? OTHERS : 0);
};

const realTextOf = async (path: string | Buffer): Promise<string> =>
  textOfBytes(await realpath(typeof path === 'string' ? bytesOfText(path) : path, 'buffer'));

/**
 * The classes that may read the content of `source` in `directory`, under the group `gid`. The
 * directories above the source count too, except for those that protect `directory` as well. A
 * pipe or a terminal has no readers to compare, and counts as public, like a command line.
 */
export const audienceOf = async (
  source: string | Buffer,
  directory: string,
  gid: number,
): Promise<number> => {
  try {
    const place = join(await realTextOf(directory), '/');
    let audience = EVERYONE;
    let path = await realTextOf(source);
    for (; !place.startsWith(join(path, '/')); path = dirname(path)) {
      const status = await stat(bytesOfText(path));
      if (!status.isFile() && !status.isDirectory()) return EVERYONE;
      audience &= readersOf(status, gid);
    }
    return audience;
  } catch (error) {
    ignoreFailure(error);
    return isAbsent(error) ? EVERYONE : OWNER;
  }
};

const SETGID = 0o2000;

/** The mode for a new copy of `source` in `directory`. */
export const modeOfCopy = async (source: string | Buffer, directory: string): Promise<number> => {
  const parent = await stat(directory).catch(ignoreFailure);
  const gid = parent && (parent.mode & SETGID) !== 0 ? parent.gid : (process.getegid?.() ?? 0);
  return FILE_MODE & (await audienceOf(source, directory, gid));
};
