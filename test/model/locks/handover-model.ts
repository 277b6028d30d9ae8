/**
 * A model of one named lock that three members each take once, while views change. Every queueing
 * decision comes from the real `NamedLockTable`.
 *
 * The model has no clocks. Any member may be evicted at any time, and takes its next step however
 * late, so every host may sleep anywhere. It omits batches, deadlines and stale listings.
 */
import {
  NamedLockTable,
  type LockDecision,
  type QueuedRequest,
} from '../../../src/coordinator/group/locks/rules/table.ts';
import type { Model, Move } from '../slots/search.ts';

interface HandoverOptions {
  /** The members of view 1. Any other may join a later view, or found one alone. */
  readonly founders: readonly string[];
  readonly viewChanges: number;
  readonly losesReply: boolean;
  /** The deliberate bug, if any. */
  readonly bug?: 'trusts-own-view' | 'accepts-former-root' | 'new-root-starts-empty';
}

const IDS = ['a', 'b', 'c'];
const REQUEST = { serial: 1, key: 'lock', mayWait: true };

type Step = (table: NamedLockTable) => unknown;

/** A table cannot be copied, so a state has the steps that build it, and a summary for its key. */
interface Table {
  readonly reported: readonly QueuedRequest[];
  readonly steps: readonly Step[];
  readonly tokens: Readonly<Record<string, number | undefined>>;
  readonly lastToken: number;
}

interface Member {
  /** The last view that it has entered, or 0. */
  readonly view: number;
  readonly phase: 'asking' | 'queued' | 'holding' | 'releasing' | 'ended';
  readonly token: number | null;
  /** A reply in transit. It has no decision if it acknowledges the release. */
  readonly reply: { readonly root: string; readonly decision: LockDecision | null } | null;
  /** True if another member got the lock during this one's block. */
  readonly isOvertaken: boolean;
  readonly table: Table | null;
  /** The tokens that a new root has collected so far, by member. */
  readonly reports: Readonly<Record<string, number | null>>;
}

interface State {
  readonly views: readonly (readonly string[])[];
  readonly members: Readonly<Record<string, Member>>;
  readonly lastGranted: number;
  readonly hasLostReply: boolean;
}

const NEW: Member = {
  view: 0,
  phase: 'asking',
  token: null,
  reply: null,
  isOvertaken: false,
  table: null,
  reports: {},
};

const tableOf = (reported: readonly QueuedRequest[]): Table => ({
  reported,
  steps: [],
  tokens: Object.fromEntries(reported.map(({ member, token }) => [member, token])),
  lastToken: 0,
});

const build = ({ reported, steps }: Table): NamedLockTable => {
  const table = new NamedLockTable(reported);
  for (const step of steps) step(table);
  return table;
};

const memberOf = (state: State, id: string): Member => state.members[id] ?? NEW;
const idsIn = (state: State, view: number): readonly string[] => state.views[view - 1] ?? [];
const rootOf = (state: State, id: string): string =>
  idsIn(state, memberOf(state, id).view)[0] ?? '';

const patch = (state: State, id: string, change: Partial<Member>): State => ({
  ...state,
  members: { ...state.members, [id]: { ...memberOf(state, id), ...change } },
});

const move = (action: string, state: State, kinds: string[] = []): Move<State> => ({
  action,
  state,
  kinds,
  isFault: /^(evict|join|found|lose)/.test(action),
});

/** Root answers the member's call, whether or not a later view has replaced either of them. */
function* serve(state: State, id: string): Generator<Move<State>> {
  const { view, phase, reply } = memberOf(state, id);
  const root = rootOf(state, id);
  const { table, view: rootView } = memberOf(state, root);
  if (reply !== null || table === null || rootView < view) return;
  if (!idsIn(state, rootView).includes(id)) return;
  const answer = (decision: LockDecision | null, change: Partial<Table> = {}): State =>
    patch(patch(state, root, { table: { ...table, ...change } }), id, {
      reply: { root, decision },
    });
  const withStep = (step: Step, token: number | undefined): Partial<Table> => ({
    steps: [...table.steps, step],
    tokens: { ...table.tokens, [id]: token },
    lastToken: Math.max(table.lastToken, token ?? 0),
  });
  if (phase === 'asking') {
    const add = (real: NamedLockTable): LockDecision => real.add(id, REQUEST, rootView);
    const decision = add(build(table));
    const token = 'token' in decision ? decision.token : undefined;
    yield move(`add ${id}`, answer(decision, withStep(add, token)));
  } else if (phase === 'queued') {
    const [grant] = build(table).unconfirmedGrants(id);
    if (grant !== undefined) yield move(`watch ${id}`, answer(grant));
  } else if (phase === 'releasing') {
    const remove: Step = (real) => real.remove(id, REQUEST.serial);
    yield move(`remove ${id}`, answer(null, withStep(remove, undefined)));
  }
}

const grant = (before: State, id: string, token: number): Move<State> => {
  let state = { ...patch(before, id, { phase: 'holding', token }), lastGranted: token };
  const kinds = token > before.lastGranted ? [] : ['token fell'];
  for (const other of IDS.filter((each) => memberOf(before, each).phase === 'holding')) {
    if (idsIn(before, before.views.length).includes(other)) kinds.push('two holders');
    state = patch(state, other, { isOvertaken: true });
  }
  return move(`grant ${id}`, state, kinds);
};

function* accept(before: State, id: string, { bug }: HandoverOptions): Generator<Move<State>> {
  const { reply, view, isOvertaken } = memberOf(before, id);
  if (reply === null) return;
  const state = patch(before, id, { reply: null });
  if (!before.hasLostReply) yield move(`lose ${id}`, { ...state, hasLostReply: true });
  if (view < before.views.length && bug !== 'trusts-own-view') return;
  const { root, decision } = reply;
  if (root !== rootOf(before, id) && bug !== 'accepts-former-root')
    yield move(`discard ${id}`, state);
  else if (decision === null) {
    const kinds = isOvertaken ? ['lost block succeeded'] : [];
    yield move(`succeed ${id}`, patch(state, id, { phase: 'ended', token: null }), kinds);
  } else if (decision.state === 'granted') yield grant(state, id, decision.token);
  else if (decision.state === 'queued')
    yield move(`queue ${id}`, patch(state, id, { phase: 'queued', token: decision.token }));
}

function* enter(state: State, id: string): Generator<Move<State>> {
  const { view, table } = memberOf(state, id);
  const latest = state.views.length;
  const ids = idsIn(state, latest);
  if (view === latest || (view === 0 && !ids.includes(id))) return;
  if (!ids.includes(id))
    return yield move(`exit ${id}`, patch(state, id, { ...NEW, view: latest, phase: 'ended' }));
  const retained = table && {
    ...table,
    steps: [...table.steps, (real: NamedLockTable) => real.retainMembers(ids)],
    tokens: Object.fromEntries(ids.map((each) => [each, table.tokens[each]])),
  };
  yield move(`enter ${id}`, patch(state, id, { view: latest, table: retained }));
}

/** A new root collects the members' tokens, and then builds its table from them. */
function* rebuild(state: State, id: string, { bug }: HandoverOptions): Generator<Move<State>> {
  const { view, table, reports } = memberOf(state, id);
  if (table !== null || rootOf(state, id) !== id) return;
  const ids = bug === 'new-root-starts-empty' ? [] : idsIn(state, view);
  const missing = ids.filter((each) => !(each in reports));
  for (const each of missing) {
    const { token, view: entered } = memberOf(state, each);
    if (entered >= view && idsIn(state, entered).includes(each))
      yield move(`report ${each}`, patch(state, id, { reports: { ...reports, [each]: token } }));
  }
  if (missing.length > 0) return;
  const reported = ids.flatMap((member) => {
    const token = reports[member] ?? null;
    return token === null ? [] : [{ ...REQUEST, member, token }];
  });
  yield move(`rebuild ${id}`, patch(state, id, { table: tableOf(reported), reports: {} }));
}

function* changeView(
  state: State,
  id: string,
  { viewChanges }: HandoverOptions,
): Generator<Move<State>> {
  const ids = idsIn(state, state.views.length);
  const next = (...members: string[]): State => ({ ...state, views: [...state.views, members] });
  if (state.views.length > viewChanges) return;
  if (ids.includes(id) && ids.length > 1)
    yield move(`evict ${id}`, next(...ids.filter((each) => each !== id)));
  if (state.views.flat().includes(id)) return;
  yield move(`join ${id}`, next(...ids, id));
  const founder = { view: state.views.length + 1, table: tableOf([]) };
  yield move(`found ${id}`, patch(next(id), id, founder));
}

function* movesOf(state: State, id: string, options: HandoverOptions): Generator<Move<State>> {
  if (memberOf(state, id).phase === 'holding')
    yield move(`release ${id}`, patch(state, id, { phase: 'releasing', token: null }));
  yield* serve(state, id);
  yield* accept(state, id, options);
  yield* enter(state, id);
  yield* rebuild(state, id, options);
  yield* changeView(state, id, options);
}

const keyOf = ({ members, ...rest }: State): string =>
  JSON.stringify([
    rest,
    IDS.map((id) => {
      const { table, reports, ...member } = members[id] ?? NEW;
      const tokens = table && [table.lastToken, ...IDS.map((each) => table.tokens[each] ?? 0)];
      return [Object.values(member), tokens, IDS.map((each) => String(reports[each]))];
    }),
  ]);

export const handoverModel = (options: HandoverOptions): Model<State> => ({
  initial: {
    views: [options.founders],
    members: Object.fromEntries(
      options.founders.map((id, rank) => [
        id,
        { ...NEW, view: 1, table: rank === 0 ? tableOf([]) : null },
      ]),
    ),
    lastGranted: 0,
    hasLostReply: !options.losesReply,
  },
  keyOf,
  movesOf: (state) => IDS.flatMap((id) => [...movesOf(state, id, options)]),
  isGood: (state) =>
    idsIn(state, state.views.length).every((id) => memberOf(state, id).phase === 'ended'),
});
