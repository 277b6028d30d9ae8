/**
 * Opens the ledger of a job that began without one, by an entry in the log of requests [P-321].
 *
 * Root adds an entry to that log in each view. If the opening comes first, the view's members read
 * of it and fence the shards. If root's entry comes first, no master of an earlier view ever writes.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { EVICTED_TEXT } from '../../coordinator/members/rules/view-change.ts';
import type { LedgerOpener, LedgerPorts } from '../ledger/types.ts';
import type { RequestFollower } from './follower.ts';
import { appendRequest, type Appending } from './log.ts';
import type { RequestState } from './rules/state.ts';
import { createShards } from '../ledger/deferred.ts';

/** Ends an append whose question another entry has decided. */
class AlreadyDecided extends Error {}

export const ledgerOpener = (ports: LedgerPorts, log: RequestFollower): LedgerOpener => ({
  isOpenIn: (view) => (log.end.state.ledgerSince ?? Infinity) <= view,
  open: async (job, view) => {
    const isDecided = (state: RequestState): boolean => {
      if (state.retired === true) throw new FlockstepError('E_EVICTED', EVICTED_TEXT);
      return state.ledgerSince !== undefined || state.view > view;
    };
    const entry: Appending['entry'] = (state, position) => {
      log.take({ position, state });
      if (isDecided(log.end.state)) throw new AlreadyDecided();
      return { request: { kind: 'open' }, facts: { ledgerSince: view } };
    };
    await log.refresh(ports);
    if (isDecided(log.end.state)) return;
    await createShards(ports, job);
    try {
      log.take((await appendRequest(ports, { epoch: job.epoch, entry })).record);
    } catch (error) {
      if (!(error instanceof AlreadyDecided)) throw error;
    }
  },
});
