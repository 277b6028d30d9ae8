/**
 * Test procedures of each effect class for slot-commands.test.ts, and the configuration of the
 * callee that runs them. Every effect is counted under its mark (the unique ID of a call's step),
 * so the stored effects also serve as a log of executions.
 *
 * A procedure's effect class says how its side effect is handled: a `journal` effect is committed
 * together with the reply, a `marked` effect is an external change tagged with a mark so that it is
 * applied only once, and an `outside` effect is an external change that can be neither detected nor
 * safely repeated.
 */
import type { ProcedureOutcome } from '../../../src/coordinator/rpc/rules/procedure.ts';
import type {
  ProcedureShape,
  ReplierRules,
  StepToRun,
} from '../../../src/coordinator/rpc/rules/replier/state.ts';

export const PROCEDURES = ['count', 'mark', 'act', 'read', 'refuse', 'big'] as const;
export type ProcedureName = (typeof PROCEDURES)[number];

export const EFFECTS: Readonly<Record<ProcedureName, ProcedureShape['effect']>> = {
  count: 'journal',
  mark: 'marked',
  act: 'outside',
  read: 'none',
  /** Always fails. The failure is cached like any other outcome. */
  refuse: 'journal',
  /** Returns a result that is too large to cache. */
  big: 'none',
};

/**
 * The session's limits. The result of `big` is larger than `cachedReplyBytes`, but smaller than
 * `replyBytes`.
 */
export const LIMITS = {
  slots: 3,
  operations: 4,
  requestBytes: 4096,
  replyBytes: 2048,
  cachedReplyBytes: 700,
} as const;
export const BIG_BYTES = 1000;

export const EPOCH = 'e'.repeat(64);
export const REPLIER = 'rank-0';
export const REQUESTER = 'rank-1';

export const shapeOf = (name: string): ProcedureShape | null =>
  Object.hasOwn(EFFECTS, name)
    ? { effect: EFFECTS[name as ProcedureName], checkArguments: () => '' }
    : null;

/** The state of a `journal` procedure: how many times each mark took effect. */
export type Counts = Readonly<Record<string, number>>;

export const reduce = (_procedure: string, state: unknown, effect: unknown): Counts => {
  const { mark } = effect as { mark: string };
  const counts = (state ?? {}) as Counts;
  return { ...counts, [mark]: (counts[mark] ?? 0) + 1 };
};

/** Returns a step's outcome. The caller of this function applies the effect. */
export const outcomeOf = (step: StepToRun, seen: number): ProcedureOutcome => {
  if (step.procedure === 'refuse') return { ok: false, text: `no, after ${seen}` };
  if (step.procedure === 'big') return { ok: true, result: { text: 'b'.repeat(BIG_BYTES) } };
  // Include `seen`, so that a second execution would return a different result.
  return { ok: true, result: { seen } };
};

export const newRules = (afterRestart: ReplierRules['afterRestart']): ReplierRules => {
  let drawn = 0;
  return {
    epoch: EPOCH,
    endpoint: REPLIER,
    slotsMax: 4,
    operationsMax: 8,
    requestBytesMax: 8192,
    replyBytesMax: 4096,
    cachedReplyBytesMax: 4096,
    clientsMax: 4,
    sessionsPerClientMax: 2,
    slotBudget: 8,
    leaseMs: 10_000,
    graceMs: 1000,
    persistent: true,
    afterRestart,
    shape: shapeOf,
    reduce,
    authenticate: (call) => {
      const { id } = call.credential.body as { id: string };
      return { ok: true, principal: { flavor: 1, id, groups: [] } };
    },
    random: () => (++drawn).toString(16).padStart(16, '0'),
  };
};
