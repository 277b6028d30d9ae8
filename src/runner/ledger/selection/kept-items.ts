/**
 * Collects the finished items that a run finds among its inputs, so that they can be reselected in
 * bulk (runner/ledger/rules/kept.ts). If the master dies first, they simply stay unselected, like
 * the inputs that it had not scanned yet.
 */
import { NamedItems, type KeptShare } from '../rules/kept.ts';
import { shardOf, type ShardState } from '../rules/ledger.ts';
import {
  finishedItemOf,
  type NewItem,
  type LedgerOutcome,
  type LedgerRequest,
} from '../rules/requests.ts';

interface KeptLedger {
  readonly stateOf: (shard: number) => ShardState;
  readonly shards: number;
  readonly selection: () => number;
  readonly submit: (shard: number, request: LedgerRequest) => Promise<LedgerOutcome>;
}

/** The batch size for items that must be selected individually. */
const SELECTED_AT_ONCE = 1024;

export class KeptItems {
  private readonly ledger: KeptLedger;
  /** The items collected since the last `write`, by shard. */
  private collected = new Map<number, NamedItems>();

  constructor(ledger: KeptLedger) {
    this.ledger = ledger;
  }

  /** Collects an item for the next `write`. The item must already be in the ledger. */
  note(item: string): void {
    const shard = shardOf(item, this.ledger.shards);
    let named = this.collected.get(shard);
    if (named === undefined) this.collected.set(shard, (named = new NamedItems()));
    named.add(this.ledger.stateOf(shard).items, item);
  }

  /**
   * Selects the collected items. The transaction lists either their keys or, if that is shorter,
   * the keys of the finished items to leave out. `share` identifies the part of the inputs that
   * this master scanned.
   */
  async write(share?: KeptShare): Promise<void> {
    const all = [...this.collected];
    this.collected = new Map();
    // With several masters, write the shards sequentially, so that the masters spread over
    // different shards and each holds only one lock at a time.
    if (share !== undefined)
      for (const [shard, named] of all) await this.writeShard(shard, named, share);
    else await Promise.all(all.map(([shard, named]) => this.writeShard(shard, named)));
  }

  private async writeShard(shard: number, named: NamedItems, share?: KeptShare): Promise<void> {
    const { submit, stateOf, selection } = this.ledger;
    await submit(shard, { kind: 'keep', named, share });
    // The bulk operation has size limits. Select any items that it left out individually.
    const items: NewItem[] = [];
    for (const item of named.unselected(stateOf(shard).items, selection()))
      if (items.push(finishedItemOf(item)) === SELECTED_AT_ONCE)
        await submit(shard, { kind: 'add', items: items.splice(0) });
    if (items.length > 0) await submit(shard, { kind: 'add', items });
  }
}
