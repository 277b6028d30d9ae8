/**
 * Summarizes outdated results as the `command-changed` events that programs receive from a master.
 */
import type { ItemState } from '../../base/records/items/item.ts';
import { compareNames } from '../../base/strings/name-order.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import { hasResult, isSelected } from '../ledger/rules/selection.ts';
import { planItem, type PlanFacts } from './plan.ts';
import type { Reason } from './reasons.ts';

type ChangeEvent = Extract<MasterEvent, { kind: 'command-changed' }>;

const LIMIT_MISMATCHES_SHOWN = 3;

/**
 * Returns at most one event each for changes to the command, files and limits. Each item is counted
 * only under the first that applies.
 */
export const changeEvents = (facts: PlanFacts): ChangeEvent[] => {
  const { changes, revisions } = facts;
  const found: { readonly state: ItemState; readonly reason: Reason }[] = [];
  for (const { items, selection } of facts.states)
    for (const [item, state] of items.started()) {
      const isFinished = hasResult(state) || state.phase === 'failed';
      if (!isFinished || !isSelected(state, selection)) continue;
      const [reason] = planItem(item, state, facts).reasons;
      if (reason !== undefined) found.push({ state, reason });
    }
  return (['command', 'files', 'limit'] as const).flatMap((kind): ChangeEvent[] => {
    const group = found.filter(
      ({ reason }) => (reason.kind === 'tool' ? 'files' : reason.kind) === kind,
    );
    if (group.length === 0) return [];
    const texts = new Set(group.flatMap(({ reason }) => reason.names ?? reason.text));
    const sorted = [...texts].toSorted(compareNames);
    const revisionNumbers = [...new Set(group.map(({ state }) => state.round ?? 0))].toSorted(
      (a, b) => a - b,
    );
    const commands =
      kind === 'command'
        ? revisionNumbers.map((revisionNumber) => changes.get(revisionNumber)?.before)
        : [revisions.at(-1)?.command];
    const event: ChangeEvent = {
      kind: 'command-changed',
      finished: group.length,
      before: commands.at(-1) ?? '',
      commands: new Set(commands).size,
      edited: kind === 'files' ? sorted : [],
    };
    if (kind === 'limit') return [{ ...event, misfits: sorted.slice(0, LIMIT_MISMATCHES_SHOWN) }];
    return [group.some(({ state }) => hasResult(state)) ? event : { ...event, allFailed: true }];
  });
};
