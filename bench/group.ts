/**
 * Benchmarks collectives, calls, messages and each member's resource usage, compared with Open MPI
 * and with a baseline that uses plain files.
 */
import { execFile, spawnSync } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { MemberCost, MemberFigures, MemberSettings, Times, Workload } from './group-member.ts';
import { ISOLATED } from './items.ts';
import { environment, THIS_BUILD, type Build } from './product.ts';
import { inScratch } from './scratch.ts';

const MEMBER = fileURLToPath(new URL('group-member.js', import.meta.url));
const MPI_SOURCE = fileURLToPath(new URL('../../bench/group_mpi.c', import.meta.url));
/** `mpirun` listens on all interfaces, so it runs in a private network namespace. */
const MPIRUN = [
  ...[...ISOLATED, 'mpirun', '--allow-run-as-root', '--oversubscribe'],
  // Force TCP: the ob1 layer uses only the listed transports, and `coll sm` would bypass it with
  // shared memory.
  ...['--mca', 'pml', 'ob1', '--mca', 'btl', 'self,tcp', '--mca', 'coll', '^sm'],
  ...['--mca', 'btl_tcp_if_include', 'lo'],
  // By default, Open MPI yields only if there are more ranks than cores, and its core count ignores
  // container limits.
  ...['--mca', 'mpi_yield_when_idle', '1'],
];
const RUN_MS_MAX = 600_000;

const SHORT = { runs: 1, rounds: 10, messages: 10, broadcasts: 1, bytes: 1e6, arrayBytes: 1e6 };
const FULL = { runs: 3, rounds: 50, messages: 500, broadcasts: 2, bytes: 32e6, arrayBytes: 8e6 };
const SIZES = [2, 8, 16];

export interface GroupPart extends Workload {
  readonly runs: number;
  readonly rows: readonly {
    readonly members: number;
    readonly flockstep: Times;
    readonly bare: Times;
    readonly mpi: Times | null;
    /** `other` is the mean of the members other than root. */
    readonly costs: { readonly root: MemberCost; readonly other: MemberCost };
    /** The growth of a member's peak memory in a broadcast, as a multiple of the value's size. */
    readonly memory: { readonly sender: number; readonly receiver: number };
  }[];
  readonly skipped: readonly string[];
}

const run = promisify(execFile);

/** The build's smallest entry point that exports `join`. */
const libraryOf = ({ checkout }: Build): string => {
  const { exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as {
    exports: { '.': { default: string }; './group'?: { default: string } };
  };
  return join(checkout, (exports['./group'] ?? exports['.']).default);
};

/** Returns each member's figures, by rank. */
const runMembers = (
  size: number,
  workload: Workload,
  library: string | null,
): Promise<MemberFigures[]> =>
  inScratch(async (directory) => {
    const failed = new AbortController();
    setMaxListeners(size, failed.signal);
    const options = { env: environment(), timeout: RUN_MS_MAX, signal: failed.signal };
    const members = Array.from({ length: size }, async (_, rank) => {
      const settings: MemberSettings = { ...workload, directory, rank, size, library };
      const { stdout } = await run(process.execPath, [MEMBER, JSON.stringify(settings)], options);
      return JSON.parse(stdout) as MemberFigures;
    });
    try {
      return await Promise.all(members);
    } finally {
      // Terminate the remaining members, which would otherwise keep waiting for one that has
      // failed.
      failed.abort();
    }
  });

const runMpi = async (program: string, size: number, workload: Workload): Promise<Times> => {
  const { rounds, messages, broadcasts, bytes, arrayBytes } = workload;
  const words = ['-n', size, program, rounds, messages, broadcasts, bytes, arrayBytes];
  // Open MPI keeps its own files in TMPDIR, which may name the mount under test.
  const options = { env: { ...environment(), TMPDIR: '/dev/shm' }, timeout: RUN_MS_MAX };
  const { stdout } = await run('unshare', [...MPIRUN, ...words.map(String)], options);
  return JSON.parse(stdout) as Times;
};

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** Combines records of the same figures, key by key. */
const combined = <Key extends string>(
  combine: (values: readonly number[]) => number,
  records: readonly Readonly<Record<Key, number>>[],
): Record<Key, number> => {
  const keys = Object.keys(records[0] ?? {}) as Key[];
  const entries = keys.map((key) => [key, combine(records.map((record) => record[key]))]);
  return Object.fromEntries(entries) as Record<Key, number>;
};

/**
 * Calls and messages are timed on rank 1, which sends them. All other operations are timed on rank
 * 0, where a broadcast starts.
 */
const timesOf = (members: readonly MemberFigures[]): Times => {
  const [root, caller] = members.map(({ times }) => times) as [Times, Times];
  return { ...root, callMs: caller.callMs, messageMs: caller.messageMs };
};

/**
 * Averages the members' resource usage within each run, and returns the median over the runs. Each
 * entry of `runs` holds the figures either of root alone or of all the other members.
 */
const costOf = (runs: readonly (readonly MemberFigures[])[]): MemberCost => {
  const costs = runs.map((members) => members.map(({ cost }) => cost));
  const means = costs.map((ofRun) => combined(mean, ofRun));
  return combined(median, means);
};

const measure = async (
  members: number,
  plan: Workload & { readonly runs: number },
  library: string,
  mpiProgram: string | null,
): Promise<GroupPart['rows'][number]> => {
  const [ours, bare, mpi]: [MemberFigures[][], MemberFigures[][], Times[]] = [[], [], []];
  // Alternate between the three implementations, so that changes in the machine's load affect them
  // equally.
  for (let turn = 0; turn < plan.runs; turn += 1) {
    ours.push(await runMembers(members, plan, library));
    bare.push(await runMembers(members, plan, null));
    if (mpiProgram !== null) mpi.push(await runMpi(mpiProgram, members, plan));
  }
  const roots = ours.map((figures) => figures.slice(0, 1));
  const others = ours.map((figures) => figures.slice(1));
  const memoryOf = (figures: readonly MemberFigures[]): number =>
    Math.max(...figures.map(({ broadcastBytes }) => broadcastBytes)) / plan.bytes;
  return {
    members,
    flockstep: combined(median, ours.map(timesOf)),
    bare: combined(median, bare.map(timesOf)),
    mpi: mpiProgram === null ? null : combined(median, mpi),
    costs: { root: costOf(roots), other: costOf(others) },
    memory: { sender: memoryOf(roots.flat()), receiver: memoryOf(others.flat()) },
  };
};

export const benchGroup = (
  { short }: { readonly short: boolean },
  build: Build = THIS_BUILD,
): Promise<GroupPart> =>
  inScratch(async (cwd) => {
    const plan = short ? SHORT : FULL;
    const program = join(cwd, 'group-mpi');
    const hasMpi =
      spawnSync('mpicc', ['-O2', '-o', program, MPI_SOURCE]).status === 0 &&
      spawnSync('unshare', [...MPIRUN, '--version']).status === 0;
    const rows: GroupPart['rows'][number][] = [];
    for (const members of short ? [2] : SIZES)
      rows.push(await measure(members, plan, libraryOf(build), hasMpi ? program : null));
    const skipped = hasMpi ? [] : ['Open MPI, which needs mpicc, mpirun and a network namespace'];
    return { ...plan, rows, skipped };
  });
