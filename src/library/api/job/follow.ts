/** `Job.follow`: yields each ending of a selected item once, when its output and files can be read. */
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
import { FlockstepError, storeError } from '../../../base/errors/errors.ts';
import { inlineBytesOf, stagedOf, type Result } from '../../../base/records/result.ts';
import { awaitEnd } from '../status/wait.ts';
import type { EndedResult, FollowOptions } from './types.ts';

type Dirs = Readonly<Record<'dir' | 'output', string>>;

const POLL_MS = 250;
const QUEUED_POLL_MS = 2_000;
/** After the last poll of the ledger, a result may take this long to appear on this host. */
const UNSEEN_MS_MAX = 10_000;

/** Turns the changes of the ledger into results, and keeps back those that are not due yet. */
class Endings {
  /** Selected items whose record or files this host does not see yet. */
  readonly unseen = new Map<string, EndedItem>();
  corrected: CorrectedValues = new Map();
  readonly #unselected = new Map<string, EndedItem>();
  /** The token of each item's last ending that was yielded. */
  readonly #yielded = new Map<string, number>();
  readonly #rows: ResultRows;

  constructor(rows: ResultRows) {
    this.#rows = rows;
  }

  *apply(change: ItemChange): Generator<EndedResult> {
    const { item } = change;
    const kept = this.unseen.get(item) ?? this.#unselected.get(item);
    this.unseen.delete(item);
    this.#unselected.delete(item);
    if (change.kind === 'ended') yield* this.#offer(change, false);
    else if (change.kind === 'selection' && kept !== undefined)
      yield* this.#offer({ ...kept, isCurrent: change.isCurrent }, false);
  }

  /** A master that has died after a commit leaves the files in their stage until the next run. */
  *retry(acceptsStaged: boolean): Generator<EndedResult> {
    for (const ended of this.unseen.values()) yield* this.#offer(ended, acceptsStaged);
  }

  *#offer(ended: EndedItem, acceptsStaged: boolean): Generator<EndedResult> {
    const { item, token, isCurrent } = ended;
    // After the return to a retained result, the tokens that followed it are granted again.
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
    const isWhole =
      record === null ||
      records.isPublished(record) ||
      (acceptsStaged && stagedOf(record).every((file) => pathOf(file) !== ''));
    if (!isWhole) return null;
    const read = async (stream?: Result['stdout' | 'stderr']): Promise<Buffer> => {
      if (stream === undefined) return Buffer.alloc(0);
      if (stream.file === undefined) return inlineBytesOf(stream);
      return readFile(pathOf(stream.file)).catch((error: unknown) => {
        throw storeError('read', `the output of ${record?.name ?? ended.item}`, error);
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

/** Yields what is still unseen after the last poll of the ledger. Throws E_RECORD if it stays so. */
async function* lateResults(
  endings: Endings,
  clock: Clock,
  signal?: AbortSignal,
): AsyncGenerator<EndedResult> {
  for (let waitedMs = 0; waitedMs < UNSEEN_MS_MAX && endings.unseen.size > 0; waitedMs += POLL_MS) {
    await clock.sleep(POLL_MS, signal);
    signal?.throwIfAborted();
    yield* endings.retry(false);
  }
  yield* endings.retry(true);
  const [missing] = endings.unseen.values();
  if (missing === undefined) return;
  const name = endedResult(missing).name ?? missing.item;
  throw new FlockstepError(
    'E_RECORD',
    `the result of ${name}, or a file of it, is missing from the output directory`,
  );
}

/** Yields the results until `over` aborts, and those of one more poll. */
const resultsReader = ({ dir, output }: Dirs, { fields = false, signal }: FollowOptions) => {
  const directory = openCoordinationForReading(dir);
  const ports = portsOf(directory);
  const { clock } = ports;
  const follower = new LedgerFollower(ports);
  const endings = new Endings(new ResultRows({ output, fields }));
  return async function* (over: AbortSignal): AsyncGenerator<EndedResult> {
    // Until a master of a new submission lists its inputs, the ledger selects those of the run before.
    while (!over.aborted && (await QueuedJob.open(directory)) !== null)
      await clock.sleep(QUEUED_POLL_MS, over);
    for (let isLast = false; !isLast; await clock.sleep(POLL_MS, over)) {
      isLast = over.aborted;
      let readAt: number | undefined;
      for await (const change of follower.changes()) {
        // A step stores corrected values before it selects their items, so each shard that has been
        // read further may need newer ones.
        const position = follower.states().reduce((sum, { number }) => sum + number, 0);
        if (position !== readAt)
          endings.corrected = await readCorrectedValues({ directory, epoch: follower.epoch ?? '' });
        readAt = position;
        yield* endings.apply(change);
      }
      yield* endings.retry(false);
    }
    yield* lateResults(endings, clock, signal);
  };
};

/** `requests` counts the program's requests. One that it makes within the loop may revive the job. */
export async function* followResults(
  dirs: Dirs,
  options: FollowOptions,
  requests: () => number,
): AsyncGenerator<EndedResult, void, void> {
  const { signal, wait = true } = options;
  const resultsUntil = resultsReader(dirs, options);
  for (;;) {
    signal?.throwIfAborted();
    const before = requests();
    const over = new AbortController();
    const end = (): void => over.abort();
    const verdict = wait ? awaitEnd(dirs.dir, { signal: over.signal }) : Promise.resolve(null);
    const settled = verdict.then(end, end);
    signal?.addEventListener('abort', end);
    try {
      for await (const result of resultsUntil(over.signal)) {
        signal?.throwIfAborted();
        yield result;
      }
    } finally {
      signal?.removeEventListener('abort', end);
      end();
      await settled;
    }
    signal?.throwIfAborted();
    const error = (await verdict)?.error;
    if (wait && requests() !== before) continue;
    if (error) throw error;
    return;
  }
}
