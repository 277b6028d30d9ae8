/**
 * A test program for `iterate` in a simulated cluster, with a check of its history. Each attempt at
 * a round appends a unique mark to the state, so a lost or duplicated round shows up in the list of
 * marks.
 */
import assert from 'node:assert/strict';
import type { Cluster, IterateOptions } from '../../../src/group.ts';
import { startCluster, type ClusterOptions, type TestCluster } from '../../../src/testing/index.ts';
import type { SimulatedWorld } from '../../../src/testing/sim/index.ts';

export const ROUNDS = 4;
export const TTL_MS = 3_000;
const POINTS = 12;

export interface State {
  readonly marks: string[];
  readonly padding: Uint8Array;
}

export type Outcome = { readonly last: State } | { readonly error: Error & { code?: string } };

export interface Settings {
  /** The size of the state's padding. A state above 16 KiB is stored in a separate file. */
  readonly bytes?: number;
  readonly options?: Partial<IterateOptions<State>>;
}

export class Trial {
  /** The marks in the state at the start of each step. */
  readonly begun: string[][] = [];
  readonly notices: string[] = [];
  /** Runs at the start of each step. */
  onStep = (_member: Cluster, _round: number, _rank: number): unknown => undefined;
  cluster!: TestCluster;
  #attempts = 0;
  readonly #settings: Settings;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  get world(): SimulatedWorld {
    return this.cluster.world ?? assert.fail('the cluster is in memory');
  }

  /** The paths of the stored records or values, the oldest first. */
  files(suffix: '.json' | '.value'): string[] {
    return this.world.files
      .paths()
      .filter((path) => path.includes('/iterations/') && path.endsWith(suffix))
      .toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  }

  run(member: Cluster, options: Partial<IterateOptions<State>> = {}): Promise<Outcome> {
    const first = { marks: [], padding: new Uint8Array(this.#settings.bytes ?? 0) };
    const step = async (state: State, { rank, size }: { rank: number; size: number }) => {
      this.begun.push([...state.marks]);
      // Mutate the state in place, to check that a repeated round does not see the change.
      state.marks.push(`${state.marks.length + 1}.${(this.#attempts += 1)}`);
      await this.onStep(member, state.marks.length, rank);
      const share = Array.from({ length: POINTS }, (_, at) => at).filter(
        (at) => at % size === rank,
      );
      assert.equal(await member.allreduce(share.length, (left, right) => left + right), POINTS);
      return state;
    };
    const until = ({ marks }: State): boolean => marks.length >= ROUNDS;
    return member
      .iterate<State>(first, step, { until, ...this.#settings.options, ...options })
      .then(
        (last) => ({ last }),
        (error: Error) => ({ error }),
      );
  }

  /** Runs the program and then leaves the group, as a batch job would. */
  async runAndLeave(member: Cluster, options?: Partial<IterateOptions<State>>): Promise<Outcome> {
    const outcome = await this.run(member, options);
    await member.leave().catch(() => undefined);
    return outcome;
  }

  runAll(options?: Partial<IterateOptions<State>>): Promise<Outcome[]> {
    return Promise.all(this.cluster.members.map((member) => this.run(member, options)));
  }

  /**
   * Asserts that all members have the same final state, and that every step started from an
   * ancestor of that state.
   */
  assertWhole(outcomes: readonly Outcome[], rounds = ROUNDS): void {
    const lasts = outcomes.map((each) =>
      'last' in each ? each.last.marks : assert.fail(each.error),
    );
    const [marks = []] = lasts;
    assert.deepEqual(
      marks.map((mark) => Number.parseInt(mark, 10)),
      Array.from({ length: rounds }, (_, index) => index + 1),
    );
    for (const each of lasts) assert.deepEqual(each, marks);
    for (const each of this.begun) assert.deepEqual(each, marks.slice(0, each.length));
  }
}

export const withTrial = async (
  { bytes = 0, options = {}, ...cluster }: Settings & Omit<ClusterOptions, 'options'>,
  body: (trial: Trial) => Promise<void>,
): Promise<void> => {
  const trial = new Trial({ bytes, options });
  trial.cluster = await startCluster({
    clients: 3,
    join: true,
    options: { memberTtlMs: TTL_MS },
    memberOf: () => ({
      onEvent: (event) => {
        if (event.type === 'notice' && event.kind === 'iterate') trial.notices.push(event.text);
      },
    }),
    ...cluster,
  });
  try {
    await body(trial);
  } finally {
    await trial.cluster.close();
  }
};
