/**
 * Finds the items that a user's queries, such as the names or ID prefixes given to `cancel`, could
 * refer to. It decodes as little of the ledger as possible, and returns candidate rows from which
 * `findResults` makes the final choice.
 */
import { basename } from 'node:path';
import { fetchFinishedItems } from '../../runner/ledger/finished-items.ts';
import type { CompletionRecord } from '../../runner/ledger/completions.ts';
import {
  maybeMentioning,
  maybeNamed,
  maybeWithBasename,
} from '../../runner/ledger/rules/item-search.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { hasResult } from '../../runner/ledger/rules/selection.ts';
import { readRepublished } from '../../runner/ledger/selection/published-names.ts';
import { readSources } from '../../runner/ledger/selection/source-catalog.ts';
import type { LedgerPorts } from '../../runner/ledger/types.ts';
import { nameDigest } from '../../base/records/items/item-key.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import {
  findAmong,
  matchesQuery,
  isIdPrefix,
  requiredSubstringOf,
  type Searchable,
} from './results/item-query.ts';
import type { ItemResult } from './results/item-result.ts';
import { ListingBuilder } from './results/listing.ts';
import { mayShareName } from './results/duplicate-names.ts';
import { buildResultRow } from './results/rows.ts';

type ItemPredicate = (item: string, known: Searchable) => boolean;

class CandidateSearch {
  readonly builder = new ListingBuilder();
  readonly rows = new Map<string, ItemResult>();
  readonly #ports: LedgerPorts;
  readonly #states: readonly ShardState[];

  constructor(ports: LedgerPorts, states: readonly ShardState[]) {
    this.#ports = ports;
    this.#states = states;
  }

  /**
   * Handles the queries that are the exact name of an unfinished or failed item: adds all items
   * with those names, and returns the names. `hasFiles` means that the job's inputs are files, so
   * that several items may have the same name.
   */
  async addNamed(queries: readonly string[], hasFiles: boolean): Promise<ReadonlySet<string>> {
    const wanted = new Set<unknown>(queries);
    const test: ItemPredicate = (_, { name }) => wanted.has(name);
    for (const shard of this.#states) this.#addAll(shard, maybeNamed(shard.items, queries), test);
    const rows = [...this.rows.values()];
    const names = new Set(rows.flatMap(({ name }) => name ?? []));
    // Finding a done item by name means reading its shard's completion records (the summaries of
    // finished attempts). If names are unique, there is a shortcut: the shard's state has a digest
    // of each done item's name, so a shard with none of the wanted digests can be skipped.
    const areNamesUnique = !hasFiles && !rows.some(mayShareName);
    for (const shard of names.size === 0 ? [] : this.#states)
      if (!areNamesUnique || shard.items.mayHaveDone(Array.from(names, nameDigest)))
        await this.#addDone(shard, [...names], test);
    return names;
  }

  /** Adds every item that matches one of the queries in any way (item-query.ts). */
  async addMatching(queries: readonly string[]): Promise<void> {
    const test: ItemPredicate = (item, known) =>
      queries.some((query) => matchesQuery(query, item, known));
    const texts = queries.map(requiredSubstringOf);
    for (const shard of this.#states) {
      const { items } = shard;
      this.#addAll(shard, maybeMentioning(items, texts), test);
      await this.#addDone(shard, texts, test);
      // In storage format 1, the ledger has no completion records (the summaries of finished
      // attempts), so a done item may be known only by its key.
      for (const prefix of queries.filter(isIdPrefix)) {
        const keyPrefix = Number.parseInt(prefix.slice(0, 4), 16);
        const done = items.doneWhere((entry) => items.done.keyStart(entry) >>> 16 === keyPrefix);
        this.#addAll(shard, done, test);
      }
    }
  }

  /**
   * Adds the other versions of the same input files, which are needed to determine which rows are
   * current.
   */
  async addDuplicateNames(): Promise<void> {
    const baseNamesOf = ({ name, origin }: Searchable): string[] =>
      [name, origin].flatMap((path) => (typeof path === 'string' ? [basename(path)] : []));
    const baseNames = new Set([...this.rows.values()].filter(mayShareName).flatMap(baseNamesOf));
    const test: ItemPredicate = (_, known) =>
      baseNamesOf(known).some((part) => baseNames.has(part));
    for (const shard of baseNames.size === 0 ? [] : this.#states) {
      this.#addAll(shard, maybeWithBasename(shard.items, baseNames), test);
      await this.#addDone(shard, [...baseNames], test);
    }
  }

  #addAll(shard: ShardState, entries: Iterable<[string, ItemState]>, test: ItemPredicate): void {
    for (const [item, state] of entries)
      if (state.phase !== 'withdrawn' && test(item, state)) this.#add(shard, item, state);
  }

  /**
   * Adds the matching done items. The ledger stores a done item's name only in its completion
   * record, so those records are searched.
   */
  async #addDone(shard: ShardState, texts: readonly string[], test: ItemPredicate): Promise<void> {
    if (shard.items.done.count === 0) return;
    const query = {
      mentioning: texts,
      isWanted: ({ item, result }: CompletionRecord) => test(item, result),
    };
    for await (const { ending, state } of fetchFinishedItems(this.#ports.directory, shard, query))
      if (state?.phase === 'done') this.#add(shard, ending.item, state, ending);
  }

  #add(
    { shard, selection }: ShardState,
    item: string,
    state: ItemState,
    ending?: CompletionRecord,
  ): void {
    if (this.rows.has(item)) return;
    const status = hasResult(state) ? 'done' : state.phase === 'failed' ? 'failed' : 'waiting';
    const row = buildResultRow(item, { status, path: null, state, ending, selection });
    const watchedNs = state.watchedNs ?? ending?.result.watchedNs ?? null;
    // Break ties between rows by shard, and then in the order in which they were found.
    const rank = shard * 2 ** 32 + this.rows.size;
    this.rows.set(item, row);
    this.builder.add({ row, rank, selection: state.selection ?? 0, watchedNs });
  }
}

/**
 * Returns a result row for each item that `queries` could refer to. The rows identify their items,
 * but omit most details of the attempts. Running items are reported as waiting.
 */
export const rowsForQueries = async (
  ports: LedgerPorts,
  { epoch, states }: { readonly epoch: string; readonly states: readonly ShardState[] },
  queries: readonly string[],
): Promise<ItemResult[]> => {
  const { roots } = await readSources(ports, epoch);
  const search = new CandidateSearch(ports, states);
  // An exact name takes precedence over every other interpretation of a query.
  const names = await search.addNamed(queries, roots.length > 0);
  const others = queries.filter((query) => !names.has(query));
  if (others.length > 0) await search.addMatching(others);
  const rows = [...search.rows];
  if (queries.some((query) => findAmong(rows, query).length > 1)) await search.addDuplicateNames();
  const republished = await readRepublished(ports.directory, epoch);
  return [...search.builder.finish(false, roots, republished).rows()];
};
