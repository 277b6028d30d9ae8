/**
 * Starts commands with Node's spawn(). This is the fallback when python-starter.ts cannot be used.
 *
 * If a child is killed by a real-time signal (32 to 64), Node reports exit status 0, and libuv
 * reaps the child before any JavaScript can inspect it. Commands are therefore spawned in worker
 * threads that reap only on request (thread-program.ts). On SIGCHLD, the main thread first reads
 * the zombie's true wait status from /proc.
 *
 * Such a signal can still be missed in two cases: if /proc hides the status, as for a setuid
 * program, or if two commands that share a thread exit at the same instant. Threads are shared only
 * when more than THREADS_MAX commands are running.
 */
import { openSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { signalGroup } from '../../process/process-group.ts';
import { processState } from '../../process/process-table.ts';
import { SPAWN_PROGRAM } from './thread-program.ts';
import {
  decodeWaitStatus,
  spawnArgumentsOf,
  type Starter,
  type StartEvents,
  type StartRequest,
} from './starter.ts';
import { spawnable } from '../../process/raw-bytes.ts';

/** A thread costs about 8 MB and four descriptors. Further commands share the threads. */
const THREADS_MAX = 16;
/**
 * Limits the address space that V8 reserves for each thread's compiled code, which is 128 MB by
 * default.
 */
const CODE_RANGE_MB = 8;

type Request = { readonly id: number } & (
  | { readonly kind: 'reap' }
  | {
      readonly kind: 'start';
      readonly argv: readonly string[];
      readonly cwd: string | undefined;
      readonly environment: Readonly<NodeJS.ProcessEnv>;
      readonly stdio: readonly number[];
    }
);

type Reply = { readonly id: number } & (
  | { readonly kind: 'started'; readonly pid: number }
  | { readonly kind: 'failed'; readonly error: Omit<NodeJS.ErrnoException, 'name'> }
  | { readonly kind: 'ended'; readonly exitStatus: number | null; readonly signal: string | null }
);

interface Command {
  readonly events: StartEvents;
  pid: number | null;
  /** Read from /proc. Null while the command runs. */
  waitStatus: number | null;
}

/**
 * Runs `action` after the listeners of the signals that have already arrived. A thread's message can
 * overtake an earlier signal, and a command that exited with 0 on that signal would count as done.
 * The event loop polls for signals between the two callbacks.
 */
const afterPendingSignals = (action: () => void): void => {
  setImmediate(() => setImmediate(action));
};

class SpawnThread {
  readonly commands = new Map<number, Command>();
  /**
   * The thread blocks its event loop by waiting on this flag, so `send` must set it to have a
   * request noticed.
   */
  private readonly wakeFlag = new Int32Array(new SharedArrayBuffer(4));
  private readonly worker: Worker;

  /** `onLost` is called if the thread crashes. */
  constructor(onLost: () => void) {
    this.worker = new Worker(SPAWN_PROGRAM, {
      eval: true,
      workerData: { wakeFlag: this.wakeFlag },
      env: {},
      execArgv: [],
      resourceLimits: { codeRangeSizeMb: CODE_RANGE_MB },
    });
    this.worker.on('message', (reply: Reply) => this.receive(reply));
    this.worker.on('error', (error) => {
      onLost();
      this.abandonCommands(error);
    });
  }

  send(request: Request): void {
    this.worker.postMessage(request, []);
    Atomics.store(this.wakeFlag, 0, 1);
    Atomics.notify(this.wakeFlag, 0);
  }

  /** Reads the wait status of every command that has ended, then lets the thread reap them. */
  reapEnded(): void {
    const ended: number[] = [];
    for (const [id, command] of this.commands) {
      if (command.pid === null || command.waitStatus !== null) continue;
      const state = processState(command.pid);
      if (state?.isAlive === true) continue;
      // If /proc hides the process, only libuv can detect when and how it ends.
      command.waitStatus = state?.waitStatus ?? 0;
      ended.push(id);
    }
    for (const id of ended) this.send({ kind: 'reap', id });
  }

  private receive(reply: Reply): void {
    const command = this.commands.get(reply.id);
    if (command === undefined) return;
    const { events } = command;
    if (reply.kind === 'started') {
      command.pid = reply.pid;
      events.started(reply.pid);
      // Check now, because the command's SIGCHLD may have arrived before the thread reported its
      // pid.
      return this.reapEnded();
    }
    this.commands.delete(reply.id);
    if (reply.kind === 'failed')
      return events.failed(Object.assign(new Error(reply.error.message), reply.error));
    const [, unnamedSignal] = decodeWaitStatus(command.waitStatus ?? 0);
    afterPendingSignals(() => {
      if (reply.exitStatus === 0 && unnamedSignal !== null) events.ended(null, unnamedSignal, true);
      else events.ended(reply.exitStatus, reply.signal, true);
    });
  }

  /** Kills the commands of a failed thread, because their exit status can no longer be read. */
  private abandonCommands(error: unknown): void {
    for (const { pid, events } of this.commands.values()) {
      if (pid === null) {
        events.failed(error);
        continue;
      }
      signalGroup(pid, 'SIGKILL');
      events.ended(null, 'SIGKILL', true);
    }
    this.commands.clear();
  }
}

/**
 * Spawns commands from worker threads, which are created on demand. This is slower than
 * PythonStarter, because each spawn copies the memory map of this process.
 */
export class ThreadStarter implements Starter {
  private readonly nullDescriptor = openSync('/dev/null', 'r');
  private readonly threads = new Set<SpawnThread>();
  private lastCommandId = 0;

  constructor() {
    process.on('SIGCHLD', () => this.threads.forEach((thread) => thread.reapEnded()));
  }

  start(request: StartRequest, events: StartEvents): void {
    const { common, environment, stdout, stderr } = request;
    const { argv, cwd } = spawnArgumentsOf(request.argv, request.directory);
    try {
      const id = ++this.lastCommandId;
      const stdio = [this.nullDescriptor, stdout.hold(), stderr.hold()];
      const thread = this.chooseThread();
      const invocation = spawnable({ argv, environment: { ...common, ...environment } });
      thread.send({ kind: 'start', id, ...invocation, cwd, stdio });
      thread.commands.set(id, { events, pid: null, waitStatus: null });
    } catch (error) {
      setImmediate(() => events.failed(error));
    }
  }

  private chooseThread(): SpawnThread {
    const { threads } = this;
    const [leastBusy] = [...threads].toSorted((a, b) => a.commands.size - b.commands.size);
    if (leastBusy !== undefined && (leastBusy.commands.size === 0 || threads.size >= THREADS_MAX))
      return leastBusy;
    const thread: SpawnThread = new SpawnThread(() => threads.delete(thread));
    threads.add(thread);
    return thread;
  }
}
