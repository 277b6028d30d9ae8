/**
 * Runs Slurm's commands without the user's variables that would change the target cluster or the
 * output.
 */
import { type Environment, withoutVariables } from '../../../base/records/environment.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { exactEnvironment } from '../../../host/process/raw-bytes.ts';
import { runProgram } from '../program.ts';

/**
 * Variables that would choose another cluster, filter or reformat an answer, change the exit status,
 * split the log, or make sbatch wait or submit an array.
 */
const INTERFERING_VARIABLES = [
  /^S(QUEUE|CANCEL|CONTROL|INFO)_/,
  /^SLURM_(CLUSTERS|TIME_FORMAT|EXIT_ERROR)$/,
  /^SBATCH_(CLUSTERS|DEBUG|ERROR|WAIT|ARRAY_INX)$/,
];
/**
 * Variables that describe the enclosing Slurm job. They are removed so that a batch job submitted
 * from inside it does not inherit them.
 */
const JOB_VARIABLES = /^SLURMD?_(?!CONF|JWT$)/;

export const slurmEnvironment = (environment: Environment): NodeJS.ProcessEnv => {
  const isInJob = environment['SLURM_JOB_ID'] !== undefined;
  return withoutVariables(
    environment,
    ...INTERFERING_VARIABLES,
    ...(isInJob ? [JOB_VARIABLES] : []),
  );
};

/**
 * Returns the option that directs a command to `cluster`. Without it, the local cluster is used.
 */
export const onCluster = (cluster: string | undefined): string[] =>
  cluster === undefined ? [] : [`--clusters=${cluster}`];

export const isMultiCluster = (cluster = ''): boolean => cluster === 'all' || cluster.includes(',');

export const runSlurmCommand = (
  command: readonly string[],
  timeoutMs?: number,
): Promise<string[]> =>
  runProgram(command, { environment: slurmEnvironment(exactEnvironment()), timeoutMs });

/** Runs `scontrol show`, which prints one line per object. Empty if it fails. */
export const scontrolShow = (cluster: string | undefined, ...what: string[]): Promise<string[]> =>
  runSlurmCommand([
    'scontrol',
    ...onCluster(cluster),
    '--all',
    '--oneliner',
    'show',
    ...what,
  ]).catch(onFailure([]));

export const fieldIn = (line: string, name: string): string | undefined =>
  new RegExp(`(?:^| )${name}=(\\S+)`).exec(line)?.[1];

/**
 * Returns the comma-separated values of a slurm.conf setting, or null if scontrol does not show it.
 */
export const settingOf = async (
  name: string,
  cluster: string | undefined,
): Promise<string[] | null> => {
  const lines = await runSlurmCommand(['scontrol', ...onCluster(cluster), 'show', 'config']);
  const [, value] = lines.map((line) => line.split(/ *= */)).find(([key]) => key === name) ?? [];
  return value?.trim().split(',') ?? null;
};

/** A set of nodes in one partition that have identical properties. */
export interface NodeGroup {
  readonly partition: string;
  /** Whether the partition is the cluster's default. */
  readonly isDefault: boolean;
  readonly isUp: boolean;
  /** The partition's time limit for a job, or Infinity. */
  readonly minutesMax: number;
  readonly cpus: number;
  /** The memory of each node. */
  readonly megabytes: number;
  /** The host names in Slurm's range notation, such as n[1-4]. */
  readonly hosts: string;
}

/** Reads the six forms of a time limit in sbatch(1). Null for any other text, such as "infinite". */
export const parseSlurmMinutes = (text: string): number | null => {
  const [, days, clock] = /^(?:(\d+)-)?(\d+(?::\d+){0,2})$/.exec(text) ?? [];
  if (clock === undefined) return null;
  const parts = clock.split(':').map(Number);
  const beginsWithHours = days !== undefined || parts.length === 3;
  const [hours = 0, minutes = 0, seconds = 0] = beginsWithHours ? parts : [0, ...parts];
  return (Number(days ?? 0) * 24 + hours) * 60 + minutes + Math.ceil(seconds / 60);
};

/**
 * Lists the cluster's nodes. Returns an empty list if sinfo fails, because the information is
 * optional.
 */
export const nodeGroups = async (cluster: string | undefined): Promise<NodeGroup[]> => {
  const words = ['--noheader', '--all', '--exact', '--format=%P|%a|%l|%c|%m|%N'];
  const lines = await runSlurmCommand(['sinfo', ...onCluster(cluster), ...words]).catch(
    onFailure([]),
  );
  return lines.flatMap((line) => {
    const [, partition, star, state, time = '', cpus, megabytes, hosts = ''] =
      /^(.+?)(\*?)\|(\w+)\|(.*)\|(\d+)\|(\d+)\|(\S+)$/.exec(line) ?? [];
    if (partition === undefined) return [];
    const limits = { minutesMax: parseSlurmMinutes(time) ?? Infinity, cpus: Number(cpus) };
    const facts = { partition, isDefault: star === '*', isUp: state === 'up', hosts };
    return [{ ...facts, ...limits, megabytes: Number(megabytes) }];
  });
};
