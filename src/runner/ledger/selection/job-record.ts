/**
 * Creates and reads job.json, which holds a job's immutable settings. The first master creates it.
 * All other masters, including those of later runs, must match it.
 */
import { FlockstepError } from '../../../base/errors/errors.ts';
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { openRecord, sealRecord } from '../../../base/records/envelope.ts';
import { ABOUT_OPTION, type Log } from '../../../base/ports/log.ts';
import { layout } from '../../../base/records/layout.ts';
import { segmentName } from '../../../base/records/segment.ts';
import { RECORD_BYTES_MAX } from '../../../base/records/limits.ts';
import { JOB, type Job } from '../../../base/records/record-kinds.ts';
import {
  damagedRecord,
  readRecord,
  listWithRetry,
  type ReadPorts,
} from '../../../base/async/record-reader.ts';
import { capabilityMark } from '../../../base/records/capabilities.ts';
import { createMark } from '../../../base/async/marks.ts';

export interface JobOptions {
  readonly epoch: string;
  /**
   * The required number of shards. If null, an existing job keeps its number, and a new job gets
   * `shardsOfNew`.
   */
  readonly shards: number | null;
  readonly shardsOfNew: number;
  /** The digest of the options (64 hex). A resumed job may have other options. */
  readonly configuration: string;
  /** This master's ID, which is recorded if it creates the job. */
  readonly incarnation: string;
  /**
   * Whether a new job identifies an input by name and content (the default), or by content alone.
   */
  readonly items?: 'named' | 'content';
  /** For a new job, postpones creating the shards until the first item is added. */
  readonly defersLedger?: boolean;
}

/**
 * Creates each shard's first segment (directory of transactions).
 *
 * Old segments are eventually removed by compaction, and must never be recreated. The segment's
 * name therefore includes `origin`, the ID of the master that creates the job. If a stale directory
 * listing makes another master repeat this step, it uses a different name, and its segments are
 * ignored. Unless `defersLedger` is set, the segments are created before job.json.
 */
export const createLedger = async (
  directory: Pick<SharedDirectory, 'makeDirectory' | 'makeContainers' | 'createOnce'>,
  about: { readonly epoch: string; readonly shards: number; readonly origin: string },
): Promise<void> => {
  const { epoch, shards, origin } = about;
  await directory.makeContainers(
    Array.from({ length: shards }, (_, shard) => layout.shard(epoch, shard)),
  );
  for (let shard = 0; shard < shards; shard++)
    await createMark(directory, layout.segment(epoch, shard, segmentName(1, origin)));
};

export const readJob = (ports: ReadPorts, epoch: string): Promise<Job> =>
  readRecord(ports, layout.job(epoch), JOB);

/**
 * Warns if `--once-per-content` is ignored. The way in which items are identified is fixed when the
 * job is created.
 */
export const warnIfOncePerContentIgnored = (
  job: Job,
  oncePerContent: boolean | undefined,
  log: Log,
): void => {
  if (oncePerContent === true && job.items === 'named')
    log.warn(
      ABOUT_OPTION,
      '--once-per-content has no effect on a job that started without it; ' +
        'to start a new job, run `flockstep gc --retire --yes` or use a different --output',
    );
};

/**
 * Creates job.json unless it exists, and returns the stored record. Throws if that record is
 * damaged, or if the job has a different number of shards than `options` requires.
 */
export const ensureJobRecord = async (
  directory: SharedDirectory,
  options: JobOptions,
): Promise<Job> => {
  const { epoch, shards, shardsOfNew, configuration, incarnation, items = 'named' } = options;
  const path = layout.job(epoch);
  await directory.makeDirectory(layout.state(epoch));
  const jobExists = (await listWithRetry(directory, layout.state(epoch))).includes('job.json');
  const isDeferred = options.defersLedger === true;
  if (!jobExists && isDeferred) await createMark(directory, capabilityMark('deferred-ledger'));
  else if (!jobExists)
    await createLedger(directory, { epoch, shards: shards ?? shardsOfNew, origin: incarnation });
  const bytes = sealRecord({
    schema: JOB.schema,
    epoch,
    shards: shards ?? shardsOfNew,
    configuration,
    incarnation,
    items,
    ...(isDeferred && { requires: ['deferred-ledger'] }),
  });
  const outcome = await directory.createOnce(path, bytes, { maxBytes: RECORD_BYTES_MAX });
  const opened = openRecord(outcome.outcome === 'created' ? bytes : outcome.bytes, JOB);
  if (!opened.ok) throw damagedRecord(directory, path, opened.reason);
  const job = opened.value;
  if (job.epoch !== epoch)
    throw damagedRecord(directory, path, `it belongs to a different job (epoch ${job.epoch})`);
  if (shards !== null && job.shards !== shards)
    throw new FlockstepError(
      'E_RENDEZVOUS',
      `${directory.hostPath(path)}: this job uses --shards ${job.shards}, ` +
        `but this master was started with --shards ${shards}; ` +
        `pass --shards ${job.shards}, or use a new output directory`,
      { details: { path, field: 'shards', expected: job.shards, received: shards } },
    );
  return job;
};
