/**
 * Keeps a job's state up to date across view changes, root master changes, the end of the job and
 * the next run. It mainly reads the overview, a summary file that the root master writes
 * periodically, so the number of file server requests does not depend on the size of the job. There
 * are three polling modes:
 *
 * - `live`: one request for the overview, whenever the next one is due.
 * - `searching`: four requests every 2 s, for the views, the overview and the root master's
 *   register (its heartbeat file).
 * - `ended`: one request every 3 s, for the views, and one for each of a few masters that fell
 *   silent without reporting an exit.
 *
 * An exploration adds three requests every 2 s until it ends. A group adds a listing every 2 s, and
 * a read for each member whose state has changed. Lost and rejected hosts are looked up in each new
 * view, and twice a minute.
 *
 * The full state is reread only when the root master has exited or has not written an overview for
 * a long time.
 */
import { campaignOf } from '../../runner/findings/entry.ts';
import type { CoverageTotals } from '../../base/ports/exploration.ts';
import { layout } from '../../base/records/layout.ts';
import { latestViewNumber } from '../../coordinator/members/rules/view.ts';
import { PeerRegister, pollQuietly } from '../../coordinator/members/peers.ts';
import {
  overviewPauseMs,
  readOverview,
  readOverviewAgain,
  type SeenOverview,
} from '../../runner/master/overview.ts';
import { absentHosts } from './absent-hosts.ts';
import { withAwaitedMasters } from './awaited-masters.ts';
import { OUTAGE_MS_MIN, RECONNECT_MS_MAX } from '../../base/records/timing.ts';
import { livenessFromOverview } from './liveness.ts';
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';
import { MemberStateReader, type MemberStates } from './member-states.ts';
import { openJob, type JobReader } from './open.ts';
import { readState, stateFromOverview, type JobState, type ObservedMaster } from './state.ts';
import { readMasterNotes } from './why/logs.ts';

/**
 * How long an overview may be overdue before the follower switches from `live` to `searching` mode.
 */
const OVERDUE_MS = 5_000;
const POLL_MS = { live: 1_000, searching: 2_000, ended: 3_000 };
/** Time without a new overview after which the full state is read. It doubles with each read. */
const RECHECK_MS = 10_000;
const ABSENT_HOSTS_POLL_MS = 30_000;
const COVERAGE_POLL_MS = 2_000;
const MEMBER_STATES_POLL_MS = 2_000;
/** How many silent masters are watched for a return, once the job appears to have ended. */
const SILENT_MASTERS_MAX = 4;

export class JobFollower {
  /** The result of `mayContinue` when the full state was last read. */
  private mayMasterResume = false;
  private job: JobReader;
  private latest: JobState;
  private latestAtMs: number;
  /** The polling mode, as described at the top of this file. */
  private mode: keyof typeof POLL_MS;
  private overview: SeenOverview | null = null;
  /** The estimated time at which the root master wrote `overview`. */
  private overviewAtMs: number;
  private rootRegister: PeerRegister | null = null;
  /** In `ended` mode, the registers of masters that may yet return. */
  private silentRegisters: PeerRegister[] = [];
  /** When the last read that hung in an outage returned. */
  private recoveredAtMs = Number.NEGATIVE_INFINITY;
  private polledAtMs = Number.NEGATIVE_INFINITY;
  private absentHostsReadAtMs = performance.now();
  private recheckMs = RECHECK_MS;
  /** When the full state was last read; null if a new overview or view has appeared since. */
  private recheckedAtMs: number | null = null;
  private coverage: CoverageTotals | null = null;
  private coverageReadAtMs = Number.NEGATIVE_INFINITY;
  private readonly stateReader = new MemberStateReader();
  private memberStatesAtMs = performance.now();

  private constructor(job: JobReader, state: JobState) {
    this.job = job;
    this.latest = state;
    this.overviewAtMs = performance.now();
    this.latestAtMs = this.overviewAtMs;
    this.mayMasterResume = this.mayContinue();
    this.mode = state.phase === 'running' || this.mayMasterResume ? 'searching' : 'ended';
    if (this.mode === 'ended') this.watchSilentMasters();
  }

  static async open(dir: string): Promise<JobFollower> {
    const job = await openJob(dir, 'status');
    return new JobFollower(job, await readState(job));
  }

  /** The latest state, with the age of its failures and absent hosts brought up to date. */
  get state(): JobState {
    const sinceMs = performance.now() - this.latestAtMs;
    const failures = this.latest.failures.map((each) => ({ ...each, agoMs: each.agoMs + sinceMs }));
    const campaign =
      this.coverage === null ? this.latest.campaign : campaignOf(this.coverage, Date.now());
    const absentMs = performance.now() - this.absentHostsReadAtMs;
    const absent = this.latest.absent.map((each) => ({ ...each, agoMs: each.agoMs + absentMs }));
    return { ...this.latest, failures, absent, ...(campaign === undefined ? {} : { campaign }) };
  }

  /**
   * True if no master is sending heartbeats, but one may just be suspended, for example by Ctrl-Z.
   */
  get isSuspended(): boolean {
    return this.mayMasterResume && this.latest.phase !== 'running';
  }

  /**
   * Whether a silent master may still resume. That is so if its process is suspended on this host,
   * or if it has been silent for less than --member-ttl and is not known to have exited.
   */
  private mayContinue(): boolean {
    const { phase, view, masters } = this.latest;
    if (phase === 'running' || phase === 'failed') return false;
    const job = { root: this.job.directory.root, epoch: view.epoch };
    if (masters.some(({ isStopped }) => isStopped === true)) return true;
    return this.mastersNotEnded(this.latest).some(({ incarnation, silentMs }) => {
      const begun = readMasterNotes(job, incarnation).find(({ kind }) => kind === 'begins');
      return Math.max(silentMs ?? 0, this.overviewAgeMs) < (begun?.memberTtlMs ?? 0);
    });
  }

  /** The masters that have not reported an exit, and whose process is not known to be gone. */
  private mastersNotEnded({ view, masters }: JobState): ObservedMaster[] {
    return masters.filter(({ rank, lifecycle }) => {
      const member = view.members[rank];
      if (lifecycle === null || hasMasterExited({ lifecycle })) return false;
      return member !== undefined && !this.job.ports.isMissing(member);
    });
  }

  private watchSilentMasters(): void {
    const { directory, clock } = this.job.ports;
    this.silentRegisters = this.mastersNotEnded(this.latest)
      .slice(0, SILENT_MASTERS_MAX)
      .map(({ incarnation }) => new PeerRegister(directory, clock, incarnation));
    for (const register of this.silentRegisters) pollQuietly(register);
  }

  private hasSilentMasterReturned(): boolean {
    for (const register of this.silentRegisters) pollQuietly(register);
    return this.silentRegisters.some(({ hasMoved }) => hasMoved);
  }

  /** Runs a quick read, and notes if it hung. */
  private timed<T>(read: () => T): T {
    const beganMs = performance.now();
    const value = read();
    if (performance.now() - beganMs >= OUTAGE_MS_MIN) this.recoveredAtMs = performance.now();
    return value;
  }

  /** Cheap to call often, because it accesses files only when a poll is due. */
  async poll(): Promise<void> {
    const now = performance.now();
    const wasEnded = this.mode === 'ended';
    if (now - this.polledAtMs >= this.pauseMs) {
      this.polledAtMs = now;
      if (this.mode === 'live')
        this.accept(this.timed(() => readOverviewAgain(this.job.directory, this.job.view)));
      else await this.search();
    }
    if (this.mode !== 'ended') this.applyOverview();
    const needsFinalCoverage = this.mode === 'ended' && (!wasEnded || this.coverage === null);
    const isDue = this.mode !== 'ended' && now - this.coverageReadAtMs >= COVERAGE_POLL_MS;
    if (!needsFinalCoverage && !isDue) return;
    this.coverageReadAtMs = now;
    this.coverage = await this.job.coverage();
  }

  private get pauseMs(): number {
    if (this.mode !== 'live' || this.overview === null) return POLL_MS[this.mode];
    const dueMs = this.overviewAtMs + 0.9 * overviewPauseMs(this.overview.overview.beatMs);
    return Math.max(POLL_MS.live, dueMs - this.polledAtMs);
  }

  private get overviewAgeMs(): number {
    return performance.now() - this.overviewAtMs;
  }

  /**
   * Adopts an overview that was just read, if it is new. Switches to `searching` mode if there is
   * none, or if the next one is overdue.
   */
  private accept(read: SeenOverview | null): void {
    const { sequence = 0, beatMs = 0 } = this.overview?.overview ?? {};
    if (read !== null && read.overview.sequence !== sequence) {
      // The first overview that is read may be old, so use its file's age. Later ones are read soon
      // after they are written, so their age is taken to be zero.
      const ageMs = this.overview === null ? Math.max(0, read.ageMs ?? 0) : 0;
      this.overviewAtMs = performance.now() - ageMs;
      this.overview = read;
      this.recheckedAtMs = null;
      this.recheckMs = RECHECK_MS;
      this.mode = 'live';
    } else if (read === null || this.overviewAgeMs > overviewPauseMs(beatMs) + OVERDUE_MS)
      this.mode = 'searching';
  }

  /** Checks for a new view, then for a new overview, then for the end of the job. */
  private async search(): Promise<void> {
    const { directory, ports } = this.job;
    if (
      latestViewNumber(this.timed(() => directory.listFresh(layout.views)) ?? []) >
      this.job.view.view
    ) {
      this.job = await openJob(directory, 'status');
      this.rootRegister = null;
      this.overview = null;
      this.overviewAtMs = performance.now();
      this.recheckedAtMs = null;
      this.mode = 'searching';
    }
    if (this.mode === 'ended') return this.hasSilentMasterReturned() ? this.recheck() : undefined;
    const { view } = this.job;
    this.accept(readOverview(directory, view));
    if (this.mode === 'live') return;
    this.rootRegister ??= new PeerRegister(
      directory,
      ports.clock,
      view.members[0]?.incarnation ?? '',
    );
    pollQuietly(this.rootRegister);
    const quietMs = performance.now() - (this.recheckedAtMs ?? this.overviewAtMs);
    if (hasMasterExited(this.rootRegister.frame) || quietMs > this.recheckMs) await this.recheck();
  }

  /** Reads the full state, and switches to `ended` mode if no master is running or may resume. */
  private async recheck(): Promise<void> {
    const state = await readState(this.job.withoutCache());
    // After an outage, the masters' hosts may take longer to reconnect than this one [P-333].
    const mayBeReconnecting =
      performance.now() - this.recoveredAtMs < RECONNECT_MS_MAX &&
      state.phase === 'resumable' &&
      this.mastersNotEnded(state).length > 0;
    this.latest = mayBeReconnecting ? { ...state, phase: 'running' } : state;
    this.latestAtMs = performance.now();
    this.recheckedAtMs = this.latestAtMs;
    this.absentHostsReadAtMs = this.latestAtMs;
    this.mayMasterResume = this.mayContinue();
    this.mode = 'searching';
    if (this.mayMasterResume || mayBeReconnecting) return;
    this.recheckMs = 2 * this.recheckMs;
    if (this.latest.phase === 'running') return;
    this.mode = 'ended';
    this.watchSilentMasters();
  }

  /**
   * Rebuilds the state from the last overview, allowing for its current age. Does nothing if the
   * full state was read more recently.
   */
  private applyOverview(): void {
    if (this.overview === null || this.recheckedAtMs !== null) return;
    const { job, latest, overviewAgeMs: ageMs } = this;
    const { overview } = this.overview;
    const members = livenessFromOverview({ overview, ageMs });
    const isSameView = latest.view.view === job.view.view;
    const records = isSameView
      ? latest
      : { view: job.view, proof: job.readProof(), abort: job.readAbort() };
    const isDue =
      !isSameView || performance.now() - this.absentHostsReadAtMs >= ABSENT_HOSTS_POLL_MS;
    if (isDue) this.absentHostsReadAtMs = performance.now();
    const absent = isDue ? absentHosts(job.directory, job.view) : latest.absent;
    const liveness = { members, ageMs, watchedMs: 0 };
    const memberStates = this.memberStates(isSameView);
    const state = stateFromOverview(overview, liveness, { ...records, absent });
    this.latest = withAwaitedMasters(job, { ...state, ...(memberStates && { memberStates }) });
    this.latestAtMs = performance.now();
  }

  /**
   * Returns what each member of a group is doing, or null if the job is not a group. A group's
   * members publish their first states before the root master writes an overview, and this is
   * called only once an overview exists. If the first read in a view finds no states, there is
   * therefore no need to poll again in that view.
   */
  private memberStates(isSameView: boolean): MemberStates | null {
    const { memberStates = null } = this.latest;
    const isDue = performance.now() - this.memberStatesAtMs >= MEMBER_STATES_POLL_MS;
    if (isSameView && (memberStates === null || !isDue)) return memberStates;
    this.memberStatesAtMs = performance.now();
    return this.stateReader.read(this.job, 'view');
  }
}
