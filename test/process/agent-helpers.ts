/**
 * Helpers that start agents as child processes and drive them through their line protocol, as a
 * third-party program would.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import {
  type AgentMessage,
  isAgentMessage,
  whyAgentMessage,
} from '../../src/base/records/generated/agent-message.ts';
import type { AgentRequest } from '../../src/base/records/generated/agent-request.ts';

export const main = resolve(import.meta.dirname, '../../src/cli/main.js');

type Reported<T extends AgentMessage['type']> = Extract<AgentMessage, { type: T }>;

/**
 * An agent process and the client side of its protocol. Every message is validated against its
 * schema.
 */
export class AgentProcess {
  readonly child: ChildProcess;
  readonly reported: AgentMessage[] = [];
  readonly ended: Promise<number | null>;
  /** The agent's standard error so far. */
  words = '';
  private readonly waiting = new Set<() => void>();
  private rest = '';
  private lastId = 0;

  constructor(context: TestContext, options: readonly string[]) {
    this.child = spawn(process.execPath, [main, 'agent', ...options], {
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    context.after(() => this.child.kill('SIGKILL'));
    this.child.stdin?.on('error', () => {});
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.words += text));
    this.child.stdout?.setEncoding('utf8').on('data', (text: string) => this.read(text));
    this.ended = new Promise((settle) => this.child.once('close', (status) => settle(status)));
    void this.ended.then(() => this.wake());
  }

  line(text: string): void {
    this.child.stdin?.write(`${text}\n`);
  }

  say(request: AgentRequest): void {
    this.line(JSON.stringify(request));
  }

  hello(): void {
    this.say({ type: 'hello', v: 1 });
  }

  /** Sends a request with a new ID, and resolves to its response. */
  async ask(request: object): Promise<AgentMessage> {
    this.lastId += 1;
    const id = this.lastId;
    this.line(JSON.stringify({ ...request, id }));
    return this.until(
      (message) => 'id' in message && message.id === id && message.type !== 'request',
    );
  }

  /** Waits for the next message of this type, and consumes it. */
  async next<T extends AgentMessage['type']>(type: T): Promise<Reported<T>> {
    const found = await this.until((message) => message.type === type);
    this.reported.splice(this.reported.indexOf(found), 1);
    return found as Reported<T>;
  }

  has(type: AgentMessage['type']): boolean {
    return this.reported.some((message) => message.type === type);
  }

  private async until(fits: (message: AgentMessage) => boolean): Promise<AgentMessage> {
    for (;;) {
      const found = this.reported.find(fits);
      if (found !== undefined) return found;
      if (this.child.exitCode !== null && this.child.stdout?.readableEnded === true)
        throw new Error(
          `the agent has ended; ${this.words} ${JSON.stringify(this.reported.slice(-5))}`,
        );
      await new Promise<void>((wake) => this.waiting.add(wake));
    }
  }

  private read(text: string): void {
    const lines = (this.rest + text).split('\n');
    this.rest = lines.pop() ?? '';
    for (const line of lines) {
      const message: unknown = JSON.parse(line);
      if (!isAgentMessage(message)) throw new Error(`${whyAgentMessage()}: ${line}`);
      if (message.type !== 'progress') this.reported.push(message);
    }
    this.wake();
  }

  private wake(): void {
    for (const wake of this.waiting) wake();
    this.waiting.clear();
  }
}

export interface Dirs {
  readonly path: string;
  readonly output: string;
}

export const agentOptions = (dirs: Dirs, extra: readonly string[]): string[] => [
  '--create',
  '--dir',
  join(dirs.path, 'coordination'),
  '--output',
  dirs.output,
  '--member-ttl',
  '20',
  '--renew-interval',
  '0',
  ...extra,
];

/** Starts `size` agents, and waits until they have all joined the same job. */
export const startAgents = async (
  context: TestContext,
  dirs: Dirs,
  size: number,
  extra: readonly string[] = [],
): Promise<AgentProcess[]> => {
  const agents = Array.from({ length: size }, (_, rank) => {
    const options = ['--size', `${size}`, '--rank', `${rank}`, ...extra];
    return new AgentProcess(context, agentOptions(dirs, options));
  });
  for (const agent of agents) {
    agent.hello();
    agent.say({ type: 'join' });
  }
  await Promise.all(agents.map((agent) => agent.next('open')));
  return agents;
};

/** Claims and completes items until the job ends, and returns their keys. */
export const workOff = async (
  agent: AgentProcess,
  work: (item: Reported<'item'>) => { stdout?: string; failed?: string } = () => ({}),
): Promise<string[]> => {
  const done: string[] = [];
  agent.say({ type: 'claim', count: 1 });
  for (;;) {
    const found = await Promise.race([agent.next('item'), agent.next('ended')]);
    if (found.type === 'ended') return done;
    const { item, token } = found;
    agent.say({ type: 'complete', item, token, ...work(found) });
    done.push(item);
    agent.say({ type: 'claim', count: 1 });
  }
};

export const writeOut = (item: Reported<'item'>, name: string, text: string): void =>
  writeFileSync(join(item.out, name), text);
