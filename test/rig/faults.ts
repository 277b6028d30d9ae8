/**
 * Injects a file system fault while a job runs on both clients of a rig (a test file system; see
 * rig.ts), then repairs the fault and resumes the job.
 *
 * A fault is handled safely if:
 * - no result is published twice or replaced;
 * - every result comes from a command that ran to completion under that result's lease token;
 * - `verify` finds no problems;
 * - every master exits with an expected status within its time limit.
 *
 * Surviving a fault is a stricter condition: see `outcomeOf`. A fault counts as detected when a new
 * view appears or a master fails, whichever comes first.
 */
import assert from 'node:assert/strict';
import { MEMBERSHIP_DEFAULTS } from '../../src/coordinator/members/options.ts';
import { lastWords, slowJob, startMasters, viewsOf, witnessed, type Job } from './jobs.ts';
import { resume, untilUnderWay } from './scenarios.ts';
import { sleep, type Ended, type Fault, type FaultName, type Rig, type Running } from './rig.ts';

interface Times {
  readonly ttlSeconds: number;
  readonly renewSeconds: number;
  /**
   * The time within which every surviving master must detect a fault, and exit if it cannot
   * continue.
   */
  readonly boundSeconds: number;
}

/**
 * The message that a master logs when it suspends work until the next view. It waits at most twice
 * the TTL plus the cluster timeout.
 */
const SUSPENDED = /until the shared directory passes the lock test again/;

const timesOf = (ttlSeconds: number, renewSeconds: number): Times => {
  // The sum of the TTL, one heartbeat, the longest measured delay before a write is visible, and
  // the time for commands to terminate.
  const memberSeconds = ttlSeconds + 0.25 + 5 + 4;
  // The sum of the time until the next renewal, its timeout of a third of the TTL, and the time for
  // all masters to exit.
  const lockSeconds = renewSeconds * 1.1 + ttlSeconds / 3 + 4;
  const boundSeconds = Math.round(Math.max(memberSeconds, lockSeconds) * 10) / 10;
  return { ttlSeconds, renewSeconds, boundSeconds };
};

/** At the default interval, these short jobs would end before their first renewal. */
const RENEW_SECONDS = 20;

/**
 * Returns the time limits for a rig. The TTL is never below the default, because flockstep takes a
 * shorter one as a request to fail quickly. It is longer if the rig's file operations can hang for
 * a long time, as the manual recommends for CephFS.
 */
const timesFor = ({ hangsMs = 0 }: Rig): Times =>
  timesOf(Math.max(MEMBERSHIP_DEFAULTS.memberTtlMs, 2 * hangsMs) / 1_000, RENEW_SECONDS);

/** After a fault has ended, a client may still wait for TCP's backoff (120 s) and a grace period. */
const HEALED_SECONDS_MAX = 300;
/**
 * The time limit for the run that finishes the job after the fault. It allows for a heavily loaded
 * machine.
 */
const RESUMED_SECONDS_MAX = 600;
const ITEMS = 240;
const ITEMS_SLOW = 64;
/**
 * The acceptable exit statuses: 0 (finished), 69 (unusable directory, such as a read-only one), 70
 * (coordination lost) and 75 (stopped, resumable). No fault lasts as long as the outage timeout, so
 * the watchdog must not kill a master.
 */
const HONEST = [0, 69, 70, 75];
const NOT_ENDED = 'did not end';

export interface FaultPlan {
  readonly name: string;
  readonly fault: FaultName;
  /**
   * How long the fault lasts. If null, it lasts until every master has exited or the time limit
   * expires.
   */
  readonly holdSeconds: number | null;
  /** Whether the fault is severe enough that the masters must detect it. */
  readonly isNoticed: boolean;
}

/** Faults that a file system may mask completely, so that operations merely take longer. */
const UNNOTICED: readonly FaultName[] = ['server-restart', 'server-pause'];

export const plansOf = (rig: Rig): FaultPlan[] => {
  const lockSeconds = (rig.lockLeaseMs ?? 20_000) / 1_000;
  const longer = Math.max(lockSeconds * 2, timesFor(rig).ttlSeconds * 2);
  const plan = (name: string, fault: FaultName, holdSeconds: number | null): FaultPlan => ({
    name,
    fault,
    holdSeconds,
    isNoticed: !UNNOTICED.includes(fault) && (holdSeconds === null || holdSeconds === longer),
  });
  const plans = [
    plan('partition of 3 s', 'partition', 3),
    plan(`partition of ${longer} s`, 'partition', longer),
    plan('server restarted', 'server-restart', null),
    plan('server paused for 5 s', 'server-pause', 5),
    plan('server paused for 45 s', 'server-pause', 45),
    plan('disk full', 'disk-full', null),
    plan('read-only', 'read-only', null),
    // This must be last, because the killed client does not come back.
    plan('client killed', 'client-kill', null),
  ];
  return plans.filter(({ fault }) => rig.faults[fault] !== undefined);
};

export interface MasterEnd {
  readonly client: string;
  /** Null if the master was killed, either with its client or because it failed to exit. */
  readonly status: number | null;
  /** The time from the start of the fault until the master exited. */
  readonly seconds: number;
  readonly words: string;
  /** Set if the master suspended work to wait for a new view. */
  readonly wasSuspended?: true;
}

export interface FaultRecord {
  readonly name: string;
  readonly what: string;
  /** Set when the record is saved. Records of 0.4.0 and earlier releases have no date. */
  readonly date?: string;
  /** The time from the start of the fault until it was repaired, or null if it never was. */
  readonly healedAfterSeconds: number | null;
  /**
   * The time until the first sign of detection: a new view, or a master exiting with a non-zero
   * status.
   */
  readonly detectedAfterSeconds: number | null;
  readonly boundSeconds: number;
  readonly ttlSeconds: number;
  readonly renewSeconds: number;
  readonly masters: readonly MasterEnd[];
  readonly publishedBeforeResume: number;
  readonly executedAgain: number;
  /** The number of runs needed to finish the job after the fault. */
  readonly resumes?: number;
  /** The requirements that were violated. Empty on success. */
  readonly violations: readonly string[];
}

export type Outcome = 'survived' | 'finished' | 'resumed' | 'failed';

/**
 * - `survived`: every master exited with status 0, and no command was restarted.
 * - `finished`: a master completed the job, but another was lost or a command was restarted.
 * - `resumed`: the run ended, and a later one completed the job.
 */
export const outcomeOf = ({
  masters,
  executedAgain,
  violations,
}: Pick<FaultRecord, 'masters' | 'executedAgain' | 'violations'>): Outcome => {
  if (violations.length > 0) return 'failed';
  const successes = masters.filter(({ status }) => status === 0).length;
  if (successes === 0) return 'resumed';
  return successes === masters.length && executedAgain === 0 ? 'survived' : 'finished';
};

const rounded = (durationMs: number): number => Math.max(0, Math.round(durationMs / 100) / 10);
/**
 * Waits for the masters to exit. Returns null for any that is still running after
 * HEALED_SECONDS_MAX without progress.
 */
const patiently = (
  masters: readonly Running[],
  progress: () => number,
): Promise<(Ended | null)[]> => {
  const until = async (ended: Promise<Ended>): Promise<Ended | null> => {
    let [seen, atMs] = [progress(), performance.now()];
    let end: Ended | null = null;
    void ended.then((reported) => (end = reported));
    while (end === null && performance.now() - atMs < HEALED_SECONDS_MAX * 1_000) {
      await sleep(200);
      const now = progress();
      if (now !== seen) [seen, atMs] = [now, performance.now()];
    }
    return end;
  };
  return Promise.all(masters.map(({ ended }) => until(ended)));
};

/**
 * Polls the unaffected client for a second view. `stop` returns the time at which it was first
 * seen.
 */
const watchViews = (rig: Rig, job: Job): { stop: () => Promise<number | null> } => {
  let seenAtMs: number | null = null;
  let stopped = false;
  const watch = async (): Promise<void> => {
    while (!stopped && seenAtMs === null) {
      // The listing hangs while the server is unresponsive, so give up on it after 5 seconds.
      const views = await Promise.race([viewsOf(rig.clients[1], job).catch(() => 0), sleep(5_000)]);
      if ((views ?? 0) > 1) seenAtMs = performance.now();
      await sleep(250);
    }
  };
  const watching = watch();
  return {
    stop: async () => {
      stopped = true;
      await watching;
      return seenAtMs;
    },
  };
};

interface Inflicted {
  readonly fromMs: number;
  readonly healedAfterMs: number | null;
  readonly ends: readonly (Ended | null)[];
}

const inflict = async (
  fault: Fault,
  holdSeconds: number,
  isHeld: boolean,
  { masters, progress }: { readonly masters: readonly Running[]; readonly progress: () => number },
): Promise<Inflicted> => {
  const beganMs = performance.now();
  await fault.begin();
  const begunMs = performance.now();
  const fromMs = fault.countsFromBegun === true ? begunMs : beganMs;
  const all = Promise.all(masters.map(({ ended }) => ended));
  const holdMs = holdSeconds * 1_000;
  if (isHeld) await sleep(Math.max(0, holdMs - (performance.now() - fromMs)));
  else if (fault.heal !== null) await Promise.race([all, sleep(holdMs)]);
  // A server restart needs no repair step, whereas a killed client never recovers.
  const isOver = fault.heal === null && fault.kills === undefined;
  let healedAfterMs = isOver ? begunMs - fromMs : null;
  if (fault.heal !== null) {
    await fault.heal();
    healedAfterMs = performance.now() - fromMs;
  }
  const ends = await patiently(masters, progress);
  return { fromMs, healedAfterMs, ends };
};

const endOf = (client: string, end: Ended | null, fromMs: number): MasterEnd => ({
  client,
  status: end?.status ?? null,
  seconds: rounded((end?.endedAtMs ?? performance.now()) - fromMs),
  words: end === null ? NOT_ENDED : end.status === 0 ? '' : lastWords(end),
  ...(end !== null && SUSPENDED.test(end.stderr) ? { wasSuspended: true } : {}),
});

/**
 * Checks that every master that was not killed exited with an acceptable status, within its time
 * limit.
 */
const violationsOf = (
  masters: readonly MasterEnd[],
  killed: readonly string[],
  limits: {
    readonly ownSeconds: number;
    readonly suspendedSeconds: number;
  },
): string[] =>
  masters
    .filter(({ client }) => !killed.includes(client))
    .flatMap(({ client, status, seconds, words, wasSuspended }) => {
      if (!HONEST.includes(status ?? -1))
        return [`master on ${client}: ${words === NOT_ENDED ? words : `${status}: ${words}`}`];
      const waitedSeconds = wasSuspended === true ? limits.suspendedSeconds : 0;
      const limitSeconds = waitedSeconds + limits.ownSeconds;
      // The limit does not apply to a successful master, which may simply have had more work.
      return status !== 0 && seconds > limitSeconds
        ? [`master on ${client} stopped after ${seconds} s, the bound is ${limitSeconds} s`]
        : [];
    });

/**
 * Returns the time of the first sign that the fault was detected. Signs after `untilSeconds` are
 * ignored, because they have other causes.
 */
const detectionOf = (
  reported: readonly MasterEnd[],
  about: {
    readonly viewSeconds: number | null;
    readonly killed: readonly string[];
    readonly untilSeconds: number;
  },
): number | null => {
  const ends = reported
    .filter(({ client, status }) => !about.killed.includes(client) && status !== 0)
    .map(({ seconds }) => seconds);
  const signs = about.viewSeconds === null ? ends : [...ends, about.viewSeconds];
  const first = Math.min(Infinity, ...signs);
  return first <= about.untilSeconds ? first : null;
};

export const runFault = async (
  rig: Rig,
  directory: string,
  plan: FaultPlan,
): Promise<FaultRecord> => {
  const fault = rig.faults[plan.fault];
  assert.ok(fault !== undefined, `the rig has ${plan.fault}`);
  const times = timesFor(rig);
  const { ttlSeconds, renewSeconds, boundSeconds } = times;
  const ttl = ['--member-ttl', `${ttlSeconds}`, '--renew-interval', `${renewSeconds}`];
  const job = slowJob(
    directory,
    plan.name.replaceAll(/[^a-z0-9]+/g, '-'),
    rig.isSlow ? ITEMS_SLOW : ITEMS,
    ttl,
  );
  const masters = await startMasters(rig.clients, job, 'first');
  await untilUnderWay(rig, job, masters);
  const views = watchViews(rig, job);
  const { fromMs, healedAfterMs, ends } = await inflict(
    fault,
    plan.holdSeconds ?? boundSeconds + 5,
    plan.holdSeconds !== null,
    { masters, progress: () => witnessed(rig.clients, job.name).length },
  );
  const viewAtMs = await views.stop();
  const reported = ends.map((end, index) => endOf(rig.clients[index]?.name ?? '', end, fromMs));
  for (const [index, end] of ends.entries()) if (end === null) await masters[index]?.kill();
  const killed = fault.kills ?? [];
  const healed = healedAfterMs === null ? null : rounded(healedAfterMs);
  // Count the limit from the repair, because a master whose operations hung can react only once
  // they return.
  const ownSeconds = (healed ?? 0) + boundSeconds;
  const suspendedSeconds = 2 * ttlSeconds + MEMBERSHIP_DEFAULTS.clusterTimeoutMs / 1_000;
  const violations = violationsOf(reported, killed, { ownSeconds, suspendedSeconds });
  const detectedAfterSeconds = detectionOf(reported, {
    viewSeconds: viewAtMs === null ? null : rounded(viewAtMs - fromMs),
    killed,
    untilSeconds: ownSeconds,
  });
  if (plan.isNoticed && detectedAfterSeconds === null)
    violations.push(`nobody noticed within ${ownSeconds} s`);
  const living = rig.clients.filter(({ name }) => !killed.includes(name));
  const tooLate = async (): Promise<never> => {
    await sleep(RESUMED_SECONDS_MAX * 1_000);
    throw new Error(`the resumed run did not end within ${RESUMED_SECONDS_MAX} s`);
  };
  const after = await Promise.race([resume(living, rig.clients, job), tooLate()]).catch(
    (error: unknown) => {
      violations.push(`afterwards: ${(error as Error).message}`);
      return { before: -1, again: -1, resumes: 0 };
    },
  );
  return {
    name: plan.name,
    what: fault.what,
    healedAfterSeconds: healed,
    detectedAfterSeconds,
    ...times,
    masters: reported,
    publishedBeforeResume: after.before,
    executedAgain: after.again,
    resumes: after.resumes,
    violations,
  };
};

/** Returns the record for a fault that could not be injected, or whose job failed to start. */
export const notRun = (rig: Rig, plan: FaultPlan, why: string): FaultRecord => ({
  name: plan.name,
  what: `not done: ${why.slice(0, 300)}`,
  healedAfterSeconds: null,
  detectedAfterSeconds: null,
  ...timesFor(rig),
  masters: [],
  publishedBeforeResume: 0,
  executedAgain: 0,
  violations: ['not done'],
});
