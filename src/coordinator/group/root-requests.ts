/**
 * A member's side of the transport for collectives [P-314]. The member posts one request at a time
 * as a bulletin: a value in its register, the state file that other masters poll. It reads the
 * answer from root's bulletin. If a bulletin cannot be used, it falls back to an RPC.
 */
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { GROUP_ANSWERS } from '../../base/records/generated/group-answers.ts';
import type { GroupReply } from '../../base/records/generated/group-reply.ts';
import { callMember, type GroupContext } from './context.ts';
import { findReply } from './round-answers.ts';
import { GROUP_PROCEDURE, parseGroupReply, type RootRequest } from './round-coordinator.ts';

/** Answers a request locally, for use when this member is itself root. */
type AnswerOwn = (request: RootRequest) => Promise<GroupReply>;

interface Pending {
  readonly root: string;
  readonly request: RootRequest;
  /** Resolves to null if no answer will arrive by bulletin. */
  readonly answer: Deferred<object | null>;
}

export class RootRequests {
  private readonly context: GroupContext;
  private readonly answerOwn: AnswerOwn;
  private pending: Pending | null = null;

  constructor(context: GroupContext, answerOwn: AnswerOwn) {
    this.context = context;
    this.answerOwn = answerOwn;
  }

  get isWaiting(): boolean {
    return this.pending !== null;
  }

  /**
   * Sends a request to root, retrying across changes of root until it is answered. Returns null if
   * `signal` aborts first. `request` builds the request anew for each attempt, and must give it a
   * higher serial number each time, so that root discards the previous attempt.
   */
  async ask(request: () => RootRequest, signal?: AbortSignal): Promise<GroupReply | null> {
    const { context } = this;
    const isAborted = (): boolean => signal?.aborted === true;
    while (!isAborted()) {
      const root = context.rosters.rootId;
      let result = await this.askWithoutCall(root, request(), signal);
      if (result === null && !isAborted())
        result = await callMember(context, root, GROUP_PROCEDURE, request(), signal);
      const reply = result === null ? null : parseGroupReply(result);
      if (reply !== null && reply.state !== 'again') return reply;
    }
    return null;
  }

  /**
   * Checks the latest read of root's register for the answer. Returns true if the wait has ended.
   */
  collect(): boolean {
    const { link, rosters } = this.context;
    if (this.pending === null || this.pending.root === rosters.ownId) return false;
    const { root, request, answer } = this.pending;
    const answers = link.calls.bulletins.read(root, GROUP_ANSWERS);
    // A large bulletin is stored in a separate file, which may become visible on this host later
    // than the register that refers to it. Keep waiting for that file. Falling back to an RPC could
    // lose the answer: a root that is leaving answers no calls, and deletes the file once this
    // member removes its posted request.
    if (link.calls.bulletins.mayAppear(root)) return false;
    const reply = answers && findReply(answers, request, rosters);
    if (answers !== null && reply === null) return false;
    this.pending = null;
    answer.resolve(reply);
    return true;
  }

  /**
   * Asks by bulletin, or directly if this member is root. Returns null if no answer can be obtained
   * that way, or if `signal` aborts.
   */
  private async askWithoutCall(
    root: string,
    request: RootRequest,
    signal?: AbortSignal,
  ): Promise<object | null> {
    const { link, clock, rosters } = this.context;
    const { calls } = link;
    const answer = deferred<object | null>();
    if (root === rosters.ownId) this.answerOwn(request).then(answer.resolve, answer.reject);
    else if (!this.post(root, request)) return null;
    const beganMs = clock.now();
    const giveUp = (): void => answer.resolve(null);
    signal?.addEventListener('abort', giveUp);
    this.pending = { root, request, answer };
    calls.expectBulletins();
    try {
      return await answer.promise;
    } finally {
      signal?.removeEventListener('abort', giveUp);
      this.pending = null;
      calls.answeredAfter(clock.now() - beganMs);
      // Clear the request, unless this member has become root and its bulletin now holds answers.
      if (rosters.rank !== 0) calls.bulletins.note(null);
    }
  }

  /** Returns false if the request cannot be posted, or root has no bulletin to answer in. */
  private post(root: string, request: RootRequest): boolean {
    const { bulletins, isClosed } = this.context.link.calls;
    return (
      !isClosed && bulletins.read(root, GROUP_ANSWERS) !== null && bulletins.postInline(request)
    );
  }
}
