/**
 * Periodically samples the resident memory of sets of processes, and compares each set with a
 * limit. This needs neither root privileges nor control groups. RLIMIT_AS and RLIMIT_DATA are
 * unsuitable: they count reserved address space, of which a sanitizer takes terabytes, and
 * exceeding them merely makes an allocation fail.
 *
 * Mapped files do not count, because the kernel can drop their pages. A page that several processes
 * of a set share counts once.
 *
 * A brief peak between two samples may go unnoticed.
 */
import { readProcFile, threadsOf } from '../../process/process-tree.ts';

/**
 * The fastest expected growth of memory use, 4 GB per second. The next sample is scheduled for the
 * time at which the largest set would reach the limit at this rate.
 */
const GROWTH_BYTES_PER_MS = 4_000_000;
const PAUSE_MS = { least: 5, most: 250 };
/**
 * Limits the overhead: the pause after a sample is at least this multiple of the time that the
 * sample took, up to PAUSE_MS.most.
 */
const PAUSE_FACTOR = 4;

/**
 * Sums the KiB values in the matching lines of a /proc file, and returns bytes. Null if no line
 * matches.
 */
const sumBytes = (text: string, lines: RegExp): number | null => {
  const kibibytes = Array.from(text.matchAll(lines), (match) => Number(match[1]));
  return kibibytes.length === 0 ? null : 1024 * kibibytes.reduce((sum, each) => sum + each);
};

/**
 * Reads a process's memory statistics from /proc. If its main thread has exited, they appear only
 * in the files of the other threads.
 */
const readMemoryFile = (pid: number, name: string): string => {
  const describesMemory = (text: string): boolean => /^(?:Vm)?RSS:/im.test(text);
  const ofMain = readProcFile(pid, name);
  if (describesMemory(ofMain)) return ofMain;
  for (const thread of threadsOf(pid)) {
    const text = readProcFile(pid, `task/${thread}/${name}`);
    if (describesMemory(text)) return text;
  }
  return '';
};

const residentBytes = (pid: number): number => {
  const status = readMemoryFile(pid, 'status');
  return sumBytes(status, /^Rss(?:Anon|Shmem):\s+(\d+)/gm) ?? 0;
};

/**
 * Returns the proportional set size (PSS), in which each page is divided among the processes that
 * map it. This is slow, because the kernel walks all pages.
 */
const proportionalBytes = (pid: number): number => {
  const rollup = readMemoryFile(pid, 'smaps_rollup');
  // Linux reports Pss by page type only since 5.3.
  const bytes = sumBytes(rollup, /^Pss_(?:Anon|Shmem):\s+(\d+)/gm);
  return bytes ?? Math.min(residentBytes(pid), sumBytes(rollup, /^Pss:\s+(\d+)/gm) ?? Infinity);
};

const total = (counts: readonly number[]): number => counts.reduce((sum, each) => sum + each, 0);

/**
 * Measures a set's memory. Deduplicating shared pages is expensive, so it is done only when it
 * could change whether the set exceeds the limit.
 */
const measureSet = (pids: readonly number[], limitBytes: number) => {
  const sizes = pids.map(residentBytes);
  const largest = Math.max(0, ...sizes);
  if (largest > limitBytes) return { bytes: largest, isCertain: true };
  if (total(sizes) <= limitBytes) return { bytes: total(sizes), isCertain: true };
  // This total is uncertain, and needs a second sample to confirm it: between vfork and exec,
  // parent and child both report all of the parent's pages.
  return { bytes: Math.max(largest, total(pids.map(proportionalBytes))), isCertain: false };
};

export interface MemoryWatchOptions {
  readonly limitBytes: number;
  /**
   * Returns the pids of each set, and is called for every sample. The limit applies to each set
   * separately.
   */
  readonly sets: () => readonly (readonly number[])[];
  /** Called in each sample for as long as the set is above the limit. */
  readonly onAbove: (pids: readonly number[], bytes: number) => void;
  /** Called after each sample with the memory use of the largest set. */
  readonly onSample?: (bytes: number) => void;
  /** Lowers the longest pause between two samples, which is otherwise `PAUSE_MS.most`. */
  readonly pauseMsMax?: number;
  /**
   * A fixed sampling interval instead of the adaptive one, for callers that can tolerate late
   * detection.
   */
  readonly fixedPauseMs?: number;
}

/** Starts sampling, and returns a function that stops it. */
export const watchMemory = (options: MemoryWatchOptions): (() => void) => {
  const { limitBytes, sets, onAbove, onSample, pauseMsMax = Infinity } = options;
  let timer: NodeJS.Timeout | null = null;
  let wasAbove = false;
  const schedule = (bytes: number, sampleMs: number): void => {
    const dueMs = Math.max((limitBytes - bytes) / GROWTH_BYTES_PER_MS, PAUSE_FACTOR * sampleMs);
    const pauseMs = Math.max(PAUSE_MS.least, Math.min(PAUSE_MS.most, pauseMsMax, dueMs));
    timer = setTimeout(sample, options.fixedPauseMs ?? pauseMs).unref();
  };
  const sample = (): void => {
    const startedMs = performance.now();
    let largest = 0;
    for (const pids of sets()) {
      const { bytes, isCertain } = measureSet(pids, limitBytes);
      if (bytes > limitBytes && (isCertain || wasAbove)) onAbove(pids, bytes);
      largest = Math.max(largest, bytes);
    }
    wasAbove = largest > limitBytes;
    onSample?.(largest);
    if (timer !== null) schedule(largest, performance.now() - startedMs);
  };
  schedule(0, 0);
  return () => {
    clearTimeout(timer ?? undefined);
    timer = null;
  };
};
