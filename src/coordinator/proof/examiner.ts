/**
 * Root's side of probation: a trial lock proof between root and a candidate (a master that wants to
 * join) on a new client [P-196]. For one view, this class decides which candidates need a
 * probation, invites them and records the results.
 *
 * Guarantee: a candidate passes only if its client is already used by a member, or has passed a
 * probation in this view. A failed probation never stops root, and no I/O is done while there are
 * no candidates.
 */
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import { layout } from '../../base/records/layout.ts';
import { registerCapacityBytes } from '../../base/records/limits.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';
import type { Roster } from '../../base/records/record-kinds.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { WriteModeControl } from '../members/write-mode.ts';
import { removeFrameFiles } from '../members/frame-files.ts';
import { invitationPath, type Invitation } from '../members/invitation.ts';
import type { ViewMembership } from '../members/membership.ts';
import { OwnRegister } from '../members/register.ts';
import { newFrameState } from '../members/rules/register.ts';
import type { ProbationReviewer, Joiner } from '../members/view-change.ts';
import { lockLabelOf, runProbation, inconclusiveFromError } from './probation.ts';
import { reachOf, type ProofMember } from './rules/phases.ts';
import { EXAMINER, type ProbationDecision } from './rules/probation.ts';

/**
 * Limits concurrent probations. Each costs root about 150 file operations, most of which block its
 * event loop.
 */
const CONCURRENT_PROBATIONS_MAX = 16;
/** The delay before an inconclusive probation is repeated. */
const RETRY_MS = 1_000;

export class ProbationExaminer implements ProbationReviewer {
  private readonly membership: ViewMembership;
  private readonly members: readonly ProofMember[];
  private readonly onFatalError: (error: unknown) => void;
  private readonly provedClients: Set<string>;
  private readonly failedClients = new Set<string>();
  /** The probations in progress, keyed by candidate id. */
  private readonly running = new Map<string, Promise<void>>();
  /** The earliest time of each candidate's next probation, keyed by candidate id. */
  private readonly notBeforeMs = new Map<string, number>();
  private readonly stop = new AbortController();

  /**
   * `members` lists the participants of the view's first proof. `onFatalError` receives unexpected
   * errors, such as programming errors, from the probations that run in the background.
   */
  constructor(
    membership: ViewMembership,
    members: readonly ProofMember[],
    onFatalError: (error: unknown) => void,
  ) {
    this.membership = membership;
    this.onFatalError = onFatalError;
    this.members = members;
    this.provedClients = new Set(members.map(({ client }) => client));
  }

  review(joiners: readonly Joiner[]): { passed: Roster[]; isPending: boolean } {
    const hasPassed = ({ client }: Joiner): boolean =>
      this.provedClients.has(client) || isFaultInjected('no-probation');
    const waiting = joiners.filter((joiner) => !hasPassed(joiner));
    const isRunning = ({ roster }: Joiner): boolean => this.running.has(roster.incarnation);
    // Each client has one probation at a time.
    const busyClients = new Set(waiting.filter(isRunning).map(({ client }) => client));
    const now = this.membership.ports.clock.now();
    for (const joiner of waiting) {
      if (busyClients.size >= CONCURRENT_PROBATIONS_MAX || this.stop.signal.aborted) break;
      const notBeforeMs = this.notBeforeMs.get(joiner.roster.incarnation) ?? now;
      if (busyClients.has(joiner.client) || now < notBeforeMs) continue;
      busyClients.add(joiner.client);
      this.start(joiner);
    }
    return {
      passed: joiners.filter(hasPassed).map(({ roster }) => roster),
      isPending: busyClients.size > 0,
    };
  }

  /** Ends all probations, when the view or the job ends. */
  async close(): Promise<void> {
    this.stop.abort();
    await Promise.all(this.running.values());
  }

  private start(joiner: Joiner): void {
    const { ports, view } = this.membership;
    const candidate = joiner.roster.incarnation;
    const invitation = { candidate, id: ports.random.hex(16), view: view.view };
    const ended = this.examine(invitation, joiner)
      .catch(inconclusiveFromError)
      .then((result) => this.record(joiner, result))
      // A later view cleans up any files that cannot be removed now.
      .then(() => this.removeFiles(invitation).catch(ignoreFailure))
      .catch(this.onFatalError)
      .finally(() => {
        this.running.delete(candidate);
        this.reportReaderCounts();
      });
    this.running.set(candidate, ended);
    this.reportReaderCounts();
  }

  /**
   * Tells the file layer how many masters are on this client and how many are on others. A write
   * waits for its sync to the server only if another client may read it, so candidates on probation
   * are included in the second count.
   */
  private reportReaderCounts(): void {
    if (this.stop.signal.aborted) return;
    const { here, elsewhere } = reachOf(this.members, this.membership.rank);
    this.membership.ports.reach?.({ here, elsewhere: elsewhere + this.running.size });
  }

  private async examine(invitation: Invitation, { client }: Joiner): Promise<ProbationDecision> {
    const { view, options, ports, observation, lock } = this.membership;
    const clients = new Set(this.members.map(({ client }) => client)).size;
    const own = this.openRegister(invitation.id);
    try {
      // Write the probation's state file before creating the invitation. The candidate's first read
      // must already show how later updates will be published (the write mode) [P-15].
      own.beat();
      own.flush();
      const path = invitationPath(view.run, invitation);
      await ports.directory.createOnce(path, Buffer.from('\n'), { durable: false, alone: true });
      const { signal } = this.stop;
      const side = { invitation, view, options, ports, observation, lock, own, clients, signal };
      const countFailure = (): number => this.failedClients.add(client).size;
      return await runProbation({ ...side, countFailure, rank: EXAMINER });
    } finally {
      own.close();
    }
  }

  /**
   * Creates a separate register (state file) for a probation's messages. Root's main register has
   * room for only one proof, and a renewal may need it at any time.
   */
  private openRegister(id: string): OwnRegister {
    const { view, options, ports } = this.membership;
    const { directory, clock } = ports;
    const capacity = registerCapacityBytes(2);
    const { carrier = 'auto', memberTtlMs } = options;
    const option = carrier === 'auto' ? 'both' : carrier;
    const initialState = newFrameState({ run: view.run, rank: null, incarnation: id });
    return new OwnRegister({
      clock,
      memberTtlMs,
      writer: directory.createRegister(layout.register(id), capacity),
      capacity,
      writeMode: {
        control: new WriteModeControl({ clock, option, readsQuickly: () => false }),
        openFrameFiles: () => directory.createTrail(layout.trail(id)),
      },
      // Write errors need no handling: the probation times out as inconclusive.
      onError: () => undefined,
      // The lifecycle state `left` normally means that a master has exited. Using it here prevents
      // readers from mistaking this register for a live master's.
      initial: { ...initialState, epoch: view.epoch, view: view.view, lifecycle: 'left' },
    });
  }

  private record({ roster, client }: Joiner, result: ProbationDecision): void {
    const { clock, log, wakeup } = this.membership.ports;
    if (result.kind === 'passed') this.pass(client, result.lock);
    else if (result.kind === 'refused') log.warn({}, result.text);
    else
      log.info(
        { error: result.why },
        `the lock test of host ${roster.host} was inconclusive, and will be repeated ` +
          'before the host can join',
      );
    const pauseMs = result.kind === 'refused' ? Number.POSITIVE_INFINITY : RETRY_MS;
    this.notBeforeMs.set(roster.incarnation, clock.now() + pauseMs);
    wakeup.nudge();
  }

  /**
   * Records that a client has passed. If the lock type is still undecided, the first pass decides
   * it, because joiners with different types would fail their view's proof. A client that passed
   * with another type must repeat its probation.
   */
  private pass(client: string, kind: LockKind): void {
    const { lock } = this.membership;
    if (this.stop.signal.aborted || (lock.preference !== 'auto' && lock.preference !== kind))
      return;
    lock.adopt(kind, true);
    this.provedClients.add(client);
  }

  private async removeFiles(invitation: Invitation): Promise<void> {
    const { view, ports } = this.membership;
    const { directory } = ports;
    await directory.remove(invitationPath(view.run, invitation));
    await removeFrameFiles(directory, invitation.id);
    await directory.remove(layout.register(invitation.id));
    const state = layout.state(view.epoch);
    for (const name of directory.listFresh(state) ?? [])
      if (name.includes(lockLabelOf(invitation))) await directory.remove(`${state}/${name}`);
  }
}
