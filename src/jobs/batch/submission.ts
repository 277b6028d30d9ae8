/**
 * Reads and writes a submission: the stored state of one `flockstep submit`. Its files are in
 * submissions/<n>/ in the coordination directory:
 *
 * - submission.json: the original request.
 * - script.sh: the batch script.
 * - arguments: the flags and command in that script.
 * - inputs/: copies of the input lists and tables (stored-inputs.ts), and their items.
 * - environment: the submitting shell's variables (environment.ts).
 * - step/: the upstream jobs, if this is a pipeline step.
 * - unlisted/: exists if `submit` found nothing to run, but its input options select different
 *   items than the last run's.
 * - wants/: node counts and options requested by later `submit` commands.
 * - batch-jobs/: one ticket per batch job, a record that authorizes it to run (tickets.ts).
 * - starts/: marker files for each allocation (rules/replacement.ts), and a record of how it ended.
 * - views/: a mark for each view (list of members) with which one of the submission's
 *   masters started a run.
 * - notified.<event>: exists once a master has run --notify for the event.
 * - closed/: exists once no more allocations may start. Until then, the submission is "open".
 * - exports/: exists if the work is done and the root master will write end.json after --export.
 * - end.json: how the work ended, or that it was stopped.
 * - queue.json: the batch system's last queue listing (queue.ts).
 *
 * Only the submission with the highest number can be open: `submit` ends one before it creates the
 * next.
 */
import { statSync, writeFileSync } from 'node:fs';
import { dirname, basename } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { FILE_MODE } from '../../host/fs/modes.ts';
import { inodeOf } from '../../host/fs/file-stamp.ts';
import { RealClock } from '../../host/process/clock.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { readRecord, readRecordOnce } from '../../base/async/record-reader.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { boundedText, ERRORS, FlockstepError } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import {
  ALLOCATION_END,
  SUBMISSION,
  type AllocationEnd,
  type Submission,
  VIEW,
  WANTED,
} from '../../base/records/record-kinds.ts';
import { highestNumber } from '../../base/records/segment.ts';
import type { BatchSystem } from './batch-system.ts';
import { readStoredEnvironment } from './environment.ts';
import type { Nodes, Reconcilable } from './reconcile.ts';
import { TicketLog } from './tickets.ts';
import { listedPosition, readLogEnd } from '../../runner/steering/log.ts';
import { markName, type AllocationMark, type Start } from './rules/replacement.ts';
import { systemNamed } from './systems/known.ts';
import { findBatchDependencies, type AwaitedJobs } from './earlier-steps.ts';
import { readStepIn, type StepRecord } from '../reader/step-record.ts';
import { makeDirectoriesSync } from '../../host/process/make-directories.ts';
import { createMark } from '../../base/async/marks.ts';

export const SUBMISSION_FILES = {
  record: 'submission.json',
  script: 'script.sh',
  arguments: 'arguments',
  environment: 'environment',
  step: 'step',
  unlisted: 'unlisted',
  wants: 'wants',
  tickets: 'batch-jobs',
  starts: 'starts',
  views: 'views',
  closed: 'closed',
  exports: 'exports',
  end: 'end.json',
  queue: 'queue.json',
} as const;

/** The directory for the logs of allocations, in the output directory. */
export const ALLOCATION_LOGS = 'allocations';

export type End = Pick<AllocationEnd, 'batchJob' | 'exitCode' | 'code' | 'text'>;

/** Identifies a directory by both path and inode, so that a move can be told from a copy. */
const placeOf = ({ root }: RealDirectory): Pick<Submission, 'path' | 'inode'> => ({
  path: root,
  inode: String(inodeOf(statSync(root, { bigint: true }))),
});

/** The file system of a path, or of the nearest directory above it that exists. */
const deviceAt = (path: string): number =>
  statSync(path, { throwIfNoEntry: false })?.dev ?? deviceAt(dirname(path));

const NUMBER = /^[1-9][0-9]{0,9}$/;

/** The number of the latest submission, or 0 if nothing was submitted. */
export const lastSubmissionNumber = (directory: RealDirectory): number =>
  highestNumber(directory.listFresh(layout.submissions) ?? [], NUMBER);

/**
 * The number for a new submission. Numbers of removed submissions are not reused, because their
 * batch jobs may still start.
 */
export const nextSubmissionNumber = (directory: RealDirectory): number => {
  const names = directory.listFresh(layout.submissions) ?? [];
  const numbers = names.map((name) => name.replace(/\.retired$/, ''));
  return highestNumber(numbers, NUMBER) + 1;
};

/**
 * Whether `path` exists. Uses a fresh directory listing, because a lookup by name may be served
 * from a stale cache.
 */
export const existsInFreshListing = (directory: SharedDirectory, path: string): boolean =>
  directory.listFresh(dirname(path))?.includes(basename(path)) === true;

const isClosedAt = (directory: SharedDirectory, number: number): boolean =>
  (directory.listFresh(layout.submission(number)) ?? []).some(
    (name) => name === SUBMISSION_FILES.closed || name === SUBMISSION_FILES.end,
  );

/**
 * Returns the numbers of the closed submissions whose files no batch job needs any more.
 *
 * If work is added after a submission has closed, flockstep creates a follow-up: a new submission
 * that uses the closed one's script (follow-up.ts). A submission with an open follow-up is
 * therefore omitted.
 */
export const closedSubmissions = (directory: SharedDirectory): number[] => {
  const all = (directory.listFresh(layout.submissions) ?? []).map(Number).filter((n) => n > 0);
  const closed = all.filter((number) => isClosedAt(directory, number));
  const continued = all
    .filter((number) => !closed.includes(number))
    .map((number) => {
      const path = `${layout.submission(number)}/${SUBMISSION_FILES.record}`;
      const opened = readRecordOnce(directory, path, SUBMISSION);
      return opened.ok ? opened.value.continues : undefined;
    });
  return closed.filter((number) => !continued.includes(number));
};

const WANTS_NAME = /^[1-9][0-9]{0,14}\.json$/;

export class StoredSubmission implements Reconcilable {
  readonly directory: RealDirectory;
  readonly record: Submission;
  readonly system: BatchSystem;
  readonly clock = new RealClock();
  readonly tickets: TicketLog;
  /** The file system that held the directory when it was opened, to detect an unmount. */
  private readonly device: number;

  private constructor(directory: RealDirectory, record: Submission) {
    this.directory = directory;
    this.record = record;
    this.system = systemNamed(record.system);
    this.device = deviceAt(directory.root);
    this.tickets = new TicketLog(directory, this.clock, this.path('tickets'), () => this.isGone);
  }

  /**
   * Opens a submission. Returns null if it does not exist, or if the job's directory is a copy,
   * because the batch jobs then belong to the original directory.
   */
  static async open(
    directory: RealDirectory,
    number = lastSubmissionNumber(directory),
  ): Promise<StoredSubmission | null> {
    const file = `${layout.submission(number)}/${SUBMISSION_FILES.record}`;
    if (number === 0 || !existsInFreshListing(directory, file)) return null;
    const record = await readRecord({ directory, clock: new RealClock() }, file, SUBMISSION);
    const { path, inode } = placeOf(directory);
    const isCopy = record.path !== path && record.inode !== inode;
    return isCopy ? null : new StoredSubmission(directory, record);
  }

  /** Null if another `submit` has taken the number. */
  static async create(
    directory: RealDirectory,
    fields: Omit<Submission, 'schema' | 'digest' | 'view' | 'request' | 'path' | 'inode'>,
  ): Promise<StoredSubmission | null> {
    const submissionPath = layout.submission(fields.number);
    const view = (await latestView({ directory, clock: new RealClock() }))?.view ?? 0;
    const { capability } = systemNamed(fields.system);
    if (capability !== undefined) await createMark(directory, capabilityMark(capability));
    for (const name of ['starts', 'views', 'tickets', 'wants'] as const)
      await directory.makeDirectory(`${submissionPath}/${SUBMISSION_FILES[name]}`);
    const currentState = { view, request: await listedPosition(directory), ...placeOf(directory) };
    const required = capability && { requires: [capability] };
    const bytes = sealRecord({
      schema: SUBMISSION.schema,
      ...required,
      ...fields,
      ...currentState,
    });
    const { outcome } = await directory.createOnce(
      `${submissionPath}/${SUBMISSION_FILES.record}`,
      bytes,
    );
    return outcome === 'created' ? StoredSubmission.open(directory, fields.number) : null;
  }

  /** The epoch that this submission's masters use if they create a new job. */
  get firstEpoch(): string {
    return this.record.epoch ?? this.record.digest;
  }

  /**
   * The path of one of the submission's files, relative to the coordination directory. A follow-up
   * (follow-up.ts) shares some files with the submission that it continues.
   */
  path(file: keyof typeof SUBMISSION_FILES): string {
    const { number, continues = number } = this.record;
    const isShared = ['script', 'arguments', 'environment', 'step'].includes(file);
    return `${layout.submission(isShared ? continues : number)}/${SUBMISSION_FILES[file]}`;
  }

  /** Like `path`, but as an absolute path on this host. */
  hostPath(file: keyof typeof SUBMISSION_FILES): string {
    return this.directory.hostPath(this.path(file));
  }

  get script(): string {
    return this.hostPath('script');
  }

  get environment(): NodeJS.ProcessEnv | undefined {
    return readStoredEnvironment(this.hostPath('environment'));
  }

  /**
   * True if the directory was removed. It may since have been recreated for another submission, so
   * nothing may be written to it.
   */
  get isGone(): boolean {
    const found = readRecordOnce(this.directory, this.path('record'), SUBMISSION);
    if (found.ok) return found.value.digest !== this.record.digest;
    if (deviceAt(this.directory.root) === this.device) return true;
    throw new FlockstepError(
      'E_STORE',
      `cannot access the job in ${this.directory.root}, because its file system is no longer ` +
        'mounted on this host',
      { details: { remedy: 'Remount the file system, then run the same command again.' } },
    );
  }

  /**
   * Whether the job's directory has been moved, in which case the batch script can no longer find
   * it.
   */
  get hasMoved(): boolean {
    const { path } = this.record;
    const inodeAt = (place: string): bigint | undefined => {
      const status = statSync(place, { bigint: true, throwIfNoEntry: false });
      return status && inodeOf(status);
    };
    return inodeAt(path) !== inodeAt(this.directory.root);
  }

  get isClosed(): boolean {
    const { directory, record } = this;
    // If two `submit` commands race, neither may have ended the other's submission. The higher
    // number wins.
    const isSuperseded = (): boolean => lastSubmissionNumber(directory) > record.number;
    return isClosedAt(directory, record.number) || isSuperseded() || this.isGone;
  }

  /**
   * Synchronous, so that the root master can close the submission before it announces its exit to
   * the other masters.
   */
  close(): void {
    this.writeMarkSync('closed');
  }

  /**
   * Like `close`, but also records that the root master will write end.json only after `--export`
   * has finished.
   */
  closeForExport(): void {
    this.writeMarkSync('exports');
    this.close();
  }

  get isClosedForExport(): boolean {
    return existsInFreshListing(this.directory, this.path('exports'));
  }

  private get lastWantsNumber(): number {
    return highestNumber(this.directory.listFresh(this.path('wants')) ?? [], WANTS_NAME);
  }

  /**
   * The node count and batch options that the user requested most recently. A submission of version
   * 1 wants no nodes, because its batch script cannot start a master of this release.
   */
  async wanted(): Promise<Nodes> {
    const { nodes = 0, options } = this.record;
    const last = this.lastWantsNumber;
    if (last === 0) return { nodes, options };
    return readRecord(this, `${this.path('wants')}/${last}.json`, WANTED);
  }

  /** Stores a new node count and batch options, which supersede the earlier ones. */
  async storeWanted({ nodes, options }: Nodes): Promise<void> {
    const bytes = sealRecord({ schema: WANTED.schema, nodes, options });
    if (!this.isGone) await this.directory.makeContainers([this.path('wants')]);
    for (let number = this.lastWantsNumber + 1; ; number += 1) {
      const path = `${this.path('wants')}/${number}.json`;
      if ((await this.directory.createOnce(path, bytes)).outcome === 'created') return;
    }
  }

  async isPaused(): Promise<boolean> {
    const view = await latestView(this);
    return (await readLogEnd(this, view?.epoch ?? this.firstEpoch)).state.paused;
  }

  step(): Promise<StepRecord | null> {
    return readStepIn(this.directory, this.path('step'));
  }

  /** The upstream batch jobs that this submission's batch jobs must wait for. */
  awaited(): Promise<AwaitedJobs> {
    return findBatchDependencies(this, (directory) => StoredSubmission.open(directory));
  }

  /**
   * Whether some nodes have yet to be requested, because a pause or an upstream step deferred them.
   */
  async isOwedNodes(): Promise<boolean> {
    const { last, open } = await this.tickets.read();
    return last === 0 || open.some(({ isVoid, returns }) => isVoid && returns === 'due');
  }

  /**
   * True if the input options have changed, but `submit` found nothing to run. No master has then
   * listed the inputs, so the ledger still has the previous selection.
   */
  get isUnlisted(): boolean {
    return this.directory.listFresh(this.path('unlisted')) !== null;
  }

  markUnlisted(): Promise<void> {
    return this.writeMark(this.path('unlisted'));
  }

  readEnd(): Promise<AllocationEnd | null> {
    return this.readIfListed(this.path('end'));
  }

  private async readIfListed(path: string): Promise<AllocationEnd | null> {
    return existsInFreshListing(this.directory, path)
      ? readRecord(this, path, ALLOCATION_END)
      : null;
  }

  /**
   * Records how the submission ended, unless an outcome is already recorded. Resolves to true if
   * this call recorded it.
   */
  end(end: End): Promise<boolean> {
    return this.writeEnd(this.path('end'), end);
  }

  /** The names of the files in starts/. */
  get marks(): string[] {
    return this.directory.listFresh(this.path('starts')) ?? [];
  }

  /** Whether any batch job has started. Always true for a follow-up of an earlier submission. */
  get hasBegun(): boolean {
    return this.record.continues !== undefined || this.marks.length > 0;
  }

  mark(start: Start, mark: AllocationMark): Promise<void> {
    return this.writeMark(`${this.path('starts')}/${markName(start, mark)}`);
  }

  /** Records how one allocation ended. */
  async recordAllocationEnd(start: Start, end: End): Promise<void> {
    await this.writeEnd(`${this.path('starts')}/${markName(start, 'json')}`, end);
  }

  /**
   * Considers the last allocation of each requested node, and returns the outcome of the one that
   * failed most recently, or null. If `code` is given, only failures with that error code count.
   */
  async lastAllocationFailure(code?: string): Promise<AllocationEnd | null> {
    const names = new Set(this.marks);
    const isLastOfSlot = (name: string): boolean => {
      const [slot = '', number, kind] = name.split('.');
      return kind === 'json' && !names.has(markName({ slot, number: Number(number) + 1 }, 'began'));
    };
    let last: AllocationEnd | null = null;
    for (const name of [...names].filter(isLastOfSlot)) {
      const end = await readRecord(this, `${this.path('starts')}/${name}`, ALLOCATION_END);
      if (code !== undefined && end.code !== code) continue;
      if (end.exitCode !== 0 && end.at >= (last?.at ?? 0)) last = end;
    }
    return last;
  }

  async noteRefusal(ticket: number, text: string): Promise<void> {
    const end = { batchJob: '', exitCode: ERRORS.E_BATCH.exitCode, code: 'E_BATCH', text };
    await this.writeEnd(`${this.path('tickets')}/${ticket}.refused.json`, end);
  }

  /**
   * If the batch system rejected the most recent request for a batch job, returns that rejection.
   * Otherwise null.
   */
  async lastRefusal(): Promise<AllocationEnd | null> {
    const { last } = await this.tickets.read();
    return this.readIfListed(`${this.path('tickets')}/${last}.refused.json`);
  }

  /**
   * Whether masters from outside this submission have run the job more recently, in which case the
   * command may have changed.
   */
  async isOvertaken(): Promise<boolean> {
    const latest = await latestView(this);
    if (latest === null || latest.view <= this.record.view) return false;
    const founded = Math.max(0, ...this.foundedViews);
    if (founded === 0) return true;
    const own = await readRecord(this, layout.view(founded), VIEW);
    return own.run !== latest.run || own.configuration !== latest.configuration;
  }

  /** The views with which this submission's masters have started a run. Empty if none has yet. */
  get foundedViews(): number[] {
    return (this.directory.listFresh(this.path('views')) ?? []).map(Number);
  }

  /**
   * The time since the submission's first master started. Compares a file server timestamp with
   * this host's clock.
   */
  get elapsedMs(): number {
    const [first] = this.foundedViews.toSorted((a, b) => a - b);
    if (first === undefined) return 0;
    const { mtimeMs } = statSync(this.directory.hostPath(`${this.path('views')}/${first}`));
    return Math.max(0, Date.now() - mtimeMs);
  }

  /** Records that one of this submission's masters has started a run with this view. */
  markFounded(view: number): Promise<void> {
    return this.writeMark(`${this.path('views')}/${view}`);
  }

  private async writeMark(path: string): Promise<void> {
    if (!this.isGone) await createMark(this.directory, path);
  }

  private writeMarkSync(mark: 'closed' | 'exports'): void {
    if (this.isGone) return;
    makeDirectoriesSync(this.hostPath(mark));
    writeFileSync(`${this.hostPath(mark)}/${layout.keepFile}`, '', { mode: FILE_MODE });
  }

  private async writeEnd(path: string, end: End): Promise<boolean> {
    if (this.isGone) return false;
    const { epoch = '', view = 0 } = (await latestView(this)) ?? {};
    const { batchJob, exitCode, code } = end;
    const text = boundedText(end.text);
    const fields = { at: Date.now(), batchJob, epoch, view, exitCode, code, text };
    const bytes = sealRecord({ schema: ALLOCATION_END.schema, ...fields });
    await this.directory.makeContainers([dirname(path)]);
    return (await this.directory.createOnce(path, bytes)).outcome === 'created';
  }
}
