/** `cancel` for a job whose masters have not listed the inputs yet. */
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { refuseAmbiguous } from '../../../jobs/reader/results/item-query.ts';
import { CANCELLED, type CancelOutcome } from '../../../runner/steering/cancel.ts';
import type { Confirmation } from '../../../runner/steering/confirm.ts';
import { storeHeldCancel } from '../../../runner/steering/store.ts';
import type { StoredRequest } from '../../../base/records/record-kinds.ts';
import { printable } from '../../../base/strings/words.ts';
import { confirm, type Steerable } from './request.ts';

const BEGUN = 'a master started in the meantime, and may have missed it: cancel the items again';

const outcomeOf = ({ status, reason }: ItemResult): CancelOutcome => {
  if (status === 'done') return 'done';
  if (status !== 'failed') return 'cancelled-waiting';
  return reason === CANCELLED ? 'cancelled-before' : 'failed';
};

/** The request names each item, so no other item that waits may have its name. */
const checkUnique = (names: ReadonlySet<string>, results: Iterable<ItemResult>): void => {
  const seen = new Map<string, ItemResult>();
  for (const result of results) {
    const { name, status, current } = result;
    if (name === null || !names.has(name) || status !== 'waiting' || !current) continue;
    const other = seen.get(name);
    if (other !== undefined)
      refuseAmbiguous(
        `${JSON.stringify(printable(name))} until a master has started`,
        [other, result].map(({ origin }) => origin ?? name),
      );
    seen.set(name, result);
  }
};

/** `found` are the items to cancel, among all `results` of the queued job. */
export const cancelInQueue = async (
  { steerable, queued }: { readonly steerable: Steerable; readonly queued: QueuedJob },
  {
    found,
    results,
  }: { readonly found: readonly ItemResult[]; readonly results: Iterable<ItemResult> },
): Promise<{ record: StoredRequest; confirmation: Confirmation }> => {
  const open = found.filter(({ status }) => status === 'waiting' || status === 'running');
  const names = new Set(open.flatMap(({ name, current }) => (current ? (name ?? []) : [])));
  checkUnique(names, results);
  const items = open.map(({ item }) => item).filter((item) => item !== '');
  const { record } = await storeHeldCancel(
    steerable.ports,
    queued.end.state.epoch,
    { items, names: [...names] },
    (await queued.job?.ledger())?.states[0]?.applied,
  );
  // A master reads these requests once, when it begins to list.
  const hasBegun = (await QueuedJob.open(steerable.directory)) === null;
  const confirmation = await confirm(steerable, record);
  const outcomes = found.map(outcomeOf);
  const trouble = hasBegun ? BEGUN : confirmation.trouble;
  return {
    record,
    confirmation: { ...confirmation, trouble, outcomes: trouble === '' ? outcomes : [] },
  };
};
