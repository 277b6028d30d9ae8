/**
 * Runs one master on a real directory, posing as a separate file system client:
 *
 *   node renewal-master.js '{"dir":…,"output":…,"input":…,"rank":0,"size":2,…}'
 *
 * Prints one JSON line per event, each starting with a wall-clock timestamp. The last line is the
 * outcome, which also determines the exit status. SIGTERM makes the master drain. It can also print
 * its resource usage every `usageEvery` generations (rounds of the lock proof).
 */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import type { MasterPorts } from 'flockstep';
import type { MasterEvent, MasterOutcome } from '../../src/coordinator/members/events.ts';
import { overriding } from '../support/overriding.ts';
import { runAsClient, type Dirs } from '../support/synthetic-client.ts';

/**
 * Where to pause a lock proof: at its start, when it examines the job's directories, or at its end,
 * when it opens the state directory for the second time.
 */
type Pause = 'at the start' | 'at the end';

export interface RenewalPlan extends Dirs {
  readonly rank: number;
  readonly size: number;
  readonly workers: number;
  readonly command: readonly string[];
  readonly renewIntervalMs: number;
  readonly renewJitter: number;
  readonly memberTtlMs: number;
  readonly clusterTimeoutMs: number;
  readonly shutdownGraceMs: number;
  /** The number of generations between resource usage reports, or 0 for none. */
  readonly usageEvery: number;
  /** Where the second renewal waits for SIGUSR2. */
  readonly pause?: Pause;
}

export interface Usage {
  readonly generation: number;
  readonly residentBytes: number;
  readonly heapBytes: number;
  readonly descriptors: number;
}

export type Said =
  | { readonly at: number; readonly event: MasterEvent }
  | { readonly at: number; readonly usage: Usage }
  | { readonly at: number; readonly paused: true }
  | { readonly at: number; readonly outcome: MasterOutcome };

const { dir, output, input, usageEvery, pause, ...options } = JSON.parse(
  process.argv[2] ?? '',
) as RenewalPlan;

type Untimed<T> = T extends { readonly at: number } ? Omit<T, 'at'> : never;
const say = (said: Untimed<Said>): void => {
  process.stdout.write(`${JSON.stringify({ at: Date.now(), ...said })}\n`);
};

const usageAt = (generation: number): Usage => {
  globalThis.gc?.();
  const { rss, heapUsed } = process.memoryUsage();
  const descriptors = readdirSync('/proc/self/fd').length;
  return { generation, residentBytes: rss, heapBytes: heapUsed, descriptors };
};

const drain = new AbortController();
process.on('SIGTERM', () => drain.abort());

let generation = 0;
let hasPaused = false;

const reach = async (point: Pause): Promise<void> => {
  if (generation !== 1 || point !== pause || hasPaused) return;
  hasPaused = true;
  const resumed = once(process, 'SIGUSR2');
  say({ paused: true });
  await resumed;
};

const withPause = ({ roots, locks, ...others }: MasterPorts): MasterPorts => {
  let openings = 0;
  return {
    ...others,
    roots: roots.map((root) =>
      overriding(root, { observe: () => reach('at the start').then(() => root.observe()) }),
    ),
    locks: overriding(locks, {
      anchor: async (path, kind) => {
        if (generation === 1) openings += 1;
        if (openings === 2) await reach('at the end');
        return locks.anchor(path, kind);
      },
    }),
  };
};

const onEvent = (event: MasterEvent): void => {
  say({ event });
  if (event.kind !== 'renewed') return;
  generation = Number(event.generation);
  if (usageEvery > 0 && generation % usageEvery === 0) say({ usage: usageAt(generation) });
};

const outcome = await runAsClient(
  `client-${options.rank}`,
  { dir, output, input },
  { ...options, run: 'renewal', shards: null },
  { drain: drain.signal, onEvent },
  withPause,
);
say({ outcome });
process.exitCode = outcome.exitCode;
