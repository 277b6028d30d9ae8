/**
 * Tests the order in which an item's descendants (items created from its output) enter the
 * selection.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLog } from '../../../src/base/ports/log.ts';
import { ledgerCopy } from '../../../src/runner/ledger/copy.ts';
import { emptyShard } from '../../../src/runner/ledger/rules/ledger.ts';
import { Selector, type SelectorLedger } from '../../../src/runner/ledger/selection/selector.ts';
import { itemOf, newItem } from '../../support/ledger-world.ts';

/** Each item's output became the next item. The last one is pending. */
const CHAIN = [0, 1, 2, 3].map((index) => itemOf(index));

const filesOf = (item: string) =>
  Promise.resolve([{ name: 'next', sha256: CHAIN[CHAIN.indexOf(item) + 1] ?? '', bytes: 1 }]);

test('P-164: reselecting an input after a crash also selects its remaining descendants', async () => {
  for (let written = 0; written < CHAIN.length; written++) {
    const state = emptyShard('e'.repeat(64), 0, 1);
    const first = ledgerCopy([state], { view: 1, selection: 1, outdated: new Set() }, silentLog);
    await first.submit(0, { kind: 'add', items: [0, 1, 2, 3].map((index) => newItem(index)) });
    await first.submit(0, { kind: 'claim', count: 3 });
    for (const item of CHAIN.slice(0, -1)) {
      await first.submit(0, { kind: 'commit', item, token: 1, record: 'a'.repeat(64) });
      await first.submit(0, { kind: 'finish', item, token: 1 });
    }
    const ledger = ledgerCopy([state], { view: 2, selection: 2, outdated: new Set() }, silentLog);
    const name = (to: SelectorLedger) =>
      new Selector({ selection: 2, filesOf }, to).add([newItem(0)]);
    let left = written;
    const submit: SelectorLedger['submit'] = (...request) =>
      left-- > 0 ? ledger.submit(...request) : Promise.reject(new Error('crash'));
    await assert.rejects(name({ ...ledger, submit }), /crash/);
    await name(ledger);
    assert.deepEqual([state.earlier, [...state.pending]], [0, CHAIN.slice(-1)], `after ${written}`);
  }
});
