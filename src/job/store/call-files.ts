/**
 * Compares the files that Python calls have used (python/flockstep/_used_files.py) with the present
 * ones. As for a command, an input that this host does not see counts as unchanged.
 */
import { hash } from 'node:crypto';
import { readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { hashFile } from '../../fs/content.ts';
import { existsNow, freshStatus } from '../../fs/file-stamp.ts';
import { yieldIfDue } from '../../fs/listing.ts';
import { limitTo } from '../../fs/sync-slots.ts';
import { namedFileNow, namedFileOf } from '../../inputs/named-files.ts';
import { shardOf, type ShardState } from '../../ledger/rules/ledger.ts';
import type { Verdict, Verdicts } from '../../ledger/rules/versions.ts';
import { errnoOf, isFlockstepError } from '../../records/errors.ts';
import {
  identityIn,
  PYTHON_FOLDER,
  type OutcomeFields,
  type UsedFile,
} from '../../records/items/python-call.ts';
import type { NamedFile } from '../../records/items/item.ts';
import { matchesStamp, parseStamp } from '../../records/items/stamp.ts';
import type { Result } from '../../records/result.ts';
import { bytesOfText } from '../../words/bytes.ts';
import { digestOfFile } from '../results/export-guard.ts';
import { shortDigest } from '../results/export-manifest.ts';
import { outcomeFieldsOf } from '../results/pickles.ts';
import { ResultRecords } from '../results/records.ts';

const COMPARISONS_REMEMBERED = 4096;
/** Small files are written within one tick of the clock, so two of them can have one stamp. */
const ALWAYS_READ_BYTES = 64 * 1024;

type Kind = 'files' | 'written' | 'listed' | 'links';
type Comparison = 'same' | 'changed' | 'absent';

interface DoneCall {
  readonly item: string;
  readonly token: number;
  readonly selection: number;
  readonly fields: OutcomeFields;
}

/** Null if the content decides. */
const compareStamp = ([, stamp, , digest]: UsedFile, now: NamedFile): Comparison | null => {
  const stored = parseStamp(stamp);
  if (stored?.bytes !== now.bytes) return 'changed';
  if (matchesStamp(stored, now) && (!digest || now.bytes > ALWAYS_READ_BYTES)) return 'same';
  return digest ? null : 'changed';
};

const compareFile = (path: string, file: UsedFile): Comparison => {
  const now = namedFileNow(path);
  if (now === null) return 'absent';
  const isSame = (): boolean => digestOfFile(bytesOfText(path), now.bytes) === file[3];
  return compareStamp(file, now) ?? (isSame() ? 'same' : 'changed');
};

const withOpenFile = limitTo(64);

/** Like `compareFile`, with one open that does not block. Null unless that is enough. */
const compareFileAhead = async (path: string, file: UsedFile): Promise<Comparison | null> => {
  const seen: { now?: NamedFile | null } = {};
  const content = await hashFile(bytesOfText(path), {
    maxBytes: file[3] ? ALWAYS_READ_BYTES : 0,
    follow: true,
    onStatus: (status) => (seen.now = namedFileOf(path, status)),
  });
  if (!seen.now) return null;
  const comparison = compareStamp(file, seen.now);
  if (comparison !== null || content.kind !== 'content') return comparison;
  return shortDigest(content.sha256) === file[3] ? 'same' : 'changed';
};

const keyOf = (path: string, file: UsedFile): string => `${file[1]} ${file[3]} ${path}`;

const compareFolder = (path: string, [, digest]: UsedFile): Comparison => {
  try {
    // The last name of the path may be a pattern with one `*`.
    const [start = '', end] = Buffer.from(bytesOfText(basename(path)))
      .toString('latin1')
      .split('*');
    const all = readdirSync(bytesOfText(end === undefined ? path : dirname(path)), 'latin1');
    const names = all.filter(
      (name) => end === undefined || (name.startsWith(start) && name.endsWith(end)),
    );
    const visible = names.filter((name) => !/^(?:\.|__pycache__)/.test(name)).toSorted();
    const now = hash('sha256', Buffer.from(visible.join('/'), 'latin1'));
    return now.startsWith(digest) ? 'same' : 'changed';
  } catch {
    return 'absent';
  }
};

const compareLink = (path: string, [, digest]: UsedFile): Comparison => {
  try {
    // An NFS client forgets a replaced link when it sees that the directory has changed.
    freshStatus(bytesOfText(dirname(path)));
    const now = hash('sha256', readlinkSync(bytesOfText(path), 'buffer'));
    return now.startsWith(digest) ? 'same' : 'changed';
  } catch (error) {
    return errnoOf(error) === 'EINVAL' ? 'changed' : 'absent';
  }
};

const COMPARE = {
  files: compareFile,
  written: compareFile,
  listed: compareFolder,
  links: compareLink,
};

export class CallFiles {
  private readonly output: string;
  private readonly project: string;
  private readonly states: () => readonly ShardState[];
  private readonly compared = new Map<string, Comparison>();
  private comparedAhead = new Map<string, Comparison | null>();
  private readonly lastSelection: number | undefined;
  /** The identities of the calls that have written a file, by selection and path. */
  private writers: Map<string, Set<string>> | undefined;
  /** The outputs of the calls that the present run has made so far. */
  private readonly writtenInRun = new Set<string>();

  /** `lastSelection` is that of the last run, if `states` show the present one's. */
  constructor(output: string, states: () => readonly ShardState[], lastSelection?: number) {
    this.lastSelection = lastSelection;
    this.output = output;
    this.project = realpathSync(dirname(resolve(output)));
    this.states = states;
  }

  /** Makes the next comparison look at the files again. */
  expire(): void {
    this.compared.clear();
    this.comparedAhead = new Map();
  }

  /** Compares the files of these calls several at a time, for the questions until `expire`. */
  async compareAhead(records: readonly Result[]): Promise<void> {
    const wanted = new Map<string, readonly [string, UsedFile]>();
    for (const record of records) {
      const fields = record.stdout.file ? null : outcomeFieldsOf(record, this.output);
      if (fields === null) continue;
      for (const file of [...(fields.files ?? []), ...(fields.written ?? [])]) {
        const path = this.pathNow(file, fields);
        wanted.set(keyOf(path, file), [path, file]);
      }
    }
    const found = [...wanted].map(
      async ([key, used]) => [key, await withOpenFile(() => compareFileAhead(...used))] as const,
    );
    this.comparedAhead = new Map(await Promise.all(found));
  }

  /** The names of the files, folders and links that the call has read, and that differ now. */
  changedInputs(fields: OutcomeFields): string[] {
    return (['files', 'listed', 'links'] as const).flatMap((kind) =>
      (fields[kind] ?? [])
        .filter((file) => this.isInputChanged(kind, file, fields))
        .map((file) => file[2] ?? file[0]),
    );
  }

  /** Likewise for those that it has written, which also count if they are gone. */
  changedOutputs(item: string, fields: OutcomeFields): string[] {
    return (fields.written ?? [])
      .filter((file) => {
        const path = this.pathNow(file, fields);
        const comparison = this.compare('written', path, file);
        return comparison === 'absent' || (comparison === 'changed' && !this.isShared(item, path));
      })
      .map((file) => file[2] ?? file[0]);
  }

  /** For each call of the present run, which the ledger shows as selected only later. */
  noteOutputs(fields: OutcomeFields): void {
    for (const file of fields.written ?? []) this.writtenInRun.add(this.pathNow(file, fields));
  }

  *doneCalls(): Generator<DoneCall> {
    const records = new ResultRecords(this.output);
    for (const { epoch, items } of this.states())
      for (const [item, { grants: token, selection = 0 }] of items.doneWhere())
        try {
          const fields = outcomeFieldsOf(records.ofFinished({ epoch, item, token }), this.output);
          if (fields !== null) yield { item, token, selection, fields };
        } catch (error) {
          // loss-search.ts reports a record that cannot be read.
          if (!isFlockstepError(error)) throw error;
        }
  }

  /** In a copy of the project, an absolute path may mean the original or the copy. */
  private isInputChanged(kind: Kind, file: UsedFile, fields: OutcomeFields): boolean {
    const here = this.compare(kind, this.pathNow(file, fields), file);
    if (here === 'changed' || (here === 'same' && file[2])) return here === 'changed';
    return this.compare(kind, file[0], file) === 'changed';
  }

  private pathNow([path, , relative]: UsedFile, { project }: OutcomeFields): string {
    if (relative) return join(this.project, relative);
    const isInProject = project !== undefined && path.startsWith(`${project}/`);
    return isInProject ? this.project + path.slice(project.length) : path;
  }

  private compare(kind: Kind, path: string, file: UsedFile): Comparison {
    const key = keyOf(path, file);
    const comparison =
      this.compared.get(key) ?? this.comparedAhead.get(key) ?? COMPARE[kind](path, file);
    if (this.compared.size === COMPARISONS_REMEMBERED) this.compared.clear();
    this.compared.set(key, comparison);
    return comparison;
  }

  /** A file that several calls of one run write, such as a database, is the result of none of them. */
  private isShared(item: string, path: string): boolean {
    if (this.writtenInRun.has(path)) return true;
    const writers = (this.writers ??= this.findWriters());
    const states = this.states();
    const shard = states[shardOf(item, states.length)];
    // The last run may have selected the other writers. A single one there has replaced the output.
    return [shard?.items.get(item)?.selection, shard?.selection, this.lastSelection].some(
      (selection) => (writers.get(`${selection} ${path}`)?.size ?? 0) > 1,
    );
  }

  private findWriters(): Map<string, Set<string>> {
    const writers = new Map<string, Set<string>>();
    for (const { item, selection, fields } of this.doneCalls())
      for (const file of fields.written ?? []) {
        const key = `${selection} ${this.pathNow(file, fields)}`;
        writers.set(key, (writers.get(key) ?? new Set<string>()).add(identityIn(item)));
      }
    return writers;
  }
}

export const hasCalls = (output: string): boolean => existsNow(join(output, PYTHON_FOLDER));

/** The done calls whose files have changed. Only their script can tell whether their code has. */
export const readCallVerdicts = async (
  output: string | null,
  states: readonly ShardState[],
): Promise<Verdicts> => {
  const verdicts = new Map<string, Verdict>();
  if (output === null || !hasCalls(output)) return verdicts;
  const files = new CallFiles(output, () => states);
  for (const { item, token, fields } of files.doneCalls()) {
    const edited = [...files.changedInputs(fields), ...files.changedOutputs(item, fields)];
    if (edited.length > 0) verdicts.set(item, { token, edited });
    await yieldIfDue();
  }
  return verdicts;
};
