/**
 * Creates the ledger of a job that started without one, as a group does until its first item is
 * added. The creation is committed by appending an `open` entry to the request log [P-321].
 *
 * This can race with a view change. The root master also appends an entry for each new view, so the
 * log decides which came first. If the ledger was opened first, the members of the new view see
 * that entry, and write to each shard to lock out the masters of earlier views. If the view came
 * first, no master of an earlier view ever writes to the ledger.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { EVICTED_TEXT } from '../../coordinator/members/rules/view-change.ts';
import type { LedgerOpener, LedgerPorts } from '../ledger/types.ts';
import type { RequestFollower } from './follower.ts';
import { appendRequest, type AppendOptions } from './log.ts';
import type { RequestState } from './rules/state.ts';
import { createShards } from '../ledger/deferred.ts';

/** Thrown to abandon the append if another entry has already opened the ledger or a later view. */
class AlreadyDecided extends Error {}

export const createLedgerOpener = (ports: LedgerPorts, log: RequestFollower): LedgerOpener => ({
  isOpenIn: (view) => (log.end.state.ledgerSince ?? Infinity) <= view,
  open: async (job, view) => {
    const isDecided = (state: RequestState): boolean => {
      if (state.retired === true) throw new FlockstepError('E_EVICTED', EVICTED_TEXT);
      return state.ledgerSince !== undefined || state.view > view;
    };
    const entry: AppendOptions['entry'] = (state, position) => {
      log.advanceTo({ position, state });
      if (isDecided(log.end.state)) throw new AlreadyDecided();
      return { request: { kind: 'open' }, facts: { ledgerSince: view } };
    };
    await log.refresh(ports);
    if (isDecided(log.end.state)) return;
    await createShards(ports, job);
    try {
      log.advanceTo((await appendRequest(ports, { epoch: job.epoch, entry })).record);
    } catch (error) {
      if (!(error instanceof AlreadyDecided)) throw error;
    }
  },
});
