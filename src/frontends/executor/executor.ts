/**
 * The Node process behind a Python `Executor`. It adds the program's calls to an ordinary job,
 * using the same stored requests as `add` and `cancel`, and reads their outcomes from the ledger.
 *
 * Guarantee: an outcome is delivered only after it is in the ledger, so a call whose outcome the
 * program has seen never runs again unless a rerun is requested.
 */
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RESIDENT_MARK } from '../../runner/template/resident.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { makeJobPrivate } from '../../host/fs/private-job.ts';
import { makeDirectoriesDurable } from '../../host/fs/durable.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { openCoordinationDirectory, openOutputDirectory } from '../../host/fs/open.ts';
import { findJob, portsOf, shareLedger } from '../../jobs/reader/open.ts';
import { openActiveSubmission } from '../../library/api/steering/queued.ts';
import { LedgerFollower } from '../../runner/ledger/follower.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { lastCommand } from '../../runner/ledger/selection/revisions.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { nextPollMs } from '../../coordinator/members/rules/intervals.ts';
import { deferred } from '../../base/async/queues.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import { PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import { outcomeFromError } from '../run/run.ts';
import { listFirstNames, plural, printable } from '../../base/strings/words.ts';
import { printNotice } from '../terminal/output.ts';
import { Channel, type ExecutorRequest } from './channel.ts';
import { storeReusedCallKeys, takeOverCalls } from './earlier-calls.ts';
import { EditedOutputs } from './edited-outputs.ts';
import { countsOf } from '../../runner/ledger/rules/counts.ts';
import { ExecutorConfiguration } from './configuration.ts';
import { LocalMaster } from './local-master.ts';
import { OpenCalls, type NamedCall } from './open-calls.ts';
import { CallRequests } from './requests.ts';
import type { Runner, RunnerEvents } from './runner.ts';
import { SubmittedNodes } from './submitted-nodes.ts';
import { endLatestRemoval } from '../../jobs/store/removal-fence.ts';
import { CALLS_AT_ONCE, PythonFiles } from '../../jobs/reader/states/python-files.ts';
import { COORDINATION_DIRECTORY } from '../../host/fs/job-links.ts';

/**
 * The ranges of intervals at which the ledger is polled. With batch jobs (`nodes`), the intervals
 * are longer, because the ledger then has many shards, and each poll lists all of them.
 */
const POLL_INTERVALS = {
  local: { leastMs: 25, mostMs: 1_000 },
  nodes: { leastMs: 500, mostMs: 5_000 },
};
/**
 * How long an `abandon` request waits before it cancels its calls. If the program exits in the
 * meantime, they are not cancelled (channel.ts).
 */
const ABANDON_DELAY_MS = 200;
/**
 * Calls that reuse a stored result are added to the run's selection later, in one batch. This
 * limits how long an exiting program waits for its master to apply that batch.
 */
const REUSE_FLUSH_MS_MAX = 5_000;

interface OpenedJob {
  readonly directory: RealDirectory;
  /** The number of the last run's selection, or 0 if the job is new. */
  readonly selection: number;
}

class Session {
  private readonly configuration: ExecutorConfiguration;
  private readonly channel: Channel;
  private readonly directory: RealDirectory;
  private readonly runner: Runner;
  private readonly follower: LedgerFollower;
  private readonly requests: CallRequests;
  private readonly calls: OpenCalls;
  private readonly edited: EditedOutputs;
  private readonly isResumed: boolean;
  /**
   * 'open' while the program may submit calls. After that, the request that ended the session:
   * 'close' waits for unfinished calls, and 'leave' does not.
   */
  private phase: 'open' | 'close' | 'leave' = 'open';
  /** Becomes false `REUSE_FLUSH_MS_MAX` after 'leave', which ends the wait for reused calls. */
  private mayAwaitFlush = true;
  /**
   * Messages from the Python program that have not been handled yet, in order. They queue up
   * because handling a call may first require reading its stored outcome.
   */
  private readonly inbox: ExecutorRequest[] = [];
  /**
   * The ledger as the master in this process has already read it. The first poll starts from this
   * copy, instead of reading the files again.
   */
  private masterLedger: readonly ShardState[] = [];
  private failure: { readonly error: unknown } | null = null;
  /** Resolved to end the wait between polls early, when there may be something to handle. */
  private wakeUp = deferred();
  private lastActivityAtMs = 0;
  private readonly events: RunnerEvents = {
    onNews: () => {
      this.lastActivityAtMs = performance.now();
      this.wakeUp.resolve();
    },
    onFailure: (error) => {
      this.failure ??= { error };
      this.wakeUp.resolve();
    },
  };

  constructor(
    configuration: ExecutorConfiguration,
    { directory, selection }: OpenedJob,
    channel: Channel,
  ) {
    const states = (): readonly ShardState[] => this.follower.states();
    this.isResumed = selection > 0;
    shareLedger(directory, () => (this.masterLedger.length > 0 ? this.masterLedger : states()));
    const ports = portsOf(directory);
    this.configuration = configuration;
    this.channel = channel;
    this.directory = directory;
    this.runner = configuration.hasNodes
      ? new SubmittedNodes(configuration, directory)
      : new LocalMaster(configuration);
    this.follower = new LedgerFollower(ports, { mentioning: [] });
    this.requests = new CallRequests(ports, this.runner, {
      ...this.events,
      states,
      beforeRun: (items) => this.edited.saveBefore(items),
      onAdded: (items, position) => this.calls.noteAdded(items, position),
    });
    this.edited = new EditedOutputs(
      configuration.output,
      new PythonFiles(configuration.output, states),
    );
    this.calls = new OpenCalls(configuration, channel, this.requests, {
      states,
      selection,
      edited: this.edited,
    });
  }

  /**
   * Serves the program until the session ends. `inherited` holds the keys of earlier scripts' calls
   * that batch jobs may still run.
   */
  async run(inherited: readonly string[]): Promise<void> {
    const { runner, calls, channel } = this;
    try {
      calls.inherit(inherited);
      await runner.begin(this.events);
      if (this.isResumed) this.masterLedger = (await runner.readLedger?.()) ?? [];
      await this.poll();
      this.masterLedger = [];
      const hasBatchJobs = (await openActiveSubmission(this.directory)) !== null;
      const { setup = '' } = this.configuration.values;
      channel.listen((requests) => this.enqueue(requests));
      channel.send({
        type: 'ready',
        isResumed: this.isResumed || hasBatchJobs,
        hasBatchJobs,
        setup,
      });
      while (!this.isOver) {
        runner.expect?.(calls.awaitsJob && !this.requests.isBusy);
        await this.waitForNextPoll();
        // Skip the final poll if there are no outcomes left to deliver.
        if (!this.isOver || !calls.isEmpty || this.failure !== null) await this.poll();
      }
    } catch (error) {
      await runner.end(true);
      throw error;
    }
    await runner.end(this.phase === 'leave');
    if (!runner.isDetached || this.isIdle) await this.edited.settle();
    await this.conclude().catch((cause: unknown) => {
      const { error } = outcomeFromError(cause);
      channel.send({ type: 'refused', code: error?.code ?? '', text: error?.message ?? '' });
    });
  }

  /**
   * Stores the script's checks, and completes `touch=` and `only=`. A script that has left early may
   * lack calls that it named.
   */
  private async conclude(): Promise<void> {
    const { touches, values } = this.configuration;
    await this.calls.checks.store();
    if (this.phase === 'close') this.calls.checkNames();
    const accepted = await this.calls.storeAccepted();
    if (touches) this.channel.send({ type: 'written', paths: this.calls.written.all });
    if (touches && values.quiet !== true)
      await printNotice(`${plural(accepted, 'result')} accepted as up to date; nothing was run`);
    const { withheld } = this.calls;
    if (withheld.length > 0)
      await printNotice(
        printable(
          `warning: ${plural(withheld.length, 'call')} without a result did not run: ` +
            listFirstNames(withheld),
        ),
      );
  }

  /**
   * Whether no call is unfinished. This checks the ledger as well as this script's calls, because
   * batch jobs may still be running an earlier script's calls.
   */
  private get isIdle(): boolean {
    if (!this.calls.isEmpty) return false;
    const { pending, leased } = countsOf(this.follower.states());
    return pending + leased === 0;
  }

  private get isOver(): boolean {
    const { phase, requests } = this;
    if (phase === 'leave')
      return this.runner.isDetached
        ? !requests.isBusy
        : !(requests.isFlushingReused && this.mayAwaitFlush);
    return phase === 'close' && this.calls.isEmpty && !requests.isBusy;
  }

  private async waitForNextPoll(): Promise<void> {
    const interval = POLL_INTERVALS[this.runner.isDetached ? 'nodes' : 'local'];
    const waitMs = nextPollMs(performance.now() - this.lastActivityAtMs, interval);
    const timer = this.calls.isEmpty ? undefined : setTimeout(this.wakeUp.resolve, waitMs);
    await this.wakeUp.promise;
    clearTimeout(timer);
    // The master sends a separate notification for each result, even if several were committed
    // together. Wait briefly, so that one poll handles them all.
    await sleep(1);
    this.wakeUp = deferred();
  }

  /**
   * Reads the ledger's changes and delivers the outcomes of finished calls. If the master or the
   * batch jobs have failed, throws only after delivering the outcomes that preceded the failure.
   */
  private async poll(): Promise<void> {
    const { failure, calls, follower } = this;
    calls.expireFiles();
    if (follower.epoch === null) {
      await follower.advance();
      calls.loadFinished(this.directory);
    } else
      for await (const change of follower.changes()) {
        this.lastActivityAtMs = performance.now();
        calls.note(change);
      }
    await calls.deliverEnded();
    if (failure !== null) throw failure.error;
    calls.reportRunningCalls(this.runner.workers);
    if (this.isIdle) await this.edited.noteIdle();
  }

  private enqueue(requests: readonly ExecutorRequest[]): void {
    const wasInboxEmpty = this.inbox.length === 0;
    this.inbox.push(...requests);
    if (wasInboxEmpty) this.receiveAll().catch(this.events.onFailure);
  }

  private async receiveAll(): Promise<void> {
    const { inbox, calls } = this;
    while (inbox.length > 0) {
      const requests = inbox.slice(0, CALLS_AT_ONCE);
      calls.expireFiles();
      const added = requests
        .filter((request) => request.type === 'call')
        .map((call) => calls.identify(call));
      do await calls.readAhead(added);
      while (!calls.canAdd(added));
      // Results are accepted before a request that follows them can end the session.
      const accepting: Promise<void>[] = [];
      for (const request of requests) {
        if (request.type === 'sources') {
          accepting.push(calls.checks.noteSources(request.version, request.files));
        } else if (request.type !== 'call') {
          if (accepting.length > 0) await Promise.all(accepting.splice(0));
          this.receive(request);
        } else if (this.phase !== 'leave') {
          const accepted = calls.add(added.shift() as NamedCall);
          if (accepted) accepting.push(accepted);
        }
      }
      await Promise.all(accepting);
      this.events.onNews();
      await yieldIfDue();
      inbox.splice(0, requests.length);
    }
  }

  private end(phase: 'close' | 'leave'): void {
    this.phase = phase;
    this.requests.flushReused();
    if (phase === 'close') return;
    setTimeout(() => {
      this.mayAwaitFlush = false;
      this.events.onNews();
    }, REUSE_FLUSH_MS_MAX).unref();
  }

  private receive(request: Exclude<ExecutorRequest, { type: 'call' | 'sources' }>): void {
    if (this.phase === 'leave') return;
    try {
      if (request.type === 'close' || request.type === 'leave') this.end(request.type);
      else if (request.type === 'written') this.calls.written.add(request.paths);
      else if (request.type === 'cancel') this.calls.cancel(request.ids);
      else setTimeout(() => this.receive({ ...request, type: 'cancel' }), ABANDON_DELAY_MS);
      this.events.onNews();
    } catch (error) {
      this.events.onFailure(error);
    }
  }
}

const openDirectories = async (configuration: ExecutorConfiguration): Promise<OpenedJob> => {
  const output = await openOutputDirectory(configuration.output, { create: true });
  const dir = resolve(configuration.values.dir ?? join(output, COORDINATION_DIRECTORY));
  const directory = await openCoordinationDirectory(dir, { create: true });
  const job = await findJob(directory);
  const command = job?.hasLedger() === true ? await lastCommand(job.ports, job.view.epoch) : '';
  if (command !== '' && !command.includes(RESIDENT_MARK))
    refuseUsage(
      `${output} already holds a job that was started from the command line; ` +
        'use another directory for the Executor',
    );
  makeJobPrivate({ directory: dir, output }, 'the functions and arguments of the calls');
  await endLatestRemoval(portsOf(directory), output);
  await makeDirectoriesDurable(join(output, PYTHON_DIRECTORY));
  await configuration.writeJoinScript();
  if (job === null) return { directory, selection: 0 };
  return { directory, selection: (await lastSelection(directory, job.view.epoch)).selection };
};

export const executor = async (words: readonly string[]): Promise<number> => {
  const channel = new Channel();
  try {
    const configuration = new ExecutorConfiguration(words.slice(1));
    const opened = await openDirectories(configuration);
    if (!configuration.hasNodes) await storeReusedCallKeys(opened.directory);
    await new Session(configuration, opened, channel).run(await takeOverCalls(opened.directory));
    return 0;
  } catch (cause) {
    const { error, exitCode } = outcomeFromError(cause);
    channel.send({ type: 'broken', code: error?.code ?? '', text: error?.message ?? '' });
    return exitCode;
  } finally {
    await channel.end();
  }
};
