/**
 * Finds the stored files of an earlier result, or says why an item cannot have them and how to remake
 * them.
 */
import { basename, join } from 'node:path';
import { cachedStatusAsync } from '../../host/fs/file-stamp.ts';
import { callsForInput } from '../../host/fs/input-calls.ts';
import { readWholeFile } from '../../host/fs/read.ts';
import { findJob } from '../reader/open.ts';
import type { ResultRecords } from '../store/records.ts';
import { contentsOf } from '../store/contents.ts';
import { faultOfFile } from '../store/damage.ts';
import { Losses } from '../store/lost-results.ts';
import { noteNeeded } from '../store/needed.ts';
import { remakeAdvice } from '../reader/states/remake-line.ts';
import { attemptKey, type Attempt } from '../store/short-keys.ts';
import { TO_REMAKE, type Loss } from '../../base/ports/store.ts';
import { contentDigest } from '../../base/records/content.ts';
import { HOST_PATH_BYTES_MAX } from '../../base/records/limits.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { stagedOf, type Result } from '../../base/records/result.ts';
import type { LinkTargets } from './output.ts';
import type { EarlierJob } from './step.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { fileLanes } from '../../host/fs/lanes.ts';

/** A file of a result that ended so long ago is visible on every host, unless it is gone. */
const SETTLED_MS = 600_000;

export const withRemakeAdvice = async (
  text: string,
  job: EarlierJob,
  state: Loss['state'],
): Promise<string> =>
  `${text}${TO_REMAKE}${remakeAdvice(await findJob(job.directory), job.name, state)}`;

/** Whether a file that this attempt has written may become visible on this host later. */
export const mayStillAppear = (
  job: EarlierJob,
  { startedAt = 0, durationMs }: Pick<Result, 'startedAt' | 'durationMs'>,
): boolean => Date.now() < startedAt + durationMs + SETTLED_MS && !job.directory.keepsOwnTime();

/**
 * Says why a file of the record is not visible. With `mayWait`, returns null if the result is so
 * recent that the file may still appear on this host.
 */
export const lossOf = (job: EarlierJob, record: Result, mayWait: boolean): Loss | null => {
  const loss = new Losses(job.output).ofRecord(record);
  const mayAppear = loss?.state === 'lost' && mayStillAppear(job, record);
  return mayWait && mayAppear ? null : loss;
};

/**
 * Notes in the earlier job that a step needs those of the attempts whose files `gc` has freed. They
 * then count as lost, so that `--rerun changed` remakes them. Resolves to false if the note cannot be
 * written.
 */
export const askForFreed = async (
  job: EarlierJob,
  attempts: readonly Attempt[],
): Promise<boolean> => {
  const { files } = new Losses(job.output).freed;
  const keys = attempts.map(attemptKey).filter((key) => files.has(key));
  const epoch = attempts[0]?.epoch;
  return epoch === undefined || keys.length === 0 || noteNeeded(job.directory, epoch, keys);
};

/** Null unless the stored file is intact and of at most `maxBytes`. `faultOfFile` then tells why. */
export const readStored = async (path: string, maxBytes: number): Promise<Buffer | null> => {
  const bytes = await readWholeFile(path, maxBytes, await callsForInput(path)).catch(
    onFailure(null),
  );
  if (bytes === null || contentDigest(bytes) !== basename(path)) return null;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
};

/** The targets of links are part of what identifies a result. Null if one of them is not intact. */
export const readLinkTargets = async (
  record: Result,
  output: string,
): Promise<LinkTargets | null> => {
  const targets = new Map<string, Buffer>();
  const links = contentsOf(record, output).filter(({ link }) => link === true);
  const areIntact = await mapConcurrently(links, fileLanes, async ({ path }) => {
    const stored = join(output, path);
    const target = await readStored(stored, HOST_PATH_BYTES_MAX);
    if (target !== null) targets.set(stored, target);
    return target !== null || (await faultOfFile(stored)) === null;
  });
  return areIntact.includes(false) ? null : targets;
};

/**
 * Whether all stored files of the record exist. `records.isPublished` gives the same answer but
 * blocks, so it is asked only if a file seems to be absent.
 */
export const hasItsFiles = async (
  records: ResultRecords,
  record: Result,
  output: string,
): Promise<boolean> => {
  const areVisible = await mapConcurrently(
    stagedOf(record),
    fileLanes,
    async ({ sha256 }) =>
      (await cachedStatusAsync(join(output, outputLayout.file(sha256)))) !== null,
  );
  return !areVisible.includes(false) || records.isPublished(record);
};
