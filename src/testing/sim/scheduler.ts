/**
 * The event loop of virtual time. Every asynchronous wait in a simulated world goes through it.
 *
 * After each event, the JavaScript queues (microtasks, ticks, immediates) drain completely. Then
 * the clock jumps to the next event. Simultaneous events run in a seeded order, so the order of
 * events depends only on the seed and the code under test. Waiting takes no real time.
 *
 * A world with no events left is reported as a deadlock, and one whose time stops advancing as a
 * livelock. The scheduler cannot see real timers, real I/O or dynamic imports, so code must not
 * wait for them. A deadlock report lists such resources as suspects.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { EventHeap, type HeapEntry } from './event-heap.ts';
import type { SeededRandom } from './random.ts';
import type { Trace } from './trace.ts';

/**
 * A livelock is reported after this many events at one instant, or clock reads within one event.
 */
const STUCK_EVENTS_MAX = 200_000;

/**
 * The owner of scheduled events: a simulated process, or the test's own code (the driver). It can
 * be paused, blocked and killed.
 *
 * @internal Used only as an argument to `Scheduler` methods.
 */
export interface Owner {
  readonly name: string;
  readonly alive: boolean;
  /** The virtual time until which the owner is paused or blocked in a synchronous call. */
  readonly stoppedUntilMs: number;
  /** The virtual time that the owner's monotonic clock has missed, because its host slept. */
  readonly sleptMs: number;
}

type MutableOwner = { -readonly [Key in keyof Owner]: Owner[Key] };

/**
 * A scheduled event that can be cancelled.
 *
 * @internal Created only by the `Scheduler`.
 */
export interface Timer {
  cancel(): void;
}

interface Event extends HeapEntry {
  readonly owner: MutableOwner;
  readonly label: string;
  /** The owner's `sleptMs` for which `dueMs` was computed. */
  sleptMs: number;
  /** Null once the event has run or been cancelled. */
  action: (() => void) | null;
}

/**
 * How many events a world has run, and in how much virtual time.
 *
 * @internal Created only by the `Scheduler`.
 */
export interface RunStatistics {
  readonly events: number;
  readonly virtualMs: number;
}

/**
 * The event loop of a world's virtual time.
 *
 * @internal `simulate` drives it; a test uses `world.now`, `world.sleep` and `world.until`.
 */
export class Scheduler {
  /** The owner of the test's own code. It is never paused. */
  readonly driver: Owner;
  private readonly random: SeededRandom;
  private readonly trace: Trace;
  private readonly heap = new EventHeap<Event>();
  private readonly owners = new Set<MutableOwner>();
  private time = 0;
  private nextOrder = 0;
  private eventCount = 0;
  private eventsAtThisInstant = 0;
  private clockReadsInEvent = 0;
  private running = false;
  private scriptEndMs = 0;

  constructor(random: SeededRandom, trace: Trace) {
    this.random = random;
    this.trace = trace;
    this.driver = this.createOwner('driver');
  }

  /** Virtual milliseconds since the world began. */
  get now(): number {
    return this.time;
  }

  get statistics(): RunStatistics {
    return { events: this.eventCount, virtualMs: this.time };
  }

  /**
   * The virtual time by which all sleeps and pauses that the test has scheduled will have ended.
   */
  get scriptedUntilMs(): number {
    return this.scriptEndMs;
  }

  createOwner(name: string): Owner {
    const owner: MutableOwner = { name, alive: true, stoppedUntilMs: 0, sleptMs: 0 };
    this.owners.add(owner);
    return owner;
  }

  /**
   * The current time for this owner. Simulated synchronous calls can move it ahead of `now` within
   * one event. Calls are counted to detect a busy-wait on the clock, which would never end in
   * virtual time.
   */
  timeOf(owner: Owner): number {
    this.clockReadsInEvent += 1;
    if (this.clockReadsInEvent > STUCK_EVENTS_MAX)
      throw this.livelockError(
        `${owner.name} read the clock ${STUCK_EVENTS_MAX} times in one event`,
      );
    return Math.max(this.time, owner.stoppedUntilMs);
  }

  /** Runs `action` after `delayMs` of virtual time, unless the owner dies first. */
  schedule(owner: Owner, delayMs: number, label: string, action: () => void): Timer {
    const mutable = this.mutable(owner);
    const dueMs = Math.max(this.time, owner.stoppedUntilMs) + Math.max(0, delayMs);
    const event: Event = {
      dueMs,
      originMs: dueMs,
      tie: this.random.word(),
      order: this.nextOrder++,
      owner: mutable,
      label,
      sleptMs: owner.sleptMs,
      action,
    };
    if (owner === this.driver) this.scriptEndMs = Math.max(this.scriptEndMs, dueMs);
    if (mutable.alive) this.heap.push(event);
    return {
      cancel: () => {
        event.action = null;
      },
    };
  }

  /** Resolves after `delayMs`, or never if the owner dies first. */
  delay(owner: Owner, delayMs: number, label: string): Promise<void> {
    return new Promise((resolve) => {
      this.schedule(owner, delayMs, label, resolve);
    });
  }

  /**
   * Like SIGSTOP now and SIGCONT after `durationMs`. Events that fall due meanwhile run afterwards,
   * in order.
   */
  pause(owner: Owner, durationMs: number): void {
    const mutable = this.mutable(owner);
    mutable.stoppedUntilMs = Math.max(mutable.stoppedUntilMs, this.time + durationMs);
    this.scriptEndMs = Math.max(this.scriptEndMs, mutable.stoppedUntilMs);
    this.trace.add(this.time, owner.name, `paused ${durationMs}`);
  }

  /**
   * Stops the owner together with its monotonic clock, so that each of its timers fires
   * `durationMs` later and it cannot tell that time has passed.
   */
  suspend(owner: Owner, durationMs: number): void {
    const mutable = this.mutable(owner);
    this.occupy(owner, durationMs);
    mutable.sleptMs += durationMs;
    this.scriptEndMs = Math.max(this.scriptEndMs, mutable.stoppedUntilMs);
    this.trace.add(this.time, owner.name, `suspended ${durationMs}`);
  }

  /** Blocks the owner for `durationMs`, as a synchronous call does. */
  occupy(owner: Owner, durationMs: number): void {
    const mutable = this.mutable(owner);
    mutable.stoppedUntilMs = Math.max(mutable.stoppedUntilMs, this.time) + durationMs;
  }

  /** Like SIGKILL: none of the owner's events run again, so its pending waits never resolve. */
  kill(owner: Owner): void {
    const mutable = this.mutable(owner);
    mutable.alive = false;
    this.trace.add(this.time, owner.name, 'killed');
  }

  /** Runs the world until `body` settles, and returns its outcome. */
  run<T>(body: () => Promise<T>): Promise<T> {
    if (this.running) throw new FlockstepError('E_INVARIANT', 'this simulation is already running');
    this.running = true;
    return new Promise<T>((resolve, reject) => {
      let deliverOutcome: (() => void) | null = null;
      body().then(
        (value) => {
          deliverOutcome = () => resolve(value);
        },
        (error: unknown) => {
          deliverOutcome = () => reject(error as Error);
        },
      );
      const finish = (end: () => void): void => {
        this.running = false;
        end();
      };
      let turnsWithoutEvent = 0;
      // Run at most one event per `setImmediate` callback, because Node drains all ticks and
      // microtasks between those callbacks.
      const turn = (): void => {
        pendingTurns -= 1;
        if (deliverOutcome !== null) return finish(deliverOutcome);
        try {
          turnsWithoutEvent = immediatesPending() ? turnsWithoutEvent + 1 : 0;
          if (turnsWithoutEvent > STUCK_EVENTS_MAX)
            throw this.livelockError('setImmediate is called in an endless loop');
          if (turnsWithoutEvent === 0) this.runNextEvent();
        } catch (error) {
          return finish(() => reject(error as Error));
        }
        pendingTurns += 1;
        setImmediate(turn);
      };
      pendingTurns += 1;
      setImmediate(turn);
    });
  }

  private runNextEvent(): void {
    for (;;) {
      const event = this.heap.pop();
      if (event === undefined) throw this.deadlockError();
      if (event.action === null || !event.owner.alive) continue;
      const { sleptMs, stoppedUntilMs } = event.owner;
      const dueMs = Math.max(stoppedUntilMs, event.dueMs + (sleptMs - event.sleptMs));
      if (dueMs > event.dueMs) {
        event.dueMs = dueMs;
        event.sleptMs = sleptMs;
        this.heap.push(event);
        continue;
      }
      this.fire(event);
      return;
    }
  }

  private fire(event: Event): void {
    this.eventsAtThisInstant = event.dueMs > this.time ? 0 : this.eventsAtThisInstant + 1;
    if (this.eventsAtThisInstant > STUCK_EVENTS_MAX)
      throw this.livelockError(
        `${STUCK_EVENTS_MAX} events ran without time advancing (last event: ${event.label})`,
      );
    this.time = Math.max(this.time, event.dueMs);
    this.clockReadsInEvent = 0;
    this.eventCount += 1;
    this.trace.add(this.time, event.owner.name, event.label);
    const action = event.action;
    event.action = null;
    action?.();
  }

  private mutable(owner: Owner): MutableOwner {
    if (!this.owners.has(owner as MutableOwner))
      throw new FlockstepError('E_INVARIANT', `${owner.name} belongs to another simulation`);
    return owner as MutableOwner;
  }

  private livelockError(what: string): FlockstepError {
    return new FlockstepError(
      'E_INVARIANT',
      `livelock at ${this.time} ms of virtual time: ${what}`,
    );
  }

  private deadlockError(): FlockstepError {
    const dead = [...this.owners].filter((owner) => !owner.alive).map((owner) => owner.name);
    const real = process.getActiveResourcesInfo();
    return new FlockstepError(
      'E_INVARIANT',
      `deadlock at ${this.time} ms of virtual time: no process can run and no timer is set` +
        `${dead.length > 0 ? `; killed processes: ${dead.join(', ')}` : ''}` +
        (real.length > 0
          ? `. The code under test may be waiting for real timers or I/O (${real.join(', ')}); ` +
            'use the simulated clock and directory instead'
          : ''),
    );
  }
}

/**
 * The number of immediates queued by the schedulers of all running worlds. Any others belong to the
 * code under test.
 */
let pendingTurns = 0;

const immediatesPending = (): boolean =>
  process.getActiveResourcesInfo().filter((kind) => kind === 'Immediate').length > pendingTurns;
