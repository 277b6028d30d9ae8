import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sealCanonical, sealText } from '../../../src/base/records/envelope.ts';
import {
  newFrameState,
  capacityOf,
  decodeLine,
  encodeLine,
  type FrameBody,
} from '../../../src/coordinator/members/rules/register.ts';
import { golden } from '../../support/golden.ts';
import { readRegister } from '../../support/read-register.ts';

const CAPACITY = 4096;

const body = (sequence: number, extra: Partial<FrameBody> = {}): FrameBody => ({
  schema: 'flockstep-frame-v1',
  ...newFrameState({ run: 'r', rank: 0, incarnation: '0'.repeat(32) }),
  heartbeat: sequence,
  ...extra,
  sequence,
});

const line = (sequence: number): Uint8Array => {
  const bytes = encodeLine(body(sequence), CAPACITY);
  assert.ok(bytes);
  return bytes;
};

/**
 * A register (a master's state file) after writes 1 to `sequence`, including the padding that
 * changes its length with each write.
 */
const file = (sequence: number): Buffer => {
  const bytes = Buffer.alloc(2 * CAPACITY + (sequence % 32));
  for (const each of [sequence - 1, sequence])
    if (each > 0) Buffer.from(line(each)).copy(bytes, (each % 2) * CAPACITY);
  return bytes;
};

test('P-10: readRegister returns the valid frame with the higher sequence number', () => {
  for (const sequence of [1, 2, 3, 64]) {
    const reading = readRegister(file(sequence));
    assert.equal(reading.kind, 'frame');
    assert.equal(reading.kind === 'frame' && reading.frame.sequence, sequence);
  }
});

test('P-11: a partial register write leaves the previous frame readable', () => {
  const before = file(7);
  const next = Buffer.from(line(8));
  for (let written = 0; written <= CAPACITY; written += 61) {
    const torn = Buffer.from(before);
    next.copy(torn, 0, 0, written);
    const reading = readRegister(torn);
    assert.equal(reading.kind, 'frame', `after ${written} bytes`);
    assert.ok(reading.kind === 'frame' && [7, 8].includes(reading.frame.sequence));
  }
});

test('P-11: a corrupted byte in the newest frame makes the reader fall back to the previous frame', () => {
  for (let at = 0; at < 700; at += 13) {
    const bytes = file(7);
    bytes[CAPACITY + at] = (bytes[CAPACITY + at] ?? 0) ^ 1;
    const reading = readRegister(bytes);
    assert.equal(reading.kind === 'frame' && reading.frame.sequence, 6, `byte ${at}`);
  }
});

test('readRegister distinguishes blank registers from damaged or unrecognized ones', (t) => {
  assert.equal(readRegister(Buffer.alloc(0)).kind, 'blank');
  assert.equal(readRegister(Buffer.alloc(2 * CAPACITY)).kind, 'blank');
  assert.equal(readRegister(Buffer.from('hello')).kind, 'damaged');
  assert.equal(decodeLine(Buffer.from('{"schema":"flockstep-frame-v9"}')).kind, 'damaged');
  const reading = decodeLine(Buffer.from('{"schema":"flockstep-frame-v9"}'));
  golden(t, reading.kind === 'damaged' ? reading.reason : '');
});

test('frames with non-canonical JSON (duplicate keys, whitespace, -0, 2^53+1) are rejected', () => {
  const good = sealText(body(5));
  assert.equal(decodeLine(Buffer.from(good)).kind, 'frame');
  for (const bad of [
    good.replace('"view":0', '"view":1,"view":0'),
    good.replace('"view":0', '"view": 0'),
    good.replace('"view":0', '"view":-0'),
    good.replace('"heartbeat":5', '"heartbeat":9007199254740993'),
    good.replace('"view":0', '"view":0,"extra":1'),
    good.slice(0, -1),
  ])
    assert.equal(decodeLine(Buffer.from(bad)).kind, 'damaged', bad.slice(0, 90));
});

test('register capacity is derived from the file size, and oversized frames are rejected', () => {
  for (let tail = 0; tail < 32; tail++) assert.equal(capacityOf(2 * CAPACITY + tail), CAPACITY);
  assert.equal(
    encodeLine(
      body(1, { failure: { failedGeneration: '0', code: 'E_X', text: 'x'.repeat(5000) } }),
      CAPACITY,
    ),
    null,
  );
});

test("P-4: decodeLine reuses the previous frame's state without changing the decoded result", () => {
  const sealed = (extra: object): string =>
    sealText({ ...body(1, { calls: [2] }), sequence: 2, ...extra });
  const first = decodeLine(Buffer.from(sealText(body(1, { calls: [1] }))));
  assert.ok(first.kind === 'frame');
  const good = sealed({});
  const next = decodeLine(Buffer.from(good), first.frame);
  assert.ok(next.kind === 'frame' && next.frame.carrier === first.frame.carrier);

  const unsealed = JSON.stringify(body(1, { calls: [2] }));
  const oddCalls = [
    '[ 2]',
    '[-0]',
    '[2],"view":7',
    '[2],"calls":[3]',
    '['.repeat(60_000) + ']'.repeat(60_000),
  ];
  const texts = [
    good,
    ...[0, -1, 1.5, '2', null, undefined, 2 ** 53].map((sequence) => sealed({ sequence })),
    ...[{ calls: null }, { calls: undefined }, { view: 7 }, { view: -1 }, { more: 1 }].map(sealed),
    ...oddCalls.map((calls) => sealCanonical(unsealed.replace('[2]', calls))),
    ...Array.from(good, (_, at) => `${good.slice(0, at)}3${good.slice(at + 1)}`),
  ];
  for (const bytes of texts.map((text) => Buffer.from(text)))
    assert.deepEqual(decodeLine(bytes, first.frame), decodeLine(bytes));
});
