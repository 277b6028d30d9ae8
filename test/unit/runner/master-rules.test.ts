/** Explores every reachable state of a master's lifecycle, under every ordering of events. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  initialState,
  holdsWork,
  isExiting,
  publishedStateOf,
  stepMaster,
  jobStopOf,
  STOP_REQUESTS,
  type LifecycleEvent,
  type LifecycleState,
} from '../../../src/coordinator/lifecycle/rules/lifecycle.ts';

type Step = typeof stepMaster;

const cause = { code: 'E_CONTROL', message: 'why' };
const HAPPENINGS: readonly LifecycleEvent[] = [
  { kind: 'proved' },
  { kind: 'proof-lost', cause, untilMs: 10, expectsViewChange: true },
  { kind: 'proof-lost', cause, untilMs: 20, expectsViewChange: false },
  {
    kind: 'proof-lost',
    cause: { ...cause, code: 'E_EVICTED' },
    untilMs: 10,
    expectsViewChange: true,
  },
  { kind: 'superseded' },
  { kind: 'entered' },
  { kind: 'halted' },
  ...STOP_REQUESTS.map((stopRequest) => ({ kind: 'stop-requested', stopRequest }) as const),
  { kind: 'finished' },
  { kind: 'failed', cause },
  { kind: 'time', nowMs: 15 },
  { kind: 'time', nowMs: 30 },
];

/** Describes the first invariant that a transition violates, or returns '' if all hold. */
const faultOf = (before: LifecycleState, happening: LifecycleEvent, step: Step): string => {
  const { state, effects } = step(before, happening);
  const kinds = effects.map(({ kind }) => kind);
  if (STOP_REQUESTS.indexOf(state.stopRequest) < STOP_REQUESTS.indexOf(before.stopRequest))
    return 'a stopRequest was taken back';
  const isWorking = state.stage === 'working';
  if (kinds.includes('work') && !isWorking) return 'work begins without a proof';
  const isProved = before.stage === 'opening' && happening.kind === 'proved';
  if (isWorking && before.stage !== 'working' && !isProved) return 'it works without a proof';
  const isProofLost = happening.kind === 'proof-lost';
  if (state.mayPublish && !isProved && (!before.mayPublish || isProofLost))
    return 'it publishes without a proof';
  if (state.mayStart && !before.mayStart && !isProved) return 'it resumes without a proof';
  const mayBeEvicted = isProofLost && happening.cause.code === 'E_EVICTED';
  const mustPause = mayBeEvicted || isExiting(state) || (happening.kind === 'halted' && !isWorking);
  if (before.mayStart && state.mayStart === mustPause)
    return mustPause ? 'it goes on starting commands' : 'its workers wait for the control plane';
  if (before.mayStart && mustPause && state.stage !== 'finishing' && !kinds.includes('pause'))
    return 'the work is not told to pause';
  if (isWorking && before.stage !== 'working' && state.stopRequest !== 'none')
    if (kinds[0] !== 'drain' && kinds[0] !== 'kill') return 'an early stopRequest is forgotten';
  if (before.stage === 'failing' && !isExiting(state)) return 'it comes back to life';
  if ((state.stage === 'suspended') !== (state.suspension !== null))
    return 'a suspension has its cause and its end';
  if (kinds.includes('fail') !== (state.stage === 'failing' && before.stage !== 'failing'))
    return 'a failure is told once';
  if (state.hasWorked && !isExiting(state) && !holdsWork(state)) return 'its leases are forgotten';
  if (jobStopOf(state) !== null && publishedStateOf(state) === 'running')
    return 'a stop is not told';
  return '';
};

const search = (step: Step): { readonly states: number; readonly fault: string } => {
  const seen = new Set<string>();
  const open = [true, false].flatMap((mayChange) =>
    [true, false].map((isFounded) => initialState({ mayChange, isFounded })),
  );
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    const name = JSON.stringify(state);
    if (seen.has(name)) continue;
    seen.add(name);
    for (const happening of HAPPENINGS) {
      if (happening.kind === 'entered' && state.stage !== 'changing') continue;
      const fault = faultOf(state, happening, step);
      if (fault !== '') return { states: seen.size, fault };
      open.push(step(state, happening).state);
    }
  }
  return { states: seen.size, fault: '' };
};

test('in every event ordering, a master publishes results only while its proof is valid', () => {
  const { states, fault } = search(stepMaster);
  assert.equal(fault, '');
  assert.ok(states > 200, `${states} states`);
});

test("the exhaustive search of a master's event orderings finds a violation when its lifecycle rules are deliberately broken", () => {
  const changed =
    (change: (state: LifecycleState, happening: LifecycleEvent) => LifecycleState | null): Step =>
    (state, happening) => {
      const wrong = change(state, happening);
      return wrong === null ? stepMaster(state, happening) : { state: wrong, effects: [] };
    };
  const faults = [
    changed((state, { kind }) =>
      kind === 'proof-lost' && state.stage === 'working' ? { ...state, stage: 'opening' } : null,
    ),
    changed((state, { kind }) =>
      kind === 'proved' && state.stage === 'suspended'
        ? { ...state, stage: 'working', suspension: null, stopRequest: 'none' }
        : null,
    ),
    changed((state, { kind }) =>
      kind === 'superseded' && state.stage === 'failing' ? { ...state, stage: 'changing' } : null,
    ),
  ].map((step) => search(step).fault);
  assert.deepEqual(faults.includes(''), false, faults.join('; '));
});

test('a master that lost its proof stays suspended until the next view, or fails at its deadline', () => {
  const working = stepMaster(initialState({ mayChange: true, isFounded: true }), {
    kind: 'proved',
  });
  const doubted = { kind: 'proof-lost', cause, untilMs: 10, expectsViewChange: false } as const;
  const { state } = stepMaster(working.state, doubted);
  assert.equal(state.stage, 'suspended');
  assert.equal(stepMaster(state, { kind: 'time', nowMs: 9 }).state, state);
  assert.equal(stepMaster(state, { kind: 'time', nowMs: 10 }).state.stage, 'failing');
  assert.equal(stepMaster(state, { kind: 'superseded' }).state.stage, 'changing');
  // If the master was suspended in the meantime, its deadline counts from when it woke up.
  const later = stepMaster(state, { ...doubted, untilMs: 50 }).state;
  assert.equal(stepMaster(later, { kind: 'time', nowMs: 40 }).state, later);
});
