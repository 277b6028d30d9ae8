/**
 * Generates a random ledger history. Its masters frequently write snapshots and deltas (summaries
 * of a range of transactions), and can die after creating any file.
 */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import type { Ledger } from '../../src/runner/ledger/ledger.ts';
import type { NewItem } from '../../src/runner/ledger/rules/requests.ts';
import { rankOfOrigin } from '../../src/base/records/items/input-share.ts';
import { inputIdentityOf } from '../../src/base/records/items/item-input.ts';
import type { Lease } from '../../src/base/records/items/item.ts';
import type { Transaction } from '../../src/base/records/record-kinds.ts';
import { Replay } from './ledger-replay.ts';
import { claimSome, incarnationOf, someResult, World, type Life } from './ledger-world.ts';

export const SHARDS = 2;
const INPUTS = 400;
const TRANSACTION_PATH = /\/ledger\/\d+\/[^/]+\/\d+\.json$/;

export class History {
  readonly world: World;
  readonly replays = Array.from({ length: SHARDS }, () => new Replay());
  /** When each failed attempt ended, by item and token. */
  readonly failedAt = new Map<string, number>();
  readonly hasFiles: boolean;
  view = 0;
  #selection = 0;
  #revision = 1;
  #held: Lease[] = [];
  #afterLink = (): void => undefined;

  constructor(seed: number) {
    this.world = new World(seed);
    this.hasFiles = seed % 2 === 0;
    this.world.onLink = (path, bytes) => {
      if (TRANSACTION_PATH.test(path)) {
        const transaction = JSON.parse(Buffer.from(bytes).toString()) as Transaction;
        this.replays[transaction.shard]?.apply(transaction);
      }
      this.#afterLink();
    };
  }

  below(count: number): number {
    return Math.floor(this.world.random() * count);
  }

  /**
   * Returns a row of values or a file. Some files share a name, some share their content, and some
   * share neither.
   */
  someInput(index = this.below(INPUTS)): NewItem {
    const place = { name: '#', value: `${index + 1}` };
    const common = { bytes: index, parent: null, adopted: false, isNamed: true };
    const rank = index % 7 === 0 ? { rank: index % 3 } : {};
    if (this.hasFiles && index % 2 === 0) {
      const name = `deep/file-${index % 100}`;
      const file = { name, origin: `root-${Math.floor(index / 100)}/${name}`, parameters: [place] };
      return { item: hash('sha256', `${index % 350}`), ...common, ...rank, ...file };
    }
    const values = [
      { name: 'size', value: `${index}` },
      { name: 'text', value: index % 5 === 0 ? 'é"\\\n\udc80' : 'plain' },
    ];
    const row = { name: `${index} ${values[1]?.value}`, parameters: [place, ...values] };
    return { item: hash('sha256', `row ${index}`), ...common, ...rank, ...row };
  }

  /** Simulates one run. Resolves to the master's ledger, or to null if the master died. */
  async run(steps: number): Promise<Ledger | null> {
    const { world } = this;
    const life: Life = { dead: false };
    const ledger = this.#nextLedger(life);
    await ledger.recover();
    let linksLeft = world.chance(0.6) ? 1 + this.below(3 * steps) : Infinity;
    const death = new Promise<void>((resolve) => {
      this.#afterLink = () => {
        life.dead ||= --linksLeft === 0;
        if (life.dead) resolve();
      };
    });
    const work = async (): Promise<void> => {
      if (world.chance(0.8)) await this.#list(ledger);
      for (let step = 0; step < steps; step++) {
        await this.#step(ledger);
        ledger.compact(world.chance(0.7));
      }
      await ledger.stop();
    };
    await Promise.race([work(), death]);
    // Calls that have reached the server still take effect.
    for (let turn = 0; turn < 8; turn++) await world.clock.sleep(0);
    this.#afterLink = () => undefined;
    return life.dead ? null : ledger;
  }

  #nextLedger(life: Life): Ledger {
    const { world } = this;
    const view = ++this.view;
    if (view === 1 || world.chance(0.6)) this.#selection = view;
    const outdated = new Set(world.chance(0.4) ? [this.#revision++] : []);
    this.#held = [];
    const run = { view, selection: this.#selection, revision: this.#revision, outdated };
    const files = {
      snapshotEvery: world.chance(0.5) ? 4 : 1000,
      stretchBytes: 12_000,
      keptItemsMin: 0,
      packedItemsMin: world.chance(0.7) ? 0 : Infinity,
    };
    const job = { shards: SHARDS, isNamed: true, maxAttempts: 2 };
    return world.ledger({ incarnation: incarnationOf(view), ...job, ...run, ...files }, life);
  }

  /**
   * Selects most of the finished items again, as an input scan does, while other work continues.
   */
  async #list(ledger: Ledger): Promise<void> {
    const { selector } = ledger;
    const size = 1 + this.below(3);
    const finished = Array.from({ length: INPUTS }, (_, index) => this.someInput(index)).filter(
      (input) => ['done', 'failed'].includes(ledger.item(selector.keyOf(input))?.phase ?? ''),
    );
    for (let rank = 0; rank < size; rank++) {
      const named = finished.filter(
        (input) =>
          rankOfOrigin(inputIdentityOf(input) ?? '', size) === rank && this.world.chance(0.9),
      );
      await ledger.add(selector.noteKept(named));
      await this.#step(ledger);
      const expected = new Set([
        ...this.#selected(),
        ...named.map((input) => selector.keyOf(input)),
      ]);
      await selector.kept.write(size === 1 ? undefined : { rank, size });
      assert.deepEqual(new Set(this.#selected()), expected);
    }
  }

  #selected(): string[] {
    return this.replays.flatMap(({ items }) =>
      [...items].flatMap(([item, { selection }]) => (selection === this.#selection ? [item] : [])),
    );
  }

  async #step(ledger: Ledger): Promise<unknown> {
    const { selector } = ledger;
    const item = selector.keyOf(this.someInput());
    switch (this.below(8)) {
      case 0:
      case 1:
        return ledger.add(Array.from({ length: this.below(90) }, () => this.someInput()));
      case 2:
      case 3:
        return this.#held.push(...(await claimSome(ledger, 1 + this.below(24))));
      case 4:
        return selector.submit({ kind: 'cancel', item, reason: 'cancelled' });
      case 5:
        await Promise.all(ledger.committing().map((each) => ledger.finishCommit(each)));
        return this.world.chance(0.2) ? selector.retryFailed() : null;
      default:
        return Promise.all(this.#held.splice(0, 20).map((lease) => this.#end(ledger, lease)));
    }
  }

  async #end(ledger: Ledger, lease: Lease): Promise<unknown> {
    const { item, token, name, origin, content, parameters = [] } = lease;
    const input = {
      name: name ?? '',
      parameters,
      ...(origin && { origin }),
      ...(content && { content }),
    };
    const result = { ...someResult, ...input, startedAt: this.failedAt.size + 1 };
    switch (this.below(7)) {
      case 0:
        return this.world.chance(0.3) ? ledger.release(lease) : ledger.releaseUnstarted(lease);
      case 1:
        return ledger.selector.submit({ kind: 'withdraw', item, token });
      case 2:
      case 3:
        this.failedAt.set(`${item}-${token}`, result.startedAt);
        return ledger.fail(lease, 'exit 1', { result, final: this.world.chance(0.5), delayMs: 5 });
      case 4:
        await ledger.beginCommit(lease, hash('sha256', `${item}-${token}`), { result });
        return ledger.finishCommit(lease);
      default:
        return ledger.complete(lease, result);
    }
  }
}
