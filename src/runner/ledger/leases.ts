/**
 * Lists and revokes leases from outside the job, for `leases` and `leases release`.
 *
 * A revocation is an ordinary ledger transaction. So the former holder's completion is refused, and
 * the next grant has a higher token. A committed result is never revoked.
 *
 * Revoking does not stop the running command. The item may then run twice at the same time, and one
 * completion counts.
 */
import { isFlockstepError } from '../../base/errors/errors.ts';
import type { LedgerOutcome, Writer } from './rules/requests.ts';
import { shardOf, type ShardState } from './rules/ledger.ts';
import type { TakenLease } from './rules/lease.ts';
import { isOnItem, type ItemState } from '../../base/records/items/item.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';
import { readerContext, readLedger, recoverShards, type LedgerReaderOptions } from './reader.ts';
import { SNAPSHOT_EVERY_DEFAULT } from '../../base/records/limits.ts';
import { LOCK_TIMEOUT_MS } from './shard/lock.ts';
import { ShardLog } from './shard/shard.ts';
import type { LedgerContext, LedgerPorts } from './types.ts';
import { isError } from '../../base/errors/is-error.ts';

export interface HeldLease {
  readonly item: string;
  readonly state: ItemState;
  /**
   * The transaction that granted the lease. Null if the reader never saw it, because it loaded a
   * later snapshot of the shard instead.
   */
  readonly since: { readonly view: number; readonly transaction: number } | null;
}

/** The states of a ledger's shards, and the leases that are held in them. */
export interface LeaseSurvey {
  readonly states: readonly ShardState[];
  /** Ordered by shard, then by grant order where that is known. */
  readonly held: readonly HeldLease[];
}

/** The latest claim that was read for each item, by item key. */
type Grants = Map<string, { token: number; since: HeldLease['since'] }>;

/** Reads the ledger, without taking locks, and lists the leases that are currently held. */
export const surveyLeases = async (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
): Promise<LeaseSurvey> => {
  const grants: Grants = new Map();
  const note = (transaction: Transaction): void => {
    options.applied?.(transaction);
    const { view, number, operations } = transaction;
    for (const operation of operations) {
      if (!isOnItem(operation)) continue;
      if (operation.kind === 'claim')
        grants.set(operation.item, {
          token: operation.token,
          since: { view, transaction: number },
        });
      else if (operation.kind !== 'commit' && operation.kind !== 'add')
        grants.delete(operation.item);
    }
  };
  return surveyOf(await readLedger({ ...options, applied: note }, ports), grants);
};

/** Lists the leases in `states`. Without `grants`, every lease's `since` is null. */
export const surveyOf = (states: readonly ShardState[], grants?: Grants): LeaseSurvey => {
  const held = states.flatMap(({ items, leased, committing }) =>
    [...leased, ...committing].flatMap((item) => {
      const state = items.get(item);
      if (state === undefined) return [];
      // The last grant that was read may belong to an earlier lease, if later transactions were
      // skipped by loading a snapshot. Use it only if its token is current.
      const grant = grants?.get(item);
      return [{ item, state, since: grant?.token === state.grants ? grant.since : null }];
    }),
  );
  return { states, held };
};

/**
 * The outcome of revoking a lease:
 * - `released`: the lease was revoked.
 * - `decided`: too late, because the item has finished or is committing its result.
 * - `moved`: the lease had already ended, and the item may have a new holder.
 */
export type RevocationOutcome = 'released' | 'decided' | 'moved';

/** How many times to try a revocation. Each try reads the ledger afresh. */
const ATTEMPTS_MAX = 3;

/** Revokes each lease, but only under the given token. Returns one outcome per lease, in order. */
export const revokeLeases = async (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
  leases: readonly TakenLease[],
): Promise<RevocationOutcome[]> => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await tryRevoke(options, ports, leases);
    } catch (error) {
      // These errors mean that this process fell so far behind that the part of the log it tried to
      // append to has been removed by compaction. Read the ledger again and retry.
      const hasFallenBehind =
        isFlockstepError(error) && (error.code === 'E_EVICTED' || error.code === 'E_CONTROL');
      if (!hasFallenBehind || attempt === ATTEMPTS_MAX) throw error;
    }
  }
};

/**
 * Opens the shard logs for a writer that is not a member of the job. If `view` is 0, the writer can
 * only revoke leases; see `Writer.outside`.
 */
export const outsideLogs = (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
  view = 0,
): ShardLog[] => {
  const incarnation = ports.random.hex(16);
  const writer: Writer = { incarnation, view, members: [], outside: true };
  let fatalError: Error | null = null;
  const context: LedgerContext = {
    ...readerContext(options, ports),
    incarnation,
    snapshotEvery: SNAPSHOT_EVERY_DEFAULT,
    lockTimeoutMs: LOCK_TIMEOUT_MS,
    halted: () => fatalError !== null,
    ended: () => fatalError,
    fail: (error) => {
      fatalError ??= isError(error) ? error : new Error(String(error));
      for (const log of logs) log.wake();
    },
  };
  const logs = Array.from(
    { length: options.shards },
    (_, shard) => new ShardLog(context, shard, writer),
  );
  return logs;
};

const tryRevoke = async (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
  leases: readonly TakenLease[],
): Promise<RevocationOutcome[]> => {
  const logs = outsideLogs(options, ports);
  await recoverShards(logs, options, ports);
  const outcomes = await Promise.all(
    leases.map(async ({ item, token }) =>
      logs[shardOf(item, options.shards)]?.submit({ kind: 'revoke', item, token }),
    ),
  );
  return outcomes.map(revocationOutcomeOf);
};

/**
 * Translates the ledger's answer to a `revoke` request. Note the two meanings of 'moved': a
 * successful transition in a ledger outcome, but a lease that changed hands in `RevocationOutcome`.
 */
const revocationOutcomeOf = (outcome: LedgerOutcome | undefined): RevocationOutcome => {
  if (outcome?.kind === 'moved') return 'released';
  const refusal = outcome?.kind === 'refused' ? outcome.refusal : 'unknown';
  return refusal === 'conflict' || refusal === 'duplicate' ? 'decided' : 'moved';
};
