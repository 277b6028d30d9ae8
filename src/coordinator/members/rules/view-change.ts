/**
 * Rules for changing a view during a job: which members are dropped or admitted, which master
 * proposes the change, and what makes a proposed view valid [P-170 to P-173]. A member is in one of
 * five states:
 *
 *   here      active; it stays
 *   settling  asked to leave, with work in progress; it stays until that work ends
 *   leaving   asked to leave, with no work in progress; it is dropped
 *   gone      reported that it has exited; it is dropped
 *   lost      silent for the member TTL on the observer's clock; it is dropped
 *
 * Guarantee: two masters with the same observations propose the same members in the same order.
 * Each view is a file that can be created only once, so the first proposer wins and a dead proposer
 * blocks nobody.
 *
 * Observations may differ. If two masters try to drop each other, one wins, and the other finds
 * itself excluded and rejoins.
 */
import type { Roster, View } from '../../../base/records/record-kinds.ts';
import { memberOf, validateView, type Member } from './view.ts';

export type MemberState = 'here' | 'settling' | 'leaving' | 'gone' | 'lost';

export interface MemberStatus {
  readonly member: Member;
  readonly state: MemberState;
}

export interface ViewStatus {
  /** In rank order, including the observer. */
  readonly members: readonly MemberStatus[];
  /** Live masters that want to join and whose options match the job's. */
  readonly joiners: readonly Roster[];
  /** True if a member's proof is no longer valid, although the lock has not failed [P-180]. */
  readonly needsProof: boolean;
}

export type MembershipChange = Pick<View, 'members' | 'cause'>;

const isGoneOrLost = (state: MemberState): boolean => state === 'gone' || state === 'lost';

/** True if no member stays active. The job then stops instead of changing its view [P-179]. */
export const allLeave = (members: readonly MemberStatus[]): boolean =>
  members.every(({ state }) => state !== 'here');

/** The members and cause of the next view, or null if no change is needed. */
export const neededChange = (status: ViewStatus): MembershipChange | null => {
  const { members, joiners } = status;
  const areAllLeaving = allLeave(members);
  const isStaying = ({ state }: MemberStatus): boolean =>
    !isGoneOrLost(state) && (areAllLeaving || state !== 'leaving');
  const staying = members.filter(isStaying);
  const droppedIdsIn = (states: readonly MemberState[]): string[] =>
    members
      .filter((each) => !isStaying(each) && states.includes(each.state))
      .map(({ member }) => member.incarnation);
  const left = droppedIdsIn(['leaving', 'gone']);
  const evicted = droppedIdsIn(['lost']);
  const known = new Set(members.map(({ member }) => member.incarnation));
  const joined = areAllLeaving
    ? []
    : joiners
        .filter(({ incarnation }) => !known.has(incarnation))
        .toSorted((a, b) => (a.incarnation < b.incarnation ? -1 : 1));
  const isSame = left.length + evicted.length + joined.length === 0;
  if (staying.length === 0 || (isSame && !status.needsProof)) return null;
  return {
    members: [
      ...staying.map(({ member }, rank) => ({ ...member, rank })),
      ...joined.map((roster, index) => memberOf(roster, staying.length + index)),
    ],
    cause: { kind: 'changed', joined: joined.map((r) => r.incarnation), left, evicted },
  };
};

/**
 * This master's position in the order of proposers: staying members by rank, then leaving members.
 * Each master delays its proposal in proportion to its position, so it steps in if those before it
 * fail to propose [P-173].
 */
export const proposerPosition = (members: readonly MemberStatus[], incarnation: string): number => {
  const live = members.filter(({ state }) => !isGoneOrLost(state));
  const order = [
    ...live.filter(({ state }) => state === 'here'),
    ...live.filter(({ state }) => state !== 'here'),
  ];
  const turn = order.findIndex(({ member }) => member.incarnation === incarnation);
  return turn < 0 ? order.length : turn;
};

/** Why `view` is not a valid successor of `previous`, or null. */
export const validateViewTransition = (previous: View, view: View): string | null => {
  const problem = validateView(view, previous.view + 1);
  if (problem !== null) return problem;
  if (view.previous !== previous.digest)
    return (
      `this file or views/${previous.view}.json is corrupt (the checksum of that ` +
      'file differs from the one recorded here)'
    );
  if (view.epoch !== previous.epoch)
    return 'this file is corrupt (it belongs to a different job than the previous view)';
  const { kind, joined, left, evicted } = view.cause;
  const before = previous.members.map(({ incarnation }) => incarnation);
  const after = view.members.map(({ incarnation }) => incarnation);
  if (kind === 'founded')
    return after.some((one) => before.includes(one))
      ? 'this file is corrupt (it starts a new run, but lists masters from the previous run)'
      : null;
  if (view.run !== previous.run)
    return 'this file is corrupt (its run ID differs from that of the previous view)';
  if (view.configuration !== previous.configuration)
    return 'this file is corrupt (its job options differ from those of the previous view)';
  const dropped = new Set([...left, ...evicted]);
  const expected = [...before.filter((one) => !dropped.has(one)), ...joined];
  if (joined.some((one) => before.includes(one)))
    return 'this file is corrupt (it adds a master that was already in the run)';
  if ([...dropped].some((one) => !before.includes(one)))
    return 'this file is corrupt (it removes a master that was not in the run)';
  return after.length === expected.length && after.every((one, rank) => one === expected[rank])
    ? null
    : 'this file is corrupt (its list of masters does not match its record of who joined and left)';
};

/**
 * Failures that end only one master; every other failure ends the job [P-182]. An I/O error or full
 * disk on one master need not affect the others, and they will notice if it does.
 */
const SINGLE_MASTER_CODES: ReadonlySet<string> = new Set([
  'E_STORE',
  'E_WORKERS',
  'E_SETUP',
  'E_FUZZER',
  'E_NO_SPACE',
  'E_EVICTED',
  'E_MEMBER_LOST',
  'E_INTERRUPTED',
  'E_SHUTDOWN',
]);

/** The message of E_EVICTED. */
export const EVICTED_TEXT =
  'this master was dropped from the run because the others saw no heartbeat from it ' +
  '(stored results are safe)';

export const endsJob = (code: string): boolean => !SINGLE_MASTER_CODES.has(code);
