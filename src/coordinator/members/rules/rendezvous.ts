/**
 * Decides whether a candidate (a master waiting to enter a view) keeps waiting, proposes the next
 * view or fails. The candidate that is deciding is called the observer.
 *
 * Each candidate is identified by a random id, its incarnation, and writes two files:
 * - Its roster record announces the candidate and its options.
 * - Its register publishes its current state. Every write has a sequence number.
 *
 * A roster record does not prove that its process is alive. Neither do advancing sequence numbers,
 * because a dead master's last writes may appear late. A candidate counts as live once its register
 * lists the observer's incarnation, which it can only have learned after the observer started
 * [P-21].
 *
 * Before a new run starts, all members of the previous view must have left, failed or been silent
 * for their own TTL, measured on the observer's clock [P-23].
 *
 * A joiner never creates a view while a member of the latest view may be alive. Instead, it waits
 * for root to admit it. When root discovers the joiner, root rewrites its own register. The joiner
 * proves that it is alive by echoing the sequence number of that write, or of a later one [P-177].
 */
import { differingOptions } from './configuration.ts';
import { MASTERS_INLINE_MAX } from '../../../base/records/limits.ts';
import { ROSTER, type Roster, type View } from '../../../base/records/record-kinds.ts';
import { describeMember, memberOf, type Member } from './view.ts';
import { locksAgree, type LockKind, type LockOption } from '../../../base/records/lock-kinds.ts';

export interface RendezvousCandidate {
  readonly roster: Roster;
  readonly live: boolean;
  /** The failure that the candidate reports in its register, or null. */
  readonly failure: { readonly code: string; readonly text: string } | null;
}

export interface PreviousMember {
  readonly member: Member;
  /**
   * 'unknown' until the member has been seen to write ('alive'), or has exited or timed out
   * ('gone').
   */
  readonly state: 'unknown' | 'alive' | 'gone';
}

export interface RendezvousSnapshot {
  /** The observer's own roster record. */
  readonly self: Roster;
  /** All candidates of this run, including the observer, which is always live. */
  readonly candidates: readonly RendezvousCandidate[];
  /** The latest view, which does not include the observer; null if there is none. */
  readonly previous: { readonly view: View; readonly members: readonly PreviousMember[] } | null;
  /**
   * True if the observer has not read all candidates, because another candidate does that for
   * everyone [P-190].
   */
  readonly isFollowing?: boolean;
}

/** True if masters of this run are still alive, so that a restarted master joins them [P-23]. */
export const hasLiveOwnRun = ({ self, previous }: RendezvousSnapshot): boolean =>
  previous?.view.run === self.run && previous.members.some(({ state }) => state === 'alive');

export type RendezvousDecision =
  | {
      readonly kind: 'wait';
      readonly why: string;
      /**
       * Set if the candidate is waiting for a member of the previous view to time out. Such a wait
       * ends within the member TTL [P-19].
       */
      readonly untilGone?: true;
      /** Set if the candidate is waiting for the live members of a view to admit it. */
      readonly awaitsAdmission?: true;
    }
  | { readonly kind: 'propose'; readonly members: readonly Member[] }
  | {
      readonly kind: 'refuse';
      /** An error code chosen here, or the one reported by a failed candidate. */
      readonly code: string;
      readonly text: string;
    };

/**
 * Whether this candidate polls only rank 0. In a large run with preassigned ranks, only rank 0
 * reads all candidates, which avoids a quadratic number of reads [P-190]. `wants` is 'found' for a
 * candidate that is starting a run, as opposed to joining one.
 */
export const followsRankZero = ({ rank, size, wants }: Roster): boolean =>
  wants === 'found' && rank !== null && rank !== 0 && size > MASTERS_INLINE_MAX;

const refuse = (code: string, text: string): RendezvousDecision => ({
  kind: 'refuse',
  code,
  text,
});

const describeCandidate = (roster: Roster): string =>
  `${roster.rank === null ? 'a master' : `rank ${roster.rank}`} (host ${roster.host}, pid ${roster.pid})`;

/**
 * The decision to wait for a previous member to time out. A killed master cannot report its exit,
 * so only the TTL reveals it.
 */
const waitForTimeout = ({ member }: PreviousMember, { run }: View): RendezvousDecision => ({
  kind: 'wait',
  why:
    `an earlier run (${run}) may still be using this directory; waiting for its ` +
    `${describeMember(member)} to respond or time out (--member-ttl)`,
  untilGone: true,
});

const describeEpochMismatch = (actual: string, wanted: string): string =>
  `--epoch ${wanted} does not match the job in this directory, whose epoch is ${actual}`;

const checkPreviousView = ({ previous, self }: RendezvousSnapshot): RendezvousDecision | null => {
  if (previous === null) return null;
  if (self.epoch !== '' && self.epoch !== previous.view.epoch)
    return refuse('E_EPOCH', describeEpochMismatch(previous.view.epoch, self.epoch));
  const alive = previous.members.find((entry) => entry.state === 'alive');
  if (alive === undefined) return null;
  const aliveText = `its ${describeMember(alive.member)} is still running`;
  const text =
    previous.view.run === self.run
      ? `another run with this id (${self.run}, size ${previous.view.members.length}) ` +
        `has already started, and ${aliveText}. Only \`flockstep master --join\` can add a ` +
        'master to that run'
      : `the directory is in use by another run (${previous.view.run}), and ` +
        `${aliveText}. Only \`flockstep master --join\` can add a master to that run`;
  return refuse('E_IN_USE', text);
};

type WithClusterKey = Pick<Roster, 'clusterKey'>;

const describeKeyMismatch = (roster: WithClusterKey, self: WithClusterKey): string => {
  if (roster.clusterKey === '')
    return 'was started without --cluster-key, but this master was started with it';
  if (self.clusterKey === '')
    return 'was started with --cluster-key, but this master was started without it';
  return 'has a different cluster key than this master; use identical key files';
};

const describeOptionsMismatch = (options: string): string =>
  `was started with different options than this master; they differ in ${options}`;

const describeLockMismatch = (theirs: LockOption = 'flock', own: LockOption = 'flock'): string =>
  `uses --lock ${theirs}, but this master uses --lock ${own}; give all masters the same --lock`;

const checkAgreement = (
  self: Roster,
  others: readonly RendezvousCandidate[],
): RendezvousDecision | null => {
  for (const { roster } of others) {
    if (roster.size !== self.size)
      return refuse(
        'E_RENDEZVOUS',
        `${describeCandidate(roster)} was started with --size ${roster.size}, ` +
          `but this master has --size ${self.size}`,
      );
    const options = differingOptions(roster, self);
    if (options !== null)
      return refuse(
        'E_RENDEZVOUS',
        `${describeCandidate(roster)} ${describeOptionsMismatch(options)}`,
      );
    if (roster.clusterKey !== self.clusterKey)
      return refuse(
        'E_RENDEZVOUS',
        `${describeCandidate(roster)} ${describeKeyMismatch(roster, self)}`,
      );
    if (!locksAgree(roster.lock, self.lock))
      return refuse(
        'E_RENDEZVOUS',
        `${describeCandidate(roster)} ${describeLockMismatch(roster.lock, self.lock)}`,
      );
    if (roster.epoch !== self.epoch)
      return refuse(
        'E_RENDEZVOUS',
        `${describeCandidate(roster)} was started with a different --epoch`,
      );
    if ((roster.rank === null) !== (self.rank === null))
      return refuse(
        'E_RENDEZVOUS',
        (self.rank === null
          ? `this master was started without a rank, unlike ${describeCandidate(roster)}`
          : `${describeCandidate(roster)} was started without a rank, unlike this master`) +
          '; give --rank to all masters or to none',
      );
  }
  return null;
};

export interface JoinSnapshot extends Pick<RendezvousSnapshot, 'self' | 'previous'> {
  /** The roster record of a member of the latest view, or null if none was read. */
  readonly member: Pick<Roster, 'timing' | 'clusterKey'> | null;
  /** True if a run id was given, so that only that run may be joined. */
  readonly requiresRun: boolean;
  /** The kind of lock that the latest view uses; null or left out while that is unknown. */
  readonly lock?: LockKind | null;
  /** What keeps the live members from admitting anyone, if that is known. */
  readonly holdUp?: HoldUp | null;
}

/** A reason why live members admit no candidate for now. */
export type HoldUp =
  { readonly kind: 'silent-member'; readonly member: Member } | { readonly kind: 'proof' | 'stop' };

const describeHoldUp = (holdUp: HoldUp): string => {
  if (holdUp.kind === 'silent-member')
    return `are waiting for the silent ${describeMember(holdUp.member)}`;
  return holdUp.kind === 'proof' ? 'are proving the lock' : 'are stopping';
};

/** Decides the next step of a master that wants to join. */
export const decideJoin = ({
  self,
  previous,
  member,
  requiresRun,
  lock = null,
  holdUp = null,
}: JoinSnapshot): RendezvousDecision => {
  const startAlone: RendezvousDecision = { kind: 'propose', members: [memberOf(self, 0)] };
  if (previous === null) return startAlone;
  const { view, members } = previous;
  if (self.epoch !== '' && self.epoch !== view.epoch)
    return refuse('E_EPOCH', describeEpochMismatch(view.epoch, self.epoch));
  const alive = members.find(({ state }) => state === 'alive');
  if (alive === undefined) {
    const unknown = members.find(({ state }) => state === 'unknown');
    return unknown === undefined ? startAlone : waitForTimeout(unknown, view);
  }
  const memberText = `${describeMember(alive.member)} of run ${view.run}`;
  if (requiresRun && view.run !== self.run)
    return refuse(
      'E_IN_USE',
      `cannot join run ${self.run}: the directory is in use by run ${view.run}, in which ` +
        `${describeMember(alive.member)} is still running`,
    );
  const { configuration } = view;
  const options = differingOptions({ configuration, timing: member?.timing ?? self.timing }, self);
  if (options !== null)
    return refuse('E_RENDEZVOUS', `${memberText} ${describeOptionsMismatch(options)}`);
  if (member !== null && member.clusterKey !== self.clusterKey)
    return refuse('E_RENDEZVOUS', `${memberText} ${describeKeyMismatch(member, self)}`);
  if (lock !== null && !locksAgree(self.lock, lock))
    return refuse('E_RENDEZVOUS', `${memberText} ${describeLockMismatch(lock, self.lock)}`);
  const because = holdUp === null ? '' : `, which ${describeHoldUp(holdUp)}`;
  return {
    kind: 'wait',
    why: `waiting to be admitted by the masters of run ${view.run}${because}`,
    awaitsAdmission: true,
  };
};

export interface JoinerStatus {
  readonly roster: Roster;
  /** True if the candidate has echoed root's sequence number and is still writing its register. */
  readonly live: boolean;
  readonly failed: boolean;
  /** The file system client that the candidate reports, or ''. */
  readonly client: string;
}

/**
 * The candidates that `view` may admit. Candidates whose options differ from the members' are
 * skipped silently, because they detect and report the mismatch themselves [P-177].
 */
export const compatibleJoiners = (
  view: View,
  member: Pick<Roster, 'timing' | 'clusterKey' | 'lock'>,
  candidates: readonly JoinerStatus[],
): JoinerStatus[] =>
  candidates.filter(({ roster, live, failed }) => {
    const optionsMatch =
      roster.configuration === view.configuration &&
      roster.timing === member.timing &&
      roster.clusterKey === member.clusterKey &&
      locksAgree(roster.lock, member.lock);
    const epochMatches = roster.epoch === '' || roster.epoch === view.epoch;
    const schemaMatches = roster.schema === ROSTER.schema;
    return schemaMatches && live && !failed && optionsMatch && epochMatches;
  });

const checkRanks = (
  self: Roster,
  live: readonly RendezvousCandidate[],
): RendezvousDecision | null => {
  const byRank = new Map<number, Roster>();
  for (const { roster } of live) {
    if (roster.rank === null) continue;
    const other = byRank.get(roster.rank);
    if (other !== undefined)
      return refuse(
        'E_IN_USE',
        `two live masters claim rank ${roster.rank} of run ${self.run}: pid ${other.pid} ` +
          `on ${other.host} and pid ${roster.pid} on ${roster.host}. Either they were ` +
          'given the same --rank, or another run has the same run id',
      );
    byRank.set(roster.rank, roster);
  }
  return null;
};

/** Decides the next step of a candidate that is starting a run rather than joining one. */
export const decideRendezvous = (snapshot: RendezvousSnapshot): RendezvousDecision => {
  const { self, candidates, previous, isFollowing = false } = snapshot;
  const live = candidates.filter((candidate) => candidate.live);
  const failed = live.find((candidate) => candidate.failure !== null);
  const refusal =
    checkPreviousView(snapshot) ?? checkAgreement(self, live) ?? checkRanks(self, live);
  if (refusal !== null) return refusal;
  if (failed?.failure)
    return refuse(
      failed.failure.code,
      `${describeCandidate(failed.roster)} gave up: ${failed.failure.text}`,
    );
  if (!isFollowing && live.length < self.size)
    return {
      kind: 'wait',
      why: `${live.length} of ${self.size} masters of run ${self.run} have started`,
    };
  const unknown = previous?.members.find((entry) => entry.state === 'unknown');
  if (unknown !== undefined && previous !== null) return waitForTimeout(unknown, previous.view);
  if (isFollowing) {
    const gatherer = self.rank === null ? 'another master' : 'rank 0';
    const why =
      `waiting for ${gatherer} to confirm that ` +
      `all ${self.size} masters of run ${self.run} have started`;
    return { kind: 'wait', why };
  }
  if (self.rank !== null && self.rank !== 0)
    return { kind: 'wait', why: 'waiting for rank 0 to start' };
  const rosters = live.map(({ roster }) => roster);
  // Without preassigned ranks, any master may propose the view, and members are ordered by
  // incarnation [P-25].
  const ordered =
    self.rank === null
      ? rosters.toSorted((a, b) => (a.incarnation < b.incarnation ? -1 : 1)).slice(0, self.size)
      : rosters.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
  if (!ordered.some((roster) => roster.incarnation === self.incarnation))
    return {
      kind: 'wait',
      why:
        `waiting for a place in run ${self.run}, because more masters were started than ` +
        `--size ${self.size} allows; use --join for the extra ones`,
    };
  return { kind: 'propose', members: ordered.map((roster, rank) => memberOf(roster, rank)) };
};
