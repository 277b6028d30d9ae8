import { openHost, runMaster, type MasterPorts } from 'flockstep';
import { RealIdentity } from '../../src/host/fs/mount/identity.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { MASTER_DEFAULTS, type MasterOptions } from '../../src/runner/master/options.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import type { IdentityPort } from '../../src/base/ports/identity.ts';

export interface Dirs {
  readonly dir: string;
  readonly output: string;
  readonly input: string;
}

/** Makes this process appear as another client of `dir`, which every record marks as synthetic. */
export const syntheticIdentity = (dir: string, client: string): IdentityPort => {
  const real = new RealIdentity(dir);
  return { observe: () => ({ ...real.observe(), client, synthetic: true }) };
};

/**
 * Runs a master on real files under the client identity `client`. Masters on one host can thus pose
 * as different clients, which the lock proof needs in order to test the lock between them.
 */
export const runAsClient = async (
  client: string,
  { dir, output, input }: Dirs,
  given: Partial<MasterOptions> & Pick<MasterOptions, 'run' | 'command'>,
  control: Partial<Parameters<typeof runMaster>[2]> = {},
  wrap = (ports: MasterPorts): MasterPorts => ports,
): Promise<MasterOutcome> => {
  const options: MasterOptions = {
    ...MASTER_DEFAULTS,
    size: 1,
    rank: null,
    epoch: null,
    workers: 1,
    feedback: false,
    timeoutMs: 3_600_000,
    maxAttempts: 3,
    acceptExit: [],
    // With one shard, tests know the names of the transactions and of the lock.
    shards: 1,
    joinTimeoutMs: 60_000,
    memberTtlMs: 10_000,
    clusterTimeoutMs: 30_000,
    shutdownGraceMs: 30_000,
    renewIntervalMs: 60_000,
    renewJitter: 0.1,
    ...given,
  };
  const host = {
    dir,
    output,
    input,
    create: true,
    maxItemBytes: 1 << 20,
    probeTimeoutMs: 60_000,
    log: silentLog,
  };
  const ports = await openHost(host, options);
  const identity = syntheticIdentity(dir, client);
  const never = new AbortController().signal;
  return runMaster(options, wrap({ ...ports, identity }), {
    drain: never,
    now: never,
    onEvent: () => undefined,
    ...control,
  });
};
