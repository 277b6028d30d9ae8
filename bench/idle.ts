/**
 * Measures the duration of the initial lock proof, and the overhead of a master whose only command
 * is sleeping. It uses two masters, each on a separate mount that counts requests.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openCountingMount, type CountingMount } from './counting-mount.ts';
import { processorMsOfTree, stopMaster } from './processes.ts';
import { environment, FLOCKSTEP } from './product.ts';

const MASTERS = 2;
const START_MS_MAX = 120_000;
/**
 * By this time, the masters have chosen their write mode (`--carrier`), and JIT compilation has
 * settled.
 */
const SETTLE_MS = 8_000;
const WINDOW_MS = 20_000;

export interface IdlePart {
  readonly rows: readonly {
    readonly name: string;
    readonly value: number;
    readonly unit: string;
  }[];
  readonly skipped: readonly string[];
}

const startedIn = (root: string): string => join(root, 'started');
const errorsIn = (root: string): string => join(root, 'errors');

const startMaster = (rank: number, { point }: CountingMount, root: string): ChildProcess => {
  const [program = '', ...words] = FLOCKSTEP;
  const options = [
    ...['master', '--create', '--quiet', '--size', String(MASTERS), '--rank', String(rank)],
    ...['--workers', '1', '--input', 'in', '--output', 'out', '--run-id', 'bench'],
  ];
  const command = ['--', 'sh', '-c', `: >"${startedIn(root)}"; exec sleep 600`];
  const errors = openSync(errorsIn(root), 'a');
  const child = spawn(program, [...words, ...options, ...command], {
    cwd: point,
    env: environment(),
    stdio: ['ignore', 'ignore', errors],
  });
  closeSync(errors);
  return child;
};

/** The duration of the first proof in milliseconds, taken from its evidence record. */
const proofMs = (output: string): number => {
  const epochs = join(output, '.flockstep/epochs');
  const evidence = join(epochs, readdirSync(epochs)[0] ?? '', 'evidence');
  const [first = ''] = readdirSync(evidence).sort();
  return (JSON.parse(readFileSync(join(evidence, first), 'utf8')) as { elapsedMs: number })
    .elapsedMs;
};

const untilStarted = async (root: string, masters: readonly ChildProcess[]): Promise<void> => {
  const deadline = performance.now() + START_MS_MAX;
  while (!existsSync(startedIn(root))) {
    const ended = masters.find(({ exitCode }) => exitCode !== null);
    if (ended !== undefined)
      throw new Error(`a master ended early: ${readFileSync(errorsIn(root), 'utf8').slice(-1000)}`);
    if (performance.now() > deadline) throw new Error('no command was started');
    await delay(50);
  }
};

const measure = async (
  mounts: readonly CountingMount[],
  root: string,
  windowMs: number,
): Promise<IdlePart['rows']> => {
  const masters = mounts.map((mount, rank) => startMaster(rank, mount, root));
  try {
    await untilStarted(root, masters);
    await delay(SETTLE_MS);
    const requests = (): number => mounts.reduce((sum, mount) => sum + mount.count(), 0);
    const processorMs = (): number =>
      masters.reduce((sum, { pid = 0 }) => sum + processorMsOfTree(pid), 0);
    const before = { atMs: performance.now(), requests: requests(), processorMs: processorMs() };
    await delay(windowMs);
    const elapsedMs = (performance.now() - before.atMs) * MASTERS;
    const used = processorMs() - before.processorMs;
    const asked = requests() - before.requests;
    const proof = proofMs(join(root, 'files/out'));
    return [
      { name: 'initial lock proof, two clients', value: proof, unit: 'ms' },
      {
        name: 'file system requests while idle',
        value: (asked / elapsedMs) * 1000,
        unit: 'per second',
      },
      {
        name: 'CPU usage while idle',
        value: (used / elapsedMs) * 100,
        unit: '% of a core',
      },
    ];
  } finally {
    await Promise.all(masters.map(stopMaster));
  }
};

export const benchIdle = async (options: { short: boolean }): Promise<IdlePart> => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  const mounts: CountingMount[] = [];
  try {
    const files = join(root, 'files');
    mkdirSync(join(files, 'in'), { recursive: true });
    writeFileSync(join(files, 'in/only'), 'the only input\n');
    for (let rank = 0; rank < MASTERS; rank += 1) {
      const mount = await openCountingMount(files, join(root, `client-${rank}`));
      if (typeof mount === 'string') return { rows: [], skipped: [`idle masters: ${mount}`] };
      mounts.push(mount);
    }
    const rows = await measure(mounts, root, options.short ? WINDOW_MS / 10 : WINDOW_MS);
    return { rows, skipped: [] };
  } finally {
    for (const mount of mounts) await mount.close();
    rmSync(root, { recursive: true, force: true });
  }
};
