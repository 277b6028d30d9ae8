/**
 * Detects deadlocks between the members of an in-memory test cluster. The simulation's scheduler
 * cannot detect them, because the masters' heartbeats keep producing events.
 *
 * A deadlock is reported if all of these hold:
 * - Some members are waiting.
 * - No member has exchanged a message with its agent for longer than every timeout.
 * - The test has scheduled nothing further.
 * - No real timer or I/O is pending.
 *
 * Pending I/O may be unrelated to the test, such as a listening socket, and could hide a deadlock
 * forever. So if only the last condition fails, a warning lists the waiting operations.
 */
import type { AgentMessage, AgentRequest } from '../coordinator/wire/messages.ts';
import { VISIBILITY_TIMEOUT_MS } from '../base/records/timing.ts';
import { describeLock } from '../base/records/lock-names.ts';
import { RealWork } from './real-work.ts';
import type { SimulatedWorld } from './sim/index.ts';

const POLL_MS = 1_000;
/**
 * A deadlock also requires this much real time without activity, because Node does not list all
 * pending work (zlib's, for example).
 */
const REAL_QUIET_MS = 2_000;
/**
 * How many times a procedure may be attempted if it keeps missing its deadline. The watch allows
 * time for all of these attempts before it reports a deadlock.
 */
const PROCEDURE_ATTEMPTS = 3;
/** Periodic agent messages, which do not count as activity. */
const IDLE_MESSAGES = new Set(['renewed', 'progress']);

/** Observes the JSON lines that one member exchanges with its agent. */
export interface LineWatcher {
  request(line: string, signal?: AbortSignal): void;
  message(message: AgentMessage): void;
  end(): void;
}

interface Operation {
  readonly text: string;
  /** True if a deadline or an abort signal can end the operation. */
  readonly isLimited: boolean;
}

/**
 * The state of one member. `open` holds the operations that it is waiting for. Both maps are keyed
 * by the ID of the member's request to its agent.
 */
interface WatchedMember {
  readonly open: Map<number, Operation>;
  /** Descriptions of the locks that the member holds. */
  readonly held: Map<number, string>;
}

interface Moment {
  readonly virtualMs: number;
  readonly realMs: number;
}

/**
 * Describes a request for the deadlock report. Returns null if the request does not wait for
 * another member.
 */
const describe = (request: AgentRequest): string | null => {
  if (request.type === 'recover' || request.type === 'iterate') return request.type;
  if (request.type === 'exchange')
    return request.root === undefined ? request.kind : `${request.kind} with root ${request.root}`;
  if (request.type === 'send') return `send to ${request.to} with tag ${request.tag}`;
  if (request.type === 'call') return `its call of '${request.procedure}' on rank ${request.peer}`;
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
  return `member ${index} ${clauses.join(' and ') || 'is idle, with no operation in progress'}`;
};

export class DeadlockWatch {
  private readonly world: SimulatedWorld;
  /** The live members, by index. */
  private readonly members = new Map<number, WatchedMember>();
  private longestTimeoutMs: number;
  private readonly realWork = new RealWork();
  private lastActivity: Moment = { virtualMs: 0, realMs: performance.now() };
  private lastRealWork = this.lastActivity;
  private hasWarned = false;

  /** `options` are a master's options, from which the longest timeout is taken. */
  constructor(world: SimulatedWorld, options: object) {
    const timeouts = Object.entries(options).flatMap(([name, value]: [string, unknown]) =>
      name.endsWith('Ms') && typeof value === 'number' && Number.isFinite(value) ? [value] : [],
    );
    this.world = world;
    this.longestTimeoutMs = Math.max(VISIBILITY_TIMEOUT_MS, ...timeouts);
  }

  /** Starts watching the member with this index, and returns the observer for its messages. */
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
        if (request.type === 'serve')
          this.extendLongestTimeout(PROCEDURE_ATTEMPTS * (request.deadlineMs ?? 0));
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

  /**
   * Resolves when a deadlock is detected, with a description of what each member is waiting for.
   */
  async found(): Promise<string> {
    const { scheduler } = this.world;
    const owner = scheduler.createOwner('deadlock watch');
    for (;;) {
      await scheduler.delay(owner, POLL_MS, 'looked');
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
      `possible ${this.report()}. The test keeps waiting, because real timers or I/O may still ` +
        `unblock a member (active Node resources: ${pending.join(', ')})`,
      'DeadlockWarning',
    );
  }

  /**
   * True if the members have been waiting without activity for too long. Anything that may still
   * end a wait counts as activity: a deadline or abort signal, a sleep or pause that the test has
   * scheduled, or a partition that has yet to heal.
   */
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
    this.extendLongestTimeout(
      Math.max(negativeEntryMs, ...Object.values(visibility).map(({ maxMs }) => maxMs)),
    );
    return this.isLongAgo(this.lastActivity);
  }

  private isLongAgo({ virtualMs, realMs }: Moment): boolean {
    return (
      this.world.now - virtualMs > 2 * this.longestTimeoutMs &&
      performance.now() - realMs > REAL_QUIET_MS
    );
  }

  private extendLongestTimeout(timeoutMs: number): void {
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
