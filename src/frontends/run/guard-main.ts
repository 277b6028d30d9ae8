/** The thread of guard.ts. It ends the process when neither the event loop nor a file call moves. */
import { workerData } from 'node:worker_threads';
import { BlockingCall } from '../../host/fs/hangs/blocking-call.ts';
import { hangText, TICK_MS } from '../../host/fs/hangs/deadline.ts';
import { killForHang, SLOTS, type GuardData } from './guard-shared.ts';

const { slots, blockingCall: memory } = workerData as GuardData;
const blockingCall = new BlockingCall(memory);
const read = (slot: keyof typeof SLOTS): number => Atomics.load(slots, SLOTS[slot]);

const causeOfEnd = (quietMs: number, overdueMs: number): string | null => {
  const deadlineMs = read('deadlineMs');
  const seconds = Math.floor(deadlineMs / 1000);
  const call = blockingCall.current;
  if (quietMs >= deadlineMs && call !== null && (call.target.isWatched || read('masters') > 0))
    return hangText(call.name, call.target.path, quietMs);
  if (quietMs >= deadlineMs && read('masters') > 0)
    return `this master has been stuck for ${seconds} s`;
  if (overdueMs < deadlineMs) return null;
  const pending = call === null ? '' : `, and ${hangText(call.name, call.target.path, quietMs)}`;
  return `the program of this agent exited ${seconds} s ago${pending}`;
};

const never = new Int32Array(new SharedArrayBuffer(4));
let [seen, quietMs, overdueMs] = [0, 0, 0];
let cause: string | null = null;
while (cause === null) {
  Atomics.wait(never, 0, 0, TICK_MS);
  const progress = read('beats') + blockingCall.begun;
  quietMs = progress === seen ? quietMs + TICK_MS : 0;
  seen = progress;
  if (read('mustExit') === 1) overdueMs += TICK_MS;
  cause = causeOfEnd(quietMs, overdueMs);
}
killForHang(cause, blockingCall.hold());
