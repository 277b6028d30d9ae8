/**
 * Lists one directory while other processes may create, replace and remove files in it.
 *
 * Each name is returned once, and a file that disappears during the listing hides no other file.
 * Node's errors are passed on unchanged, so that each caller can interpret an absent or unreadable
 * directory.
 */
import { opendirSync, type Dirent } from 'node:fs';
import { opendir } from 'node:fs/promises';
import { errnoOf } from '../../base/errors/errors.ts';
import { callsFor } from './file-calls.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { fileLanes } from './lanes.ts';
import { retryInputRead } from './presence.ts';

export interface ListedEntry {
  readonly bytes: Buffer;
  readonly entry: Dirent;
}

/** The number of names that Node reads in one call. */
const BATCH_NAMES = 256;
/**
 * The listing yields to the event loop this often, so that a large directory delays no heartbeat.
 */
const ENTRIES_PER_TURN = 512;

export const yieldToEventLoop = (): Promise<void> =>
  new Promise((resolve) => setImmediate(resolve));

const TURN_MS = 10;
let yieldedAtMs = 0;

/**
 * Yields to the event loop at most once per `TURN_MS`. Use it in a long series of synchronous
 * calls, where yielding after each would cost too much.
 */
export const yieldIfDue = (): Promise<void> | undefined =>
  performance.now() - yieldedAtMs < TURN_MS
    ? undefined
    : yieldToEventLoop().then(() => void (yieldedAtMs = performance.now()));

/**
 * Some file systems list names without types, so Node calls lstat on each. If one file has just
 * disappeared, the resulting error discards its whole batch, and the directory must be reread one
 * name at a time.
 */
const isVanishedEntry = (error: unknown): boolean =>
  errnoOf(error) === 'ENOENT' && (error as NodeJS.ErrnoException).syscall === 'lstat';

/**
 * Reads a directory in batches. Returns null if a vanished file caused a batch to be lost.
 *
 * If the file system omits the type of an entry, Node calls lstat on it. `readdir` is avoided
 * because it would queue all those calls at once, delaying the master's other file operations. NFS
 * often omits the types in a large directory: it fetches them only while a process is also looking
 * up names there.
 */
const readEntries = async (
  path: string | Buffer,
  batchSize: number,
): Promise<ListedEntry[] | null> => {
  const listed = new Map<string, ListedEntry>();
  // Names are read as bytes, because they need not be UTF-8. Node's types lack this option.
  const options = { encoding: 'buffer' as BufferEncoding, bufferSize: batchSize };
  const { isQuick } = callsFor(path);
  const directory = isQuick ? opendirSync(path, options) : await opendir(path, options);
  try {
    for (let count = 1; ; count++) {
      let entry: Dirent | null;
      try {
        entry = isQuick ? directory.readSync() : await directory.read();
      } catch (error) {
        if (!isVanishedEntry(error)) throw error;
        if (batchSize > 1) return null;
        continue;
      }
      if (entry === null) return [...listed.values()];
      const bytes = entry.name as unknown as Buffer;
      listed.set(bytes.toString('latin1'), { bytes, entry });
      if (count % ENTRIES_PER_TURN === 0) await yieldToEventLoop();
    }
  } finally {
    if (isQuick) directory.closeSync();
    else await directory.close();
  }
};

export const listEntries = (path: string | Buffer): Promise<ListedEntry[]> =>
  retryInputRead(
    async () => (await readEntries(path, BATCH_NAMES)) ?? (await readEntries(path, 1)) ?? [],
  );

/**
 * Like `listEntries`, but returns only the names. The path and the names may contain non-UTF-8
 * bytes, encoded as in base/strings/bytes.ts.
 */
export const listEntryNames = async (path: string): Promise<string[]> =>
  (await listEntries(bytesOfText(path))).map(({ bytes }) => textOfBytes(bytes));

/** Runs `examine` on several entries concurrently. The results are in the order of the entries. */
export const examineEach = <Entry, Status>(
  entries: Iterable<Entry>,
  examine: (entry: Entry) => Promise<Status>,
): Promise<[Entry, Status][]> =>
  mapConcurrently(entries, fileLanes, async (entry): Promise<[Entry, Status]> => {
    const pause = yieldIfDue();
    if (pause !== undefined) await pause;
    return [entry, await examine(entry)];
  });
