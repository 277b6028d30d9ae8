/**
 * Publishes the activity of a member's program for `status`, `top` and `why` [P-302]. The state is
 * sampled once a second and written only when it changes, so quick operations cause no file I/O.
 *
 * Each state goes into a new file, because some file systems are slow to show a rewritten file to
 * other hosts. A member that exits cleanly removes its own file. It also removes the files of dead
 * members that the group has carried on without: those whose loss was reported to its program, and
 * those that died before it joined. Files left over after a run therefore indicate that the group
 * was interrupted.
 */
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { MemberState } from '../../base/records/generated/member-state.ts';
import { layout } from '../../base/records/layout.ts';
import { isRound, parseStateFileName } from '../../base/records/member-state.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { Iterations } from './iterate/iterations.ts';
import { LONG_WAIT_MS, type GroupOperation, type LongWait } from './activity.ts';
import type { GroupContext } from './context.ts';
import type { MessageInbox } from './inbox.ts';
import type { NamedLocks } from './locks/named-locks.ts';
import type { Rosters } from './rosters.ts';

const SAMPLE_MS = 1_000;
/** The maximum number of held locks in a state file. The same limit applies to awaited locks. */
const LOCKS_LISTED_MAX = 32;

/**
 * A pending wait. It records `sinceMs` instead of `waitedMs`, so that the passage of time does not
 * count as a state change.
 */
type OpenWait = Omit<MemberState['waits'][number], 'waitedMs'> & { readonly sinceMs: number };
type State = Omit<MemberState, 'schema' | 'at' | 'waits' | 'locks'> & {
  readonly waits: readonly OpenWait[];
  readonly locks: NamedLocks['held'];
};

/** The id of the member that a send, receive, probe or call is addressed to, if any. */
const partnerOf = (rosters: Rosters, request: GroupOperation): string | undefined => {
  if (request.type === 'exchange' || request.type === 'recover' || request.type === 'iterate')
    return undefined;
  if (request.type === 'lock') return undefined;
  if (request.type === 'call') return rosters.idOf(request.peer, rosters.known(request.toldView));
  const peer = request.member ?? (request.type === 'send' ? request.to : request.from);
  return peer === undefined ? undefined : rosters.idOf(peer, rosters.forRequest(request.view));
};

const waitOf = (rosters: Rosters, { request, sinceMs }: LongWait): OpenWait => {
  const partner = partnerOf(rosters, request);
  return {
    type: request.type === 'exchange' || request.type === 'iterate' ? 'collective' : request.type,
    ...(request.type === 'iterate' && { name: request.type }),
    ...(request.type === 'exchange' && { name: request.kind }),
    ...(request.type === 'call' && { name: request.procedure }),
    ...(request.type === 'lock' && { lock: request.name }),
    members: partner === undefined ? [] : [partner],
    ...('tag' in request && request.tag !== undefined && { tag: request.tag }),
    count: 1,
    sinceMs,
  };
};

/**
 * Merges waits of the same type into one entry. The name and tag are kept only if all the waits
 * share them.
 */
const mergeWaits = (first: OpenWait, others: readonly OpenWait[]): OpenWait => {
  const { name, tag, ...rest } = first;
  return {
    ...rest,
    ...(name !== undefined && others.every((each) => each.name === name) && { name }),
    ...(tag !== undefined && others.every((each) => each.tag === tag) && { tag }),
    members: [...new Set([first, ...others].flatMap(({ members }) => members))],
    count: 1 + others.length,
  };
};

/**
 * Condenses the waits for the state file. Waits of the same type are merged, except that waits for
 * different locks stay apart, as do waits with and without a specific partner.
 */
const summarizeWaits = (waits: readonly OpenWait[]): OpenWait[] => {
  const alike = new Map<string, { first: OpenWait; others: OpenWait[] }>();
  for (const wait of waits.toSorted((a, b) => a.sinceMs - b.sinceMs)) {
    // Collectives run one at a time, so only the oldest is actually waiting for other members.
    const key = isRound(wait) ? 'round' : `${wait.type} ${wait.lock ?? wait.members.length}`;
    const known = alike.get(key);
    if (known === undefined) alike.set(key, { first: wait, others: [] });
    else if (!isRound(wait)) known.others.push(wait);
  }
  const summary = Array.from(alike.values(), ({ first, others }) => mergeWaits(first, others));
  const unlisted = new Set(summary.filter(({ type }) => type === 'lock').slice(LOCKS_LISTED_MAX));
  return summary.filter((wait) => !unlisted.has(wait));
};

type Context = GroupContext & { inbox: MessageInbox; iterations: Iterations; locks: NamedLocks };

export class StateFile {
  private readonly context: Context;
  private readonly processInfo: Pick<MemberState, 'host' | 'pid'>;
  private readonly closed = new AbortController();
  private readonly running: Promise<void>;
  /** The members that had a state file when this one joined. */
  private earlierMembers: readonly string[] = [];
  /** The sequence number in the name of this member's latest state file. */
  private fileNumber = 0;
  /** The latest file that was written, and its state, for detecting changes. */
  private written: { readonly path: string; readonly content: string } | null = null;

  constructor(context: Context, view: View) {
    const { host = '', pid = 0 } = view.members[context.rosters.rank] ?? {};
    this.context = context;
    this.processInfo = { host, pid };
    this.running = this.run();
  }

  /**
   * Stops updating, so that the file shows what the program was last waiting for, even though its
   * exit cancels those waits.
   */
  freeze(): void {
    this.closed.abort('closed');
  }

  /**
   * Stops updating, and removes this member's file and those of dead members. If `isInterrupted`,
   * the files are kept as evidence of the interruption.
   */
  async close({ isInterrupted }: { readonly isInterrupted: boolean }): Promise<void> {
    this.freeze();
    await this.running;
    if (isInterrupted) return;
    if (this.written !== null) await this.remove(this.written.path);
    const { rosters } = this.context;
    const predecessors = this.earlierMembers.filter((id) => !rosters.hasSeen(id));
    // If the program acquired a lock after a member was lost, it evidently carried on without that
    // member, so that member's file is removed too.
    const replaced = rosters.lossesUpTo(this.context.locks.lastGrantView);
    const lost = [...predecessors, ...replaced, ...rosters.knownLosses];
    if (lost.length > 0) await this.removeStatesOf((id) => lost.includes(id));
  }

  private async removeStatesOf(isObsolete: (id: string) => boolean): Promise<void> {
    const { epoch } = this.context.link;
    for (const { id, number } of this.listStates())
      if (isObsolete(id)) await this.remove(layout.memberState(epoch, id, number));
  }

  private listStates(): { readonly id: string; readonly number: number }[] {
    const { directory, epoch } = this.context.link;
    const names = unlessFailing(() => directory.listFresh(layout.memberStates(epoch))) ?? [];
    return names.flatMap((name) => parseStateFileName(name) ?? []);
  }

  private async run(): Promise<void> {
    const { rosters, clock } = this.context;
    await this.update();
    // Record which members already have state files, so that `close` can remove the files of those
    // that died before this member joined. A listing at exit would be too late: it could include
    // new members that this one never saw, and mistake them for dead ones.
    if (!rosters.isFounder) this.earlierMembers = this.listStates().map(({ id }) => id);
    else if (rosters.rank === 0) await this.removeStatesOf((id) => !rosters.has(id));
    for (;;) {
      await clock.sleep(SAMPLE_MS, this.closed.signal);
      if (this.closed.signal.aborted) return;
      await this.update();
    }
  }

  /** I/O errors are ignored: the next update retries, and no operation depends on this file. */
  private update(): Promise<void> {
    this.context.activity.sample();
    return this.publish().catch(ignoreFailure);
  }

  private async publish(): Promise<void> {
    const { link, clock } = this.context;
    const { locks, ...state } = this.sampleState();
    const content = JSON.stringify([state, locks]);
    if (content === this.written?.content) return;
    const record: MemberState = {
      schema: 'flockstep-member-state-v1',
      at: Math.round(clock.wall()),
      ...state,
      waits: state.waits.map(({ sinceMs, ...wait }) => ({
        ...wait,
        waitedMs: Math.round(clock.now() - sinceMs),
      })),
      ...(locks.length > 0 && {
        locks: locks.map(({ name, token, sinceMs }) => ({
          name,
          token,
          heldMs: Math.round(clock.now() - sinceMs),
        })),
      }),
    };
    if (this.written === null) await link.directory.makeDirectory(layout.memberStates(link.epoch));
    this.fileNumber += 1;
    const path = layout.memberState(link.epoch, link.id, this.fileNumber);
    const bytes = Buffer.from(`${JSON.stringify(record)}\n`);
    try {
      await link.directory.createOnce(path, bytes, { durable: false, alone: true });
    } catch (error) {
      await this.remove(path);
      throw error;
    }
    const before = this.written;
    this.written = { path, content };
    if (before !== null) await this.remove(before.path);
  }

  private remove(path: string): Promise<void> {
    return this.context.link.directory.remove(path).catch(ignoreFailure);
  }

  private sampleState(): State {
    const { rosters, activity, inbox, iterations, locks } = this.context;
    const { longWaits, claimSinceMs, idleMs, isStopped } = activity;
    const waits = longWaits.map((each) => waitOf(rosters, each));
    if (claimSinceMs !== null)
      waits.push({ type: 'claim', members: [], count: 1, sinceMs: claimSinceMs });
    const isWaiting = idleMs >= LONG_WAIT_MS && waits.length > 0;
    const [roster = rosters.known()] = longWaits.flatMap(({ request }) =>
      request.type === 'send' || request.type === 'receive' || request.type === 'probe'
        ? rosters.forRequest(request.view)
        : [],
    );
    const iteration = iterations.progress;
    return {
      ...this.processInfo,
      rank: roster.ids.indexOf(rosters.ownId),
      program: isStopped ? 'stopped' : isWaiting ? 'waits' : 'computes',
      waits: summarizeWaits(waits),
      locks: locks.held.slice(0, LOCKS_LISTED_MAX),
      unreceived: isWaiting ? inbox.unreceived : [],
      ...(iteration && { iteration }),
      ...(waits.length > 0 && { ranks: [...roster.ids] }),
    };
  }
}
