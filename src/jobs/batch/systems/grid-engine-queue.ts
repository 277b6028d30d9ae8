/** Reads Grid Engine's queue, and detects batch jobs that can never start. */
import { onFailure } from '../../../base/errors/expected-failures.ts';
import {
  SUSPENDED,
  type BatchJob,
  type BatchJobSelector,
  type QueueWait,
} from '../batch-system.ts';
import {
  runGridEngineCommand,
  listComplexes,
  elementsIn,
  stdoutLinesOf,
  elementsByNameIn,
  qstat,
  requireUnfilteredQstat,
  textIn,
} from './grid-engine-commands.ts';
import { lookUpUserName, sanitizeQueueReason } from '../program.ts';

/**
 * Prefixes an underscore where necessary, because a job name must start with a letter or an
 * underscore (sge_types(1)). `plainName` undoes this.
 */
export const nativeName = (name: string): string => name.replace(/^(?=_*[0-9.-])/, '_');
const plainName = (name: string): string => name.replace(/^_(?=_*[0-9.-])/, '');

export interface QstatEntry {
  readonly id: string;
  readonly name: string;
  /** The job's state code from qstat(1), such as `hqw` or `dr`. */
  readonly letters: string;
  readonly xml: string;
}

/** Lists the user's batch jobs. -u and -s are passed explicitly to override any default options. */
export const listGridEngineJobs = async ({
  user,
}: Pick<BatchJobSelector, 'user'>): Promise<QstatEntry[]> => {
  requireUnfilteredQstat();
  const list = await qstat(['-r', '-s', 'prs', '-u', await lookUpUserName(user)]);
  const jobs = elementsIn(list, 'job_list').map((xml) => ({
    id: textIn(xml, 'JB_job_number'),
    name: plainName(textIn(xml, 'JB_name')),
    letters: textIn(xml, 'state'),
    xml,
  }));
  // Remove duplicates: qstat lists an array job, or a job that runs in several queues, more than
  // once.
  return [...new Map(jobs.map((job) => [job.id, job])).values()];
};

export const gridEngineStateOf = ({ letters }: QstatEntry): BatchJob['state'] =>
  letters.includes('d') ? 'ending' : /[qw]/.test(letters) ? 'waiting' : 'running';

/**
 * Explains why a job is in the error state Eqw, in which it stays until someone clears the error.
 */
const describeErrorState = async (id: string): Promise<QueueWait> => {
  const lines = await runGridEngineCommand(['qstat', '-j', id]).catch(onFailure([]));
  const [, cause] =
    /^error reason\s+\d+:\s+(?:[\d/-]+ [\d:.]+ \[[\d:]+\]: )?(?:error: )?(.*)$/m.exec(
      lines.join('\n'),
    ) ?? [];
  return {
    reason: sanitizeQueueReason(cause === undefined ? 'Eqw' : `Eqw: ${cause}`),
    isStuck: true,
    remedy: 'Fix the cause, and submit again or clear the error with `qmod -cj`.',
  };
};

/**
 * The non-consumable resources that `qalter -w v` can evaluate, because they do not depend on a
 * host's current load.
 */
const STATIC_RESOURCE =
  /^([hs]_\w+|arch|hostname|qname|num_proc|\w+_total|m_(core|socket|thread))$/;

/**
 * Checks whether a waiting job can ever start. `qalter -w v` simulates scheduling on an empty
 * cluster with all queues enabled. The simulation has no load measurements, so it wrongly rejects
 * every job that requests a load-dependent resource, such as mem_free. Such jobs are therefore
 * never reported as stuck.
 */
const verifySchedulable = async ({ id, xml }: QstatEntry): Promise<QueueWait> => {
  const ordinaryWait = { reason: 'waiting for the scheduler', isStuck: false };
  const lines = await runGridEngineCommand(['qalter', '-w', 'v', id]).catch(stdoutLinesOf);
  if (!lines.some((line) => line.includes('no suitable queues'))) return ordinaryWait;
  const siteResources = await listComplexes().catch(onFailure([]));
  const canBeSimulated = (name: string): boolean =>
    STATIC_RESOURCE.test(name) ||
    (!/^(mem|virtual|swap)_free$/.test(name) &&
      siteResources.some((each) => each.name === name && each.per !== null));
  if (![...elementsByNameIn(xml, 'hard_request').keys()].every(canBeSimulated)) return ordinaryWait;
  const cause = lines
    .map((line) => /^Job \d+ (?:\(.*?\) )?(.*)$/.exec(line)?.[1])
    .findLast(Boolean);
  return {
    reason: sanitizeQueueReason(`no suitable queues${cause === undefined ? '' : `: ${cause}`}`),
    isStuck: true,
    remedy:
      'Submit again with another --partition, a shorter --time, or fewer --cpus or --gpus. ' +
      'Run `qalter -w v JOB_ID` to see why each queue is unsuitable.',
  };
};

/**
 * Whether the batch job fits no queue, for any reason. Grid Engine does not report which resource
 * blocks a parallel job.
 */
export const fitsNoQueue = async (jobs: BatchJobSelector, id: string): Promise<boolean> => {
  const job = (await listGridEngineJobs(jobs)).find((each) => each.id === id);
  return (
    job !== undefined &&
    gridEngineStateOf(job) === 'waiting' &&
    (await verifySchedulable(job)).isStuck
  );
};

/**
 * Describes a held job. If it is held only until another job ends, it is released automatically, so
 * the user gets no advice.
 */
const describeHeldJob = ({ xml }: QstatEntry): QueueWait => ({
  reason: 'held',
  isStuck: false,
  ...(xml.includes('<predecessor_jobs')
    ? {}
    : { remedy: 'Release the held batch jobs with qrls.' }),
});

/** A cache key for a job's resource request, so that identical requests are verified only once. */
const requestKeyOf = ({ xml }: QstatEntry): string =>
  JSON.stringify(['hard_request', 'requested_pe'].map((tag) => [...elementsByNameIn(xml, tag)])) +
  elementsIn(xml, 'hard_req_queue').join();

export const readGridEngineQueue = async (jobs: BatchJobSelector): Promise<BatchJob[]> => {
  const waits = new Map<string, QueueWait>();
  const whyWaiting = async (job: QstatEntry): Promise<QueueWait> => {
    const isSuspended = gridEngineStateOf(job) === 'running' && /[sST]/.test(job.letters);
    if (gridEngineStateOf(job) !== 'waiting')
      return { reason: isSuspended ? SUSPENDED : '', isStuck: false };
    const isInError = job.letters.includes('E');
    if (!isInError && job.letters.includes('h')) return describeHeldJob(job);
    const key = isInError ? 'error' : requestKeyOf(job);
    const wait =
      waits.get(key) ?? (await (isInError ? describeErrorState(job.id) : verifySchedulable(job)));
    waits.set(key, wait);
    return wait;
  };
  const found: BatchJob[] = [];
  for (const job of (await listGridEngineJobs(jobs)).filter(({ name }) => name === jobs.name))
    found.push({
      id: job.id,
      state: gridEngineStateOf(job),
      ...(await whyWaiting(job)),
      startsAt: '',
    });
  return found;
};
