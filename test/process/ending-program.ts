/**
 * A test program that uses the library to run masters and shut them down in the scenario NAME. Run
 * `ending-program.js NAME` in an empty working directory.
 *
 * The process must exit by itself: it never calls `process.exit`, and every timeout that could end
 * it is far longer than the test waits.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  defineProcedure,
  join,
  openHost,
  openQualificationHost,
  runMaster,
  runQualification,
  type CallResult,
  type Calls,
  type HostOptions,
  type MasterControl,
  type MasterOptions,
  type MasterOutcome,
} from 'flockstep';
import { startCluster, type ClusterOptions, type TestCluster } from 'flockstep/testing';
import { childrenOf } from '../support/processes.ts';

const LONG_MS = 600_000;
const LIMITS = {
  timeoutMs: LONG_MS,
  joinTimeoutMs: LONG_MS,
  clusterTimeoutMs: LONG_MS,
  shutdownGraceMs: LONG_MS,
};
const WATCHED = { watch: true };
const JOINING = { join: { anyRun: true }, memberTtlMs: 8000 };
/** Runs until it is killed, or until the test has removed its directory. */
const COMMAND = ['sh', '-c', 'echo >started; while [ -e started ]; do sleep 0.1; done', 'sh', '{}'];

const until = async (condition: () => boolean): Promise<void> => {
  while (!condition()) await sleep(10);
};

const master = async (
  given: Partial<MasterOptions>,
  control: MasterControl,
  host: Partial<HostOptions> = {},
): Promise<MasterOutcome> => {
  mkdirSync('in', { recursive: true });
  if (!existsSync('in/a')) writeFileSync('in/a', 'a');
  const options = { ...LIMITS, command: COMMAND, workers: 1, run: 'ending', ...given };
  const ports = await openHost({ input: 'in', output: 'out', create: true, ...host }, options);
  return runMaster(options, ports, control);
};

/**
 * Starts a master that watches its input directory, and has it call a procedure that never returns.
 */
const callingMaster = async (
  given: Partial<MasterOptions>,
  control: MasterControl,
): Promise<{ outcome: Promise<MasterOutcome>; answer: Promise<CallResult> }> => {
  let isCalled = false;
  const procedure = await defineProcedure({
    name: 'test.hang',
    effect: 'none',
    arguments: { type: 'object' },
    result: { type: 'object' },
    deadlineMs: LONG_MS,
    run: () => new Promise(() => (isCalled = true)),
  });
  const opened: Calls[] = [];
  const calls = { procedures: [procedure], onOpen: (each: Calls) => void opened.push(each) };
  const outcome = master({ command: ['true', '{}'], ...given }, { ...control, calls }, WATCHED);
  await until(() => opened.length > 0);
  const [own] = opened as [Calls];
  const answer = own.call(own.endpoint, 'test.hang', {}, { deadlineMs: LONG_MS });
  await until(() => isCalled);
  return { outcome, answer };
};

const inDirectory = (options: ClusterOptions): Promise<TestCluster> =>
  startCluster({ directory: resolve('cluster'), options: LIMITS, ...options });

const codeOf = async (outcome: Promise<{ error: { code: string } | null }>): Promise<unknown> =>
  (await outcome).error?.code;

const AGENT = { ...LIMITS, dir: resolve('job'), output: resolve('out'), create: true };

const ENDINGS: Readonly<Record<string, () => Promise<void>>> = {
  'a master is stopped while its command runs': async () => {
    const now = new AbortController();
    const outcome = master({ maxTime: { ms: LONG_MS, why: 'test' } }, { now: now.signal }, WATCHED);
    await until(() => existsSync('started'));
    now.abort();
    assert.equal(await codeOf(outcome), 'E_INTERRUPTED');
  },

  'a master is stopped before it starts': async () => {
    assert.equal(await codeOf(master({}, { drain: AbortSignal.abort() })), 'E_INTERRUPTED');
  },

  'a master is stopped while it waits for the others': async () => {
    const drain = new AbortController();
    const control = { drain: drain.signal, onEvent: () => drain.abort() };
    assert.equal(await codeOf(master({ size: 2, rank: 0 }, control)), 'E_INTERRUPTED');
  },

  'a master leaves a watched job with a call under way': async () => {
    const [leave, stop] = [new AbortController(), new AbortController()];
    const [other, { outcome, answer }] = await Promise.all([
      callingMaster({ size: 2, rank: 0, shutdownGraceMs: 500 }, { drain: stop.signal }),
      callingMaster({ size: 2, rank: 1 }, { leave: leave.signal }),
    ]);
    leave.abort();
    assert.equal((await outcome).othersGoOn, true);
    assert.equal((await answer).kind, 'unknown');
    stop.abort();
    await other.outcome;
  },

  'a master fails with a call under way': async () => {
    let isBroken = false;
    const onEvent = (): void => assert.ok(!isBroken);
    const { outcome, answer } = await callingMaster({}, { onEvent });
    isBroken = true;
    assert.equal(await codeOf(outcome), 'E_CONTROL');
    assert.equal((await answer).kind, 'unknown');
  },

  'a master loses its coordination directory': async () => {
    const outcome = master({ memberTtlMs: 8000 }, {}, WATCHED);
    await until(() => existsSync('started'));
    renameSync('out/.flockstep', 'removed');
    // Let the command finish. The master detects the missing directory when it stores the result.
    rmSync('started');
    assert.notEqual((await outcome).exitCode, 0);
  },

  // The test suspends this process while a second process runs the next scenario in the same
  // directory.
  'a master is evicted': async () => {
    assert.equal(await codeOf(master(JOINING, {}, WATCHED)), 'E_EVICTED');
  },

  'a master finishes its job': async () => {
    const { exitCode } = await master({ ...JOINING, command: ['true', '{}'] }, {});
    assert.equal(exitCode, 0);
  },

  'a qualification is stopped while it waits for the others': async () => {
    const drain = new AbortController();
    const options = { size: 2, rank: 0, joinTimeoutMs: LONG_MS };
    const ports = await openQualificationHost({ dir: 'job', create: true }, options);
    const control = { drain: drain.signal, onEvent: () => drain.abort() };
    assert.equal(await codeOf(runQualification(options, ports, control)), 'E_INTERRUPTED');
  },

  'a member of a test cluster leaves, and the cluster is closed': async () => {
    const cluster = await inDirectory({ masters: 2 });
    await Promise.all(cluster.members.map((member) => member.barrier()));
    await cluster.members[1]?.leave();
    await cluster.close();
  },

  'a test cluster is closed with an item held and requests open': async () => {
    const cluster = await inDirectory({ masters: 2, inputs: { a: 'a' } });
    const [first, second] = cluster.members;
    assert.ok(first !== undefined && second !== undefined);
    await Promise.race([first.claim(), second.claim()]);
    const limit = { deadlineMs: LONG_MS };
    const open = Promise.allSettled([
      second.barrier(limit),
      first.communicator().receive({}, limit),
    ]);
    await cluster.close();
    await open;
  },

  'one member of a test cluster cannot start': async () => {
    const memberOf = (rank: number): object => (rank === 1 ? { signal: AbortSignal.abort() } : {});
    await assert.rejects(inDirectory({ masters: 2, memberOf }), { name: 'AbortError' });
  },

  'a test cluster in memory is closed with an item held': async () => {
    const cluster = await startCluster({ masters: 2, inputs: { a: 'a' } });
    await Promise.race(cluster.members.map((member) => member.claim()));
    await cluster.close();
  },

  'a member stops the job with an item held': async () => {
    const member = await join(AGENT);
    await member.publish({ content: 'a' });
    await member.claim();
    assert.equal(await codeOf(member.stop('now')), 'E_INTERRUPTED');
  },

  'a member is aborted while it waits for the others': async () => {
    const abort = new AbortController();
    const options = { ...AGENT, size: 2, signal: abort.signal, onEvent: () => abort.abort() };
    await assert.rejects(join(options), { code: 'E_INTERRUPTED' });
    await assert.rejects(join(options), { name: 'AbortError' });
  },

  'the agent of a member is killed': async () => {
    const member = await join(AGENT);
    for (const agent of childrenOf(process.pid)) process.kill(agent, 'SIGKILL');
    await assert.rejects(member.ended, { code: 'E_CONTROL' });
  },
};

export const endingNames = Object.keys(ENDINGS);

if (process.argv[1] === import.meta.filename) {
  await (ENDINGS[process.argv[2] ?? ''] ?? assert.fail)();
  process.stdout.write('ended\n');
}
