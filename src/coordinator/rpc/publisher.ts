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

interface Item {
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
const isOpening = (name: string): boolean => name.charAt(name.lastIndexOf('.') + 1) === 'o';

/**
 * The key under which answers replace each other: one per slot, and one for all openings from the
 * same caller process.
 */
const keyOf = ({ to, name }: Pick<Item, 'to' | 'name'>): string =>
  `${to} ${name.slice(0, name.lastIndexOf('.') + (isOpening(name) ? 2 : 0))}`;

const isOf = (item: Item, kind: AnswerKind, name: string): boolean =>
  item.kind === kind && item.name === name;

/** Selects the answers that a new one replaces, among those with the same key. */
const replacedBy = (items: readonly Item[], kind: AnswerKind, name: string): Item[] => {
  const others = items.filter((item) => item.name !== name);
  if (!isOpening(name))
    return [
      ...others.filter((item) => item.kind === kind),
      // A reply makes an earlier refusal of the same call obsolete.
      ...(kind === 'reply' ? items.filter((item) => isOf(item, 'refusal', name)) : []),
    ];
  const replies = others.filter((item) => item.kind === 'reply');
  return [
    ...(kind === 'refusal' ? others.filter((item) => item.kind === 'refusal') : []),
    ...replies.slice(0, Math.max(0, replies.length - OPENING_REPLIES_MAX + 1)),
  ];
};

export class Publisher {
  private readonly context: PublisherContext;
  private readonly lanes = new SerialQueue();
  private readonly byKey = new Map<string, Item[]>();
  private readonly unposted = new Set<Item>();
  /** The number of posts that found different content under the answer's name. */
  conflicts = 0;

  constructor(context: PublisherContext) {
    this.context = context;
  }

  count(kind: AnswerKind): number {
    return [...this.byKey.values()].flat().filter((item) => item.kind === kind).length;
  }

  has(to: string, kind: AnswerKind, name: string): boolean {
    return this.find(kind, to, name) !== undefined;
  }

  publish(kind: AnswerKind, to: string, name: string, text: string): void {
    const items = this.byKey.get(keyOf({ to, name })) ?? [];
    const before = items.find((item) => isOf(item, kind, name));
    const replaced = replacedBy(items, kind, name);
    // The answer to a retried call can differ from the published one, for example in its
    // transaction id (xid) or slot limit. In that case, replace the published answer.
    const isSame = before !== undefined && before.text === text;
    if (before !== undefined && !isSame) replaced.push(before);
    const item: Item = isSame
      ? before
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
    this.remember(item);
    void this.run(item, async () => {
      for (const old of replaced) await this.remove(old);
      await this.post(item);
    });
  }

  /** Posts a reply again, in case its file was lost. False if none has been posted. */
  repeat(to: string, name: string): boolean {
    const item = this.find('reply', to, name);
    if (item?.isPosted !== true) return false;
    void this.run(item, () => this.post(item));
    return true;
  }

  /** Withdraws the answers to a call that its caller has withdrawn. */
  withdraw(to: string, name: string): void {
    for (const kind of ['reply', 'refusal'] as const) {
      const item = this.find(kind, to, name);
      if (item === undefined) continue;
      this.forget(item);
      void this.run(item, () => this.remove(item));
    }
  }

  /** Withdraws all answers of a session that has ended. */
  withdrawSession(to: string, session: string): void {
    for (const item of [...this.byKey.values()].flat())
      if (item.to === to && item.name.startsWith(`${session}.`)) this.withdraw(to, item.name);
  }

  /** Retries the failed posts that are due. Returns the time of the next retry. */
  retry(nowMs: number): number {
    let nextMs = Infinity;
    for (const item of [...this.unposted]) {
      if (item.retryAtMs <= nowMs) {
        this.unposted.delete(item);
        void this.run(item, () => this.post(item));
      } else nextMs = Math.min(nextMs, item.retryAtMs);
    }
    return nextMs;
  }

  settled(): Promise<void> {
    return this.lanes.idle();
  }

  private find(kind: AnswerKind, to: string, name: string): Item | undefined {
    return this.byKey.get(keyOf({ to, name }))?.find((item) => isOf(item, kind, name));
  }

  /** Runs `work` after all earlier operations with the same key. */
  private run(item: Item, work: () => Promise<void>): Promise<void> {
    return this.lanes.run(work, keyOf(item));
  }

  private remember(item: Item): void {
    const items = this.byKey.get(keyOf(item));
    if (items === undefined) this.byKey.set(keyOf(item), [item]);
    else if (!items.includes(item)) items.push(item);
  }

  private forget(item: Item): void {
    const key = keyOf(item);
    const items = (this.byKey.get(key) ?? []).filter((each) => each !== item);
    if (items.length === 0) this.byKey.delete(key);
    else this.byKey.set(key, items);
    this.unposted.delete(item);
    if (item.kind === 'refusal') this.context.refusalGone(item.to, item.name);
  }

  private isWanted(item: Item): boolean {
    return this.byKey.get(keyOf(item))?.includes(item) === true;
  }

  private async post(item: Item): Promise<void> {
    if (!this.isWanted(item)) return;
    const { mail, log, onPoint, failed } = this.context;
    const { kind, to, name, text } = item;
    onPoint('publish.begin');
    try {
      if ((await mail.post(to, kind, name, text)) === 'posted') item.isPosted = true;
      else {
        this.conflicts += 1;
        log.error({ to, kind, name }, 'a reply file already exists with different content');
        this.scheduleRetry(item);
      }
    } catch (error) {
      log.warn({ to, kind, name, error: messageOf(error) }, 'could not write the reply to a call');
      const isEvicted = isFlockstepError(error) && error.code === 'E_EVICTED';
      if (isEvicted || isProgrammingError(error)) failed(error);
      else this.scheduleRetry(item);
    }
    onPoint('publish.end');
  }

  private scheduleRetry(item: Item): void {
    item.retryAtMs = this.context.now() + item.nextPauseMs();
    if (this.isWanted(item)) this.unposted.add(item);
  }

  private async remove({ kind, to, name }: Item): Promise<void> {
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
