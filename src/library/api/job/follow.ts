/**
 * Implements `Job.follow`. Each time a selected item finishes, its result is yielded once, as soon
 * as its output and files are readable.
 */
import { readFile } from 'node:fs/promises';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import {
  readCorrectedValues,
  type CorrectedValues,
} from '../../../jobs/reader/corrected-values.ts';
import { portsOf } from '../../../jobs/reader/open.ts';
import { endedResult, ResultRows } from '../../../jobs/reader/results/rows.ts';
import { LedgerFollower } from '../../../runner/ledger/follower.ts';
import type { EndedItem, ItemChange } from '../../../runner/ledger/shard/follower.ts';
import type { Clock } from '../../../base/ports/clock.ts';
import { FlockstepError, storeErrorWithAdvice } from '../../../base/errors/errors.ts';
import { inlineBytesOf, stagedFilesOf, type Result } from '../../../base/records/result.ts';
import { waitForOutcome } from '../status/job-outcome.ts';
import type { EndedResult, FollowOptions } from './types.ts';

type Dirs = Readonly<Record<'dir' | 'output', string>>;

const POLL_MS = 250;
const QUEUED_POLL_MS = 2_000;
/** After the last poll of the ledger, a result may take this long to appear on this host. */
const VISIBILITY_WAIT_MS = 10_000;

/**
 * Converts ledger changes into results. A result is held back while its item is not selected or its
 * files are not yet visible.
 */
class ResultBuffer {
  /** Selected items whose record or files are not yet visible on this host. */
  readonly unseen = new Map<string, EndedItem>();
  /**
   * Column values, by item, that have changed since the item ran without making its result
   * outdated. They are reported instead of the values in the ledger.
   */
  corrected: CorrectedValues = new Map();
  /** Finished items outside the current selection, kept in case they are selected later. */
  readonly #unselected = new Map<string, EndedItem>();
  /** For each item, the lease token of the last result that was yielded. */
  readonly #yielded = new Map<string, number>();
  readonly #rows: ResultRows;

  constructor(rows: ResultRows) {
    this.#rows = rows;
  }

  *apply(change: ItemChange): Generator<EndedResult> {
    const { item } = change;
    const heldBack = this.unseen.get(item) ?? this.#unselected.get(item);
    this.unseen.delete(item);
    this.#unselected.delete(item);
    if (change.kind === 'ended') yield* this.#yieldOrHoldBack(change, false);
    else if (change.kind === 'selection' && heldBack !== undefined)
      yield* this.#yieldOrHoldBack({ ...heldBack, isCurrent: change.isCurrent }, false);
  }

  /**
   * Retries the results that were not yet visible. If `acceptsStaged` is true, a result is yielded
   * even though its files are still in the attempt's temporary (staging) directory. If a master
   * dies between committing a result and publishing it, the files stay there until the next run.
   */
  *retry(acceptsStaged: boolean): Generator<EndedResult> {
    for (const ended of this.unseen.values()) yield* this.#yieldOrHoldBack(ended, acceptsStaged);
  }

  *#yieldOrHoldBack(ended: EndedItem, acceptsStaged: boolean): Generator<EndedResult> {
    const { item, token, isCurrent } = ended;
    // A lower token means that the item has reverted to an earlier result. A later attempt may then
    // reuse the token that was last yielded, so forget that token, or the new result would be
    // mistaken for a duplicate.
    if (token < (this.#yielded.get(item) ?? 0)) this.#yielded.delete(item);
    if (this.#yielded.get(item) === token) return;
    const result = isCurrent ? this.#read(ended, acceptsStaged) : null;
    if (result === null) {
      (isCurrent ? this.unseen : this.#unselected).set(item, ended);
      return;
    }
    this.unseen.delete(item);
    this.#yielded.set(item, token);
    yield result;
  }

  #read(ended: EndedItem, acceptsStaged: boolean): EndedResult | null {
    const { records } = this.#rows;
    const record = records.ofEnded(ended);
    if (record === 'unseen') return null;
    const pathOf = ({ sha256 }: { readonly sha256: string }): string =>
      (record && records.contentPath(record, sha256)) ?? '';
    const isReadable =
      record === null ||
      records.isPublished(record) ||
      (acceptsStaged && stagedFilesOf(record).every((file) => pathOf(file) !== ''));
    if (!isReadable) return null;
    const read = async (stream?: Result['stdout' | 'stderr']): Promise<Buffer> => {
      if (stream === undefined) return Buffer.alloc(0);
      if (stream.file === undefined) return inlineBytesOf(stream);
      return readFile(pathOf(stream.file)).catch((error: unknown) => {
        throw storeErrorWithAdvice(
          'read',
          `the output of ${record?.name ?? ended.item}`,
          error,
          'the stored result may be lost',
        );
      });
    };
    const row = this.#rows.of(ended);
    return {
      ...row,
      parameters: this.corrected.get(ended.item) ?? row.parameters,
      status: ended.status,
      files: (record?.files ?? []).map((file) => ({
        name: file.name,
        path: pathOf(file),
        bytes: file.bytes,
        isLink: file.link === true,
      })),
      stdout: () => read(record?.stdout),
      stderr: () => read(record?.stderr),
    };
  }
}

/**
 * Waits for and yields the results that are still not visible after the last poll of the ledger.
 * Throws E_RECORD if one never appears.
 */
async function* lateResults(
  buffer: ResultBuffer,
  clock: Clock,
  signal?: AbortSignal,
): AsyncGenerator<EndedResult> {
  for (
    let waitedMs = 0;
    waitedMs < VISIBILITY_WAIT_MS && buffer.unseen.size > 0;
    waitedMs += POLL_MS
  ) {
    await clock.sleep(POLL_MS, signal);
    signal?.throwIfAborted();
    yield* buffer.retry(false);
  }
  yield* buffer.retry(true);
  const [missing] = buffer.unseen.values();
  if (missing === undefined) return;
  const name = endedResult(missing).name ?? missing.item;
  throw new FlockstepError(
    'E_RECORD',
    `the stored result of ${name} is missing or incomplete; to recreate it, run ` +
      '`flockstep verify --contents`, then run the job with --rerun changed',
  );
}

/**
 * Returns a generator function that yields results until `stopPolling` is aborted, and then polls
 * one last time.
 */
const resultsReader = ({ dir, output }: Dirs, { fields = false, signal }: FollowOptions) => {
  const directory = openCoordinationForReading(dir);
  const ports = portsOf(directory);
  const { clock } = ports;
  const follower = new LedgerFollower(ports);
  const buffer = new ResultBuffer(new ResultRows({ output, fields }));
  return async function* (stopPolling: AbortSignal): AsyncGenerator<EndedResult> {
    // Wait while the job is queued. Until a master of the new submission lists its inputs, the
    // ledger still has the previous run's selection.
    while (!stopPolling.aborted && (await QueuedJob.open(directory)) !== null)
      await clock.sleep(QUEUED_POLL_MS, stopPolling);
    for (let isLast = false; !isLast; await clock.sleep(POLL_MS, stopPolling)) {
      isLast = stopPolling.aborted;
      let reloadedAtPosition: number | undefined;
      for await (const change of follower.changes()) {
        // Results must be reported with their current column values, which the ledger may not have.
        // If only columns that the command does not use have changed, a pipeline step reuses the
        // result, and stores the new ("corrected") values outside the ledger.
        //
        // Reload those values whenever more of the ledger has been read. None can be missed,
        // because a step writes them before it selects their items in the ledger.
        const position = follower.states().reduce((sum, { number }) => sum + number, 0);
        if (position !== reloadedAtPosition)
          buffer.corrected = await readCorrectedValues({ directory, epoch: follower.epoch ?? '' });
        reloadedAtPosition = position;
        yield* buffer.apply(change);
      }
      yield* buffer.retry(false);
    }
    yield* lateResults(buffer, clock, signal);
  };
};

/**
 * Yields results until the job ends or, if `options.wait` is false, only those that exist now.
 *
 * `countRequests` returns how many requests, such as `add`, the program has made so far. A request
 * that the program makes while iterating over the results may restart a finished job, so following
 * continues if that number has changed.
 */
export async function* followResults(
  dirs: Dirs,
  options: FollowOptions,
  countRequests: () => number,
): AsyncGenerator<EndedResult, void, void> {
  const { signal, wait = true } = options;
  const resultsUntil = resultsReader(dirs, options);
  for (;;) {
    signal?.throwIfAborted();
    const requestsBefore = countRequests();
    const stopPolling = new AbortController();
    const end = (): void => stopPolling.abort();
    const outcome = wait
      ? waitForOutcome(dirs, { signal: stopPolling.signal })
      : Promise.resolve(null);
    const settled = outcome.then(end, end);
    signal?.addEventListener('abort', end);
    try {
      for await (const result of resultsUntil(stopPolling.signal)) {
        signal?.throwIfAborted();
        yield result;
      }
    } finally {
      signal?.removeEventListener('abort', end);
      end();
      await settled;
    }
    signal?.throwIfAborted();
    const error = (await outcome)?.error;
    if (wait && countRequests() !== requestsBefore) continue;
    if (error) throw error;
    return;
  }
}
