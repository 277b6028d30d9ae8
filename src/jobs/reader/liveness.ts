/**
 * Determines which of a job's masters are alive, for display. If the root master is alive, this
 * comes from its overview, a summary file that it writes periodically. Otherwise each master's
 * register (the state file that carries its heartbeat) is watched for changes.
 *
 * The answer can be wrong in either direction. A master that is not reported as `alive` may only be
 * slow, so code that must be sure uses `MemberWatch`. Conversely, if heartbeats are seconds apart,
 * a recent overview is trusted without waiting for the next one, so a killed master appears alive
 * for one more interval.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { BEAT_MS_MAX } from '../../base/records/timing.ts';
import type { Frame, Overview, View } from '../../base/records/record-kinds.ts';
import {
  overviewPauseMs,
  readOverview,
  readOverviewAgain,
  type SeenOverview,
} from '../../runner/master/overview.ts';
import { pollQuietly, type PeerRegister } from '../../coordinator/members/peers.ts';
import { isIncarnation } from '../../base/records/ids.ts';
import {
  BUSY_MS,
  RegisterWatch,
  watchUntil,
  type LivenessPorts,
} from '../../runner/steering/register-watch.ts';
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';

/**
 * With a heartbeat interval up to this long, waiting for the next heartbeat is quick, so the reader
 * does that instead of trusting the overview's age.
 */
const FREQUENT_BEAT_MS = 500;
/** How long an overview may be overdue and still count as recent. */
const OVERDUE_MS = 2_000;
/**
 * How long to watch only the root master. If it is alive, its overview makes reading the other
 * registers unnecessary.
 */
const ROOT_ALONE_MS = 1_000;
/**
 * A member is shown as dead if the root master has not seen it for this many heartbeats, and for at
 * least `BUSY_MS`.
 */
const SILENT_BEATS = 3;

/** Lists the IDs (incarnations) of the masters that have a file `<ID>.json` in `path`. */
export const listIncarnationFiles = (directory: SharedDirectory, path: string): string[] =>
  (directory.listFresh(path) ?? [])
    .filter((name) => name.endsWith('.json'))
    .map((name) => name.slice(0, -5))
    .filter(isIncarnation);

export const isAlive = (register: PeerRegister): boolean =>
  register.hasMoved && !hasMasterExited(register.frame);

/**
 * Polls until every register has changed or shows that its master has exited, for at most
 * `limitMs`.
 */
export const watchForHeartbeats = async (
  registers: readonly PeerRegister[],
  clock: Clock,
  limitMs: number,
): Promise<void> => {
  const poll = (): void => registers.forEach(pollQuietly);
  const isDecided = ({ frame, hasMoved }: PeerRegister): boolean =>
    hasMasterExited(frame) || hasMoved;
  poll();
  await watchUntil(clock, poll, () => registers.every(isDecided), limitMs);
};

export interface MemberLiveness {
  readonly alive: boolean;
  /** The lifecycle state in the member's register; null if it has no register. */
  readonly lifecycle: Frame['lifecycle'] | null;
  /** The time since its last heartbeat; null if unknown. */
  readonly silentMs: number | null;
  /** Its process is on this host, and a signal has stopped it. */
  readonly isStopped?: boolean;
}

export const NO_REGISTER: MemberLiveness = { alive: false, lifecycle: null, silentMs: null };

export interface ViewLiveness {
  /** The index is the rank. */
  readonly members: readonly MemberLiveness[];
  /** Null unless the root master is alive and has written an overview. */
  readonly overview: Overview | null;
  /** Age of the overview; 0 if unknown. */
  readonly ageMs: number;
  /** The latest contents of the root master's register; null if there is an overview. */
  readonly root: Frame | null;
  /** How long it took to determine the members' liveness. */
  readonly watchedMs: number;
}

type Member = View['members'][number];

/**
 * Whether the root master has recently seen a heartbeat from this member. The threshold is
 * generous, because `beatMs` is only the root master's heartbeat interval and other members may use
 * longer ones.
 */
export const isRecentlySeen = ({ members, beatMs }: Overview, rank: number): boolean =>
  (members[rank]?.silentMs ?? Infinity) <= Math.max(BUSY_MS, SILENT_BEATS * beatMs);

/** The liveness of each member according to root's overview. */
export const livenessFromOverview = ({ overview, ageMs }: SeenOverview): MemberLiveness[] =>
  overview.members.map(({ lifecycle, silentMs }, rank) => ({
    alive: lifecycle !== '' && !hasMasterExited({ lifecycle }) && isRecentlySeen(overview, rank),
    lifecycle: lifecycle === '' ? null : (lifecycle as Frame['lifecycle']),
    silentMs: silentMs + Math.max(0, ageMs ?? 0),
  }));

/**
 * Whether the overview's age alone is accepted as evidence that the root master is alive. This
 * requires that the next overview is not overdue, and that heartbeats are too far apart to wait for
 * one.
 */
export const isRecent = ({ overview, ageMs }: SeenOverview): boolean =>
  overview.beatMs > FREQUENT_BEAT_MS &&
  ageMs !== null &&
  // A modification time in the future means that the clocks disagree.
  ageMs > -FREQUENT_BEAT_MS &&
  ageMs <= overviewPauseMs(overview.beatMs) + OVERDUE_MS;

const livenessOf = (watch: RegisterWatch | undefined): MemberLiveness => {
  if (watch === undefined) return NO_REGISTER;
  const { liveness, register, silentMs, isStopped } = watch;
  const lifecycle = register.frame?.lifecycle ?? null;
  if (liveness === 'alive') return { alive: true, lifecycle, silentMs: 0 };
  return {
    alive: false,
    lifecycle,
    silentMs,
    ...(isStopped && liveness !== 'ended' && { isStopped }),
  };
};

/**
 * Uses the root master's overview if that master is alive, and otherwise watches each member's
 * register. Pass `isOverviewListed` if a listing has already shown that the overview exists, which
 * saves looking for it again.
 */
export const checkLiveness = async (
  ports: LivenessPorts,
  view: Pick<View, 'epoch' | 'view' | 'members'>,
  { isOverviewListed = false } = {},
): Promise<ViewLiveness> => {
  const { directory, clock } = ports;
  const fromMs = clock.now();
  const overviewRead = (isOverviewListed ? readOverviewAgain : readOverview)(directory, view);
  const fromOverview = (seen: SeenOverview): ViewLiveness => ({
    members: livenessFromOverview(seen),
    overview: seen.overview,
    root: null,
    ageMs: Math.max(0, seen.ageMs ?? 0),
    watchedMs: clock.now() - fromMs,
  });
  const [root] = view.members;
  const isRootGoneOrStopped =
    root !== undefined && (ports.isMissing?.(root) === true || ports.isStopped?.(root) === true);
  if (overviewRead !== null && isRecent(overviewRead) && !isRootGoneOrStopped)
    return fromOverview(overviewRead);
  const names = new Set(directory.listFresh(layout.registers) ?? []);
  const watched = new Map<string, RegisterWatch>();
  const watch = async (
    members: readonly Member[],
    beatMs: number,
    isEnough: (waitedMs: number) => boolean = () => false,
  ): Promise<void> => {
    for (const member of members) {
      const { incarnation } = member;
      if (names.has(`${incarnation}.json`) && !watched.has(incarnation))
        watched.set(incarnation, new RegisterWatch(ports, member, { beatMs }));
    }
    const undecided = (): RegisterWatch[] =>
      [...watched.values()].filter(({ liveness }) => liveness === 'unknown');
    const poll = (): void => undecided().forEach((each) => each.poll());
    await watchUntil(clock, poll, (waitedMs) => undecided().length === 0 || isEnough(waitedMs));
  };
  const rootId = root?.incarnation ?? '';
  if (overviewRead !== null) {
    const isRootAlive = (): boolean => watched.get(rootId)?.liveness === 'alive';
    await watch(view.members.slice(0, 1), overviewRead.overview.beatMs, (ms) => ms > ROOT_ALONE_MS);
    if (!isRootAlive()) await watch(view.members, BEAT_MS_MAX, isRootAlive);
    const again = isRootAlive() ? readOverviewAgain(directory, view) : null;
    if (again !== null) return fromOverview(again);
  }
  await watch(view.members, BEAT_MS_MAX);
  return {
    members: view.members.map(({ incarnation }) => livenessOf(watched.get(incarnation))),
    overview: null,
    ageMs: 0,
    root: watched.get(rootId)?.register.frame ?? null,
    watchedMs: clock.now() - fromMs,
  };
};
