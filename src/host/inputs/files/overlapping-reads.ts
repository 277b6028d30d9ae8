/**
 * Reads several inputs concurrently, and yields the results in input order. Later inputs may
 * overtake a stalled read, because tiered storage can take minutes to recall a file.
 */
import { randomInt } from 'node:crypto';

/**
 * The maximum number of concurrent reads. It is below the number of threads available for inputs,
 * so that stalled reads leave some free.
 */
const READS_MAX = 24;
const STALL_MS = 2_000;

/**
 * Resolves to true if `bytesRead` stops increasing for `STALL_MS` before `task` settles, and
 * otherwise to false.
 */
export const detectStall = (task: Promise<unknown>, bytesRead: () => number): Promise<boolean> =>
  new Promise((resolve) => {
    let last = bytesRead();
    const end = (hasStalled: boolean): void => {
      clearInterval(timer);
      resolve(hasStalled);
    };
    const timer = setInterval(() => {
      if (bytesRead() === last) end(true);
      last = bytesRead();
    }, STALL_MS);
    task.then(
      () => end(false),
      () => end(false),
    );
  });

interface Read<Entry> {
  readonly entry: Promise<Entry | null>;
  /** Never rejects. */
  readonly ended: Promise<void>;
  hasEnded: boolean;
  isStalled: boolean;
}

class PendingReads<Entry> {
  readonly all: Read<Entry>[] = [];
  private readonly bytesRead: () => number;
  private onEnd = (): void => undefined;

  constructor(bytesRead: () => number) {
    this.bytesRead = bytesRead;
  }

  add(entry: Promise<Entry | null>): void {
    const end = (): void => {
      read.hasEnded = true;
      this.onEnd();
    };
    const read = { entry, ended: entry.then(end, end), hasEnded: false, isStalled: false };
    this.all.push(read);
  }

  /**
   * Removes the oldest read, skipping any that are still stalled, and returns its entry or throws
   * its error. If that read has not finished, nothing is removed: the call waits until any read
   * finishes or all have stalled, and returns null.
   */
  async take(): Promise<Entry | null> {
    const at = this.all.findIndex(({ hasEnded, isStalled }) => hasEnded || !isStalled);
    const read = this.all[at];
    if (read?.hasEnded === true) {
      this.all.splice(at, 1);
      return read.entry;
    }
    const anyEnd = new Promise<void>((resolve) => (this.onEnd = resolve));
    if (await detectStall(anyEnd, this.bytesRead))
      for (const each of this.all) each.isStalled = true;
    return null;
  }
}

export interface ConcurrentReadOptions<File, Entry> {
  /** Reads one file. Resolves to null to skip it. */
  readonly read: (file: File) => Promise<Entry | null>;
  /** A counter that increases while a long read makes progress. */
  readonly bytesRead?: () => number;
  /**
   * Whether a file takes long to read. Such files are read last and in random order, so that two
   * masters rarely read the same one at the same time.
   */
  readonly isLong?: (file: File) => Promise<boolean>;
}

/**
 * Yields the entries of the files. Waits for all reads before it finishes, even on an early exit,
 * because a read may be writing a copy into the job.
 */
export async function* readConcurrently<File, Entry>(
  files: AsyncIterable<File> | Iterable<File>,
  { read, bytesRead = () => 0, isLong }: ConcurrentReadOptions<File, Entry>,
): AsyncIterable<Entry> {
  const reads = new PendingReads<Entry>(bytesRead);
  const deferredFiles: File[] = [];
  const readUnlessLong = async (file: File): Promise<Entry | null> => {
    if (isLong === undefined || !(await isLong(file))) return read(file);
    deferredFiles.splice(randomInt(deferredFiles.length + 1), 0, file);
    return null;
  };
  try {
    for await (const file of files) {
      reads.add(readUnlessLong(file));
      while (reads.all.length >= READS_MAX) {
        const entry = await reads.take();
        if (entry !== null) yield entry;
      }
    }
    while (reads.all.length + deferredFiles.length > 0) {
      // Long files are read one at a time, unless all open reads have stalled.
      const file =
        reads.all.length < READS_MAX && reads.all.every(({ isStalled }) => isStalled)
          ? deferredFiles.pop()
          : undefined;
      if (file !== undefined) reads.add(read(file));
      const entry = await reads.take();
      if (entry !== null) yield entry;
    }
  } finally {
    await Promise.all(reads.all.map(({ ended }) => ended));
  }
}
