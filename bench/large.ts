/**
 * Measures the cost of each flockstep command on jobs of several sizes, whose items are either
 * unfinished or done.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LARGE_JOB_LINE, makeLargeJob } from './large-job.ts';
import { processorMsOfTree, stopMaster } from './processes.ts';
import { environment, FLOCKSTEP, THIS_BUILD, type Build } from './product.ts';
import { inScratch } from './scratch.ts';

interface Cost {
  readonly name: string;
  readonly processorSeconds: number;
  readonly megabytes: number;
  /** The time until the first output, for commands that list every item. */
  readonly firstRowSeconds?: number;
}

export interface LargePart {
  /** Every job's `costs` lists the same commands, in the same order. */
  readonly jobs: readonly { readonly items: number; readonly costs: readonly Cost[] }[];
  readonly skipped: readonly string[];
}

export const TIME = '/usr/bin/time';
const SIZES = [1_000, 100_000, 1_000_000];
const SHORT_SIZES = [1_000];
const OPEN_JOB_LINE = [
  ...['run', '--each-line', 'list', '--workers', '1', '--verbose'],
  ...['--', 'sh', '-c', 'echo "$1"; sleep 1', 'sh', '{}'],
];
const POLL_MS = 200;
/**
 * After listing its inputs, the master runs for this long per item before it is queried or stopped.
 */
const WORK_MS_PER_ITEM = 0.003;

/** Runs a program under GNU time, which gives the peak memory of its largest process. */
export const measureProgram = async (
  cwd: string,
  name: string,
  words: readonly string[],
): Promise<Cost> => {
  const beganMs = performance.now();
  const line = ['-o', 'cost', '-f', '%U %S %M', ...words];
  const child = spawn(TIME, line, { cwd, env: environment(), stdio: ['ignore', 'pipe', 'pipe'] });
  let firstRowSeconds = Number.NaN;
  let said = '';
  child.stdout.once('data', () => (firstRowSeconds = (performance.now() - beganMs) / 1000));
  child.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
  const [status] = (await once(child, 'close')) as [number | null];
  // Status 1 only means that the job is unfinished or has a failed item.
  if (status !== 0 && status !== 1) throw new Error(`${name} ended with ${status}: ${said}`);
  const figures = readFileSync(join(cwd, 'cost'), 'utf8').trim().split(/\s/).slice(-3);
  const [user, system, kilobytes] = figures.map(Number) as [number, number, number];
  const cost = { name, processorSeconds: user + system, megabytes: kilobytes / 1024 };
  return words.includes('--csv') ? { ...cost, firstRowSeconds } : cost;
};

export const measure = (cwd: string, name: string, words: readonly string[]): Promise<Cost> =>
  measureProgram(cwd, name, [...FLOCKSTEP, ...words]);

const measureCommands = async (cwd: string, state: string, item: number): Promise<Cost[]> => [
  await measure(cwd, `${state}: \`status\``, ['status']),
  // `why` does not wait for the child process that reads the job, so GNU time would miss it.
  // `--parent` runs that child directly.
  await measure(cwd, `${state}: \`why\``, ['why', `--parent=${process.pid}`]),
  await measure(cwd, `${state}: \`cancel\``, ['cancel', `${item}`]),
  await measure(cwd, `${state}: \`add\``, ['add', ':::', state]),
  await measure(cwd, `${state}: \`results --done\``, ['results', '--done']),
];

/** Runs the job until it has listed its inputs, and then calls `meanwhile`. */
const withMaster = async (
  cwd: string,
  {
    name,
    items,
    isKilled,
  }: { readonly name: string; readonly items: number; readonly isKilled: boolean },
  meanwhile?: () => Promise<Cost[]>,
): Promise<Cost[]> => {
  const [program = '', ...words] = [...FLOCKSTEP, ...OPEN_JOB_LINE];
  const master = spawn(program, words, {
    cwd,
    env: environment(),
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let said = '';
  master.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
  try {
    while (!said.includes('inputs found')) {
      if ((master.exitCode ?? master.signalCode) !== null) throw new Error(`${name}: ${said}`);
      await sleep(POLL_MS);
    }
    await sleep(items * WORK_MS_PER_ITEM);
    const processorSeconds = processorMsOfTree(master.pid as number) / 1000;
    const others = (await meanwhile?.()) ?? [];
    const peak = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${master.pid}/status`, 'utf8'));
    return [{ name, processorSeconds, megabytes: Number(peak?.[1]) / 1024 }, ...others];
  } finally {
    if (isKilled) master.kill('SIGKILL');
    await stopMaster(master);
  }
};

const measureOpen = async (cwd: string, items: number): Promise<Cost[]> => {
  const lines = Array.from({ length: items }, (_, index) => `${index + 1}\n`);
  writeFileSync(join(cwd, 'list'), lines.join(''));
  const first = { name: '`run`, until all inputs are listed', items, isKilled: true };
  return [
    ...(await withMaster(cwd, first, () => measureCommands(cwd, 'running', items))),
    ...(await measureCommands(cwd, 'killed', items - 1)),
    ...(await withMaster(cwd, { name: 'repeated `run`', items, isKilled: false })),
    ...(await measureCommands(cwd, 'stopped', items - 2)),
  ];
};

interface Options {
  readonly short: boolean;
  /**
   * A directory created by large-job.ts. It is copied instead of generating a job of the same size.
   */
  readonly job?: string | undefined;
}

const makeDone = async (
  cwd: string,
  items: number,
  { job }: Options,
  build: Build,
): Promise<void> => {
  const isGiven =
    job !== undefined && readFileSync(join(job, 'list'), 'utf8').endsWith(`\n${items}\n`);
  if (isGiven) execFileSync('cp', ['-a', `${job}/.`, cwd]);
  else await makeLargeJob(cwd, { items, build });
};

const RESULTS = ['results', 'out', '--csv'];

const measureListings = async (cwd: string, { command }: Build): Promise<Cost[]> => [
  await measureProgram(cwd, '`results --csv`', [...command, ...RESULTS]),
  await measureProgram(cwd, '`results --csv` again', [...command, ...RESULTS]),
];

const measureDone = async (cwd: string, items: number, options: Options): Promise<Cost[]> => {
  await makeDone(cwd, items, options, THIS_BUILD);
  return [
    await measure(cwd, '`status`', ['status', 'out']),
    ...(await measureListings(cwd, THIS_BUILD)),
    await measure(cwd, 'repeated `run`', LARGE_JOB_LINE),
    await measure(cwd, '`results --csv` after that run', RESULTS),
    await measure(cwd, '`report`', ['report', 'out', '-o', 'report.html']),
  ];
};

const SKIPPED: LargePart = { jobs: [], skipped: [`large jobs, because ${TIME} is missing`] };

/**
 * Measures only the two result listings of the largest finished job, for comparison with another
 * build.
 */
export const benchListings = async (options: Options, build: Build): Promise<LargePart> => {
  if (!existsSync(TIME)) return SKIPPED;
  const items = Math.max(...(options.short ? SHORT_SIZES : SIZES));
  return inScratch(async (cwd) => {
    await makeDone(cwd, items, options, build);
    return { jobs: [{ items, costs: await measureListings(cwd, build) }], skipped: [] };
  });
};

export const benchLarge = async (kind: 'open' | 'done', options: Options): Promise<LargePart> => {
  if (!existsSync(TIME)) return SKIPPED;
  const costsOf = kind === 'open' ? measureOpen : measureDone;
  const jobs: LargePart['jobs'][number][] = [];
  for (const items of options.short ? SHORT_SIZES : SIZES)
    jobs.push({ items, costs: await inScratch((cwd) => costsOf(cwd, items, options)) });
  return { jobs, skipped: [] };
};
