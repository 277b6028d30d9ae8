/**
 * Carries out a user's request: as a call to root while a master is alive, and otherwise on the
 * stored job. The masters may end, die or start meanwhile, so it decides again whenever an attempt
 * has certainly had no effect.
 *
 * Guarantee: a request that is not repeatable takes effect at most once. E_UNANSWERED means that it
 * had no effect, and E_OUTCOME_UNKNOWN that it may have had one.
 */
import type { ClusterKey } from '../records/cluster-key.ts';
import { FlockstepError, isFlockstepError } from '../records/errors.ts';
import { layout } from '../records/layout.ts';
import { MEMBER_TTL_MS_DEFAULT } from '../records/limits.ts';
import { ROSTER } from '../records/record-kinds.ts';
import { readRecordOnce } from '../ports/record-reader.ts';
import { isMissingHere } from '../fs/mount/identity.ts';
import { callRoot } from '../calls/outside.ts';
import { keyFingerprint } from '../calls/rules/authentication.ts';
import type { CallResult } from '../calls/service.ts';
import { BUSY, NOT_ADDED } from '../master/steering.ts';
import { NO_REGISTER } from './liveness.ts';
import { findJob, type JobReader } from './open.ts';

const LIVENESS_MS = 2_000;
const RETRY_MS = 250;

export interface SteeringRequest<T> {
  readonly procedure: string;
  readonly args: object;
  /** Executing the request twice is the same as executing it once. */
  readonly isRepeatable: boolean;
  /** Carries the request out while no master is alive. */
  readonly onStored: (job: JobReader) => Promise<T>;
}

export interface SteeringOptions {
  readonly key: ClusterKey;
  /** Ends the wait for an answer. Its reason says why, as in "within 2 s". */
  readonly signal: AbortSignal;
}

export interface Steered<T> {
  /** A live master took the request. */
  readonly isLive: boolean;
  readonly result: T;
}

/**
 * The key with which the job's masters are called. They would ignore another key, and their refusal
 * could not be verified, so it is compared with their roster records first. Throws E_USAGE.
 */
export const keyFor = ({ directory, view }: JobReader, given: ClusterKey): ClusterKey => {
  for (const { incarnation } of view.members) {
    const roster = readRecordOnce(directory, layout.rosterRecord(view.run, incarnation), ROSTER);
    if (!roster.ok) continue;
    const { clusterKey } = roster.value;
    if (clusterKey === '') return null;
    if (clusterKey === keyFingerprint(given)) return given;
    const why = given === null ? 'give it with --cluster-key' : '--cluster-key names another one';
    throw new FlockstepError('E_USAGE', `the masters of this job have a cluster key: ${why}`);
  }
  return given;
};

/**
 * A silent master counts until it would be lost, because until then it may go on without a new view,
 * and so without reading the stored job. `sinceMs` is when this process began to watch.
 */
const mayAnswer = async (job: JobReader, sinceMs: number): Promise<boolean> => {
  const { members } = await job.members();
  const watchedMs = job.ports.clock.now() - sinceMs;
  return job.view.members.some((member, rank) => {
    const { alive, lifecycle, silentMs } = members[rank] ?? NO_REGISTER;
    const hasEnded = lifecycle === null || lifecycle === 'left' || lifecycle === 'failed';
    if (alive || hasEnded) return alive;
    return (silentMs ?? watchedMs) < MEMBER_TTL_MS_DEFAULT && !isMissingHere(member);
  });
};

const latest = async (job: JobReader): Promise<JobReader> => {
  const found = await findJob(job.directory);
  if (found?.view.epoch === job.view.epoch) return found;
  throw new FlockstepError('E_DIRECTORY', `the job in ${job.directory.root} was removed meanwhile`);
};

/** Gives up as soon as no master is left to answer. */
const call = async <T>(
  job: JobReader,
  request: SteeringRequest<T>,
  { key, signal }: SteeringOptions,
  sinceMs: number,
): Promise<CallResult> => {
  const over = new AbortController();
  let current = job;
  const watch = async (): Promise<void> => {
    do {
      await job.ports.clock.sleep(LIVENESS_MS, over.signal);
      if (over.signal.aborted) return;
      current = await latest(job);
    } while (
      (await mayAnswer(current, sinceMs)) ||
      (await latest(job)).view.view !== current.view.view
    );
    over.abort();
  };
  // If the masters cannot be watched, the caller's signal still ends the call.
  watch().catch(() => undefined);
  try {
    return await callRoot(job.ports, {
      ...request,
      epoch: job.view.epoch,
      run: () => current.view.run,
      key: keyFor(job, key),
      signal: AbortSignal.any([signal, over.signal]),
    });
  } finally {
    over.abort();
  }
};

/** Null if a run has begun meanwhile, which must be asked instead. */
const onStored = async <T>(
  job: JobReader,
  request: SteeringRequest<T>,
): Promise<Steered<T> | null> => {
  const isOutdated = async (): Promise<boolean> => (await latest(job)).view.view !== job.view.view;
  if (await isOutdated()) return null;
  try {
    const result = await request.onStored(job);
    return request.isRepeatable && (await isOutdated()) ? null : { isLive: false, result };
  } catch (error) {
    if (!isFlockstepError(error) || error.code !== 'E_EVICTED') throw error;
    // Other shards may have taken their part of the request.
    throw new FlockstepError(
      'E_OUTCOME_UNKNOWN',
      'a run began while the stored job was being changed',
    );
  }
};

const unknown = (why: string): FlockstepError =>
  new FlockstepError('E_OUTCOME_UNKNOWN', `it is unknown whether the request took effect: ${why}`);

export const steer = async <T>(
  first: JobReader,
  request: SteeringRequest<T>,
  options: SteeringOptions,
): Promise<Steered<T>> => {
  const { signal } = options;
  const sinceMs = first.ports.clock.now();
  let mayHaveActed = false;
  for (let job = first; !signal.aborted; job = await latest(job)) {
    if (!(await mayAnswer(job, sinceMs))) {
      const steered = await onStored(job, request);
      if (steered !== null) return steered;
      continue;
    }
    const answer = await call(job, request, options, sinceMs);
    if (answer.kind === 'replied' && answer.ok) return { isLive: true, result: answer.result as T };
    if (answer.kind === 'replied' && answer.status === 'OP_ILLEGAL')
      throw new FlockstepError(
        'E_IN_USE',
        'the masters are of an earlier release, which lacks this command',
      );
    if (answer.kind === 'replied' && answer.text.startsWith(NOT_ADDED))
      throw new FlockstepError('E_USAGE', answer.text, { details: { isRefused: true } });
    if (answer.kind === 'replied' && answer.text !== BUSY)
      throw new FlockstepError('E_UNANSWERED', `the masters refused the request: ${answer.text}`);
    mayHaveActed ||= answer.kind === 'unknown';
    if (mayHaveActed && !request.isRepeatable && !signal.aborted)
      throw unknown('the root master ended before it answered');
    await job.ports.clock.sleep(RETRY_MS, signal);
  }
  const why = `no master answered ${String(signal.reason)}`;
  throw mayHaveActed
    ? unknown(why)
    : new FlockstepError('E_UNANSWERED', `${why}, so the request had no effect`);
};
