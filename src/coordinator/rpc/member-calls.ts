/**
 * Makes and serves the RPCs of one group member, across all its views. The endpoint is the master's
 * unique id rather than its rank, so a session ends only when one of its two members leaves. Also
 * provides bulletins: values that a member posts in its register (its state file) for any peer to
 * read.
 *
 * No other process ever takes over this endpoint, so the serving side (the replier) needs no
 * journal. While the master is suspended, for example between two views, it starts no procedure and
 * sends no new answer.
 */
import type { Peers } from '../members/peers.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { Bulletins } from './bulletins.ts';
import { RegisterMail, type Sender } from './mail.ts';
import { Replier } from './replier.ts';
import { Requester } from './requester.ts';
import type { Procedure } from './rules/procedure.ts';
import {
  DELIVERY_MS,
  callResultOf,
  type CallOptions,
  type CallResult,
  type CallServiceContext,
} from './service.ts';

/** How long a leaving member waits for running procedures after aborting their signal. */
const DRAIN_MS = 500;

/**
 * The maximum number of concurrent calls to one member's user-defined procedures. An RPC session
 * allows twice as many concurrent calls in total, so these cannot block point-to-point messages and
 * collectives [P-304].
 */
export const PROGRAM_CALLS_MAX = 16;

export type MemberCallContext = Pick<
  CallServiceContext,
  'epoch' | 'incarnation' | 'host' | 'own' | 'ports' | 'mayAct' | 'tally' | 'partners'
>;

/** The code that exchanges requests and answers through bulletins. */
interface BulletinReader {
  /** Called after registers have been read. Returns true if it has found something new. */
  readonly collect: () => boolean;
  /** Whether a request of this member is waiting for its answer. */
  readonly isWaiting: () => boolean;
  /** Whether other members have posted requests to this one, so that more are likely to follow. */
  readonly isServing: () => boolean;
  /** Whether this member has posted answers that their recipients may not have read yet. */
  readonly hasUnreadAnswers: () => boolean;
}

/** The methods that group code may use. The rest are called by the master. */
export type MemberCalls = Omit<MemberCallService, 'serve' | 'enter' | 'poll' | 'close'>;

export class MemberCallService {
  readonly bulletins: Bulletins;
  private readonly context: MemberCallContext;
  private readonly mail: RegisterMail;
  private readonly requesters = new Map<string, Requester>();
  private readonly stopping = new AbortController();
  private procedures: readonly Procedure[] = [];
  private members: ReadonlySet<string> = new Set();
  private replying: Promise<void> | null = null;
  private reader: BulletinReader | null = null;
  private isPolling = false;
  /** True while the last answers are being sent during an orderly shutdown. */
  private isDelivering = false;

  constructor(context: MemberCallContext) {
    const { ports, incarnation: endpoint } = context;
    this.context = context;
    this.mail = new RegisterMail({
      ...ports,
      ...context,
      endpoint,
      senders: new Map(),
      onCollect: () => {
        if (this.reader?.collect() === true) this.expectBulletins();
      },
      isWaiting: () => this.reader?.isWaiting() === true,
    });
    this.bulletins = new Bulletins({ ...ports, ...context, announce: () => this.mail.announce() });
  }

  /** Whether an RPC message was sent or received recently. */
  get isActive(): boolean {
    return this.mail.waiting.isActive;
  }

  /** True once this member has started shutting down. */
  get isClosed(): boolean {
    return this.stopping.signal.aborted;
  }

  /** False while new answers must be held back. */
  get mayAnswer(): boolean {
    return this.isClosed ? this.isDelivering : this.context.mayAct();
  }

  setBulletinReader(reader: BulletinReader): void {
    this.reader = reader;
  }

  /**
   * Polls the registers at the RPC polling rate for as long as the bulletin reader is waiting for
   * an answer or serving other members' requests.
   */
  expectBulletins(): void {
    this.mail.waiting.noteNewMail();
    if (this.isPolling) return;
    // Read errors can be ignored here, because the master's main loop reads the same registers and
    // handles them.
    this.pollForBulletins().catch(ignoreFailure);
  }

  /**
   * Reports how long a request waited, or 0 for a request that this member answered. Used to tune
   * the polling interval.
   */
  answeredAfter(waitedMs: number): void {
    this.mail.waiting.answeredAfter(waitedMs);
  }

  /** Sets the procedures to serve. This has no effect once the replier has started. */
  serve(procedures: readonly Procedure[]): void {
    this.procedures = procedures;
  }

  /**
   * Enters a new view. Ends the sessions with dropped members, after polling once more for their
   * answers.
   */
  enter(view: View, peers: Peers): void {
    this.members = new Set(view.members.map(({ incarnation }) => incarnation));
    const dropped = [...this.requesters].filter(([member]) => !this.members.has(member));
    if (dropped.length > 0 || this.reader?.isWaiting() === true) this.mail.pollRegisters();
    for (const [member, requester] of dropped) {
      requester.peerGone('the called member is no longer in the group');
      this.requesters.delete(member);
      void requester.close();
    }
    const senders = peers.ranks.map((rank): [string, Sender] => {
      const register = peers.get(rank);
      return [
        register.incarnation,
        { rank, frame: () => register.frame, poll: () => register.poll() },
      ];
    });
    this.mail.setSenders(new Map(senders));
    this.bulletins.setSenders(new Map(senders));
    this.reader?.collect();
  }

  /** Called in every iteration of the main loop. Starts the replier when the first call arrives. */
  poll(): void {
    if (this.isClosed || !this.context.mayAct()) return;
    this.mail.releaseHeld();
    // Call `hasIncomingCall` even if the replier is already running. It scans the registers that
    // the main loop has just read, and wakes any code that is waiting for a message in them.
    if (!this.mail.hasIncomingCall() || this.replying !== null) return;
    this.replying = this.runReplier().catch((error: unknown) => {
      this.context.ports.log.error(
        { error: messageOf(error) },
        'this member can no longer answer calls',
      );
    });
  }

  /** Calls a member by its id, which may be this member's own. Never rejects. */
  async call(
    member: string,
    procedure: string,
    args: object,
    options: CallOptions = {},
  ): Promise<CallResult> {
    if (this.isClosed)
      return { kind: 'refused', status: 'CLOSED', text: 'the calling member has shut down' };
    if (!this.members.has(member))
      return {
        kind: 'refused',
        status: 'GONE',
        text: 'the called member is no longer in the group',
      };
    const steps = [{ step: procedure, arguments: args }];
    return callResultOf(await this.requesterFor(member).call(steps, options));
  }

  /**
   * Settles all calls. An orderly shutdown leaves the last answers in place for the members that
   * are waiting for them.
   */
  async close({ isOrderly }: { readonly isOrderly: boolean }): Promise<void> {
    if (this.isClosed) return;
    this.stopping.abort();
    this.context.ports.wakeup.nudge();
    await this.replying;
    if (isOrderly) await this.deliverLastAnswers();
    if (!isOrderly || this.reader?.hasUnreadAnswers() !== true) this.bulletins.note(null);
    await this.bulletins.settled();
    for (const requester of this.requesters.values())
      requester.peerGone('the calling member has shut down');
    await Promise.all([...this.requesters.values()].map((requester) => requester.close()));
    await this.mail.close({ keepsAnswers: isOrderly });
  }

  /** Sends the last answers, and waits briefly for them to be read. */
  private async deliverLastAnswers(): Promise<void> {
    const { clock } = this.context.ports;
    const untilMs = clock.now() + DELIVERY_MS;
    this.isDelivering = true;
    this.mail.releaseHeld();
    this.mail.pollRegisters();
    await this.mail.delivered(untilMs);
    while (clock.now() < untilMs && this.reader?.hasUnreadAnswers() === true)
      await this.mail.wait(untilMs);
    this.isDelivering = false;
  }

  private async pollForBulletins(): Promise<void> {
    const { reader } = this;
    this.isPolling = true;
    try {
      while (!this.isClosed && reader !== null && (reader.isWaiting() || reader.isServing()))
        await this.mail.wait(Infinity);
    } finally {
      this.isPolling = false;
    }
  }

  private requesterFor(peer: string): Requester {
    const known = this.requesters.get(peer);
    if (known !== undefined) return known;
    const { epoch, ports, host, incarnation: endpoint } = this.context;
    const requester = new Requester({
      clock: ports.clock,
      random: ports.random,
      endpoint,
      peer,
      epoch,
      mail: this.mail,
      machine: host,
      limits: { slots: 2 * PROGRAM_CALLS_MAX },
      key: ports.clusterKey,
      onResent: this.context.tally.onResent,
    });
    this.requesters.set(peer, requester);
    return requester;
  }

  private async runReplier(): Promise<void> {
    const { epoch, incarnation, ports, mayAct, tally } = this.context;
    const replier = new Replier({
      ...ports,
      epoch,
      endpoint: incarnation,
      incarnation,
      mail: this.mail,
      journal: null,
      key: ports.clusterKey,
      procedures: this.procedures,
      isPaused: () => !mayAct(),
      isAlive: (endpoint) => this.members.has(endpoint),
      settings: { drainMs: DRAIN_MS },
      onReplayed: tally.onReplayed,
    });
    await replier.start();
    await tally.run(replier, this.stopping.signal);
  }
}
