/**
 * The built-in RPC procedures that every master serves: `flockstep.statistics`, `vote`, `stop`,
 * `renew` and `steal`.
 *
 * `stop`, `renew` and `steal` change the running process rather than stored RPC state, so they use
 * the effect class `marked`: `prepare` describes the change (the effect), which is stored together
 * with the reply, and `apply` then carries it out. Each effect is bound to the view in which it was
 * requested, so it cannot affect a later run that resumes the job. All three are safe to apply
 * twice: an immediate stop never reverts to a drain, a requested renewal starts only once, and
 * `steal` only releases unstarted leases.
 */
import type { RecordKind } from '../../base/records/envelope.ts';
import { CONTROL_NOTHING } from '../../base/records/generated/control-nothing.ts';
import { CONTROL_RENEWAL } from '../../base/records/generated/control-renewal.ts';
import { CONTROL_STEAL } from '../../base/records/generated/control-steal.ts';
import { CONTROL_STOLEN } from '../../base/records/generated/control-stolen.ts';
import { CONTROL_STOP } from '../../base/records/generated/control-stop.ts';
import { CONTROL_STOPPING } from '../../base/records/generated/control-stopping.ts';
import { CONTROL_VOTE, type ControlVote } from '../../base/records/generated/control-vote.ts';
import {
  PAYLOAD_STATISTICS,
  type PayloadStatistics,
} from '../../base/records/generated/payload-statistics.ts';
import type { MarkedProcedure, Procedure, ReadingProcedure } from './rules/procedure.ts';

/** `drain` lets running commands finish before the master stops; `now` terminates them. */
export type StopKind = 'drain' | 'now';

/** The operations of a master that the built-in procedures use. */
export interface ControlHooks {
  readonly rank: number;
  readonly view: number;
  readonly statistics: () => PayloadStatistics;
  /** This master's vote on whether the run can finish. */
  readonly vote: () => Omit<ControlVote, 'rank' | 'view'>;
  /** The kind of stop that is in progress, or null. */
  readonly stopping: () => StopKind | null;
  readonly stop: (kind: StopKind) => void;
  /** The number (generation) of the next lock proof renewal, or why none can be started. */
  readonly nextRenewal: () => { readonly generation: bigint } | { readonly refusal: string };
  /** The newest generation that has begun or was requested. */
  readonly renewedUpTo: () => bigint;
  readonly renew: (generation: bigint) => void;
  /** The number of leases whose command has not started. */
  readonly queuedItems: () => number;
  /** Releases up to `count` unstarted leases, and resolves once that is durable. */
  readonly releaseQueued: (count: number) => Promise<void>;
}

/** Creates a function that returns why a value does not match a schema, or '' if it matches. */
export const createValidator =
  ({ is, why }: RecordKind<unknown>) =>
  (value: unknown): string =>
    is(value) ? '' : why();

const checkNoArguments = createValidator(CONTROL_NOTHING);

/** A procedure without arguments or effect. */
const defineQuery = (
  name: string,
  kind: RecordKind<unknown>,
  read: () => object,
): ReadingProcedure => ({
  name,
  effect: 'none',
  checkArguments: checkNoArguments,
  checkResult: createValidator(kind),
  run: async () => ({ ok: true, result: read() }),
});

interface Stop {
  readonly view: number;
  readonly kind: StopKind;
}

/** The stricter of the requested stop and the one in progress. */
const stricter = (asked: StopKind, current: StopKind | null): StopKind =>
  current === 'now' ? 'now' : asked;

const stop = (hooks: ControlHooks): MarkedProcedure => ({
  name: 'flockstep.stop',
  effect: 'marked',
  checkArguments: createValidator(CONTROL_STOP),
  checkResult: createValidator(CONTROL_STOPPING),
  prepare: async (args) => {
    const { rank, view } = hooks;
    const kind = stricter((args as { kind: StopKind }).kind, hooks.stopping());
    const effect: Stop = { view, kind };
    return { outcome: { ok: true, result: { rank, view, kind } }, effect };
  },
  apply: async ({ view, kind }: Stop) => {
    if (view === hooks.view) hooks.stop(kind);
  },
  isApplied: async ({ view, kind }: Stop) =>
    view !== hooks.view || stricter(kind, hooks.stopping()) === hooks.stopping(),
});

interface Renew {
  readonly view: number;
  readonly generation: string;
}

const renew = (hooks: ControlHooks): MarkedProcedure => ({
  name: 'flockstep.renew',
  effect: 'marked',
  checkArguments: checkNoArguments,
  checkResult: createValidator(CONTROL_RENEWAL),
  prepare: async () => {
    const next = hooks.nextRenewal();
    if ('refusal' in next) return { outcome: { ok: false, text: next.refusal }, effect: null };
    const effect: Renew = { view: hooks.view, generation: String(next.generation) };
    return { outcome: { ok: true, result: { ...effect } }, effect };
  },
  apply: async ({ view, generation }: Renew) => {
    if (view === hooks.view) hooks.renew(BigInt(generation));
  },
  isApplied: async ({ view, generation }: Renew) =>
    view !== hooks.view || BigInt(generation) <= hooks.renewedUpTo(),
});

interface Steal {
  readonly view: number;
  readonly count: number;
}

/**
 * Releases unstarted leases, so that other masters can claim their items. Applying the effect twice
 * only releases more of them, which is harmless.
 */
const steal = (hooks: ControlHooks): MarkedProcedure => ({
  name: 'flockstep.steal',
  effect: 'marked',
  checkArguments: createValidator(CONTROL_STEAL),
  checkResult: createValidator(CONTROL_STOLEN),
  prepare: async (args) => {
    const { rank, view } = hooks;
    const count = Math.min((args as { count: number }).count, hooks.queuedItems());
    const effect: Steal | null = count === 0 ? null : { view, count };
    return { outcome: { ok: true, result: { rank, view, count } }, effect };
  },
  apply: async ({ view, count }: Steal) => {
    if (view === hooks.view) await hooks.releaseQueued(count);
  },
  isApplied: async ({ view }: Steal) => view !== hooks.view || hooks.queuedItems() === 0,
});

export const controlProcedures = (hooks: ControlHooks): readonly Procedure[] => [
  defineQuery('flockstep.statistics', PAYLOAD_STATISTICS, () => hooks.statistics()),
  defineQuery('flockstep.vote', CONTROL_VOTE, () => ({
    rank: hooks.rank,
    view: hooks.view,
    ...hooks.vote(),
  })),
  stop(hooks),
  renew(hooks),
  steal(hooks),
];
