/**
 * Runs one workload on the clients of a rig (a test file system; see ../rig.ts), and records its
 * outcome.
 */
import { mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inDirectory } from '../../process/mpi-helpers.ts';
import { output, sleep, waitFor, type Client, type Rig, type Running } from '../rig.ts';
import { Witness } from './witness.ts';
import { CREATE_INPUTS, type Workload } from './workloads.ts';

/** Only a program that hangs reaches this limit. */
export const LIMIT_MS = 300_000;
/**
 * How long to wait for an observer command such as `wait`, which does not signal readiness. If it
 * takes longer, it starts during the outage.
 */
const OBSERVER_START_MS = 5_000;

export interface TrialRecord {
  readonly workload: string;
  /** The exit status of each program, or null if it was killed or did not end. */
  readonly statuses: readonly (number | null)[];
  /** The number of distinct commands that reached their end. */
  readonly completed: number;
  readonly restarted: number;
  /** The standard error of each program, without progress lines. */
  readonly logs: readonly (readonly string[])[];
}

const messagesIn = (stderr: string): string[] =>
  stderr.split('\n').filter((line) => line !== '' && !/^flockstep: \[[#-]/.test(line));

export class Trial {
  readonly workload: Workload;
  /** The command log and controls for each client, in the order of `rig.clients`. */
  readonly witnesses: readonly [Witness, Witness];
  private readonly rig: Rig;
  private readonly local: string;
  private readonly pythonEnvironment: readonly string[];
  private readonly programs: Running[] = [];

  /** `place` is a directory outside the shared file system that all clients see. */
  constructor(rig: Rig, place: string, workload: Workload) {
    this.rig = rig;
    this.workload = workload;
    this.local = mkdtempSync(join(place, 'trial-'));
    this.pythonEnvironment = inDirectory(this.local);
    const [a, b] = rig.clients;
    this.witnesses = [new Witness(join(this.local, a.name)), new Witness(join(this.local, b.name))];
  }

  /** The command line that runs `argv` in the trial's shared directory. */
  commandOn(client: Client, argv: readonly string[]): string[] {
    const witness = `WITNESS=${join(this.local, client.name)}`;
    return [...this.pythonEnvironment, 'env', '-C', this.directoryOn(client), witness, ...argv];
  }

  /** Resolves once every worker runs a command. */
  async start(): Promise<void> {
    const { name, hosts, workers, argv, observer } = this.workload;
    const [a, b] = this.rig.clients;
    await output(a, ['mkdir', this.directoryOn(a)]);
    await output(a, this.commandOn(a, ['sh', '-c', CREATE_INPUTS]));
    for (const client of this.rig.clients.slice(0, hosts))
      this.programs.push(await client.start(this.commandOn(client, argv)));
    const isBusy = async (): Promise<boolean> => {
      const end = await this.programs.find(({ isOver }) => isOver())?.ended;
      if (end !== undefined) throw new Error(`${name} ended early: ${end.status}: ${end.stderr}`);
      return this.witnesses.slice(0, hosts).every((each) => each.read('starts').length >= workers);
    };
    await waitFor(isBusy, `the commands of ${name}`, LIMIT_MS);
    if (observer === undefined) return;
    this.programs.push(await b.start(this.commandOn(b, observer)));
    await sleep(OBSERVER_START_MS);
  }

  signal(name: 'outage' | 'release'): void {
    for (const witness of this.witnesses) witness.signal(name);
  }

  /** Releases the commands, and waits for the programs to end. */
  async finish(): Promise<TrialRecord> {
    this.signal('release');
    const endOf = async ({ ended, isOver, kill }: Running) => {
      await Promise.race([ended, sleep(LIMIT_MS)]);
      if (!isOver()) await kill();
      // A killed process may not exit until its pending file operation returns, so limit the wait.
      return Promise.race([ended, sleep(10_000).then(() => null)]);
    };
    const ends = await Promise.all(this.programs.map(endOf));
    const starts = this.witnesses.flatMap((witness) => witness.read('starts'));
    return {
      workload: this.workload.name,
      statuses: ends.map((end) => end?.status ?? null),
      completed: new Set(this.witnesses.flatMap((witness) => witness.read('ends'))).size,
      restarted: starts.length - new Set(starts).size,
      logs: ends.map((end) => (end === null ? [] : messagesIn(end.stderr))),
    };
  }

  private directoryOn(client: Client): string {
    return join(client.directory, basename(this.local));
  }
}
