/**
 * Gives a command a large file of an earlier job without copying it, and so that writing to it cannot
 * change that job. The first of these ways that works here is taken:
 *
 *   a clone           on a file system that shares blocks between files
 *   a link            after the stored file has lost its write permission
 *   a link, as root   in a mount namespace of the command, in which the file is read-only
 *
 * A command can undo the last two, with chmod or umount; damage.ts notices what it then writes.
 * An ordinary user could mount only in a user namespace. There, setuid programs do not work and all
 * other users' files belong to nobody, so a command would behave differently with a large input.
 */
import { constants } from 'node:fs';
import { access, chmod, copyFile, link, symlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { runProgram } from '../batch/program.ts';
import { locateHere } from '../../host/process/locate-program.ts';
import { textOfBytes } from '../../base/strings/bytes.ts';

/** Each mount starts a process. With more files, the whole input directory is one mount. */
const MOUNTS_MAX = 32;
const PROBE_TIMEOUT_MS = 30_000;
const MOUNTING =
  'while [ "$1" != -- ]; do "$0" -n --bind -o ro "$1" "$1" || exit 126; shift; done; shift; exec -- "$@"';

/** Bash passes exported functions on, which dash drops. With -p it runs no file of the user. */
const readOnlyPrefix = (paths: readonly string[]): string[] => {
  const program = (name: string): string => locateHere(name).file ?? name;
  return [
    program('unshare'),
    '--mount',
    '--propagation=slave',
    program('bash'),
    '-pc',
    MOUNTING,
    program('mount'),
    ...paths,
    '--',
  ];
};

let mayMount: Promise<boolean> | undefined;

/** Root in a container usually may not. */
const probeMounts = (directory: string): Promise<boolean> =>
  runProgram([...readOnlyPrefix([directory]), 'test', '!', '-w', directory], {
    environment: process.env,
    timeoutMs: PROBE_TIMEOUT_MS,
  }).then(
    () => true,
    () => false,
  );

const succeeds = (call: Promise<void>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );

export const clone = (source: string, target: Buffer): Promise<boolean> =>
  succeeds(copyFile(source, target, constants.COPYFILE_FICLONE_FORCE | constants.COPYFILE_EXCL));

/** The linked files in one input directory. */
export class LinkedFiles {
  private readonly root: string;
  private readonly isRoot = process.geteuid?.() === 0;
  private readonly files: string[] = [];
  /** The `files/` directories into which symbolic links lead. */
  private readonly stores = new Set<string>();

  constructor(root: string) {
    this.root = root;
  }

  /** The words that must precede the command. */
  get prefix(): string[] {
    const paths = [...(this.files.length > MOUNTS_MAX ? [this.root] : this.files), ...this.stores];
    return this.isRoot && paths.length > 0 ? readOnlyPrefix(paths) : [];
  }

  /** Resolves to false if the file cannot be protected, and must be copied. */
  async link(source: string, target: Buffer, mode: number): Promise<boolean> {
    if (!(await this.protect(source, mode))) return false;
    if (await succeeds(link(source, target))) this.files.push(textOfBytes(target));
    else if (await succeeds(symlink(source, target))) this.stores.add(dirname(dirname(source)));
    else return false;
    return true;
  }

  private async protect(source: string, mode: number): Promise<boolean> {
    if (this.isRoot) return (mayMount ??= probeMounts(this.root));
    if ((mode & 0o222) !== 0) await succeeds(chmod(source, mode & 0o7555));
    return !(await succeeds(access(source, constants.W_OK)));
  }
}
