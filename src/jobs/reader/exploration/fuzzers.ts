/**
 * Reads the statistics of the AFL++ instances that run alongside an exploration. A custom
 * `--afl-sync` directory is not recorded anywhere, so only instances in the output directory are
 * found.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Status } from '../../../base/records/generated/status.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/**
 * An instance counts as active if its statistics are at most this old. `afl-fuzz` rewrites them
 * once a minute.
 */
const ACTIVE_SECONDS = 120;
const READ_AGAIN_MS = 10_000;

interface Instance {
  /** Unix seconds. */
  readonly updatedAt: number;
  readonly executions: number;
}

const instanceIn = (statistics: string): Instance => {
  const valueOf = (key: string): number =>
    Number(new RegExp(`^${key} *: (\\d{1,15})$`, 'm').exec(statistics)?.[1] ?? 0);
  return { updatedAt: valueOf('last_update'), executions: valueOf('execs_done') };
};

/** Leaves out unreadable instances, because `afl-fuzz` lets no other user read its directory. */
const instancesIn = async (sync: string): Promise<Instance[]> => {
  const instances: Instance[] = [];
  for (const name of await readdir(sync).catch(onFailure([]))) {
    const text = await readFile(join(sync, name, 'fuzzer_stats'), 'latin1').catch(onFailure(null));
    if (text !== null) instances.push(instanceIn(text));
  }
  return instances;
};

export class FuzzerReader {
  readonly #output: string | null;
  #instances: readonly Instance[] = [];
  #readAtMs = Number.NEGATIVE_INFINITY;

  constructor(output: string | null) {
    this.#output = output;
  }

  /**
   * Adds the statistics to `status`. Cheap to call often, because the files are reread only every
   * READ_AGAIN_MS.
   */
  async addTo(status: Status): Promise<Status> {
    if (status.campaign === undefined || this.#output === null) return status;
    if (performance.now() - this.#readAtMs >= READ_AGAIN_MS) {
      this.#instances = await instancesIn(join(this.#output, outputLayout.afl));
      this.#readAtMs = performance.now();
    }
    const instances = this.#instances;
    if (instances.length === 0) return status;
    const mayRun = status.state === 'running' && status.paused !== true;
    const since = Date.now() / 1000 - ACTIVE_SECONDS;
    const fuzzers = {
      instances: instances.length,
      active: mayRun ? instances.filter(({ updatedAt }) => updatedAt >= since).length : 0,
      executions: instances.reduce((sum, { executions }) => sum + executions, 0),
    };
    return { ...status, fuzzers };
  }
}
