/** Tracks which items have finished, and on which input, from the log that the scripts write. */
import type { Execution } from './log.ts';
import type { Shape } from './project.ts';

export class FinishedItems {
  private readonly shape: Shape;
  /** The input of each item whose last execution has succeeded. */
  private readonly inputs = new Map<string, string>();

  constructor(shape: Shape) {
    this.shape = shape;
  }

  isRepeatedBy({ step, name, input }: Execution): boolean {
    return this.inputs.get(`${step} ${name}`) === input;
  }

  /** An interruption may come after a script has ended, but before its result is stored. */
  forget({ step, name }: Execution): void {
    this.inputs.delete(`${step} ${name}`);
  }

  /** An interrupted rerun may have started any item, and left no line in the log. */
  forgetAll(): void {
    this.inputs.clear();
  }

  note({ step, name, input, hasSucceeded }: Execution): void {
    if (hasSucceeded) this.inputs.set(`${step} ${name}`, input);
    else this.inputs.delete(`${step} ${name}`);
    if (step !== 'first' || !this.shape.declares) return;
    // The next step takes a rewritten declared file for a new input, even if its content is equal.
    this.inputs.delete(this.shape.steps.includes('later') ? `later ${name}` : 'gather all');
  }
}
