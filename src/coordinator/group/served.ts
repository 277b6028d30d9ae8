/**
 * Tracks the procedures that the program serves, and the requests that it has yet to answer. Each
 * request is forwarded to the program once and answered once. If `REQUESTS_MAX` requests are
 * pending, further ones are rejected.
 */
import { CONTROL_STEPS, BUILT_IN_PREFIX } from '../rpc/index.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { refuseUsage } from '../../base/errors/errors.ts';
import type { AgentMessage, AgentMessageOf, AgentRequestOf } from '../wire/messages.ts';

const REQUESTS_MAX = 256;
const PROCEDURES_MAX = 256;

export type DeclaredProcedure = AgentRequestOf<'serve'>;
export type Response = AgentRequestOf<'respond'>;
export type ProcedureRequest = Omit<
  AgentMessageOf<'request'>,
  'type' | 'id' | 'state' | 'effect'
> & {
  /** The stored state, for the `decide` step of a `journal` procedure. */
  readonly state?: unknown;
  /** The change to make, for the `apply` step of a `marked` procedure. */
  readonly effect?: unknown;
};

interface OpenRequest {
  readonly step: ProcedureRequest['step'];
  readonly response: Deferred<Response | null>;
}

export class ServedProcedures {
  readonly procedures = new Map<string, DeclaredProcedure>();
  private readonly send: (message: AgentMessage) => void;
  private readonly openRequests = new Map<number, OpenRequest>();
  private lastId = 0;

  constructor(send: (message: AgentMessage) => void) {
    this.send = send;
  }

  /** Whether the program has unanswered requests. */
  get isAwaited(): boolean {
    return this.openRequests.size > 0;
  }

  /** Throws E_USAGE for a reserved or duplicate name, or too many procedures. */
  declare(declared: DeclaredProcedure): void {
    const { procedure: name } = declared;
    if (name.startsWith(BUILT_IN_PREFIX) || name === 'sequence' || CONTROL_STEPS.has(name))
      refuseUsage(`cannot serve "${name}": this name is reserved by flockstep; choose another`);
    if (this.procedures.has(name))
      refuseUsage(`cannot serve "${name}": this procedure is already being served`);
    if (this.procedures.size >= PROCEDURES_MAX)
      refuseUsage(
        `cannot serve "${name}": a member can serve at most ${PROCEDURES_MAX} procedures`,
      );
    this.procedures.set(name, declared);
  }

  /**
   * Forwards a request to the program. Resolves to its response, or to null if `signal` aborts
   * first.
   */
  async ask(procedureRequest: ProcedureRequest, signal: AbortSignal): Promise<Response | null> {
    if (signal.aborted) return null;
    this.lastId += 1;
    const id = this.lastId;
    if (this.openRequests.size >= REQUESTS_MAX)
      return {
        type: 'respond',
        id,
        ok: false,
        text:
          'the call was rejected because the called member is at its limit of ' +
          `${REQUESTS_MAX} concurrent calls; try again later`,
      };
    const response = deferred<Response | null>();
    const stop = (): void => response.resolve(null);
    this.openRequests.set(id, { step: procedureRequest.step, response });
    signal.addEventListener('abort', stop, { once: true });
    this.send({ type: 'request', id, ...procedureRequest } as AgentMessage);
    try {
      return await response.promise;
    } finally {
      this.openRequests.delete(id);
      signal.removeEventListener('abort', stop);
    }
  }

  /**
   * Cancels the calls to stateful procedures (those whose effects flockstep stores in a journal)
   * that have had no effect yet. In the `decide` and `prepare` steps, the program is still
   * computing its result, and nothing has been committed. The open requests for those steps resolve
   * to null.
   */
  cancelUncommitted(): void {
    for (const { step, response } of this.openRequests.values())
      if (step === 'decide' || step === 'prepare') response.resolve(null);
  }

  /** Returns false if the request is no longer open. */
  respond(response: Response): boolean {
    this.openRequests.get(response.id)?.response.resolve(response);
    return this.openRequests.has(response.id);
  }
}
