/**
 * Searches every interleaving of a few contenders for the lock on a path, using the real rules.
 *
 * Each step is one file operation. A listing may show any earlier state, a rename may succeed and
 * report that it failed, a holder may die, and a waiter may give up. A clock that runs may do so
 * at any speed, so a takeover can come at any point. The steps follow waiter.ts and tenure.ts.
 */
import assert from 'node:assert/strict';
import { formatName, type Held, type Holder, type State } from '../../src/host/lock/rules/names.ts';
import * as realRules from '../../src/host/lock/rules/protocol.ts';

export type Rules = typeof realRules;

export interface Limits {
  readonly contenders: number;
  readonly clocks: 'stopped' | 'arbitrary';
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
  step: 'list' | 'claim' | 'record' | 'withdraw' | 'block' | 'release' | 'dead' | 'done';
  watch: realRules.Watch | null;
  doubtful: Held | null;
  releasing: Renamer | null;
  keeper: Renamer | null;
  /** Whether its own release took effect. Only the checks read this. */
  hasReleased: boolean;
}

interface World {
  /** The states of the directory so far. Null means that it does not exist. */
  history: (State | null)[];
  contenders: Contender[];
  faults: number;
  heartbeats: number;
}

const TTL_MS = 1_000;
const holderOf = (index: number): Holder => ({
  ...{ ttlMs: TTL_MS, user: '', host: '', job: '', pid: index, startTicks: 0, pidSpace: '' },
  scope: 'process',
  nonce: `${index}`,
});
const nameOf = (state: State | null | undefined): string => (state ? formatName(state) : '');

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

  private list(): State | null {
    const { history } = this.world;
    const isStale = history.length > 1 && this.fails('stale listing');
    return history[isStale ? this.choose(history.length - 1) : history.length - 1] ?? null;
  }

  /** `from` is null for the creation of the lock. */
  private swap(from: State | null, to: State, onEffect = (): void => {}): boolean {
    const { history } = this.world;
    if (nameOf(history.at(-1)) !== nameOf(from)) return false;
    const sinceCreation = history.slice(history.lastIndexOf(null) + 1);
    assert.ok(!sinceCreation.map(nameOf).includes(nameOf(to)), 'a name is used twice');
    const isSameHolder = to.kind === 'free' || realRules.isHeldBy(from, to.holder);
    assert.ok(!from || to.token - from.token === (isSameHolder ? 0 : 1), 'a token does not rise');
    history.push(to);
    onEffect();
    return !this.fails('lost reply');
  }

  private poll(own: Contender, holder: Holder): void {
    const { rules } = this;
    const state = this.list();
    own.watch = state && rules.observe(own.watch, state, 0);
    if (state && this.limits.clocks === 'arbitrary' && this.choose(2) === 1)
      for (const _ of [1, 2]) own.watch = rules.observe(own.watch, state, TTL_MS);
    if (own.watch === null || rules.decide(own.watch, holder, 'unknown') === 'claim')
      own.step = 'claim';
    else if (this.choose(2) === 1) own.step = 'record';
  }

  private claim(own: Contender, holder: Holder): void {
    const from = own.watch?.state ?? null;
    const held = this.rules.claim(from ?? this.rules.initialState(0), holder);
    own.doubtful = held;
    if (!this.swap(from, held)) {
      this.seen.add(from === null ? 'failed creation' : 'failed claim');
      own.step = this.choose(2) === 0 ? 'list' : 'withdraw';
      return;
    }
    if (from?.kind === 'held')
      this.seen.add(from.holder.nonce === holder.nonce ? 'adoption' : 'takeover');
    const isShared = this.world.contenders.some(({ step }) => step === 'block');
    const isTimeless = this.limits.clocks === 'stopped' && this.limits.isDeletable !== true;
    assert.ok(!(isShared && isTimeless), 'two blocks overlap');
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
    const listed = this.list();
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
    if (this.limits.isDeletable && history.at(-1) && this.fails('deletion')) history.push(null);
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

const keyOf = ({ history, contenders, faults, heartbeats }: World): string =>
  [
    ...[faults, heartbeats, ...history.map(nameOf)],
    ...contenders.flatMap(({ step, watch, doubtful, releasing, keeper, hasReleased }) => [
      ...[step, nameOf(watch?.state), watch?.silentMs, nameOf(doubtful), hasReleased],
      ...[releasing, keeper].flatMap((each) => [each?.step, nameOf(each?.held)]),
    ]),
  ].join(' ');

/** With stopped clocks, nothing but a stale listing may leave the lock held after everybody's end. */
const checkEnd = ({ history, contenders }: World, limits: Limits, seen: Set<string>): void => {
  const isOver = contenders.every(({ step, keeper }) => /done|dead/.test(step) && keeper === null);
  if (!isOver || history.at(-1)?.kind !== 'held') return;
  seen.add('left to expire');
  assert.ok(
    limits.clocks === 'arbitrary' || limits.faults > 1 || limits.heartbeats > 0,
    'left held',
  );
};

/** Throws at the first violation. Returns the number of states, and the events that occurred. */
export const search = (limits: Limits, rules: Rules = realRules) => {
  const fresh = { watch: null, doubtful: null, releasing: null, keeper: null, hasReleased: false };
  const contenders = Array.from({ length: limits.contenders }, () => ({
    ...fresh,
    step: 'list' as const,
  }));
  const pending: World[] = [{ history: [null], contenders, faults: 0, heartbeats: 0 }];
  const visited = new Set<string>();
  const seen = new Set<string>();
  for (let world = pending.pop(); world !== undefined; world = pending.pop()) {
    checkEnd(world, limits, seen);
    forEachChoice((choose) => {
      const step = new Step(world, choose, limits, rules, seen);
      const actor = choose(2 * limits.contenders + 1);
      if (actor === 2 * limits.contenders) step.remove();
      else if (actor % 2 === 0) step.contend(actor / 2);
      else step.keep((actor - 1) / 2);
      const key = keyOf(step.world);
      if (!visited.has(key)) pending.push(step.world);
      visited.add(key);
    });
  }
  return { states: visited.size, seen };
};
