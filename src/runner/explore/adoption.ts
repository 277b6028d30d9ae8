/**
 * Makes items of the files that the coverage log keeps.
 *
 * To add an item, a master must have read the log of its shard. If all masters added all their
 * children, each would read every transaction of the job. So a busy master adds only those of its
 * own shards and defers the others, and root adds whatever it reads in the coverage log. That
 * takes up to seconds. So a master without an item of the first rank also adds a child with a new
 * edge, if it has little to read of that shard. This bounds the reads for each such child, however
 * many masters there are, and its worker never waits for a long log.
 *
 * Guarantee: a master adds what it has deferred before it is idle or leaves, so the end of a job
 * never depends on root's reading. If it is lost, root reads its entries in the next view.
 */
import type { Ledger } from '../ledger/ledger.ts';
import { shardOf } from '../ledger/rules/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { KeptInput } from '../../base/records/exploration/entry.ts';
import { plainFinding } from '../../base/records/exploration/features.ts';
import { RANKS } from './rules/judge.ts';

export interface AdoptionContext {
  readonly ledger: Ledger;
  /** Called with the number of items that this master has added to the ledger. */
  readonly onAdopted: (count: number) => void;
}

export const itemsOf = (inputs: readonly KeptInput[]): NewItem[] =>
  inputs.flatMap(({ content: item, name, bytes, parent, rank, finding }): NewItem[] => {
    if (rank === undefined) return [];
    const added = { item, name, bytes, parent, adopted: true, rank };
    if (finding === undefined) return [added];
    return [{ ...added, finding: plainFinding(finding) }];
  });

export class Adoption {
  /** False for root, and for a master that is stopping. */
  mayDefer = true;
  readonly #context: AdoptionContext;
  readonly #deferred: NewItem[] = [];

  constructor(context: AdoptionContext) {
    this.#context = context;
  }

  get hasDeferred(): boolean {
    return this.#deferred.length > 0;
  }

  /** Adds the items, or brings them into the selection, in whichever shard. */
  addAll(inputs: readonly KeptInput[]): Promise<void> {
    return this.#add(itemsOf(inputs));
  }

  /** Adds the files of this master's own log entry as items, now or with a later flush. */
  addOrDefer(inputs: readonly KeptInput[]): Promise<void> {
    if (this.#isUrgent) return this.addAll(inputs);
    const { ledger } = this.#context;
    const shards = ledger.states().length;
    const isRunHere = ({ item, rank }: NewItem): boolean =>
      rank === RANKS.edge &&
      ledger.claims.isNear(shardOf(item, shards)) &&
      !ledger.claims.hasFirstRank();
    const isDue = (each: NewItem): boolean => ledger.owners.ownsItem(each.item) || isRunHere(each);
    const items = itemsOf(inputs);
    this.#deferred.push(...items.filter((item) => !isDue(item)));
    return this.#add(items.filter(isDue));
  }

  /** Starts adding the deferred items if they may not wait any longer. Otherwise returns null. */
  flushIfDue(): Promise<void> | null {
    return this.hasDeferred && this.#isUrgent ? this.#add(this.#deferred.splice(0)) : null;
  }

  /** A worker that has nothing to run must not wait until root has read the log. */
  get #isUrgent(): boolean {
    const { owners, claims } = this.#context.ledger;
    return !this.mayDefer || owners.hasIdleWorkers || !claims.has('any');
  }

  async #add(items: readonly NewItem[]): Promise<void> {
    const { ledger, onAdopted } = this.#context;
    onAdopted((await ledger.selector.adopt(items)).added);
  }
}
