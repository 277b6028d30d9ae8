/**
 * Reads all the state that `gc` bases its decisions on. The order matters: files are listed before
 * reading the views and the ledger that determine whether they can be removed.
 */
import { basename } from 'node:path';
import { listIncarnationFiles, isAlive, watchForHeartbeats } from '../reader/liveness.ts';
import { JobReader, type JobLedger } from '../reader/open.ts';
import { PeerRegister, pollQuietly } from '../../coordinator/members/peers.ts';
import {
  isRetirement,
  latestViewNumber,
  viewNumbersToRead,
} from '../../coordinator/members/rules/view.ts';
import { latestView, readMemberTtl } from '../../coordinator/members/stored-view.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { readRecord, readRecordOnce } from '../../base/async/record-reader.ts';
import { isHex256 } from '../../base/records/ids.ts';
import { isPartialPickle, PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import { layout } from '../../base/records/layout.ts';
import { MEMBERSHIP_DEFAULTS } from '../../coordinator/members/options.ts';
import { STAGE_DIRECTORY } from '../../base/records/output-layout.ts';
import { isLegacyStageGroup } from '../../base/records/legacy/stages.ts';
import { VIEW, type View } from '../../base/records/record-kinds.ts';
import type { RequestState } from '../../runner/steering/rules/state.ts';
import type { CollectionPorts } from './plan.ts';
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';

export interface Survey {
  /** The masters' registers (the state files that carry their heartbeats) that were watched. */
  readonly registers: readonly PeerRegister[];
  /** The IDs of the masters whose registers changed or appeared during the survey. */
  readonly live: readonly string[];
  /**
   * The paths under the staging directory, where attempts keep their temporary files (stages.ts),
   * relative to the output directory. Includes every entry two levels down, and the per-master
   * directories of the legacy layout.
   */
  readonly staged: readonly string[];
  /**
   * The pickles that a Python script or worker had not finished writing, relative to the output
   * directory.
   */
  readonly partialPickles: readonly string[];
  readonly epochs: readonly string[];
  /** The readable views in order, including the latest. */
  readonly views: readonly View[];
  /** Null if there is no view, or the latest one has retired its job. */
  readonly job: JobReader<SharedDirectory> | null;
  readonly ledger: JobLedger | null;
  /** The state of the job's requests, read before its ledger. */
  readonly requests: RequestState | null;
}

/** The IDs of the masters whose registers show that they have exited. */
export const endedMasters = ({ registers }: Survey): Set<string> =>
  new Set(
    registers.filter(({ frame }) => hasMasterExited(frame)).map(({ incarnation }) => incarnation),
  );

/** Whether a request that affects items, such as `add`, has yet to be applied to the ledger. */
export const hasWaitingRequest = ({ requests, ledger }: Survey): boolean =>
  (requests?.lastOnItems ?? 0) > (ledger?.states[0]?.applied ?? 0);

/**
 * The oldest view whose masters could still commit a result. Each shard rejects masters from views
 * older than the last one that wrote to it.
 */
export const oldestAcceptedView = ({ views, ledger, requests }: Survey): number => {
  // A shard that was never written has no such view. That is normal in a job that started without
  // items, because it creates its ledger only when it needs one. The request log then sets the
  // limit instead: `ledgerSince` is the first view that may write to the ledger [P-321].
  const log = ledger?.isDeferred === true ? requests : null;
  const viewOfUnwrittenShards = log?.ledgerSince ?? log?.view ?? 0;
  const viewsOfShards = (ledger?.states ?? []).map(({ view }) => view || viewOfUnwrittenShards);
  return Math.min(views.at(-1)?.view ?? 0, ...viewsOfShards);
};

const listStaged = ({ output }: CollectionPorts): string[] => {
  const entriesOf = (parent: string): string[] =>
    (output?.listFresh(parent) ?? []).map((name) => `${parent}/${name}`);
  return entriesOf(STAGE_DIRECTORY).flatMap((parent) =>
    isLegacyStageGroup(basename(parent)) ? [parent, ...entriesOf(parent)] : entriesOf(parent),
  );
};

const readViews = async (ports: CollectionPorts): Promise<View[]> => {
  const names = ports.directory.listFresh(layout.views) ?? [];
  const latest = latestViewNumber(names);
  const views: View[] = [];
  for (const number of viewNumbersToRead(names).slice(0, -1)) {
    const opened = readRecordOnce(ports.directory, layout.view(number), VIEW);
    if (opened.ok) views.push(opened.value);
  }
  if (latest > 0) views.push(await readRecord(ports, layout.view(latest), VIEW));
  return views;
};

const readJobMemberTtlMs = async (ports: CollectionPorts): Promise<number> => {
  const view = await latestView(ports);
  return view === null ? MEMBERSHIP_DEFAULTS.memberTtlMs : readMemberTtl(ports.directory, view);
};

/**
 * Watches for heartbeats for up to one member TTL, by default the job's. Stops waiting early once
 * every register has changed or shows that its master has exited.
 */
export const survey = async (
  ports: CollectionPorts,
  memberTtlMs: number | null,
): Promise<Survey> => {
  const { directory, clock } = ports;
  const names = new Set(listIncarnationFiles(directory, layout.registers));
  const registers = [...names].map((name) => new PeerRegister(directory, clock, name));
  const partialPickles = (ports.output?.listFresh(PYTHON_DIRECTORY) ?? [])
    .filter(isPartialPickle)
    .map((name) => `${PYTHON_DIRECTORY}/${name}`);
  await watchForHeartbeats(registers, clock, memberTtlMs ?? (await readJobMemberTtlMs(ports)));
  const staged = listStaged(ports);
  const epochs = (directory.listFresh(layout.epochs) ?? []).filter(isHex256);
  const views = await readViews(ports);
  const latest = views.at(-1);
  const job = latest === undefined || isRetirement(latest) ? null : new JobReader(ports, latest);
  const requests = (await job?.requests()) ?? null;
  const ledger = job?.hasLedger() === true ? await job.ledger() : null;
  // Poll again: reading a large ledger is slow, and a master may have started or woken up in the
  // meantime.
  for (const register of registers) pollQuietly(register);
  const live = [
    ...registers.filter(isAlive).map(({ incarnation }) => incarnation),
    ...listIncarnationFiles(directory, layout.registers).filter((name) => !names.has(name)),
  ];
  return { registers, live, staged, partialPickles, epochs, views, job, ledger, requests };
};
