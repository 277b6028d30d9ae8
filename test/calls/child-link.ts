/**
 * Lets a test send requests to a child process over its IPC channel, one at a time. If the child
 * dies, pending requests resolve to null.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { resolve } from 'node:path';

interface Question {
  readonly id: number;
  readonly what: string;
  readonly args: readonly unknown[];
}

interface ChildAnswer {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: { readonly message: string; readonly code?: string };
}

type Handlers = Readonly<Record<string, (...args: never[]) => unknown>>;

/** Runs in the child, and answers the parent's requests with `handlers`. */
export const serve = (handlers: Handlers): void => {
  process.on('message', ({ id, what, args }: Question) => {
    const work = async (): Promise<ChildAnswer> => {
      try {
        const value = await handlers[what]?.(...(args as never[]));
        return value === undefined ? { id } : { id, value };
      } catch (error) {
        const { message, code } = error as Error & { code?: string };
        return { id, error: { message, ...(code === undefined ? {} : { code }) } };
      }
    };
    void work().then((answer) => process.send?.(answer));
  });
  // Exit with the parent, because no other process would stop this one.
  process.on('disconnect', () => process.exit(0));
};

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class ChildLink {
  readonly child: ChildProcess;
  private readonly waiting = new Map<number, Waiting>();
  /** Resolves when the child has exited. */
  readonly ended: Promise<void>;
  private asked = 0;
  isDead = false;

  /** `program` is the path of a compiled module, relative to this file. */
  constructor(program: string, plan: object, environment: NodeJS.ProcessEnv = {}) {
    this.child = fork(resolve(import.meta.dirname, program), [JSON.stringify(plan)], {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      env: { ...process.env, ...environment },
    });
    this.child.on('message', ({ id, value, error }: ChildAnswer) => {
      const waiting = this.waiting.get(id);
      this.waiting.delete(id);
      if (error === undefined) waiting?.resolve(value);
      else waiting?.reject(Object.assign(new Error(error.message), { code: error.code }));
    });
    // Ignore the error from sending a request to a child that has just died.
    this.child.on('error', () => undefined);
    this.ended = new Promise((resolve) => {
      this.child.once('exit', () => {
        this.isDead = true;
        for (const waiting of this.waiting.values()) waiting.resolve(null);
        this.waiting.clear();
        resolve();
      });
    });
  }

  /** Calls the handler `what` in the child. Resolves to null if the child has died. */
  ask<T>(what: string, ...args: readonly unknown[]): Promise<T | null> {
    if (this.isDead) return Promise.resolve(null);
    this.asked += 1;
    const question: Question = { id: this.asked, what, args };
    return new Promise((resolve, reject) => {
      this.waiting.set(question.id, { resolve: resolve as Waiting['resolve'], reject });
      this.child.send(question, () => undefined);
    });
  }

  /** Sends SIGKILL, and resolves when the child has exited. */
  async kill(): Promise<void> {
    if (!this.isDead) this.child.kill('SIGKILL');
    await this.ended;
  }

  get signal(): NodeJS.Signals | null {
    return this.child.signalCode;
  }
}
