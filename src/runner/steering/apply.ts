/**
 * Applies stored item requests (`cancel`, `add` and retry) to a ledger, in the order of the request
 * log. This code is shared by root, by dry runs, and by CLI commands that find no live master
 * [P-247].
 *
 * Guarantee: a request changes each of its items at most once, however many processes apply it, and
 * wherever they die or stall. A partially applied request is completed before the next one.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { ControlApplied } from '../../base/records/generated/control-applied.ts';
import type { StoredRequest } from '../../base/records/record-kinds.ts';
import { applyAdd, applyRetry } from './add.ts';
import { applyCancel } from './cancel.ts';
import { readItemRequests, type LogEnd } from './log.ts';
import type { SteeredLedger } from './target.ts';

/** The effect of a request. It is empty if another process applied the request. */
export type RequestEffect = Pick<ControlApplied, 'outcomes' | 'counts'>;

const applyOne = async (
  given: SteeredLedger,
  { request, position }: StoredRequest,
): Promise<RequestEffect> => {
  const target = { ...given, selector: given.selector.forRequest(position) };
  if (request.kind === 'cancel') return { outcomes: await applyCancel(target, request, position) };
  if (request.kind === 'retry') return { counts: await applyRetry(target, request, position) };
  invariant(request.kind === 'add', 'the request is one on items');
  const counts = await applyAdd(target, request, position);
  return counts === null ? {} : { counts };
};

/** Applies the outstanding requests, and resolves to their effects by log position. */
export const applyRequests = async (
  target: SteeredLedger,
  end: LogEnd,
): Promise<Map<number, RequestEffect>> => {
  const { ports, selector } = target;
  const effects = new Map<number, RequestEffect>();
  for (const record of await readItemRequests(ports, end, selector.applied)) {
    const { position } = record;
    // Shard 0 records which requests are fully applied. Bring it up to date first, because a stale
    // directory listing may have hidden its latest transactions.
    await selector.markApplied(position - 1, [0]);
    if (selector.applied >= position) continue;
    effects.set(position, await applyOne(target, record));
    await selector.markApplied(position, [0]);
  }
  return effects;
};
