/**
 * Tracks the `map` operations that an agent's client program has in progress. The client's side is
 * in library/client/map/maps.ts.
 */
import type { FollowedMap, MapCall } from '../../base/ports/map-calls.ts';
import { FlockstepError, boundedText, refuseUsage } from '../../base/errors/errors.ts';
import { isMapCall } from '../../base/records/items/map-call.ts';
import type { AgentMessage, AgentRequestOf } from '../../coordinator/wire/messages.ts';
import type { ClientPool } from './pool.ts';

interface OpenMap {
  readonly calls: MapCall[];
  /** The keys of the items that represent the calls. */
  readonly items: Set<string>;
  /** Aborted when the map ends or this member stops taking items, to cancel a pending wait. */
  readonly closed: AbortController;
  /**
   * Delivers the outcomes of the map's calls. Set by the first `map-wait` request, after which no
   * more calls may be added.
   */
  followed?: Promise<FollowedMap>;
  isAwaited: boolean;
}

export class OpenMaps {
  private readonly pool: ClientPool;
  private readonly send: (message: AgentMessage) => void;
  private readonly maps = new Map<number, OpenMap>();
  private isClosed = false;

  constructor(pool: ClientPool, send: (message: AgentMessage) => void) {
    this.pool = pool;
    this.send = send;
  }

  /** Throws E_USAGE if the request is invalid. */
  handle(request: AgentRequestOf<'map-add' | 'map-claim' | 'map-end'>): void {
    if (request.type === 'map-add') return this.add(request);
    const { items, closed } = this.find(request.map);
    if (request.type === 'map-claim') return this.pool.claimAmong(items, request.count);
    this.maps.delete(request.map);
    this.pool.endClaims(items);
    closed.abort();
  }

  async wait({ id, map }: AgentRequestOf<'map-wait'>, signal: AbortSignal): Promise<AgentMessage> {
    const open = this.find(map);
    if (this.isClosed) throw new FlockstepError('E_INTERRUPTED', `map ${map} was cancelled`);
    if (open.isAwaited) refuseUsage(`map ${map} already has a pending map-wait request`);
    open.isAwaited = true;
    const waitEnded = new AbortController();
    for (const each of [signal, open.closed.signal])
      each.addEventListener('abort', () => waitEnded.abort(), { signal: waitEnded.signal });
    try {
      const followed = await (open.followed ??= this.follow(map, open.calls));
      const outcomes = await followed.next(waitEnded.signal);
      if (outcomes.length === 0)
        throw new FlockstepError('E_INTERRUPTED', `map ${map} was cancelled`);
      return { type: 'mapped', id, outcomes };
    } finally {
      open.isAwaited = false;
      waitEnded.abort();
    }
  }

  /** Cancels all waits and rejects later ones. Called when this member stops taking items. */
  close(): void {
    this.isClosed = true;
    for (const { closed } of this.maps.values()) closed.abort();
  }

  private add({ map, calls }: AgentRequestOf<'map-add'>): void {
    if (!calls.every(({ item }) => isMapCall(item)))
      refuseUsage(
        `cannot add the calls to map ${map}: every item id in map-add must end in ` +
          '666c6f636b6d6170 ("flockmap" in hexadecimal)',
      );
    const open: OpenMap = this.maps.get(map) ?? {
      calls: [],
      items: new Set(),
      closed: new AbortController(),
      isAwaited: false,
    };
    if (open.followed !== undefined) refuseUsage(`cannot add calls to map ${map} after map-wait`);
    this.maps.set(map, open);
    open.calls.push(...calls);
    for (const { item } of calls) open.items.add(item);
    // Claims nothing, but keeps the job from finishing while the map is open.
    this.pool.claimAmong(open.items, 0);
  }

  private find(map: number): OpenMap {
    return (
      this.maps.get(map) ??
      refuseUsage(`map ${map} is not open: it was closed, or no map-add created it`)
    );
  }

  private async follow(map: number, calls: readonly MapCall[]): Promise<FollowedMap> {
    const followed = await this.pool.follow(calls);
    const text =
      `map ${map}: ${followed.reused} of ${calls.length} results were reused from earlier calls; ` +
      'if the function reads data that has changed, pass a new `version` option to recompute them';
    if (followed.reused > 0) this.send({ type: 'notice', kind: 'reused', text: boundedText(text) });
    return followed;
  }
}
