/** Finds the masters that were killed after they had been asked to stop, as in an eviction [P-136]. */
import { PeerRegister, pollQuietly } from '../../../coordinator/members/peers.ts';
import { isStopAnnounced } from '../../../coordinator/members/rules/register.ts';
import { layout } from '../../../base/records/layout.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { LedgerPorts } from '../types.ts';

/**
 * The holders of the shard's leases that are not among `members`, and whose registers say that they were
 * stopping. A register that cannot be read says nothing, so its master counts as one that has died.
 */
export const stoppedHolders = (
  { directory, clock }: LedgerPorts,
  state: ShardState,
  members: readonly string[],
): string[] => {
  const holders = new Set([...state.leased].flatMap((item) => state.items.get(item)?.owner ?? []));
  for (const member of members) holders.delete(member);
  if (holders.size === 0) return [];
  // A name is read only after a listing, because a client remembers names that it has missed.
  const listed = new Set(directory.listFresh(layout.registers));
  return [...holders].filter((incarnation) => {
    if (!listed.has(`${incarnation}.json`)) return false;
    const register = new PeerRegister(directory, clock, incarnation);
    pollQuietly(register);
    return isStopAnnounced(register.frame);
  });
};
