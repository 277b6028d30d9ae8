import assert from 'node:assert/strict';
import { statSync, type BigIntStats } from 'node:fs';
import { test } from 'node:test';
import { changeBetween, isSameFile, isUnchanged } from '../../../src/host/fs/file-stamp.ts';
import { matchesStamp } from '../../../src/base/records/items/stamp.ts';

const base = statSync(import.meta.filename, { bigint: true });
const status = (fields: Partial<BigIntStats>): BigIntStats => ({ ...base, ...fields });

test('adjacent 64-bit inode numbers are treated as different files', () => {
  for (const ino of [144115205255725057n, -(2n ** 63n)]) {
    assert.ok(isSameFile(status({ ino }), status({ ino })));
    assert.ok(!isSameFile(status({ ino }), status({ ino: ino + 1n })));
    assert.equal(changeBetween(status({ ino }), status({ ino: ino + 1n })), 'written');
  }
});

test('a new ctime counts as a change unless the link count or mode also changed', () => {
  const ctimeNs = base.ctimeNs + 1n;
  assert.ok(!isUnchanged(base, status({ ctimeNs })));
  assert.ok(isUnchanged(base, status({ ctimeNs, nlink: base.nlink + 1n })));
  assert.ok(isUnchanged(base, status({ ctimeNs, mode: 0n })));
  assert.ok(!isUnchanged(base, status({ ctimeNs, mode: 0n, mtimeNs: 1n })));
});

test('a file counts as unchanged if its mtime merely lost precision, but not if its size or mtime otherwise differs', () => {
  const stored = { bytes: 3, modifiedNs: '7123456789' };
  for (const modifiedNs of ['7123456789', '7123456700', '7123456000', '7000000000']) {
    assert.ok(matchesStamp(stored, { bytes: 3, modifiedNs }), modifiedNs);
    assert.ok(!matchesStamp(stored, { bytes: 4, modifiedNs }), modifiedNs);
  }
  for (const modifiedNs of ['7123456788', '7123456790', '7100000000', '6000000000', '8000000000'])
    assert.ok(!matchesStamp(stored, { bytes: 3, modifiedNs }), modifiedNs);
});
