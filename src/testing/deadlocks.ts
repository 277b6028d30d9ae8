/**
 * Finds operations between members that can never complete. The scheduler cannot, because the masters'
 * heartbeats keep its clock running.
 *
 * Members are in a deadlock if some wait, no line has passed between any of them and its agent for
 * longer than every timeout, and neither the test nor the real world has anything pending. Real work
 * may be unrelated, like a listening socket, so if nothing else is pending, a warning shows the waits.
 */
import type { AgentMessage, AgentRequest } from '../coordinator/wire/messages.ts';
import { VISIBILITY_TIMEOUT_MS } from '../base/records/limits.ts';
import { describeLock } from '../base/records/lock-names.ts';
import { RealWork } from './real-work.ts';
import type { SimulatedWorld } from './sim/index.ts';

const LOOK_MS = 1_000;
/** Node does not list all real work, for example not that of zlib. */
const REAL_QUIET_MS = 2_000;
/** A procedure that misses its deadline is tried this often. */
const PROCEDURE_ATTEMPTS = 3;
/** These are sent periodically. */
const IDLE_MESSAGES = new Set(['renewed', 'progress']);

/** Sees the lines of one member. */
export interface LineWatcher {
  request(line: string, signal?: AbortSignal): void;
  message(message: AgentMessage): void;
  end(): void;
}

interface Operation {
  readonly text: string;
  /** Whether a deadline or a signal can end it. */
  readonly isLimited: boolean;
}

/** Both maps are keyed by the ids of requests. */
interface WatchedMember {
  readonly open: Map<number, Operation>;
  /** The descriptions of the locks that it holds. */
  readonly held: Map<number, string>;
}

interface Moment {
  readonly virtualMs: number;
  readonly realMs: number;
}

/** Null for a request that does not wait for another member. */
const describe = (request: AgentRequest): string | null => {
  if (request.type === 'recover' || request.type === 'iterate') return request.type;
  if (request.type === 'exchange')
    return request.root === undefined ? request.kind : `${request.kind} with root ${request.root}`;
  if (request.type === 'send') return `send to ${request.to} with tag ${request.tag}`;
  if (request.type === 'call') return `a call of ${request.procedure} on ${request.peer}`;
  if (request.type === 'lock') return describeLock(request.name);
  if (request.type !== 'receive') return null;
  const { from = 'anybody', tag } = request;
  return `receive from ${from}${tag === undefined ? '' : ` with tag ${tag}`}`;
};

const listOf = (texts: Iterable<string>): string => {
  const distinct = [...new Set(texts)];
  return `${distinct.slice(0, 3).join(', ')}${distinct.length > 3 ? ' and others' : ''}`;
};

const describeMember = (index: number, { open, held }: WatchedMember): string => {
  const clauses: string[] = [];
  if (held.size > 0) clauses.push(`holds ${listOf(held.values())}`);
  if (open.size > 0)
    clauses.push(`waits in ${listOf(Array.from(open.values(), ({ text }) => text))}`);
  return `member ${index} ${clauses.length === 0 ? 'has begun no operation' : clauses.join(' and ')}`;
};

export class DeadlockWatch {
  private readonly world: SimulatedWorld;
  /** The living members. */
  private readonly members = new Map<number, WatchedMember>();
  private longestTimeoutMs: number;
  private readonly realWork = new RealWork();
  private lastActivity: Moment = { virtualMs: 0, realMs: performance.now() };
  private lastRealWork = this.lastActivity;
  private hasWarned = false;

  /** `options` are those of a master. */
  constructor(world: SimulatedWorld, options: object) {
    const timeouts = Object.entries(options).flatMap(([name, value]: [string, unknown]) =>
      name.endsWith('Ms') && typeof value === 'number' && Number.isFinite(value) ? [value] : [],
    );
    this.world = world;
    this.longestTimeoutMs = Math.max(VISIBILITY_TIMEOUT_MS, ...timeouts);
  }

  watch(index: number): LineWatcher {
    const open = new Map<number, Operation>();
    const held = new Map<number, string>();
    this.members.set(index, { open, held });
    return {
      request: (line, signal) => {
        const request = JSON.parse(line) as AgentRequest;
        const text = describe(request);
        const isLimited = signal !== undefined || 'deadlineMs' in request;
        if (text !== null && 'id' in request) open.set(request.id, { text, isLimited });
        if (request.type === 'unlock') held.delete(request.lock);
        if (request.type === 'serve') this.allow(PROCEDURE_ATTEMPTS * (request.deadlineMs ?? 0));
        this.noteActivity();
      },
      message: (message) => {
        if (message.type === 'locked') held.set(message.id, open.get(message.id)?.text ?? 'a lock');
        if ('id' in message && message.type !== 'request') open.delete(message.id);
        if (!IDLE_MESSAGES.has(message.type)) this.noteActivity();
      },
      end: () => {
        this.members.delete(index);
        this.noteActivity();
      },
    };
  }

  /** Resolves to a text that says who waits for what, once there is a deadlock. */
  async found(): Promise<string> {
    const { scheduler } = this.world;
    const owner = scheduler.createOwner('deadlock watch');
    for (;;) {
      await scheduler.delay(owner, LOOK_MS, 'looked');
      const pending = this.realWork.pending();
      if (pending.length > 0) this.lastRealWork = this.now();
      if (!this.areMembersStuck()) continue;
      if (this.isLongAgo(this.lastRealWork)) return this.report();
      if (pending.length > 0) this.warnOnce(pending);
    }
  }

  private report(): string {
    const members = [...this.members].map(([index, member]) => describeMember(index, member));
    return `deadlock: ${members.join('; ')}`;
  }

  private warnOnce(pending: readonly string[]): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    process.emitWarning(
      `possible ${this.report()} (still waiting for real timers or I/O: ${pending.join(', ')})`,
      'DeadlockWarning',
    );
  }

  private areMembersStuck(): boolean {
    const { now, scheduler, faults } = this.world;
    const { visibility, negativeEntryMs, partition } = faults.plan;
    const operations = [...this.members.values()].flatMap(({ open }) => [...open.values()]);
    if (
      operations.length === 0 ||
      operations.some(({ isLimited }) => isLimited) ||
      now < Math.max(scheduler.scriptedUntilMs, partition?.untilMs ?? 0)
    )
      this.noteActivity();
    this.allow(Math.max(negativeEntryMs, ...Object.values(visibility).map(({ maxMs }) => maxMs)));
    return this.isLongAgo(this.lastActivity);
  }

  private isLongAgo({ virtualMs, realMs }: Moment): boolean {
    return (
      this.world.now - virtualMs > 2 * this.longestTimeoutMs &&
      performance.now() - realMs > REAL_QUIET_MS
    );
  }

  private allow(timeoutMs: number): void {
    this.longestTimeoutMs = Math.max(this.longestTimeoutMs, timeoutMs);
  }

  private noteActivity(): void {
    this.lastActivity = this.now();
    this.hasWarned = false;
  }

  private now(): Moment {
    return { virtualMs: this.world.now, realMs: performance.now() };
  }
}
