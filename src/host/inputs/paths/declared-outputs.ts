/** Applies `--makes` and `--clean` of one command line to its items. */
import { resolve } from 'node:path';
import { errnoOf, isFlockstepError } from '../../../base/errors/errors.ts';
import type {
  AttemptControl,
  ConflictOf,
  FindMade,
  PreparedPaths,
} from '../../../base/ports/inputs.ts';
import { NOT_RUN } from '../../../base/ports/store.ts';
import type { DeclaredOutput } from '../../../base/records/generated/declared-output.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import { printable } from '../../../base/strings/words.ts';
import type { ItemValues } from '../../../base/template/command-words.ts';
import {
  declaredPathsOf,
  type DeclaredPath,
  type DeclaredPaths,
} from '../../../base/template/declared-paths.ts';
import { commandExpander, type CommandValues } from '../../../base/template/expansion.ts';
import { fileWordsOf, type FileWords } from '../../../base/template/file-words.ts';
import type { CommandSource } from '../../../base/template/template.ts';
import { exactEnvironment } from '../../process/raw-bytes.ts';
import { PathValues } from '../named-files.ts';
import { whyNotCleaned, type Protected } from './clean-paths.ts';
import { nextYoursName } from './kept-copies.ts';
import { watchDeclared } from './made-paths.ts';
import {
  actionOn,
  clearOldOutput,
  whyKept,
  type Action,
  type Cleared,
  type OldOutput,
} from './old-output.ts';
import type { OutputRecords } from './output-records.ts';
import { isOwn, ownershipOf, recordAttempt, type Evidence } from './ownership.ts';
import { cachedLstat, holdsNothing, readTree } from './trees.ts';

/** The item's input and its values, any of which may be a path. */
export const inputsOf = ({ path, parameters }: ItemValues): string[] =>
  [path, ...valuesOf(parameters).map(({ value }) => value)].filter((text) => text !== '');

/** What a run would do to a declared path before the command. */
export interface PlannedAction {
  readonly path: string;
  readonly action: Exclude<Action, 'none'>;
  readonly keptAs?: string;
  readonly reason?: string;
}

interface Refusal {
  readonly refusal: string;
}

export type Plan = Refusal | { readonly actions: readonly PlannedAction[] };

interface Examined {
  readonly paths: readonly DeclaredPath[];
  /** One for each of the item's own paths, however many declarations give it. */
  readonly outputs: readonly OldOutput[];
  readonly notice?: string | undefined;
}

const foundBy = (old: OldOutput, action: Action): DeclaredOutput['found'] => {
  if (holdsNothing(old.tree) || action === 'delete' || action === 'move') return 'nothing';
  const isCopied = action === 'copy' && old.isCreated && old.tree?.get('.')?.isFile() === true;
  return isOwn(old) || isCopied ? 'own' : 'foreign';
};

const refused = (why: string): Refusal => ({ refusal: NOT_RUN + escapeRawBytes(why) });

export class DeclaredOutputs {
  private readonly pathsOf: DeclaredPaths;
  private readonly values = new PathValues();
  private readonly searched = new Set<string>();
  private readonly wordsOf: FileWords;
  private readonly expand: ReturnType<typeof commandExpander>;
  /** What `--clean` must leave for every item. Null without that option. */
  private readonly kept: Protected | null;

  constructor(line: CommandSource, kept: Protected | null) {
    const here = process.cwd();
    const { namesFile } = this.values;
    this.pathsOf = declaredPathsOf(line, here);
    this.wordsOf = fileWordsOf(line, { environment: { ...exactEnvironment() }, here }, namesFile);
    this.expand = commandExpander(line, namesFile);
    this.kept = kept;
  }

  get cleans(): boolean {
    return this.kept !== null;
  }

  /** Says what `prepare` would do. It changes nothing. */
  async plan(item: CommandValues, records: OutputRecords, conflictOf?: ConflictOf): Promise<Plan> {
    const examined = await this.examine(item, records, conflictOf);
    if ('refusal' in examined) return examined;
    const actions: PlannedAction[] = [];
    for (const old of this.toClear(examined)) {
      const action = await actionOn(old, this.cleans);
      if (action === 'none') continue;
      const isKept = action === 'move' || action === 'copy';
      actions.push({
        path: escapeRawBytes(old.path),
        action,
        ...(isKept && { keptAs: escapeRawBytes(await nextYoursName(old.path)) }),
        ...(action !== 'delete' && { reason: whyKept(old, action) }),
      });
    }
    return { actions };
  }

  /** Implements `InputPort.prepareDeclared`. */
  async prepare(
    item: CommandValues,
    records: OutputRecords,
    conflictOf?: ConflictOf,
    control: AttemptControl = { isWanted: async () => true, warn: () => undefined },
  ): Promise<PreparedPaths | null> {
    const examined = await this.examine(item, records, conflictOf);
    if ('refusal' in examined) return refused(examined.refusal);
    const expansion = await this.values.lookUp(() => this.expand(item));
    if ('refusal' in expansion) return expansion;
    const { paths, outputs, notice } = examined;
    const found = new Map<string, DeclaredOutput['found']>();
    const allCleared: Cleared[] = [];
    for (const old of this.toClear(examined)) {
      const cleared = await this.clear(old, records, control);
      if (cleared === null || 'refusal' in cleared) return cleared;
      found.set(old.path, foundBy(old, cleared.action));
      allCleared.push(cleared);
    }
    const watched = await watchDeclared(paths, {
      workdir: expansion.directory,
      read: inputsOf(item).map((text) => resolve(text)),
      isForeign: (path) => found.get(path) === 'foreign',
    });
    if ('refusal' in watched) return refused(watched.refusal);
    // A master that has lost the lease must not replace the records of the next holder.
    if (!(await control.isWanted())) return null;
    const ends = await Promise.all(
      outputs.map((old) =>
        recordAttempt(old, found.get(old.path) ?? 'nothing', this.evidenceFor(item, records)),
      ),
    );
    const recordEnd = async (): Promise<void> => {
      for (const { afterCommand } of allCleared) await afterCommand?.(false);
      await Promise.all(ends.map((end) => end()));
    };
    const findMade: FindMade = async (isAtLimit) => {
      const made = await watched.findMade(isAtLimit);
      if ('made' in made && !isAtLimit)
        for (const { afterCommand } of allCleared) await afterCommand?.(true);
      return made;
    };
    return { findMade, recordEnd, ...(notice !== undefined && { notice }) };
  }

  /** Null if the command is not going to start. */
  private async clear(
    old: OldOutput,
    records: OutputRecords,
    { isWanted, warn }: AttemptControl,
  ): Promise<Cleared | Refusal | null> {
    const { cleans, searched } = this;
    try {
      return await clearOldOutput(old, {
        cleans,
        searched,
        keyOf: (path) => records.keyOf(path),
        isWanted,
        warn: (text) => warn(printable(escapeRawBytes(text))),
      });
    } catch (error) {
      const errno = errnoOf(isFlockstepError(error) ? error.cause : error);
      if (errno === undefined) throw error;
      if (!cleans)
        return refused(`${old.path} (--makes) was edited, and no copy of it can be kept: ${errno}`);
      return refused(`--clean cannot ${isOwn(old) ? 'remove' : 'move'} ${old.path}: ${errno}`);
    }
  }

  private evidenceFor(item: CommandValues, records: OutputRecords): Evidence {
    const lacksSource = async (): Promise<boolean> => {
      const named = await this.values.lookUp(() => this.wordsOf(item));
      for (const { name, exemption, isLikePath } of named ?? []) {
        const isSource =
          exemption === 'input' || (exemption === undefined && (isLikePath || name.includes('*')));
        if (isSource && (await cachedLstat(name)) === null) return true;
      }
      return false;
    };
    return { records, lacksSource };
  }

  /** With `--clean`, a path below another declared path goes with that one. */
  private toClear({ outputs }: Examined): readonly OldOutput[] {
    const isInner = ({ path }: OldOutput): boolean =>
      outputs.some((outer) => resolve(path).startsWith(`${resolve(outer.path)}/`));
    return this.cleans ? outputs.filter((old) => !isInner(old)) : outputs;
  }

  /** Looks at all paths of the item, so that a refusal comes before any of them is changed. */
  private async examine(
    item: CommandValues,
    records: OutputRecords,
    conflictOf: ConflictOf | undefined,
  ): Promise<Examined | Refusal> {
    const paths = this.pathsOf(item);
    const unfit = paths.find(({ refusal }) => refusal !== undefined)?.refusal;
    if (unfit !== undefined) return { refusal: unfit };
    const outputs = new Map<string, OldOutput>();
    let notice: string | undefined;
    for (const declared of paths.filter(({ kind }) => kind === 'own')) {
      const { template, path, isAstray } = declared;
      if (this.cleans && isAstray === true)
        return {
          refusal: `--clean: a value turns ${template} into ${path}, which is not the item's own`,
        };
      const tree = await readTree(path);
      const exists = tree?.size !== 0;
      const conflict = exists ? await conflictOf?.(declared) : null;
      if (conflict && 'refusal' in conflict) return conflict;
      notice ??= conflict?.notice;
      const isInput = exists && inputsOf(item).some((text) => resolve(text) === resolve(path));
      const evidence = { ...this.evidenceFor(item, records), isInput, earlier: conflict?.earlier };
      const old = { path, tree, ...(await ownershipOf(path, tree, evidence)) };
      outputs.set(resolve(path), old);
      if (this.kept === null || !exists) continue;
      const named = (await this.values.lookUp(() => this.wordsOf(item))) ?? [];
      const refusal = await whyNotCleaned({ ...declared, ...old }, { paths, named }, this.kept);
      if (refusal !== null) return { refusal };
    }
    return { paths, outputs: [...outputs.values()], notice };
  }
}
