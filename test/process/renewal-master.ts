/**
 * One master of a job on a real directory, as if it were a client of its own:
 *
 *   node renewal-master.js '{"dir":…,"output":…,"input":…,"rank":0,"size":2,…}'
 *
 * Prints one JSON line per event, the moment (wall time) first, and as the last one its outcome; ends
 * with the outcome's exit code. TERM drains it. Where the plan says so it tells its own use of the
 * machine after every so many generations.
 */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import type { MasterPorts } from 'flockstep';
import type { MasterEvent, MasterOutcome } from '../../src/coordinator/members/events.ts';
import { overriding } from '../support/overriding.ts';
import { runAsClient, type Dirs } from '../support/synthetic-client.ts';

/** A generation starts by looking at its roots, and ends by opening the state root a second time. */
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
  /** Tell the use of the machine after every so many generations; 0 = never. */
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
