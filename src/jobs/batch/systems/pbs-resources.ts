/**
 * Computes the CPUs, memory and GPUs that a PBS batch job requests. PBS calls the resources on one
 * host a "chunk", as in `-l select=1:ncpus=4:mem=8gb`. Each of flockstep's batch jobs has exactly
 * one. See pbs_resources(7B).
 */
import { RESOURCES, type Resources } from '../../../base/records/items/needs.ts';
import type { AllocationRequest } from '../batch-system.ts';
import { refuseOption, describeResourceShortage } from '../native-options.ts';
import type { PbsAttributes } from './pbs-commands.ts';
import { destinationOf } from './pbs-destination.ts';
import { batchError } from '../program.ts';

export type Chunk = ReadonlyMap<string, string>;

const PBS_RESOURCE_NAMES = { cpus: 'ncpus', memoryBytes: 'mem', gpus: 'ngpus' } as const;
const MEGABYTE = 2 ** 20;
const WORD_BYTES = 8;

/** Parses a count, or a size such as `8gb` as bytes. The unit `w` stands for words. */
const amountIn = (text: string | undefined): number | undefined => {
  const [, digits, prefix = '', unit] = /^(\d+)([kmgtp]?)([bw]?)$/i.exec(text ?? '') ?? [];
  if (digits === undefined) return undefined;
  const power = prefix === '' ? 0 : 1 + 'kmgtp'.indexOf(prefix.toLowerCase());
  return Number(digits) * 1024 ** power * (unit?.toLowerCase() === 'w' ? WORD_BYTES : 1);
};

export const pairOf = (text: string): [string, string] => {
  const [name = '', ...rest] = text.split('=');
  return [name, rest.join('=')];
};

/** Reads the value of `-l select`. Throws E_USAGE unless it is one chunk. */
export const parseChunk = (select: string): Map<string, string> => {
  const parts = select.replace(/^0*1(:|$)/, '').split(':');
  if (select.includes('+') || /^\d+$/.test(parts[0] ?? ''))
    refuseOption(
      `select=${select} is not supported, because each batch job must use one chunk; ` +
        'use --nodes to request more nodes',
    );
  return new Map(parts.filter((part) => part !== '').map(pairOf));
};

export const formatSelect = (chunk: Chunk): string =>
  ['1', ...[...chunk].map((pair) => pair.join('='))].join(':');

export const resourcesInChunk = (chunk: Chunk): Partial<Resources> =>
  Object.fromEntries(
    RESOURCES.flatMap((resource) => {
      const amount = amountIn(chunk.get(PBS_RESOURCE_NAMES[resource]));
      return amount === undefined ? [] : [[resource, amount]];
    }),
  );

const resourcesOfHost = (host: PbsAttributes): Resources => {
  const availableAmount = (name: string): number =>
    amountIn(host.get(`resources_available.${name}`)) ?? 0;
  return {
    cpus: availableAmount(PBS_RESOURCE_NAMES.cpus),
    memoryBytes: availableAmount(PBS_RESOURCE_NAMES.memoryBytes),
    gpus: availableAmount(PBS_RESOURCE_NAMES.gpus),
  };
};

const extremeAmount = (
  hosts: readonly Resources[],
  resource: keyof Resources,
  pick: (a: number, b: number) => number,
): number | undefined =>
  hosts.length === 0 ? undefined : hosts.map((host) => host[resource]).reduce((a, b) => pick(a, b));

/**
 * Rejects a chunk that fits no host. PBS would leave it queued forever, as if the hosts were busy.
 */
const rejectOversizedChunk = (hosts: readonly Resources[], needs: Resources): never => {
  const largest = Object.fromEntries(
    RESOURCES.map((each) => [each, extremeAmount(hosts, each, Math.max)]),
  );
  const lacking = RESOURCES.filter((each) => needs[each] > (largest[each] ?? 0));
  const text = (amounts: Partial<Resources>, resources: typeof lacking): string =>
    resources
      .map((each) => `${PBS_RESOURCE_NAMES[each]}=${amountText(each, amounts[each] ?? 0)}`)
      .join(':');
  const wanted = text(
    needs,
    lacking.length > 0 ? lacking : RESOURCES.filter((each) => needs[each]),
  );
  const most = lacking.length > 0 ? ` (the largest has ${text(largest, lacking)})` : '';
  throw batchError(`no PBS node has ${wanted}${most}`, {
    remedy: 'Request less per batch job (--cpus, --gpus or memory); `pbsnodes -a` lists the nodes.',
  });
};

/**
 * Formats an amount for qsub. Memory that is not a whole number of megabytes is given in kilobytes.
 * It may be a host's entire memory, and rounding that up to megabytes would request more than the
 * host has.
 */
const amountText = (resource: keyof Resources, amount: number): string => {
  if (resource !== 'memoryBytes') return String(amount);
  return amount % MEGABYTE === 0 ? `${amount / MEGABYTE}mb` : `${Math.ceil(amount / 1024)}kb`;
};

export interface ChunkRequest {
  /** The resources requested through --batch-option. */
  readonly given: Chunk;
  readonly isWholeNode: boolean;
  readonly server: string | undefined;
  readonly queue: string;
}

/**
 * Returns the chunk to request, followed by a fallback in case the site rejects that much memory.
 *
 * PBS has no way to request all of a node's resources, and its cgroups confine a job to its chunk
 * even on an exclusive host. A whole node is therefore requested with the size of the smallest host
 * that fits the items. `mem` must be included, or the job would get only 256 MB (pbs_cgroups.CF).
 */
export const chunksFor = async (
  request: AllocationRequest,
  { given, isWholeNode, server, queue }: ChunkRequest,
): Promise<[Chunk, ...Chunk[]]> => {
  const { least, gpus, cpus = gpus, wantedMemoryBytes = least.memoryBytes } = request;
  const userResources = resourcesInChunk(given);
  const shortage = describeResourceShortage(userResources, least);
  if (shortage !== null) refuseOption(shortage);
  const needs = {
    cpus: Math.max(1, least.cpus, cpus ?? 0),
    memoryBytes: least.memoryBytes,
    gpus: gpus ?? least.gpus,
    ...userResources,
  };
  const destination = await destinationOf(server, queue, given);
  // If no queue was named and the job fits no host of the default queue, consider all hosts,
  // because a site-specific PBS hook may move the job to another queue.
  const mayMove =
    queue === '' &&
    destination.hosts.every(
      (host) => describeResourceShortage(resourcesOfHost(host), needs) !== null,
    );
  const hosts = (mayMove ? destination.allHosts : destination.hosts)
    .map(resourcesOfHost)
    .filter((host) => host.cpus > 0);
  const fitting = hosts.filter((host) => describeResourceShortage(host, needs) === null);
  // A chunk that the user specified is not rejected, because it may be meant for hosts that the
  // server does not list yet.
  if (hosts.length > 0 && fitting.length === 0 && given.size === 0)
    rejectOversizedChunk(hosts, needs);
  const wholeNodeAmount = (resource: keyof Resources): number => {
    const limits = destination
      .limitsOn(PBS_RESOURCE_NAMES[resource])
      .map((texts) => Math.min(...texts.map((text) => amountIn(text) ?? Infinity)));
    // A host that has never been up reports no memory.
    const known = fitting.filter((host) => host[resource] > 0);
    const smallest = extremeAmount(known, resource, Math.min) ?? 0;
    return Math.max(needs[resource], Math.min(smallest, Math.max(...limits)));
  };
  const wanted = MEGABYTE * Math.ceil(wantedMemoryBytes / MEGABYTE);
  const itemMemoryBytes = Math.min(
    wanted,
    extremeAmount(fitting, 'memoryBytes', Math.max) ?? Infinity,
  );
  const chunkOf = (amounts: Resources): Chunk => {
    const asked = RESOURCES.filter((resource) => amounts[resource] > 0).map(
      (resource) =>
        [PBS_RESOURCE_NAMES[resource], amountText(resource, amounts[resource])] as const,
    );
    return new Map([...asked, ...given]);
  };
  if (!isWholeNode) return [chunkOf({ ...needs, memoryBytes: itemMemoryBytes })];
  const whole = {
    cpus: wholeNodeAmount('cpus'),
    gpus: needs.gpus > 0 ? wholeNodeAmount('gpus') : 0,
  };
  const memoryBytes = Math.min(
    wholeNodeAmount('memoryBytes'),
    amountIn(given.get('vmem')) ?? Infinity,
  );
  const fallbacks =
    given.has('mem') || memoryBytes <= itemMemoryBytes
      ? []
      : [chunkOf({ ...whole, memoryBytes: itemMemoryBytes })];
  return [chunkOf({ ...whole, memoryBytes }), ...fallbacks];
};
