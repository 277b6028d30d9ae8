/**
 * Simulates random request commands (such as `stop` and `add`) and `gc` while masters start, join,
 * stall and die. Faults include skewed clocks, stale listings, lost replies and a full disk. One
 * seed determines the whole scenario.
 */
import { NO_FAULTS, SeededRandom, simulate, type FaultPlan } from '../../src/testing/sim/index.ts';
import type { SimulatedMaster } from '../../src/testing/sim/index.ts';
import { sha256 } from './fs.ts';
import type { Intent, Master } from './requests-history.ts';
import type { Trouble } from './requests-troubles.ts';
import { JOINS, SteeredJob, TTL_MS, type Running } from './requests-world.ts';

const CLIENTS = 3;
const TURNS = 20;
const MASTERS_MAX = 3;
const INPUTS = ['bad-a', 'bad-b', ...'cdefgh'];
const OTHERS = ['bad-m', ...'nop'];

const KINDS = [
  'stop',
  'stop-now',
  'pause',
  'pause',
  'resume',
  'resume',
  'resume',
  'cancel',
  'cancel',
  'cancel',
  'add',
  'add',
  'add-retry',
  'add-retry',
  'retry',
  'retry',
] as readonly Intent['kind'][];

/** How often each kind of event has happened. */
export type Tally = Map<string, number>;

export const describeTally = (tally: Tally): string =>
  [...tally]
    .map(([what, count]) => `${what}: ${count}`)
    .toSorted()
    .join(', ');

class Turns {
  private readonly job: SteeredJob;
  private readonly random: SeededRandom;
  private readonly visibilityMs: number;
  private readonly masters = new Set<Running<Master>>();
  private runs = 0;

  constructor(job: SteeredJob, random: SeededRandom, visibilityMs: number) {
    this.job = job;
    this.random = random;
    this.visibilityMs = visibilityMs;
  }

  async take(): Promise<void> {
    const { random, job } = this;
    if (this.masters.size === 0 && random.chance(0.5)) this.startRun();
    // Wait before this turn's action. Some waits are short, so that successive commands overlap.
    await job.world.sleep(random.unit() * random.pick([20, 500, TTL_MS]));
    const draw = random.unit();
    if (draw < 0.62) this.command();
    else if (draw < 0.7) this.disturb(job.startGc(random.below(CLIENTS)).process);
    else if (draw < 0.8) this.startMaster(JOINS, random.chance(0.2));
    else if (draw < 0.96) this.disturbMaster();
    else {
      job.troubles.setFull(true);
      void job.world.sleep(random.unit() * TTL_MS).then(() => job.troubles.setFull(false));
    }
  }

  private startRun(): void {
    const { random } = this;
    const retryFailed = random.chance(0.25);
    if (random.chance(0.5)) return this.startMaster(JOINS, retryFailed);
    const run = `run-${++this.runs}`;
    for (const rank of [0, 1]) this.startMaster({ run, size: 2, rank }, retryFailed);
  }

  private startMaster(options: typeof JOINS, retryFailed: boolean): void {
    if (this.masters.size >= MASTERS_MAX) return;
    const master = this.job.startMaster(this.random.below(CLIENTS), { ...options, retryFailed });
    const forget = (): void => void this.masters.delete(master);
    this.masters.add(master);
    master.ended.then(forget, forget);
  }

  private stall(): Trouble {
    return { kind: 'stall', ms: this.random.unit() * this.random.pick([TTL_MS, 3 * TTL_MS]) };
  }

  /**
   * Kills or stalls masters. Favours the oldest, which is probably root, so that commands encounter
   * a root that was interrupted in the middle of its work.
   */
  private disturbMaster(): void {
    const { random, job } = this;
    const all = [...this.masters];
    const victims = random.pick([all.slice(0, 1), all.slice(0, 1), all.slice(-1), all]);
    const trouble: Trouble = random.chance(0.5) ? { kind: 'kill' } : this.stall();
    for (const { process } of victims) job.troubles.arm(process, trouble, random.below(200));
    if (random.chance(0.7)) this.command();
  }

  private disturb(process: SimulatedMaster): void {
    const { random } = this;
    if (random.chance(0.5)) return;
    const effect = random.pick(['before', 'after'] as const);
    const fail: Trouble = { kind: 'fail', calls: random.pick([1, 3, 1_000]), effect };
    const trouble = random.pick<Trouble>([{ kind: 'kill' }, this.stall(), fail]);
    this.job.troubles.arm(process, trouble, random.below(random.pick([40, 40, 200])));
  }

  private command(): void {
    const { random, job } = this;
    const { history, world } = job;
    const known = [...history.steps]
      .filter(([, [first]]) => world.now > (first?.atMs ?? 0) + this.visibilityMs)
      .map(([item]) => item);
    // The CLI rejects every command except `stop` until the job and its items are visible.
    const kind = known.length === 0 ? 'stop' : random.pick(KINDS);
    if (known.length === 0 && random.chance(0.8)) return;
    const inPhase = (phase: string): string[] =>
      known.filter((item) => history.phaseOf(item) === phase);
    const some = (...lists: string[][]): string[] => {
      const filled = [...lists, known].filter((list) => list.length > 0);
      const draw = (): string => random.pick(random.pick(filled));
      return [...new Set(Array.from({ length: 1 + random.below(3) }, draw))];
    };
    const open = inPhase('open');
    const running = open.filter((item) => history.steps.get(item)?.at(-1)?.kind === 'claim');
    let intent: Intent;
    if (kind === 'cancel') intent = { kind, items: some(open, open, running, running) };
    else if (kind !== 'add' && kind !== 'add-retry') intent = { kind };
    else intent = { kind, items: some(OTHERS.map(sha256), inPhase('failed')) };
    const timeoutMs = random.pick([500, 5 * TTL_MS, 5 * TTL_MS]);
    this.disturb(job.startCommand(random.below(CLIENTS), intent, timeoutMs).process);
  }
}

const faultsOf = (random: SeededRandom, visibilityMs: number): Partial<FaultPlan> => {
  const late = { probability: visibilityMs === 0 ? 0 : 0.3, minMs: 0, maxMs: visibilityMs };
  return {
    latencyMs: { min: 0.1, max: random.pick([1, 10]) },
    visibility: { ...NO_FAULTS.visibility, names: late, removals: late },
    lostReplies: { probability: random.pick([0, 0.1]), budget: 200 },
  };
};

/** Simulates one seed. Throws if a command's exit status does not match its effect. */
export const runRequests = (seed: number, tally: Tally): Promise<void> => {
  const random = new SeededRandom(`requests ${seed}`);
  const visibilityMs = random.pick([0, 100, 600]);
  const faults = faultsOf(random, visibilityMs);
  const add = (what: string, count = 1): void =>
    void tally.set(what, (tally.get(what) ?? 0) + count);
  return simulate({ seed, clients: CLIENTS, skewedClocks: true, faults }, async (world) => {
    const durations = random.fork('durations');
    const durationMs = (name: string): number =>
      durations.between({ min: 50, max: name.startsWith('bad') ? 300 : TTL_MS });
    const plan = { inputs: INPUTS, others: OTHERS, durationMs, visibilityMs };
    const job = new SteeredJob(world, plan, add);
    job.history.onStep = ({ kind }) => {
      if (/^(cancel|again|revoke|expire)$/.test(kind)) add(`ledger ${kind}`);
    };
    const turns = new Turns(job, random, visibilityMs);
    for (let turn = 0; turn < TURNS; turn++) await turns.take();
    await world.sleep(TTL_MS);
    await job.finish();
    add('lost reply', world.faults.count('lostReplies'));
    add('late name', world.faults.count('delayed names'));
  });
};
