/**
 * Opens the job in a coordination directory for reading, without joining it. Every command that
 * displays a job reads it through `JobReader`; only `verify` has its own reader (audit.ts).
 *
 * Reading takes no lock, and writes nothing except a temporary file for measuring clock skew
 * (file-clock.ts). The job may be running, so the data is not a consistent snapshot and may be
 * stale as soon as it is read.
 */
import { readLastCoverageEntry } from '../../runner/explore/log.ts';
import { NO_TOTALS } from '../../runner/findings/entry.ts';
import type { CoverageTotals } from '../../base/ports/exploration.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { readNewestRecords, type Iteration } from '../../coordinator/group/iterate/records.ts';
import { layout } from '../../base/records/layout.ts';
import { ABORT, type Abort, type Evidence, type View } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { silentLog } from '../../base/ports/log.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { FileLocks } from '../../host/fs/locks/locks.ts';
import { isKnownDead, sharesPids } from '../../host/process/incarnation.ts';
import { RealClock } from '../../host/process/clock.ts';
import { processFacts } from '../../host/process/process-facts.ts';
import { realRandom } from '../../host/process/random.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import { readNewestEvidence } from '../../coordinator/proof/evidence.ts';
import { surveyLeases, surveyOf, type LeaseSurvey } from '../../runner/ledger/leases.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { readItem } from '../../runner/ledger/reader.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { isLedgerDeferred } from '../../runner/ledger/deferred.ts';
import { readJob } from '../../runner/ledger/selection/job-record.ts';
import type { LedgerPorts } from '../../runner/ledger/types.ts';
import { readLogEnd } from '../../runner/steering/log.ts';
import type { RequestState } from '../../runner/steering/rules/state.ts';
import { clockLeadMs } from './file-clock.ts';
import { checkLiveness, type ViewLiveness } from './liveness.ts';
import { locksOfKind } from '../../base/ports/locks.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';
import { purgeError, detectPurgeOnce } from '../store/purge.ts';
import { outages } from '../../host/fs/hangs/outages.ts';
import type { OutagePort } from '../../base/ports/outages.ts';

export interface JobLedger extends LeaseSurvey {
  readonly shards: number;
  /**
   * True if the job was started without items, in which case its ledger shards may never have been
   * written.
   */
  readonly isDeferred: boolean;
}

type Member = View['members'][number];

/**
 * The host services that a reader uses. `portsOf` returns the real ones; a simulation supplies its
 * own.
 */
export interface JobPorts<D extends SharedDirectory = RealDirectory> extends LedgerPorts {
  readonly directory: D;
  /** Whether a member's process is known to be gone. */
  readonly isMissing: (member: Member) => boolean;
  /** Whether a signal has stopped a member's process on this host. */
  readonly isStopped: (member: Member) => boolean;
  /** How far this host's clock is ahead of the one that sets file times; null if unknown. */
  readonly clockLeadMs: () => number | null;
  /** Tracks file server outages, so that they do not count towards timeouts. */
  readonly outages?: OutagePort;
}

/**
 * Called with a description, such as "reading the ledger in …", before each slow read, so that the
 * caller can report which one is hanging.
 */
export type OnStep = (description: string) => void;

const isStopped = (member: Member): boolean =>
  sharesPids(member) && processFacts(member.pid).state === 'stopped';

const followedLedgers = new Map<string, LedgerPorts['knownStates']>();

/**
 * Lets later readers of this job start from these shard states instead of rereading the ledger. For
 * processes that follow one job for their whole lifetime.
 */
export const shareLedger = ({ root }: RealDirectory, states: LedgerPorts['knownStates']): void =>
  void followedLedgers.set(root, states);

export const portsOf = (directory: RealDirectory): JobPorts => ({
  directory,
  knownStates: followedLedgers.get(directory.root),
  clock: new RealClock(),
  locks: new FileLocks(directory.root),
  random: realRandom,
  log: silentLog,
  isMissing: isKnownDead,
  isStopped,
  outages,
  clockLeadMs: () => clockLeadMs(directory),
});

/**
 * Reads the whole ledger of any epoch, not necessarily the latest. If `states` is given, those
 * shard states are used instead of being read again.
 */
export const readJobLedger = async (
  ports: LedgerPorts,
  epoch: string,
  states?: readonly ShardState[],
): Promise<JobLedger> => {
  const job = await readJob(ports, epoch);
  const survey = states
    ? surveyOf(states)
    : await surveyLeases({ epoch, shards: job.shards, deltasUntil: Infinity }, ports);
  return { ...survey, shards: job.shards, isDeferred: isLedgerDeferred(job) };
};

/** Reads only the shard of the item. */
export const readItemState = async (
  directory: RealDirectory,
  epoch: string,
  item: string,
): Promise<ItemState | undefined> => {
  const ports = portsOf(directory);
  const { shards } = await readJob(ports, epoch);
  return readItem({ epoch, shards, deltasUntil: Infinity }, ports, item);
};

/**
 * A job as of one view. The members and the ledger are read on first use and then cached, so a
 * command pays only for the parts that it shows. Make a new reader to see later changes.
 */
export class JobReader<D extends SharedDirectory = RealDirectory> {
  readonly directory: D;
  readonly ports: JobPorts<D>;
  readonly view: View;
  /** The ports as passed to the constructor, before the masters' lock type was applied. */
  readonly #given: JobPorts<D>;
  readonly #onStep: OnStep | undefined;
  /** The cached listing of the job's state directory. */
  #names: readonly string[] | undefined;
  #members: Promise<ViewLiveness> | undefined;
  #ledger: Promise<JobLedger> | undefined;
  /** The shard states supplied through `adoptLedger`. */
  #adopted: readonly ShardState[] | undefined;

  constructor(ports: JobPorts<D>, view: View, onStep?: OnStep) {
    const { directory } = ports;
    this.directory = directory;
    // Commands that write without joining the job, such as `leases release`, must use the same lock
    // type as the masters.
    const kindInUse = (): LockKind => readNewestEvidence(directory, view.epoch)?.lock ?? 'flock';
    this.ports = { ...ports, locks: locksOfKind(ports.locks, kindInUse) };
    this.#given = ports;
    this.view = view;
    this.#onStep = onStep;
  }

  /** A reader of the same view that has nothing cached. */
  withoutCache(): JobReader<D> {
    return new JobReader(this.#given, this.view, this.#onStep);
  }

  /** False if the masters have formed a view but have not created the job record. */
  hasLedger(): boolean {
    return this.#has('job.json');
  }

  isExploration(): boolean {
    return this.#has('coverage');
  }

  /** An exploration's totals, reread on every call. Null for any other job. */
  async coverage(): Promise<CoverageTotals | null> {
    if (!this.isExploration()) return null;
    return (await readLastCoverageEntry(this.ports, this.view.epoch))?.totals ?? NO_TOTALS;
  }

  /** The combined effect of the stored requests, reread on every call. */
  async requests(): Promise<RequestState> {
    return (await readLogEnd(this.ports, this.view.epoch)).state;
  }

  /** Whether programs have joined the job as a group, in this run or an earlier one. */
  hasMemberStates(): boolean {
    return this.#has('members');
  }

  /** The newest record of each `iterate` computation, most recently run first. */
  iterations(): Iteration[] {
    return this.#has('iterations') ? readNewestRecords(this.directory, this.view.epoch) : [];
  }

  /** Whether `flockstep add` has stored any items for this job. */
  hasAdditions(): boolean {
    return this.#has('additions');
  }

  #has(name: string): boolean {
    this.#names ??= this.directory.listFresh(layout.state(this.view.epoch)) ?? [];
    return this.#names.includes(name);
  }

  /**
   * Which members are alive. Takes several seconds if a member has died without recording its exit.
   */
  members(): Promise<ViewLiveness> {
    this.#step('checking which masters are alive by watching their heartbeats', layout.registers);
    let leadMs: number | null | undefined;
    const lead = (): number | null => (leadMs ??= this.ports.clockLeadMs());
    const ports = { ...this.ports, clockLeadMs: lead };
    const overview = layout.overview(this.view.epoch, this.view.view);
    const isOverviewListed = this.#names?.some((name) => overview.endsWith(`/${name}`)) === true;
    return (this.#members ??= checkLiveness(ports, this.view, { isOverviewListed }));
  }

  /** Reads the ledger. Items stay in their compact encoding until they are accessed. */
  ledger(): Promise<JobLedger> {
    const { epoch } = this.view;
    this.#step('reading the ledger', layout.ledger(epoch));
    return (this.#ledger ??= readJobLedger(this.ports, epoch, this.#adopted));
  }

  get hasReadLedger(): boolean {
    return this.#ledger !== undefined;
  }

  /**
   * Supplies shard states that the caller has already read, for the first call of `ledger` to use.
   * They must cover all shards, and must not be modified afterwards.
   */
  adoptLedger(states: readonly ShardState[]): void {
    this.#adopted = states;
  }

  /** The newest readable record of a lock proof. */
  readProof(): Evidence | null {
    this.#step('reading the lock proof records', layout.evidences(this.view.epoch));
    return readNewestEvidence(this.directory, this.view.epoch);
  }

  /** The failure that ended this view, if any. */
  readAbort(): Abort | null {
    const { view } = this.view;
    if (this.directory.listFresh(layout.aborts)?.includes(`${view}.json`) !== true) return null;
    const opened = readRecordOnce(this.directory, layout.abort(view), ABORT);
    return opened.ok ? opened.value : null;
  }

  #step(action: string, path: string): void {
    this.#onStep?.(`${action} in ${this.directory.hostPath(path)}`);
  }
}

/** The job as of the latest view, or null if there is no view. It may have no ledger yet. */
export const findJobWithPorts = async <D extends SharedDirectory>(
  ports: JobPorts<D>,
  onStep?: OnStep,
): Promise<JobReader<D> | null> => {
  const view = await latestView(ports);
  return view === null ? null : new JobReader(ports, view, onStep);
};

const openIfPath = (dir: string | RealDirectory): RealDirectory =>
  typeof dir === 'string' ? openCoordinationForReading(dir) : dir;

/**
 * Like `findJobWithPorts`, but takes a directory and uses this host's real services (`portsOf`).
 */
export const findJob = async (dir: string | RealDirectory): Promise<JobReader | null> =>
  findJobWithPorts(portsOf(openIfPath(dir)));

/**
 * Returns `job`, or throws E_DIRECTORY if it is null or has no ledger. `wanted` completes the
 * message, as in "DIR holds no job, so its status cannot be read".
 */
export const requireJob = (job: JobReader | null, dir: string, wanted: string): JobReader => {
  if (job?.hasLedger() === true) return job;
  const purge = detectPurgeOnce(dir);
  if (purge !== null) throw purgeError(purge);
  const why =
    job === null ? '' : '; a run is still starting there, or ended before it created the job';
  throw new FlockstepError(
    'E_DIRECTORY',
    `${dir} holds no job, so its ${wanted} cannot be read${why}`,
  );
};

/** Like `findJob`, but throws as `requireJob` does if there is no job or it has no ledger. */
export const openJob = async (dir: string | RealDirectory, wanted: string): Promise<JobReader> => {
  const directory = openIfPath(dir);
  return requireJob(await findJob(directory), directory.root, wanted);
};
