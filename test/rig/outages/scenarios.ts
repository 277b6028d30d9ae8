/**
 * Scenarios in which the server of a rig (a test file system; see ../rig.ts) becomes unavailable
 * while long commands run with default options.
 *
 * A workload survives if every program exits with status 0 and no command is restarted.
 */
import assert from 'node:assert/strict';
import { MEMBERSHIP_DEFAULTS } from '../../../src/coordinator/members/options.ts';
import { output, sleep, waitFor, type Client, type FaultName, type Rig } from '../rig.ts';
import { LIMIT_MS, Trial, type TrialRecord } from './trial.ts';
import {
  COMMANDS,
  FLOCKSTEP,
  group,
  jobWithDeclaredOutputs,
  twoHostJob,
  WORKLOADS,
  type Workload,
} from './workloads.ts';

const { memberTtlMs } = MEMBERSHIP_DEFAULTS;
/**
 * Commands keep running this long after an outage, so that a late eviction shows up as a restart.
 */
export const AFTERMATH_MS = memberTtlMs + 10_000;
const PAUSE_MS = 45_000;
const LATE_CLIENT_MS = 60_000;

export interface OutageResult {
  /** When each step was observed, counted from the start of the outage. */
  readonly seconds: Readonly<Record<string, number>>;
  readonly trials: readonly TrialRecord[];
  /** Empty if the scenario has passed. */
  readonly violations: readonly string[];
}

class Timeline {
  readonly seconds: Record<string, number> = {};
  private readonly startedAtMs = performance.now();

  mark(step: string): void {
    this.seconds[step] = Math.round((performance.now() - this.startedAtMs) / 1_000);
  }
}

/** Injects a fault for the duration of `body`. */
const during = async (rig: Rig, name: FaultName, body: () => Promise<void>): Promise<void> => {
  const fault = rig.faults[name] ?? assert.fail(`the rig has no fault ${name}`);
  await fault.begin();
  try {
    await body();
  } finally {
    await fault.heal?.();
  }
};

/** Measures the outage without flockstep: waits until the client has created and locked a file. */
const untilServed = async (client: Client, timeline: Timeline): Promise<void> => {
  const path = (await output(client, ['mktemp', '-p', client.directory])).trim();
  timeline.mark(`${client.name} writes`);
  await output(client, ['flock', path, 'true']);
  timeline.mark(`${client.name} locks`);
};

const completionViolations = ({ workload, statuses, completed }: TrialRecord): string[] => [
  ...statuses.filter((status) => status !== 0).map((status) => `${workload}: exit ${status}`),
  ...(completed === COMMANDS ? [] : [`${workload}: ${completed} of ${COMMANDS} commands ended`]),
];

const survivalViolations = (trial: TrialRecord): string[] => [
  ...completionViolations(trial),
  ...(trial.restarted === 0 ? [] : [`${trial.workload}: ${trial.restarted} commands restarted`]),
];

/** Calls `onBegun` once the server is unavailable, and resolves once it is available again. */
type Outage = (onBegun: () => void, timeline: Timeline) => Promise<void>;

const survive = async (
  rig: Rig,
  place: string,
  workloads: readonly Workload[],
  outage: Outage,
): Promise<OutageResult> => {
  const trials = workloads.map((workload) => new Trial(rig, place, workload));
  for (const trial of trials) {
    trial.witnesses[0].endOneEarly();
    await trial.start();
  }
  const timeline = new Timeline();
  await outage(() => {
    for (const trial of trials) {
      trial.signal('outage');
      if (trial.workload.isBrief === true) trial.signal('release');
    }
  }, timeline);
  await sleep(AFTERMATH_MS);
  const records = await Promise.all(trials.map((trial) => trial.finish()));
  timeline.mark('all ended');
  const violations = records.flatMap(survivalViolations);
  return { seconds: timeline.seconds, trials: records, violations };
};

const pause = (rig: Rig, durationMs: number, onBegun: () => void): Promise<void> =>
  during(rig, 'server-pause', () => {
    onBegun();
    return sleep(durationMs);
  });

export const pauseServer = (
  rig: Rig,
  place: string,
  workloadName: string,
  seconds: number,
): Promise<OutageResult> => {
  const workload = WORKLOADS.find(({ name }) => name === workloadName);
  assert.ok(workload !== undefined, `no workload ${workloadName}`);
  return survive(rig, place, [workload], (onBegun) => pause(rig, seconds * 1_000, onBegun));
};

/**
 * Restarts the server. The NFS grace period is longer than the default interval between lock
 * proofs, so a proof occurs during it.
 */
const restartServer = (rig: Rig, place: string): Promise<OutageResult> =>
  survive(rig, place, [twoHostJob, group], (onBegun, timeline) =>
    during(rig, 'server-restart', async () => {
      onBegun();
      await Promise.all(rig.clients.map((client) => untilServed(client, timeline)));
    }),
  );

/**
 * Pauses the server, and keeps client `a` disconnected for a minute after client `b` has recovered.
 */
const delayOneClient = (rig: Rig, place: string): Promise<OutageResult> =>
  survive(rig, place, [twoHostJob, group], async (onBegun, timeline) => {
    const [a, b] = rig.clients;
    await during(rig, 'partition', async () => {
      await pause(rig, PAUSE_MS, onBegun);
      await untilServed(b, timeline);
      await sleep(LATE_CLIENT_MS);
    });
    await untilServed(a, timeline);
  });

/**
 * Checks that each declared output was written entirely by client `b`, and that the job's records
 * are valid.
 */
const outputViolations = async (trial: Trial, client: Client): Promise<string[]> => {
  const run = async (...argv: string[]) =>
    (await client.start(trial.commandOn(client, argv))).ended;
  const violations: string[] = [];
  for (let item = 1; item <= COMMANDS; item += 1) {
    const { stdout } = await run('cat', `${item}.txt`);
    if (stdout !== `${item} begun on b\n${item} finished on b\n`)
      violations.push(`${client.name} reads ${JSON.stringify(stdout)} in ${item}.txt`);
  }
  const { status, stdout, stderr } = await run(...FLOCKSTEP, 'verify', 'out');
  if (status !== 0) violations.push(`verify on ${client.name}: ${stdout}${stderr}`);
  return violations;
};

/**
 * Disconnects client `a` until client `b` has run every command. Only the commands that were
 * running on `a` may be restarted.
 */
const disconnectOneClient = async (rig: Rig, place: string): Promise<OutageResult> => {
  const trial = new Trial(rig, place, jobWithDeclaredOutputs);
  await trial.start();
  const [onA, onB] = trial.witnesses;
  const interrupted = onA.read('starts');
  const timeline = new Timeline();
  await during(rig, 'partition', async () => {
    onB.signal('release');
    const hasTakenOver = () => onB.read('starts').some((name) => interrupted.includes(name));
    await waitFor(hasTakenOver, 'client b to take over', LIMIT_MS);
    timeline.mark('b takes over');
    // If a command on client `a` is still running, or is resumed later, releasing it makes it write
    // to its output.
    onA.signal('release');
    await waitFor(() => onB.read('ends').length >= COMMANDS, 'the commands on b', LIMIT_MS);
    await sleep(AFTERMATH_MS);
  });
  await untilServed(rig.clients[0], timeline);
  const record = await trial.finish();
  timeline.mark('all ended');

  const violations = completionViolations(record);
  if (record.restarted !== interrupted.length)
    violations.push(`${record.restarted} commands restarted instead of ${interrupted.length}`);
  for (const name of onA.read('ends')) violations.push(`${name} ran on a after the takeover`);
  for (const client of rig.clients) violations.push(...(await outputViolations(trial, client)));
  return { seconds: timeline.seconds, trials: [record], violations };
};

export const FAILOVERS: Readonly<
  Record<string, (rig: Rig, place: string) => Promise<OutageResult>>
> = {
  restart: restartServer,
  'late-client': delayOneClient,
  takeover: disconnectOneClient,
};
