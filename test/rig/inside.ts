/**
 * Starts a rig (a test file system with two clients; see rig.ts) and runs a scenario on it. This is
 * the init process of the rig's namespaces, so when it exits for any reason, the kernel kills the
 * rig's processes and removes its mounts and networks.
 *
 *   node dist/test/rig/inside.js NAME DIRECTORY RECORD [SCENARIO] [FAULT…]
 *   node dist/test/rig/inside.js NAME DIRECTORY RECORD named-locks counter|comparison
 *   node dist/test/rig/inside.js NAME DIRECTORY RECORD kmeans PROJECT
 *   node dist/test/rig/inside.js NAME DIRECTORY RECORD large-group MEMBERS
 *   node dist/test/rig/inside.js NAME DIRECTORY RECORD failover SCENARIO
 *   node dist/test/rig/inside.js NAME DIRECTORY RECORD pause WORKLOAD SECONDS
 *
 * In the first form, SCENARIO is short, full, latency, calls, locks, commands, replaced,
 * operations, busy-group, mpi, patterns, faults or shell.
 *
 * Inside the namespaces, all of the rig's files are under PLACE, so its records contain no
 * machine-specific paths.
 *
 * Exits with status 0 if all checks passed, or 1 if a check failed or the rig could not start.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { arch, availableParallelism, loadavg, release } from 'node:os';
import { join } from 'node:path';
import { runBusyGroup } from './busy-group.ts';
import { notRun, plansOf, runFault, type FaultRecord } from './faults.ts';
import { bagJob, demoJob, lastEvidence, slowCalls, treeJob } from './jobs.ts';
import { runMpi } from './mpi.ts';
import { FAILOVERS, pauseServer } from './outages/scenarios.ts';
import type { Found } from './records.ts';
import { runPatterns } from './patterns.ts';
import { run } from './processes.ts';
import { output, type Rig, type RigSpec } from './rig.ts';
import { rigNamed } from './catalogue.ts';
import {
  doJob,
  killMaster,
  proveLock,
  seeDoctor,
  seeDurableCalls,
  seeLatency,
  seeRefusal,
} from './scenarios.ts';
import { runKmeans } from './kmeans.ts';
import { runLargeGroup } from './large-group.ts';
import { seeLockKinds } from './lock-kinds.ts';
import { runNamedLocks } from './named-locks/scenarios.ts';
import { countOperations } from './operations.ts';
import { runAfterReplacement, useFromSecondClient } from './second-client.ts';

const PLACE = '/run/rig';
const RENEWALS_SHORT = 1;
const RENEWALS_FULL = 3;
const RENEWALS_LATENCY = 16;
const startedMs = performance.now();

const say = (text: string): void => {
  const elapsed = ((performance.now() - startedMs) / 1_000).toFixed(1);
  console.error(`  ${elapsed.padStart(6)} s  ${text}`);
};

const step = async <T>(name: string, act: () => Promise<T>): Promise<T> => {
  const value = await act();
  say(`${name}: ${JSON.stringify(value)}`.slice(0, 300));
  return value;
};

const versionsOf = (packages: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    packages.map((name) => {
      const asked = ['-W', '-f', '${Version}', name];
      return [name, spawnSync('dpkg-query', asked, { encoding: 'utf8' }).stdout || 'unknown'];
    }),
  );

const circumstances = async (rig: Rig, spec: RigSpec): Promise<Record<string, unknown>> => {
  const [client] = rig.clients;
  const mountOf = ['findmnt', '-nT', client.directory, '-o', 'FSTYPE,SOURCE,OPTIONS'];
  return {
    date: new Date().toISOString().slice(0, 10),
    packages: versionsOf(spec.packages),
    kernel: release(),
    clientKernel: (await output(client, ['uname', '-r'])).trim(),
    node: process.version,
    machine: `${arch()}, ${availableParallelism()} processors`,
    mount: (await output(client, mountOf)).trim().replaceAll(/\s+/g, ' '),
    load: Math.round(loadavg()[0] ?? 0),
  };
};

const faultsOn = async (
  rig: Rig,
  directory: string,
  only: readonly string[],
  write: (faults: readonly FaultRecord[]) => void,
): Promise<FaultRecord[]> => {
  const records: FaultRecord[] = [];
  const plans = plansOf(rig).filter(
    ({ name, fault }) => only.length === 0 || only.includes(fault) || only.includes(name),
  );
  for (const plan of plans) {
    try {
      records.push(await step(plan.name, () => runFault(rig, directory, plan)));
    } catch (error) {
      // Injecting the fault or starting its job failed. Record that, and continue with the other
      // faults.
      const text = (error as Error).message;
      say(`${plan.name}: ${text}`);
      records.push(notRun(rig, plan, text));
    }
    write(records);
  }
  return records;
};

/**
 * Throws if a flockstep process was delayed, for example by a client's cached "file not found"
 * result (see slow-calls.ts).
 */
const checkSlowCalls = (rig: Rig): void => {
  const slow = slowCalls(rig.clients);
  if (slow.length > 0) throw new Error(`too slow: ${slow.slice(0, 5).join('; ')}`);
};

const evidenceOf = (rig: Rig): Promise<string> =>
  lastEvidence(rig.clients[0], join(rig.clients[0].directory, 'check'));

const examine = async (
  rig: Rig,
  spec: RigSpec,
  options: {
    directory: string;
    depth: string;
    only: readonly string[];
    write: (found: Record<string, unknown>) => void;
  },
): Promise<Record<string, unknown>> => {
  const { expected } = spec;
  const facts = await circumstances(rig, spec);
  if (options.depth === 'locks') {
    const see = () => seeLockKinds(rig, expected, options.directory);
    return { ...facts, locks: await step('kinds of lock', see) };
  }
  if (options.depth === 'named-locks')
    return runNamedLocks(rig, spec, options.only).then(() => facts);
  if (options.depth === 'mpi') return runMpi(rig, spec, options.directory).then(() => facts);
  if (expected.kind === 'refused') {
    const refusal = await step('refused', () => seeRefusal(rig, expected));
    const doctor = await step('doctor', () => seeDoctor(rig));
    // The user must be given the cause, either by the error message or by `doctor`.
    const reported =
      refusal.namesCause || doctor.findings.some((code) => expected.cause.test(code));
    if (!reported) throw new Error(`neither names ${expected.cause}: ${refusal.message}`);
    return { ...facts, refusal, doctor };
  }
  if (options.depth === 'faults')
    return {
      ...facts,
      faults: await faultsOn(rig, options.directory, options.only, (faults) =>
        options.write({ ...facts, faults }),
      ),
    };
  if (options.depth === 'failover') {
    const [name = ''] = options.only;
    const scenario = FAILOVERS[name];
    if (scenario === undefined) throw new Error(`no failover ${name}`);
    const result = await step(name, () => scenario(rig, options.directory));
    const { date, load } = facts;
    return { ...facts, failovers: { [name]: { date, load, ...result } } };
  }
  if (options.depth === 'pause') {
    const [workload = '', seconds] = options.only;
    return {
      ...facts,
      pause: await pauseServer(rig, options.directory, workload, Number(seconds)),
    };
  }
  if (options.depth === 'latency') {
    const qualification = await step('lock proved', () => proveLock(rig, RENEWALS_LATENCY));
    const evidence = await evidenceOf(rig);
    checkSlowCalls(rig);
    const latency = await step('latency', () => seeLatency(rig, qualification));
    return { ...facts, qualification, evidence, latency };
  }
  if (options.depth === 'commands')
    return { ...facts, commands: await step('second client', () => useFromSecondClient(rig)) };
  if (options.depth === 'busy-group') return runBusyGroup(rig).then(() => facts);
  if (options.depth === 'replaced') return runAfterReplacement(rig).then(() => facts);
  if (options.depth === 'operations') return { ...facts, operations: await countOperations(rig) };
  if (options.depth === 'calls')
    return { ...facts, calls: await step('durable calls', () => seeDurableCalls(rig)) };
  if (options.depth === 'kmeans')
    return { ...facts, kmeans: await runKmeans(rig, options.directory, options.only[0] ?? '') };
  if (options.depth === 'large-group') {
    const size = Number(options.only[0]);
    return { ...facts, largeGroup: await runLargeGroup(rig, options.directory, size) };
  }
  if (options.depth === 'patterns')
    return { ...facts, patterns: await runPatterns(rig, options.directory) };
  if (options.depth === 'items') {
    const tree = await step('small job', () => doJob(rig, treeJob(options.directory)));
    const bag = await step('small items', () => doJob(rig, bagJob(options.directory)));
    return { ...facts, tree, bag };
  }
  const doctor = await step('doctor', () => seeDoctor(rig));
  if (doctor.status > 1) throw new Error(`the doctor calls it ${doctor.verdict}`);
  const renewals = options.depth === 'short' ? RENEWALS_SHORT : RENEWALS_FULL;
  const qualification = await step('lock proved', () => proveLock(rig, renewals));
  if (options.depth === 'short') {
    const tree = await step('small job', () => doJob(rig, treeJob(options.directory)));
    checkSlowCalls(rig);
    return { ...facts, doctor, qualification, tree };
  }
  const whole = rig.isSlow ? treeJob(options.directory) : demoJob;
  const demo = await step(`job ${whole.name}`, () => doJob(rig, whole));
  const evidence = await evidenceOf(rig);
  const kill = await step('master killed', () => killMaster(rig, options.directory));
  checkSlowCalls(rig);
  const latency = await step('latency', () => seeLatency(rig, qualification));
  return { ...facts, doctor, qualification, evidence, demo, kill, latency };
};

const violationsIn = ({ faults = [], failovers = {}, pause }: Found): string[] =>
  [...faults, ...Object.values(failovers), pause].flatMap((result) => result?.violations ?? []);

/**
 * Opens an interactive shell with access to the rig's mounts and networks. The rig ends when the
 * shell exits.
 */
const openShell = (rig: Rig): number => {
  const [a, b] = rig.clients;
  console.error(`  A=${a.directory}  B=${b.directory}; the rig ends when this shell does`);
  const env = { ...process.env, A: a.directory, B: b.directory };
  return spawnSync('bash', ['-i'], { stdio: 'inherit', env }).status ?? 1;
};

const main = async (): Promise<number> => {
  const [name = '', directory = '', record = '', depth = 'short', ...only] = process.argv.slice(2);
  const spec = rigNamed(name);
  if (spec === undefined) throw new Error(`no rig ${name}`);
  const write = (value: Record<string, unknown>): void =>
    writeFileSync(record, JSON.stringify({ rig: name, title: spec.title, ...value }));
  let rig: Rig;
  // Mount a private /run, because /run/netns would otherwise be shared with the host.
  run('mount', '-t', 'tmpfs', 'tmpfs', '/run');
  mkdirSync(PLACE);
  run('mount', '--bind', directory, PLACE);
  process.env['PATH'] = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;
  try {
    rig = await spec.up(PLACE);
  } catch (error) {
    write({ failed: `could not be started: ${(error as Error).message}` });
    return 1;
  }
  const upSeconds = Math.round((performance.now() - startedMs) / 100) / 10;
  say(`started (${spec.title})`);
  if (depth === 'shell') return openShell(rig);
  try {
    const found = await examine(rig, spec, {
      directory: PLACE,
      depth,
      only,
      write: (part) => write({ upSeconds, ...part }),
    });
    const violations = violationsIn(found);
    write({ upSeconds, ...found });
    for (const violation of violations) say(`VIOLATION ${violation}`);
    return violations.length === 0 ? 0 : 1;
  } catch (error) {
    // Print any slow file operations, which may explain the failure.
    const slow = slowCalls(rig.clients).slice(0, 5).join('; ');
    if (slow !== '') say(`too slow: ${slow}`);
    write({ upSeconds, failed: (error as Error).message });
    say(`FAILED ${(error as Error).stack}`);
    return 1;
  }
};

// Exit if the parent process is gone. This also destroys everything in the rig.
process.on('disconnect', () => process.exit(1));
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(130));
process.exit(await main());
