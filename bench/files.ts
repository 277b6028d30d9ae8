/**
 * Measures the cost of storing output files: the time compared with a shell loop, and the reads and
 * requests on a mount.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CACHING, openCountingMount, type CountingMount } from './counting-mount.ts';
import type { IdlePart } from './idle.ts';
import { environment, FLOCKSTEP } from './product.ts';

type Row = IdlePart['rows'][number];

const FULL = { rounds: 3, smallItems: 2000, megabytes: 500, countedItems: 300 };
const SHORT: typeof FULL = { rounds: 1, smallItems: 20, megabytes: 5, countedItems: 10 };
const LARGE_ITEMS = 4;
const READ_MEGABYTES = 50;

/** These requests are FUSE's own, and have no counterpart in NFS. */
const ONLY_FUSE = /FORGET|FLUSH|RELEASEDIR|GETXATTR|INTERRUPT/;

/** Each script takes the item's number and an output directory as arguments. */
const SMALL = 'echo "$1" >"$2/f"';
const largeScript = (megabytes: number): string =>
  `{ echo "$1"; head -c ${megabytes}MB /dev/zero; } >"$2/f"`;

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at));

const RUN = [...FLOCKSTEP, 'run', '--quiet', '--workers', '2'];
const firstStep = (script: string, count: number): string[] => [
  ...[...RUN, '--output', 'first', '--', 'sh', '-c', script, 'sh', '{}', '{out}'],
  ...[':::', ...numbers(count)],
];
const SECOND_STEP = [
  ...RUN,
  '--from',
  'first',
  '--output',
  'second',
  '--',
  'sh',
  '-c',
  'cksum <{}/f',
];

/** How much `meter` grows while the command runs. */
const costOf = (
  [program = '', ...words]: readonly string[],
  cwd: string,
  meter: () => number,
): number => {
  const before = meter();
  execFileSync(program, words, { cwd, env: environment(), stdio: ['ignore', 'ignore', 'inherit'] });
  return meter() - before;
};

const inScratch = <T>(parent: string, use: (directory: string) => T): T => {
  const directory = mkdtempSync(join(parent, 'run-'));
  try {
    return use(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
};

const timeRatio = (directory: string, script: string, count: number): number => {
  const now = (): number => performance.now();
  for (const number of numbers(count)) mkdirSync(join(directory, number));
  writeFileSync(join(directory, 'list'), numbers(count).join('\n'));
  const loop = [
    'xargs',
    '-a',
    'list',
    '-P2',
    '-I@',
    'sh',
    '-c',
    `${script}; sync "$2"/*`,
    'sh',
    '@',
    '@',
  ];
  const loopMs = costOf(loop, directory, now);
  return costOf(firstStep(script, count), directory, now) / loopMs;
};

const timeRows = (root: string, { rounds, smallItems, megabytes }: typeof FULL): Row[] =>
  [
    { what: 'one small file', script: SMALL, count: smallItems },
    { what: `a file of ${megabytes} MB`, script: largeScript(megabytes), count: LARGE_ITEMS },
  ].map(({ what, script, count }) => {
    const ratios = numbers(rounds).map(() => inScratch(root, (it) => timeRatio(it, script, count)));
    const median = ratios.toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? Number.NaN;
    return { name: `time for ${count} items with ${what}`, value: median, unit: '× the loop' };
  });

const countRows = (mount: CountingMount, items: number): Row[] => {
  const requests = (): number =>
    [...mount.counts()].reduce((sum, [kind, count]) => sum + (ONLY_FUSE.test(kind) ? 0 : count), 0);
  const requestsOf = (count: number): { first: number; second: number } =>
    inScratch(mount.point, (directory) => ({
      first: costOf(firstStep(SMALL, count), directory, requests),
      second: costOf(SECOND_STEP, directory, requests),
    }));
  const [one, many] = [requestsOf(1), requestsOf(items + 1)];
  const readBytes = inScratch(mount.point, (directory) =>
    costOf(firstStep(largeScript(READ_MEGABYTES), 1), directory, () => mount.readBytes()),
  );
  return [
    {
      name: 'bytes read to publish a file',
      value: readBytes / (READ_MEGABYTES * 1e6),
      unit: '× its size',
    },
    {
      name: 'an item with one small file',
      value: (many.first - one.first) / items,
      unit: 'requests',
    },
    {
      name: 'a `--from` item that reads it',
      value: (many.second - one.second) / items,
      unit: 'requests',
    },
  ];
};

export const benchFiles = async ({ short }: { short: boolean }): Promise<IdlePart> => {
  const sizes = short ? SHORT : FULL;
  const root = mkdtempSync(join(tmpdir(), 'flockstep-bench-'));
  try {
    const rows = timeRows(root, sizes);
    mkdirSync(join(root, 'files'));
    const mount = await openCountingMount(join(root, 'files'), join(root, 'client'), true, CACHING);
    if (typeof mount === 'string') return { rows, skipped: [`reads and requests: ${mount}`] };
    try {
      return { rows: [...rows, ...countRows(mount, sizes.countedItems)], skipped: [] };
    } finally {
      await mount.close();
    }
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
};
