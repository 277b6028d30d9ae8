/**
 * Implements `--print` and `--joblog`: prints the whole output of each finished command without
 * interleaving, and adds a line to the job log. `--print` also prints the stored output of the
 * selected items that the run does not execute (unprinted.ts), unless it appends to a file, which
 * already holds what earlier runs have printed.
 *
 * If standard output is consumed slowly, the job is not delayed, and memory use stays bounded:
 * queued output beyond WAITING_BYTES_MAX is moved to files, and long output is streamed. A failed
 * write does not stop the job. Instead, flockstep exits with an error at the end
 * (frontends/terminal/output.ts), and the next run warns that some output is missing
 * (output-gaps.ts).
 */
import { resolve } from 'node:path';
import { writeFileSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import {
  FlockstepError,
  refuseUsage,
  storeErrorWithAdvice,
  wrapFileError,
} from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { RealDirectory } from '../../host/fs/directory.ts';
import { LockProcess } from '../../host/fs/locks/lock-process.ts';
import { printable, shellWords } from '../../base/strings/words.ts';
import type { MasterMessage } from '../../base/records/generated/master-message.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { JoblogLock } from '../../display/monitoring/joblog-lock.ts';
import { Joblog } from '../../display/monitoring/joblog.ts';
import { InOrder } from '../../display/monitoring/order.ts';
import {
  gapWarning,
  findMastersWithGaps,
  removeMarker,
  type MasterId,
  type OutputFlag,
} from '../../display/monitoring/output-gaps.ts';
import { DATA, failureWarning, recordWriteFailure } from '../terminal/output.ts';
import type { Settings } from '../../library/options/settings.ts';
import {
  outputFlagsOf,
  saveForPrinting,
  type EndedCommand,
  type ItemOutputOptions,
} from '../../display/monitoring/ended-items.ts';
import type { SharedTerminal } from './terminal.ts';
import { locksOfKind } from '../../base/ports/locks.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';
import { streams } from '../terminal/streams.ts';
import { NEWLINE, printStream, type ItemOutput } from '../terminal/item-output.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import { outageTimeoutOf } from '../../coordinator/members/outage-policy.ts';
import { COORDINATION_DIRECTORY } from '../../host/fs/job-links.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import { appendsToFile } from '../../host/process/open-flags.ts';
import { UnprintedResults } from './unprinted.ts';

const WAITING_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Returns null if neither --print nor --joblog is given. Throws E_USAGE for conflicting flags.
 * `hasSinglePrinter` is true if a single process prints the output of all masters.
 */
export const requestedOutput = (
  values: FlagValues,
  hasSinglePrinter: boolean,
): ItemOutputOptions | null => {
  const { tag = false, 'keep-order': keepOrder = false, joblog = null } = values;
  const print = values.print === true || keepOrder;
  if (print && values.json === true)
    refuseUsage('--print and --json are mutually exclusive: both write to standard output');
  if (tag && !print) refuseUsage('--tag requires --print');
  if (keepOrder && !hasSinglePrinter)
    refuseUsage(
      '--keep-order works only with `flockstep run` on a single host, ' +
        'because independently started masters cannot merge their output',
    );
  return print || joblog !== null ? { print, keepOrder, tag, joblog } : null;
};

type Context = Settings & { readonly terminal: SharedTerminal };

/** Whether this process starts all masters of the run, and so prints for all of them. */
export const hasAllMasters = ({ master, localMasters }: Settings): boolean =>
  master.size === localMasters && !master.join;

/** The shell-quoted `results` command that prints the output of all current items. */
const resultsPrintCommand = (settings: Settings, tag: boolean): string =>
  shellWords([...resultsCommandOf(settings), '--print', ...(tag ? ['--tag'] : [])]);

const resultsCommandOf = ({ output, outputAsTyped, dir }: Settings): string[] => [
  'flockstep',
  'results',
  ...(resolve(dir) === resolve(output, COORDINATION_DIRECTORY) ? [] : ['--dir', dir, '--output']),
  outputAsTyped.startsWith('-') ? `./${outputAsTyped}` : outputAsTyped,
];

/** An exploration stores no output. */
const printsStoredOutput = ({ print }: ItemOutputOptions, { master }: Settings): boolean => {
  const { fd } = streams.stdout;
  return print && master.explore === undefined && (fd === undefined || !appendsToFile(fd));
};

const removeSavedFiles = async ({ stdout, stderr }: EndedCommand): Promise<void> => {
  for (const { file } of [stdout, stderr])
    if (file?.isOwn === true) await unlink(file.path).catch(ignoreFailure);
};

export class Outputs {
  private readonly requested: ItemOutputOptions;
  private readonly context: Context;
  private readonly joblog: Joblog | null;
  private readonly order: InOrder<EndedCommand> | null;
  /** Resolves when all output queued so far has been printed. */
  private printQueue: Promise<void> = Promise.resolve();
  /** The size of the output that is held in memory until it is printed. */
  private waitingBytes = 0;
  /** Null if only the output of this run's commands is printed. */
  private readonly unprinted: UnprintedResults | null;
  /** With --keep-order, the position that follows the last item queued for printing. */
  private nextPosition = 1;
  private hasFoundedRun = false;
  /** The IDs (incarnations) of the masters whose output this process writes. */
  private readonly ownIncarnations = new Set<string>();
  /** The masters in `ownIncarnations` that have sent the output of all their items. */
  private readonly completeMasters: MasterId[] = [];
  private readonly failedFlags = new Set<OutputFlag>();
  /**
   * The kind of file lock that the masters use, such as flock. The lock that serializes writes to
   * the job log must be of the same kind.
   */
  private lock: LockKind | null = null;
  /**
   * The job's epoch, saved for `startJoblog` when the first master reports it. It is then reset to
   * null, so that the job log is opened only once.
   */
  private epochOfJoblog: string | null = null;
  private isEnding = false;

  constructor(requested: ItemOutputOptions, context: Context) {
    this.requested = requested;
    this.context = context;
    this.joblog =
      requested.joblog === null
        ? null
        : new Joblog(requested.joblog, (failure) => this.fail('joblog', failure));
    this.order = requested.keepOrder
      ? new InOrder(context.localMasters, (ended) => this.queueInOrder(ended))
      : null;
    this.unprinted = printsStoredOutput(requested, context) ? new UnprintedResults(context) : null;
  }

  /** Call this before the masters start. */
  async prepare(): Promise<void> {
    const mayFoundRun = (this.context.master.rank ?? 0) === 0;
    if (mayFoundRun && !hasAllMasters(this.context)) await this.unprinted?.limitToFinished();
  }

  onEvent(event: MasterEvent): void {
    if (event.kind === 'joined' && event.rank === 0) this.onFounded();
  }

  /** Call this if one of this process's masters joins the run as root. */
  onFounded(): void {
    this.hasFoundedRun = (this.context.master.rank ?? 0) === 0;
  }

  onMessage(message: MasterMessage, master = 0): void {
    if (message.kind === 'open') this.order?.setFirstUnfinished(master, message.place ?? Infinity);
    else if (message.kind === 'lock') this.lock = message.lock;
    else if (message.kind === 'began') this.begin(message);
    else if (message.kind === 'complete') this.completeMasters.push(message);
    else if (message.kind === 'ended') this.add(message);
    this.startJoblog();
  }

  private begin({ epoch, incarnation }: MasterId): void {
    this.ownIncarnations.add(incarnation);
    if (this.ownIncarnations.size === 1) this.epochOfJoblog = epoch;
  }

  /**
   * Opens the job log once both the epoch and the lock type are known. A master may report them in
   * either order.
   */
  private startJoblog(): void {
    const { epochOfJoblog: epoch, lock: initialLock } = this;
    if (this.joblog === null || epoch === null || initialLock === null) return;
    this.epochOfJoblog = null;
    const { dir, master } = this.context;
    const callTimeoutMs = outageTimeoutOf(master) ?? master.clusterTimeoutMs;
    const locks = new LockProcess({ root: dir, callTimeoutMs });
    const ports = {
      // Do not validate the directory again. The master already has, and a transient error here
      // would not be retried.
      directory: new RealDirectory(resolve(dir)),
      locks: locksOfKind(locks, () => this.lock ?? initialLock),
    };
    this.joblog.begin(new JoblogLock(ports, epoch, master.memberTtlMs));
  }

  private add(message: EndedCommand): void {
    this.joblog?.add(message);
    if (!this.requested.print) return;
    if (this.unprinted?.claim(message) === false) {
      this.printQueue = this.printQueue.then(() => removeSavedFiles(message));
      return;
    }
    const ended = this.spillToFiles(message);
    if (this.order === null) this.queue(ended);
    else this.order.add(ended.position ?? ended.place, ended);
  }

  /** Records that the master will send no more messages. */
  onMasterEnd(master: number): void {
    this.order?.onMasterEnd(master);
  }

  /**
   * Resolves when all output is written. `exitCode` is that of the job, and `report` is null if no
   * master has sent one.
   */
  async end(exitCode: number, report: Report | null): Promise<void> {
    const isJobComplete = exitCode <= 1;
    this.isEnding = true;
    this.order?.end();
    if (!isJobComplete) for (const stream of Object.values(DATA)) stream.giveUpIfUnread();
    await Promise.all([this.printQueue, this.joblog?.close()]);
    if (isJobComplete && report !== null && report.view !== null) await this.printRest(report);
    for (const stream of Object.values(DATA))
      await stream.sync().catch((failure: FlockstepError) => this.fail('print', failure));
    if (this.ownIncarnations.size === 0) return;
    for (const flag of outputFlagsOf(this.requested))
      if (!this.failedFlags.has(flag))
        await this.reportGaps(flag, isJobComplete).catch((error: unknown) =>
          this.fail(
            flag,
            storeErrorWithAdvice(
              'check for missing output in',
              this.context.dir,
              error,
              `the output of --${flag} may be incomplete`,
            ),
          ),
        );
  }

  /**
   * Warns if another master may have exited before writing all its output for `flag`. Such a master
   * leaves a marker file behind (output-gaps.ts). The markers are removed once the job is complete,
   * so that the warning is not repeated after that.
   */
  private async reportGaps(flag: OutputFlag, isJobComplete: boolean): Promise<void> {
    const { dir } = this.context;
    for (const master of this.completeMasters) await removeMarker(dir, master, flag);
    const gaps = await findMastersWithGaps(dir, flag, this.ownIncarnations);
    if (gaps.length === 0) return;
    const resultsCommand =
      flag === 'print'
        ? resultsPrintCommand(this.context, this.requested.tag)
        : shellWords(resultsCommandOf(this.context));
    const fillsGaps = flag === 'print' && this.unprinted !== null && hasAllMasters(this.context);
    if (!fillsGaps) this.warn(gapWarning(flag, resultsCommand));
    if (isJobComplete) for (const master of gaps) await removeMarker(dir, master, flag);
  }

  private async printRest(report: Report): Promise<void> {
    const { unprinted } = this;
    if (unprinted === null || !(this.hasFoundedRun || hasAllMasters(this.context))) return;
    await this.printStored(unprinted.rest(report));
    if ((await unprinted.conclude()) || report.exitCode !== 0) return;
    const message = 'the output of --print is incomplete, because some results could not be read';
    this.fail('print', new FlockstepError('E_INCOMPLETE', message, { details: { remedy: null } }));
  }

  private async printStored(outputs: AsyncIterable<ItemOutput>): Promise<void> {
    const canPrint = (): boolean => !DATA.stdout.isClosed && !this.failedFlags.has('print');
    try {
      for await (const output of canPrint() ? outputs : []) {
        await this.context.terminal.lend(() => this.print(output));
        if (!canPrint()) return;
      }
    } catch (thrown) {
      const error = wrapFileError(thrown);
      if (!(error instanceof FlockstepError)) throw error;
      this.fail('print', error);
    }
  }

  /**
   * Prints even with --quiet, because this is the only indication that the output is incomplete.
   */
  private warn(text: string): void {
    this.context.terminal.write(`flockstep: warning: ${printable(text)}\n`);
  }

  private fail(flag: OutputFlag, failure: FlockstepError): void {
    if (this.failedFlags.has(flag)) return;
    this.failedFlags.add(flag);
    recordWriteFailure(failure);
    if (!this.context.quiet && !this.isEnding) this.context.terminal.write(failureWarning(failure));
  }

  private spillToFiles(ended: EndedCommand): EndedCommand {
    const move = (stream: EndedCommand['stdout']): EndedCommand['stdout'] => {
      const length = stream.base64.length;
      if (length === 0 || this.waitingBytes + length <= WAITING_BYTES_MAX) {
        this.waitingBytes += length;
        return stream;
      }
      const bytes = Buffer.from(stream.base64, 'base64');
      try {
        const path = saveForPrinting(this.context.output, (target) => writeFileSync(target, bytes));
        return { ...stream, base64: '', file: { path, bytes: bytes.length, isOwn: true } };
      } catch (error) {
        const advice = 'use `flockstep results --print` to see the output that --print missed';
        this.fail(
          'print',
          storeErrorWithAdvice('buffer output in', this.context.output, error, advice),
        );
        return { bytes: 0, base64: '', file: null };
      }
    };
    return { ...ended, stdout: move(ended.stdout), stderr: move(ended.stderr) };
  }

  /** A position that `InOrder` has skipped may belong to an item that an earlier run finished. */
  private queueInOrder(ended: EndedCommand): void {
    const { unprinted } = this;
    const position = ended.position ?? ended.place ?? 0;
    if (unprinted !== null && position > this.nextPosition)
      this.printQueue = this.printQueue.then(() => this.printStored(unprinted.before(position)));
    this.nextPosition = Math.max(this.nextPosition, position + 1);
    this.queue(ended);
  }

  private queue(ended: EndedCommand): void {
    this.printQueue = this.printQueue.then(async () => {
      if (ended.stdout.bytes + ended.stderr.bytes > 0)
        await this.context.terminal.lend(() => this.print(ended));
      await removeSavedFiles(ended);
      this.waitingBytes -= ended.stdout.base64.length + ended.stderr.base64.length;
    });
  }

  /** Returns whether the terminal's cursor is at the start of a line afterwards. */
  private async print(ended: ItemOutput): Promise<boolean> {
    let isAtLineStart = true;
    for (const stream of ['stdout', 'stderr'] as const) {
      const last = await printStream(ended, stream, this.requested.tag).catch(
        (failure: FlockstepError) => {
          this.fail('print', failure);
          return null;
        },
      );
      if (last !== null && streams[stream].isTTY) isAtLineStart = last === NEWLINE;
    }
    return isAtLineStart;
  }
}
