/**
 * Runs a correct group program in a simulation without faults. Checks that no operation fails or
 * blocks forever, and that every deadline is met. The program checks its own results.
 */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { Procedures, WaitOptions } from '../../../../src/index.ts';
import { startCluster, type TestCluster, type TestMember } from '../../../../src/testing/index.ts';
import { SeededRandom } from '../../../../src/testing/sim/index.ts';
import { failureOf } from '../recorder.ts';

/**
 * A run that exceeds this virtual time is considered stuck. Normal runs take less than half as
 * long.
 */
const RUN_MS_MAX = 120_000;
/** How long an operation may outlast its deadline. */
const LATE_MS = 50;
/** A tolerance for floating-point rounding in virtual time. */
const EARLY_MS = 0.001;

export interface Program {
  readonly name: string;
  readonly run: (stage: Stage) => Promise<void>;
}

export interface Draw {
  readonly seed: number;
  readonly program: Program;
  /** Whether the program does only the minimum needed to reach the cases that it covers. */
  readonly isBrief: boolean;
}

export interface CheckResult {
  readonly violations: string[];
  /** How often each case that the program counts with `reach` occurred. */
  readonly cases: Record<string, number>;
  /** The virtual time that the run has taken. */
  readonly ms: number;
}

interface Setup {
  readonly size: number;
  readonly mayJoin?: boolean;
  readonly procedures?: Procedures;
}

const nullFor = <T>(reason: string, operation: Promise<T>): Promise<T | null> =>
  operation.catch((error: unknown) => {
    if (failureOf(error).reason !== reason) throw error;
    return null;
  });

export class Stage {
  readonly random: SeededRandom;
  readonly isBrief: boolean;
  private readonly violations: string[] = [];
  private readonly cases: Record<string, number> = {};
  private readonly open = new Set<{ readonly name: string }>();
  private readonly views = new Map<string, readonly string[]>();
  private cluster: TestCluster | null = null;
  private onStart: (cluster: TestCluster) => void = () => {};

  private constructor({ seed, isBrief }: Draw) {
    this.isBrief = isBrief;
    this.random = new SeededRandom(`program ${seed}`);
  }

  static async run(draw: Draw): Promise<CheckResult> {
    const stage = new Stage(draw);
    const { violations, cases } = stage;
    const overdue = new Promise<TestCluster>((resolve) => (stage.onStart = resolve))
      .then((cluster) => cluster.sleep(RUN_MS_MAX))
      .then(() => 'the program never ends');
    const end = await Promise.race([
      overdue,
      draw.program.run(stage).then(
        () => null,
        (error: unknown) => `the program has ended with ${inspect(error)}`,
      ),
    ]);
    if (end !== null) violations.push(end);
    for (const name of new Set(Array.from(stage.open, (each) => each.name)))
      violations.push(`${name} is still open`);
    // Copy the violations first, because closing the cluster fails the pending operations and would
    // add redundant ones.
    const verdict = { violations: [...violations], cases, ms: stage.now };
    await stage.cluster?.close();
    return verdict;
  }

  get now(): number {
    return this.cluster?.now ?? 0;
  }

  /**
   * Starts the group, and resolves to its members. They are in rank order unless `mayJoin` is set.
   */
  async start({ size, mayJoin = false, procedures = {} }: Setup): Promise<TestMember[]> {
    const { random, views } = this;
    this.cluster = await startCluster({
      masters: size,
      clients: 1 + random.below(size + 1),
      seed: random.seed,
      join: mayJoin,
      faults: { latencyMs: { min: 0.1, max: random.pick([1, 1, 4]) } },
      memberOf: () => ({
        procedures,
        onEvent: (event) => {
          if (event.type === 'joined' || event.type === 'view')
            views.set(event.members[event.rank] ?? '', event.members);
        },
      }),
    });
    this.onStart(this.cluster);
    return [...this.cluster.members];
  }

  add(): Promise<TestMember> {
    if (this.cluster === null) throw new Error('no group has started');
    return this.cluster.add();
  }

  /**
   * Returns the membership from recorded events. Reading `member.members` would count as the
   * program having seen it.
   */
  membersOf({ id }: TestMember): readonly string[] {
    return this.views.get(id) ?? [];
  }

  /** Simulates a computation. */
  async sleep(ms: number): Promise<void> {
    if (ms > 0) await this.cluster?.sleep(ms);
  }

  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await this.sleep(20);
  }

  /** Awaits an operation that must succeed. */
  async perform<T>(name: string, operation: Promise<T>): Promise<T> {
    const entry = { name };
    this.open.add(entry);
    try {
      return await operation;
    } catch (error) {
      this.violations.push(`${name} has failed at ${this.now.toFixed(1)} ms`);
      throw error;
    } finally {
      this.open.delete(entry);
    }
  }

  /** Resolves to null if the operation fails for this reason. */
  tolerate<T>(name: string, reason: string, operation: Promise<T>): Promise<T | null> {
    return this.perform(name, nullFor(reason, operation));
  }

  /** Resolves to null if the deadline ends the operation, which must be neither early nor late. */
  async within<T>(
    deadlineMs: number,
    begin: (options: WaitOptions) => Promise<T>,
  ): Promise<T | null> {
    const beganMs = this.now;
    const result = await nullFor('deadline', begin({ deadlineMs }));
    const ms = this.now - beganMs;
    this.demand(
      ms <= deadlineMs + LATE_MS && (result !== null || ms >= deadlineMs - EARLY_MS),
      `an operation with a deadline of ${deadlineMs} ms has taken ${ms} ms`,
    );
    return result;
  }

  /**
   * Leaves the group. Tolerates E_INTERRUPTED, which a member reports if it leaves before listing
   * the job's inputs.
   */
  async leave(member: TestMember): Promise<void> {
    const { error } = await this.perform('leave', member.leave());
    this.demand(
      error === null || error.code === 'E_INTERRUPTED',
      `a member has failed: ${error?.message}`,
    );
  }

  demand(holds: boolean, violation: string): void {
    if (!holds) this.violations.push(violation);
  }

  expect(what: string, actual: unknown, expected: unknown): void {
    if (!isDeepStrictEqual(actual, expected))
      this.violations.push(`${what}: ${inspect(actual)} instead of ${inspect(expected)}`);
  }

  /**
   * Counts an occurrence of a case if `holds` is true. A count that stays at 0 shows that no seed
   * reached the case.
   */
  reach(name: string, holds: boolean): void {
    this.cases[name] = (this.cases[name] ?? 0) + Number(holds);
  }
}

export const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
