/** Counts the members that share a client with this master, and those that do not. */
import type { Member } from './rules/phases.ts';
import type { Reach } from '../../base/ports/reach.ts';

/**
 * Members with injected identities (in tests) count as sharing one client, because they share a
 * kernel.
 */
export const reachOf = (members: readonly Member[], rank: number): Reach => {
  const own = members.find((member) => member.rank === rank);
  const isHere = (member: Member): boolean =>
    member.client === own?.client || (member.synthetic && own?.synthetic === true);
  const here = members.filter(isHere).length;
  return { here, elsewhere: members.length - here };
};
