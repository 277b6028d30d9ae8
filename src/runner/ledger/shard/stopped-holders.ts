/**
 * Finds masters that were killed after being asked to stop, as when a scheduler preempts them.
 * Their unfinished attempts are recorded as interruptions rather than as crashes of the master
 * [P-136].
 */
import { PeerRegister, pollQuietly } from '../../../coordinator/members/peers.ts';
import { isStopAnnounced } from '../../../coordinator/members/rules/register.ts';
import { layout } from '../../../base/records/layout.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { LedgerPorts } from '../types.ts';

/**
 * The shard's lease holders that are not in `members` and whose registers (state files) show that
 * they were stopping. A master whose register cannot be read is assumed to have crashed.
 */
export const stoppedHolders = (
  { directory, clock }: LedgerPorts,
  state: ShardState,
  members: readonly string[],
): string[] => {
  const holders = new Set([...state.leased].flatMap((item) => state.items.get(item)?.owner ?? []));
  for (const member of members) holders.delete(member);
  if (holders.size === 0) return [];
  // List the directory before reading, because clients cache failed lookups.
  const listed = new Set(directory.listFresh(layout.registers));
  return [...holders].filter((incarnation) => {
    if (!listed.has(`${incarnation}.json`)) return false;
    const register = new PeerRegister(directory, clock, incarnation);
    pollQuietly(register);
    return isStopAnnounced(register.frame);
  });
};
