/**
 * Drives the pure logic of the replier (the callee of remote calls) with an in-memory journal, for
 * slot-commands.test.ts. Planned faults crash it before, during or after a named durable operation,
 * and it restarts through the real journal recovery. Requests can pause between steps, so that
 * others are evaluated in the meantime.
 *
 * Effects are counted by mark, the unique ID of a call's step.
 */
import assert from 'node:assert/strict';
import { admit } from '../../../src/coordinator/rpc/rules/replier/admission.ts';
import {
  recordApplied,
  feed,
  finish,
  nextStep,
} from '../../../src/coordinator/rpc/rules/replier/execution.ts';
import {
  commitLine,
  JOURNAL_START,
  snapshotLine,
} from '../../../src/coordinator/rpc/rules/replier/journal.ts';
import { recover, stateAfterRestart } from '../../../src/coordinator/rpc/rules/replier/recovery.ts';
import {
  type AdmissionDecision,
  type ReplierAnswer,
  type ReplierRules,
  type ReplierState,
  type StepToRun,
  newReplierState,
} from '../../../src/coordinator/rpc/rules/replier/state.ts';
import {
  applyChanges,
  emptyTable,
  type CallTable,
  type CallTableChange,
} from '../../../src/coordinator/rpc/rules/replier/table.ts';
import { outcomeOf, REQUESTER, reduce, type Counts } from './replier-rules.ts';

export const POINTS = [
  ...(['intent', 'act', 'commit', 'apply', 'applied', 'publish'] as const),
  ...(['resolve', 'redo', 'redone', 'compact'] as const),
] as const;
export type Point = (typeof POINTS)[number];
export const MOMENTS = ['before', 'middle', 'after'] as const;
export type Moment = (typeof MOMENTS)[number];
export interface Fault {
  readonly point: Point;
  readonly moment: Moment;
}

/** Thrown to simulate the death of the process. */
export class Crash extends Error {}

/** A deliberate bug in this driver or its journal, which the test must detect. */
export type Sabotage =
  | 'none'
  | 'publishes before the commit'
  | 'only kept replies are durable'
  | 'redo does not ask for the mark'
  | 'life not counted'
  | 'slot and effect in two commits';

export type Work = Generator<string, void, undefined>;

export class ReplierWorld {
  readonly rules: ReplierRules;
  state: ReplierState;
  nowMs = 1000;
  life = 1;
  lines: string[] = [];
  isCut = false;
  /** The table that results from applying all durable commits. */
  durable: CallTable = emptyTable(1);
  /**
   * The counts of external effects, by mark. `marked` counts those that are tagged with their mark
   * so that they apply only once. `acts` counts `outside` effects, which cannot be tagged.
   */
  readonly marked = new Map<string, number>();
  readonly acts = new Map<string, number>();
  /** The faults still to be injected, in order. */
  faults: Fault[] = [];
  crashes = 0;
  readonly reached = new Set<string>();
  readonly sabotage: Sabotage;
  onPublish: (answer: ReplierAnswer) => void = () => undefined;
  onDurable: (point: Point) => void = () => undefined;
  #position = JOURNAL_START;

  constructor(rules: ReplierRules, sabotage: Sabotage = 'none') {
    this.rules = rules;
    this.sabotage = sabotage;
    this.state = newReplierState(emptyTable(this.life), this.rules);
  }

  #at(point: Point, moment: Moment): void {
    const [next] = this.faults;
    if (next?.point !== point || next.moment !== moment) return;
    this.faults.shift();
    this.crashes++;
    this.reached.add(`${point} ${moment}`);
    throw new Crash(`${moment} ${point}`);
  }

  #durableOf(changes: readonly CallTableChange[]): readonly CallTableChange[] {
    if (this.sabotage !== 'only kept replies are durable') return changes;
    return changes.filter((change) => change.kind !== 'slot' || change.record.state !== 'uncached');
  }

  commit(given: readonly CallTableChange[], point: Point): void {
    const changes = this.#durableOf(given);
    if (changes.length === 0) return;
    if (this.sabotage === 'slot and effect in two commits' && point === 'commit') {
      const isSlot = ({ kind }: CallTableChange): boolean => kind === 'slot';
      const effects = changes.filter((change) => !isSlot(change));
      if (effects.length > 0 && effects.length < changes.length) {
        this.#append(effects, point);
        this.#at(point, 'middle');
        return this.#append(changes.filter(isSlot), point);
      }
    }
    this.#at(point, 'before');
    const next = commitLine(this.#position, changes);
    const [fault] = this.faults;
    if (fault?.point === point && fault.moment === 'middle') {
      this.lines.push(next.line.slice(0, next.line.length >> 1));
      this.isCut = true;
      this.#at(point, 'middle');
    }
    this.#append(changes, point);
    this.#at(point, 'after');
  }

  #append(changes: readonly CallTableChange[], point: Point): void {
    const next = commitLine(this.#position, changes);
    this.lines.push(next.line);
    this.#position = next.position;
    applyChanges(this.durable, structuredClone([...changes]), reduce);
    this.onDurable(point);
  }

  compact(): void {
    this.#at('compact', 'before');
    const next = snapshotLine(this.#position, this.state.table);
    this.lines = [next.line];
    this.#position = next.position;
    this.#at('compact', 'after');
  }

  admit(name: string, text: string): AdmissionDecision {
    const bytes = Buffer.byteLength(text);
    const mail = { kind: 'text' as const, text, bytes };
    return admit(this.state, { from: REQUESTER, name, mail }, this.nowMs);
  }

  /** Runs an admitted request to completion, yielding wherever the real replier may wait. */
  *execute(admission: Extract<AdmissionDecision, { kind: 'execute' }>): Work {
    const { state } = this;
    const { run, intent } = admission;
    this.commit(intent, 'intent');
    yield 'begun';
    for (;;) {
      const step = nextStep(state, run, this.nowMs);
      if (step === null) break;
      const effect = this.#runStep(step);
      const seen = this.executions(step.mark) + (effect === null ? 0 : 1);
      feed(state, run, step, { kind: 'outcome', outcome: outcomeOf(step, seen), effect });
      if (!run.mustFinishSynchronously) yield 'stepped';
    }
    const answer = finish(state, run, this.nowMs);
    if (answer !== null) yield* this.settle(answer);
  }

  #runStep(step: StepToRun): object | null {
    if (step.procedure === 'act') {
      this.#at('act', 'before');
      this.acts.set(step.mark, (this.acts.get(step.mark) ?? 0) + 1);
      this.#at('act', 'after');
    }
    return step.procedure === 'count' || step.procedure === 'mark' ? { mark: step.mark } : null;
  }

  *settle(answer: ReplierAnswer): Work {
    if (this.sabotage === 'publishes before the commit') this.publish(answer);
    this.commit(answer.changes, 'commit');
    for (const change of answer.changes) {
      if (change.kind !== 'pending') continue;
      yield 'committed';
      this.#apply(change.pending.mark, 'apply', 'applied');
    }
    if (this.sabotage !== 'publishes before the commit') this.publish(answer);
  }

  #apply(mark: string, apply: Point, thenCommit: Point): void {
    this.#at(apply, 'before');
    if (this.sabotage === 'redo does not ask for the mark' || !this.marked.has(mark))
      this.marked.set(mark, (this.marked.get(mark) ?? 0) + 1);
    this.#at(apply, 'after');
    this.commit(recordApplied(this.state, mark), thenCommit);
  }

  publish(answer: ReplierAnswer): void {
    this.#at('publish', 'before');
    this.onPublish(answer);
    this.#at('publish', 'after');
  }

  /** Restarts the replier repeatedly, until recovery completes without a crash. */
  restart(): void {
    for (;;)
      try {
        return this.#begin();
      } catch (error) {
        if (!(error instanceof Crash)) throw error;
      }
  }

  #begin(): void {
    if (this.sabotage !== 'life not counted') this.life++;
    const { lines, isCut, life, rules } = this;
    const recovery = recover({ lines, isCut }, { life, reduce });
    assert.equal(recovery.kind, 'recovered');
    if (recovery.kind !== 'recovered') return;
    assert.deepEqual(recovery.report.damaged, []);
    if (isCut) this.lines.pop();
    this.isCut = false;
    this.durable.life = life;
    assert.deepEqual(recovery.table, this.durable, 'recovery gives what was committed');
    this.#position = recovery.position;
    const { state, changes } = stateAfterRestart(recovery.table, rules, this.nowMs);
    this.state = state;
    this.commit(changes, 'resolve');
    for (const mark of [...state.table.pending.keys()]) this.#apply(mark, 'redo', 'redone');
  }

  /** Returns how many times the effect with this mark has happened, whatever its class. */
  executions(mark: string): number {
    return (
      (this.marked.get(mark) ?? 0) +
      (this.acts.get(mark) ?? 0) +
      ((this.state.table.states.get('count') as Counts | undefined)?.[mark] ?? 0)
    );
  }

  /** Like `executions`, but counts only the effects that would survive a crash now. */
  durableExecutions(mark: string): number {
    return (
      (this.marked.get(mark) ?? 0) +
      (this.acts.get(mark) ?? 0) +
      ((this.durable.states.get('count') as Counts | undefined)?.[mark] ?? 0)
    );
  }
}
