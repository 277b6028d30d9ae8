/**
 * Applies `PathRule` to the attempts of one job. The reason that the rule returns for a path decides the
 * verdict on its attempt, and is also the reason that the user reads.
 */
import type { FoundPath, PathKind } from '../../../base/ports/inputs.ts';
import type { ComparedPath } from '../../../base/records/items/item.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import { EXPANDED } from '../../../base/template/shell/syntax.ts';
import type { Doubts, RerunVerdict } from '../../ledger/rules/rerun-verdict.ts';
import { classOf, type ClassifiedPath, type Reason } from './path-classes.ts';
import { isWithin, PathRule } from './path-rule.ts';

/** The last attempt of an item, compared with the files that are there now. */
export interface ComparedAttempt extends RerunVerdict {
  readonly isDone: boolean;
  /** The item is in the selection, so its doubts concern the user. */
  readonly isSelected: boolean;
  readonly revision: number;
  readonly differing: readonly ComparedPath[];
  /** The unchanged paths that `PathRule` must still classify. */
  readonly same: readonly ComparedPath[];
  readonly missing: readonly ComparedPath[];
}

/** Paths of these kinds are classified from the command line alone, so attempts do not record them. */
const OF_LINE: ReadonlySet<PathKind | null> = new Set([
  'input',
  'program',
  'shared',
  'declared',
  'common',
  'written',
  'working-directory',
  'expanded',
  'searched',
] as const);

const classified = (name: string, reason: Reason): ClassifiedPath => ({
  name: escapeRawBytes(name.replaceAll(EXPANDED, '$…')),
  reason,
});

export class JobPaths {
  private readonly rule: PathRule;
  /** The paths that the rule has taken for output or has doubted, although an attempt has recorded them. */
  private readonly exceptions = new Map<string, Reason>();
  private readonly undeclared = new Set<string>();

  /** By default, the job has had no attempt. */
  constructor(rule = new PathRule()) {
    this.rule = rule;
  }

  /** Takes paths that an attempt has not recorded as inputs, because `--makes` declared them at that time. */
  noteUndeclared(names: readonly string[]): void {
    for (const name of names) this.undeclared.add(name);
  }

  /** Call this once the rule has noted all attempts. */
  verdictOn(attempt: ComparedAttempt): RerunVerdict & Doubts {
    const { token, isDone, isSelected, revision, differing, same, missing } = attempt;
    const edited = new Set(attempt.edited);
    const doubted = new Set<string>();
    const unlisted = new Set<string>();
    for (const path of [...differing, ...same]) {
      const differs = differing.includes(path);
      const reason = this.rule.judge(path, differs, revision);
      const name = escapeRawBytes(path.name);
      if (reason === 'edited' || (differs && classOf(reason) === 'compared')) edited.add(name);
      if (!isDone) continue;
      if (reason === 'doubted') doubted.add(name);
      if (reason === 'large-directory') unlisted.add(name);
      if (isSelected && (reason === 'doubted' || reason === 'created'))
        this.exceptions.set(path.name, reason);
    }
    const gone = isDone ? this.rule.inputsAmong(missing).map((name) => escapeRawBytes(name)) : [];
    return { token, edited: [...edited], doubted: [...doubted], unlisted: [...unlisted], gone };
  }

  /** Whether the commands of the job write the path. Call this after the verdicts. */
  isOutput(name: string): boolean {
    return this.rule.isCreated(name) || this.exceptions.get(name) === 'created';
  }

  /**
   * Gives each path its reason, and leaves out the words that are no paths. Call this after the verdicts.
   * `keepsResults` says that results of today's command are kept, which need a record of the path.
   *
   * Invariant: an edit of a path whose class is "compared" makes a result outdated.
   */
  classify(paths: readonly FoundPath[], keepsResults = false): ClassifiedPath[] {
    return paths.flatMap(({ name, place, kind, similar = [] }) => {
      if (kind !== null && OF_LINE.has(kind)) return classified(name, kind);
      if (this.isOutput(name)) return classified(name, 'created');
      const unknown = similar.filter((each) => !this.isOutput(each));
      if ((kind ?? 'absent') === 'absent' && unknown.length > 0)
        return classified(`${name}.*`, 'prefix');
      if (kind === null) return [];
      const shown = kind.endsWith('directory') ? `${name}/` : name;
      if (kind !== 'file' && kind !== 'directory') return classified(shown, kind);
      const exception = this.exceptions.get(name);
      if (exception !== undefined) return classified(shown, exception);
      const lacksRecord =
        keepsResults &&
        (place === undefined ? !this.rule.isRecorded(name) : isWithin(this.undeclared, name));
      return [
        classified(shown, lacksRecord ? 'unrecorded' : kind),
        ...unknown.map((each) => classified(each, 'like-output')),
      ];
    });
  }
}
