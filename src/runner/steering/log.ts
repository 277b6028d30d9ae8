/**
 * The request log: a sequence of consecutively numbered files, each of which can be created only
 * once [P-244]. A file's number is its position, and creating the file commits its request. A
 * writer that loses the race for a number reads the winning record, and recomputes its own entry
 * for the next number.
 *
 * Each record also includes the state that results from all requests so far, such as whether the
 * job is paused, so a reader needs only the last record.
 */
import {
  FlockstepError,
  isFlockstepError,
  messageOf,
  NO_SPACE_ERRNOS,
  refuseUsage,
  storeErrnoOf,
} from '../../base/errors/errors.ts';
import { collectedThrough } from '../../base/records/collected.ts';
import { sealedDigest, sealRecord } from '../../base/records/envelope.ts';
import { layout } from '../../base/records/layout.ts';
import { hasPauseMark } from '../../base/records/legacy/steering.ts';
import { REQUEST_RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { STORED_REQUEST, type StoredRequest } from '../../base/records/record-kinds.ts';
import { highestNumber } from '../../base/records/segment.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { Random } from '../../base/ports/random.ts';
import { damagedRecord, readRecord, listWithRetry } from '../../base/async/record-reader.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import {
  nextRequestState,
  NO_REQUESTS,
  stateOfNewJob,
  type RequestState,
  type SteeringRequest,
} from './rules/state.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

export type LogPorts = Pick<ControlPorts, 'directory' | 'clock'>;

export type WritingPorts = LogPorts & { readonly random: Random };

/** The last entry that a reader knows of: its position, and the state after it. */
export type LogEnd = Pick<StoredRequest, 'position' | 'state'>;

export const EMPTY_LOG: LogEnd = { position: 0, state: NO_REQUESTS };

export const REQUEST_NAME = /^[1-9][0-9]{0,14}\.json$/;

const SIZE_LIMIT = { maxBytes: REQUEST_RECORD_BYTES_MAX };

/** A file system call that fails with one of these errors has certainly not created the file. */
const REFUSALS: ReadonlySet<string | null> = new Set([...NO_SPACE_ERRNOS, 'EACCES', 'EROFS']);

/** Reads a record that is known to exist. Throws E_RECORD. */
export const readRequest = async (ports: LogPorts, position: number): Promise<StoredRequest> => {
  const path = layout.request(position);
  const record = await readRecord(ports, path, STORED_REQUEST, SIZE_LIMIT);
  if (record.position === position) return record;
  throw damagedRecord(
    ports.directory,
    path,
    `this stored request is corrupt (its sequence number, ${record.position}, ` +
      'does not match its file name)',
  );
};

/**
 * Reads an entry, or returns null if it is still missing after the time allowed for it to become
 * visible. A missing entry was presumably removed by a user, which is what the error message for a
 * damaged entry advises.
 */
const readUnlessRemoved = async (
  ports: LogPorts,
  position: number,
): Promise<StoredRequest | null> => {
  try {
    return await readRequest(ports, position);
  } catch (error) {
    if (!isFlockstepError(error) || error.code !== 'E_RECORD') throw error;
    if ((await listWithRetry(ports.directory, layout.requests)).includes(`${position}.json`))
      throw error;
    return null;
  }
};

/**
 * Reads the state at `position`. If a user has removed that entry, the state is taken from the
 * closest earlier one.
 */
export const readAt = async (ports: LogPorts, position: number): Promise<LogEnd> => {
  if (position === 0) return EMPTY_LOG;
  const record = await readUnlessRemoved(ports, position);
  if (record !== null) return record;
  const earlier = (await listWithRetry(ports.directory, layout.requests)).filter(
    (name) => Number.parseInt(name, 10) < position,
  );
  return { position, state: (await readAt(ports, highestNumber(earlier, REQUEST_NAME))).state };
};

/** Returns the last position in a new directory listing. Even a new listing may be stale. */
export const listedPosition = async (directory: SharedDirectory): Promise<number> =>
  highestNumber(await listWithRetry(directory, layout.requests), REQUEST_NAME);

/**
 * Returns `end` as it applies to the job `epoch`. Successive jobs in a directory share the log, so
 * if `end` belongs to another job, its state is replaced by that of a new job.
 */
const logEndForJob = async (
  { directory }: LogPorts,
  end: LogEnd,
  epoch: string,
): Promise<LogEnd> => {
  if (end.state.epoch === epoch) return end;
  const paused = hasPauseMark(await listWithRetry(directory, layout.state(epoch)));
  return { position: end.position, state: stateOfNewJob(end.state, { epoch, paused }) };
};

/**
 * Reads the log's last position, and the state of the job `epoch` at that position. If the last
 * entry belongs to another job, the state is that of a new job.
 */
export const readLogEnd = async (ports: LogPorts, epoch: string): Promise<LogEnd> =>
  logEndForJob(ports, await readAt(ports, await listedPosition(ports.directory)), epoch);

/**
 * Returns the position of the job's last item request (`cancel`, `add` or retry) up to `position`,
 * or 0 if there is none.
 */
const lastItemRequestAt = async (
  ports: LogPorts,
  position: number,
  epoch: string,
): Promise<number> => {
  const { state } = await readAt(ports, position);
  return state.epoch === epoch ? state.lastOnItems : 0;
};

/**
 * Reads the job's item requests (`cancel`, `add` and retry) from just after position `after` up to
 * `end`, in log order. They form a backward chain: the state's `lastOnItems` is the position of the
 * latest, and each record's `previousOnItems` is that of the one before it.
 */
export const readItemRequests = async (
  ports: LogPorts,
  end: LogEnd,
  after: number,
): Promise<StoredRequest[]> => {
  const records: StoredRequest[] = [];
  for (let position = end.state.lastOnItems; position > after;) {
    const record = await readUnlessRemoved(ports, position);
    if (record !== null) records.push(record);
    position =
      record?.previousOnItems ?? (await lastItemRequestAt(ports, position - 1, end.state.epoch));
  }
  return records.toReversed();
};

export interface RequestEntry {
  readonly request: SteeringRequest;
  /** Fields of the state that the writer sets in addition to those that follow from the request. */
  readonly facts?: Partial<RequestState>;
}

export interface Appended {
  readonly record: StoredRequest;
  /** The state before the record. */
  readonly before: RequestState;
}

/**
 * Throws if another job has started in this directory. A slow writer for a retired job must not
 * overwrite the new job's state.
 */
const checkSameJob = async (ports: LogPorts, epoch: string): Promise<void> => {
  if (((await latestView(ports))?.epoch ?? epoch) === epoch) return;
  const text = 'another job has started in this directory, so the request had no effect';
  throw new FlockstepError('E_UNANSWERED', text);
};

/** True if the file contains exactly `bytes`, or cannot be read. */
const mayBeOwn = (directory: SharedDirectory, path: string, bytes: Uint8Array): boolean =>
  unlessFailing(() => {
    const found = directory.readFresh(path, SIZE_LIMIT.maxBytes);
    return found !== null && Buffer.compare(found, bytes) === 0;
  }) ?? true;

const unknownOutcomeError = (why: string, cause?: unknown): FlockstepError =>
  new FlockstepError(
    'E_OUTCOME_UNKNOWN',
    `the request may or may not have been stored, because ${why}. It is safe to send it again`,
    { details: { remedy: null }, cause },
  );

/**
 * Creates a record. Resolves to false if another record has its number, or had it until `gc`
 * removed that record [P-351]. See `AppendOptions` for `isForUser`.
 */
const create = async (
  directory: SharedDirectory,
  position: number,
  bytes: Uint8Array,
  isForUser: boolean,
): Promise<boolean> => {
  const path = layout.request(position);
  try {
    const options = { ...SIZE_LIMIT, staysIfWhole: true };
    if ((await directory.createOnce(path, bytes, options)).outcome !== 'created') return false;
    if (position > collectedThrough(await listWithRetry(directory, layout.requests))) return true;
  } catch (error) {
    // Even after one of the `REFUSALS` the file may exist, because the error can come from the sync
    // that follows its creation.
    if (!isForUser || (REFUSALS.has(storeErrnoOf(error)) && !mayBeOwn(directory, path, bytes)))
      throw error;
    throw unknownOutcomeError(`of this error: ${messageOf(error)}`, error);
  }
  // The writer may have stalled before it created the record, or afterwards.
  if (isForUser) throw unknownOutcomeError('this command stalled while gc removed old requests');
  return false;
};

export interface AppendOptions {
  /**
   * The job's epoch, or null if there is no job yet, as when stopping masters that are still
   * waiting for each other.
   */
  readonly epoch: string | null;
  /**
   * Builds the entry from the state at the end of the log. It is called again after a lost race,
   * and may throw to abandon the append.
   */
  readonly entry: (state: RequestState, position: number) => RequestEntry;
  /**
   * True if a user made the request and must be told whether it was stored. An error after which
   * the record may exist is then reported as E_OUTCOME_UNKNOWN. Other errors are unchanged.
   */
  readonly isForUser?: boolean;
  /**
   * The last position that the ledger has applied. If the log ends before it because a user removed
   * entries, the gap is padded with no-op entries. The ledger would reject a new request at a
   * position that it has already applied.
   */
  readonly applied?: number | undefined;
}

/** Appends an entry at the next free position, retrying whenever another writer takes it first. */
export const appendRequest = async (
  ports: WritingPorts,
  { epoch, entry, isForUser = false, applied = 0 }: AppendOptions,
): Promise<Appended> => {
  const { directory, clock, random } = ports;
  await directory.makeDirectory(layout.requests);
  for (let lastKnownPosition = 0; ;) {
    const end = await readAt(ports, Math.max(lastKnownPosition, await listedPosition(directory)));
    const isOtherJob = epoch !== null && end.state.epoch !== '' && end.state.epoch !== epoch;
    if (isOtherJob) await checkSameJob(ports, epoch);
    const { state: before } = epoch === null ? end : await logEndForJob(ports, end, epoch);
    const position = end.position + 1;
    const isFiller = position <= applied;
    const { request, facts }: RequestEntry = isFiller
      ? { request: { kind: 'open' } }
      : entry(before, end.position);
    const state = { ...nextRequestState(before, request, position), ...facts };
    const body = {
      schema: 'flockstep-request-v1' as const,
      position,
      previousOnItems: before.lastOnItems,
      nonce: random.hex(16),
      at: Math.max(0, Math.round(clock.wall())),
      request,
      state,
      ...(state.ledgerSince !== undefined && { requires: ['deferred-ledger' as const] }),
    };
    const bytes = sealRecord(body);
    const record = { ...body, digest: sealedDigest(bytes) };
    if (bytes.length > SIZE_LIMIT.maxBytes || !STORED_REQUEST.is(record))
      refuseUsage('the request is too large to be stored; name fewer items at a time');
    const isCreated = await create(directory, position, bytes, isForUser && !isFiller);
    if (isCreated && !isFiller) return { record, before };
    lastKnownPosition = position;
  }
};
