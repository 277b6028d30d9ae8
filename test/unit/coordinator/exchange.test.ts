import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { contributionOf, decisionOf } from '../../../src/coordinator/members/rules/exchange.ts';
import type { Frame } from '../../../src/base/records/record-kinds.ts';
import { openExchangeMasters, TOKEN } from '../support/exchange-masters.ts';

const openMasters = (test: TestContext, size: number, timeoutMs?: number) =>
  openExchangeMasters(test, size, { timeoutMs });

const word = (rank: number, text: string) => ({ rank, text });
const ok = (phase: string, size: number) => ({
  ok: true,
  payloads: Array.from({ length: size }, (_, rank) => word(rank, phase)),
});

describe('an exchange', () => {
  it("a file barrier delivers every master's message to all masters in each phase", async (test) => {
    const masters = await openMasters(test, 3);
    for (const phase of ['one', 'two'])
      for (const reported of await Promise.all(
        masters.map(({ exchange }, rank) => exchange(phase, word(rank, phase))),
      ))
        assert.deepEqual(reported.ok && { ok: true, payloads: reported.payloads }, ok(phase, 3));
  });

  it("when a file barrier fails, the previous phase's outcome stays available to slower masters", async (test) => {
    const [root, peer] = await openMasters(test, 2, 50);
    assert.ok(root && peer);
    await Promise.all([root, peer].map(({ exchange }, rank) => exchange('one', word(rank, 'one'))));
    const missed = await root.exchange('two', word(0, 'two'));
    assert.equal(missed.ok, false);
    assert.deepEqual(
      root.own.current.decision?.earlier.map(({ phase }) => phase),
      ['one'],
    );
  });

  it('a file barrier ignores messages with a different phase or proof token', () => {
    const contribution = { token: TOKEN, phase: 'one', payload: word(1, 'one'), ahead: [] };
    const frame = { contribution } as unknown as Frame;
    assert.deepEqual(contributionOf(frame, { token: TOKEN, phase: 'one' }), word(1, 'one'));
    assert.equal(contributionOf(frame, { token: TOKEN, phase: 'two' }), null);
    assert.equal(contributionOf(frame, { token: 'b2'.repeat(32), phase: 'one' }), null);
  });
});

describe('decisions from earlier exchange phases', () => {
  const records = [word(0, 'one'), word(1, 'one')];
  const decision = {
    token: TOKEN,
    phase: 'two',
    ok: false,
    error: 'broken',
    records: [],
    recordsDigest: '',
    earlier: [
      { phase: 'one', records, recordsDigest: '' },
      { phase: 'filed', records: [], recordsDigest: 'c3'.repeat(32) },
    ],
  };
  const frame = { decision } as unknown as Frame;
  const of = (phase: string, size = 2) => decisionOf(frame, { token: TOKEN, phase }, size);

  it("the outcomes of earlier file barriers can be read from the root master's frame after a later one fails", () => {
    assert.deepEqual(of('one'), { kind: 'records', records });
    assert.deepEqual(of('filed'), { kind: 'file', digest: 'c3'.repeat(32) });
    assert.deepEqual(of('two'), { kind: 'failed', error: 'broken', failureKind: 'other' });
    assert.equal(of('three'), null);
    assert.equal(of('one', 3)?.kind, 'failed', 'incomplete records are refused');
    assert.equal(decisionOf(frame, { token: 'b2'.repeat(32), phase: 'one' }, 2), null);
  });
});
