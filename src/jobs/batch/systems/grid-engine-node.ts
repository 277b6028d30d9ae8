/**
 * Builds the qsub options that request one node's CPUs (which Grid Engine calls slots), memory and
 * GPUs. Grid Engine has no standard options for these. Each site defines its own parallel
 * environments (sge_pe(5)), through which a job gets several slots, and its own resources
 * (complex(5)), so their names are looked up.
 */
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import { plural, sizeText } from '../../../base/strings/words.ts';
import type { AllocationRequest } from '../batch-system.ts';
import {
  refuseOption,
  lastOptionValues,
  type NativeOption,
  type NodeRequest,
} from '../native-options.ts';
import {
  runGridEngineCommand,
  parseGridEngineSize,
  listComplexes,
  elementsIn,
  elementsByNameIn,
  qstat,
  textIn,
  type Complex,
} from './grid-engine-commands.ts';
import { defaultRequests, resourcesIn } from './grid-engine-options.ts';
import { lookUpUserName } from '../program.ts';

const USUAL_PARALLEL_ENVIRONMENT = /^(smp|shm|shared|sharedmem|threads?|threaded|openmp|omp)$/i;
const GPU = /^(n|num_?|nvidia_)?(gpus?|cuda)(_cards?)?$/i;
const MEMORY =
  /^(m_mem_free|mem_free|ram_free|virtual_free|h_vmem|h_rss|h_data|mem|memory|t?mem(_req)?)$/;
/**
 * Enforced limits: a job that exceeds one is killed or denied memory. The other memory resources
 * only affect scheduling.
 */
const MEMORY_LIMIT = /^(h_vmem|h_rss|h_data|m_mem_free)$/;
const MIB = 2 ** 20;
/**
 * h_vmem limits the address space of each process, and Node.js reserves over 1 GiB as it starts.
 */
const ADDRESS_SPACE_BYTES_MIN = 2048 * MIB;
/** Sites keep some of a host's memory for the system. */
const HOST_MEMORY_FRACTION_MAX = 0.9;

/** A queue instance, which is Grid Engine's term for the part of a queue that is on one host. */
interface QueueInstance {
  readonly slots: number;
  /** The values that qstat reports for the instance's resources, by resource name. */
  readonly resources: ReadonlyMap<string, string>;
}

/** A parallel environment, and the queue instances that offer it. */
interface QueueChoice {
  readonly environment: string;
  readonly instances: readonly QueueInstance[];
}

/** An allocation request, combined with the site's configuration and the user's options. */
interface RequestContext {
  readonly request: AllocationRequest;
  /** The mandatory qsub options that the user gave with --batch-option. */
  readonly options: readonly NativeOption[];
  /** The options from the user's own sge_request(5) files. */
  readonly defaults: readonly NativeOption[];
  /**
   * The resources that the site defines. Here, each resource's `fallback` also reflects qsub's
   * default option files, so it is the value that a batch job gets if the command line sets none.
   */
  readonly site: readonly Complex[];
  readonly user: string;
  /** The minimum number of slots. */
  readonly slots: number;
  /** The number of GPUs to request. */
  readonly gpus: number;
}

/**
 * Returns `none` for an empty list, which qconf and qstat report with exit status 1 and a message
 * matching `stderr`.
 */
const orNone = async <T>(answer: Promise<T>, stderr: RegExp, none: T): Promise<T> =>
  answer.catch((error: FlockstepError) => {
    if (error.details.status === 1 && stderr.test(error.details.stderr ?? '')) return none;
    throw error;
  });

export const listQconfNames = (option: '-spl' | '-sprjl'): Promise<string[]> =>
  orNone(runGridEngineCommand(['qconf', option]), /no .* defined/, []);

const allocationRuleOf = async (environment: string): Promise<string> =>
  /^allocation_rule\s+(\S+)/m.exec(
    (await runGridEngineCommand(['qconf', '-sp', environment])).join('\n'),
  )?.[1] ?? '';

/** Returns the value that a -l in `options` gives the resource, by its name or its short alias. */
const requestedValue = (options: readonly NativeOption[], complex: Complex): string | undefined => {
  const resources = resourcesIn(options);
  return resources.get(complex.name) ?? resources.get(complex.shortcut);
};

const resourceOption = (name: string, value: string | number): NativeOption => [
  '-l',
  `${name}=${value}`,
];

const isGpu = ({ name, type, per }: Complex): boolean =>
  GPU.test(name) && per !== null && /^(INT|DOUBLE|RSMAP)$/.test(type);
const isMemory = ({ name, per }: Complex): boolean => MEMORY.test(name) && per !== null;
const offers = ({ name }: Complex, { resources }: QueueInstance): boolean => resources.has(name);

/**
 * Finds a resource that the user requested explicitly and whose name suggests that it counts GPUs.
 */
const userGpuResource = (wanted: RequestContext): Complex | undefined =>
  wanted.site.find(
    (each) =>
      /gpu|cuda|nvidia|tesla/i.test(each.name) &&
      each.type !== 'MEMORY' &&
      !each.type.endsWith('STRING') &&
      requestedValue(wanted.options, each) !== undefined,
  );

/**
 * Lists the queue instances that the user may use, regardless of their state and load. If
 * `environment` is given, lists only those that offer that parallel environment.
 */
const instancesOf = async (
  wanted: RequestContext,
  environment: string | null,
): Promise<QueueInstance[]> => {
  const { request, options, site, user } = wanted;
  const queues = [
    request.partition ?? [],
    options.flatMap((each) => (each[0] === '-q' ? each.slice(1) : [])),
  ].flat();
  const shown = site.filter((each) => each.isExclusive || isGpu(each) || isMemory(each));
  const words = [
    ...['-f', '-F', ['mem_total', ...shown.map(({ name }) => name)].join(',')],
    ...['-U', user, '-u', user],
    ...(queues.length === 0 ? [] : ['-q', queues.join(',')]),
    ...(environment === null ? [] : ['-pe', environment]),
  ];
  const xml = await orNone(qstat(words), /^\s*$|no queues remaining/, '');
  return elementsIn(xml, 'Queue-List')
    .map((each) => ({
      slots: Number(textIn(each, 'slots_total')),
      resources: elementsByNameIn(each, 'resource'),
    }))
    .filter(({ slots }) => slots > 0);
};

/** Selects the queue instances that have enough memory and, if needed, GPUs. */
const havingResources = (
  wanted: RequestContext,
  instances: readonly QueueInstance[],
): QueueInstance[] => {
  const { memoryBytes } = wanted.request.least;
  const gpus = wanted.site.filter(isGpu);
  const needsGpu = wanted.gpus > 0 && userGpuResource(wanted) === undefined;
  return instances.filter(
    (each) =>
      (parseGridEngineSize(each.resources.get('mem_total')) ?? Infinity) >= memoryBytes &&
      (!needsGpu || gpus.some((gpu) => offers(gpu, each))),
  );
};

/**
 * Returns the suitable queue instances, without regard to parallel environments. Throws E_USAGE if
 * there are none.
 */
const requireSuitableInstances = async (wanted: RequestContext): Promise<QueueInstance[]> => {
  const { partition, least } = wanted.request;
  const where = partition === undefined ? 'Grid Engine' : `the queue ${partition}`;
  const all = await instancesOf(wanted, null);
  if (all.length === 0)
    refuseUsage(`${where} has no host that you may use (\`qstat -g c\` lists the queues)`);
  if (havingResources({ ...wanted, gpus: 0 }, all).length === 0)
    refuseUsage(
      `an item needs ${sizeText(least.memoryBytes)} of memory, but ${where} has no host with that much`,
    );
  const fitting = havingResources(wanted, all);
  if (fitting.length === 0)
    refuseUsage(
      `${where} has no host with a recognized GPU resource; ` +
        'specify the resource, as in --batch-option="-l gpu_a100=1" (`qconf -sc` lists the resources)',
    );
  const most = Math.max(...fitting.map(({ slots }) => slots));
  if (most < wanted.slots)
    refuseUsage(
      `a batch job needs ${wanted.slots} CPUs, but the largest suitable host in ${where} ` +
        `has only ${most}`,
    );
  return fitting;
};

/** The first parallel environment that keeps all slots on one host, and has enough of them. */
const chooseParallelEnvironment = async (wanted: RequestContext): Promise<QueueChoice | null> => {
  const names = await listQconfNames('-spl');
  const usual = names.filter((name) => USUAL_PARALLEL_ENVIRONMENT.test(name));
  for (const environment of new Set([...usual, ...names])) {
    if ((await allocationRuleOf(environment)) !== '$pe_slots') continue;
    const all = havingResources(wanted, await instancesOf(wanted, environment));
    const instances = all.filter(({ slots }) => slots >= wanted.slots);
    if (instances.length > 0) return { environment, instances };
  }
  return null;
};

/** The options that request a batch job's slots, and what they guarantee. */
interface SlotRequest extends NodeRequest {
  /** The fewest slots that the batch job may be granted. */
  readonly min: number;
  /** True if the batch job is certain to get all slots of its host. */
  readonly isWhole?: boolean;
  readonly instances: readonly QueueInstance[];
}

/**
 * Validates a -pe option given by the user. Throws E_USAGE if it has too few slots, or may spread
 * them over several hosts.
 */
const validateUserSlots = async (
  wanted: RequestContext,
  [name = '', range = '']: string[],
): Promise<SlotRequest> => {
  const typed = `-pe ${name} ${range}`;
  const min = Number(/^[0-9]+/.exec(range)?.[0] ?? 1);
  const { cpus, least } = wanted.request;
  if (cpus !== undefined && range !== String(cpus))
    refuseOption(`${typed} contradicts --cpus ${cpus}`);
  if (min < least.cpus) refuseOption(`${typed} is too small: an item needs ${least.cpus} CPUs`);
  // A batch job stays on one host if the allocation rule is $pe_slots, or is a fixed number of
  // slots per host that equals the request. A single slot needs no check, and a name with wildcards
  // cannot be looked up.
  const rule = /^[\w.-]+$/.test(name) && range !== '1' ? await allocationRuleOf(name) : '$pe_slots';
  if (rule !== '$pe_slots' && rule !== range)
    refuseOption(
      `${typed} is not allowed, because its allocation_rule ${rule} may spread a batch job over ` +
        'several hosts; choose a parallel environment with allocation_rule $pe_slots',
    );
  return { options: [], min, instances: havingResources(wanted, await instancesOf(wanted, name)) };
};

/**
 * Requests a whole node, as a range of slots from the size of the smallest host to that of the
 * largest. Grid Engine then grants all free slots of one host. If the site has a resource for
 * exclusive use, it is requested too, which guarantees the whole host. Without it, a large host may
 * be partly occupied, but the batch job still gets at least as many slots as the smallest host has.
 */
const wholeNodeSlots = (
  wanted: RequestContext,
  { environment, instances }: QueueChoice,
): SlotRequest => {
  const counts = instances.map(({ slots }) => slots);
  const [min, max] = [Math.min(...counts), Math.max(...counts)];
  // Use a fixed slot count if memory or GPUs are counted per slot, because their totals would vary
  // with the slots granted.
  const isFixed =
    min === max ||
    wanted.site.some(
      (each) =>
        each.per === 'slot' &&
        ((wanted.gpus > 0 && isGpu(each)) ||
          (wanted.request.least.memoryBytes > 0 && isMemory(each))),
    );
  const exclusive = wanted.site.find(
    (each) => each.isExclusive && instances.every((instance) => offers(each, instance)),
  );
  const options: NativeOption[] = [['-pe', environment, isFixed ? `${min}` : `${min}-${max}`]];
  if (exclusive !== undefined && requestedValue(wanted.options, exclusive) === undefined)
    options.push(resourceOption(exclusive.name, 'true'));
  const isWhole = min === max || (exclusive !== undefined && !isFixed);
  const smallest = `${plural(min, 'slot')} (the size of the smallest host)`;
  const slots = isFixed ? smallest : `at least ${smallest} and takes every free slot on its host`;
  const notice = `the hosts differ in size, so each batch job requests ${slots}; override with --cpus`;
  return { options, min, instances, isWhole, ...(isWhole ? {} : { notice }) };
};

const chooseSlots = async (wanted: RequestContext): Promise<SlotRequest> => {
  const { request, options, slots } = wanted;
  const typed = lastOptionValues(options, '-pe');
  const instances = await requireSuitableInstances(
    typed === undefined ? wanted : { ...wanted, slots: 1 },
  );
  if (typed !== undefined) return validateUserSlots(wanted, typed);
  const isWholeNode = (request.cpus ?? request.gpus) === undefined;
  const single = { options: [], min: 1, instances };
  if (slots === 1 && (!isWholeNode || instances.every((each) => each.slots === 1))) return single;
  const choice = await chooseParallelEnvironment(wanted);
  if (choice !== null && isWholeNode) return wholeNodeSlots(wanted, choice);
  if (choice !== null)
    return { ...choice, options: [['-pe', choice.environment, `${slots}`]], min: slots };
  const missingEnvironmentText =
    'no parallel environment keeps the slots of a job on one host (allocation_rule $pe_slots)';
  if (slots > 1)
    refuseUsage(
      `a batch job needs ${slots} CPUs, but ${missingEnvironmentText}; ` +
        `specify a parallel environment, as in --batch-option="-pe NAME ${slots}"`,
    );
  return {
    ...single,
    notice: `each batch job requests one slot instead of a whole node, because ${missingEnvironmentText}`,
  };
};

/**
 * Returns the option that requests the GPUs. If the user has already requested a GPU resource, only
 * checks that the amount is sufficient. Throws E_USAGE if the request cannot be met.
 */
const gpuOptions = (wanted: RequestContext, { min, instances }: SlotRequest): NativeOption[] => {
  const { gpus, site } = wanted;
  if (gpus === 0) return [];
  const typed = userGpuResource(wanted);
  const gpu =
    typed ?? site.find((each) => isGpu(each) && instances.some((one) => offers(each, one)));
  if (gpu === undefined)
    return refuseUsage(
      'the job needs GPUs, but the selected parallel environment has no GPU hosts; ' +
        "select a different environment with --batch-option='-pe NAME SLOTS'",
    );
  const multiplier = gpu.per === 'slot' ? min : 1;
  if (typed !== undefined) {
    const value = requestedValue(wanted.options, typed);
    if (Number(value) * multiplier < gpus - 0.01)
      refuseOption(
        `-l ${gpu.name}=${value} requests fewer than the required ${plural(gpus, 'GPU')}`,
      );
    return [];
  }
  if (gpus % multiplier !== 0 && gpu.type === 'RSMAP')
    refuseUsage(
      `the number of GPUs (${gpus}) must be a multiple of the number of slots (${min}), because ` +
        `this site allocates "${gpu.name}" per slot; change --gpus, or pass --cpus ${gpus}`,
    );
  // Round the per-slot amount down, so that the total over all slots never exceeds the GPUs that
  // the host has.
  return [resourceOption(gpu.name, Math.floor((1e6 * gpus) / multiplier) / 1e6)];
};

/**
 * The memory needed to keep all slots busy, capped at what the smallest host can provide, but never
 * less than the largest item needs.
 */
const memoryBytesToRequest = (
  { request }: RequestContext,
  { min, instances }: SlotRequest,
): number => {
  const { least, cpus = request.gpus, wantedMemoryBytes = least.memoryBytes } = request;
  const concurrentItems = cpus === undefined ? Math.floor(min / Math.max(1, least.cpus)) : 0;
  const totals = instances.map(
    ({ resources }) => parseGridEngineSize(resources.get('mem_total')) ?? Infinity,
  );
  const wanted = Math.max(wantedMemoryBytes, concurrentItems * least.memoryBytes);
  return Math.max(
    least.memoryBytes,
    Math.min(wanted, HOST_MEMORY_FRACTION_MAX * Math.min(...totals)),
  );
};

/**
 * Raises each consumable memory resource to the amount needed. If the site has none, requests a
 * host with enough total memory instead.
 */
const memoryOptions = (wanted: RequestContext, slots: SlotRequest): NativeOption[] => {
  const { memoryBytes } = wanted.request.least;
  const option = (name: string, bytes: number): NativeOption =>
    resourceOption(name, `${Math.ceil(bytes / MIB)}M`);
  const counted = wanted.site.filter(
    (each) =>
      (MEMORY.test(each.name) && requestedValue(wanted.options, each) !== undefined) ||
      (isMemory(each) && slots.instances.some((one) => offers(each, one))),
  );
  if (counted.length === 0) return memoryBytes === 0 ? [] : [option('mem_total', memoryBytes)];
  return counted.flatMap((each) => {
    const multiplier = each.per === 'job' ? 1 : slots.min;
    const typed = requestedValue(wanted.options, each);
    const given = (parseGridEngineSize(typed ?? each.fallback) ?? Infinity) * multiplier;
    // h_vmem limits the address space of every process, so it must be large enough for Node.js
    // itself. The exception is an h_vmem of 0, which is left alone if the items specify no memory.
    const limitsAddressSpace = each.name === 'h_vmem' && (given > 0 || memoryBytes > 0);
    const nodeJsBytes = limitsAddressSpace ? ADDRESS_SPACE_BYTES_MIN : 0;
    const bytes = Math.max(nodeJsBytes, memoryBytesToRequest(wanted, slots));
    if (typed === undefined) return given < bytes ? [option(each.name, bytes / multiplier)] : [];
    const tooSmall = `-l ${each.name}=${typed} is too small`;
    if (given < memoryBytes) refuseOption(`${tooSmall}: an item needs ${sizeText(memoryBytes)}`);
    if (given < nodeJsBytes)
      refuseOption(
        `${tooSmall}: flockstep itself needs ${sizeText(nodeJsBytes)} of address space ` +
          'per batch job',
      );
    return [];
  });
};

/**
 * For a batch job that takes a whole node, returns options that raise its memory limits to most of
 * the node's memory. The current limits are those in `asked`, or else the site's defaults. Returns
 * none if the user has specified the memory.
 */
const wholeMemoryOptions = (
  wanted: RequestContext,
  { isWhole, instances }: SlotRequest,
  asked: readonly NativeOption[],
): NativeOption[] => {
  const options = [...wanted.defaults, ...wanted.options];
  const isMemorySetByUser = wanted.site.some(
    (each) => MEMORY.test(each.name) && requestedValue(options, each) !== undefined,
  );
  // A host that is down reports no memory.
  const known = instances.filter(({ resources }) => resources.has('mem_total'));
  if (isWhole !== true || isMemorySetByUser || known.length === 0) return [];
  return wanted.site.flatMap(({ name, per, fallback }): NativeOption[] => {
    if (!MEMORY_LIMIT.test(name) || per === null) return [];
    const given = parseGridEngineSize(resourcesIn(asked).get(name) ?? fallback) ?? Infinity;
    const capacitiesBytes = known.map(
      ({ resources, slots }) =>
        (parseGridEngineSize(resources.get('mem_total')) ?? 0) / (per === 'slot' ? slots : 1),
    );
    const mebibytes = Math.floor((HOST_MEMORY_FRACTION_MAX * Math.min(...capacitiesBytes)) / MIB);
    return given > 0 && given < mebibytes * MIB ? [resourceOption(name, `${mebibytes}M`)] : [];
  });
};

/**
 * Builds the resource options for one node. `options` are the user's mandatory ("hard") qsub
 * requests, which are never overridden. Throws E_USAGE if no host fits.
 */
export const nodeRequest = async (
  request: AllocationRequest,
  options: readonly NativeOption[],
): Promise<NodeRequest> => {
  const { cpus, gpus, least } = request;
  const defaults = defaultRequests(options);
  const withDefault = (each: Complex): Complex => ({
    ...each,
    fallback: requestedValue([...defaults.site, ...defaults.user], each) ?? each.fallback,
  });
  const wanted = {
    request,
    options,
    defaults: defaults.user,
    site: (await listComplexes()).filter(({ isRequestable }) => isRequestable).map(withDefault),
    user: await lookUpUserName(process.getuid?.() ?? 0),
    slots: cpus ?? Math.max(1, gpus ?? 0, least.cpus),
    gpus: gpus ?? least.gpus,
  };
  const slots = await chooseSlots(wanted);
  // Request a reservation. Otherwise smaller jobs could take each slot as it becomes free, and
  // starve this one.
  const reservation: NativeOption[] = slots.min > 1 ? [['-R', 'y']] : [];
  const common = [...slots.options, ...reservation, ...gpuOptions(wanted, slots)];
  const needed = memoryOptions(wanted, slots);
  const raised = wholeMemoryOptions(wanted, slots, needed);
  const memory = [...resourcesIn([...needed, ...raised])].map((pair) => resourceOption(...pair));
  return {
    options: [...common, ...memory],
    ...(raised.length > 0 && { fallback: [...common, ...needed] }),
    notice: slots.notice,
  };
};
