/** What the commands that steer a job share: opening it, waiting for an answer, and printing that. */
import { resolve } from 'node:path';
import { invariant } from '../../records/assert.ts';
import type { ClusterKey } from '../../records/cluster-key.ts';
import { FlockstepError } from '../../records/errors.ts';
import { isSteering, whySteering, type Steering } from '../../records/generated/steering.ts';
import { duration } from '../../records/text/words.ts';
import { readClusterKey } from '../../fs/cluster-key.ts';
import type { RealDirectory } from '../../fs/directory.ts';
import { openCoordinationDirectory, openCoordinationForReading } from '../../storage/open.ts';
import type { JobPlace } from '../../job/locate.ts';
import { findJob, type JobReader } from '../../job/open.ts';
import { keyFor, steer, type Steered, type SteeringRequest } from '../../job/steer.ts';
import type { Parsed } from '../flags/parse.ts';
import { printMessage, printRecord } from '../output.ts';

export const NO_MASTER = 'no master is alive';

/** A wait of this length gets a line, so that the command does not seem to hang. */
const NOTICE_MS = 10_000;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const keyOf = ({ values }: Parsed): ClusterKey =>
  values['cluster-key'] === undefined ? null : readClusterKey(resolve(values['cluster-key']));

export const openForWriting = ({ dir }: JobPlace): Promise<RealDirectory> => {
  // Opening for writing alone would turn any empty directory into a coordination directory.
  openCoordinationForReading(dir);
  return openCoordinationDirectory(dir);
};

/** Null if no masters have met yet. Throws if this user may not write to the job, or lacks its key. */
export const findForSteering = async (
  parsed: Parsed,
  place: JobPlace,
): Promise<JobReader | null> => {
  const job = await findJob(await openForWriting(place));
  if (job !== null) keyFor(job, keyOf(parsed));
  return job;
};

export const openForSteering = async (parsed: Parsed, place: JobPlace): Promise<JobReader> => {
  const job = await findForSteering(parsed, place);
  if (job?.hasLedger() === true) return job;
  throw new FlockstepError(
    'E_UNANSWERED',
    `no master has opened the job in ${place.output ?? place.dir} yet, so the request had no effect`,
  );
};

/** Waits until --answer-timeout or a signal, either of which withdraws the request. */
export const request = async <T>(
  parsed: Parsed,
  job: JobReader,
  wanted: SteeringRequest<T>,
): Promise<Steered<T>> => {
  const timeoutMs = parsed.values['answer-timeout'] ?? 0;
  const ending = new AbortController();
  const interrupt = (): void => ending.abort('before this command was interrupted');
  const timers = [
    setTimeout(
      () => ending.abort(`within ${duration(timeoutMs / 1000)} (--answer-timeout)`),
      timeoutMs,
    ),
    setTimeout(
      () => void printMessage('flockstep: waiting for the masters to answer\n'),
      NOTICE_MS,
    ),
  ];
  for (const signal of SIGNALS) process.once(signal, interrupt);
  try {
    return await steer(job, wanted, { key: keyOf(parsed), signal: ending.signal });
  } finally {
    for (const timer of timers) clearTimeout(timer);
    for (const signal of SIGNALS) process.off(signal, interrupt);
  }
};

/** Resolves to the exit status. */
export const printOutcome = (
  { command, values }: Parsed,
  outcome: Omit<Steering, 'schema' | 'command'>,
  lines: readonly string[],
): Promise<number> => {
  const record = { schema: 'flockstep-steering-v1', command: command.name, ...outcome };
  invariant(isSteering(record), `the record fits its schema (${whySteering()})`);
  return printRecord(record, values, () => lines.map((line) => `flockstep: ${line}\n`).join(''));
};
