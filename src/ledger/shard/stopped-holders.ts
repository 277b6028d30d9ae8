/** Finds the masters that were killed after they had been asked to stop, as in an eviction [P-136]. */
import { PeerRegister, pollQuietly } from '../../members/peers.ts';
import { isStopAnnounced } from '../../members/rules/register.ts';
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
  return [...holders].filter((incarnation) => {
    const register = new PeerRegister(directory, clock, incarnation);
    pollQuietly(register);
    return isStopAnnounced(register.frame);
  });
};
