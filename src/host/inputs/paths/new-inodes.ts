/**
 * Puts a `--makes` path out of reach of a dropped attempt that still has it open [P-352]. That
 * attempt may be on a host that is asleep, or be the work of a daemon that no signal stops.
 *
 * Each file that it may have written is replaced by a copy, rather than removed, because the
 * command may continue from a checkpoint there. The old descriptors then lead to an unlinked inode.
 */
import type { BigIntStats } from 'node:fs';
import { chmod } from 'node:fs/promises';
import type { AttemptControl } from '../../../base/ports/inputs.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { listFirstNames } from '../../../base/strings/words.ts';
import { renameWithRetry, unlinkQuietly } from '../../fs/durable.ts';
import { fileTimesOf, isSameFile } from '../../fs/file-stamp.ts';
import { temporaryName } from '../../fs/user-files.ts';
import { Child } from '../../process/child.ts';
import { copyPrivately } from './kept-copies.ts';
import type { OldOutput } from './old-output.ts';
import { startEntry } from './saved-files.ts';
import { freshLstat, pathIn } from './trees.ts';

type Control = Pick<AttemptControl, 'isWanted' | 'warn'>;

/**
 * The files that an attempt which began at `beganMs` may have open: the path itself, or in a
 * directory, the job's files that it has changed and those that it has created. The user's files
 * are left alone, because a program of theirs that has one open would lose what it writes.
 */
export const filesOfDroppedAttempt = (
  { tree, own, record, creator }: OldOutput,
  beganMs: number,
): string[] => {
  const recorded = new Set(record?.files?.map(({ name }) => name));
  // Without birth times, a changed file counts as new only in a directory that the job created.
  const isNew = (status: BigIntStats): boolean =>
    status.birthtimeNs > 0n
      ? Number(status.birthtimeNs) / 1e6 >= beganMs
      : creator === 'job' && fileTimesOf(status).modifiedMs >= beganMs;
  return [...tree.files]
    .filter(([, status]) => status.isFile())
    .filter(
      ([name, status]) => name === '.' || (!own.has(name) && (recorded.has(name) || isNew(status))),
    )
    .map(([name]) => name);
};

/**
 * Gives `copy` the mode and the ACL of `file`. Node cannot read an ACL, and the mode alone would
 * grant the file's group whatever the ACL's mask allows. Only GNU cp has these options, so this
 * resolves to false if it could copy only the mode.
 */
const copyPermissions = async (
  file: string,
  copy: string,
  { mode }: BigIntStats,
): Promise<boolean> => {
  const args = ['--attributes-only', '--preserve=mode', '--', file, copy];
  const { status } = await new Child('cp', args, { stdio: 'ignore' }).ended;
  if (status !== 0) await chmod(bytesOfText(copy), Number(mode & 0o777n));
  return status === 0;
};

type Replacement = 'done' | 'done-without-acl' | 'unneeded' | 'unwanted';

const replaceByCopy = async (
  file: string,
  status: BigIntStats,
  workspace: string,
  { isWanted }: Control,
): Promise<Replacement> => {
  // The name may be a link, whose target `status` describes, or belong to a later attempt by now.
  const isInPlace = async (): Promise<boolean> => {
    const now = await freshLstat(file);
    return now !== null && isSameFile(status, now);
  };
  if (!(await isInPlace())) return 'unneeded';
  const copyName = `${workspace}/${temporaryName()}`;
  const copy = bytesOfText(copyName);
  try {
    await copyPrivately(bytesOfText(file), copy, status);
    const isAclCopied = await copyPermissions(file, copyName, status);
    if (!(await isWanted())) return 'unwanted';
    if (!(await isInPlace())) return 'unneeded';
    await renameWithRetry(copy, bytesOfText(file));
    return isAclCopied ? 'done' : 'done-without-acl';
  } finally {
    await unlinkQuietly(copy);
  }
};

/**
 * Gives the files `names` new inodes. Resolves to false if the command must not start. Throws if a
 * file cannot be copied, because the new output could then be mixed with the old attempt's.
 *
 * This master may itself stall and be replaced. Its successor begins by emptying the directory in
 * which the copies are made, so a late rename cannot put an old copy over the finished output.
 */
export const giveNewInodes = async (
  { path, tree }: OldOutput,
  names: readonly string[],
  control: Control,
): Promise<boolean> => {
  if (names.length === 0) return true;
  const workspace = await startEntry(path);
  const withoutAcl: string[] = [];
  for (const name of names) {
    const [file, status] = [pathIn(tree.root, name), tree.files.get(name) as BigIntStats];
    const replacement = await replaceByCopy(file, status, workspace, control);
    if (replacement === 'unwanted') return false;
    if (replacement === 'done-without-acl') withoutAcl.push(file);
  }
  if (withoutAcl.length > 0)
    control.warn(
      `the takeover kept the mode of ${listFirstNames(withoutAcl)}, but GNU cp is missing or ` +
        'could not copy ACLs; if you had set one, set it again',
    );
  return true;
};
