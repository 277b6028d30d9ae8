/**
 * Tracks and limits the unanswered requests from an agent's client program. There are two ways to
 * enforce the limit.
 *
 * With too many `publish` requests, the agent stops reading from the program until some complete,
 * which they always do on their own. That could deadlock for operations between members: a pending
 * receive may be waiting for the reply to a send that the agent has not read yet. Operations over
 * the limit are therefore rejected instead.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { OperationWait } from '../../coordinator/wire/wait.ts';

export const OPEN_REQUESTS_MAX = 100_000;
/**
 * Limits the total length of the open requests. Large values that are passed in files do not count.
 */
const OPEN_CHARACTERS_MAX = 512 * 1024 * 1024;

/** The number and total length of the open requests that share a limit. */
class RequestTotals {
  count = 0;
  characters = 0;

  get isFull(): boolean {
    return this.count >= OPEN_REQUESTS_MAX || this.characters >= OPEN_CHARACTERS_MAX;
  }
}

interface OpenRequest {
  readonly wait: OperationWait;
  readonly load: RequestTotals | null;
  /** The length of the request's line. */
  readonly characters: number;
}

export class OpenRequests {
  private readonly requests = new Map<number, OpenRequest>();
  private readonly publishes = new RequestTotals();
  private readonly operations = new RequestTotals();

  /** Backpressure: the agent should stop reading lines while this is false. */
  get hasRoom(): boolean {
    return !this.publishes.isFull;
  }

  has(id: number): boolean {
    return this.requests.has(id);
  }

  /** The error for a request of this type that is over the limit, or null. */
  refusalOf(type: string): FlockstepError | null {
    const { operations } = this;
    if (this.totalsFor(type) !== operations || !operations.isFull) return null;
    const megabytes = Math.round(operations.characters / 1e6);
    return new FlockstepError(
      'E_BUDGET',
      `${type}: this member has ${operations.count} pending sends, receives, calls and lock requests ` +
        `(${megabytes} MB in total) and has reached its limit; await some of them first`,
    );
  }

  add({ id, type }: { id: number; type: string }, wait: OperationWait, characters: number): void {
    const load = this.totalsFor(type);
    this.requests.set(id, { wait, load, characters });
    if (load === null) return;
    load.count += 1;
    load.characters += characters;
  }

  cancel(id: number): void {
    this.requests.get(id)?.wait.cancel();
  }

  /** Returns false if the request is no longer open. */
  remove(id: number): boolean {
    const request = this.requests.get(id);
    if (request === undefined) return false;
    request.wait.end();
    if (request.load !== null) {
      request.load.count -= 1;
      request.load.characters -= request.characters;
    }
    return this.requests.delete(id);
  }

  /** Returns the ids of the requests. */
  removeAll(): number[] {
    return [...this.requests.keys()].filter((id) => this.remove(id));
  }

  /**
   * Returns the counters that limit requests of this type, or null if there is no limit.
   * Collectives are not limited, because rejecting one would leave the members disagreeing about
   * which collective comes next.
   */
  private totalsFor(type: string): RequestTotals | null {
    if (type === 'publish') return this.publishes;
    return ['send', 'receive', 'call', 'lock'].includes(type) ? this.operations : null;
  }
}
