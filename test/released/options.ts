/**
 * A compile-time compatibility check. It uses every library option of release 818a2a4 as programs
 * had to write it, plus the options added up to d545acc. If this file compiles, so do those
 * programs.
 */
import { join } from 'node:path';
import {
  silentLog,
  type CallOptions,
  type Cluster,
  type CompletionOptions,
  type FollowOptions,
  type HostOptions,
  type IterateOptions,
  type JoinOptions,
  type MapOptions,
  type MasterControl,
  type MasterOptions,
  type MemberOptions,
  type MessageFilter,
  type OpenJobOptions,
  type QualificationHostOptions,
  type QualificationOptions,
  type ResultsOptions,
  type SubmitOptions,
  type WaitOptions,
} from 'flockstep';
import type { ClusterOptions } from 'flockstep/testing';

export interface Dirs {
  readonly path: string;
  readonly input: string;
  readonly output: string;
}

/** The options that `runMaster` required in that release. */
export const masterOptions = (size: number, rank: number): MasterOptions => ({
  run: 'released',
  size,
  rank,
  epoch: null,
  workers: 2,
  command: ['cat', '{}'],
  feedback: false,
  timeoutMs: 60_000,
  maxAttempts: 2,
  acceptExit: [],
  shards: null,
  joinTimeoutMs: 60_000,
  memberTtlMs: 10_000,
  clusterTimeoutMs: 30_000,
  shutdownGraceMs: 30_000,
  renewIntervalMs: 60_000,
  renewJitter: 0.1,
});

export const allMasterOptions = (size: number, rank: number): MasterOptions => ({
  ...masterOptions(size, rank),
  acceptExit: 'any',
  failFast: true,
  carrier: 'auto',
  watchIdleMs: null,
  snapshotEvery: 1024,
});

export const joiningMasterOptions: MasterOptions = {
  ...masterOptions(1, 0),
  rank: null,
  join: { anyRun: true },
};

export const hostOptions = (dirs: Dirs): HostOptions => ({
  dir: join(dirs.path, 'coordination'),
  output: dirs.output,
  input: dirs.input,
  create: true,
  maxItemBytes: 1024,
  probeTimeoutMs: 10_000,
  log: silentLog,
});

export const allHostOptions = (dirs: Dirs): HostOptions => ({
  ...hostOptions(dirs),
  watch: false,
  clusterKey: null,
  callJournal: 'state',
});

export const control = (): MasterControl => {
  const never = new AbortController().signal;
  return { drain: never, now: never, leave: never, onEvent: () => {} };
};

export const memberOptions: MemberOptions = {
  procedures: {
    greet: {
      effect: 'none',
      deadlineMs: 60_000,
      run: (args, from) => ({ ...args, from }),
    },
    act: { effect: 'outside', run: async () => ({}) },
  },
  onEvent: () => {},
  signal: new AbortController().signal,
};

export const joinOptions = (dirs: Dirs, size: number, rank: number): JoinOptions => ({
  ...memberOptions,
  dir: join(dirs.path, 'coordination'),
  output: dirs.output,
  input: dirs.input,
  create: true,
  size,
  rank,
  run: 'released',
  workers: 2,
  timeoutMs: 60_000,
  maxAttempts: 2,
  feedback: false,
  memberTtlMs: 10_000,
  joinTimeoutMs: 60_000,
  clusterTimeoutMs: 30_000,
  renewIntervalMs: 0,
  shutdownGraceMs: 30_000,
});

// The options of release 399451b. They are only type-checked, so it does not matter that some are
// mutually exclusive.

const { signal } = new AbortController();

export const leastMasterOptions: MasterOptions = { command: ['cat'] };

export const laterMasterOptions: MasterOptions = {
  command: ['cat', '@@'],
  placeholder: '@@',
  workdir: '{out}',
  makes: ['made/{id}'],
  lock: 'auto',
  renewWhole: true,
  laterTimeoutsMs: [120_000],
  memoryPerItemBytes: [1024, 2048],
  memoryCapacityBytes: 4096,
  enforceMemory: true,
  outputBytesMax: 1024,
  retryOn: [3, 'timeout'],
  retryDelaysMs: [1000],
  maxFailures: { percent: 10 },
  maxTime: { ms: 60_000, why: 'the allocation ends' },
  killGraceMs: 2000,
  maxInterruptions: 3,
  oncePerContent: true,
  rerun: 'changed',
  retryFailed: true,
};

export const laterHostOptions: HostOptions = {
  output: 'out',
  input: ['in', 'list'],
  include: ['*.txt'],
  exclude: ['*.raw'],
  nullSeparated: true,
  isLocal: true,
  results: 'table',
  rehash: true,
  maxOutBytes: 1024,
  maxOutFiles: 100,
  equipment: { setup: 'true', cpus: 2, delayMs: 1000 },
};

export const laterControls: readonly MasterControl[] = [
  {},
  { onCounters: (read) => void read(), onRan: () => {} },
];

export const qualificationHostOptions: QualificationHostOptions = {
  dir: 'job',
  output: 'out',
  create: true,
  probeTimeoutMs: 10_000,
  log: silentLog,
};

export const qualificationOptions: QualificationOptions = {
  run: 'released',
  size: 2,
  rank: 0,
  epoch: null,
  carrier: 'auto',
  lock: 'flock',
  joinTimeoutMs: 60_000,
  memberTtlMs: 10_000,
  clusterTimeoutMs: 30_000,
  renewals: 1,
};

export const laterJoinOptions: JoinOptions = {
  dir: 'job',
  output: 'out',
  input: ['in', 'list'],
  join: true,
  failFast: true,
  epoch: 'a'.repeat(64),
  laterTimeoutsMs: [120_000],
  retryOn: ['exit', 'timeout'],
  retryDelaysMs: [1000],
  maxFailures: '10%',
  lock: 'auto',
  clusterKey: 'key',
  metrics: 'metrics.prom',
  procedures: {
    who: { effect: 'none', run: (_args, from, caller) => [from, caller] },
    take: {
      effect: 'journal',
      initialState: 0,
      decide: (state, _args, { from, mark }) => ({
        outcome: { ok: true, result: [state, from, mark] },
        effect: 1,
      }),
      reduce: (state, effect) => Number(state) + Number(effect),
    },
    act: {
      effect: 'marked',
      deadlineMs: 60_000,
      prepare: () => ({ outcome: { ok: false, text: 'not today' }, effect: null }),
      apply: () => {},
      isApplied: (_effect, mark) => mark === '',
    },
  },
};

export const waitOptions: WaitOptions = { signal, deadlineMs: 60_000 };
export const callOptions: CallOptions = { signal, deadlineMs: 60_000, guarded: false };
export const mapOptions: MapOptions = { concurrency: 2, version: 'second', signal };
export const completionOptions: CompletionOptions = { stdout: Uint8Array.of(0), exitStatus: 0 };
export const messageFilters: readonly MessageFilter[] = [{ from: 0, tag: 1 }, { from: 'an id' }];
export const followOptions: FollowOptions = { wait: false, fields: true, signal };

export const openJobOptions: OpenJobOptions = {
  dir: 'job',
  clusterKey: 'key',
  answerTimeoutMs: 10_000,
  onMessage: (text) => void text.trim(),
};

export const submitOptions: SubmitOptions = {
  ...openJobOptions,
  command: ['cat', '{}'],
  output: 'out',
  nodes: 2,
  time: '2h',
  flags: ['--partition', 'long'],
  input: ['in'],
  include: ['*.txt'],
  exclude: ['*.raw'],
  eachLine: 'lines.txt',
  table: 'runs.csv',
  values: ['a', 1],
  rows: [{ name: 'a', size: 1, isLarge: false }],
  retryFailed: true,
};

export const resultsOptions: ResultsOptions = {
  output: 'out',
  dir: 'job',
  unfinished: true,
  lastLines: false,
  fields: true,
};

export const clusterOptions: ClusterOptions = {
  masters: 2,
  join: true,
  inputs: { text: 'one', bytes: Uint8Array.of(0) },
  options: { memberTtlMs: 4000 },
  memberOf: () => memberOptions,
  directory: 'cluster',
  seed: 'seven',
  clients: 2,
  faults: { locks: [{ mode: 'honest' }] },
};

// The options of release d545acc.

export const acceptedLimits: MasterOptions = {
  command: ['cat'],
  acceptExit: [3, 'any', 'timeout', 'memory'],
};

export const iterateOptions: IterateOptions<number> = {
  until: (state) => Promise.resolve(state > 9),
  version: { data: Float64Array.of(1) },
  storeIntervalMs: 1000,
};

export const iterations = (cluster: Cluster): Promise<number>[] => [
  cluster.iterate<number>(0, (state, { rank, size }) => state + rank + size, iterateOptions),
  cluster.iterate<number>(0, (state) => Promise.resolve(state + 1), {
    until: (state) => state > 9,
  }),
];
