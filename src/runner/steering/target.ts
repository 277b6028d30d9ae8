/** The ledger that a request on items changes: that of root, of a stored job, or of a dry run. */
import { invariant } from '../../base/errors/assert.ts';
import { identityRuleOf } from '../../base/records/legacy/identity-rule.ts';
import type { Job, View } from '../../base/records/record-kinds.ts';
import type { ResultPort } from '../../base/ports/results.ts';
import { isLedgerDeferred } from '../ledger/deferred.ts';
import { outsideLogs } from '../ledger/leases.ts';
import { recoverShards } from '../ledger/reader.ts';
import { shardOf } from '../ledger/rules/ledger.ts';
import { readJob } from '../ledger/selection/job-record.ts';
import { lastSelection } from '../ledger/selection/selections.ts';
import { Selector } from '../ledger/selection/selector.ts';
import type { ShardLog } from '../ledger/shard/shard.ts';
import type { LedgerPorts } from '../ledger/types.ts';
import type { AdditionsRun } from './additions.ts';
import { RequestFollower } from './follower.ts';
import { ledgerOpener } from './ledger-opener.ts';
import type { LogPorts } from './log.ts';

export interface SteeredLedger {
  readonly ports: LogPorts;
  readonly run: AdditionsRun;
  readonly selector: Selector;
  readonly results: Pick<ResultPort, 'supersede'>;
  /** False leaves items with a result outside the selection, because their descendants are unknown. */
  readonly selectsDone: boolean;
  /** Brings the output directory in line with a cancelled item. It may be called again. */
  readonly onCancelled: (item: string) => Promise<void>;
}

/**
 * Begins the request at `position` in the shards of these items. They are then read to their ends,
 * and refuse every earlier request.
 */
export const fenceShardsOf = (
  selector: Selector,
  position: number,
  items: readonly string[],
): Promise<void> => {
  const shards = selector.states.length;
  return selector.markApplied(
    position - 1,
    items.map((item) => shardOf(item, shards)),
  );
};

/** The logs that a command has read, so that its later steps read only what is new. */
export class StoredLogs {
  #known: { readonly name: string; readonly logs: readonly ShardLog[] } | null = null;

  async read(
    ports: LedgerPorts,
    { epoch, shards }: Job,
    view: number,
  ): Promise<readonly ShardLog[]> {
    const options = { epoch, shards, deltasUntil: Infinity };
    const name = `${epoch}.${view}`;
    if (this.#known?.name !== name || this.#known.logs.some((log) => log.hasEnded))
      this.#known = { name, logs: outsideLogs(options, ports, view) };
    const { logs } = this.#known;
    await recoverShards(logs, options, ports);
    return logs;
  }
}

interface Reading {
  readonly positions?: readonly number[];
  readonly stored?: StoredLogs | undefined;
}

/**
 * The selector of a stored job whose last view is `view`, read at least up to `positions`. Its writes
 * throw E_EVICTED once a later view has entered their shard, because the masters of that view would
 * not learn of them [P-247].
 */
export const storedSelector = async (
  ports: LedgerPorts,
  { epoch, view }: Pick<View, 'epoch' | 'view'>,
  { positions = [], stored = new StoredLogs() }: Reading = {},
): Promise<Selector> => {
  const job = await readJob(ports, epoch);
  const logs = await stored.read(ports, job, view);
  for (const [shard, position] of positions.entries()) await logs[shard]?.readUntil(position);
  const { selection } = await lastSelection(ports.directory, epoch);
  const selector = new Selector(
    { selection },
    {
      log: ports.log,
      logs,
      readAll: () => Promise.resolve(),
      submit: (shard, request) => {
        const log = logs[shard];
        invariant(log !== undefined && log.state.view > 0, 'a member has opened the shard');
        return log.submit(request);
      },
    },
  );
  selector.identity = identityRuleOf(job);
  return selector;
};

/** Opens a deferred ledger in the job's last view, and enters that view in the unwritten shards [P-321]. */
const openDeferred = async (ports: LedgerPorts, last: View, stored: StoredLogs): Promise<void> => {
  const { epoch, view } = last;
  const job = await readJob(ports, epoch);
  if (!isLedgerDeferred(job)) return;
  const requests = new RequestFollower();
  const opener = ledgerOpener(ports, requests);
  await opener.open(job, view);
  const { state } = requests.end;
  if (state.view !== view || !opener.isOpenIn(view)) return;
  const members = last.members.map(({ incarnation }) => incarnation);
  const writer = { incarnation: ports.random.hex(16), view, members, selection: state.selection };
  for (const log of await stored.read(ports, job, view)) {
    if (log.state.view > 0) continue;
    log.enterView({ ...writer, outside: true });
    await log.submit({ kind: 'fence' });
  }
};

/** Null if the last run ended before it had opened every shard: a transaction needs a view. */
export const storedTarget = async (
  ports: LedgerPorts,
  view: View,
  results: SteeredLedger['results'],
  stored = new StoredLogs(),
): Promise<SteeredLedger | null> => {
  await openDeferred(ports, view, stored);
  const selector = await storedSelector(ports, view, { stored });
  if (selector.states.some((state) => state.view === 0)) return null;
  return {
    ports,
    run: { epoch: view.epoch, selection: selector.selection },
    selector,
    results,
    selectsDone: false,
    // An item that has begun to run again still has the record of its earlier result.
    onCancelled: async (item) => {
      const { grants = 0, retains = false } = selector.stateOf(item) ?? {};
      if (!retains) await results.supersede?.(item, grants);
    },
  };
};
