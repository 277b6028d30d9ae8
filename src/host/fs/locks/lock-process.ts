/**
 * Implements LockPort by running FileLocks in helper processes. A call that never returns, because
 * of a hung server or uninterruptible sleep, then blocks neither the master nor its exit.
 *
 * If a call exceeds its timeout, its process is killed. All later calls on that process's
 * descriptors fail with ELOCKGONE, and no descriptor is silently reopened. A new process serves new
 * requests. For example, if `flock x` hangs in process A:
 *
 * - `open y` waits for 0.25 s, then moves to a new process B and succeeds there.
 * - `flock z`, on a descriptor of A, cannot move and keeps waiting.
 * - At the timeout, A is killed. The call on x is reported as hung, and z as lost.
 *
 * However the master exits, its locks are released as soon as the kernel terminates the helper.
 * That can take a long time if the kernel is waiting for a dead server.
 */
import { invariant } from '../../../base/errors/assert.ts';
import type { FailureKind } from '../../../base/errors/failure-kinds.ts';
import type { SharedPath } from '../../../base/ports/directory.ts';
import type {
  DirectoryAnchor,
  FileIdentity,
  LockDescriptor,
  LockOutcome,
  LockPort,
  OpenLockOptions,
} from '../../../base/ports/locks.ts';
import {
  LockHelper,
  goneFailure,
  lockProcessFailureOf,
  type LockProcessCall,
  type LockProcessOptions,
} from './lock-helper.ts';
import type { LockProcessRequest, LockValues, OpenedHandle } from './lock-messages.ts';
import { LOCK_KINDS, type LockKind } from '../../../base/records/lock-kinds.ts';

/**
 * The maximum number of processes in use. A new one is started only while all existing ones are
 * stalled.
 */
const HELPERS_IN_USE_MAX = 4;
/**
 * The maximum total number of processes. It includes killed processes that have not exited, so that
 * they cannot accumulate on a hung mount.
 */
const PROCESSES_MAX = 8;
/** How often a call may be reassigned because its process exited, before the call fails. */
const MOVES_MAX = 4;

interface Answered<V> {
  readonly value: V;
  readonly helper: LockHelper;
}

/**
 * Passes a request to `submit`, and resolves to the answer and the process that gave it. `target`
 * and `description` describe the call in outage reports and error messages.
 */
const ask = <R extends LockProcessRequest>(
  submit: (call: LockProcessCall) => void,
  request: R,
  target: LockProcessCall['target'],
  description: string,
): Promise<Answered<LockValues[R['call']]>> =>
  new Promise((resolve, reject) => {
    const onAnswer = (value: LockValues[LockProcessRequest['call']], helper: LockHelper): void =>
      resolve({ value: value as LockValues[R['call']], helper });
    submit({ request, target, what: description, resolve: onAnswer, reject, moves: 0 });
  });

const askToOpen = (
  submit: (call: LockProcessCall) => void,
  request: Extract<LockProcessRequest, { call: 'open' | 'anchor' | 'openLock' }>,
  path: string,
): Promise<Answered<OpenedHandle>> =>
  ask(submit, request, { call: 'open', path }, `opening ${path}`);

/** A lock file or directory that is open in a helper process. All its calls go to that process. */
class RemoteDescriptor {
  readonly identity: FileIdentity;
  protected readonly name: string;
  protected readonly kind: LockKind;
  readonly #helper: LockHelper;
  readonly #handle: number;
  #isOpen = true;

  constructor({ helper, value: opened }: Answered<OpenedHandle>, name: string, kind: LockKind) {
    this.kind = kind;
    this.#helper = helper;
    this.#handle = opened.handle;
    this.identity = { device: opened.device, inode: opened.inode };
    this.name = name;
  }

  protected get handle(): number {
    invariant(this.#isOpen, `descriptor of ${this.name} is open`);
    return this.#handle;
  }

  protected readonly submit = (call: LockProcessCall): void => this.#helper.submit(call);

  /**
   * Fails if the lock process has ended, because it is then unknown whether the lock was released.
   */
  async close(): Promise<void> {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    const target = { call: 'close', path: this.name };
    await ask(this.submit, { call: 'close', handle: this.#handle }, target, `closing ${this.name}`);
  }
}

class RemoteLock extends RemoteDescriptor implements LockDescriptor {
  async tryExclusive(): Promise<LockOutcome> {
    try {
      const request = { call: 'flock', handle: this.handle } as const;
      return (await ask(this.submit, request, { call: this.kind, path: this.name }, this.kind))
        .value;
    } catch (error) {
      const processFailure = lockProcessFailureOf(error);
      if (processFailure === null) throw error;
      return { kind: 'failed', ...processFailure };
    }
  }

  async read(): Promise<Uint8Array> {
    const { handle } = this;
    const target = { call: 'read', path: this.name };
    const { value } = await ask(
      this.submit,
      { call: 'read', handle },
      target,
      `reading ${this.name}`,
    );
    return Buffer.from(value, 'base64');
  }
}

/** An anchor: an open directory of lock files (see locks.ts). */
class RemoteAnchor extends RemoteDescriptor implements DirectoryAnchor {
  async openLock(name: string): Promise<LockDescriptor> {
    const { handle } = this;
    const path = `${this.name}/${name}`;
    const opened = await askToOpen(this.submit, { call: 'openLock', handle, name }, path);
    return new RemoteLock(opened, path, this.kind);
  }

  async prepareLock(name: string, record: Uint8Array): Promise<'wrote' | 'same' | 'different'> {
    const base64 = Buffer.from(record).toString('base64');
    const request = { call: 'prepareLock', handle: this.handle, name, record: base64 } as const;
    const path = `${this.name}/${name}`;
    return (await ask(this.submit, request, { call: this.kind, path }, `preparing ${path}`)).value;
  }
}

export class LockProcess implements LockPort {
  readonly kinds = LOCK_KINDS;
  readonly #options: LockProcessOptions;
  /** The processes in use, including those that are starting or stalled. */
  #helpers: LockHelper[] = [];
  /** The number of processes that have not exited, including killed ones. */
  #processCount = 0;
  #isClosed = false;

  constructor(options: LockProcessOptions) {
    this.#options = options;
  }

  /** The pids of the processes in use, for diagnosis. */
  get pids(): number[] {
    return this.#helpers
      .filter(({ isGone }) => !isGone)
      .map(({ pid }) => pid)
      .filter((pid) => pid !== null);
  }

  /** Starts a process now, so that the first call need not wait for it. */
  warmUp(): void {
    if (!this.#isClosed && this.#helpers.length === 0) this.#start();
  }

  async open(
    path: SharedPath,
    { create, kind = 'flock' }: OpenLockOptions,
  ): Promise<LockDescriptor> {
    const request = { call: 'open', path, create, kind } as const;
    return new RemoteLock(await askToOpen(this.#dispatch, request, path), path, kind);
  }

  async anchor(path: SharedPath, kind: LockKind = 'flock'): Promise<DirectoryAnchor> {
    const request = { call: 'anchor', path, kind } as const;
    return new RemoteAnchor(await askToOpen(this.#dispatch, request, path), path, kind);
  }

  close(): void {
    this.#isClosed = true;
    this.giveUp("(flockstep's helper for file locks) was shut down before it could finish");
  }

  /** Kills the current processes, including any hanging calls. The next call starts a new one. */
  giveUp(reason: string, kind?: FailureKind): void {
    for (const helper of this.#helpers) helper.giveUp(reason, kind);
    this.#helpers = [];
  }

  /**
   * Assigns a call that opens a file (`open`) or directory (`anchor`) to a process that is not
   * known to be stalled.
   */
  readonly #dispatch = (call: LockProcessCall): void => {
    const fail = (why: string): void => call.reject(goneFailure(`${call.what}: ${why}`));
    if (this.#isClosed) return fail('flockstep is shutting down and can no longer take locks');
    if (call.moves > MOVES_MAX)
      return fail(`flockstep's helper process for file locks exited ${call.moves} times in a row`);
    this.#helpers = this.#helpers.filter((helper) => !helper.isGone);
    const unstalled = this.#helpers.filter((each) => !each.isStalled);
    // Prefer a process that is ready, because a busy host may take seconds to start one.
    const helper =
      unstalled.find((each) => each.isServing) ??
      unstalled[0] ??
      this.#start() ??
      this.#helpers.toSorted((a, b) => a.load - b.load)[0];
    if (helper === undefined)
      fail(`${this.#processCount} helper processes for file locks are stuck in system calls`);
    else helper.submit(call);
  };

  /** Returns null if a limit on processes has been reached. */
  #start(): LockHelper | null {
    if (this.#helpers.length >= HELPERS_IN_USE_MAX || this.#processCount >= PROCESSES_MAX)
      return null;
    this.#processCount++;
    const helper = new LockHelper({
      ...this.#options,
      onDisplaced: (calls) => {
        for (const call of calls) {
          if (helper.isGone) call.moves++;
          this.#dispatch(call);
        }
      },
      onIdle: () => {
        for (const each of this.#helpers)
          if (!each.isServing) for (const call of each.takeMovableCalls()) this.#dispatch(call);
      },
      onExit: () => {
        this.#processCount--;
      },
    });
    this.#helpers.push(helper);
    return helper;
  }
}
