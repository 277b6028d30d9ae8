/**
 * One master's part in an exploration. It measures the coverage of each execution's children on
 * this host, passes them to corpus-writer.ts, follows the coverage log (the shared record of kept
 * inputs), and decides when the campaign ends. To "adopt" a kept file is to add it to the ledger as
 * an item (adoption.ts).
 *
 * Each run selects all previously kept files, even if it is given different seeds. A file that was
 * left out could never be rediscovered, because its coverage is already in the map and would not
 * count as new.
 */
import type { Lease } from '../ledger/ledger.ts';
import type { LocalFile, MeasuredFile, MeasurementFailure } from '../../base/ports/children.ts';
import type { Assignment, CommandResult } from '../../base/ports/workers.ts';
import { byLocation } from '../findings/bugs.ts';
import { campaignOf } from '../findings/entry.ts';
import type { Campaign, KeptInput } from '../../base/ports/exploration.ts';
import { plainFinding } from '../findings/features.ts';
import { KILLED, OUT_OF_MEMORY } from '../findings/memory.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { ExecutorNotices } from './executor-notices.ts';
import { formerFindings, unmeasuredFindings, type FormerFinding } from './former-findings.ts';
import { CorpusWriter, type CorpusWriterContext, type LocalCandidate } from './corpus-writer.ts';
import { entriesOf } from './log.ts';
import { RANKS } from './rules/evaluate.ts';
import { plateauText } from './rules/plateau.ts';
import { isUnstarted, lacksInstruction, withStartError } from './rules/unstarted.ts';
import { Sanitizing } from './sanitizing.ts';
import { Seeds, type SeedsContext } from './seeds.ts';

/**
 * How often a master polls the coverage log for statistics. The root master polls faster, because
 * it also adds items and checks `--plateau`.
 */
const POLL_MS = { root: 500, other: 5_000 };
/**
 * How often the counts of discarded children are written to the coverage log when nothing else is.
 * A master normally includes them in its next entry, but if it keeps no files, it must write an
 * entry just for the counts.
 *
 * The interval is the elapsed time multiplied by `partOfRun`, clamped between `least` and `most`.
 * Each of N masters waits for N intervals, so the job gets about one such entry per interval.
 */
const REPORT_MS = { least: 5_000, most: 60_000, partOfRun: 1 / 20 };
/** The batch size for reselecting or remeasuring files. */
const FILES_AT_ONCE = 1024;
/**
 * Executors reuse the same child names for every input, so each name is prefixed with this many
 * characters of the child's digest.
 */
const ID_CHARACTERS = 12;
const ILLEGAL_INSTRUCTION = 'the executor died of SIGILL, which suggests that it needs a newer CPU';
/** The exit statuses of a script whose program has died of ABRT, BUS, FPE or SEGV. */
const STATUSES_OF_CRASHES: readonly number[] = [134, 135, 136, 139];

export interface ExplorerContext extends CorpusWriterContext, SeedsContext {
  /** Asks all masters to finish their running commands and stop. */
  readonly stop: () => void;
  readonly fatal: (error: unknown) => void;
}

export interface ExecutorRun {
  readonly lease: Lease;
  readonly assignment: Assignment;
  readonly result: CommandResult;
  /** The executor itself was ended by a crash signal. */
  readonly hasCrashed: boolean;
  /** The exit statuses that `--accept-exit` lists explicitly. */
  readonly listedStatuses: readonly number[];
}

/**
 * The kinds of stored file that are measured again: a corpus file (`again`), or a file that crashed
 * or hung the target (`former-finding`).
 */
type Remeasured = 'again' | 'former-finding';

/** The name under which the children of one execution are collected and measured. */
export const batchNameOf = ({ item, token }: Pick<Lease, 'item' | 'token'>): string =>
  `${item}-${token}`;

/** The finding to record for an input on which the executor itself has crashed. */
const crashOf = (
  { exceededMemory, signal }: CommandResult,
  hasCrashed: boolean,
): Pick<MeasuredFile, 'finding' | 'examination'> | null => {
  if (exceededMemory === true) return { finding: KILLED, examination: OUT_OF_MEMORY };
  return hasCrashed ? { finding: { kind: 'crash', signal: signal ?? '' } } : null;
};

/**
 * Whether the executor was signalled to stop. Its outcome is then meaningless: it may exit with any
 * status, or crash in its signal handler.
 */
const isCutShort = ({ isStopped, interruptedBy }: CommandResult): boolean =>
  isStopped === true || interruptedBy !== undefined;

/**
 * Whether the executor crashed, either directly or inside a wrapper script that reports the crash
 * through its exit status.
 */
const showsCrash = ({ result, hasCrashed, listedStatuses }: ExecutorRun): boolean => {
  const status = result.timedOut ? 0 : (result.exitStatus ?? 0);
  return hasCrashed || (STATUSES_OF_CRASHES.includes(status) && !listedStatuses.includes(status));
};

export class Explorer {
  readonly #context: ExplorerContext;
  readonly #corpusWriter: CorpusWriter;
  readonly seeds: Seeds;
  readonly #notices: ExecutorNotices;
  /** Null without a sanitizer build. */
  readonly #sanitizing: Sanitizing | null;
  /** The view in which this master started. A stop logged in an earlier view is ignored. */
  readonly #firstView: number;
  readonly #startedAtMs: number;
  /** The IDs of the current view's members. Null until the first `enterView`. */
  #members: ReadonlySet<string> | null = null;
  #isRoot = false;
  /** The root master has added the files of all log entries up to this number as items. */
  #adoptedUpTo = 0;
  /** Whether `enterView` has completed at least once. */
  #hasEntered = false;
  #isAdopting = false;
  #isDraining = false;
  readonly #aborted = new AbortController();
  /** The deadline set by `abortAfter` has passed. */
  #isOutOfTime = false;
  #polling: Promise<void> | null = null;
  #polledAtMs = Number.NEGATIVE_INFINITY;
  /** The amount of coverage in the map, and when this master first saw that amount. */
  #growth = { features: -1, atMs: 0 };
  /** The number of batches that `#measureAndKeep` has started, which makes their names unique. */
  #batchCount = 0;

  constructor(context: ExplorerContext) {
    this.#context = context;
    this.#corpusWriter = new CorpusWriter(context);
    this.#notices = new ExecutorNotices(context.warn);
    const hasSanitizer = context.explore.coverage?.sanitizerArgv !== undefined;
    this.#sanitizing = hasSanitizer ? new Sanitizing(this.#corpusWriter, context.children) : null;
    this.seeds = new Seeds(context, {
      keep: async (batch, candidates) => {
        if (!this.#corpusWriter.isOpen) await this.#corpusWriter.refresh();
        return this.#keep(batch, candidates);
      },
      isKept: (content) => this.#corpusWriter.map.hasContent(content),
    });
    this.#firstView = context.ledger.view;
    this.#startedAtMs = context.clock.now();
  }

  /**
   * The number of the last log entry that this master has read. Use `entriesOf` to get
   * the kept files.
   */
  get position(): number {
    return this.#corpusWriter.map.number;
  }

  /** False until the log has been read; `campaign` has only zeros until then. */
  get isOpen(): boolean {
    return this.#corpusWriter.isOpen;
  }

  /**
   * False while the root master is still reselecting or remeasuring the kept files, because its
   * counts are too low until then.
   */
  get hasStatistics(): boolean {
    return this.isOpen && (!this.#isRoot || this.#hasEntered);
  }

  /**
   * The exploration's statistics, including discards that this master has not logged yet. `places`
   * is the number of source lines at which the unfixed bugs crash, and is present only if some of
   * those bugs share a line.
   */
  get campaign(): Campaign {
    const { map, discards } = this.#corpusWriter;
    const { totals } = discards.addTo({ totals: map.totals }, map.bugs);
    const campaign = campaignOf(totals, this.#context.clock.wall());
    const unfixedBugs = [...map.bugs.values()].filter(
      ({ kind, kept }) => kind === 'crash' && kept > 0,
    );
    const places = byLocation(unfixedBugs).length;
    return places < unfixedBugs.length ? { ...campaign, places } : campaign;
  }

  /**
   * Call this in each new view, after the lock proof and once the ledger rejects writes from
   * earlier views. `members` are in rank order.
   */
  async enterView(members: readonly string[]): Promise<void> {
    this.#members = new Set(members);
    this.#isRoot = members[0] === this.#context.incarnation;
    this.#corpusWriter.adoption.mayDefer = !this.#isRoot && !this.#isDraining;
    // A stale directory listing may omit a lost master's last log entry. The root master therefore
    // appends an entry of its own. An append succeeds only at the end of the log, so this forces it
    // to read all preceding entries.
    const { coverage: build } = this.#context.explore;
    await (this.#isRoot
      ? this.#corpusWriter.mark(build === null ? {} : { build })
      : this.#corpusWriter.refresh());
    await this.#corpusWriter.finishEntriesOfDeparted(this.#members);
    if (this.#isRoot) await (this.#adoptedUpTo === 0 ? this.#selectAll() : this.#adoptNewer());
    this.#hasEntered = true;
  }

  /**
   * Adds all kept files to this run's selection, and measures their coverage again if the coverage
   * build has changed.
   */
  async #selectAll(): Promise<void> {
    const { epoch, explore, warn } = this.#context;
    const { isStale, number: last } = this.#corpusWriter.map;
    const needsRemeasuring = isStale && explore.coverage !== null;
    if (needsRemeasuring)
      warn('the coverage build or its arguments have changed; measuring the corpus again');
    if (explore.engine === 'symcc' && explore.coverage === null)
      warn('without --coverage, every new child is kept, and the exploration may never end');
    let isAllMeasured = await this.#examineFindings(needsRemeasuring, last);
    let inputs: KeptInput[] = [];
    for await (const entry of entriesOf(this.#context, epoch, { last })) {
      if (this.#isDraining) return;
      inputs.push(...entry.inputs);
      if (inputs.length < FILES_AT_ONCE && entry.number < last) continue;
      const nonFindings = inputs.filter(({ finding }) => finding?.signature === undefined);
      if (
        needsRemeasuring &&
        !(await this.#measureAndKeep(await this.#filesOf(nonFindings), 'again'))
      )
        isAllMeasured = false;
      await this.#corpusWriter.adoption.addAll(inputs);
      inputs = [];
    }
    this.#adoptedUpTo = last;
    if (needsRemeasuring && isAllMeasured) await this.#corpusWriter.mark({ remeasured: true });
  }

  /**
   * Reruns the findings stored in the log entries up to number `last`. With a new coverage build,
   * that means all of them; otherwise only those not yet assigned to a bug or examined with this
   * build. Call this before remeasuring the corpus, so that each known bug has its new source
   * location before further crashes are matched against it. Resolves to false if some could not be
   * measured.
   */
  async #examineFindings(isNewBuild: boolean, last: number): Promise<boolean> {
    const { epoch, explore } = this.#context;
    const { totals, bugs } = this.#corpusWriter.map;
    if (!isNewBuild && totals.crashes + totals.hangs === 0) return true;
    const entries = entriesOf(this.#context, epoch, { last });
    const due = await formerFindings(entries, { isNewBuild, build: explore.coverage, bugs });
    let isAllMeasured = true;
    for (let at = 0; at < due.length && !this.#isDraining; at += FILES_AT_ONCE) {
      const chunk = due.slice(at, at + FILES_AT_ONCE);
      const files = await this.#filesOf(chunk);
      if (explore.coverage === null) await this.#keep('', unmeasuredFindings(chunk, files));
      else if (!(await this.#measureAndKeep(files, 'former-finding', chunk))) isAllMeasured = false;
    }
    return isAllMeasured;
  }

  /** Adds the files of the log entries after `#adoptedUpTo` to the ledger. */
  async #adoptNewer(): Promise<void> {
    const { epoch } = this.#context;
    const range = { first: this.#adoptedUpTo + 1, last: this.position };
    const inputs: KeptInput[] = [];
    for await (const entry of entriesOf(this.#context, epoch, range)) inputs.push(...entry.inputs);
    await this.#corpusWriter.adoption.addAll(inputs);
    this.#adoptedUpTo = Math.max(this.#adoptedUpTo, range.last);
  }

  /**
   * Whether this master has kept files that it has put off adding to the ledger (adoption.ts). It
   * does not count as idle until they are added.
   */
  get hasDeferred(): boolean {
    return this.#corpusWriter.adoption.hasDeferred;
  }

  /**
   * Starts adding kept files to the ledger: those that this master has put off, if they are due, or
   * else, on the root master, those in new log entries. Returns null if it started nothing. Call
   * this often while the ledger may be written.
   */
  adoptIfDue(): Promise<void> | null {
    const flushed = this.#corpusWriter.adoption.flushIfDue();
    const hasPeers = this.#context.ledger.owners.masters > 1;
    const isBehind = hasPeers && this.#adoptedUpTo > 0 && this.#adoptedUpTo < this.position;
    if (flushed !== null || !isBehind || this.#isAdopting || this.#isDraining) return flushed;
    this.#isAdopting = true;
    return this.#adoptNewer().finally(() => (this.#isAdopting = false));
  }

  /** Locates the kept files on this host, skipping any that have been removed. */
  async #filesOf(inputs: readonly KeptInput[]): Promise<(LocalFile & { content: string })[]> {
    const files = [];
    for (const { content, name, finding } of inputs) {
      const opened = await this.#context.corpus.open({ id: content, name, adopted: true });
      const suspected =
        finding?.kind === 'crash'
          ? {
              suspected: plainFinding(finding),
              isStored: true as const,
              ...(finding.variables && { variables: finding.variables }),
            }
          : {};
      if ('path' in opened) files.push({ name, path: opened.path, content, ...suspected });
    }
    return files;
  }

  /** Call this often. Starts measuring a batch of seeds if that is due. */
  measureSeedsIfDue(mayStart: boolean): Promise<void> | null {
    return this.seeds.measureIfDue(mayStart && this.#members !== null);
  }

  /**
   * Measures the children of a finished execution, whatever its outcome, and keeps the new ones.
   * Resolves to the execution's result, or to a failure if the executor did not start or the
   * children could not be measured.
   */
  async evaluate(execution: ExecutorRun): Promise<CommandResult> {
    const { children, explore } = this.#context;
    const { lease } = execution;
    const result = explore.readsStdin ? withStartError(execution.result) : execution.result;
    try {
      if (result.released === true) return result;
      if (result.startError !== null)
        return isCutShort(result) ? result : { ...result, isOfHost: true };
      if (result.exceededMemory === true) this.#notices.noteMemoryLimit();
      if (!this.#aborted.signal.aborted) {
        const failure = await this.#evaluateChildren(execution);
        if (failure === null) return result;
        if (!this.#isDraining) return isCutShort(result) ? result : { ...result, ...failure };
      }
      if (this.#isOutOfTime) this.#notices.noteUnmeasured(lease.name ?? lease.item);
      return { ...result, isStopped: true, hasLostChildren: true };
    } finally {
      await children.remove(batchNameOf(lease));
    }
  }

  /**
   * Measures an execution's children and keeps the new ones. Resolves to null on success, and
   * otherwise to the failure.
   */
  async #evaluateChildren(execution: ExecutorRun): Promise<MeasurementFailure | null> {
    const { lease, assignment, result, hasCrashed, listedStatuses } = execution;
    const { children, explore } = this.#context;
    const corpusWriter = this.#corpusWriter;
    if (!corpusWriter.isOpen) await corpusWriter.refresh();
    // If there is a coverage build, only its crashes are findings, because a symbolic executor can
    // crash for reasons unrelated to the target.
    const crash =
      explore.coverage === null && !isCutShort(result) ? crashOf(result, hasCrashed) : null;
    const path = assignment.environment['FLOCKSTEP_INPUT'] ?? '';
    // Measure the input along with its children, unless it has been measured before. That is the
    // case if it was kept, or if it is a seed already known to crash or hang.
    const isNew =
      lease.rank !== RANKS.failingSeed && !corpusWriter.map.hasContent(lease.content ?? lease.item);
    const input = isNew || crash !== null ? { name: lease.name ?? lease.item, path } : null;
    const batch = await children.collect(batchNameOf(lease), input, (id) =>
      corpusWriter.map.hasContent(id),
    );
    if ('failed' in batch) return batch;
    const hasChildren = batch.skipped > 0 || batch.files.some(({ isInput }) => !isInput);
    const endedByItself = !isCutShort(result);
    if (endedByItself && !hasChildren && isUnstarted(result, listedStatuses))
      return {
        failed: `the executor did not start (exit status ${result.exitStatus})`,
        isOfHost: true,
      };
    // SIGILL may mean that this host's CPU lacks an instruction, or that the target hit a trap. A
    // trap would also crash the coverage build, so blame the host only if that build runs the input
    // successfully.
    const passesCoverageBuild =
      explore.coverage !== null &&
      lease.rank !== RANKS.failingSeed &&
      batch.files.every(({ isInput, finding }) => !isInput || finding === undefined);
    if (
      endedByItself &&
      !hasChildren &&
      passesCoverageBuild &&
      lacksInstruction(result, listedStatuses)
    )
      return { failed: ILLEGAL_INSTRUCTION, isOfHost: true };
    const isFinding = corpusWriter.map.bugOf(lease.content ?? lease.item) !== undefined;
    if (endedByItself && passesCoverageBuild && !isFinding && showsCrash(execution))
      this.#notices.noteCrash(lease.name ?? lease.item, result);
    const candidateOf = (file: MeasuredFile): LocalCandidate =>
      file.isInput
        ? {
            ...file,
            source: 'seed',
            parent: lease.parent ?? null,
            ...crash,
          }
        : {
            ...file,
            name: `${file.content.slice(0, ID_CHARACTERS)}/${file.name}`,
            source: 'child',
            parent: lease.item,
          };
    corpusWriter.discards.children += batch.skipped;
    return this.#keep(batchNameOf(lease), batch.files.map(candidateOf));
  }

  /**
   * Evaluates external files in the same way as children, and counts the kept ones as imports.
   * Resolves to false if they could not be measured.
   */
  importFiles(files: readonly LocalFile[]): Promise<boolean> {
    return this.#measureAndKeep(files, 'import');
  }

  /**
   * Measures files that are not the children of an execution, and keeps those that qualify. If they
   * are stored findings, `former` holds their records. Resolves to false if they could not be
   * measured.
   */
  async #measureAndKeep(
    files: readonly LocalFile[],
    source: 'import' | Remeasured,
    former: readonly FormerFinding[] = [],
  ): Promise<boolean> {
    const { children, warn } = this.#context;
    const corpusWriter = this.#corpusWriter;
    if (!corpusWriter.isOpen) await corpusWriter.refresh();
    const name = `${source}-${++this.#batchCount}`;
    const { map } = corpusWriter;
    // An imported file is normally skipped if the exploration has already kept its content. But a
    // fuzzer may report a crash (`suspected`) for content that previously ran successfully. If the
    // batch contains such a report, a file is skipped only if it already belongs to a bug.
    const hasSuspected = files.some(({ suspected }) => suspected !== undefined);
    const isKnown = (id: string): boolean =>
      source === 'import' && (hasSuspected ? map.bugOf(id) !== undefined : map.hasContent(id));
    const ungrouped = new Map(former.map((each) => [each.content, each.ungrouped]));
    try {
      const batch = await children.measure(name, files, isKnown);
      const candidateOf = (file: MeasuredFile): LocalCandidate => ({
        ...file,
        source,
        parent: null,
        ungrouped: ungrouped.get(file.content),
        ...(source === 'import' && file.suspected && { finding: file.finding ?? file.suspected }),
      });
      const findings = (): number => map.totals.crashes + map.totals.hangs;
      const before = findings();
      const failure =
        'failed' in batch ? batch : await this.#keep(name, batch.files.map(candidateOf));
      if (failure !== null) {
        if (!this.#isDraining) warn(failure.failed);
        return false;
      }
      const fixedCount = before - findings();
      if (source === 'former-finding' && fixedCount > 0)
        warn(
          `findings added to the corpus because they no longer fail with this build: ${fixedCount} of ${files.length}`,
        );
      return true;
    } finally {
      await children.remove(name);
    }
  }

  /**
   * Adds the candidates that qualify to the corpus, after checking them with the sanitizer build if
   * there is one. Resolves to null on success, or to the failure if that build could not run.
   */
  async #keep(
    batch: string,
    candidates: readonly LocalCandidate[],
  ): Promise<MeasurementFailure | null> {
    if (this.#sanitizing === null) await this.#corpusWriter.keep(candidates);
    else {
      const failure = await this.#sanitizing.keep(batch, candidates);
      if (failure !== null) return failure;
    }
    // An evicted master can still append to the coverage log, but cannot add its files to the
    // ledger. Add them on its behalf. Otherwise their coverage could go unexplored, because files
    // in this batch with the same coverage were discarded as duplicates.
    if (this.#members !== null) await this.#corpusWriter.finishEntriesOfDeparted(this.#members);
    if (this.end !== null) this.#context.stop();
    return null;
  }

  /** The reason for stopping the campaign while work remains, or null. */
  get end(): FlockstepError | null {
    const { end, totals, totalsAtEnd } = this.#corpusWriter.map;
    if (end === undefined || end.view < this.#firstView) return null;
    if (end.cause === 'finding')
      return new FlockstepError('E_FINDING', 'stopped at a new finding (--stop-on-finding)');
    const { plateauMs } = this.#context.explore;
    return new FlockstepError(
      'E_INTERRUPTED',
      plateauText(plateauMs, totalsAtEnd ?? totals, totals),
    );
  }

  /**
   * Call this often. When a poll is due, it reads the coverage log, checks `--plateau` and logs the
   * discard counts. It never writes to the ledger. `isPaused` means that the run's work is paused,
   * and such time does not count towards `--plateau`.
   */
  tick(isPaused: boolean): void {
    const { clock, fatal } = this.#context;
    const pauseMs = POLL_MS[this.#isRoot ? 'root' : 'other'];
    const isDue = clock.now() - this.#polledAtMs >= pauseMs;
    if (!isDue || this.#polling !== null || this.#members === null || this.#isDraining) return;
    this.#polledAtMs = clock.now();
    this.#polling = this.#poll(isPaused)
      .catch(fatal)
      .finally(() => (this.#polling = null));
  }

  async #poll(isPaused: boolean): Promise<void> {
    const { clock, ledger, explore, stop } = this.#context;
    const corpusWriter = this.#corpusWriter;
    await corpusWriter.refresh();
    const now = clock.now();
    const { features } = corpusWriter.map.totals;
    // The plateau timer does not run during a pause, or before the first measurement, which can be
    // slow.
    const isSearching =
      !isPaused && !this.seeds.holdsClaims && (features > 0 || corpusWriter.map.totals.kept > 0);
    if (features !== this.#growth.features || !isSearching) this.#growth = { features, atMs: now };
    const hasPlateaued = this.#isRoot && now - this.#growth.atMs >= (explore.plateauMs ?? Infinity);
    const { least, most, partOfRun } = REPORT_MS;
    const reportMs = Math.min(most, Math.max(least, partOfRun * (now - this.#startedAtMs)));
    if (hasPlateaued && this.end === null && !this.seeds.hasUnmeasured)
      await corpusWriter.mark({ end: { cause: 'plateau', view: ledger.view } });
    else if (
      !corpusWriter.discards.isEmpty &&
      now - corpusWriter.writtenAtMs >= reportMs * ledger.owners.masters
    )
      await corpusWriter.mark();
    if (this.end !== null) stop();
  }

  /** Stops starting new work. */
  drain(): void {
    this.#isDraining = true;
    this.#corpusWriter.adoption.mayDefer = false;
    this.seeds.stop();
  }

  /** Like `drain`, but also kills the running measurements. */
  abort(): void {
    this.drain();
    this.#aborted.abort();
    this.#context.children.abort();
  }

  /**
   * Aborts after `delayMs`, which leaves time to measure the children of the executions being
   * stopped.
   */
  abortAfter(delayMs: number): void {
    const { clock, fatal } = this.#context;
    const { signal } = this.#aborted;
    clock
      .sleep(delayMs, signal)
      .then(() => {
        if (signal.aborted) return;
        this.#isOutOfTime = true;
        this.abort();
      })
      .catch(fatal);
  }

  /**
   * Writes the final counts of discarded children to the coverage log, and prints the closing
   * warnings. Call this when the master has no work left.
   */
  async report(): Promise<void> {
    this.drain();
    this.#notices.report();
    await this.#polling;
    const { discards, map } = this.#corpusWriter;
    if (!discards.isEmpty || map.lastEntries.has(this.#context.incarnation))
      await this.#corpusWriter.mark();
  }

  /** Reads the other masters' latest entries, so that the final statistics include them. */
  async refresh(): Promise<void> {
    if (this.#corpusWriter.isOpen) await this.#corpusWriter.refresh();
  }

  async close(): Promise<void> {
    this.abort();
    await this.#context.children.close();
  }
}
