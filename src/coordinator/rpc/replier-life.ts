/**
 * One life of a replier is its state in memory, from the recovery of its journal until the journal
 * fails or the replier stops.
 *
 * Its first snapshot is durable before it is used. This settles the writes of an earlier life whose
 * durability was uncertain: each is now either durable or gone. Once a life has ended,
 * nothing that it committed may be published.
 *
 * All changes from one turn of the event loop go into one line of the journal, in order. Snapshots
 * keep the journal bounded.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import type { JournalPort } from '../../base/ports/journal.ts';
import {
  commitLine,
  compactionBound,
  JOURNAL_START,
  snapshotLine,
  type JournalPosition,
} from './rules/replier/journal.ts';
import { recover, restarted } from './rules/replier/recovery.ts';
import type { ReplierRules, ReplierState } from './rules/replier/state.ts';
import { emptyTable, type CallTable, type Change } from './rules/replier/table.ts';
import type { ReplierContext } from './replier-options.ts';

/** Called after a failed write of the journal. It must end the life, if that is in use. */
type OnFailure = (error: unknown) => void;

export class ReplierLife {
  readonly state: ReplierState;
  private readonly journal: JournalPort | null;
  private readonly failed: OnFailure;
  private position: JournalPosition;
  /** Resolves when the latest write is durable or its failure was reported. */
  private written = Promise.resolve();
  /** The changes collected in this turn. `end` appends them to the journal. */
  private turn: { readonly changes: Change[]; readonly end: () => void } | null = null;
  private snapshotBytes = 0;
  private isCompacting = false;
  private readonly ending = new AbortController();
  private readonly stopping = new AbortController();
  /** Aborted when the life ends. Work that is still running for it is discarded. */
  readonly signal: AbortSignal = this.ending.signal;
  /** Aborted earlier, when the replier begins to stop, so that procedures can finish early. */
  readonly stopSignal: AbortSignal = this.stopping.signal;

  constructor(
    state: ReplierState,
    journal: JournalPort | null,
    position: JournalPosition,
    failed: OnFailure,
  ) {
    this.state = state;
    this.journal = journal;
    this.position = position;
    this.failed = failed;
  }

  get hasEnded(): boolean {
    return this.ending.signal.aborted;
  }

  /**
   * Resolves when these and all earlier changes are durable, or when the journal has failed: check
   * `hasEnded`. It may take a snapshot, so the table must hold no other uncommitted change.
   */
  commit(changes: readonly Change[]): Promise<void> {
    if (this.journal === null) return this.written;
    if (this.turn === null && changes.length > 0) this.beginTurn(this.journal);
    this.turn?.changes.push(...changes);
    // The caller need not wait for the snapshot.
    const { written } = this;
    if (this.journal.bytes > compactionBound(this.snapshotBytes)) this.compact();
    return written;
  }

  private beginTurn(journal: JournalPort): void {
    const changes: Change[] = [];
    this.written = new Promise<void>((resolve) => {
      const end = (): void => {
        if (this.turn?.changes !== changes) return;
        this.turn = null;
        const { line, position } = commitLine(this.position, changes);
        this.position = position;
        resolve(journal.append([line]));
      };
      this.turn = { changes, end };
      queueMicrotask(end);
    }).catch(this.failed);
  }

  /** Replaces the journal's contents by a snapshot of the table. */
  snapshot(): Promise<void> {
    if (this.journal === null) return this.written;
    this.turn?.end();
    const { line, position } = snapshotLine(this.position, this.state.table);
    this.position = position;
    this.snapshotBytes = Buffer.byteLength(line) + 1;
    const replaced = this.journal.replace([line]);
    this.written = replaced.catch(this.failed);
    return replaced;
  }

  private compact(): void {
    if (this.hasEnded || this.isCompacting) return;
    this.isCompacting = true;
    const ended = (): void => {
      this.isCompacting = false;
    };
    this.snapshot().then(ended, ended);
  }

  askToStop(): void {
    this.stopping.abort();
  }

  end(): void {
    this.stopping.abort();
    this.ending.abort();
  }
}

interface Recovered {
  readonly table: CallTable;
  readonly position: JournalPosition;
}

const readJournal = async (context: ReplierContext, rules: ReplierRules): Promise<Recovered> => {
  const { journal, log, random } = context;
  // Without a journal, a random life number keeps ids distinct from those of other lives.
  if (journal === null)
    return {
      table: emptyTable(Number.parseInt(random.hex(4), 16)),
      position: JOURNAL_START,
    };
  const { life, contents } = await journal.open(context.incarnation);
  const outcome = recover(contents, { life, reduce: rules.reduce });
  if (outcome.kind === 'refused')
    throw new FlockstepError(
      'E_RECORD',
      `${journal.path}: ${outcome.reason}; restore the journal from a backup, or move it away and lose ` +
        'its sessions and the state of its procedures',
      { details: { path: journal.path, damaged: outcome.damaged.map(({ line }) => line) } },
    );
  const { table, position, report } = outcome;
  const { damaged, lostSessions, lostClients } = report;
  if (damaged.length > 0) {
    log.error(
      {
        path: journal.path,
        lines: damaged.map(({ line, reason }) => `${line}: ${reason}`),
        lostSessions,
        lostClients,
      },
      'damaged lines of the journal; the sessions they touched are lost',
    );
    await journal.setAside(damaged.map(({ text }) => text));
  }
  return { table, position };
};

/**
 * Recovers the table from the journal, resolves interrupted requests, and makes the result durable.
 */
export const beginReplierLife = async (
  context: ReplierContext,
  rules: ReplierRules,
  failed: OnFailure,
): Promise<ReplierLife> => {
  const { table, position } = await readJournal(context, rules);
  context.onPoint?.('recovery.read');
  // `restarted` has applied its changes to the table, so the snapshot below includes them.
  const { state } = restarted(table, rules, context.clock.now());
  const { journal } = context;
  const life = new ReplierLife(state, journal, position, failed);
  try {
    await life.snapshot();
  } catch (error) {
    journal?.close();
    throw error;
  }
  context.onPoint?.('recovery.durable');
  return life;
};
