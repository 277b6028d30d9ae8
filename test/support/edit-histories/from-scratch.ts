/** Computes a project's results with a plain loop in a new directory, without flockstep. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readFiles, updateFiles, type Files } from './files.ts';
import { takeExecutions } from './log.ts';
import {
  commandOf,
  declaredPath,
  filesOf,
  selectedSamples,
  type Shape,
  type State,
  type Step,
} from './project.ts';

interface Item {
  readonly name: string;
  /** The value of each placeholder. */
  readonly values: Readonly<Record<string, string>>;
}

export interface Result extends Item {
  readonly input: string;
  readonly hasSucceeded: boolean;
  readonly stdout: string;
  /** The files in `{out}`, and `stdout`. */
  readonly files: Files;
  readonly declared: Files;
}

export interface StepResults {
  /** In input order. An item whose input could not be computed is absent. */
  readonly results: readonly Result[];
  readonly hasAllInputs: boolean;
}

export type Computation = ReadonlyMap<Step, StepResults>;

export const isComplete = ({ results, hasAllInputs }: StepResults): boolean =>
  hasAllInputs && results.every(({ hasSucceeded }) => hasSucceeded);

/** The results as they appear in an export, or in the input directory of a gather. */
export const treeOf = (results: readonly Result[]): Files =>
  new Map(
    results.flatMap(({ name, files }) =>
      [...files].map(([path, text]) => [`${name}/${path}`, text] as const),
    ),
  );

const firstItems = ({ source }: Shape, state: State): Item[] => {
  if (source === 'directory')
    return state.selected
      .toSorted()
      .map((name) => ({ name, values: { '': `data/${name}`, '/': name } }));
  if (source === 'values')
    return state.selected.flatMap((name) =>
      state.doses.map((dose) => ({ name: `${name} ${dose}`, values: { 1: name, 2: `${dose}` } })),
    );
  return selectedSamples(state).map(({ name, dose }) => ({
    name: source === 'table' ? `${name} ${dose}` : name,
    values: { sample: name, dose: `${dose}` },
  }));
};

const expand = (template: string, values: Item['values']): string =>
  template.replaceAll(/\{(.*?)\}/g, (placeholder, key: string) => values[key] ?? placeholder);

class Loop {
  private readonly directory: string;
  private readonly shape: Shape;
  private readonly state: State;

  constructor(directory: string, shape: Shape, state: State) {
    this.directory = directory;
    this.shape = shape;
    this.state = state;
  }

  compute(step: Step, earlier: StepResults): StepResults {
    const hasAllInputs = isComplete(earlier);
    if (step === 'first') {
      const items = firstItems(this.shape, this.state);
      return { hasAllInputs, results: items.map((item) => this.execute(step, item)) };
    }
    if (step === 'later') {
      const items = earlier.results
        .filter(({ hasSucceeded }) => hasSucceeded)
        .map((result) => this.withInput(result, result.files));
      return { hasAllInputs, results: items.map((item) => this.execute(step, item)) };
    }
    if (!hasAllInputs) return { hasAllInputs, results: [] };
    const item = this.withInput({ name: 'all', values: {} }, treeOf(earlier.results));
    return { hasAllInputs, results: [this.execute(step, item)] };
  }

  private withInput({ name, values }: Item, files: Files): Item {
    const input = mkdtempSync(join(this.directory, 'in-'));
    updateFiles(input, new Map(), files);
    return { name, values: { ...values, '': input } };
  }

  private execute(step: Step, { name, values }: Item): Result {
    const { directory, shape, state } = this;
    const out = mkdtempSync(join(directory, 'out-'));
    const log = join(directory, 'log');
    const template = step === 'first' ? declaredPath(shape) : null;
    const declared = template === null ? [] : [expand(template, values)];
    for (const path of declared) mkdirSync(dirname(join(directory, path)), { recursive: true });
    const command = expand(commandOf(shape, state, step), { ...values, out });
    const { status, stdout, stderr } = spawnSync('sh', ['-c', command], {
      cwd: directory,
      env: { PATH: process.env['PATH'], LC_ALL: 'C', LOG: log, RATE: `${state.rate}` },
      encoding: 'utf8',
    });
    const [execution] = takeExecutions(log);
    if (execution === undefined || stderr !== '') throw new Error(`${command}: ${stderr}`);
    const made = status === 0 ? declared : [];
    return {
      name,
      values,
      input: execution.input,
      hasSucceeded: status === 0,
      stdout,
      files: new Map([...readFiles(out), ['stdout', stdout]]),
      declared: new Map(made.map((path) => [path, readFileSync(join(directory, path), 'utf8')])),
    };
  }
}

/** Runs every step in a temporary directory under `parent`. */
export const computeFromScratch = (parent: string, shape: Shape, state: State): Computation => {
  const directory = mkdtempSync(join(parent, 'scratch-'));
  updateFiles(directory, new Map(), filesOf(shape, state));
  const loop = new Loop(directory, shape, state);
  const computation = new Map<Step, StepResults>();
  let earlier: StepResults = { results: [], hasAllInputs: true };
  for (const step of shape.steps) {
    earlier = loop.compute(step, earlier);
    computation.set(step, earlier);
  }
  rmSync(directory, { recursive: true });
  return computation;
};
