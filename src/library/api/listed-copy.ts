/**
 * Lists the inputs of a command line and selects them in an in-memory copy of the job's ledger. The
 * job is not modified, and no finished item is marked to run again.
 */
import type { FoundInput } from '../../base/ports/inputs.ts';
import { silentLog } from '../../base/ports/log.ts';
import { identityRuleOf } from '../../base/records/legacy/identity-rule.ts';
import { RealCorpus } from '../../host/inputs/corpus.ts';
import { SLOW_READ_BYTES } from '../../host/inputs/files/identifier.ts';
import { createPreviewInputs, scanInputs, type Preview } from '../../host/inputs/preview.ts';
import { ledgerCopy, storedPositionsOf } from '../../runner/ledger/copy.ts';
import { emptyShard, type ShardState } from '../../runner/ledger/rules/ledger.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { ItemNumbers } from '../../runner/ledger/selection/item-numbers.ts';
import { Selector } from '../../runner/ledger/selection/selector.ts';
import type { MasterOptions } from '../../runner/master/options.ts';
import { enteredJob, knownInputsLookup, newItemOf } from '../../runner/scheduler/input-import.ts';
import { readLogEnd } from '../../runner/steering/log.ts';
import type { HostOptions } from '../options/host-options.ts';
import { corpusOptions } from './master.ts';
import { copyJob, selectRequested, findStoredJob, type StoredJob } from './preview.ts';

export interface ListedCopy {
  /** Null if the output directory holds no job yet. */
  readonly stored: StoredJob | null;
  /** Gives access to the items in the copy, with all listed inputs selected. */
  readonly selector: Selector;
  /**
   * The shard states to use for reading the details of finished attempts from disk. They have the
   * copy's items, but the real ledger's transaction numbers. The copy's own numbers would make a
   * reader look for transactions that exist only in memory.
   */
  readonly storedStates: readonly ShardState[];
  /** The job's inputs and results, opened for a preview. */
  readonly corpus: RealCorpus;
  readonly inputs: readonly FoundInput[];
  /** The inputs that a run would reject. */
  readonly refused: Preview['refused'];
  /** False if the upstream steps are missing results. */
  readonly isComplete: boolean;
}

/**
 * Lists and selects the inputs. If `hashesLargeFiles` is false, files larger than SLOW_READ_BYTES
 * are not hashed during the listing, to save time.
 */
export const listInCopy = async (
  host: HostOptions,
  options: MasterOptions,
  { hashesLargeFiles }: { readonly hashesLargeFiles: boolean },
): Promise<ListedCopy> => {
  const previewOptions = {
    ...(await corpusOptions(host, options)),
    isLocal: true,
    ...(!hashesLargeFiles && { hashedBytesMax: SLOW_READ_BYTES }),
  };
  const stored = await findStoredJob(previewOptions.directory, host.log ?? silentLog);
  const epoch = stored?.job.epoch ?? '';
  const { states, corpus, next } = stored
    ? await copyJob(stored, previewOptions)
    : {
        states: [emptyShard(epoch, 0, 1)],
        corpus: createPreviewInputs({ ...previewOptions, epoch }),
        next: 1,
      };
  const atStoredPositions = storedPositionsOf(states);
  const continuedSelection =
    stored && !corpus.namesInputs() ? await lastSelection(stored.ports.directory, epoch) : null;
  const selection = continuedSelection?.selection ?? next;
  const numbers =
    (stored && (await ItemNumbers.ifUsed(options, [])?.load(stored.ports, states))) ?? undefined;
  const selector = new Selector(
    { selection, numbers },
    ledgerCopy(states, { view: next, selection }, silentLog),
  );
  selector.identity = stored
    ? identityRuleOf(stored.job)
    : { isNamed: options.oncePerContent !== true, byName: false };
  corpus.enterJob(enteredJob(selector));
  if (stored !== null) {
    const { ports } = stored;
    const run = { epoch, selection, inputOptions: corpus.inputOptions() };
    await selectRequested({ ports, run, selector }, await readLogEnd(ports, epoch), options);
  }
  const inputs: FoundInput[] = [];
  const take = (input: FoundInput): void => void inputs.push(input);
  const refused = await scanInputs(corpus, take, knownInputsLookup(selector, selector.count));
  await selector.add(inputs.map(newItemOf));
  const { problems = [] } = (await previewOptions.step?.previewed()) ?? {};
  return {
    stored,
    selector,
    storedStates: atStoredPositions(),
    corpus,
    inputs,
    refused,
    isComplete: problems.length === 0,
  };
};
