/**
 * Finds the finished items whose file of `--input` now has different content. As in a run, a file is not
 * read while it has the stamp that its item recorded (host/inputs/files/identifier.ts).
 */
import { resolve } from 'node:path';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { readRecord } from '../../../base/async/record-reader.ts';
import type { SizeAndTime } from '../../../base/records/items/item-input.ts';
import { isUnhashedContent, unhashedContent } from '../../../base/records/items/item-key.ts';
import { cutToSeconds } from '../../../base/records/items/stamp.ts';
import { inputFileOf, valuesOf } from '../../../base/records/items/values.ts';
import { layout } from '../../../base/records/layout.ts';
import { identityRuleOf } from '../../../base/records/legacy/identity-rule.ts';
import { JOB } from '../../../base/records/record-kinds.ts';
import { hashFile, sha256OfFile } from '../../../host/fs/content.ts';
import { unescapeName } from '../../../host/fs/file-names.ts';
import { existsNow, fileStatusOf, type FileStatus } from '../../../host/fs/file-stamp.ts';
import { isOncePerContent } from '../../../host/inputs/files/entry.ts';
import { BLOCK_BYTES } from '../../../host/inputs/files/identifier.ts';
import { Origins } from '../../../host/inputs/files/origins.ts';
import type { Ending } from '../../../runner/ledger/endings.ts';
import { isMarkedWith } from '../../../runner/ledger/rules/row-mark.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import { locateJob } from '../locate.ts';
import type { JobReader } from '../open.ts';
import { workingDirectoryOfJob } from '../stored-line.ts';
import { visitCurrent, type CurrentItem, type Edit } from './current-items.ts';

/** Items that share a file usually finish close together. */
const FILES_REMEMBERED = 1024;

/** Null if the job has no input files. */
const originsOf = async ({ ports, view, directory }: JobReader): Promise<Origins | null> => {
  const { roots } = await readSources(ports, view.epoch);
  const { output } = locateJob(directory.root);
  if (roots.length === 0 || output === null) return null;
  const origins = new Origins();
  for (const { origin, relative, path: recorded } of roots) {
    const path = origin === '' ? '/' : [resolve(output, relative), recorded].find(existsNow);
    if (path !== undefined) origins.place({ origin, path, isOwn: false });
  }
  return origins;
};

/** Undefined unless the item has an input file. */
const fileOf = ({ result: { origin, parameters } }: Ending): string | undefined =>
  valuesOf(parameters).length === 0 ? origin : inputFileOf(parameters)?.origin;

const contentOf = ({ item, result }: Ending): string => result.content ?? item;

const hasStamp = ({ ending, state, shard: { items } }: CurrentItem, now: SizeAndTime): boolean =>
  state.phase === 'done'
    ? isMarkedWith(items.done.mark(items.done.find(ending.item)), now)
    : state.bytes === now.bytes && state.modifiedNs === now.modifiedNs && state.inode === now.inode;

export class EditedInputs {
  /** False once a file was skipped because of `readBytesMax`. */
  isComplete = true;
  private readonly job: JobReader;
  private readonly digests = new BoundedMap<Promise<string | null>>(FILES_REMEMBERED);
  private bytesLeft: number;

  constructor(job: JobReader, readBytesMax = Infinity) {
    this.job = job;
    this.bytesLeft = readBytesMax;
  }

  async find(): Promise<Edit[]> {
    const { job } = this;
    const origins = await originsOf(job);
    if (origins === null) return [];
    const { isNamed } = identityRuleOf(
      await readRecord(job.ports, layout.job(job.view.epoch), JOB),
    );
    const versionOf = (origin: string, content: string): string =>
      isNamed ? `${content} ${origin}` : content;
    const here = `${workingDirectoryOfJob(job) ?? process.cwd()}/`;
    const shown = (path: string): string =>
      path.startsWith(here) ? path.slice(here.length) : path;
    const edits: (Edit & { readonly version: string })[] = [];
    await visitCurrent(job, async (current) => {
      const { ending } = current;
      const origin = fileOf(ending);
      const root = origin === undefined || isOncePerContent(origin) ? null : origins.locate(origin);
      if (origin === undefined || root === null) return;
      const now = await this.contentNow(current, origin, root.path);
      if (now !== null && now !== contentOf(ending))
        edits.push({
          item: ending.item,
          token: ending.token,
          name: shown(root.path),
          version: versionOf(origin, now),
        });
    });
    if (edits.length === 0) return [];
    // With `--watch` or `add`, the selection may already have a result for the present content.
    const missing = new Set(edits.map(({ version }) => version));
    await visitCurrent(job, ({ ending }) => {
      missing.delete(versionOf(fileOf(ending) ?? '', contentOf(ending)));
    });
    return edits.filter(({ version }) => missing.has(version));
  }

  /** Null if it is unknown. A file that is gone is no edit, because its item could only fail. */
  private async contentNow(
    current: CurrentItem,
    origin: string,
    name: string,
  ): Promise<string | null> {
    const [path, recorded] = [unescapeName(name), contentOf(current.ending)];
    let status: FileStatus | undefined;
    const small = await hashFile(path, {
      maxBytes: BLOCK_BYTES,
      follow: true,
      onStatus: (opened) => (status = fileStatusOf(opened)),
    });
    if (small.kind === 'content') return small.sha256;
    if (small.kind !== 'too-large' || status === undefined) return null;
    const { bytes, modifiedNs, changedNs, inode } = status;
    if (isUnhashedContent(origin, recorded)) {
      // A copy, such as one by tar, may keep only the whole seconds of a file's time.
      const isCopy =
        cutToSeconds(modifiedNs) === modifiedNs &&
        hasStamp(current, { bytes, modifiedNs: String(modifiedNs) });
      return isCopy ? recorded : unhashedContent(origin, status);
    }
    if (hasStamp(current, { bytes, modifiedNs: String(changedNs), inode: String(inode) }))
      return recorded;
    return this.digests.remembered(name, () => this.read(path, bytes));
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
