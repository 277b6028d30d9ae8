/**
 * Checks that a command makes the paths that `--makes` declares, and compares them later.
 *
 * A path may be left from an earlier attempt, which may have been killed halfway. Nothing of the user's
 * is removed, so the path counts as made only if its status differs from that before the command.
 */
import type { BigIntStats } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DeclaredPath } from '../../base/template/declared-paths.ts';
import { directoryOf } from '../fs/file-names.ts';
import {
  cachedInputStatus,
  changeBetween,
  fileStatusOf,
  freshInputStatus,
  keyAcrossMounts,
  stampOf,
  statRenewedInput,
} from '../fs/file-stamp.ts';
import { lstatInput, makeInputDirectory } from '../fs/input-calls.ts';
import type { FaultOfMade, Made, PreparedPaths } from '../../base/ports/inputs.ts';
import { NOT_RUN } from '../../base/ports/store.ts';
import { errnoOf } from '../../base/records/errors.ts';
import type { MadePath } from '../../base/records/items/item.ts';
import { bytesOfText, escapeRawBytes } from '../../base/strings/bytes.ts';
import { FileClocks } from './files/file-clocks.ts';
import {
  digestsOf,
  fileDiffers,
  filesExcept,
  hasDigests,
  headOf,
  stateAt,
  type PathState,
} from './path-states.ts';
import { ignoreFailure, onFailure } from '../../base/records/expected-failures.ts';

interface Look extends PathState {
  /** The status of the name itself (lstat), because `ln -sf` leaves the target of a link as it was. */
  readonly link: BigIntStats;
}

const clocks = new FileClocks();

const lookAt = async (path: string): Promise<Look | null> => {
  const state = await stateAt(path, freshInputStatus);
  const link = state && (await lstatInput(bytesOfText(path)).catch(onFailure(null)));
  return state && { ...state, link: link ?? state.status };
};

const statusesOf = ({ link, status, listing }: Look): Map<string, BigIntStats> =>
  new Map([['.', status], ['..', link], ...(listing ?? [])]);

/** A directory that is too large to list may have been written below its top. */
const isLeftAlone = (before: Look, after: Look): boolean => {
  const [old, now] = [statusesOf(before), statusesOf(after)];
  if (after.listing === null || old.size !== now.size) return false;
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
  if (status.isDirectory())
    return {
      ...entry,
      directory: listing ? digestsOf(filesExcept(listing, [])) : { unlisted: true },
    };
  if (!status.isFile()) return entry;
  const head = await headOf(path, status);
  return {
    ...entry,
    file: {
      ...stampOf(status),
      inode: keyAcrossMounts(status),
      ...(head !== undefined && { head }),
    },
  };
};

/** Resolves to what is at the path before the command. */
const prepare = async ({ path, kind }: DeclaredPath): Promise<Look | null> => {
  const before = kind === 'own' ? await lookAt(path) : null;
  if (before === null) {
    const parent = directoryOf(bytesOfText(path));
    if ((await cachedInputStatus(parent))?.isDirectory() !== true) await makeInputDirectory(parent);
    return null;
  }
  // Another write within the same tick of the file system's clock would not show.
  const waitsMs = [...statusesOf(before).values()].map((each) => clocks.waitMs(fileStatusOf(each)));
  const waitMs = waitsMs.reduce((longest, each) => Math.max(longest, each), 0);
  if (waitMs > 0) await sleep(Math.ceil(waitMs));
  return before;
};

const findMade = async (
  paths: readonly DeclaredPath[],
  before: readonly (Look | null)[],
): Promise<Made> => {
  const made: MadePath[] = [];
  for (const [at, declared] of paths.entries()) {
    const { template, path, kind } = declared;
    if (kind === 'common') continue;
    const [old = null, now] = [before[at], await lookAt(path)];
    const failure = `did not make ${escapeRawBytes(kind === 'out' ? template : path)} (--makes)`;
    if (now === null) return { failure };
    if (old !== null && isLeftAlone(old, now))
      return { failure: `${failure}; if the command skips what exists, remove the old one` };
    if (kind === 'own') made.push(await recordOf(declared, now));
  }
  return { made };
};

/** Implements `InputPort.prepareDeclared`. */
export const prepareDeclared = async (paths: readonly DeclaredPath[]): Promise<PreparedPaths> => {
  const unfit = paths.find(({ refusal }) => refusal !== undefined)?.refusal;
  if (unfit !== undefined) return { refusal: NOT_RUN + escapeRawBytes(unfit) };
  const before: (Look | null)[] = [];
  for (const declared of paths)
    try {
      before.push(await prepare(declared));
    } catch (error) {
      const errno = errnoOf(error);
      if (errno === undefined) throw error;
      const why = `the directory of ${escapeRawBytes(declared.path)} (--makes) cannot be made: ${errno}`;
      return { refusal: NOT_RUN + why };
    }
  return { findMade: () => findMade(paths, before) };
};

/** A path that this user may not look at does not count as missing. */
const isDenied = (path: Buffer): Promise<boolean> =>
  lstatInput(path).then(
    () => false,
    (error: unknown) => {
      ignoreFailure(error);
      return errnoOf(error) === 'EACCES';
    },
  );

export const faultOfMade: FaultOfMade = async ({ name: path, file, directory }) => {
  const bytes = bytesOfText(path);
  // If only the existence of the path was recorded, a stat suffices, which saves opening the file.
  const found = (file ?? directory) ? null : await statRenewedInput(bytes).catch(onFailure(null));
  const status = found ?? (await freshInputStatus(bytes));
  if (status === null) return (await isDenied(bytes)) ? null : 'is missing';
  if (file !== undefined)
    return status.isFile() && !(await fileDiffers(path, file, status)) ? null : 'has changed';
  if (directory === undefined || directory.unlisted === true) return null;
  const { listing } = (await stateAt(path, freshInputStatus)) ?? {};
  return listing && hasDigests(filesExcept(listing, []), directory) ? null : 'has changed';
};
