/**
 * The program's side of `Cluster.iterate`. The agent runs the protocol, and this side executes the
 * instructions that it sends, such as running a step or testing a state.
 */
import { hash, createHash } from 'node:crypto';
import { inspect } from 'node:util';
import {
  FlockstepError,
  isFlockstepError,
  knownCode,
  refuseUsage,
} from '../../base/errors/errors.ts';
import { toPayloadFields, type GroupClient } from './group-client.ts';
import type { MapHistory } from './map/identity.ts';
import type { AgentChannel } from '../../coordinator/wire/channel.ts';
import type { AgentMessageOf, AgentRequestOf } from '../../coordinator/wire/messages.ts';
import { checkOptionNames } from './operands.ts';
import { describeIteration } from './program.ts';
import type { Ranks } from './membership.ts';
import { REASON_CHARACTERS_MAX, withoutMiddle } from '../../coordinator/wire/reasons.ts';
import { isPlain, pack, unpack } from '../../coordinator/wire/values/pack.ts';
import type { LineValue, Transfer } from '../../coordinator/wire/values/transfer.ts';
import { markHandled } from './round-communicator.ts';
import { isError } from '../../base/errors/is-error.ts';

/** This member's rank and the group's size in one round of `Cluster.iterate`. */
export interface RoundPlace {
  /** This member's rank in the round. */
  readonly rank: number;
  /** The number of members in the round. */
  readonly size: number;
}

/** The options of `Cluster.iterate`. */
export interface IterateOptions<State> {
  /** Returns whether a state is final. Every member calls it, but only rank 0's answer is used. */
  readonly until: (state: State) => boolean | Promise<boolean>;
  /**
   * Identifies what flockstep cannot compare, such as the files that the program reads. It may be
   * any value that members can exchange. If it changes, the computation restarts from scratch.
   */
  readonly version?: unknown;
  /**
   * If false, the computation resumes from its stored state even if the program's code, arguments
   * or environment variables have changed. Default: true.
   */
  readonly compareCode?: boolean;
  /** The minimum time between two stored states. The last state is always stored. Default: 0. */
  readonly storeIntervalMs?: number;
}

/**
 * The error with which `Cluster.iterate` rejects on every member if `step` or `until` throws. It
 * has the `name` and `message` of the thrown error. It is only a type, so `instanceof` cannot test
 * for it.
 */
export interface IterationError extends Error {
  /** The rank of the member that threw. On that member, `cause` is the thrown value. */
  readonly rank: number;
  /** The host of that member. */
  readonly host: string;
  /** The `code` of the thrown error, if it is a string. */
  readonly code?: string;
}

/** Computes the next state. Only rank 0's return value is used. */
export type Step<State> = (state: State, place: RoundPlace) => State | Promise<State>;

/**
 * What the agent tells this member to do next. Its `action` is one of:
 * - `until`: load a state, and test whether it is final.
 * - `step`: run the step on that state.
 * - `send`: hand over the state that this process was asked to keep in memory.
 * - `return`: resolve to the state, which is final.
 * - `throw`: reject, because `step` or `until` failed on some member.
 */
type Instruction = AgentMessageOf<'iterated'>['instruction'];
type InstructionOf<Action> = Extract<Instruction, { action: Action }>;
/**
 * What this member tells the agent: first the identity of the computation, and then the outcome of
 * each instruction.
 */
type Report = Omit<AgentRequestOf<'iterate'>, 'type' | 'id'>;
type Thrown = NonNullable<Report['error']>;

const OPTIONS = ['until', 'version', 'compareCode', 'storeIntervalMs'];

const sourceOf = (step: unknown): string => Function.prototype.toString.call(step);

const checkArguments = (step: unknown, options?: Partial<IterateOptions<never>>): void => {
  if (typeof step !== 'function') refuseUsage('iterate: the second argument must be a function');
  if (typeof options?.until !== 'function')
    refuseUsage(
      'iterate: the option `until` must be a function that returns true for the final state',
    );
  const { compareCode = true } = options ?? {};
  if (typeof compareCode !== 'boolean')
    refuseUsage('iterate: the option `compareCode` must be true or false');
  if (compareCode && options?.version === undefined && sourceOf(step).endsWith('{ [native code] }'))
    refuseUsage(
      'iterate: pass the `version` option, because changes to a bound or built-in step ' +
        'function cannot be detected when the computation resumes',
    );
  checkOptionNames('iterate', options ?? {}, OPTIONS);
};

/** Serializes a value. `name` identifies it in the error if that is impossible. */
const packNamedValue = (name: string, value: unknown): Uint8Array[] => {
  try {
    return pack(value);
  } catch (error) {
    if (!isFlockstepError(error)) throw error;
    throw new FlockstepError(error.code, `iterate: ${name}: ${error.message}`);
  }
};

const digestOf = (chunks: readonly Uint8Array[]): string =>
  chunks.reduce((digest, chunk) => digest.update(chunk), createHash('sha256')).digest('hex');

const errorFieldsOf = (thrown: unknown): Thrown => {
  const error: Error & { code?: unknown } = isError(thrown) ? thrown : new Error(inspect(thrown));
  const short = (text: unknown): string => withoutMiddle(String(text), REASON_CHARACTERS_MAX);
  const code = typeof error.code === 'string' && { code: short(error.code) };
  return { name: short(error.name), message: short(error.message), ...code };
};

const errorOf = ({ rank, host, error }: InstructionOf<'throw'>, cause: unknown): IterationError => {
  const { name, message, code } = error;
  const options = cause === undefined ? {} : { cause };
  const rebuilt =
    name === 'FlockstepError'
      ? new FlockstepError(knownCode(code ?? ''), message, options)
      : Object.assign(new Error(message, options), error);
  return Object.assign(rebuilt, { rank, host });
};

/**
 * Limits that the request schema imposes on `firstParts`, which lists a digest for each field of
 * the initial state.
 */
const FIRST_PARTS_MAX = 64;
const FIELD_NAME = /^[ -~]{0,54}$/;

/**
 * Hashes each field of the initial state, so that the agent can say which ones differ from the
 * stored computation. Returns nothing unless the state is a plain object within the limits.
 */
const digestInitialFields = (first: unknown): Pick<Report, 'firstParts'> => {
  if (typeof first !== 'object' || first === null || !isPlain(first)) return {};
  const fields = Object.entries(first).filter(([key]) => FIELD_NAME.test(key));
  if (fields.length > FIRST_PARTS_MAX) return {};
  const firstParts = fields.map(([key, value]) => ({
    name: `\`${key}\``,
    digest: digestOf(pack(value)).slice(0, 16),
  }));
  return { firstParts };
};

const sha256Of = ({ packed }: LineValue): string | undefined =>
  packed !== undefined && 'sha256' in packed ? packed.sha256 : undefined;

export class IterationClient {
  isRunning = false;
  /** The members of the round whose step is running. */
  round: Ranks | null = null;
  private readonly group: GroupClient;
  private readonly transfer: Transfer;
  private readonly history: MapHistory;
  private readonly channel: AgentChannel;
  /**
   * The state that this member's last step returned and wrote for the others. Retaining it lets
   * `readState` take it from memory instead of from its file.
   */
  private lastSharedState: LineValue | null = null;

  constructor(group: GroupClient, transfer: Transfer, history: MapHistory, channel: AgentChannel) {
    this.group = group;
    this.transfer = transfer;
    this.history = history;
    this.channel = channel;
  }

  /**
   * Returns `operation`. Inside a step, it first marks the promise as handled, so that Node does
   * not exit with an unhandled rejection if the round fails before the step awaits it. See
   * round-communicator.ts.
   */
  guard<T>(operation: Promise<T>): Promise<T> {
    return this.round === null ? operation : markHandled(operation);
  }

  async run<State>(
    first: State,
    step: Step<State>,
    options: IterateOptions<State>,
  ): Promise<State> {
    checkArguments(step, options);
    if (this.isRunning) refuseUsage('iterate: this member is already running iterate');
    this.isRunning = true;
    try {
      return await this.followInstructions(
        Buffer.concat(packNamedValue('the first state', first)),
        step,
        options,
      );
    } finally {
      this.isRunning = false;
      this.lastSharedState = null;
    }
  }

  /**
   * Executes the agent's instructions until the computation ends. The state is decoded afresh for
   * each attempt at a round, so a step may mutate it.
   */
  private async followInstructions<State>(
    first: Uint8Array,
    step: Step<State>,
    { until, version = null, compareCode = true, storeIntervalMs = 0 }: IterateOptions<State>,
  ): Promise<State> {
    const program = {
      first: digestOf([first]),
      step: hash('sha256', sourceOf(step)),
      version: digestOf(packNamedValue('version', version)),
      earlier: this.history.digest,
    };
    let report: Report = {
      program,
      compareCode,
      ...describeIteration(this.channel.mainProgram?.(), sourceOf(step), sourceOf(until)),
      ...digestInitialFields(unpack(first)),
      canHold: true,
      storeIntervalMs: Math.ceil(storeIntervalMs),
    };
    let state: unknown;
    // The agent may ask this process to keep a state in memory (`hold`) instead of sending it.
    // `returned` is then the serialized result of the latest step, and `held` is the latest state
    // that the agent has accepted. They are separate because a round may fail after its step has
    // returned.
    let returned = first;
    let held = first;
    let ownFailure: { readonly rank: number; readonly thrown: unknown } | null = null;
    for (;;) {
      const instruction = await this.group.iterate(report);
      if (instruction.action === 'throw')
        throw errorOf(
          instruction,
          ownFailure?.rank === instruction.rank ? ownFailure.thrown : undefined,
        );
      if (instruction.action === 'return') {
        this.history.end(instruction.digest, []);
        return state as State;
      }
      let isReadingState = instruction.action === 'until';
      ownFailure = null;
      try {
        if (instruction.action === 'step') {
          const next = await this.runStep(instruction, (place) => step(state as State, place));
          report = {};
          if (instruction.hold === true) returned = Buffer.concat(pack(next));
          else if (instruction.rank === 0) report = await this.shareState(next);
          continue;
        }
        if (instruction.action === 'send') {
          report = toPayloadFields(await this.writeState(unpack(held)));
          continue;
        }
        held = instruction.isHeld === true ? returned : first;
        const { payload: json, packed } = instruction.state ?? {};
        state = instruction.state ? await this.readState({ json, packed }) : unpack(held);
        isReadingState = false;
        const answer: unknown = await until(state as State);
        report = { isLast: Boolean(answer) };
      } catch (thrown) {
        ownFailure = { rank: instruction.rank, thrown };
        report = { error: errorFieldsOf(thrown), isUnreadable: isReadingState };
      }
    }
  }

  private async writeState(state: unknown): Promise<LineValue> {
    return this.transfer.prepare(state)({ withSha256: true });
  }

  private async shareState(state: unknown): Promise<Report> {
    this.lastSharedState = await this.writeState(state);
    return toPayloadFields(this.lastSharedState);
  }

  /**
   * Reads the state that the agent supplies, from memory if this member just wrote it. The digests
   * must be compared, because after a failed round the agent supplies an earlier state.
   */
  private readState(offered: LineValue): Promise<unknown> {
    const { lastSharedState } = this;
    this.lastSharedState = null;
    const digest = sha256Of(offered);
    const isOwn =
      lastSharedState !== null && digest !== undefined && digest === sha256Of(lastSharedState);
    return this.transfer.read(isOwn ? lastSharedState : offered);
  }

  private async runStep(
    { rank, members, view, recovery }: InstructionOf<'step'>,
    step: (place: RoundPlace) => unknown,
  ): Promise<unknown> {
    const size = members.length;
    this.group.noteRecovery(recovery, view);
    this.round = { view, rank, size, members };
    try {
      const next = await step({ rank, size });
      if (rank === 0 && next === undefined)
        refuseUsage('iterate: the step of rank 0 must return the next state');
      return next;
    } finally {
      this.round = null;
    }
  }
}
