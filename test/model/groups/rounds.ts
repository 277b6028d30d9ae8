/**
 * Runs one member's collectives in a random group test. The scenario's style (see scenario.ts)
 * determines how failures are handled.
 */
import type { Recovery } from '../../../src/index.ts';
import type { SeededRandom, TestMember } from '../../../src/testing/index.ts';
import { KINDS, type Collective, type Recover, type Tagged } from './history.ts';
import { cancel, drawValue, type Recorder } from './recorder.ts';
import { drawLimit, drawMs, type Limit, type Round, type Scenario } from './scenario.ts';

export interface ProgramContext {
  readonly scenario: Scenario;
  readonly recorder: Recorder;
  readonly random: SeededRandom;
  readonly member: TestMember;
  /** The member IDs by rank, as last reported by a failure or a recovery. */
  ranks: readonly string[];
  /** True once the member has ended or has begun to leave. */
  isOver: boolean;
}

/**
 * The number of the extra round after a recovery, in which all members adopt the most advanced
 * state.
 */
const CATCH_UP = -1;
const RETRIES_MAX = 2;
/** A new member gives up if it finds no round to join within this time. */
const NEWCOMER_WAIT_MS = 5_000;

const begin = (member: TestMember, operation: Collective, options: object): Promise<unknown> => {
  const { kind, values } = operation;
  const root = operation.root ?? 0;
  if (kind === 'barrier') return member.barrier(options);
  if (kind === 'scatter') return member.scatter(values, root, options);
  if (kind === 'exchange') return member.exchange(values[0], options);
  if (kind === 'allreduce') return member.allreduce(values, (a, b) => [...a, ...b], options);
  return member[kind](values[0], root, options);
};

const hasRoot = (kind: string): boolean => ['broadcast', 'scatter', 'gather'].includes(kind);

const isDone = ({ failure, flaw }: Collective): boolean =>
  failure === undefined || flaw === 'unfit-for-all';

export class Rounds {
  private readonly context: ProgramContext;
  private readonly onArrival: (round: number) => void;
  private readonly tried = new Set<number>();
  /** The members that the program expects. Null until the first collective. */
  private seen: readonly string[] | null = null;
  private round = 0;

  constructor(context: ProgramContext, onArrival: (round: number) => void) {
    this.context = context;
    this.onArrival = onArrival;
  }

  /** Resolves to false if the program has ended with an error. */
  async run({ isNewcomer }: { readonly isNewcomer: boolean }): Promise<boolean> {
    const { style, rounds } = this.context.scenario;
    if (isNewcomer && !(await (style === 'recover' ? this.recover(null) : this.fallIn())))
      return false;
    for (let retries = 0; this.round < rounds.length && !this.context.isOver;) {
      const operations = await this.runConcurrent();
      const done = operations.findLastIndex(isDone) + 1;
      this.round += style === 'skip' ? operations.length : done;
      const reason = operations[done]?.failure?.reason;
      if (reason === undefined || style === 'skip') continue;
      if (style === 'recover') {
        if (!(await this.recover(this.round))) return false;
      } else if (reason !== 'view' && (style !== 'retry' || ++retries > RETRIES_MAX)) return false;
    }
    return true;
  }

  private async runConcurrent(): Promise<Collective[]> {
    const { scenario, recorder, random, member } = this.context;
    const first = this.round;
    const end = scenario.rounds.findIndex((each, index) => index > first && !each.isConcurrent);
    const rounds = scenario.rounds.slice(first, end < 0 ? undefined : end);
    for (const offset of rounds.keys()) this.onArrival(first + offset);
    const computeMs = this.tried.has(first) ? 0 : (rounds[0]?.computeMs ?? 0);
    // Delay the other members, because a member's deadline expires only if they are late.
    const limit = rounds[0]?.trouble?.what;
    const isLate = typeof limit === 'object' && !this.isStruck(rounds[0]) && random.chance(0.7);
    await recorder.sleep(
      computeMs + (isLate ? 2 * limit.ms : 0) + (random.chance(0.3) ? drawMs(random, 300) : 0),
    );
    // Sometimes reread the membership. Otherwise, the program relies on what it read before
    // computing.
    if (this.seen === null && random.fork('look').chance(0.4)) recorder.look(member);
    return Promise.all(rounds.map((round, offset) => this.runRound(round, first + offset)));
  }

  private isStruck(round: Round | undefined): boolean {
    const { member, recorder } = this.context;
    const seen = this.seen ?? recorder.lastLook(member);
    return seen[Math.floor((round?.trouble?.member ?? 0) * seen.length)] === member.id;
  }

  private runRound(round: Round, index: number): Promise<Collective> {
    const { member, recorder, random } = this.context;
    const seen = (this.seen ??= recorder.lastLook(member));
    const { trouble, isUnfitForAll } = round;
    const what = this.isStruck(round) && !this.tried.has(index) ? (trouble?.what ?? null) : null;
    this.tried.add(index);
    const flaw = isUnfitForAll ? 'unfit-for-all' : what === 'unfit' || what === 'odd' ? what : null;
    let { kind } = round;
    let root = Math.floor(round.root * seen.length);
    if (flaw === 'odd' && hasRoot(kind) && random.chance(0.5)) root = (root + 1) % seen.length;
    else if (flaw === 'odd') kind = random.pick(KINDS.filter((other) => other !== round.kind));
    const shape = flaw === null || flaw === 'odd' ? round.shape : 'unfit';
    const valuesOf = (op: number): Tagged[] =>
      (kind === 'scatter' ? seen : [member.id]).map(() => drawValue(random, op, shape));
    const head = { kind, root: hasRoot(kind) ? root : null, round: index, flaw } as const;
    if (what === 'last-moment') return this.collect(head, valuesOf, this.lastMoment(index, seen));
    return this.collect(head, valuesOf, typeof what === 'string' ? null : what);
  }

  private lastMoment(round: number, seen: readonly string[]): AbortSignal {
    const { recorder, random } = this.context;
    const controller = new AbortController();
    const isLate = round % 2 === 1;
    const look = (): void => {
      const begun = recorder.history.operations.filter(
        (each) => each.type === 'collective' && each.round === round,
      );
      if (!seen.every((id) => begun.some(({ member }) => member === id))) return;
      if (isLate && begun.every(({ ended }) => ended === undefined)) return;
      recorder.listeners.delete(look);
      void recorder.sleep(isLate ? 0 : drawMs(random, 100) / 10).then(() => cancel(controller));
    };
    recorder.listeners.add(look);
    return controller.signal;
  }

  private async collect(
    head: Pick<Collective, 'kind' | 'root' | 'round' | 'flaw'>,
    valuesOf: (op: number) => Tagged[],
    limit: Limit | AbortSignal | null = null,
  ): Promise<Collective> {
    const { recorder, member } = this.context;
    const operation = await recorder.perform<Collective>(
      member,
      limit,
      (op) => ({ type: 'collective', ...head, values: valuesOf(op) }),
      (begun, options) => begin(member, begun, options),
    );
    if (operation.failure?.reason === 'view') this.tell(recorder.membersOf(member));
    return operation;
  }

  private tell(members: readonly string[]): void {
    this.seen = members;
    this.context.ranks = members;
  }

  /**
   * Recovers, and catches up if recover() reports that the members' states differ. Returns false if
   * no member has a state.
   */
  private async recover(round: number | null): Promise<boolean> {
    const { recorder, member, random, scenario } = this.context;
    const mayGiveUp = scenario.rounds.some(({ trouble }) => trouble !== null);
    for (let mustCatchUp = false; !this.context.isOver;) {
      const { failure, result } = await recorder.perform<Recover>(
        member,
        mayGiveUp && random.chance(0.15) ? drawLimit(random) : null,
        () => ({ type: 'recover', round: mustCatchUp ? null : round }),
        (_, options) => member.recover(options),
      );
      mustCatchUp ||= failure?.reason === 'mismatch';
      if (failure !== undefined) {
        await recorder.sleep(1);
        continue;
      }
      const { members, joined } = result as Recovery;
      this.tell(members);
      mustCatchUp ||= joined.length > 0;
      if (!mustCatchUp) return round !== null;
      const head = { kind: 'exchange', root: null, round: CATCH_UP, flaw: null } as const;
      const states = await this.collect(head, (op) => [{ op, data: round ?? -1 }]);
      if (states.failure !== undefined) continue;
      this.round = Math.max(...(states.result as Tagged[]).map(({ data }) => data as number));
      return this.round >= 0;
    }
    return false;
  }

  /**
   * Joins the collective that the others are repeating, and continues from there. A real newcomer
   * would know which collective to call, because all its rounds are alike. This test looks it up in
   * the history.
   */
  private async fallIn(): Promise<boolean> {
    const { member, recorder, random } = this.context;
    for (;;) {
      // Skip a collective whose root rank no longer exists, which its caller may not have noticed
      // yet.
      const open = await this.awaitOthers(
        ({ ended, root }) =>
          ended === undefined && (root ?? 0) < (this.seen ?? recorder.membersOf(member)).length,
      );
      if (open === undefined) return false;
      const seen = (this.seen ??= recorder.look(member));
      const head = { kind: open.kind, root: open.root, round: null, flaw: null };
      const { failure } = await this.collect(head, (op) =>
        (open.kind === 'scatter' ? seen : [member.id]).map(() => drawValue(random, op, 'small')),
      );
      if (failure === undefined) break;
      if (failure.reason !== 'view') return false;
    }
    const joint = await this.awaitOthers(({ ended, failure }) => !!ended && failure === undefined);
    this.round = (joint?.round ?? 0) + 1;
    return joint !== undefined;
  }

  private async awaitOthers(
    fits: (operation: Collective) => boolean,
  ): Promise<Collective | undefined> {
    const { recorder, member } = this.context;
    for (let waitedMs = 0; waitedMs < NEWCOMER_WAIT_MS && !this.context.isOver; waitedMs += 50) {
      const found = recorder.history.operations
        .filter((each) => each.type === 'collective')
        .find((each) => each.round !== null && each.members.includes(member.id) && fits(each));
      if (found !== undefined) return found;
      await recorder.sleep(50);
    }
    return undefined;
  }
}
