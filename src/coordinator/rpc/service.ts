/**
 * Makes and serves one master's RPCs during one view. A replier serves this master's procedures,
 * and one requester per peer calls that peer's procedures. Each process is addressed by an endpoint
 * name, such as `rank-0`.
 *
 * Every call is settled, at the latest when the master leaves the view. A master that may no longer
 * act (it was evicted, was silent for too long, has failed, or its proof has expired) starts no
 * procedure and publishes no answer. The replier and its files are created only when the first call
 * arrives. A failure here never ends the job: it is logged, and callers get `unknown`.
 */
import { messageOf, refuseUsage } from '../../base/errors/errors.ts';
import type { Procedure } from './rules/procedure.ts';
import type { CallOutcome, Known } from './rules/requester/state.ts';
import { STATUS, statusName } from './rules/status.ts';
import { layout } from '../../base/records/layout.ts';
import type { CallPorts, ControlPorts } from '../../base/ports/master.ts';
import { ignoreFailure, callForeign } from '../../base/errors/expected-failures.ts';
import type { Peers } from '../members/peers.ts';
import { Journal } from './journal.ts';
import { RegisterMail, sendersByRank, type RegisterMailContext } from './mail.ts';
import { buildProcedureRegistry, PROCEDURE_NAME } from './procedures.ts';
import { Replier } from './replier.ts';
import { REPLIER_SETTINGS } from './replier-options.ts';
import { Requester, type RequesterOutbox } from './requester.ts';
import type { CallTally } from './tally.ts';
import { endpointOfRank, isEndpoint, rankOfEndpoint } from './mail-directories.ts';
import { hasMasterExited } from '../members/rules/register.ts';
import { RECONNECT_MS_MAX } from '../../base/records/timing.ts';

/** How long a leaving master waits for its last answers to be received. */
export const DELIVERY_MS = 1_000;
const REPLY_TOO_BIG_TEXT = `the reply exceeds the limit of ${REPLIER_SETTINGS.replyBytesMax / 1024} KiB`;
/** An outbox (a journal of outstanding calls) is compacted above this size. */
const OUTBOX_BYTES_MAX = 1024 * 1024;

/** The options of `runMaster` for serving and making calls. */
export interface CallsControl {
  /**
   * The procedures to serve, from `defineProcedure`. They may differ between the masters of a run.
   */
  readonly procedures?: readonly Procedure[];
  /**
   * Lets this master's open calls get their replies even if the callee restarts. That costs one
   * sync for each reply. By default, such calls end as `unknown`.
   */
  readonly persistent?: boolean;
  /**
   * Makes each call durable before it is sent. If the process dies, the next master of this rank
   * resends the calls and learns their outcomes. Implies `persistent`, and costs a sync per call,
   * which simultaneous calls share.
   */
  readonly outbox?: CallOutboxControl;
  /**
   * Called when the job is open and other masters can be called, and again with a new `Calls` for
   * each later view.
   */
  readonly onOpen?: (calls: Calls) => void;
}

/** A call that an earlier process of this rank had sent. */
export interface ResumedCallTold {
  /** The endpoint that was called. */
  readonly peer: string;
  /** The name of the procedure. */
  readonly procedure: string;
  /** The arguments of the call. */
  readonly args: object;
}

/** The option `outbox` of `CallsControl`. */
export interface CallOutboxControl {
  /** Receives the outcome of a call that an earlier process of this rank had sent. */
  readonly onResumed?: (call: ResumedCallTold, result: CallResult) => void;
}

/** The options of one call. */
export interface CallOptions {
  /** Aborting cancels the call at once: `refused` if it was not yet sent, otherwise `unknown`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * A timeout in milliseconds, after which the call ends as if aborted. Default: it waits until the
   * called master is gone, and under `runMaster` at most until the membership changes.
   */
  readonly deadlineMs?: number | undefined;
  /**
   * Declares that the call may safely run twice, so that flockstep resends it if the callee has
   * lost its cache of replies. Default: false.
   */
  readonly guarded?: boolean;
}

/** How a call ended. `Result` is what its procedure returns. */
export type CallResult<Result = object> =
  /** The procedure succeeded. Its effect happened exactly once, unless the call is `guarded`. */
  | { readonly kind: 'replied'; readonly ok: true; readonly result: Result }
  /**
   * The callee processed the call, and it failed. docs/reference/calls.md lists the values of
   * `status`.
   */
  | {
      readonly kind: 'replied';
      readonly ok: false;
      readonly status: string;
      readonly text: string;
      readonly result: object | null;
    }
  /** The call was not executed, and never will be. */
  | { readonly kind: 'refused'; readonly status: string; readonly text: string }
  /** The call may have been executed, may still be executed, or may never be. */
  | { readonly kind: 'unknown'; readonly text: string; readonly known: Known | null };

/** Makes calls from a running master, within one view. */
export interface Calls {
  /** This master's endpoint, for example 'rank-0'. */
  readonly endpoint: string;
  /** True once the view has ended. */
  readonly isClosed: boolean;
  /**
   * Runs a procedure on a master (given by rank, which may be this master's own) or another process
   * (given by endpoint). Rejects with E_USAGE for an invalid peer or name. Every other failure is a
   * result: for example, a call with arguments that JSON cannot encode is `refused`.
   */
  call(
    peer: number | string,
    procedure: string,
    args: object,
    options?: CallOptions,
  ): Promise<CallResult>;
}

type MailContext = Pick<
  RegisterMailContext,
  'epoch' | 'own' | 'mayAct' | 'pollIntervals' | 'partners'
>;

export interface CallServiceContext extends MailContext {
  readonly rank: number;
  readonly incarnation: string;
  /** This host's name, for diagnostics. */
  readonly host: string;
  readonly peers: Peers;
  readonly ports: CallPorts &
    Pick<ControlPorts, 'directory' | 'clock' | 'random' | 'wakeup' | 'log' | 'outages'>;
  /** Accumulates this master's call counters across views. */
  readonly tally: CallTally;
  readonly procedures: readonly Procedure[];
  readonly persistent: boolean;
  /** If null, outstanding calls are lost when this process exits. */
  readonly outbox: CallOutboxControl | null;
  /** How long a leaving master waits for running procedures. */
  readonly drainMs: number;
}

export const callResultOf = (outcome: CallOutcome): CallResult => {
  if (outcome.kind !== 'replied') return outcome;
  const step = outcome.body.results[0];
  if (step === undefined)
    return {
      kind: 'unknown',
      text: 'the call may or may not have run: its reply is malformed and contains no result',
      known: null,
    };
  const { status, result } = step;
  const text = status === STATUS.REP_TOO_BIG ? REPLY_TOO_BIG_TEXT : step.text;
  return status === STATUS.OK
    ? { kind: 'replied', ok: true, result: result ?? {} }
    : { kind: 'replied', ok: false, status: statusName(status), text, result };
};

export class CallService implements Calls {
  readonly endpoint: string;
  private readonly context: CallServiceContext;
  private readonly mail: RegisterMail;
  private readonly procedures: ReadonlyMap<string, Procedure>;
  private readonly requesters = new Map<string, Requester>();
  private readonly stopping = new AbortController();
  private replying: Promise<void> | null = null;
  private replier: Replier | null = null;
  isClosed = false;
  private hasResumedOutboxes = false;

  /** Throws E_USAGE for a duplicate procedure name. */
  constructor(context: CallServiceContext) {
    this.context = context;
    this.endpoint = endpointOfRank(context.rank);
    this.procedures = buildProcedureRegistry(context.procedures);
    this.mail = new RegisterMail({
      ...context.ports,
      ...context,
      endpoint: this.endpoint,
      senders: sendersByRank(context.peers),
    });
  }

  /** Whether an RPC message was sent or received recently. */
  get isActive(): boolean {
    return this.mail.waiting.isActive;
  }

  /**
   * Whether any rank other than root has a mailbox (a directory for incoming call files). If so,
   * all masters must check their mailboxes for calls.
   */
  get hasMailboxes(): boolean {
    return this.mail.hasNonRootMailboxes;
  }

  /** Called in every iteration of the main loop. Starts the replier when the first call arrives. */
  poll(): void {
    if (this.isClosed) return;
    this.resumeOutboxes();
    this.closeEndedPeers();
    // Always call `hasIncomingCall`, for its side effect: if the main loop has just read new
    // messages from the peers, it wakes the code that is waiting for them.
    if (!this.mail.hasIncomingCall() || this.replying !== null) return;
    this.replying = this.runReplier().catch((error: unknown) => {
      // The master keeps running. Calls to it go unanswered, and get the outcome `unknown`.
      this.context.ports.log.error(
        { error: messageOf(error) },
        'this master can no longer answer calls',
      );
    });
  }

  async call(
    peer: number | string,
    procedure: string,
    args: object,
    options: CallOptions = {},
  ): Promise<CallResult> {
    const to = this.endpointOf(peer);
    if (typeof args !== 'object' || args === null || Array.isArray(args))
      refuseUsage(`the arguments for procedure '${procedure}' must be passed as an object`);
    if (!PROCEDURE_NAME.test(procedure))
      refuseUsage(`${JSON.stringify(procedure)} is not a valid procedure name`);
    if (this.isClosed)
      return {
        kind: 'refused',
        status: 'CLOSED',
        text:
          'the call was not sent, so it is safe to repeat. Calls were interrupted by a ' +
          'membership change or a shutdown',
      };
    try {
      const steps = [{ step: procedure, arguments: args }];
      // Leave `cacheThis` off: it would make the replier reject any reply that is too large to
      // cache. Smaller replies are cached regardless of this flag.
      return callResultOf(await this.requester(to).call(steps, { cacheThis: false, ...options }));
    } catch (error) {
      // `ignoreFailure` rethrows errors that indicate a bug in flockstep, including any TypeError.
      // Arguments that JSON cannot encode, such as a bigint, also cause a TypeError, but that is
      // the caller's mistake. Therefore check for a bug only if the arguments can be encoded.
      if ('value' in callForeign(() => JSON.stringify(args))) ignoreFailure(error);
      return { kind: 'refused', status: 'OUTBOX', text: messageOf(error) };
    }
  }

  /** The replier's statistics, or null if no call has arrived yet. */
  statistics(): ReturnType<Replier['statistics']> | null {
    return this.replier?.statistics() ?? null;
  }

  /** Waits for running procedures, settles all calls and removes this master's message files. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    const { clock } = this.context.ports;
    this.stopping.abort();
    this.context.ports.wakeup.nudge();
    // A master that may no longer act receives no answers, so settle its outgoing calls now instead
    // of after the running procedures.
    await Promise.all([this.replying, this.context.mayAct() ? null : this.closeRequesters()]);
    if (this.context.mayAct()) await this.mail.delivered(clock.now() + DELIVERY_MS);
    await this.closeRequesters();
    await this.mail.close();
  }

  private async closeRequesters(): Promise<void> {
    const requesters = [...this.requesters.values()];
    this.requesters.clear();
    await Promise.all(requesters.map((requester) => requester.close()));
  }

  private endpointOf(peer: number | string): string {
    const { rank, peers } = this.context;
    const isMember = (other: number): boolean => other === rank || peers.ranks.includes(other);
    if (typeof peer === 'number') {
      if (!isMember(peer)) refuseUsage(`cannot call rank ${peer}: no current member has that rank`);
      return endpointOfRank(peer);
    }
    const rankMatch = /^rank-(0|[1-9][0-9]{0,5})$/.exec(peer);
    if (rankMatch !== null && !isMember(Number(rankMatch[1])))
      refuseUsage(`cannot call ${peer}: no current member has that rank`);
    if (!isEndpoint(peer))
      refuseUsage(
        `${JSON.stringify(peer)} is not a valid endpoint; pass a rank, or a name such as "rank-0"`,
      );
    return peer;
  }

  /** Returns the requester for `peer`, creating it on first use. */
  private requester(peer: string): Requester {
    const known = this.requesters.get(peer);
    if (known !== undefined) return known;
    const { epoch, ports, host, persistent } = this.context;
    const requester = new Requester({
      ...ports,
      endpoint: this.endpoint,
      peer,
      epoch,
      mail: this.mail,
      machine: host,
      persistent,
      key: ports.clusterKey,
      outbox: this.outboxOf(peer),
      onResent: this.context.tally.onResent,
    });
    this.requesters.set(peer, requester);
    return requester;
  }

  private outboxOf(peer: string): RequesterOutbox | undefined {
    const { outbox, ports, epoch, incarnation } = this.context;
    if (outbox === null) return undefined;
    return {
      journal: new Journal(ports.outbox(epoch, this.endpoint, peer)),
      incarnation,
      bytesMax: OUTBOX_BYTES_MAX,
      onResumed: ({ steps }, outcome) => {
        const { step: procedure = '', arguments: args = {} } = steps[0] ?? {};
        outbox.onResumed?.({ peer, procedure, args }, callResultOf(outcome));
      },
    };
  }

  /**
   * On the first poll, starts a requester for each outbox left by a previous process, so that its
   * calls resume even without a new call to that peer.
   */
  private resumeOutboxes(): void {
    if (this.hasResumedOutboxes) return;
    this.hasResumedOutboxes = true;
    const { outbox, epoch, ports } = this.context;
    if (outbox === null) return;
    try {
      const peers = ports.directory.listFresh(layout.callOutboxes(epoch, this.endpoint)) ?? [];
      for (const peer of peers.filter(isEndpoint)) this.requester(peer);
    } catch (error) {
      ignoreFailure(error);
      ports.log.error(
        { error: messageOf(error) },
        'calls that were pending when this master restarted will not be resent until its next ' +
          'call to the same rank. Its record of those calls could not be read',
      );
    }
  }

  /** Starts the replier, and serves calls until this service closes. */
  private async runReplier(): Promise<void> {
    const { epoch, incarnation, ports, drainMs, tally } = this.context;
    await this.mail.open();
    const replier = new Replier({
      ...ports,
      epoch,
      endpoint: this.endpoint,
      incarnation,
      mail: this.mail,
      journal: new Journal(ports.journal(epoch, this.endpoint)),
      key: ports.clusterKey,
      procedures: [...this.procedures.values()],
      settings: { drainMs },
      // Do not expire sessions just after an outage, because callers may not have reconnected to
      // the file server yet [P-233].
      isAlive: () => (ports.outages?.sinceLastMs ?? Infinity) < RECONNECT_MS_MAX,
      onReplayed: tally.onReplayed,
    });
    await replier.start();
    this.replier = replier;
    await tally.run(replier, this.stopping.signal);
  }

  /** Closes the requesters of masters that have ended, because they will never answer. */
  private closeEndedPeers(): void {
    const { peers } = this.context;
    for (const [peer, requester] of this.requesters) {
      const rank = rankOfEndpoint(peer);
      if (!peers.ranks.includes(rank)) continue;
      if (hasMasterExited(peers.frame(rank))) {
        requester.peerGone(`master ${rank} has exited`);
        this.requesters.delete(peer);
        void requester.close();
      }
    }
  }
}
