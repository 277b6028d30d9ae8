import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LineSplitter } from '../../../src/base/strings/lines.ts';

test('LineSplitter handles every chunk size and drops only overlong lines', () => {
  const text = Buffer.from('one\ntwé\n\n12345678\n123456789\nnext\nno end');
  for (let size = 1; size <= text.length; size++) {
    const lines: (string | null)[] = [];
    const lengths: number[] = [];
    const splitter = new LineSplitter((line, bytes) => {
      lines.push(line);
      lengths.push(bytes);
    }, 8);
    const reused = Buffer.alloc(size);
    for (let at = 0; at < text.length; at += size)
      splitter.push(reused.subarray(0, text.copy(reused, 0, at)));
    assert.deepEqual(lines, ['one', 'twé', '', '12345678', null, 'next'], `chunks of ${size}`);
    assert.deepEqual(lengths, [3, 4, 0, 8, 9, 4]);
    splitter.flush();
    splitter.flush();
    assert.deepEqual(lines.slice(6), ['no end']);
  }
});
