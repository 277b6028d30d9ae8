/**
 * Tests reading a record that appears in a directory listing: the reader waits for its content,
 * reports it as damaged, or detects its removal.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../../src/base/ports/clock.ts';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import { readRecord, readUnlessRemoved } from '../../../src/base/async/record-reader.ts';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { ABORT } from '../../../src/base/records/record-kinds.ts';

const PATH = 'aborts/1.json';

/**
 * A fake clock and directory in which the record is listed during `listedMs`, and readable from
 * `readableMs` on.
 */
const portsOf = (about: { listedMs: [number, number]; readableMs: number; bytes: Uint8Array }) => {
  let nowMs = 0;
  const clock = {
    now: () => nowMs,
    sleep: async (ms: number) => {
      nowMs += ms;
    },
  } as unknown as Clock;
  const [fromMs, toMs] = about.listedMs;
  const directory = {
    hostPath: (path: string) => `/shared/${path}`,
    listFresh: () => (nowMs >= fromMs && nowMs < toMs ? ['1.json', '2.json'] : ['2.json']),
    readFresh: () => (nowMs >= about.readableMs ? about.bytes : null),
  } as unknown as SharedDirectory;
  return { clock, directory };
};

const record = sealRecord({
  schema: 'flockstep-abort-v1',
  epoch: 'e'.repeat(64),
  view: 1,
  incarnation: 'a'.repeat(32),
  rank: 0,
  failedGeneration: '0',
  code: 'E_CONTROL',
  text: 'the lock failed',
});

/** Longer than a CephFS client takes to see changes made by other clients. */
const LATE_MS = 8_000;

test('readRecord waits for a file that is listed but not yet readable', async () => {
  const about = { listedMs: [0, Infinity] as [number, number], readableMs: LATE_MS, bytes: record };
  for (const read of [readRecord, readUnlessRemoved])
    assert.equal((await read(portsOf(about), PATH, ABORT))?.text, 'the lock failed');
});

test('readRecord waits for a file that initially appears empty', async () => {
  const ports = portsOf({ listedMs: [0, Infinity], readableMs: 0, bytes: record });
  const directory = {
    ...ports.directory,
    readFresh: () => (ports.clock.now() >= LATE_MS ? record : Buffer.alloc(0)),
  };
  assert.equal((await readRecord({ ...ports, directory }, PATH, ABORT)).text, 'the lock failed');
});

test('an incomplete record is reported promptly', async () => {
  const bytes = record.subarray(0, 40);
  const ports = portsOf({ listedMs: [0, Infinity], readableMs: 0, bytes });
  await assert.rejects(readRecord(ports, PATH, ABORT), { code: 'E_RECORD' });
  assert.ok(ports.clock.now() < 3_000);
});

test('a listed record that stays unreadable is reported as damaged', async () => {
  const about = { listedMs: [0, Infinity] as [number, number], bytes: Buffer.from('{') };
  for (const read of [readRecord, readUnlessRemoved])
    for (const readableMs of [0, Infinity])
      await assert.rejects(read(portsOf({ ...about, readableMs }), PATH, ABORT), {
        code: 'E_RECORD',
      });
});

test('readUnlessRemoved returns null for a removed record, whereas readRecord throws', async () => {
  const about = { listedMs: [0, 100] as [number, number], readableMs: Infinity, bytes: record };
  assert.equal(await readUnlessRemoved(portsOf(about), PATH, ABORT), null);
  await assert.rejects(readRecord(portsOf(about), PATH, ABORT), { code: 'E_RECORD' });
});

test('a damaged record is reported even if its directory no longer lists it', async () => {
  const about = { listedMs: [0, 0] as [number, number], readableMs: 0, bytes: Buffer.from('{') };
  await assert.rejects(readUnlessRemoved(portsOf(about), PATH, ABORT), { code: 'E_RECORD' });
});
