/**
 * Combines `--input` with `:::`, creating one item for each file and each combination of values.
 *
 * Each item has its own name and origin (the stable identity of an input), so that a new version of
 * the file supersedes only the result with the same values. An item's first value is the file's
 * name. The root master scans on behalf of all masters, as it does in any job with values.
 */
import { hash } from 'node:crypto';
import { NAME_CHARACTERS_MAX, type ItemNames } from '../../../runner/template/item-names.ts';
import type {
  EnteredJob,
  FoundInput,
  KnownVersion,
  OpenedContent,
  ItemToOpen,
  ScanEntry,
  ScanShare,
} from '../../../base/ports/inputs.ts';
import type { SourceCatalog } from '../../../base/ports/sources.ts';
import type { SizeAndTime } from '../../../base/records/items/item-input.ts';
import {
  FILE_COLUMN,
  inputFileOf,
  numberIn,
  valuesOf,
} from '../../../base/records/items/values.ts';
import { HASHED_BYTES_MAX } from '../../../base/records/limits.ts';
import { truncateToJsonBytes } from '../../../base/strings/error-text.ts';
import type { Values } from '../values/value-inputs.ts';
import type { Inputs } from './file-inputs.ts';
import { unchangedAmong } from './identifier.ts';
import { InputOrder, numberingFields } from './order.ts';
import { yieldIfDue } from '../../fs/listing.ts';

type Identity = Required<Pick<FoundInput, 'origin' | 'parameters'>> & { readonly name: string };

const appendRowName = (text: string, row: FoundInput): string =>
  truncateToJsonBytes(`${text} ${row.name}`, NAME_CHARACTERS_MAX, 'beginning');

/**
 * Builds an item's origin from its file and values, joined by spaces. That text alone is ambiguous,
 * so a digest is appended. It distinguishes file "a b" with value "c" from file "a" with value "b
 * c", and equal values in different columns.
 */
const originOf = (file: string, row: FoundInput): string =>
  `${appendRowName(file, row)}~${hash('sha256', JSON.stringify([file, row.id, row.name])).slice(0, 12)}`;

/**
 * Computes the item's key. If files are deduplicated by content, the key omits the file's name, so
 * that identical files share it.
 */
const keyOf = (file: FoundInput, { origin, parameters }: Identity, job: EnteredJob): string => {
  const values = valuesOf(parameters).map(({ name, value }) => JSON.stringify([name, value]));
  const isByContent = job.isNamed === false || file.oncePerContent === true;
  const identity = isByContent ? values.slice(1).toSorted() : origin;
  return hash('sha256', `flockstep-file-values-v1\0${JSON.stringify([file.id, identity])}`);
};

/**
 * Opens an item's file, whether or not the item also has values. Everything needed is taken from
 * the item, because a master that was started without input options does not have the `:::`
 * arguments.
 */
export const openFile = async (inputs: Inputs, item: ItemToOpen): Promise<OpenedContent> => {
  const { name, origin = '', parameters = [] } = item;
  const file = inputFileOf(parameters);
  if (file === undefined || name === null) return inputs.open(item);
  const opened = await inputs.open({ ...item, name: file.value, origin: file.origin });
  if (!('changed' in opened)) return opened;
  const key = keyOf(opened.changed, { name, origin, parameters }, inputs.roots.job);
  return { changed: { ...opened.changed, name, origin, key } };
};

export class MultipliedFiles {
  private readonly inputs: Inputs;
  private readonly values: Values;
  private readonly names: ItemNames | null;
  /**
   * The combinations of `:::` values, each as the input that it would be in a job without files.
   */
  private rows: readonly FoundInput[] = [];
  private isRoot = false;
  /**
   * For each file whose items are all done, the item keys, indexed by the file's origin. An entry
   * is removed once the scan has yielded those items.
   */
  private readonly finished = new Map<string, readonly string[]>();

  constructor(inputs: Inputs, values: Values) {
    this.inputs = inputs;
    this.values = values;
    this.names = values.itemNames();
  }

  /**
   * Adapts `job` for the file scan. To avoid rereading a file, the scan asks which versions
   * (contents) of it the job already knows. The ledger stores that per item, so the adapter
   * combines the answers for all the items of the file.
   */
  enter(job: EnteredJob): EnteredJob {
    const versionsOf = (origin: string, now: SizeAndTime): KnownVersion[] =>
      this.versionsOf(job, origin, now);
    return { ...job, files: { ...job.files, versionsOf } };
  }

  sources(): string | null {
    const both = [this.inputs.sources(), this.values.sources()];
    return both.includes(null) ? null : both.join();
  }

  async *scan(share: ScanShare, catalog: SourceCatalog): AsyncIterable<ScanEntry> {
    const { only, known: _, ...common } = share;
    if (only === undefined) this.isRoot = share.rank === 0;
    // Values from a pipe are available only to root. In a watched job, every master that can load
    // the values does so, because it may become root during the scan.
    const hasValues = this.isRoot || this.values.sources() !== null;
    await this.values.list(share);
    if (hasValues && (share.rank === 0 || this.inputs.isWatched))
      this.rows = await this.values.rows(share, catalog);
    this.inputs.rows = this.rows.map(({ parameters }) => valuesOf(parameters));
    // The `only` filter selects items, but the scan reads files. A file is read if any of its items
    // passes, and `wanted` records which ones did, by the file's origin and then by row.
    const wanted = new Map<string, boolean[]>();
    const anyWanted = (name: string, origin = name): boolean => {
      const items = this.rows.map((row) => this.identityOf(name, origin, row));
      const flags = items.map((item) => only?.(item.name, item.origin) !== false);
      if (flags.includes(true)) wanted.set(origin, flags);
      return flags.includes(true);
    };
    // Make root scan all the files. A scan divides them into `size` shares, and reads share number
    // `rank`. With a size of 1, share 0 holds every file and share 1 is empty.
    const rootOnlyShare: ScanShare = {
      ...common,
      ...(only && { only: anyWanted }),
      get rank() {
        return hasValues && share.rank === 0 ? 0 : 1;
      },
      size: 1,
    };
    const order = new InputOrder(share);
    for await (const entry of this.inputs.scan(rootOnlyShare)) {
      if (entry.kind === 'input')
        yield* this.itemsOf(entry.input, order, wanted.get(entry.input.origin ?? ''));
      else yield entry;
    }
  }

  private async *itemsOf(
    file: FoundInput,
    order: InputOrder,
    wanted?: readonly boolean[],
  ): AsyncIterable<ScanEntry> {
    const { position: _, ...found } = file;
    const name = file.name ?? file.id;
    const { origin = name } = file;
    const keys = file.isFinished === true ? this.finished.get(origin) : undefined;
    this.finished.delete(origin);
    // The number of items that precede this file's first item. It is not finite under --watch,
    // where files are not numbered.
    const precedingItems = (numberIn(file.parameters) - 1) * this.rows.length;
    for (const [at, row] of this.rows.entries()) {
      await yieldIfDue();
      if (wanted?.[at] === false) continue;
      const item = this.identityOf(name, origin, row);
      const numbering = Number.isFinite(precedingItems)
        ? numberingFields(
            order.next(item.name, item.origin, precedingItems + at + 1),
            item.parameters,
          )
        : {};
      const id = keys?.[at];
      const key = id === undefined ? { key: keyOf(file, item, this.inputs.roots.job) } : { id };
      yield { kind: 'input', input: { ...found, ...item, ...numbering, ...key } };
    }
  }

  /** Throws E_USAGE if `--name` gives two items the same name. */
  private identityOf(name: string, file: string, row: FoundInput): Identity {
    const origin = originOf(file, row);
    const parameters = [
      { name: FILE_COLUMN, value: name, origin: file },
      ...valuesOf(row.parameters),
    ];
    const given = this.names?.take(name, parameters, appendRowName(file, row));
    return { name: given ?? appendRowName(name, row), origin, parameters };
  }

  /**
   * Returns the versions of a file that the job knows from the file's items, so that the scan can
   * avoid reading it. No read is needed in two cases:
   * - All the items are done, and match the file's current size and timestamp.
   * - An unfinished item matches the size and timestamp, and so provides the file's digest.
   *
   * Returns no versions for a very large file. Such a file may have been identified either by its
   * content or just by its size and time, and its items' keys do not show which.
   */
  private versionsOf(job: EnteredJob, origin: string, now: SizeAndTime): KnownVersion[] {
    if (job.byName || now.bytes > HASHED_BYTES_MAX) return [];
    const versionsByRow = this.rows.map(
      (row) => job.files?.versionsOf(originOf(origin, row), now) ?? [],
    );
    const unchanged = versionsByRow.flatMap((versions) => unchangedAmong(versions) ?? []);
    const unfinished = unchanged.filter(({ isFinished }) => !isFinished);
    if (unfinished.length > 0)
      return unfinished.every(({ id }) => id === unfinished[0]?.id) ? unfinished.slice(0, 1) : [];
    if (unchanged.length < versionsByRow.length)
      return versionsByRow.flat().map((version) => ({ ...version, isUnchanged: false }));
    this.finished.set(
      origin,
      unchanged.map(({ id }) => id),
    );
    return unchanged.slice(0, 1);
  }
}
