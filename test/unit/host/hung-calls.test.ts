/** Tests how long a file system call may take before it counts as hung. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callDeadlineMs } from '../../../src/host/fs/hangs/deadline.ts';
import { CallTimer, type HostLoad } from '../../../src/host/fs/hangs/pool-watch.ts';

const MIB = 1024 ** 2;

/** The seconds after which a call with a deadline of 20 s counts as hung. */
const secondsUntilHung = (runningBytes: number, hostAt: (second: number) => HostLoad): number => {
  const wait = new CallTimer();
  for (; !wait.exceeds(20_000); wait.waitedMs += 1000)
    wait.noteLoad(1000, runningBytes, hostAt(wait.waitedMs / 1000));
  return wait.waitedMs / 1000;
};

test('the deadline for a hung file call exceeds the member TTL and is at least 20 s', () => {
  assert.equal(callDeadlineMs(30_000), 32_000);
  assert.equal(callDeadlineMs(2_000), 20_000);
});

test('the deadline for a hung file call grows by one second per MiB in flight', () => {
  const idle = (): HostLoad => ({ unwrittenBytes: 0, waitsForIo: false });
  assert.equal(secondsUntilHung(0, idle), 20);
  assert.equal(secondsUntilHung(100 * MIB, idle), 120);
});

test('dirty pages extend the deadline for a hung file call only while a thread is waiting for I/O', () => {
  const draining = (second: number): number => Math.max(0, 100 - 2 * second) * MIB;
  const until = (ioSeconds: number): number =>
    secondsUntilHung(0, (at) => ({ unwrittenBytes: draining(at), waitsForIo: at < ioSeconds }));
  assert.deepEqual([until(0), until(5), until(Infinity)], [20, 25, 120]);
});
