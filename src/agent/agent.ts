/**
 * An agent is a master whose items are processed by a client program, written in any language.
 *
 * The client sends one request per line (`receive`) and gets messages back (`send`); both are
 * defined by schemas/agent-*.json. The order is `hello`, any number of `serve`, `join`, then all
 * other requests. The last message is `ended`.
 *
 * Each request with an id is answered once, at the latest when the master ends. Answers to
 * different requests may come in any order. An invalid line causes one `error` message. If the
 * client disconnects, the master leaves. The items of a client that has died have failed an attempt,
 * and those of any other are released.
 */
import { FlockstepError, boundedText, isFlockstepError, messageOf } from '../records/errors.ts';
import { assertNever } from '../records/assert.ts';
import type { Procedure, Calls } from '../calls/index.ts';
import type { Clock } from '../ports/clock.ts';
import type { WorkerPool } from '../ports/workers.ts';
import { Lifetime } from '../ports/lifetime.ts';
import type { MasterControl } from '../master/membership.ts';
import type { MasterEvent, MasterOutcome } from '../members/events.ts';
import { answerOf, messageOfEvent } from './events.ts';
import { Exchanges } from './exchanges.ts';
import { GroupOperation, viewEnded, type FailureReason, type WaitOptions } from './group.ts';
import { Inbox } from './inbox.ts';
import {
  AGENT_VERSION,
  BAD_LINES_MAX,
  OPEN_REQUESTS_MAX,
  parseRequest,
  type AgentMessage,
  type AgentRequest,
} from './messages.ts';
import { ClientPool } from './pool.ts';
import { Served } from './served.ts';
import { deferred } from '../ports/queues.ts';
import type { WriteFile } from './completion.ts';
import { whyInexact } from './exact-json.ts';

export interface AgentWorld {
  readonly clock: Clock;
  /** The version and pid are reported in `hello`. */
  readonly version: string;
  readonly pid: number;
  /** Limit on open claims plus held items. */
  readonly workers: number;
  readonly send: (message: AgentMessage) => void;
  readonly writeFile: WriteFile;
  /** Asked when a client disconnects with items. Left out: it has not. */
  readonly hasClientDied?: () => Promise<boolean>;
  /** Opens the ports and runs the master. Rejects only if the master could not start. */
  readonly run: (pool: WorkerPool, control: MasterControl) => Promise<MasterOutcome>;
  /** Aborted to make the master leave. */
  readonly leave: AbortSignal;
  readonly now: AbortSignal;
  /** Builds the `report` field of `ended`. */
  readonly reportOf?: (outcome: MasterOutcome) => object | null;
}

type Request<T extends AgentRequest['type']> = Extract<AgentRequest, { type: T }>;
type OpenRequest = Request<'publish' | 'call' | 'exchange' | 'send' | 'receive'>;

const DIED = 'its program died while it held the item';

const usage = (text: string): FlockstepError => new FlockstepError('E_USAGE', text);

const bytesOf = (text = '', base64?: string): Buffer =>
  base64 === undefined ? Buffer.from(text, 'utf8') : Buffer.from(base64, 'base64');

/** Throws E_USAGE if a number in the data would change. A response fails its call, whose caller waits. */
const checkedNumbers = (request: AgentRequest, line: string): AgentRequest => {
  const hasData = ['call', 'respond', 'exchange', 'send'].includes(request.type);
  const why = hasData ? whyInexact(line) : '';
  if (why === '') return request;
  if (request.type === 'respond') return { type: 'respond', id: request.id, ok: false, text: why };
  throw usage(`${request.type}: ${why}`);
};

export class Agent {
  /** Resolves to the exit status once `ended` has been sent. */
  readonly ended: Promise<number>;
  private readonly world: AgentWorld;
  private readonly lifetime = new Lifetime();
  private readonly pool: ClientPool;
  private readonly served: Served;
  private readonly exchanges: Exchanges;
  private readonly inbox: Inbox;
  private readonly drain = new AbortController();
  private readonly leaving = new AbortController();
  private readonly now = new AbortController();
  private readonly openRequests = new Map<number, AbortController>();
  private calls: Calls | null = null;
  /** Resolves when the next view's `Calls` is there. */
  private nextCalls = deferred();
  private state: 'new' | 'greeted' | 'running' | 'ended' = 'new';
  private line = 0;
  private badLines = 0;
  private failed = false;
  private isClientGone = false;
  private group = { view: 0, rank: 0, size: 1 };
  private readonly ending = deferred<number>();
  private onRoom = (): void => {};

  constructor(world: AgentWorld) {
    this.world = { ...world, clock: this.lifetime.clock(world.clock) };
    const { clock, send, workers, writeFile } = this.world;
    this.pool = new ClientPool({ size: workers, clock, send, writeFile });
    this.served = new Served(send);
    this.exchanges = new Exchanges(clock);
    this.inbox = new Inbox(clock);
    this.ended = this.ending.promise;
  }

  /** False while too many requests are open. The caller should then stop reading lines. */
  get hasRoom(): boolean {
    return this.openRequests.size < OPEN_REQUESTS_MAX;
  }

  /** Sets the listener that is called when `hasRoom` becomes true again. */
  set room(listener: () => void) {
    this.onRoom = listener;
  }

  /** Handles one line from the client. Null means that the line exceeded the length limit. */
  receive(line: string | null): void {
    this.line += 1;
    if (this.state === 'ended') return;
    const parsed = parseRequest(line);
    if (!parsed.ok) return this.refuseLine(parsed.reason);
    const { request } = parsed;
    try {
      this.dispatch(checkedNumbers(request, line ?? ''));
    } catch (error) {
      if (!isFlockstepError(error) || error.code === 'E_INVARIANT') throw error;
      if ('id' in request && !this.openRequests.has(request.id)) this.refuse(request.id, error);
      else this.sendError(error);
    }
  }

  /** Handles a disconnect. */
  clientGone(): void {
    if (this.state === 'ended' || this.isClientGone) return;
    this.isClientGone = true;
    if (this.state !== 'running')
      return this.end({ exitCode: 0, error: null, rank: null, summary: null });
    const { hasClientDied, leave } = this.world;
    const wasLeaving = this.leaving.signal.aborted || this.drain.signal.aborted || this.failed;
    const hasItems = this.pool.disconnect();
    this.leaving.abort('the client is gone');
    const endItems = (hasDied: boolean): void => {
      // A batch system signals the program and the agent together, which is no fault of an item.
      this.pool.endHeld(hasDied && !leave.aborted ? DIED : undefined);
      this.now.abort('the client is gone');
    };
    if (hasItems && !wasLeaving && hasClientDied !== undefined) void hasClientDied().then(endItems);
    else endItems(false);
  }

  // --- Requests ---

  private dispatch(request: AgentRequest): void {
    if (request.type === 'hello') return this.greet();
    if (this.state === 'new') throw usage('the first line must be hello');
    if (request.type === 'serve' || request.type === 'join') {
      if (this.state !== 'greeted') throw usage(`${request.type} comes before the master runs`);
      if (request.type === 'join') this.join();
      else this.served.declare(request);
      return;
    }
    if (this.state !== 'running') throw usage(`${request.type} comes after join`);
    switch (request.type) {
      case 'claim':
        return this.pool.claim(request.count);
      case 'complete':
        return this.complete(request);
      case 'release':
        return this.pool.release(request.item, request.token);
      case 'hold':
        return this.pool.setHold(request.on);
      case 'respond':
        return this.served.respond(request);
      case 'cancel':
        return this.openRequests.get(request.id)?.abort();
      case 'leave':
        return this.leaving.abort('asked to leave');
      case 'stop':
        this.drain.abort('asked to stop');
        if (request.kind === 'now') this.now.abort('asked to stop now');
        return;
      case 'probe':
        return this.world.send({
          type: 'probed',
          id: request.id,
          message: this.inbox.probe(request),
        });
      default:
        return this.begin(request);
    }
  }

  private greet(): void {
    if (this.state !== 'new') throw usage('hello comes once');
    this.state = 'greeted';
    const { send, version, pid } = this.world;
    send({ type: 'hello', v: AGENT_VERSION, version, pid });
  }

  private join(): void {
    this.state = 'running';
    const procedures: Procedure[] = [
      this.exchanges.procedure,
      this.inbox.procedure,
      ...this.served.procedures,
    ];
    const control: MasterControl = {
      drain: this.drain.signal,
      leave: AbortSignal.any([this.world.leave, this.leaving.signal]),
      now: AbortSignal.any([this.world.now, this.now.signal]),
      onEvent: (event) => this.forwardEvent(event),
      calls: { procedures, onOpen: (calls) => this.onCallsOpen(calls) },
    };
    this.world.run(this.pool, control).then(
      (outcome) => this.end(outcome),
      (error: unknown) => {
        const known = isFlockstepError(error) ? error : null;
        const code = known?.code ?? 'E_INVARIANT';
        this.end({
          exitCode: known?.exitCode ?? 70,
          error: { code, message: messageOf(error) },
          rank: null,
          summary: null,
        });
      },
    );
  }

  private complete(request: Request<'complete'>): void {
    const { item, token, exitStatus = 0, stdout, stdoutBase64, stderr, failed } = request;
    if (stdout !== undefined && stdoutBase64 !== undefined)
      throw usage('complete: stdout and stdoutBase64 exclude each other');
    const bytes = bytesOf(stdout, stdoutBase64);
    this.pool.complete(item, token, { exitStatus, stdout: bytes, stderr, failed });
  }

  // --- Requests that are answered asynchronously ---

  private begin(request: OpenRequest): void {
    const { id } = request;
    if (this.openRequests.has(id)) throw usage(`id ${id} is in use`);
    const ended = new AbortController();
    this.openRequests.set(id, ended);
    void this.answer(request, ended.signal).then(
      (message) => this.close(id, () => this.world.send(message)),
      (error: unknown) => this.close(id, () => this.refuse(id, error)),
    );
  }

  private async answer(request: OpenRequest, signal: AbortSignal): Promise<AgentMessage> {
    if (request.type === 'publish') return this.publish(request);
    const { id, deadlineMs } = request;
    const options = { signal, deadlineMs };
    switch (request.type) {
      case 'call':
        return this.call(request, options);
      case 'exchange': {
        const { kind, payload } = request;
        const exchange = (): Promise<unknown[]> => this.exchanges.exchange(kind, payload, options);
        const payloads = await this.inView(exchange, {
          ...options,
          usesRanks: kind === 'broadcast',
        });
        return { type: 'exchanged', id, payloads } as AgentMessage;
      }
      case 'send':
        await this.inView(() => this.inbox.send(request.to, request.tag, request.data, options), {
          ...options,
          usesRanks: true,
        });
        return { type: 'sent', id };
      case 'receive':
        return {
          type: 'received',
          id,
          ...(await this.inbox.receive(request, options)),
        } as AgentMessage;
      default:
        return assertNever(request, 'request');
    }
  }

  private close(id: number, sendAnswer: () => void): void {
    if (!this.openRequests.delete(id)) return;
    sendAnswer();
    if (this.openRequests.size === OPEN_REQUESTS_MAX - 1) this.onRoom();
  }

  private async publish(request: Request<'publish'>): Promise<AgentMessage> {
    const { id, name, content, contentBase64, path } = request;
    const given = [content, contentBase64, path].filter((each) => each !== undefined);
    if (given.length !== 1)
      throw usage('publish needs exactly one of content, contentBase64 and path');
    const bytes = bytesOf(content, contentBase64);
    await this.openCalls({});
    const brought = await this.pool.bring({
      name,
      content: path === undefined ? { bytes } : { path },
    });
    if (brought.kind === 'refused') throw usage(`publish ${name ?? path ?? ''}: ${brought.text}`);
    return { type: 'published', id, item: brought.item, added: brought.kind === 'added' };
  }

  private async call(request: Request<'call'>, options: WaitOptions): Promise<AgentMessage> {
    const { id, peer, procedure, arguments: args, guarded = false } = request;
    let calls: Calls;
    try {
      calls = await this.openCalls(options);
    } catch (error) {
      return answerOf(id, { kind: 'refused', status: 'CLOSED', text: messageOf(error) });
    }
    return answerOf(id, await calls.call(peer, procedure, args, { ...options, guarded }));
  }

  /**
   * Waits for the current view's `Calls`; there is none during a view change. Throws E_EXCHANGE at
   * the deadline.
   */
  private async openCalls(options: WaitOptions): Promise<Calls> {
    const operation = new GroupOperation('waiting for the view', this.world.clock, options);
    while (this.calls === null || this.calls.isClosed)
      await operation.within(this.nextCalls.promise);
    return this.calls;
  }

  /**
   * Runs an operation of the group. If its view ends, the failure waits for the next view, so that the
   * client knows its new rank by then. An operation that `usesRanks` does not move to a later view.
   */
  private async inView<T>(
    operate: () => Promise<T>,
    options: WaitOptions & { readonly usesRanks: boolean },
  ): Promise<T> {
    const waiting = new GroupOperation('waiting for the view', this.world.clock, options);
    const asked = this.group.view;
    await this.openCalls(options);
    if (options.usesRanks && asked > 0 && asked !== this.group.view)
      throw viewEnded('nothing was sent');
    const next = this.nextCalls.promise;
    try {
      return await operate();
    } catch (error) {
      if (isFlockstepError(error) && error.details['hasViewEnded'] === true)
        await waiting.within(next);
      throw error;
    }
  }

  // --- Events from the master ---

  private onCallsOpen(calls: Calls): void {
    this.calls = calls;
    this.exchanges.enter(this.group, calls);
    this.inbox.enter(this.group, calls);
    this.nextCalls.resolve();
    this.nextCalls = deferred();
    this.world.send({ type: 'open' });
  }

  private forwardEvent(event: MasterEvent): void {
    if (event.kind === 'joined' || event.kind === 'view') {
      const { rank, size, view } = event;
      this.group = { rank, size, view };
    }
    const message = messageOfEvent(event);
    if (message !== null) this.world.send(message);
  }

  private end(outcome: MasterOutcome): void {
    if (this.state === 'ended') return;
    this.state = 'ended';
    const gone = new FlockstepError('E_INTERRUPTED', 'the master has ended');
    for (const [id, ended] of this.openRequests) {
      ended.abort();
      this.refuse(id, gone);
    }
    this.openRequests.clear();
    this.served.close();
    this.lifetime.end();
    const error = this.failed
      ? { code: 'E_USAGE', message: `${BAD_LINES_MAX} lines were not valid requests` }
      : outcome.error;
    const exitCode = this.failed ? 2 : outcome.exitCode;
    const report = this.world.reportOf?.(outcome) ?? null;
    const boundedError = error === null ? null : { ...error, message: boundedText(error.message) };
    this.world.send({ type: 'ended', exitCode, error: boundedError, report } as AgentMessage);
    this.ending.resolve(exitCode);
  }

  // --- Refusals ---

  private refuseLine(reason: string): void {
    this.sendError(usage(reason));
    this.badLines += 1;
    if (this.badLines < BAD_LINES_MAX) return;
    this.failed = true;
    this.clientGone();
  }

  private sendError({ code, message: text }: FlockstepError): void {
    this.world.send({ type: 'error', line: this.line, code, text: boundedText(text) });
  }

  private refuse(id: number, error: unknown): void {
    const known = isFlockstepError(error) ? error : null;
    const reason = known?.details['reason'] as FailureReason | undefined;
    this.world.send({
      type: 'refused',
      id,
      code: known?.code ?? 'E_INVARIANT',
      text: messageOf(error),
      ...(reason === undefined ? {} : { reason }),
    });
  }
}
