/**
 * Starts a private Grid Engine cluster from Debian's packages. Its cell is in the test's directory,
 * and its daemons run on hosts simulated with namespaces. Each of the two nodes has one slot, which
 * both queues share.
 */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Ended } from '../../support/processes.ts';
import { removeTree } from '../../support/remove-tree.ts';
import { missingPrograms } from '../targets/support.ts';
import { execute, type Cluster } from './cluster.ts';
import { Hosts, missingHosts } from './hosts.ts';
import { NOBODY, readableCopy } from './ordinary-user.ts';

export const missingGridEngine = (): string | false =>
  missingPrograms({ sge_qmaster: 'gridengine-master', sge_execd: 'gridengine-exec' }) ||
  missingHosts();

const PROGRAMS = '/usr/lib/gridengine';
const DEFAULTS = '/usr/share/gridengine';
const NODES = ['n1', 'n2'];
const CLIENTS = [...NODES, 'login'];

/**
 * Overrides settings in a Grid Engine configuration file, where each line has a name, white space
 * and a value.
 */
const withSettings = (text: string, settings: Readonly<Record<string, string>>): string =>
  text.replaceAll(/^(\w+)[ \t].*$/gm, (line, name: string) =>
    settings[name] === undefined ? line : `${name} ${settings[name]}`,
  );

/**
 * Builds a host's /etc/hosts. The controller checks each client's name against its source address,
 * which on the loopback device equals the destination address. Each client must therefore reach the
 * controller at a different address.
 */
const hostsFile = (host: string): string => {
  const lines =
    host === 'ctl'
      ? ['127.0.1.100 ctl', ...CLIENTS.map((name, index) => `127.0.2.${index + 1} ${name}`)]
      : [
          `127.0.2.${CLIENTS.indexOf(host) + 1} ctl`,
          ...CLIENTS.map((name, index) => `127.0.1.${index + 1} ${name}`),
        ];
  return ['127.0.0.1 localhost', ...lines, ''].join('\n');
};

const QUEUE = {
  hostlist: NODES.join(' '),
  load_thresholds: 'NONE',
  pe_list: 'smp',
  // The number of seconds between the warning signal and SIGKILL.
  notify: '20',
};
const SCHEDULER = {
  schedule_interval: '0:0:2',
  schedd_job_info: 'true',
  job_load_adjustments: 'NONE',
};
const PARALLEL_ENVIRONMENT = `pe_name smp
slots 99
user_lists NONE
xuser_lists NONE
start_proc_args NONE
stop_proc_args NONE
allocation_rule $pe_slots
control_slaves FALSE
job_is_first_task TRUE
urgency_slots min
accounting_summary FALSE
qsort_args NONE
`;
const ONE_SLOT_A_NODE = '{\nname nodes\nenabled TRUE\nlimit hosts {*} to slots=1\n}\n';

export class GridEngineCluster implements Cluster {
  readonly system = 'gridengine';
  readonly queues = ['main.q', 'other.q'] as const;
  readonly #hosts = new Hosts();
  readonly #root = mkdtempSync(join(tmpdir(), 'flockstep-grid-engine-'));
  readonly #shared = join(this.#root, 'shared');
  readonly #environment = {
    // Bypass Debian's wrapper in /usr/bin, which uses more CPU time than the commands themselves.
    PATH: `${readableCopy()}/bin:${PROGRAMS}:${process.env['PATH'] ?? ''}`,
    SGE_ROOT: this.#root,
    SGE_CELL: 'default',
    SGE_ARCH: execFileSync(`${DEFAULTS}/util/arch`, { encoding: 'utf8' }).trim(),
    SGE_QMASTER_PORT: '6444',
  };

  static async start(test: TestContext): Promise<GridEngineCluster> {
    const cluster = new GridEngineCluster();
    test.after(async () => {
      await cluster.#hosts.killAll();
      if (process.env['FLOCKSTEP_TEST_KEEP'] === '1') test.diagnostic(`kept ${cluster.#root}`);
      else removeTree(cluster.#root);
    });
    cluster.#writeCell();
    await cluster.start('login');
    await cluster.#createSpool();
    await cluster.start('ctl');
    await cluster.#configure();
    for (const node of NODES) await cluster.start(node);
    return cluster;
  }

  on(host: string, lines: string): Promise<Ended> {
    const user = ['setpriv', `--reuid=${NOBODY.uid}`, `--regid=${NOBODY.gid}`, '--clear-groups'];
    const shell = ['env', `--chdir=${this.#shared}`, 'bash', '-ec', lines];
    const env = { ...this.#environment, HOME: this.#shared, USER: 'nobody' };
    return execute([...this.#hosts.enter(host), ...user, ...shell], { env });
  }

  async control(action: 'suspend' | 'resume', id: string): Promise<void> {
    await this.#administer('ctl', `qmod ${action === 'suspend' ? '-sj' : '-usj'} ${id}`);
  }

  kill(host: string): Promise<void> {
    return this.#hosts.kill(host);
  }

  async start(host: string): Promise<void> {
    const root = this.#root;
    // SGE_ND keeps a daemon in the foreground. The nodes share a network, so each needs its own port.
    const daemon = (program: string): string =>
      `SGE_ND=1 SGE_EXECD_PORT=${7000 + NODES.indexOf(host)} ${program} >/dev/null 2>&1 &`;
    const boot = [
      `mount --bind "${root}/hosts.${host}" /etc/hosts; mount --bind "${root}/passwd" /etc/passwd`,
      `for address in $(grep -o '^127.0.[12][^ ]*' /etc/hosts); do ip address replace $address/32 dev lo; done`,
      host === 'ctl' ? daemon('sge_qmaster') : NODES.includes(host) ? daemon('sge_execd') : '',
    ];
    await this.#hosts.start(host, boot.join('\n'), this.#environment);
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.#root, name), text);
  }

  #writeCell(): void {
    const root = this.#root;
    for (const name of ['default/common', 'database', 'qmaster/job_scripts', 'execd', 'shared'])
      mkdirSync(join(root, name), { recursive: true });
    chmodSync(root, 0o755);
    chownSync(this.#shared, NOBODY.uid, NOBODY.gid);
    for (const name of ['bin', 'lib', 'util', 'utilbin'])
      symlinkSync(join('/var/lib/gridengine', name), join(root, name));
    for (const host of ['ctl', ...CLIENTS]) this.#write(`hosts.${host}`, hostsFile(host));
    // A batch job needs a home directory and a shell.
    const nobody = `nobody:x:${NOBODY.uid}:${NOBODY.gid}::${this.#shared}:/bin/bash`;
    this.#write('passwd', readFileSync('/etc/passwd', 'utf8').replace(/^nobody:.*/m, nobody));
    this.#write('default/common/act_qmaster', 'ctl\n');
    const bootstrap = withSettings(readFileSync(`${DEFAULTS}/default-bootstrap`, 'utf8'), {
      admin_user: 'none',
      ignore_fqdn: 'true',
      spooling_params: `${root}/database`,
      qmaster_spool_dir: `${root}/qmaster`,
    });
    this.#write('default/common/bootstrap', bootstrap);
    const settings = withSettings(readFileSync(`${DEFAULTS}/default-configuration`, 'utf8'), {
      execd_spool_dir: `${root}/execd`,
      administrator_mail: 'none',
      load_report_time: '00:00:05',
      max_unheard: '00:00:45',
      loglevel: 'log_info',
    });
    this.#write('configuration', settings);
  }

  async #administer(host: string, lines: string): Promise<string> {
    const shell = ['env', `--chdir=${this.#root}`, 'bash', '-ec', lines];
    const env = this.#environment;
    const said = await execute([...this.#hosts.enter(host), ...shell], { env });
    if (said.status !== 0) throw new Error(`${lines}\n${said.stdout}${said.stderr}`);
    return said.stdout;
  }

  async #createSpool(): Promise<void> {
    await this.#administer(
      'login',
      `${PROGRAMS}/spoolinit berkeleydb libspoolb "$PWD/database" init
       ${PROGRAMS}/spooldefaults configuration configuration
       ${PROGRAMS}/spooldefaults complexes ${DEFAULTS}/util/resources/centry
       ${PROGRAMS}/spooldefaults usersets ${DEFAULTS}/util/resources/usersets
       ${PROGRAMS}/spooldefaults managers root`,
    );
  }

  async #configure(): Promise<void> {
    const scheduler = await this.#administer('ctl', 'until qconf -ssconf; do sleep 0.5; done');
    const queue = await this.#administer('ctl', 'qconf -sq');
    this.#write('scheduler', withSettings(scheduler, SCHEDULER));
    this.#write('smp', PARALLEL_ENVIRONMENT);
    this.#write('quota', ONE_SLOT_A_NODE);
    for (const qname of this.queues) this.#write(qname, withSettings(queue, { ...QUEUE, qname }));
    await this.#administer(
      'ctl',
      `qconf -ah ${CLIENTS.join()}; qconf -as ${CLIENTS.join()}
       qconf -Msconf scheduler; qconf -Ap smp; qconf -Arqs quota
       for queue in ${this.queues.join(' ')}; do qconf -Aq $queue; done`,
    );
  }
}
