/**
 * Root's side of the transport for collectives [P-314]. Each member posts its request as a
 * bulletin: a value in its register, the state file that other masters poll. Root passes each
 * request to the `RoundCoordinator` once, and keeps the answer in its own bulletin for as long as
 * the request stays posted.
 */
import { Condition } from '../../base/async/waiting.ts';
import type { GroupAnswers } from '../../base/records/generated/group-answers.ts';
import type { GroupReply } from '../../base/records/generated/group-reply.ts';
import { GROUP_REQUEST } from '../../base/records/generated/group-request.ts';
import type { GroupContext } from './context.ts';
import { packAnswers, type AnsweredRequest } from './round-answers.ts';
import type { RoundCoordinator, RootRequest } from './round-coordinator.ts';

/** An empty bulletin, which signals to the members that this root supports bulletins. */
const NO_ANSWERS: GroupAnswers = { outcome: null, replies: [] };

/** The latest request that a member has posted. */
interface Entry {
  readonly from: string;
  readonly request: RootRequest;
  /** Null until the `RoundCoordinator` has decided. */
  reply: GroupReply | null;
  /** True while the request is still in the member's bulletin. */
  isShown: boolean;
}

/** Whether the request has an answer that its member has yet to pick up. */
const hasUnreadAnswer = (entry: Entry): entry is Entry & AnsweredRequest =>
  entry.isShown && entry.reply !== null;

export class RootAnswers {
  private readonly context: GroupContext;
  private readonly roundCoordinator: RoundCoordinator;
  private readonly entries = new Map<string, Entry>();
  /**
   * Wakes root's own requests, which wait in `answerOwn` while root is suspended. `collect`
   * notifies it whenever root may answer.
   */
  private readonly resumed = new Condition();
  /**
   * The requests whose answers are currently in root's bulletin. Null until this member is root.
   */
  private published: ReadonlySet<Entry> | null = null;
  private isPublishScheduled = false;

  constructor(context: GroupContext, roundCoordinator: RoundCoordinator) {
    this.context = context;
    this.roundCoordinator = roundCoordinator;
    this.onView();
  }

  /** Whether any current member has posted a request. If so, more requests are likely to follow. */
  get isServing(): boolean {
    return this.entries.size > 0;
  }

  get hasUnreadAnswers(): boolean {
    return [...this.entries.values()].some(hasUnreadAnswer);
  }

  onView(): void {
    const { rosters } = this.context;
    for (const id of this.entries.keys()) if (!rosters.has(id)) this.entries.delete(id);
    if (rosters.rank === 0 && this.published === null) this.clear();
  }

  /**
   * Answers root's own request directly, without a bulletin. Like all requests, it waits while root
   * is suspended [P-295].
   */
  async answerOwn(request: RootRequest): Promise<GroupReply> {
    const { link, rosters } = this.context;
    while (!link.calls.mayAnswer || link.calls.isClosed) await this.resumed.wait();
    const reply = await this.roundCoordinator.answer(request, rosters.ownId);
    while (!link.calls.mayAnswer) await this.resumed.wait();
    return reply;
  }

  /**
   * Picks up the members' requests from the most recently read copies of their registers. Returns
   * true if any request was posted or removed.
   */
  collect(): boolean {
    const { link, rosters } = this.context;
    if (this.published === null || !link.calls.mayAnswer) return false;
    this.resumed.notifyAll();
    let hasChanged = false;
    for (const id of rosters.current.ids) if (this.collectFrom(id)) hasChanged = true;
    this.publish();
    return hasChanged;
  }

  /** Picks up one member's request. Returns true if a request was posted or removed. */
  private collectFrom(from: string): boolean {
    const { calls } = this.context.link;
    const bulletin = calls.bulletins.read(from, GROUP_REQUEST);
    const request = bulletin !== null && 'position' in bulletin ? bulletin : null;
    const known = this.entries.get(from);
    const knownSerial = known?.request.position.serial ?? 0;
    const wasPosted = known?.isShown;
    if (known !== undefined) known.isShown = request?.position.serial === knownSerial;
    if (request === null || request.position.serial <= knownSerial || calls.isClosed)
      return known?.isShown !== wasPosted;
    const entry: Entry = { from, request, reply: null, isShown: true };
    this.entries.set(from, entry);
    void this.roundCoordinator.answer(request, from).then((reply) => {
      entry.reply = reply;
      this.publishSoon();
    });
    return true;
  }

  /**
   * Defers publication to a microtask, so that all the answers to one collective go into a single
   * bulletin.
   */
  private publishSoon(): void {
    if (this.isPublishScheduled) return;
    this.isPublishScheduled = true;
    queueMicrotask(() => {
      this.isPublishScheduled = false;
      this.publish();
    });
  }

  private publish(): void {
    const { calls } = this.context.link;
    const { published } = this;
    if (published === null || !calls.mayAnswer) return;
    const due = [...this.entries.values()].filter(hasUnreadAnswer);
    if (due.length === 0 && published.size > 0) this.clear();
    if (due.every((entry) => published.has(entry))) return;
    this.published = new Set(due);
    calls.bulletins.post(packAnswers(due));
    // Keep polling fast, because the next requests are likely to follow soon.
    calls.answeredAfter(0);
  }

  private clear(): void {
    this.published = new Set();
    this.context.link.calls.bulletins.note(NO_ANSWERS);
  }
}
