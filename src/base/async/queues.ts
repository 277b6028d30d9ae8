/** Orders and batches asynchronous operations. */
import { handledElsewhere } from '../errors/expected-failures.ts';

export interface Deferred<T = void> {
  readonly promise: Promise<T>;
  readonly resolve: (value: T) => void;
  readonly reject: (error: unknown) => void;
}

/** Promise.withResolvers, which Node 20 lacks. A rejection that nobody awaits is ignored. */
export const deferred = <T = void>(): Deferred<T> => {
  let settlers!: Omit<Deferred<T>, 'promise'>;
  const promise = new Promise<T>((resolve, reject) => (settlers = { resolve, reject }));
  promise.catch(handledElsewhere);
  return { promise, ...settlers };
};

/**
 * Runs tasks of the same key one at a time, in the order of the calls. Tasks of different keys run
 * concurrently. A failure goes to the caller of that task and stops no later task.
 */
export class SerialQueue {
  /**
   * For each busy key, a promise that resolves when its last task ends. These promises never
   * reject.
   */
  readonly #tails = new Map<string, Promise<void>>();

  /** The task never starts before `run` has returned. */
  run<T>(task: () => Promise<T>, key = ''): Promise<T> {
    const result = (this.#tails.get(key) ?? Promise.resolve()).then(task);
    const forget = (): void => {
      if (this.#tails.get(key) === tail) this.#tails.delete(key);
    };
    const tail = result.then(forget, forget);
    this.#tails.set(key, tail);
    return result;
  }

  /** Resolves when no task is running or waiting. */
  async idle(): Promise<void> {
    while (this.#tails.size > 0) await Promise.all(this.#tails.values());
  }
}

/**
 * Lets callers with the same key share one flush, such as an fsync or a write.
 *
 * Invariant: a caller joins only a flush that has not begun. A running fsync may have begun before
 * the caller's write, and would not make that write durable.
 */
export class Batcher<Item = void, Outcome = void> {
  readonly #flush: (key: string, items: Item[]) => Promise<Outcome>;
  readonly #queue = new SerialQueue();
  readonly #waiting = new Map<string, { items: Item[]; done: Promise<Outcome> }>();

  constructor(flush: (key: string, items: Item[]) => Promise<Outcome>) {
    this.#flush = flush;
  }

  /** Settles with the flush that includes `item`. */
  add(key: string, item: Item): Promise<Outcome> {
    const waiting = this.#waiting.get(key);
    if (waiting !== undefined) {
      waiting.items.push(item);
      return waiting.done;
    }
    const items = [item];
    const done = this.#queue.run(() => {
      this.#waiting.delete(key);
      return this.#flush(key, items);
    }, key);
    this.#waiting.set(key, { items, done });
    return done;
  }
}

export type ConcurrencyLimit = <T>(task: () => Promise<T>) => Promise<T>;

/** Runs at most `count` tasks at once, in the order of the calls. */
export const limitTo = (count: number): ConcurrencyLimit => {
  let free = count;
  const waiting: (() => void)[] = [];
  return async (task) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
};
