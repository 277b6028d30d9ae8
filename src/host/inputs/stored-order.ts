/**
 * Stores the order of the inputs in a job's latest selection. The ledger cannot provide it, because
 * it does not update a finished item's position when a later run inserts or moves inputs.
 *
 * Each master stores the inputs that it scanned as `orders/<selection>.<SHA-256 of the content>`,
 * with one JSON line per input that gives its position and name. A run with unchanged inputs only
 * renames the file. The first run of a job stores nothing, because each position then equals the
 * item's sequence number (the `{#}` placeholder), which the ledger already holds.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { ScanEntry, ScanShare } from '../../base/ports/inputs.ts';
import { contentDigest } from '../../base/records/content.ts';
import { layout } from '../../base/records/layout.ts';
import { LineSplitter } from '../../base/strings/lines.ts';
import { positionOf } from '../../runner/ledger/rules/order.ts';
import { lastSelection, listInJob } from '../../runner/ledger/selection/selections.ts';

interface Job {
  readonly directory: SharedDirectory;
  readonly epoch: string;
}

export interface SelectionOfJob extends Job {
  readonly selection: number;
}

interface OrderFile {
  readonly path: string;
  readonly selection: number;
  readonly digest: string;
}

/** A long list is split into files of about this size, which bounds the memory of a scan. */
const FILE_CHARACTERS = 2 * 1024 * 1024;
const FILE_BYTES_MAX = 4 * FILE_CHARACTERS;
const FILE_NAME = /^([1-9][0-9]{0,9})\.([0-9a-f]{64})$/;

/** Lists the job's order files, of all selections. */
const listOrderFiles = async ({ directory, epoch }: Job): Promise<OrderFile[]> => {
  const ordersPath = layout.orders(epoch);
  return ((await listInJob(directory, epoch, ordersPath)) ?? []).flatMap((name) => {
    const [, selection, digest] = FILE_NAME.exec(name) ?? [];
    if (digest === undefined) return [];
    return [{ path: `${ordersPath}/${name}`, selection: Number(selection), digest }];
  });
};

const pathOf = ({ epoch, selection }: SelectionOfJob, digest: string): string =>
  `${layout.orders(epoch)}/${selection}.${digest}`;

const listEarlierFiles = async (job: SelectionOfJob): Promise<OrderFile[]> =>
  (await listOrderFiles(job)).filter((file) => file.selection < job.selection);

/**
 * Reuses an earlier selection's file with this digest by renaming it. Resolves to whether the
 * current selection now has the file.
 */
const reuseFile = async (
  job: SelectionOfJob,
  digest: string,
  earlier: readonly OrderFile[],
): Promise<boolean> => {
  const path = pathOf(job, digest);
  const same = earlier.find((file) => file.digest === digest);
  if (same !== undefined) await job.directory.move(same.path, path);
  if (!(await listOrderFiles(job)).some((file) => file.path === path)) return false;
  await job.directory.makeDurable(path);
  return true;
};

/** Stores one order file, and resolves to its digest. */
const storeFile = async (job: SelectionOfJob, text: string): Promise<string> => {
  const { directory, epoch } = job;
  const bytes = Buffer.from(text);
  const digest = contentDigest(bytes);
  const earlier = await listEarlierFiles(job);
  if (await reuseFile(job, digest, earlier)) return digest;
  await directory.makeDirectory(layout.orders(epoch));
  await directory.createOnce(pathOf(job, digest), bytes, { maxBytes: FILE_BYTES_MAX });
  // Remove old files, but not those of the previous selection, which other masters may still reuse.
  const previous = Math.max(...earlier.map((file) => file.selection));
  for (const file of earlier) if (file.selection < previous) await directory.remove(file.path);
  return digest;
};

/**
 * Reuses the order files of an unchanged list, given their `digests`. Resolves to false if any is
 * missing. `persist` retries a step whose file operations fail transiently.
 */
export const reuseOrder = async (
  digests: readonly string[],
  { persist = (step) => step() }: Pick<ScanShare, 'persist'>,
  job: SelectionOfJob,
): Promise<boolean> => {
  for (const digest of digests)
    if (!(await persist(async () => reuseFile(job, digest, await listEarlierFiles(job)))))
      return false;
  return true;
};

/**
 * Passes a scan's entries through while storing the positions of its inputs, unless this is the
 * job's first selection. Appends the digest of each stored file to `digests`.
 */
export const withStoredOrder: typeof storingPositions = (entries, share, job, digests) =>
  job.selection <= 1 ? entries : storingPositions(entries, share, job, digests);

async function* storingPositions(
  entries: AsyncIterable<ScanEntry>,
  { persist = (step) => step() }: Pick<ScanShare, 'persist'>,
  job: SelectionOfJob,
  digests: string[] = [],
): AsyncIterable<ScanEntry> {
  let text = '';
  const flush = async (): Promise<void> => {
    if (text !== '') digests.push(await persist(() => storeFile(job, text)));
    text = '';
  };
  for await (const entry of entries) {
    yield entry;
    if (entry.kind !== 'input') continue;
    const { origin, name } = entry.input;
    const position = positionOf(entry.input);
    if (position < Infinity) text += `[${position},${JSON.stringify(origin ?? name)}]\n`;
    if (text.length >= FILE_CHARACTERS) await flush();
  }
  await flush();
}

/**
 * Reads the positions, keyed by each input's `origin` if it has one, and otherwise by its name. The
 * map is empty if the latest selection stored no order.
 */
export const readOrder = async (job: Job): Promise<ReadonlyMap<string | null, number>> => {
  const { directory, epoch } = job;
  const positions = new Map<string | null, number>();
  const lines = new LineSplitter((line) => {
    const [position, name] = JSON.parse(line as string) as [number, string | null];
    if (!positions.has(name)) positions.set(name, position);
  }, Infinity);
  const last = await lastSelection(directory, epoch);
  for (const { path, selection, digest } of await listOrderFiles(job)) {
    if (selection !== last.selection) continue;
    const bytes = directory.readFresh(path, FILE_BYTES_MAX);
    if (bytes === null || contentDigest(bytes) !== digest)
      throw new FlockstepError(
        'E_RECORD',
        `${directory.hostPath(path)}, which records the order of the inputs, is missing or ` +
          'damaged. Delete it if it exists, then repeat the command that ran the job',
        { details: { remedy: null } },
      );
    lines.push(Buffer.from(bytes));
  }
  return positions;
};
