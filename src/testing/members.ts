/** The types and member setup that in-memory and real test clusters share. */
import { refuseUsage } from '../base/errors/errors.ts';
import { Agent, type AgentWorld } from '../library/agent/agent.ts';
import type { ItemFiles, AgentChannel } from '../coordinator/wire/channel.ts';
import { Cluster, type MemberOptions } from '../library/client/cluster.ts';
import type { Clock } from '../base/ports/clock.ts';
import type { MasterControl } from '../runner/master/membership.ts';
import { runMaster } from '../runner/master/master.ts';
import type { MasterOptions } from '../runner/master/options.ts';
import type { MasterOutcome } from '../coordinator/members/events.ts';
import type { MasterPorts } from '../base/ports/master.ts';
import type { WorkerPool } from '../base/ports/workers.ts';
import type { FaultBounds, FaultPlan, SimulatedWorld } from './sim/index.ts';
import { masterOptionsOf } from '../library/api/defaults.ts';
import type { AgentMessage } from '../coordinator/wire/messages.ts';
import type { Procedures } from '../library/client/procedures.ts';
import type { LineWatcher } from './deadlocks.ts';

/** The members, inputs and faults of a cluster for `startCluster`. */
export interface ClusterOptions<P = Procedures> {
  readonly masters: number;
  /**
   * If true, members join and leave independently. By default, they wait for each other and start
   * together.
   */
  readonly join?: boolean;
  /** Inputs by name. */
  readonly inputs?: Readonly<Record<string, string | Uint8Array>>;
  /** Overrides of the master's options, such as memberTtlMs, maxAttempts or feedback. */
  readonly options?: Partial<MasterOptions>;
  /**
   * Returns the procedures and event listeners of the member with this rank. The types of `call`
   * are inferred from the procedures.
   */
  readonly memberOf?: (rank: number) => MemberOptions<P>;
  /** Runs with real files, locks and time in this directory, which must be empty or absent. */
  readonly directory?: string;
  /** In memory only: the seed of all random choices. */
  readonly seed?: string | number;
  /** In memory only: the number of hosts over which the members are spread. Default: 1. */
  readonly clients?: number;
  /** In memory only: the faults to inject. */
  readonly faults?: Partial<FaultPlan> | { readonly drawn: FaultBounds };
}

/** A member of a test cluster. In memory, it can also be killed or paused. */
// oxlint-disable-next-line typescript/no-explicit-any -- As for `Cluster`.
export interface TestMember<P = any> extends Cluster<P> {
  /** Ends the member abruptly, like SIGKILL. */
  kill(): void;
  /** Like SIGSTOP now and SIGCONT after `durationMs`. */
  pause(durationMs: number): void;
}

/** A running cluster, as returned by `startCluster`. */
// oxlint-disable-next-line typescript/no-explicit-any -- As for `Cluster`.
export interface TestCluster<P = any> {
  /** The members, in the order in which they were started. */
  readonly members: readonly TestMember<P>[];
  /** Starts another member and resolves once it has joined. Requires the option `join`. */
  add(): Promise<TestMember<P>>;
  /** The simulated world, or null for a cluster in a directory. */
  readonly world: SimulatedWorld | null;
  /** Milliseconds since the start. In memory this is virtual time. */
  readonly now: number;
  sleep(ms: number): Promise<void>;
  /** Ends all remaining members. */
  close(): Promise<void>;
}

/** Returns the master options for the member with this rank. */
export const masterOptionsForRank = (options: ClusterOptions, rank: number): MasterOptions =>
  masterOptionsOf({
    run: 'testing',
    workers: 64,
    command: ['agent', '{}', '{out}'],
    acceptExit: [],
    ...(options.join === true
      ? { size: 1, rank: null, join: { anyRun: false } }
      : { size: options.masters, rank }),
    ...options.options,
  });

/** The environment in which a member and its agent run, either simulated or real. */
export interface MemberHost {
  readonly clock: Clock;
  readonly files: ItemFiles;
  readonly writeFile: AgentWorld['writeFile'];
  /** Schedules the delivery of a line from the member to its agent. */
  readonly toAgent: Deliver;
  /** Schedules the delivery of a line from the agent to its member. */
  readonly toMember: Deliver;
  /** Observes those lines in order to detect deadlocks. Used only in memory. */
  readonly watcher?: LineWatcher;
  /** Opens the master's interfaces to files, locks and the clock, with `pool` as its workers. */
  readonly ports: (pool: WorkerPool) => Promise<MasterPorts>;
  /** Runs the master, in a simulated process if there is one. */
  readonly run: (program: () => Promise<MasterOutcome>) => Promise<MasterOutcome>;
}

/** Starts a member as `join` does, but with its agent in this process. */
export const enterCluster = (
  host: MemberHost,
  options: MasterOptions,
  member: MemberOptions,
): { channel: DirectChannel; entered: Promise<Cluster> } => {
  const run = (pool: WorkerPool, control: MasterControl): Promise<MasterOutcome> =>
    host.run(async () => runMaster(options, await host.ports(pool), control));
  const neverAborted = new AbortController().signal;
  const { clock, writeFile } = host;
  const world = { clock, writeFile, version: 'testing', pid: 1, workers: options.workers, run };
  const channel = new DirectChannel(host, { ...world, leave: neverAborted, now: neverAborted });
  return { channel, entered: Cluster.enter(channel, host.files, member) };
};

export const addMember = async (
  options: ClusterOptions,
  members: TestMember[],
  start: (rank: number) => Promise<TestMember>,
): Promise<TestMember> => {
  if (options.join !== true) refuseUsage('add() requires a cluster started with join: true');
  const member = await start(members.length);
  members.push(member);
  return member;
};

/** Schedules `action`, which hands a message to its receiver, to run asynchronously. */
export type Deliver = (action: () => void) => void;

/**
 * An in-process channel between a member and its agent. `toAgent` and `toMember` schedule the
 * delivery of JSON lines. Like a pipe, the channel buffers the member's lines while the agent
 * cannot accept more.
 */
class DirectChannel implements AgentChannel {
  private readonly agent: Agent;
  private readonly toAgent: Deliver;
  private readonly watcher: LineWatcher | undefined;
  private readonly unread: string[] = [];
  private onLine: (line: string) => void = () => {};
  private onEnd: (why: string) => void = () => {};

  constructor({ toAgent, toMember, watcher }: MemberHost, world: Omit<AgentWorld, 'send'>) {
    this.toAgent = toAgent;
    this.watcher = watcher;
    const send = (message: AgentMessage): void => {
      const line = JSON.stringify(message);
      watcher?.message(message);
      toMember(() => this.onLine(line));
    };
    this.agent = new Agent({ ...world, send });
    this.agent.onRoom = () => toAgent(() => this.read());
    void this.agent.ended.then((status) => toMember(() => this.end(`exit status ${status}`)));
  }

  send(line: string, signal?: AbortSignal): void {
    this.watcher?.request(line, signal);
    this.toAgent(() => {
      this.unread.push(line);
      this.read();
    });
  }

  listen(onLine: (line: string) => void, onEnd: (why: string) => void): void {
    this.onLine = onLine;
    this.onEnd = onEnd;
  }

  close(): void {
    this.toAgent(() => this.agent.clientGone());
  }

  /** Notifies the member that its agent has exited. */
  end(why: string): void {
    this.watcher?.end();
    this.onEnd(why);
  }

  private read(): void {
    while (this.agent.hasRoom) {
      const line = this.unread.shift();
      if (line === undefined) return;
      this.agent.receive(line);
    }
  }
}
