/**
 * Keeps old output (old-outputs.ts) out of a gather. `{}` holds only current results, but a command
 * such as `multiqc qc` reads whatever is in the directory that it or its script names.
 */
import { hash } from 'node:crypto';
import { dirname, relative, resolve } from 'node:path';
import type { MadePath } from '../../base/records/items/item.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { shellWords } from '../../base/strings/words.ts';
import { checkDeclaredPath } from '../../host/inputs/paths/made-paths.ts';
import { isInScope } from '../../runner/ledger/rules/scope.ts';
import type { NamedPath } from '../../runner/template/file-words.ts';
import { patternMatcher } from '../../runner/template/wildcards.ts';
import { isCoordination, resolveFinalLink } from '../reader/locate.ts';
import { findJob } from '../reader/open.ts';
import type { Problem } from '../reader/step-record.ts';
import type { ScanContext } from './following.ts';
import type { StepItem } from './items.ts';
import { readStepList, storeList, type StepStorage } from './lists.ts';
import { namesText, problem } from './problems.ts';
import type { UsesColumn } from './used-columns.ts';

type State = 'gone' | 'accepted' | 'in-way';

/** Unlike `mv`, this keeps files of the same name apart. */
const MOVE_AWAY = ['tar', '-rf', 'old-output.tar', '--remove-files', '--'];
const PATHS_PER_COMMAND = 100;
const OWN_OUTPUT: ReadonlySet<NamedPath['exemption']> = new Set(['declared', 'common', 'written']);

/** Whether a word stands for the declared path, for a directory above it, or for a part of it. */
const covers = ({ name, pattern, exemption }: NamedPath, made: MadePath): boolean => {
  if (exemption !== undefined && exemption !== 'shared') return false;
  const depth = made.directory === undefined ? undefined : made.name.split('/').length;
  return [name, pattern?.text ?? name].some((text) =>
    patternMatcher(resolve(text).split('/').slice(0, depth).join('/'))(made.name),
  );
};

const findStorage = async (dir: string): Promise<StepStorage | null> => {
  const job = isCoordination(dir) ? await findJob(resolveFinalLink(dir)) : null;
  return job && { directory: job.directory, epoch: job.view.epoch };
};

export class RemovedOutputs {
  /** The items that do not run, because they would read such a path. */
  readonly withheld: StepItem[] = [];
  private readonly context: ScanContext;
  /** The paths that no gather should read, with absolute names. */
  private readonly removed: readonly MadePath[];
  private readonly scriptsMention: UsesColumn;
  /** The state of each path that a command covers. */
  private readonly states = new Map<MadePath, State>();

  constructor(context: ScanContext, removed: readonly MadePath[], scriptsMention: UsesColumn) {
    this.context = context;
    this.removed = removed;
    this.scriptsMention = scriptsMention;
  }

  /**
   * Returns the item to run, or null if old output is in its way. Accepted output becomes part of
   * the item's identity, so that the gather runs again once that output is gone.
   */
  async admit(item: StepItem): Promise<StepItem | null> {
    const { scope, isTouch, fileWords, persist } = this.context;
    const accepts = isTouch && isInScope(scope, item);
    const words = fileWords({ ...item, path: item.name }) ?? [];
    // A deleted job may have left the gather's own output, too.
    const own = words.filter(({ exemption }) => OWN_OUTPUT.has(exemption));
    const accepted = new Set<string>();
    let isAdmitted = true;
    for (const made of this.removed) {
      if (own.some(({ name }) => resolve(name) === made.name)) continue;
      if (!words.some((word) => covers(word, made)) && !this.isInScriptsDirectory(made)) continue;
      const known = this.states.get(made);
      const mayChange = known === undefined || (known === 'in-way' && accepts);
      const state = mayChange ? await persist(() => this.stateOf(made, accepts)) : known;
      this.states.set(made, state);
      if (state === 'in-way') isAdmitted = false;
      if (state === 'accepted') accepted.add(relative('.', made.name));
    }
    if (!isAdmitted) this.withheld.push(item);
    if (!isAdmitted || accepted.size === 0) return isAdmitted ? item : null;
    const { idWith: _, ...rest } = item;
    return { ...rest, id: hash('sha256', JSON.stringify([item.id, ...[...accepted].toSorted()])) };
  }

  /** Says why items were withheld, if any were, and suggests commands that clear the way. */
  conclude(): Problem[] {
    const inWay = [...this.states].flatMap(([{ name }, state]) => (state === 'in-way' ? name : []));
    const paths = [...new Set(inWay)].map((path) => relative('.', path));
    if (paths.length === 0) return [];
    const command = shellWords([...MOVE_AWAY, ...paths.slice(0, PATHS_PER_COMMAND)]);
    const names = namesText(paths.map((path) => escapeRawBytes(path)));
    const text = `the gather may also read output that is no longer current: ${names}`;
    this.context.warn(text, {
      isVerdict: true,
      remedies: [`to move it into an archive: ${command}`],
      suggestions: [
        { purpose: 'keep', label: 'to let the next run read it', options: ['--touch'] },
      ],
    });
    return [problem('failed', text)];
  }

  private isInScriptsDirectory({ name }: MadePath): boolean {
    const directories = dirname(relative('.', name)).split('/');
    return directories.some((each) => !each.startsWith('.') && this.scriptsMention(each));
  }

  /** `--touch` accepts a path by storing a list with its record, which is then found by its digest. */
  private async stateOf(made: MadePath, accepts: boolean): Promise<State> {
    const { directory, storage } = this.context;
    if ((await checkDeclaredPath({ name: made.name })) === 'missing') return 'gone';
    const entry = { accepted: { ...made, name: relative('.', made.name) } };
    const digest = await storeList(accepts ? storage : null, [entry]);
    if (accepts) return 'accepted';
    const own = storage ?? (await findStorage(directory));
    return own === null || (await readStepList(own, digest)) === null ? 'in-way' : 'accepted';
  }
}
