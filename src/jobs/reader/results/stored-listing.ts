/**
 * Caches a large job's listing (its sorted result rows) in `derived/`, so that the next reader need
 * not rebuild it from the whole ledger. The file consists of:
 *
 * - A header line (flockstep-listing-v1, with a digest), which identifies the last transaction of
 *   each shard.
 * - Compressed JSON metadata: the superseded rows and duplicate names (duplicate-names.ts), the
 *   sample rows (samples.ts), and the layout of the blocks.
 * - The rows, as sorted runs of compressed blocks (sorted-rows.ts).
 *
 * The cache is valid only if the ledger still contains those transactions, the item states are
 * unchanged (runner/ledger/rules/state-digest.ts), the output directory has the same file names,
 * and the file matches its digest. It therefore stays valid if the job is run again and has nothing
 * to do.
 */
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { readerContext, recoverShards } from '../../../runner/ledger/reader.ts';
import {
  ledgerDigests,
  shardDigests,
  type LedgerDigests,
  type ShardDigests,
} from '../../../runner/ledger/rules/state-digest.ts';
import { readJob } from '../../../runner/ledger/selection/job-record.ts';
import { ShardReader } from '../../../runner/ledger/shard/reader.ts';
import { listInJob } from '../../../runner/ledger/selection/selections.ts';
import { contentDigest } from '../../../base/records/content.ts';
import { openRecord, sealedDigest, sealRecord } from '../../../base/records/envelope.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import {
  STORED_LISTING,
  type StoredListing,
} from '../../../base/records/generated/stored-listing.ts';
import { layout } from '../../../base/records/layout.ts';
import {
  RECORD_BYTES_MAX,
  SNAPSHOT_BYTES_MAX,
  TRANSACTION_BYTES_MAX,
} from '../../../base/records/limits.ts';
import { isTableName, outputLayout } from '../../../base/records/output-layout.ts';
import type { Sources } from '../../../base/records/record-kinds.ts';
import { highestNumber, segmentStart, TRANSACTION_NAME } from '../../../base/records/segment.ts';
import type { JobReader } from '../open.ts';
import { ResultListing, type ListingParts } from './listing.ts';
import { ENCODING, type SortedRun } from './sorted-rows.ts';
import { listNamesSync } from '../../../host/fs/read.ts';

interface ListingMetadata extends Pick<ListingParts, 'marks'> {
  readonly samples: ReturnType<ResultListing['samples']>;
  readonly runs: readonly {
    readonly template: SortedRun['template'];
    /** The size of each of the run's blocks, in bytes. */
    readonly sizes: readonly number[];
  }[];
}

/** Describes either the contents of a cached listing or a reader's requirements. */
export interface CachedListingScope extends Pick<StoredListing, 'fields' | 'unfinished'> {
  /** The job's input directories, which affect which rows are superseded. */
  readonly roots: Sources['roots'];
  /** The result of `outlineOf` for the output directory. */
  readonly outline: string;
  readonly output: string;
}

/**
 * Summarizes the names in `results/` and `failures/`, and the sizes of the table files there, which
 * hold many records each. The rows depend on these files, which can change without a ledger
 * transaction, for example while the output directory is being copied.
 */
export const outlineOf = (output: string): string => {
  const entriesOf = (subdirectory: string): unknown =>
    unlessFailing(() =>
      readdirSync(join(output, subdirectory))
        .toSorted()
        .map((name) => [
          name,
          isTableName(name) ? statSync(join(output, subdirectory, name)).size : 0,
        ]),
    );
  return JSON.stringify([outputLayout.results, outputLayout.failures].map(entriesOf));
};

/**
 * A digest that changes when any record or stored file is removed or restored. Computing it lists
 * every subdirectory.
 */
const namesDigest = (output: string): string => {
  const digest = createHash('sha256');
  for (const subdirectory of [outputLayout.results, outputLayout.failures, outputLayout.files])
    for (const name of listNamesSync(join(output, subdirectory))?.toSorted() ?? [])
      if (name.length === 2)
        digest.update(
          JSON.stringify(listNamesSync(join(output, subdirectory, name))?.toSorted() ?? []),
        );
  return digest.digest('hex');
};

/** A digest of everything that the rows were derived from. The cache is stale once it changes. */
const basisOf = (
  { roots, outline, output }: CachedListingScope,
  { items }: LedgerDigests,
): string =>
  contentDigest(
    Buffer.from(JSON.stringify([ENCODING, items, roots, outline, namesDigest(output)])),
  );

/**
 * Whether the ledger still contains the transactions named in the cache's header. This detects a
 * ledger that was restored from a backup and then run again, in which the same attempts may have
 * had different outcomes.
 */
const isInLog = ({ directory, view }: JobReader, shards: StoredListing['shards']): boolean =>
  shards.every(({ segment, number, last }, shard) => {
    const subdirectory = layout.segment(view.epoch, shard, segment);
    if (directory.listFresh(subdirectory) === null) return false;
    // A shard's log is divided into subdirectories called segments. The cache may have been written
    // just after a new segment was started. Its last transaction then belongs to the previous
    // segment, so there is no file here to compare. None is needed: segment names are random, so
    // the new segment's existence already shows that this is the same log.
    if (number < segmentStart(segment)) return true;
    const bytes = directory.readFresh(`${subdirectory}/${number}.json`, TRANSACTION_BYTES_MAX);
    return bytes !== null && sealedDigest(bytes) === last;
  });

/** Whether the segment of each position in `shards` still exists and has no later transaction. */
const isLatest = (job: JobReader, shards: StoredListing['shards']): boolean =>
  shards.every(({ segment, number }, shard) => {
    const names = job.directory.listFresh(layout.segment(job.view.epoch, shard, segment));
    return names !== null && highestNumber(names, TRANSACTION_NAME) <= number;
  });

/**
 * Computes the digests of the ledger's current state. Only one shard is in memory at a time,
 * because a whole ledger takes more memory than its listing.
 */
const readDigests = async ({ ports, view: { epoch } }: JobReader): Promise<LedgerDigests> => {
  const options = { epoch, shards: (await readJob(ports, epoch)).shards, deltasUntil: Infinity };
  const digestsOf = async (shard: number): Promise<ShardDigests> => {
    const reader = new ShardReader(readerContext(options, ports), shard);
    await recoverShards([reader], options, ports);
    return shardDigests(reader.state);
  };
  const shards: ShardDigests[] = [];
  while (shards.length < options.shards) shards.push(await digestsOf(shards.length));
  return ledgerDigests(shards);
};

/**
 * The file is read in chunks of this size. Unlike one large buffer, they can reuse the memory freed
 * after reading the shards.
 */
const PART_BYTES = 1024 * 1024;

/**
 * Verifies the body against its digest, and returns a function that reads it sequentially. Null if
 * the digest does not match.
 */
const readBody = (
  { directory }: JobReader,
  path: string,
  { offset, sha256 }: { readonly offset: number; readonly sha256: string },
): ((size: number) => Uint8Array) | null => {
  const parts: Uint8Array[] = [];
  const sum = createHash('sha256');
  for (let at = offset; at < SNAPSHOT_BYTES_MAX; at += PART_BYTES) {
    const part = directory.readPart(path, at, PART_BYTES) ?? new Uint8Array();
    sum.update(part);
    parts.push(part);
    if (part.length < PART_BYTES) break;
  }
  if (sum.digest('hex') !== sha256) return null;
  let end = 0;
  return (size) => {
    const [first, start] = [Math.floor(end / PART_BYTES), end % PART_BYTES];
    end += size;
    const spanned = parts.slice(first, Math.ceil(end / PART_BYTES));
    const pieces = spanned.map((part, at) => part.subarray(at === 0 ? start : 0));
    return pieces.length === 1
      ? (pieces[0] as Uint8Array).subarray(0, size)
      : Buffer.concat(pieces, size);
  };
};

/** Null unless there is a cached listing that is intact, up to date and covers `needed`. */
export const readStoredListing = async (
  job: JobReader,
  needed: CachedListingScope,
): Promise<ResultListing | null> => {
  const { directory, view } = job;
  const path = layout.listing(view.epoch);
  const names = await listInJob(directory, view.epoch, dirname(path));
  if (names?.some((name) => path.endsWith(`/${name}`)) !== true) return null;
  const beginning = directory.readPart(path, 0, RECORD_BYTES_MAX) ?? new Uint8Array();
  const line = beginning.subarray(0, beginning.indexOf(0x0a) + 1);
  const opened = openRecord(line, STORED_LISTING);
  if (!opened.ok) return null;
  const { basis, fields, unfinished, shards, contentsBytes, sha256 } = opened.value;
  if ((needed.fields && !fields) || (needed.unfinished && !unfinished)) return null;
  if (!isInLog(job, shards)) return null;
  const digests = await readDigests(job);
  if (basis !== basisOf(needed, digests)) return null;
  const readNext = readBody(job, path, { offset: line.length, sha256 });
  if (readNext === null) return null;
  const contents = JSON.parse(
    inflateRawSync(readNext(contentsBytes)).toString(),
  ) as ListingMetadata;
  const runs = contents.runs.map(({ template, sizes }) => ({
    template,
    blocks: sizes.map(readNext),
  }));
  const samples = contents.samples.map((row) => (needed.fields ? row : { ...row, fields: [] }));
  return new ResultListing({
    marks: contents.marks,
    runs,
    samples,
    hasFields: needed.fields,
    digests,
    lacksOpen: !unfinished,
  });
};

type ListingProvenance = CachedListingScope &
  Pick<StoredListing, 'shards'> & { readonly digests: LedgerDigests };

/**
 * Replaces the file, writing one group of buffers at a time. Concatenating them all would double
 * the memory used for the rows.
 */
const replaceWith = async (
  { directory, ports }: JobReader,
  path: string,
  groups: readonly (readonly Uint8Array[])[],
): Promise<void> => {
  const temporary = `${layout.temporary}/${ports.random.hex(16)}`;
  try {
    for (const group of groups) await directory.append(temporary, Buffer.concat(group));
    await directory.remove(path);
    await directory.move(temporary, path);
  } finally {
    await directory.remove(temporary);
  }
};

/**
 * `listing` must include every item that had finished as of the ledger positions in
 * `provenance.shards`.
 */
export const storeListing = async (
  job: JobReader,
  listing: ResultListing,
  provenance: ListingProvenance,
): Promise<void> => {
  const { directory, view } = job;
  const { shards } = provenance;
  // Only the job's owner writes the cache, because the owner might be unable to remove another
  // user's files.
  const isJobOwner =
    statSync(directory.root, { throwIfNoEntry: false })?.uid === process.geteuid?.();
  if (!isJobOwner || !isLatest(job, shards)) return;
  const { runs, marks } = listing.parts;
  const contents: ListingMetadata = {
    marks,
    samples: listing.samples(),
    runs: runs.map(({ template, blocks }) => ({
      template,
      sizes: blocks.map(({ length }) => length),
    })),
  };
  const packed = deflateRawSync(JSON.stringify(contents));
  const groups = [[packed], ...runs.map(({ blocks }) => blocks)];
  const sum = createHash('sha256');
  for (const part of groups.flat()) sum.update(part);
  const header = sealRecord({
    schema: STORED_LISTING.schema,
    basis: basisOf(provenance, provenance.digests),
    fields: provenance.fields,
    unfinished: provenance.unfinished,
    shards,
    contentsBytes: packed.length,
    sha256: sum.digest('hex'),
  });
  // Check again: computing the samples takes seconds, and a job that was deleted in the meantime
  // must not be recreated.
  if (!isLatest(job, shards)) return;
  await directory.makeDirectory(dirname(layout.listing(view.epoch)));
  await replaceWith(job, layout.listing(view.epoch), [[header], ...groups]);
};
