/**
 * Root's tracking of candidates: masters that want to join the current view [P-177]. A candidate
 * announces itself with a record in the roster directory, and then communicates through its
 * register (its state file, in which every write has a sequence number). It is identified by its
 * incarnation, a random id.
 *
 * Guarantee: the files of a dead process are never mistaken for a live candidate. After discovering
 * a candidate, root writes its own register, and the candidate counts as live only once it echoes
 * that write's sequence number or a later one. An unreadable roster record or register blocks
 * nothing: it is logged and retried with backoff.
 *
 * A candidate may die before the new view is created, in which case the view changes again.
 */
import { messageOf } from '../../base/errors/errors.ts';
import { takeWakeupFiles } from './wakeup-file.ts';
import { invitationPath, invitationsIn } from './invitation.ts';
import { layout } from '../../base/records/layout.ts';
import { ROSTER, type Roster, type View, VIEW } from '../../base/records/record-kinds.ts';
import type { JoinerStatus } from './rules/rendezvous.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { PeerRegister } from './peers.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { OwnRegister } from './register.ts';
import { rendezvousMessageOf, incarnationsInRoster } from './roster-reader.ts';
import { hasMasterExited } from './rules/register.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

/**
 * Interval between listings of the roster: a little less than root's loop period of about a second.
 */
const LISTING_MS = 800;
/**
 * How long root polls quickly after finding a candidate or a wake-up file (a request for root's
 * attention).
 */
const QUICK_POLLING_MS = 2_000;
/** Upper bound of the exponential backoff for unreadable candidates. */
const RETRY_MS_MAX = 30_000;
/**
 * The maximum number of views that one `PastMembers.load` call reads. A long history takes several
 * calls.
 */
const VIEWS_PER_CALL = 64;
/** How many times `PastMembers.load` tries an unreadable view before skipping it. */
const TRIES_MAX = 20;

interface Candidate {
  readonly roster: Roster;
  readonly register: PeerRegister;
  /** The lowest sequence number of root's register that the candidate must echo. */
  readonly challenge: number;
}

/**
 * The members of all earlier views. A dropped incarnation must never be admitted again [P-171]. It
 * may still look like a candidate: a master that stalls while asking to join can be admitted and
 * dropped without noticing either.
 *
 * Guarantee: once `load` returns true, every readable earlier view has been read. A view that stays
 * unreadable is logged and skipped.
 */
export class PastMembers {
  private readonly incarnations = new Set<string>();
  /** The first view not yet read. */
  private nextView = 1;
  private tries = 0;

  has(incarnation: string): boolean {
    return this.incarnations.has(incarnation);
  }

  /** Reads further views without waiting. Returns true once every view before `view` is known. */
  load(ports: ControlPorts, view: View): boolean {
    const end = Math.min(view.view, this.nextView + VIEWS_PER_CALL);
    while (this.nextView < end) {
      const why = this.readView(ports, this.nextView);
      if (why !== null && ++this.tries < TRIES_MAX) return false;
      if (why !== null)
        ports.log.warn(
          { view: this.nextView, why },
          `skipping ${ports.directory.hostPath(layout.view(this.nextView))}, an unreadable list ` +
            `of earlier masters (${why}); results are not affected`,
        );
      this.tries = 0;
      this.nextView += 1;
    }
    return this.nextView >= view.view;
  }

  /**
   * Records the members of one view. Returns null on success, or the reason that it is unreadable.
   */
  private readView({ directory }: ControlPorts, number: number): string | null {
    try {
      const opened = readRecordOnce(directory, layout.view(number), VIEW);
      if (!opened.ok) return opened.reason;
      for (const { incarnation } of opened.value.members) this.incarnations.add(incarnation);
      return null;
    } catch (error) {
      ignoreFailure(error);
      return messageOf(error);
    }
  }
}

export class Candidates {
  private readonly ports: ControlPorts;
  private readonly own: OwnRegister;
  private readonly view: View;
  /**
   * Keyed by incarnation. Null marks an entry to ignore: a current or past member, a master that
   * has exited, or a record that does not match its path.
   */
  private readonly known = new Map<string, Candidate | null>();
  /** Unreadable candidates, with the time of the next attempt and the last error logged. */
  private readonly retries = new Map<
    string,
    { untilMs: number; nextPauseMs: () => number; logged: string }
  >();
  private readonly past: PastMembers;
  private listedAtMs = Number.NEGATIVE_INFINITY;
  /** When a new candidate or a wake-up file was last found. */
  private newsAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(ports: ControlPorts, own: OwnRegister, view: View, past: PastMembers) {
    this.past = past;
    this.ports = ports;
    this.own = own;
    this.view = view;
    for (const { incarnation } of view.members) this.known.set(incarnation, null);
  }

  /**
   * True shortly after a new candidate or a wake-up file was found, when a register is likely to
   * change.
   */
  get expectsNews(): boolean {
    return this.ports.clock.now() - this.newsAtMs < QUICK_POLLING_MS;
  }

  /** The registers that the next poll reads. */
  get registers(): PeerRegister[] {
    return [...this.known.values()].flatMap((candidate) => candidate?.register ?? []);
  }

  /**
   * Lists the roster if that is due, then polls all known candidates. `ttlMs` is the member TTL.
   */
  poll(ttlMs: number): JoinerStatus[] {
    const { clock } = this.ports;
    const now = clock.now();
    if (now - this.listedAtMs >= LISTING_MS) {
      this.listedAtMs = now;
      this.listRoster(now);
    }
    const candidates = [...this.known.values()].filter((candidate) => candidate !== null);
    return candidates.flatMap((candidate) => this.pollCandidate(candidate, ttlMs) ?? []);
  }

  private pollCandidate(candidate: Candidate, ttlMs: number): JoinerStatus | null {
    const { roster, register, challenge } = candidate;
    try {
      register.poll();
    } catch (error) {
      ignoreFailure(error);
      this.known.delete(roster.incarnation);
      this.scheduleRetry(roster.incarnation, messageOf(error));
      return null;
    }
    const { frame } = register;
    if (frame !== null) this.retries.delete(roster.incarnation);
    if (hasMasterExited(frame)) {
      this.known.set(roster.incarnation, null);
      return null;
    }
    // `heard` lists the sequence numbers that the candidate echoes, one for each member.
    const { heard, client }: Record<string, unknown> = rendezvousMessageOf(frame) ?? {};
    const echoesChallenge = (answer: Record<string, unknown> | null): boolean =>
      answer?.['incarnation'] === this.own.current.incarnation &&
      typeof answer['sequence'] === 'number' &&
      answer['sequence'] >= challenge;
    const hasWrittenRecently = register.silentForMs(this.ports.clock.now()) < ttlMs / 4;
    return {
      roster,
      live:
        frame?.lifecycle === 'joining' &&
        hasWrittenRecently &&
        Array.isArray(heard) &&
        heard.some(echoesChallenge),
      failed: frame?.failure !== null,
      client: typeof client === 'string' ? client : '',
    };
  }

  private listRoster(now: number): void {
    let names: string[];
    try {
      names = this.ports.directory.listFresh(layout.roster(this.view.run)) ?? [];
    } catch (error) {
      ignoreFailure(error);
      // A warning is enough. If the file system keeps failing, this master's heartbeat writes fail
      // too, and report the error.
      return this.ports.log.warn(
        { error: messageOf(error) },
        'cannot check for masters that are waiting to join, and will try again. Cause',
      );
    }
    if (takeWakeupFiles(this.ports.directory, this.view.run, names)) this.newsAtMs = now;
    this.removeOldInvitations(names);
    const unknown = incarnationsInRoster(names).filter(
      (incarnation) => !this.known.has(incarnation),
    );
    if (unknown.length === 0 || !this.past.load(this.ports, this.view)) return;
    for (const incarnation of unknown) {
      if (this.past.has(incarnation)) this.known.set(incarnation, null);
      else if (now >= (this.retries.get(incarnation)?.untilMs ?? now))
        this.readRosterRecord(incarnation);
    }
  }

  /**
   * Removes invitations left over from earlier views. An invitation is a file with which root asks
   * a candidate to run a trial lock proof. It stays behind if root dies during that proof.
   */
  private removeOldInvitations(names: readonly string[]): void {
    const { run, view } = this.view;
    for (const invitation of invitationsIn(names))
      if (invitation.view < view)
        this.ports.directory.remove(invitationPath(run, invitation)).catch(ignoreFailure);
  }

  /**
   * Reads a candidate's roster record. Does not retry, because that would stall the main loop; the
   * next listing tries again.
   */
  private readRosterRecord(incarnation: string): void {
    const { directory, clock } = this.ports;
    const { run } = this.view;
    try {
      const path = layout.rosterRecord(run, incarnation);
      const opened = readRecordOnce(directory, path, ROSTER);
      if (!opened.ok) return this.scheduleRetry(incarnation, opened.reason);
      const roster = opened.value;
      const matchesPath = roster.incarnation === incarnation && roster.run === run;
      const register = new PeerRegister(directory, clock, incarnation, this.own.writeModeControl);
      const challenge = this.own.written + 1;
      // Triggers the register write whose sequence number the candidate must echo.
      this.own.update({});
      this.newsAtMs = clock.now();
      this.known.set(incarnation, matchesPath ? { roster, register, challenge } : null);
    } catch (error) {
      ignoreFailure(error);
      this.scheduleRetry(incarnation, messageOf(error));
    }
  }

  private scheduleRetry(incarnation: string, text: string): void {
    const { clock, log } = this.ports;
    const before = this.retries.get(incarnation);
    const nextPauseMs = before?.nextPauseMs ?? doublingPauses(LISTING_MS, RETRY_MS_MAX);
    // A name often becomes visible before its content, so the first failure is not logged.
    const logged = before === undefined ? '' : text;
    this.retries.set(incarnation, { untilMs: clock.now() + nextPauseMs(), nextPauseMs, logged });
    if (before !== undefined && before.logged !== text)
      log.warn(
        { incarnation, error: text },
        'a master cannot join yet, because its registration file ' +
          `${this.ports.directory.hostPath(layout.rosterRecord(this.view.run, incarnation))} ` +
          'is unreadable. If this persists, restart that master. Cause',
      );
  }
}
