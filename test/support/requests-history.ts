/**
 * Records what happens in a simulated job that receives requests such as `stop` and `add`
 * (requests-world.ts). Stored records are parsed as plain JSON at the moment the simulated server
 * creates them, so the history does not depend on any of the logic under test.
 */
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import type { SimulatedWorld } from '../../src/testing/sim/index.ts';

/** What the user requested. `items` holds item keys. */
export type Intent =
  | { readonly kind: 'stop' | 'stop-now' | 'pause' | 'resume' | 'retry'; readonly items?: never }
  | { readonly kind: 'cancel' | 'add' | 'add-retry'; readonly items: readonly string[] };

export interface Command {
  readonly name: string;
  readonly intent: Intent;
  /** The text of each record that the command has tried to append to the request log. */
  readonly offered: Set<string>;
  /** Null while the command is running. */
  end: { readonly status: number | 'killed'; readonly atMs: number } | null;
}

export interface Master {
  readonly name: string;
  /** Equal for the masters that must meet to form their first view. */
  readonly start: string;
  readonly retriesFailed: boolean;
  readonly incarnations: Set<string>;
  /**
   * When the master first listed the request log or announced itself to the others, whichever came
   * first.
   */
  beganAtMs: number;
  end: { readonly outcome: MasterOutcome | 'killed'; readonly atMs: number } | null;
}

export interface LogEntry {
  readonly position: number;
  readonly kind: string;
  readonly atMs: number;
  /** The command that wrote the entry, or null if a master wrote it. */
  readonly command: Command | null;
  /** The latest selection whose inputs were all listed. */
  readonly selection: number;
}

/**
 * An item's state. `lost` means that its lease was taken from its holder, which leaves it open or
 * failed, depending on its attempts.
 */
export type Phase = 'absent' | 'open' | 'lost' | 'failed' | 'done';

/** One operation of the ledger on an item, and the state after it. */
export interface Step {
  readonly kind: string;
  readonly atMs: number;
  readonly writer: string;
  readonly phase: Phase;
  readonly selection: number;
}

interface Transaction {
  readonly shard: number;
  readonly incarnation: string;
  readonly operations: readonly {
    readonly kind: string;
    readonly item?: string;
    readonly final?: boolean;
    readonly members?: readonly string[];
    readonly selection?: number;
    readonly request?: number;
  }[];
}

const PHASES: Readonly<Record<string, Phase>> = {
  add: 'open',
  again: 'open',
  claim: 'open',
  release: 'open',
  revoke: 'open',
  fail: 'open',
  miss: 'lost',
  cancel: 'failed',
  commit: 'done',
  complete: 'done',
  finish: 'done',
};

export class History {
  readonly commands: Command[] = [];
  readonly masters: Master[] = [];
  readonly log: LogEntry[] = [];
  readonly steps = new Map<string, Step[]>();
  /** Every start of the job's command for an item. */
  readonly starts: { readonly master: Master; readonly item: string; readonly atMs: number }[] = [];
  /** The times at which the disk became full. */
  readonly fullDisks: number[] = [];
  readonly shards = new Map<number, { readonly openedAtMs: number; selection: number }>();
  /** Called for each new step. */
  onStep: (step: Step) => void = () => undefined;
  private readonly holders = new Map<string, { readonly shard: number; readonly owner: string }>();
  private readonly transactions = new Set<string>();
  private selection = 0;

  constructor(world: SimulatedWorld) {
    const { files } = world;
    const link = files.link.bind(files);
    files.link = (client, path, node, options) => {
      const isNew = link(client, path, node, options);
      if (isNew && node.kind === 'file') this.note(path, node.content.latest.value, world.now);
      return isNew;
    };
    const makeDirectory = files.makeDirectory.bind(files);
    files.makeDirectory = (client, path, options) => {
      const [, listed = 0] = /\/selections\/(\d+)\.listed$/.exec(path) ?? [];
      this.selection = Math.max(this.selection, Number(listed));
      makeDirectory(client, path, options);
    };
  }

  phaseOf(item: string): Phase {
    return this.steps.get(item)?.at(-1)?.phase ?? 'absent';
  }

  private note(path: string, bytes: Uint8Array, atMs: number): void {
    const [, position] = /^shared\/requests\/(\d+)\.json$/.exec(path) ?? [];
    const [, shard, number] = /\/ledger\/(\d+)\/\d[^/]*\/(\d+)\.json$/.exec(path) ?? [];
    if (position === undefined && number === undefined) return;
    const text = Buffer.from(bytes).toString();
    if (position !== undefined) {
      const { kind } = (JSON.parse(text) as { request: { kind: string } }).request;
      const command = this.commands.find(({ offered }) => offered.has(text)) ?? null;
      this.log.push({ position: Number(position), kind, atMs, command, selection: this.selection });
    } else if (!this.transactions.has(`${shard} ${number}`)) {
      this.transactions.add(`${shard} ${number}`);
      this.noteTransaction(JSON.parse(text) as Transaction, atMs);
    }
  }

  private noteTransaction({ shard, incarnation, operations }: Transaction, atMs: number): void {
    const state = this.shards.get(shard) ?? { openedAtMs: atMs, selection: 0 };
    this.shards.set(shard, state);
    const push = (item: string, kind: string, phase: Phase, selects: boolean): void => {
      const steps = this.steps.get(item) ?? [];
      const selection = selects ? state.selection : (steps.at(-1)?.selection ?? 0);
      const step = { kind, atMs, writer: incarnation, phase, selection };
      this.steps.set(item, [...steps, step]);
      if (kind === 'claim') this.holders.set(item, { shard, owner: incarnation });
      else if (kind !== 'select') this.holders.delete(item);
      this.onStep(step);
    };
    for (const { kind, item, final, members, selection = 0, request } of operations) {
      state.selection = Math.max(state.selection, selection);
      for (const [held, holder] of members === undefined ? [] : this.holders)
        if (holder.shard === shard && members?.includes(holder.owner) === false)
          push(held, 'expire', 'lost', false);
      if (item === undefined) continue;
      const phase = final === true ? 'failed' : (PHASES[kind] ?? this.phaseOf(item));
      push(item, kind, phase, /^(add|select|again)$/.test(kind) && request === undefined);
    }
  }
}
