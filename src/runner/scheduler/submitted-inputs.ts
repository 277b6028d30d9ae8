/** Inputs that the program of an agent adds while the job runs. */
import { PublishedNames } from '../ledger/selection/published-names.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import type { SubmitInputOutcome, SubmittedInput } from '../../base/ports/workers.ts';
import type { WorkContext } from './context.ts';
import { isDraining } from './rules/gate.ts';
import type { Scheduler } from './work.ts';

type Context = Pick<WorkContext, 'corpus' | 'ledger' | 'clock' | 'epoch'> & {
  readonly directory: SharedDirectory;
};

/**
 * Withdraws a failed item after the program has submitted new content under the same name.
 * Corrected input files are treated in the same way.
 */
const withdrawIfFailed = async (
  { corpus, ledger }: Context,
  item: string,
  name: string,
): Promise<void> => {
  const state = ledger.selector.stateOf(item);
  if (state?.phase !== 'failed' || state.name !== name) return;
  const outcome = await ledger.selector.submit({ kind: 'withdraw', item, token: state.grants });
  if (outcome.kind === 'moved') await corpus.supersede?.(item, state.grants + 1);
};

/**
 * Returns a function that adds an input, deduplicated by content. The item is durable when the
 * function's promise resolves.
 */
export const createInputSubmitter = (
  work: Scheduler,
  context: Context,
): ((input: SubmittedInput) => Promise<SubmitInputOutcome>) => {
  const { corpus, ledger, clock, directory, epoch } = context;
  const names = new PublishedNames(directory, epoch);
  // Inputs with the same name are added one at a time, so that the last one submitted counts.
  const byName = new SerialQueue();
  let loaded: Promise<void> | undefined;
  const add = async ({ name, content }: SubmittedInput): Promise<SubmitInputOutcome> => {
    const stored = await corpus.keep(content);
    if ('refused' in stored) return { kind: 'refused', text: stored.refused };
    const { id: item, bytes } = stored;
    if (name !== null)
      await (loaded ??= ledger.refresh().then(() => names.load(ledger.selector.states)));
    const atNs = names.nextTime(clock.wall());
    const time = name === null ? {} : { watchedNs: String(atNs) };
    const { added } = await ledger.add([
      { item, name, bytes, parent: null, adopted: true, ...time },
    ]);
    work.counters.imported += added;
    if (name !== null) {
      const replaced = await names.record(name, { item, atNs }, added > 0);
      if (replaced !== null) await withdrawIfFailed(context, replaced, name);
    }
    return { kind: added > 0 ? 'added' : 'known', item, bytes };
  };
  return async (input) => {
    const inOrder = (): Promise<SubmitInputOutcome> =>
      input.name === null ? add(input) : byName.run(() => add(input), input.name);
    const submitted = work.runIf((gate) => !isDraining(gate), inOrder);
    const text = 'not added, because the job is being stopped; try again after resuming the job';
    return submitted ?? { kind: 'refused', text };
  };
};
