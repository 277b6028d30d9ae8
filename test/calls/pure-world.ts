/**
 * A test fixture that drives the pure functions of the replier (the callee of remote calls) without
 * I/O. Incoming calls are a queue, the journal is a list of commits, and the clock is a number. A
 * restart replays the commits. The functions are injected, so that mutation tests can substitute
 * broken ones.
 */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { authenticate, signEnvelope } from '../../src/coordinator/rpc/rules/authentication.ts';
import {
  parseSealedReply,
  parseMailName,
  sealReply,
} from '../../src/coordinator/rpc/rules/envelope.ts';
import type { Procedure } from '../../src/coordinator/rpc/rules/procedure.ts';
import type {
  ReplierAnswer,
  ReplierRules,
  ReplierState,
  RequestRun,
  StepToRun,
} from '../../src/coordinator/rpc/rules/replier/state.ts';
import type { CallTableChange } from '../../src/coordinator/rpc/rules/replier/table.ts';
import type * as Replier from './replier-functions.ts';
import { journalEffects, testProcedures } from './procedures.ts';
import {
  REPLIER,
  WORLD_DEFAULTS,
  type ClientLook,
  type PostOptions,
  type RowWorld,
  type SlotLook,
  type SeenAnswer,
  type Totals,
  type WorldOptions,
} from './world.ts';

export type Functions = typeof Replier;

interface Mail {
  readonly from: string;
  readonly name: string;
  readonly text: string | null;
  readonly bytes: number;
  firstSeenAtMs: number | null;
  attempts: number;
}

class Crash extends Error {}

const GROW_MS = 2_000;
const ATTEMPTS_MAX = 3;
const ROUNDS_MAX = 1_000;

const hashOf = (value: unknown): string => hash('sha256', JSON.stringify(value), 'hex');
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class PureWorld implements RowWorld {
  readonly level = 'pure';
  readonly epoch = 'e'.repeat(64);
  readonly growMs = GROW_MS;
  readonly options;
  readonly #functions: Functions;
  readonly #procedures: ReadonlyMap<string, Procedure>;
  readonly #rules: ReplierRules;
  readonly #marks = new Set<string>();
  readonly #acts: string[] = [];
  readonly #gates = new Map<string, ((how: 'return' | 'throw') => void)[]>();
  readonly #opened = new Map<string, ('return' | 'throw')[]>();
  readonly #lying: Mail[] = [];
  readonly #executing = new Set<Mail>();
  readonly #commits: (readonly CallTableChange[])[] = [];
  readonly #published = new Map<string, SeenAnswer>();
  #state: ReplierState;
  #nowMs = 5_000;
  #life = 0;
  #noise = 0;
  #randoms = 0;
  #crashAt: 'before' | 'after' | null = null;
  #isDown = false;
  /** An unexpected error, which the next `settle` throws. */
  #broken: unknown = null;

  constructor(functions: Functions, options: WorldOptions = {}) {
    this.#functions = functions;
    this.options = { ...WORLD_DEFAULTS, ...options };
    const marks = this.#marks;
    const procedures = testProcedures({
      gate: (name) => this.#gate(name),
      act: (mark) => void this.#acts.push(mark),
      marks,
    });
    this.#procedures = new Map(procedures.map((procedure) => [procedure.name, procedure]));
    this.#rules = this.#makeRules();
    this.#state = this.#start();
  }

  #makeRules(): ReplierRules {
    const { key = null, ...capacities } = this.options;
    return {
      ...capacities,
      epoch: this.epoch,
      endpoint: REPLIER,
      shape: (name) => this.#procedures.get(name) ?? null,
      reduce: (name, state, effect) => {
        const procedure = this.#procedures.get(name);
        assert(procedure?.effect === 'journal');
        return procedure.reduce(state ?? undefined, effect as object);
      },
      authenticate: (call, endpoint) => authenticate(call, { endpoint, key }),
      random: () => hashOf([this.#life, (this.#randoms += 1)]).slice(0, 16),
    };
  }

  #start(): ReplierState {
    this.#life += 1;
    const { applyChanges, emptyTable, stateAfterRestart: restarted } = this.#functions;
    const table = emptyTable(this.#life);
    if (this.options.persistent)
      for (const changes of structuredClone(this.#commits))
        applyChanges(table, changes, this.#rules.reduce);
    table.life = this.#life;
    this.#noise = 0;
    const { state, changes } = restarted(table, this.#rules, this.#nowMs);
    if (changes.length > 0) this.#commits.push(changes);
    // Imitate recovery, which applies each `marked` effect (an external change tagged with a unique
    // ID, its mark) that was committed but is still missing.
    for (const { mark } of table.pending.values()) this.#marks.add(mark);
    for (const mark of table.pending.keys())
      this.#commits.push(this.#functions.recordApplied(state, mark));
    this.#isDown = false;
    return state;
  }

  #gate(name: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const go = (how: 'return' | 'throw'): void =>
        how === 'return' ? resolve() : reject(new Error(`broken at gate ${name}`));
      const opened = this.#opened.get(name)?.shift();
      if (opened !== undefined) go(opened);
      else this.#gates.set(name, [...(this.#gates.get(name) ?? []), go]);
    });
  }

  #commit(changes: readonly CallTableChange[]): void {
    if (changes.length === 0) return;
    const crashAt = this.#crashAt;
    this.#crashAt = null;
    // Clone the changes, because data on a real disk is not affected by later mutations in memory.
    if (crashAt !== 'before') this.#commits.push(structuredClone(changes));
    if (crashAt !== null) throw new Crash(crashAt);
  }

  #publish(answer: ReplierAnswer): void {
    this.#commit(answer.changes);
    for (const { session } of answer.gone) this.#cleanUp(session);
    const { key = null } = this.options;
    const { reply } = answer;
    const body = signEnvelope({ ...reply, verifier: { flavor: 0, body: '' } }, key);
    const opened = parseSealedReply(sealReply(body));
    assert(opened.ok, opened.ok ? '' : opened.reason);
    const received = { as: answer.as, reply: opened.value };
    this.#published.set(this.#place(answer.as, answer.to, answer.name), received);
    if (answer.as === 'reply') this.#unpublish('refusal', answer.to, answer.name);
  }

  /**
   * Returns the key under which an answer is stored. All refusals for a slot share a key, so each
   * replaces the previous one.
   */
  #place(as: SeenAnswer['as'], from: string, name: string): string {
    const parsed = parseMailName(name);
    if (as === 'reply' || parsed?.kind !== 'slot') return `${as} ${from} ${name}`;
    return `${as} ${from} ${parsed.session}.${parsed.slot}`;
  }

  #unpublish(as: SeenAnswer['as'], from: string, name: string): void {
    const hadOne = this.#published.delete(this.#place(as, from, name));
    if (hadOne && as === 'refusal') this.#functions.refusalWithdrawn(this.#state, from, name);
  }

  #cleanUp(session: string): void {
    for (const place of this.#published.keys())
      if (place.includes(` ${session}.`)) this.#published.delete(place);
  }

  async #step(run: RequestRun, mail: Mail, step: StepToRun): Promise<void> {
    const { feed } = this.#functions;
    const procedure = this.#procedures.get(step.procedure);
    assert(procedure !== undefined);
    const context = { from: run.from, mark: step.mark, signal: new AbortController().signal };
    switch (procedure.effect) {
      case 'journal': {
        const state = this.#state.table.states.get(procedure.name);
        const { outcome, effect } = procedure.decide(state, step.args, context);
        return feed(this.#state, run, step, { kind: 'outcome', outcome, effect });
      }
      case 'marked': {
        const { outcome, effect } = await procedure.prepare(step.args, context);
        return feed(this.#state, run, step, { kind: 'outcome', outcome, effect });
      }
      default: {
        const life = this.#life;
        const outcome = await procedure.run(step.args, context);
        if (life !== this.#life) throw new Crash('another life');
        return feed(this.#state, run, step, {
          kind: 'outcome',
          outcome,
          effect: null,
        });
      }
    }
  }

  async #execute(run: RequestRun, mail: Mail): Promise<void> {
    const { abandon, recordApplied, markInDoubt, feed, finish, nextStep } = this.#functions;
    const life = this.#life;
    let step: StepToRun | null = null;
    try {
      while ((step = nextStep(this.#state, run, this.#nowMs)) !== null)
        await this.#step(run, mail, step);
    } catch (error) {
      if (life !== this.#life || error instanceof assert.AssertionError) return;
      mail.attempts += 1;
      if (run.hasStartedOutsideStep) {
        const answer = markInDoubt(this.#state, run);
        if (answer !== null) this.#publish(answer);
        return;
      }
      if (mail.attempts < ATTEMPTS_MAX || step === null) {
        this.#commit(abandon(this.#state, run));
        this.#lying.push(mail);
        return;
      }
      feed(this.#state, run, step, { kind: 'fault', text: String(error) });
    }
    const answer = finish(this.#state, run, this.#nowMs);
    if (answer === null) return;
    this.#commit(answer.changes);
    for (const change of answer.changes)
      if (change.kind === 'pending') {
        this.#marks.add(change.pending.mark);
        this.#commit(recordApplied(this.#state, change.pending.mark));
      }
    this.#publish({ ...answer, changes: [] });
  }

  #admit(mail: Mail): Promise<void> | void {
    const { admit } = this.#functions;
    const { from, name, text, bytes } = mail;
    const arrival =
      text === null
        ? { kind: 'too-large' as const, bytes }
        : { kind: 'text' as const, text, bytes };
    const admission = admit(this.#state, { from, name, mail: arrival }, this.#nowMs);
    switch (admission.kind) {
      case 'noise':
        this.#noise += 1;
        return;
      case 'silent':
        return void this.#lying.push(mail);
      case 'answer': {
        mail.firstSeenAtMs ??= this.#nowMs;
        if (admission.answer.mayGrow && this.#nowMs < mail.firstSeenAtMs + GROW_MS)
          return void this.#lying.push(mail);
        return this.#publish(admission.answer);
      }
      case 'execute':
        this.#commit(admission.intent);
        this.#executing.add(mail);
        return this.#execute(admission.run, mail).finally(() => void this.#executing.delete(mail));
    }
  }

  async settle(): Promise<void> {
    if (this.#isDown) return;
    let isQuiet = false;
    for (let round = 0; !isQuiet; round += 1) {
      assert(round < ROUNDS_MAX, 'the replier comes to rest');
      const lying = this.#lying.splice(0);
      try {
        const ended = this.#functions.expire(this.#state, this.#nowMs);
        this.#commit(ended.changes);
        for (const { session } of ended.gone) this.#cleanUp(session);
        // Evaluate all calls found by this poll before waiting for any of them.
        for (const mail of lying) this.#handle(mail);
      } catch (error) {
        this.#fail(error);
      }
      await turn();
      const before = new Set(lying);
      isQuiet =
        this.#isDown || this.#lying.every((mail) => before.has(mail) && mail.attempts === 0);
    }
    if (this.#broken !== null) throw this.#broken;
  }

  #handle(mail: Mail): void {
    const failed = (error: unknown): void => {
      this.#fail(error);
      // Requeue the call, because a real call file would still exist.
      this.#lying.push(mail);
    };
    try {
      if (this.#isDown) this.#lying.push(mail);
      else void this.#admit(mail)?.catch(failed);
    } catch (error) {
      failed(error);
    }
  }

  #fail(error: unknown): void {
    if (!(error instanceof Crash)) this.#broken ??= error;
    this.#isDown = true;
  }

  async post(
    from: string,
    name: string,
    text: string,
    { copies = 1 }: PostOptions = {},
  ): Promise<void> {
    const bytes = Buffer.byteLength(text);
    for (let copy = 0; copy < copies; copy += 1)
      this.#lying.push({ from, name, text, bytes, firstSeenAtMs: null, attempts: 0 });
  }

  async postSparse(from: string, name: string, bytes: number): Promise<void> {
    this.#lying.push({ from, name, text: null, bytes, firstSeenAtMs: null, attempts: 0 });
  }

  async postAmongReplies(): Promise<void> {
    // Nothing to do: files in the replies directory are never passed to a replier.
  }

  async answerTo(from: string, name: string): Promise<SeenAnswer | null> {
    const reply = this.#published.get(this.#place('reply', from, name));
    if (reply !== undefined) return reply;
    const refusal = this.#published.get(this.#place('refusal', from, name));
    const parsed = parseMailName(name);
    const isOfThis =
      parsed?.kind !== 'slot' || refusal?.reply.header?.sequence === undefined
        ? true
        : refusal.reply.header.sequence === parsed.sequence;
    return refusal !== undefined && isOfThis ? refusal : null;
  }

  async withdraw(from: string, name: string): Promise<void> {
    const rest = this.#lying.filter((mail) => mail.from !== from || mail.name !== name);
    this.#lying.splice(0, this.#lying.length, ...rest);
    for (const mail of this.#executing)
      if (mail.from === from && mail.name === name) this.#executing.delete(mail);
    this.#unpublish('reply', from, name);
    this.#unpublish('refusal', from, name);
  }

  async slot(session: string, slot: number): Promise<SlotLook | null> {
    const record = this.#state.table.sessions.get(session)?.slots[slot];
    if (record === undefined) return null;
    const { state, sequence, body } = record;
    return { hash: hashOf(record), state, sequence, bytes: Buffer.byteLength(body) };
  }

  async client(clientId: string): Promise<ClientLook | null> {
    const client = this.#state.table.clients.get(clientId);
    if (client === undefined) return null;
    const leaseRenewedAtMs = this.#state.leases.get(clientId) ?? -1;
    return { hash: hashOf(client), confirmed: client.confirmed, leaseRenewedAtMs };
  }

  async effects(workDigest: string): Promise<number> {
    const outside = [...this.#acts, ...this.#marks].filter((mark) => mark.endsWith(workDigest));
    return journalEffects(this.#state.table.states, workDigest) + outside.length;
  }

  async totals(): Promise<Totals> {
    const { clients, sessions } = this.#state.table;
    let cachedBytes = 0;
    for (const { slots } of sessions.values())
      for (const { body } of slots) cachedBytes += Buffer.byteLength(body);
    const published = [...this.#published.values()];
    const replies = published.filter(({ as }) => as === 'reply').length;
    return {
      clients: clients.size,
      sessions: sessions.size,
      cachedBytes,
      replies,
      refusals: published.length - replies,
      noise: this.#noise,
    };
  }

  async advance(ms: number): Promise<void> {
    this.#nowMs += ms;
  }

  async jumpWallClock(): Promise<void> {
    // Nothing to do: the functions receive only monotonic time.
  }

  async release(gate: string, how: 'return' | 'throw'): Promise<void> {
    const waiting = this.#gates.get(gate) ?? [];
    this.#gates.delete(gate);
    if (waiting.length === 0) this.#opened.set(gate, [...(this.#opened.get(gate) ?? []), how]);
    for (const go of waiting) go(how);
    await turn();
  }

  async crashAtCommit(when: 'before' | 'after'): Promise<void> {
    this.#crashAt = when;
  }

  async restart({ awayMs = 0 }: { readonly awayMs?: number } = {}): Promise<void> {
    this.#crashAt = null;
    this.#nowMs += awayMs;
    for (const mail of this.#executing) this.#lying.push(mail);
    this.#executing.clear();
    this.#state = this.#start();
  }

  async delay(isDelaying: boolean): Promise<void> {
    this.#state.isDelaying = isDelaying;
  }

  async setTarget(session: string, target: number): Promise<void> {
    this.#commit(this.#functions.setTarget(this.#state, session, target));
  }

  async enforce(session: string): Promise<void> {
    this.#commit(this.#functions.enforce(this.#state, session));
  }

  #preset(change: CallTableChange): void {
    this.#functions.applyChanges(this.#state.table, [change], this.#rules.reduce);
    this.#commits.push(structuredClone([change]));
  }

  async presetSlot(session: string, slot: number, sequence: number): Promise<void> {
    const before = this.#state.table.sessions.get(session)?.slots[slot];
    assert(before !== undefined);
    this.#preset({ kind: 'slot', session, slot, record: { ...before, sequence } });
  }

  async presetCreation(clientId: string, sequence: number): Promise<void> {
    const client = this.#state.table.clients.get(clientId);
    assert(client !== undefined);
    const creation = { ...client.creation, sequence };
    this.#preset({ kind: 'client', client: { ...client, creation } });
  }

  async other(options: WorldOptions): Promise<RowWorld> {
    await Promise.resolve();
    return new PureWorld(this.#functions, options);
  }

  async close(): Promise<void> {
    await Promise.resolve();
  }
}
