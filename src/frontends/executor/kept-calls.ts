/**
 * Collects the calls that a script has made and that were done already, so that one short request
 * brings them all into the selection (runner/steering/rules/kept.ts).
 *
 * That request is shortest when the script has made all its calls. But readers should see the calls
 * while the script waits for others, and after it was killed. So the request is stored earlier in two
 * cases: if no call has come for two seconds and the request is short, and after a wait (WAIT_MS) that
 * is long compared with the time to write it.
 */
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { KEPT_ITEMS_MIN } from '../../runner/ledger/selection/selector.ts';
import {
  KEPT_KEYS_MAX,
  keptSetOf,
  keysIn,
  listedSets,
  type KeptSet,
} from '../../runner/steering/rules/kept.ts';

const LOOK_MS = 1_000;
const SHORT_KEYS_MAX = 1_000;
const WAIT_MS = { least: 30_000, perCall: 1 };
/** So few keys are listed without a search of the ledger for a shorter set. */
const LISTED_KEYS_MAX = 16;

export class KeptCalls {
  private readonly states: () => readonly ShardState[];
  private readonly onDue: () => void;
  /** Every item that this script has brought into the selection, or will. */
  private readonly named = new Set<string>();
  private keys = new Set<string>();
  private timer: NodeJS.Timeout | undefined;

  constructor(states: () => readonly ShardState[], onDue: () => void) {
    this.states = states;
    this.onDue = onDue;
  }

  get isEmpty(): boolean {
    return this.keys.size === 0;
  }

  /** For a call that is requested with its values. */
  noteNamed(item: string): void {
    this.named.add(item);
  }

  /** False for a small job. Its calls are requested one by one, so that it needs no capability. */
  keep(item: string): boolean {
    this.named.add(item);
    const count = this.states().reduce((sum, { items }) => sum + items.size, 0);
    if (count < KEPT_ITEMS_MIN) return false;
    this.keys.add(item);
    this.timer ??= this.watch();
    return true;
  }

  /** Returns the calls since the last time. */
  take(): KeptSet[] {
    const set = this.describe();
    const keys = [...this.keys];
    this.keys = new Set();
    clearInterval(this.timer);
    this.timer = undefined;
    return keysIn(set) <= KEPT_KEYS_MAX ? [set] : listedSets(keys);
  }

  private describe(): KeptSet {
    const { keys, named } = this;
    if (keys.size <= LISTED_KEYS_MAX) return { keys: [...keys] };
    return keptSetOf(this.states(), keys, named);
  }

  private watch(): NodeJS.Timeout {
    let [waitedMs, quietLooks, count] = [0, 0, 0];
    return setInterval(() => {
      const { size } = this.keys;
      waitedMs += LOOK_MS;
      quietLooks = size === count ? quietLooks + 1 : 0;
      count = size;
      const isOverdue = waitedMs >= WAIT_MS.least + size * WAIT_MS.perCall;
      // The first quiet look may only follow a long turn of this process's event loop.
      if (isOverdue || (quietLooks === 2 && keysIn(this.describe()) <= SHORT_KEYS_MAX))
        this.onDue();
    }, LOOK_MS).unref();
  }
}
