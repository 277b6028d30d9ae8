/**
 * `logs`: prints the command's output for one item, or for the failed items, from the logs of all
 * masters. jobs/reader/logs/log-reader.ts reads the logs; this file resolves the query and formats
 * the entries.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { fetchFinishedItems } from '../../../runner/ledger/finished-items.ts';
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import {
  isDefiniteFailure,
  onDefiniteFailure,
  unlessFailing,
} from '../../../base/errors/expected-failures.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { layout } from '../../../base/records/layout.ts';
import { jsonText } from '../../../display/text/format.ts';
import { durationText, shellWords, plural, printable } from '../../../base/strings/words.ts';
import type { CompletionRecord } from '../../../runner/ledger/completions.ts';
import { shardOf, type ShardState } from '../../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import {
  extractLatest,
  extractLog,
  IndexedLogs,
  type LogEntry,
} from '../../../jobs/reader/logs/log-reader.ts';
import {
  findItems,
  matchesQuery,
  requiredSubstringOf,
  ID_CHARACTERS_MIN,
  isIdPrefix,
  findResults,
  rejectAmbiguousQuery,
  type FoundItem,
  type Searchable,
} from '../../../jobs/reader/results/item-query.ts';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { NO_MASTER_STARTED } from '../../../library/api/steering/queued.ts';
import { openJob, portsOf, readJobLedger } from '../../../jobs/reader/open.ts';
import { withLongOutput } from '../../../jobs/reader/logs/long-output.ts';
import { findStarted } from '../../../jobs/reader/logs/started-item.ts';
import { locateJobInOperands, type JobDirs } from '../../../jobs/reader/locate.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { namedDirs } from '../job-dirs.ts';
import { printData, printNotice } from '../../terminal/output.ts';
import type { FollowedEntry } from '../../../jobs/reader/logs/attempt-follower.ts';
import { BUFFERING_HINT, ItemFollower } from './logs-follow.ts';
import { readListing } from '../../../jobs/reader/results/results.ts';
import { sha256OfFile } from '../../../host/fs/content.ts';
import { listSortedNames } from '../../../host/fs/read.ts';

/** The log entry that ends an attempt, with the facts that `withLedgerFacts` adds. */
type AttemptEnd = Extract<LogEntry, { kind: 'end' }> & {
  readonly leftoversKilled?: true;
  readonly cause?: string;
  readonly suspendedMs?: number;
};
type Entry = Exclude<FollowedEntry, { kind: 'end' }> | AttemptEnd;
type AttemptStart = Extract<FollowedEntry, { kind: 'execution' }>;

/**
 * The epoch with the most recently modified log directory, or undefined if its logs have no
 * entries.
 */
const lastLoggedEpoch = (dir: string): string | undefined => {
  const modifiedAtMs = (epoch: string): number =>
    unlessFailing(() => statSync(join(dir, layout.logs(epoch))))?.mtimeMs ?? 0;
  const [latest] = listSortedNames(join(dir, layout.epochs)).sort(
    (a, b) => modifiedAtMs(b) - modifiedAtMs(a),
  );
  if (latest === undefined) return undefined;
  const [entry] = extractLog(dir, latest, () => true);
  return entry === undefined ? undefined : latest;
};

/**
 * Returns the requested epoch, or else the job's. If the job's records are damaged, falls back to
 * the most recent logs, which are still useful.
 */
const epochOf = async (dir: string, wanted: string | undefined): Promise<string> => {
  if (wanted !== undefined) {
    if (listSortedNames(join(dir, layout.epochs)).includes(wanted)) return wanted;
    throw new FlockstepError('E_EPOCH', `${dir} has no logs for epoch ${wanted.slice(0, 12)}…`, {
      details: { remedy: 'Correct the job ID given to --epoch, or omit the option.' },
    });
  }
  try {
    return (await openJob(dir, 'logs')).view.epoch;
  } catch (error) {
    const logged = isDefiniteFailure(error) ? lastLoggedEpoch(dir) : undefined;
    if (logged === undefined) throw error;
    return logged;
  }
};

const describeOutcome = (end: AttemptEnd): string => {
  const after = `after ${durationText(end.at)}`;
  if (end.startError !== null) return `could not be started: ${printable(end.startError)}`;
  if (end.cause === 'memory') return `ran out of memory ${after}`;
  if (end.timedOut) return `timed out ${after}`;
  return end.signal === null ? `exit ${end.exitStatus} ${after}` : `${end.signal} ${after}`;
};

type BytesPerStream = Record<'stdout' | 'stderr', number>;

/**
 * Returns a note for each stream of an attempt that could not be shown in full. `printed` is the
 * number of bytes shown. Long output is stored in a separate file to which the log refers, and
 * `referred` is that file's size according to the log.
 */
const missingOutputNotes = (
  end: AttemptEnd,
  printed: BytesPerStream,
  referred: BytesPerStream,
): string[] =>
  (['stdout', 'stderr'] as const).flatMap((stream) => {
    const { bytes, truncated } = end[stream];
    const left = bytes - printed[stream];
    if (left <= 0) return [];
    if (printed[stream] < referred[stream])
      return [
        `--- ${stream} had ${bytes} bytes, but ${left} are missing: ` +
          'the stored output file was removed or is damaged\n',
      ];
    const why = truncated
      ? `but not all were kept; run with a higher --max-output to keep more`
      : `but ${left} are missing from the job's log file, which is incomplete or damaged; ` +
        "the item's result is not affected";
    return [`--- ${stream} had ${bytes} bytes, ${why}\n`];
  });

const leftoverProcessNotes = ({ leftoversKilled }: AttemptEnd): string[] =>
  leftoversKilled === true ? ['--- the command left processes running, which were killed\n'] : [];

const suspensionNotes = ({ suspendedMs }: AttemptEnd): string[] =>
  suspendedMs === undefined
    ? []
    : [`--- the command was suspended for ${durationText(suspendedMs)}\n`];

/**
 * The smallest expected size of a program's stdout buffer. If a killed command wrote some output,
 * but less than this, it was not buffering, and needs no hint about buffering.
 */
const BUFFER_BYTES_MIN = 4096;

const bufferingNotes = ({ timedOut, signal, stdout: { bytes } }: AttemptEnd): string[] => {
  if ((!timedOut && signal === null) || (bytes > 0 && bytes < BUFFER_BYTES_MIN)) return [];
  return [
    `--- ${bytes === 0 ? 'stdout is empty' : 'stdout may be incomplete'}: ${BUFFERING_HINT}\n`,
  ];
};

/**
 * The heading above one attempt's output. It shows the lease token, because the log does not record
 * the attempt number. The token may be higher than the attempt number.
 */
const heading = ({ item, name, token, startedAt, host, isContinued }: AttemptStart): string => {
  const when = new Date(startedAt).toISOString().replace('T', ' ').slice(0, 19);
  const where = host === undefined ? '' : ` on ${printable(host)}`;
  const who = name === null ? item : `${printable(name)} (${item.slice(0, 12)})`;
  return `--- ${who}, attempt with token ${token}${where}, ${when} UTC${isContinued ? ', continued' : ''}\n`;
};

interface PrintSummary {
  /** The keys of the items whose output was printed. */
  readonly items: ReadonlySet<string>;
  /** The number of damaged log lines that were skipped. */
  readonly damaged: number;
  /**
   * The number of incomplete streams. Set only for JSON, because text output reports them inline.
   */
  readonly incomplete?: number;
}

const printAsText = async (entries: AsyncIterable<Entry>): Promise<PrintSummary> => {
  const items = new Set<string>();
  let damaged = 0;
  let isLineOpen = false;
  let printed: BytesPerStream = { stdout: 0, stderr: 0 };
  let referred: BytesPerStream = { stdout: 0, stderr: 0 };
  const printedByToken = new Map<number, BytesPerStream>();
  const closeLine = (): string => {
    const end = isLineOpen ? '\n' : '';
    isLineOpen = false;
    return end;
  };
  for await (const entry of entries) {
    if (entry.kind === 'damaged') damaged += 1;
    else if (entry.kind === 'reference') referred[entry.stream] = entry.offset + entry.length;
    else if (entry.kind === 'execution') {
      items.add(entry.item);
      referred = { stdout: 0, stderr: 0 };
      printed = (entry.isContinued && printedByToken.get(entry.token)) || { stdout: 0, stderr: 0 };
      printedByToken.set(entry.token, printed);
      await printData(`${closeLine()}${heading(entry)}`);
    } else if (entry.kind === 'output') {
      isLineOpen = entry.bytes.at(-1) !== 10;
      printed[entry.stream] += entry.bytes.length;
      await printData(entry.bytes);
    } else if (entry.kind === 'end') {
      const remarks = [
        ...missingOutputNotes(entry, printed, referred),
        ...bufferingNotes(entry),
        ...leftoverProcessNotes(entry),
        ...suspensionNotes(entry),
      ].join('');
      await printData(`${closeLine()}${remarks}--- ${describeOutcome(entry)}\n`);
    } else
      await printData(
        `${closeLine()}--- no end recorded: the command is still running, or its master was killed\n`,
      );
  }
  return { items, damaged };
};

/** Streams the JSON, because the output of one item may exceed the maximum length of a string. */
const printAsJson = async (epoch: string, entries: AsyncIterable<Entry>): Promise<PrintSummary> => {
  const items = new Set<string>();
  let damaged = 0;
  let incomplete = 0;
  let separator = '';
  let printed: BytesPerStream = { stdout: 0, stderr: 0 };
  let referred: BytesPerStream = { stdout: 0, stderr: 0 };
  await printData(`{"schema":"flockstep-logs-v1","epoch":${jsonText(epoch)},"executions":[`);
  for await (const entry of entries) {
    const { kind, ...fields } = entry;
    if (kind === 'damaged') damaged += 1;
    else if (entry.kind === 'reference') referred[entry.stream] = entry.offset + entry.length;
    else if (entry.kind === 'execution') {
      await printData(`${items.size === 0 ? '' : ','}${jsonText(fields).slice(0, -1)},"output":[`);
      items.add(entry.item);
      separator = '';
      printed = { stdout: 0, stderr: 0 };
      referred = { stdout: 0, stderr: 0 };
    } else if (entry.kind === 'output') {
      const { stream, at, bytes } = entry;
      const output = { stream, at, base64: bytes.toString('base64') };
      await printData(`${separator}${jsonText(output)}`);
      separator = ',';
      printed[stream] += bytes.length;
    } else {
      await printData(`],"end":${kind === 'end' ? jsonText(fields) : 'null'}}`);
      for (const stream of ['stdout', 'stderr'] as const)
        if (kind === 'end' && printed[stream] < referred[stream]) incomplete += 1;
    }
  }
  await printData(']}\n');
  return { items, damaged, incomplete };
};

/**
 * Finds the ledger's completion record for the item's last attempt. Returns undefined if there is
 * none, or it cannot be read.
 */
const findLastCompletion = async (
  { directory, states }: Job,
  item: string,
): Promise<CompletionRecord | undefined> => {
  if (states === null) return undefined;
  const shard = states[shardOf(item, states.length)] as ShardState;
  const query = { mentioning: [item], isWanted: (each: CompletionRecord) => each.item === item };
  let last: CompletionRecord | undefined;
  try {
    for await (const found of fetchFinishedItems(
      openCoordinationForReading(directory),
      shard,
      query,
    )) {
      if (found.state !== null) return found.ending;
      if (found.ending.token >= (last?.token ?? 0)) last = found.ending;
    }
  } catch (error) {
    if (!isDefiniteFailure(error)) throw error;
  }
  return last;
};

/**
 * Annotates each `end` entry with the facts that the log lacks: whether the command left processes
 * running that had to be killed, ran out of memory, or was suspended. The ledger has them, but only
 * for an item's last attempt. For other attempts, the first fact comes from the index that
 * accompanies each log.
 */
async function* withLedgerFacts(entries: Iterable<LogEntry>, job: Job): AsyncIterable<Entry> {
  const completions = new Map<string, CompletionRecord | undefined>();
  let annotations: Pick<AttemptEnd, 'leftoversKilled' | 'cause' | 'suspendedMs'> = {};
  for (const entry of entries) {
    if (entry.kind === 'execution') {
      if (!completions.has(entry.item))
        completions.set(entry.item, await findLastCompletion(job, entry.item));
      const latest = completions.get(entry.item);
      const result = latest?.token === entry.token ? latest.result : undefined;
      const isKilled = job.logs.hadLeftovers(entry) || result?.leftoversKilled === true;
      annotations = {
        ...(isKilled && { leftoversKilled: true }),
        ...(result?.cause === 'memory' && { cause: result.cause }),
        ...(result?.suspendedMs !== undefined && { suspendedMs: result.suspendedMs }),
      };
    }
    yield entry.kind === 'end' ? { ...entry, ...annotations } : entry;
  }
}

/**
 * Reads the state of each ledger shard. Returns null if the ledger cannot be read. This is not an
 * error, because the logs are useful without it.
 */
const statesIfReadable = async ({ directory, epoch }: Job): Promise<Job['states']> => {
  try {
    return (await readJobLedger(portsOf(openCoordinationForReading(directory)), epoch)).states;
  } catch (error) {
    if (!isDefiniteFailure(error)) throw error;
    return null;
  }
};

interface Job {
  /** The coordination directory. */
  readonly directory: string;
  readonly epoch: string;
  /** The state of each ledger shard. Null until a query needs it, or if it cannot be read. */
  states: readonly ShardState[] | null;
  readonly logs: IndexedLogs;
  /** Null if the output directory is unknown. */
  readonly output: string | null;
}

const jobAt = ({ dir: directory, output }: JobDirs, epoch: string): Job => {
  const logs = new IndexedLogs(directory, epoch);
  return { directory, epoch, states: null, logs, output };
};

interface QueryResult {
  readonly entries: Iterable<LogEntry>;
  /** The key of the item, if the query matches exactly one. */
  readonly item?: string;
  /** The message if there are no entries. */
  readonly nothing: string;
  /** An additional message, or ''. */
  readonly remark: string;
}

const FAILURES_SHOWN = 10;

/** The last attempt of each failed item. */
const queryFailures = (job: Job): QueryResult => {
  const failed = (job.states ?? []).flatMap(({ items, failed: keys }) =>
    [...keys].flatMap((item) => {
      const state = items.get(item);
      return state === undefined ? [] : [{ item, state }];
    }),
  );
  // Find the lease token of each item's last attempt. This is normally `grants`, the item's token
  // counter. Cancelling an item increments the counter without running an attempt, so subtract one
  // in that case.
  const tokens = new Map(
    failed.map(({ item, state }) => [item, state.grants - (state.cancelled ? 1 : 0)]),
  );
  const [first] = failed;
  const listCommand = shellWords(['flockstep', 'results', job.output ?? job.directory, '--failed']);
  const isAnySetAside = job.states?.some(({ setAside }) => setAside.size > 0) === true;
  const why =
    first === undefined
      ? ''
      : `${first.state.name ?? first.item} failed with "${first.state.reason}"`;
  return {
    entries: extractLatest(job, tokens, FAILURES_SHOWN),
    nothing:
      first === undefined
        ? `no item has failed${isAnySetAside ? ' among the inputs of the last run' : ''}`
        : `no command ran for the failed items, so they have no logs; ` +
          `for example, ${printable(why)}`,
    remark:
      failed.length > FAILURES_SHOWN
        ? `showing the last ${FAILURES_SHOWN} of ${failed.length} failed items; ` +
          `\`${listCommand}\` lists all`
        : '',
  };
};

/**
 * Finds items by searching the results. This is needed because the ledger's state no longer holds
 * an item's name once it is done.
 */
const findByResult = async (
  { output, directory }: Job,
  query: string,
): Promise<readonly FoundItem<Searchable>[]> => {
  if (output === null) return [];
  const options = { output, dir: directory, lastLines: false, unfinished: true };
  const listing = await readListing({ ...options, mentioning: [requiredSubstringOf(query)] });
  return findResults(listing.rows(), query);
};

const hasFailed = (annotations: Searchable & { phase?: string; status?: string }): boolean =>
  (annotations.phase ?? annotations.status) === 'failed';

/**
 * Finds the log entries of the item that `query` identifies by its name, ID, position or input
 * path. Throws E_USAGE if the query is ambiguous.
 */
const queryItem = async (job: Job, query: string): Promise<QueryResult> => {
  const ledgerMatches = job.states === null ? [] : findItems(job.states, query);
  const selection = job.states?.[0]?.selection ?? 0;
  // The ledger's state does not hold the names of done items, so `ledgerMatches` may be incomplete.
  // In particular, if it has an item that only an earlier run selected, the user may really mean a
  // current, done item with the same name. Therefore, rely on `ledgerMatches` only if it is not
  // empty and all its items are current. Otherwise, search the results, if the output directory is
  // known.
  const usesLedgerMatches =
    job.output === null ||
    (ledgerMatches.length > 0 && ledgerMatches.every(({ state }) => isSelected(state, selection)));
  const named = usesLedgerMatches ? ledgerMatches : await findByResult(job, query);
  const fileDigest = named.length > 0 ? null : await sha256OfFile(query);
  const found =
    fileDigest === null || job.states === null ? named : findItems(job.states, fileDigest);
  const quoted = JSON.stringify(printable(query));
  const nothing =
    `found no item that matches ${quoted}. Specify an item by its name, ` +
    'the last part of its name, its id, its position (#N) or the path of its input';
  const [item, ...more] = found;
  if (item === undefined) {
    const isSpecific = fileDigest !== null || !/^[0-9a-f]*$/.test(query) || isIdPrefix(query);
    if (!isSpecific)
      refuseUsage(
        `no item is named ${quoted}, and an id needs at least ${ID_CHARACTERS_MIN} characters`,
      );
    return {
      entries: extractLog(job.directory, job.epoch, fileDigest ?? query),
      nothing,
      remark: '',
    };
  }
  const isPrefix = isIdPrefix(query) && found.every(({ item: key }) => key.startsWith(query));
  if (more.length > 0 && !isPrefix) {
    const haveSameName = found.every(({ state }) => state.name === item.state.name);
    rejectAmbiguousQuery(
      quoted,
      found.map(({ item: key, state }) => (haveSameName ? state.origin : state.name) ?? key),
    );
  }
  return {
    entries:
      more.length > 0 ? extractLog(job.directory, job.epoch, query) : job.logs.entriesOf(item.item),
    ...(more.length === 0 && { item: item.item }),
    nothing: hasFailed(item.state)
      ? `${quoted} has no logs, because it failed before its command ran; ` +
        '`flockstep results --failed` shows why'
      : `no command ran for ${quoted} yet`,
    remark: more.length > 0 ? `${found.length} items match ${quoted}; specify more of the id` : '',
  };
};

/**
 * Finds the log entries for `query`, or for the failed items if it is undefined. Each log has an
 * index of its attempts, which is tried first to avoid reading the whole ledger.
 */
const queryJob = async (job: Job, query: string | undefined): Promise<QueryResult> => {
  const { directory, epoch, logs } = job;
  if (query !== undefined) {
    const store = { directory: openCoordinationForReading(directory), epoch };
    const started = logs.started({
      mention: query,
      isWanted: (key, name) => matchesQuery(query, key, { name }),
    });
    const item = started && (await findStarted(store, started, query));
    const nothing =
      `the log of ${JSON.stringify(printable(query))} was removed or is damaged; ` +
      '`flockstep results --print` shows any output stored with its result';
    if (item !== null) return { entries: logs.entriesOf(item), item, nothing, remark: '' };
  }
  job.states = await statesIfReadable(job);
  return query === undefined ? queryFailures(job) : queryItem(job, query);
};

/**
 * Answers a query about a job that `submit` has queued, with no entries and a message that no
 * master has started. This applies if the job has no ledger yet, or the query matches a submitted
 * item that is not yet in it. Otherwise, returns null, and the caller searches the logs.
 */
const queryQueued = async (
  { dir, output }: JobDirs,
  query: string | undefined,
): Promise<(QueryResult & { readonly epoch: string }) | null> => {
  // The logs are useful even if the job's records are damaged.
  const queued = await QueuedJob.open(openCoordinationForReading(dir)).catch(
    onDefiniteFailure(null),
  );
  if (queued === null) return null;
  const { epoch } = queued.end.state;
  const empty = { entries: [], remark: '', epoch };
  if (query === undefined)
    return queued.job === null
      ? { ...empty, nothing: `${NO_MASTER_STARTED}, so no command has failed` }
      : null;
  const options = { output: output ?? dir, dir, lastLines: false, unfinished: true };
  const found = findResults((await queued.listing(options)).rows(), query);
  // A submitted item that is not yet in the ledger has an empty key.
  if (queued.job !== null && !found.some(({ item }) => item === '')) return null;
  const quoted = JSON.stringify(printable(query));
  const rest = found.length === 0 ? '. Check the name too: it matches no submitted item' : '';
  return { ...empty, nothing: `${quoted} has no logs, because ${NO_MASTER_STARTED}${rest}` };
};

/**
 * Implements --follow. Resolves to the exit status, or to null if the query does not identify a
 * single item that can be followed.
 */
const follow = async (dirs: JobDirs, query: string): Promise<number | null> => {
  const { dir: directory, output } = dirs;
  const follower = new ItemFollower(dirs, query);
  const found = await follower.find(
    async (epoch) => (await queryJob(jobAt(dirs, epoch), query)).item,
  );
  if (found === null) return null;
  await printAsText(
    withLongOutput(follower.entries(found), { directory, epoch: found.epoch, output }),
  );
  if (follower.remark !== '') await printNotice(follower.remark);
  return follower.exitCode;
};

export const logs = async (parsed: Parsed): Promise<number> => {
  const { operands, values } = parsed;
  const { dirs, rest } = locateJobInOperands(operands, namedDirs(parsed));
  const [query] = rest;
  const isFailures = values.failed === true;
  if (isFailures === (query !== undefined))
    refuseUsage(
      isFailures
        ? `--failed takes a job directory, but ${JSON.stringify(query)} is not one; ` +
            'to see the logs of a single item, omit --failed'
        : `specify an item of the job in ${dirs.output ?? dirs.dir}, ` +
            'or use --failed to see the logs of failed items',
    );
  if (values.follow === true && (isFailures || values.json === true || values.epoch !== undefined))
    refuseUsage('--follow cannot be used with --failed, --json or --epoch');
  const followed = values.follow === true ? await follow(dirs, query ?? '') : null;
  if (followed !== null) return followed;
  const queuedResult = values.epoch === undefined ? await queryQueued(dirs, query) : null;
  const epoch = queuedResult?.epoch ?? (await epochOf(dirs.dir, values.epoch));
  const job = jobAt(dirs, epoch);
  const search = queuedResult ?? (await queryJob(job, query));
  const entries = withLongOutput(withLedgerFacts(search.entries, job), job);
  const print = values.json === true ? printAsJson(epoch, entries) : printAsText(entries);
  const { items, damaged, incomplete = 0 } = await print;
  const remarks = [
    damaged > 0 ? `skipped ${plural(damaged, 'damaged line')} in the job's logs` : '',
    incomplete > 0
      ? `the output shown is incomplete: the stored copy of ${plural(incomplete, 'stream')} ` +
        '(stdout or stderr) was removed or is damaged; check with `flockstep verify --contents`'
      : '',
    items.size === 0 ? search.nothing : search.remark,
  ];
  for (const remark of remarks) if (remark !== '') await printNotice(remark);
  return items.size > 0 ? 0 : 1;
};
