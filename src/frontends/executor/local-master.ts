/** Runs an executor's calls with a master in this process, which other hosts may join. */
import { unlinkQuietlySync } from '../../host/fs/durable.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import type { MasterControl } from '../../runner/master/membership.ts';
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import { deferred } from '../../base/async/queues.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { StoredRequest } from '../../base/records/record-kinds.ts';
import { guardJob } from '../run/guard-job.ts';
import { runOrMaster } from '../run/run.ts';
import { eitherSignal, type MasterRunner } from '../run/idle.ts';
import { withHold } from '../run/hold.ts';
import type { ExecutorConfiguration } from './configuration.ts';
import type { Runner, RunnerEvents } from './runner.ts';

/**
 * After the program's last call, wait this long for the job to finish. If it is still running then,
 * the remaining work belongs to another program, so the master leaves.
 */
const END_WAIT_MS = 5_000;
/**
 * The executor normally reuses the master's copy of the ledger. If the master has not started
 * reading the ledger within this time, the executor reads its own.
 */
const LEDGER_WAIT_MS = 10_000;

export class LocalMaster implements Runner {
  readonly isDetached = false;
  workers = Infinity;
  private readonly configuration: ExecutorConfiguration;
  private readonly isSilent: boolean;
  /** Resolved when the master starts. */
  private readonly started = deferred();
  /** Resolved on the master's first progress event, which shows that it has opened the job. */
  private readonly opened = deferred();
  /**
   * Resolved when the master starts reading the ledger, or there is no point in waiting for it to.
   */
  private readonly reading = deferred();
  private ledger: Promise<readonly ShardState[]> = Promise.resolve([]);
  private readonly leaving = new AbortController();
  private readonly killing = new AbortController();
  private epoch = '';
  /** True while the program may submit more calls, which keeps an idle master running (hold.ts). */
  private isHeld = true;
  private ended: Promise<unknown> = Promise.resolve();
  /** Makes the master apply the stored requests up to this position in the job's request log. */
  private applyUntil = (_position: number): Promise<void> => Promise.resolve();
  private wakeMaster = (): void => {};

  constructor(configuration: ExecutorConfiguration) {
    const { progress = 'auto', verbose = false } = configuration.values;
    this.configuration = configuration;
    this.isSilent = ['auto', 'none'].includes(progress) && !verbose;
  }

  async begin({ onNews, onFailure }: RunnerEvents): Promise<void> {
    const { isSilent } = this;
    const parsed = await this.configuration.prepareRun({
      join: true,
      ...(isSilent && { quiet: true }),
    });
    const onOutcome = ({ error }: MasterOutcome): void => {
      const text =
        error?.message ??
        "the executor's job stopped early, while the script was still running; " +
          'run the script again to complete the remaining calls';
      if (this.isHeld) onFailure(new FlockstepError(error?.code ?? 'E_INTERRUPTED', text));
    };
    const around = (run: MasterRunner): MasterRunner => this.wrapMaster(run, onNews);
    guardJob(parsed.values);
    this.ended = runOrMaster(parsed, { around, onOutcome, isEmbedded: isSilent })
      .catch(onFailure)
      .finally(() => unlinkQuietlySync(parsed.list));
    await Promise.race([this.started.promise, this.ended]);
  }

  /** Wraps `run`, which runs the master, so that this object can observe, hold and stop it. */
  private wrapMaster(run: MasterRunner, onNews: () => void): MasterRunner {
    return (options, ports, given) => {
      this.workers = options.workers;
      this.wakeMaster = () => ports.wakeup.nudge();
      this.started.resolve();
      const control: MasterControl = {
        ...given,
        leave: eitherSignal(given.leave, this.leaving),
        now: eitherSignal(given.now, this.killing),
        feeder: (applyUntil) => (this.applyUntil = applyUntil),
        onLedger: (states) => {
          this.ledger = states;
          this.reading.resolve();
        },
        onEvent: (event) => {
          given.onEvent(event);
          if (event.kind === 'waiting') this.reading.resolve();
          if (event.kind === 'waiting' && this.isSilent) ports.log.warn({}, event.why);
          if (event.kind === 'progress') this.opened.resolve();
        },
        attempts: {
          begin: async (master) => {
            this.epoch = master.epoch;
            await given.attempts?.begin(master);
          },
          commandEnded: (...attempt) => given.attempts?.commandEnded(...attempt),
          settled: (...attempt) => {
            given.attempts?.settled(...attempt);
            onNews();
          },
        },
      };
      const isHeld = (): boolean => this.isHeld;
      return run(options, withHold(ports, isHeld), control);
    };
  }

  async readLedger(): Promise<readonly ShardState[]> {
    const timer = setTimeout(this.reading.resolve, LEDGER_WAIT_MS);
    await Promise.race([this.reading.promise, this.ended]);
    clearTimeout(timer);
    return Promise.race([this.ledger, this.ended.then(() => [])]);
  }

  async open(): Promise<{ epoch: string }> {
    await this.opened.promise;
    return { epoch: this.epoch };
  }

  async announce({ position }: StoredRequest): Promise<void> {
    await this.applyUntil(position);
    this.wakeMaster();
  }

  async end(now: boolean): Promise<void> {
    const why = 'the Python script has shut down its executor';
    this.isHeld = false;
    if (now) for (const each of [this.leaving, this.killing]) each.abort(why);
    const timer = setTimeout(() => this.leaving.abort(why), END_WAIT_MS);
    this.wakeMaster();
    await this.ended;
    clearTimeout(timer);
  }
}
