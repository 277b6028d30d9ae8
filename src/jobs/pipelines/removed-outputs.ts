/**
 * Keeps the `--makes` paths of removed items out of a gather. `{}` holds only current results, but
 * a command such as `multiqc qc` reads whatever is in the directory that it names.
 */
import { relative, resolve } from 'node:path';
import type { MadePath } from '../../base/records/items/item.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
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
  /** The declared paths of the removed items, with absolute names. */
  private readonly removed: readonly MadePath[];
  /** Whether each path that a command covers is in the way. */
  private readonly verdicts = new Map<MadePath, boolean>();

  constructor(context: ScanContext, removed: readonly MadePath[]) {
    this.context = context;
    this.removed = removed;
  }

  async admits(item: StepItem): Promise<boolean> {
    const { scope, isTouch, fileWords, persist } = this.context;
    if (this.removed.length === 0) return true;
    const accepts = isTouch && isInScope(scope, item);
    const words = fileWords({ ...item, path: item.name }) ?? [];
    let isAdmitted = true;
    for (const made of this.removed.filter((each) => words.some((word) => covers(word, each)))) {
      const known = this.verdicts.get(made);
      const mayChange = known === undefined || (known && accepts);
      const isInWay = mayChange ? await persist(() => this.isInWay(made, accepts)) : known;
      this.verdicts.set(made, isInWay);
      if (isInWay) isAdmitted = false;
    }
    if (!isAdmitted) this.withheld.push(item);
    return isAdmitted;
  }

  /** Says why items were withheld, if any were. */
  problems(): Problem[] {
    const inWay = [...this.verdicts].flatMap(([{ name }, isInWay]) => (isInWay ? name : []));
    const paths = [...new Set(inWay)].map((path) => escapeRawBytes(relative('.', path)));
    if (paths.length === 0) return [];
    const text =
      `the gather would also read output of items that are no longer selected: ${namesText(paths)}; ` +
      'move it away, or accept it by running the gather once with --touch';
    return [problem('failed', text)];
  }

  /** `--touch` accepts a path by storing a list with its record, which is then found by its digest. */
  private async isInWay(made: MadePath, accepts: boolean): Promise<boolean> {
    const { directory, storage } = this.context;
    if ((await checkDeclaredPath({ name: made.name })) === 'missing') return false;
    const entry = { accepted: { ...made, name: relative('.', made.name) } };
    const digest = await storeList(accepts ? storage : null, [entry]);
    if (accepts) return false;
    const own = storage ?? (await findStorage(directory));
    return own === null || (await readStepList(own, digest)) === null;
  }
}
