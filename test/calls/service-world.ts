/**
 * A test fixture of complete simulated masters that call each other, while one long-running item
 * keeps their job open.
 */
import { compileProcedure } from '../../src/coordinator/rpc/procedures.ts';
import type { Procedure } from '../../src/coordinator/rpc/rules/procedure.ts';
import { loadSchemaCompiler } from '../../src/coordinator/rpc/schema.ts';
import type { Calls } from '../../src/coordinator/rpc/service.ts';
import type { Clock } from '../../src/base/ports/clock.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import type { MasterEvent, MasterOutcome } from '../../src/coordinator/members/events.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import {
  INPUT_ROOT,
  type MasterExit,
  type SimulatedMaster,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { defaults } from '../model/cluster.ts';

export interface Caller {
  readonly rank: number;
  readonly master: SimulatedMaster;
  readonly events: MasterEvent[];
  readonly drain: AbortController;
  readonly exit: Promise<MasterExit<MasterOutcome>>;
  /** Resolves when the master has opened the job. */
  readonly calls: Promise<Calls>;
}

/** Records which test procedures have run. */
export interface Effects {
  readonly ran: string[];
  /** Abort this to make the `hang` procedure return. */
  readonly release: AbortController;
}

const ANY = { type: 'object', additionalProperties: true } as const;
const TEXT = {
  type: 'object',
  additionalProperties: false,
  required: ['text'],
  properties: { text: { type: 'string' } },
} as const;

/** Loaded in advance, because real files cannot be read during a simulation. */
const compile = await loadSchemaCompiler();

export const procedures = (effects: Effects, clock: Pick<Clock, 'sleep'>): readonly Procedure[] => {
  return [
    compileProcedure(
      {
        name: 'echo',
        effect: 'none',
        arguments: TEXT,
        result: TEXT,
        run: async (args) => {
          effects.ran.push((args as { text: string }).text);
          return { ok: true, result: args };
        },
      },
      compile,
    ),
    compileProcedure(
      {
        name: 'count',
        effect: 'journal',
        arguments: ANY,
        result: ANY,
        initialState: 0,
        decide: (state) => ({
          outcome: { ok: true, result: { count: (state as number) + 1 } },
          effect: {},
        }),
        reduce: (state) => (state as number) + 1,
      },
      compile,
    ),
    compileProcedure(
      {
        name: 'refuse',
        effect: 'none',
        arguments: ANY,
        result: ANY,
        run: async () => ({ ok: false, text: 'not on a Monday' }),
      },
      compile,
    ),
    compileProcedure(
      {
        name: 'slow',
        effect: 'none',
        arguments: ANY,
        result: ANY,
        run: async () => {
          effects.ran.push('slow');
          await clock.sleep(1_000);
          return { ok: true, result: {} };
        },
      },
      compile,
    ),
    compileProcedure(
      {
        name: 'hang',
        effect: 'outside',
        arguments: ANY,
        result: ANY,
        run: (_args, { signal }) => {
          effects.ran.push('hang');
          return new Promise((resolve) => {
            const done = (): void => resolve({ ok: true, result: {} });
            effects.release.signal.addEventListener('abort', done);
            signal.addEventListener('abort', done);
          });
        },
      },
      compile,
    ),
  ];
};

export interface CallersPlan {
  readonly options?: Partial<MasterOptions>;
  readonly persistent?: boolean;
  readonly clusterKeyOf?: (rank: number) => Uint8Array | undefined;
  readonly clientOf?: (rank: number) => number;
  /** How long the only item of the job takes. */
  readonly itemMs?: number;
}

/** Starts masters; the job ends by itself after `itemMs`. */
export const startCallers = (
  world: SimulatedWorld,
  size: number,
  plan: CallersPlan = {},
): { readonly callers: readonly Caller[]; readonly effects: Effects } => {
  world.files.put(`${INPUT_ROOT}/item`, Buffer.from('item'));
  const effects: Effects = { ran: [], release: new AbortController() };
  const callers = Array.from({ length: size }, (_, rank): Caller => {
    const clusterKey = plan.clusterKeyOf?.(rank);
    const master = world.createMaster({
      client: plan.clientOf?.(rank) ?? rank,
      workers: 1,
      command: () => ({ durationMs: plan.itemMs ?? 5_000, stdout: 'done' }),
      ...(clusterKey === undefined ? {} : { clusterKey }),
    });
    const given = procedures(effects, master.ports.clock);
    const events: MasterEvent[] = [];
    const drain = new AbortController();
    let opened: (calls: Calls) => void = () => undefined;
    const calls = new Promise<Calls>((resolve) => {
      opened = resolve;
    });
    const options = { ...defaults, size, rank, timeoutMs: 600_000, ...plan.options };
    const exit = master.run((ports) =>
      runMaster(options, ports, {
        drain: drain.signal,
        now: new AbortController().signal,
        onEvent: (event) => events.push(event),
        calls: {
          procedures: given,
          persistent: plan.persistent ?? false,
          onOpen: opened,
        },
      }),
    );
    return { rank, master, events, drain, exit, calls };
  });
  return { callers, effects };
};
