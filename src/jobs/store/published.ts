/**
 * Reads the result records in an output directory without using the ledger, and finds the latest
 * record of each item.
 */
import { outputLayout } from '../../base/records/output-layout.ts';
import { openResult, RESULT_BYTES_MAX, type Result } from '../../base/records/result.ts';
import { readTables, type TabledResult, type TableFiles } from './table-index.ts';
import { ReadAhead } from './read-ahead.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';

type Attempt = Pick<Result, 'epoch' | 'token' | 'startedAt'>;

/**
 * Attempts of the same job are ordered by lease token rather than by time, because host clocks may
 * differ.
 */
export const isLaterAttempt = (attempt: Attempt, than: Attempt): boolean =>
  attempt.epoch === than.epoch
    ? attempt.token > than.token
    : (attempt.startedAt ?? 0) > (than.startedAt ?? 0);

/** Maps each item to the value that `select` returns for its latest attempt. */
export const latestOf = <
  Found extends { readonly result: Attempt & Pick<Result, 'item'> },
  Selected,
>(
  all: Iterable<Found>,
  select: (found: Found) => Selected,
): Map<string, Selected> => {
  const attempts = new Map<string, Attempt>();
  const latest = new Map<string, Selected>();
  for (const found of all) {
    const { item, epoch, token, startedAt = 0 } = found.result;
    const known = attempts.get(item);
    if (known !== undefined && isLaterAttempt(known, found.result)) continue;
    attempts.set(item, { epoch, token, startedAt });
    latest.set(item, select(found));
  }
  return latest;
};

/** Returns null unless the bytes are an intact record. */
export const parseResultOrNull = (bytes: Uint8Array | null): Result | null => {
  const opened = bytes === null ? null : openResult(bytes);
  return opened?.ok === true ? opened.value : null;
};

/** Returns null if the file is missing or is not an intact record. */
export const readResultFile = (
  output: Pick<TableFiles, 'readFresh'>,
  path: string,
): Result | null => parseResultOrNull(output.readFresh(path, RESULT_BYTES_MAX));

const isRecordPath = (path: string): boolean => /\/[0-9a-f]{64}\.json$/.test(path);

/** Yields every result and failure in the output directory, of any job. */
export async function* readAllResults(
  output: TableFiles & Pick<SharedDirectory, 'prefetcher'>,
): AsyncGenerator<Omit<TabledResult, 'bytes'>> {
  const ahead = new ReadAhead(output);
  for (const top of ['results', 'failures'] as const) {
    yield* readTables(output, null, top);
    const subdirectories = (output.listFresh(outputLayout[top]) ?? [])
      .filter((name) => /^[0-9a-f]{2}$/.test(name))
      .map((name) => `${outputLayout[top]}/${name}`);
    for await (const paths of ahead.pathsIn(subdirectories, isRecordPath))
      for (const path of paths.filter(isRecordPath)) {
        const result = readResultFile(ahead, path);
        if (result !== null) yield { result, path };
      }
  }
}

/** The newest result of each item in the table files that `--results table` writes. */
export const latestInTables = (output: TableFiles, epoch: string): Map<string, TabledResult> =>
  latestOf(readTables(output, epoch), (found) => found);
