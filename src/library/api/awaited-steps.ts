/** Adds to a step's preview which of its items depend on earlier steps that have yet to run. */
import type { AwaitedStep } from '../../base/ports/inputs.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import type { PendingItem, Preview } from '../../host/inputs/preview.ts';

export interface EarlierStep extends Omit<AwaitedStep, 'dependents'> {
  /** The items that would run, and that depend on what the step would compute. */
  readonly dependents: { readonly count: number; readonly first: string[] };
}

/** `open` lists all items that would run. At most `namesMax` dependents are named for each step. */
export const withAwaitedSteps = <Found extends Preview>(
  preview: Found,
  awaited: readonly AwaitedStep[],
  open: readonly PendingItem[],
  namesMax: number,
): Found & { readonly earlierSteps?: readonly EarlierStep[] } => {
  if (awaited.length === 0) return preview;
  const awaitedByName = new Map<string, string[]>();
  const earlierSteps = awaited.map(({ dependents, ...step }) => {
    const names = open
      .filter(({ origin }) => dependents === 'all' || dependents.has(origin ?? ''))
      .map(({ name }) => name ?? '')
      .toSorted(compareNames);
    for (const name of names)
      awaitedByName.set(name, [...(awaitedByName.get(name) ?? []), step.name]);
    return { ...step, dependents: { count: names.length, first: names.slice(0, namesMax) } };
  });
  // The plan only sees that the item's input differs from the stored one.
  const first = preview.first.map((item) => {
    const steps = awaitedByName.get(item.name ?? '');
    return steps ? { ...item, reason: `it depends on ${steps.join(' and ')}` } : item;
  });
  return { ...preview, first, earlierSteps };
};
