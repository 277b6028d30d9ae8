/**
 * Starts a private Slurm cluster for a test: one controller and several node daemons on this
 * machine. They use free ports, and keep their configuration, spool, state and logs in the test's
 * directory.
 *
 * Nothing outlives the test, whether or not it passes. Jobs are cancelled, daemons are terminated
 * by PID, and leftover processes are found by their working directory and killed.
 *
 * The configuration resembles a strict site: it tracks memory and grants little by default,
 * requires an account, and has nodes of two sizes.
 *
 * All nodes share one host and one mount, so the masters need no lock proof.
 *
 * The daemons may fail to start without cgroups, or under a user other than the one running the
 * test. The test then fails with their messages.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import {
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { hostname, tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { isRoot, NOBODY, readableCopy } from './batch/ordinary-user.ts';
import { missingPrograms } from './targets/support.ts';
import { waitUntil } from '../support/wait.ts';
import { removeTree } from '../support/remove-tree.ts';

/**
 * Returns a value for node:test's `skip` option: the reason if Slurm is missing, otherwise false.
 */
export const missingSlurm = (): string | false =>
  missingPrograms({ slurmctld: 'slurm-wlm', slurmd: 'slurm-wlm', sbatch: 'slurm-wlm' });

export interface Said {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ClusterOptions {
  /** Commands and jobs run as an ordinary user, even if the test runs as root. */
  readonly isOrdinary?: boolean;
  /** Slurm marks a node as down if it does not answer for this long. Slurm's default is 300. */
  readonly nodeTimeoutSeconds?: number;
}

/** Finds unused ports. All stay open until the last is allocated, so they are distinct. */
const freePorts = async (count: number): Promise<number[]> => {
  const servers = await Promise.all(
    Array.from(
      { length: count },
      () =>
        new Promise<ReturnType<typeof createServer>>((resolve, reject) => {
          const server = createServer();
          server.once('error', reject);
          server.listen(0, '127.0.0.1', () => resolve(server));
        }),
    ),
  );
  return Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve) => {
          const address = server.address();
          const port = typeof address === 'object' && address !== null ? address.port : 0;
          server.close(() => resolve(port));
        }),
    ),
  );
};

const NODE_SIZES = ['CPUs=16 RealMemory=4000', 'CPUs=24 RealMemory=6000'];

/**
 * A submit plugin that requires an account. The accounts `exact` and `plain` restrict memory
 * requests as some real sites do.
 */
const SUBMIT_PLUGIN = `
local function refuse(text)
  slurm.log_user(text)
  return slurm.ERROR
end
function slurm_job_submit(job)
  slurm.log_info("a request has come")
  if not job.account then return refuse("name your project with --account") end
  if job.account == "exact" and job.min_mem_per_node == 0 then return refuse("--mem=0 is not allowed") end
  if job.account == "plain" and job.min_mem_per_node then return refuse("see the rules of this site") end
  return slurm.SUCCESS
end
function slurm_job_modify() return slurm.SUCCESS end
`;

const configuration = (
  root: string,
  ports: readonly number[],
  { nodeTimeoutSeconds = 300 }: ClusterOptions,
): string => {
  const [host = 'localhost'] = hostname().split('.');
  const user = userInfo().username;
  const [controller, ...nodes] = ports;
  return [
    'ClusterName=flockstep',
    `SlurmctldHost=${host}(127.0.0.1)`,
    `SlurmctldPort=${controller}`,
    // Only this test connects to the daemons, so authentication is off. Credentials expire quickly,
    // because a requeued job waits for their expiry.
    'AuthType=auth/none',
    'CredType=cred/none',
    'AuthInfo=cred_expire=5',
    `SlurmUser=${user}`,
    `SlurmdUser=${user}`,
    `StateSaveLocation=${root}/state`,
    `SlurmdSpoolDir=${root}/spool-%n`,
    `SlurmctldPidFile=${root}/controller.pid`,
    `SlurmdPidFile=${root}/%n.pid`,
    `SlurmctldLogFile=${root}/controller.log`,
    `SlurmdLogFile=${root}/%n.log`,
    // No cgroups, no systemd, no accounting.
    'ProctrackType=proctrack/linuxproc',
    'TaskPlugin=task/none',
    'SwitchType=switch/none',
    'JobAcctGatherType=jobacct_gather/none',
    'MpiDefault=none',
    'SelectType=select/cons_tres',
    'SelectTypeParameters=CR_CPU_Memory',
    'DefMemPerNode=500',
    'JobSubmitPlugins=lua',
    // Allow nodes to declare more CPUs than this machine has.
    'SlurmdParameters=config_overrides',
    'SchedulerParameters=sched_interval=1,sched_min_interval=0,batch_sched_delay=0,bf_interval=1',
    'KillWait=20',
    'ReturnToService=2',
    `SlurmdTimeout=${nodeTimeoutSeconds}`,
    'PreemptType=preempt/partition_prio',
    'PreemptMode=REQUEUE',
    'GresTypes=gpu',
    ...nodes.map(
      (port, index) =>
        `NodeName=n${index} NodeHostname=${host} NodeAddr=127.0.0.1 Port=${port} ${NODE_SIZES[index % 2]} Gres=gpu:1`,
    ),
    'PartitionName=main Nodes=ALL Default=YES State=UP OverSubscribe=YES',
    'PartitionName=gpu Nodes=ALL',
    'PartitionName=capped Nodes=ALL MaxMemPerNode=3000',
    'PartitionName=off Nodes=ALL State=DOWN',
    'PartitionName=short Nodes=ALL MaxTime=10',
    // Jobs in `urgent` preempt all others. Preempted jobs in `scavenger` are cancelled instead of
    // requeued.
    'PartitionName=scavenger Nodes=ALL PreemptMode=CANCEL',
    'PartitionName=urgent Nodes=ALL PriorityTier=2 PreemptMode=OFF',
    '',
  ].join('\n');
};

const stop = async (child: ChildProcess, timeoutMs = 5_000): Promise<void> => {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGTERM');
  const last = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
  await ended;
  clearTimeout(last);
};

/** Processes other than ours whose working directory is below `root`. */
const processesBelow = (root: string): number[] =>
  readdirSync('/proc')
    .filter((name) => /^[0-9]+$/.test(name) && Number(name) !== process.pid)
    .filter((name) => {
      try {
        return `${readlinkSync(`/proc/${name}/cwd`)}/`.startsWith(`${root}/`);
      } catch {
        return false;
      }
    })
    .map(Number);

const factOf = (pid: number, file: 'cmdline' | 'environ' | 'status'): string => {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
};

const commandOf = (pid: number): string => factOf(pid, 'cmdline');
const parentOf = (pid: number): number =>
  Number(/^PPid:\s*(\d+)/m.exec(factOf(pid, 'status'))?.[1]);

const kill = (pid: number): void => {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
};

export class SlurmCluster {
  readonly root: string;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #daemons: ChildProcess[] = [];
  readonly #user: Partial<typeof NOBODY>;

  private constructor(root: string, { isOrdinary = false }: ClusterOptions) {
    this.root = root;
    this.#user = isOrdinary && isRoot ? NOBODY : {};
    if (this.#user.uid !== undefined) chownSync(root, NOBODY.uid, NOBODY.gid);
    this.#environment = {
      PATH: `${readableCopy()}/bin:${process.env['PATH'] ?? ''}`,
      HOME: root,
      SBATCH_ACCOUNT: 'lab',
      SLURM_ACCOUNT: 'lab',
      SLURM_CONF: join(root, 'slurm.conf'),
    };
  }

  static async start(
    test: TestContext,
    nodes: number,
    options: ClusterOptions = {},
  ): Promise<SlurmCluster> {
    const root = mkdtempSync(join(tmpdir(), 'flockstep-slurm-'));
    const cluster = new SlurmCluster(root, options);
    test.after(async () => {
      await cluster.#end();
      if (process.env['FLOCKSTEP_TEST_KEEP'] === '1') test.diagnostic(`kept ${root}`);
      else removeTree(root);
    });
    mkdirSync(join(root, 'state'));
    for (let node = 0; node < nodes; node++) mkdirSync(join(root, `spool-n${node}`));
    writeFileSync(
      join(root, 'slurm.conf'),
      configuration(root, await freePorts(nodes + 1), options),
    );
    writeFileSync(join(root, 'job_submit.lua'), SUBMIT_PLUGIN);
    writeFileSync(join(root, 'gres.conf'), 'Name=gpu File=/dev/null\n');
    // This Slurm release cannot disable the cgroup plugin. Use v1, which requires nothing from the
    // system.
    writeFileSync(join(root, 'cgroup.conf'), 'CgroupPlugin=cgroup/v1\n');
    cluster.startController();
    for (let node = 0; node < nodes; node++) cluster.startNode(node);
    await cluster.#ready(nodes);
    return cluster;
  }

  startController(): void {
    this.#daemons[0] = this.#daemon('slurmctld', ['-D']);
  }

  /**
   * Stops the controller with SIGTERM, because SIGKILL would lose its last few seconds of state.
   */
  async stopController(): Promise<void> {
    const [controller] = this.#daemons;
    if (controller !== undefined) await stop(controller, 60_000);
  }

  startNode(node: number): void {
    // With -b, the daemon reports that its node has just booted.
    const isReboot = this.#daemons[node + 1] !== undefined;
    const words = ['-D', '-N', `n${node}`, ...(isReboot ? ['-b'] : [])];
    this.#daemons[node + 1] = this.#daemon('slurmd', words);
  }

  #daemon(program: string, words: readonly string[]): ChildProcess {
    const child = spawn(program, words, {
      cwd: this.root,
      env: this.#environment,
      stdio: 'ignore',
    });
    child.on('error', () => undefined);
    return child;
  }

  async #ready(nodes: number): Promise<void> {
    let said: Said = { status: null, stdout: '', stderr: '' };
    const deadline = performance.now() + 120_000;
    for (;;) {
      said = await this.command('sinfo', [
        '--noheader',
        '--partition=main',
        '--Node',
        '--format=%t',
      ]);
      const idle = said.stdout.split('\n').filter((line) => line === 'idle').length;
      if (said.status === 0 && idle === nodes) return;
      const dead = this.#daemons.some(({ exitCode }) => exitCode !== null);
      if (dead || performance.now() > deadline) break;
      await new Promise((wake) => setTimeout(wake, 100));
    }
    const logs = readdirSync(this.root)
      .filter((name) => name.endsWith('.log'))
      .map((name) => `${name}:\n${readFileSync(join(this.root, name), 'utf8').slice(-1500)}`);
    throw new Error(`Slurm did not start: ${said.stdout}${said.stderr}\n${logs.join('\n')}`);
  }

  /** Runs a program, usually a Slurm command, in the test's directory. */
  command(program: string, words: readonly string[], timeoutMs = 120_000): Promise<Said> {
    const child = spawn(program, words, {
      cwd: this.root,
      env: this.#environment,
      ...this.#user,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    return new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (status) => {
        clearTimeout(timer);
        resolve({ status, stdout, stderr });
      });
    });
  }

  /** Runs scontrol as the Slurm administrator. */
  administer(...words: string[]): void {
    execFileSync('scontrol', words, { env: this.#environment });
  }

  /** Runs a bash script, which aborts at the first failing command. */
  shell(lines: string, timeoutMs?: number): Promise<Said> {
    return this.command('bash', ['-e', '-c', lines], timeoutMs);
  }

  #processesOn(node: number): number[] {
    const variable = `SLURMD_NODENAME=n${node}`;
    return processesBelow(this.root).filter((pid) =>
      factOf(pid, 'environ').split('\0').includes(variable),
    );
  }

  /** Counts the processes on a node that belong to items' commands. */
  commandsOn(node: number): number {
    return this.#processesOn(node).filter((pid) =>
      factOf(pid, 'environ').includes('FLOCKSTEP_ITEM='),
    ).length;
  }

  killMasterOn(node: number): void {
    const masters = this.#processesOn(node).filter((pid) =>
      commandOf(pid).includes('/main.js\0master\0'),
    );
    if (masters.length === 0) throw new Error(`n${node} runs no master`);
    for (const pid of masters) kill(pid);
  }

  /**
   * Simulates a power failure by killing the node's daemon, step daemons and job processes without
   * warning.
   */
  killNode(node: number): void {
    const processes = this.#processesOn(node);
    const steps = processes.map(parentOf).filter((pid) => commandOf(pid).startsWith('slurmstepd'));
    this.#daemons[node + 1]?.kill('SIGKILL');
    for (const pid of [...steps, ...processes]) kill(pid);
  }

  /** Returns the number of times that a job was requeued. */
  async restarts(job: string): Promise<number> {
    const { stdout } = await this.command('scontrol', ['show', 'job', job]);
    return Number(/Restarts=(\d+)/.exec(stdout)?.[1]);
  }

  /** Submits a batch job and returns its ID. */
  async submit(words: readonly string[]): Promise<string> {
    const said = await this.command('sbatch', ['--parsable', ...words]);
    if (said.status !== 0) throw new Error(`sbatch: ${said.stderr}`);
    return said.stdout.trim();
  }

  /** Returns the lines printed by squeue, which lists nothing once all jobs have ended. */
  async queue(): Promise<string[]> {
    const said = await this.command('squeue', ['--noheader', '--format=%i %T']);
    if (said.status !== 0) throw new Error(`squeue: ${said.stderr}`);
    return said.stdout.split('\n').filter((line) => line !== '');
  }

  async untilEmpty(): Promise<void> {
    const deadline = performance.now() + 120_000;
    for (let queue = await this.queue(); queue.length > 0; queue = await this.queue()) {
      if (performance.now() > deadline) throw new Error(`still queued: ${queue.join(', ')}`);
      await new Promise((wake) => setTimeout(wake, 300));
    }
  }

  /** Returns the state and script exit status that Slurm reports for a job or array element. */
  async verdict(job: string): Promise<{ state: string; status: string }> {
    const { stdout } = await this.command('scontrol', ['show', 'job', job]);
    return {
      state: /JobState=(\w+)/.exec(stdout)?.[1] ?? '',
      status: /ExitCode=(\d+:\d+)/.exec(stdout)?.[1] ?? '',
    };
  }

  /** The log of a node's daemon. */
  nodeLog(node: number): string {
    return readFileSync(join(this.root, `n${node}.log`), 'utf8');
  }

  async #end(): Promise<void> {
    const isUp = this.#daemons.every(({ exitCode }) => exitCode === null);
    if (isUp) {
      const user = `${this.#user.uid ?? userInfo().uid}`;
      await this.command('scancel', ['--user', user], 10_000).catch(() => undefined);
      await waitUntil(() => this.#leftovers().length === 0, 'jobs to end', 25_000).catch(
        () => undefined,
      );
    }
    for (const daemon of this.#daemons.toReversed()) await stop(daemon);
    for (const pid of this.#leftovers()) kill(pid);
  }

  /**
   * Finds the processes of jobs and steps by their working directory. Excludes the daemons and the
   * controller's helper, which use the same directory.
   */
  #leftovers(): number[] {
    const daemons = new Set(this.#daemons.map(({ pid }) => pid));
    return processesBelow(this.root).filter(
      (pid) => !daemons.has(pid) && !commandOf(pid).includes('slurmscriptd'),
    );
  }
}
