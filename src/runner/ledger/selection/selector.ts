/**
 * Brings items into the selection (runner/ledger/rules/selection.ts). It adds new items and
 * reselects existing ones. With `--feedback`, it also reselects their descendants: the items
 * created from their output. It works on both the live ledger and a dry run's copy.
 *
 * An item's key is normally the digest of its content. A twin is an input with the same content as
 * an existing item but a different name; its key covers both name and content.
 *
 * Invariant: an item with a result is selected only after the files that it produced. So if a
 * master dies halfway, the next run that includes the input still reaches every unselected
 * descendant.
 */
import { invariant } from '../../../base/errors/assert.ts';
import type { OutputFile } from '../../../base/ports/results.ts';
import type { Log } from '../../../base/ports/log.ts';
import type { KnownVersion, SelectedList } from '../../../base/ports/inputs.ts';
import {
  inputIdentityOf,
  inputOf,
  type SizeAndTime,
} from '../../../base/records/items/item-input.ts';
import { nameDigest, twinKey } from '../../../base/records/items/item-key.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { DigestSet } from '../rules/digest-set.ts';
import { shardOf, type ShardState } from '../rules/ledger.ts';
import {
  selectedInput,
  type HeldCancel,
  type NewItem,
  type LedgerOutcome,
  type LedgerRequest,
} from '../rules/requests.ts';
import { chunksOf, isValidNewItem } from '../rules/new-items.ts';
import { positionOf } from '../rules/order.ts';
import { isMarkedWith } from '../rules/row-mark.ts';
import { parseInlineResult } from '../../../base/records/result.ts';
import { isInScope } from '../rules/scope.ts';
import {
  hasOnlyMoved,
  hasResult,
  isOutdated,
  isSelected,
  selectionKindFor,
  type RerunRule,
} from '../rules/selection.ts';
import type { IdentityRule } from '../../../base/records/legacy/identity-rule.ts';
import type { SelectorOptions } from '../types.ts';
import { KeptItems } from './kept-items.ts';
import { isIntact, keepAll, type Shards } from './whole-list.ts';

/** Counts what happened to the items that were brought into the selection. */
export interface SelectionCounts {
  readonly added: number;
  /** Finished items that run again. */
  readonly again: number;
  /** The remaining items, which were already in the ledger and are not reopened. */
  readonly known: number;
}

type Tally = { -readonly [K in keyof SelectionCounts]: number };

const emptyTally = (): Tally => ({ added: 0, again: 0, known: 0 });

export interface SelectorLedger extends Shards {
  readonly log: Log;
  /** Resolves when all logs have been read once. */
  readonly readAll: () => Promise<void>;
}

/** The maximum number of result records read in parallel. */
const READS_AT_ONCE = 16;
/**
 * Jobs with fewer items than this reselect them individually rather than in bulk. That takes only a
 * few kilobytes, whereas the first `keep` of a job must wait for a capability's mark.
 */
export const KEPT_ITEMS_MIN = 100;

export class Selector {
  /** How this job decides whether two inputs are the same item. */
  identity: IdentityRule;
  selection: number;
  /** The finished items that `noteKept` has queued for reselection in bulk. */
  readonly kept: KeptItems;
  /** True while `reselect` has updated some shards but not all. */
  isReselecting = false;
  private readonly options: SelectorOptions;
  private readonly ledger: SelectorLedger;
  /**
   * If a result is missing, its descendants cannot be identified, and `selectAllProduced` runs as a
   * fallback. This caches its promise, so that it runs only once.
   */
  private fallbackSelection: Promise<void> | null = null;
  /** For each batch of items being written, its lowest position in the input list. */
  private readonly batchesInFlight = new Set<{ readonly position: number }>();

  constructor(options: SelectorOptions, ledger: SelectorLedger) {
    this.options = options;
    this.ledger = ledger;
    this.identity = { isNamed: options.isNamed ?? false, byName: false };
    this.selection = options.selection ?? 0;
    this.kept = new KeptItems({
      shards: ledger.logs.length,
      stateOf: (shard) => this.shardAt(shard),
      selection: () => this.selection,
      submit: ledger.submit,
    });
  }

  /** The number of items in the job, including those that are set aside. */
  get count(): number {
    return this.states.reduce((sum, { items, withdrawn }) => sum + items.size - withdrawn.size, 0);
  }

  /**
   * Adds new items and selects existing ones. A file that a command produced is accepted only if
   * its parent is selected. After `signal` aborts, items whose descendants were not all found stay
   * unselected.
   */
  async add(items: readonly NewItem[], signal?: AbortSignal): Promise<SelectionCounts> {
    const bad = items.find((item) => !isValidNewItem(item)) ?? null;
    invariant(bad === null, `an item can be written: ${JSON.stringify(bad).slice(0, 256)}`);
    const wanted = items.filter(({ parent }) => {
      const state = parent === null ? undefined : this.stateOf(parent);
      return state === undefined || isSelected(state, this.selection);
    });
    const { outdated, hasChanged, retriesFailed, scope } = this.options;
    const inputs = wanted.map((item) => this.withIdentityRule(this.withNumber(item)));
    const rule = { outdated, hasChanged, retriesFailed };
    // With `--only`, items outside the scope are selected under an empty rule, so none is rerun.
    if (scope === undefined) return this.addWithDescendants(inputs, rule, signal);
    const tally = emptyTally();
    await this.selectItems(
      inputs.filter((item) => !isInScope(scope, item)),
      {},
      tally,
    );
    return this.selectItems(
      inputs.filter((item) => isInScope(scope, item)),
      rule,
      tally,
    );
  }

  /**
   * Queues finished items that only need reselecting, so that `this.kept` can select them in bulk.
   * Returns the remaining items, which the caller passes to `add`. Nothing is queued:
   * - in a small job (see `KEPT_ITEMS_MIN`);
   * - in a job's first selection;
   * - with `--feedback`, because an item's descendants must be selected before the item itself.
   */
  noteKept(items: readonly NewItem[]): readonly NewItem[] {
    const { filesOf, keptItemsMin = KEPT_ITEMS_MIN } = this.options;
    if (filesOf !== undefined || this.selection <= 1 || this.count < keptItemsMin) return items;
    return items.filter((found) => {
      const item = this.itemOf(found);
      if (!this.needsOnlyReselecting(item)) return true;
      this.kept.note(item.item);
      return false;
    });
  }

  selects(item: string): boolean {
    const state = this.stateOf(item);
    return state !== undefined && isSelected(state, this.selection);
  }

  isDone(found: NewItem): boolean {
    return this.stateOf(this.itemOf(found).item)?.phase === 'done';
  }

  private needsOnlyReselecting(item: NewItem): boolean {
    const { items } = this.shardOf(item.item);
    const known = items.get(item.item);
    if (known?.phase !== 'done' && known?.phase !== 'failed') return false;
    const rule = isInScope(this.options.scope, item) ? this.options : {};
    if (selectionKindFor(item.item, known, this.selection, rule) !== 'select') return false;
    const input = item.isFinished === true ? null : selectedInput(known, item, items);
    return input === null || (known.phase === 'failed' && hasOnlyMoved(known, input));
  }

  /**
   * Selects all items of an input list that is unchanged since an earlier scan, with the same
   * effect as calling `add` for each item. Resolves to false, and selects nothing, if any item may
   * need individual handling, such as a rerun.
   */
  async reselect(list: SelectedList): Promise<boolean> {
    const { outdated, hasChanged, mayHaveChanged, retriesFailed, filesOf, heldCancels } =
      this.options;
    const exceptions = [outdated, await heldCancels?.()];
    if (exceptions.some((each) => (each?.size ?? 0) > 0)) return false;
    if (retriesFailed === true || filesOf !== undefined) return false;
    if (mayHaveChanged?.() ?? hasChanged !== undefined) return false;
    if (list.selection > this.selection || !(await isIntact(this.ledger, list))) return false;
    if (list.selection === this.selection) return true;
    this.isReselecting = true;
    await keepAll(this.ledger, list.selection).finally(() => (this.isReselecting = false));
    return true;
  }

  /**
   * Adds or selects files that an exploration has kept, whether or not their parent is selected.
   */
  async adopt(items: readonly NewItem[]): Promise<SelectionCounts> {
    const { outdated, hasChanged, retriesFailed } = this.options;
    return this.selectItems(items, { outdated, hasChanged, retriesFailed });
  }

  /** Selects an item and, if it is finished, discards its result and runs it again. */
  async repeat(item: NewItem): Promise<SelectionCounts> {
    const outdated = new Set([this.stateOf(this.keyOf(item))?.round ?? 0]);
    return this.selectItems([this.withIdentityRule(item)], { outdated, discardsResults: true });
  }

  /** Stores the priority (`rank`) of items that have none yet. */
  async rank(items: readonly NewItem[]): Promise<void> {
    const submitted = this.states.flatMap((state) =>
      chunksOf(items.filter(({ item }) => this.shardOf(item) === state)).map((chunk) =>
        this.ledger.submit(state.shard, { kind: 'rank', items: chunk }),
      ),
    );
    await Promise.all(submitted);
  }

  /**
   * Selects the items that agents' programs added. No command line can name them, so no input scan
   * would select them.
   */
  async selectAddedByPrograms(): Promise<void> {
    const items = this.states
      .flatMap((state) => (this.selection === 0 ? [] : [...state.items.addedByPrograms()]))
      .filter(([, state]) => !isSelected(state, this.selection))
      .map(([item, state]) => ({ item, ...inputOf(state), parent: null, adopted: true }));
    await this.addWithDescendants(this.noteKept(items), {
      retriesFailed: this.options.retriesFailed,
    });
    await this.kept.write();
  }

  /** Makes every selected failed item pending again, and resets its attempt count. */
  async retryFailed(isDue: RerunRule['hasChanged'] = () => true): Promise<void> {
    const items = this.states
      .flatMap(({ failed }) => [...failed])
      .filter((item) => {
        const state = this.stateOf(item);
        return state !== undefined && isInScope(this.options.scope, state) && isDue(item, state);
      });
    await Promise.all(items.map((item) => this.submit({ kind: 'retry', item })));
  }

  /**
   * Retries the failed items whose command or files have changed. `add` does that for the inputs
   * that a scan finds, so only a run without input options needs this [P-161].
   */
  async retryChanged(): Promise<void> {
    const { hasChanged, mayHaveChanged } = this.options;
    if (hasChanged !== undefined && mayHaveChanged?.() !== false)
      await this.retryFailed(hasChanged);
  }

  /**
   * Returns a selector whose changes are attributed to the user request at `position` in the
   * request log.
   */
  forRequest(position: number): Selector {
    const submit: SelectorLedger['submit'] = (shard, request) => {
      const takesPosition =
        request.kind === 'add' || request.kind === 'cancel' || request.kind === 'retry';
      return this.ledger.submit(shard, takesPosition ? { ...request, position } : request);
    };
    const options = { ...this.options, selection: this.selection };
    const selector = new Selector(options, { ...this.ledger, submit });
    selector.identity = this.identity;
    return selector;
  }

  /**
   * All user requests up to this position have been applied, according to the transactions read so
   * far.
   */
  get applied(): number {
    return Math.max(...this.states.map(({ applied }) => applied));
  }

  /**
   * Records in these shards that the user requests up to `position` are applied. This reads each
   * shard to its end.
   */
  async markApplied(position: number, shards: Iterable<number>): Promise<void> {
    const request = { kind: 'applied', position } as const;
    await Promise.all([...new Set(shards)].map((shard) => this.ledger.submit(shard, request)));
  }

  /** Submits a request to the shard of its item. */
  submit(request: Extract<LedgerRequest, { item: string }>): Promise<LedgerOutcome> {
    return this.ledger.submit(this.shardOf(request.item).shard, request);
  }

  /** The input's key in the ledger, according to the transactions read so far. */
  keyOf(found: NewItem): string {
    return this.itemOf(found).item;
  }

  /** Returns the input with the `{#}` that its item has or gets. */
  withNumber(found: NewItem): NewItem {
    return this.options.numbers?.assign(this.keyOf(found), found) ?? found;
  }

  /** Converts an input to its ledger form, with a twin key if needed. */
  itemOf(found: NewItem): NewItem {
    const item = this.withIdentityRule(found);
    return this.isTwin(item) ? twinOf(item) : item;
  }

  /**
   * The string that identifies an input across changes to its content: its path (`origin`) if it
   * has one, and otherwise its name. Jobs in older formats always use the name.
   */
  identityOf(name: string, origin?: string): string {
    return this.identity.byName ? name : (origin ?? name);
  }

  /**
   * Returns a predicate that tests whether the job, or its selection, has an item with a given path
   * or name. It does not reflect later changes.
   */
  lookup(among: 'job' | 'selection'): (identity: string) => boolean {
    const selection = among === 'job' ? 0 : this.selection;
    const rows = this.states.reduce((sum, { items }) => sum + items.notDone + items.done.count, 0);
    const known = new DigestSet(rows);
    for (const { items } of this.states) items.collectIdentities(known, selection);
    return (identity) => known.has(nameDigest(identity));
  }

  /**
   * Returns every version that the ledger has of the input with this path or name. A version is
   * marked unchanged if it matches `now`, the file's current metadata. Implements
   * `KnownFiles.versionsOf`.
   */
  versionsOf(identity: string, now: SizeAndTime): KnownVersion[] {
    const digest = nameDigest(identity);
    const rule = isInScope(this.options.scope, { name: identity }) ? this.options : {};
    return this.states.flatMap(({ items }) =>
      items.keysOf(identity, digest).map((item): KnownVersion => {
        const state = items.get(item);
        invariant(state !== undefined, 'an indexed item is known');
        const { phase, selection = 0, content = item } = state;
        // An outdated item does not count as finished, which forces its file to be hashed again.
        // The rerun needs the content digest, and the table of done items does not store it for
        // twins.
        const isFinished = phase === 'done' && !isOutdated(item, state, rule);
        const isUnchanged =
          phase === 'done'
            ? isFinished && isMarkedWith(items.done.mark(items.done.find(item)), now)
            : state.bytes === now.bytes &&
              state.modifiedNs === now.modifiedNs &&
              state.inode === now.inode;
        return { id: content, isFinished, isUnchanged, selection };
      }),
    );
  }

  get states(): ShardState[] {
    return this.ledger.logs.map(({ state }) => state);
  }

  /** Sets the flags that tell the ledger how this job identifies the item. See `IdentityRule`. */
  private withIdentityRule(item: NewItem): NewItem {
    const { isNamed, byName } = this.identity;
    if (isNamed && !byName) return item;
    return {
      ...item,
      ...(isNamed ? {} : { isNamed }),
      ...(byName && item.origin !== undefined ? { byName } : {}),
    };
  }

  /**
   * Selects items and their descendants. Unfinished items are selected as they are found, so that
   * workers can start. Finished items are selected afterwards, children before parents.
   */
  private async addWithDescendants(
    items: readonly NewItem[],
    rule: RerunRule,
    signal?: AbortSignal,
  ): Promise<SelectionCounts> {
    // There are no descendants to reselect without `--feedback`, or in the job's first selection.
    if (this.options.filesOf === undefined || this.selection <= 1)
      return this.selectItems(items, rule);
    await this.ledger.readAll();
    const tally = emptyTally();
    const visited = new Set<string>();
    const parents: NewItem[][] = [];
    const tallyAt = (depth: number): Tally => (depth === 0 ? tally : emptyTally());
    for (let level = items; level.length > 0;) {
      if (signal?.aborted === true) return tally;
      const reused = new Set(level.filter((item) => this.needsDescendants(item, rule)));
      const others = level.filter((item) => !reused.has(item));
      await this.selectItems(others, rule, tallyAt(parents.length));
      parents.push([...reused]);
      for (const item of level) visited.add(this.keyOf(item));
      level = await this.childrenOf([...reused], visited, signal);
    }
    if (signal?.aborted === true) return tally;
    for (const [depth, level] of [...parents.entries()].toReversed())
      await this.selectItems(level, rule, tallyAt(depth));
    return tally;
  }

  /**
   * Whether the item's result from an earlier selection is reused, so that its output files must be
   * selected too.
   */
  private needsDescendants(item: NewItem, rule: RerunRule): boolean {
    const key = this.keyOf(item);
    const state = this.stateOf(key);
    return (
      state !== undefined &&
      hasResult(state) &&
      state.record !== '' &&
      !isSelected(state, this.selection) &&
      selectionKindFor(key, state, this.selection, rule) === 'select'
    );
  }

  /**
   * Returns the parents' output files as items. Skips the keys in `visited`, and adds the new keys
   * to it.
   */
  private async childrenOf(
    parents: readonly NewItem[],
    visited: Set<string>,
    signal?: AbortSignal,
  ): Promise<NewItem[]> {
    const children: NewItem[] = [];
    for (let at = 0; at < parents.length && signal?.aborted !== true; at += READS_AT_ONCE) {
      const keys = parents.slice(at, at + READS_AT_ONCE).map((item) => this.keyOf(item));
      const files = await Promise.all(keys.map((key) => this.filesOf(key)));
      for (const [index, parent] of keys.entries())
        for (const { name, sha256: item, bytes, link } of files[index] ?? []) {
          if (link === true) continue;
          if (!visited.has(item)) children.push({ item, name, bytes, parent, adopted: true });
          visited.add(item);
        }
    }
    return children;
  }

  /**
   * The output files of an item's result. If the result cannot be read, runs `selectAllProduced`
   * instead and returns no files.
   */
  private async filesOf(item: string): Promise<readonly OutputFile[]> {
    const { grants = 0, record = '', sealed } = this.stateOf(item) ?? {};
    const inlineResult = sealed === undefined ? null : parseInlineResult(sealed);
    const files =
      inlineResult?.files ?? (await this.options.filesOf?.(item, grants, record)) ?? null;
    if (files !== null) return files;
    await (this.fallbackSelection ??= this.selectAllProduced(item));
    return [];
  }

  /**
   * The fallback for when the result of the item `missing` cannot be read, so its descendants are
   * unknown. Selects every set-aside item that any command produced, because each could be one of
   * them.
   */
  private async selectAllProduced(missing: string): Promise<void> {
    this.ledger.log.warn(
      { item: missing },
      `the result of item ${this.stateOf(missing)?.name ?? missing} is missing, so flockstep ` +
        'cannot tell which items it generated with --feedback; all unfinished generated items ' +
        'will run, even if some are no longer needed',
    );
    const items = this.states.flatMap(({ setAside, items: table }) =>
      [...setAside].flatMap((item) => {
        const state = table.get(item);
        return state === undefined || state.parent === null ? [] : [{ item, ...inputOf(state) }];
      }),
    );
    await this.selectItems(items, { retriesFailed: this.options.retriesFailed });
  }

  /**
   * Adds or selects the items, without their descendants, and adds the counts to `tally`. Items
   * that turn out to be twins are submitted a second time, under their twin keys.
   */
  private async selectItems(
    items: readonly NewItem[],
    rule: RerunRule,
    tally = emptyTally(),
  ): Promise<SelectionCounts> {
    const position = items.reduce((first, item) => Math.min(first, positionOf(item)), Infinity);
    const batch = { position };
    if (position < Infinity) this.batchesInFlight.add(batch);
    try {
      const twins = await this.selectByKey(items, rule, tally);
      await this.selectByKey(twins.map(twinOf), rule, tally);
      return tally;
    } finally {
      this.batchesInFlight.delete(batch);
    }
  }

  /**
   * Whether an item that precedes this one in the input list may not have reached its shard yet.
   * Claiming this item now could then start the two out of order.
   */
  isAheadOfList(item: ItemState): boolean {
    for (const { position } of this.batchesInFlight) if (position < positionOf(item)) return true;
    return false;
  }

  /**
   * Adds or selects items under their given keys. Resolves to those whose key already belongs to
   * another item.
   */
  private async selectByKey(
    items: readonly NewItem[],
    rule: RerunRule,
    tally: Tally,
  ): Promise<NewItem[]> {
    const byShard = new Map<number, NewItem[]>();
    const twins: NewItem[] = [];
    const reading = this.options.heldCancels?.() ?? null;
    const cancelsByName = reading === null ? null : await reading;
    const cancelled: Promise<LedgerOutcome>[] = [];
    for (const item of items) {
      const cancel = item.adopted ? undefined : cancelsByName?.get(item.name ?? '');
      const { shard, items: table } = this.shardOf(item.item);
      const known = table.get(item.item);
      if (known !== undefined && this.isTwin(item)) twins.push(item);
      else if (
        known !== undefined &&
        selectionKindFor(item.item, known, this.selection, rule) === null
      )
        tally.known++;
      else if (cancel !== undefined && !this.wasCancelled(item, cancel))
        cancelled.push(this.selectAndCancel(item, rule, cancel));
      else {
        const list = byShard.get(shard) ?? [];
        byShard.set(shard, list);
        list.push(item);
      }
    }
    const submitted = [...byShard].flatMap(([shard, list]) =>
      chunksOf(list).map((chunk) =>
        this.ledger.submit(shard, { kind: 'add', items: chunk, ...rule }),
      ),
    );
    for (const outcome of await Promise.all([...submitted, ...cancelled])) {
      invariant(outcome.kind === 'add', 'an add request has an add outcome');
      tally.added += outcome.added;
      tally.again += outcome.again;
      tally.known += outcome.known;
      twins.push(...outcome.twins);
    }
    return twins;
  }

  /**
   * Whether this cancellation was already applied to a version of the input. It applies only once,
   * so a version with new content does run.
   */
  private wasCancelled(item: NewItem, { position, selection }: HeldCancel): boolean {
    const identity = this.identityOf(item.name ?? '', item.origin);
    return this.states.some(({ items }) =>
      items.keysOf(identity, nameDigest(identity)).some((key) => {
        const state = items.get(key);
        return state?.request === position && isSelected(state, selection + 1);
      }),
    );
  }

  /**
   * Selects an item and applies a cancellation that was requested before the item was listed.
   *
   * The item may have finished in an earlier run, and be due for a rerun. It is then reopened and
   * cancelled at once, while the outcome of the earlier run is still in the output directory:
   * - If the ledger has set the item's `retains` flag, the old result stays in place, because the
   *   next selection will restore it (rules/retained.ts).
   * - Otherwise the old outcome no longer counts, and `onHeldCancel` is called to remove it.
   */
  private async selectAndCancel(
    item: NewItem,
    rule: RerunRule,
    cancel: HeldCancel,
  ): Promise<LedgerOutcome> {
    const request = { kind: 'add', items: [item], cancel, ...rule } as const;
    const outcome = await this.ledger.submit(this.shardOf(item.item).shard, request);
    const state = this.stateOf(item.item);
    const isReopened = outcome.kind === 'add' && outcome.again > 0;
    if (isReopened && state?.cancelled === true && state.retains !== true)
      await this.options.onHeldCancel?.(item.item, state.grants);
    return outcome;
  }

  private isTwin(item: NewItem): boolean {
    const { items } = this.shardOf(item.item);
    return (
      item.isNamed === true &&
      items.has(item.item) &&
      !items.isNamed(item.item, inputIdentityOf(item))
    );
  }

  stateOf(item: string): ItemState | undefined {
    return this.shardOf(item).items.get(item);
  }

  private shardOf(item: string): ShardState {
    return this.shardAt(shardOf(item, this.ledger.logs.length));
  }

  private shardAt(shard: number): ShardState {
    const state = this.ledger.logs[shard]?.state;
    invariant(state !== undefined, 'the shard exists');
    return state;
  }
}

const twinOf = (item: NewItem): NewItem => ({
  ...item,
  item: twinKey(inputIdentityOf(item) ?? '', item.item),
  content: item.item,
  isNamed: false,
});
