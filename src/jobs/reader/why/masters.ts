/**
 * Collects the facts about masters that `why` needs: which are alive, and what is blocking the
 * others. They come from each master's register (its state and heartbeat file), the root master's
 * overview (a periodic summary) and this host's process table.
 */
import { readdirSync, statSync } from 'node:fs';
import { sharesPids } from '../../../host/process/incarnation.ts';
import {
  findLockedFile,
  processFacts,
  type ProcessFacts,
} from '../../../host/process/process-facts.ts';
import { printable } from '../../../base/strings/words.ts';
import { layout } from '../../../base/records/layout.ts';
import {
  ROSTER,
  type Frame,
  type Overview,
  type View,
} from '../../../base/records/record-kinds.ts';
import type { MasterFacts, WhyFacts } from '../rules/why.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { RealClock } from '../../../host/process/clock.ts';
import { PeerRegister, pollQuietly } from '../../../coordinator/members/peers.ts';
import { readRecordOnce } from '../../../base/async/record-reader.ts';
import { isAlive, watchForHeartbeats, listIncarnationFiles, isRecentlySeen } from '../liveness.ts';
import type { JobReader } from '../open.ts';
import type { JobState } from '../state.ts';
import { hasMasterExited } from '../../../coordinator/members/rules/register.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

/** How long to wait for a heartbeat from a master that is trying to join. */
const JOINER_HEARTBEAT_WAIT_MS = 1_500;
/** The maximum number of registers to read when looking for masters that are waiting to join. */
const ARRIVED_MAX = 256;

export interface MemberObservations {
  readonly registers: readonly PeerRegister[];
  /** Null unless root is alive. */
  readonly overview: Overview | null;
  /** The kernel's facts about the masters that run on this host, by rank. */
  readonly processes: ReadonlyMap<number, ProcessFacts>;
}

const isDeadOrStopped = (process: ProcessFacts | undefined): boolean =>
  process?.state === 'absent' || process?.state === 'stopped';

/**
 * Whether the member's process is on this host and is dead or stopped. The default check in
 * `JobReader` covers only dead processes.
 */
export const isGoneHere = (member: View['members'][number]): boolean =>
  sharesPids(member) && isDeadOrStopped(processFacts(member.pid));

/**
 * Collects the overview, the registers and the state of the masters' processes on this host. The
 * process table reveals a dead master sooner than the overview does.
 */
export const watchMembers = async (job: JobReader): Promise<MemberObservations> => {
  const { directory, clock } = job.ports;
  const { view } = job;
  const { overview } = await job.members();
  const registers = view.members.map(
    ({ incarnation }) => new PeerRegister(directory, clock, incarnation),
  );
  for (const register of registers) pollQuietly(register);
  const here = view.members.filter(sharesPids);
  const processes = new Map(here.map(({ rank, pid }) => [rank, processFacts(pid)]));
  return { registers, overview, processes };
};

/** Time since the file was last modified, by this host's clock. */
const fileAgeMs = (path: string): number => {
  const status = statSync(path, { throwIfNoEntry: false });
  return status === undefined ? 0 : Math.max(0, Date.now() - status.mtimeMs);
};

const lockFiles = (directory: RealDirectory, epoch: string): string[] => {
  const path = directory.hostPath(layout.locks(epoch));
  return (unlessFailing(() => readdirSync(path)) ?? []).map((name) => `${path}/${name}`);
};

/** Whether items keep failing on a master, according to its own register or root's summary. */
const isFailing = (frames: readonly (Frame | null)[], rank: number): boolean =>
  frames[rank]?.work?.failing === true || frames[0]?.work?.all?.failing.includes(rank) === true;

/** `lastFailure` returns a description of how a master's last command failed. */
export const masterFacts = (
  directory: RealDirectory,
  { view, masters }: JobState,
  watched: MemberObservations,
  lastFailure: (incarnation: string) => string | null,
): MasterFacts[] => {
  const { registers, overview, processes } = watched;
  const frames = registers.map(({ frame }) => frame);
  return masters.map(({ rank, host, pid, incarnation, alive, held, awaitedUntil }) => {
    const register = registers[rank];
    const frame = frames[rank] ?? null;
    const row = overview?.members[rank];
    const hasLeft = hasMasterExited(frame);
    const hasNewHeartbeat = register !== undefined && isAlive(register);
    const isSeenAlive =
      overview === null
        ? alive
        : isRecentlySeen(overview, rank) && !isDeadOrStopped(processes.get(rank));
    const isLive = !hasLeft && (hasNewHeartbeat || isSeenAlive);
    const path = directory.hostPath(layout.register(incarnation));
    const facts = isLive || hasLeft ? undefined : processes.get(rank);
    const { state, waitsIn } = facts ?? { state: 'unknown' as const, waitsIn: '' };
    const mayHoldLocks = facts !== undefined && state !== 'absent';
    const locked = mayHoldLocks ? findLockedFile(pid, lockFiles(directory, view.epoch)) : null;
    const failure = frame?.failure ?? null;
    const fails = isFailing(frames, rank);
    return {
      rank,
      host: printable(host),
      pid,
      isAlive: isLive,
      lifecycle: frame?.lifecycle ?? null,
      silentMs: isLive ? 0 : Math.max(row?.silentMs ?? 0, fileAgeMs(path)),
      awaitedMs:
        isLive || awaitedUntil === undefined ? undefined : Math.max(0, awaitedUntil - Date.now()),
      held,
      process: state,
      waitsIn,
      locks: locked,
      isFailing: fails,
      lastFailure: fails ? lastFailure(incarnation) : null,
      failure: failure === null ? null : { code: failure.code, text: printable(failure.text) },
    };
  });
};

/** Live masters that are waiting to join a view. Registers older than `ageMsMax` are not read. */
export const arrivedMasters = async (
  directory: RealDirectory,
  view: View | null,
  ageMsMax = Infinity,
): Promise<WhyFacts['arrived']> => {
  const clock = new RealClock();
  const members = new Set((view?.members ?? []).map(({ incarnation }) => incarnation));
  const registers = listIncarnationFiles(directory, layout.registers)
    .filter((incarnation) => !members.has(incarnation))
    .filter((each) => fileAgeMs(directory.hostPath(layout.register(each))) <= ageMsMax)
    .slice(0, ARRIVED_MAX)
    .map((incarnation) => new PeerRegister(directory, clock, incarnation));
  for (const register of registers) pollQuietly(register);
  const joining = registers.filter(({ frame }) => (frame?.lifecycle ?? 'joining') === 'joining');
  await watchForHeartbeats(joining, clock, JOINER_HEARTBEAT_WAIT_MS);
  return joining.flatMap((register) => {
    const { frame, incarnation } = register;
    if (!isAlive(register) || frame?.lifecycle !== 'joining') return [];
    const roster = readRecordOnce(directory, layout.rosterRecord(frame.run, incarnation), ROSTER);
    return roster.ok ? [{ host: printable(roster.value.host), size: roster.value.size }] : [];
  });
};
