/**
 * An in-memory copy of a job's ledger, as a master would see it at the start of a run. A dry run
 * selects items in this copy with the code of a real run, so the two cannot disagree.
 */
import { invariant } from '../../base/errors/assert.ts';
import { applyTransaction, type ShardState } from './rules/ledger.ts';
import {
  prepareTransaction,
  type LedgerOutcome,
  type LedgerRequest,
  type Writer,
} from './rules/requests.ts';
import { isOutdated, type RerunRule } from './rules/selection.ts';
import { TRANSACTION, type Transaction } from '../../base/records/record-kinds.ts';
import type { Log } from '../../base/ports/log.ts';
import type { SelectorLedger } from './selection/selector.ts';

const DRY_RUN_ID = '0'.repeat(32);

const applyRequest = (state: ShardState, writer: Writer, request: LedgerRequest): LedgerOutcome => {
  const prepared = prepareTransaction(state, writer, [request]);
  const [outcome] = prepared.ok ? prepared.outcomes : [];
  invariant(prepared.ok && outcome !== undefined, 'the only member of the newest view may write');
  if (prepared.operations.length === 0) return outcome;
  const applied = applyTransaction(
    state,
    {
      schema: TRANSACTION.schema as Transaction['schema'],
      epoch: state.epoch,
      shard: state.shard,
      number: state.number + 1,
      previous: state.last,
      view: writer.view,
      incarnation: writer.incarnation,
      nonce: DRY_RUN_ID,
      operations: prepared.operations,
      digest: '',
    },
    prepared.draft,
  );
  invariant(applied.ok, 'prepared operations apply to their state');
  return outcome;
};

interface SimulatedRun extends RerunRule {
  /** A number above every view of the job. */
  readonly view: number;
  /** The number of the selection that the simulated run makes. */
  readonly selection: number;
}

/** Creates the copy from `states`, which it modifies in place. */
export const ledgerCopy = (
  states: readonly ShardState[],
  { view, selection, ...rule }: SimulatedRun,
  log: Log,
): SelectorLedger => {
  const writer = { incarnation: DRY_RUN_ID, view, members: [DRY_RUN_ID], selection };
  for (const state of states) {
    applyRequest(state, writer, { kind: 'fence' });
    // An interrupted run can leave items in the `committing` state: the ledger has accepted their
    // results, but they may not be published yet. A real run would finish those commits, after
    // which `--rerun` applies to the items. Imitate that by marking them as done, but only if they
    // are outdated. The others must stay `committing`, because that state holds the only list of
    // their unpublished files.
    for (const item of Array.from(state.committing)) {
      const known = state.items.get(item);
      if (known !== undefined && isOutdated(item, known, rule))
        applyRequest(state, writer, { kind: 'finish', item, token: known.grants });
    }
  }
  return {
    log,
    logs: states.map((state) => ({ state })),
    readAll: () => Promise.resolve(),
    submit: (shard, request) =>
      Promise.resolve(applyRequest(states[shard] as ShardState, writer, request)),
  };
};

/**
 * Saves the shards' log positions. Call this before `ledgerCopy`, which advances them with
 * transactions that exist only in memory. The returned function gives the modified states with the
 * saved positions, so that the details of their finished attempts can still be read from disk.
 */
export const storedPositionsOf = (states: readonly ShardState[]): (() => ShardState[]) => {
  const positions = states.map(({ number, last }) => ({ number, last }));
  return () => states.map((state, shard) => ({ ...state, ...positions[shard] }));
};
