/**
 * In an exchange, each master of a view contributes a payload and receives all payloads in rank
 * order. Every member calls `flockstep.exchange` on root (rank 0), which replies once all have
 * contributed. Barrier, broadcast, gather and reductions are built on it.
 *
 * A member's n-th exchange is matched with the n-th of every other member of the view, and all
 * members that complete it get the same payloads. If the kinds differ, it fails on both sides. It
 * may complete on some members only: a member that timed out or was cancelled may already have
 * contributed.
 */
import {
  isGroupExchange,
  whyGroupExchange,
  type GroupExchange,
} from '../records/generated/group-exchange.ts';
import { type ReadingProcedure, type Calls, rankOfEndpoint } from '../calls/index.ts';
import type { Clock } from '../ports/clock.ts';
import {
  GroupOperation,
  Condition,
  GROUP_BYTES_MAX,
  boundedBytes,
  groupFailure,
  jsonBytes,
  viewEnded,
  type WaitOptions,
  type GroupView,
} from './group.ts';

export const EXCHANGE = 'flockstep.exchange';
/** Root holds a call for at most this long, then replies `waiting`, and the member calls again. */
const HELD_MS_MAX = 5_000;
/**
 * Root keeps only the newest rounds. Few suffice: the next round cannot complete without a member
 * that is still reading this one.
 */
const ROUNDS_MAX = 4;

type Give = Extract<GroupExchange, { type: 'give' }>;

interface Round {
  readonly sequence: number;
  readonly kind: string;
  readonly payloads: Map<number, unknown>;
  readonly changed: Condition;
  mismatch: string | null;
}

type ExchangeReply =
  | { readonly state: 'done'; readonly payloads: readonly unknown[] }
  /** The payloads exceed one reply and must be read in parts. `bytes` has their sizes. */
  | { readonly state: 'large'; readonly bytes: readonly number[] }
  | { readonly state: 'waiting' | 'early' }
  | { readonly state: 'gone'; readonly hasViewEnded?: true }
  | { readonly state: 'mismatch'; readonly text: string };

const lostExchange = (kind: string, reply: ExchangeReply): Error =>
  'hasViewEnded' in reply
    ? viewEnded(kind)
    : groupFailure('view', `${kind}: root no longer has this exchange`);

export class Exchanges {
  readonly procedure: ReadingProcedure;
  private readonly clock: Clock;
  private calls: Calls | null = null;
  private group: GroupView | null = null;
  private sequence = 0;
  private rounds: Round[] = [];

  constructor(clock: Clock) {
    this.clock = clock;
    this.procedure = {
      name: EXCHANGE,
      effect: 'none',
      checkArguments: (value) => (isGroupExchange(value) ? '' : whyGroupExchange()),
      checkResult: () => '',
      run: async (args, { from, signal }) => ({
        ok: true,
        result: await this.answer(args as GroupExchange, from, signal),
      }),
    };
  }

  /**
   * Switches to the calls of a view. In a new view, pending exchanges fail and the numbering
   * restarts.
   */
  enter(group: GroupView, calls: Calls): void {
    this.calls = calls;
    if (this.group?.view === group.view) return;
    this.group = group;
    this.sequence = 0;
    for (const round of this.rounds) round.changed.notifyAll();
    this.rounds = [];
  }

  /** Throws E_EXCHANGE, with `reason` in its details, or E_BUDGET. */
  async exchange(kind: string, payload: unknown, options: WaitOptions): Promise<unknown[]> {
    const { calls, group } = this;
    if (calls === null || group === null) throw groupFailure('view', `${kind}: no view yet`);
    boundedBytes(`payload of ${kind}`, payload);
    this.sequence += 1;
    const { sequence } = this;
    const isCurrent = (): boolean => this.group?.view === group.view && !calls.isClosed;
    const operation = new GroupOperation(
      `${kind} ${sequence} of view ${group.view}`,
      this.clock,
      options,
      isCurrent,
    );
    const give = { type: 'give', view: group.view, sequence, kind, payload } as Give;
    for (;;) {
      const reply = (await operation.call(calls, 0, EXCHANGE, give)) as ExchangeReply;
      if (reply.state === 'done') return [...reply.payloads];
      if (reply.state === 'large')
        return this.read(operation, { calls, group, sequence }, reply.bytes);
      if (reply.state === 'mismatch') throw groupFailure('mismatch', reply.text);
      if (reply.state === 'gone') throw lostExchange(kind, reply);
      if (reply.state === 'early') await operation.pause(20);
    }
  }

  /** Fetches the payloads of a large exchange, as many per call as fit. */
  private async read(
    operation: GroupOperation,
    { calls, group, sequence }: { calls: Calls; group: GroupView; sequence: number },
    bytes: readonly number[],
  ): Promise<unknown[]> {
    const payloads: unknown[] = [];
    while (payloads.length < bytes.length) {
      const ranks = [payloads.length];
      let total = bytes[payloads.length] ?? 0;
      for (let rank = payloads.length + 1; rank < bytes.length; rank += 1) {
        total += (bytes[rank] ?? 0) + 1;
        if (total > GROUP_BYTES_MAX) break;
        ranks.push(rank);
      }
      const args = { type: 'read', view: group.view, sequence, ranks };
      const reply = (await operation.call(calls, 0, EXCHANGE, args)) as ExchangeReply;
      if (reply.state !== 'done') throw lostExchange('exchange', reply);
      payloads.push(...reply.payloads);
    }
    return payloads;
  }

  // --- Root's side ---

  private async answer(
    args: GroupExchange,
    from: string,
    signal: AbortSignal,
  ): Promise<ExchangeReply> {
    const { group } = this;
    const rank = rankOfEndpoint(from);
    if (group === null || args.view > group.view) return { state: 'early' };
    if (args.view < group.view) return { state: 'gone', hasViewEnded: true };
    if (!(rank < group.size)) return { state: 'gone' };
    if (args.type === 'read') {
      const round = this.rounds.find(({ sequence }) => sequence === args.sequence);
      if (round === undefined || round.payloads.size < group.size) return { state: 'gone' };
      return {
        state: 'done',
        payloads: args.ranks.map((each) => round.payloads.get(each) ?? null),
      };
    }
    const round = this.roundOf(args);
    if (round === null) return { state: 'gone' };
    if (round.kind !== args.kind) {
      round.mismatch ??=
        `exchange ${args.sequence}: master ${rank} ` +
        `began ${args.kind} where another began ${round.kind}`;
      round.changed.notifyAll();
    } else if (!round.payloads.has(rank)) {
      round.payloads.set(rank, args.payload);
      if (round.payloads.size === group.size) round.changed.notifyAll();
    }
    if (round.mismatch === null && round.payloads.size < group.size)
      await round.changed.wait(this.clock, HELD_MS_MAX, signal);
    if (round.mismatch !== null) return { state: 'mismatch', text: round.mismatch };
    if (this.group?.view !== group.view) return { state: 'gone', hasViewEnded: true };
    if (round.payloads.size < group.size) return { state: 'waiting' };
    return replyOf(round, group.size);
  }

  private roundOf(args: Give): Round | null {
    const { sequence, kind } = args;
    const known = this.rounds.find((round) => round.sequence === sequence);
    if (known !== undefined) return known;
    if (this.rounds.some((round) => round.sequence > sequence + ROUNDS_MAX)) return null;
    const round: Round = {
      sequence,
      kind,
      payloads: new Map(),
      changed: new Condition(),
      mismatch: null,
    };
    this.rounds.push(round);
    this.rounds.sort((a, b) => a.sequence - b.sequence);
    if (this.rounds.length > ROUNDS_MAX)
      for (const old of this.rounds.splice(0, 1)) old.changed.notifyAll();
    return round;
  }
}

const replyOf = (round: Round, size: number): ExchangeReply => {
  const payloads = Array.from({ length: size }, (_, rank) => round.payloads.get(rank) ?? null);
  const bytes = payloads.map(jsonBytes);
  const total = bytes.reduce((sum, each) => sum + each + 1, 0);
  return total <= GROUP_BYTES_MAX ? { state: 'done', payloads } : { state: 'large', bytes };
};
