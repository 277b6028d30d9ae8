/**
 * Drives a real ledger through a random history on an in-memory file system: runs with different
 * inputs, reruns, failures, cancellations, changes of root, and masters that die at any operation.
 * Every transaction is also replayed into a reference state, which depends on neither snapshots nor
 * the stored completion records (`endings`).
 */
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import type { RealDirectory } from '../../src/host/fs/directory.ts';
import { findJobWithPorts, type JobPorts, type JobReader } from '../../src/jobs/reader/open.ts';
import { completionsOf, type CompletionRecord } from '../../src/runner/ledger/completions.ts';
import type { Ledger } from '../../src/runner/ledger/ledger.ts';
import {
  applyTransaction,
  emptyShard,
  type ShardState,
} from '../../src/runner/ledger/rules/ledger.ts';
import type { NewItem } from '../../src/runner/ledger/rules/requests.ts';
import { contentDigest } from '../../src/base/records/content.ts';
import { sealRecord } from '../../src/base/records/envelope.ts';
import type { AttemptResult, Lease } from '../../src/base/records/items/item.ts';
import { layout } from '../../src/base/records/layout.ts';
import { JOB, VIEW, type Transaction } from '../../src/base/records/record-kinds.ts';
import { buildResult } from '../../src/base/records/result.ts';
import {
  claimSome,
  EPOCH,
  incarnationOf,
  ORIGIN,
  someResult,
  World,
  type Life,
} from './ledger-world.ts';

const SHARDS = 2;
const INPUTS = 14;
const DIGEST = 'c'.repeat(64);

/**
 * Creates an input. Depending on `index`, it is a value, a file whose name occurs in two
 * directories, or a watched file.
 */
const inputOf = (index: number, version: number): NewItem => {
  const place = { name: '#', value: `${1 + (index % 9)}` };
  const keyOf = (text: string): string => contentDigest(Buffer.from(text));
  const common = { bytes: 1, parent: null, adopted: false };
  if (index < 5) {
    const name = index === 3 ? 'é "3"' : `v${index}`;
    const parameters = [place, { name: `p${index % 3}`, value: name }];
    return { ...common, item: keyOf(name), name, parameters };
  }
  const name = `f${index >> 1}`;
  const file = {
    ...common,
    item: keyOf(`${index} ${version}`),
    name,
    origin: `d${index % 2}/${name}`,
  };
  return index < 12 ? { ...file, parameters: [place] } : { ...file, watchedNs: `${1 + version}` };
};

export class JobHistory {
  readonly world: World;
  /**
   * The reference state from replaying all transactions. `endings` holds the completion records,
   * keyed by item and token.
   */
  readonly states = Array.from({ length: SHARDS }, (_, shard) =>
    emptyShard(EPOCH, shard, SHARDS, ORIGIN),
  );
  readonly endings = new Map<string, CompletionRecord>();
  /** The paths that readers have read. */
  readonly reads: string[] = [];
  ledger!: Ledger;
  private life: Life = { dead: false };
  private view = 0;
  private selection = 0;
  private startedAt = 0;
  private readonly versions = Array.from({ length: INPUTS }, () => 0);

  constructor(seed: number) {
    this.world = new World(seed);
    this.world.onLink = (path, bytes) => {
      if (!/\/ledger\/.*\/\d+\.json$/.test(path)) return;
      const transaction = JSON.parse(Buffer.from(bytes).toString()) as Transaction;
      assert.ok(applyTransaction(this.states[transaction.shard] as ShardState, transaction).ok);
      for (const each of completionsOf(transaction))
        this.endings.set(`${each.item} ${each.token}`, each);
    };
  }

  write(path: string, bytes: Uint8Array): void {
    this.world.files.set(path, { bytes, born: 0 });
  }

  /** Writes the view and the job record. */
  create(incarnation = ORIGIN): void {
    const about = { epoch: EPOCH, configuration: DIGEST };
    const cause = { kind: 'founded', joined: [], left: [], evicted: [] };
    const view = { view: 1, run: 'r', previous: '', members: [], cause };
    this.world.directories.add(layout.views);
    this.write(layout.view(1), sealRecord({ schema: VIEW.schema, ...about, ...view }));
    const job = { shards: SHARDS, incarnation, items: 'named' };
    this.write(layout.job(EPOCH), sealRecord({ schema: JOB.schema, ...about, ...job }));
  }

  /**
   * Returns the interfaces through which readers access the in-memory job. `root` must be a real
   * directory owned by the current user.
   */
  ports(root = '.'): JobPorts {
    const ports = this.world.ports();
    const readFresh = (path: string): Uint8Array | null => {
      this.reads.push(path);
      return ports.directory.readFresh(path, Infinity);
    };
    const bytesOf = (path: string): Uint8Array =>
      this.world.files.get(path)?.bytes ?? new Uint8Array();
    const more: Partial<RealDirectory> = {
      root,
      readFresh,
      readPart: (path, offset, length) =>
        readFresh(path)?.subarray(offset, offset + length) ?? null,
      append: async (path, bytes) => this.write(path, Buffer.concat([bytesOf(path), bytes])),
      move: async (path, target) => this.write(target, bytesOf(path)),
    };
    const directory = { ...ports.directory, ...more } as RealDirectory;
    return {
      ...ports,
      directory,
      isMissing: () => true,
      isStopped: () => false,
      clockLeadMs: () => 0,
    };
  }

  /** Opens the job for reading, as if none of its masters were alive. */
  async reader(root: string): Promise<JobReader> {
    const job = await findJobWithPorts(this.ports(root));
    assert.ok(job !== null);
    return Object.assign(job, { members: async () => ({ members: [] }) });
  }

  below(count: number): number {
    return Math.floor(this.world.random() * count);
  }

  /** Kills the master. A file operation that it has already started may still take effect. */
  async kill(): Promise<void> {
    this.life.dead = true;
    for (let turns = 0; turns < 8; turns++) await turn();
  }

  /** Replaces the root master. The new one either continues the run or starts a new run. */
  async takeOver(isNewRun: boolean): Promise<void> {
    await this.kill();
    const view = ++this.view;
    if (isNewRun) this.selection = view;
    this.life = { dead: false };
    this.world.holders.clear();
    const rules = {
      shards: SHARDS,
      snapshotEvery: 4,
      stretchBytes: 3000,
      maxAttempts: 2,
      keptItemsMin: 0,
      selection: this.selection,
      revision: view,
      outdated: new Set(this.world.chance(0.4) ? Array(view).keys() : []),
    };
    this.ledger = this.world.ledger(
      {
        incarnation: incarnationOf(view),
        view,
        ...rules,
        ...(view % 2 === 0 && { packedItemsMin: 0 }),
      },
      this.life,
    );
    await this.ledger.recover();
    for (const lease of this.ledger.committing()) await this.ledger.finishCommit(lease);
    if (!isNewRun) return;
    this.versions[this.below(INPUTS)] = view;
    const inputs = this.versions.map((version, index) => inputOf(index, version));
    const named = inputs.filter(() => this.world.chance(0.8));
    await this.ledger.add(this.ledger.selector.noteKept(named));
    // Finished items whose input is unchanged join the new selection through a separate write.
    // Sometimes postpone that write, so that readers first see the selection without these items.
    if (this.world.chance(0.5)) await this.ledger.selector.kept.write();
  }

  async step(): Promise<void> {
    const { world } = this;
    if (world.chance(0.08)) {
      // Kill the master at a random point during this work.
      void this.work();
      for (let turns = this.below(30); turns > 0; turns--) await turn();
      await this.takeOver(world.chance(0.6));
    } else await this.work();
  }

  private async work(): Promise<void> {
    const { ledger } = this;
    const index = this.below(INPUTS);
    const input = inputOf(index, this.versions[index] ?? 0);
    const { item } = input;
    ledger.compact();
    const choice = this.below(12);
    if (choice === 0) await ledger.selector.submit({ kind: 'cancel', item, reason: 'cancelled' });
    else if (choice === 1) await ledger.selector.submit({ kind: 'retry', item });
    else if (choice === 2) await ledger.add([inputOf(INPUTS - 1, this.below(4))]);
    else if (choice < 5) await ledger.selector.kept.write();
    else if (choice < 7) await ledger.selector.repeat(input);
    else
      for (const lease of await claimSome(ledger, 1 + this.below(2))) await this.end(ledger, lease);
  }

  private async end(ledger: Ledger, lease: Lease): Promise<unknown> {
    const { item, token, name, origin, parameters, watchedNs } = lease;
    const known = {
      ...someResult,
      name,
      origin,
      parameters,
      watchedNs,
      startedAt: ++this.startedAt,
    };
    const result = JSON.parse(JSON.stringify(known)) as AttemptResult;
    if (this.world.chance(0.1)) return ledger.releaseUnstarted(lease);
    const choice = this.below(12);
    if (choice === 0) return ledger.miss(lease, 'gone');
    if (choice === 1) return ledger.selector.submit({ kind: 'withdraw', item, token });
    if (choice < 5) return ledger.fail(lease, 'exit status 1', { result, final: choice === 2 });
    if (choice < 8) return ledger.complete(lease, result);
    const output = Buffer.from(`line ${this.startedAt}\n`);
    const stdout = { bytes: output.length, sha256: DIGEST, truncated: false };
    const execution = {
      ...result,
      timedOut: false,
      stdout,
      stdoutBase64: output.toString('base64'),
    };
    const record = buildResult({
      epoch: EPOCH,
      lease,
      result: execution,
      attempt: result,
      files: [],
    });
    const sealed = Buffer.from(record).toString().trimEnd();
    await ledger.beginCommit(lease, contentDigest(record), { sealed });
    return this.world.chance(0.1) || ledger.finishCommit(lease);
  }

  /** Randomly removes, truncates or corrupts the cache files in `derived`. */
  damageDerived(): void {
    for (const [path, { bytes }] of this.world.files) {
      const choice = path.includes('/derived/') ? this.below(4) : -1;
      const at = this.below(bytes.length);
      if (choice === 0) this.world.files.delete(path);
      if (choice === 1) this.write(path, bytes.subarray(0, at));
      if (choice === 2)
        this.write(
          path,
          bytes.map((byte, index) => (index === at ? byte ^ 1 : byte)),
        );
    }
  }
}
