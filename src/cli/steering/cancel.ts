/** `cancel`: resolves all names first, so that a wrong one changes nothing, then fails the items. */
import { FlockstepError } from '../../records/errors.ts';
import type { ControlCancelled } from '../../records/generated/control-cancelled.ts';
import { printable } from '../../records/text/words.ts';
import { RealCorpus } from '../../storage/corpus.ts';
import {
  cancelItems,
  isCancelledNow,
  storedSelector,
  type CancelOutcome,
} from '../../ledger/steering.ts';
import { ID_CHARACTERS_MIN, findResults, idOfFile, refuseAmbiguous } from '../../job/item-query.ts';
import type { ItemResult } from '../../job/item-result.ts';
import { placeAmong, type JobPlace } from '../../job/locate.ts';
import type { JobReader } from '../../job/open.ts';
import { listResults } from '../../job/results.ts';
import { namedPlace, type Parsed } from '../flags/parse.ts';
import { NO_MASTER, openForSteering, printOutcome, request } from './request.ts';

/** The limit of schemas/control-cancel.json. */
const ITEMS_PER_CALL = 2_000;

const TEXTS: Readonly<Record<CancelOutcome, string>> = {
  'cancelled-running': 'is cancelled, and its command is being ended',
  'cancelled-waiting': 'is cancelled; it was waiting',
  'cancelled-before': 'was cancelled already',
  done: 'is not cancelled: it is done',
  failed: 'is not cancelled: it has failed already',
  withdrawn: 'is not cancelled: its input has another content now, which is another item',
};

const itemOf = async (results: readonly ItemResult[], query: string): Promise<ItemResult> => {
  const named = findResults(results, query);
  const file = named.length > 0 ? null : await idOfFile(query);
  const found = (file === null ? named : findResults(results, file)).map(({ state }) => state);
  const quoted = JSON.stringify(printable(query));
  const [item] = found;
  if (item === undefined)
    throw new FlockstepError(
      'E_USAGE',
      `the job has no item ${quoted}: give its name, #N, ` +
        `the path of its input or ${ID_CHARACTERS_MIN} characters of its id`,
    );
  if (found.length === 1) return item;
  const isShared = found.every(({ name }) => name === item.name);
  const names = found.map((each) => each.origin ?? (isShared ? null : each.name) ?? each.item);
  return refuseAmbiguous(quoted, names);
};

const itemsOf = async (
  job: JobReader,
  { dir, output }: JobPlace,
  queries: readonly string[],
): Promise<ItemResult[]> => {
  const results = await listResults(
    { output: output ?? dir, dir, lastLines: false, unfinished: true },
    job,
  );
  const items = new Set<ItemResult>();
  for (const query of queries) items.add(await itemOf(results, query));
  return [...items];
};

const cancelStored = async (
  { ports, view }: JobReader,
  { dir, output }: JobPlace,
  items: readonly string[],
): Promise<ControlCancelled> => {
  const selector = await storedSelector(ports, view);
  const outcomes = await cancelItems(selector, items);
  const results = new RealCorpus({
    epoch: view.epoch,
    directory: dir,
    output: output ?? dir,
    input: [],
  });
  // An item that was to run again still has its earlier result.
  for (const item of items.filter((_, at) => isCancelledNow(outcomes[at])))
    await results.supersede(item, selector.stateOf(item)?.grants ?? 0);
  return { outcomes: outcomes.map((each) => (isCancelledNow(each) ? 'cancelled-waiting' : each)) };
};

export const cancel = async (parsed: Parsed): Promise<number> => {
  const { place, rest } = placeAmong(parsed.operands.slice(0, 1), namedPlace(parsed));
  const queries = [...rest, ...parsed.operands.slice(1)];
  if (queries.length === 0)
    throw new FlockstepError(
      'E_USAGE',
      `cancel which items of ${place.output ?? place.dir}? \`flockstep stop\` ends the whole job`,
    );
  const job = await openForSteering(parsed, place);
  const found = await itemsOf(job, place, queries);
  const outcomes: CancelOutcome[] = [];
  let live = false;
  for (let at = 0; at < found.length; at += ITEMS_PER_CALL) {
    const items = found.slice(at, at + ITEMS_PER_CALL).map(({ item }) => item);
    const { isLive, result } = await request(parsed, job, {
      procedure: 'flockstep.cancel',
      args: { items },
      isRepeatable: false,
      onStored: (stored) => cancelStored(stored, place, items),
    }).catch((error: unknown) => {
      throw at === 0
        ? error
        : new FlockstepError('E_OUTCOME_UNKNOWN', `only the first ${at} items were answered`, {
            cause: error,
          });
    });
    outcomes.push(...result.outcomes);
    live = isLive;
  }
  const items = found.map(({ item, name }, at) => ({
    item,
    name,
    outcome: outcomes[at] ?? 'withdrawn',
  }));
  const isWhole = outcomes.every((outcome) => outcome.startsWith('cancelled'));
  return printOutcome(parsed, { exitCode: isWhole ? 0 : 1, live, items }, [
    ...(live ? [] : [`${NO_MASTER}; this applies to the stored job`]),
    ...items.map(
      ({ item, name, outcome }) => `${printable(name ?? item.slice(0, 12))} ${TEXTS[outcome]}`,
    ),
  ]);
};
