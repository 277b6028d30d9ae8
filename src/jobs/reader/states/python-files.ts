/**
 * Compares the files that Python calls have used (python/flockstep/_inference/used_files.py) with the present
 * ones. As for a command, an input that this host does not see counts as unchanged.
 */
import { hash } from 'node:crypto';
import { realpathSync, type BigIntStats } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { ItemEntries } from '../../../base/ports/store.ts';
import { hashFile, sha256OfFile } from '../../../host/fs/content.ts';
import { existsNow, freshStatusAsync, timesOf } from '../../../host/fs/file-stamp.ts';
import { pooledInputCalls } from '../../../host/fs/input-calls.ts';
import { yieldIfDue } from '../../../host/fs/listing.ts';
import { withInputSlot } from '../../../host/fs/sync-slots.ts';
import { namedFileOf } from '../../../host/inputs/named-files.ts';
import {
  filesExcept,
  hasDigests,
  stateAt,
  type PathState,
} from '../../../host/inputs/paths/path-states.ts';
import { shardOf, type ShardState } from '../../../runner/ledger/rules/ledger.ts';
import type { RerunVerdict, RerunVerdicts } from '../../../runner/ledger/rules/rerun-verdict.ts';
import { errnoOf } from '../../../base/errors/errors.ts';
import {
  ignoreFailure,
  isExpectedFailure,
  onFailure,
} from '../../../base/errors/expected-failures.ts';
import {
  identityIn,
  PYTHON_FOLDER,
  type OutcomeFields,
  type UsedFile,
} from '../../../base/records/items/python-call.ts';
import type { NamedFile } from '../../../base/records/items/item.ts';
import { matchesStamp, parseStamp } from '../../../base/records/items/stamp.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { itemStateIn } from '../../../runner/plan/plan.ts';
import { shortDigest } from '../../store/file-digests.ts';
import { outcomeFieldsOf } from '../../store/pickles.ts';
import { ResultRecords } from '../../store/records.ts';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { forEachConcurrently } from '../../../base/async/concurrency.ts';

const COMPARISONS_REMEMBERED = 4096;
/** Small files are written within one tick of the clock, so two of them can have one stamp. */
const ALWAYS_READ_BYTES = 64 * 1024;
/** The outcomes and files of this many calls are read together. */
export const CALLS_AT_ONCE = 256;
const INPUTS = ['files', 'listed', 'links', 'directories'] as const;
const OUTPUTS = ['written', 'filled'] as const;

type Kind = (typeof INPUTS)[number] | (typeof OUTPUTS)[number];
type Comparison = 'same' | 'changed' | 'absent';

interface DoneCall {
  readonly item: string;
  readonly token: number;
  readonly selection: number;
  readonly fields: OutcomeFields;
}

interface Difference {
  /** As the call has named it. */
  readonly name: string;
  readonly path: string;
  readonly isGone: boolean;
}

/** A file that calls wrote, and that no longer has the content that any of them left. */
export interface EditedOutput {
  readonly path: string;
  readonly bytes: number;
  /** The identities of those calls. */
  readonly writers: readonly string[];
}

/** What differs now from the record of a call. */
export interface Differences {
  /** The names of the files, folders and links that the call has read. */
  readonly inputs: readonly string[];
  /** Other calls may have written these too, which `changedOutputs` considers. */
  readonly outputs: readonly Difference[];
}

/** Null if the content decides. */
const compareStamp = ([, stamp, , digest]: UsedFile, now: NamedFile): Comparison | null => {
  const stored = parseStamp(stamp);
  if (stored?.bytes !== now.bytes) return 'changed';
  if (matchesStamp(stored, now) && (!digest || now.bytes > ALWAYS_READ_BYTES)) return 'same';
  return digest ? null : 'changed';
};

const compareFile = async (path: string, file: UsedFile): Promise<Comparison> => {
  const [, , , digest] = file;
  const name = bytesOfText(path);
  const seen: { now?: NamedFile | null } = {};
  // For most files this one open gives both the status and the content.
  const small = await hashFile(name, {
    maxBytes: digest ? ALWAYS_READ_BYTES : 0,
    follow: true,
    onStatus: (status) => (seen.now = namedFileOf(path, status)),
  });
  const now = seen.now ?? namedFileOf(path, await freshStatusAsync(name));
  if (now === null) return 'absent';
  const comparison = compareStamp(file, now);
  if (comparison !== null) return comparison;
  const content =
    small.kind === 'content' ? small : await hashFile(name, { maxBytes: now.bytes, follow: true });
  return content.kind === 'content' && shortDigest(content.sha256) === digest ? 'same' : 'changed';
};

/** Unlike `compareFile`, it trusts the stamp of a large file only if nobody can have set its time since. */
const isAsWritten = async (path: string, file: UsedFile, status: BigIntStats): Promise<boolean> => {
  const [, , , digest] = file;
  const { modifiedMs, changedMs } = timesOf(status);
  if (!digest || modifiedMs === changedMs) return (await compareFile(path, file)) === 'same';
  return shortDigest((await sha256OfFile(bytesOfText(path))) ?? '') === digest;
};

const compareFolder = async (path: string, [, digest]: UsedFile): Promise<Comparison> => {
  // The last name of the path may be a pattern with one `*`.
  const [start = '', end] = Buffer.from(bytesOfText(basename(path)))
    .toString('latin1')
    .split('*');
  const folder = bytesOfText(end === undefined ? path : dirname(path));
  const all = await readdir(folder, 'latin1').catch(onFailure(null));
  if (all === null) return 'absent';
  const names = all.filter(
    (name) => end === undefined || (name.startsWith(start) && name.endsWith(end)),
  );
  const visible = names.filter((name) => !/^(?:\.|__pycache__)/.test(name)).toSorted();
  const now = hash('sha256', Buffer.from(visible.join('/'), 'latin1'));
  return now.startsWith(digest) ? 'same' : 'changed';
};

const compareLink = async (path: string, [, digest]: UsedFile): Promise<Comparison> => {
  // An NFS client forgets a replaced link when it sees that the directory has changed.
  await freshStatusAsync(bytesOfText(dirname(path)));
  return pooledInputCalls.readlink(bytesOfText(path)).then(
    (target) => (hash('sha256', target).startsWith(digest) ? 'same' : 'changed'),
    (error: unknown) => {
      ignoreFailure(error);
      return errnoOf(error) === 'EINVAL' ? 'changed' : 'absent';
    },
  );
};

/** The stamp is "absent", "empty", or the two digests that a command's directory has. */
const compareDirectory = (now: PathState | null, [, stamp]: UsedFile): Comparison => {
  if (now?.listing === undefined) return 'absent';
  if (now.listing === null || stamp === 'absent') return 'changed';
  const [digest = '', coarse] = stamp.split(' ');
  const stored = coarse === undefined ? {} : { digest, coarse };
  return hasDigests(filesExcept(now.listing, []), stored) ? 'same' : 'changed';
};

const COMPARE = {
  files: compareFile,
  written: compareFile,
  listed: compareFolder,
  links: compareLink,
};

const outputsIn = (fields: OutcomeFields): UsedFile[] =>
  OUTPUTS.flatMap((kind) => fields[kind] ?? []);

/** For a row of `filled`: the directory was absent or empty, so it holds no input of the call. */
const isMade = ([, stamp]: UsedFile): boolean => stamp === 'absent';

function* entriesOf(
  items: ShardState['items'],
  status: 'done' | 'failed',
  only?: readonly string[],
): ItemEntries {
  if (only === undefined) yield* status === 'done' ? items.doneWhere() : items.started();
  for (const item of only ?? []) {
    const state = items.get(item);
    if (state !== undefined) yield [item, state];
  }
}

export class PythonFiles {
  private readonly output: string;
  private readonly project: string;
  private readonly states: () => readonly ShardState[];
  private readonly compared = new BoundedMap<Promise<Comparison>>(COMPARISONS_REMEMBERED);
  private readonly directories = new BoundedMap<Promise<PathState | null>>(COMPARISONS_REMEMBERED);
  private readonly lastSelection: number | undefined;
  /**
   * The identities of the calls that have written each path. The key is "SELECTION PATH" for the calls
   * of one run, and "made PATH" for the calls that have made a directory.
   */
  private writers: Map<string, Set<string>> | undefined;
  /** The ended calls that have written files. */
  private writingCalls: Map<string, DoneCall> | undefined;
  /** The outputs of the calls that the present run has made so far. */
  private readonly writtenInRun = new Set<string>();

  /** During a run, `states` have that run's selection, and `lastSelection` gives that of the run before. */
  constructor(output: string, states: () => readonly ShardState[], lastSelection?: number) {
    this.lastSelection = lastSelection;
    this.output = output;
    this.project = realpathSync(dirname(resolve(output)));
    this.states = states;
  }

  /** Makes the next comparison look at the files again. */
  expire(): void {
    this.compared.clear();
    this.directories.clear();
  }

  /** Without `withOutputs`, only the inputs are compared. */
  async differences(fields: OutcomeFields, withOutputs: boolean): Promise<Differences> {
    const find = async (kinds: readonly Kind[]): Promise<Difference[]> => {
      const found = kinds.flatMap((kind) =>
        (fields[kind] ?? []).map((file) => this.differenceOf(kind, file, fields)),
      );
      return found.length === 0 ? [] : (await Promise.all(found)).filter((each) => each !== null);
    };
    const inputs = (await find(INPUTS)).map(({ name }) => name);
    return { inputs, outputs: withOutputs ? await find(OUTPUTS) : [] };
  }

  /** The names of the outputs that are gone, or that have changed and are this call's alone. */
  changedOutputs(item: string, { outputs }: Differences): string[] {
    return outputs
      .filter(({ path, isGone }) => isGone || !this.isShared(item, path))
      .map(({ name }) => name);
  }

  /** For each call of the present run, which the ledger shows as selected only later. */
  noteOutputs(fields: OutcomeFields): void {
    for (const file of outputsIn(fields)) this.writtenInRun.add(this.pathNow(file, fields));
  }

  /** Reads the outcomes of all ended calls once, and afterwards only those of `started`. */
  private async readWriters(started: readonly string[]): Promise<Iterable<DoneCall>> {
    const only = this.writingCalls && started;
    const calls = this.writingCalls ?? new Map<string, DoneCall>();
    for (const status of ['done', 'failed'] as const)
      for (const call of this.endedCalls(status, only)) {
        await yieldIfDue();
        if (call.fields.written !== undefined) calls.set(call.item, call);
      }
    this.writingCalls = calls;
    return calls.values();
  }

  /**
   * `started` are the calls that may have run since the last search. Leaves out the files that several calls
   * of one run write, because no outcome has their final state.
   */
  async editedOutputs(started: readonly string[]): Promise<EditedOutput[]> {
    const written = new Map<string, { file: UsedFile; identity: string; selection: number }[]>();
    const states = this.states();
    for (const { item, fields } of await this.readWriters(started)) {
      const { selection = 0 } = itemStateIn(states, item) ?? {};
      for (const file of fields.written ?? []) {
        const path = this.pathNow(file, fields);
        if (!written.has(path)) written.set(path, []);
        written.get(path)?.push({ file, identity: identityIn(item), selection });
      }
    }
    const edited: EditedOutput[] = [];
    await forEachConcurrently(written.entries(), CALLS_AT_ONCE, async ([path, writes]) => {
      const runs = new Set(writes.map(({ selection }) => selection));
      const calls = new Set(writes.map(({ selection, identity }) => `${selection} ${identity}`));
      const status = calls.size > runs.size ? null : await freshStatusAsync(bytesOfText(path));
      if (status?.isFile() !== true) return;
      for (const { file } of writes)
        if (await withInputSlot(() => isAsWritten(path, file, status))) return;
      edited.push({
        path,
        bytes: Number(status.size),
        writers: writes.map(({ identity }) => identity),
      });
    });
    return edited;
  }

  *endedCalls(status: 'done' | 'failed' = 'done', only?: readonly string[]): Generator<DoneCall> {
    const records = new ResultRecords(this.output);
    for (const { epoch, items } of this.states())
      for (const [item, { phase, grants: token, selection = 0 }] of entriesOf(items, status, only))
        try {
          if (phase !== status) continue;
          const attempt = { epoch, item, token };
          const record =
            status === 'done' ? records.ofFinished(attempt) : records.ofAttempt(attempt, status);
          const fields = outcomeFieldsOf(record, this.output);
          if (fields !== null) yield { item, token, selection, fields };
        } catch (error) {
          // loss-search.ts reports a record that cannot be read.
          if (!isExpectedFailure(error)) throw error;
        }
  }

  private async differenceOf(
    kind: Kind,
    file: UsedFile,
    fields: OutcomeFields,
  ): Promise<Difference | null> {
    if (kind === 'filled' && isMade(file)) return null;
    const [recordedPath, , relative] = file;
    const path = this.pathNow(file, fields);
    const here = await this.compare(kind, path, file);
    const isGone = kind === 'written' && here === 'absent';
    const difference = { name: relative ?? recordedPath, path, isGone };
    if (here === 'changed' || isGone) return difference;
    const isInput = kind !== 'written' && kind !== 'filled';
    if (!isInput || path === recordedPath) return null;
    // The project was copied or moved. An input that the call has named by a relative path, and that
    // is here too, is the one here. Any other may be the original, so a change of that one counts too.
    if (relative && here === 'same') return null;
    return (await this.compare(kind, recordedPath, file)) === 'changed' ? difference : null;
  }

  private pathNow([path, , relative]: UsedFile, { project }: OutcomeFields): string {
    if (relative) return join(this.project, relative);
    const isInProject = project !== undefined && path.startsWith(`${project}/`);
    return isInProject ? this.project + path.slice(project.length) : path;
  }

  private compare(kind: Kind, path: string, file: UsedFile): Promise<Comparison> {
    const [, stamp, , digest] = file;
    return this.compared.remembered(`${kind} ${stamp} ${digest} ${path}`, async () => {
      if (kind !== 'directories' && kind !== 'filled')
        return withInputSlot(() => COMPARE[kind](path, file));
      const look = (): Promise<PathState | null> =>
        withInputSlot(() => stateAt(path, freshStatusAsync));
      return compareDirectory(await this.directories.remembered(path, look), file);
    });
  }

  /**
   * Whether a change of this output is no reason to repeat the call. That holds for a path that
   * several calls of one run write, such as a database. It also holds for a directory that an earlier
   * result of this call has made, because others may add files to it.
   */
  private isShared(item: string, path: string): boolean {
    if (this.writtenInRun.has(path)) return true;
    const writers = (this.writers ??= this.findWriters());
    if (writers.get(`made ${path}`)?.has(identityIn(item)) === true) return true;
    const states = this.states();
    const shard = states[shardOf(item, states.length)];
    // The writers are counted for each run: the one that last selected this call, the present one and
    // the one before. If a run has only one writer, that call has replaced the output.
    return [shard?.items.get(item)?.selection, shard?.selection, this.lastSelection].some(
      (selection) => (writers.get(`${selection} ${path}`)?.size ?? 0) > 1,
    );
  }

  private findWriters(): Map<string, Set<string>> {
    const writers = new Map<string, Set<string>>();
    for (const { item, selection, fields } of this.endedCalls())
      for (const file of outputsIn(fields))
        for (const group of isMade(file) ? [selection, 'made'] : [selection]) {
          const key = `${group} ${this.pathNow(file, fields)}`;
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
): Promise<RerunVerdicts> => {
  const verdicts = new Map<string, RerunVerdict>();
  if (output === null || !hasCalls(output)) return verdicts;
  const files = new PythonFiles(output, () => states);
  const judge = async ({ item, token, fields }: DoneCall): Promise<void> => {
    const differences = await files.differences(fields, true);
    const edited = [...differences.inputs, ...files.changedOutputs(item, differences)];
    if (edited.length > 0) verdicts.set(item, { token, edited });
  };
  const batch: DoneCall[] = [];
  for (const call of files.endedCalls())
    if (batch.push(call) === CALLS_AT_ONCE) {
      await forEachConcurrently(batch.splice(0), CALLS_AT_ONCE, judge);
      await yieldIfDue();
    }
  await forEachConcurrently(batch, CALLS_AT_ONCE, judge);
  return verdicts;
};
