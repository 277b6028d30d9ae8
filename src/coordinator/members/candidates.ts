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
 * Guarantee: a dropped incarnation is never admitted again [P-171]. A candidate that stalls can be
 * admitted and dropped without noticing either. So it reports the view up to which it has checked
 * that this did not happen, and counts as live only if that is root's view [P-193]. Root thus reads
 * no earlier view, and admission costs the same however many there are.
 *
 * A candidate may die before the new view is created, in which case the view changes again.
 */
import { messageOf } from '../../base/errors/errors.ts';
import { takeWakeupFiles } from './wakeup-file.ts';
import { invitationPath, invitationsIn } from './invitation.ts';
import { layout } from '../../base/records/layout.ts';
import { ROSTER, type Roster, type View } from '../../base/records/record-kinds.ts';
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
 * How long one listing may spend on entries that it has not read before. A roster with thousands of
 * leftovers takes several listings, so that root keeps writing heartbeats.
 */
const READING_MS_MAX = 250;

interface Candidate {
  readonly roster: Roster;
  readonly register: PeerRegister;
  /** The lowest sequence number of root's register that the candidate must echo. */
  readonly challenge: number;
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
  /** The incarnations in the last listing of the roster. */
  private listed: ReadonlySet<string> = new Set();
  private listedAtMs = Number.NEGATIVE_INFINITY;
  /** When a new candidate or a wake-up file was last found. */
  private newsAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(ports: ControlPorts, own: OwnRegister, view: View) {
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

  /** Makes every candidate answer again. One that runs only while root is stalled is no help. */
  challengeAgain(): void {
    for (const [incarnation, each] of this.known) if (each !== null) this.known.delete(incarnation);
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
    const memberOfView = frame?.view ?? 0;
    if (memberOfView > 0 || hasMasterExited(frame)) {
      this.known.set(roster.incarnation, null);
      if (memberOfView > 0 && memberOfView < this.view.view) this.removeRosterRecord(roster);
      return null;
    }
    // `heard` lists the sequence numbers that the candidate echoes, one for each member.
    const message: Record<string, unknown> = rendezvousMessageOf(frame) ?? {};
    const { heard, client, checkedView } = message;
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
        checkedView === this.view.view &&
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
    const listed = incarnationsInRoster(names);
    // Read the latest arrivals first, because the others are more likely to be leftovers.
    const unread = listed
      .filter((each) => !this.known.has(each) && now >= (this.retries.get(each)?.untilMs ?? now))
      .toSorted((a, b) => Number(this.listed.has(a)) - Number(this.listed.has(b)));
    this.listed = new Set(listed);
    for (const incarnation of unread) {
      this.readRosterRecord(incarnation);
      if (this.ports.clock.now() - now > READING_MS_MAX) return;
    }
  }

  /** Removes the record of a former member, which every later root and candidate would read. */
  private removeRosterRecord({ run, incarnation }: Roster): void {
    this.ports.directory.remove(layout.rosterRecord(run, incarnation)).catch(ignoreFailure);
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
