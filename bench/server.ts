/**
 * Measures a master's throughput on a slow file server (slow_server.c), compared with `xargs` and
 * GNU parallel.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellWords } from '../src/base/strings/words.ts';
import { openMount, type Mount } from './counting-mount.ts';
import { refusal } from './items.ts';
import { environment, THIS_BUILD, type Build } from './product.ts';
import { inScratch } from './scratch.ts';

const SOURCE = fileURLToPath(new URL('../../bench/slow_server.c', import.meta.url));

const FULL = { items: 512, workers: 64, commandSeconds: 0.5, delayMs: 2 };
type Plan = typeof FULL;
const SHORT: Plan = { items: 8, workers: 4, commandSeconds: 0.01, delayMs: 0.1 };

export interface ServerCost {
  /** Items per second, from the start of the first command to the end of the run. */
  readonly perSecond: number;
  readonly seconds: number;
  /** The number of waits for the server per item, over the whole run. */
  readonly waits: number;
  /** Like `waits`, but only for the master's main thread. Null for the other tools. */
  readonly blocking: number | null;
}

export interface ServerPart extends Plan {
  /**
   * In the step `file`, each command writes one file. In the step `from`, each command copies that
   * file.
   */
  readonly rows: readonly {
    readonly runBy: string;
    readonly file: ServerCost;
    readonly from: ServerCost;
  }[];
  readonly skipped: readonly string[];
}

interface Contestant {
  readonly name: string;
  readonly isMaster: boolean;
  /** The command lines of the two steps. `work` is the shell code that each command runs first. */
  readonly file: (work: string) => readonly string[];
  readonly from: (work: string) => readonly string[];
}

const shellTool = (name: string, words: readonly string[]): Contestant => ({
  name,
  isMaster: false,
  file: (work) => [...words, 'sh', '-c', `${work}; echo {} >first/{}`],
  from: (work) => [...words, 'sh', '-c', `${work}; cat first/{} >second/{}`],
});

const master = ({ command }: Build, list: string, workers: number): Contestant => {
  const run = [...command, 'run', '--quiet', '--workers', `${workers}`];
  return {
    name: 'flockstep',
    isMaster: true,
    file: (work) => [
      ...[...run, '--each-line', list, '--output', 'first'],
      ...['--', 'sh', '-c', `${work}; echo {} >{out}/f`],
    ],
    from: (work) => [
      ...[...run, '--from', 'first', '--output', 'second'],
      ...['--', 'sh', '-c', `${work}; cat {}/f >{out}/f`],
    ],
  };
};

interface Fixture extends Plan {
  readonly mount: Mount;
  /** A directory on the local disk. */
  readonly scratch: string;
  readonly cwd: string;
}

const costOf = async (
  { mount, scratch, cwd, items, commandSeconds }: Fixture,
  contestant: Contestant,
  step: 'file' | 'from',
): Promise<ServerCost> => {
  const started = join(scratch, 'started');
  rmSync(started, { force: true });
  // Pass the path in a variable, because flockstep would treat a file named in the script as a
  // dependency.
  const env = { ...environment(), PARALLEL_HOME: scratch, STARTED: started };
  const [program = '', ...words] = contestant[step](`: >>"$STARTED"; sleep ${commandSeconds}`);
  const [logged, beganMs] = [statSync(mount.log).size, Date.now()];
  const child = spawn(program, words, { cwd, env, stdio: ['ignore', 'ignore', 'inherit'] });
  const [status] = (await once(child, 'exit')) as [number | null];
  const endedMs = Date.now();
  assert.equal(status, 0, shellWords([program, ...words]));
  const threads = readFileSync(mount.log, 'latin1').slice(logged).split('\n').slice(0, -1);
  // The main thread's ID equals the process ID.
  const blocking = threads.filter((thread) => thread === `${child.pid}`).length;
  assert.ok(blocking > 0 || !contestant.isMaster, 'the started process is the master');
  return {
    perSecond: (1000 * items) / (endedMs - statSync(started).mtimeMs),
    seconds: (endedMs - beganMs) / 1000,
    waits: threads.length / items,
    blocking: contestant.isMaster ? blocking / items : null,
  };
};

/** Builds and mounts the slow server. On failure, returns the reason as a string. */
export const openServer = async (scratch: string, delayMs: number): Promise<Mount | string> => {
  const [program, back, point] = ['server', 'back', 'mount'].map((name) => join(scratch, name)) as [
    string,
    string,
    string,
  ];
  const line = 'cc -O2 -o "$0" "$1" $(pkg-config --cflags --libs fuse3)';
  if (spawnSync('sh', ['-c', line, program, SOURCE]).status !== 0)
    return 'it needs cc, pkg-config and libfuse3-dev';
  mkdirSync(back);
  return openMount([program, back, point, `${1000 * delayMs}`], back, point);
};

export const benchServer = (
  { short }: { readonly short: boolean },
  build: Build = THIS_BUILD,
): Promise<ServerPart> =>
  inScratch(async (scratch) => {
    const plan = short ? SHORT : FULL;
    const { items, workers } = plan;
    const list = join(scratch, 'list');
    writeFileSync(list, Array.from({ length: items }, (_, at) => `${at + 1}\n`).join(''));
    const noParallel = refusal('parallel', ['--version'], 'GNU parallel');
    const parallel = ['parallel', '--will-cite', '-q', '-a', list, `-j${workers}`];
    const contestants = [
      master(build, list, workers),
      ...(noParallel === '' ? [shellTool('GNU parallel', parallel)] : []),
      shellTool('`xargs`', ['xargs', '-a', list, '-I{}', `-P${workers}`]),
    ];
    const mount = await openServer(scratch, plan.delayMs);
    if (typeof mount === 'string')
      return { ...plan, rows: [], skipped: [`the slow server: ${mount}`] };
    try {
      const rows: ServerPart['rows'][number][] = [];
      for (const contestant of contestants) {
        const fixture = { ...plan, mount, scratch, cwd: join(mount.point, `${rows.length}`) };
        for (const name of contestant.isMaster ? ['.'] : ['first', 'second'])
          mkdirSync(join(fixture.cwd, name), { recursive: true });
        const file = await costOf(fixture, contestant, 'file');
        rows.push({
          runBy: contestant.name,
          file,
          from: await costOf(fixture, contestant, 'from'),
        });
      }
      return { ...plan, rows, skipped: noParallel === '' ? [] : [`GNU parallel: ${noParallel}`] };
    } finally {
      await mount.close();
    }
  });
