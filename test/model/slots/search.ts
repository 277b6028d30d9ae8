/**
 * Exhaustive breadth-first search over the states of a model.
 *
 * Every state that is reachable within the model's budgets is visited once, unless the search ends
 * early because it has found all the sought violations. It retains the shortest trace for each kind
 * of violation.
 *
 * A state is reported as `stuck` if no good state can be reached from it without another fault.
 * Fairness is not checked, so a state is not stuck if a path to a good state exists but might never
 * be taken.
 */
export interface Move<S> {
  readonly action: string;
  /** True for an injected fault: a crash, a lost or reappearing file, or a caller that gives up. */
  readonly isFault: boolean;
  readonly state: S;
  /** The violations that this move causes. */
  readonly kinds: readonly string[];
}

export interface Model<S> {
  readonly initial: S;
  /** Returns a key that two states share if and only if they are equal. */
  keyOf(state: S): string;
  movesOf(state: S): readonly Move<S>[];
  /** Whether every call has ended, and either its slot is usable or its session was replaced. */
  isGood(state: S): boolean;
}

export interface Findings {
  readonly states: number;
  readonly moves: number;
  readonly actions: ReadonlySet<string>;
  /** For each kind of violation, the shortest list of actions that leads to it. */
  readonly violations: ReadonlyMap<string, readonly string[]>;
}

/** Guards against a model that is accidentally unbounded. No variant comes near this limit. */
const STATES_MAX = 2_000_000;

class Graph {
  readonly #ids = new Map<string, number>();
  readonly parents: number[] = [];
  readonly actions: string[] = [];
  readonly good: boolean[] = [];
  /** The fault-free moves, as a flat list of (from, to) pairs. */
  readonly edges: number[] = [];

  /** Adds a state if it is new. Returns its ID, and whether it was added. */
  enter(key: string, parent: number, action: string): { id: number; isNew: boolean } {
    const known = this.#ids.get(key);
    if (known !== undefined) return { id: known, isNew: false };
    const id = this.parents.length;
    if (id > STATES_MAX) throw new Error('the model is not bounded');
    this.#ids.set(key, id);
    this.parents.push(parent);
    this.actions.push(action);
    return { id, isNew: true };
  }

  traceTo(id: number): string[] {
    const trace: string[] = [];
    for (let at = id; at > 0; at = this.parents[at] ?? 0) trace.push(this.actions[at] ?? '');
    return trace.reverse();
  }

  /**
   * Returns the state nearest to the initial one that has no fault-free path to a good state, or
   * null.
   */
  firstStuck(): number | null {
    const count = this.parents.length;
    const starts = new Int32Array(count + 1);
    const { edges } = this;
    for (let at = 1; at < edges.length; at += 2) starts[(edges[at] ?? 0) + 1]!++;
    for (let at = 0; at < count; at++) starts[at + 1]! += starts[at] ?? 0;
    const filled = starts.slice();
    const sources = new Int32Array(edges.length / 2);
    for (let at = 0; at < edges.length; at += 2)
      sources[filled[edges[at + 1] ?? 0]!++] = edges[at] ?? 0;
    const live = Uint8Array.from(this.good, Number);
    const queue: number[] = [];
    for (let at = 0; at < count; at++) if (live[at] === 1) queue.push(at);
    for (let at = queue.pop(); at !== undefined; at = queue.pop())
      for (let edge = starts[at] ?? 0; edge < (starts[at + 1] ?? 0); edge++) {
        const source = sources[edge] ?? 0;
        if (live[source] === 1) continue;
        live[source] = 1;
        queue.push(source);
      }
    const stuck = live.indexOf(0);
    return stuck < 0 ? null : stuck;
  }
}

/** Ends early once it has found all of the `sought` violations, if any are given. */
export const search = <S>(model: Model<S>, sought: readonly string[] = []): Findings => {
  const graph = new Graph();
  const actions = new Set<string>();
  const violations = new Map<string, readonly string[]>();
  graph.enter(model.keyOf(model.initial), 0, '');
  graph.good.push(model.isGood(model.initial));
  let moves = 0;
  let level: S[] = [model.initial];
  let id = 0;
  while (level.length > 0) {
    const deeper: S[] = [];
    for (const state of level) {
      for (const move of model.movesOf(state)) {
        moves++;
        actions.add(move.action.split(' ')[0] ?? '');
        const to = graph.enter(model.keyOf(move.state), id, move.action);
        if (to.isNew) {
          deeper.push(move.state);
          graph.good.push(model.isGood(move.state));
        }
        if (!move.isFault) graph.edges.push(id, to.id);
        for (const kind of move.kinds)
          if (!violations.has(kind)) violations.set(kind, [...graph.traceTo(id), move.action]);
      }
      id++;
    }
    if (sought.length > 0 && sought.every((kind) => violations.has(kind)))
      return { states: graph.parents.length, moves, actions, violations };
    level = deeper;
  }
  const stuck = graph.firstStuck();
  if (stuck !== null) violations.set('stuck', graph.traceTo(stuck));
  return { states: graph.parents.length, moves, actions, violations };
};
