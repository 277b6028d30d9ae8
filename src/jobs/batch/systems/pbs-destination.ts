/** Finds the hosts and resource limits that apply to a job in a PBS queue. */
import { userInfo } from 'node:os';
import { runPbsCommand, parsePbsObjects, type PbsAttributes } from './pbs-commands.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

export interface Destination {
  /**
   * The queue's hosts. Empty if the server does not list them. A host may be divided into virtual
   * nodes, but pbsnodes without -v reports its total resources.
   */
  readonly hosts: readonly PbsAttributes[];
  /** All of the server's hosts, including those of other queues. */
  readonly allHosts: readonly PbsAttributes[];
  /**
   * Returns the per-job limits on a resource such as `mem`, as one list for each queue that might
   * run the job.
   */
  readonly limitsOn: (resource: string) => string[][];
}

type Objects = ReadonlyMap<string, PbsAttributes>;

/** The execution queues that a queue routes to. */
const routesOf = (name: string, queues: Objects): string[] => {
  const nextOf = (each: string): string[] =>
    queues.get(each)?.get('route_destinations')?.split(',') ?? [];
  const reached = new Set([name]);
  for (const each of reached) for (const next of nextOf(each)) reached.add(next.replace(/@.*/, ''));
  return [...reached].filter((each) => nextOf(each).length === 0);
};

/**
 * Whether the host provides the string and boolean resources in `chunk`, which is PBS's term for a
 * per-host request. This matters because some sites tie hosts to queues that way: a queue's
 * default_chunk requests a custom resource, such as `Qlist=long`, that only its own hosts offer.
 */
const offers = (host: PbsAttributes, chunk: PbsAttributes): boolean =>
  [...chunk].every(([resource, value]) => {
    const offered = host.get(`resources_available.${resource}`)?.toLowerCase().split(',');
    // Numbers, sizes, "false" and one-letter booleans are not compared.
    const mustMatch = /^(?!false$|[tfyn]$)[a-z]/i.test(value);
    return !mustMatch || offered?.includes(value.toLowerCase()) === true;
  });

const defaultChunkOf = (queue: PbsAttributes = new Map()): [string, string][] =>
  [...queue].flatMap(([key, value]): [string, string][] => {
    const [, resource] = /^default_chunk\.(.+)/.exec(key) ?? [];
    return resource === undefined ? [] : [[resource, value]];
  });

/**
 * Extracts the amounts that apply to `user` from a PBS limit attribute. A limit for that specific
 * user overrides the generic per-user limit (check_max_user_res in PBS's limits.cpp).
 */
const amountsFor = (user: string, limits: string): string[] => {
  const entries = [...limits.matchAll(/\[([ugpo]:[^=\]]+)=(\w+)\]/g)];
  const ownEntity = entries.some(([, entity]) => entity === `u:${user}`) ? user : 'PBS_GENERIC';
  const entities = [`u:${ownEntity}`, 'g:PBS_GENERIC', 'p:PBS_GENERIC', 'o:PBS_ALL'];
  return entries.flatMap(([, entity = '', amount = '']) =>
    entities.includes(entity) ? amount : [],
  );
};

/**
 * Queries `server` for the hosts and limits of a queue. `queueName` is the queue's name, or '' for
 * the default queue. `userChunk` holds the per-host resources from the user's options.
 */
export const destinationOf = async (
  server: string | undefined,
  queueName: string,
  userChunk: PbsAttributes,
): Promise<Destination> => {
  const queryObjects = async (command: string[], serverArguments: string[]): Promise<Objects> =>
    parsePbsObjects(
      await runPbsCommand(
        [...command, ...(server === undefined ? [] : serverArguments)],
        server,
      ).catch(onFailure([])),
    );
  const [nodes, queues, servers] = await Promise.all([
    queryObjects(['pbsnodes', '-a'], ['-s', `${server}`]),
    queryObjects(['qstat', '-Q', '-f', '-w'], [`@${server}`]),
    queryObjects(['qstat', '-B', '-f', '-w'], [`${server}`]),
  ]);
  const [serverSettings] = servers.values();
  const name = queueName || (serverSettings?.get('default_queue') ?? queueName);
  const routes = routesOf(name, queues);
  const all = [...nodes.values()];
  // If any nodes are assigned to a queue, it runs jobs only on those. Otherwise it uses the nodes
  // that are assigned to no queue. See check.cpp in PBS's scheduler.
  const hosts = routes.flatMap((queue) => {
    const own = all.filter((host) => host.get('queue') === queue);
    const usable = own.length > 0 ? own : all.filter((host) => !host.has('queue'));
    const chunk = new Map([...defaultChunkOf(queues.get(queue)), ...userChunk]);
    const matching = usable.filter((host) => offers(host, chunk));
    return matching.length > 0 ? matching : usable;
  });
  const limitsOn = (resource: string): string[][] => {
    const valuesOf = (key: string, names: readonly string[]): string[] =>
      [...names.map((each) => queues.get(each)), serverSettings].flatMap(
        (each) => each?.get(`${key}.${resource}`) ?? [],
      );
    // A queue accepts a job above these limits, but the scheduler never starts it.
    const runningLimits = [
      ...valuesOf('max_run_res', routes).flatMap((limits) =>
        amountsFor(userInfo().username, limits),
      ),
      ...valuesOf('max_user_res', routes),
      ...valuesOf('resources_available', routes),
    ];
    // A queue's maximum replaces the server's (chk_svr_resc_limit in svr_jobfunc.c).
    const maximumOf = (queue: string): string[] => valuesOf('resources_max', [queue]).slice(0, 1);
    return routes.map((queue) => [...maximumOf(name), ...maximumOf(queue), ...runningLimits]);
  };
  return { hosts: hosts.length > 0 ? hosts : all, allHosts: all, limitsOn };
};
