/**
 * Tracks the latest content that an agent's program has published (added as an input) under each
 * name.
 *
 * A new item stores its publication time in `watchedNs`. Readers compare these times to find the
 * latest version of a name, as they do for `--watch` inputs. If the job already has the content,
 * the item must not run again, so nothing is written to the ledger. The time is then recorded in
 * the name of a mark instead.
 */
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { nameDigest } from '../../../base/records/items/item-key.ts';
import { layout } from '../../../base/records/layout.ts';
import { searchFinishedItems } from '../finished-items.ts';
import type { ShardState } from '../rules/ledger.ts';
import { listWithRetry } from '../../../base/async/record-reader.ts';
import { prefetchTransactions, trimCache } from '../shard/prefetch.ts';
import { createMark, removeMark } from '../../../base/async/marks.ts';

interface Publication {
  /**
   * The key of the published item. It is '' if the latest item cannot be determined, because
   * several items have the same name and publication time.
   */
  readonly item: string;
  readonly atNs: bigint;
}

/** The last publication of each name, by `keyOfName`. */
export type Publications = Map<string, Publication>;

/** A mark's name: `<keyOfName>.<publication time in ns>.<item key>`. */
const MARK = /^([0-9a-f]{32})\.([0-9]{1,20})\.([0-9a-f]{64})$/;

export const keyOfName = (name: string): string => nameDigest(name).toString('hex');

/** Stores a publication in `latest`, unless a later one is known for the same name. */
const keepLatest = (latest: Publications, key: string, { item, atNs }: Publication): void => {
  const known = latest.get(key);
  if (known === undefined || known.atNs < atNs) latest.set(key, { item, atNs });
  else if (known.atNs === atNs && known.item !== item) latest.set(key, { item: '', atNs });
};

/** Reads the markers for publications of content that the job already had. */
export const readRepublished = async (
  directory: SharedDirectory,
  epoch: string,
): Promise<Publications> => {
  const latest: Publications = new Map();
  for (const mark of await listWithRetry(directory, layout.republished(epoch))) {
    const [, key, time = '', item = ''] = MARK.exec(mark) ?? [];
    if (key !== undefined) keepLatest(latest, key, { item, atNs: BigInt(time) });
  }
  return latest;
};

export class PublishedNames {
  readonly #directory: SharedDirectory;
  readonly #epoch: string;
  #latest: Publications = new Map();
  /** This master's latest mark for each name. */
  readonly #marks = new Map<string, string>();
  /** The latest publication time that this master has loaded or issued. */
  #lastNs = 0n;

  constructor(directory: SharedDirectory, epoch: string) {
    this.#directory = directory;
    this.#epoch = epoch;
  }

  /**
   * Loads the existing publications. A shard's state omits the names of done items, so those are
   * read from the transactions that finished them.
   */
  async load(states: readonly ShardState[]): Promise<void> {
    const [directory, epoch] = [this.#directory, this.#epoch];
    this.#latest = await readRepublished(directory, epoch);
    const add = (item: string, input: { name?: string | null; watchedNs?: string }): void => {
      const { name = null, watchedNs = 0 } = input;
      if (name !== null)
        keepLatest(this.#latest, keyOfName(name), { item, atNs: BigInt(watchedNs) });
    };
    for (const shard of states) {
      const done = new Set<string>();
      for (const [item, state] of shard.items.addedByPrograms())
        if (state.phase === 'done') done.add(item);
        else add(item, state);
      if (done.size === 0) continue;
      await prefetchTransactions(directory, shard);
      await withRetry(directory, () => {
        const found = searchFinishedItems(directory, shard, {
          isWanted: ({ item }) => done.has(item),
        });
        for (const { ending } of found) add(ending.item, ending.result);
      });
      trimCache(shard);
    }
    for (const { atNs } of this.#latest.values()) if (atNs > this.#lastNs) this.#lastNs = atNs;
  }

  /** A time after all known publications, even if this host's clock is behind. */
  nextTime(wallMs: number): bigint {
    const nowNs = BigInt(Math.round(wallMs)) * 1_000_000n;
    this.#lastNs = nowNs > this.#lastNs ? nowNs : this.#lastNs + 1n;
    return this.#lastNs;
  }

  /**
   * Records a publication. `isStored` means that its time is already in the ledger. Resolves to the
   * key of the item that it replaces, or null.
   */
  async record(name: string, publication: Publication, isStored: boolean): Promise<string | null> {
    const directory = this.#directory;
    const { item, atNs } = publication;
    const key = keyOfName(name);
    const before = this.#latest.get(key);
    keepLatest(this.#latest, key, publication);
    if (before === undefined || before.item === item) return null;
    if (!isStored) {
      const mark = `${layout.republished(this.#epoch)}/${key}.${atNs}.${item}`;
      await withRetry(directory, () => createMark(directory, mark));
      const outdated = this.#marks.get(key);
      this.#marks.set(key, mark);
      if (outdated !== undefined) await withRetry(directory, () => removeMark(directory, outdated));
    }
    return before.item === '' ? null : before.item;
  }
}
