/**
 * Stores and reads the lists of items that users add to a job [P-246]. A list has no effect until a
 * stored request refers to it. Its items then belong to every selection with the same input
 * options, so that repeating the job's original command line also resumes the added items.
 */
import { capabilityMark, capabilityMarksForValues } from '../../base/records/capabilities.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { sealedDigest, sealRecord } from '../../base/records/envelope.ts';
import { acceptedAdditions } from '../../base/records/legacy/steering.ts';
import { layout } from '../../base/records/layout.ts';
import { ADDITION_BYTES_MAX } from '../../base/records/limits.ts';
import { ADDITION, TRANSACTION, type Addition } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { Random } from '../../base/ports/random.ts';
import { damagedRecord, readRecord, type ReadPorts } from '../../base/async/record-reader.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { AppliedSet, ReusedSet } from './rules/reused-set.ts';
import { readItemRequests, type LogEnd } from './log.ts';
import { inputOptionsOf, listInJob } from '../ledger/selection/selections.ts';
import { createMark } from '../../base/async/marks.ts';

const SIZE_LIMIT = { maxBytes: ADDITION_BYTES_MAX };

export interface AddedList {
  readonly items: NewItem[];
  /** Items that are already done. They join the selection without running again. */
  readonly kept: AppliedSet | undefined;
}

/**
 * Stores a list, and resolves to the digest that identifies it. `kept` holds done items that join
 * the selection without running again.
 */
export const storeAddition = async (
  { directory, random }: { readonly directory: SharedDirectory; readonly random: Random },
  epoch: string,
  items: readonly NewItem[],
  kept?: ReusedSet,
): Promise<string> => {
  const tooMany = new FlockstepError(
    'E_USAGE',
    `too many inputs to add at once (${items.length}): their list exceeds ` +
      `${SIZE_LIMIT.maxBytes / 2 ** 20} MiB, so add them in smaller batches`,
  );
  if (items.reduce((sum, item) => sum + JSON.stringify(item).length, 0) > SIZE_LIMIT.maxBytes)
    throw tooMany;
  const keptFields = kept && { requires: ['kept-items'], kept };
  const bytes = sealRecord({
    schema: ADDITION.schema,
    epoch,
    nonce: random.hex(16),
    items,
    ...keptFields,
  });
  if (bytes.length > SIZE_LIMIT.maxBytes) throw tooMany;
  const digest = sealedDigest(bytes);
  // Mark the features that the list needs, so that a release without them refuses the job.
  if (kept !== undefined) await createMark(directory, capabilityMark('kept-items'));
  for (const mark of capabilityMarksForValues(items)) await createMark(directory, mark);
  await directory.makeDirectory(layout.additions(epoch));
  await directory.createOnce(layout.addition(epoch, digest), bytes, SIZE_LIMIT);
  return digest;
};

/**
 * Checks that each item yields a valid `add` operation, so that a malformed list cannot block the
 * ledger. Each operation is validated as part of a dummy transaction.
 */
const fitsLedger = ({ epoch, nonce, items, digest }: Addition): boolean => {
  const dummyHeader = {
    schema: TRANSACTION.schema,
    epoch,
    shard: 0,
    number: 1,
    previous: '',
    view: 1,
    incarnation: nonce,
    nonce,
    digest,
  };
  return items.every((item) => {
    const { isNamed: _isNamed, isFinished: _isFinished, ...input } = item as Partial<NewItem>;
    const operations = [{ ...input, kind: 'add' }];
    return TRANSACTION.is({ operations, ...dummyHeader });
  });
};

/** Reads and validates a stored list. Throws E_RECORD if it is missing or damaged. */
export const readAddedList = async (
  ports: ReadPorts,
  epoch: string,
  digest: string,
): Promise<AddedList> => {
  const path = layout.addition(epoch, digest);
  const record = await readRecord(ports, path, ADDITION, SIZE_LIMIT);
  if (record.digest !== digest || record.epoch !== epoch)
    throw damagedRecord(
      ports.directory,
      path,
      'this list of inputs is corrupt or belongs to a different job, so they cannot be added',
    );
  if (!fitsLedger(record))
    throw damagedRecord(ports.directory, path, `malformed: ${TRANSACTION.why()}`);
  return { items: record.items as unknown as NewItem[], kept: record.kept };
};

/** Like `readAddedList`, but returns only `items`. Throws E_RECORD. */
export const readAddition = async (
  ports: ReadPorts,
  epoch: string,
  digest: string,
): Promise<NewItem[]> => (await readAddedList(ports, epoch, digest)).items;

/** Identifies a run, for deciding which lists of added items belong to it. */
export interface AdditionsRun {
  readonly epoch: string;
  readonly selection: number;
  /**
   * The digest of the input options. It is used if the selection has not started yet, and so has no
   * stored digest.
   */
  readonly inputOptions?: string | undefined;
}

/**
 * Resolves to a predicate that tests whether a list of added items belongs to this run. It takes
 * the numbers of the selections to which the list was added, and returns true if any of them has
 * the same input options as the run.
 */
export const belongsTo = async (
  directory: SharedDirectory,
  { epoch, selection, inputOptions }: AdditionsRun,
): Promise<(selections: readonly number[]) => boolean> => {
  const optionsOf = await inputOptionsOf(directory, epoch);
  const runOptions = optionsOf(selection) ?? inputOptions;
  return (selections) => selections.some((each) => (optionsOf(each) ?? runOptions) === runOptions);
};

/**
 * Yields the lists that belong to a run, considering only requests up to log position `until`.
 * `end` is the last known entry of the request log.
 */
export async function* readAdditionsOfRun(
  ports: ReadPorts,
  run: AdditionsRun,
  { end, until }: { readonly end: LogEnd; readonly until: number },
): AsyncIterable<AddedList> {
  const { directory } = ports;
  const { epoch } = run;
  const names = await listInJob(directory, epoch, layout.additions(epoch));
  const additions = acceptedAdditions(names ?? []);
  for (const { request, position } of await readItemRequests(ports, end, 0))
    if (request.kind === 'add' && position <= until) additions.push(request);
  if (additions.length === 0) return;
  const belongs = await belongsTo(directory, run);
  for (const { addition, selections } of additions) {
    if (!belongs(selections)) continue;
    const { items, kept } = await readAddedList(ports, epoch, addition);
    const storedIn = Math.min(...selections);
    // True for a selection that began after the list was stored and has different input options.
    const isForeign = (selection: number): boolean => selection > storedIn && !belongs([selection]);
    yield { items, kept: kept && { ...kept, isForeign } };
  }
}
