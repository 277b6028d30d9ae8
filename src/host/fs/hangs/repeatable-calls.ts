/** Decides, for each kind of file call, whether it can be repeated after an outage [P-336]. */
import { constants } from 'node:fs';
import type { CallName } from './blocking-call.ts';
import type { Access } from './directory-probes.ts';

export interface CallRule {
  readonly access: Access;
  readonly isRepeatable: boolean;
  /**
   * The errno with which a repeated call fails if the first one took effect despite its error. The
   * caller then gets the first error, and must check the outcome as after a lost reply.
   */
  readonly errnoIfDone?: 'EEXIST' | 'ENOENT';
}

const READ: CallRule = { access: 'read', isRepeatable: true };
const IDEMPOTENT_WRITE: CallRule = { access: 'write', isRepeatable: true };
const CREATION: CallRule = { ...IDEMPOTENT_WRITE, errnoIfDone: 'EEXIST' };
/**
 * The error may be about earlier writes, whose data the kernel has dropped. A second call could
 * succeed all the same, so the caller must write the whole file again.
 */
const FLUSH: CallRule = { access: 'write', isRepeatable: false };

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_WRONLY } = constants;

const ruleOfFlags = (flags: unknown): CallRule => {
  const has = (bits: number, letters: RegExp): boolean =>
    typeof flags === 'number'
      ? (flags & bits) !== 0
      : typeof flags === 'string' && letters.test(flags);
  if (has(O_EXCL, /x/)) return CREATION;
  return has(O_WRONLY | O_RDWR | O_CREAT | O_APPEND, /[wa+]/) ? IDEMPOTENT_WRITE : READ;
};

/** Only a write that starts with an empty file can be repeated. */
const ruleOfWholeFile = ([file, , options]: readonly unknown[]): CallRule => {
  const { flag = 'w' } = (options ?? {}) as { flag?: unknown };
  const startsEmpty = typeof file !== 'number' && (flag === 'w' || flag === 'wx');
  return startsEmpty ? ruleOfFlags(flag) : FLUSH;
};

/** `given` holds the call's arguments. For a method of a handle, the first is its descriptor. */
export const ruleOf = (name: CallName, given: readonly unknown[]): CallRule => {
  switch (name) {
    case 'stat':
    case 'lstat':
    case 'fstat':
    case 'statfs':
    case 'access':
    case 'exists':
    case 'readlink':
    case 'realpath':
    case 'opendir':
    case 'readdir':
    case 'watch':
    case 'flock':
    case 'fcntl':
      return READ;
    // A directory handle has no descriptor. It drops the entries that it read before the error.
    case 'read':
      return { access: 'read', isRepeatable: given[0] !== undefined };
    // Through a descriptor, a second read would start where the first one failed.
    case 'readFile':
      return { access: 'read', isRepeatable: typeof given[0] !== 'number' };
    case 'open':
      return ruleOfFlags(given[1]);
    case 'writeFile':
      return ruleOfWholeFile(given);
    case 'link':
    case 'symlink':
    case 'mkdir':
    case 'copyFile':
      return CREATION;
    case 'rename':
      return { ...IDEMPOTENT_WRITE, errnoIfDone: 'ENOENT' };
    case 'unlink':
    case 'rmdir':
    case 'mkdtemp':
    case 'chmod':
    case 'utimes':
    case 'lutimes':
    case 'futimes':
      return IDEMPOTENT_WRITE;
    case 'write':
    case 'writev':
    case 'appendFile':
    case 'ftruncate':
    case 'fsync':
    case 'fdatasync':
    case 'close':
      return FLUSH;
  }
};
