/**
 * Finds the devices (GPUs) that commands may use. They come from environment variables or, failing
 * that, from the driver.
 *
 * Devices are assigned to a command only through its environment, so nothing prevents it from using
 * others.
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Environment } from '../../base/records/environment.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** Variables that list the visible devices. The first one with a non-empty list is used. */
const VISIBILITY_VARIABLES = [
  'CUDA_VISIBLE_DEVICES',
  'ROCR_VISIBLE_DEVICES',
  'HIP_VISIBLE_DEVICES',
  'ZE_AFFINITY_MASK',
  'GPU_DEVICE_ORDINAL',
];
/**
 * The variables in which Slurm lists the allocated devices by their real numbers on the node. These
 * can differ from the numbers in CUDA_VISIBLE_DEVICES and the like: when cgroups hide the other
 * devices, the visible ones are renumbered from 0. See srun(1), and gres_common.c in Slurm's
 * source.
 */
const ALLOCATION_VARIABLES = ['SLURM_STEP_GPUS', 'SLURM_JOB_GPUS'];
const JOB_ID_VARIABLES = ['SLURM_JOB_ID', 'PBS_JOBID', 'LSB_JOBID'];
const LISTING_TIMEOUT_MS = 30_000;

export interface Devices {
  /** Identifiers that are the same for all masters on this host. */
  readonly ids: readonly string[];
  /**
   * True if the other tasks of this Slurm step were given different devices. Assumed true under
   * Flux, which does not provide this information.
   */
  readonly isOfTask: boolean;
  /** The variables for a command that may use the devices at these indexes of `ids`. */
  readonly environment: (indexes: readonly number[]) => Record<string, string>;
}

/**
 * Parses "0,1", "GPU-1f…" or "0-3". Like the driver, it ignores everything from the first invalid
 * name on.
 */
const parseDeviceList = (text: string): string[] => {
  const words = text.split(',').map((word) => word.trim());
  const end = words.findIndex((word) => !/^([0-9]|GPU-|MIG-)/i.test(word));
  return words.slice(0, end < 0 ? undefined : end).flatMap((word) => {
    const [, first, last] = /^([0-9]{1,3})-([0-9]{1,3})$/.exec(word) ?? [];
    if (first === undefined) return [word];
    const count = Math.max(0, Number(last) - Number(first) + 1);
    return Array.from({ length: count }, (_, index) => `${Number(first) + index}`);
  });
};

/** Parses the output of `nvidia-smi -L`. A partitioned device is replaced by its MIG instances. */
const parseDriverListing = (listing: string): string[] => {
  const names: string[] = [];
  for (const [, name = ''] of listing.matchAll(/\(UUID: ((?:GPU|MIG)-[^)]+)\)/g)) {
    const isMigInstance = name.startsWith('MIG-');
    if (isMigInstance && names.at(-1)?.startsWith('GPU-') === true) names.pop();
    names.push(name);
  }
  return names;
};

/**
 * Whether Slurm binds devices to each task, through --gpus-per-task or --gpu-bind (srun(1)). A task
 * that sees fewer devices than the job has on this node is taken to be bound.
 */
const isBoundToTask = (environment: Environment, visibleCount: number): boolean =>
  environment['SLURM_GPUS_PER_TASK'] !== undefined ||
  /gpu/.test(environment['SLURM_TRES_PER_TASK'] ?? '') ||
  Number(environment['SLURM_GPUS_ON_NODE']) > visibleCount;

/** Slurm's numbers of the devices of this step or, outside a step, of this job. */
const allocatedDevicesOf = (environment: Environment): string[] =>
  ALLOCATION_VARIABLES.map((name) => parseDeviceList(environment[name] ?? '')).find(
    (ids) => ids.length > 0,
  ) ?? [];

/**
 * Returns the batch job ID. The elements of an LSF array share an ID but have separate devices, so
 * the array index is appended. LSB_JOBINDEX is 0 outside arrays.
 */
const batchJobIdOf = (environment: Environment): string => {
  const variable = JOB_ID_VARIABLES.find((name) => environment[name] !== undefined);
  if (variable === undefined) return '';
  const index = variable === 'LSB_JOBID' ? Number(environment['LSB_JOBINDEX']) : 0;
  return `${environment[variable]}${index > 0 ? `.${index}` : ''}`;
};

/**
 * Builds device IDs that masters on the same host can compare. Device "0" may be a different GPU in
 * each batch job, step or task, so a number is prefixed with that scope, as in `1234:0`. If the
 * visible devices are exactly those that Slurm allocated, their real numbers on the node are used
 * instead. A UUID needs no prefix.
 */
const identifiersOf = (names: readonly string[], environment: Environment): string[] => {
  const job = batchJobIdOf(environment);
  const allocated = allocatedDevicesOf(environment);
  const isWholeAllocation =
    allocated.length === names.length &&
    names.every((name, index) => name === `${index}` || name === allocated[index]);
  if (isWholeAllocation) return allocated.map((id) => `${job}:${id}`);
  const step = environment['SLURM_STEP_GPUS'] ?? '';
  const task = isBoundToTask(environment, names.length) ? environment['SLURM_PROCID'] : undefined;
  const scope = [job, step, task].filter((part) => part !== undefined && part !== '').join('.');
  return names.map((name) => (/^[0-9]/.test(name) ? `${scope}:${name}` : name));
};

/**
 * Returns the device names when no variable lists them. Normally these are the devices that the
 * driver lists. Slurm's list of allocated devices is used instead if the driver lists none, or if
 * it lists more than were allocated, which means that other jobs' devices are visible too.
 */
const namesFromDriver = (environment: Environment, listing: string): string[] => {
  const allocated = allocatedDevicesOf(environment);
  const listed = parseDriverListing(listing);
  const isConfined = listed.length > 0 && listed.length <= allocated.length;
  return allocated.length === 0 || isConfined ? listed : allocated;
};

export interface DeviceFacts {
  /** The output of `nvidia-smi -L`, or ''. */
  readonly listing: () => string;
  /** Whether the machine has AMD's GPU driver and not NVIDIA's. */
  readonly isAmd: boolean;
}

/** Returns the devices that a process with this environment may use, or null if there are none. */
export const devicesIn = (environment: Environment, facts: DeviceFacts): Devices | null => {
  const definedVariables = VISIBILITY_VARIABLES.filter((name) => environment[name] !== undefined);
  const namesOf = (name: string): string[] => parseDeviceList(environment[name] ?? '');
  const source = definedVariables.find((name) => namesOf(name).length > 0);
  // If the variables are set but name no device, all devices have been hidden deliberately.
  if (definedVariables.length > 0 && source === undefined) return null;
  const names =
    source === undefined ? namesFromDriver(environment, facts.listing()) : namesOf(source);
  if (names.length === 0) return null;
  // On AMD, the other variables are indexes into the list in ROCR_VISIBLE_DEVICES.
  const indexesRocrList =
    environment['ROCR_VISIBLE_DEVICES'] !== undefined &&
    (facts.isAmd || source === 'ROCR_VISIBLE_DEVICES');
  const variables = [...new Set(['CUDA_VISIBLE_DEVICES', ...definedVariables])];
  return {
    ids: identifiersOf(names, environment),
    isOfTask: isBoundToTask(environment, names.length) || 'FLUX_TASK_RANK' in environment,
    environment: (indexes) =>
      Object.fromEntries(
        variables.map((variable) => {
          if (indexesRocrList && variable !== 'ROCR_VISIBLE_DEVICES')
            return [variable, indexes.map((_, index) => index).join(',')];
          const own = namesOf(variable);
          const known = own.length === names.length ? own : names;
          return [variable, indexes.map((position) => known[position]).join(',')];
        }),
      ),
  };
};

const readDriverListing = (): string =>
  // The driver may not be installed.
  unlessFailing(() =>
    execFileSync('nvidia-smi', ['-L'], {
      encoding: 'utf8',
      timeout: LISTING_TIMEOUT_MS,
      stdio: ['ignore', 'pipe', 'ignore'],
    }),
  ) ?? '';

export const findLocalDevices = (environment: Environment): Devices | null =>
  devicesIn(environment, {
    listing: readDriverListing,
    isAmd: existsSync('/dev/kfd') && !existsSync('/dev/nvidiactl'),
  });
