/** The I/O interfaces that `gc` uses, and its plan: the ordered list of steps to perform. */
import type { CollectionBudget } from '../../host/fs/collect.ts';
import type { JobPorts } from '../reader/open.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import type { Collection } from '../../base/records/generated/collection.ts';

export interface CollectionPorts extends JobPorts<SharedDirectory> {
  /** The output directory, or null to leave the attempts' staging files in it untouched. */
  readonly output: Pick<SharedDirectory, 'listFresh' | 'hostPath'> | null;
  /**
   * Removes a file or a tree, given its path on this host. `budget` limits how many files a
   * collection may remove and for how long, and records the successes and failures.
   */
  readonly removeTree: (path: string, budget: CollectionBudget) => Promise<void>;
}

type Action = Collection['actions'][number];

/** Resolves to 'skipped' if the step did not remove its file. */
type Step = () => Promise<'skipped' | void>;

/**
 * Steps run in order, and an exception aborts the collection. A removal can therefore rely on the
 * success of earlier steps, such as one that locks out stalled masters.
 */
export class CollectionPlan {
  readonly ports: CollectionPorts;
  readonly budget: CollectionBudget;
  /** The steps to report to the user. After `perform`, only those that were completed. */
  actions: Action[] = [];
  readonly #steps: { readonly step: Step; readonly action: Action | undefined }[] = [];

  constructor(ports: CollectionPorts, budget: CollectionBudget) {
    this.ports = ports;
    this.budget = budget;
  }

  /** Adds a step. `action` describes it in the report; a step without one is not reported. */
  add(step: Step, action?: Action): void {
    this.#steps.push({ step, action });
    if (action !== undefined) this.actions.push(action);
  }

  /**
   * Adds a step that removes a path in the coordination directory. `kind` labels it in the report:
   * 'sweep' for a leftover file, or 'collect' for the remains of a retired job.
   */
  remove(shared: SharedPath, kind: Action['kind'] = 'sweep'): void {
    const path = this.ports.directory.hostPath(shared);
    this.add(() => this.ports.removeTree(path, this.budget), { kind, path });
  }

  async perform(): Promise<void> {
    const { budget } = this;
    this.actions = [];
    for (const { step, action } of this.#steps) {
      const [removedBefore, failuresBefore] = [budget.removed, budget.failures.length];
      const isSkipped = (await step()) === 'skipped';
      const isOverBudget = budget.ended && action?.kind !== 'retire';
      const hasFailed = budget.failures.length > failuresBefore && budget.removed === removedBefore;
      if (action !== undefined && !isSkipped && !isOverBudget && !hasFailed)
        this.actions.push(action);
    }
  }
}
