/**
 * Benchmarks reading a finished job on a slow file server (slow_server.c), compared with `cat` and
 * `cp -r`.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { environment, THIS_BUILD, type Build } from './product.ts';
import { inScratch } from './scratch.ts';
import { openServer } from './server.ts';

const FULL = { items: 1000, delayMs: 2 };
const SHORT = { items: 8, delayMs: 0.1 };

export interface ReadersPart {
  readonly items: number;
  readonly delayMs: number;
  readonly rows: readonly {
    readonly command: string;
    /** The baseline command that this row is compared with. */
    readonly peer: string;
    readonly seconds: number;
    readonly waits: number;
  }[];
  readonly skipped: readonly string[];
}

/** The first command in each group is the baseline for the others. `$0` is flockstep. */
const GROUPS: readonly Readonly<Record<string, string>>[] = [
  {
    cat: 'cat in/*',
    status: '"$0" status job',
    'results --csv': '"$0" results job --csv',
    'results --print': '"$0" results job --print',
    report: '"$0" report job -o -',
    verify: '"$0" verify job',
    gc: '"$0" gc job',
  },
  {
    'cp -r': 'cp -r tree copy',
    'results --export': '"$0" results job --export exported',
    'run --gather': '"$0" run --from job --gather --output gathered -- true {}',
  },
];

/**
 * Creates the inputs in `in`. Also creates `tree`, which holds the files that `results --export`
 * would write, for `cp -r` to copy.
 */
const writeFiles = (root: string, items: number): void => {
  mkdirSync(join(root, 'in'));
  for (let item = 1; item <= items; item++) {
    const [line, directory] = [`${item}\n`, join(root, 'tree', `${item}`)];
    writeFileSync(join(root, 'in', `${item}`), line);
    mkdirSync(directory, { recursive: true });
    for (const [name, text] of Object.entries({ stdout: line, stderr: '', f: line }))
      writeFileSync(join(directory, name), text);
  }
};

export const benchReaders = (
  { short }: { readonly short: boolean },
  build: Build = THIS_BUILD,
): Promise<ReadersPart> =>
  inScratch(async (scratch) => {
    const plan = short ? SHORT : FULL;
    const mount = await openServer(scratch, plan.delayMs);
    if (typeof mount === 'string')
      return { ...plan, rows: [], skipped: [`the slow server: ${mount}`] };
    const measure = (script: string): { seconds: number; waits: number } => {
      const [logged, startMs] = [statSync(mount.log).size, performance.now()];
      execFileSync('sh', ['-c', script, ...build.command], {
        cwd: mount.point,
        env: environment(),
        stdio: ['ignore', 'ignore', 'pipe'],
      });
      const seconds = (performance.now() - startMs) / 1000;
      return {
        seconds,
        waits: readFileSync(mount.log, 'latin1').slice(logged).split('\n').length - 1,
      };
    };
    try {
      writeFiles(join(scratch, 'back'), plan.items);
      measure(`"$0" run --quiet --workers 16 --input in --output job -- sh -c 'tee {out}/f <{}'`);
      const rows = GROUPS.flatMap((group) =>
        Object.entries(group).map(([command, script]) => ({
          command,
          peer: Object.keys(group)[0] ?? command,
          ...measure(script),
        })),
      );
      return { ...plan, rows, skipped: [] };
    } finally {
      await mount.close();
    }
  });
