/**
 * The in-memory state of a replier (the callee side of RPC) for one journal generation, stored as
 * `life`. The journal is the replier's durable log of sessions, cached replies and procedure state.
 * A generation lasts from the recovery of the journal until the journal fails or the replier stops.
 *
 * A generation starts by writing a durable snapshot. That resolves any writes of the previous
 * generation whose durability was uncertain: each is now either durable or gone. Once a generation
 * has ended, no more of its answers may be published.
 *
 * All changes from one event loop turn go into one journal line, in order. Snapshots keep the
 * journal's size bounded.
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
import { recover, stateAfterRestart } from './rules/replier/recovery.ts';
import type { ReplierRules, ReplierState } from './rules/replier/state.ts';
import { emptyTable, type CallTable, type CallTableChange } from './rules/replier/table.ts';
import type { ReplierContext } from './replier-options.ts';

/**
 * Called after a journal write fails. If the generation is already serving calls, this callback
 * must end it.
 */
type OnFailure = (error: unknown) => void;

export class ReplierGeneration {
  readonly state: ReplierState;
  /** Null if the replier keeps its state only in memory. */
  private readonly journal: JournalPort | null;
  private readonly onFailure: OnFailure;
  private position: JournalPosition;
  /** Resolves when the latest write is durable or its failure was reported. */
  private written = Promise.resolve();
  /** The changes collected in this event loop turn. `end` appends them to the journal. */
  private turn: { readonly changes: CallTableChange[]; readonly end: () => void } | null = null;
  /**
   * The size of the last snapshot, which determines how far the journal may grow before the next.
   */
  private snapshotBytes = 0;
  private isCompacting = false;
  private readonly endController = new AbortController();
  private readonly stopping = new AbortController();
  /**
   * Aborted when the generation ends. The results of work that is still running are then discarded.
   */
  readonly signal: AbortSignal = this.endController.signal;
  /** Aborted as soon as the replier starts to shut down, so that procedures can finish early. */
  readonly stopSignal: AbortSignal = this.stopping.signal;

  constructor(
    state: ReplierState,
    journal: JournalPort | null,
    position: JournalPosition,
    onFailure: OnFailure,
  ) {
    this.state = state;
    this.journal = journal;
    this.position = position;
    this.onFailure = onFailure;
  }

  get hasEnded(): boolean {
    return this.endController.signal.aborted;
  }

  /**
   * Appends changes that have already been applied to `state` to the journal. Resolves when these
   * and all earlier changes are durable. It also resolves if the journal fails, so callers must
   * check `hasEnded`.
   *
   * This may write a snapshot of `state`, so do not call it while `state` contains other changes
   * that are not ready to be committed.
   */
  commit(changes: readonly CallTableChange[]): Promise<void> {
    if (this.journal === null) return this.written;
    if (this.turn === null && changes.length > 0) this.startTurn(this.journal);
    this.turn?.changes.push(...changes);
    // Capture the promise before `compact` replaces it, so that the caller waits only for its own
    // changes and not for the snapshot.
    const { written } = this;
    if (this.journal.bytes > compactionBound(this.snapshotBytes)) this.compact();
    return written;
  }

  private startTurn(journal: JournalPort): void {
    const changes: CallTableChange[] = [];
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
    }).catch(this.onFailure);
  }

  /** Replaces the journal's contents with a snapshot of the current state. */
  snapshot(): Promise<void> {
    if (this.journal === null) return this.written;
    this.turn?.end();
    const { line, position } = snapshotLine(this.position, this.state.table);
    this.position = position;
    this.snapshotBytes = Buffer.byteLength(line) + 1;
    const replaced = this.journal.replace([line]);
    this.written = replaced.catch(this.onFailure);
    return replaced;
  }

  /** Shrinks the journal by writing a snapshot in the background, unless one is under way. */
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
    this.endController.abort();
  }
}

interface Recovered {
  readonly table: CallTable;
  readonly position: JournalPosition;
}

const readJournal = async (context: ReplierContext, rules: ReplierRules): Promise<Recovered> => {
  const { journal, log, random } = context;
  // Client and session ids include the generation number. Without a journal to count generations,
  // use a random number, so that the ids differ from those issued by other processes.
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
      `the call journal ${journal.path} is unusable, because ${outcome.reason}. ` +
        'Restore the journal from a backup, or move it away to discard its saved ' +
        'replies and state; then restart this master',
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
      'unanswered calls to this master may end with an unknown outcome, so check ' +
        'whether they ran before you repeat them. Its call journal has damaged lines',
    );
    await journal.setAside(damaged.map(({ text }) => text));
  }
  return { table, position };
};

/**
 * Recovers the state from the journal, resolves the requests that were still executing when the
 * previous generation ended, and makes the result durable.
 */
export const startReplierGeneration = async (
  context: ReplierContext,
  rules: ReplierRules,
  onFailure: OnFailure,
): Promise<ReplierGeneration> => {
  const { table, position } = await readJournal(context, rules);
  context.onPoint?.('recovery.read');
  // `stateAfterRestart` resolves the interrupted requests directly in the table. Its changes need
  // no separate commit, because the snapshot below includes them.
  const { state } = stateAfterRestart(table, rules, context.clock.now());
  const { journal } = context;
  const generation = new ReplierGeneration(state, journal, position, onFailure);
  try {
    await generation.snapshot();
  } catch (error) {
    journal?.close();
    throw error;
  }
  context.onPoint?.('recovery.durable');
  return generation;
};
