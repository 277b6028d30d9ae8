/**
 * Prints the files that masters create once: views (topic `views`), ledger transactions (`ledger`),
 * and the evidence of proofs and abort records (`evidence`).
 */
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import type { Abort, Evidence, Transaction, View } from '../../../src/base/records/record-kinds.ts';
import { overriding } from '../overriding.ts';
import type { Session } from './session.ts';

type OnceRecord = Abort | Evidence | Transaction | View;

const TOPICS: Readonly<Record<string, string>> = {
  views: 'views',
  ledger: 'ledger',
  evidence: 'evidence',
  aborts: 'evidence',
};

/** Removes the job's directory from a path, because it is the same throughout a transcript. */
export const shortPath = (path: string): string => path.replace(/^epochs\/\w+\//, '');

const parse = (bytes: Uint8Array): OnceRecord =>
  JSON.parse(Buffer.from(bytes).toString()) as OnceRecord;

const describeView = ({ members, cause }: View): string => {
  const evicted = cause.evicted.length > 0 ? `; evicted ${cause.evicted.join(' ')}` : '';
  return `members ${members.map(({ incarnation }) => incarnation).join(' ')}${evicted}`;
};

const describeEvidence = ({ generation, verified, clean, counts }: Evidence): string => {
  if (!verified) return `generation ${generation} ${clean ? 'has only one host' : 'failed'}`;
  const { rounds, contentionChecks, releaseChecks } = counts;
  const figures = `${rounds} holders, ${contentionChecks} refusals, ${releaseChecks} releases`;
  return `generation ${generation} verified; ${figures}`;
};

export class RecordPrinter {
  /** The hosts that will freeze just before they link their next commit. */
  readonly freezing = new Set<string>();
  private readonly session: Session;
  private readonly itemNames = new Map<string, string>();

  constructor(session: Session) {
    this.session = session;
  }

  nameOf(item: string): string {
    return this.itemNames.get(item) ?? item;
  }

  watch(host: string, directory: SharedDirectory): SharedDirectory {
    const { session } = this;
    return overriding(directory, {
      createOnce: async (path, bytes, options) => {
        const name = shortPath(path);
        const topic = TOPICS[name.split('/')[0] ?? ''];
        if (topic === undefined || !name.endsWith('.json'))
          return directory.createOnce(path, bytes, options);
        const record = parse(bytes);
        const content = this.describe(record);
        const isCommit =
          'operations' in record &&
          'shard' in record &&
          record.operations.some(({ kind }) => kind === 'commit');
        if (isCommit && this.freezing.delete(host)) {
          session.note(topic, host, `freezes as it is about to link ${name}: ${content}`);
          session.freeze(host);
        }
        const created = await directory.createOnce(path, bytes, options);
        if (created.outcome === 'created') session.note(topic, host, `links ${name}: ${content}`);
        else if (topic === 'ledger')
          session.note(topic, host, `cannot link ${name}: ${content}`, [
            `the name exists, and holds: ${this.describe(parse(created.bytes))}`,
          ]);
        return created;
      },
    });
  }

  private describe(record: OnceRecord): string {
    if ('cause' in record) return describeView(record);
    if ('verified' in record) return describeEvidence(record);
    if ('code' in record) return record.code;
    return record.operations.map((each) => this.describeOperation(each, record.view)).join('; ');
  }

  private describeOperation(operation: Operation, view: number): string {
    if (operation.kind === 'view') return `view ${view}, members ${operation.members.join(' ')}`;
    if (!('item' in operation)) return operation.kind;
    if (operation.kind === 'add') this.itemNames.set(operation.item, operation.name ?? '');
    const token = 'token' in operation ? `, token ${operation.token}` : '';
    const resumes = 'resumes' in operation ? ' (resumes)' : '';
    return `${operation.kind} ${this.nameOf(operation.item)}${token}${resumes}`;
  }
}
