/**
 * Checks that a command makes the paths that `--makes` declares, and compares them later.
 *
 * A path may be left from an earlier attempt, which may have been killed halfway. Only `--clean` removes
 * it, so the path counts as made only if its status differs from that before the command.
 */
import type { BigIntStats } from 'node:fs';
import { relative, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DeclaredPath } from '../../../base/template/declared-paths.ts';
import { shellLine } from '../../../base/template/expansion.ts';
import { directoryOf } from '../../fs/file-names.ts';
import {
  cachedStatusAsync,
  changeBetween,
  fileStatusOf,
  freshStatusAsync,
  isSameFile,
  keyAcrossMounts,
  modifiedUsOf,
  stampOf,
  renewedStatAsync,
} from '../../fs/file-stamp.ts';
import { makeInputDirectory } from '../../fs/input-calls.ts';
import type { FaultOfMade, FindMade, Made } from '../../../base/ports/inputs.ts';
import { errnoOf } from '../../../base/errors/errors.ts';
import type { MadePath } from '../../../base/records/items/item.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import { plural, printable } from '../../../base/strings/words.ts';
import { FileClocks } from '../files/file-clocks.ts';
import {
  digestsOf,
  fileDiffers,
  filesExcept,
  hasDigests,
  headOf,
  isCopy,
  readHead,
  stateAt,
  withoutCopies,
  type PathState,
} from './path-states.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { cachedLstat } from './trees.ts';

interface Look extends PathState {
  /** The status of the name itself (lstat), because `ln -sf` leaves the target of a link as it was. */
  readonly link: BigIntStats;
}

const clocks = new FileClocks();
const WHOLE = { isWhole: true };

const lookAt = async (path: string): Promise<Look | null> => {
  const state = await stateAt(path, freshStatusAsync, WHOLE);
  const link = state && (await cachedLstat(path).catch(onFailure(null)));
  return state && { ...state, link: link ?? state.status };
};

const statusesOf = ({ link, status, listing }: Look): Map<string, BigIntStats> =>
  new Map([['.', status], ['..', link], ...(listing ?? [])]);

const isLeftAlone = (before: Look, after: Look): boolean => {
  const [old, now] = [statusesOf(before), statusesOf(after)];
  if (old.size !== now.size) return false;
  return [...now].every(([name, status]) => {
    const earlier = old.get(name);
    return earlier !== undefined && changeBetween(earlier, status) === 'none';
  });
};

const recordOf = async (
  { template, path }: DeclaredPath,
  { status, listing }: Look,
): Promise<MadePath> => {
  const entry = { template, name: path };
  if (listing) return { ...entry, directory: digestsOf(filesExcept(listing, [])) };
  if (!status.isFile()) return entry;
  const head = await headOf(path, status);
  const file = { ...stampOf(status), inode: keyAcrossMounts(status) };
  return { ...entry, file: head === undefined ? file : { ...file, head } };
};

/** Null if the path is absent. */
export const presentMade = async (declared: DeclaredPath): Promise<MadePath | null> => {
  const now = await lookAt(declared.path);
  return now && recordOf(declared, now);
};

/** Resolves to what is at the path before the command. */
const prepare = async ({ path, kind }: DeclaredPath): Promise<Look | null> => {
  const before = kind === 'own' ? await lookAt(path) : null;
  if (before === null) {
    const parent = directoryOf(bytesOfText(path));
    if ((await cachedStatusAsync(parent))?.isDirectory() !== true) await makeInputDirectory(parent);
    return null;
  }
  if (before.status.isFile()) await headOf(path, before.status);
  // Another write within the same tick of the file system's clock would not show.
  const waitsMs = [...statusesOf(before).values()].map((each) => clocks.waitMs(fileStatusOf(each)));
  const waitMs = waitsMs.reduce((longest, each) => Math.max(longest, each), 0);
  if (waitMs > 0) await sleep(Math.ceil(waitMs));
  return before;
};

/** flockstep makes the directory of `--workdir`, so that is no output of the command. */
const hasOnlyWorkdir = (path: string, { listing }: Look, workdir: string | undefined): boolean =>
  workdir !== undefined &&
  isAtOrBelow(resolve(workdir), resolve(path)) &&
  [...(listing?.keys() ?? [])].every((below) => isAtOrBelow(relative(path, workdir), below));

/** Null if nothing suggests that the path still has a part of what was there before the command. */
const leftoverIn = async (
  path: string,
  before: Look,
  after: Look,
  { mayClean, ...preparation }: Preparation & { readonly mayClean: boolean },
): Promise<string | null> => {
  const { name } = preparation;
  const isForeign = preparation.isForeign(path);
  // The job's own old output is at the path of every item, but the user's file concerns only this one.
  const rerun = shellLine(['--rerun', 'all', ...(isForeign && name ? [`--only=${name}`] : [])]);
  const cleanAdvice = mayClean
    ? `repeat the command with --clean ${rerun}`
    : `move it aside and repeat the command with ${rerun}`;
  const kept = filesExcept(before.listing ?? new Map(), []).filter(([below, status]) => {
    const now = after.listing?.get(below);
    return now !== undefined && changeBetween(status, now) === 'none' && !isCopy(below);
  });
  const [first] = kept.map(([below]) => below).toSorted();
  // `--clean` would take a hand-written input away from the command.
  const advice = isForeign
    ? 'if that is your own, declare only the files that the command writes; ' +
      `if you edited it while the command ran, also pass ${rerun} once`
    : `if that is old output, ${cleanAdvice}`;
  if (first !== undefined)
    return `still has ${plural(kept.length, 'file')} from before its command, such as ${first}; ${advice}`;
  const [old, now] = [before.status, after.status];
  if (!old.isFile() || !isSameFile(old, now) || old.size === 0n || old.size >= now.size)
    return null;
  // The command has restored a file that the user had shortened.
  if (preparation.lastBytes(path) === Number(now.size)) return null;
  const isContinued =
    (await headOf(path, old)) === (await readHead(bytesOfText(path), Number(old.size)));
  return isContinued
    ? `has grown from the file that was there before; if the command appends, ${cleanAdvice}`
    : null;
};

/** What a command's declared paths need beyond their names. */
export interface Preparation {
  readonly workdir?: string | undefined;
  /** The absolute paths that the item reads. */
  readonly read: readonly string[];
  /** Whether the path has files that this job has not made. */
  readonly isForeign: (path: string) => boolean;
  /** The size of the file that the last attempt left at the path. */
  readonly lastBytes: (path: string) => number | undefined;
  readonly name: string | null | undefined;
}

const findMade = async (
  paths: readonly DeclaredPath[],
  before: readonly (Look | null)[],
  preparation: Preparation & { readonly isAtLimit: boolean },
): Promise<Made> => {
  const { workdir, read, isAtLimit } = preparation;
  const made: MadePath[] = [];
  const mayClean = paths.every(({ kind, isFixed }) => kind !== 'common' && isFixed !== true);
  let notice: string | undefined;
  for (const [at, declared] of paths.entries()) {
    const { template, path, kind } = declared;
    if (kind === 'common') continue;
    const [old = null, now] = [before[at], await lookAt(path)];
    const failure = `did not make ${escapeRawBytes(kind === 'out' ? template : path)} (--makes)`;
    if (now === null || hasOnlyWorkdir(path, now, workdir)) {
      if (isAtLimit) continue;
      if (now !== null) return { failure: `${failure}: it wrote nothing into its --workdir` };
      return {
        failure: /[*?]/.test(template) ? `${failure}; * and ? are not wildcards there` : failure,
      };
    }
    if (old !== null && isLeftAlone(old, now))
      return {
        failure: `${failure}; if the command skips existing output, ${mayClean ? 'pass --clean' : 'move it aside'}`,
      };
    const isEditedInPlace = now.status.isFile() && read.includes(resolve(path));
    const left =
      old === null || isEditedInPlace
        ? null
        : await leftoverIn(path, old, now, { ...preparation, mayClean });
    if (left !== null) notice ??= printable(escapeRawBytes(`${path} (--makes) ${left}`));
    if (kind === 'own') made.push(await recordOf(declared, now));
  }
  return { made, ...(notice !== undefined && { notice }) };
};

/** Makes the parents of the paths, and notes what is at them before the command. */
export const watchDeclared = async (
  paths: readonly DeclaredPath[],
  preparation: Preparation,
): Promise<{ readonly findMade: FindMade } | { readonly refusal: string }> => {
  const before: (Look | null)[] = [];
  for (const declared of paths)
    try {
      before.push(await prepare(declared));
    } catch (error) {
      const errno = errnoOf(error);
      if (errno === undefined) throw error;
      return { refusal: `the directory of ${declared.path} (--makes) cannot be created: ${errno}` };
    }
  return {
    findMade: (isAtLimit) => findMade(paths, before, { ...preparation, isAtLimit }),
  };
};

/** The clocks of a host and of a file server may differ, so a write must be later by both. */
const isWrittenSince = async (
  path: string,
  status: BigIntStats,
  since: NonNullable<Parameters<FaultOfMade>[1]>,
): Promise<boolean> => {
  const mark = await cachedStatusAsync(bytesOfText(since.path));
  if (mark === null) return false;
  const { listing } =
    (status.isDirectory() ? await stateAt(path, freshStatusAsync, WHOLE) : null) ?? {};
  const statuses = listing
    ? withoutCopies(filesExcept(listing, [])).map(([, each]) => each)
    : [status];
  return statuses.some(
    (each) => modifiedUsOf(each) > Math.max(modifiedUsOf(mark), 1000 * since.ms),
  );
};

export const faultOfMade: FaultOfMade = async ({ name: path, file, directory }, since) => {
  const bytes = bytesOfText(path);
  // If only the existence of the path was recorded, a stat suffices, which saves opening the file.
  const found =
    (file ?? directory ?? since) ? null : await renewedStatAsync(bytes).catch(onFailure(null));
  const status = found ?? (await freshStatusAsync(bytes));
  // A path that cannot be examined, as by another user, does not count as missing.
  if (status === null) return cachedLstat(path).then(() => 'missing' as const, onFailure(null));
  if (since !== undefined) return (await isWrittenSince(path, status, since)) ? 'changed' : null;
  if (file !== undefined)
    return status.isFile() && !(await fileDiffers(path, file, status)) ? null : 'changed';
  if (directory === undefined || directory.unlisted === true) return null;
  const { listing } = (await stateAt(path, freshStatusAsync, WHOLE)) ?? {};
  return listing && hasDigests(filesExcept(listing, []), directory) ? null : 'changed';
};
