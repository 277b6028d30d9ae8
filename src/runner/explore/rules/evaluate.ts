/**
 * Decides which files an exploration keeps, and their priority (`rank`). Each file's features (its
 * bits in the coverage map) are compared with the map and with the files kept earlier in the batch.
 * A file's signature is a hash of all its features. The decisions form the next entry of the
 * coverage log, the shared record of kept files.
 *
 * Invariant: a file that is discarded against an older map would also be discarded against every
 * later map of the same build. A master therefore needs the newest map only if it wants to keep
 * something.
 */
import { shortHash } from '../../findings/bugs.ts';
import type {
  CrashExamination,
  SanitizerCrash,
  BugState,
  CoverageEntry,
  CoverageTotals,
  KeptInput,
  Finding,
  Measurement,
} from '../../../base/ports/exploration.ts';
import { INPUT_NAME_CHARACTERS_MAX } from '../../findings/entry.ts';
import {
  edgeOf,
  findingSignature,
  signatureFeature,
  FIRST_SIGNATURE_FEATURE,
} from '../../findings/features.ts';
import {
  BugTable,
  canKeepMoreInputs,
  needsSample,
  signalGroupOf,
  type FindingGroup,
  type BugSample,
  type BugStates,
} from './bug-table.ts';
import type { CoverageMap } from './coverage-map.ts';

/**
 * Priorities, according to what is new about an item's coverage. Lower ranks run first.
 * - `edge`: it reaches a new edge
 * - `count`: it reaches a known edge with a new hit count
 * - `signature`: it combines known features in a new way
 * - `nothing`: nothing is new, or its coverage is unknown
 * - `failingSeed`: it is a seed that crashes or hangs the target
 */
export const RANKS = { edge: 0, count: 1, signature: 2, nothing: 3, failingSeed: 4 } as const;

/** The field of `CoverageTotals` that counts each kind of finding. */
const COUNTERS = { crash: 'crashes', unreproduced: 'crashes', hang: 'hangs' } as const;

export interface CorpusCandidate
  extends Measurement, Pick<KeptInput, 'content' | 'name' | 'bytes'> {
  readonly parent: string | null;
  /**
   * `again` is an existing item that was kept under a previous build and is being remeasured.
   * `former-finding` is a file that crashed or hung a previous build.
   */
  readonly source: KeptInput['source'] | 'again' | 'former-finding';
  /**
   * What rerunning a crash revealed: its cause, 'unreproduced' if it did not crash again, or
   * 'unexamined' if it was not rerun or the rerun was inconclusive.
   */
  readonly examination?: CrashExamination;
  /** Set if the file crashes the sanitizer build but not the coverage build. */
  readonly sanitizerCrash?: SanitizerCrash | undefined;
  /** The file is the input that the executor has just run, rather than one of its children. */
  readonly isInput?: boolean;
  /**
   * The stored details of a former finding from format 4, which did not group findings into bugs.
   */
  readonly ungrouped?: KeptInput['finding'];
}

const STORED_SOURCES: Readonly<Record<CorpusCandidate['source'], KeptInput['source']>> = {
  seed: 'seed',
  child: 'child',
  import: 'import',
  again: 'seed',
  'former-finding': 'child',
};

export interface Policy {
  /** Whether to keep only files with new coverage, or every file with new content. */
  readonly keep: 'new' | 'all';
  /**
   * How many files may be kept even though they only combine known features in a new way (a new
   * signature). Such files keep the workers busy when few items are pending.
   */
  readonly reserveRoom: number;
}

type Counts = Pick<CoverageEntry, 'totals' | 'bugs'>;

/** Counts the files that were not kept, until an entry of the coverage log reports them. */
export class Discards {
  children = 0;
  /** The number of crashes that were not rerun to find their cause, or not conclusively. */
  unexamined = 0;
  /** The number of findings for each bug id. */
  readonly #findings = new Map<string, number>();

  get isEmpty(): boolean {
    return this.children + this.unexamined + this.#findings.size === 0;
  }

  addFinding(bug: string, count = 1): void {
    const sum = (this.#findings.get(bug) ?? 0) + count;
    if (sum === 0) this.#findings.delete(bug);
    else this.#findings.set(bug, sum);
  }

  /** Adds the counts of `other` to these, or subtracts them if `sign` is -1. */
  add(other: Discards, sign: 1 | -1 = 1): this {
    this.children += sign * other.children;
    this.unexamined += sign * other.unexamined;
    for (const [bug, count] of other.#findings) this.addFinding(bug, sign * count);
    return this;
  }

  /**
   * Returns an entry's counts with these discards added. `stored` is the state of the bugs before
   * the entry.
   */
  addTo({ totals, bugs = [] }: Counts, stored: BugStates): Counts {
    const changed = new Map(bugs.map((state) => [state.bug, state]));
    const sums = { ...totals, discarded: totals.discarded + this.children };
    if (this.unexamined > 0) sums.unexamined = (totals.unexamined ?? 0) + this.unexamined;
    for (const [bug, count] of this.#findings) {
      const state = (changed.get(bug) ?? stored.get(bug)) as BugState;
      changed.set(bug, { ...state, discarded: state.discarded + count });
      sums.discardedFindings = (sums.discardedFindings ?? 0) + count;
    }
    return { totals: sums, ...(changed.size === 0 ? {} : { bugs: [...changed.values()] }) };
  }
}

export interface BatchDecision {
  /** The contents of the next log entry, excluding the discard counts. */
  readonly entry: Pick<CoverageEntry, 'inputs' | 'features' | 'totals' | 'bugs'>;
  readonly discards: Discards;
  /** A file crashed or hung on an execution path that no earlier finding took. */
  readonly hasNewFinding: boolean;
}

const groupOf = (finding: Finding, { examination }: CorpusCandidate): FindingGroup => {
  if (examination === 'unreproduced') return { ...signalGroupOf(finding), kind: 'unreproduced' };
  if (typeof examination !== 'object') return signalGroupOf(finding);
  const { type, frames, isCheck } = examination;
  return { kind: 'crash', type, frames, ...(isCheck && { isCheck }) };
};

const sampleOf = ({ bytes, examination }: CorpusCandidate): BugSample => ({
  bytes,
  line: typeof examination === 'object' ? examination.frames[0]?.line : undefined,
});

const reportOf = ({ examination }: CorpusCandidate): Partial<KeptInput['finding']> => {
  if (typeof examination !== 'object') return {};
  const { report, isOfSanitizerBuild, variables } = examination;
  return {
    ...(report && { report: report.content, reportBytes: report.bytes }),
    ...(isOfSanitizerBuild && { isOfSanitizerBuild }),
    ...(variables && { variables: [...variables] }),
  };
};

/**
 * The key by which duplicate findings are recognized. Unlike a file's signature, it is based on the
 * edges that were reached, without their hit counts, and on the finding's kind and signal. If the
 * crash was rerun to determine its cause, the key also includes the bug, because two bugs may cover
 * the same edges.
 */
const signatureOf = (finding: Finding, candidate: CorpusCandidate, bug: string): string => {
  const pathSignature = findingSignature(finding, candidate);
  if (candidate.examination !== undefined) return shortHash(`${bug} ${pathSignature}`);
  return (
    (candidate.features === null ? candidate.ungrouped?.signature : undefined) ?? pathSignature
  );
};

/** The coverage map, overlaid with the changes from one batch. */
class Draft {
  readonly inputs: KeptInput[] = [];
  readonly features = new Set<number>();
  readonly totals: CoverageTotals;
  readonly bugs: BugTable;
  readonly discards = new Discards();
  hasNewFinding = false;
  readonly #map: CoverageMap;
  readonly #keepsAll: boolean;
  readonly #edges = new Set<number>();
  readonly #contents = new Set<string>();
  readonly #signatures = new Set<string>();
  /**
   * The digests of the files that this batch has already assigned to a bug or found to be fixed.
   */
  readonly #decided = new Set<string>();
  #reserveRoom: number;

  constructor(map: CoverageMap, { keep, reserveRoom }: Policy) {
    this.#map = map;
    this.#keepsAll = keep === 'all';
    this.#reserveRoom = reserveRoom;
    this.totals = { ...map.totals };
    this.bugs = new BugTable(map.bugs, map.program);
  }

  /** Decides whether to keep or discard one file, and updates the draft accordingly. */
  take(candidate: CorpusCandidate): void {
    const { source, content, features, finding } = candidate;
    if (source === 'former-finding') return this.#takeFormerFinding(candidate);
    if (source === 'again' && finding === undefined) return this.#addCoverage(features);
    const isKnown = this.#contents.has(content) || this.#map.hasContent(content);
    if (finding !== undefined) return this.#takeFinding(candidate, finding, isKnown);
    if (isKnown) return this.#discard(candidate);
    if (source === 'seed') return this.#takeSeed(candidate);
    const rank = this.#rankOf(features);
    if (rank === null) return this.#discard(candidate);
    this.#addCoverage(features);
    this.#keep(candidate, { rank });
  }

  /**
   * Records a finding if the file crashes only the sanitizer build. Call this after `take`. The
   * file also stays in the corpus, so that such an error does not block exploration of the code
   * beyond it.
   */
  takeSanitizerCrash(candidate: CorpusCandidate): void {
    const { content, sanitizerCrash } = candidate;
    if (sanitizerCrash === undefined) return;
    const last = this.inputs.findLast((input) => input.content === content);
    if ((last === undefined ? this.#map.bugOf(content) : last.finding) !== undefined) return;
    const crashed = { ...candidate, ...sanitizerCrash };
    const bug = this.#addToBug(crashed, crashed.finding);
    if (bug !== null) this.#keepFinding(crashed, crashed.finding, bug, {});
  }

  /**
   * Keeps a seed unless its coverage is already known. Seeds are items either way, so keeping one
   * only records its coverage and makes it available to cooperating fuzzers.
   */
  #takeSeed(candidate: CorpusCandidate): void {
    const { features, bytes } = candidate;
    const isMeasured = this.#map.program !== '' && features !== null && features.length > 0;
    if (isMeasured && features.every((feature) => this.#has(feature))) {
      // The seed adds no coverage. If the executor has run it, add it to the coverage log anyway,
      // because only files in the log are remeasured with a later build.
      if (candidate.isInput === true) this.#keep(candidate, { isRedundant: true });
      return;
    }
    // Do not add an empty seed's coverage to the map. Fuzzers ignore empty files, so they still
    // need a non-empty seed with that coverage, which would otherwise be dropped as redundant.
    if (!isMeasured || bytes > 0) this.#addCoverage(features);
    this.#keep(candidate, {});
  }

  /**
   * Handles a stored finding that was rerun. It stays with its bug, moves to another bug, or joins
   * the corpus if it no longer fails.
   */
  #takeFormerFinding(candidate: CorpusCandidate): void {
    const { content, finding, examination, ungrouped, bytes } = candidate;
    const former = this.#map.bugOf(content);
    // The file may already have been handled, because a dropped root master and its successor may
    // both report it.
    const formerKind = former === undefined ? ungrouped?.kind : this.bugs.get(former)?.kind;
    if (this.#decided.has(content)) return;
    if (formerKind === undefined) return this.take({ ...candidate, source: 'again' });
    // An 'unreproduced' finding crashed once, but not when it was rerun. Another run without a
    // crash therefore does not show that it is fixed.
    if (finding === undefined && formerKind === 'unreproduced') return;
    // After an inconclusive rerun, leave the stored finding as it is. The exception is one that
    // still fails and has no bug yet, because it needs to be assigned to one.
    const isUnclear = examination === 'unexamined' || (finding && examination === 'unreproduced');
    if (isUnclear === true && (former !== undefined || finding === undefined)) return;
    this.#decided.add(content);
    this.totals[COUNTERS[formerKind]] = Math.max(0, this.totals[COUNTERS[formerKind]] - 1);
    if (finding === undefined) return this.#takeFixed(candidate, former);
    const bug = this.bugs.find(groupOf(finding, candidate), bytes, former);
    if (former !== undefined && former !== bug.bug) this.bugs.release(former, bug.bug);
    this.bugs.keep(bug, sampleOf(candidate), former === bug.bug ? 0 : 1);
    this.#keepFinding(candidate, finding, bug.bug, {});
  }

  /**
   * Adds an input that no longer crashes to the corpus. Otherwise the fixed code would go
   * unexplored, because a child with the same content is discarded as a duplicate.
   */
  #takeFixed(candidate: CorpusCandidate, bug: string | undefined): void {
    if (bug !== undefined) this.bugs.release(bug);
    const rank = this.#rankOf(candidate.features) ?? RANKS.nothing;
    this.#addCoverage(candidate.features);
    this.#keep(candidate, { rank });
  }

  /**
   * Returns the priority of a file with these features, or null if it is not worth running. A file
   * that has only a new signature uses up one place in `#reserveRoom`.
   */
  #rankOf(features: CorpusCandidate['features']): number | null {
    if (features === null) return RANKS.nothing;
    const fresh = features.filter((feature) => !this.#has(feature));
    if (fresh.some((feature) => !this.#hasEdge(edgeOf(feature)))) return RANKS.edge;
    if (fresh.length > 0) return RANKS.count;
    if (!this.#keepsAll && this.#reserveRoom <= 0) return null;
    if (this.#has(signatureFeature(features))) return this.#keepsAll ? RANKS.nothing : null;
    this.#reserveRoom -= 1;
    return RANKS.signature;
  }

  /**
   * Handles a crash or hang. Its features are not added to the map, so that an input with the same
   * coverage that does not fail still counts as new.
   */
  #takeFinding(candidate: CorpusCandidate, finding: Finding, isKnown: boolean): void {
    const { content, source, examination } = candidate;
    if (this.#decided.has(content) || this.#map.bugOf(content) !== undefined)
      return this.#discard(candidate);
    const becomesItem = this.#keepsAll && !isKnown && source !== 'seed';
    const ranked = becomesItem ? { rank: RANKS.nothing } : {};
    const bug = examination === 'unexamined' ? null : this.#addToBug(candidate, finding);
    if (bug !== null) return this.#keepFinding(candidate, finding, bug, ranked);
    if (examination === 'unexamined') this.discards.unexamined += 1;
    // Always add a new seed to the coverage log, so that it is rerun with later builds. Otherwise a
    // bug could count as fixed while a seed still crashes.
    if (becomesItem || (source === 'seed' && !isKnown))
      this.#keep(candidate, { ...ranked, finding });
    else this.#discard(candidate);
  }

  /**
   * Adds a finding to its bug, and returns the bug's id. Returns null if the bug does not need this
   * input, in which case the finding is counted but its file is not kept as an example of the bug.
   */
  #addToBug(candidate: CorpusCandidate, finding: Finding): string | null {
    const { bytes } = candidate;
    const bug = this.bugs.find(groupOf(finding, candidate), bytes);
    const signature = signatureOf(finding, candidate, bug.bug);
    const isNewPath = !this.#signatures.has(signature) && !this.#map.hasFinding(signature);
    if (!needsSample(bug, sampleOf(candidate)) && !(isNewPath && canKeepMoreInputs(bug))) {
      this.discards.addFinding(bug.bug);
      return null;
    }
    this.hasNewFinding ||= isNewPath;
    this.bugs.keep(bug, sampleOf(candidate), 1);
    return bug.bug;
  }

  #keepFinding(
    candidate: CorpusCandidate,
    finding: Finding,
    bug: string,
    ranked: Pick<KeptInput, 'rank'>,
  ): void {
    const signature = signatureOf(finding, candidate, bug);
    this.#signatures.add(signature);
    this.#decided.add(candidate.content);
    this.totals[COUNTERS[finding.kind]] += 1;
    const stored = { ...finding, signature, bug, ...reportOf(candidate) };
    this.#keep(candidate, { ...ranked, finding: stored });
  }

  #has(feature: number): boolean {
    return this.#map.has(feature) || this.features.has(feature);
  }

  #hasEdge(edge: number): boolean {
    return this.#map.hasEdge(edge) || this.#edges.has(edge);
  }

  /**
   * Adds a file's features to the draft, along with the extra bit that stands for its signature.
   * Signature bits (those from FIRST_SIGNATURE_FEATURE upwards) do not count as coverage in the
   * totals.
   */
  #addCoverage(features: CorpusCandidate['features']): void {
    if (features === null) return;
    for (const feature of [...features, signatureFeature(features)]) {
      if (this.#has(feature)) continue;
      this.features.add(feature);
      if (feature >= FIRST_SIGNATURE_FEATURE) continue;
      this.totals.features += 1;
      if (!this.#hasEdge(edgeOf(feature))) this.totals.edges += 1;
      this.#edges.add(edgeOf(feature));
    }
  }

  #keep(
    candidate: CorpusCandidate,
    details: Pick<KeptInput, 'rank' | 'finding' | 'isRedundant'>,
  ): void {
    const { content, bytes, parent } = candidate;
    const source = STORED_SOURCES[candidate.source];
    const name = Array.from(candidate.name).slice(-INPUT_NAME_CHARACTERS_MAX).join('') || content;
    this.inputs.push({ content, name, bytes, parent, source, ...details });
    this.#contents.add(content);
    if (details.rank !== undefined) this.totals[source === 'import' ? 'imported' : 'kept'] += 1;
  }

  #discard({ source }: CorpusCandidate): void {
    if (source === 'child') this.discards.children += 1;
  }
}

/**
 * Evaluates a batch of files against the map. The caller must set `totals.newEdgeAt` in the
 * returned entry.
 */
export const evaluateCandidates = (
  map: CoverageMap,
  candidates: readonly CorpusCandidate[],
  policy: Policy,
): BatchDecision => {
  const draft = new Draft(map, policy);
  for (const candidate of candidates) {
    draft.take(candidate);
    draft.takeSanitizerCrash(candidate);
  }
  const { inputs, totals, bugs, discards, hasNewFinding } = draft;
  const entry = { inputs, features: [...draft.features], totals };
  if (bugs.changed.size === 0) return { entry, discards, hasNewFinding };
  const { newestBug, ...counts } = totals;
  const bugFields = {
    totals: { ...counts, ...bugs.totals(newestBug?.id) },
    bugs: [...bugs.changed.values()],
  };
  return { entry: { ...entry, ...bugFields }, discards, hasNewFinding };
};
