/**
 * Tests that each line of a register (a master's state file) stays intact, even though only one
 * page is written for a short frame (state update).
 */
import assert from 'node:assert/strict';
import fs, { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { UNKNOWN_MOUNT } from '../../../src/host/fs/mount/mount.ts';
import { supportsDirectReads, writeRequestBytesOf } from '../../../src/host/fs/mount/nfs.ts';
import { createRegisterFile } from '../../../src/host/fs/registers/register.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('a short register frame fully overwrites a previous longer frame', (context) => {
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

const CAPACITY = 2 * 4096;

/**
 * Writes 64 frames in quick succession, and checks the whole file after each. Returns the numbers
 * of write, truncate and sync calls.
 */
const writeBurst = (context: TestContext, writeRequestBytes: number, failingSync?: number) => {
  const path = join(temporaryDirectory(context), 'register');
  const register = createRegisterFile(path, {
    capacity: CAPACITY,
    syncMode: () => 'before',
    writeRequestBytes,
  });
  const writes = context.mock.method(fs, 'writeSync').mock;
  const truncations = context.mock.method(fs, 'ftruncateSync').mock;
  const syncs = context.mock.method(fs, 'fsyncSync', () => undefined).mock;
  if (failingSync !== undefined)
    syncs.mockImplementationOnce(() => {
      throw Object.assign(new Error('no space'), { code: 'ENOSPC', errno: -28, syscall: 'fsync' });
    }, failingSync);
  syncBuiltinESMExports();
  try {
    const lineOf = (text: string): string => `${text.padEnd(CAPACITY - 1)}\n`;
    const lines = [lineOf(''), lineOf('')];
    for (let sequence = 0; sequence < 64; sequence += 1) {
      const line = lineOf(`${sequence}`.repeat(sequence === 10 ? 3000 : 1));
      lines[sequence % 2] = line;
      register.write(Buffer.from(line), sequence, true);
      const expected = lines.join('') + '\0'.repeat(sequence % 32);
      assert.ok(readFileSync(path, 'utf8') === expected, `frame ${sequence}`);
    }
    return {
      writes: writes.callCount(),
      truncations: truncations.callCount(),
      syncs: syncs.callCount(),
    };
  } finally {
    context.mock.restoreAll();
    syncBuiltinESMExports();
    register.close();
  }
};

test('when a register is rewritten in quick succession, one write call usually both stores the frame and changes the file length @mutants', (context) => {
  assert.deepEqual(writeBurst(context, 65_536), { writes: 64, truncations: 3, syncs: 64 });
});

test('a register larger than one NFS write request is truncated after every frame', (context) => {
  assert.deepEqual(writeBurst(context, 2 * CAPACITY), { writes: 64, truncations: 64, syncs: 64 });
});

test('rapid register writes fall back to truncating the file if the disk is too full to extend it', (context) => {
  assert.deepEqual(writeBurst(context, 65_536, 1), { writes: 65, truncations: 64, syncs: 65 });
});

test('single-request I/O is enabled only on NFS, and direct NFSv4 reads require Linux 5', () => {
  const mounts = ['nfs', 'nfs4', 'cifs'].map((type) => ({
    ...UNKNOWN_MOUNT,
    type,
    options: 'rw,rsize=8192,wsize=65536',
  }));
  const supportOn = (kernel: string) => mounts.map((mount) => supportsDirectReads(mount, kernel));
  assert.deepEqual(mounts.map(writeRequestBytesOf), [65_536, 65_536, 0]);
  assert.deepEqual(supportOn('6.1.0'), [true, true, false]);
  assert.deepEqual(supportOn('4.15.0'), [true, false, false]);
});
