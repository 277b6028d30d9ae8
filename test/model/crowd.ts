/**
 * A fixture that simulates many masters, each on its own host. A file call takes 8 ms, and the
 * server handles 20 000 requests per second.
 */
import assert from 'node:assert/strict';
import type { MasterEvent } from '../../src/coordinator/members/events.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import type { SimulatedWorld } from '../../src/testing/sim/index.ts';
import { outcomeOf, startMaster, type Started } from './cluster.ts';

export const SERVER = { latencyMs: { min: 8, max: 8 }, synchronousMs: 8, serverPerMs: 20 };

/** Master options with the command line's default timing. */
export const DEFAULTS = {
  command: ['program', '{}'],
  feedback: false,
  workers: 1,
  shards: null,
  timeoutMs: 0,
  joinTimeoutMs: 60_000,
  memberTtlMs: 30_000,
  clusterTimeoutMs: 30_000,
  shutdownGraceMs: 30_000,
  renewIntervalMs: 60_000,
  renewJitter: 0.1,
};

const LOOK_MS = 100;
const WAIT_MS_MAX = 600_000;

export const eventsOf = <K extends MasterEvent['kind']>(
  master: Started | undefined,
  kind: K,
): Extract<MasterEvent, { kind: K }>[] =>
  (master?.events ?? []).filter(
    (event): event is Extract<MasterEvent, { kind: K }> => event.kind === kind,
  );

export interface CrowdPlan {
  readonly items: number;
  readonly itemMs: number;
  readonly options?: Partial<MasterOptions>;
  readonly around?: (ports: MasterPorts, client: number) => MasterPorts;
}

export class Crowd {
  /** When each command began. */
  readonly starts: number[] = [];
  /** The client of each entry of `starts`. */
  readonly starters: number[] = [];
  readonly masters: Started[] = [];
  private readonly world: SimulatedWorld;
  private readonly plan: CrowdPlan;

  constructor(world: SimulatedWorld, plan: CrowdPlan) {
    this.world = world;
    this.plan = plan;
    for (let n = 0; n < plan.items; n += 1) world.files.put(`input/${n}`, Buffer.from(`item ${n}`));
  }

  found(size: number, run = 'test'): Started[] {
    return Array.from({ length: size }, (_, rank) => this.start({ size, rank, run }));
  }

  join(count: number): Started[] {
    return Array.from({ length: count }, () =>
      this.start({ join: { anyRun: true }, size: 1, rank: null }),
    );
  }

  private start(place: Partial<MasterOptions>): Started {
    const { world, plan } = this;
    const client = this.masters.length;
    const master = startMaster(world, {
      client,
      workers: 1,
      options: { ...DEFAULTS, ...plan.options, ...place },
      around: (ports) => plan.around?.(ports, client) ?? ports,
      command: () => {
        this.starts.push(world.now);
        this.starters.push(client);
        return { durationMs: plan.itemMs, stdout: 'done' };
      },
    });
    this.masters.push(master);
    return master;
  }

  /** Waits until each of these masters has emitted an event of this kind. */
  async reported(masters: readonly Started[], kind: MasterEvent['kind']): Promise<void> {
    const untilMs = this.world.now + WAIT_MS_MAX;
    for (const master of masters)
      while (eventsOf(master, kind).length === 0) {
        assert.ok(this.world.now < untilMs, `no event ${kind}`);
        await this.world.sleep(LOOK_MS);
      }
  }

  /**
   * Waits for all masters. Asserts that those not killed exit successfully, and that every item has
   * a result.
   */
  async ended(items = this.plan.items): Promise<void> {
    for (const exit of await Promise.all(this.masters.map((master) => master.exit)))
      if (exit.kind !== 'killed')
        assert.equal(outcomeOf(exit).exitCode, 0, outcomeOf(exit).error?.message);
    const results = this.world.files.paths().filter((path) => path.startsWith('output/results/'));
    assert.equal(results.length, items);
  }
}
