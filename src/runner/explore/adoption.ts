/**
 * Adds ("adopts") the inputs that an exploration has kept to the ledger as items. Kept inputs are
 * first recorded in the coverage log, which all masters share.
 *
 * To add an item, a master must first read the transactions of the item's shard. If every master
 * added all the children that it finds, each would read every transaction in the job. Each shard is
 * therefore assigned to one master, its owner. A busy master adds only the children that belong to
 * its own shards, and defers the rest. The root master adds everything that appears in the coverage
 * log.
 *
 * The root master can take seconds to do so, which would delay promising inputs. A master therefore
 * adds a child to another master's shard at once if all of these hold:
 *
 * - The child reaches a new edge.
 * - The master has no other top-priority item to run.
 * - It has few unread transactions in that shard. This bounds the reads per child for any number of
 *   masters, and no worker waits for a long log to be read.
 *
 * Guarantee: a master adds its deferred items before it goes idle or leaves, so job completion
 * never depends on how far the root master has read. If a master is lost, the root master reads
 * that master's coverage log entries in the next view.
 */
import type { Ledger } from '../ledger/ledger.ts';
import { shardOf } from '../ledger/rules/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { KeptInput } from '../../base/records/exploration/entry.ts';
import { plainFinding } from '../../base/records/exploration/features.ts';
import { RANKS } from './rules/evaluate.ts';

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

  /** Adds or reselects all the items now, regardless of which master owns their shards. */
  addAll(inputs: readonly KeptInput[]): Promise<void> {
    return this.#add(itemsOf(inputs));
  }

  /**
   * Takes the inputs that this master has just written to the coverage log. Each is either added to
   * the ledger now, or deferred until `flushIfDue`.
   */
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

  /**
   * Whether items must be added immediately. An idle worker must not have to wait for the root
   * master to read the log.
   */
  get #isUrgent(): boolean {
    const { owners, claims } = this.#context.ledger;
    return !this.mayDefer || owners.hasIdleWorkers || !claims.has('any');
  }

  async #add(items: readonly NewItem[]): Promise<void> {
    const { ledger, onAdopted } = this.#context;
    onAdopted((await ledger.selector.adopt(items)).added);
  }
}
