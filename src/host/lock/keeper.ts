/** The holder's side of its keeper process (keeper-main.ts). */
import { existsSync } from 'node:fs';
import { errnoOf } from '../../base/errors/errors.ts';
import { Child, NO_DEBUGGER } from '../process/child.ts';
import type { ProcessId } from './command.ts';
import { formatName } from './rules/names.ts';
import { overdueMs } from './rules/protocol.ts';
import { DISMISSAL, STANDBY } from './standby.ts';
import type { Tenure } from './tenure.ts';

const SHELL = '/bin/sh';
const EXIT_WAIT_MS = 1_000;
/** The standby passes the last line on as one argument, whose length the kernel limits. */
const ANNOUNCED_MAX = 1_000;

export class Keeper {
  private readonly tenure: Tenure;
  private readonly program: string;
  private child: Child | null = null;
  private line: string | null = null;

  /** `program` is the keeper's script. */
  constructor(tenure: Tenure, program: string) {
    this.tenure = tenure;
    this.program = program;
  }

  /** Starts the process unless it is running. Returns the errno if that fails. */
  async start(): Promise<string | null> {
    if (this.child?.isRunning === true) return null;
    try {
      this.child = this.spawn();
      if (this.line !== null) this.reassure();
      return this.child.isRunning ? null : (errnoOf((await this.child.ended).startError) ?? '');
    } catch (error) {
      const errno = errnoOf(error);
      if (errno === undefined) throw error;
      return errno;
    }
  }

  /** The first announcement is sent at once, and later ones with the next heartbeat. */
  announce(processes: readonly ProcessId[]): void {
    const isFirst = this.line === null;
    const named = processes.slice(0, ANNOUNCED_MAX);
    this.line = named.map(({ pid, startTicks }) => `${pid}:${startTicks}`).join(' ');
    if (isFirst) this.reassure();
  }

  /** Tells the keeper that it need not send the next heartbeat. */
  reassure(): void {
    this.child?.process.stdin?.write(`${this.line ?? ''}\n`);
  }

  async dismiss(): Promise<void> {
    // The standby loses a line that arrives just as its time runs out, so this one is sent twice.
    this.child?.process.stdin?.end(`${DISMISSAL}\n${DISMISSAL}\n`);
    this.child?.setDeadline(EXIT_WAIT_MS);
    await this.child?.ended;
  }

  /** Lets the keeper free the lock, however long this program goes on. */
  handOver(): void {
    this.child?.keepAlive(false);
    this.child?.process.stdin?.destroy();
  }

  private spawn(): Child {
    const { directory, held } = this.tenure;
    const keeper = [process.execPath, NO_DEBUGGER, this.program, directory.path, formatName(held)];
    const seconds = overdueMs(held.holder.ttlMs) / 1000;
    // BusyBox's timeout cannot wait for less than a second.
    const canStandBy = seconds >= 1 && existsSync(SHELL);
    const standby = canStandBy ? [SHELL, '-c', STANDBY, 'lock-keeper', `${seconds}`] : [];
    const [file = '', ...args] = [...standby, ...keeper];
    // Certificates and preloaded modules would only delay the keeper's first heartbeat.
    const env = { ...process.env, NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined };
    return new Child(file, args, {
      cwd: '/',
      env,
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
  }
}
