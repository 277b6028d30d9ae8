/**
 * A file-based transport for testing the caller of remote calls. It records each message that is
 * posted or withdrawn, and checks for new messages when the test wakes it.
 */
import type { MailKind } from '../../src/base/ports/mail.ts';
import { ListingMail, type ListingMailContext } from '../support/listing-mail.ts';

/** A message that was posted to the mailbox or withdrawn from it. */
export type MailAct =
  | { readonly kind: 'post'; readonly name: string; readonly text: string; readonly atMs: number }
  | { readonly kind: 'withdraw'; readonly name: string };

export class RecordingMail extends ListingMail {
  private readonly clock: ListingMailContext['clock'];
  private acts: MailAct[] = [];
  private waiting: (() => void)[] = [];

  constructor(context: ListingMailContext) {
    super(context);
    this.clock = context.clock;
  }

  /**
   * Returns and clears the recorded operations, in the order in which they started. Call this only
   * while the process is idle.
   */
  takeActs(): readonly MailAct[] {
    const { acts } = this;
    this.acts = [];
    return acts;
  }

  /** Ends all pending waits, because new messages may have arrived. */
  wake(): void {
    for (const go of this.waiting.splice(0)) go();
  }

  override async post(to: string, kind: MailKind, name: string, text: string) {
    const act: MailAct = { kind: 'post', name, text, atMs: this.clock.now() };
    this.acts.push(act);
    try {
      const answer = await super.post(to, kind, name, text);
      if (answer === 'conflict') this.takeBack(act);
      return answer;
    } catch (error) {
      this.takeBack(act);
      throw error;
    }
  }

  override withdraw(to: string, kind: MailKind, name: string): Promise<void> {
    this.acts.push({ kind: 'withdraw', name });
    return super.withdraw(to, kind, name);
  }

  /**
   * Waits for the deadline or for the test to call `wake`, instead of polling every few
   * milliseconds.
   */
  override wait(untilMs: number): Promise<void> {
    const asked = new Promise<void>((resolve) => this.waiting.push(resolve));
    return Promise.race([asked, this.clock.sleep(untilMs - this.clock.now())]);
  }

  private takeBack(act: MailAct): void {
    this.acts = this.acts.filter((each) => each !== act);
  }
}
