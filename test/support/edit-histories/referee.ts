/** Runs the user's calls of flockstep, and checks each against a computation from scratch. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { stepOf } from './advice.ts';
import { FinishedItems } from './finished-items.ts';
import { computeFromScratch, type Computation, type StepResults } from './from-scratch.ts';
import { INITIAL_STATE, type Shape, type State, type Step } from './project.ts';
import { checkReader, checkRun, type Reader, type Success } from './readers.ts';
import type { Call, Outcome, Terminal } from './terminal.ts';
import type { Workspace } from './workspace.ts';

export const WORK_LEFT = 75;

export class Referee {
  /** Whether the next run that starts a command is interrupted. */
  interruptsNextRun = false;
  private readonly base: string;
  private readonly shape: Shape;
  private readonly terminal: Terminal;
  private readonly workspace: Workspace;
  private readonly finished: FinishedItems;
  private readonly computations = new Map<string, Computation>();
  /** The state at the last run of the first step. */
  private lastRun = INITIAL_STATE;

  constructor(base: string, shape: Shape, terminal: Terminal, workspace: Workspace) {
    this.base = base;
    this.shape = shape;
    this.terminal = terminal;
    this.workspace = workspace;
    this.finished = new FinishedItems(shape);
  }

  expected(step: Step): StepResults {
    const state = this.visibleState();
    const key = JSON.stringify(state);
    const computation =
      this.computations.get(key) ?? computeFromScratch(this.base, this.shape, state);
    this.computations.set(key, computation);
    return computation.get(step)!;
  }

  areAllEditsVisible(): boolean {
    return isDeepStrictEqual(this.visibleState(), this.workspace.state);
  }

  async run(call: Call): Promise<Outcome> {
    const { terminal, finished } = this;
    const step = stepOf(call);
    if (step === 'first') this.lastRun = this.workspace.state;
    const outcome = await (this.interruptsNextRun
      ? terminal.interrupt(call)
      : terminal.flockstep(call));
    const isPlain = !call.words.includes('--rerun');
    const repeated = outcome.executions.filter((each) => isPlain && finished.isRepeatedBy(each));
    assert.deepEqual(repeated, [], 'a plain run has repeated finished items');
    this.account(outcome);
    if (outcome.wasInterrupted) {
      assert.equal(outcome.status, WORK_LEFT, 'an interrupted run does not ask to be resumed');
      this.interruptsNextRun = false;
      for (const execution of outcome.executions) finished.forget(execution);
      if (!isPlain) finished.forgetAll();
    }
    // With `--only`, the exit status concerns only the named items.
    if (outcome.status === 0 && !call.words.some((word) => word.startsWith('--only')))
      checkRun(call.words, this.successOf(step, outcome));
    return outcome;
  }

  async read(
    step: Step,
    reader: Reader,
    call: Call = { words: reader.words(step) },
  ): Promise<Outcome> {
    const outcome = await this.terminal.flockstep(call);
    assert.deepEqual(outcome.executions, [], 'a reading command has run items');
    this.account(outcome);
    if (outcome.status === 0) checkReader(reader, this.successOf(step, outcome));
    return outcome;
  }

  /**
   * The state as far as any command but a run of the first step can know it. Such a command has the
   * command line and the selection of the last run, and sees new rows but no new input files.
   */
  private visibleState(): State {
    const { state } = this.workspace;
    const { mode, doses, selected, samples } = this.lastRun;
    const isTable = this.shape.source.endsWith('table');
    const added = state.selected.filter((name) => isTable && !selected.includes(name));
    const isRemoved = (name: string): boolean =>
      selected.includes(name) && !state.selected.includes(name);
    return {
      ...state,
      mode,
      doses,
      selected: [...selected, ...added],
      samples: state.samples.map((sample, at) => (isRemoved(sample.name) ? samples[at]! : sample)),
    };
  }

  /** Checks what holds for every command, and notes the items that it has run. */
  private account({ status, executions }: Outcome): void {
    assert.ok(status === 0 || status === 1 || status === WORK_LEFT, `the exit status is ${status}`);
    for (const execution of executions) {
      const { step, name, input } = execution;
      const result = this.expected(step).results.find((each) => each.name === name);
      assert.equal(input, result?.input, `${name} of ${step} has run on outdated input`);
      this.finished.note(execution);
    }
  }

  private successOf(step: Step, { stdout }: Outcome): Success {
    return { step, stdout, directory: this.terminal.directory, expected: this.expected(step) };
  }
}
