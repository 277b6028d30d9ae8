/**
 * Delivers the values of a completed collective (a round) to the program, and releases their files.
 */
import type { AgentMessageOf } from '../wire/messages.ts';
import type { LineValue } from '../wire/values/transfer.ts';
import type { GroupContext } from './context.ts';
import { reductionInputs, isReducedOnce, type Reductions } from './reductions.ts';
import type { Roster } from './rosters.ts';
import type { Part } from './round-coordinator.ts';
import type { Carried, Receipt } from './value-store.ts';
import { traitsOf } from './collective-kinds.ts';

export type CollectiveAnswer = Omit<AgentMessageOf<'exchanged'>, 'type' | 'id'>;

export interface CompletedRound {
  /** The sequence number that root assigned to the round's outcome. */
  readonly round: number;
  /** The members' contributions, indexed by rank. */
  readonly parts: readonly Part[];
  /** The members that took part. */
  readonly roster: Roster;
  readonly signal: AbortSignal;
  /** Once this has been called, an abort of `signal` no longer fails the round. */
  readonly commit: () => void;
  /** Sends the answer to the program. */
  readonly answer: (answer: CollectiveAnswer) => void;
}

/** The value that the member `reader` gets from the member `writer`, if any. */
const valueFor = (parts: readonly Part[], reader: number, writer: number): Carried | undefined => {
  const { kind = '', root = null } = parts[reader] ?? {};
  const { values = [] } = parts[writer] ?? {};
  switch (root === null ? 'all-to-all' : traitsOf(kind).flow) {
    case 'all-to-all':
      return values[0];
    case 'to-root':
      return reader === root ? values[0] : undefined;
    case 'from-root':
      return writer === root && reader !== root ? values[0] : undefined;
    case 'shares-from-root':
      return writer === root ? values[reader] : undefined;
  }
};

/**
 * Lists the value files that a member must release, each with its number of readers. A file is
 * deleted once all its readers have released it. The member releases the files that it reads, and
 * any that it wrote but nobody reads.
 */
const filesToRelease = (
  parts: readonly Part[],
  rank: number,
): { readonly value: Carried; readonly readers: number }[] =>
  parts.flatMap(({ values }, writer) =>
    values
      .filter((value) => 'file' in value)
      .flatMap((value) => {
        const readers = [...parts.keys()].filter((each) => valueFor(parts, each, writer) === value);
        const isMine = readers.length === 0 ? writer === rank : readers.includes(rank);
        return isMine ? [{ value, readers: readers.length }] : [];
      }),
  );

export class Delivery {
  private readonly context: GroupContext;
  private readonly reductions: Reductions;

  constructor(context: GroupContext, reductions: Reductions) {
    this.context = context;
    this.reductions = reductions;
  }

  /**
   * Resolves when the program has read the values. Rejects if the program could not read them or
   * abandoned the round.
   */
  async deliver(completed: CompletedRound): Promise<void> {
    const { rosters, store } = this.context;
    const { parts, roster, signal } = completed;
    const rank = roster.ids.indexOf(rosters.ownId);
    if (isReducedOnce(parts))
      return rank === 0 ? this.reduceForAll(completed) : this.deliverReduced(completed);
    try {
      signal.throwIfAborted();
      const values = await this.prepare(parts.map((_, writer) => valueFor(parts, rank, writer)));
      signal.throwIfAborted();
      await this.sendToProgram(values, completed.answer);
    } finally {
      for (const { value, readers } of filesToRelease(parts, rank))
        void store.release(value, readers);
    }
  }

  /**
   * Runs on rank 0 for an `allreduce` that is computed once for all members. Has the program reduce
   * the inputs, and publishes the result. If that fails, publishes null, so that the other members
   * reduce the inputs themselves.
   */
  private async reduceForAll({ round, parts, signal, answer }: CompletedRound): Promise<void> {
    let result: Carried | null = null;
    try {
      signal.throwIfAborted();
      const values = await this.prepare(reductionInputs(parts));
      signal.throwIfAborted();
      const receipt = await this.sendToProgram(values, (fields) =>
        answer({ ...fields, reduction: 'wanted' }),
      );
      result = await this.context.store.carryResult(receipt);
    } finally {
      this.reductions.publish(round, result);
      this.releaseAll(parts, result);
    }
  }

  /**
   * Fetches the result of an `allreduce` from rank 0, which computes it for all members, and
   * delivers it. Every member has already contributed, so a deadline does not fail the round.
   * Instead, this member stops waiting for rank 0 and delivers the inputs, for its own program to
   * reduce.
   */
  private async deliverReduced(completed: CompletedRound): Promise<void> {
    const { parts, roster, signal, answer } = completed;
    let result: Carried | null = null;
    try {
      signal.throwIfAborted();
      completed.commit();
      result = await this.reductions.fetch(roster.ids[0] ?? '', completed, signal);
      if (result === null)
        await this.sendToProgram(await this.prepare(reductionInputs(parts)), answer);
      else
        await this.sendToProgram(await this.prepare([result]), (fields) =>
          answer({ ...fields, reduction: 'done' }),
        );
    } finally {
      this.releaseAll(parts, result);
    }
  }

  private releaseAll(parts: readonly Part[], result: Carried | null): void {
    const values = result === null ? reductionInputs(parts) : [...reductionInputs(parts), result];
    void this.context.store.releaseTogether(values, parts.length);
  }

  /**
   * Converts values to the form in which the program receives them. A missing value becomes null.
   */
  private prepare(values: readonly (Carried | undefined)[]): Promise<LineValue[]> {
    const { store } = this.context;
    return Promise.all(
      values.map(async (value) => (value === undefined ? { json: null } : store.deliver(value))),
    );
  }

  /**
   * Sends the values to the program, and waits for its receipt, which confirms that it has read
   * them.
   */
  private async sendToProgram(
    values: LineValue[],
    answer: (answer: CollectiveAnswer) => void,
  ): Promise<Receipt> {
    const { fields, read } = this.context.store.receiptFor(values);
    const payloads = values.map(({ json }) => json) as CollectiveAnswer['payloads'];
    const packed = 'receipt' in fields && { packed: values.map((each) => each.packed ?? null) };
    answer({ payloads, ...packed, ...fields });
    const receipt = await read;
    if (!receipt.ok) throw new Error("it could not read the collective's result");
    return receipt;
  }
}
