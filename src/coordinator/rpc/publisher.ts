/**
 * Publishes and withdraws the answers (replies and refusals) of a replier, the callee side of RPC.
 *
 * A caller's session has a fixed number of slots, each of which carries one call at a time. At most
 * one reply and one refusal are published per slot, and the older one is withdrawn before a newer
 * one is posted. Openings, the requests that set up or tear down a session, have no slot; at most
 * OPENING_REPLIES_MAX replies to them are published per sender.
 *
 * A failed post is retried while the answer is still needed. If different content already exists
 * under an answer's name, it is never overwritten: the conflict is logged and counted.
 */
import { isFlockstepError, messageOf, isProgrammingError } from '../../base/errors/errors.ts';
import type { Log } from '../../base/ports/log.ts';
import type { MailPort } from '../../base/ports/mail.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

/** The maximum number of published replies to openings, per sender. */
export const OPENING_REPLIES_MAX = 8;
const RETRY_MS_MIN = 100;
const RETRY_MS_MAX = 5_000;

type AnswerKind = 'reply' | 'refusal';

interface Answer {
  readonly kind: AnswerKind;
  readonly to: string;
  /** The name of the call that this answers. */
  readonly name: string;
  /** The encoded message, including its digest. */
  readonly text: string;
  /** False until a post has succeeded. */
  isPosted: boolean;
  retryAtMs: number;
  readonly nextPauseMs: () => number;
}

export type PublisherPoint = 'publish.begin' | 'publish.end' | 'withdraw.begin' | 'withdraw.end';

export interface PublisherContext {
  readonly mail: MailPort;
  readonly log: Log;
  readonly now: () => number;
  /** Called around each post and withdrawal, so that a test can stop the process there. */
  readonly onPoint: (point: PublisherPoint) => void;
  /** Called when a refusal is withdrawn or replaced. */
  readonly refusalGone: (to: string, name: string) => void;
  /** Called when this process may no longer publish. */
  readonly failed: (error: unknown) => void;
}

/** Openings are named `<tag>.o<number>`. */
const isOpeningRequest = (name: string): boolean => name.charAt(name.lastIndexOf('.') + 1) === 'o';

/**
 * The key under which answers replace each other: one per slot, and one for all openings from the
 * same caller process.
 */
const keyOf = ({ to, name }: Pick<Answer, 'to' | 'name'>): string =>
  `${to} ${name.slice(0, name.lastIndexOf('.') + (isOpeningRequest(name) ? 2 : 0))}`;

const matches = (answer: Answer, kind: AnswerKind, name: string): boolean =>
  answer.kind === kind && answer.name === name;

/** Selects the answers that a new one replaces, among those with the same key. */
const replacedBy = (answers: readonly Answer[], kind: AnswerKind, name: string): Answer[] => {
  const others = answers.filter((answer) => answer.name !== name);
  if (!isOpeningRequest(name))
    return [
      ...others.filter((answer) => answer.kind === kind),
      // A reply makes an earlier refusal of the same call obsolete.
      ...(kind === 'reply' ? answers.filter((answer) => matches(answer, 'refusal', name)) : []),
    ];
  const replies = others.filter((answer) => answer.kind === 'reply');
  return [
    ...(kind === 'refusal' ? others.filter((answer) => answer.kind === 'refusal') : []),
    ...replies.slice(0, Math.max(0, replies.length - OPENING_REPLIES_MAX + 1)),
  ];
};

export class Publisher {
  private readonly context: PublisherContext;
  private readonly operations = new SerialQueue();
  private readonly byKey = new Map<string, Answer[]>();
  private readonly awaitingRetry = new Set<Answer>();
  /** The number of posts that found different content under the answer's name. */
  conflicts = 0;

  constructor(context: PublisherContext) {
    this.context = context;
  }

  count(kind: AnswerKind): number {
    return [...this.byKey.values()].flat().filter((answer) => answer.kind === kind).length;
  }

  has(to: string, kind: AnswerKind, name: string): boolean {
    return this.find(kind, to, name) !== undefined;
  }

  publish(kind: AnswerKind, to: string, name: string, text: string): void {
    const answers = this.byKey.get(keyOf({ to, name })) ?? [];
    const previous = answers.find((answer) => matches(answer, kind, name));
    const replaced = replacedBy(answers, kind, name);
    // The answer to a retried call can differ from the published one, for example in its
    // transaction id (xid) or slot limit. In that case, replace the published answer.
    const isSame = previous !== undefined && previous.text === text;
    if (previous !== undefined && !isSame) replaced.push(previous);
    const answer: Answer = isSame
      ? previous
      : {
          kind,
          to,
          name,
          text,
          isPosted: false,
          retryAtMs: 0,
          nextPauseMs: doublingPauses(RETRY_MS_MIN, RETRY_MS_MAX),
        };
    for (const old of replaced) this.forget(old);
    this.remember(answer);
    void this.run(answer, async () => {
      for (const old of replaced) await this.remove(old);
      await this.post(answer);
    });
  }

  /** Posts a reply again, in case its file was lost. False if none has been posted. */
  repeat(to: string, name: string): boolean {
    const answer = this.find('reply', to, name);
    if (answer?.isPosted !== true) return false;
    void this.run(answer, () => this.post(answer));
    return true;
  }

  /** Withdraws the answers to a call that its caller has withdrawn. */
  withdraw(to: string, name: string): void {
    for (const kind of ['reply', 'refusal'] as const) {
      const answer = this.find(kind, to, name);
      if (answer === undefined) continue;
      this.forget(answer);
      void this.run(answer, () => this.remove(answer));
    }
  }

  /** Withdraws all answers of a session that has ended. */
  withdrawSession(to: string, session: string): void {
    for (const answer of [...this.byKey.values()].flat())
      if (answer.to === to && answer.name.startsWith(`${session}.`)) this.withdraw(to, answer.name);
  }

  /** Retries the failed posts that are due. Returns the time of the next retry. */
  retry(nowMs: number): number {
    let nextMs = Infinity;
    for (const answer of [...this.awaitingRetry]) {
      if (answer.retryAtMs <= nowMs) {
        this.awaitingRetry.delete(answer);
        void this.run(answer, () => this.post(answer));
      } else nextMs = Math.min(nextMs, answer.retryAtMs);
    }
    return nextMs;
  }

  settled(): Promise<void> {
    return this.operations.idle();
  }

  private find(kind: AnswerKind, to: string, name: string): Answer | undefined {
    return this.byKey.get(keyOf({ to, name }))?.find((answer) => matches(answer, kind, name));
  }

  /** Runs `work` after all earlier operations with the same key. */
  private run(answer: Answer, work: () => Promise<void>): Promise<void> {
    return this.operations.run(work, keyOf(answer));
  }

  private remember(answer: Answer): void {
    const answers = this.byKey.get(keyOf(answer));
    if (answers === undefined) this.byKey.set(keyOf(answer), [answer]);
    else if (!answers.includes(answer)) answers.push(answer);
  }

  private forget(answer: Answer): void {
    const key = keyOf(answer);
    const answers = (this.byKey.get(key) ?? []).filter((each) => each !== answer);
    if (answers.length === 0) this.byKey.delete(key);
    else this.byKey.set(key, answers);
    this.awaitingRetry.delete(answer);
    if (answer.kind === 'refusal') this.context.refusalGone(answer.to, answer.name);
  }

  private isWanted(answer: Answer): boolean {
    return this.byKey.get(keyOf(answer))?.includes(answer) === true;
  }

  private async post(answer: Answer): Promise<void> {
    if (!this.isWanted(answer)) return;
    const { mail, log, onPoint, failed } = this.context;
    const { kind, to, name, text } = answer;
    onPoint('publish.begin');
    try {
      if ((await mail.post(to, kind, name, text)) === 'posted') answer.isPosted = true;
      else {
        this.conflicts += 1;
        log.error({ to, kind, name }, 'a reply file already exists with different content');
        this.scheduleRetry(answer);
      }
    } catch (error) {
      const isEvicted = isFlockstepError(error) && error.code === 'E_EVICTED';
      const isFinal = isEvicted || isProgrammingError(error);
      log.warn(
        { to, kind, name, error: messageOf(error) },
        isFinal
          ? `a call from ${to} was left unanswered`
          : `the reply to a call from ${to} will be sent again, because this attempt failed`,
      );
      if (isFinal) failed(error);
      else this.scheduleRetry(answer);
    }
    onPoint('publish.end');
  }

  private scheduleRetry(answer: Answer): void {
    answer.retryAtMs = this.context.now() + answer.nextPauseMs();
    if (this.isWanted(answer)) this.awaitingRetry.add(answer);
  }

  private async remove({ kind, to, name }: Answer): Promise<void> {
    const { mail, log, onPoint } = this.context;
    onPoint('withdraw.begin');
    try {
      await mail.withdraw(to, kind, name);
    } catch (error) {
      if (isProgrammingError(error)) this.context.failed(error);
      // A leftover answer is harmless: it is still correct, and the caller has either received it
      // or will ignore it.
      log.warn(
        { to, kind, name, error: messageOf(error) },
        'could not remove a reply that is no longer needed; calls are not affected',
      );
    }
    onPoint('withdraw.end');
  }
}
