/**
 * The order in which pending items start: by `rank` (an item's priority, 0 by default), then by
 * position in the input list, then by when they became pending. Within a rank, there are
 * exceptions:
 *
 * - Items without a position come last.
 * - So do items that have failed or whose master died, so that they cannot hold up the others.
 * - An item being retried with more memory comes first. Otherwise smaller items could keep taking
 *   the memory that it is waiting for.
 *
 * The order is only advisory: a transaction is valid whichever pending item it claims.
 */
import type { ItemState, Lease } from '../../../base/records/items/item.ts';
import { numberIn } from '../../../base/records/items/values.ts';
import { partitionPoint } from '../../../base/records/binary-search.ts';

export interface Priority {
  readonly rank: number;
  /** The order within the rank. Usually the item's input position; see `turnOf`. */
  readonly position: number;
}

/** Larger than every position, and small enough for V8 to store without a heap allocation. */
const LAST = 2 ** 30 - 1;

/**
 * An item's position in the current input list. The parameter "#" holds its original position and
 * never changes, so `position` is stored only if the item has moved.
 */
export const positionOf = ({
  position,
  parameters,
}: Pick<Lease, 'position' | 'parameters'>): number => position ?? numberIn(parameters);

type Ordered = Pick<
  ItemState,
  'rank' | 'position' | 'parameters' | 'attempts' | 'losses' | 'exhausted'
>;

/**
 * An item's sort key within its rank: its input position, or 0 or LAST for the exceptions listed at
 * the top of this file. `losses` counts the masters that died while holding the item, and
 * `exhausted` the limits that it has exceeded.
 */
const turnOf = (item: Ordered): number => {
  if (item.losses !== undefined) return LAST;
  if (item.exhausted?.memory !== undefined) return 0;
  return item.attempts > 0 ? LAST : Math.min(LAST, positionOf(item));
};

/**
 * Whether a sort key from `turnOf` is a real input position, rather than one of the special first
 * and last values.
 */
export const isPosition = (turn: number): boolean => turn > 0 && turn < LAST;

export const priorityOf = (item: Ordered): Priority => ({
  rank: item.rank ?? 0,
  position: turnOf(item),
});

const byRank = (one: Priority, other: Priority): number => one.rank - other.rank;

const byPriority = (one: Priority, other: Priority): number =>
  byRank(one, other) || one.position - other.position;

/** Sorts leases as their items were sorted while they were pending. */
export const inStartOrder = (leases: readonly Lease[]): Lease[] =>
  leases
    .map((lease) => ({ lease, ...priorityOf({ ...lease, attempts: lease.attempts - 1 }) }))
    .toSorted(byPriority)
    .map(({ lease }) => lease);

/**
 * Divides a claim of `count` items among the shards. Each of `queues` yields one shard's pending
 * items in start order, and the result is how many to take from each to get the first `count`
 * overall. With `fewQueues`, input positions are ignored so that fewer shards are written: within a
 * rank, one queue is emptied before the next. Stops at the first item that `admits` rejects.
 */
export const sharesOf = (
  queues: readonly Iterator<readonly [string, ItemState]>[],
  {
    count,
    fewQueues,
    admits,
  }: {
    readonly count: number;
    readonly fewQueues: boolean;
    readonly admits?: ((item: ItemState) => boolean) | undefined;
  },
): number[] => {
  const shares = queues.map(() => 0);
  const headOf = (
    queue: number,
  ): (Priority & { readonly queue: number; readonly item: ItemState })[] => {
    const next = queues[queue]?.next();
    return next === undefined || next.done === true
      ? []
      : [{ queue, item: next.value[1], ...priorityOf(next.value[1]) }];
  };
  const compare = fewQueues ? byRank : byPriority;
  const heads = queues.flatMap((_, queue) => headOf(queue)).toSorted(byPriority);
  for (let taken = 0; taken < count && heads.length > 0; taken++) {
    const first = heads.reduce((best, head) => (compare(head, best) < 0 ? head : best));
    if (admits?.(first.item) === false) break;
    shares[first.queue] = (shares[first.queue] ?? 0) + 1;
    heads.splice(heads.indexOf(first), 1, ...headOf(first.queue));
  }
  return shares;
};

const BLOCK_ROWS_MAX = 512;

/**
 * A shard's pending items in start order, each represented by its row number in packed-table.ts. An
 * item that arrived later has a higher row number.
 */
export class PendingQueue {
  /**
   * The rows in sorted order, split into blocks so that an insertion or deletion shifts only one
   * short array. Invariant: no block is empty.
   */
  private readonly blocks: number[][] = [];
  private readonly compare: (one: number, other: number) => number;

  /** The priority of a row must not change while it is in the queue. */
  constructor(priorityOfRow: (row: number) => number, rows: Iterable<number>) {
    this.compare = (one, other) => priorityOfRow(one) - priorityOfRow(other) || one - other;
    const sorted = [...rows].toSorted(this.compare);
    for (let at = 0; at < sorted.length; at += BLOCK_ROWS_MAX)
      this.blocks.push(sorted.slice(at, at + BLOCK_ROWS_MAX));
  }

  add(row: number): void {
    if (this.blocks.length === 0) return void this.blocks.push([row]);
    const { block, blockAt, at } = this.locate(row);
    block.splice(at, 0, row);
    if (block.length > BLOCK_ROWS_MAX)
      this.blocks.splice(blockAt + 1, 0, block.splice(BLOCK_ROWS_MAX / 2));
  }

  /** The row must be in the queue. */
  delete(row: number): void {
    const { block, blockAt, at } = this.locate(row);
    block.splice(at, 1);
    if (block.length === 0) this.blocks.splice(blockAt, 1);
  }

  *[Symbol.iterator](): Generator<number> {
    for (const block of this.blocks) yield* block;
  }

  /** Finds the row, or its insertion point. At least one block must exist. */
  private locate(row: number): { block: number[]; blockAt: number; at: number } {
    const { blocks, compare } = this;
    const blockAt = partitionPoint(
      blocks.length - 1,
      (index) => compare(blocks[index]?.at(-1) as number, row) < 0,
    );
    const block = blocks[blockAt] as number[];
    const at = partitionPoint(block.length, (index) => compare(block[index] as number, row) < 0);
    return { block, blockAt, at };
  }
}
