/** The errors of a shard: eviction of its writer, and damage to its log. */
import { PURGE_REMEDY, withRemedy } from '../../../base/async/record-reader.ts';
import { FlockstepError, boundedText } from '../../../base/errors/errors.ts';
import type { Writer } from '../rules/requests.ts';
import { EVICTED_TEXT } from '../../../coordinator/members/rules/view-change.ts';

export const evictedError = (shard: number, view: number, writer: Writer): FlockstepError =>
  new FlockstepError('E_EVICTED', EVICTED_TEXT, { details: { shard, view, ownView: writer.view } });

export const MISSING_TRANSACTION =
  'it does not exist, though a later transaction or a peer says so';

/** A transaction has no second copy, so the message tells the user how to recover. */
export const damagedTransaction = (
  { path, place, also }: { readonly path: string; readonly place: string; readonly also: string },
  reason: string,
): FlockstepError =>
  new FlockstepError(
    'E_RECORD',
    `ledger transaction ${place}: ${withRemedy(
      `${boundedText(reason)}${also}`,
      reason === MISSING_TRANSACTION
        ? `after a purge, ${PURGE_REMEDY}`
        : 'restore the correct file from a backup (the last of a shard may be moved away instead: ' +
            'what it says is then done again)',
    )}`,
    { details: { path, reason } },
  );
