/**
 * Tests the activity summary that a master publishes for display. It must stay short regardless of
 * item names, and never prevent a heartbeat.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { truncateToJsonBytes } from '../../../src/base/strings/error-text.ts';
import { isFrame, whyFrame } from '../../../src/base/records/generated/frame.ts';
import { registerCapacityBytes } from '../../../src/base/records/limits.ts';
import { FRAME, type Frame } from '../../../src/base/records/record-kinds.ts';
import { OwnRegister } from '../../../src/coordinator/members/register.ts';
import {
  parseLatestRecord,
  newFrameState,
} from '../../../src/coordinator/members/rules/register.ts';
import { LatestFailures } from '../../../src/runner/master/latest-failures.ts';
import { totalBusyWorkers, WorkStatus } from '../../../src/runner/scheduler/work-status.ts';
import { amount } from '../../support/long.ts';

const jsonBytes = (text: string): number => Buffer.byteLength(JSON.stringify(text)) - 2;

test('truncateToJsonBytes respects the byte limit and leaves short text intact', () => {
  const texts = fc.oneof(fc.string({ unit: 'binary', maxLength: 200 }), fc.string());
  fc.assert(
    fc.property(texts, fc.integer({ min: 3, max: 60 }), fc.boolean(), (text, most, isEnd) => {
      const short = truncateToJsonBytes(text, most, isEnd ? 'end' : 'beginning');
      assert.ok(jsonBytes(short) <= most);
      const clean = text.replaceAll('\0', '?');
      if (jsonBytes(clean) <= most) return assert.equal(short, clean);
      const kept = isEnd ? short.slice(1) : short.slice(0, -1);
      assert.ok(isEnd ? clean.endsWith(kept) : clean.startsWith(kept));
    }),
    { seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1) },
  );
  assert.equal(truncateToJsonBytes('a/long/name-17.txt', 12, 'end'), '…me-17.txt');
});

const HOSTILE = '\u001b]0;owned\u0007\u{1f600}"\\'.repeat(400);
const clock = { now: () => 5_000, wall: () => 0, sleep: () => Promise.resolve() };

const FIRST = { item: 'a'.repeat(64), name: 'first' };

const busyWord = () => {
  const shown = new WorkStatus({ clock, pool: { size: 256 } as never });
  const item = { item: 'f'.repeat(64), name: HOSTILE };
  shown.noteStart(1, FIRST);
  for (let worker = 2; worker <= 300; worker += 1) shown.noteStart(worker, { ...item });
  for (let count = 0; count < 5; count += 1) shown.noteFailure(item, HOSTILE, HOSTILE);
  return { shown, word: shown.report(300) };
};

test("a master's status report stays within 800 bytes regardless of name and message length", () => {
  const { shown, word } = busyWord();
  assert.deepEqual([word.workers, word.busy, word.held], [256, 256, 300]);
  assert.deepEqual(word.slowest, { item: 'a'.repeat(12), name: 'first', ranMs: 0 });
  assert.deepEqual(
    word.failures.map(({ number }) => number),
    [4, 5],
  );
  shown.ended(1, FIRST);
  const bytes = Buffer.byteLength(JSON.stringify(shown.report(300)));
  assert.ok(bytes <= 800, `${bytes} bytes`);
});

test('a worker counts as busy between commands, but as idle if no next command starts', () => {
  let nowMs = 0;
  const shown = new WorkStatus({
    clock: { ...clock, now: () => nowMs },
    pool: { size: 2 } as never,
  });
  const item = { item: 'f'.repeat(64), name: 'x' };
  shown.noteStart(1, item);
  shown.noteStart(2, FIRST);
  nowMs = 5_000;
  shown.ended(1, item);
  assert.deepEqual([shown.busy(2), shown.busy(1)], [2, 1], 'it holds another item, or none');
  shown.noteStart(1, item);
  assert.equal(shown.busy(2), 2);
  shown.ended(1, item);
  shown.ended(2, FIRST);
  assert.equal(shown.busy(0), 0);
  nowMs += 2_000;
  assert.equal(shown.busy(2), 0, 'what it holds does not begin');
});

const work = (word: ReturnType<WorkStatus['report']>): NonNullable<Frame['work']> => ({
  idle: false,
  positions: Array<number>(64).fill(Number.MAX_SAFE_INTEGER),
  active: 300,
  unbegun: 0,
  published: 0,
  failed: 5,
  attempts: 5,
  imported: true,
  shown: word,
});

test('the root master totals the busy workers only once every master has reported', () => {
  const { word } = busyWord();
  const frames = [null, { work: work({ ...word, busy: 3 }) }, { work: work({ ...word, busy: 1 }) }];
  const peersOf = (ranks: readonly number[]) =>
    ({ ranks, frame: (rank: number) => frames[rank] ?? null }) as never;
  assert.equal(totalBusyWorkers(2, peersOf([1, 2])), 6);
  assert.equal(totalBusyWorkers(2, peersOf([])), 2);
  assert.equal(totalBusyWorkers(2, peersOf([1, 3])), null, 'one has said nothing yet');
});

test("when a master's state file is full, only the fields used for status display are omitted", () => {
  const capacity = registerCapacityBytes(2);
  const written: Uint8Array[] = [];
  const own = new OwnRegister({
    clock,
    capacity,
    memberTtlMs: 30_000,
    onError: (error) => assert.fail(String(error)),
    writer: { write: (line) => void written.push(Uint8Array.from(line)), close: () => undefined },
    initial: newFrameState({ run: 'r'.repeat(64), rank: 0, incarnation: '0'.repeat(32) }),
  });
  const frameOf = (): Frame => {
    const line = written.at(-1) ?? new Uint8Array();
    const opened = parseLatestRecord(Buffer.concat([line, line]), FRAME);
    assert.ok(opened?.ok === true && isFrame(opened.value), whyFrame());
    return opened.value;
  };
  const { word } = busyWord();
  own.note({ work: work(word) });
  own.flush();
  assert.deepEqual(frameOf().work?.shown, word);
  const contributionOf = (length: number) => ({
    token: 'a'.repeat(64),
    phase: 'p',
    ahead: [],
    payload: { text: 'x'.repeat(length) },
  });
  let length = 0;
  while (own.fits({ contribution: contributionOf(length + 1) })) length += 1;
  const contribution = contributionOf(length);
  own.note({ contribution });
  own.flush();
  const { shown, ...rest } = work(word);
  assert.deepEqual([frameOf().work, shown], [rest, word], 'the exchange comes first');
  assert.deepEqual(frameOf().contribution, contribution);
  own.setCallAnnouncer((room) =>
    room > 1_000 ? '' : assert.fail('announcements have the room of what is shown'),
  );
  own.note({ contribution: null });
  own.flush();
  assert.deepEqual(frameOf().work?.shown, word);
});

test("the root master keeps the job's ten most recent failures, without duplicates", () => {
  const failures = new LatestFailures();
  const failure = { item: 'a'.repeat(12), name: '', reason: '', said: '' };
  for (let number = 1; number <= 12; number += 1)
    for (const incarnation of ['a', 'b'])
      for (let again = 0; again < 2; again += 1) {
        const word = [number - 1, number].filter((each) => each > 0);
        const reported = word.map((each) => ({ number: each, ...failure, name: `${each}` }));
        failures.collect({ incarnation, host: incarnation }, reported, number);
      }
  const reported = failures.list(20);
  assert.deepEqual(
    reported.map(({ host, name, agoMs }) => `${host}${name} ${agoMs}`),
    [8, 9, 10, 11, 12].flatMap((each) => [`a${each} ${20 - each}`, `b${each} ${20 - each}`]),
  );
});
