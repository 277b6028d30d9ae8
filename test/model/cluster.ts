/** Shared helpers for tests that run complete masters in the simulation. */
import assert from 'node:assert/strict';
import type { MasterOutcome, MasterEvent } from '../../src/coordinator/members/events.ts';
import { MASTER_DEFAULTS, type MasterOptions } from '../../src/runner/master/options.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import type {
  MasterExit,
  SimulatedMaster,
  SimulatedWorld,
  SimulatedCommand,
} from '../../src/testing/sim/index.ts';
import { ProofWitness } from '../support/proof-witness.ts';

export const defaults: MasterOptions = {
  ...MASTER_DEFAULTS,
  run: 'test',
  size: 2,
  rank: 0,
  epoch: null,
  workers: 2,
  command: ['program', '{}', '{out}'],
  feedback: true,
  timeoutMs: 10_000,
  maxAttempts: 3,
  acceptExit: [],
  shards: 4,
  joinTimeoutMs: 20_000,
  memberTtlMs: 4_000,
  clusterTimeoutMs: 20_000,
  shutdownGraceMs: 10_000,
  renewIntervalMs: 60_000,
  renewJitter: 0.1,
};

export interface Started {
  readonly master: SimulatedMaster;
  readonly events: MasterEvent[];
  readonly drain: AbortController;
  readonly now: AbortController;
  readonly leave: AbortController;
  readonly exit: Promise<MasterExit<MasterOutcome>>;
}

export const startMaster = (
  world: SimulatedWorld,
  plan: {
    client: number;
    command: SimulatedCommand;
    options: Partial<MasterOptions>;
    workers?: number;
    isIrreplaceable?: boolean;
    /**
     * Wraps or replaces the master's ports (its interfaces to files, locks, the clock and workers).
     */
    around?: (ports: MasterPorts) => MasterPorts;
  },
): Started => {
  const { client, command, options, workers = 2 } = plan;
  const master = world.createMaster({ client, workers, command });
  const events: MasterEvent[] = [];
  const [drain, now, leave] = [
    new AbortController(),
    new AbortController(),
    new AbortController(),
  ] as const;
  const witness = new ProofWitness(world, { ...defaults, ...options });
  const ended = master.run((ports) =>
    runMaster({ ...defaults, ...options }, witness.watch(plan.around?.(ports) ?? ports), {
      drain: drain.signal,
      now: now.signal,
      leave: leave.signal,
      isIrreplaceable: plan.isIrreplaceable === true,
      onEvent: (event) => {
        witness.note(event);
        events.push(event);
      },
    }),
  );
  const exit = ended.finally(() => assert.deepEqual(witness.faults, []));
  return { master, events, drain, now, leave, exit };
};

/** Starts one master per rank, each on its own client unless `clientOf` says otherwise. */
export const startMasters = (
  world: SimulatedWorld,
  size: number,
  plan: {
    command: SimulatedCommand;
    workers?: number;
    options?: Partial<MasterOptions>;
    clientOf?: (rank: number) => number;
    optionsOf?: (rank: number) => Partial<MasterOptions>;
  },
): Started[] =>
  Array.from({ length: size }, (_, rank) =>
    startMaster(world, {
      client: plan.clientOf?.(rank) ?? rank,
      command: plan.command,
      ...(plan.workers === undefined ? {} : { workers: plan.workers }),
      options: { size, rank, ...plan.options, ...plan.optionsOf?.(rank) },
    }),
  );

/** The markers in the `selections` directory of the world's only job. */
export const selectionsIn = (world: SimulatedWorld): string[] => {
  const [epoch] = world.files.pristineNames('shared/epochs') ?? [];
  return world.files.pristineNames(`shared/epochs/${epoch}/selections`) ?? [];
};

export const outcomeOf = (exit: MasterExit<MasterOutcome>): MasterOutcome => {
  if (exit.kind === 'returned') return exit.value;
  if (exit.kind === 'threw') throw exit.error;
  throw new Error('the master was killed');
};

/**
 * Returns a command that generates a binary tree of inputs: each node writes two children to {out},
 * down to `depth`.
 */
export const treeCommand =
  (depth: number): SimulatedCommand =>
  (input) => {
    const text = Buffer.from(input).toString('utf8');
    if (text.length > depth) return { stdout: `leaf ${text}`, durationMs: 7 };
    return {
      stdout: `node ${text}`,
      durationMs: 5,
      files: { left: `${text}0`, right: `${text}1` },
    };
  };

export interface Execution {
  readonly item: string;
  readonly token: number;
}

/**
 * Asserts that each execution of an item has a higher token than the last. `executions` must be in
 * start order.
 */
export const assertTokensGrow = (executions: readonly Execution[]): void => {
  const last = new Map<string, number>();
  for (const { item, token } of executions) {
    assert.ok(token > (last.get(item) ?? 0), `item ${item} ran under token ${token} again`);
    last.set(item, token);
  }
};

export const published = (world: SimulatedWorld): string[] =>
  world.files.paths().filter((path) => path.startsWith('output/results/'));
