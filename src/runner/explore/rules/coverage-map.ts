/**
 * The state obtained by replaying an exploration's coverage log, whose entries list the kept files
 * and their new coverage. It depends only on the entries, so all readers reach the same state.
 *
 * The coverage bitmap has a fixed size. In addition, the state holds the bugs, 8 bytes per kept
 * file, and another 24 bytes per finding.
 */
import { isDeepStrictEqual } from 'node:util';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { BugState, CoverageEntry, CoverageTotals } from '../../../base/ports/exploration.ts';
import { NO_TOTALS } from '../../findings/entry.ts';
import { MAP_BYTES } from '../../findings/features.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

type Snapshot = NonNullable<CoverageEntry['before']>;

/** To save space, a file is identified by this many hex digits of its content digest. */
const PREFIX_DIGITS = 16;

export class CoverageMap {
  /** The number of the last applied entry. */
  number = 0;
  /** The digest of the coverage build that the bitmap belongs to, or '' if there is none. */
  program = '';
  totals: CoverageTotals = NO_TOTALS;
  /** True until the files kept under a previous coverage build have been remeasured. */
  isStale = false;
  /** Why, and in which view, the campaign was last stopped. Undefined if it never was. */
  end: CoverageEntry['end'];
  /**
   * The totals at the time when the campaign was stopped (`end`). Null if it has not been stopped,
   * or if the replay started from a later snapshot.
   */
  totalsAtEnd: CoverageTotals | null = null;
  /** Maps each master's ID to the number of its last entry, if that entry has kept files. */
  readonly lastEntries = new Map<string, number>();
  #bits = new Uint8Array(MAP_BYTES);
  /** The digest prefixes of all kept files. */
  #contents = new Set<string>();
  /** The keys by which duplicate findings are recognized (evaluate.ts), for this build only. */
  #signatures = new Set<string>();
  #bugs = new Map<string, BugState>();
  /** The bug that each stored file triggers, keyed by a prefix of the file's digest. */
  #findings = new Map<string, string>();

  get bugs(): ReadonlyMap<string, BugState> {
    return this.#bugs;
  }

  /** The bug that a file triggers, if any. Findings stored in format 4 have none. */
  bugOf(content: string): string | undefined {
    return this.#findings.get(content.slice(0, PREFIX_DIGITS));
  }

  /** Whether a feature, meaning one bit of the bitmap, has been covered. */
  has(feature: number): boolean {
    return ((this.#bits[feature >> 3] as number) & (1 << (feature & 7))) !== 0;
  }

  /**
   * Whether the edge has been reached at all. Each edge occupies one byte of the bitmap, with one
   * bit per range of hit counts.
   */
  hasEdge(edge: number): boolean {
    return this.#bits[edge] !== 0;
  }

  /** Whether a file with this content digest has been kept. */
  hasContent(content: string): boolean {
    return this.#contents.has(content.slice(0, PREFIX_DIGITS));
  }

  hasFinding(signature: string): boolean {
    return this.#signatures.has(signature);
  }

  /** `entry` must be the next entry, or a later one that includes a snapshot (`before`). */
  apply(entry: CoverageEntry): void {
    const { number, incarnation, program, inputs, before } = entry;
    if (before !== undefined && number !== this.number + 1) this.#restore(before);
    if (program !== this.program) {
      this.#bits = new Uint8Array(MAP_BYTES);
      this.#signatures.clear();
      this.isStale = this.#contents.size > 0;
      this.program = program;
    }
    for (const feature of entry.features)
      this.#bits[feature >> 3] = (this.#bits[feature >> 3] as number) | (1 << (feature & 7));
    for (const { content, finding } of inputs) {
      const prefix = content.slice(0, PREFIX_DIGITS);
      this.#contents.add(prefix);
      if (finding?.signature !== undefined) this.#signatures.add(finding.signature);
      if (finding === undefined) this.#findings.delete(prefix);
      else if (finding.bug !== undefined) this.#findings.set(prefix, finding.bug);
    }
    for (const state of entry.bugs ?? []) this.#bugs.set(state.bug, state);
    if (inputs.length > 0) this.lastEntries.set(incarnation, number);
    else this.lastEntries.delete(incarnation);
    if (entry.remeasured === true) this.isStale = false;
    this.end = entry.end ?? this.end;
    if (entry.end !== undefined) this.totalsAtEnd = entry.totals;
    this.totals = entry.totals;
    this.number = number;
  }

  /** Takes a snapshot of the state, to be stored as `before` in the next entry. */
  capture(): Snapshot {
    const { program, isStale, end } = this;
    return {
      map: deflateRawSync(this.#bits).toString('base64'),
      program,
      contents: [...this.#contents].join(''),
      signatures: [...this.#signatures],
      lastEntries: Array.from(this.lastEntries, ([incarnation, number]) => ({
        incarnation,
        number,
      })),
      isStale,
      ...(end === undefined ? {} : { end }),
      ...(this.#bugs.size === 0 ? {} : { bugs: [...this.#bugs.values()] }),
      ...(this.#findings.size === 0 ? {} : { findings: [...this.#findings].flat().join('') }),
    };
  }

  /**
   * Whether the snapshot `before` matches this state. A snapshot holds compressed data, and
   * different zlib versions may compress the same data differently. `before` is therefore restored
   * and captured again on this host for the comparison.
   */
  isCapturedBy(before: Snapshot): boolean {
    const restored = new CoverageMap();
    if (unlessFailing(() => restored.#restore(before)) === null) return false;
    return isDeepStrictEqual(restored.capture(), this.capture());
  }

  #restore(before: Snapshot): void {
    this.#bits = new Uint8Array(MAP_BYTES);
    this.#bits.set(
      inflateRawSync(Buffer.from(before.map, 'base64'), { maxOutputLength: MAP_BYTES }),
    );
    this.#contents = new Set();
    for (let at = 0; at < before.contents.length; at += PREFIX_DIGITS)
      this.#contents.add(before.contents.slice(at, at + PREFIX_DIGITS));
    this.#signatures = new Set(before.signatures);
    this.#bugs = new Map(before.bugs?.map((state) => [state.bug, state]));
    this.#findings = new Map();
    for (const [, prefix = '', bug = ''] of (before.findings ?? '').matchAll(/(.{16})(.{16})/g))
      this.#findings.set(prefix, bug);
    this.lastEntries.clear();
    for (const { incarnation, number } of before.lastEntries)
      this.lastEntries.set(incarnation, number);
    this.program = before.program;
    this.isStale = before.isStale;
    this.end = before.end;
  }
}
