/** Searches the interleavings of the lock on a path. path-lock-search.ts describes the model. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as rules from '../../src/host/lock/rules/protocol.ts';
import { isLong } from '../support/long.ts';
import { search, type Limits, type Rules } from './path-lock-search.ts';

const extra = isLong ? 1 : 0;
const STOPPED: Limits = { contenders: 2, clocks: 'stopped', faults: 3 + extra, heartbeats: 2 };
const ARBITRARY: Limits = { contenders: 2, clocks: 'arbitrary', faults: 2 + extra, heartbeats: 1 };
const TIDY: Limits = { contenders: 3, clocks: 'stopped', faults: 1, heartbeats: 0 };

const SEARCHES: Record<string, [Limits, string]> = {
  'P-360: blocks never overlap while clocks stand still': [
    STOPPED,
    'failed creation,failed claim,stale listing,lost reply,death,adoption,renamed,stale,released',
  ],
  'P-361: a confirmed release proves that the lock was held, whatever the clocks do': [
    ARBITRARY,
    'takeover,taken,recorded silence,released',
  ],
  'P-361: a deleted lock is never reported as released': [
    { ...STOPPED, faults: 2 + extra, heartbeats: 1, isDeletable: true },
    'deletion,deleted,taken',
  ],
  'P-362: waiters that give up and holders that die leave the lock free': [
    TIDY,
    'lost reply,death',
  ],
};

for (const [title, [limits, events]] of Object.entries(SEARCHES))
  test(title, (context) => {
    const { states, seen } = search(limits);
    context.diagnostic(`${states} states`);
    assert.deepEqual(
      events.split(',').filter((event) => !seen.has(event)),
      [],
    );
  });

test('the search finds deliberate bugs in the rules', () => {
  const bugs: [Partial<Rules>, Limits, RegExp][] = [
    [{ heartbeat: (held) => held }, STOPPED, /used twice/],
    [{ decide: () => 'claim' }, STOPPED, /overlap/],
    [{ abandon: (held) => rules.heartbeat(held) as never }, TIDY, /left held/],
    [
      {
        explainMiss: (held, listed) =>
          listed?.kind === 'free' ? 'released' : rules.explainMiss(held, listed),
      },
      ARBITRARY,
      /confirmed although/,
    ],
  ];
  for (const [bug, limits, message] of bugs)
    assert.throws(() => search(limits, { ...rules, ...bug }), message);
});
