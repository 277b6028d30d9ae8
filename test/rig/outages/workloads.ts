/**
 * The uses of flockstep that must survive a file server outage. All use the default failure
 * detection settings.
 */
import { join } from 'node:path';
import { MPI } from '../../process/mpi-helpers.ts';
import { CLI } from '../../support/processes.ts';
import { PYTHON } from '../../support/python.ts';
import { repository } from '../jobs.ts';

/** Every workload runs this many commands. The directory `inputs` has a file for each. */
export const COMMANDS = 8;
export const CREATE_INPUTS = `mkdir inputs && for n in $(seq ${COMMANDS}); do echo $n >inputs/$n; done`;

export interface Workload {
  readonly name: string;
  readonly hosts: 1 | 2;
  /** The number of commands that run at once on each host. */
  readonly workers: number;
  /** Runs on each host, in a directory of the shared file system. */
  readonly argv: readonly string[];
  /** Runs on the second host, once the commands have started. */
  readonly observer?: readonly string[];
  /** The commands finish as soon as the file system lets them, instead of outlasting the outage. */
  readonly isBrief?: true;
}

const source = (name: string): string => join(repository, 'test/rig/outages', name);
export const WORK = source('work.sh');

export const FLOCKSTEP = [process.execPath, CLI];
const JOB_OPTIONS = ['--input', 'inputs', '--output', 'out', '--workers', '2'];
const TWO_MASTERS = ['master', '--create', '--size', '2'];
/**
 * This timeout is shorter than the member TTL, so it expires before the master suspends its
 * commands.
 */
const TIMEOUT = ['--timeout', '25'];

const job = (name: string, hosts: 1 | 2, words: readonly string[]): Workload => ({
  name,
  hosts,
  workers: 2,
  argv: [...FLOCKSTEP, ...words, ...JOB_OPTIONS, '--', WORK, '{}', '{out}'],
});

/**
 * Redirects standard error to a file on the server, and prints that file at the end so that it
 * appears in test failures.
 */
const LOGGED = 'log=$(hostname).log; "$@" 2>"$log"; status=$?; cat "$log" >&2; exit $status';

const withSharedLog = (workload: Workload): Workload => ({
  ...workload,
  name: `${workload.name} with its log on the server`,
  argv: ['sh', '-c', LOGGED, 'sh', ...workload.argv],
});

const program = (mode: string): string[] => [
  process.execPath,
  join(import.meta.dirname, 'program.js'),
  mode,
  WORK,
];

const oneHostJob = job('run on one host', 1, ['run']);
export const twoHostJob = job('a job on two hosts', 2, TWO_MASTERS);
export const group: Workload = { name: 'a group', hosts: 2, workers: 1, argv: program('group') };

export const jobWithDeclaredOutputs: Workload = {
  name: 'a job with --makes',
  hosts: 2,
  workers: 2,
  argv: [
    ...[...FLOCKSTEP, ...TWO_MASTERS, ...JOB_OPTIONS],
    ...['--makes', '{/}.txt', '--', source('make.sh'), '{/}'],
  ],
};

export const WORKLOADS: readonly Workload[] = [
  oneHostJob,
  twoHostJob,
  { ...job('run on one host with --timeout', 1, ['run', ...TIMEOUT]), isBrief: true },
  { ...job('a job on two hosts with --timeout', 2, [...TWO_MASTERS, ...TIMEOUT]), isBrief: true },
  withSharedLog(oneHostJob),
  withSharedLog(twoHostJob),
  // An exploration has a default timeout of 90 s.
  { ...job('explore', 1, ['explore']), isBrief: true },
  { ...oneHostJob, name: 'wait beside a run', observer: [...FLOCKSTEP, 'wait', 'out'] },
  { name: 'runMaster', hosts: 1, workers: 2, argv: program('runMaster') },
  { name: 'iterate', hosts: 2, workers: 1, argv: program('iterate') },
  group,
  {
    name: 'the Python executor',
    hosts: 1,
    workers: 2,
    argv: [PYTHON, source('executor_program.py'), WORK],
  },
  {
    name: 'flockstep.mpi with two masters',
    hosts: 2,
    workers: 1,
    argv: [...MPI, '--masters', '2', '--dir', 'mpi', '-n', '2', source('mpi_program.py'), WORK],
  },
];
