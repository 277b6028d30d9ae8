/**
 * Injects a fault into the file system under a job on both clients, heals it and resumes the job.
 *
 * A fault is handled safely if no item is published twice or replaced, every result ran to its end
 * under its own token, `verify` finds nothing, and every master ends with an expected status within its
 * bound. Surviving it takes more: see `outcomeOf`. A fault counts as detected at the first new view or
 * the first master that fails.
 */
import assert from 'node:assert/strict';
import { MEMBERSHIP_DEFAULTS } from '../../src/coordinator/members/options.ts';
import { lastWords, slowJob, startMasters, viewsOf, witnessed, type Job } from './jobs.ts';
import { resume, untilUnderWay } from './scenarios.ts';
import { sleep, type Ended, type Fault, type FaultName, type Rig, type Running } from './rig.ts';

interface Times {
  readonly ttlSeconds: number;
  readonly renewSeconds: number;
  /** Whoever is still there has noticed a fault by then, and has ended if it cannot go on. */
  readonly boundSeconds: number;
}

/** What a master says when its view waits for the next one, for 2 x TTL + cluster timeout at most. */
const SUSPENDED = /until the lock of the shared directory is proved again/;

const timesOf = (ttlSeconds: number, renewSeconds: number): Times => {
  // Silence for the TTL, a heartbeat, the slowest visibility measured, commands that are let die.
  const memberSeconds = ttlSeconds + 0.25 + 5 + 4;
  // The next renewal is due, does not come about within a third of the TTL, and all leave.
  const lockSeconds = renewSeconds * 1.1 + ttlSeconds / 3 + 4;
  const boundSeconds = Math.round(Math.max(memberSeconds, lockSeconds) * 10) / 10;
  return { ttlSeconds, renewSeconds, boundSeconds };
};

/** At the default interval, these short jobs would end before their first renewal. */
const RENEW_SECONDS = 20;

/** A TTL below the default would ask for quick failure. The manual recommends a longer one for CephFS. */
const timesFor = ({ hangsMs = 0 }: Rig): Times =>
  timesOf(Math.max(MEMBERSHIP_DEFAULTS.memberTtlMs, 2 * hangsMs) / 1_000, RENEW_SECONDS);

/** After a fault has ended, a client may still wait for TCP's backoff (120 s) and a grace period. */
const HEALED_SECONDS_MAX = 300;
/** The run that finishes the job afterwards, on whatever load the machine has. */
const RESUMED_SECONDS_MAX = 600;
const ITEMS = 240;
const ITEMS_SLOW = 64;
/**
 * 0 finished, 69 a directory cannot be used (read-only), 70 control lost, 75 stopped resumably. No fault
 * lasts as long as the outage timeout, so the watchdog must not kill a master.
 */
const HONEST = [0, 69, 70, 75];
const NOT_ENDED = 'did not end';

export interface FaultPlan {
  readonly name: string;
  readonly fault: FaultName;
  /** Null: until every master has ended, or the bound is over. */
  readonly holdSeconds: number | null;
  /** Nobody can go on as if nothing had happened. */
  readonly isNoticed: boolean;
}

/** What a file system may hide completely: its calls take longer. */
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
    // Last: the client does not come back.
    plan('client killed', 'client-kill', null),
  ];
  return plans.filter(({ fault }) => rig.faults[fault] !== undefined);
};

export interface MasterEnd {
  readonly client: string;
  /** Null: killed with its client, or by the rig because it did not end. */
  readonly status: number | null;
  /** After the fault began. */
  readonly seconds: number;
  readonly words: string;
  /** Its view waited for the next one. */
  readonly wasSuspended?: true;
}

export interface FaultRecord {
  readonly name: string;
  readonly what: string;
  /** Set when the record is saved. Records of 0.4.0 and earlier releases have no date. */
  readonly date?: string;
  /** From its begin; null when it was not taken back. */
  readonly healedAfterSeconds: number | null;
  /** First sign that anybody noticed: a new view, or a master that ended other than with 0. */
  readonly detectedAfterSeconds: number | null;
  readonly boundSeconds: number;
  readonly ttlSeconds: number;
  readonly renewSeconds: number;
  readonly masters: readonly MasterEnd[];
  readonly publishedBeforeResume: number;
  readonly executedAgain: number;
  /** Runs that it took to finish the job afterwards. */
  readonly resumes?: number;
  /** What did not hold; empty is what is wanted. */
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
/** Null for a master that has not ended although nothing was executed any more for a while. */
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

/** When a second view was first seen on the client that is not at fault. */
const watchViews = (rig: Rig, job: Job): { stop: () => Promise<number | null> } => {
  let seenAtMs: number | null = null;
  let stopped = false;
  const watch = async (): Promise<void> => {
    while (!stopped && seenAtMs === null) {
      // It hangs while the server does not answer, and then says nothing.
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
  // A restart undoes itself; a killed client stays away.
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

/** Every master that ended by its own must have done so honestly, and in time. */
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
      // One that finished may have had work for longer.
      return status !== 0 && seconds > limitSeconds
        ? [`master on ${client} stopped after ${seconds} s, the bound is ${limitSeconds} s`]
        : [];
    });

/**
 * First sign that anybody noticed, up to the time by which somebody must have: what comes later has
 * other causes.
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
  // Calls that hung return when the fault ends: who meets it then counts from there.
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

/** The record of a fault that could not be brought about, or whose job did not get under way. */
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
