/** The plan is a pure function of facts, and a run reruns exactly what it advises. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ItemState } from '../../../src/base/records/items/item.ts';
import { planItem, rerunDecisionOf, type PlanFacts } from '../../../src/runner/plan/plan.ts';

const ITEM = 'a'.repeat(64);
const TOKEN = 3;
const NO_FACTS: PlanFacts = {
  changes: new Map(),
  verdicts: new Map(),
  losses: new Map(),
  misfits: new Map(),
  predecessors: new Map(),
  revisions: [],
  states: [],
};

const stateOf = (phase: ItemState['phase']): ItemState =>
  ({ phase, grants: TOKEN, round: 1, attempts: phase === 'pending' ? 0 : 1 }) as ItemState;

const about = <Value>(value: Value): Map<string, Value> => new Map([[ITEM, value]]);
const editedFile = (token: number): Partial<PlanFacts> => ({
  verdicts: about({ token, edited: ['fit.py'] }),
});
const loss = (state: 'lost' | 'freed', change?: 'edited' | 'deleted'): Partial<PlanFacts> => ({
  losses: about({ token: TOKEN, loss: { state, reason: '', ...(change && { change }) } }),
});
const revision = (round: number, edited: string[]): Partial<PlanFacts> => ({
  changes: new Map([[round, { edited, before: 'old' }]]),
});
const limit = (token: number): Partial<PlanFacts> => ({ misfits: about({ token, reason: '' }) });
const UPDATED_TOOL: Partial<PlanFacts> = {
  ...revision(1, ['sh']),
  isTool: (name) => name === 'sh',
};

const CASES: [string, ItemState['phase'], Partial<PlanFacts>, string][] = [
  ['no change', 'done', {}, 'up-to-date'],
  ['an edited file', 'done', editedFile(TOKEN), 'outdated rerun-changed touch'],
  ['a file edited before a later attempt', 'done', editedFile(TOKEN - 1), 'up-to-date'],
  ['a new command', 'done', revision(1, []), 'outdated rerun-changed touch'],
  ["a change since another item's revision", 'done', revision(2, []), 'up-to-date'],
  ['an edited program', 'done', revision(1, ['fit.py']), 'outdated rerun-changed touch'],
  [
    'an edited program that the attempt has already used',
    'done',
    { ...revision(1, ['fit.py']), verdicts: about({ token: TOKEN, edited: [] }) },
    'up-to-date',
  ],
  ['a new limit', 'done', limit(TOKEN), 'outdated rerun-changed'],
  ['a limit that concerned an earlier attempt', 'done', limit(TOKEN - 1), 'up-to-date'],
  ['lost output', 'done', loss('lost'), 'lost rerun-changed'],
  ['edited output', 'done', loss('lost', 'edited'), 'edited rerun-changed touch'],
  ['freed output', 'done', loss('freed'), 'freed'],
  [
    'freed output and an edited file',
    'done',
    { ...loss('freed'), ...editedFile(TOKEN) },
    'outdated rerun-changed',
  ],
  ['no change', 'failed', {}, 'failed retry-failed'],
  ['an edited file', 'failed', editedFile(TOKEN), 'failed rerun-changed run'],
  ['a new limit', 'failed', limit(TOKEN), 'failed rerun-changed'],
  ['an updated tool', 'failed', UPDATED_TOOL, 'failed rerun-changed'],
  ['an updated tool', 'done', UPDATED_TOOL, 'up-to-date rerun-changed touch'],
  [
    'an updated tool and an edited script',
    'done',
    { ...UPDATED_TOOL, ...revision(1, ['sh', 'fit.py']) },
    'outdated rerun-changed touch',
  ],
  ['deleted output', 'done', loss('lost', 'deleted'), 'lost rerun-changed touch-only'],
  ['a new command', 'pending', revision(1, []), 'waiting run'],
];

for (const [what, phase, found, expected] of CASES)
  test(`the plan of a ${phase} item after ${what} is: ${expected}`, () => {
    const [facts, item] = [{ ...NO_FACTS, ...found }, stateOf(phase)];
    const { state, remedies } = planItem(ITEM, item, facts);
    assert.equal([state, ...remedies].join(' '), expected);
    assert.equal(rerunDecisionOf(facts)(ITEM, item), expected.includes('rerun-changed'));
  });
