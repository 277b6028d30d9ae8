/**
 * Batches the Python calls whose stored results a script reuses. Such calls do not run again, but
 * must still be added to this run's selection to count as current. One compact request can add them
 * all: instead of listing them, it says "all done items, except these".
 *
 * The exceptions are the done items that the script has not asked for so far. Their number falls
 * with each reused call, so it is best to store the request when the script ends. However,
 * `results` and `status` should show the calls as current while the script waits for other work, or
 * after it is killed. The request is therefore stored early if either:
 * - no call has arrived for two seconds, and the request is already small; or
 * - the batch has waited 30 s plus 1 ms per call (WAIT_MS). By then, even a large request adds
 *   little to the elapsed time.
 */
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { KEPT_ITEMS_MIN } from '../../runner/ledger/selection/selector.ts';
import {
  REUSED_KEYS_MAX,
  encodeReusedSet,
  countListedKeys,
  splitIntoExplicitSets,
  type ReusedSet,
} from '../../runner/steering/rules/reused-set.ts';

const CHECK_INTERVAL_MS = 1_000;
/** A request that lists at most this many keys is small enough to store early. */
const SMALL_REQUEST_KEYS_MAX = 1_000;
const WAIT_MS = { least: 30_000, perCall: 1 };
/**
 * Up to this many keys are listed explicitly, without searching the ledger for a more compact
 * description.
 */
const LISTED_KEYS_MAX = 16;

export class ReusedCalls {
  private readonly states: () => readonly ShardState[];
  private readonly onDue: () => void;
  /** Every item that this script has added, or will add, to the selection. */
  private readonly selected = new Set<string>();
  /** The keys of the items in the current batch. */
  private keys = new Set<string>();
  private timer: NodeJS.Timeout | undefined;

  constructor(states: () => readonly ShardState[], onDue: () => void) {
    this.states = states;
    this.onDue = onDue;
  }

  get isEmpty(): boolean {
    return this.keys.size === 0;
  }

  /** Records a call that is added through an ordinary request, rather than through this batch. */
  noteSelected(item: string): void {
    this.selected.add(item);
  }

  /**
   * Adds a call to the batch. For a small job, returns false instead, and the caller must add the
   * call individually. That is cheap there, and `results` shows the call as current at once.
   */
  tryAdd(item: string): boolean {
    this.selected.add(item);
    const count = this.states().reduce((sum, { items }) => sum + items.size, 0);
    if (count < KEPT_ITEMS_MIN) return false;
    this.keys.add(item);
    this.timer ??= this.startDueTimer();
    return true;
  }

  /** Returns the current batch and starts a new one. */
  take(): ReusedSet[] {
    const set = this.encodeBatch();
    const keys = [...this.keys];
    this.keys = new Set();
    clearInterval(this.timer);
    this.timer = undefined;
    return countListedKeys(set) <= REUSED_KEYS_MAX ? [set] : splitIntoExplicitSets(keys);
  }

  /** Encodes the current batch as compactly as the ledger allows. */
  private encodeBatch(): ReusedSet {
    const { keys, selected } = this;
    if (keys.size <= LISTED_KEYS_MAX) return { keys: [...keys] };
    return encodeReusedSet(this.states(), keys, selected);
  }

  private startDueTimer(): NodeJS.Timeout {
    let [waitedMs, quietChecks, previousSize] = [0, 0, 0];
    return setInterval(() => {
      const { size } = this.keys;
      waitedMs += CHECK_INTERVAL_MS;
      quietChecks = size === previousSize ? quietChecks + 1 : 0;
      previousSize = size;
      const isOverdue = waitedMs >= WAIT_MS.least + size * WAIT_MS.perCall;
      // Require two checks without new calls, because after a long event loop stall, the first may
      // run before pending calls have been read.
      if (
        isOverdue ||
        (quietChecks === 2 && countListedKeys(this.encodeBatch()) <= SMALL_REQUEST_KEYS_MAX)
      )
        this.onDue();
    }, CHECK_INTERVAL_MS).unref();
  }
}
