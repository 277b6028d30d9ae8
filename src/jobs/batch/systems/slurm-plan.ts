/**
 * Turns an allocation request into sbatch options. They are passed on the command line rather than
 * as #SBATCH lines, so they need no quoting and SBATCH_ variables cannot override them. With
 * --requeue, Slurm itself restarts a batch job after a node failure, and after preemption unless
 * the site cancels preempted jobs.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { AllocationPlan, AllocationRequest } from '../batch-system.ts';
import { refuseOption } from '../native-options.ts';
import { addRequiredOptions } from './slurm-needs.ts';
import {
  parseSbatchOption,
  splitSbatchOptions,
  sbatchOptionValue,
  withoutOptions,
} from './slurm-options.ts';

const REFUSED: readonly (readonly [names: RegExp, why: string])[] = [
  [
    /^(nodes|array)$/,
    'flockstep submits a separate batch job for each node; ' +
      'set their number with `flockstep submit --nodes`',
  ],
  [/^(wrap|wait)$/, 'flockstep needs sbatch to queue its batch script and return at once'],
  [
    /^(test-only|help|usage|version|autocomplete|external)$/,
    'with this option, sbatch does not queue the batch script',
  ],
  [/^uid$/, 'submit can only track the batch jobs of the current user'],
];
const CPU_OPTIONS = /^(cpus-per-|ntasks|mincpus|exclusive|oversubscribe)/;

/**
 * Returns the clusters that sbatch would submit to, or undefined for the local one. As in sbatch,
 * --clusters overrides SLURM_CLUSTERS, which overrides SBATCH_CLUSTERS.
 */
const chosenCluster = (options: readonly string[]): string | undefined => {
  const { SLURM_CLUSTERS: slurmClusters, SBATCH_CLUSTERS: sbatchClusters } = process.env;
  // Slurm keeps the names of clusters in lower case.
  return (
    sbatchOptionValue(options, 'clusters') ||
    slurmClusters ||
    sbatchClusters ||
    undefined
  )?.toLowerCase();
};

export const planSlurmAllocation = async (request: AllocationRequest): Promise<AllocationPlan> => {
  const { timeMs, partition, account, gpus, least, logs } = request;
  const { cpus = gpus && Math.max(gpus, least.cpus) } = request;
  const userOptions = request.more.flatMap(splitSbatchOptions);
  for (const word of userOptions) {
    const [, why] = REFUSED.find(([names]) => names.test(parseSbatchOption(word).name)) ?? [];
    if (why !== undefined) refuseOption(`${word} is not supported: ${why}`);
  }
  const cluster = chosenCluster(userOptions);
  if (cluster !== undefined && !/^(?=.{1,256}$)[\w.-]{1,40}(,[\w.-]{1,40})*$/.test(cluster))
    refuseUsage(
      `invalid list of cluster names ${JSON.stringify(cluster)} in --clusters, SLURM_CLUSTERS or ` +
        'SBATCH_CLUSTERS; separate the names with commas, as in east,west',
    );
  // In an sbatch file name pattern, a backslash cannot be escaped and disables %j. For such a path,
  // the script opens the log itself.
  const scriptOpensLog = logs.includes('\\');
  const optionValues = {
    time: timeMs === undefined ? undefined : Math.ceil(timeMs / 60_000),
    partition,
    account,
    'cpus-per-task': cpus,
    gres: gpus === undefined ? undefined : `gpu:${gpus}`,
    output: scriptOpensLog ? '/dev/null' : `${logs.replaceAll('%', '%%')}/%j.log`,
    'open-mode': 'append',
  };
  const isWholeNode =
    cpus === undefined &&
    !userOptions.some((word) => CPU_OPTIONS.test(parseSbatchOption(word).name));
  const options = [
    '--nodes=1',
    '--requeue',
    ...(isWholeNode ? ['--exclusive'] : []),
    ...Object.entries(optionValues).flatMap(([name, value]) =>
      value === undefined ? [] : [`--${name}=${value}`],
    ),
    // With --quiet, sbatch would not print the id.
    ...withoutOptions(userOptions, 'job-name', 'clusters', 'quiet'),
  ];
  return {
    ...(await addRequiredOptions(options, request, cluster)),
    name: sbatchOptionValue(userOptions, 'job-name') ?? null,
    ...(cluster === undefined ? {} : { cluster }),
    scriptOpensLog,
  };
};
