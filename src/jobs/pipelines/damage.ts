/**
 * Detects modification of an upstream job's stored files. A command receives large files as hard
 * links, so writing to one would damage the upstream result. Each is therefore checked before and
 * after the command.
 *
 * Reading a large file is slow, so its metadata decides whether it is read after the command:
 *
 * - If nothing has changed, the file is assumed to be intact.
 * - If the size, modification time or mode has changed, the content is verified.
 * - A change in the ctime alone is weak evidence, because creating or removing a link also updates
 *   it. It is ignored if other attempts have linked or unlinked the file meanwhile. Otherwise the
 *   content is verified, unless this master has already found the file intact with its present size
 *   and modification time.
 *
 * A write is therefore missed only if the command restores the size, modification time and mode.
 * `verify --contents` finds such writes.
 */
import type { BigIntStats } from 'node:fs';
import { changeBetween, freshStatusAsync } from '../../host/fs/file-stamp.ts';
import { verifyStoredFile, matchesRecordedStatus, type ContentFault } from '../store/damage.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { fileLanes } from '../../host/fs/lanes.ts';

interface StoredFile {
  readonly path: string;
  readonly size: number;
  readonly attributes?: Attributes;
}

const FILES_REMEMBERED = 4096;

/** The verification state of one file, shared by all of a master's attempts. */
class FileHistory {
  /** The number of hard links to the file that this master's attempts have created. */
  links = 0;
  private readonly path: string;
  /** The cached verification, and the file's status when it began. */
  private lastVerification: {
    readonly status: BigIntStats;
    readonly fault: Promise<ContentFault | null>;
  } | null = null;

  constructor(path: string) {
    this.path = path;
  }

  /**
   * Verifies the file's content. A successful check is cached until the size or modification time
   * changes.
   */
  verify(status: BigIntStats | null): Promise<ContentFault | null> {
    if (status === null) return verifyStoredFile(this.path);
    if (
      this.lastVerification !== null &&
      changeBetween(this.lastVerification.status, status) !== 'written'
    )
      return this.lastVerification.fault;
    const problem = verifyStoredFile(this.path);
    const forget = (): void => void (this.lastVerification = null);
    problem.then((found) => (found === null ? undefined : forget()), forget);
    this.lastVerification = { status, fault: problem };
    return problem;
  }
}

export class FileHistories {
  private readonly all = new BoundedMap<FileHistory>(FILES_REMEMBERED);

  of(path: string): FileHistory {
    return this.all.getOrCompute(path, () => new FileHistory(path));
  }
}

interface LinkedFile {
  readonly label: string;
  /** The file's status just after it was linked, before the command started. */
  readonly before: BigIntStats | null;
  readonly history: FileHistory;
  /** The value of `history.links` just after this link was made. */
  readonly links: number;
}

const checkSinceLink = async (
  path: string,
  { before, history, links }: LinkedFile,
): Promise<ContentFault | null> => {
  const now = await freshStatusAsync(path);
  if (before === null || now === null || before.mode !== now.mode) return verifyStoredFile(path);
  const change = changeBetween(before, now);
  const wasRelinked = before.nlink !== now.nlink || history.links !== links;
  return change === 'none' || (change === 'touched' && wasRelinked) ? null : history.verify(now);
};

/** Checks the upstream files that one attempt receives. */
export class DamageCheck {
  private readonly histories: FileHistories;
  private readonly verifiedPaths = new Set<string>();
  private readonly linked = new Map<string, LinkedFile>();

  constructor(histories: FileHistories) {
    this.histories = histories;
  }

  /**
   * Checks a file that is about to be linked. Its content is read only if its metadata differs from
   * that in the result record. Resolves to null if it is intact, otherwise to the problem.
   */
  async beforeLink({ path, size, attributes }: StoredFile): Promise<ContentFault | null> {
    const status = await freshStatusAsync(path);
    const isAsStored =
      status !== null && matchesRecordedStatus(status, { bytes: size, ...attributes });
    return isAsStored ? null : this.histories.of(path).verify(status);
  }

  async beforeCopy(path: string): Promise<ContentFault | null> {
    const problem = this.verifiedPaths.has(path) ? null : await verifyStoredFile(path);
    if (problem === null) this.verifiedPaths.add(path);
    return problem;
  }

  /**
   * Many attempts may copy the same large file, so it is verified only once per size and
   * modification time.
   */
  async beforeLargeCopy(path: string): Promise<ContentFault | null> {
    return this.histories.of(path).verify(await freshStatusAsync(path));
  }

  /** Call this after creating each link, because linking updates the file's ctime. */
  async afterLink(path: string, label: string): Promise<void> {
    const history = this.histories.of(path);
    const links = (history.links += 1);
    this.linked.set(path, { label, history, links, before: await freshStatusAsync(path) });
  }

  /**
   * Checks the hard-linked files after the command has exited. Resolves to a reason to fail the
   * attempt, or to null.
   */
  async afterCommand(): Promise<string | null> {
    const causes = await mapConcurrently(this.linked, fileLanes, async ([path, linked]) => {
      const problem = await checkSinceLink(path, linked);
      if (problem?.kind === 'damaged')
        return `${linked.label} was changed while the command ran (--rerun changed in that step recreates it)`;
      return problem === null || problem.kind === 'missing' ? null : `${path} ${problem.text}`;
    });
    // Sort to make the message deterministic, because the files were linked in no fixed order.
    return causes.filter((cause) => cause !== null).toSorted()[0] ?? null;
  }
}
