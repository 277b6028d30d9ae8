/**
 * Provides `Site`, a user's directory on a private Slurm cluster. It contains inputs and a command
 * that logs each of its executions.
 */
import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Status } from '../../src/base/records/generated/status.ts';
import { readableCopy } from './batch/ordinary-user.ts';
import { SlurmCluster, type ClusterOptions, type Said } from './slurm-cluster.ts';
import { publishedResults } from './targets/support.ts';

/**
 * This command waits while `hold` or `hold-NAME` exists, then sleeps for the time given in the file
 * `seconds`.
 */
const SOLVE = `#!/bin/sh
name=$(basename "$1")
echo "$SLURMD_NODENAME $name" >>begun
while [ -e hold ] || [ -e "hold-$name" ]; do sleep 0.5; done
sleep "$(cat seconds)"
echo "$SLURMD_NODENAME $name" >>ended
echo "$name"
`;

const TIMEOUT_MS = 400_000;

export const until = async (
  what: string,
  isSo: () => boolean | Promise<boolean>,
): Promise<void> => {
  const deadline = performance.now() + TIMEOUT_MS;
  while (!(await isSo())) {
    assert.ok(performance.now() < deadline, `waited in vain for ${what}`);
    await sleep(500);
  }
};

export class Site {
  readonly cluster: SlurmCluster;
  readonly items: number;

  private constructor(cluster: SlurmCluster, items: number) {
    this.cluster = cluster;
    this.items = items;
  }

  static async open(
    context: TestContext,
    {
      nodes,
      items,
      ...options
    }: { readonly nodes: number; readonly items: number } & ClusterOptions,
  ): Promise<Site> {
    const site = new Site(
      await SlurmCluster.start(context, nodes, { isOrdinary: true, ...options }),
      items,
    );
    symlinkSync(join(readableCopy(), 'docs'), join(site.cluster.root, 'docs'));
    await site.run(
      `mkdir cases; for i in $(seq ${items}); do echo $i >cases/$i; done; touch begun ended; echo 0 >seconds
       cat >solve <<'END'\n${SOLVE}END\nchmod +x solve`,
    );
    return site;
  }

  /**
   * Runs a script and asserts its exit status. On a mismatch, the error includes the batch jobs'
   * logs.
   */
  async run(lines: string, status = 0): Promise<Said> {
    const said = await this.cluster.shell(lines, TIMEOUT_MS);
    if (said.status === status) return said;
    const logs = await this.cluster.shell('tail -n 20 */allocations/* slurm-*.out controller.log');
    return assert.fail(`${lines}: ${said.status}\n${said.stdout}${said.stderr}\n${logs.stdout}`);
  }

  /** Resolves to the ids of the new batch jobs. */
  async submit(options: string, command = './solve {}'): Promise<string[]> {
    const { stdout } = await this.run(
      `flockstep submit --json --input cases ${options} -- ${command}`,
    );
    return (JSON.parse(stdout) as { submitted: string[] }).submitted;
  }

  async status(): Promise<Status> {
    return JSON.parse((await this.cluster.shell('flockstep status --json')).stdout) as Status;
  }

  /** Returns the node and item of each command that has started (`begun`) or finished (`ended`). */
  witnessed(file: 'begun' | 'ended'): { node: string; item: string }[] {
    const lines = readFileSync(join(this.cluster.root, file), 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => {
      const [node = '', item = ''] = line.split(' ');
      return { node, item };
    });
  }

  untilWorking(nodes: number): Promise<void> {
    const working = (): number => new Set(this.witnessed('begun').map(({ node }) => node)).size;
    return until(`commands on ${nodes} nodes`, () => working() >= nodes);
  }

  /** Runs `flockstep stop`, and releases the waiting commands once all masters are draining. */
  async stopWhileHeld(): Promise<void> {
    const release = async (): Promise<void> => {
      const isDraining = async (): Promise<boolean> => {
        const { masters } = await this.status();
        return masters.length > 0 && masters.every(({ lifecycle }) => lifecycle === 'draining');
      };
      await until('the masters to drain', isDraining);
      await this.run('rm hold');
    };
    await Promise.all([this.run('flockstep stop'), release()]);
  }

  /**
   * Asserts that the queue empties, and that every item has one result and exactly one completed
   * execution.
   */
  async assertDoneOnce(output = 'flockstep-out'): Promise<void> {
    await this.cluster.untilEmpty();
    assert.equal(publishedResults(join(this.cluster.root, output)).length, this.items);
    const ended = this.witnessed('ended').map(({ item }) => item);
    assert.deepEqual([ended.length, new Set(ended).size], [this.items, this.items]);
  }
}
