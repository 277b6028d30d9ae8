/** Benchmarks an mpi4py program under flockstep.mpi, compared with the same program on Open MPI. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ISOLATED } from './items.ts';
import { environment } from './product.ts';
import { packageVariables } from './python.ts';

const STEPS = fileURLToPath(new URL('../../bench/mpi_steps.py', import.meta.url));
const MEMORY = fileURLToPath(new URL('../../bench/mpi_memory.py', import.meta.url));
const RANKS = '4';
const NAMES = {
  start: 'startup and shutdown',
  round_trip: 'round trip',
  allreduce: '`allreduce` of a number',
  halo: 'halo step',
  broadcast: '`Bcast` of 8 MB',
};
/**
 * mpirun listens on all interfaces, so it runs in a private network namespace. Waiting ranks must
 * yield, because ranks outnumber CPUs.
 */
const MPIRUN = [
  ...['unshare', ...ISOLATED, 'mpirun', '--allow-run-as-root', '--oversubscribe'],
  ...['--mca', 'mpi_yield_when_idle', '1', '-n', RANKS],
];

type Figures = Readonly<Record<keyof typeof NAMES, number>>;
/** The command lines that together run a program. `place` is a new directory. */
type Launch = (python: string, place: string) => readonly (readonly string[])[];

const ours = (python: string): string[] => [python, '-m', 'flockstep.mpi', '-n', RANKS];
const LAUNCHES = {
  openMpi: (python) => [[...MPIRUN, python]],
  oneMaster: (python) => [ours(python)],
  twoMasters: (python, place) =>
    [0, 1].map(() => [...ours(python), '--masters', '2', '--dir', join(place, 'masters')]),
} satisfies Record<string, Launch>;

type Peaks = Readonly<Record<'receiver' | 'master' | 'agent', number>>;

export interface MpiPart {
  readonly rows: readonly ({ readonly name: string } & Record<keyof typeof LAUNCHES, number>)[];
  /** Peak resident memory in MB. */
  readonly memory?: readonly {
    readonly name: string;
    readonly oneMaster: Peaks;
    readonly twoMasters: Peaks;
  }[];
  readonly skipped: readonly string[];
}

const outputOf = async (launch: Launch, python: string, program: string[]): Promise<string> => {
  const cwd = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  try {
    const directories = { TMPDIR: cwd, FLOCKSTEP_CODE_CACHE: tmpdir() };
    const env = { ...environment(), ...packageVariables(cwd), ...directories };
    const ends = launch(python, cwd).map(([command = '', ...words]) =>
      promisify(execFile)(command, [...words, ...program], { cwd, env }),
    );
    return (await Promise.all(ends)).map(({ stdout }) => stdout).join('');
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};

const measure = async (launch: Launch, python: string, seconds: number): Promise<Figures> => {
  const beganMs = performance.now();
  await outputOf(launch, python, ['-c', 'from mpi4py import MPI; MPI.COMM_WORLD.Barrier()']);
  const start = performance.now() - beganMs;
  const steps = JSON.parse(await outputOf(launch, python, [STEPS, `${seconds}`])) as Figures;
  return { ...steps, start };
};

const measureMemory = async (
  python: string,
  megabytes: number,
): Promise<NonNullable<MpiPart['memory']>> => {
  const rows = [];
  for (const [name, ...words] of [
    [`${megabytes} MB queued in messages of 10 MB`, 'flood', `${megabytes}`, '10000000'],
    [`${megabytes} MB queued in messages of 4 kB`, 'flood', `${megabytes}`, '4000'],
    [`\`Bcast\` of ${megabytes / 2} MB`, 'broadcast', `${megabytes / 2}`],
  ] as const) {
    const peaks = async (launch: Launch): Promise<Peaks> =>
      JSON.parse(await outputOf(launch, python, [MEMORY, ...words])) as Peaks;
    rows.push({
      name,
      oneMaster: await peaks(LAUNCHES.oneMaster),
      twoMasters: await peaks(LAUNCHES.twoMasters),
    });
  }
  return rows;
};

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

export const benchMpi = async ({ short }: { readonly short: boolean }): Promise<MpiPart> => {
  const python = ['python3', '/usr/bin/python3'].find(
    (each) => spawnSync('unshare', [...ISOLATED, each, '-c', 'import mpi4py']).status === 0,
  );
  if (python === undefined)
    return { rows: [], skipped: ['all, because no python3 has mpi4py in a network namespace'] };
  const runs = {
    openMpi: [] as Figures[],
    oneMaster: [] as Figures[],
    twoMasters: [] as Figures[],
  };
  // Alternate between the configurations, so that changes in the machine's load affect them
  // equally.
  for (let round = 0; round < (short ? 1 : 3); round += 1)
    for (const name of ['openMpi', 'oneMaster', 'twoMasters'] as const)
      runs[name].push(await measure(LAUNCHES[name], python, short ? 0 : 1));
  const rows = Object.entries(NAMES).map(([key, name]) => {
    const of = (figures: readonly Figures[]): number =>
      median(figures.map((each) => each[key as keyof Figures]));
    const { openMpi, oneMaster, twoMasters } = runs;
    return { name, openMpi: of(openMpi), oneMaster: of(oneMaster), twoMasters: of(twoMasters) };
  });
  return { rows, memory: await measureMemory(python, short ? 20 : 600), skipped: [] };
};
