/**
 * Applies the resource flags: how many commands run at once on this host, with which devices, and
 * when this master has to stop.
 */
import type { Environment } from '../../base/records/environment.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { MasterOptions } from '../../runner/master/options.ts';
import { commandsOn, isFraction } from '../../runner/scheduler/rules/device-shares.ts';
import { formatCompactDuration } from '../../base/strings/error-text.ts';
import { plural, sizeText } from '../../base/strings/words.ts';
import { findLocalDevices, type Devices } from '../../host/workers/devices.ts';
import { allowedCpus, locateTaskset, type PinOptions } from '../../host/workers/pinning.ts';
import { WORKERS_MAX, type FlagValues } from '../../library/options/flags.ts';
import { isColumn, firstPlainValue } from '../../library/options/values.ts';
import { itemNeedsOf, type HostCapacity } from '../../library/options/item-needs.ts';
import { jobEndHere } from '../../jobs/site/job-end.ts';
import type { Launched } from '../../jobs/site/launcher.ts';
import { memoryHere } from '../../jobs/site/memory.ts';
import { localTaskCount } from '../../jobs/site/cpus.ts';
import type { Settings } from '../../library/options/settings.ts';
import { isResident } from '../../runner/template/resident.ts';

const refuse = (message: string, remedy?: string): never => {
  throw new FlockstepError('E_RESOURCES', message, { details: { remedy } });
};

/**
 * Returns the number of workers that fit on this host, with a notice if memory or GPUs reduced that
 * number. Throws E_RESOURCES if not even one command fits.
 */
export const workersThatFit = (
  values: FlagValues,
  workers: number,
  capacity: HostCapacity,
): { readonly workers: number; readonly notice: string | null } => {
  const cpus = firstPlainValue(values['cpus-per-item']);
  const memory = firstPlainValue(values['memory-per-item']);
  const gpus = firstPlainValue(values['gpus-per-item']);
  const byCpus =
    cpus === undefined
      ? workers
      : Math.min(workers, Math.max(1, Math.floor(capacity.processors / cpus)));
  let fit = byCpus;
  let why = null as string | null;
  const lowerLimit = (count: number, cause: string): void => {
    if (count >= fit) return;
    fit = count;
    why = cause;
  };
  const sharingSuffix = (masters: number): string =>
    masters === 1 ? '' : ` for ${masters} masters to share`;
  if (memory !== undefined) {
    const cause =
      `each command needs ${sizeText(memory)} of memory, ` +
      `but only ${sizeText(capacity.memory)} are available here${sharingSuffix(capacity.masters)}`;
    const count = Math.floor(capacity.memory / memory / capacity.masters);
    if (count === 0)
      refuse(
        `not enough memory: ${cause}`,
        'Lower --memory-per-item, or give each master more memory.',
      );
    lowerLimit(count, cause);
  }
  if (gpus !== undefined) {
    const { deviceMasters = capacity.masters } = capacity;
    const cause =
      `each command needs ${Number(gpus.toFixed(3))} ` +
      `of the ${capacity.devices} GPUs available here${sharingSuffix(deviceMasters)}`;
    if (capacity.devices === 0)
      refuse(
        '--gpus-per-item: no GPU is available on this host or in this batch job',
        'Request a GPU from the batch system, use a host that has one, or omit --gpus-per-item.',
      );
    if (capacity.devices < gpus)
      refuse(`--gpus-per-item ${gpus}: not enough GPUs (${capacity.devices} available here)`);
    // Round up, so that no device stays idle. A surplus worker is harmless, because a worker
    // without a device takes no items.
    lowerLimit(Math.ceil(commandsOn(capacity.devices, gpus) / deviceMasters), cause);
  }
  const notice =
    why === null
      ? null
      : `${capacity.masters === 1 ? 'this' : 'each'} master will run at most ` +
        `${plural(fit, 'command')} at once instead of ${byCpus}: ${why}`;
  return { workers: fit, notice };
};

/**
 * With a fractional --gpus-per-item and no --workers, use as many workers as it takes to fill all
 * devices.
 */
const workersWanted = (values: FlagValues, workers: number, capacity: HostCapacity): number => {
  const gpus = firstPlainValue(values['gpus-per-item']) ?? 0;
  if (values.workers !== undefined || !isFraction(gpus)) return workers;
  const { devices, masters, deviceMasters = masters } = capacity;
  return Math.min(WORKERS_MAX, Math.ceil(commandsOn(devices, gpus) / deviceMasters));
};

/**
 * Returns the master's time limit. `given` is the value of --max-time, which counts from the start
 * of this process. Without that flag, the limit is the end of the enclosing batch job, if any.
 */
const maxTimeOf = (
  given: number | undefined,
  environment: Environment,
): Pick<MasterOptions, 'maxTime'> => {
  if (given !== undefined) {
    const ms = Math.max(1, given - performance.now());
    return { maxTime: { ms, why: `--max-time ${formatCompactDuration(given)}` } };
  }
  const end = jobEndHere(environment);
  return end === null ? {} : { maxTime: end };
};

const devicesFor = (environment: NodeJS.ProcessEnv): Devices | null => {
  const devices = findLocalDevices(environment);
  // Export the list of GPUs to the environment, so that the masters started by this process need
  // not query the driver again.
  if (devices !== null) Object.assign(environment, devices.environment([...devices.ids.keys()]));
  return devices;
};

/**
 * The number of masters that share this process's CPUs, computed as in library/options/settings.ts.
 * It is 1 for a Slurm task, which has its own CPUs.
 */
const countMastersSharingCpus = (localMasters: number, launched: Launched): number => {
  const localSize = launched.kind === 'task' ? launched.placement.localSize : null;
  return localMasters > 1 ? localMasters : (localSize ?? 1);
};

/**
 * Returns the options for --pin. `cpus` is the number of CPUs per command. If it is undefined, each
 * item specifies its own, and takes them from a pool of `pooled` CPUs. Throws E_RESOURCES if there
 * are too few CPUs to pin even one command.
 */
const pinOptionsOf = (cpus: number | undefined, pooled: number): PinOptions => {
  const all = allowedCpus(cpus === 1);
  if (all.length < (cpus ?? 1))
    refuse(
      `--pin: each command needs ${cpus ?? 1} CPUs, but this master has ${all.length}`,
      'Lower --cpus-per-item, give the master more CPUs, or omit --pin.',
    );
  const program = locateTaskset(process.env['PATH']);
  return { program, all, ...(cpus === undefined ? { pooled } : {}) };
};

/**
 * Returns the settings with the resource flags applied, and a notice for the user if memory or GPUs
 * limit the number of workers. `place` gives the CPUs available to this process, and how a launcher
 * started it.
 */
export const withResources = (
  settings: Settings,
  values: FlagValues,
  place: { readonly processors: number; readonly launched: Launched },
): { readonly settings: Settings; readonly notice: string | null } => {
  const { master, localMasters } = settings;
  const { setup, 'gpus-per-item': perItem } = values;
  const hostGpus = perItem === undefined ? null : devicesFor(process.env);
  const capacity = {
    processors: place.processors / countMastersSharingCpus(localMasters, place.launched),
    memory: values['memory-per-item'] === undefined ? Infinity : memoryHere(process.env),
    devices: hostGpus?.ids.length ?? 0,
    masters: localMasters > 1 ? localMasters : localTaskCount(process.env, place.launched),
    ...(hostGpus?.isOfTask === true ? { deviceMasters: localMasters } : {}),
  };
  const cpusPerItem = values['cpus-per-item'] ?? (values.pin === true ? 1 : undefined);
  const cpus = firstPlainValue(cpusPerItem);
  const wanted = workersWanted(values, master.workers, capacity);
  const { workers, notice } = workersThatFit(
    { ...values, 'cpus-per-item': cpus },
    wanted,
    capacity,
  );
  // A master started by `run --masters N` sees the whole host's resources, but must share them with
  // the other masters of that `run`. `siblings` is the number to divide them by.
  const siblings = settings.parent === null ? 1 : master.size;
  const needs = itemNeedsOf(values, capacity, { allProcessors: place.processors, siblings });
  const devices = isColumn(perItem)
    ? { perItem: 0, pooled: needs?.capacity?.gpus ?? 0 }
    : { perItem: perItem ?? 0 };
  // Limit the threads of Python workers, or numeric libraries would start one thread per CPU in
  // each of them.
  const limitsThreads = cpusPerItem === undefined && isResident(master.command);
  const threads = limitsThreads ? Math.max(1, Math.floor(capacity.processors / workers)) : cpus;
  const equipment = {
    ...(setup === undefined ? {} : { setup }),
    ...(values.delay === undefined ? {} : { delayMs: values.delay }),
    ...(threads === undefined ? {} : { cpus: threads }),
    ...(values.pin === true ? { pin: pinOptionsOf(cpus, needs?.cpuShare ?? 1) } : {}),
    ...(hostGpus === null ? {} : { devices: { ...devices, all: hostGpus } }),
  };
  const maxTime = maxTimeOf(values['max-time'], process.env);
  // With a list such as --memory-per-item 4G,16G, a retry can need more memory than a first
  // attempt, so the master must know how much it may allocate in total. With a single value,
  // limiting the number of workers is enough.
  const memory = (master.memoryPerItemBytes?.length ?? 0) > 1 && {
    memoryCapacityBytes: capacity.memory / capacity.masters / siblings,
  };
  return {
    settings: {
      ...settings,
      equipment,
      master: { ...master, ...maxTime, ...memory, ...(needs && { needs }), workers },
    },
    notice,
  };
};
