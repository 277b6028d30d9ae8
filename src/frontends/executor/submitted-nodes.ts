/** Runs an executor's calls in batch jobs, which are submitted when the first call has to run. */
import { StoredSubmission } from '../../jobs/batch/submission.ts';
import { waitForJob } from '../../library/api/status/wait.ts';
import { requestNodesForWork } from '../../library/api/steering/nodes.ts';
import { openActiveSubmission } from '../../library/api/steering/queued.ts';
import { confirm, openSteerable } from '../../library/api/steering/request.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { unlinkQuietlySync } from '../../host/fs/durable.ts';
import { findJob } from '../../jobs/reader/open.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { StoredRequest } from '../../base/records/record-kinds.ts';
import { isProgrammingError } from '../../base/errors/expected-failures.ts';
import { printWarning } from '../terminal/output.ts';
import { performSubmit } from '../submit/command.ts';
import { attachedPath } from '../run/hold.ts';
import { writeJobFile, type ExecutorConfiguration } from './configuration.ts';
import type { Runner, RunnerEvents } from './runner.ts';
import { layout } from '../../base/records/layout.ts';
import { waitThroughErrors } from '../../host/fs/hangs/error-waits.ts';
import { outages } from '../../host/fs/hangs/outages.ts';
import { pausingClock } from '../../base/async/pausing-clock.ts';
import { withDeadline } from '../../base/async/waiting.ts';
import { RealClock } from '../../host/process/clock.ts';
import { guardJob } from '../run/guard-job.ts';

/** How long to wait for the masters to respond, not counting file server outages. */
const ANSWER_TIMEOUT_MS = 120_000;
/** After a job ends, its last results may take this long to become visible and be read. */
const LAST_RESULTS_MS = 90_000;

const clock = pausingClock(new RealClock(), outages);

const withinAnswerTimeout = <T>(wait: (signal: AbortSignal) => Promise<T>): Promise<T> =>
  withDeadline(clock, ANSWER_TIMEOUT_MS, wait);

export class SubmittedNodes implements Runner {
  readonly isDetached = true;
  readonly workers: number;
  private readonly configuration: ExecutorConfiguration;
  private readonly directory: RealDirectory;
  private hasSubmitted = false;
  private outageTimeoutMs: number | null = null;
  /** Cancels `failWhenJobEnds`. Null unless the program is waiting for calls. */
  private endWatch: AbortController | null = null;
  private onFailure: RunnerEvents['onFailure'] = () => {};

  constructor(configuration: ExecutorConfiguration, directory: RealDirectory) {
    this.configuration = configuration;
    this.directory = directory;
    this.workers = configuration.values.workers ?? Infinity;
  }

  async begin({ onFailure }: RunnerEvents): Promise<void> {
    this.onFailure = onFailure;
    this.outageTimeoutMs = guardJob(this.configuration.values);
  }

  /** Returns the job and selection that requests should address. */
  private async findRequestTarget(): ReturnType<Runner['open']> {
    const { directory } = this;
    const submission = await StoredSubmission.open(directory);
    if (submission === null)
      throw new FlockstepError(
        'E_DIRECTORY',
        `the job in ${this.configuration.output} was removed`,
      );
    const { view, continues } = submission.record;
    const epoch = (await findJob(directory))?.view.epoch ?? submission.firstEpoch;
    // Choose the selection to which the calls are added. A selection is numbered after the first
    // view of its run, and `view` is the job's latest view at the time of submission.
    // - If no batch job has started yet, the first one will create selection `view + 1`, so name
    //   that selection in advance.
    // - Otherwise, the selection already exists, so use the current one. Do not name a future
    //   selection, because it may belong to another program's run.
    const hasStarted =
      continues !== undefined || (await lastSelection(directory, epoch)).selection > view;
    return hasStarted ? { epoch } : { epoch, nextSelection: view + 1 };
  }

  async open(hasWork: boolean): ReturnType<Runner['open']> {
    if (this.hasSubmitted) return this.findRequestTarget();
    if (!hasWork) return null;
    const last = await openActiveSubmission(this.directory);
    const parsed = await this.configuration.prepareRun({}, last?.record.inputs?.[0]?.name);
    await writeJobFile(attachedPath(this.configuration.output), '');
    await performSubmit(parsed, { expectsItems: true }).finally(() =>
      unlinkQuietlySync(parsed.list),
    );
    this.hasSubmitted = true;
    const { directory, outageTimeoutMs: timeoutMs } = this;
    const roots = [{ directory: directory.root, scratch: directory.hostPath(layout.temporary) }];
    if (timeoutMs !== null) waitThroughErrors({ timeoutMs, roots });
    return this.findRequestTarget();
  }

  async announce(record: StoredRequest, hasWork: boolean): Promise<void> {
    const { directory, configuration } = this;
    const steerable = await openSteerable(
      { dir: directory.root, output: configuration.output, isDirNamed: true },
      {
        key: null,
        notify: printWarning,
        withinAnswerTimeout,
      },
    );
    const { isLive } = await confirm(steerable, record);
    // Request nodes only if there is new work and the submitted batch jobs have ended. This avoids
    // querying the batch system for every call.
    if (!hasWork || (await openActiveSubmission(directory)) !== null) return;
    const change = await requestNodesForWork(directory, isLive);
    if (change?.isPartial === true) for (const text of change.lines) printWarning(text);
  }

  expect(isWaiting: boolean): void {
    if (isWaiting === (this.endWatch !== null)) return;
    this.endWatch?.abort();
    this.endWatch = isWaiting ? new AbortController() : null;
    if (this.endWatch === null) return;
    const { signal } = this.endWatch;
    this.failWhenJobEnds(signal).catch((error: unknown) => {
      if (!signal.aborted || isProgrammingError(error)) this.onFailure(error);
    });
  }

  /**
   * Waits for the job to end, and then rejects, because a call that is still pending will never
   * run. The caller aborts `signal` if all calls finish first.
   */
  private async failWhenJobEnds(signal: AbortSignal): Promise<never> {
    const { error } = await waitForJob(this.directory.root, { signal });
    if (error !== null) throw error;
    await clock.sleep(LAST_RESULTS_MS, signal);
    signal.throwIfAborted();
    throw new FlockstepError(
      'E_INTERRUPTED',
      'the pending calls will not run, because another run took over the job in ' +
        `${this.configuration.output}; run the script again, or give each script its own directory`,
    );
  }

  async end(): Promise<void> {
    this.expect(false);
    if (this.hasSubmitted) unlinkQuietlySync(attachedPath(this.configuration.output));
  }
}
