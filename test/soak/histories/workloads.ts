/** What the hosts of a history run, and how its outcome is checked. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cleanEnvironment, CLI } from '../../support/processes.ts';
import { findDamage, findNeedlessKills, findOverlaps, hasRerun, type Excuse } from './checks.ts';
import { SOURCES } from './host.ts';
import { DEFAULT_TTL_MS, endOf, type Plan, type WorkloadName } from './plan.ts';
import { valueAfter } from './rounds.ts';
import type { Entry } from './witness.ts';

interface Workload {
  readonly argv: (plan: Plan) => readonly string[];
  readonly excuses: readonly Excuse[];
  /** `disk` is the directory that the hosts' mounts show. */
  readonly check: (entries: readonly Entry[], plan: Plan, disk: string) => string[];
}

const WORKERS = 2;
const ROW_MS = 500;
const WORK = join(SOURCES, 'work.sh');
const ANY_FAULT = ['pause', 'errors', 'full-disk', 'suspension', 'sleep'];
const FULL_DISK: Excuse = { status: 75, faults: ['full-disk'] };
/** A member or a lock holder that was silent for its TTL is told so by an error. */
const EVICTED: Excuse = { status: 75, faults: ANY_FAULT };
const LOCK_LOST: Excuse = { status: 70, faults: ANY_FAULT };
/** A second step is incomplete if a returning master has since repaired an item of the first. */
const REPAIRED: Excuse = { status: 75, condition: hasRerun };
/** Each acquisition of a path's lock is a startup, at which an error is reported at once. */
const UNUSABLE: Excuse = { status: 69, faults: ['errors'] };

/** An item takes two TTLs, so that a takeover finds it unfinished. */
const rowsOf = ({ ttlMs }: Plan): number => (2 * ttlMs) / ROW_MS;

/** Enough items to keep all hosts busy until the last fault has ended. */
const itemsOf = (plan: Plan): number[] => {
  const rounds = Math.ceil(Math.max(...plan.faults.map(endOf)) / (2 * plan.ttlMs));
  return Array.from({ length: rounds * WORKERS * plan.joinsAtMs.length }, (_, item) => item);
};

const masterOf = ({ ttlMs }: Plan): string[] => [
  ...[process.execPath, CLI, 'master', '--join', '--create', '--workers', `${WORKERS}`],
  ...(ttlMs === DEFAULT_TTL_MS
    ? []
    : ['--member-ttl', `${ttlMs / 1000}`, '--outage-timeout', '30m']),
];

const findUnverified = (disk: string, ...outputs: string[]): string[] =>
  outputs.flatMap((output) => {
    const options = { cwd: disk, env: cleanEnvironment, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [CLI, 'verify', output],
      options,
    );
    return status === 0 ? [] : [`verify ${output} exited with ${status}:\n${stdout}${stderr}`];
  });

/** What work.sh prints. */
const STDOUT = Array.from({ length: 20_000 }, (_, line) => `${line + 1}\n`).join('');

const findCutStdout = (disk: string, output: string, plan: Plan): string[] => {
  const options = {
    cwd: disk,
    env: cleanEnvironment,
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  } as const;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [CLI, 'results', output, '--print'],
    options,
  );
  if (status !== 0) return [`results ${output} --print exited with ${status}:\n${stderr}`];
  const isWhole = stdout === STDOUT.repeat(itemsOf(plan).length);
  return isWhole ? [] : [`the standard output in ${output} is incomplete:\n${stderr}`];
};

const job: Workload = {
  argv: (plan) => [
    ...[...masterOf(plan), '--output', 'out', '--', WORK, '{}', `${rowsOf(plan)}`, '{out}/rows'],
    ...[':::', ...itemsOf(plan).map(String)],
  ],
  excuses: [FULL_DISK],
  check: (entries, plan, disk) => {
    const words = [CLI, 'results', 'out', '--export', 'exported'];
    execFileSync(process.execPath, words, { cwd: disk, env: cleanEnvironment, stdio: 'pipe' });
    const read = (item: number): string => readFileSync(`${disk}/exported/${item}/rows`, 'utf8');
    return [
      ...findNeedlessKills(entries),
      ...findUnverified(disk, 'out'),
      ...findCutStdout(disk, 'out', plan),
      ...itemsOf(plan).flatMap((item) => findDamage(read(item), item, rowsOf(plan))),
    ];
  },
};

const pipeline: Workload = {
  argv: (plan) => [
    ...[join(SOURCES, 'steps.sh'), `${rowsOf(plan)}`, itemsOf(plan).join(' '), ...masterOf(plan)],
  ],
  excuses: [FULL_DISK, REPAIRED],
  check: (entries, plan, disk) => [
    ...findNeedlessKills(entries),
    ...findUnverified(disk, 'first', 'second'),
    ...findCutStdout(disk, 'first', plan),
    ...itemsOf(plan).flatMap((item) => {
      const [rows, copy] = ['rows', 'copies'].map((name) =>
        readFileSync(`${disk}/${name}/${item}`, 'utf8'),
      );
      const staleness = rows === copy ? [] : [`the second step's output for ${item} is outdated`];
      return [...findDamage(rows!, item, rowsOf(plan)), ...staleness];
    }),
  ],
};

const program = ({ workload, ttlMs }: Plan): string[] => [
  ...[process.execPath, join(import.meta.dirname, 'program.js'), workload, `${ttlMs}`],
];

const iterate: Workload = {
  argv: program,
  excuses: [EVICTED],
  check: (entries) => {
    const states = entries.filter(({ event }) => event === 'state');
    if (states.length === 0) return ['no member has a final state'];
    return states
      .filter(({ words: [round, value] }) => Number(value) !== valueAfter(Number(round)))
      .map(({ host, words: [round] }) => `${host} has a wrong value after round ${round}`);
  },
};

export const WORKLOADS: Readonly<Record<WorkloadName, Workload>> = {
  job,
  pipeline,
  iterate,
  'group lock': { argv: program, excuses: [EVICTED], check: findOverlaps },
  'path lock': { argv: program, excuses: [LOCK_LOST, FULL_DISK, UNUSABLE], check: findOverlaps },
};
