/**
 * Finds a file of `--input` that has another content than the job's current result was made from.
 *
 * Only files that were touched after their command began are read, the most recently touched first. In
 * a copy of the project that holds for all files, so the reading stops after HASHED_BYTES_MAX bytes in
 * total.
 */
import { resolve } from 'node:path';
import { hashFile } from '../../host/fs/content.ts';
import { existsNow, freshStatus, stampOf, touchedNs } from '../../host/fs/file-stamp.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { isOncePerContent } from '../../host/inputs/files/entry.ts';
import { Origins } from '../../host/inputs/files/origins.ts';
import { locateJob } from '../reader/locate.ts';
import type { JobReader } from '../reader/open.ts';
import { endedResult } from '../reader/results/rows.ts';
import { LedgerFollower } from '../../runner/ledger/follower.ts';
import { readSources } from '../../runner/ledger/selection/source-catalog.ts';
import { readRecord } from '../../base/async/record-reader.ts';
import { isUnhashedContent, unhashedContent } from '../../base/records/items/item-key.ts';
import { inputFileOf, valuesOf } from '../../base/records/items/values.ts';
import { layout } from '../../base/records/layout.ts';
import { identityRuleOf } from '../../base/records/legacy/identity-rule.ts';
import { HASHED_BYTES_MAX } from '../../base/records/limits.ts';
import { JOB } from '../../base/records/record-kinds.ts';

interface Touched {
  readonly origin: string;
  readonly path: string;
  readonly content: string;
  readonly bytes: number;
  readonly atNs: bigint;
}

/** Null if the job has no input files, or if one result may stand for several of equal content. */
const originsOf = async ({ ports, view, directory }: JobReader): Promise<Origins | null> => {
  const { roots } = await readSources(ports, view.epoch);
  const { output } = locateJob(directory.root);
  if (roots.length === 0 || output === null) return null;
  if (!identityRuleOf(await readRecord(ports, layout.job(view.epoch), JOB)).isNamed) return null;
  const origins = new Origins();
  for (const { origin, relative, path: recorded } of roots) {
    const path = origin === '' ? '/' : [resolve(output, relative), recorded].find(existsNow);
    if (path !== undefined) origins.place({ origin, path, isOwn: false });
  }
  return origins;
};

const firstDiffering = async (files: readonly Touched[]): Promise<string | null> => {
  let maxBytes = HASHED_BYTES_MAX;
  for (const { origin, path, content, bytes } of files.toSorted((a, b) =>
    Number(b.atNs - a.atNs),
  )) {
    if (bytes > maxBytes) continue;
    await yieldIfDue();
    const now = await hashFile(path, { maxBytes, follow: true });
    if (now.kind === 'content' && now.sha256 !== content) return origin;
    maxBytes -= bytes;
  }
  return null;
};

/**
 * Resolves to the file's origin. A file that is gone does not count, because its item could only fail.
 */
export const editedInput = async (job: JobReader): Promise<string | null> => {
  const origins = await originsOf(job);
  if (origins === null) return null;
  const touched = new Map<string, Touched>();
  for await (const change of new LedgerFollower(job.ports).changes()) {
    await yieldIfDue();
    if (change.kind !== 'ended' || !change.isCurrent || change.status !== 'done') continue;
    const { origin: own, content, startedAt, parameters } = endedResult(change);
    const origin =
      valuesOf(parameters).length === 0 ? own : (inputFileOf(parameters)?.origin ?? null);
    if (origin === null || startedAt === null) continue;
    const path = isOncePerContent(origin) ? undefined : origins.locate(origin)?.path;
    const status = path === undefined ? null : freshStatus(path);
    if (path === undefined || status?.isFile() !== true) continue;
    const startedNs = BigInt(startedAt) * 1_000_000n;
    const { bytes, ...stamp } = stampOf(status);
    const [modifiedNs, atNs] = [BigInt(stamp.modifiedNs), touchedNs(status)];
    if (atNs < startedNs) continue;
    if (!isUnhashedContent(origin, content))
      touched.set(`${content}${origin}`, { origin, path, content, bytes, atNs });
    // A large file is identified by its size and time. tar can drop the fraction of that time, which
    // changes the identity too, so the file counts as edited only if it was modified after its command
    // began.
    else if (modifiedNs > startedNs && unhashedContent(origin, { bytes, modifiedNs }) !== content)
      return origin;
  }
  return firstDiffering([...touched.values()]);
};
