/**
 * Runs the batch scenarios on an existing cluster, configured through environment variables that
 * docs/internals/testing.md describes.
 */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { execute, succeed, type Cluster } from './cluster.ts';
import { NATIVE, type SystemName } from './native.ts';
import { readableCopy } from './ordinary-user.ts';

const {
  FLOCKSTEP_TEST_CLUSTER: directory = '',
  FLOCKSTEP_TEST_CLUSTER_SYSTEM: systemName = '',
  FLOCKSTEP_TEST_CLUSTER_QUEUES: queueNames = '',
} = process.env;

export const missingGivenCluster = (): string | false =>
  directory === '' && 'FLOCKSTEP_TEST_CLUSTER names no cluster';

export const givenCluster = async (test: TestContext): Promise<Cluster> => {
  const [first, second] = queueNames.split(',');
  if (!Object.hasOwn(NATIVE, systemName))
    throw new Error(`FLOCKSTEP_TEST_CLUSTER_SYSTEM must be one of ${Object.keys(NATIVE).join()}`);
  if (first === undefined || second === undefined)
    throw new Error('FLOCKSTEP_TEST_CLUSTER_QUEUES must name two queues, as main,other');
  const system = systemName as SystemName;
  const [on, node] = [join(directory, 'on'), join(directory, 'node')];
  const { list, parse, cancel } = NATIVE[system];
  const queued = async (): Promise<string[]> =>
    parse(await succeed([on, 'login', 'bash', '-c', list])).map(({ id }) => id);
  const foreign = await queued();
  const template = join(directory, 'shared/scenario-XXXXXX');
  const home = (await succeed([on, 'login', 'mktemp', '-d', template])).trim();
  const enter = 'cd "$1"; PATH=$2/bin:$PATH; eval "$3"';
  const killed = new Set<string>();
  const cluster: Cluster = {
    system,
    queues: [first, second],
    on: (host, lines) =>
      execute([on, host, 'bash', '-ec', enter, 'bash', home, readableCopy(), lines]),
    kill: async (host) => {
      killed.add(host);
      await succeed([node, 'kill', host]);
    },
    start: async (host) => {
      await succeed([node, 'start', host]);
      killed.delete(host);
    },
  };
  // Clean up, so that even a failed scenario leaves the cluster usable for the next one.
  test.after(async () => {
    for (const host of killed) await cluster.start(host);
    const left = (await queued()).filter((id) => !foreign.includes(id));
    if (left.length > 0) await cluster.on('login', `${cancel} ${left.join(' ')}`);
    if (process.env['FLOCKSTEP_TEST_KEEP'] === '1') test.diagnostic(`kept ${home}`);
    else await execute([on, 'login', 'rm', '-rf', home]);
  });
  return cluster;
};
