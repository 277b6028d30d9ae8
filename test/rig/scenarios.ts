/**
 * The scenarios that run on a rig (a test file system with two clients; see rig.ts): proving the
 * lock, running the demo job, killing a master, and recovering from injected faults.
 *
 * Each scenario returns its measurements in the form in which they are saved, and throws if a check
 * fails.
 */
import assert from 'node:assert/strict';
import type { Qualification } from '../../src/base/records/generated/qualification.ts';
import {
  doctor,
  lastWords,
  measureWords,
  publishedOf,
  qualificationIn,
  measureCalls,
  qualify,
  reportIn,
  slowJob,
  startMasters,
  verify,
  witnessed,
  type Job,
  type Published,
} from './jobs.ts';
import { waitFor, type Client, type Ended, type Rig, type Running } from './rig.ts';

const JOIN_SECONDS = 60;
/** The acceptable exit statuses for a master whose job may be finished by a later run. */
const RESUMABLE = [0, 75];
const isResumable = (status: number | null): boolean => RESUMABLE.includes(status ?? -1);

const statuses = (ends: readonly Ended[]): (number | null)[] => ends.map(({ status }) => status);
const words = (ends: readonly Ended[]): string => ends.map(lastWords).join(' | ');
const seconds = (durationMs: number): number => Math.round(durationMs / 10) / 100;

export const proveLock = async (rig: Rig, renewals: number): Promise<Qualification> => {
  const ends = await qualify(rig, { renewals, joinSeconds: JOIN_SECONDS });
  assert.deepEqual(statuses(ends), [0, 0], words(ends));
  const record = qualificationIn(ends[0] as Ended);
  assert.ok(record !== null, 'a record on standard output');
  assert.equal(record.verified, true);
  assert.equal(record.clients, 2, 'two clients of the file system');
  assert.equal(record.scope, 'cross-client-files-v1');
  assert.equal(record.syntheticTopology, false);
  // The first proof and the renewals.
  assert.equal(record.generations.length, renewals + 1);
  return record;
};

/**
 * The duration of each round trip in milliseconds, by method. If a method's writes stopped being
 * visible, only the earlier rounds are included.
 */
export interface WordTimes {
  readonly inPlace: readonly number[];
  readonly freshName: readonly number[];
  readonly exchange: readonly number[];
  readonly call: readonly number[];
}

interface Spread {
  readonly medianMs: number;
  readonly slowestMs: number;
}

export interface Latency {
  /** The write mode that the two masters chose automatically. */
  readonly carrier: string;
  /**
   * Round trips with plain file operations in each write mode. Null if a message was not visible
   * within 3 s.
   */
  readonly inPlace: Spread | null;
  readonly freshName: Spread | null;
  readonly exchange: Spread;
  /** The round trip of a call without side effects. */
  readonly call: Spread;
  /** The duration of the lock proof's renewals, excluding the initial proof. */
  readonly generation: Spread;
}

const WORDS_WANTED = 50;

const spreadOf = (values: readonly number[]): Spread => {
  const sorted = values.toSorted((a, b) => a - b);
  const rounded = (value: number): number => Math.round(value * 10) / 10;
  return {
    medianMs: rounded(sorted[Math.floor(sorted.length / 2)] ?? 0),
    slowestMs: rounded(sorted.at(-1) ?? 0),
  };
};

/**
 * Operations per second, measured in alternating time blocks. Sixteen operations run concurrently,
 * and those that arrive together share a sync.
 */
export interface CallRates {
  readonly blocks: readonly {
    /** Durable calls from one client to the other. */
    readonly calls: number;
    /** Plain appends of the same lines by the callee's process, to a growing file. */
    readonly growing: number;
    /** The same appends into preallocated space, which is how the call journal writes. */
    readonly roomy: number;
  }[];
}

export interface DurableCalls {
  readonly callsPerSecond: number;
  /** The rate of the faster append method. */
  readonly appendsPerSecond: number;
  /**
   * The ratio of the call rate to the faster append rate: its median, minimum and maximum over all
   * blocks.
   */
  readonly ratio: number;
  readonly ratioLeast: number;
  readonly ratioGreatest: number;
  readonly blocks: number;
}

export const seeDurableCalls = async (rig: Rig): Promise<DurableCalls> => {
  const { blocks } = await measureCalls(rig);
  const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);
  const middle = (values: readonly number[]): number =>
    ascending(values)[Math.floor(values.length / 2)] ?? 0;
  const appends = blocks.map(({ growing, roomy }) => Math.max(growing, roomy));
  const ratios = ascending(blocks.map(({ calls }, index) => calls / (appends[index] as number)));
  const rounded = (value: number | undefined): number => Math.round((value ?? 0) * 100) / 100;
  return {
    callsPerSecond: Math.round(middle(blocks.map(({ calls }) => calls))),
    appendsPerSecond: Math.round(middle(appends)),
    ratio: rounded(middle(ratios)),
    ratioLeast: rounded(ratios[0]),
    ratioGreatest: rounded(ratios.at(-1)),
    blocks: blocks.length,
  };
};

/**
 * Measures the latency between the two clients, alternating between plain files, exchanges and
 * calls. Also reports the duration of a lock proof.
 */
export const seeLatency = async (rig: Rig, qualification: Qualification): Promise<Latency> => {
  const { carrier, inPlace, freshName, exchange, call } = await measureWords(rig);
  const raw = (values: readonly number[]): Spread | null =>
    values.length < WORDS_WANTED ? null : spreadOf(values);
  return {
    carrier,
    inPlace: raw(inPlace),
    freshName: raw(freshName),
    exchange: spreadOf(exchange),
    call: spreadOf(call),
    generation: spreadOf(qualification.generations.slice(1).map(({ elapsedMs }) => elapsedMs)),
  };
};

export interface Refusal {
  readonly status: number;
  readonly message: string;
  readonly seconds: number;
  /** Whether the error message names the likely cause. */
  readonly namesCause: boolean;
}

export interface DoctorRecord {
  readonly verdict: string;
  readonly status: number;
  readonly findings: readonly string[];
}

export const seeDoctor = async (rig: Rig): Promise<DoctorRecord> => {
  const { verdict, exitCode, findings } = await doctor(rig.clients[0]);
  return { verdict, status: exitCode, findings: findings.map(({ code }) => code) };
};

export const seeRefusal = async (
  rig: Rig,
  { status, cause }: { readonly status: number; readonly cause: RegExp },
): Promise<Refusal> => {
  const from = performance.now();
  const ends = await qualify(rig, { renewals: 0, joinSeconds: 20 });
  const [first] = ends as [Ended];
  const reported = ends.map((end) => qualificationIn(end)?.error?.message ?? lastWords(end));
  assert.deepEqual(statuses(ends), [status, status], reported.join(' | '));
  return {
    status,
    message: reported[0] ?? '',
    seconds: seconds(first.endedAtMs - from),
    namesCause: reported.some((text) => cause.test(text)),
  };
};

/** Asserts the invariants of a finished job, regardless of any earlier faults. */
const checkFinished = async (client: Client, job: Job): Promise<Map<string, Published>> => {
  const published = await publishedOf(client, job);
  assert.equal(published.size, job.items, 'every item is published, once');
  const { exitCode, findings } = await verify(client, job);
  assert.deepEqual([exitCode, findings], [0, []], 'all records hold');
  return published;
};

export interface JobRecord {
  readonly items: number;
  readonly seconds: number;
  /**
   * The time from the first command's start to the last command's start. These are comparable
   * because all clients share this machine's clock.
   */
  readonly workSeconds?: number;
}

/** Runs a job to completion with one master on each client. */
export const doJob = async (rig: Rig, job: Job): Promise<JobRecord> => {
  const from = performance.now();
  const masters = await startMasters(rig.clients, job, 'whole');
  const ends = await Promise.all(masters.map(({ ended }) => ended));
  assert.deepEqual(statuses(ends), [0, 0], words(ends));
  const report = reportIn(ends[0] as Ended);
  assert.ok(report !== null, 'a report on standard output');
  const { verified, clients, masters: count, items, published, failed } = report;
  assert.deepEqual(
    { verified, clients, count, items, published, failed },
    { verified: true, clients: 2, count: 2, items: job.items, published: job.items, failed: 0 },
  );
  const starts = [...(await checkFinished(rig.clients[0], job)).values()].map(
    ({ startedAt }) => startedAt,
  );
  const workSeconds = seconds(Math.max(...starts) - Math.min(...starts));
  return {
    items,
    workSeconds,
    seconds: seconds(Math.max(...ends.map((end) => end.endedAtMs)) - from),
  };
};

/**
 * On a busy machine, a proof can also fail in the resuming run. That run is therefore retried after
 * status 70 or 75, as a user would do.
 */
const RESUMES_MAX = 3;

/**
 * Resumes a disrupted job. Asserts that published results are unchanged, the remaining items are
 * completed, and no command runs under a stale lease token.
 */
export const resume = async (
  clients: readonly Client[],
  all: readonly Client[],
  job: Job,
): Promise<{ readonly before: number; readonly again: number; readonly resumes: number }> => {
  const [client] = clients as [Client];
  const before = await publishedOf(client, job);
  let [ends, resumes]: [Ended[], number] = [[], 0];
  do {
    resumes += 1;
    const masters = await startMasters(clients, job, `resumed-${resumes}`);
    ends = await Promise.all(masters.map(({ ended }) => ended));
  } while (resumes < RESUMES_MAX && ends.every(({ status }) => status === 70 || status === 75));
  // On a busy machine, one master may be evicted and leave the remaining work to the other.
  assert.ok(
    ends.some(({ status }) => status === 0) && ends.every(({ status }) => isResumable(status)),
    `${statuses(ends).join(', ')}: ${words(ends)}`,
  );
  const after = await checkFinished(client, job);
  for (const [item, { text }] of before)
    assert.equal(after.get(item)?.text, text, 'what was published is never replaced');
  const lines = witnessed(all, job.name);
  const completed = new Set(
    lines.filter(({ what }) => what === 'end').map(({ item, token }) => `${item} ${token}`),
  );
  for (const { item, token } of after.values())
    assert.ok(completed.has(`${item} ${token}`), 'what is published ran to its end');
  const starts = lines.filter(({ what }) => what === 'start').map(({ item }) => item);
  const again = starts.length - new Set(starts).size;
  return { before: before.size, again, resumes };
};

export const untilUnderWay = async (
  rig: Rig,
  job: Job,
  masters: readonly Running[],
): Promise<void> => {
  const isUnderWay = async (): Promise<boolean> => {
    for (const master of masters)
      if (master.isOver()) throw new Error(`ended early: ${lastWords(await master.ended)}`);
    const both = rig.clients.every((client) => witnessed([client], job.name).length > 0);
    const done = witnessed(rig.clients, job.name).filter(({ what }) => what === 'end').length;
    return both && done >= job.items / 8;
  };
  await waitFor(isUnderWay, `${job.name} to be under way`, 120_000);
};

export interface KillRecord {
  /**
   * The surviving master's exit status: 0 if it took over and finished, or 75 if it stopped and the
   * job was resumed.
   */
  readonly survivor: number | null;
  readonly seconds: number;
  readonly publishedBefore: number;
  readonly executedAgain: number;
}

/** Only a master that hangs reaches this limit. */
const SURVIVOR_MS_MAX = 600_000;

/**
 * Kills the master on client `b` with SIGKILL. The master on client `a` must then finish or stop by
 * itself. The time taken is recorded but not checked, because model/takeover checks it in virtual
 * time.
 */
export const killMaster = async (rig: Rig, directory: string): Promise<KillRecord> => {
  const options = ['--member-ttl', '6', '--renew-interval', '0'];
  const job = slowJob(directory, 'kill', rig.isSlow ? 48 : 96, options);
  const masters = await startMasters(rig.clients, job, 'first');
  await untilUnderWay(rig, job, masters);
  const from = performance.now();
  const [survivor, victim] = masters as [Running, Running];
  await victim.kill();
  await waitFor(() => survivor.isOver(), 'the other master to end', SURVIVOR_MS_MAX);
  const ended = await survivor.ended;
  await victim.ended;
  assert.ok(isResumable(ended.status), `${ended.status}: ${lastWords(ended)}`);
  const { before, again } = await resume(rig.clients, rig.clients, job);
  return {
    survivor: ended.status,
    seconds: seconds(ended.endedAtMs - from),
    publishedBefore: before,
    executedAgain: again,
  };
};
