/**
 * Reads held cancellations: requests to cancel items that no master had listed yet. Such an item
 * has no ledger key, so the request identifies it by name, and the transaction that selects the
 * item also cancels it.
 *
 * A held cancellation stays in effect until a run has listed all its inputs, or a later request
 * retries failed items.
 */
import type { HeldCancel } from '../ledger/rules/requests.ts';
import { lastListedSelection } from '../ledger/selection/selections.ts';
import { readAddition } from './additions.ts';
import { readItemRequests, type LogEnd, type LogPorts } from './log.ts';
import { CANCELLED } from '../../base/records/items/failure-reasons.ts';

/** Returns the cancellations that are still in effect, by item name. */
export const readHeldCancels = async (
  ports: LogPorts,
  end: LogEnd,
): Promise<Map<string, HeldCancel>> => {
  const held = new Map<string, HeldCancel>();
  const { epoch, hasHeldCancels } = end.state;
  if (hasHeldCancels !== true) return held;
  const lastFullyListed = await lastListedSelection(ports.directory, epoch);
  for (const { request, position } of await readItemRequests(ports, end, 0)) {
    if (request.kind === 'retry') held.clear();
    if (request.kind === 'add' && request.retryFailed && held.size > 0)
      for (const { name } of await readAddition(ports, epoch, request.addition))
        held.delete(name ?? '');
    if (request.kind !== 'cancel' || request.held === undefined) continue;
    const { names, selection } = request.held;
    if (lastFullyListed <= selection)
      for (const name of names) held.set(name, { position, selection, reason: CANCELLED });
  }
  return held;
};
