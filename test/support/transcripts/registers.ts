/**
 * Prints what one host writes to its register, and injects faults there. The topics are `states`
 * for its lifecycle, `mail` for calls and answers, and `frames` for stale messages.
 */
import assert from 'node:assert/strict';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import type { PayloadPhase } from '../../../src/base/records/generated/payload-phase.ts';
import { layout } from '../../../src/base/records/layout.ts';
import type { Frame } from '../../../src/base/records/record-kinds.ts';
import { decodeLine, encodeLine } from '../../../src/coordinator/members/rules/register.ts';
import type { MailAnnouncement } from '../../../src/coordinator/rpc/rules/announcements.ts';
import { overriding } from '../overriding.ts';
import { describeMail } from './mail.ts';
import type { Session } from './session.ts';

export interface RegisterFaults {
  /** The register shows its first message of this phase instead of the current one. */
  readonly replayedPhase?: string;
  /** Calls and answers do not reach the register. */
  readonly losesMail?: boolean;
  /** The register shows its first call again. */
  readonly repeatsFirstCall?: boolean;
}

const NOTABLE_STATES = ['joining', 'suspended', 'failed'];

type DecisionListener = (decision: NonNullable<Frame['decision']>) => void;

const mailOf = (frame: Frame | null): MailAnnouncement[] =>
  (frame?.calls as MailAnnouncement[] | null) ?? [];

const describeMessage = ({ contribution }: Frame): string => {
  const { phase, token, payload } = contribution ?? assert.fail('the frame has no message');
  return `phase ${phase}, token ${token}: ${(payload as PayloadPhase).ok ? 'ok' : 'failed'}`;
};

export class RegisterTap {
  faults: RegisterFaults = {};
  /** The path of the host's current register. */
  path = '';
  private readonly session: Session;
  private readonly host: string;
  private readonly onDecision: DecisionListener;
  private previous: Frame | null = null;
  private previousMail: readonly string[] = [];
  private firstCall: MailAnnouncement[] = [];
  /** The first frame with a message of each phase. */
  private readonly firstFrames = new Map<string, { frame: Frame; line: Uint8Array }>();

  constructor(session: Session, host: string, onDecision: DecisionListener) {
    this.session = session;
    this.host = host;
    this.onDecision = onDecision;
  }

  /** The content that the register had when it first held a message of this phase. */
  oldContent(phase: string): Uint8Array {
    const { line } = this.firstFrames.get(phase) ?? assert.fail(`no message of phase ${phase}`);
    return Buffer.concat([line, line]);
  }

  watch(directory: SharedDirectory, currentId: () => string): SharedDirectory {
    return overriding(directory, {
      createRegister: (path, capacity) => {
        const writer = directory.createRegister(path, capacity);
        // Root has further registers, on which it tests the hosts that want to join.
        if (path !== layout.register(currentId())) return writer;
        this.path = path;
        return overriding(writer, {
          write: (line, sequence) => writer.write(this.intercept(line), sequence),
        });
      },
    });
  }

  private intercept(line: Uint8Array): Uint8Array {
    const reading = decodeLine(line);
    assert.ok(reading.kind === 'frame');
    const { frame } = reading;
    const phase = frame.contribution?.phase ?? '';
    if (!this.firstFrames.has(phase))
      this.firstFrames.set(phase, { frame, line: Uint8Array.from(line) });
    if (this.firstCall.length === 0)
      this.firstCall = mailOf(frame).filter((mail) => describeMail([mail]).length > 0);
    const { digest: _, ...body } = this.withFaults(frame);
    this.printState(frame);
    this.printMail(frame);
    this.previous = frame;
    return encodeLine(body, line.length) ?? assert.fail('the frame does not fit');
  }

  private withFaults(frame: Frame): Frame {
    const { replayedPhase, losesMail, repeatsFirstCall } = this.faults;
    if (losesMail === true) return { ...frame, calls: null };
    if (repeatsFirstCall === true) return { ...frame, calls: this.firstCall };
    if (replayedPhase === undefined || frame.contribution?.phase !== replayedPhase) return frame;
    const old = this.firstFrames.get(replayedPhase)?.frame ?? frame;
    if (frame.contribution.phase !== this.previous?.contribution?.phase)
      this.session.note('frames', this.host, `writes ${this.path}: ${describeMessage(frame)}`, [
        `but the file shows: ${describeMessage(old)}`,
      ]);
    return { ...frame, contribution: old.contribution };
  }

  private printState({ lifecycle, failure, decision }: Frame): void {
    const { previous } = this;
    const state = failure === null ? lifecycle : `${lifecycle}, ${failure.code}`;
    if (lifecycle !== previous?.lifecycle && NOTABLE_STATES.includes(lifecycle))
      this.session.note('states', this.host, `writes ${this.path}: ${state}`);
    const isDecided =
      decision?.token === previous?.decision?.token &&
      decision?.phase === previous?.decision?.phase;
    if (decision !== null && !isDecided) this.onDecision(decision);
  }

  private printMail(frame: Frame): void {
    const { losesMail = false, repeatsFirstCall = false } = this.faults;
    const mail = describeMail(repeatsFirstCall ? this.firstCall : mailOf(frame)).map((text) =>
      losesMail ? `${text} -- LOST` : text,
    );
    for (const text of mail)
      if (!this.previousMail.includes(text)) this.session.note('mail', this.host, `sends ${text}`);
    this.previousMail = mail;
  }
}
