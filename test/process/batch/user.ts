/**
 * Acts as a user on a cluster's login node. Provides inputs, and a command that logs each of its
 * executions (as a `Witness` line).
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Status } from '../../../src/base/records/generated/status.ts';
import type { Ended } from '../../support/processes.ts';
import { TIMEOUT_MS, type Cluster } from './cluster.ts';
import { NATIVE, type Queued } from './native.ts';

/**
 * The test command. It waits while the file `hold` exists, except that each master's first command
 * proceeds if `one-each` also exists. Its second argument is a label that lets tests distinguish
 * commands.
 *
 * It identifies a master by node name, pid and start time, because the nodes of the private Slurm
 * cluster share one host name, and a rebooted node reuses pids.
 */
const SOLVE = `#!/bin/sh
node=\${SLURMD_NODENAME:-$(hostname)}
witness="$node $(basename "$1") $SLURM_JOB_PARTITION$QUEUE$PBS_QUEUE$LSB_QUEUE $2"
master=$PPID
until grep -qa -e --allocation= /proc/$master/cmdline; do
  master=$(sed -n 's/^PPid:\\s*//p' /proc/$master/status) || exit
done
born=$(sed 's/.*) //' /proc/$master/stat | cut -d' ' -f20)
passes=
if mkdir "master-$node-$master-$born" 2>/dev/null; then
  echo "$witness" >>starts
  [ ! -e one-each ] || passes=yes
fi
echo "$witness" >>begun
while [ -e hold ] && [ -z "$passes" ]; do sleep 1; done
echo "$witness" >>ended
`;

export interface Witness {
  readonly node: string;
  readonly item: string;
  readonly queue: string;
  readonly word: string;
}

export class User {
  readonly cluster: Cluster;

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Creates the test command and the inputs, cases/1 to cases/<items>. */
  static async logIn(cluster: Cluster, items: number): Promise<User> {
    const user = new User(cluster);
    assert.notEqual((await user.run('id -u')).stdout.trim(), '0', 'the user must not be root');
    await user.run(
      `mkdir cases; for i in $(seq ${items}); do echo $i >cases/$i; done; touch starts begun ended
       cat >solve <<'END'\n${SOLVE}END\nchmod +x solve`,
    );
    return user;
  }

  async #fail(message: string): Promise<never> {
    const show = `grep -v 'flockstep: .[#-]' out/allocations/* | tail -n 80; tail -n 30 starts begun ended || :; ${NATIVE[this.cluster.system].list}`;
    const { stdout, stderr } = await this.cluster.on('login', show);
    return assert.fail(`${message}\n${stdout}${stderr}`);
  }

  /** Runs a script on the login node, and asserts that it succeeds. */
  async run(lines: string): Promise<Ended> {
    const said = await this.cluster.on('login', lines);
    if (said.status === 0) return said;
    return this.#fail(`${lines}: exit status ${said.status}\n${said.stdout}${said.stderr}`);
  }

  async until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const deadline = performance.now() + TIMEOUT_MS;
    for (let pauseMs = 500; !(await isSo()); pauseMs = Math.min(3_000, pauseMs + 250)) {
      if (performance.now() > deadline) await this.#fail(`waited in vain for ${what}`);
      await sleep(pauseMs);
    }
  }

  /** Runs `flockstep submit`, and returns the IDs of the new batch jobs. */
  async submit(options: string, word = 'only'): Promise<{ ids: string[]; stderr: string }> {
    const { stdout, stderr } = await this.run(
      `flockstep submit --json --batch-system ${this.cluster.system} --input cases --output out \
         --workers 1 ${options} -- ./solve {} ${word}`,
    );
    return { ids: (JSON.parse(stdout) as { submitted: string[] }).submitted, stderr };
  }

  /** The option of `submit` that keeps its batch jobs waiting until `release`. */
  get inHold(): string {
    return `--batch-option=${NATIVE[this.cluster.system].hold}`;
  }

  async release(ids: readonly string[]): Promise<void> {
    for (const { id, isHeld } of await this.queue())
      if (isHeld && ids.includes(id))
        await this.run(`${NATIVE[this.cluster.system].release} ${id}`);
  }

  async queue(): Promise<Queued[]> {
    const { list, parse } = NATIVE[this.cluster.system];
    return parse((await this.run(list)).stdout);
  }

  untilQueued(count: number): Promise<void> {
    return this.until(`${count} batch jobs`, async () => (await this.queue()).length === count);
  }

  async status(): Promise<Status> {
    return JSON.parse(
      (await this.cluster.on('login', 'flockstep status out --json')).stdout,
    ) as Status;
  }

  /** Reads one of the command's logs. `starts` lists only the first command of each master. */
  async witnessed(file: 'starts' | 'begun' | 'ended'): Promise<Witness[]> {
    const lines = (await this.run(`cat ${file}`)).stdout.split('\n').slice(0, -1);
    return lines.map((line) => {
      const [node = '', item = '', queue = '', word = ''] = line.split(' ');
      return { node, item, queue, word };
    });
  }

  untilWitnessed(file: 'starts' | 'begun' | 'ended', count: number): Promise<void> {
    const isSo = async (): Promise<boolean> => (await this.witnessed(file)).length >= count;
    return this.until(`${count} lines in ${file}`, isSo);
  }

  /**
   * Asserts that `wait` succeeds, that the queue empties, and that items 1 to `items` each have
   * exactly one result and one completed execution.
   */
  async assertDoneOnce(items: number): Promise<void> {
    await this.run('exec flockstep wait out');
    const expected = Array.from({ length: items }, (_, index) => `${index + 1}`).toSorted();
    const ended = async (): Promise<string[]> =>
      (await this.witnessed('ended')).map(({ item }) => item).toSorted();
    assert.deepEqual(await ended(), expected, 'when `wait` ends');
    await this.untilQueued(0);
    assert.deepEqual(await ended(), expected, 'when the queue is empty');
    const { stdout } = await this.run('flockstep results out --done --csv --columns input');
    assert.deepEqual(stdout.match(/\d+(?=\r?$)/gm)?.toSorted(), expected);
  }
}
