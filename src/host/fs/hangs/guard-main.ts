/**
 * The watchdog thread that guard.ts starts. It keeps running while the main event loop is blocked,
 * typically in a call to an unresponsive file server. It warns about the outage, and kills the
 * process if the call exceeds its deadline or the user asks to stop a second time, for example with
 * another Ctrl-C.
 */
import { workerData } from 'node:worker_threads';
import { OUTAGE_MS_MIN } from '../../../base/records/timing.ts';
import { BlockingCall } from './blocking-call.ts';
import { hangText, HANG_TICK_MS } from './deadline.ts';
import { killForHang, noticeLine, SLOTS, warnOfOutage, type GuardData } from './guard-shared.ts';
import { SignalCounter } from './signal-counter.ts';
import { printInBackground } from './background-print.ts';

/**
 * How long the process may take to exit after a second stop request during an outage, before it is
 * killed. This is in addition to the time that commands get between TERM and KILL.
 */
const STOP_MS_MAX = 3_000;

const { slots, blockingCall: memory } = workerData as GuardData;
const blockingCall = new BlockingCall(memory);
const readSlot = (slot: keyof typeof SLOTS): number => Atomics.load(slots, SLOTS[slot]);

let lastProgress = 0;
/** The time for which the event loop has been blocked. */
let blockedMs = 0;
/** If this process is an agent, the time since its client program exited. */
let orphanedMs = 0;
/** The time since the second stop request. */
let stoppingMs = 0;
/**
 * Counts stop signals while the main event loop is blocked and cannot handle them. Null otherwise.
 */
let signals: SignalCounter | null = null;
let hasAcknowledgedStop = false;

/**
 * Returns the main thread's current synchronous file call if the deadline applies to it, and null
 * otherwise. While a master is running, the deadline applies to every call. At other times, it
 * applies only to calls on the job's directories, because the process may legitimately block
 * elsewhere, for example while it waits for input.
 */
const guardedCall = (): BlockingCall['current'] => {
  const call = blockingCall.current;
  return call?.target.isWatched === true || readSlot('masters') > 0 ? call : null;
};

/**
 * Runs on each tick if the job waits out file server outages. Counts the stop signals that the
 * blocked event loop cannot handle, warns of an outage, and acknowledges the first stop request.
 */
const monitorOutage = (): void => {
  const call = guardedCall();
  if (blockedMs > 0 && (call !== null || readSlot('masters') > 0)) signals ??= new SignalCounter();
  else {
    signals?.close();
    signals = null;
  }
  const stopRequests = readSlot('stopRequests') + (signals?.count ?? 0);
  stoppingMs = stopRequests >= 2 ? stoppingMs + HANG_TICK_MS : 0;
  if (call === null || blockedMs < OUTAGE_MS_MIN) return;
  blockingCall.markSlow(blockedMs);
  const { failure } = blockingCall;
  warnOfOutage(slots, { call: call.name, path: call.target.path, waitedMs: blockedMs, ...failure });
  if (stopRequests !== 1 || hasAcknowledgedStop) return;
  hasAcknowledgedStop = true;
  printInBackground(
    noticeLine(slots, 'stopping once the file server responds; press Ctrl-C again to exit now'),
  );
};

const reasonToKill = (): string | null => {
  const deadlineMs = readSlot('deadlineMs');
  const call = blockingCall.current;
  const hang = call && hangText(call.name, call.target.path, blockedMs);
  if (blockedMs >= deadlineMs && guardedCall() !== null) return hang;
  if (blockedMs >= deadlineMs && readSlot('masters') > 0)
    return (
      `the main thread has been blocked for ${Math.floor(deadlineMs / 1000)} s, ` +
      'possibly by a file system that is not responding'
    );
  const isBlocked = blockedMs >= OUTAGE_MS_MIN;
  const isStopOverdue = stoppingMs >= readSlot('killGraceMs') + STOP_MS_MAX;
  // After a second stop request, kill at once if the event loop is blocked, because it cannot act
  // on the request. If it is running during an outage, first allow time for an orderly exit.
  if (isBlocked ? stoppingMs > 0 : readSlot('isOutage') === 1 && isStopOverdue)
    return 'a stop was requested, but the file server is not responding';
  if (orphanedMs === 0 || orphanedMs < readSlot('exitWithinMs')) return null;
  const exited = `the program that started this agent exited ${Math.floor(orphanedMs / 1000)} s ago`;
  return hang === null
    ? `shutdown is taking too long (${exited})`
    : `shutdown is taking too long (${exited}, and ${hang})`;
};

setInterval(() => {
  // The main thread is making progress if its timer has fired or it has begun another file call.
  const progress = readSlot('beats') + blockingCall.callsBegun;
  blockedMs = progress === lastProgress ? blockedMs + HANG_TICK_MS : 0;
  lastProgress = progress;
  if (readSlot('exitWithinMs') > 0) orphanedMs += HANG_TICK_MS;
  if (readSlot('ridesOutOutages') === 1) monitorOutage();
  const reason = reasonToKill();
  if (reason !== null) killForHang(reason, blockingCall.hold());
}, HANG_TICK_MS);
