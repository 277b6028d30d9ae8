/**
 * An item that this member has claimed. `complete`, `fail` and `release` resolve once the outcome
 * is durable, and reject with E_LEASE if the member no longer holds the item. Only the first such
 * call takes effect.
 */
import { FlockstepError, hasCode } from '../../base/errors/errors.ts';
import type { Settlement } from '../../base/ports/workers.ts';
import { CallSite } from './call-site.ts';
import type { ItemFiles } from '../../coordinator/wire/channel.ts';
import type { AgentConnection } from './lines.ts';
import type { AgentMessageOf, AgentRequest } from '../../coordinator/wire/messages.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { DETAILS_CHARACTERS_MAX, withoutMiddle } from '../../coordinator/wire/reasons.ts';
import { isError } from '../../base/errors/is-error.ts';

/** The data that `Item.complete` stores in addition to the files in `out`. */
export interface CompletionOptions {
  /**
   * The standard output of the result, up to 1 MiB. Write larger output to a file. Default: empty.
   */
  readonly stdout?: string | Uint8Array;
  /** The exit status to record for the attempt. Default: 0. */
  readonly exitStatus?: number;
}

/** The stacks of an error and of its causes, shortened to fit a request. */
export const stacksOf = (error: Error): string => {
  const chain = new Set([error]);
  for (const { cause } of chain) if (isError(cause)) chain.add(cause);
  const stacks = [...chain].map((each) => `${each.stack ?? String(each)}\n`);
  return withoutMiddle(stacks.join('caused by '), DETAILS_CHARACTERS_MAX);
};

/**
 * One attempt at an item of the job. Finish it with `complete`, `fail` or `release`, each of which
 * resolves once the outcome is durable.
 */
export class Item {
  /** The key of the item: the SHA-256 of its content, unless several inputs have that content. */
  readonly id: string;
  /** How many times the item has been claimed. It distinguishes claims of the same item. */
  readonly token: number;
  /** The input's file name, or the name under which it was published. */
  readonly name: string | null;
  /** The path of the content on this host. */
  readonly path: string;
  /** An empty directory for the item's output files. */
  readonly out: string;
  private readonly lines: AgentConnection;
  private readonly files: ItemFiles;
  private readonly revocation = new AbortController();
  /** The outcome of `complete`, `fail` or `release`. Null until one of them has been called. */
  private outcome: Deferred<Settlement> | null = null;

  /** @internal Items come from `Cluster.claim`. */
  constructor(given: AgentMessageOf<'item'>, lines: AgentConnection, files: ItemFiles) {
    this.id = given.item;
    this.token = given.token;
    this.name = given.name;
    this.path = given.path;
    this.out = given.out;
    this.lines = lines;
    this.files = files;
  }

  /** Aborts when flockstep takes the item back, for example after `timeoutMs`. */
  get signal(): AbortSignal {
    return this.revocation.signal;
  }

  /** Reads the item's whole content. */
  read(): Promise<Uint8Array> {
    return this.files.read(this.path);
  }

  /** Writes a file into `out`. It is published with the item's result. */
  write(name: string, content: string | Uint8Array): Promise<void> {
    const bytes = typeof content === 'string' ? Buffer.from(content, 'utf8') : content;
    return this.files.write(`${this.out}/${name}`, bytes);
  }

  /**
   * Stores the result: `stdout` and the files in `out`.
   *
   * @throws `E_LEASE` if this member no longer holds the item.
   * @throws `E_USAGE` if `stdout` is too large. The member then still holds the item.
   */
  complete({ stdout = '', exitStatus = 0 }: CompletionOptions = {}): Promise<Settlement> {
    const output =
      typeof stdout === 'string'
        ? { stdout }
        : { stdoutBase64: Buffer.from(stdout).toString('base64') };
    return this.finish({ type: 'complete', ...this.lease, exitStatus, ...output });
  }

  /**
   * Fails this attempt. Any member may retry the item, up to `maxAttempts` times in total.
   * `flockstep logs --failed` shows the reason, or the stack of an Error.
   *
   * @throws `E_LEASE` if this member no longer holds the item.
   */
  fail(reason: string | Error): Promise<Settlement> {
    return this.failWith(String(reason), isError(reason) ? { stderr: stacksOf(reason) } : {});
  }

  /** @internal Like `fail`, but also stores the given output. */
  failWith(reason: string, output: { stdout?: string; stderr?: string }): Promise<Settlement> {
    const failed = withoutMiddle(reason, DETAILS_CHARACTERS_MAX);
    return this.finish({ type: 'complete', ...this.lease, failed, ...output });
  }

  /**
   * Returns the item to the job unprocessed.
   *
   * @throws `E_LEASE` if this member no longer holds the item.
   */
  release(): Promise<Settlement> {
    return this.finish({ type: 'release', ...this.lease });
  }

  /**
   * @internal Called by `Cluster` when the program breaks out of the loop that yielded this item.
   */
  abandon(): void {
    if (this.outcome !== null || this.revocation.signal.aborted) return;
    this.lines.send({ type: 'abandon', ...this.lease });
  }

  /** @internal Called by `Cluster` when the agent reports the durable outcome. */
  settle(outcome: Settlement): void {
    this.outcome?.resolve(outcome);
  }

  /** @internal Called by `Cluster` when the item is revoked or the member ends. */
  revoke(reason: string): void {
    const error = new FlockstepError('E_LEASE', `item ${this.name ?? this.id}: ${reason}`);
    this.revocation.abort(error);
    this.outcome?.reject(error);
  }

  private get lease(): { item: string; token: number } {
    return { item: this.id, token: this.token };
  }

  private async finish(request: AgentRequest): Promise<Settlement> {
    this.revocation.signal.throwIfAborted();
    if (this.outcome !== null)
      throw new FlockstepError('E_LEASE', `item ${this.name ?? this.id} was already finished`);
    this.outcome = deferred();
    const site = new CallSite();
    const stopListeningForRefusal = this.lines.send(request, this.outcome.reject);
    try {
      return await this.outcome.promise;
    } catch (error) {
      // If the request is invalid, for example because the output is too large, the member still
      // holds the item and may try again.
      if (hasCode(error, 'E_USAGE')) this.outcome = null;
      throw error === this.signal.reason ? error : site.locate(error);
    } finally {
      stopListeningForRefusal();
    }
  }
}
