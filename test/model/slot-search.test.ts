/**
 * Exhaustively searches two small models of the slot tables that prevent remote calls from running
 * twice. Correct variants must have no violation, and each deliberate bug must produce its expected
 * one. All decisions come from the real slot logic, which is wrapped to inject the bugs.
 *
 * - One slot: two sessions of two requests, three operations, two callee crashes (also during
 *   recovery), one lost file and one request file that reappears. Some variants replace one crash
 *   with a caller that gives up, a caller crash or an expired lease.
 * - Two slots: the slot limit is lowered and raised once, with two operations per slot and no
 *   crash.
 *
 * A state is `stuck` if no fault-free path from it completes every call. The models omit fairness,
 * message encoding, lease durations, group commit and the steps of CREATE_SESSION.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { resizeModel } from './slots/resize-model.ts';
import { RESIZE_ROWS } from './slots/resize-variants.ts';
import { restartModel } from './slots/restart-model.ts';
import { RESTART_ROWS } from './slots/restart-variants.ts';
import { search, type Findings } from './slots/search.ts';

/** Maps each kind of violation to the invariant that it breaks. */
const INVARIANTS: Readonly<Record<string, string>> = {
  'executed twice': 'at most one execution',
  'wrong reply': 'a reply is true',
  'acknowledged without effect': 'a reply is true',
  'replies differ': 'one reply for one request',
  'refusal moved the slot': 'a refusal changes nothing',
  'served from cache': 'a refusal changes nothing',
  'misordered to a correct requester': 'sequence numbers go up by one',
  'sequence jumped': 'sequence numbers go up by one',
  'over the bound': 'bounded state',
  'refused but executed': 'a refused request has no effect',
  'running after recovery': 'nothing runs after recovery',
  'id given twice': 'ids are unique',
  'life did not grow': 'ids are unique',
  'refused on retry': 'a retry gets its reply',
  'released too early': 'a retry gets its reply',
  stuck: 'every call ends',
  'record not released': 'every record is released',
};

/** All actions of the models. Each must occur in at least one search that finds no violation. */
const ACTIONS = [
  'new',
  'retry',
  'receive',
  'new-session',
  'give-up',
  'requester-crash',
  'pick',
  'intent',
  'commit',
  'commit-marked',
  'apply',
  'act',
  'record',
  'publish',
  'returned',
  'crash',
  'raise-life',
  'resolve',
  'redo',
  'serve',
  'expire',
  'lower',
  'raise',
  'lose',
  'return',
];

interface Expectation {
  readonly name: string;
  readonly published: { readonly states: number; readonly trace?: number } | null;
  readonly expected: readonly string[];
}

const falsified = new Set<string>();
const taken = new Set<string>();
let rowsRun = 0;

const tell = (context: TestContext, row: Expectation, findings: Findings): void => {
  const found = [...findings.violations].map(([kind, trace]) => `${kind} in ${trace.length}`);
  const others =
    row.published === null
      ? ''
      : `; published: ${row.published.states} states` +
        (row.published.trace === undefined ? '' : `, ${row.published.trace} steps`);
  context.diagnostic(`${findings.states} states; ${found.join(', ') || 'nothing found'}${others}`);
};

const judgeRow = (row: Expectation, findings: Findings): void => {
  rowsRun++;
  const { violations } = findings;
  if (row.expected.length === 0) {
    for (const [kind, trace] of violations) assert.fail(`${kind}: ${trace.join(', ')}`);
    for (const action of findings.actions) taken.add(action);
    return;
  }
  for (const kind of row.expected)
    assert.ok(violations.has(kind), `not found: ${kind}; found: ${[...violations.keys()].join()}`);
  for (const kind of violations.keys()) falsified.add(INVARIANTS[kind] ?? `no invariant: ${kind}`);
};

const register = (row: Expectation, run: () => Findings): void => {
  const verdict =
    row.expected.length === 0
      ? 'no invariant violation'
      : `the expected violations (${row.expected.join(', ')})`;
  void test(`an exhaustive search of RPC slot states finds ${verdict} in the protocol variant "${row.name}"`, (context) => {
    const findings = run();
    tell(context, row, findings);
    judgeRow(row, findings);
  });
};

for (const row of RESTART_ROWS)
  register(row, () => search(restartModel(row.variant), row.expected));
for (const row of RESIZE_ROWS) register(row, () => search(resizeModel(row.variant), row.expected));

void test('the exhaustive searches of RPC slot states together exercise every protocol action and detect a violation of every invariant', (context) => {
  if (rowsRun < RESTART_ROWS.length + RESIZE_ROWS.length)
    return context.skip('only when all rows have run');
  const invariants = new Set(Object.values(INVARIANTS));
  assert.deepEqual([...falsified].toSorted(), [...invariants].toSorted());
  assert.deepEqual([...taken].toSorted(), [...ACTIONS].toSorted());
});

void test('the exhaustive search of RPC slot states reports a state as stuck if only a fault can lead from it to a goal state', () => {
  // The graph is 0 -> 1 -> 2 -> 1, plus state 3, which can be entered (from 0) and left only
  // through a fault.
  const ways: readonly (readonly [number, number, boolean])[] = [
    [0, 1, false],
    [1, 2, false],
    [2, 1, false],
    [0, 3, true],
    [3, 2, true],
  ];
  const ring = (good: number): ReadonlyMap<string, readonly string[]> =>
    search<number>({
      initial: 0,
      keyOf: String,
      isGood: (state) => state === good,
      movesOf: (state) =>
        ways
          .filter(([from]) => from === state)
          .map(([, to, isFault]) => ({ action: `to ${to}`, isFault, state: to, kinds: [] })),
    }).violations;
  assert.deepEqual(ring(2).get('stuck'), ['to 3']);
  assert.deepEqual(ring(0).get('stuck'), ['to 1']);
});
