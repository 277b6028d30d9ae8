/**
 * Finds the finished items whose `--input` file has changed. As in a run, a file need not be read
 * if its stamp (size, timestamp and inode) matches the one that its item recorded
 * (host/inputs/files/identifier.ts).
 */
import { dirname } from 'node:path';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { readRecord } from '../../../base/async/record-reader.ts';
import type { SizeAndTime } from '../../../base/records/items/item-input.ts';
import { isUnhashedContent, unhashedContent } from '../../../base/records/items/item-key.ts';
import { truncateToSeconds } from '../../../base/records/items/stamp.ts';
import { inputFileOf, valuesOf } from '../../../base/records/items/values.ts';
import { layout } from '../../../base/records/layout.ts';
import { identityRuleOf } from '../../../base/records/legacy/identity-rule.ts';
import { JOB } from '../../../base/records/record-kinds.ts';
import { hashFileOrThrow, sha256OfFile } from '../../../host/fs/content.ts';
import { unescapeName } from '../../../host/fs/file-names.ts';
import { fileStatusOf, freshStatusAsync, type FileStatus } from '../../../host/fs/file-stamp.ts';
import { isOncePerContent } from '../../../host/inputs/files/entry.ts';
import { BLOCK_BYTES } from '../../../host/inputs/files/identifier.ts';
import { presentPathOf } from '../../../host/inputs/files/matching.ts';
import { Origins } from '../../../host/inputs/files/origins.ts';
import { isMarkedWith } from '../../../runner/ledger/rules/row-mark.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import type { InputChange } from '../../../runner/plan/plan.ts';
import { changedFiles } from '../../../runner/plan/reasons.ts';
import type { InputFacts } from '../../../runner/plan/versions.ts';
import { locateJob } from '../locate.ts';
import type { JobReader } from '../open.ts';
import { workingDirectoryOfJob } from '../stored-line.ts';
import { visitCurrent, findReusable, type StoredItem } from './current-items.ts';

/**
 * The size of the digest cache. It can be small, because items that share a file usually finish
 * close together.
 */
const FILES_REMEMBERED = 1024;

/**
 * Locates the job's input directories on this host, so that a file's origin (its input directory's
 * name and the path within it) can be mapped to a path. Null if the job has no input files, or if
 * its output directory cannot be found.
 */
const originsOf = async ({ ports, view, directory }: JobReader): Promise<Origins | null> => {
  const { roots } = await readSources(ports, view.epoch);
  const { output } = locateJob(directory.root);
  if (roots.length === 0 || output === null) return null;
  const origins = new Origins();
  for (const root of roots) {
    const path = presentPathOf(root, output);
    if (path !== undefined) origins.place({ origin: root.origin, path, isOwn: false });
  }
  return origins;
};

/** The origin of the item's input file; undefined if it has none. */
const inputOriginOf = ({ origin, parameters }: InputFacts): string | undefined =>
  valuesOf(parameters).length === 0 ? origin : inputFileOf(parameters)?.origin;

const contentOf = ({ item, input }: Pick<StoredItem, 'item' | 'input'>): string =>
  input.content ?? item;

/** Whether the stamp recorded for the item equals `now`. A done item keeps only a digest of it. */
const hasStamp = ({ item, state, shard: { items } }: StoredItem, now: SizeAndTime): boolean =>
  state.phase === 'done'
    ? isMarkedWith(items.done.mark(items.done.find(item)), now)
    : state.bytes === now.bytes && state.modifiedNs === now.modifiedNs && state.inode === now.inode;

/**
 * A file counts as deleted only if its directory exists. Otherwise it may just be inaccessible from
 * this host.
 */
const isDeleted = async (path: string): Promise<boolean> =>
  (await freshStatusAsync(unescapeName(path))) === null &&
  (await freshStatusAsync(unescapeName(dirname(path)))) !== null;

export class EditedInputs {
  /** False once a file was skipped because of `readBytesMax`. */
  isComplete = true;
  /** The origins of the files that this user may not read. */
  readonly denied = new Set<string>();
  private readonly job: JobReader;
  private readonly digests = new BoundedMap<Promise<string | null>>(FILES_REMEMBERED);
  private bytesLeft: number;

  constructor(job: JobReader, readBytesMax = Infinity) {
    this.job = job;
    this.bytesLeft = readBytesMax;
  }

  /**
   * Returns the changes, by item. Checks all current finished items, and the unfinished ones listed
   * in `open`.
   */
  async find(open: ReadonlyMap<string, unknown>): Promise<Map<string, InputChange>> {
    const { job } = this;
    const origins = await originsOf(job);
    const changes = new Map<string, InputChange>();
    if (origins === null) return changes;
    const { isNamed } = identityRuleOf(
      await readRecord(job.ports, layout.job(job.view.epoch), JOB),
    );
    // Builds a key for one version of an input file. `isNamed` means that the job treats two files
    // with equal content as separate items, so the key must then include the file's origin.
    const versionOf = (origin: string, content: string): string =>
      isNamed ? `${content} ${origin}` : content;
    const workingDirectoryPrefix = `${workingDirectoryOfJob(job) ?? process.cwd()}/`;
    const displayPathOf = (path: string): string =>
      path.startsWith(workingDirectoryPrefix) ? path.slice(workingDirectoryPrefix.length) : path;
    const edits = new Map<string, { name: string; version: string; hasValues: boolean }>();
    const compare = async (current: StoredItem): Promise<void> => {
      const { item, input } = current;
      const origin = inputOriginOf(input);
      const root = origin === undefined || isOncePerContent(origin) ? null : origins.locate(origin);
      if (origin === undefined || root === null) return;
      const now = await this.contentNow(current, origin, root.path);
      if (now === null && (await isDeleted(root.path)))
        changes.set(item, { reasons: [], isDropped: true });
      if (now === null || now === contentOf(current)) return;
      const hasValues = valuesOf(input.parameters).length > 0;
      edits.set(item, {
        name: displayPathOf(root.path),
        version: versionOf(origin, now),
        hasValues,
      });
    };
    await visitCurrent(job, compare, open.size === 0 ? undefined : (item) => open.has(item));
    if (edits.size === 0) return changes;
    const storedVersion = (stored: Pick<StoredItem, 'item' | 'input'>): string =>
      versionOf(inputOriginOf(stored.input) ?? '', contentOf(stored));
    // With `--watch` or `add`, the selection may already have a result for the present content.
    const versionsWithoutResult = new Set(Array.from(edits.values(), ({ version }) => version));
    await visitCurrent(job, (current) => void versionsWithoutResult.delete(storedVersion(current)));
    const reusable = await findReusable(job, versionsWithoutResult, storedVersion);
    for (const [item, { name, version, hasValues }] of edits) {
      // `returnsTo` is the old item whose result the next run will reuse because the file has
      // reverted to that item's content. It is left unset if the files are combined with `:::`
      // values, because one version of a file then has several results.
      const returnsTo = hasValues || !isNamed ? undefined : reusable.get(version);
      if (versionsWithoutResult.has(version))
        changes.set(item, {
          reasons: [{ ...changedFiles('input', [name]), changesId: true }],
          returnsTo,
        });
    }
    return changes;
  }

  /**
   * The file's current content ID, or null if unknown. A missing file does not count as edited,
   * because rerunning its item could only fail.
   */
  private async contentNow(
    current: StoredItem,
    origin: string,
    name: string,
  ): Promise<string | null> {
    const [path, recorded] = [unescapeName(name), contentOf(current)];
    let status: FileStatus | undefined;
    const small = await hashFileOrThrow(path, {
      maxBytes: BLOCK_BYTES,
      follow: true,
      onStatus: (opened) => (status = fileStatusOf(opened)),
    });
    if (small.kind === 'content') return small.sha256;
    if (small.errno === 'EACCES') this.denied.add(origin);
    if (small.kind !== 'too-large' || status === undefined) return null;
    const { bytes, modifiedNs, changedNs, inode } = status;
    if (isUnhashedContent(origin, recorded)) {
      // A very large file is identified by its size and modification time instead of its content.
      // Copying, for example with tar, may truncate that time to whole seconds, which must not
      // count as an edit.
      const isCopy =
        truncateToSeconds(modifiedNs) === modifiedNs &&
        hasStamp(current, { bytes, modifiedNs: String(modifiedNs) });
      return isCopy ? recorded : unhashedContent(origin, status);
    }
    if (hasStamp(current, { bytes, modifiedNs: String(changedNs), inode: String(inode) }))
      return recorded;
    return this.digests.getOrCompute(name, () => this.read(path, bytes));
  }

  private async read(path: Buffer, bytes: number): Promise<string | null> {
    if (bytes > this.bytesLeft) {
      this.isComplete = false;
      return null;
    }
    this.bytesLeft -= bytes;
    return sha256OfFile(path);
  }
}
