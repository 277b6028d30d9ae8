/** The file of a register holds each line whole, although a short frame is written as one page. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRegisterFile } from '../../../src/host/fs/registers/register.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('short frames leave nothing of a long one before them', (context) => {
  const [path, capacity] = [join(temporaryDirectory(context), 'register'), 3 * 4096];
  const register = createRegisterFile(path, { capacity, syncMode: () => 'none' });
  context.after(() => register.close());
  for (const [sequence, length] of [9, 9, 8, 9000, 4097, 7, 4096, 6, 5].entries()) {
    const line = Buffer.from(`${`${sequence}`.repeat(length).padEnd(capacity - 1)}\n`);
    register.write(line, sequence);
    const start = (sequence % 2) * capacity;
    assert.ok(
      readFileSync(path)
        .subarray(start, start + capacity)
        .equals(line),
      `frame ${sequence}`,
    );
  }
});
