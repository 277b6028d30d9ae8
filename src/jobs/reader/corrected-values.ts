/**
 * Stores corrected column values. If an upstream item changes only in columns that a step's command
 * does not use, the step keeps its result instead of rerunning the item
 * (jobs/pipelines/corrections.ts). The ledger still has the values with which the command ran, so
 * the new ones are stored here.
 *
 * Files are named `<number>.<SHA-256 of the content>`. Within a selection, the file with the
 * highest number is current.
 */
import { contentDigest } from '../../base/records/content.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { layout } from '../../base/records/layout.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { mayBeStep } from './step-record.ts';

/** Maps each item's key to its updated column values. */
export type CorrectedValues = ReadonlyMap<string, Parameters>;

interface JobStore {
  readonly directory: RealDirectory;
  readonly epoch: string;
}

interface StoredFile {
  readonly path: string;
  readonly number: number;
  readonly digest: string;
}

const BYTES_MAX = 2 ** 29;
const FILE_NAME = /^([1-9][0-9]{0,14})\.([0-9a-f]{64})$/;

const lastFileOf = ({ directory, epoch }: JobStore, selection: number): StoredFile | undefined => {
  const valuesPath = layout.correctedValues(epoch, selection);
  const directories = [
    layout.state(epoch),
    layout.steps(epoch),
    layout.step(epoch, selection),
    valuesPath,
  ];
  // Descend through directory listings, because looking up a missing name would make the client
  // cache its absence.
  let names: readonly string[] = [];
  for (const [at, each] of directories.entries()) {
    if (at > 0 && !names.some((name) => each.endsWith(`/${name}`))) return undefined;
    names = directory.listFresh(each) ?? [];
  }
  return names
    .toSorted()
    .flatMap((name) => {
      const [, number, digest] = FILE_NAME.exec(name) ?? [];
      return digest === undefined
        ? []
        : [{ path: `${valuesPath}/${name}`, number: Number(number), digest }];
    })
    .toSorted((a, b) => a.number - b.number)
    .at(-1);
};

const currentFile = async (store: JobStore): Promise<StoredFile | undefined> =>
  mayBeStep(store.directory)
    ? lastFileOf(store, (await lastSelection(store.directory, store.epoch)).selection)
    : undefined;

/** A digest of the corrected values. Undefined if the last selection has none. */
export const digestOfCorrected = async (store: JobStore): Promise<string | undefined> =>
  (await currentFile(store))?.digest;

/** Reads the corrected values of the job's last selection. Throws E_RECORD. */
export const readCorrectedValues = async (store: JobStore): Promise<CorrectedValues> => {
  const file = await currentFile(store);
  if (file === undefined) return new Map();
  const bytes = store.directory.readFresh(file.path, BYTES_MAX);
  if (bytes === null || contentDigest(bytes) !== file.digest)
    throw new FlockstepError(
      'E_RECORD',
      `cannot read the column values of the job in ${store.directory.root}, because ` +
        `${file.path} is missing or damaged; run that job again to recreate the file`,
    );
  return new Map(JSON.parse(Buffer.from(bytes).toString()) as [string, Parameters][]);
};

export const storeCorrectedValues = async (
  store: JobStore,
  selection: number,
  values: CorrectedValues,
): Promise<void> => {
  const last = lastFileOf(store, selection);
  if (last === undefined && values.size === 0) return;
  const bytes = Buffer.from(JSON.stringify([...values].toSorted(([a], [b]) => (a < b ? -1 : 1))));
  const digest = contentDigest(bytes);
  if (last?.digest === digest) return;
  const valuesPath = layout.correctedValues(store.epoch, selection);
  await store.directory.makeDirectory(valuesPath);
  const path = `${valuesPath}/${(last?.number ?? 0) + 1}.${digest}`;
  await store.directory.createOnce(path, bytes, { maxBytes: BYTES_MAX });
};
