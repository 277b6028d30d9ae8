/**
 * Injects a fault (a "trouble") at a chosen file system call of one simulated process: a kill, a
 * stall or an error. Can also simulate a full disk.
 */
import type {
  FileOperation,
  SimulatedMaster,
  SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import type { History } from './requests-history.ts';

export type Trouble =
  | { readonly kind: 'kill' }
  | { readonly kind: 'stall'; readonly ms: number }
  /** `calls` consecutive calls fail, either before or after taking effect. */
  | { readonly kind: 'fail'; readonly calls: number; readonly effect: 'before' | 'after' };

const NEEDS_SPACE: ReadonlySet<FileOperation> = new Set([
  ...(['write', 'append', 'make-directory', 'link', 'register-create', 'trail-write'] as const),
]);

interface Armed {
  readonly process: SimulatedMaster;
  readonly trouble: Trouble;
  /**
   * The number of injection points left before the fault. Each call has two: one before it takes
   * effect, and one after.
   */
  points: number;
  failures: number;
}

export class Troubles {
  private readonly world: SimulatedWorld;
  private readonly history: History;
  private readonly count: (what: string) => void;
  private readonly armed = new Map<string, Armed>();
  private caller = '';
  private isFull = false;

  constructor(world: SimulatedWorld, history: History, count: (what: string) => void) {
    this.world = world;
    this.history = history;
    this.count = count;
    // The simulation calls `kills` at both injection points of each call, and `failure` right after
    // the first.
    world.faults.kills = ({ process, operation, path }) => {
      this.caller = process;
      if (operation === 'register-create' || (operation === 'list' && path === 'requests'))
        for (const master of history.masters)
          if (master.name === process) master.beganAtMs = Math.min(master.beganAtMs, world.now);
      return this.diesAtPoint();
    };
    world.faults.failure = (operation) => this.failure(operation);
  }

  /** Schedules a fault for when the process has passed `points` injection points. */
  arm(process: SimulatedMaster, trouble: Trouble, points: number): void {
    const failures = trouble.kind === 'fail' ? trouble.calls : 0;
    this.armed.set(process.name, { process, trouble, points, failures });
  }

  hasStruck({ name }: SimulatedMaster): boolean {
    return (this.armed.get(name)?.points ?? 0) < 0;
  }

  setFull(isFull: boolean): void {
    if (isFull && !this.isFull) {
      this.history.fullDisks.push(this.world.now);
      this.count('full disk');
    }
    this.isFull = isFull;
  }

  end(): void {
    this.armed.clear();
    this.setFull(false);
  }

  private diesAtPoint(): boolean {
    const armed = this.armed.get(this.caller);
    if (armed === undefined || armed.points-- !== 0) return false;
    const { process, trouble } = armed;
    this.count(`${trouble.kind} of ${process.name.replace(/-\d+$/, '')}`);
    // Start the stall in a later simulation event. If it started in the current one, the process's
    // clock would jump ahead while no other process could change the files that it reads.
    if (trouble.kind === 'stall') void this.world.sleep(0).then(() => process.pause(trouble.ms));
    return trouble.kind === 'kill';
  }

  private failure(operation: FileOperation): { errno: string; effect: 'before' | 'after' } | null {
    if (this.isFull && NEEDS_SPACE.has(operation)) {
      this.count('ENOSPC');
      return { errno: 'ENOSPC', effect: 'before' };
    }
    const armed = this.armed.get(this.caller);
    if (armed?.trouble.kind !== 'fail' || armed.points >= 0 || armed.failures-- <= 0) return null;
    return { errno: 'EIO', effect: armed.trouble.effect };
  }
}
