/**
 * Tests each of flockstep's programs (such as `run`, `qualify` and an agent) with a file call that
 * hangs. Each case makes one kind of call hang during startup, work or exit. The program must exit
 * by itself and name the call, and a second run must finish the job.
 *
 * Only one call hangs in each process, so heartbeats continue and no peer can notice. The cases run
 * concurrently, because each has to wait for a timeout that is long even at its shortest setting.
 * Without FLOCKSTEP_TEST_LONG=1, only one case runs for each program.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '../support/fs.ts';
import { isLong, skipUnlessLong } from '../support/long.ts';
import { capture, CLI, cleanEnvironment, type Ended } from '../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { shimForSuite, shimMissing } from './shim.ts';

const CALLS = [
  ...['create', 'open', 'read', 'write', 'truncate', 'fsync', 'close', 'stat'],
  ...['link', 'rename', 'unlink', 'mkdir', 'rmdir', 'flock'],
];
const PHASES = ['start', 'work', 'exit'] as const;
type Phase = (typeof PHASES)[number];
const TTL = ['--member-ttl', '15'];
const JOIN_TIMEOUT = ['--join-timeout', '30'];
const DEADLINE_SECONDS = 20;
/**
 * Each program always makes these calls. An agent on one host may exit without a sync: it syncs its
 * register only in the background, and no reader on that host needs the result.
 */
const SHORT_FORM = [
  'run: fsync at work',
  'the worker host with long output: write at work',
  'qualify: fsync at start',
  'an agent: unlink at exit',
  'a master of flockstep.mpi: write at work',
];

const MEMBER = `
import flockstep, time
with flockstep.Master("dir", "out", create=True, quiet=True, member_ttl=15) as master:
    def step(state, rank, size):
        time.sleep(0.3)
        return {"round": state["round"] + 1, "padding": bytes(40_000)}
    last = master.iterate({"round": 0}, step, until=lambda state: state["round"] == 8)
    print(last["round"])
`;
const RANKS = `
import time
from mpi4py import MPI
world = MPI.COMM_WORLD
for _ in range(8):
    time.sleep(0.3)
    got = world.sendrecv(bytes(100_000), 1 - world.rank)
if world.rank == 0: print(len(got))
`;

interface Program {
  /** The command of each master. */
  readonly commands: (attempt: number) => string[][];
  /** Selects the process whose call hangs, by its command line. */
  readonly process: string;
  /** The kinds of call to try. Default: all. */
  readonly calls?: readonly string[];
  /**
   * The paths that hang, as a pattern for the fault-injection shim. Default: all paths in the job's
   * directories.
   */
  readonly paths?: string;
  /** Each phase starts when a master first writes the given text. */
  readonly marks: { readonly work: string; readonly exit: string };
  readonly assertFinished: (ended: Ended) => void;
}

const RUN: Program = {
  commands: () => [
    [
      ...[CLI, 'run', '--output', 'out', '--workers', '2', '--json', ...TTL],
      ...['--', 'sh', '-c', 'sleep 0.3; seq 100000 "$1"', 'sh', '{}', ':::'],
      ...Array.from({ length: 12 }, (_, item) => `${120_000 + item}`),
    ],
  ],
  process: 'main.js',
  marks: { work: '"lifecycle":"running"', exit: 'final-statistics' },
  assertFinished: ({ stdout }) => assert.match(stdout, /"published":12,/),
};

const MPI: Program = {
  // Under a launcher, the masters also remove their directory.
  commands: (attempt) =>
    [0, 1].map((rank) => [
      ...['env', 'SLURM_JOB_ID=7', `SLURM_STEP_ID=${attempt}`, 'SLURM_NTASKS=2'],
      ...[`SLURM_PROCID=${rank}`, `SLURM_LOCALID=${rank}`],
      ...[PYTHON, '-m', 'flockstep.mpi', ...TTL, ...JOIN_TIMEOUT, '../ranks.py'],
    ]),
  process: 'flockstep.mpi',
  calls: ['create', 'open', 'read', 'write', 'close', 'rename', 'unlink', 'mkdir', 'rmdir'],
  marks: { work: '"lifecycle":"running"', exit: '"lifecycle":"leaving"' },
  assertFinished: ({ stdout }) => assert.equal(stdout, '100000\n'),
};

const PROGRAMS: Readonly<Record<string, Program>> = {
  run: RUN,
  'the worker host': {
    ...RUN,
    process: 'host.js',
    calls: ['mkdir', 'create', 'stat', 'write', 'close'],
  },
  'the worker host with long output': {
    ...RUN,
    process: 'host.js',
    paths: '/stdout$',
    calls: ['create', 'write', 'close'],
  },
  'the lock process': { ...RUN, process: 'lock-process', calls: ['open', 'flock', 'close'] },
  qualify: {
    commands: (attempt) =>
      [0, 1].map((rank) => [
        ...[CLI, 'qualify', '--create', '--dir', 'dir', '--size', '2', '--rank', `${rank}`],
        ...['--run-id', `run-${attempt}`, '--renew', '2', ...TTL, ...JOIN_TIMEOUT],
      ]),
    process: 'main.js',
    marks: { work: '"lifecycle":"qualifying"', exit: '"phase":"leave"' },
    assertFinished: ({ stderr }) => assert.match(stderr, /2 masters on one client/),
  },
  'an agent': {
    commands: () => [[PYTHON, '../member.py']],
    process: 'main.js',
    marks: { work: '"lifecycle":"running"', exit: '"lifecycle":"leaving"' },
    assertFinished: ({ stdout }) => assert.equal(stdout, '8\n'),
  },
  'a master of flockstep.mpi': MPI,
  'the agent of such a master': { ...MPI, process: 'main.js', calls: ['read', 'fsync'] },
};

const jobDirectory = (t: TestContext): string => {
  const top = temporaryDirectory(t);
  writeFileSync(join(top, 'member.py'), MEMBER);
  writeFileSync(join(top, 'ranks.py'), RANKS);
  mkdirSync(join(top, 'job'));
  return join(top, 'job');
};

/**
 * Starts the masters, and returns a promise for each one's exit. `faults` holds extra environment
 * variables, by rank.
 */
const run = (
  t: TestContext,
  cwd: string,
  commands: string[][],
  faults: object[] = [],
): Promise<Ended>[] =>
  commands.map(([program = '', ...words], rank) => {
    const forPython = { PYTHONPATH: PACKAGE_PATH, FLOCKSTEP: CLI };
    const env = { ...cleanEnvironment, ...forPython, ...faults[rank] };
    const child = spawn(program, words, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    t.after(() => child.kill('SIGKILL'));
    return capture(child).ended;
  });

const options = { skip: shimMissing || missingCloudpickle, concurrency: 10 };

describe('a hung file call', options, () => {
  const shim = shimForSuite();

  /**
   * Makes a call hang in the first master. Returns how that master exited and the seconds since the
   * hang, or null if it made no such call.
   */
  const hang = async (
    t: TestContext,
    cwd: string,
    program: Program,
    call: string,
    phase: Phase,
  ) => {
    const rules = join(cwd, '../rules');
    // Use a long `delay` instead of `hang`, because the shim logs a delay when it starts.
    const hanging = `${call} delay 3600000 1 ${program.paths ?? `${cwd}/`} ${program.process}`;
    const holding = phase === 'start' ? null : `write delay 1000 1 ${cwd}/~${program.marks[phase]}`;
    const masters = run(t, cwd, program.commands(1), [shim.alone(rules, [holding ?? hanging])]);
    let endedAtMs: number | null = null;
    void masters[0]?.then(() => (endedAtMs = performance.now()));
    const untilStruck = async (count: number): Promise<boolean> => {
      while (shim.struck(rules).length < count && endedAtMs === null) await sleep(20);
      return shim.struck(rules).length >= count;
    };
    if (holding !== null) {
      assert.ok(await untilStruck(1), `the program has reached its ${phase}`);
      shim.alone(rules, [hanging]);
    }
    const hasHung = await untilStruck(holding === null ? 1 : 2);
    const hungAtMs = performance.now();
    const [first] = await Promise.all(masters);
    return hasHung && first ? { ...first, seconds: ((endedAtMs ?? 0) - hungAtMs) / 1000 } : null;
  };

  for (const [name, program] of Object.entries(PROGRAMS))
    for (const phase of PHASES)
      for (const call of program.calls ?? CALLS) {
        const title = `${name}: ${call} at ${phase}`;
        if (!isLong && !SHORT_FORM.includes(title)) continue;
        it(
          `a process exits when a file system call hangs, and a rerun finishes the work (${title})`,
          { timeout: 300_000 },
          async (t) => {
            const cwd = jobDirectory(t);
            const ended = await hang(t, cwd, program, call, phase);
            assert.ok(ended !== null || !SHORT_FORM.includes(title), 'the call was made');
            if (ended === null) return t.diagnostic(`${title}: no such call`);
            t.diagnostic(`${title}: ${Math.round(ended.seconds)} s: ${ended.stderr.slice(-400)}`);
            const [, path, seconds] =
              /(?:file system call \w+|the call '\w+') on (\S+) has not returned(?: for (\d+) s)?/.exec(
                ended.stderr,
              ) ?? [];
            // A hung lock process is handled differently: the master replaces it after a separate
            // timeout.
            if (program.process !== 'lock-process') assert.ok(path?.startsWith(cwd), ended.stderr);
            assert.ok(Number(seconds ?? 0) <= DEADLINE_SECONDS + 2, ended.stderr);
            const [again] = await Promise.all(run(t, cwd, program.commands(2)));
            program.assertFinished(again as Ended);
          },
        );
      }
});

describe('a slow server', { ...options, skip: options.skip || skipUnlessLong }, () => {
  const shim = shimForSuite();
  for (const name of ['run', 'qualify', 'an agent', 'a master of flockstep.mpi'])
    it(
      `a slow file server does not get any process killed: ${name}`,
      { timeout: 600_000 },
      async (t) => {
        const [cwd, program] = [jobDirectory(t), PROGRAMS[name] as Program];
        const rules = CALLS.map((call) => `${call} delay ${call === 'fsync' ? 500 : 50} * ${cwd}/`);
        const faults = shim.alone(join(cwd, '../rules'), rules);
        const [ended] = await Promise.all(run(t, cwd, program.commands(1), [faults, faults]));
        assert.doesNotMatch(ended?.stderr ?? '', /SIGKILL/);
        program.assertFinished(ended as Ended);
      },
    );
});
