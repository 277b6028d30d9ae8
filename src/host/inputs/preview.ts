/**
 * Previews a run's inputs for `--dry-run`: counts the items and describes the first few. It writes
 * nothing, and reads only a few files, however many there are.
 */
import type { CommandValues } from '../../runner/template/expansion.ts';
import type { InputPort, FoundInput, OpenedContent, ScanShare } from '../../base/ports/inputs.ts';
import { ITEM_BYTES_MAX_DEFAULT } from '../../base/records/limits.ts';
import { outputLayout, StageLayout } from '../../base/records/output-layout.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { textOfValues } from '../../base/records/items/values.ts';
import { isInScope, type ItemScope } from '../../runner/ledger/rules/scope.ts';
import { hashFile } from '../fs/content.ts';
import { RealCorpus, type CorpusOptions } from './corpus.ts';
import { PlannedActions } from './paths/planned-actions.ts';
import { InputStore } from './files/store.ts';
import type { ContentFacts, ContentRefusal } from '../../base/ports/output-files.ts';

export interface Preview {
  /** The number of items that the input options select. */
  readonly items: number;
  /** How many of those items would run. */
  readonly toRun: number;
  /**
   * The placeholder values of the first items. Unless the job is new, each includes the reason why
   * it would run.
   */
  readonly first: readonly (CommandValues & {
    readonly reason?: string;
    /** Why a run would reject the item's `--makes` paths, if it would. */
    readonly refusal?: string;
  })[];
  /** The inputs that the scan rejected, each with the reason in `text`. */
  readonly refused: readonly { readonly name: string; readonly text: string }[];
  /**
   * What a run would back up, delete or overwrite at the items' `--makes` paths. Empty if `preview`
   * was called with a `count` of 0.
   */
  readonly planned: Pick<PlannedActions, 'actions' | 'refused'>;
}

/** An item that still has to run. */
export interface PendingItem {
  /** The item's key, if the job has a ledger. */
  readonly item?: string;
  readonly name: string | null;
  /** The item's stable identity, such as its file's path. Default: the name. */
  readonly origin?: string | undefined;
  readonly parameters?: Parameters | undefined;
}

/** A callback that receives each item that would run. */
export type OnPendingItem = (parameters: Parameters, item: PendingItem) => void;

export type PreviewOptions = Omit<CorpusOptions, 'epoch'>;

/** Remembers the paths of the files that a run would copy, instead of copying them. */
class PreviewStore extends InputStore {
  private readonly paths = new Map<string, string | Buffer>();

  override async add(source: string | Buffer): Promise<ContentFacts | ContentRefusal> {
    const found = await hashFile(source, { maxBytes: this.bytesMax, follow: true });
    if (found.kind === 'content') this.paths.set(found.sha256, source);
    return found;
  }

  override async open(id: string, name: string | null): Promise<OpenedContent> {
    const path = this.paths.get(id);
    return path === undefined ? super.open(id, name) : { path: String(path) };
  }
}

/** Finds and opens inputs as a run does, but copies none. */
export const createPreviewInputs = (options: CorpusOptions): RealCorpus => {
  const { directory: root, epoch, itemBytesMax: bytesMax = ITEM_BYTES_MAX_DEFAULT } = options;
  const store = new PreviewStore({ root, epoch, bytesMax });
  return new RealCorpus({ ...options, isPreview: true, store });
};

/**
 * Returns the placeholder values for an item's command, or null if its input cannot be opened.
 * `input.stored` means that the job has a copy of the input, and `input.adopted` that the input is
 * another item's output. `output` is the output directory.
 */
export const commandValuesOf = async (
  corpus: InputPort,
  input: Omit<FoundInput, 'stored'> & { readonly stored?: boolean; readonly adopted?: boolean },
  output: string,
): Promise<CommandValues | null> => {
  // An input that is another item's output (`adopted`) is not opened, because it may not exist yet:
  // if the master that produced it was killed before publishing it, it appears only during the next
  // run.
  const adoptedPath = input.adopted === true ? `${output}/${outputLayout.file(input.id)}` : null;
  const stagedPath = input.from && `${output}/${new StageLayout('').input(input.id, 1)}`;
  const path = stagedPath ?? textOfValues(input.parameters) ?? adoptedPath;
  const opened =
    path === null ? await corpus.open({ adopted: false, stored: false, ...input }) : { path };
  if (!('path' in opened)) return null;
  // The path of {out} normally includes the job's epoch. Use an empty one, because a new job has
  // none yet.
  const out = new StageLayout('').out(input.id, 1);
  return { ...input, path: opened.path, out: `${output}/${out}` };
};

/**
 * Scans all inputs as a single master would, and calls `onInput` for each. `known` describes the
 * items that the job already has, so that new ones are numbered after them. Resolves to the
 * rejected inputs.
 */
export const scanInputs = async (
  corpus: InputPort,
  onInput: (input: FoundInput) => Promise<void> | void,
  known?: ScanShare['known'],
): Promise<Preview['refused']> => {
  const refused: Preview['refused'][number][] = [];
  for await (const entry of corpus.scan({ rank: 0, size: 1, ...(known && { known }) })) {
    if (entry.kind === 'input') await onInput(entry.input);
    if (entry.kind === 'refused') refused.push(entry);
  }
  return refused;
};

/**
 * Hashes an input that is to be shown, if the scan left it unhashed. A preview's scan hashes only
 * the first few files that it opens, and these are not always the ones that end up being shown.
 */
const withDigest = async (corpus: InputPort, input: FoundInput): Promise<FoundInput> => {
  const { unhashed, ...facts } = input;
  const opened = unhashed && (await corpus.open({ adopted: false, stored: false, ...input }));
  return opened && 'changed' in opened ? { ...facts, ...opened.changed } : input;
};

/**
 * Previews the inputs. `count` is the number of items to describe. `onPending` is called for every
 * item that would run. Items outside `scope` are counted in `items`, but would not run.
 */
export const preview = async (
  options: PreviewOptions,
  count: number,
  onPending?: OnPendingItem,
  scope?: ItemScope,
): Promise<Preview> => {
  const corpus = createPreviewInputs({ ...options, epoch: '', readFilesMax: count });
  const described: FoundInput[] = [];
  const others: FoundInput[] = [];
  let [items, toRun] = [0, 0];
  const refused = await scanInputs(corpus, (input) => {
    const { name, origin, parameters } = input;
    items += 1;
    if (!isInScope(scope, input)) return;
    onPending?.(parameters ?? [], { name, origin, parameters });
    if (toRun++ < count) described.push(input);
    else if (count > 0 && options.outputs?.cleans === true) others.push(input);
  });
  const first: Preview['first'][number][] = [];
  const planned = new PlannedActions(corpus);
  for (const input of described) {
    const values = await commandValuesOf(corpus, await withDigest(corpus, input), options.output);
    const refusal = values && (await planned.addShown(values));
    if (values !== null) first.push({ ...values, ...(refusal && { refusal }) });
  }
  for (const input of others) await planned.addOther(input);
  return { items, toRun, first, refused, planned };
};
