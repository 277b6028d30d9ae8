/**
 * Generates the errands of a member in the random group tests: the messages and calls that run
 * alongside its collectives.
 */
import type { CallResult, Communicator, Procedures } from '../../../src/index.ts';
import type { Call, Receive, Send, Tagged } from './history.ts';
import { cancel, drawValue, type Recorder } from './recorder.ts';
import type { ProgramContext } from './rounds.ts';
import { drawErrand, drawLimit, drawMs, type Errand, type Limit } from './scenario.ts';

const ERRANDS_MAX = 5;

export const proceduresOf = (recorder: Recorder, ownId: () => string): Procedures => ({
  echo: {
    effect: 'outside',
    run: async ({ value, runMs }: { value: Tagged; runMs: number }, _from, caller) => {
      recorder.history.runs.push({ member: ownId(), caller, value });
      await recorder.sleep(runMs);
      return { value };
    },
  },
  ticket: {
    effect: 'journal',
    initialState: 0,
    decide: (ticket, { value, caller }: { value: Tagged; caller: string }) => {
      recorder.history.runs.push({ member: ownId(), caller, value });
      return { outcome: { ok: true, result: { value, ticket } }, effect: 1 };
    },
    reduce: (ticket) => (ticket as number) + 1,
  },
});

export class Errands {
  private readonly context: ProgramContext;
  private readonly first: Communicator;
  private readonly ending = new AbortController();
  /** Calls that were started immediately after a membership change. */
  private readonly afterChanges: Promise<void>[] = [];
  private readonly running: Promise<unknown>;

  constructor(context: ProgramContext) {
    this.context = context;
    this.first = context.recorder.communicator(context.member);
    this.running = Promise.all([this.runErrands(), this.listen()]);
  }

  /** Waits for the errands in progress, then receives all messages that have arrived. */
  async finish(): Promise<void> {
    const { member, recorder } = this.context;
    cancel(this.ending);
    await Promise.all([this.running, ...this.afterChanges]);
    recorder.note(member.id, 'draining');
    for (const from of new Set(recorder.history.views.map((view) => view.member))) {
      // Use the first communicator, because one created after a call of `recover()` does not
      // receive the messages sent before that call.
      const world = this.first;
      // Receive if a message is waiting, or if the sender is gone. In the latter case, the receive
      // must end by itself instead of blocking.
      const mayReceive = async (): Promise<boolean> =>
        !recorder.membersOf(member).includes(from) ||
        (await world.probe({ from }).catch(() => null)) !== null;
      const isKnown = recorder.history.views.some(
        (view) => view.member === member.id && view.members.includes(from),
      );
      while (isKnown && !this.context.isOver && (await mayReceive())) {
        const { failure } = await this.receive(world, { from }, null);
        if (failure !== undefined && failure.reason !== 'E_RECORD') break;
      }
    }
    recorder.note(member.id, 'drained');
  }

  private get isOn(): boolean {
    return !this.ending.signal.aborted && !this.context.isOver;
  }

  private async runErrands(): Promise<void> {
    const { random, recorder, scenario } = this.context;
    const mayGiveUp = scenario.rounds.some(({ trouble }) => trouble !== null);
    const begun: Promise<unknown>[] = [];
    this.context.member.onEvent(({ type }) => {
      if (type !== 'view' || !this.isOn || random.chance(0.5)) return;
      this.afterChanges.push(this.call(drawErrand(random, false), random.pick(['echo', 'ticket'])));
    });
    while (begun.length < ERRANDS_MAX) {
      const errand = drawErrand(random, mayGiveUp);
      await recorder.sleep(errand.afterMs);
      if (!this.isOn) break;
      begun.push(errand.type === 'send' ? this.send(errand) : this.call(errand, errand.type));
    }
    await Promise.all(begun);
  }

  private async send({ peer, by, tag, shape, isUnfit, limit }: Errand): Promise<void> {
    const { member, recorder, random } = this.context;
    const world = by === 'told-rank' ? this.first : recorder.communicator(member);
    const rank = Math.floor(peer * world.size);
    const to = world.members[rank] ?? '';
    const valueOf = (op: number): Tagged => drawValue(random, op, isUnfit ? 'unfit' : shape);
    const { failure } = await recorder.perform<Send>(
      member,
      limit,
      (op) => ({ type: 'send', to, tag, isUnfit, value: valueOf(op) }),
      ({ value }, options) => world.send(by === 'id' ? to : rank, tag, value, options),
    );
    if (failure?.reason === 'view') this.context.ranks = recorder.membersOf(member);
  }

  private async call(errand: Errand, procedure: Call['procedure']): Promise<void> {
    const { member, recorder, random } = this.context;
    const { peer, by, shape, isUnfit, limit, runMs } = errand;
    const ranks = by === 'rank' ? recorder.look(member) : this.context.ranks;
    const rank = Math.floor(peer * ranks.length);
    const to = ranks[rank] ?? '';
    const isByRank = by !== 'id';
    const valueOf = (op: number): Tagged => drawValue(random, op, isUnfit ? 'unfit' : shape);
    const { result } = await recorder.perform<Call>(
      member,
      limit,
      (op) => ({ type: 'call', to, isByRank, procedure, isUnfit, value: valueOf(op) }),
      ({ value }, options) =>
        member.call(isByRank ? rank : to, procedure, { value, runMs, caller: member.id }, options),
    );
    const answer = result as CallResult | undefined;
    if (answer?.kind === 'refused' && answer.status === 'VIEW')
      this.context.ranks = recorder.membersOf(member);
  }

  /** Receives with one filter after another. Between them, messages stay in the inbox. */
  private async listen(): Promise<void> {
    const { member, recorder, random } = this.context;
    while (this.isOn) {
      const world = random.chance(0.3) ? this.first : recorder.communicator(member);
      const rank = random.below(world.size);
      const filter = {
        ...random.pick([{}, { from: rank }, { from: world.members[rank] ?? '' }]),
        ...(random.chance(0.3) && { tag: random.below(2) }),
      };
      await this.receive(
        world,
        filter,
        random.chance(0.6) ? drawLimit(random) : this.ending.signal,
      );
      if (this.isOn) await recorder.sleep(100 + drawMs(random, 2_000));
    }
  }

  private async receive(
    world: Communicator,
    filter: { readonly from?: number | string; readonly tag?: number },
    limit: Limit | AbortSignal | null,
  ): Promise<Receive> {
    const { member, recorder } = this.context;
    const { from: given = null, tag = null } = filter;
    const from = typeof given === 'number' ? (world.members[given] ?? '') : given;
    const operation = await recorder.perform<Receive>(
      member,
      limit,
      () => ({ type: 'receive', from, tag, ranks: world.members, isByFirst: world === this.first }),
      (_, options) => world.receive(filter, options),
    );
    if (operation.failure?.reason === 'view') this.context.ranks = recorder.membersOf(member);
    return operation;
  }
}
