/**
 * The remote procedures that the conformance tests (slot-conformance.md) call in every test
 * environment. A call consists of steps, each of which runs one procedure and has a unique ID
 * called its mark.
 *
 * A procedure's effect class says how its side effect is handled: a `journal` effect is committed
 * together with the reply, a `marked` effect is an external change tagged with a mark so that it is
 * applied only once, and an `outside` effect is an external change that can be neither detected nor
 * safely repeated.
 */
import type {
  Mark,
  Procedure,
  ProcedureOutcome,
} from '../../src/coordinator/rpc/rules/procedure.ts';

export interface ProcedureHooks {
  /**
   * Blocks the procedure until the test releases the named gate, then resolves or throws as the
   * test chooses.
   */
  gate(name: string): Promise<void>;
  /** Records an effect of class `outside`. */
  act(mark: Mark): void;
  /** The marks of the `marked` effects that have been applied. */
  readonly marks: { has(mark: Mark): boolean; add(mark: Mark): void };
}

interface JournalState {
  readonly value: number;
  readonly names: readonly string[];
  /** How many times each effect was applied, by mark. */
  readonly done: Record<Mark, number>;
}

interface JournalEffect {
  readonly mark: Mark;
  readonly by?: number;
  readonly make?: string;
  readonly remove?: string;
}

const INITIAL: JournalState = { value: 0, names: [], done: {} };

/** Updates `done` in place, to avoid copying it for each effect in tests that have thousands. */
const reduce = (state: unknown, effect: object): JournalState => {
  const before = (state ?? INITIAL) as JournalState;
  const { mark, by = 0, make, remove } = effect as JournalEffect;
  const names = before.names.filter((name) => name !== remove);
  // The initial state is part of the procedure's definition, and must not be mutated.
  const done: Record<Mark, number> = Object.keys(before.done).length === 0 ? {} : before.done;
  done[mark] = (done[mark] ?? 0) + 1;
  return {
    value: before.value + by,
    names: make === undefined ? names : [...names, make],
    done,
  };
};

/**
 * The arguments of all test procedures. Validation guarantees only the fields that the called
 * procedure declares.
 */
interface TestArguments {
  readonly by: number;
  readonly bytes: number;
  readonly from: string;
  readonly to: string;
}

type Fields = Readonly<Record<string, 'string' | 'number'>>;

const checked =
  (fields: Fields) =>
  (value: unknown): string => {
    if (typeof value !== 'object' || value === null) return 'not an object';
    const extra = Object.keys(value).find((key) => fields[key] === undefined);
    if (extra !== undefined) return `unknown field ${extra}`;
    const wrong = Object.entries(fields).find(
      ([key, type]) => typeof (value as Record<string, unknown>)[key] !== type,
    );
    return wrong === undefined ? '' : `${wrong[0]} is no ${wrong[1]}`;
  };

const anything = (): string => '';

const journal = (
  name: string,
  fields: Fields,
  decide: (
    state: JournalState,
    args: TestArguments,
    mark: Mark,
  ) => { outcome: ProcedureOutcome; effect: JournalEffect | null },
): Procedure => ({
  name,
  effect: 'journal',
  initialState: INITIAL,
  checkArguments: checked(fields),
  checkResult: anything,
  reduce,
  decide: (state, args, { mark }) =>
    decide((state ?? INITIAL) as JournalState, args as TestArguments, mark),
});

const no = (text: string): { outcome: ProcedureOutcome; effect: null } => ({
  outcome: { ok: false, text },
  effect: null,
});

export const testProcedures = (hooks: ProcedureHooks): readonly Procedure[] => [
  journal('counter.add', { by: 'number' }, ({ value }, { by }, mark) => ({
    outcome: { ok: true, result: { value: value + by } },
    effect: { mark, by },
  })),
  // Procedures cannot share state, so this one both creates names (if `from` is empty) and renames
  // them.
  journal('names.rename', { from: 'string', to: 'string' }, ({ names }, { from, to }, mark) =>
    from === '' || names.includes(from)
      ? { outcome: { ok: true, result: {} }, effect: { mark, remove: from, make: to } }
      : no(`no such name: ${from}`),
  ),
  // Returns a result of the requested size, which the callee cannot predict.
  journal('text.grow', { bytes: 'number' }, (_state, { bytes }, mark) => ({
    outcome: { ok: true, result: { text: 'x'.repeat(bytes) } },
    effect: { mark },
  })),
  {
    // Returns a result of the requested size, and declares that size in advance.
    name: 'text.fill',
    effect: 'none',
    checkArguments: checked({ bytes: 'number' }),
    checkResult: anything,
    resultBytesMin: (args) => (args as { bytes: number }).bytes,
    run: async (args) => {
      await Promise.resolve();
      return { ok: true, result: { text: 'x'.repeat((args as { bytes: number }).bytes) } };
    },
  },
  {
    name: 'slow.read',
    effect: 'none',
    checkArguments: checked({ gate: 'string' }),
    checkResult: anything,
    run: async (args) => {
      await hooks.gate((args as { gate: string }).gate);
      return { ok: true, result: {} };
    },
  },
  {
    // Performs its external effect first, and then blocks at the gate.
    name: 'slow.act',
    effect: 'outside',
    checkArguments: checked({ gate: 'string' }),
    checkResult: anything,
    run: async (args, { mark }) => {
      hooks.act(mark);
      await hooks.gate((args as { gate: string }).gate);
      return { ok: true, result: {} };
    },
  },
  {
    name: 'marked.put',
    effect: 'marked',
    checkArguments: checked({ value: 'string' }),
    checkResult: anything,
    prepare: async (args) => {
      await Promise.resolve();
      return { outcome: { ok: true, result: {} }, effect: args };
    },
    apply: async (_effect, mark) => {
      await Promise.resolve();
      hooks.marks.add(mark);
    },
    isApplied: async (_effect, mark) => {
      await Promise.resolve();
      return hooks.marks.has(mark);
    },
  },
];

/**
 * Counts the effects that calls with this work digest (a hash of what a call asks for) have had on
 * the state of the `journal` procedures.
 */
export const journalEffects = (
  states: ReadonlyMap<string, unknown>,
  workDigest: string,
): number => {
  let count = 0;
  for (const state of states.values())
    for (const [mark, times] of Object.entries((state as JournalState).done))
      if (mark.endsWith(workDigest)) count += times;
  return count;
};
