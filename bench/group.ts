/** Barrier, allreduce, call and a large broadcast, beside Open MPI and a bare exchange of files. */
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { MemberSettings, MemberTimes, Workload } from './group-member.ts';
import { ISOLATED } from './items.ts';
import { environment } from './product.ts';
import { inScratch } from './scratch.ts';

const MEMBER = fileURLToPath(new URL('group-member.js', import.meta.url));
const MPI_SOURCE = fileURLToPath(new URL('../../bench/group_mpi.c', import.meta.url));
/** `mpirun` listens on all interfaces, so it gets a network of its own. Ranks use shared memory. */
const MPIRUN = [
  ...[...ISOLATED, 'mpirun', '--allow-run-as-root', '--oversubscribe'],
  ...['--mca', 'pml', 'ob1', '--mca', 'btl', 'self,vader'],
];
const RUN_MS_MAX = 600_000;

export const GROUP_OPERATIONS = ['barrier', 'allreduce', 'call', 'broadcast'] as const;
type Times = Omit<MemberTimes, 'broadcastBytes'>;

export interface GroupPart extends Workload {
  readonly runs: number;
  readonly rows: readonly {
    readonly members: number;
    readonly flockstep: Times;
    readonly bare: Times;
    readonly mpi: Times | null;
    /** The growth of a member's peak memory in a broadcast, as a multiple of the value's size. */
    readonly memory: { readonly sender: number; readonly receiver: number };
  }[];
  readonly skipped: readonly string[];
}

const run = promisify(execFile);

/** Returns each member's times, by rank. */
const runMembers = (size: number, workload: Workload, isBare: boolean): Promise<MemberTimes[]> =>
  inScratch(async (directory) => {
    const failed = new AbortController();
    const options = { env: environment(), timeout: RUN_MS_MAX, signal: failed.signal };
    const members = Array.from({ length: size }, async (_, rank) => {
      const settings: MemberSettings = { ...workload, directory, rank, size, isBare };
      const { stdout } = await run(process.execPath, [MEMBER, JSON.stringify(settings)], options);
      return JSON.parse(stdout) as MemberTimes;
    });
    try {
      return await Promise.all(members);
    } finally {
      // The others would wait for a member that has failed.
      failed.abort();
    }
  });

const runMpi = async (program: string, size: number, workload: Workload): Promise<Times> => {
  const words = ['-n', size, program, workload.rounds, workload.broadcasts, workload.bytes];
  // Open MPI keeps its own files in TMPDIR, which may name the mount under test.
  const options = { env: { ...environment(), TMPDIR: '/dev/shm' }, timeout: RUN_MS_MAX };
  const { stdout } = await run('unshare', [...MPIRUN, ...words.map(String)], options);
  return JSON.parse(stdout) as Times;
};

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

const medianTimes = (runs: readonly Times[]): Times => ({
  barrierMs: median(runs.map(({ barrierMs }) => barrierMs)),
  allreduceMs: median(runs.map(({ allreduceMs }) => allreduceMs)),
  callMs: median(runs.map(({ callMs }) => callMs)),
  broadcastMs: median(runs.map(({ broadcastMs }) => broadcastMs)),
});

/** Rank 1 makes the calls. The others are timed on rank 0, where a broadcast begins. */
const timesOf = ([root, caller]: readonly MemberTimes[]): Times => ({
  ...(root as Times),
  callMs: caller?.callMs ?? NaN,
});

const measure = async (
  members: number,
  plan: Workload & { readonly runs: number },
  mpiProgram: string | null,
): Promise<GroupPart['rows'][number]> => {
  const [ours, bare, mpi]: [MemberTimes[][], MemberTimes[][], Times[]] = [[], [], []];
  // The three take turns, so that a change in the machine's load reaches all of them.
  for (let turn = 0; turn < plan.runs; turn += 1) {
    ours.push(await runMembers(members, plan, false));
    bare.push(await runMembers(members, plan, true));
    if (mpiProgram !== null) mpi.push(await runMpi(mpiProgram, members, plan));
  }
  const memoryOf = (times: readonly MemberTimes[]): number =>
    Math.max(...times.map(({ broadcastBytes }) => broadcastBytes)) / plan.bytes;
  return {
    members,
    flockstep: medianTimes(ours.map(timesOf)),
    bare: medianTimes(bare.map(timesOf)),
    mpi: mpiProgram === null ? null : medianTimes(mpi),
    memory: {
      sender: memoryOf(ours.flatMap((times) => times.slice(0, 1))),
      receiver: memoryOf(ours.flatMap((times) => times.slice(1))),
    },
  };
};

export const benchGroup = ({ short }: { readonly short: boolean }): Promise<GroupPart> =>
  inScratch(async (cwd) => {
    const plan = short
      ? { runs: 1, rounds: 10, broadcasts: 1, bytes: 1_000_000 }
      : { runs: 3, rounds: 100, broadcasts: 3, bytes: 100_000_000 };
    const program = join(cwd, 'group-mpi');
    const hasMpi =
      spawnSync('mpicc', ['-O2', '-o', program, MPI_SOURCE]).status === 0 &&
      spawnSync('unshare', [...MPIRUN, '--version']).status === 0;
    const rows: GroupPart['rows'][number][] = [];
    for (const members of short ? [2] : [2, 4, 8])
      rows.push(await measure(members, plan, hasMpi ? program : null));
    const skipped = hasMpi ? [] : ['Open MPI, which needs mpicc, mpirun and a network namespace'];
    return { ...plan, rows, skipped };
  });
