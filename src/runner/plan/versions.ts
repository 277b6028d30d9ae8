/**
 * An input whose content or values change becomes a new item. This links such an item to its
 * predecessor: the version of the same input that finished last.
 */
import { type ReadPorts, listEvenIfNew } from '../../base/async/record-reader.ts';
import {
  type Parameters,
  type AttemptResult,
  type ItemState,
  WITH_TAG_DIGITS,
} from '../../base/records/items/item.ts';
import { visitFinishedItems } from '../ledger/finished-items.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import { layout } from '../../base/records/layout.ts';

/** The input fields common to an unfinished item's state and a finished item's attempt. */
export interface InputFacts {
  readonly name?: string | null | undefined;
  /** The path that identifies an input file. */
  readonly origin?: string | undefined;
  /** Set if the input is identified by its name even though it has an origin. */
  readonly byName?: true | undefined;
  /** The digest of the input's content, if it differs from the item's key. */
  readonly content?: string | undefined;
  readonly parameters?: Parameters | undefined;
}

export interface Predecessor {
  readonly item: string;
  readonly state: ItemState;
  readonly result: AttemptResult;
  /** The input of the new item. */
  readonly successor: InputFacts & Pick<ItemState, 'from'>;
  /** True if the `--with` paths changed between the predecessor and the new item. */
  readonly hasOtherWith: boolean;
}

/** The string that all versions of an input have in common, or null if the input has no name. */
export const inputIdentity = ({ name, origin, byName }: InputFacts): string | null =>
  (byName === true ? name : (origin ?? name)) ?? null;

/**
 * Returns a predicate that takes a selection number and checks whether that selection's run used
 * `--with`.
 */
const createWithOptionTest = (
  { directory }: ReadPorts,
  epoch: string,
): ((selection: number) => boolean) => {
  const known = new Map<number, boolean>();
  return (selection) => {
    const usedWithOption =
      known.get(selection) ??
      listEvenIfNew(directory, layout.sharedVersions(epoch, selection)) !== null;
    known.set(selection, usedWithOption);
    return usedWithOption;
  };
};

/**
 * Maps the key of each unfinished item to its predecessor, omitting predecessors that failed. A run
 * in progress can pass `since`, the last transaction number of each shard when it started, to
 * include the items that it has finished since then.
 */
export const findPredecessors = async (
  ports: ReadPorts,
  states: readonly ShardState[],
  since?: readonly number[],
): Promise<Map<string, Predecessor>> => {
  const predecessors = new Map<string, Predecessor>();
  const { earlier = 0, pending, leased } = countsOf(states);
  const [first] = states;
  if (first === undefined || earlier === 0 || (since === undefined && pending + leased === 0))
    return predecessors;
  const latest = new Map<string | null, Pick<Predecessor, 'item' | 'state' | 'result'>>();
  // Collects items that have finished before and are now being rerun. They are not new versions of
  // an input, so they get no predecessor.
  const finishedBefore = new Set<string>();
  for (const shard of states)
    await visitFinishedItems(
      ports,
      [shard],
      ({ ending: { item, result }, state }) => {
        if (state === null || isSelected(state, shard.selection)) {
          if (state?.phase !== 'done') finishedBefore.add(item);
          return;
        }
        const identity = inputIdentity(result);
        const isLatest = (state.selection ?? 0) >= (latest.get(identity)?.state.selection ?? 0);
        if (identity !== null && isLatest) latest.set(identity, { item, state, result });
      },
      () => ({ until: since?.[shard.shard] ?? shard.number }),
    );
  const { epoch, selection } = first;
  const usedWithOption = createWithOptionTest(ports, epoch);
  const link = (item: string, input: Predecessor['successor']): void => {
    const successor = { ...input, content: input.content ?? item };
    const version = finishedBefore.has(item) ? undefined : latest.get(inputIdentity(successor));
    if (version?.state.phase !== 'done') return;
    // Detect a change to the `--with` paths by comparing the two items' keys. In a run that uses
    // `--with`, every key ends in a tag derived from those paths. In other runs, the last digits
    // are just part of a digest. A difference therefore counts only if at least one of the two runs
    // used `--with`.
    const hasOtherWith =
      !item.endsWith(version.item.slice(-WITH_TAG_DIGITS)) &&
      [version.state.selection ?? 0, selection].some(usedWithOption);
    predecessors.set(item, { ...version, successor, hasOtherWith });
  };
  for (const shard of states)
    for (const item of [...shard.pending, ...shard.leased]) link(item, shard.items.get(item) ?? {});
  if (since !== undefined)
    await visitFinishedItems(
      ports,
      states,
      ({ ending }) => link(ending.item, ending.result),
      ({ shard }) => ({ after: since[shard] ?? 0 }),
    );
  return predecessors;
};
