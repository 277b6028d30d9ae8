/**
 * The state of a simulated storm (a run with many random faults): its masters, and a record of
 * every command that they execute.
 */
import type { SharedDirectory } from '../../src/base/ports/directory.ts';
import { openRecord } from '../../src/base/records/envelope.ts';
import { TRANSACTION, VIEW } from '../../src/base/records/record-kinds.ts';
import { auditDirectory, type Audit, type Readable } from '../../src/jobs/reader/audit.ts';
import { runMaster } from '../../src/runner/master/master.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import {
  OUTPUT_ROOT,
  SHARED_ROOT,
  type MasterExit,
  type MasterPlan,
  type SeededRandom,
  type SimulatedMaster,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { defaults } from '../model/cluster.ts';
import { ProofWitness } from './proof-witness.ts';
import type { Execution, Views } from './storm-judge.ts';

export interface StormMaster {
  readonly master: SimulatedMaster;
  readonly leave: AbortController;
  readonly witness: ProofWitness;
  readonly exit: Promise<MasterExit<MasterOutcome>>;
  /**
   * Whether the master was killed, asked to leave, or suspended for longer than the TTL, and so
   * cannot be relied on to finish the job.
   */
  isGoing: boolean;
  /** Whether locks are broken on this master's mount. */
  isBad: boolean;
  hasEnded: boolean;
}

type Open = { -readonly [Key in keyof Execution]: Execution[Key] };

/**
 * The items form binary trees: each produces two children with a longer text, until the text has
 * `depth` characters.
 */
const childrenOf = (text: string, depth: number): Record<string, string> =>
  text.length >= depth ? {} : { left: `${text}0`, right: `${text}1` };

export interface StormPlan {
  readonly depth: number;
  readonly options: Partial<MasterOptions>;
  readonly durations: SeededRandom;
  /** Overrides the masters' own measurement of whether reads are fast. */
  readonly readsQuickly?: boolean;
}

export class Storm {
  readonly executions: Open[] = [];
  readonly masters: StormMaster[] = [];
  /** How often a dropped master has entered a view again. */
  returns = 0;
  readonly world: SimulatedWorld;
  private readonly plan: StormPlan;

  constructor(world: SimulatedWorld, plan: StormPlan) {
    this.world = world;
    this.plan = plan;
  }

  start(options: Partial<MasterOptions>, about: Pick<MasterPlan, 'client' | 'skew'>): StormMaster {
    const { world, plan } = this;
    const running: Open[] = [];
    let owner = '';
    const master: SimulatedMaster = world.createMaster({
      ...about,
      workers: 2,
      command: (input, { item, token }) => {
        const text = Buffer.from(input).toString('utf8');
        const view = this.newestView();
        const execution: Open = {
          item,
          token,
          view,
          fromMs: world.now,
          toMs: null,
          owner,
        };
        running.push(execution);
        this.executions.push(execution);
        const durationMs = 100 + Math.floor(plan.durations.unit() * 1_500);
        return { stdout: `node ${text}`, durationMs, files: childrenOf(text, plan.depth) };
      },
    });
    const leave = new AbortController();
    const never = new AbortController().signal;
    const end = (fits: (one: Open) => boolean): void => {
      for (const one of running.filter((each) => each.toMs === null && fits(each)))
        one.toMs = world.now;
    };
    const witness = new ProofWitness(world, { ...defaults, ...plan.options, ...options });
    const exit = master.run((ports) =>
      runMaster(
        { ...defaults, ...plan.options, ...options },
        {
          ...witness.watch(ports),
          readsQuickly: () => plan.readsQuickly ?? ports.readsQuickly(),
          nextIncarnation: () => {
            end(() => true);
            return ports.random.hex(16);
          },
          workers: (epoch, incarnation) => {
            if (incarnation !== ports.incarnation) this.returns += 1;
            owner = incarnation;
            const pool = ports.workers(epoch, incarnation);
            const begin = pool.start.bind(pool);
            pool.start = (events) =>
              begin({
                ...events,
                result: (result) => {
                  end(({ item, token }) => item === result.item && token === result.token);
                  events.result(result);
                },
              });
            return pool;
          },
        },
        { drain: never, now: never, leave: leave.signal, onEvent: (event) => witness.note(event) },
      ),
    );
    const started: StormMaster = {
      master,
      leave,
      witness,
      exit,
      isGoing: false,
      isBad: false,
      hasEnded: false,
    };
    void exit.then(() => {
      started.hasEnded = true;
      end(() => true);
    });
    this.masters.push(started);
    return started;
  }

  /** What was published without a valid proof. */
  unprovedPublications(): string[] {
    return this.masters.flatMap(({ witness }) => witness.faults);
  }

  newestView(): number {
    return this.world.files.pristineNames(`${SHARED_ROOT}/views`)?.length ?? 0;
  }

  views(): Views {
    return Array.from({ length: this.newestView() }, (_, index) => {
      const bytes = this.world.files.pristine(`${SHARED_ROOT}/views/${index + 1}.json`);
      const opened = openRecord(bytes ?? new Uint8Array(0), VIEW);
      return opened.ok ? opened.value.members.map(({ incarnation }) => incarnation) : [];
    });
  }

  /**
   * The number of registers (the masters' state files) that declare the `fresh-name` write mode, in
   * which each update is a new file.
   */
  freshNames(): number {
    const folder = `${SHARED_ROOT}/registers`;
    const texts = (this.world.files.pristineNames(folder) ?? []).map((name) =>
      Buffer.from(this.world.files.pristine(`${folder}/${name}`) ?? '').toString('latin1'),
    );
    return texts.filter((text) => text.includes('"uses":"fresh-name"')).length;
  }

  /**
   * Maps each item and token to the master that was granted the lease, according to the
   * transactions that still exist.
   */
  grants(): ReadonlyMap<string, string> {
    const grants = new Map<string, string>();
    for (const path of this.world.files.paths()) {
      if (!/\/ledger\/\d+\/[^/]+\/\d+\.json$/.test(path)) continue;
      const opened = openRecord(this.world.files.pristine(path) ?? new Uint8Array(0), TRANSACTION);
      if (!opened.ok) continue;
      for (const operation of opened.value.operations)
        if (operation.kind === 'claim')
          grants.set(`${operation.item} ${operation.token}`, opened.value.incarnation);
    }
    return grants;
  }

  /** Runs the checks of `flockstep verify` on the server's copy of the files. */
  audit(): Audit {
    const reader = (root: string): Readable => ({
      hostPath: (path) => `${root}/${path}`,
      listFresh: (path) => this.world.files.pristineNames(`${root}/${path}`),
      readFresh: (path) => this.world.files.pristine(`${root}/${path}`),
    });
    const directory = reader(SHARED_ROOT) as SharedDirectory;
    return auditDirectory({ directory, output: reader(OUTPUT_ROOT) });
  }

  results(): string[] {
    return this.world.files.paths().filter((path) => path.startsWith(`${OUTPUT_ROOT}/results/`));
  }

  /** The masters that are still running, and so can be hit by a fault. */
  get living(): StormMaster[] {
    return this.masters.filter(({ master, hasEnded }) => master.alive && !hasEnded);
  }

  /** The masters that currently hold a shard lock. */
  holders(): StormMaster[] {
    const { files, locks } = this.world;
    const names = new Set<string>();
    const epochs = files.pristineNames(`${SHARED_ROOT}/epochs`) ?? [];
    for (const epoch of epochs) {
      const folder = `${SHARED_ROOT}/epochs/${epoch}/locks`;
      for (const name of files.pristineNames(folder) ?? []) {
        const node = files.truth(`${folder}/${name}`);
        if (node !== null) for (const holder of locks.holdersOf(node.inode)) names.add(holder);
      }
    }
    return this.living.filter(({ master }) => names.has(master.name));
  }
}
