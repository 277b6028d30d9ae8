/**
 * Shared code for the requests that control ("steer") a job: `add`, `cancel`, `pause`, `resume` and
 * `stop`. It opens the job, waits for a request to take effect, and builds the response.
 */
import { closedSubmissions, lastSubmissionNumber } from '../../../jobs/batch/submission.ts';
import type { ClusterKey } from '../../../base/records/cluster-key.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { assertValid } from '../../../base/records/envelope.ts';
import { STEERING, type Steering } from '../../../base/records/generated/steering.ts';
import { ROSTER, type StoredRequest } from '../../../base/records/record-kinds.ts';
import { printable } from '../../../base/strings/words.ts';
import { readMemberRoster } from '../../../coordinator/members/stored-view.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { RealCorpus } from '../../../host/inputs/corpus.ts';
import { openCoordinationDirectory, openCoordinationForReading } from '../../../host/fs/open.ts';
import { hasLiveMembers, resolveClusterKey } from '../../../runner/steering/callers.ts';
import {
  confirmRequest,
  exitStatusOf,
  type Confirmation,
} from '../../../runner/steering/confirm.ts';
import type { StoredLogs } from '../../../runner/steering/target.ts';
import { changeableDirs, type JobDirs } from '../../../jobs/reader/locate.ts';
import { findJob, portsOf, type JobPorts, type JobReader } from '../../../jobs/reader/open.ts';

export const NO_MASTER = 'no master is alive';

const UNCONFIRMED = 'the request is stored, but was not confirmed';
const UNCONFIRMED_CANCEL = 'the cancellation is not confirmed';

/** The CLI or program that sends a request. */
export interface SteeringClient {
  readonly key: ClusterKey;
  /**
   * Runs `wait` with a signal that is aborted when waiting should end. The abort reason is a phrase
   * for messages, such as "within 2 s".
   */
  readonly withinAnswerTimeout: <T>(wait: (signal: AbortSignal) => Promise<T>) => Promise<T>;
  /** Called with a one-line message for each warning and each rejected input. */
  readonly notify: (text: string) => void;
}

/** An opened job to which this user may send requests. */
export interface Steerable extends SteeringClient {
  readonly dirs: JobDirs;
  readonly directory: RealDirectory;
  readonly ports: JobPorts;
  /** Null if no master has started the job yet. */
  readonly job: JobReader | null;
}

/**
 * Opens a job for requests. Throws if this user may not write to the job, or lacks its cluster key.
 */
export const openSteerable = async (
  located: JobDirs,
  requester: SteeringClient,
): Promise<Steerable> => {
  const dirs = changeableDirs(located);
  // Open for reading first, to check that this is a coordination directory. Opening for writing
  // would initialize any empty directory as one.
  openCoordinationForReading(dirs.dir);
  const directory = await openCoordinationDirectory(dirs.dir);
  const job = await findJob(directory);
  const key = job === null ? requester.key : resolveClusterKey(directory, job.view, requester.key);
  return { ...requester, dirs, directory, ports: job?.ports ?? portsOf(directory), job, key };
};

export const jobNotStartedError = ({ dirs, directory }: Steerable): FlockstepError => {
  const where = dirs.output ?? dirs.dir;
  const hasEnded = closedSubmissions(directory).includes(lastSubmissionNumber(directory));
  const text = hasEnded
    ? `the request had no effect, because all batch jobs for ${where} ended before doing ` +
      'any work. Submit the job again, then repeat this command'
    : `the request had no effect, because the job in ${where} has not started yet. ` +
      'Repeat this command once it has started';
  return new FlockstepError('E_UNANSWERED', text, { details: { remedy: null } });
};

/** Throws E_IN_USE if the job has live masters of an earlier release. */
export const rejectOlderMasters = async ({
  job,
  withinAnswerTimeout,
}: Steerable): Promise<void> => {
  if (job === null) return;
  const { schema = ROSTER.schema } = readMemberRoster(job.directory, job.view) ?? {};
  if (schema === ROSTER.schema) return;
  if (await withinAnswerTimeout((signal) => hasLiveMembers(job.ports, job.view, signal)))
    throw new FlockstepError(
      'E_IN_USE',
      'the request had no effect, because the job is running under an earlier release of ' +
        'flockstep. Send the request with that release, or end the job with Ctrl-C, TERM or the ' +
        'batch system and restart it with this release',
      { details: { remedy: null } },
    );
};

/**
 * Waits for the effect of a stored request. Never rejects. Pass `stored` to reuse the ledger logs
 * that the caller has already read.
 */
export const confirm = (
  { ports, dirs, key, withinAnswerTimeout }: Steerable,
  record: StoredRequest,
  stored?: StoredLogs,
): Promise<Confirmation> => {
  const { dir, output } = dirs;
  const corpusOptions = {
    epoch: record.state.epoch,
    directory: dir,
    output: output ?? dir,
    input: [],
  };
  let corpus: RealCorpus | undefined;
  const supersede = (item: string, token: number): Promise<void> =>
    (corpus ??= new RealCorpus(corpusOptions)).supersede(item, token);
  return withinAnswerTimeout((signal) =>
    confirmRequest(ports, record, { key, signal, results: { supersede }, stored }),
  );
};

type Fields = Omit<Steering, 'schema' | 'command' | 'exitCode' | 'live' | 'request' | 'confirmed'>;

/** What a request achieved. The inherited fields are copied to the command's JSON output. */
export interface SteeringOutcome extends Fields {
  readonly record: StoredRequest;
  readonly confirmation: Confirmation;
  /** A part of the request was refused or has failed. */
  readonly isPartial?: boolean;
}

export interface SteeringAnswer {
  /** The outcome as the JSON object that `--json` prints. */
  readonly record: Steering;
  /**
   * The outcome as human-readable text. If the request is unconfirmed, the first line reports that.
   */
  readonly lines: readonly string[];
}

export const buildSteeringAnswer = (
  command: Steering['command'],
  { record: stored, confirmation, isPartial = false, ...fields }: SteeringOutcome,
  lines: readonly string[],
): SteeringAnswer => {
  const { isLive: live, trouble } = confirmation;
  const confirmed = trouble === null;
  const record = {
    schema: 'flockstep-steering-v1',
    command,
    exitCode: exitStatusOf(confirmation, isPartial),
    live,
    request: stored.position,
    confirmed,
    ...fields,
  };
  assertValid(record, STEERING);
  if (confirmed) return { record, lines };
  const heading = command === 'cancel' ? UNCONFIRMED_CANCEL : UNCONFIRMED;
  return { record, lines: [`${heading}: ${printable(trouble)}`, ...lines] };
};
