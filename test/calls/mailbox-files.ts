/**
 * Gives tests direct access to the simulated mailboxes of a replier: the directories that hold the
 * calls to it and its answers. Reads and writes take effect immediately.
 */
import { parseMailName } from '../../src/coordinator/rpc/rules/envelope.ts';
import { layout } from '../../src/base/records/layout.ts';
import { SHARED_ROOT, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { REPLIER, type SeenAnswer } from './world.ts';

const FOLDERS = { call: 'calls', reply: 'replies', refusal: 'refusals' } as const;
type Kind = keyof typeof FOLDERS;

/**
 * Returns the answer to the call `name`: its reply, or else the refusal stored for its slot, unless
 * that refusal is for a different call.
 */
export const reportedIn = (
  mailbox: {
    readonly text: (kind: 'reply' | 'refusal', name: string) => string | null;
    readonly open: (kind: 'reply' | 'refusal', text: string) => SeenAnswer;
    readonly isForeign: (reply: string) => boolean;
  },
  name: string,
): SeenAnswer | null => {
  const reply = mailbox.text('reply', name);
  if (reply !== null && !mailbox.isForeign(reply)) return mailbox.open('reply', reply);
  const parsed = parseMailName(name);
  const stem =
    parsed?.kind === 'slot' ? `${parsed.session}.${parsed.slot}` : `${parsed?.tag ?? ''}.o`;
  const text = mailbox.text('refusal', stem);
  if (text === null) return null;
  const answer = mailbox.open('refusal', text);
  const sequence = answer.reply.header?.sequence;
  const isOther = parsed?.kind === 'slot' && sequence !== undefined && sequence !== parsed.sequence;
  return isOther ? null : answer;
};

export class MailboxFiles {
  readonly sim: SimulatedWorld;
  readonly epoch: string;

  constructor(sim: SimulatedWorld, epoch: string) {
    this.sim = sim;
    this.epoch = epoch;
  }

  folder(from: string, kind: Kind): string {
    return `${SHARED_ROOT}/${layout.mailbox(this.epoch, REPLIER, from)}/${FOLDERS[kind]}`;
  }

  put(from: string, kind: Kind, file: string, text: string | Uint8Array): void {
    this.sim.files.put(`${this.folder(from, kind)}/${file}`, Buffer.from(text as string));
  }

  file(from: string, kind: Kind, name: string): string | null {
    const bytes = this.sim.files.pristine(`${this.folder(from, kind)}/${name}.json`);
    return bytes === null ? null : Buffer.from(bytes).toString('utf8');
  }

  names(from: string, kind: Kind): readonly string[] {
    return this.sim.files.pristineNames(this.folder(from, kind)) ?? [];
  }

  removeFile(from: string, kind: Kind, name: string): void {
    this.sim.files.removeNow(`${this.folder(from, kind)}/${name}.json`);
  }

  /** Counts the files of this kind in all callers' mailboxes. */
  count(kind: Kind): number {
    const start = `${SHARED_ROOT}/${layout.callsTo(this.epoch, REPLIER)}/`;
    return this.sim.files
      .paths()
      .filter((path) => path.startsWith(start) && path.split('/').at(-2) === FOLDERS[kind]).length;
  }
}
