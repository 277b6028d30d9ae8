/** The state of a finished item. Runs and all readers take it from `finishedState`. */
import type { ItemState } from '../../../base/records/items/item.ts';
import type { Loss, LostAttempts } from '../../../base/ports/store.ts';
import type { JobRound } from './rounds.ts';
import { editedFor, type Verdicts } from './dependencies.ts';

export type FinishedState =
  { readonly state: 'up-to-date' } | { readonly state: 'outdated'; readonly reason: string } | Loss;

export interface FinishedFacts extends Pick<JobRound, 'changes'> {
  readonly verdicts: Verdicts;
  readonly losses: LostAttempts;
}

const NAMES_SHOWN = 3;

export const editText = (edited: readonly string[]): string => {
  const more = edited.length > NAMES_SHOWN ? ` and ${edited.length - NAMES_SHOWN} more` : '';
  return `${edited.slice(0, NAMES_SHOWN).join(', ')}${more} ${edited.length === 1 ? 'has' : 'have'} changed`;
};

/** A freed result that is also outdated counts as outdated, so that `--rerun changed` runs it. */
export const finishedState = (
  item: string,
  state: ItemState,
  { changes, verdicts, losses }: FinishedFacts,
): FinishedState => {
  const found = losses.get(item);
  const loss = found?.token === state.grants ? found.loss : undefined;
  if (loss?.state === 'lost') return loss;
  const change = changes.get(state.round ?? 0);
  if (change?.edited.length === 0) return { state: 'outdated', reason: 'the command has changed' };
  const edited = editedFor(verdicts, item, state) ?? change?.edited ?? [];
  if (edited.length > 0) return { state: 'outdated', reason: editText(edited) };
  return loss ?? { state: 'up-to-date' };
};

/** The verdicts by which `--rerun changed` runs the lost items as well as the outdated ones. */
export const withLost = (verdicts: Verdicts, losses: LostAttempts): Verdicts => {
  const all = new Map(verdicts);
  for (const [item, { token, loss }] of losses)
    if (loss.state === 'lost') all.set(item, { token, edited: [loss.reason] });
  return all;
};
