/** Finds out whether the attempts of this job have made all that is at a declared path. */
import type { BigIntStats } from 'node:fs';
import type { EarlierAttempt } from '../../../base/ports/inputs.ts';
import type { DeclaredOutput } from '../../../base/records/generated/declared-output.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { isYours } from '../../../base/strings/yours.ts';
import { cachedStatusAsync, changeBetween, identityKey, timesOf } from '../../fs/file-stamp.ts';
import { faultOfMade, fileRecordOf } from './made-paths.ts';
import { HEARTBEAT_MS, type OutputRecords } from './output-records.ts';
import { digestsOfAll, fitsDigests } from './path-states.ts';
import { cachedLstat, holdsNothing, readTree, type Tree } from './trees.ts';

export interface Ownership {
  /** When the last attempt ended, the path had only what attempts of this job have made. */
  readonly isCreated: boolean;
  /** The path differs from what the last attempt has left. */
  readonly isChanged: boolean;
  /** An attempt has written the path, but has left no record of what it found there. */
  readonly isUnrecorded?: boolean;
  /** No attempt has had the path. Whatever is younger than the job then counts as a change. */
  readonly isNewToJob?: boolean;
  /** When the last attempt ended, or else when the job began. */
  readonly leftMs?: number;
}

/** What is known of a path beyond its files. */
export interface Evidence {
  readonly records: OutputRecords;
  /** The last attempt with this path in the ledger. */
  readonly earlier?: EarlierAttempt | undefined;
  /** The path is the item's input or one of its values. */
  readonly isInput?: boolean;
  /** Whether a path that the command names is absent, so that the command may have moved it. */
  readonly lacksSource: () => Promise<boolean>;
}

export const isOwn = ({ isCreated, isChanged }: Ownership): boolean => isCreated && !isChanged;

const UNKNOWN: Ownership = { isCreated: false, isChanged: false };

/** How long after its master's last heartbeat a command may still have written. */
const AFTER_HEARTBEAT_MS = HEARTBEAT_MS + 3_000;
/** How far the clocks of two file systems may differ. More costs a needless `NAME.yours`. */
const SKEW_MS = 2_000;
/** How far the time of a command's write may lie outside the period that the ledger gives. */
const MARGIN_MS = 50;

/** The earliest time that `status` can have if it is younger than the record. */
const earliestAfter = (record: BigIntStats, status: BigIntStats): number =>
  timesOf(record).modifiedMs - (record.dev === status.dev ? 0 : SKEW_MS);

/** Whether one of these files was moved here from elsewhere, and so may have no other copy. */
const hasOlderFile = async (
  statuses: readonly BigIntStats[],
  record: BigIntStats,
  { lacksSource }: Evidence,
): Promise<boolean> => {
  let mayBeMoved = false;
  for (const status of statuses.filter((each) => each.isFile() && each.nlink === 1n)) {
    const { bornMs, changedMs, modifiedMs } = timesOf(status);
    const earliestMs = earliestAfter(record, status);
    if ((bornMs ?? changedMs) < earliestMs) return true;
    // Without a birth time, as on NFS, `mv` leaves the same times as `tar x` and `cp -p`.
    mayBeMoved ||= bornMs === null && modifiedMs < earliestMs;
  }
  return mayBeMoved && lacksSource();
};

/** Whether a name was added or written after the time of all these files, when no command ran any more. */
const hasLaterChange = (tree: Tree, signsOfLife: readonly BigIntStats[]): boolean =>
  // A copy of the project renews all status change times, and `mv` keeps a modification time.
  (['modifiedMs', 'changedMs'] as const).some((time) => {
    const lastMs = Math.max(...signsOfLife.map((status) => timesOf(status)[time]));
    return [...tree.values()].some((status) => timesOf(status)[time] > lastMs + AFTER_HEARTBEAT_MS);
  });

/**
 * For an attempt that ran without the declaration, or under release 0.2.0 or older. The ledger does not
 * say what such an attempt has found, so each file must have been created while its command ran.
 */
const ownershipByLedger = async (
  path: string,
  tree: Tree,
  { startMs, endMs, made }: EarlierAttempt,
  records: OutputRecords,
): Promise<Ownership> => {
  const job = await records.startOfJob();
  // The clocks of a host and of a file server may differ, so a file must be young enough by both.
  const fromMs = Math.max(startMs - MARGIN_MS, job === null ? Infinity : timesOf(job).modifiedMs);
  const times = [...tree.values()].filter((status) => !status.isDirectory()).map(timesOf);
  const hasOlder = times.some(
    ({ modifiedMs, bornMs }) => Math.min(modifiedMs, bornMs ?? 0) < fromMs,
  );
  const hasLater = times.some(({ modifiedMs }) => modifiedMs > endMs + MARGIN_MS);
  const isChanged =
    made === undefined ? hasLater : (await faultOfMade({ ...made, name: path })) !== null;
  return { isCreated: !hasOlder && !hasLater, isChanged, isUnrecorded: true, leftMs: endMs };
};

/** A case that was renamed or copied is a new item, and may bring corrected output with it. */
const ownershipOfNew = async (tree: Tree, { records, isInput }: Evidence): Promise<Ownership> => {
  const job = await records.startOfJob();
  // A command that declares its input file is meant to edit it.
  if (job === null || (isInput === true && tree.size === 1)) return UNKNOWN;
  const leftMs = timesOf(job).modifiedMs;
  const isChanged = [...tree.values()].some(
    (status) => status.isFile() && timesOf(status).modifiedMs > leftMs,
  );
  return { isCreated: false, isChanged, isNewToJob: true, leftMs };
};

/** `tree` is what is at the path now. */
export const ownershipOf = async (
  path: string,
  tree: Tree | null,
  evidence: Evidence,
): Promise<Ownership> => {
  const { records, earlier } = evidence;
  if (tree === null) return UNKNOWN;
  if (holdsNothing(tree)) return { isCreated: true, isChanged: false };
  const stored = await records.read(path);
  if (stored === null)
    return earlier === undefined
      ? ownershipOfNew(tree, evidence)
      : ownershipByLedger(path, tree, earlier, records);
  const { record, status } = stored;
  if (record === null) return { isCreated: false, isChanged: true };
  const { found, left } = record;
  const leftMs = timesOf(status).modifiedMs;
  if (left === undefined) {
    const heartbeat = (await records.lastHeartbeatOf(record)) ?? status;
    // Older output that was there before the command cannot be told from a backup that was put back.
    const wasEmpty = found === 'nothing';
    const hasOlder = wasEmpty && (await hasOlderFile([...tree.values()], status, evidence));
    return {
      isCreated: wasEmpty,
      isChanged: hasOlder || hasLaterChange(tree, [status, heartbeat]),
      leftMs: Math.max(leftMs, timesOf(heartbeat).modifiedMs) + AFTER_HEARTBEAT_MS,
    };
  }
  const isCreated = found !== 'foreign';
  const { file } = left;
  if (file !== undefined && (await faultOfMade({ name: path, file })) !== null)
    return { isCreated, isChanged: true };
  // A small file is compared by its content, so its time does not count.
  const isSameFile = file !== undefined && tree.get('.')?.isFile() === true;
  return { isCreated, isChanged: !isSameFile && !fitsDigests([...tree], left.tree), leftMs };
};

/** Await this before the command starts, and call the function that it resolves to after the command. */
export const recordAttempt = async (
  { path, tree: old }: { readonly path: string; readonly tree: Tree | null },
  found: DeclaredOutput['found'],
  evidence: Evidence,
): Promise<() => Promise<void>> => {
  const end = await evidence.records.begin(path, found);
  const oldRoot = old?.get('.');
  const known = new Set(found === 'own' ? Array.from(old?.values() ?? [], identityKey) : []);
  return () =>
    end(async (begun) => {
      const tree = await readTree(path, cachedLstat);
      if (tree === null) return { found: 'foreign', left: { tree: {} } };
      const root = tree.get('.');
      // A command writes through a link that it leaves alone, whereas its own link may lead to any file.
      const isLeftAlone =
        root !== undefined && oldRoot !== undefined && changeBetween(oldRoot, root) === 'none';
      const status = isLeftAlone ? await cachedStatusAsync(bytesOfText(path)) : root;
      const added = [...tree.values()].filter((each) => !known.has(identityKey(each)));
      return {
        found:
          [...tree.keys()].some(isYours) || (await hasOlderFile(added, begun, evidence))
            ? 'foreign'
            : found,
        left: {
          tree: digestsOfAll([...tree]),
          ...(status?.isFile() === true && { file: await fileRecordOf(path, status) }),
        },
      };
    });
};
