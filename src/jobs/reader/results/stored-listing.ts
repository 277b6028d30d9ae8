/**
 * Keeps the listing of a large job in `derived/`, so that the next reader need not read the endings.
 *
 *   header line   flockstep-listing-v1, sealed; names the last transaction of each shard
 *   contents      compressed JSON: the marks, the samples, and each run's template and block sizes
 *   blocks        of all runs, as sorted-rows.ts makes them
 *
 * The file is used only while the log has these transactions, the items have the same states
 * (runner/ledger/rules/state-digest.ts) and the output has the same names, and only if all its bytes
 * fit their digest. So it outlasts a run that has nothing to do.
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
import { Listing, type ListingParts } from './listing.ts';
import { ENCODING, type Run } from './sorted-rows.ts';
import { listNames } from '../../../host/fs/read.ts';

interface Contents extends Pick<ListingParts, 'marks'> {
  readonly samples: ReturnType<Listing['samples']>;
  readonly runs: readonly {
    readonly template: Run['template'];
    readonly sizes: readonly number[];
  }[];
}

/** What a listing holds, or what a reader needs of it. */
export interface Scope extends Pick<StoredListing, 'fields' | 'unfinished'> {
  readonly roots: Sources['roots'];
  readonly outline: string;
  readonly output: string;
}

/**
 * The names in `results/` and `failures/`, and the sizes of the tables. Rows depend on them, and they
 * change without a transaction, for example while the output directory is being copied.
 */
export const outlineOf = (output: string): string => {
  const entriesOf = (folder: string): unknown =>
    unlessFailing(() =>
      readdirSync(join(output, folder))
        .toSorted()
        .map((name) => [name, isTableName(name) ? statSync(join(output, folder, name)).size : 0]),
    );
  return JSON.stringify([outputLayout.results, outputLayout.failures].map(entriesOf));
};

/** Changes when a single record or file is removed or put back. It costs a listing of each folder. */
const namesDigest = (output: string): string => {
  const digest = createHash('sha256');
  for (const folder of [outputLayout.results, outputLayout.failures, outputLayout.files])
    for (const name of listNames(join(output, folder))?.toSorted() ?? [])
      if (name.length === 2)
        digest.update(JSON.stringify(listNames(join(output, folder, name))?.toSorted() ?? []));
  return digest.digest('hex');
};

const basisOf = ({ roots, outline, output }: Scope, { items }: LedgerDigests): string =>
  contentDigest(
    Buffer.from(JSON.stringify([ENCODING, items, roots, outline, namesDigest(output)])),
  );

/** False also if the log was put back from a copy, where the same attempts may have ended otherwise. */
const isInLog = ({ directory, view }: JobReader, shards: StoredListing['shards']): boolean =>
  shards.every(({ segment, number, last }, shard) => {
    const folder = layout.segment(view.epoch, shard, segment);
    if (directory.listFresh(folder) === null) return false;
    // The name of a segment is random, so it identifies the transaction before it.
    if (number < segmentStart(segment)) return true;
    const bytes = directory.readFresh(`${folder}/${number}.json`, TRANSACTION_BYTES_MAX);
    return bytes !== null && sealedDigest(bytes) === last;
  });

const isLatest = (job: JobReader, shards: StoredListing['shards']): boolean =>
  shards.every(({ segment, number }, shard) => {
    const names = job.directory.listFresh(layout.segment(job.view.epoch, shard, segment));
    return names !== null && highestNumber(names, TRANSACTION_NAME) <= number;
  });

/** Holds one shard at a time, because a whole ledger takes more memory than its listing. */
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
 * The file is read in parts of this size. They reuse the memory that reading the shards has freed,
 * which one large buffer could not.
 */
const PART_BYTES = 1024 * 1024;

/** Returns a function that gives the next bytes, or null if the bytes do not fit their digest. */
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

/** Null unless a listing is stored that is whole, up to date and has what is needed. */
export const readStoredListing = async (job: JobReader, needed: Scope): Promise<Listing | null> => {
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
  const take = readBody(job, path, { offset: line.length, sha256 });
  if (take === null) return null;
  const contents = JSON.parse(inflateRawSync(take(contentsBytes)).toString()) as Contents;
  const runs = contents.runs.map(({ template, sizes }) => ({ template, blocks: sizes.map(take) }));
  const samples = contents.samples.map((row) => (needed.fields ? row : { ...row, fields: [] }));
  return new Listing({
    marks: contents.marks,
    runs,
    samples,
    hasFields: needed.fields,
    digests,
    lacksOpen: !unfinished,
  });
};

type Basis = Scope & Pick<StoredListing, 'shards'> & { readonly digests: LedgerDigests };

/** Writes group by group, because one buffer for the whole file would double the memory of the rows. */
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

/** `listing` must hold every item that had ended at `shards`. */
export const storeListing = async (
  job: JobReader,
  listing: Listing,
  about: Basis,
): Promise<void> => {
  const { directory, view } = job;
  const { shards } = about;
  // The owner of the job may be unable to remove what another user creates in it.
  const isOwn = statSync(directory.root, { throwIfNoEntry: false })?.uid === process.geteuid?.();
  if (!isOwn || !isLatest(job, shards)) return;
  const { runs, marks } = listing.parts;
  const contents: Contents = {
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
    basis: basisOf(about, about.digests),
    fields: about.fields,
    unfinished: about.unfinished,
    shards,
    contentsBytes: packed.length,
    sha256: sum.digest('hex'),
  });
  // Making the samples takes seconds, and a job that was removed meanwhile must not reappear.
  if (!isLatest(job, shards)) return;
  await directory.makeDirectory(dirname(layout.listing(view.epoch)));
  await replaceWith(job, layout.listing(view.epoch), [[header], ...groups]);
};
