/** Helpers that start worker pools with real commands, for the tests of src/host/workers. */
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Assignment, CommandResult } from '../../src/base/ports/workers.ts';
import { HostedWorkerPool, type PoolOptions } from '../../src/host/workers/pool.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { waitUntil } from '../support/wait.ts';
import { processesWith, signalEach } from '../support/processes.ts';

export const itemId = (n: number): string => n.toString(16).padStart(64, '0');
export const SEED = 'a'.repeat(64);

/**
 * Kills the processes whose arguments or environment contain `text`. Use it in cleanup hooks, so
 * that a failed test leaves nothing running.
 */
export const killAllWith = (text: string): void => signalEach(processesWith(text), 'SIGKILL');

export interface Bench {
  readonly pool: HostedWorkerPool;
  readonly directory: string;
  readonly logPath: string;
  readonly results: CommandResult[];
  /** The workers' `ready` and `result` messages, in order of arrival. */
  readonly order: { readonly kind: 'ready' | 'result'; readonly worker: number }[];
  readonly deaths: string[];
  readonly notices: string[];
  readonly idle: Set<number>;
  /** Runs one assignment on the first idle worker and waits for its result. */
  run(argv: readonly string[], options?: Partial<Assignment>): Promise<CommandResult>;
  onResult: (result: CommandResult) => void;
}

/**
 * Runs `action` with a PATH that has all of /usr/bin except `python3`. Pools started by `action`
 * inherit this PATH.
 */
const withoutPython = async (directory: string, action: () => Promise<void>): Promise<void> => {
  const path = process.env['PATH'];
  for (const name of readdirSync('/usr/bin'))
    if (name !== 'python3') symlinkSync(join('/usr/bin', name), join(directory, name));
  process.env['PATH'] = directory;
  await action().finally(() => (process.env['PATH'] = path));
};

/**
 * Waits until the pool's Python helper is spawning the commands. On a busy machine, the first
 * commands may start before it is ready.
 */
const awaitPython = async (bench: Bench): Promise<void> => {
  const parent = async (): Promise<number> =>
    Number(atob((await bench.run(shell('echo $PPID'))).stdoutBase64));
  for (const end = Date.now() + 60_000; (await parent()) === bench.pool.hostPid;)
    if (Date.now() > end) throw new Error('the Python starter did not become ready');
  await waitUntil(() => bench.idle.size === bench.pool.size, 'idle workers');
  bench.results.length = 0;
};

export const startPool = async (
  t: TestContext,
  { starter, ...options }: Partial<PoolOptions> & { readonly starter?: 'python' | 'threads' } = {},
): Promise<Bench> => {
  const directory = temporaryDirectory(t);
  const logPath = join(directory, 'logs', 'master.ndjson');
  const notices: string[] = [];
  const pool = new HostedWorkerPool({
    size: 1,
    logPath,
    onNotice: (kind, text) => notices.push(`${kind}: ${text}`),
    ...options,
  });
  let tokens = 0;
  const bench: Bench = {
    pool,
    directory,
    logPath,
    notices,
    results: [],
    order: [],
    deaths: [],
    idle: new Set(),
    onResult: () => {},
    async run(argv, overrides = {}) {
      await waitUntil(() => bench.idle.size > 0, 'an idle worker');
      const worker = [...bench.idle][0] as number;
      bench.idle.delete(worker);
      const token = ++tokens;
      const assignment = { item: itemId(1), token, argv, environment: {}, timeoutMs: 60_000 };
      pool.assign(worker, { ...assignment, ...overrides });
      const wanted = overrides.token ?? token;
      const found = () => bench.results.find((result) => result.token === wanted);
      await waitUntil(() => found() !== undefined, `result of ${argv.join(' ')}`);
      return found() as CommandResult;
    },
  };
  t.after(() => pool.shutdown({ seed: SEED, graceMs: 0 }));
  const start = (): Promise<void> =>
    pool.start({
      ready: (worker) => {
        bench.idle.add(worker);
        bench.order.push({ kind: 'ready', worker });
      },
      result: (result) => {
        bench.results.push(result);
        bench.order.push({ kind: 'result', worker: result.worker });
        bench.onResult(result);
      },
      died: (reason) => bench.deaths.push(reason),
    });
  await (starter === 'threads' ? withoutPython(temporaryDirectory(t), start) : start());
  if (starter === 'python') await awaitPython(bench);
  return bench;
};

export const shell = (script: string): string[] => ['sh', '-c', script];
