/**
 * Measures worker utilization on four hosts, each simulated by a separate mount. It runs once
 * without faults, and once with a host that stops responding just before the lock proof is renewed.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { busyShare, longestPauseMs } from './busy-figures.ts';
import { openCountingMount, type CountingMount } from './counting-mount.ts';
import { stopMaster } from './processes.ts';
import { environment, FLOCKSTEP } from './product.ts';

const HOSTS = 4;
const WORKERS = 8;
const ITEM_SECONDS = 3;
const RUN_MS_MAX = 600_000;

interface Scenario {
  readonly items: number;
  /**
   * The last host's master receives SIGSTOP this long after the first command starts. Null if no
   * host is stopped.
   */
  readonly silentAfterMs: number | null;
  readonly options: readonly string[];
}

const SCENARIOS: readonly Scenario[] = [
  { items: 320, silentAfterMs: null, options: [] },
  { items: 640, silentAfterMs: 7_000, options: ['--renew-interval', '10'] },
];
const SHORT_SCENARIOS: readonly Scenario[] = [
  { items: 160, silentAfterMs: 1_000, options: ['--renew-interval', '3'] },
];

export interface BusyPart {
  readonly rows: readonly {
    readonly name: string;
    /**
     * The utilization of the live hosts' workers, from the start of the first command to the end of
     * the last.
     */
    readonly busyPercent: number;
    /** The longest time in which no living host started a command. */
    readonly pauseSeconds: number;
  }[];
  readonly skipped: readonly string[];
}

const mountPointOf = (root: string, rank: number): string => join(root, `client-${rank}`);

const startsFile = (root: string, rank: number): string => `${mountPointOf(root, rank)}.starts`;

const startsOf = (root: string, rank: number): number[] =>
  readFileSync(startsFile(root, rank), 'utf8').split('\n').filter(Boolean).map(Number);

const startMaster = (
  root: string,
  point: string,
  rank: number,
  scenario: Scenario,
): ChildProcess => {
  const [program = '', ...words] = FLOCKSTEP;
  const options = [
    ...['master', '--create', '--quiet', '--size', String(HOSTS), '--rank', String(rank)],
    ...['--workers', String(WORKERS), '--each-line', 'list', '--output', 'out'],
    ...['--run-id', 'bench', ...scenario.options],
  ];
  writeFileSync(startsFile(root, rank), '');
  // A variable with a different value on each host would make the results outdated.
  const script = `date +%s%3N >>"$PWD.starts"; exec sleep ${ITEM_SECONDS}`;
  const command = ['--', 'sh', '-c', script, '{}'];
  const errors = openSync(join(root, 'errors'), 'a');
  const child = spawn(program, [...words, ...options, ...command], {
    cwd: point,
    env: environment(),
    stdio: ['ignore', 'ignore', errors],
    timeout: RUN_MS_MAX,
    killSignal: 'SIGKILL',
  });
  closeSync(errors);
  return child;
};

const measure = async (
  root: string,
  mounts: readonly CountingMount[],
  scenario: Scenario,
): Promise<BusyPart['rows'][number]> => {
  const { items, silentAfterMs } = scenario;
  const masters = mounts.map(({ point }, rank) => startMaster(root, point, rank, scenario));
  const living = silentAfterMs === null ? masters : masters.slice(0, -1);
  const ended = Promise.all(living.map((master) => once(master, 'exit')));
  const starts = (): number[] => living.flatMap((_, rank) => startsOf(root, rank));
  try {
    if (silentAfterMs !== null) {
      const isRunning = ({ exitCode, signalCode }: ChildProcess): boolean =>
        exitCode === null && signalCode === null;
      while (starts().length === 0 && living.every(isRunning)) await delay(100);
      await delay(silentAfterMs);
      masters.at(-1)?.kill('SIGSTOP');
    }
    await ended;
    if (living.some(({ exitCode }) => exitCode !== 0))
      throw new Error(
        `a master failed: ${readFileSync(join(root, 'errors'), 'utf8').slice(-1000)}`,
      );
    return {
      name: `${items} items${silentAfterMs === null ? '' : ', one host stops responding'}`,
      busyPercent: 100 * busyShare(starts(), 1000 * ITEM_SECONDS, living.length * WORKERS),
      pauseSeconds: longestPauseMs(starts()) / 1000,
    };
  } finally {
    masters.at(-1)?.kill('SIGCONT');
    await Promise.all(masters.map(stopMaster));
  }
};

/** Measures one scenario. If that is impossible, returns the reason as a string. */
const run = async (scenario: Scenario): Promise<BusyPart['rows'][number] | string> => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  const mounts: CountingMount[] = [];
  try {
    const files = join(root, 'files');
    mkdirSync(files);
    const lines = Array.from({ length: scenario.items }, (_, index) => `${index}\n`);
    writeFileSync(join(files, 'list'), lines.join(''));
    for (let rank = 0; rank < HOSTS; rank += 1) {
      const mount = await openCountingMount(files, mountPointOf(root, rank), false);
      if (typeof mount === 'string') return mount;
      mounts.push(mount);
    }
    return await measure(root, mounts, scenario);
  } finally {
    for (const mount of mounts) await mount.close();
    rmSync(root, { recursive: true, force: true });
  }
};

export const benchBusy = async (options: { short: boolean }): Promise<BusyPart> => {
  const rows = [];
  for (const scenario of options.short ? SHORT_SCENARIOS : SCENARIOS) {
    const row = await run(scenario);
    if (typeof row === 'string') return { rows: [], skipped: [`busy workers: ${row}`] };
    rows.push(row);
  }
  return { rows, skipped: [] };
};
