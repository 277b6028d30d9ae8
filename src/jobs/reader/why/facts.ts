/**
 * Gathers the facts for `why`: the job's state, the masters' processes, event logs ("notes") and
 * command logs, free space and read latency. Takes no lock, so the facts are not a consistent
 * snapshot.
 *
 * Guarantee: `onStep` is called before each step starts, so the caller can report which step hangs.
 */
import { hostname } from 'node:os';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { spaceOf } from '../../../host/fs/mount/facts.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { itemWord, printable } from '../../../base/strings/words.ts';
import type { Note } from '../../../base/records/generated/note.ts';
import { diedWhileListing } from '../../../runner/ledger/rules/shard-owners.ts';
import { delayLeftMs } from '../../../runner/ledger/rules/retry-waits.ts';
import { layout } from '../../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../../base/records/limits.ts';
import type { View } from '../../../base/records/record-kinds.ts';
import {
  isSilentMaster,
  type DelayedItem,
  type RunningItem,
  type JobDiagnosis,
  type NoteFacts,
  type FreeSpace,
  type WhyFacts,
  type FailedProof,
} from '../rules/why.ts';
import type { LeaseSurvey } from '../../../runner/ledger/leases.ts';
import { findJobWithPorts, portsOf, type JobReader, type OnStep } from '../open.ts';
import type { JobDirs } from '../locate.ts';
import { readRecentCommands, readMasterNotes, type RecentCommands, readOutages } from './logs.ts';
import { isOutOfSpace } from '../space-probe.ts';
import { arrivedMasters, isGoneHere, masterFacts, watchMembers } from './masters.ts';
import { readRecentDelays } from '../../../coordinator/proof/delays.ts';
import { evidenceName } from '../../../coordinator/proof/rules/evidence.ts';
import { hasFailedCommand } from '../failed-logs.ts';
import { readState, type JobState } from '../state.ts';
import { latestViewNumber } from '../../../coordinator/members/rules/view.ts';
import { groupIn } from '../status-record.ts';

const LATENCY_SAMPLES = 9;
/** The logs of at most this many masters are read, starting with those that hold the most items. */
const LOGS_MAX = 64;
const NOTES_KEPT = 200;
/**
 * How many recent lock proofs to read for the delays that they measured. One is not enough: with
 * more than 64 clients, the clients take turns, so a client's last measurement may be several
 * proofs old.
 */
const PROOFS_READ = 16;

export interface GatheredFacts {
  /** Coordination directory. */
  readonly dir: string;
  readonly run: string | null;
  readonly epoch: string | null;
  readonly facts: WhyFacts;
}

const medianOf = (values: readonly number[]): number | null =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? null;

const measureReadMs = (directory: RealDirectory): number => {
  const times = Array.from({ length: LATENCY_SAMPLES }, () => {
    const startedMs = performance.now();
    directory.readFresh(layout.marker, RECORD_BYTES_MAX);
    return performance.now() - startedMs;
  });
  return medianOf(times) ?? 0;
};

const measureFreeSpace = ({ dir, output }: JobDirs): FreeSpace[] =>
  [dir, output].flatMap((path) => {
    if (path === null) return [];
    const { bytesFree, inodesFree } = spaceOf(path);
    return [{ path, freeBytes: bytesFree, freeFiles: inodesFree }];
  });

/** The recent contents of each master's event log and command log, by master ID (incarnation). */
interface Logs {
  readonly notes: ReadonlyMap<string, readonly Note[]>;
  readonly commands: ReadonlyMap<string, RecentCommands>;
}

const readLogs = (root: string, { view, masters }: JobState): Logs => {
  const job = { root, epoch: view.epoch };
  const busiest = masters
    .toSorted((a, b) => b.held - a.held)
    .slice(0, LOGS_MAX)
    .map(({ incarnation }) => incarnation);
  return {
    notes: new Map(busiest.map((each) => [each, readMasterNotes(job, each)])),
    commands: new Map(busiest.map((each) => [each, readRecentCommands(job, each)])),
  };
};

const recentNotes = ({ members }: View, { notes }: Logs): NoteFacts[] =>
  members
    .flatMap(({ rank, host, incarnation }) =>
      (notes.get(incarnation) ?? []).map(({ at, kind, text, code = '' }) => ({
        rank,
        host: printable(host),
        kind,
        text: printable(text),
        code,
        agoMs: Math.max(0, Date.now() - at),
      })),
    )
    .toSorted((a, b) => a.agoMs - b.agoMs)
    .slice(0, NOTES_KEPT);

/** Running commands whose master still holds the lease, longest first. */
const runningItems = ({ members }: View, logs: Logs, survey: LeaseSurvey | null): RunningItem[] => {
  const held = new Map((survey?.held ?? []).map(({ item, state }) => [item, state]));
  return members
    .flatMap(({ rank, host, incarnation }) =>
      (logs.commands.get(incarnation)?.running ?? []).flatMap((command) => {
        const state = held.get(command.item);
        if (state?.owner !== incarnation || state.grants !== command.token) return [];
        const sinceMs = command.startedAt === null ? 0 : Date.now() - command.startedAt;
        const name = printable(state.name ?? command.item.slice(0, 12));
        const word = itemWord(state.name, command.item);
        const runsMs = Math.max(sinceMs, command.atLeastMs);
        return [{ name, word, rank, host: printable(host), runsMs }];
      }),
    )
    .toSorted((a, b) => b.runsMs - a.runsMs);
};

/** Returns one item that is waiting out its retry delay, if there is any. */
const delayedItem = (survey: LeaseSurvey | null): DelayedItem | undefined => {
  for (const { pending, items } of survey?.states ?? [])
    for (const item of pending.delayed) {
      const { name = null, reason = '', delay } = items.get(item) ?? {};
      if (delay === undefined) continue;
      return {
        name: printable(name ?? item.slice(0, 12)),
        word: itemWord(name, item),
        reason: printable(reason),
        delayMs: delay.ms,
        leftMs: delay.host === hostname() ? delayLeftMs(delay, hostname(), Date.now()) : null,
      };
    }
  return undefined;
};

const failedProofOf = (
  { directory, view }: JobReader,
  { proof }: JobState,
): FailedProof | undefined => {
  if (proof === null || proof.clean || proof.view !== view.view) return undefined;
  const hosts = [...new Set(view.members.map(({ host }) => printable(host)))];
  const { generation, lock = 'flock' } = proof;
  const name = evidenceName({ view: view.view, generation: BigInt(generation) });
  const evidence = directory.hostPath(layout.evidence(view.epoch, name));
  return { generation, hosts, lock, evidence };
};

const jobFacts = async (job: JobReader, onStep: OnStep): Promise<JobDiagnosis> => {
  const { directory, view } = job;
  const watched = await watchMembers(job);
  const ledger = job.hasLedger() ? await job.ledger() : null;
  const state = await readState(job, { isDiagnosis: true });
  const { proof, abort, iteration, absent } = state;
  onStep(`reading the logs in ${directory.hostPath(layout.logs(view.epoch))}`);
  const logs = readLogs(directory.root, state);
  const startNotes = [...logs.notes.values()].flat().filter(({ kind }) => kind === 'begins');
  const rootFrame = watched.registers[0]?.frame ?? null;
  const work = rootFrame?.work;
  const durations = [...logs.commands.values()].flatMap((commands) => commands.durations);
  const lastFailure = (each: string): string | null => logs.commands.get(each)?.lastFailure ?? null;
  const masters = masterFacts(directory, state, watched, lastFailure);
  // Use the liveness from `masters`, which detects a silent master sooner than `state` does.
  const group = groupIn({
    ...state,
    masters: state.masters.map((master, rank) => {
      const { isAlive = false, silentMs = null } = masters[rank] ?? {};
      return { ...master, alive: isAlive, silentMs };
    }),
  });
  return {
    masters,
    ...(group && { group }),
    storedRound: iteration?.isLast === false ? iteration.state.round : undefined,
    rounds: iteration?.isLast === true ? iteration.state.round : undefined,
    exception: iteration?.failure && printable(iteration.failure),
    absent: absent.map((it) => ({ ...it, host: printable(it.host), said: printable(it.said) })),
    items: ledger === null ? null : state.items,
    lacksLogs: state.items.failed > 0 && !hasFailedCommand(ledger?.states ?? []),
    isImporting: !(work?.all?.imported ?? work?.imported ?? false),
    isWatching: startNotes.some(({ isWatching }) => isWatching === true),
    isPaused: state.isPaused === true,
    isCutShort: state.isIncomplete || diedWhileListing(rootFrame),
    memberTtlMs: startNotes.at(-1)?.memberTtlMs ?? null,
    recent: state.recent,
    running: runningItems(view, logs, ledger),
    delayed: delayedItem(ledger),
    usualMs: medianOf(durations),
    notes: recentNotes(view, logs),
    outages: readOutages(directory, view.epoch).map((outage) => ({
      ...outage,
      agoMs: Math.max(0, Date.now() - outage.beganAt),
    })),
    proof: proof && { ...proof, isFirst: proof.generation === '0' },
    delays: readRecentDelays(directory, view, PROOFS_READ),
    failedProof: failedProofOf(job, state),
    abort: abort && { rank: abort.rank, code: abort.code, text: printable(abort.text) },
  };
};

/**
 * Gathers the facts about the job in `dirs`. If there is a job, `onJob` receives its reader, so
 * that the caller can reuse it: the reader's ledger is already loaded when the returned promise
 * resolves.
 */
export const gatherFacts = async (
  dirs: JobDirs,
  onStep: OnStep,
  onJob?: (job: JobReader) => void,
): Promise<GatheredFacts> => {
  onStep(`reading ${dirs.dir}`);
  const directory = openCoordinationForReading(dirs.dir);
  const readMs = measureReadMs(directory);
  const spaces = measureFreeSpace(dirs);
  const hasViews = latestViewNumber(directory.listFresh(layout.views) ?? []) > 0;
  const reader = await findJobWithPorts({ ...portsOf(directory), isMissing: isGoneHere }, onStep);
  if (reader !== null) onJob?.(reader);
  const view = reader?.view ?? null;
  const [arrived, job] = await Promise.all([
    arrivedMasters(directory, view),
    reader === null ? null : jobFacts(reader, onStep),
  ]);
  if (job?.masters.some(isSilentMaster) === true && isOutOfSpace(directory))
    spaces.push({ path: dirs.dir, freeBytes: 0, freeFiles: null });
  return {
    dir: dirs.dir,
    run: view?.run ?? null,
    epoch: view?.epoch ?? null,
    facts: { readMs, spaces, arrived, job, isRetired: hasViews && job === null },
  };
};
