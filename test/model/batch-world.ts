/**
 * Simulates a batch system that answers late, incorrectly or not at all, along with the user
 * commands and batch jobs that use it. They share a simulated directory, and run in virtual time.
 * Each batch job holds a ticket, a stored permission to work that can be revoked (made `void`).
 */
import assert from 'node:assert/strict';
import type {
  BatchJob,
  BatchSystem,
  BatchSubmitOptions,
} from '../../src/jobs/batch/batch-system.ts';
import { OwnTicket } from '../../src/jobs/batch/own-ticket.ts';
import { asRefusal } from '../../src/jobs/batch/program.ts';
import {
  reconcile,
  type Nodes,
  type Reconcilable,
  type ReconcileOptions,
} from '../../src/jobs/batch/reconcile.ts';
import { slurm } from '../../src/jobs/batch/systems/slurm.ts';
import { TicketLog } from '../../src/jobs/batch/tickets.ts';
import { FlockstepError } from '../../src/base/errors/errors.ts';
import type {
  SimulatedMaster,
  SimulatedPorts,
  SimulatedWorld,
} from '../../src/testing/sim/index.ts';

export interface Weather {
  /**
   * The fraction of requests that report failure. Half of them still take effect, up to `lateMs`
   * later.
   */
  readonly failing: number;
  readonly lateMs: number;
  /** The fraction of submissions that receive an ID but never enter the queue. */
  readonly forgetting: number;
  /**
   * The fraction of queue queries that start a period of `emptyMs` in which all listings are empty.
   */
  readonly emptying: number;
  readonly emptyMs: number;
  /** If true, all submissions are lost without an answer, while other requests still work. */
  readonly isDeaf?: boolean;
}

export const CALM: Weather = { failing: 0, lateMs: 0, forgetting: 0, emptying: 0, emptyMs: 0 };

interface Job {
  readonly id: string;
  readonly ticket: number;
  readonly options: readonly string[];
  readonly after: readonly string[];
  state: BatchJob['state'];
  isWorking: boolean;
  process: SimulatedMaster | null;
}

export const WORK_MS = 120_000;
/** The time that a master has to arrange its replacement before the batch system kills it. */
const GRACE_MS = 90_000;
/** Stops a runaway submission loop. It is far above the number that any test allows. */
const SUBMISSIONS_MAX = 1_000;
const POLL_MS = 15_000;

const unanswered = (): FlockstepError => new FlockstepError('E_BATCH', 'no answer');

export class BatchWorld {
  readonly jobs = new Map<string, Job>();
  /** The IDs of batch jobs whose cancellation was attempted, successfully or not. */
  readonly cancelled = new Set<string>();
  weather = CALM;
  isDown = false;
  /** The maximum number of batch jobs in the queue, including running ones. */
  jobsMax = Infinity;
  deniesNodes = false;
  startsAtOnce = false;
  /** Called before each submission reaches the batch system. */
  onSubmit: () => void = () => undefined;
  isPaused = false;
  isClosed = false;
  /** The number of attempted submissions, successful or not. */
  submissions = 0;
  starts = 0;
  /** Called when the queue has grown, and when a batch job begins to work. */
  check: () => void = () => undefined;
  wanted: Nodes;
  private readonly world: SimulatedWorld;
  allowsRequeue: boolean;
  private readonly failures: unknown[] = [];
  private emptyUntilMs = 0;
  private lastEmptyMs = -Infinity;

  constructor(world: SimulatedWorld, nodes: number, allowsRequeue: boolean) {
    this.world = world;
    this.wanted = { nodes, options: ['first'] };
    this.allowsRequeue = allowsRequeue;
    world.files.putDirectory('shared/batch-jobs');
  }

  private chance(share: number): boolean {
    return this.world.random.chance(share);
  }

  between(min: number, max: number): number {
    return min + this.world.random.below(max - min + 1);
  }

  /** The revoked tickets, read directly from the simulated file server. */
  get voidTickets(): Set<number> {
    const names = this.world.files.pristineNames('shared/batch-jobs') ?? [];
    return new Set(names.filter((name) => name.endsWith('.void')).map((name) => parseInt(name)));
  }

  get working(): Job[] {
    return [...this.jobs.values()].filter(({ isWorking }) => isWorking);
  }

  /** Throws the first error of any process. */
  assertSound(): void {
    if (this.failures.length > 0) throw this.failures[0];
  }

  private guarded(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.failures.push(error);
    }
  }

  private later(ms: number, action: () => void): void {
    void this.world.sleep(ms).then(() => this.guarded(action));
  }

  /**
   * Simulates one request to the batch system, with random failures and delays in both directions.
   */
  private async request<T>({ clock }: SimulatedPorts, effect: () => T): Promise<T> {
    await clock.sleep(this.between(5, 400));
    if (this.isDown) throw unanswered();
    if (this.chance(this.weather.failing)) {
      if (this.chance(0.5)) this.later(this.between(0, this.weather.lateMs), effect);
      throw unanswered();
    }
    const answer = effect();
    await clock.sleep(this.between(5, 400));
    return answer;
  }

  private enqueue(options: readonly string[], { ticket, after = [] }: BatchSubmitOptions): string {
    if (this.jobs.size >= this.jobsMax)
      throw asRefusal(new FlockstepError('E_BATCH', 'sbatch: QOSMaxSubmitJobPerUserLimit'));
    const id = `${this.submissions}.${this.between(0, 1e6)}`;
    if (this.chance(this.weather.forgetting)) return id;
    const number = Number(ticket.split('-')[1]);
    const waiting = { state: 'waiting', isWorking: false, process: null } as const;
    const job = { id, ticket: number, options, after, ...waiting };
    this.jobs.set(id, job);
    this.guarded(this.check);
    this.schedule(job);
    return id;
  }

  private schedule(job: Job): void {
    this.later(this.startsAtOnce ? 100 : this.between(100, 60_000), () => {
      if (this.jobs.get(job.id) !== job) return;
      if (this.isDown || job.after.some((id) => this.jobs.has(id))) this.schedule(job);
      else this.start(job);
    });
  }

  remove(id: string): void {
    this.jobs.get(id)?.process?.kill();
    this.jobs.delete(id);
  }

  /** Requeues a running batch job, as the batch system does after a node failure or on request. */
  requeue(id: string): void {
    const job = this.jobs.get(id);
    if (job?.state !== 'running') return;
    this.remove(id);
    const again = { ...job, state: 'waiting' as const, isWorking: false, process: null };
    this.jobs.set(id, again);
    this.schedule(again);
  }

  private listing(): BatchJob[] {
    const { now } = this.world;
    // Space out the periods of empty listings, so that correct listings follow each one.
    if (now > this.lastEmptyMs + 4 * this.weather.emptyMs && this.chance(this.weather.emptying)) {
      this.lastEmptyMs = now;
      this.emptyUntilMs = now + this.weather.emptyMs;
    }
    const isEmpty = this.weather.emptying > 0 && now < this.emptyUntilMs;
    const jobs = isEmpty ? [] : [...this.jobs.values()];
    return jobs.map(({ id, state }) => ({ id, state, reason: '', isStuck: false, startsAt: '' }));
  }

  private systemFor(ports: SimulatedPorts, ownId: string): BatchSystem {
    return {
      ...slurm,
      submit: ({ options }, _script, given) => {
        this.submissions += 1;
        this.onSubmit();
        assert.ok(this.submissions < SUBMISSIONS_MAX, 'the submitting does not end');
        if (this.weather.isDeaf === true) return Promise.reject(unanswered());
        return this.request(ports, () => this.enqueue(options, given));
      },
      queue: () =>
        this.deniesNodes && ownId !== ''
          ? Promise.reject(
              new FlockstepError(
                'E_BATCH',
                'squeue: slurm_load_jobs error: Access/permission denied',
              ),
            )
          : this.request(ports, () => this.listing()),
      cancel: async (_jobs, ids) => {
        for (const id of ids) this.cancelled.add(id);
        if (ids.length > 0) await this.request(ports, () => ids.forEach((id) => this.remove(id)));
      },
      requeue: async () => {
        await this.request(ports, () => this.allowsRequeue && this.requeue(ownId));
        return this.allowsRequeue ? 'requeued' : 'forbidden';
      },
    };
  }

  private submissionFor(ports: SimulatedPorts, ownId = ''): Reconcilable {
    const isClosed = (): boolean => this.isClosed;
    return {
      record: { number: 1, name: 'job', user: 0, options: [] },
      system: this.systemFor(ports, ownId),
      clock: ports.clock,
      tickets: new TicketLog(ports.directory, ports.clock, 'batch-jobs', () => false),
      script: 'script.sh',
      hasBegun: true,
      get isClosed() {
        return isClosed();
      },
      wanted: async () => this.wanted,
      isPaused: async () => this.isPaused,
    };
  }

  private async spawn(
    process: SimulatedMaster,
    program: (ports: SimulatedPorts) => Promise<unknown>,
  ): Promise<void> {
    const exit = await process.run(program);
    if (exit.kind === 'threw' && (exit.error as FlockstepError).code !== 'E_BATCH')
      this.failures.push(exit.error);
  }

  private newProcess(): SimulatedMaster {
    return this.world.createMaster({ client: this.between(0, this.world.clients.length - 1) });
  }

  /**
   * Simulates a user command or root's request for nodes, optionally killing it after
   * `killedAfterMs`.
   */
  command(options: ReconcileOptions, killedAfterMs?: number): Promise<void> {
    const process = this.newProcess();
    if (killedAfterMs !== undefined) this.later(killedAfterMs, () => process.kill());
    return this.spawn(process, (ports) => reconcile(this.submissionFor(ports), options));
  }

  private start(job: Job): void {
    this.starts += 1;
    job.state = 'running';
    job.process = this.newProcess();
    const end = (): void => {
      if (this.jobs.get(job.id) === job) this.remove(job.id);
    };
    this.later(WORK_MS + POLL_MS + GRACE_MS, end);
    void this.spawn(job.process, (ports) => this.allocation(job, ports)).then(end);
  }

  private async allocation(job: Job, ports: SimulatedPorts): Promise<void> {
    const submission = this.submissionFor(ports, job.id);
    const leaving = { ticket: job.ticket, slot: '', log: () => undefined };
    const ticket = new OwnTicket(submission, leaving);
    const mayWork = !this.isClosed && !this.voidTickets.has(job.ticket);
    if (!(await ticket.begin(job.id))) return;
    assert.ok(mayWork, 'a batch job works without a valid ticket');
    job.isWorking = true;
    this.check();
    let wasPaused = false;
    for (
      let ms = 0;
      ms < WORK_MS && !wasPaused && !ticket.isVoid && !this.isClosed;
      ms += POLL_MS
    ) {
      await ports.clock.sleep(POLL_MS);
      wasPaused = this.isPaused;
    }
    job.isWorking = false;
    // The master takes a moment to leave, in which the user may resume the job.
    await ports.clock.sleep(this.between(0, 3_000));
    if (wasPaused) await ticket.leaveForPause();
    else if (!ticket.isVoid) await ticket.arrangeReplacement();
  }
}
