/** The holder's side of the keeper that its locks share. standby.ts explains the descriptors. */
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { errnoOf } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { Child, NO_DEBUGGER } from '../process/child.ts';
import type { Holder } from './rules/names.ts';
import { STANDBY } from './standby.ts';
import { Table, type Report } from './table.ts';
import { LOCK_STANDBY_TTL_MS_MIN } from '../../base/records/timing.ts';

const SHELL = '/bin/sh';
const EXIT_WAIT_MS = 1_000;

interface Plan {
  /** The keeper's script. */
  readonly program: string;
  readonly canStandBy: boolean;
  /** False for `flockstep lock`, which reaps its keeper, because PID 1 of a container may not. */
  readonly isDetached: boolean;
}

const errnoOrThrow = (error: unknown): string => {
  const errno = errnoOf(error);
  if (errno === undefined) throw error;
  return errno;
};

export class Keeper {
  private readonly plan: Plan;
  private table: Table | null = null;
  private child: Child | null = null;
  private started: Promise<string | null> = Promise.resolve(null);

  constructor(plan: Plan) {
    this.plan = plan;
  }

  /** Adds a lock, or says that it has had its heartbeat. Returns the errno of a failure. */
  async report(report: Report): Promise<string | null> {
    try {
      (this.table ??= new Table()).write(report);
    } catch (error) {
      return errnoOrThrow(error);
    }
    return this.start();
  }

  /** Starts the process unless it is running, and wakes it. Returns the errno of a failure. */
  start(): Promise<string | null> {
    if (this.lifeline?.destroyed !== false) this.started = this.spawn().catch(errnoOrThrow);
    if (this.lifeline?.writableLength === 0) this.lifeline.write('\n');
    return this.started;
  }

  async remove({ nonce }: Holder): Promise<void> {
    unlessFailing(() => this.table?.remove(nonce));
    if (this.plan.isDetached || this.table?.size !== 0) return;
    this.lifeline?.destroy();
    this.child?.setDeadline(EXIT_WAIT_MS);
    await this.child?.ended;
  }

  private get lifeline(): Socket | undefined {
    return this.child?.process.stdio?.[4] as Socket | undefined;
  }

  private async spawn(): Promise<string | null> {
    const { program, canStandBy, isDetached } = this.plan;
    const hasShell = existsSync(SHELL);
    const script = `${canStandBy ? STANDBY : 'exec "$@"'}${isDetached ? ' &' : ''}`;
    // Without -p, a shell drops an effective user or group.
    const isSwitched =
      process.geteuid?.() !== process.getuid?.() || process.getegid?.() !== process.getgid?.();
    const shell = hasShell ? [SHELL, isSwitched ? '-pc' : '-c', script, 'lock-keeper'] : [];
    const [file, ...args] = [...shell, process.execPath, NO_DEBUGGER, program];
    const env = {
      ...process.env,
      // Certificates and preloaded modules would only delay the keeper's first heartbeat.
      ...{ NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined },
      // A shell examines these directories when it starts, and their mount may hang.
      ...{ PWD: undefined, OLDPWD: undefined },
      // Each hung mount blocks one thread.
      UV_THREADPOOL_SIZE: '8',
    };
    const stdio = ['ignore', 'ignore', 'ignore', this.table?.descriptor, 'pipe'] as const;
    const child = new Child(file, args, { cwd: '/', env, detached: true, stdio: [...stdio] });
    this.child = child;
    this.lifeline?.on('error', () => {}).resume();
    if (!child.isRunning) return errnoOf((await child.ended).startError) ?? '';
    if (hasShell && isDetached) await child.exited;
    child.keepAlive(false);
    // The shell fails only if it cannot fork.
    return (child.process.exitCode ?? 0) === 0 ? null : 'EAGAIN';
  }
}

const keepers = new Map<string, Keeper>();

/** A keeper needs the holder's rights, which a program can change. */
export const keeperFor = ({ ttlMs, scope }: Holder, program: string): Keeper => {
  const plan = {
    program,
    canStandBy: ttlMs >= LOCK_STANDBY_TTL_MS_MIN,
    isDetached: scope === 'process',
  };
  const key = JSON.stringify([plan, process.geteuid?.(), process.getgroups?.()]);
  const keeper = keepers.get(key) ?? new Keeper(plan);
  keepers.set(key, keeper);
  return keeper;
};
