/**
 * Implements `verify --contents`: reads every stored file that a result or failure refers to, once
 * each.
 */
import { dirname } from 'node:path';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import type { InspectionFinding } from '../../../base/records/inspection.ts';
import { readingProgress } from '../../../base/async/reading-progress.ts';
import { plural, sizeText } from '../../../base/strings/words.ts';
import { readAllResults } from '../../store/published.ts';
import { storedContentsOf } from '../../store/contents.ts';
import { verifyStoredFile, MISSING } from '../../store/damage.ts';
import { existsNow } from '../../../host/fs/file-stamp.ts';
import type { Audit, ResultFinding } from '../audit.ts';
import { readRetired } from './retired.ts';
import { readListing } from '../results/results.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { forEachConcurrently } from '../../../base/async/concurrency.ts';
import { lanesFor } from '../../../host/fs/lanes.ts';
import { callsFor } from '../../../host/fs/file-calls.ts';
import { renewDirectoryAsync } from '../../../host/fs/name-cache.ts';

const PROGRESS_MS = 250;

interface Content {
  readonly bytes: number;
  /** An item that refers to the file, and its name for the file, for use in messages. */
  readonly owner: string;
  readonly items: string[];
}

/** Skips missing files, which the audit of the records (../audit.ts) handles. */
export const auditContents = async (
  output: RealDirectory,
): Promise<{ readonly files: number; readonly findings: ResultFinding[] }> => {
  const contents = new Map<string, Content>();
  for await (const { result } of readAllResults(output))
    for (const { path, bytes = 0, label } of storedContentsOf(result, output.root)) {
      const items = contents.get(path)?.items ?? [];
      items.push(result.item);
      contents.set(path, { bytes, owner: `${result.name ?? result.item}: ${label}`, items });
    }
  const totalBytes = [...contents.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  const findings = new Map<string, ResultFinding>();
  let [files, checkedBytes] = [0, 0];
  const show = (): void =>
    readingProgress.listener?.onPass?.(
      `checking contents: ${plural(files, 'file')}, ${sizeText(checkedBytes)} of ${sizeText(totalBytes)}`,
    );
  const timer = setInterval(show, PROGRESS_MS);
  try {
    await forEachConcurrently(
      contents,
      lanesFor(callsFor(output.root)),
      async ([path, { bytes, owner, items }]) => {
        await renewDirectoryAsync(dirname(output.hostPath(path)));
        const problem = existsNow(output.hostPath(path))
          ? await verifyStoredFile(output.hostPath(path))
          : MISSING;
        checkedBytes += bytes;
        show();
        if (problem?.kind === 'missing') return;
        files += 1;
        if (problem === null) return;
        const finding = { path, text: `${owner} ${problem.text}`, items };
        findings.set(path, { ...finding, isUnreadable: problem.kind === 'unreadable' });
      },
    );
  } finally {
    clearInterval(timer);
  }
  return { files, findings: [...contents.keys()].flatMap((path) => findings.get(path) ?? []) };
};

/** The audit of a retired job, of which only the results are left. */
export const auditRetired = async (output: RealDirectory): Promise<Audit | null> => {
  const epoch = readRetired(output)?.epoch;
  if (epoch === undefined) return null;
  const listing = await readListing({ output: output.root, dir: null, lastLines: false });
  const gap = listing.parts.unrecorded?.gap ?? null;
  const findings: InspectionFinding[] =
    gap === null ? [] : [{ path: outputLayout.results, text: gap }];
  let results = 0;
  for (const { item, name, path, state, stateReason } of listing.latest(['done'])) {
    results += 1;
    if (state === 'lost' && path !== null)
      findings.push({ path, text: `${name ?? item}: ${stateReason}` });
  }
  const none = { views: 0, evidence: 0, verified: 0, transactions: 0, items: 0 };
  return {
    epoch,
    ...none,
    results,
    findings: findings.map((each) => ({ root: 'output', ...each })),
  };
};
