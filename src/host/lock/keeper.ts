/** The holder's side of its keeper process (keeper-main.ts). */
import { existsSync } from 'node:fs';
import { errnoOf } from '../../base/errors/errors.ts';
import { Child, NO_DEBUGGER } from '../process/child.ts';
import { formatName } from './rules/names.ts';
import { overdueMs } from './rules/protocol.ts';
import { DISMISSAL, STANDBY } from './standby.ts';
import type { Tenure } from './tenure.ts';

const SHELL = '/bin/sh';
const EXIT_WAIT_MS = 1_000;

export class Keeper {
  private readonly tenure: Tenure;
  private readonly program: string;
  private child: Child | null = null;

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
      return this.child.isRunning ? null : (errnoOf((await this.child.ended).startError) ?? '');
    } catch (error) {
      const errno = errnoOf(error);
      if (errno === undefined) throw error;
      return errno;
    }
  }

  tell(line: string): void {
    this.child?.process.stdin?.write(`${line}\n`);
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
    const seconds = `${overdueMs(held.holder.ttlMs) / 1000}`;
    const standby = existsSync(SHELL) ? [SHELL, '-c', STANDBY, 'lock-keeper', seconds] : [];
    const [file = '', ...args] = [...standby, ...keeper];
    // Certificates and preloaded modules would only delay the keeper's first heartbeat.
    const env = { ...process.env, NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined };
    return new Child(file, args, { env, detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  }
}
