/**
 * Stores the tickets of a submission (the batch jobs queued by `flockstep submit`) in its
 * batch-jobs/ directory. A ticket is a record that authorizes one batch job: it is stored before
 * the batch job is submitted, and the batch job does work only while the ticket is valid.
 *
 * Tickets are numbered consecutively, and each number can be created only once. A writer that loses
 * the race for a number reads the winning ticket and decides again, so two writers never request
 * the same node. Later events for ticket <k> are recorded by marks (base/async/marks.ts) and a file:
 *
 * - <k>.id.<id>: the id of its batch job.
 * - <k>.due, <k>.idle: a replacement batch job may be submitted (see rules/queue-plan.ts).
 * - <k>.void: the ticket is revoked.
 * - <k>.refused.json: why the batch system rejected the batch job (submission.ts).
 * - <k>.followed: a later ticket has replaced this one.
 */
import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/ports/clock.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { readRecord, type ReadPorts } from '../../base/async/record-reader.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { TICKET, type Ticket } from '../../base/records/record-kinds.ts';
import type { OpenTicket, RecallPolicy, Tickets } from './rules/queue-plan.ts';
import { createMark, removeMark } from '../../base/async/marks.ts';

type Mark = RecallPolicy | 'void' | 'followed' | `id.${string}`;

const MARK_NAME = /^([1-9][0-9]{0,14})\.(.+)$/;
/**
 * If a ticket still has no batch job id after this long, its submit request is assumed to be over.
 * This exceeds the timeout for a submit request in every supported batch system.
 */
const SUBMITTING_MS_MAX = 150_000;

const idIn = (marks: readonly string[]): string | null =>
  marks.find((mark) => mark.startsWith('id.'))?.slice('id.'.length) ?? null;

const recallPolicyIn = (marks: readonly string[]): RecallPolicy | null =>
  (['due', 'idle'] as const).find((kind) => marks.includes(kind)) ?? null;

export class TicketLog {
  private readonly ports: ReadPorts;
  private readonly ticketsPath: string;
  private readonly records = new Map<number, Ticket>();
  /**
   * Names that this process has seen or created. They are remembered because a later listing may be
   * stale.
   */
  private readonly knownNames = new Set<string>();

  private readonly isSubmissionRemoved: () => boolean;

  /**
   * `isSubmissionRemoved` reports that the submission was removed. Nothing is written after that,
   * because the path may belong to another submission.
   */
  constructor(
    directory: SharedDirectory,
    clock: Clock,
    ticketsPath: string,
    isSubmissionRemoved: () => boolean,
  ) {
    this.isSubmissionRemoved = isSubmissionRemoved;
    this.ports = { directory, clock };
    this.ticketsPath = ticketsPath;
  }

  /**
   * Reads a ticket, waiting for it to become visible on this host if necessary. Throws E_RECORD.
   */
  async record(number: number): Promise<Ticket> {
    const path = `${this.ticketsPath}/${number}.json`;
    const record = this.records.get(number) ?? (await readRecord(this.ports, path, TICKET));
    this.records.set(number, record);
    return record;
  }

  private listMarks(): Map<number, string[]> {
    const marks = new Map<number, string[]>();
    for (const name of this.ports.directory.listFresh(this.ticketsPath) ?? [])
      this.knownNames.add(name);
    for (const name of this.knownNames) {
      const [, number, mark = ''] = MARK_NAME.exec(name) ?? [];
      if (number !== undefined) marks.set(+number, [...(marks.get(+number) ?? []), mark]);
    }
    return marks;
  }

  isVoid(number: number): boolean {
    return this.listMarks().get(number)?.includes('void') === true;
  }

  /** Whether some process may still have a submit request in flight. */
  get isSubmitting(): boolean {
    return [...this.listMarks()].some(([number, marks]) => {
      if (marks.includes('void') || idIn(marks) !== null) return false;
      const file = this.ports.directory.examine(
        `${this.ticketsPath}/${number}.json`,
        RECORD_BYTES_MAX,
      );
      return file.kind === 'bytes' && Math.abs(file.ageMs ?? Infinity) < SUBMITTING_MS_MAX;
    });
  }

  /**
   * Summarizes all tickets. A slot stands for one requested node: a replacement ticket takes over
   * the slot of the ticket that it replaces. A ticket is open if it has not been replaced, and is
   * either valid or still eligible for replacement.
   */
  async read(): Promise<Tickets> {
    const all = this.listMarks();
    const last = [...all.keys()].reduce((a, b) => Math.max(a, b), 0);
    const open: OpenTicket[] = [];
    const voidIds = new Set<string>();
    let mayHaveStrays = false;
    let slots = 0;
    for (let number = 1; number <= last; number += 1) {
      const marks = all.get(number) ?? [];
      const state = {
        id: idIn(marks),
        isVoid: marks.includes('void'),
        returns: recallPolicyIn(marks),
      };
      if (state.isVoid && state.id !== null) voidIds.add(state.id);
      mayHaveStrays ||= state.isVoid && state.id === null && !marks.includes('refused.json');
      if (!marks.includes('followed')) slots += 1;
      if (marks.includes('followed') || (state.isVoid && state.returns === null)) continue;
      open.push({ ...(await this.record(number)), ...state });
    }
    const replaced = new Set(open.map(({ replaces }) => replaces));
    const unreplaced = open.filter(({ number }) => !replaced.has(number));
    return { last, slots, open: unreplaced, voidIds, mayHaveStrays };
  }

  /** Resolves to false if another writer has already taken the number. */
  async create(fields: Pick<Ticket, 'number' | 'slot' | 'replaces' | 'options'>): Promise<boolean> {
    if (this.isSubmissionRemoved()) return false;
    const name = `${fields.number}.json`;
    const nonce = randomBytes(16).toString('hex');
    const bytes = sealRecord({ schema: TICKET.schema, ...fields, nonce });
    await this.ports.directory.makeContainers([this.ticketsPath]);
    const { outcome } = await this.ports.directory.createOnce(`${this.ticketsPath}/${name}`, bytes);
    this.knownNames.add(name);
    if (outcome !== 'created') return false;
    if (fields.replaces > 0) await this.mark(fields.replaces, 'followed');
    return true;
  }

  async mark(number: number, mark: Mark): Promise<void> {
    if (this.isSubmissionRemoved()) return;
    await createMark(this.ports.directory, `${this.ticketsPath}/${number}.${mark}`);
    this.knownNames.add(`${number}.${mark}`);
  }

  /** Records that the batch job is running, and clears any pending request to replace it. */
  async recordStart(number: number, id: string): Promise<void> {
    await this.mark(number, `id.${id}`);
    if (!this.isVoid(number)) await this.clearDue(number);
  }

  private async clearDue(number: number): Promise<void> {
    if (!this.knownNames.delete(`${number}.due`) || this.isSubmissionRemoved()) return;
    await removeMark(this.ports.directory, `${this.ticketsPath}/${number}.due`);
  }

  /**
   * Revokes a ticket. `recallPolicy` says when a replacement batch job may be submitted: as soon as
   * the job can use it ('due'), only if there is a backlog of items ('idle'), or not at all (null).
   */
  async revoke(number: number, recallPolicy: RecallPolicy | null): Promise<void> {
    await (recallPolicy === null ? this.clearDue(number) : this.mark(number, recallPolicy));
    await this.mark(number, 'void');
  }
}
