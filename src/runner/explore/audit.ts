/**
 * Checks an exploration's coverage log (the shared record of kept inputs, see log.ts) for `verify`.
 * A master reads only the most recent entries, but this replays all of them. It stops at the first
 * error.
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { InspectionFinding } from '../../base/records/inspection.ts';
import { keptInputDirectory, reportLocationOf } from '../findings/entry.ts';
import type { CoverageEntry, KeptInput } from '../../base/ports/exploration.ts';
import { layout } from '../../base/records/layout.ts';
import { highestNumber, TRANSACTION_NAME } from '../../base/records/segment.ts';
import { entryPath, startsSegment } from './log.ts';
import { CoverageMap } from './rules/coverage-map.ts';

/**
 * Maps the digest of each kept input and crash report to the paths of its copies in the output
 * directory, such as `corpus/<digest>`.
 */
export type KeptFiles = ReadonlyMap<string, ReadonlySet<string>>;

export interface CoverageAudit {
  /** The number of valid entries that were replayed. */
  readonly entries: number;
  readonly contents: KeptFiles;
  /**
   * The error that stopped the replay, if any. These are findings of `verify`, not crashes or
   * hangs.
   */
  readonly findings: readonly InspectionFinding[];
}

/** Returns the entry, the reason why it is invalid, or null if it is absent. */
type EntryReader = (path: string) => CoverageEntry | string | null;

/** Adds the consequence and the remedy to the problem that stopped the replay. */
const brokenRecordText = (problem: string): string =>
  `this coverage record ${problem}, so later records were not checked. Restore it from a ` +
  'backup, or explore in a new output directory with corpus/ as the input';

/**
 * Returns why `entry` cannot follow the entries already applied to `map`, or null if it is valid.
 */
const validateEntry = (entry: CoverageEntry, map: CoverageMap, epoch: string): string | null => {
  const { number, before, program, features } = entry;
  if (entry.epoch !== epoch) return `belongs to a different job (epoch ${entry.epoch})`;
  if (number !== map.number + 1)
    return 'is corrupt (its sequence number does not match its file name)';
  if (startsSegment(number) && (before === undefined || !map.isCapturedBy(before)))
    return 'is corrupt (its coverage map is missing or does not match earlier records)';
  const isRepeated = program === map.program && features.some((feature) => map.has(feature));
  return isRepeated ? 'is corrupt (it reports known coverage as new)' : null;
};

const noteKeptFiles = (contents: Map<string, Set<string>>, input: KeptInput): void => {
  const add = (sha256: string, ...copies: string[]): void =>
    void contents.set(sha256, new Set([...(contents.get(sha256) ?? []), ...copies]));
  const [directoryPath, report] = [keptInputDirectory(input), reportLocationOf(input)];
  add(input.content, ...(directoryPath === null ? [] : [`${directoryPath}/${input.content}`]));
  if (report !== null) add(report.sha256, `${report.folder}/${report.name}`);
};

/** Returns null if the job is not an exploration. */
export const auditCoverage = (
  directory: Pick<SharedDirectory, 'listFresh'>,
  epoch: string,
  open: EntryReader,
): CoverageAudit | null => {
  const directoryPath = layout.coverage(epoch);
  const segments = directory.listFresh(directoryPath)?.filter((name) => /^\d+$/.test(name));
  if (segments === undefined) return null;
  const names = segments.flatMap((name) => directory.listFresh(`${directoryPath}/${name}`) ?? []);
  const last = highestNumber(names, TRANSACTION_NAME);
  const map = new CoverageMap();
  const contents = new Map<string, Set<string>>();
  const finishAudit = (...findings: InspectionFinding[]): CoverageAudit => ({
    entries: map.number,
    contents,
    findings,
  });
  while (map.number < last) {
    const path = entryPath(epoch, map.number + 1);
    const entry = open(path) ?? brokenRecordText('no longer exists');
    if (typeof entry === 'string') return finishAudit({ path, text: entry });
    const problem = validateEntry(entry, map, epoch);
    if (problem !== null) return finishAudit({ path, text: brokenRecordText(problem) });
    map.apply(entry);
    for (const input of entry.inputs) noteKeptFiles(contents, input);
  }
  return finishAudit();
};
