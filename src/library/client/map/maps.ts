/**
 * The program's side of `Cluster.map`. Each call is an item, which any member running the same map
 * may claim. Every member reads all results from the job's storage, including the results of its
 * own calls.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { MapCall, MapOutcome } from '../../../base/ports/map-calls.ts';
import { FlockstepError, knownCode, refuseUsage, hasCode } from '../../../base/errors/errors.ts';
import { isMapCall } from '../../../base/records/items/map-call.ts';
import type { ItemFiles } from '../../../coordinator/wire/channel.ts';
import type { Item } from '../item.ts';
import type { AgentConnection } from '../lines.ts';
import type { AgentMessageOf } from '../../../coordinator/wire/messages.ts';
import { ignoreRequestFailure } from '../../../coordinator/wire/wait.ts';
import { unlessAborted } from '../../../base/async/waiting.ts';
import { checkOptionNames } from '../operands.ts';
import { createMapCall, outcomeDigestOf, MapHistory } from './identity.ts';
import { mapErrorOf, failCall, readMapResult, stageResult } from './outcomes.ts';

/** The options of `Cluster.map`. */
export interface MapOptions {
  /** How many calls this member runs at once, at most 1024. Default: 1. */
  readonly concurrency?: number;
  /**
   * Identifies what flockstep cannot compare, such as the files that the program reads. Results of
   * another version are not reused.
   */
  readonly version?: string | number;
  /**
   * If false, the stored results are reused even if the program's arguments, source files or
   * environment variables have changed. An edit of the function itself still recomputes them.
   * Default: true.
   */
  readonly compareCode?: boolean;
  /**
   * Aborting this signal makes `map` reject at once on this member. Calls that are already running
   * still store their results.
   */
  readonly signal?: AbortSignal;
}

/** A map that is in progress on this member. */
interface ActiveMap {
  /** Identifies the map in requests to the agent. This member's maps are numbered from 1. */
  readonly number: number;
  /** Maps each call's item key to its index. */
  readonly indexes: Map<string, number>;
  readonly call: (index: number) => unknown;
  readonly signal: AbortSignal | undefined;
  readonly running: Set<Promise<unknown>>;
}

type MemberEnd = Pick<AgentMessageOf<'ended'>, 'error'>;

/** Returns null if there is no program to compare. */
type CompareProgram = (compareCode?: boolean, map?: string) => Promise<void> | null;

interface Collected {
  readonly results: unknown[];
  readonly digests: string[];
}

const CONCURRENCY_MAX = 1024;
/** Calls are sent to the agent in batches, because the length of a request is limited. */
const CALLS_PER_REQUEST = 1000;

/**
 * Inside a mapped function, holds the `Maps` instance that called it. Used to detect nested maps.
 */
const callingMaps = new AsyncLocalStorage<Maps>();

const checkArguments = (fn: unknown, { concurrency = 1, version = '' }: MapOptions): void => {
  if (typeof fn !== 'function') refuseUsage('map: the second argument must be a function');
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > CONCURRENCY_MAX)
    refuseUsage(`map: concurrency must be a whole number from 1 to ${CONCURRENCY_MAX}`);
  if (typeof version !== 'string' && typeof version !== 'number')
    refuseUsage('map: version must be a string or a number');
};

export class Maps {
  readonly history = new MapHistory();
  private readonly lines: AgentConnection;
  private readonly files: ItemFiles;
  /** Settles when this member has ended or has received a stop signal. */
  private readonly ended: Promise<MemberEnd>;
  private readonly activeMaps = new Set<ActiveMap>();
  private readonly compareProgram: CompareProgram;
  private startedMapCount = 0;

  constructor(
    lines: AgentConnection,
    files: ItemFiles,
    ended: Promise<MemberEnd>,
    compareProgram: CompareProgram,
  ) {
    this.compareProgram = compareProgram;
    this.ended = ended;
    this.lines = lines;
    this.files = files;
  }

  async run<T, R>(
    given: Iterable<T>,
    fn: (value: T, index: number) => R,
    options: MapOptions,
  ): Promise<Awaited<R>[]> {
    checkArguments(fn, options);
    checkOptionNames('map', options, ['concurrency', 'version', 'compareCode', 'signal']);
    // All members must start the same maps, but a nested map would be started only by the member
    // that runs the outer call.
    if (callingMaps.getStore() === this)
      refuseUsage('map: a mapped function cannot start another map');
    const { concurrency = 1, version, compareCode, signal } = options;
    const values = [...given];
    const identity = this.history.begin(Function.prototype.toString.call(fn), version);
    const map: ActiveMap = {
      number: (this.startedMapCount += 1),
      indexes: new Map(),
      call: (index) => callingMaps.run(this, fn, values[index] as T, index),
      signal,
      running: new Set(),
    };
    let digests: string[] | null = null;
    try {
      signal?.throwIfAborted();
      const calls = values.map((value, index) =>
        createMapCall({ identity, number: map.number }, value, index),
      );
      const compared = calls.length === 0 ? null : this.compareProgram(compareCode, identity);
      if (compared !== null) await unlessAborted(compared, signal);
      this.begin(map, calls, concurrency);
      const collected = await this.finish(map);
      digests = collected.digests;
      return collected.results as Awaited<R>[];
    } finally {
      this.history.end(identity, digests);
    }
  }

  /** Runs the item if it is a call of a map. Returns false for any other item. */
  runIfMapCall(item: Item): boolean {
    if (!isMapCall(item.id)) return false;
    for (const map of this.activeMaps) {
      const index = map.indexes.get(item.id);
      if (index === undefined) continue;
      // Errors from the agent can be ignored here. If it refuses the outcome, the call is retried,
      // and if the member has ended, the map itself rejects.
      const running = unlessAborted(this.attempt(map, index, item), item.signal)
        .catch(ignoreRequestFailure)
        .finally(() => {
          map.running.delete(running);
          if (this.activeMaps.has(map))
            this.lines.send({ type: 'map-claim', map: map.number, count: 1 });
        });
      map.running.add(running);
      return true;
    }
    item.release().catch(ignoreRequestFailure);
    return true;
  }

  private begin(map: ActiveMap, calls: readonly MapCall[], concurrency: number): void {
    const { number } = map;
    if (calls.length === 0) return;
    for (const [index, { item }] of calls.entries()) map.indexes.set(item, index);
    this.activeMaps.add(map);
    for (let at = 0; at < calls.length; at += CALLS_PER_REQUEST)
      this.lines.send({
        type: 'map-add',
        map: number,
        calls: calls.slice(at, at + CALLS_PER_REQUEST),
      });
    this.lines.send({ type: 'map-claim', map: number, count: concurrency });
  }

  /**
   * Collects the results, cancels the map's remaining claims and, unless the map was aborted, waits
   * for its running calls.
   */
  private async finish(map: ActiveMap): Promise<Collected> {
    try {
      return await unlessAborted(this.collect(map), map.signal);
    } finally {
      if (this.activeMaps.delete(map)) this.lines.send({ type: 'map-end', map: map.number });
      await unlessAborted(Promise.all(map.running), map.signal);
    }
  }

  /**
   * Collects the outcomes of the calls in index order rather than as they arrive. If several calls
   * fail, every member therefore reports the same failure: the one with the lowest index.
   */
  private async collect(map: ActiveMap): Promise<Collected> {
    const results: unknown[] = [];
    const digests: string[] = [];
    const unreadOutcomes = new Map<number, MapOutcome>();
    while (results.length < map.indexes.size && this.activeMaps.has(map)) {
      const outcome = unreadOutcomes.get(results.length);
      if (outcome === undefined) {
        for (const each of await this.nextOutcomes(map)) unreadOutcomes.set(each.index, each);
        continue;
      }
      unreadOutcomes.delete(outcome.index);
      if (outcome.failure !== undefined) throw mapErrorOf(outcome);
      results.push(await readMapResult(outcome, this.files));
      digests.push(outcomeDigestOf(outcome));
    }
    return { results, digests };
  }

  /**
   * Waits for more calls of the map to finish. If the member ends first, rejects with the error
   * that ended it.
   */
  private async nextOutcomes(map: ActiveMap): Promise<MapOutcome[]> {
    try {
      const answer = await this.lines.ask({ type: 'map-wait', map: map.number });
      return (answer as AgentMessageOf<'mapped'>).outcomes;
    } catch (refusal) {
      const isEnd = hasCode(refusal, 'E_INTERRUPTED');
      if (!isEnd || !this.activeMaps.has(map)) throw refusal;
      const { error } = await this.ended;
      const { code, message } = error ?? { code: 'E_INTERRUPTED', message: 'this member stopped' };
      throw new FlockstepError(
        knownCode(code),
        `this program's map #${map.number} did not finish (${message}). Completed results are ` +
          'kept; run the program again to resume',
      );
    }
  }

  private async attempt({ call, signal }: ActiveMap, index: number, item: Item): Promise<unknown> {
    let stdout: string;
    try {
      const result = await call(index);
      item.signal.throwIfAborted();
      stdout = await stageResult(item, result);
    } catch (error) {
      // If the map was aborted, the abort itself may have caused the exception, so release the item
      // without counting a failure.
      return signal?.aborted === true ? item.release() : failCall(item, error);
    }
    return item.complete({ stdout });
  }
}
