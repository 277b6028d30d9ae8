/**
 * Simulates several hosts on this machine with namespaces. Each has its own host name, processes
 * and files in /etc. All share one network namespace, which has only a loopback device.
 *
 * No process outlives the test: a host's processes die with its first process, which exits at the
 * latest when the test process does.
 */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { capture, childrenOf, signalEach } from '../../support/processes.ts';
import { missingPrograms } from '../targets/support.ts';
import { isRoot } from './ordinary-user.ts';

const OWN = ['--uts', '--mount', '--pid', '--fork', '--mount-proc'];

export const missingHosts = (): string | false =>
  missingPrograms({ unshare: 'util-linux', nsenter: 'util-linux', ip: 'iproute2' }) ||
  (!(isRoot && spawnSync('unshare', ['--net', ...OWN, 'true']).status === 0) &&
    'hosts in namespaces need root');

interface Host {
  readonly unshare: ChildProcess;
  readonly firstPid: number;
}

export class Hosts {
  readonly #running = new Map<string, Host>();

  /**
   * Starts a host. `boot` is a bash script that starts its daemons in the background. The first
   * host must keep running until the end, because later hosts join its network namespace.
   */
  async start(name: string, boot: string, env: NodeJS.ProcessEnv): Promise<void> {
    const [first] = this.#running.values();
    const network = first ? ['nsenter', `--target=${first.firstPid}`, '--net'] : ['unshare', '-n'];
    // While bash waits for cat, it also reaps orphans.
    const lines = `ip link set lo up; hostname ${name}\n${boot}\necho up; cat; exit`;
    const [program, ...words] = [...network, 'unshare', ...OWN, 'bash', '-ec', lines];
    const unshare = spawn(program, words, { env, cwd: '/' });
    const failure = await Promise.race([
      once(unshare.stdout, 'data').then(() => null),
      capture(unshare).ended,
    ]);
    const [firstPid] = childrenOf(unshare.pid ?? -1);
    if (firstPid === undefined) throw new Error(`${name} did not start: ${failure?.stderr}`);
    this.#running.set(name, { unshare, firstPid });
  }

  /** Returns the command prefix that runs a program on the named host, as the root user. */
  enter(name: string): string[] {
    const { firstPid } = this.#host(name);
    return ['nsenter', `--target=${firstPid}`, '--net', '--uts', '--mount', '--pid'];
  }

  /** Kills all of a host's processes at once, like a power cut. */
  async kill(name: string): Promise<void> {
    const { unshare, firstPid } = this.#host(name);
    this.#running.delete(name);
    if (unshare.exitCode !== null || unshare.signalCode !== null) return;
    const ended = once(unshare, 'exit');
    signalEach([firstPid], 'SIGKILL');
    await ended;
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.kill(name)));
  }

  #host(name: string): Host {
    const host = this.#running.get(name);
    if (host === undefined) throw new Error(`the host ${name} is not running`);
    return host;
  }
}
