/**
 * Generates a random group test from a seed: the members' programs, and the faults and membership
 * changes that they encounter.
 */
import { SeededRandom } from '../../../src/testing/sim/index.ts';
import { KINDS, type Kind } from './history.ts';

export const TTL_MS = 2_000;

/**
 * How a program handles a failed collective:
 * - `recover` calls recover().
 * - `repeat` repeats the collective after a `view` failure, and otherwise exits.
 * - `wait` is like `repeat`, but first waits for all members, which start one by one.
 * - `skip` continues with the next collective.
 * - `retry` repeats the collective after any failure.
 */
const STYLES = ['recover', 'recover', 'recover', 'repeat', 'wait', 'skip', 'retry'] as const;

/**
 * The kinds of value to send. One `large` value, or three `medium` ones together, must be sent as a
 * file.
 */
const SHAPES = ['small', 'small', 'small', 'arrays', 'medium', 'large'] as const;
export type Shape = (typeof SHAPES)[number];

/**
 * Ends an operation after `ms`. With 0, the signal is already aborted when the operation starts.
 */
export interface Limit {
  readonly by: 'deadline' | 'signal';
  readonly ms: number;
}

/**
 * One collective. Here and below, members are given as fractions from 0 to 1, which are scaled to
 * the membership at the time of use.
 */
export interface Round {
  readonly kind: Kind;
  readonly root: number;
  readonly shape: Shape;
  /** Whether this round starts concurrently with the previous one. */
  readonly isConcurrent: boolean;
  readonly isUnfitForAll: boolean;
  /** How long all members compute before this round. */
  readonly computeMs: number;
  /** What goes wrong in one member's first attempt. */
  readonly trouble: { readonly member: number; readonly what: Trouble } | null;
}

/**
 * `last-moment` cancels the collective just after the last member has entered it or, in odd rounds,
 * as soon as it has ended for one member.
 */
type Trouble = Limit | 'last-moment' | 'unfit' | 'odd';

/** A message or call that a member sends alongside its collectives. */
export interface Errand {
  readonly type: 'send' | 'echo' | 'ticket';
  readonly afterMs: number;
  readonly peer: number;
  /**
   * How the peer is addressed. `told-rank` uses the rank last reported to the program, which may be
   * outdated.
   */
  readonly by: 'id' | 'rank' | 'told-rank';
  readonly tag: number;
  readonly shape: Shape;
  readonly isUnfit: boolean;
  /** How long the procedure takes. */
  readonly runMs: number;
  readonly limit: Limit | null;
}

/** A fault or membership change, which occurs `afterMs` after the first member reaches `round`. */
export interface Blow {
  readonly kind:
    | 'kill'
    | 'kill-after-first-answer'
    | 'stall'
    | 'long-stall'
    | 'join'
    | 'leave'
    | 'damage'
    | 'remove';
  readonly round: number;
  readonly afterMs: number;
  /** The affected member, as a fraction. 0 selects root. */
  readonly victim: number;
}

export interface Scenario {
  readonly seed: number;
  readonly style: (typeof STYLES)[number];
  readonly size: number;
  readonly clients: number;
  readonly mayJoin: boolean;
  readonly hasFileFaults: boolean;
  readonly rounds: readonly Round[];
  readonly blows: readonly Blow[];
}

/** Returns a random duration with a log-uniform distribution. */
export const drawMs = (random: SeededRandom, mostMs: number): number =>
  Math.floor((mostMs + 1) ** random.unit());

export const drawLimit = (random: SeededRandom): Limit =>
  random.chance(0.1)
    ? { by: 'signal', ms: 0 }
    : { by: random.pick(['deadline', 'deadline', 'signal']), ms: drawMs(random, 400) };

const drawRounds = (random: SeededRandom, troubleChance: number): Round[] => {
  const rounds: Round[] = [];
  const count = 3 + random.below(5);
  while (rounds.length < count) {
    const isUnfitForAll = random.chance(0.04);
    const mayOverlap = !isUnfitForAll && rounds.at(-1)?.isUnfitForAll === false;
    const what = random.pick([
      drawLimit(random),
      drawLimit(random),
      'last-moment',
      'unfit',
      'odd',
    ] as const);
    rounds.push({
      kind: isUnfitForAll ? 'allreduce' : random.pick(KINDS),
      root: random.unit(),
      shape: random.pick(SHAPES),
      isConcurrent: mayOverlap && random.chance(0.25),
      isUnfitForAll,
      computeMs: random.chance(0.5) ? 0 : drawMs(random, 300),
      trouble:
        !isUnfitForAll && random.chance(troubleChance) ? { member: random.unit(), what } : null,
    });
  }
  return rounds;
};

const drawBlows = (random: SeededRandom, roundCount: number): Blow[] => {
  const kind = random.pick([
    ...(['kill', 'kill', 'kill', 'join', 'join', 'join', 'leave', 'stall', 'long-stall'] as const),
    random.pick(['damage', 'remove'] as const),
  ]);
  const afterMs = random.chance(0.3) ? 0 : drawMs(random, 300);
  const victim = random.chance(0.4) ? 0 : random.unit();
  const blow = { kind, round: random.below(roundCount), afterMs, victim };
  if (kind !== 'kill' || random.chance(0.7)) return [blow];
  // The second member dies almost immediately, or while the others are dropping the first.
  const gapMs = random.pick([0, TTL_MS]) + drawMs(random, 700);
  return [blow, { ...blow, afterMs: afterMs + gapMs, victim: random.pick([0, random.unit()]) }];
};

export const drawErrand = (random: SeededRandom, mayGiveUp: boolean): Errand => ({
  type: random.pick(['send', 'send', 'send', 'echo', 'echo', 'ticket']),
  afterMs: random.chance(0.4) ? 0 : drawMs(random, 1_500),
  peer: random.unit(),
  by: random.pick(['id', 'rank', 'told-rank']),
  tag: random.below(2),
  shape: random.pick(SHAPES),
  isUnfit: random.chance(0.04),
  runMs: random.chance(0.25) ? TTL_MS * random.unit() : 0,
  limit: mayGiveUp && random.chance(0.1) ? drawLimit(random) : null,
});

/**
 * Makes all rounds the same kind, as in a loop. This best exposes a member that falls behind,
 * because collectives of different kinds can never be mistaken for each other.
 */
const asLoop = (random: SeededRandom, rounds: readonly Round[]): Round[] => {
  const loop = { kind: random.pick(KINDS), root: random.unit(), isUnfitForAll: false };
  return rounds.map((round) => {
    const trouble = random.chance(0.25) ? { member: random.unit(), what: drawLimit(random) } : null;
    return { ...round, ...loop, trouble };
  });
};

/** Makes one round's outcome so large that it needs a file, and kills root once a member has it. */
const splitOutcome = (random: SeededRandom, rounds: Round[]): Blow => {
  const round = random.below(rounds.length);
  const split = { kind: 'broadcast', shape: 'medium', isUnfitForAll: false, trouble: null };
  Object.assign(rounds[round] ?? {}, split);
  return { kind: 'kill-after-first-answer', round, afterMs: 0, victim: 0 };
};

export const drawScenario = (seed: number): Scenario => {
  const random = new SeededRandom(`scenario ${seed}`);
  const style = random.pick(STYLES);
  const size = random.pick([2, 2, 3, 3, 3, 3, 4, 5]);
  const endsAtTrouble = style === 'repeat' || style === 'wait';
  const drawn = drawRounds(random, random.pick(endsAtTrouble ? [0, 0, 0.1] : [0, 0.15, 0.4]));
  const twist = random.fork('twist');
  const rounds = style === 'skip' && twist.chance(0.7) ? asLoop(twist, drawn) : drawn;
  const blows = Array.from({ length: random.pick([0, 1, 1, 2, 3]) }, () =>
    drawBlows(random, rounds.length),
  ).flat();
  // Sometimes move the join to round 0, because a special rule covers members that join before the
  // first collective.
  const join = blows.find(({ kind }) => kind === 'join');
  if (join !== undefined && random.fork('early').chance(0.4)) Object.assign(join, { round: 0 });
  // A long computation makes the membership change fall between two operations.
  for (const { kind, round } of blows)
    if (random.chance(kind === 'join' ? 0.7 : 0.3))
      Object.assign(rounds[round] ?? {}, { computeMs: (kind === 'join' ? 0.7 : 1.4) * TTL_MS });
  if (size > 2 && twist.chance(0.25)) blows.push(splitOutcome(twist, rounds));
  return {
    seed,
    style,
    size,
    clients: 1 + random.below(size),
    mayJoin: style === 'wait' || blows.some(({ kind }) => kind === 'join') || random.chance(0.1),
    hasFileFaults: random.chance(0.7),
    rounds,
    blows,
  };
};
