/**
 * Counts the items that a run would begin with, and describes the first few. It creates, copies and
 * stores nothing, and reads at most the files of those few.
 */
import { Readable } from 'node:stream';
import type { CommandValues } from '../../base/template/expansion.ts';
import type { InputPort, FoundInput, OpenedContent, ScanEntry } from '../../base/ports/inputs.ts';
import { ITEM_BYTES_MAX_DEFAULT } from '../../base/records/limits.ts';
import { outputLayout, StageLayout } from '../../base/records/output-layout.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { PLACE, textOfValues } from '../../base/records/items/values.ts';
import { hashFile } from '../fs/content.ts';
import { RealCorpus, type CorpusOptions } from './corpus.ts';
import { readList } from './lists/list.ts';
import { InputStore } from './files/store.ts';
import type { ContentFacts, ContentRefusal } from '../../base/ports/output-files.ts';
import type { InputSource } from './files/source.ts';

export interface Preview {
  readonly items: number;
  /** The placeholder values for the commands of the first items. */
  readonly first: readonly CommandValues[];
  readonly refused: readonly { readonly name: string; readonly text: string }[];
}

/** An item that still has to run. */
export interface OpenItem {
  /** Its key, if the job has a ledger. */
  readonly item?: string;
  readonly name: string | null;
  readonly origin?: string | undefined;
  readonly parameters?: Parameters | undefined;
}

export type OnOpen = (parameters: Parameters, item: OpenItem) => void;

export type PreviewOptions = Omit<CorpusOptions, 'epoch'>;

type Refused = Extract<ScanEntry, { kind: 'refused' }>;

/** Remembers the paths of the files that a run would copy, instead of copying them. */
class NoStore extends InputStore {
  private readonly maxBytes: number;
  private readonly paths = new Map<string, string | Buffer>();

  constructor({
    directory,
    epoch,
    itemBytesMax: bytesMax = ITEM_BYTES_MAX_DEFAULT,
  }: CorpusOptions) {
    super({ root: directory, epoch, bytesMax });
    this.maxBytes = bytesMax;
  }

  override async add(source: string | Buffer): Promise<ContentFacts | ContentRefusal> {
    const found = await hashFile(source, { maxBytes: this.maxBytes, follow: true });
    if (found.kind === 'content') this.paths.set(found.sha256, source);
    return found;
  }

  override async open(id: string, name: string | null): Promise<OpenedContent> {
    const path = this.paths.get(id);
    return path === undefined ? super.open(id, name) : { path: String(path) };
  }
}

/** Finds and opens inputs as a run does, but copies none. */
export const previewCorpus = (options: CorpusOptions): RealCorpus =>
  new RealCorpus({ ...options, isPreview: true, store: new NoStore(options) });

/** The placeholder values for an item's command, or null if its input cannot be opened. */
export const commandValuesOf = async (
  corpus: InputPort,
  input: Omit<FoundInput, 'stored'> & { readonly stored?: boolean; readonly adopted?: boolean },
  output: string,
): Promise<CommandValues | null> => {
  // An adopted file may not exist yet: if its master was killed, the next run publishes it.
  const left = input.adopted === true ? `${output}/${outputLayout.file(input.id)}` : null;
  const staged = input.from && `${output}/${new StageLayout('').input(input.id, 1)}`;
  const path = staged ?? textOfValues(input.parameters) ?? left;
  const opened =
    path === null ? await corpus.open({ adopted: false, stored: false, ...input }) : { path };
  if (!('path' in opened)) return null;
  // A new job has no epoch yet.
  const out = new StageLayout('').out(input.id, 1);
  return { ...input, path: opened.path, out: `${output}/${out}` };
};

/** Buffers pipes and standard input, because the preview scans its inputs twice. */
const repeatable = async ({
  input,
  isNull = false,
}: PreviewOptions): Promise<() => InputSource[]> => {
  const sources = [input].flat();
  const texts = new Map<InputSource, Buffer>();
  for (const source of sources) {
    if (source.kind !== 'stdin' && source.kind !== 'pipe') continue;
    texts.set(source, await readList(source, { isNull }));
  }
  return () =>
    sources.map((source) => {
      const text = texts.get(source);
      return text === undefined ? source : { kind: 'stdin', stream: Readable.from([text]) };
    });
};

const ALL = { rank: 0, size: 1 };

/** `count` is the number of items to describe. `onOpen` gets all items. */
export const preview = async (
  options: PreviewOptions,
  count: number,
  onOpen?: OnOpen,
): Promise<Preview> => {
  const { output, itemBytesMax } = options;
  const inputs = await repeatable(options);
  const corpusOf = (bytesMax: number | undefined): RealCorpus =>
    previewCorpus({ ...options, epoch: '', input: inputs(), itemBytesMax: bytesMax });
  const refused: Refused[] = [];
  let items = 0;
  const hasFiles = (options.values ?? null) === null && options.step?.hasResults !== true;
  if (hasFiles)
    // With a size limit of 0, no content is read. Files refused only as too large count as items.
    for await (const entry of corpusOf(0).scan(ALL))
      if (entry.kind === 'refused' && entry.reason !== 'too-large') refused.push(entry);
      else items += 1;
  const corpus = corpusOf(itemBytesMax);
  const first: CommandValues[] = [];
  // A file that is refused makes no items, so all files are read if values multiply them.
  const readsAll = options.values?.multipliesFiles === true;
  let [seen, found] = [0, 0];
  const refusedNames = new Set(refused.map(({ name }) => name));
  const only = (name: string, origin?: string): boolean => {
    seen += 1;
    if (hasFiles && !refusedNames.has(name)) {
      const parameters: Parameters = [{ name: PLACE, value: `${seen}` }];
      onOpen?.(parameters, { name, origin, parameters });
    }
    return readsAll || seen <= count || (onOpen !== undefined && !hasFiles);
  };
  for await (const entry of corpus.scan({ ...ALL, only })) {
    if (entry.kind === 'refused' && !refused.some(({ name }) => name === entry.name)) {
      refused.push(entry);
      if (entry.reason === 'too-large') items -= 1;
    }
    if (entry.kind !== 'input') continue;
    const { name, origin, parameters } = entry.input;
    if (!hasFiles) onOpen?.(parameters ?? [], { name, origin, parameters });
    found += 1;
    if (!hasFiles && (readsAll ? found : seen) > count) continue;
    const values = await commandValuesOf(corpus, entry.input, output);
    if (values !== null) first.push(values);
  }
  return { items: hasFiles ? items : readsAll ? found : seen, first, refused };
};
