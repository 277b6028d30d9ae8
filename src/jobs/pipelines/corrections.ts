/**
 * Avoids rerunning a step's item when its upstream item has changed only in columns that the step's
 * command does not use, for example after a typo is corrected in a table's comment column.
 *
 * An item is identified by a digest of its column values and its upstream outputs, so any changed
 * value yields a new item. To recognize this case, the digest is recomputed from a done item's old
 * values and the current upstream outputs. If it equals the done item's digest, only the values
 * have changed. The done item is then selected instead of the new one, and the new values are
 * stored so that `results` and downstream steps see them.
 */
import type { FoundInput } from '../../base/ports/inputs.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { ITEM_NUMBER, valuesOf, differingColumns } from '../../base/records/items/values.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { LedgerFollower } from '../../runner/ledger/follower.ts';
import { storeCorrectedValues } from '../reader/corrected-values.ts';
import { portsOf } from '../reader/open.ts';
import { endedResult } from '../reader/results/rows.ts';
import type { ScanContext } from './following.ts';
import { type StepItem } from './items.ts';
import type { UsesColumn } from './used-columns.ts';

export interface CorrectionSources {
  /** Adds the key that the input has in the job, which also covers the `--with` inputs. */
  readonly withKey: (input: FoundInput) => Promise<FoundInput>;
  readonly findUsedColumns: () => Promise<UsesColumn>;
}

interface DoneItem {
  /** The digest of the item's column values and upstream outputs when it ran. */
  readonly content: string;
  readonly parameters: Parameters;
}

/** Dummy file metadata, because a step's items have no input file. */
const NO_FILE_METADATA = { bytes: 0, modifiedNs: '0' };

const readDoneItems = async (directory: string): Promise<Map<string, DoneItem>> => {
  const done = new Map<string, DoneItem>();
  const follower = new LedgerFollower(portsOf(openCoordinationForReading(directory)));
  for await (const change of follower.changes()) {
    if (change.kind !== 'ended' || change.status !== 'done') continue;
    const { content, parameters } = endedResult(change);
    done.set(change.item, { content, parameters });
  }
  return done;
};

export class Corrections {
  private readonly context: ScanContext;
  private readonly sources: CorrectionSources;
  /** The reused done items, with their new values, by key. */
  private readonly reused = new Map<string, StepItem>();
  private done: ReadonlyMap<string, DoneItem> | undefined;
  private usesColumn: UsesColumn | undefined;

  constructor(context: ScanContext, sources: CorrectionSources) {
    this.context = context;
    this.sources = sources;
  }

  /** Whether a done item is reused in place of `item`. If so, `conclude` returns it later. */
  async tryReuse(item: StepItem): Promise<boolean> {
    const { job, persist } = this.context;
    if (item.idWith === undefined) return false;
    const versions = job?.files?.versionsOf(item.origin, NO_FILE_METADATA) ?? [];
    const finished = versions.filter(({ isFinished }) => isFinished);
    if (finished.length === 0) return false;
    const { key = item.id } = await this.sources.withKey(item);
    this.reused.delete(key);
    if (versions.some(({ id }) => id === key || id === item.id)) return false;
    this.done ??= await persist(() => readDoneItems(this.context.directory));
    for (const { id } of finished.toSorted((a, b) => b.selection - a.selection)) {
      const done = this.done.get(id);
      if (done === undefined || item.idWith(valuesOf(done.parameters)) !== done.content) continue;
      const columns = differingColumns(done.parameters, item.parameters);
      this.usesColumn ??= await this.sources.findUsedColumns();
      if (columns.some(this.usesColumn)) continue;
      // A reused item keeps its original item number, {#}.
      const numberParameter = done.parameters.filter(({ name }) => name === ITEM_NUMBER);
      const parameters = [...numberParameter, ...valuesOf(item.parameters)];
      this.reused.set(id, { ...item, id: done.content, parameters });
      return true;
    }
    return false;
  }

  /**
   * Resolves to the reused items. Their new values are stored before the items are selected, so
   * that a downstream step never sees the old values.
   */
  async conclude(): Promise<StepItem[]> {
    const { storage, job, persist } = this.context;
    const values = new Map(Array.from(this.reused, ([key, { parameters }]) => [key, parameters]));
    if (storage !== null)
      await persist(() => storeCorrectedValues(storage, job?.selection ?? 0, values));
    return [...this.reused.values()];
  }
}
