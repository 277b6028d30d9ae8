/**
 * Applies `add` requests to the ledger: adds a list of items to the selection, and retries failed
 * items [P-246].
 */
import type { ControlAdded } from '../../base/records/generated/control-added.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import { FLAG } from '../ledger/rules/pack.ts';
import { hasResult, isSelected } from '../ledger/rules/selection.ts';
import { CorrectedInputs } from '../ledger/selection/corrected-inputs.ts';
import type { Selector } from '../ledger/selection/selector.ts';
import { belongsTo, readAddedList } from './additions.ts';
import { unselectedIn, type AppliedSet } from './rules/reused-set.ts';
import type { SteeringRequestOf } from './rules/state.ts';
import { fenceShardsOf, type SteeredLedger } from './target.ts';

/**
 * The category under which an `add` request counts an item in its report:
 *
 * - `added`: the request makes the item part of the job's remaining work.
 * - `open`: the item was already selected and is unfinished.
 * - `done`, `failed`: the item has already finished in that way.
 */
type Kind = keyof ControlAdded;

const ZERO_COUNTS: ControlAdded = { added: 0, open: 0, done: 0, failed: 0 };

const kindOf = (selector: Selector, item: NewItem): Kind => {
  const state = selector.stateOf(selector.keyOf(item));
  if (state === undefined || state.phase === 'withdrawn') return 'added';
  if (hasResult(state)) return 'done';
  if (state.phase === 'failed') return 'failed';
  return isSelected(state, selector.selection) ? 'open' : 'added';
};

const countKinds = (kinds: readonly Kind[]): ControlAdded => {
  const counts = { ...ZERO_COUNTS };
  for (const kind of kinds) counts[kind] += 1;
  return counts;
};

/**
 * Lists the failed items that were last selected in selection number `selection` or later. This
 * includes items that are temporarily set aside because a new run has not listed them yet.
 */
const listFailedSince = (selector: Selector, selection: number): string[] =>
  selector.states.flatMap(({ items: { packed } }) =>
    Array.from(
      packed.where(FLAG.failed, (pack, row) => pack.selection(row) >= selection),
      (entry) => packed.key(entry),
    ),
  );

/**
 * Predicts the effect of an `add` on the current ledger. `items` is null for a retry of all failed
 * items. `selector` is null if the job has no ledger yet.
 */
export const predictAdd = (
  selector: Selector | null,
  items: readonly NewItem[] | null,
  retryFailed: boolean,
): ControlAdded => {
  if (selector === null) return { ...ZERO_COUNTS, added: items?.length ?? 0 };
  if (items === null)
    return { ...ZERO_COUNTS, added: listFailedSince(selector, selector.selection).length };
  const kinds = items.map((item) => kindOf(selector, item));
  return countKinds(kinds.map((kind) => (retryFailed && kind === 'failed' ? 'added' : kind)));
};

/** Resolves to the number of items that are pending again. */
const retry = async (selector: Selector, items: readonly string[]): Promise<number> => {
  const outcomes = await Promise.all(items.map((item) => selector.submit({ kind: 'retry', item })));
  return outcomes.filter(({ kind }) => kind === 'moved').length;
};

/** Adds the done items of `kept` to the current selection, without running them again. */
export const selectReused = (selector: Selector, kept: AppliedSet): Promise<void> => {
  for (const item of unselectedIn(selector.states, kept)) selector.kept.note(item);
  return selector.kept.write();
};

/**
 * Applies the `add` request at log position `position`, and returns its counts. Returns null if a
 * run with different input options has set the items aside, or if another process applied the
 * request first.
 */
export const applyAdd = async (
  { ports, run, selector, results, selectsDone }: SteeredLedger,
  { addition, retryFailed, selections }: SteeringRequestOf<'add'>,
  position: number,
): Promise<ControlAdded | null> => {
  if (!(await belongsTo(ports.directory, run))(selections)) return null;
  const { items, kept } = await readAddedList(ports, run.epoch, addition);
  // Select the items in `kept`: the completed calls whose results a Python executor reuses.
  //
  // A done item must be selected together with any items created from its output, so this normally
  // requires a caller that can look those up (`selectsDone`). Python calls create no such items, so
  // other callers may select them too.
  //
  // Those callers skip this step, however, if the request names a second selection. Queued batch
  // jobs will start that selection later, and the calls belong only to it.
  if (kept !== undefined && (selectsDone || selections.length === 1)) {
    await selector.markApplied(position - 1, selector.states.keys());
    await selectReused(selector, kept);
  }
  await fenceShardsOf(
    selector,
    position,
    items.map(({ item }) => item),
  );
  // `fenceShardsOf` has now read the items' shards to the end, and made them reject earlier
  // requests. Some items, however, may turn out to belong in other shards.
  //
  // An item's key, which determines its shard, is normally the digest of its content. An input that
  // duplicates another item's content under a different name gets a separate key, called a twin
  // key. Duplicates can be detected only now that the shards have been read, so repeat the call for
  // the twin keys.
  const twins = items
    .map((item) => selector.keyOf(item))
    .filter((key, at) => key !== items[at]?.item);
  await fenceShardsOf(selector, position, twins);
  const kindsBefore = items.map((item) => kindOf(selector, item));
  const toSelect = items.filter((_, at) => selectsDone || kindsBefore[at] !== 'done');
  await selector.add(toSelect);
  if (selector.applied >= position) return null;
  // An input that was corrected and added again replaces its earlier versions that failed.
  const withdrawn = await new CorrectedInputs(selector).withdrawFailed(toSelect);
  for (const { item, token } of withdrawn) await results.supersede?.(item, token + 1);
  const failed = items.filter((_, at) => retryFailed && kindsBefore[at] === 'failed');
  await retry(
    selector,
    failed.map((item) => selector.keyOf(item)),
  );
  // Report an item as added if this request retried it or otherwise changed its category.
  const isReopened = (item: NewItem, kind: Kind): boolean =>
    (kind === 'failed' && retryFailed) || (kind !== 'open' && kindOf(selector, item) !== kind);
  return countKinds(
    items.map((item, at) => {
      const kind = kindsBefore[at] ?? 'added';
      return isReopened(item, kind) ? 'added' : kind;
    }),
  );
};

/**
 * Applies a request to retry all failed items, and counts those that are pending again as added.
 */
export const applyRetry = async (
  { selector }: SteeredLedger,
  { selection }: SteeringRequestOf<'retry'>,
  position: number,
): Promise<ControlAdded> => {
  await selector.markApplied(position - 1, selector.states.keys());
  return { ...ZERO_COUNTS, added: await retry(selector, listFailedSince(selector, selection)) };
};
