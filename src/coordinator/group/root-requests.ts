/**
 * A member's end of the requests for rounds [P-314]. It shows one request at a time in its bulletin, and
 * finds the answer in root's. Where that is not possible, it makes the same request as a call.
 */
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { GROUP_ANSWERS } from '../../base/records/generated/group-answers.ts';
import type { GroupReply } from '../../base/records/generated/group-reply.ts';
import { callMember, type GroupContext } from './context.ts';
import { replyIn } from './round-answers.ts';
import { GROUP, replyOf, type ToRoot } from './round-keeper.ts';

type AnswerOwn = (request: ToRoot) => Promise<GroupReply>;

interface Pending {
  readonly root: string;
  readonly request: ToRoot;
  /** Null if no answer will come this way. */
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
   * Asks each root in turn until one answers. Null if `signal` aborts first. Each call of `request` must
   * give a higher serial, so that root drops the request before it.
   */
  async ask(request: () => ToRoot, signal?: AbortSignal): Promise<GroupReply | null> {
    const { context } = this;
    const isAborted = (): boolean => signal?.aborted === true;
    while (!isAborted()) {
      const root = context.rosters.rootId;
      let result = await this.askWithoutCall(root, request(), signal);
      if (result === null && !isAborted())
        result = await callMember(context, root, GROUP, request(), signal);
      const reply = result === null ? null : replyOf(result);
      if (reply !== null && reply.state !== 'again') return reply;
    }
    return null;
  }

  /** Looks for the answer in the frames that have been read. Returns true if the wait has ended. */
  collect(): boolean {
    const { link, rosters } = this.context;
    if (this.pending === null || this.pending.root === rosters.ownId) return false;
    const { root, request, answer } = this.pending;
    const answers = link.calls.bulletins.read(root, GROUP_ANSWERS);
    // A root that is leaving answers no call, and removes the file once the request is gone.
    if (link.calls.bulletins.mayAppear(root)) return false;
    const reply = answers && replyIn(answers, request, rosters);
    if (answers !== null && reply === null) return false;
    this.pending = null;
    answer.resolve(reply);
    return true;
  }

  private async askWithoutCall(
    root: string,
    request: ToRoot,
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
      // A member that has become root already shows its answers in place of the request.
      if (rosters.rank !== 0) calls.bulletins.note(null);
    }
  }

  /** A root before 0.3.0 shows no bulletin, and reads none. */
  private post(root: string, request: ToRoot): boolean {
    const { bulletins, isClosed } = this.context.link.calls;
    return (
      !isClosed && bulletins.read(root, GROUP_ANSWERS) !== null && bulletins.postInline(request)
    );
  }
}
