/** Items on their way into the ledger, and how many of them came since its log was read. */
import { invariant } from '../assert.ts';
import { nameDigest, twinKey } from '../protocol/item-key.ts';
import { type NewItem, type Outcome, type Request } from '../protocol/ledger-requests.ts';
import { chunksOf, isNewItem } from '../protocol/new-items.ts';
import type { Transaction } from '../protocol/records.ts';
import { operationFor } from '../protocol/selection.ts';
import type { ShardLog } from './ledger-shard.ts';

export interface Added {
  readonly added: number;
  readonly again: number;
  readonly known: number;
}

interface Place {
  /** An input is its name and its content, not its content alone. */
  readonly isNamed: boolean;
  readonly outdated: ReadonlySet<number> | undefined;
  readonly logOf: (item: string) => ShardLog;
  readonly submit: (log: ShardLog, request: Request) => Promise<Outcome>;
}

export const addItems = async (items: readonly NewItem[], place: Place): Promise<Added> => {
  const told = { added: 0, again: 0, known: 0 };
  const named = place.isNamed ? items : items.map((item) => ({ ...item, isNamed: false }));
  const twins = await addKeyed(named, place, told);
  const keyed = twins.map((item) => {
    const { item: content, name } = item;
    return { ...item, item: twinKey(name ?? '', content), content, isNamed: false };
  });
  await addKeyed(keyed, place, told);
  return told;
};

/** Resolves to those whose key another item has already. */
const addKeyed = async (
  items: readonly NewItem[],
  { outdated, logOf, submit }: Place,
  told: { added: number; again: number; known: number },
): Promise<NewItem[]> => {
  const unknown = new Map<ShardLog, NewItem[]>();
  const twins: NewItem[] = [];
  for (const item of items) {
    invariant(isNewItem(item), `an item can be written: ${JSON.stringify(item).slice(0, 256)}`);
    const log = logOf(item.item);
    const known = log.state.items.get(item.item);
    const isTwin = item.isNamed === true && !log.state.items.isNamed(item.item, item.name);
    if (known !== undefined && isTwin) twins.push(item);
    else if (known !== undefined && operationFor(known, log.state.selection, { outdated }) === null)
      told.known++;
    else {
      const list = unknown.get(log) ?? [];
      unknown.set(log, list);
      list.push(item);
    }
  }
  const about = outdated === undefined ? {} : { outdated };
  const submitted = [...unknown].flatMap(([log, list]) =>
    chunksOf(list).map((chunk) => submit(log, { kind: 'add', items: chunk, ...about })),
  );
  for (const outcome of await Promise.all(submitted)) {
    invariant(outcome.kind === 'add', 'an add is answered as one');
    told.added += outcome.added;
    told.again += outcome.again;
    told.known += outcome.known;
    twins.push(...outcome.twins);
  }
  return twins;
};

/** Whether an item, open or finished, has the name: as the logs are known now. */
export const nameLookup = (logs: readonly ShardLog[]): ((name: string) => boolean) => {
  const known = logs.map((log) => log.state.items.names());
  return (name) => {
    const digest = nameDigest(name).toString('hex');
    return known.some((names) => names.has(digest));
  };
};

/** Inputs that became items, by any master, since the log was read. */
export class AddedInputs {
  isRead = false;
  private count = 0;
  private readonly names = new Set<string>();

  /** Items of runs before this one. */
  before = 0;

  /** The log has been read: what comes now is new. */
  begin(before: number): void {
    this.isRead = true;
    this.before = before;
  }

  /** Names are kept only where several masters look: one alone has no use for them. */
  note({ operations }: Pick<Transaction, 'operations'>, isAlone: boolean): void {
    if (!this.isRead) return;
    for (const operation of operations) {
      if (operation.kind !== 'add' || operation.adopted) continue;
      this.count += 1;
      if (!isAlone && operation.name !== null) this.names.add(operation.name);
    }
  }

  /** Items of a log that was not read to its end: how many there are is known, but not their names. */
  skip(items: number): void {
    if (this.isRead) this.count += items;
  }

  /** Since this was asked before. */
  takeCount(): number {
    const { count } = this;
    this.count = 0;
    return count;
  }

  /** Names of those that any master has added since this was asked before. */
  takeNames(): Set<string> {
    const names = new Set(this.names);
    this.names.clear();
    return names;
  }
}
