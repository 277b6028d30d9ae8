/**
 * Attempts of releases up to 0.6.0 did not record what their wildcards and prefixes matched. The
 * first run of a command stores the current matches for such results, and later runs compare those.
 */
import { listWithRetry, readRecord, type ReadPorts } from '../../base/async/record-reader.ts';
import type { DependenciesPort, InputPort } from '../../base/ports/inputs.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { FIRST_MATCHES, type FirstMatches } from '../../base/records/generated/first-matches.ts';
import type { ComparedPath } from '../../base/records/items/item.ts';
import { layout } from '../../base/records/layout.ts';
import { FIRST_MATCHES_BYTES_MAX } from '../../base/records/limits.ts';
import { visitFinishedItems, type FoundCompletion } from '../ledger/finished-items.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { RevisionRequest } from '../ledger/rules/revisions.ts';
import { markDependencies } from './dependency-marks.ts';

const SIZE_LIMIT = { maxBytes: FIRST_MATCHES_BYTES_MAX };
/** An upper bound of the JSON size of a result's entry, excluding the matches. */
const RESULT_BYTES = 128;

const exists = async ({ directory }: ReadPorts, epoch: string, path: string): Promise<boolean> => {
  const parent = layout.revisions(epoch);
  return (await listWithRetry(directory, parent)).some((name) => `${parent}/${name}` === path);
};

/** Returns a function that gives the entries that were stored for an attempt. */
export const readFirstMatches = async (
  ports: ReadPorts,
  epoch: string,
  { sha256 }: RevisionRequest,
): Promise<(found: FoundCompletion) => ComparedPath[]> => {
  const path = layout.firstMatches(epoch, sha256);
  if (!(await exists(ports, epoch, path))) return () => [];
  const { matches, results } = await readRecord(ports, path, FIRST_MATCHES, SIZE_LIMIT);
  const byItem = new Map(results.map((result) => [result.item, result]));
  return ({ ending: { item, token } }) => {
    const result = byItem.get(item);
    return result?.token === token ? result.matches.flatMap((index) => matches[index] ?? []) : [];
  };
};

interface EarlierResults {
  readonly epoch: string;
  readonly states: readonly ShardState[];
  /** For each shard, the last transaction before this run. */
  readonly until: readonly number[];
  /** The last one has the current command. */
  readonly revisions: readonly RevisionRequest[];
  readonly files: Pick<DependenciesPort, 'currentMatches'>;
  readonly corpus: Pick<InputPort, 'valuesOf' | 'isStep'>;
}

/** The entries of each pattern that the attempt's command names and that it has not recorded. */
const missingMatches = async (
  { ending: { item, result } }: FoundCompletion,
  { files, corpus }: EarlierResults,
): Promise<ComparedPath[][]> => {
  const { content: id = item, name = null, origin, parameters, paths = [] } = result;
  const values = corpus.valuesOf?.({
    id,
    name,
    ...(origin !== undefined && { origin }),
    ...(parameters !== undefined && { parameters }),
    ...(corpus.isStep?.() === true && { from: [] }),
  });
  const isRecorded = (entry: ComparedPath): boolean =>
    paths.some((path) => path.name === entry.name && (path.directory ?? path.during) !== undefined);
  const all = (values && (await files.currentMatches?.(values))) ?? [];
  return all.filter(([first]) => first !== undefined && !isRecorded(first));
};

/** Stores the matches that earlier results lack, unless that was done for this command. */
export const storeFirstMatches = async (ports: ReadPorts, job: EarlierResults): Promise<void> => {
  const { epoch, states, until, revisions } = job;
  const command = revisions.at(-1)?.sha256 ?? '';
  const path = layout.firstMatches(epoch, command);
  if (await exists(ports, epoch, path)) return;
  const indexes = new Map<string, number>();
  const record: Pick<FirstMatches, 'matches' | 'results'> = { matches: [], results: [] };
  let bytes = 0;
  const indexOf = (entries: ComparedPath[]): number => {
    const text = JSON.stringify(entries);
    const known = indexes.get(text);
    if (known !== undefined) return known;
    bytes += Buffer.byteLength(text);
    indexes.set(text, record.matches.length);
    return record.matches.push(entries) - 1;
  };
  const visit = async (found: FoundCompletion): Promise<void> => {
    const { ending, state } = found;
    const ranCommand = revisions[(state?.round ?? 0) - 1]?.sha256 === command;
    if (!ranCommand || state?.phase !== 'done' || bytes > FIRST_MATCHES_BYTES_MAX / 2) return;
    const matches = (await missingMatches(found, job)).map(indexOf);
    if (matches.length === 0) return;
    bytes += RESULT_BYTES;
    record.results.push({ item: ending.item, token: ending.token, matches });
  };
  await visitFinishedItems(ports, states, visit, ({ shard }) => ({ until: until[shard] ?? 0 }));
  if (record.results.length > 0) await markDependencies(ports, epoch, 'dependencies');
  const sealed = sealRecord({ schema: FIRST_MATCHES.schema, ...record });
  await ports.directory.createOnce(path, sealed, SIZE_LIMIT);
};
