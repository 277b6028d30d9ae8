/**
 * The offline audit of a coordination directory and, optionally, its output directory. It reads and
 * checks every record, and reports each violation as a finding. It writes nothing and takes no
 * lock. It does not use `JobReader`, so that a bug in the normal reader cannot hide a problem.
 *
 * Guarantee: a damaged record can mask only later problems in the same log.
 *
 * Not guaranteed: anything about a running job, whose records change while they are read. Published
 * files are checked for existence and size, not for content; the pickles of Python calls are read.
 */
import { dirname } from 'node:path';
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import {
  auditViews,
  type AuditedViews,
  validateResult,
  ShardAudit,
  type ShardFiles,
} from './rules/audit.ts';
import type { InspectionFinding } from '../../base/records/inspection.ts';
import { contentDigest } from '../../base/records/content.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { collectedThrough } from '../../base/records/collected.ts';
import { layout } from '../../base/records/layout.ts';
import { shardOf, type ShardState, emptyShard } from '../../runner/ledger/rules/ledger.ts';
import {
  highestNumber,
  segmentStart,
  snapshotNumber,
  TRANSACTION_NAME,
} from '../../base/records/segment.ts';
import {
  REQUEST_RECORD_BYTES_MAX,
  SNAPSHOT_BYTES_MAX,
  TRANSACTION_BYTES_MAX,
} from '../../base/records/limits.ts';
import { isTableName, outputLayout } from '../../base/records/output-layout.ts';
import { JOB, STORED_REQUEST, TRANSACTION, VIEW } from '../../base/records/record-kinds.ts';
import { RESULT, RESULT_BYTES_MAX, type Result } from '../../base/records/result.ts';
import { runToCompletion, decodeSnapshot } from '../../runner/ledger/rules/snapshot.ts';
import { latestViewNumber } from '../../coordinator/members/rules/view.ts';
import { findDamagedCompletions, isCompletionsFileName } from '../../runner/ledger/completions.ts';
import { auditEvidence } from '../../coordinator/proof/evidence.ts';
import { auditCoverage, type KeptFiles } from '../../runner/explore/audit.ts';
import { COVERAGE_BYTES_MAX } from '../../runner/findings/entry.ts';
import { COVERAGE } from '../../base/records/generated/coverage.ts';
import { REQUEST_NAME } from '../../runner/steering/log.ts';
import { PickleAudit } from '../store/pickles.ts';
import { latestInTables } from '../store/published.ts';
import { readFreed } from '../store/freed.ts';
import { attemptKey, type AttemptIdentity } from '../store/short-keys.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { readRecordOrReason } from '../../base/async/record-reader.ts';
import { parentOf } from '../../base/strings/paths.ts';
import { total, batchesOf } from '../../base/records/collections.ts';
import { FILES_PER_BATCH, DIRECTORIES_PER_BATCH, ReadAhead } from '../store/read-ahead.ts';

export type Readable = Pick<SharedDirectory, 'readFresh' | 'listFresh' | 'hostPath' | 'prefetcher'>;

interface Output extends Readable {
  /** If omitted, sizes are not checked. */
  readonly sizeOf?: (path: string) => number | undefined;
}

export interface AuditSources {
  readonly directory: SharedDirectory;
  /** If null, results are not checked. */
  readonly output: Output | null;
}

export interface ResultFinding extends InspectionFinding {
  /** The items whose results are affected. */
  readonly items?: readonly string[];
  /**
   * Set if the record is only partly written. The next master rewrites it without rerunning the
   * item.
   */
  readonly isUnfinished?: true;
  /** Set if the item is done but has no result record. */
  readonly isRecordMissing?: true;
  /** The file exists and may be intact, so a rerun would not replace it. */
  readonly isUnreadable?: boolean;
}

export interface Audit {
  readonly epoch: string;
  readonly views: number;
  /**
   * The number of readable evidence records (stored lock proofs). `verified` counts those that
   * verified the lock.
   */
  readonly evidence: number;
  readonly verified: number;
  /** Present if a proof has failed. */
  readonly failedProofs?: number;
  /** Present if the last proof has failed. */
  readonly lastProofError?: string;
  readonly transactions: number;
  readonly items: number;
  /** The number of entries in the coverage log. Present if the job is an exploration. */
  readonly coverage?: number;
  /**
   * The inputs and reports that the coverage log refers to. Present if the job is an exploration.
   */
  readonly kept?: KeptFiles;
  /** Whether the item is in the last run's selection. Absent if the job no longer has a ledger. */
  readonly isSelected?: (item: string) => boolean;
  /** The number of results. Null if the output directory was not checked. */
  readonly results: number | null;
  /** `root` tells whether a finding's path is in the coordination or the output directory. */
  readonly findings: readonly (ResultFinding & { readonly root: 'dir' | 'output' })[];
}

/** Names that start with a dot, such as those of temporary files, are not audited. */
const isAuditedName = (name: string): boolean => !name.startsWith('.');

/**
 * A generator that lets the same synchronous audit code run with or without prefetching. Before
 * reading each batch of files, it yields a function that prefetches them, which the caller may
 * await or ignore.
 */
type Steps<T> = Generator<() => Promise<void>, T>;

/** Throws E_DIRECTORY if there is nothing to audit. Errors of the file system pass through. */
export const auditDirectory = (sources: AuditSources): Audit => {
  const steps = auditSteps(sources);
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
};

/**
 * Like `auditDirectory`, but prefetches files concurrently, which is faster on a network file
 * system.
 */
export const auditWithPrefetch = async (sources: AuditSources): Promise<Audit> => {
  const steps = auditSteps(sources);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    await step.value();
  }
};

function* auditSteps({ directory, output }: AuditSources): Steps<Audit> {
  const viewNames = directory.listFresh(layout.views) ?? [];
  const latest = latestViewNumber(viewNames);
  if (latest === 0)
    throw new FlockstepError(
      'E_DIRECTORY',
      'there is no job to verify: no run is recorded in ' +
        `${directory.hostPath(layout.views)}; check the path`,
    );
  const chain = auditViews(viewNames, (path) => readRecordOrReason(directory, path, VIEW));
  const findings: InspectionFinding[] = [...chain.findings];
  const epoch = [...chain.views.byNumber.values()].at(-1)?.epoch;
  if (epoch === undefined && findings.length === 0)
    throw new FlockstepError(
      'E_DIRECTORY',
      "cannot verify the job's history, because the job was retired",
      {
        details: {
          remedy:
            'To check any remaining results, run `flockstep verify --contents` on its output ' +
            'directory.',
        },
      },
    );
  if (epoch === undefined)
    throw new FlockstepError(
      'E_RECORD',
      'cannot verify the job, because all the records of its runs are damaged or unreadable; ' +
        `check ${directory.hostPath(layout.view(latest))}, or restore the job from a backup`,
    );
  const evidence = evidenceOf(directory, epoch);
  findings.push(...evidence.findings, ...evidenceMemberFindings(evidence.records, chain.views));
  const ledger = yield* auditLedger(directory, epoch, chain.views);
  findings.push(...ledger.findings, ...requestFindings(directory));
  const coverage = auditCoverage(directory, epoch, (path) =>
    readRecordOrReason(directory, path, COVERAGE, COVERAGE_BYTES_MAX),
  );
  findings.push(...(coverage?.findings ?? []));
  const kept = coverage?.contents.keys() ?? [];
  const job = { epoch, retired: chain.retired, isLedgerIntact: ledger.findings.length === 0 };
  const results = output && (yield* auditResults(output, job, ledger.states, kept));
  return {
    epoch,
    views: chain.views.byNumber.size,
    evidence: evidence.records.length,
    verified: evidence.records.filter(({ verified }) => verified).length,
    ...proofFailuresOf(evidence),
    transactions: total(ledger.states, 'number'),
    items: ledger.states.reduce((sum, { items }) => sum + items.size, 0),
    ...(coverage === null ? {} : { coverage: coverage.entries, kept: coverage.contents }),
    isSelected: (item) => isSelectedIn(ledger.states, item),
    results: results?.count ?? null,
    findings: [
      ...findings.map((finding) => ({ root: 'dir' as const, ...finding })),
      ...(results?.findings ?? []).map((finding) => ({ root: 'output' as const, ...finding })),
    ],
  };
}

/**
 * Checks that the request log has no gaps but those that `gc` made, and that each entry is intact
 * and records the right position.
 */
const requestFindings = (directory: Readable): InspectionFinding[] => {
  const names = directory.listFresh(layout.requests) ?? [];
  const listed = new Set(names);
  const collected = collectedThrough(names);
  const findings: InspectionFinding[] = [];
  for (let position = highestNumber(names, REQUEST_NAME); position > 0; position--) {
    if (position <= collected && !listed.has(`${position}.json`)) continue;
    const path = layout.request(position);
    const record = readRecordOrReason(directory, path, STORED_REQUEST, REQUEST_RECORD_BYTES_MAX);
    // Report a gap only once, because a stray file name could make it arbitrarily long.
    if (record === null) return [{ path, text: 'is missing' }, ...findings];
    if (typeof record === 'string') findings.unshift({ path, text: record });
    else if (record.position !== position)
      findings.unshift({
        path,
        text:
          `is corrupt (it contains request number ${record.position} instead of ${position}); ` +
          'check that your requests, such as `add` or `stop`, took effect',
      });
  }
  return findings;
};

type EvidenceAudit = ReturnType<typeof auditEvidence>;

/** A job whose lock was never proved has no evidence directory. */
const evidenceOf = (directory: SharedDirectory, epoch: string): EvidenceAudit =>
  directory.listFresh(layout.evidences(epoch)) === null
    ? { records: [], findings: [] }
    : auditEvidence(directory, epoch);

const proofFailuresOf = ({
  records,
}: EvidenceAudit): Pick<Audit, 'failedProofs' | 'lastProofError'> => {
  const failedProofs = records.filter(({ clean }) => !clean).length;
  const last = records.at(-1);
  if (last?.clean === false) return { failedProofs, lastProofError: last.error };
  return failedProofs === 0 ? {} : { failedProofs };
};

/** Checks that each stored lock proof lists the members of its view. */
const evidenceMemberFindings = (
  records: EvidenceAudit['records'],
  views: AuditedViews,
): InspectionFinding[] =>
  records.flatMap(({ epoch, view, generation, clean, members }) => {
    const path = `${layout.evidences(epoch)}/${view}.${generation}.json`;
    if (view <= views.collected) return [];
    const provedView = views.byNumber.get(view);
    if (provedView === undefined)
      return [
        {
          path,
          text:
            `this record of a past lock proof cannot be checked, because ${layout.view(view)} ` +
            'is missing or damaged; stored results are not affected',
        },
      ];
    const ranks = new Set(provedView.members.map(({ rank }) => rank));
    // A failed proof may list only the members that responded.
    const hasExpectedCount = !clean || members.length === ranks.size;
    return hasExpectedCount && members.every(({ rank }) => ranks.has(rank))
      ? []
      : [
          {
            path,
            text:
              'this record of a past lock proof is corrupt (it lists different masters than ' +
              `${layout.view(view)}); stored results are not affected`,
          },
        ];
  });

type Shards = readonly ShardState[];

/**
 * Whether `results/` may still hold the item's previous result, which stays there until a rerun
 * finishes.
 */
const mayShowLastResult = ({ phase, retains }: ItemState): boolean =>
  retains === true || phase === 'pending' || phase === 'leased' || phase === 'committing';

/**
 * Returns the ledger state to compare a published result with. This is normally the item's current
 * state. If the item is being rerun and `token` is that of its previous result, it is the state
 * saved for that result.
 */
const stateFor = (states: Shards, item: string, token?: number): ItemState | undefined => {
  const items = states[shardOf(item, states.length)]?.items;
  const state = items?.get(item);
  const last = state && mayShowLastResult(state) ? items?.lastResult(item) : undefined;
  return last !== undefined && last.grants === token ? last : state;
};

const isSelectedIn = (states: Shards, item: string): boolean => {
  const shard = states[shardOf(item, states.length)];
  return isSelected(shard?.items.get(item) ?? {}, shard?.selection ?? 0);
};

function* auditLedger(
  directory: SharedDirectory,
  epoch: string,
  views: AuditedViews,
): Steps<{ readonly states: Shards; readonly findings: readonly InspectionFinding[] }> {
  const findings: InspectionFinding[] = [];
  const states: ShardState[] = [];
  const path = layout.job(epoch);
  const job = readRecordOrReason(directory, path, JOB);
  const shardNames = (directory.listFresh(layout.ledger(epoch)) ?? []).filter(isAuditedName);
  if (job === null || typeof job === 'string') {
    // A directory that only `qualify` has used has no job record.
    if (job !== null || shardNames.length > 0)
      findings.push({
        path,
        text:
          job ??
          "is missing, and the job's ledger cannot be read without it; restore it from a backup",
      });
    return { states, findings };
  }
  if (job.epoch !== epoch)
    findings.push({
      path,
      text: `belongs to a different job (epoch ${job.epoch}); restore it from a backup`,
    });
  for (const name of shardNames)
    if (!/^(0|[1-9][0-9]*)$/.test(name) || Number(name) >= job.shards)
      findings.push({
        path: `${layout.ledger(epoch)}/${name}`,
        text: "is not a shard of the job's ledger; it is unused and can be moved away",
      });
  for (let shard = 0; shard < job.shards; shard++) {
    const empty = emptyShard(epoch, shard, job.shards, job.incarnation);
    const found = yield* auditShard(directory, empty, views);
    findings.push(...found.findings);
    states.push(found.state);
  }
  return { states, findings };
}

/** Replays one shard, starting from the `empty` state, and reports its damaged or stray files. */
function* auditShard(
  directory: SharedDirectory,
  empty: ShardState,
  views: AuditedViews,
): Steps<Pick<ShardAudit, 'state' | 'findings'>> {
  const { epoch, shard } = empty;
  const subdirectory = layout.shard(epoch, shard);
  const strayEntries: InspectionFinding[] = [];
  const snapshots: number[] = [];
  const names = (directory.listFresh(subdirectory) ?? []).filter(isAuditedName);
  for (const name of names) {
    const number = snapshotNumber(name);
    if (number > 0) snapshots.push(number);
    else if (segmentStart(name.replace(/^retired-/, '')) === 0 && !isCompletionsFileName(name))
      strayEntries.push({
        path: `${subdirectory}/${name}`,
        text: 'is not part of the ledger; move it out of this directory',
      });
  }
  const readAhead = new ReadAhead(directory);
  function* transactions(): Generator<string> {
    for (const segment of names.filter((name) => segmentStart(name) > 0))
      for (const name of directory.listFresh(`${subdirectory}/${segment}`) ?? [])
        if (TRANSACTION_NAME.test(name)) yield `${subdirectory}/${segment}/${name}`;
  }
  const prefetch = (): Promise<void> => readAhead.load(transactions(), (path) => path);
  const highest = new Map<string, number>();
  const highestIn = (segment: string): number => {
    let known = 0;
    const path = layout.segment(epoch, shard, segment);
    for (const name of (directory.listFresh(path) ?? []).filter(isAuditedName))
      if (/^[1-9][0-9]{0,15}\.json$/.test(name)) known = Math.max(known, Number.parseInt(name, 10));
      else
        strayEntries.push({
          path: `${path}/${name}`,
          text: 'is not part of the ledger; move it out of this directory',
        });
    highest.set(segment, known);
    return known;
  };
  const files: ShardFiles = {
    snapshots: snapshots.toSorted((a, b) => a - b),
    restore: (number) => restoreSnapshot(directory, empty, number),
    highest: (segment) => highest.get(segment) ?? highestIn(segment),
    read: (path) => readRecordOrReason(readAhead, path, TRANSACTION, TRANSACTION_BYTES_MAX),
  };
  const audited = new ShardAudit(empty, files, views);
  yield prefetch;
  audited.walk();
  const findings = [...strayEntries, ...audited.findings];
  if (snapshots.length === 0) return { state: audited.state, findings };
  yield prefetch;
  const prefetched: Readable = {
    readFresh: (path, maxBytes) => readAhead.readFresh(path, maxBytes),
    listFresh: (path) => directory.listFresh(path),
    hostPath: (path) => directory.hostPath(path),
  };
  const reportedPaths = new Set(audited.findings.map(({ path }) => path));
  // The replay above may have started from a snapshot, and so skipped the shard's earlier history.
  // `flockstep results` still reads one part of that history: the completion records (stored as
  // `endings`), each of which summarizes a finished attempt. Check those too.
  const older = findDamagedCompletions(prefetched, { epoch, shard }).filter(
    ({ path }) => !reportedPaths.has(path),
  );
  return { state: audited.state, findings: [...findings, ...older] };
}

/** Decodes the shard's snapshot with this number, or returns the reason why it cannot be used. */
const restoreSnapshot = (
  directory: SharedDirectory,
  { epoch, shard, shards }: ShardState,
  number: number,
): ShardState | string => {
  try {
    const bytes = directory.readFresh(layout.snapshot(epoch, shard, number), SNAPSHOT_BYTES_MAX);
    if (bytes === null) return 'no longer exists';
    const restored = runToCompletion(decodeSnapshot(bytes, { epoch, shard, shards }));
    if (!restored.ok) return restored.reason;
    return restored.header.number === number
      ? restored.state
      : 'contains a snapshot number that does not match its file name';
  } catch (error) {
    if (isFlockstepError(error) && error.code === 'E_RECORD') return error.message;
    throw error;
  }
};

/**
 * Returns a function that checks whether a file with a given digest is stored. Each directory is
 * listed only once.
 */
const createExistenceCheck = (output: Pick<Output, 'listFresh'>): ResultContext['exists'] => {
  const contents = new Map<string, ReadonlySet<string>>();
  return (sha256: string): boolean => {
    const path = outputLayout.file(sha256);
    const subdirectory = parentOf(path);
    let names = contents.get(subdirectory);
    if (names === undefined)
      contents.set(subdirectory, (names = new Set(output.listFresh(subdirectory) ?? [])));
    return names.has(sha256);
  };
};

/** Returns the item key from the path of a result record. Null for any other path. */
const itemOfRecord = (path: string): string | null => {
  const item = /\/([0-9a-f]{64})\.json$/.exec(path)?.[1];
  return item !== undefined && path === outputLayout.result(item) ? item : null;
};

/**
 * Calls `visit` for every entry of each subdirectory. A path that turns out not to be a directory
 * is itself passed to `visit`.
 */
function* visitDirectories(
  readAhead: ReadAhead,
  subdirectories: readonly string[],
  visit: (path: string) => void,
): Steps<void> {
  const pathsIn = (subdirectory: string): string[] =>
    readAhead
      .listFresh(subdirectory)
      ?.filter(isAuditedName)
      .map((name) => `${subdirectory}/${name}`) ?? [subdirectory];
  for (const listed of batchesOf(subdirectories, DIRECTORIES_PER_BATCH)) {
    yield () => readAhead.loadListings(listed);
    for (const paths of batchesOf(listed.flatMap(pathsIn), FILES_PER_BATCH)) {
      yield () => readAhead.load(paths, (path) => (itemOfRecord(path) === null ? null : path));
      for (const path of paths) visit(path);
    }
  }
}

/**
 * Checks each published result against the ledger, and checks that each done item's result is
 * published. `kept` lists the digests of the files that an exploration's coverage log refers to.
 */
function* auditResults(
  output: Output,
  { epoch, retired, isLedgerIntact }: Pick<ResultContext, 'epoch' | 'retired' | 'isLedgerIntact'>,
  states: Shards,
  kept: Iterable<string>,
): Steps<{ readonly count: number; readonly findings: readonly ResultFinding[] }> {
  const findings: ResultFinding[] = [];
  const visible = new Set<string>();
  const readAhead = new ReadAhead(output);
  const subdirectoriesIn = (top: string): string[] =>
    (output.listFresh(top) ?? [])
      .filter((name) => isAuditedName(name) && !isTableName(name))
      .map((name) => `${top}/${name}`);
  yield () =>
    readAhead.loadListings(
      subdirectoriesIn(outputLayout.files).filter((path) => /\/[0-9a-f]{2}$/.test(path)),
    );
  const exists = createExistenceCheck(readAhead);
  const pickles = new PickleAudit(dirname(output.hostPath(outputLayout.results)));
  const freed = readFreed(output);
  const isReplaced = (attempt: AttemptIdentity): boolean =>
    !isSelectedIn(states, attempt.item) && freed.replaced.has(attemptKey(attempt));
  const isFreed = (attempt: AttemptIdentity): boolean =>
    freed.files.has(attemptKey(attempt)) || isReplaced(attempt);
  const known = { epoch, states, isLedgerIntact, retired, output, exists, pickles, isFreed };
  for (const [item, { result, bytes, path }] of latestInTables(output, epoch)) {
    // Many results can share a table file, one per line. Rerunning an item does not remove its old
    // line, so skip a result if the ledger shows that the item has had a later attempt.
    if (result.token < (stateFor(states, item, result.token)?.grants ?? 0)) continue;
    visible.add(item);
    for (const text of checkResult(result, bytes, { ...known, item }))
      findings.push({ path, text, items: [item] });
  }
  yield* visitDirectories(readAhead, subdirectoriesIn(outputLayout.results), (path) => {
    const item = itemOfRecord(path);
    if (item === null)
      return void findings.push({
        path,
        text: 'is not a result file; move it out of this directory',
      });
    const found = resultFindings(path, readAhead, { ...known, item });
    if (found !== null) visible.add(item);
    for (const finding of found ?? []) findings.push({ ...finding, items: [item] });
  });
  // If a command produced no output, its result exists only in the ledger.
  let inLedger = 0;
  for (const { items } of states)
    for (const [item, state] of items) {
      pickles.noteItem(item, state);
      const resultState = items.retainedResult(item) ?? state;
      if (resultState.phase !== 'done' || visible.has(item)) continue;
      if (resultState.record === '') inLedger += 1;
      else if (!isReplaced({ epoch, item, token: resultState.grants }))
        findings.push({
          path: outputLayout.result(item),
          text:
            `is missing, so the result of ${state.name ?? 'a done item'} is lost; to recreate ` +
            'it, run `verify --contents`, then run the job with --rerun changed',
          items: [item],
          isRecordMissing: true,
        });
    }
  for (const sha256 of kept)
    if (!exists(sha256))
      findings.push({
        path: outputLayout.file(sha256),
        text: 'is missing, so the corpus has lost an input; restore it from a backup',
      });
  return { count: visible.size + inLedger, findings: [...findings, ...pickles.findings()] };
}

/** What a published result is checked against. */
interface ResultContext {
  readonly item: string;
  readonly epoch: string;
  readonly states: Shards;
  /** If false, `states` may be incomplete, so a result that contradicts it may well be valid. */
  readonly isLedgerIntact: boolean;
  /** The epochs of the jobs that were retired from this coordination directory. */
  readonly retired: ReadonlySet<string>;
  readonly output: Output;
  readonly exists: (sha256: string) => boolean;
  readonly pickles: PickleAudit;
  /** Whether `gc` has removed the attempt's files. */
  readonly isFreed: (attempt: AttemptIdentity) => boolean;
}

/**
 * Reads and checks one result record. Null if the result belongs to a retired job, because such
 * results legitimately remain in the output directory.
 */
const resultFindings = (
  path: string,
  readAhead: ReadAhead,
  known: ResultContext,
): ResultFinding[] | null => {
  const { retired, states, item } = known;
  let bytes: Uint8Array | null = null;
  const readFresh: Readable['readFresh'] = (_, maxBytes) =>
    (bytes = readAhead.readFresh(path, maxBytes));
  const result = readRecordOrReason({ readFresh }, path, RESULT, RESULT_BYTES_MAX);
  if (result === null) return [];
  if (typeof result === 'string') {
    if (stateFor(states, item)?.phase !== 'committing') return [{ path, text: result }];
    const text = `${result}; this result was only partly saved, and the next run will complete it`;
    return [{ path, text, isUnfinished: true }];
  }
  if (result.epoch !== known.epoch)
    return retired.has(result.epoch)
      ? null
      : [
          {
            path,
            text:
              `is a result of a different job (epoch ${result.epoch}); ` +
              'give each job its own output directory',
          },
        ];
  return checkResult(result, bytes, known).map((text) => ({ path, text }));
};

const UNCONFIRMED_RESULT =
  "cannot be confirmed until the problems in the job's ledger are fixed; keep this file";

const checkResult = (result: Result, bytes: Uint8Array | null, known: ResultContext): string[] => {
  known.pickles.noteResult(result);
  const sha256 = bytes === null ? '' : contentDigest(bytes);
  const state = stateFor(known.states, known.item, result.token);
  const problem = validateResult(result, { item: known.item, state, sha256 });
  const streams = (['stdout', 'stderr'] as const).flatMap((name) => {
    const { file } = result[name];
    return file === undefined ? [] : [{ ...file, name }];
  });
  const damaged = [...result.files, ...streams].flatMap((file) => {
    const which =
      `the result of ${result.name ?? result.item} is damaged: ` +
      `its file ${JSON.stringify(file.name)} (${file.sha256})`;
    if (!known.exists(file.sha256)) return known.isFreed(result) ? [] : [`${which} is missing`];
    const size = known.output.sizeOf?.(outputLayout.file(file.sha256)) ?? file.bytes;
    return size === file.bytes ? [] : [`${which} has ${size} bytes instead of ${file.bytes}`];
  });
  if (problem === null) return damaged;
  return [known.isLedgerIntact ? problem : UNCONFIRMED_RESULT, ...damaged];
};
