/**
 * Explores every interleaving of three members that change their view up to three times [P-170,
 * P-171, P-174]. Two of them may die, any member may wrongly presume another dead, and both the
 * creation and the reading of views may be delayed.
 *
 * The invariants are:
 * - No two views have the same number.
 * - Each view is derived from its predecessor.
 * - A dropped member never writes to the ledger after a newer view has.
 * - In every state, each live member of the latest view can make progress alone, regardless of
 *   which others have died.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { View } from '../../src/base/records/generated/view.ts';
import {
  neededChange,
  validateViewTransition,
} from '../../src/coordinator/members/rules/view-change.ts';

type Variant =
  'right' | 'overwrites' | 'claims first' | 'ledger admits anybody' | 'proposes blindly';

const MASTERS = [0, 1, 2];
const VIEWS_MAX = 3;
const DEATHS_MAX = 2;
const name = (index: number): string => String(index).repeat(32);

interface Master {
  readonly state: 'live' | 'dead' | 'evicted';
  /** The view that this master believes is current. */
  readonly view: number;
  /** A view that this master has prepared but not yet stored. */
  readonly proposal: View | null;
}

interface State {
  readonly views: readonly View[];
  readonly masters: readonly Master[];
  /** The view of the newest transaction in the ledger. */
  readonly ledger: number;
  /**
   * The master that has announced that it will create the next view. Used only by `claims first`, a
   * deliberately flawed variant of the protocol in which no other master may then propose a view.
   */
  readonly claim: number | null;
}

const founded: View = {
  schema: 'flockstep-view-v1',
  epoch: 'e'.repeat(64),
  view: 1,
  run: 'r',
  previous: '',
  configuration: 'c'.repeat(64),
  digest: '1',
  members: MASTERS.map((index) => ({
    rank: index,
    incarnation: name(index),
    capacity: 4096,
    host: 'h',
    pid: 1,
  })),
  cause: { kind: 'founded', joined: MASTERS.map(name), left: [], evicted: [] },
};

const names = (view: View | undefined, index: number): boolean =>
  view?.members.some(({ incarnation }) => incarnation === name(index)) ?? false;

const proposalOf = (before: View, self: number, lost: number): View | null => {
  const members = before.members.map((member) => ({
    member,
    state: member.incarnation === name(lost) ? ('lost' as const) : ('here' as const),
  }));
  const change = neededChange({ members, joiners: [], needsProof: false });
  if (change === null) return null;
  const { epoch, run, configuration, schema, digest: previous } = before;
  const view = before.view + 1;
  const digest = `${previous}/${self}-${lost}`;
  const { members: next, cause } = change;
  return { schema, epoch, view, run, previous, configuration, members: [...next], cause, digest };
};

const replace = <T>(list: readonly T[], index: number, value: T): T[] =>
  list.map((each, at) => (at === index ? value : each));

/** Returns all successor states, or a description of a violated invariant. */
const stepsOf = (state: State, variant: Variant): State[] | string => {
  const next: State[] = [];
  const { views, masters, ledger, claim } = state;
  const deaths = masters.filter(({ state: each }) => each === 'dead').length;
  for (const [self, master] of masters.entries()) {
    if (master.state !== 'live') continue;
    const put = (changes: Partial<Master>, more: Partial<State> = {}): number =>
      next.push({ ...state, ...more, masters: replace(masters, self, { ...master, ...changes }) });
    if (deaths < DEATHS_MAX) put({ state: 'dead', proposal: null });
    // A read may be stale, so it can return any of the newer views.
    for (let number = master.view + 1; number <= views.length; number++)
      if (names(views[number - 1], self)) put({ view: number, proposal: null });
      else put({ state: 'evicted', proposal: null });
    const believed = views[master.view - 1];
    if (believed === undefined) return 'a believed view is gone';
    if (master.proposal === null && master.view < VIEWS_MAX) {
      const mayClaim = claim === null || claim === self;
      if (variant !== 'claims first' || mayClaim)
        for (const lost of MASTERS.filter((other) => other !== self)) {
          const proposal = proposalOf(believed, self, lost);
          const more = variant === 'claims first' ? { claim: self } : {};
          if (proposal !== null) put({ proposal }, more);
        }
    }
    if (master.proposal !== null) {
      const { view } = master.proposal;
      const isFree = views.length < view;
      const number = variant === 'proposes blindly' ? views.length + 1 : view;
      if (number === view ? isFree || variant === 'overwrites' : number <= VIEWS_MAX) {
        const linked = { ...master.proposal, view: number };
        const fault = validateViewTransition(views[number - 2] ?? founded, linked);
        if (fault !== null) return `view ${number}: ${fault}`;
        const kept = [...views.slice(0, number - 1), linked, ...views.slice(number)];
        put({ proposal: null }, { views: kept, claim: null });
      } else put({ proposal: null });
    }
    // Try a transaction. The ledger rejects writers from older views, and non-members.
    const admits = variant === 'ledger admits anybody' || master.view >= ledger;
    if (admits) {
      if (!names(views[ledger - 1], self) && master.view <= ledger)
        return `master ${self} acts, and view ${ledger} goes on without it`;
      if (master.view > ledger) put({}, { ledger: master.view });
    }
  }
  return next;
};

/** Whether this member can create the next view while all others do nothing. */
const canGoOn = (from: State, self: number, variant: Variant): boolean => {
  const open: State[] = [from];
  const seen = new Set<string>([keyOf(from)]);
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    if (state.views.length > from.views.length) return true;
    const next = stepsOf(state, variant);
    if (typeof next === 'string') return true;
    for (const after of next) {
      const isOwn = after.masters.every(
        (each, index) => index === self || each === from.masters[index],
      );
      const key = keyOf(after);
      if (!isOwn || after.masters[self]?.state !== 'live' || seen.has(key)) continue;
      seen.add(key);
      open.push(after);
    }
  }
  return false;
};

/** Whether some live member of the latest view is unable to drop another member on its own. */
const isBlocked = (state: State, variant: Variant): boolean => {
  const { views, masters } = state;
  const latest = views.at(-1);
  if (latest === undefined || latest.view >= VIEWS_MAX || latest.members.length < 2) return false;
  return MASTERS.some(
    (self) =>
      masters[self]?.state === 'live' && names(latest, self) && !canGoOn(state, self, variant),
  );
};

const digests = (value: unknown): unknown =>
  Array.isArray(value) ? value.map(digests) : ((value as View | null)?.digest ?? null);

const keyOf = (state: State): string =>
  JSON.stringify(state, (field, value: unknown) =>
    field === 'views' || field === 'proposal' ? digests(value) : value,
  );

const search = (variant: Variant): { readonly states: number; readonly fault: string } => {
  const first: State = {
    views: [founded],
    masters: MASTERS.map(() => ({ state: 'live', view: 1, proposal: null })),
    ledger: 1,
    claim: null,
  };
  const seen = new Set<string>([keyOf(first)]);
  const open: State[] = [first];
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    if (isBlocked(state, variant))
      return { states: seen.size, fault: 'a dead creator blocks the next view' };
    const next = stepsOf(state, variant);
    if (typeof next === 'string') return { states: seen.size, fault: next };
    for (const after of next) {
      const changed = state.views.find(({ digest }, at) => after.views[at]?.digest !== digest);
      if (changed !== undefined)
        return { states: seen.size, fault: `number ${changed.view} has two views` };
      const key = keyOf(after);
      if (seen.has(key)) continue;
      seen.add(key);
      open.push(after);
    }
  }
  return { states: seen.size, fault: '' };
};

test('P-170, P-171, P-174 view changes are safe in every interleaving of three members', (context) => {
  const { states, fault } = search('right');
  context.diagnostic(`${states} states`);
  assert.equal(fault, '');
  assert.ok(states > 1_000);
});

for (const [variant, says] of [
  ['overwrites', /number \d has two views/],
  ['claims first', /dead creator blocks/],
  ['ledger admits anybody', /acts, and view \d goes on without it/],
  ['proposes blindly', /this file or views\/\d+\.json is corrupt/],
] as const)
  test(`an exhaustive search of view changes finds a violation in the deliberately flawed protocol variant "${variant}"`, () => {
    assert.match(search(variant).fault, says);
  });
