/**
 * Builds a group's wait-for graph from its members' published states, and detects cycles in it.
 *
 * Not guaranteed: that a cycle is a deadlock. The states are not a consistent snapshot, and a
 * program that seems idle may be waiting for a timer, a child process or a deadline.
 */
import type { MemberState } from '../../../base/records/generated/member-state.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import { isRound } from '../../../base/records/member-state.ts';
import { printable } from '../../../base/strings/words.ts';
import { hasMasterExited } from '../../../coordinator/members/rules/register.ts';

export type GroupStatus = NonNullable<Status['group']>;
export type GroupMemberStatus = GroupStatus['members'][number];
export type GroupWaitStatus = GroupMemberStatus['waits'][number];

/** A member of the latest view, as a reader has found it. */
export interface ObservedMember {
  readonly incarnation: string;
  readonly host: string;
  readonly pid: number;
  readonly isAlive: boolean;
  /** The lifecycle state in its master's register; null if unknown. */
  readonly lifecycle: string | null;
  /** The time since its last heartbeat; null if unknown. */
  readonly silentMs: number | null;
  /** What its program last published about its waits and locks; null if nothing can be read. */
  readonly state: MemberState | null;
}

const seconds = (ms: number): number => Math.round(ms) / 1000;

const stateOf = (member: ObservedMember): GroupMemberStatus['state'] => {
  if (hasMasterExited(member)) return 'ended';
  return member.isAlive ? (member.state?.program ?? 'unknown') : 'silent';
};

/**
 * Returns the member IDs by rank. Prefers the ranks that the programs have published to those of
 * the latest view, because a program may keep using its old numbering after members leave.
 */
const ranksOf = (observed: readonly ObservedMember[]): readonly string[] => {
  const current = observed.map(({ incarnation }) => incarnation);
  const known = observed.flatMap(({ state }) => (state?.ranks === undefined ? [] : [state.ranks]));
  const longest = known.toSorted((a, b) => b.length - a.length);
  return longest.find((ids) => current.every((id) => ids.includes(id))) ?? current;
};

/**
 * Returns the members that a collective or `recover` is waiting for: those that have not called it
 * yet, and those without a heartbeat. The latter count even if they have called it, because one may
 * be the root master, which must complete the operation.
 */
const missingFrom = (
  observed: readonly ObservedMember[],
  type: GroupWaitStatus['type'],
): string[] =>
  observed
    .filter(({ isAlive, state }) => !isAlive || !state?.waits.some((wait) => wait.type === type))
    .map(({ incarnation }) => incarnation);

/**
 * The holder of each lock. The states were published at different times, so several members may
 * report the same lock. The one with the highest token acquired it last.
 */
const holdersOf = (observed: readonly ObservedMember[]): Map<string, string> => {
  const holdings = observed
    .filter((member) => !hasMasterExited(member))
    .flatMap(({ incarnation, state }) =>
      (state?.locks ?? []).map((lock) => ({ ...lock, incarnation })),
    )
    .toSorted((a, b) => a.token - b.token);
  return new Map(holdings.map(({ name, incarnation }) => [name, incarnation]));
};

const membersOf = (observed: readonly ObservedMember[], nowMs: number): GroupMemberStatus[] => {
  const ranks = new Map(ranksOf(observed).map((id, rank) => [id, rank]));
  const missing = {
    collective: missingFrom(observed, 'collective'),
    recover: missingFrom(observed, 'recover'),
  };
  const holders = holdersOf(observed);
  const holderOf = (lock: string): string[] => {
    const holder = holders.get(lock);
    return holder === undefined ? [] : [holder];
  };
  return observed.map((member) => {
    const { incarnation, host, pid, isAlive, silentMs, state } = member;
    const ageMs = Math.max(0, nowMs - (state?.at ?? nowMs));
    const waits = (state?.waits ?? []).map(({ members, waitedMs, ...wait }): GroupWaitStatus => {
      const named = wait.lock === undefined ? members : holderOf(wait.lock);
      const ids =
        wait.type === 'collective' || wait.type === 'recover'
          ? missing[wait.type].filter((id) => id !== incarnation)
          : named;
      const awaited = ids.flatMap((id) => ranks.get(id) ?? []).toSorted((a, b) => a - b);
      return { ...wait, ranks: awaited, seconds: seconds(waitedMs + ageMs) };
    });
    const unreceived = (state?.unreceived ?? []).map(({ sender, ...message }) => ({
      rank: ranks.get(sender) ?? null,
      ...message,
    }));
    const locks = (state?.locks ?? [])
      .filter(({ name }) => holders.get(name) === incarnation)
      .map(({ heldMs, ...lock }) => ({ ...lock, seconds: seconds(heldMs + ageMs) }));
    return {
      rank: ranks.get(incarnation) ?? 0,
      host,
      pid,
      incarnation,
      state: stateOf(member),
      ...(!isAlive && silentMs !== null && { silentSeconds: seconds(silentMs) }),
      waits,
      ...(locks.length > 0 && { locks }),
      unreceived,
    };
  });
};

const isWaitingToClaim = ({ waits }: GroupMemberStatus): boolean =>
  waits.some(({ type }) => type === 'claim');

/**
 * The members that could end this wait. A wait to claim an item also ends once every member is
 * waiting to claim one.
 */
const partnersOf = (
  member: GroupMemberStatus,
  wait: GroupWaitStatus,
  members: readonly GroupMemberStatus[],
): number[] => {
  if (wait.ranks.length > 0 || isRound(wait) || wait.type === 'lock') return wait.ranks;
  return members
    .filter((other) => other !== member && !(wait.type === 'claim' && isWaitingToClaim(other)))
    .map(({ rank }) => rank);
};

/** The members that are doing nothing but waiting, and that no other member can unblock. */
const stuckAmong = (members: readonly GroupMemberStatus[]): Map<number, GroupMemberStatus> => {
  const stuck = new Map(
    members.filter(({ state }) => state === 'waits').map((it) => [it.rank, it]),
  );
  const mayEnd = (member: GroupMemberStatus, wait: GroupWaitStatus): boolean => {
    const partners = partnersOf(member, wait, members);
    const isFree = (rank: number): boolean => !stuck.has(rank);
    // A collective, `recover` or lock needs every awaited member to act. For other waits, any one
    // partner is enough.
    if (isRound(wait) || wait.type === 'lock') return partners.every(isFree);
    return partners.some(isFree) || (wait.type === 'claim' && partners.length === 0);
  };
  // Start with all waiting members, and remove those whose wait may end until none is left to
  // remove.
  for (let previousSize = 0; previousSize !== stuck.size;) {
    previousSize = stuck.size;
    for (const member of stuck.values())
      if (member.waits.some((wait) => mayEnd(member, wait))) stuck.delete(member.rank);
  }
  return stuck;
};

/** The ranks in one cycle, each waiting for the next. Empty if no member is stuck. */
const findCycle = (members: readonly GroupMemberStatus[]): number[] => {
  const stuck = stuckAmong(members);
  const path: number[] = [];
  let [member] = stuck.values();
  while (member !== undefined && !path.includes(member.rank)) {
    const waiter = member;
    path.push(waiter.rank);
    const partners = waiter.waits.flatMap((wait) => partnersOf(waiter, wait, members));
    member = stuck.get(partners.find((rank) => stuck.has(rank)) ?? waiter.rank);
  }
  return member === undefined ? [] : path.slice(path.indexOf(member.rank));
};

/** `nowMs` is the reader's wall clock. */
export const groupOf = (observed: readonly ObservedMember[], nowMs: number): GroupStatus => {
  const members = membersOf(observed, nowMs);
  const deadlock = findCycle(members);
  return { members, ...(deadlock.length > 0 && { deadlock }) };
};

/**
 * Reconstructs an interrupted group from its members' last states. Views change as members die, so
 * each state is interpreted with the ranks that its own program was using.
 */
export const interruptedGroupOf = (
  states: ReadonlyMap<string, MemberState | null>,
): GroupStatus => {
  const members = [...states].flatMap(([incarnation, state]): GroupMemberStatus[] => {
    if (state === null) return [];
    const { rank, host, pid, ranks = [] } = state;
    const waits = state.waits.map(({ members: ids, waitedMs, ...wait }): GroupWaitStatus => {
      const awaited = ranks.flatMap((id, index) => (ids.includes(id) ? [index] : []));
      return { ...wait, ranks: awaited, seconds: seconds(waitedMs) };
    });
    return [
      { rank, host: printable(host), pid, incarnation, state: 'ended', waits, unreceived: [] },
    ];
  });
  return { members: members.toSorted((a, b) => a.rank - b.rank), interrupted: true };
};
