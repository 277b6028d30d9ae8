/** Tests reading whole files by path, which polling relies on. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readRegularFile } from '../../../src/host/fs/read.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test("readRegularFile returns the buffer from the previous read only if the file's content is unchanged", (context) => {
  const path = join(temporaryDirectory(context), 'file');
  writeFileSync(path, 'first');
  const known = readRegularFile(path, 100);
  assert.ok(known !== null);
  assert.equal(readRegularFile(path, 100, known), known);
  for (const text of ['fIrst', 'first and more', 'fir', '']) {
    writeFileSync(path, text);
    const found = readRegularFile(path, 100, known);
    assert.notEqual(found, known);
    assert.equal(Buffer.from(found ?? []).toString(), text);
  }
  assert.equal(Buffer.from(known).toString(), 'first', 'nobody else writes into it');
});

test('readRegularFile reads files near its buffer size in full and rejects those over the limit', (context) => {
  const path = join(temporaryDirectory(context), 'file');
  const page = 64 * 1024;
  for (const bytes of [page - 1, page, page + 1, 3 * page]) {
    const content = Buffer.from(Array.from({ length: bytes }, (_, index) => index % 251));
    writeFileSync(path, content);
    for (const limit of [bytes, bytes + 1, 10 * page])
      assert.ok(content.equals(readRegularFile(path, limit) ?? Buffer.alloc(0)), `${bytes}`);
    assert.throws(() => readRegularFile(path, bytes - 1), { code: 'E_RECORD' });
  }
});
