/**
 * The coverage log of an exploration: a sequence of numbered, immutable entries, each listing kept
 * files and their new coverage. A master appends by hard-linking a file to the next number, which
 * only one master can do. The job has a single log, so this decides who found new coverage first.
 * The log is separate from the ledger, so masters can follow the coverage map without reading each
 * other's claims and results.
 *
 * Entries are grouped into directories called segments. A segment's first entry includes a snapshot
 * of the preceding state, so a starting master reads at most one segment. Entries are never
 * removed. Each segment's directory is created before the last entry of the previous segment.
 * Readers therefore never look it up before it exists, which could make their client cache it as
 * missing [P-2].
 */
import { pacer } from '../../base/async/pacer.ts';
import {
  readRecord,
  withRemedy,
  listWithRetry,
  type ReadPorts,
} from '../../base/async/record-reader.ts';
import { COVERAGE_BYTES_MAX } from '../findings/entry.ts';
import type { CoverageEntry } from '../../base/ports/exploration.ts';
import { sealedDigest, sealRecord } from '../../base/records/envelope.ts';
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import { invariant } from '../../base/errors/assert.ts';
import { layout } from '../../base/records/layout.ts';
import { highestNumber, TRANSACTION_NAME } from '../../base/records/segment.ts';
import { CoverageMap } from './rules/coverage-map.ts';
import { COVERAGE } from '../../base/records/generated/coverage.ts';

export const SEGMENT_ENTRIES = 256;
const SIZE_LIMIT = { maxBytes: COVERAGE_BYTES_MAX };

export type NewEntry = Omit<CoverageEntry, 'schema' | 'epoch' | 'number' | 'before' | 'digest'>;

const segmentOf = (number: number): number => Math.floor((number - 1) / SEGMENT_ENTRIES);
const firstEntryOf = (segment: number): number => segment * SEGMENT_ENTRIES + 1;
export const startsSegment = (number: number): boolean =>
  number > 1 && number === firstEntryOf(segmentOf(number));
export const entryPath = (epoch: string, number: number): string =>
  `${layout.coverageSegment(epoch, segmentOf(number))}/${number}.json`;

const highestEntryIn = async (ports: ReadPorts, epoch: string, segment: number): Promise<number> =>
  highestNumber(
    await listWithRetry(ports.directory, layout.coverageSegment(epoch, segment)),
    TRANSACTION_NAME,
  );

/** The highest entry number visible in directory listings, or 0. */
const lastNumber = async (ports: ReadPorts, epoch: string): Promise<number> => {
  const names = await listWithRetry(ports.directory, layout.coverage(epoch));
  const segments = names.filter((name) => /^\d+$/.test(name)).map(Number);
  for (const segment of segments.toSorted((a, b) => b - a)) {
    const number = await highestEntryIn(ports, epoch, segment);
    if (number > 0) return number;
  }
  return 0;
};

const damagedEntryError = (
  { directory }: ReadPorts,
  path: string,
  reason: string,
): FlockstepError => {
  const remedy =
    'the exploration cannot continue without this coverage record. Restore it from a backup, ' +
    'or explore in a new output directory with corpus/ as the input';
  return new FlockstepError(
    'E_RECORD',
    `${directory.hostPath(path)}: ${withRemedy(reason, remedy)}`,
  );
};

/** Reads an entry that is known to exist. */
export const readEntry = async (
  ports: ReadPorts,
  epoch: string,
  number: number,
): Promise<CoverageEntry> => {
  const path = entryPath(epoch, number);
  const entry = await readRecord(ports, path, COVERAGE, SIZE_LIMIT).catch((error: unknown) => {
    if (!isFlockstepError(error) || typeof error.details.reason !== 'string') throw error;
    throw damagedEntryError(ports, path, error.details.reason);
  });
  if (entry.epoch !== epoch || entry.number !== number)
    throw damagedEntryError(ports, path, 'its job id or sequence number does not match its path');
  return entry;
};

/** Yields the entries in order. `last` defaults to the newest visible entry. */
export async function* entriesOf(
  ports: ReadPorts,
  epoch: string,
  { first = 1, last }: { readonly first?: number; readonly last?: number } = {},
): AsyncGenerator<CoverageEntry> {
  const end = last ?? (await lastNumber(ports, epoch));
  const yieldIfDue = pacer(ports.clock);
  for (let number = first; number <= end; number++) {
    yield await readEntry(ports, epoch, number);
    await yieldIfDue();
  }
}

/**
 * Reads only the newest entry, which has the totals of the whole campaign. Returns null if the log
 * is empty.
 */
export const readLastCoverageEntry = async (
  ports: ReadPorts,
  epoch: string,
): Promise<CoverageEntry | null> => {
  const number = await lastNumber(ports, epoch);
  return number === 0 ? null : readEntry(ports, epoch, number);
};

/**
 * Called for each log entry, just before it is applied to the map `before`. `isPast` is true for an
 * entry that the log already had when this master opened it.
 */
export type OnEntry = (entry: CoverageEntry, before: CoverageMap, isPast: boolean) => void;

/** One master's copy of the log. Calls must not overlap. */
export class CoverageLog {
  readonly map = new CoverageMap();
  readonly #ports: ReadPorts & { readonly onEntry?: OnEntry };
  readonly #epoch: string;
  #isOpen = false;

  constructor(ports: ReadPorts & { readonly onEntry?: OnEntry }, epoch: string) {
    this.#ports = ports;
    this.#epoch = epoch;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Reads all newly visible entries. Listings may be stale, so only a successful `append` proves
   * that the end of the log was reached.
   */
  async refresh(): Promise<void> {
    if (!this.#isOpen) return this.#open();
    for (;;) {
      const segment = segmentOf(this.map.number + 1);
      await this.#read(
        this.map.number + 1,
        await highestEntryIn(this.#ports, this.#epoch, segment),
      );
      if (segmentOf(this.map.number + 1) === segment) return;
    }
  }

  async #open(): Promise<void> {
    const last = await lastNumber(this.#ports, this.#epoch);
    // A copy of the job lacks the next entry's segment if that is still empty.
    const segment = layout.coverageSegment(this.#epoch, segmentOf(last + 1));
    await this.#ports.directory.makeDirectory(segment);
    if (last > 0) await this.#read(firstEntryOf(segmentOf(last)), last);
    this.#isOpen = true;
  }

  async #read(first: number, last: number): Promise<void> {
    for await (const entry of entriesOf(this.#ports, this.#epoch, { first, last }))
      this.#apply(entry);
  }

  #apply(entry: CoverageEntry): void {
    if (entry.number === this.map.number + 1) this.#ports.onEntry?.(entry, this.map, !this.#isOpen);
    this.map.apply(entry);
  }

  /**
   * Durably appends an entry that was computed from the current map. Returns false if another
   * master took the entry number first. The map has then been updated, and the caller must
   * recompute the entry.
   */
  async append(entry: NewEntry): Promise<boolean> {
    const { directory } = this.#ports;
    const epoch = this.#epoch;
    const number = this.map.number + 1;
    const before = startsSegment(number) ? { before: this.map.capture() } : {};
    const body = { schema: COVERAGE.schema, epoch, number, ...entry, ...before };
    const bytes = sealRecord(body);
    const own = { ...body, digest: sealedDigest(bytes) };
    invariant(COVERAGE.is(own), `a written entry can be read: ${COVERAGE.why()}`);
    if (segmentOf(number + 1) !== segmentOf(number))
      await directory.makeDirectory(layout.coverageSegment(epoch, segmentOf(number + 1)));
    const { outcome } = await directory.createOnce(entryPath(epoch, number), bytes, SIZE_LIMIT);
    if (outcome === 'created') {
      this.#apply(own);
      return true;
    }
    await this.#read(number, number);
    await this.refresh();
    return false;
  }
}
