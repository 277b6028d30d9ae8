/**
 * Tests which parts of a command's output `--max-output` keeps, and how the last line is extracted.
 */
import assert from 'node:assert/strict';
import { isUtf8 } from 'node:buffer';
import { test } from 'node:test';
import {
  MARKER_BYTES_MAX,
  TAIL_BYTES_MAX,
  cutMarker,
  lastLineOfCut,
  tailOf,
} from '../../../src/base/records/output-cut.ts';
import { OutputLimit } from '../../../src/host/workers/command/output-limit.ts';

const keep = (stream: Buffer, bytesMax: number, chunkBytes = stream.length): Buffer => {
  const limit = new OutputLimit(bytesMax);
  const parts: Buffer[] = [];
  for (let start = 0; start < stream.length; start += chunkBytes)
    parts.push(limit.push(stream.subarray(start, start + chunkBytes)));
  const kept = Buffer.concat([...parts, limit.end()]);
  assert.equal(limit.isCut, !kept.equals(stream));
  return kept;
};

const NUMBERS = Buffer.from(Array.from({ length: 40_000 }, (_, index) => `${index}\n`).join(''));

test('--max-output keeps short output whole, and otherwise keeps the head, a truncation marker and the tail', () => {
  for (const bytesMax of [1, 2, 511, 513, 65_535, 65_536, 65_537, 100_000]) {
    const tailBytes = Math.min(TAIL_BYTES_MAX, Math.max(512, bytesMax));
    const wholeMax = bytesMax + tailBytes + MARKER_BYTES_MAX;
    for (const chunkBytes of [7, 4096, 65_536, 1_000_000]) {
      for (const length of [0, bytesMax, bytesMax + 1, wholeMax]) {
        const stream = NUMBERS.subarray(0, length);
        assert.ok(keep(stream, bytesMax, chunkBytes).equals(stream));
      }
      for (const length of [wholeMax + 1, NUMBERS.length]) {
        const stream = NUMBERS.subarray(0, length);
        const marker = Buffer.from(cutMarker(length - bytesMax - tailBytes, tailBytes));
        const parts = [stream.subarray(0, bytesMax), marker, stream.subarray(-tailBytes)];
        const kept = keep(stream, bytesMax, chunkBytes);
        assert.ok(kept.equals(Buffer.concat(parts)) && kept.length < length);
      }
      assert.equal(lastLineOfCut(keep(NUMBERS, bytesMax, chunkBytes)), '39999');
    }
  }
  assert.ok(cutMarker(Number.MAX_SAFE_INTEGER, TAIL_BYTES_MAX).length <= MARKER_BYTES_MAX);
});

test('output is truncated at a UTF-8 character boundary', () => {
  const stream = Buffer.from('€😀'.repeat(1000));
  for (let bytesMax = 600; bytesMax < 608; bytesMax++) assert.ok(isUtf8(keep(stream, bytesMax)));
});

test('a last line that starts before the retained tail is prefixed with an ellipsis', () => {
  const stream = Buffer.from(`first\n${'x'.repeat(5000)}\n`);
  assert.match(lastLineOfCut(keep(stream, 10)), /^…x+$/);
});

test('no last line is reported for output cut by --max-output if its stored tail is missing or incomplete', () => {
  const kept = keep(NUMBERS, 1000);
  assert.equal(lastLineOfCut(NUMBERS.subarray(0, 1000)), '');
  assert.equal(lastLineOfCut(kept.subarray(0, -1)), '');
});

test('a truncation marker printed by the command itself is treated as ordinary output', () => {
  const own = cutMarker(5, 3);
  const stream = Buffer.concat([Buffer.from(own), NUMBERS, Buffer.from(`${own}verdict\n`)]);
  assert.equal(tailOf(keep(stream, 1000))?.length, 1000);
  assert.equal(lastLineOfCut(keep(stream, 1000)), 'verdict');
});
