/**
 * Reports each item that has ended for good on this master, with its command's output, to `--print`
 * and `--joblog`.
 *
 * Guarantee: an item is reported once, after its result is decided. Not guaranteed: that it is
 * reported if the master is killed at that moment. output-gaps.ts detects that case.
 */
import { randomBytes } from 'node:crypto';
import { constants, copyFileSync, existsSync, linkSync, mkdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { withStoreError } from '../../base/errors/errors.ts';
import { handledElsewhere, ignoreFailure } from '../../base/errors/expected-failures.ts';
import { shellWords } from '../../base/strings/words.ts';
import type {
  Assignment,
  AttemptListener,
  CommandResult,
  SettledLease,
  Settlement,
} from '../../base/ports/workers.ts';
import type { MasterMessage } from '../../base/records/generated/master-message.ts';
import { outputLayout, PRINT_DIRECTORY } from '../../base/records/output-layout.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import { createMarkers, type MasterId, type OutputFlag } from './output-gaps.ts';
import { lineIn, shellLine } from '../../base/template/expansion.ts';
import { hasRawBytes } from '../../base/strings/bytes.ts';
import type { JobDirectories } from './notify.ts';
import { compact } from '../../base/records/collections.ts';

export interface OutputWishes {
  readonly print: boolean;
  readonly keepOrder: boolean;
  readonly tag: boolean;
  readonly joblog: string | null;
}

/** A tab would begin another column of the job log, and for many readers a return another line. */
const needsEscapes = (word: string): boolean => /[\t\r]/.test(word) || hasRawBytes(word);

export const flagsOf = ({ print, joblog }: OutputWishes): OutputFlag[] =>
  compact<OutputFlag>([print && 'print', joblog !== null && 'joblog']);

export type EndedCommand = Extract<MasterMessage, { kind: 'ended' }>;
type Stream = EndedCommand['stdout'];

/**
 * Lets `write` store an output that waits to be printed, and returns its path. `gc --retire` removes
 * what a killed run has left there.
 */
export const keepForPrinting = (output: string, write: (path: string) => void): string => {
  const path = join(output, PRINT_DIRECTORY, `${randomBytes(32).toString('hex')}-0`);
  withStoreError('keep output for --print in', dirname(path), () => {
    mkdirSync(dirname(path), { recursive: true });
    write(path);
  });
  return path;
};

const positionOf = ({ parameters = [] }: SettledLease): number | null => {
  const position = Number(parameters.find(({ name }) => name === '#')?.value);
  return Number.isSafeInteger(position) && position >= 0 ? position : null;
};

interface Ended {
  readonly assignment: Assignment;
  readonly result: CommandResult;
}

interface Receiver {
  readonly onMessage: (message: MasterMessage) => void;
}

export class EndedItems implements AttemptListener {
  private readonly wishes: OutputWishes;
  private readonly dirs: JobDirectories;
  private readonly receiver: Receiver;
  private readonly host = hostname().slice(0, 128);
  private master: MasterId | null = null;
  private beginning: Promise<void> = Promise.resolve();
  /** Commands that have ended and whose outcome is not yet known, by lease. */
  private readonly ended = new Map<string, Ended>();
  private hasSkipped = false;

  constructor(wishes: OutputWishes, dirs: JobDirectories, receiver: Receiver) {
    this.wishes = wishes;
    this.dirs = dirs;
    this.receiver = receiver;
  }

  begin(master: MasterId): Promise<void> {
    // A master that joins again begins once more, as another incarnation. The same one is a retry.
    if (master.incarnation !== this.master?.incarnation) this.reportComplete();
    this.ended.clear();
    this.hasSkipped = false;
    this.master = master;
    this.beginning = createMarkers(this.dirs.dir, master, flagsOf(this.wishes)).then(() =>
      this.receiver.onMessage({ schema: 'flockstep-told-v1', kind: 'began', ...master }),
    );
    return this.beginning;
  }

  commandEnded(assignment: Assignment, result: CommandResult): void {
    this.ended.set(`${result.item}-${result.token}`, { assignment, result });
  }

  settled(lease: SettledLease, settlement: Settlement): void {
    const key = `${lease.item}-${lease.token}`;
    const ended = this.ended.get(key);
    if (ended === undefined) return;
    if (settlement === 'published' || settlement === 'failed') this.report(lease, ended);
    // Another master has published this result, and does not report it.
    else if (settlement === 'duplicate') this.hasSkipped = true;
    this.ended.delete(key);
  }

  private report(lease: SettledLease, ended: Ended): void {
    const { result, assignment } = ended;
    this.receiver.onMessage({
      schema: 'flockstep-told-v1',
      kind: 'ended',
      item: lease.item,
      name: lease.name ?? null,
      place: positionOf(lease),
      ...(lease.position !== undefined && { position: lease.position }),
      command: lineIn(
        assignment.directory,
        (assignment.argv.some(needsEscapes) ? shellLine : shellWords)(assignment.argv),
      ),
      host: this.host,
      startedAt: result.startedAt ?? 0,
      durationMs: result.durationMs,
      exitStatus: result.startError === null ? result.exitStatus : 127,
      signal: result.signal,
      timedOut: result.timedOut,
      stdout: this.streamOf('stdout', ended),
      stderr: this.streamOf('stderr', ended),
    });
  }

  private streamOf(stream: 'stdout' | 'stderr', { assignment, result }: Ended): Stream {
    const { bytes, sha256 } = result[stream];
    const base64 = result[`${stream}Base64`] ?? '';
    const kept = result.spooled?.[stream] ?? null;
    if (!this.wishes.print) return { bytes, base64: '', file: null };
    if (kept === null || assignment.spool === undefined) return { bytes, base64, file: null };
    const { output } = this.dirs;
    const published = join(output, outputLayout.file(sha256));
    if (kept === bytes && existsSync(published))
      return { bytes, base64: '', file: { path: published, bytes, isOwn: false } };
    // The output was truncated or not published, and the stage that holds it is about to be removed.
    const staged = join(assignment.spool.directory, stream);
    const path = keepForPrinting(output, (target) => {
      try {
        linkSync(staged, target);
      } catch (error) {
        ignoreFailure(error);
        copyFileSync(staged, target, constants.COPYFILE_FICLONE);
      }
    });
    return { bytes, base64: '', file: { path, bytes: kept, isOwn: true } };
  }

  /** Call this when the master has ended. Reports `complete` unless a stored result may be unreported. */
  async end(): Promise<void> {
    // A failure of `begin` has ended the master, which reports it.
    await this.beginning.catch(handledElsewhere);
    this.reportComplete();
  }

  private reportComplete(): void {
    if (this.master !== null && !this.hasSkipped && this.ended.size === 0)
      this.receiver.onMessage({ schema: 'flockstep-told-v1', kind: 'complete', ...this.master });
  }

  onEvent(event: MasterEvent): void {
    if (event.kind === 'qualified' && event.lock !== undefined && this.wishes.joblog !== null)
      this.receiver.onMessage({ schema: 'flockstep-told-v1', kind: 'lock', lock: event.lock });
    if (!this.wishes.keepOrder || event.kind !== 'progress') return;
    const position = event.firstOpen?.() ?? 0;
    this.receiver.onMessage({
      schema: 'flockstep-told-v1',
      kind: 'open',
      place: position === Infinity ? null : position,
    });
  }
}
