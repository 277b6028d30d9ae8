/**
 * Measures the overhead per item by running `flockstep run`, `xargs` and other tools in turn on the
 * same files. Startup and shutdown would distort the figures, so they are measured with a run of a
 * few items and subtracted. A longer run separates the remaining fixed cost, such as the warm-up
 * of a compiler, from the marginal cost of an item.
 *
 * Syncs, files and requests are counted in separate runs, because counting slows a run down.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openCountingMount } from './counting-mount.ts';
import { environment, THIS_BUILD } from './product.ts';

/** `sha256sum` is the fastest realistic command: it reads its input and prints a result. */
export const COMMANDS = [
  { name: '`sha256sum`', words: ['sha256sum'], items: 3000, fewest: 30 },
  { name: '10 ms', words: ['sh', '-c', 'exec sleep 0.01'], items: 400, fewest: 10 },
  { name: '100 ms', words: ['sh', '-c', 'exec sleep 0.1'], items: 80, fewest: 10 },
] as const;
/**
 * The number of items in the run that measures startup and shutdown. That run uses the first
 * command.
 */
export const FEW = 10;
/** The first command also runs on this many times its usual number of items. */
const LONG_RUN_FACTOR = 4;
const COUNTED = 1000;
const ROUNDS = 3;
const RUN_SECONDS_MAX = '600';

export interface Cost {
  readonly perSecond: number;
  /** The CPU time per item over all processes, including the command. */
  readonly processorMs: number;
}

/** The straight line through the CPU times of two runs of the first command. */
export interface LinearCost {
  readonly fixedSeconds: number;
  readonly marginalMs: number;
}

export interface ItemsRow {
  readonly runBy: string;
  /** One for each of COMMANDS. */
  readonly costs: readonly Cost[];
  readonly linear: LinearCost;
  readonly fewSeconds: number;
  /** Counts per item, or null if they cannot be measured on this machine. */
  readonly syncs: number | null;
  readonly files: number | null;
  readonly requests: number | null;
}

export interface ItemsPart {
  /** The number of times that each timing was measured. */
  readonly rounds: number;
  /** The numbers of items in the two runs that each linear cost is based on. */
  readonly linearSizes: readonly [number, number];
  readonly rows: readonly ItemsRow[];
  /** What could not be measured here, each with its reason. */
  readonly skipped: readonly string[];
}

interface Contestant {
  readonly name: string;
  /**
   * The command line that runs `command` on each file in `input`. `output` is an empty directory.
   */
  readonly words: (input: string, output: string, command: readonly string[]) => readonly string[];
  /** Returns why the tool cannot run on this machine, or '' if it can. */
  readonly refusal?: () => string;
  /**
   * Whether the tool sends its results over sockets, in which case syncs and file system requests
   * are not counted.
   */
  readonly usesSockets?: boolean;
}

const listOf = (input: string): string => `${input}.list`;

const xargs = (processes: number): Contestant => ({
  name: `\`xargs -P${processes}\``,
  words: (input, _, command) => [
    ...['xargs', '-0', '-a', listOf(input), '-n1', `-P${processes}`],
    ...command,
  ],
});

const parallel = (jobs: number): Contestant => ({
  name: `\`parallel -j${jobs}\``,
  words: (input, _, command) => [
    ...['parallel', '--will-cite', '-0', '-q', '-a', listOf(input), `-j${jobs}`],
    ...command,
  ],
  refusal: () => refusal('parallel', ['--version'], 'GNU parallel'),
});

const PEER_COMMANDS = fileURLToPath(new URL('../../bench/peer-commands.py', import.meta.url));

/**
 * The arguments of `unshare` that run a program in a network with only a loopback interface. No
 * process outlives that program.
 */
export const ISOLATED = [
  ...['--map-root-user', '--net', '--pid', '--kill-child', '--mount-proc'],
  ...['sh', '-c', 'ip link set lo up && "$@"', 'sh'],
];
/** Python runs in a private network namespace, because TaskVine listens on all interfaces. */
export const ISOLATED_PYTHON = [...ISOLATED, 'python3'];

const pythonPeer = (tool: string, module: string): Contestant => ({
  name: `${tool}, 2 workers`,
  words: (input, output, command) => [
    ...['unshare', ...ISOLATED_PYTHON, PEER_COMMANDS, tool, '2', listOf(input), output],
    ...command,
  ],
  refusal: () =>
    refusal('python3', ['-c', `import ${module}`]) ||
    refusal('unshare', [...ISOLATED_PYTHON, '--version']),
  usesSockets: true,
});

const flockstep = (masters: number, workers: number): Contestant => ({
  name: `flockstep, ${masters} × ${workers}`,
  words: (input, output, command) => [
    ...[...THIS_BUILD.command, 'run', '--quiet', '--input', input, '--output', output],
    ...['--masters', String(masters), '--workers', String(workers), '--', ...command],
  ],
});

const SHORT = [xargs(2), parallel(2), flockstep(1, 2)];
const PEERS = [
  pythonPeer('TaskVine', 'ndcctools.taskvine'),
  pythonPeer('Dask', 'distributed'),
  pythonPeer('Parsl', 'parsl'),
];
const ALL = [...SHORT, flockstep(2, 1), ...PEERS];

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

interface Taken {
  readonly seconds: number;
  readonly processorMs: number;
}

interface Fixture {
  /** The directory that holds the inputs and outputs. */
  readonly files: string;
  /** The path through which runs access that directory. It is their working directory. */
  readonly seen: string;
  /** A directory for the benchmark's own files. */
  readonly scratch: string;
}

/**
 * Times a command with bash's `time`, which includes the CPU time of all descendants that were
 * waited for.
 */
const take = ({ seen, scratch }: Fixture, words: readonly string[]): Taken => {
  const errors = join(scratch, 'errors');
  const bounded = ['timeout', '--foreground', '-k', '30', RUN_SECONDS_MAX, ...words];
  const { status, stderr, error } = spawnSync(
    'bash',
    // With a socket as its input, bash would read ~/.bashrc, which may change the PATH.
    ['--norc', '-c', 'time "$@" >/dev/null 2>"$0"', errors, ...bounded],
    {
      cwd: seen,
      env: { ...environment(), PARALLEL_HOME: scratch, LC_ALL: 'C', TIMEFORMAT: '%R %U %S' },
      encoding: 'utf8',
    },
  );
  if (error !== undefined) throw error;
  if (status !== 0) {
    const reported = readFileSync(errors, 'utf8').slice(-1000);
    throw new Error(`${words.join(' ')} ended with ${status}: ${reported}`);
  }
  const [seconds = 0, user = 0, system = 0] = stderr.trim().split(' ').map(Number);
  return { seconds, processorMs: 1000 * (user + system) };
};

const inputOf = (items: number): string => `in-${items}`;

/** Creates the input files, and a list of them for the tools that need one. */
const makeInput = ({ files }: Fixture, items: number): void => {
  const input = inputOf(items);
  mkdirSync(join(files, input));
  const paths = Array.from({ length: items }, (_, index) => join(input, `${index}.txt`));
  for (const [index, path] of paths.entries()) writeFileSync(join(files, path), `item ${index}\n`);
  writeFileSync(join(files, listOf(input)), paths.join('\0'));
};

const filesBelow = (path: string): number =>
  readdirSync(path, { recursive: true, withFileTypes: true }).filter((one) => one.isFile()).length;

interface Run extends Taken {
  /** The number of files that the run left in its output directory. */
  readonly left: number;
}

const run = (
  fixture: Fixture,
  contestant: Contestant,
  items: number,
  {
    command = COMMANDS[0].words,
    before = [],
  }: Partial<Record<'command' | 'before', readonly string[]>> = {},
): Run => {
  const output = mkdtempSync(join(fixture.files, 'out-'));
  try {
    const words = contestant.words(inputOf(items), basename(output), command);
    const taken = take(fixture, [...before, ...words]);
    return { ...taken, left: filesBelow(output) };
  } finally {
    rmSync(output, { recursive: true, force: true });
  }
};

/**
 * A count per item: the difference between a large and a small run, divided by the number of extra
 * items.
 */
const forItem = (items: number, count: (items: number) => number): number => {
  const few = count(FEW);
  return Math.max(0, count(items) - few) / (items - FEW);
};

const TRACE = ['-f', '--seccomp-bpf', '-c', '-e', 'trace=fsync,fdatasync', '-o'];

const countSyncs = (fixture: Fixture, contestant: Contestant, items: number): number => {
  const reported = join(fixture.scratch, 'syncs');
  run(fixture, contestant, items, { before: ['strace', ...TRACE, reported] });
  // Columns: % time, seconds, usecs/call, calls, errors (may be blank), name.
  const total = readFileSync(reported, 'utf8')
    .split('\n')
    .find((line) => line.endsWith(' total'));
  return Number(total?.trim().split(/\s+/)[3] ?? 0);
};

/**
 * Counts the file system requests per item on a counting mount. If mounting fails, returns the
 * reason as a string.
 */
const countRequests = async (
  fixture: Fixture,
  contestants: readonly Contestant[],
  items: number,
): Promise<(number | null)[] | string> => {
  const mount = await openCountingMount(fixture.files, join(fixture.scratch, 'mount'));
  if (typeof mount === 'string') return mount;
  try {
    return contestants.map((contestant) =>
      contestant.usesSockets === true
        ? null
        : forItem(items, (some) => {
            const before = mount.count();
            run({ ...fixture, seen: mount.point }, contestant, some);
            return mount.count() - before;
          }),
    );
  } finally {
    await mount.close();
  }
};

interface Times {
  readonly few: Run[];
  /** One list for each command. */
  readonly many: readonly Run[][];
  readonly long: Run[];
}

const medianOf = (runs: readonly Run[], key: keyof Run): number =>
  median(runs.map((each) => each[key]));

/** The cost per item, after subtracting the run's startup and shutdown. */
const costsOf = ({ few, many }: Omit<Times, 'long'>, counts: readonly number[]): Cost[] => {
  // Use the fastest startup, because other load on the machine can only slow it down.
  const startOf = (key: keyof Run): number => {
    const least = Math.min(...few.map((each) => each[key]));
    const each = (medianOf(many[0] ?? [], key) - least) / ((counts[0] ?? 0) - FEW);
    return Math.max(0, least - FEW * Math.max(0, each));
  };
  const starts = { seconds: startOf('seconds'), processorMs: startOf('processorMs') };
  return many.map((runs, index) => {
    const ofItem = (key: keyof typeof starts): number => {
      const whole = medianOf(runs, key);
      // The startup exceeds the total only if a run was too short or too noisy to measure.
      const rest = whole > starts[key] ? whole - starts[key] : whole;
      return rest / (counts[index] ?? 0);
    };
    return { perSecond: 1 / ofItem('seconds'), processorMs: ofItem('processorMs') };
  });
};

const linearCostOf = (
  usual: readonly Run[],
  long: readonly Run[],
  [usualItems, longItems]: ItemsPart['linearSizes'],
): LinearCost => {
  const usualMs = medianOf(usual, 'processorMs');
  const marginalMs = (medianOf(long, 'processorMs') - usualMs) / (longItems - usualItems);
  return { fixedSeconds: Math.max(0, usualMs - usualItems * marginalMs) / 1000, marginalMs };
};

/** In each round, every tool runs every command once. */
const takeTurns = (
  fixture: Fixture,
  contestants: readonly Contestant[],
  counts: readonly number[],
  longItems: number,
  rounds: number,
): Times[] => {
  const all = contestants.map((): Times => ({ few: [], many: COMMANDS.map(() => []), long: [] }));
  for (let round = 0; round < rounds; round += 1) {
    for (const [index, each] of contestants.entries())
      all[index]?.few.push(run(fixture, each, FEW));
    for (const [which, { words: command }] of COMMANDS.entries())
      for (const [index, each] of contestants.entries())
        all[index]?.many[which]?.push(run(fixture, each, counts[which] ?? 0, { command }));
    for (const [index, each] of contestants.entries())
      all[index]?.long.push(run(fixture, each, longItems));
  }
  return all;
};

/**
 * Returns why a program is unusable on this machine, or '' if it is usable. Run with `words`, it
 * must succeed and print `sign`.
 */
export const refusal = (program: string, words: readonly string[], sign = ''): string => {
  const { error, status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  if (error !== undefined) return `${program} is not installed`;
  if (status !== 0) return `${program}: ${stderr.trim().split('\n').at(-1) ?? status}`;
  return stdout.includes(sign) ? '' : `${program} is not ${sign}`;
};

export const benchItems = async (options: { short: boolean }): Promise<ItemsPart> => {
  const noTrace = refusal('strace', [...TRACE, '/dev/null', 'true']);
  const all = (options.short ? SHORT : ALL).map((each) => ({
    ...each,
    why: each.refusal?.() ?? '',
  }));
  const contestants = all.filter(({ why }) => why === '');
  const counts = COMMANDS.map(({ items, fewest }) => (options.short ? fewest : items));
  const usualItems = counts[0] ?? 0;
  const longItems = LONG_RUN_FACTOR * usualItems;
  const linearSizes = [usualItems, longItems] as const;
  const counted = options.short ? usualItems : COUNTED;
  const scratch = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  const files = join(scratch, 'files');
  const fixture = { scratch, files, seen: files };
  try {
    mkdirSync(files);
    for (const items of new Set([FEW, counted, longItems, ...counts])) makeInput(fixture, items);
    const rounds = options.short ? 1 : ROUNDS;
    const times = takeTurns(fixture, contestants, counts, longItems, rounds);
    const requests = await countRequests(fixture, contestants, counted);
    const rows = contestants.map((contestant, index): ItemsRow => {
      const { few = [], many = [], long = [] } = times[index] ?? {};
      return {
        runBy: contestant.name,
        costs: costsOf({ few, many }, counts),
        linear: linearCostOf(many[0] ?? [], long, linearSizes),
        fewSeconds: medianOf(few, 'seconds'),
        syncs:
          noTrace === '' && contestant.usesSockets !== true
            ? forItem(counted, (items) => countSyncs(fixture, contestant, items))
            : null,
        files: forItem(usualItems, (items) =>
          medianOf(items === FEW ? few : (many[0] ?? []), 'left'),
        ),
        requests: typeof requests === 'string' ? null : (requests[index] ?? null),
      };
    });
    const skipped = [
      ...all.filter(({ why }) => why !== '').map(({ name, why }) => `${name}: ${why}`),
      ...(noTrace === '' ? [] : [`syncs: ${noTrace}`]),
      ...(typeof requests === 'string' ? [`requests: ${requests}`] : []),
    ];
    return { rounds, linearSizes, rows, skipped };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};
