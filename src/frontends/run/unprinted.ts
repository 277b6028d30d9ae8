/**
 * Finds the output that `--print` must take from the store, because the run has not produced it.
 *
 * A process that prints for all masters adds every selected item that none of them has reported,
 * which includes the last items of a master that was killed. Masters that print separately cannot
 * see each other's output, so the one that founds the run adds what had finished before it started.
 */
import { numberIn } from '../../base/records/items/values.ts';
import { findJob } from '../../jobs/reader/open.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import type { Settings } from '../../library/options/settings.ts';
import { isInScope } from '../../runner/ledger/rules/scope.ts';
import type { ItemOutput } from '../terminal/item-output.ts';
import type { StoredOutput, StoredOutputs } from '../terminal/stored-outputs.ts';

type Attempt = Pick<ItemResult, 'item' | 'startedAt'>;
/** When each item's attempt started, which tells it apart from the item's other attempts. */
type Attempts = Map<string, Attempt['startedAt']>;

/** The stored output that one reading of the job has found, in input order. */
interface Backlog {
  readonly source: StoredOutputs;
  readonly outputs: AsyncIterator<StoredOutput>;
  next: IteratorResult<StoredOutput>;
}

// A first run reads nothing from the store, so it need not load this code.
const loadStoredOutputs = () => import('../terminal/stored-outputs.ts');

export class UnprintedResults {
  private readonly settings: Settings;
  /** The attempts that have been printed, or are waiting for their turn. */
  private readonly claimed: Attempts = new Map();
  /** If masters print separately, the only attempts that may be taken from the store. */
  private earlier: Attempts | undefined;
  private backlog: Backlog | undefined;
  private isComplete = true;

  constructor(settings: Settings) {
    this.settings = settings;
  }

  /** Returns false if this attempt's output is already being printed. */
  claim({ item, startedAt }: Attempt): boolean {
    if (this.claimed.get(item) === startedAt) return false;
    this.claimed.set(item, startedAt);
    return true;
  }

  /** Limits the stored output to the attempts that have finished by now. */
  async limitToFinished(): Promise<void> {
    const { output, dir } = this.settings;
    const job = await findJob(dir);
    this.earlier = new Map();
    if (job?.hasLedger() !== true) return;
    const { readFinishedRows } = await loadStoredOutputs();
    for (const { item, startedAt } of await readFinishedRows({ output, dir, job }))
      this.earlier.set(item, startedAt);
  }

  /** Yields the unprinted output of the items that come before `position` in the input. */
  async *before(position: number): AsyncIterable<ItemOutput> {
    const backlog = (this.backlog ??= await this.readBacklog());
    while (backlog.next.done !== true) {
      const { row, output } = backlog.next.value;
      if (position !== Infinity && numberIn(row.parameters) >= position) return;
      yield output;
      backlog.next = await backlog.outputs.next();
    }
  }

  /** Yields all output that is still unprinted when the run has ended. */
  async *rest({ published, failed, earlier = 0 }: Report): AsyncIterable<ItemOutput> {
    if (this.backlog !== undefined) yield* this.before(Infinity);
    if (this.earlier?.size === 0 || this.claimed.size >= published - earlier + failed) return;
    await this.conclude();
    yield* this.before(Infinity);
  }

  /** Reports any stored output that could not be read, and resolves to false if there was some. */
  async conclude(): Promise<boolean> {
    if ((await this.backlog?.source.conclude()) === false) this.isComplete = false;
    this.backlog = undefined;
    return this.isComplete;
  }

  private async readBacklog(): Promise<Backlog> {
    const { StoredOutputs, readFinishedRows, inInputOrder } = await loadStoredOutputs();
    const { output, dir } = this.settings;
    const job = await findJob(dir);
    const rows = await inInputOrder(await readFinishedRows({ output, dir, job }), job);
    const source = new StoredOutputs({ output, dir, job });
    const outputs = source.of(this.claimUnprinted(rows))[Symbol.asyncIterator]();
    return { source, outputs, next: await outputs.next() };
  }

  private *claimUnprinted(rows: Iterable<ItemResult>): Generator<ItemResult> {
    const { claimed, earlier, settings } = this;
    for (const row of rows) {
      const { item, name, origin, startedAt, current } = row;
      if (!current || claimed.has(item)) continue;
      if (earlier !== undefined && earlier.get(item) !== startedAt) continue;
      // A run with --only does not vouch for the other results.
      if (!isInScope(settings.master.scope, { name, ...(origin !== null && { origin }) })) continue;
      claimed.set(item, startedAt);
      yield row;
    }
  }
}
