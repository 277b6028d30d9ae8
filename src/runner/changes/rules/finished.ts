/** The state of a finished item. Runs and all readers take it from `finishedState`. */
import type { ItemState } from '../../../base/records/items/item.ts';
import type { Loss, LostAttempts } from '../../../base/ports/store.ts';
import type { CommandChange, JobRevision } from '../../ledger/rules/revisions.ts';
import { editedFor, type RerunVerdicts } from '../../ledger/rules/rerun-verdict.ts';

export type FinishedState =
  | { readonly state: 'up-to-date' }
  | { readonly state: 'outdated'; readonly reason: string; readonly mayTouch: boolean }
  | Loss;

/** The items whose last attempt would have ended differently under the current limits, with its token and why. */
export type Misfits = ReadonlyMap<string, { readonly token: number; readonly reason: string }>;

export interface FinishedFacts extends Pick<JobRevision, 'changes'> {
  readonly verdicts: RerunVerdicts;
  readonly losses: LostAttempts;
  readonly misfits: Misfits;
}

const NAMES_SHOWN = 3;

export const editText = (edited: readonly string[]): string => {
  const more = edited.length > NAMES_SHOWN ? ` and ${edited.length - NAMES_SHOWN} more` : '';
  return `${edited.slice(0, NAMES_SHOWN).join(', ')}${more} ${edited.length === 1 ? 'has' : 'have'} changed`;
};

/** Why a finished item is outdated. `change` is that of its command. */
export type Outdated =
  | { readonly change: CommandChange }
  | { readonly edited: readonly string[] }
  | { readonly misfit: string };

export const whyOutdated = (
  item: string,
  state: ItemState,
  { changes, verdicts, misfits }: Omit<FinishedFacts, 'losses'>,
): Outdated | null => {
  const change = changes.get(state.round ?? 0);
  if (change?.edited.length === 0) return { change };
  const edited = editedFor(verdicts, item, state) ?? change?.edited ?? [];
  if (edited.length > 0) return { edited };
  const misfit = misfits.get(item);
  return misfit?.token === state.grants ? { misfit: misfit.reason } : null;
};

const textOf = (why: Outdated): string => {
  if ('change' in why) return 'the command has changed';
  return 'edited' in why ? editText(why.edited) : why.misfit;
};

/** A freed result that is also outdated counts as outdated, so that `--rerun changed` runs it. */
export const finishedState = (
  item: string,
  state: ItemState,
  facts: FinishedFacts,
): FinishedState => {
  const found = facts.losses.get(item);
  const loss = found?.token === state.grants ? found.loss : undefined;
  if (loss?.state === 'lost') return loss;
  const why = whyOutdated(item, state, facts);
  if (why === null) return loss ?? { state: 'up-to-date' };
  const mayTouch = !('misfit' in why) && facts.verdicts.get(item)?.hasNewInput !== true;
  return { state: 'outdated', reason: textOf(why), mayTouch };
};

/** The verdicts by which `--rerun changed` runs every item that is outdated or lost. */
export const rerunVerdicts = ({ verdicts, losses, misfits }: FinishedFacts): RerunVerdicts => {
  const all = new Map(verdicts);
  for (const [item, { token, reason }] of misfits) all.set(item, { token, edited: [reason] });
  for (const [item, { token, loss }] of losses)
    if (loss.state === 'lost') all.set(item, { token, edited: [loss.reason] });
  return all;
};
