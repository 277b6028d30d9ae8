/**
 * Plays a random history of ordinary edits on a project, with default options, and checks that:
 *
 * - whatever a command with exit status 0 has printed or written equals a computation from scratch;
 * - after exit status 1, the printed commands repair the job, unless the script itself fails;
 * - the printed `--touch` settles the same error without running anything;
 * - a plain run repeats no finished item, and no step runs an item on outdated input;
 * - a further repeat runs nothing and succeeds.
 *
 * Messages are read only for their commands and error codes, so a warning excuses nothing.
 *
 * Not covered: kills, several masters, `gc`, edits after `--touch` or during a run, undeclared
 * output, `{#}`, values that need quotes, and the declared files of removed samples.
 */
import assert from 'node:assert/strict';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { adviceIn, errorCodesIn, stepOf } from './advice.ts';
import { drawRounds, type Round } from './edits.ts';
import { isComplete } from './from-scratch.ts';
import { drawShape, runWords, SOURCES, type Shape, type Step } from './project.ts';
import { EXPORT_READER, READERS, TABLE_READER, type Reader } from './readers.ts';
import { Referee } from './referee.ts';
import { Terminal, type Call, type Outcome } from './terminal.ts';
import { Workspace } from './workspace.ts';

export interface Plan {
  readonly seed: number;
  readonly shape: Shape;
  readonly rounds: readonly Round[];
}

/** Consecutive seeds take the kinds of input in turn. More rounds extend the same history. */
export const planOf = (seed: number, rounds: number): Plan => {
  const random = new SeededRandom(seed);
  const shape = drawShape(SOURCES[seed % SOURCES.length]!, random.fork('shape'));
  return { seed, shape, rounds: drawRounds(shape, random.fork('edits'), rounds) };
};

const WITHOUT_EDITS: Round = { edits: [], isInterrupted: false };

class History {
  readonly terminal: Terminal;
  private readonly shape: Shape;
  private readonly random: SeededRandom;
  private readonly workspace: Workspace;
  private readonly referee: Referee;

  constructor(base: string, { seed, shape }: Plan) {
    const random = new SeededRandom(seed);
    this.shape = shape;
    this.random = random.fork('user');
    this.terminal = new Terminal(base);
    this.workspace = new Workspace(this.terminal, shape, random.fork('files'));
    this.referee = new Referee(base, shape, this.terminal, this.workspace);
  }

  async play(rounds: readonly Round[]): Promise<void> {
    let isFinished = true;
    for (const round of [WITHOUT_EDITS, ...rounds]) {
      // Sometimes, the next edits meet a job that is still interrupted.
      if (!isFinished && this.random.chance(0.5)) await this.playRound(WITHOUT_EDITS);
      isFinished = await this.playRound(round);
    }
    if (!isFinished) await this.playRound(WITHOUT_EDITS);
  }

  /** Returns false if the round has ended with an interruption. */
  private async playRound({ edits, isInterrupted }: Round): Promise<boolean> {
    const { shape, random, referee } = this;
    for (const edit of edits) this.workspace.apply(edit);
    if (edits.length > 0) await this.lookWithoutRunningInOrder();
    const interruptedFrom = isInterrupted ? random.pick(shape.steps) : null;
    for (const [index, step] of shape.steps.entries()) {
      referee.interruptsNextRun ||= step === interruptedFrom;
      if ((await this.bringUpToDate(step)).wasInterrupted) {
        await this.lookWithoutRunningInOrder();
        return false;
      }
      for (const later of edits.length > 0 ? shape.steps.slice(index + 1) : [])
        await referee.read(later, random.pick(READERS));
    }
    referee.interruptsNextRun = false;
    for (const step of shape.steps) await this.readResults(step);
    return true;
  }

  /** The readers share most of their code, and calling all of them would double the cost. */
  private some(readers: readonly Reader[]): Reader[] {
    const first = this.random.pick(readers);
    return [first, this.random.pick(readers.filter((each) => each !== first))];
  }

  private canSucceed(step: Step): boolean {
    return isComplete(this.referee.expected(step));
  }

  private usualRun(step: Step): Call {
    return { words: runWords(this.shape, this.workspace.state, step) };
  }

  /** Reads results, or runs only a later step, as a user does who has forgotten an edit. */
  private async lookWithoutRunningInOrder(): Promise<void> {
    const { shape, random, referee } = this;
    for (const step of shape.steps)
      for (const reader of this.some(READERS)) await referee.read(step, reader);
    const step = random.pick(shape.steps);
    const reader = random.pick(READERS.filter((each) => each !== EXPORT_READER));
    const runsStep = step !== 'first' && random.chance(0.6);
    const attempt = (): Promise<Outcome> =>
      runsStep ? referee.run(this.usualRun(step)) : referee.read(step, reader);
    const outcome = await attempt();
    // The advice repeats the last command line, which lacks the edits that were not visible.
    if (random.chance(0.4) && referee.areAllEditsVisible() && this.canSucceed(step))
      await this.repair(attempt, outcome);
  }

  /** Returns the outcome of the last run. */
  private async bringUpToDate(step: Step): Promise<Outcome> {
    const attempt = (): Promise<Outcome> => this.referee.run(this.usualRun(step));
    let outcome = await attempt();
    if (outcome.wasInterrupted) return outcome;
    if (!this.canSucceed(step))
      return this.random.chance(0.8) ? this.followAdvice(outcome) : outcome;
    if (outcome.status === 0) {
      outcome = await attempt();
    } else {
      if (this.random.chance(0.3)) await this.tryKeeping(step, outcome);
      outcome = await this.repair(attempt, outcome);
    }
    if (outcome.wasInterrupted) return outcome;
    assert.equal(outcome.status, 0, 'a repeated run has failed');
    assert.deepEqual(outcome.executions, [], 'a repeated run has executed commands');
    return outcome;
  }

  /**
   * Follows the advice and repeats `attempt` while it exits with 1. One error may hide another, but
   * none may survive its own advice.
   */
  private async repair(attempt: () => Promise<Outcome>, first: Outcome): Promise<Outcome> {
    const advised = new Set<string>();
    let outcome = first;
    while (outcome.status === 1) {
      const { toRepair } = adviceIn(outcome, this.terminal);
      assert.ok(toRepair.length > 0, 'the error names no command that settles it');
      const error = [...errorCodesIn(outcome), ...toRepair.map(stepOf)].join();
      assert.ok(!advised.has(error), 'the advice has not settled the error');
      advised.add(error);
      outcome = await this.followAdvice(outcome);
      if (!outcome.wasInterrupted) outcome = await attempt();
    }
    return outcome;
  }

  /** Returns the outcome of the last command, which is `failure` if there is no advice. */
  private async followAdvice(failure: Outcome): Promise<Outcome> {
    let outcome = failure;
    for (const call of adviceIn(failure, this.terminal).toRepair) {
      outcome = await (call.words[0] === 'run'
        ? this.referee.run(call)
        : this.terminal.flockstep(call));
      if (outcome.wasInterrupted) break;
    }
    return outcome;
  }

  /** Accepted results differ from a computation from scratch, so this happens in a copy. */
  private async tryKeeping(step: Step, failure: Outcome): Promise<void> {
    const { terminal } = this;
    const { toKeep } = adviceIn(failure, terminal);
    if (toKeep.length === 0) return;
    await this.workspace.tryOut(async () => {
      for (const call of toKeep) {
        const { status, executions } = await terminal.flockstep(call);
        assert.deepEqual({ status, executions }, { status: 0, executions: [] });
      }
      const outcome = await terminal.flockstep(this.usualRun(step));
      assert.ok(!errorCodesIn(outcome).includes('E_OUTDATED'), '--touch has not settled the error');
      assert.deepEqual(outcome.executions, [], 'a run after --touch has executed commands');
    });
  }

  private async readResults(step: Step): Promise<void> {
    const { terminal, referee } = this;
    if (!this.shape.steps.every((each) => this.canSucceed(each))) {
      for (const reader of this.some(READERS)) await referee.read(step, reader);
      return;
    }
    if (this.random.chance(0.5)) {
      terminal.note('another shell, without RATE');
      terminal.rate = null;
    }
    for (const reader of this.some([...READERS, TABLE_READER])) {
      let outcome = await referee.read(step, reader);
      // An export asks whether the results that are no longer selected belong in it.
      if (outcome.status === 1 && reader === EXPORT_READER)
        for (const call of adviceIn(outcome, terminal).toRepair)
          outcome = await referee.read(step, reader, call);
      assert.equal(outcome.status, 0, 'the results of a job that is up to date cannot be read');
    }
    terminal.rate = this.workspace.state.rate;
  }
}

/** Plays a history in the empty directory `base`. A failure includes the whole transcript. */
export const playHistory = async (base: string, plan: Plan): Promise<void> => {
  const history = new History(base, plan);
  try {
    await history.play(plan.rounds);
  } catch (error) {
    const title = `Seed ${plan.seed}: ${JSON.stringify(plan.shape)}`;
    const lines = [title, ...history.terminal.transcript, (error as Error).message];
    throw new Error(lines.join('\n'), { cause: error });
  }
};
