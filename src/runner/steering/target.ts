/**
 * The ledger to which an item request (`cancel`, `add` or retry) is applied: root's ledger, the
 * stored ledger of a job without live masters, or a dry run's copy.
 */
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
import { createLedgerOpener } from './ledger-opener.ts';
import type { LogPorts } from './log.ts';

export interface SteeredLedger {
  readonly ports: LogPorts;
  readonly run: AdditionsRun;
  readonly selector: Selector;
  readonly results: Pick<ResultPort, 'supersede'>;
  /**
   * Whether `add` may select items that already have a result. With `--feedback`, the items created
   * from their output must be selected too, so this is false if the caller cannot look those up.
   */
  readonly selectsDone: boolean;
  /**
   * Updates the output directory after an item is cancelled. It may be called more than once for an
   * item.
   */
  readonly onCancelled: (item: string) => Promise<void>;
}

/**
 * Prepares the shards of these items for the request at log position `position`. Afterwards, each
 * shard has been read to its end and rejects all earlier requests.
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

/**
 * Caches the shard logs that a CLI command has read, so that later reads fetch only new
 * transactions.
 */
export class StoredLogs {
  /** The cached logs. `name` identifies the job and view for which they were opened. */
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

interface StoredReadOptions {
  readonly positions?: readonly number[];
  readonly stored?: StoredLogs | undefined;
}

/**
 * Opens the stored ledger from outside the job, and returns a `Selector` for reading and changing
 * its items. `view` is the job's last view. Each shard is read at least up to its transaction
 * number in `positions`. A write throws E_EVICTED once a master of a later view has written to the
 * shard, because the running masters would not notice the change [P-247].
 */
export const openStoredSelector = async (
  ports: LedgerPorts,
  { epoch, view }: Pick<View, 'epoch' | 'view'>,
  { positions = [], stored = new StoredLogs() }: StoredReadOptions = {},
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

/**
 * Creates the ledger if the job started without one, as a group does. Every transaction must belong
 * to a view, so this also writes the job's last view into each shard that is still empty [P-321].
 */
const openDeferredLedger = async (
  ports: LedgerPorts,
  lastView: View,
  stored: StoredLogs,
): Promise<void> => {
  const { epoch, view } = lastView;
  const job = await readJob(ports, epoch);
  if (!isLedgerDeferred(job)) return;
  const requests = new RequestFollower();
  const opener = createLedgerOpener(ports, requests);
  await opener.open(job, view);
  const { state } = requests.end;
  if (state.view !== view || !opener.isOpenIn(view)) return;
  const members = lastView.members.map(({ incarnation }) => incarnation);
  const writer = { incarnation: ports.random.hex(16), view, members, selection: state.selection };
  for (const log of await stored.read(ports, job, view)) {
    if (log.state.view > 0) continue;
    log.enterView({ ...writer, outside: true });
    await log.submit({ kind: 'fence' });
  }
};

/**
 * Opens the stored ledger for applying requests. Returns null if the last run ended before
 * recording its view in every shard, because each transaction must belong to a view.
 */
export const openStoredTarget = async (
  ports: LedgerPorts,
  view: View,
  results: SteeredLedger['results'],
  stored = new StoredLogs(),
): Promise<SteeredLedger | null> => {
  await openDeferredLedger(ports, view, stored);
  const selector = await openStoredSelector(ports, view, { stored });
  if (selector.states.some((state) => state.view === 0)) return null;
  return {
    ports,
    run: { epoch: view.epoch, selection: selector.selection },
    selector,
    results,
    selectsDone: false,
    // An item cancelled during a rerun still has its previous result in the output directory.
    // Remove that result unless the item has the `retains` flag, which means that the result is
    // intact and the next selection will restore it (runner/ledger/rules/retained.ts).
    onCancelled: async (item) => {
      const { grants = 0, retains = false } = selector.stateOf(item) ?? {};
      if (!retains) await results.supersede?.(item, grants);
    },
  };
};
