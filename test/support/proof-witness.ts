/**
 * Checks that a simulated master publishes nothing without a valid lock proof [P-96, P-194].
 *
 * This shares no code with the master's own check. It intercepts the master's I/O to observe
 * publications: records written to the output directory, and ledger transactions that decide an
 * attempt's outcome. It computes when a proof was valid from the reported proofs and the documented
 * time limits, using the simulation's global clock. A sleep in which all the host's clocks stopped
 * does not count, because nothing can reveal it.
 *
 * Not checked: a publication that starts under a valid proof and completes after the proof has
 * ended.
 */
import type { MasterEvent } from '../../src/coordinator/members/events.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import type { CorpusPort } from '../../src/base/ports/corpus.ts';
import type { MasterPorts } from '../../src/base/ports/master.ts';
import { layout } from '../../src/base/records/layout.ts';
import { SimulatedClock } from '../../src/testing/sim/clock.ts';
import type { SimulatedWorld } from '../../src/testing/sim/index.ts';
import { overriding } from './overriding.ts';

const DECIDING = /"kind":"(cancel|commit|complete|fail|finish|miss|withdraw)"/;
/** Simulated clocks drift by less than this. */
const DRIFT = 1.001;
/**
 * A master's clock runs ahead of the global clock by the time spent in blocking calls during its
 * current event. This allows for that lead.
 */
const BLOCKED_MS = 500;

/**
 * The slowest read that any master in a simulation has timed. Slow reads extend the deadline for
 * renewals [P-88].
 */
const slowestReadMs = new WeakMap<SimulatedWorld, number>();

export class ProofWitness {
  /** The publications without a valid proof. */
  readonly faults: string[] = [];
  private readonly world: SimulatedWorld;
  private readonly options: MasterOptions;
  private masters = 1;
  private clock: MasterPorts['clock'] | null = null;
  /** The last proof, or why there is none. */
  private proof: { readonly atMs: number; readonly expires: boolean } | string = 'before any proof';
  /**
   * True from a view's first proof until the main loop first reports progress, which is when the
   * first renewal interval starts.
   */
  private isOpening = false;
  private readonly lastTransaction = new Map<string, Uint8Array>();

  constructor(world: SimulatedWorld, options: MasterOptions) {
    this.world = world;
    this.options = options;
  }

  private get nowMs(): number {
    return this.world.now - (this.clock instanceof SimulatedClock ? this.clock.wallLagMs : 0);
  }

  note(event: MasterEvent): void {
    const atMs = this.nowMs;
    if (event.kind === 'joined' || event.kind === 'view')
      this.masters = Math.max(this.masters, event.size);
    if (event.kind === 'qualified') {
      this.proof = { atMs, expires: event.verified && this.options.renewIntervalMs > 0 };
      this.isOpening = true;
    }
    if (event.kind === 'renewed')
      this.proof = event.verified
        ? { atMs, expires: true }
        : `after renewal ${event.generation} failed`;
    if (event.kind === 'progress' && this.isOpening) {
      this.isOpening = false;
      if (typeof this.proof !== 'string') this.proof = { ...this.proof, atMs };
    }
  }

  watch(ports: MasterPorts): MasterPorts {
    const { world } = this;
    const { directory, clock } = ports;
    this.clock = clock;
    return {
      ...ports,
      corpus: (epoch) => this.watchCorpus(ports.corpus(epoch)),
      directory: overriding(directory, {
        createOnce: (path, bytes, ...rest) => {
          if (path.includes('/ledger/')) this.checkTransaction(path, bytes);
          return directory.createOnce(path, bytes, ...rest);
        },
        readFresh: (path, ...rest) => {
          const beganMs = clock.now();
          const bytes = directory.readFresh(path, ...rest);
          if (path === layout.marker)
            slowestReadMs.set(
              world,
              Math.max(slowestReadMs.get(world) ?? 0, clock.now() - beganMs),
            );
          return bytes;
        },
      }),
    };
  }

  private watchCorpus(corpus: CorpusPort): CorpusPort {
    const publishFailure = corpus.publishFailure?.bind(corpus);
    return overriding(corpus, {
      publish: (item, ...rest) => {
        this.check(`the result of ${item.slice(0, 8)}`);
        return corpus.publish(item, ...rest);
      },
      ...(publishFailure && {
        publishFailure: (item, ...rest) => {
          this.check(`the failure of ${item.slice(0, 8)}`);
          return publishFailure(item, ...rest);
        },
      }),
    });
  }

  private checkTransaction(path: string, bytes: Uint8Array): void {
    const shard = path.split('/').slice(0, -2).join('/');
    // Retrying a failed link continues the same publication, so only the first try is checked.
    if (this.lastTransaction.get(shard) === bytes) return;
    this.lastTransaction.set(shard, bytes);
    const text = Buffer.from(bytes).toString('latin1');
    const [, kind] = text.includes('"operations":') ? (DECIDING.exec(text) ?? []) : [];
    if (kind !== undefined) this.check(`an operation ${kind}`);
  }

  /**
   * How long a proof stays valid: the longest renewal interval plus the renewal deadline, as given
   * in docs/reference/timing.md.
   */
  private get lifetimeMs(): number {
    const { renewIntervalMs, renewJitter, memberTtlMs, clusterTimeoutMs } = this.options;
    const callMs = Math.ceil(DRIFT * (slowestReadMs.get(this.world) ?? 0)) + 1;
    const neededMs = 4 * (6.25 * this.masters + 54) * callMs;
    const renewalMs = Math.max(Math.min(clusterTimeoutMs, memberTtlMs / 3), neededMs);
    return DRIFT * (renewIntervalMs * (1 + renewJitter) + renewalMs) + BLOCKED_MS;
  }

  private check(what: string): void {
    const { proof, world } = this;
    const fault = (why: string): void =>
      void this.faults.push(
        `${what} was published without a valid proof, ${why}, at ${world.now} ms`,
      );
    if (typeof proof === 'string') fault(proof);
    else if (proof.expires && this.nowMs - proof.atMs > this.lifetimeMs)
      fault(`which had expired since ${proof.atMs + this.lifetimeMs} ms`);
  }
}
