/** Finds the submission and the ticket that the batch script names in `--allocation`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { StoredSubmission } from '../../jobs/batch/submission.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { isCoordination } from '../../jobs/reader/locate.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/limits.ts';

export interface OwnBatchJob {
  readonly submission: StoredSubmission;
  readonly slot: string;
  /** Null in a submission of version 1. */
  readonly ticket: number | null;
}

const WITH_TICKET = /^(?<identity>[0-9a-f]{32})\.(?<number>[1-9]\d{0,9})-(?<ticket>\d{1,15})$/;
const OF_VERSION_1 = /^(?<number>[1-9]\d{0,9})\.(?<slot>[\w-]{1,64})$/;
const LOOK_AGAIN_MS = 500;

/** A batch job may start before this host sees the files of its submission. */
const awaitSubmission = async (dir: string, number: number): Promise<StoredSubmission | null> => {
  for (let waitedMs = 0; ; waitedMs += LOOK_AGAIN_MS) {
    const directory = isCoordination(dir) ? openCoordinationForReading(dir) : null;
    const submission = directory && (await StoredSubmission.open(directory, number));
    if (submission !== null || waitedMs >= VISIBILITY_TIMEOUT_MS) return submission;
    await sleep(LOOK_AGAIN_MS);
  }
};

/** Null if the directory holds another submission under that number, or none. */
export const openOwn = async (dir: string, allocation: string): Promise<OwnBatchJob | null> => {
  const { identity, number, ticket, slot } =
    (WITH_TICKET.exec(allocation) ?? OF_VERSION_1.exec(allocation))?.groups ?? {};
  if (number === undefined) refuseUsage('this script runs only if `flockstep submit` submits it');
  // `submit` tries changed options with the number 0.
  if (Number(ticket) === 0) return null;
  const submission = await awaitSubmission(dir, Number(number));
  if (submission === null || submission.record.identity !== identity) return null;
  if (slot !== undefined) return { submission, slot, ticket: null };
  const record = await submission.tickets.record(Number(ticket));
  return { submission, slot: `${record.slot}`, ticket: record.number };
};
