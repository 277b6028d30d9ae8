/** Draws the edits of a history. They depend only on the seed, never on what flockstep does. */
import type { SeededRandom } from '../../../src/testing/sim/random.ts';
import {
  INITIAL_STATE,
  SAMPLES,
  selectedSamples,
  type Sample,
  type Shape,
  type State,
} from './project.ts';

/** These leave the state as it is. */
const FILE_OPERATIONS = [
  'delete a declared file',
  'edit a declared file',
  'drop empty directories',
  'copy the project',
  'clone the project',
] as const;

export const EDIT_KINDS = [
  'edit the script',
  'edit the script of a later step',
  'edit the helper',
  'edit the command line',
  'edit a row',
  'edit a data file',
  'add a sample',
  'remove a sample',
  'add a file under the wildcard',
  'remove a file under the wildcard',
  'rebuild the index',
  'change the variable',
  'break the script',
  'fix the script',
  'undo',
  ...FILE_OPERATIONS,
] as const;

export type EditKind = (typeof EDIT_KINDS)[number];

export interface Edit {
  readonly kind: EditKind;
  /** The state after the edit. */
  readonly state: State;
}

export interface Round {
  readonly edits: readonly Edit[];
  /** Whether the user interrupts the first run that starts a command. */
  readonly isInterrupted: boolean;
}

/** Most rounds have one edit, because a rerun for one edit hides that another went unnoticed. */
const EDITS_PER_ROUND = [1, 1, 1, 2, 3];

const isFileOperation = (kind: EditKind): boolean => FILE_OPERATIONS.some((each) => each === kind);

class Editor {
  private readonly shape: Shape;
  private readonly random: SeededRandom;
  private state = INITIAL_STATE;
  private readonly undoable: State[] = [];
  /** No kind is drawn again until the others have had their turn. */
  private deck: EditKind[] = [];
  private version = 1;

  constructor(shape: Shape, random: SeededRandom) {
    this.shape = shape;
    this.random = random;
  }

  drawRound(): Round {
    const edits: Edit[] = [];
    // Most invariants concern a job that can succeed, so the script does not stay broken for long.
    if (this.state.failing.length > 0 && this.random.chance(0.7))
      edits.push(this.apply('fix the script'));
    const count = this.random.pick(EDITS_PER_ROUND);
    while (edits.length < count) edits.push(this.apply(this.drawKind()));
    return { edits, isInterrupted: this.random.chance(0.2) };
  }

  private drawKind(): EditKind {
    if (!this.deck.some((kind) => this.isPossible(kind))) this.deck = [...EDIT_KINDS];
    const drawn = this.random.pick(this.deck.filter((kind) => this.isPossible(kind)));
    this.deck = this.deck.filter((kind) => kind !== drawn);
    return drawn;
  }

  private isPossible(kind: EditKind): boolean {
    const { shape, state } = this;
    const conditions: Partial<Record<EditKind, boolean>> = {
      'edit the script of a later step': shape.steps.length > 1,
      'edit a row': shape.source !== 'directory',
      'add a sample': state.selected.length < SAMPLES.length,
      'remove a sample': state.selected.length > 1,
      'add a file under the wildcard': shape.hasWildcard,
      'remove a file under the wildcard': shape.hasWildcard && this.withSpareLanes().length > 0,
      'rebuild the index': shape.hasIndex,
      'change the variable': shape.hasVariable,
      'break the script': state.failing.length === 0,
      'fix the script': state.failing.length > 0,
      undo: this.undoable.length > 0,
      'delete a declared file': shape.declares,
      'edit a declared file': shape.declares,
    };
    return conditions[kind] ?? true;
  }

  private apply(kind: EditKind): Edit {
    const before = this.state;
    this.version += 1;
    this.state = { ...before, ...this.changeOf(kind) };
    if (kind !== 'undo' && !isFileOperation(kind)) this.undoable.push(before);
    return { kind, state: this.state };
  }

  private changeOf(kind: EditKind): Partial<State> {
    const { shape, random, version } = this;
    const { scripts, selected, doses } = this.state;
    const name = random.pick(selected);
    switch (kind) {
      case 'edit the script':
        return { scripts: { ...scripts, first: version } };
      case 'edit the script of a later step':
        return { scripts: { ...scripts, [random.pick(shape.steps.slice(1))]: version } };
      case 'edit the helper':
        return { helper: version };
      case 'edit the command line':
        return { mode: version };
      case 'edit a row':
        return shape.source === 'values'
          ? { doses: [...doses.slice(-1).filter(() => random.chance(0.5)), version] }
          : this.changeSample(name, () => ({ dose: version }));
      case 'edit a data file':
        return this.changeSample(name, () => ({ data: version }));
      case 'add a sample': {
        const added = random.pick(SAMPLES.filter((each) => !selected.includes(each)));
        return { selected: selected.toSpliced(random.below(selected.length + 1), 0, added) };
      }
      case 'remove a sample':
        return { selected: selected.filter((each) => each !== name) };
      case 'add a file under the wildcard':
        return this.changeSample(name, ({ lanes }) => ({ lanes: lanes + 1 }));
      case 'remove a file under the wildcard':
        return this.changeSample(random.pick(this.withSpareLanes()).name, ({ lanes }) => ({
          lanes: lanes - 1,
        }));
      case 'rebuild the index':
        return { index: version };
      case 'change the variable':
        return { rate: version };
      case 'break the script':
        return { failing: selected.filter((each) => each === name || random.chance(0.3)) };
      case 'fix the script':
        return { failing: [] };
      case 'undo':
        return this.undoable.pop() ?? {};
      case 'delete a declared file':
      case 'edit a declared file':
      case 'drop empty directories':
      case 'copy the project':
      case 'clone the project':
        return {};
    }
  }

  private withSpareLanes(): Sample[] {
    return selectedSamples(this.state).filter(({ lanes }) => lanes > 1);
  }

  private changeSample(name: string, change: (sample: Sample) => Partial<Sample>): Partial<State> {
    const samples = this.state.samples.map((sample) =>
      sample.name === name ? { ...sample, ...change(sample) } : sample,
    );
    return { samples };
  }
}

/** The edits that precede each of `count` runs of the pipeline. */
export const drawRounds = (shape: Shape, random: SeededRandom, count: number): Round[] => {
  const editor = new Editor(shape, random);
  return Array.from({ length: count }, () => editor.drawRound());
};
