/**
 * Searches every interleaving of a few contenders for the lock on a path, using the real rules.
 *
 * Each step is one file operation. A listing may show any earlier state, a rename may succeed and
 * report that it failed, a holder may die, and a waiter may give up. A clock that runs may do so
 * at any speed, so a takeover can come at any point. A clock with outages counts a TTL of silence
 * only while the holders reconnect. The steps follow waiter.ts and tenure.ts.
 */
import assert from 'node:assert/strict';
import {
  formatName,
  parseName,
  readListing,
  type Held,
  type Holder,
  type State,
} from '../../src/host/lock/rules/names.ts';
import * as realRules from '../../src/host/lock/rules/protocol.ts';
import { LOCK_TTL_MS } from '../../src/base/records/timing.ts';

export type Rules = typeof realRules;

export interface Limits {
  readonly contenders: number;
  readonly clocks: 'stopped' | 'arbitrary' | 'outages';
  /** Whether the contenders can see each other's processes. */
  readonly isOneHost?: boolean;
  /** The name of a state that a copy may add to the lock, once. */
  readonly copied?: string;
  /** The total of stale listings, lost replies, deaths and deletions. */
  readonly faults: number;
  readonly heartbeats: number;
  readonly isDeletable?: boolean;
}

/** A process that renames the held name: a holder or its keeper. */
interface Renamer {
  step: 'rename' | 'list' | 'done';
  held: Held;
}

interface Contender {
  step: 'list' | 'claim' | 'remove' | 'record' | 'withdraw' | 'block' | 'release' | 'dead' | 'done';
  watch: realRules.Watch | null;
  doubtful: Held | null;
  releasing: Renamer | null;
  keeper: Renamer | null;
  /** Whether its own release took effect. Only the checks read this. */
  hasReleased: boolean;
}

interface World {
  /** The contents of the directory so far. Without a state, it does not exist. */
  history: (readonly State[])[];
  isMerged: boolean;
  /** The greatest token that a block has received since the lock was created. */
  token: number;
  contenders: Contender[];
  faults: number;
  heartbeats: number;
}

const FIRST_TOKEN = 10;
const OUTAGE_MS = 60_000;
const holderOf = (index: number): Holder => ({
  ...{
    ttlMs: LOCK_TTL_MS.fallback,
    user: '',
    host: '',
    job: '',
    pid: index,
    startTicks: 0,
    pidSpace: '',
  },
  scope: 'process',
  nonce: `${index}`.repeat(12),
});
const names = new WeakMap<State, string>();
const nameOf = (state: State | null | undefined): string => {
  if (state && !names.has(state)) names.set(state, formatName(state));
  return (state && names.get(state)) ?? '';
};
const sorted = (states: State[]): State[] =>
  states.length < 2 ? states : (readListing(states.map(nameOf)) as State[]);
const without = (states: readonly State[], state: State | null): State[] =>
  states.filter((each) => nameOf(each) !== nameOf(state));

/** Performs one step on a copy of the world. `choose(n)` picks one of n alternatives. */
class Step {
  readonly world: World;
  private readonly choose: (count: number) => number;
  private readonly limits: Limits;
  private readonly rules: Rules;
  private readonly seen: Set<string>;

  constructor(
    world: World,
    choose: Step['choose'],
    limits: Limits,
    rules: Rules,
    seen: Set<string>,
  ) {
    const contenders = world.contenders.map((each) => ({
      ...each,
      releasing: each.releasing && { ...each.releasing },
      keeper: each.keeper && { ...each.keeper },
    }));
    this.world = { ...world, history: [...world.history], contenders };
    this.choose = choose;
    this.limits = limits;
    this.rules = rules;
    this.seen = seen;
  }

  private fails(kind: string): boolean {
    if (this.world.faults >= this.limits.faults || this.choose(2) === 0) return false;
    this.world.faults += 1;
    this.seen.add(kind);
    return true;
  }

  private list(): readonly State[] {
    const { history } = this.world;
    const isStale = history.length > 1 && this.fails('stale listing');
    return history[isStale ? this.choose(history.length - 1) : history.length - 1]!;
  }

  /** `from` is null for the creation of the lock. */
  private swap(from: State | null, to: State, onEffect = (): void => {}): boolean {
    const { history } = this.world;
    const present = history.at(-1)!;
    const others = without(present, from);
    if (others.length !== (from === null ? 0 : present.length - 1)) return false;
    const sinceCreation = history.slice(history.findLastIndex(({ length }) => length === 0)).flat();
    assert.ok(!sinceCreation.map(nameOf).includes(nameOf(to)), 'a name is used twice');
    const isSameHolder = to.kind === 'free' || realRules.isHeldBy(from, to.holder);
    assert.ok(!from || to.token - from.token === (isSameHolder ? 0 : 1), 'a token does not rise');
    history.push(sorted([...others, to]));
    onEffect();
    return !this.fails('lost reply');
  }

  /** Lets half a TTL of silence pass, which follows an outage if the clock has those. */
  private wait(own: Contender, states: readonly State[]): void {
    const { rules } = this;
    if (this.limits.clocks === 'outages') {
      const before = own.watch!;
      // The waiter either arrives after the outage, or was stalled by it.
      own.watch =
        before.unseenMs === Infinity
          ? rules.date(before, OUTAGE_MS)
          : rules.observe(before, states, OUTAGE_MS, true);
      this.seen.add(before.unseenMs === Infinity ? 'newcomer' : 'stall');
    }
    own.watch = { ...own.watch!, silentMs: own.watch!.silentMs + LOCK_TTL_MS.fallback / 2 };
  }

  private statusOf(state: State): realRules.ProcessStatus {
    const owner = state.kind === 'held' ? this.world.contenders[state.holder.pid] : undefined;
    if (this.limits.isOneHost !== true || owner === undefined) return 'unknown';
    return owner.step === 'dead' ? 'dead' : 'alive';
  }

  private poll(own: Contender, holder: Holder): void {
    const { rules, limits } = this;
    const states = this.list();
    own.watch = rules.observe(own.watch, states, 0);
    const canWait = own.watch?.state.kind === 'held' && own.watch.silentMs < LOCK_TTL_MS.fallback;
    if (canWait && limits.clocks !== 'stopped' && this.choose(2) === 1) this.wait(own, states);
    const isLocal = limits.clocks !== 'outages';
    const decision =
      own.watch && rules.decide(own.watch, holder, this.statusOf(own.watch.state), isLocal);
    if (decision !== 'busy' && decision !== 'wait') own.step = decision ?? 'claim';
    else if (this.choose(2) === 1) own.step = 'record';
  }

  private removeOldest(own: Contender): void {
    const { history } = this.world;
    const others = without(history.at(-1)!, own.watch!.state);
    assert.ok(others.length > 0, 'the last state is removed');
    if (others.length < history.at(-1)!.length) history.push(sorted(others));
    this.seen.add(`removal of a ${own.watch!.state.kind} state`);
    own.step = 'list';
  }

  private claim(own: Contender, holder: Holder): void {
    const from = own.watch?.state ?? null;
    const held = this.rules.claim(from ?? this.rules.initialState(FIRST_TOKEN), holder);
    own.doubtful = held;
    if (!this.swap(from, held)) {
      this.seen.add(from === null ? 'failed creation' : 'failed claim');
      own.step = this.choose(2) === 0 ? 'list' : 'withdraw';
      return;
    }
    if (from?.kind === 'held')
      this.seen.add(from.holder.nonce === holder.nonce ? 'adoption' : 'takeover');
    const isShared = this.world.contenders.some(({ step }) => step === 'block');
    const { clocks, isOneHost, isDeletable } = this.limits;
    const mayOverlap = (clocks === 'arbitrary' && !isOneHost) || isDeletable;
    assert.ok(!isShared || mayOverlap, 'two blocks overlap');
    assert.ok(held.token > this.world.token || mayOverlap, 'a token falls');
    this.world.token = held.token;
    Object.assign(own, { step: 'block', watch: null, doubtful: null });
    own.keeper = { step: 'rename', held };
    own.releasing = { step: 'rename', held };
  }

  /** Returns the outcome, or null if there is none yet. */
  private rename(own: Renamer, next: (held: Held) => State, onEffect?: () => void): string | null {
    if (own.step === 'rename') {
      const to = next(own.held);
      if (!this.swap(own.held, to, onEffect)) own.step = 'list';
      else if (to.kind === 'held') own.held = to;
      return own.step === 'list' ? null : 'done';
    }
    const listed = this.rules.successorOf(own.held, this.list());
    const miss = this.rules.explainMiss(own.held, listed);
    this.seen.add(miss);
    own.step = 'rename';
    if (miss === 'renamed') own.held = listed as Held;
    return miss === 'renamed' || miss === 'stale' ? null : miss;
  }

  private release(own: Contender): void {
    const outcome = this.rename(own.releasing!, this.rules.release, () => (own.hasReleased = true));
    if (outcome === null) return;
    if (outcome === 'done' || outcome === 'released')
      assert.ok(own.hasReleased, 'a release is confirmed although the lock was lost');
    Object.assign(own, { step: 'done', releasing: null, keeper: null });
  }

  contend(index: number): void {
    const own = this.world.contenders[index]!;
    if (own.step === 'list') this.poll(own, holderOf(index));
    else if (own.step === 'claim') this.claim(own, holderOf(index));
    else if (own.step === 'remove') this.removeOldest(own);
    else if (own.step === 'block') own.step = this.fails('death') ? 'dead' : 'release';
    else if (own.step === 'release') this.release(own);
    else if (own.step === 'record') {
      const recorded = this.rules.recordSilence(own.watch!);
      if (recorded && this.swap(own.watch!.state, recorded)) this.seen.add('recorded silence');
      own.step = 'withdraw';
    } else if (own.step === 'withdraw') {
      if (own.doubtful) this.swap(own.doubtful, this.rules.abandon(own.doubtful));
      Object.assign(own, { step: 'done', watch: null, doubtful: null });
    }
  }

  keep(index: number): void {
    const own = this.world.contenders[index]!;
    const { keeper } = own;
    if (keeper === null) return;
    const isAbandoned = own.step === 'dead';
    if (!isAbandoned && keeper.step === 'rename') {
      if (this.world.heartbeats >= this.limits.heartbeats) return;
      this.world.heartbeats += 1;
    }
    const outcome = this.rename(keeper, isAbandoned ? this.rules.abandon : this.rules.heartbeat);
    if (outcome !== null && (isAbandoned || outcome !== 'done')) own.keeper = null;
  }

  remove(): void {
    const { history } = this.world;
    if (this.limits.isDeletable && history.at(-1)!.length > 0 && this.fails('deletion'))
      history.push([]);
  }

  merge(): void {
    const { history, isMerged } = this.world;
    const present = history.at(-1)!;
    if (this.limits.copied === undefined || isMerged || present.length === 0) return;
    history.push(sorted([...present, parseName(this.limits.copied)!]));
    this.world.isMerged = true;
  }
}

/** Calls `run` once for each sequence of choices that it can make. */
const forEachChoice = (run: (choose: (count: number) => number) => void): void => {
  for (const pending: number[][] = [[]]; pending.length > 0;) {
    const choices = pending.pop()!;
    let depth = 0;
    run((count) => {
      if (depth === choices.length) {
        for (let other = 1; other < count; other += 1) pending.push([...choices, other]);
        choices.push(0);
      }
      return choices[depth++]!;
    });
  }
};

const keyOf = ({ history, contenders, faults, heartbeats, token }: World): string =>
  [
    ...[faults, heartbeats, token, ...history.map((states) => states.map(nameOf).join('+'))],
    ...contenders.flatMap(({ step, watch, doubtful, releasing, keeper, hasReleased }) => [
      ...[
        step,
        nameOf(watch?.state),
        watch?.silentMs,
        watch?.unseenMs,
        watch?.isAlone,
        nameOf(doubtful),
        hasReleased,
      ],
      ...[releasing, keeper].flatMap((each) => [each?.step, nameOf(each?.held)]),
    ]),
  ].join(' ');

/** With stopped clocks, nothing but a stale listing may leave the lock held after everybody's end. */
const checkEnd = ({ history, contenders }: World, limits: Limits, seen: Set<string>): void => {
  const isOver = contenders.every(({ step, keeper }) => /done|dead/.test(step) && keeper === null);
  if (!isOver || history.at(-1)!.every(({ kind }) => kind === 'free')) return;
  seen.add('left to expire');
  assert.ok(limits.clocks !== 'stopped' || limits.faults > 1 || limits.heartbeats > 0, 'left held');
};

/** Throws at the first violation. Returns the number of states, and the events that occurred. */
export const search = (limits: Limits, rules: Rules = realRules) => {
  const fresh = { watch: null, doubtful: null, releasing: null, keeper: null, hasReleased: false };
  const contenders = Array.from({ length: limits.contenders }, () => ({
    ...fresh,
    step: 'list' as const,
  }));
  const pending: World[] = [
    { history: [[]], isMerged: false, token: 0, contenders, faults: 0, heartbeats: 0 },
  ];
  const visited = new Set<string>();
  const seen = new Set<string>();
  for (let world = pending.pop(); world !== undefined; world = pending.pop()) {
    checkEnd(world, limits, seen);
    forEachChoice((choose) => {
      const step = new Step(world, choose, limits, rules, seen);
      const actor = choose(2 * limits.contenders + 2);
      if (actor === 2 * limits.contenders) step.remove();
      else if (actor > 2 * limits.contenders) step.merge();
      else if (actor % 2 === 0) step.contend(actor / 2);
      else step.keep((actor - 1) / 2);
      const key = keyOf(step.world);
      if (!visited.has(key)) pending.push(step.world);
      visited.add(key);
    });
  }
  return { states: visited.size, seen };
};
