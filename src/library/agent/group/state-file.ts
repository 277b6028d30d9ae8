/**
 * Publishes what a member's program does, for `status`, `top` and `why` [P-302]. It looks once a second,
 * and writes only after a change, so a quick operation costs no file call.
 *
 * Each state is a new file, because not every file system shows another host a rewritten one in time. The
 * last file stays unless the program has ended in good order, which tells an interrupted group from one
 * that is done.
 */
import { ignoreFailure } from '../../../base/records/expected-failures.ts';
import type { MemberState } from '../../../base/records/generated/member-state.ts';
import { layout } from '../../../base/records/layout.ts';
import { LASTING_MS, type Activity, type GroupOperation, type Lasting } from './activity.ts';
import type { GroupContext } from './context.ts';
import type { Rosters } from './rosters.ts';

const LOOK_MS = 1_000;

/** It has `sinceMs` in place of `waitedMs`, so it stays equal while a wait goes on. */
type OpenWait = Omit<MemberState['waits'][number], 'waitedMs'> & { readonly sinceMs: number };
type Unreceived = MemberState['unreceived'];

/** The id of the member that an operation names. */
const partnerOf = (rosters: Rosters, request: GroupOperation): string | undefined => {
  if (request.type === 'exchange' || request.type === 'recover') return undefined;
  if (request.type === 'call') return rosters.idOf(request.peer, rosters.told(request.toldView));
  const peer = request.member ?? (request.type === 'send' ? request.to : request.from);
  return peer === undefined ? undefined : rosters.idOf(peer, rosters.meant(request.view));
};

const waitOf = (rosters: Rosters, { request, sinceMs }: Lasting): OpenWait => {
  const partner = partnerOf(rosters, request);
  return {
    type: request.type === 'exchange' ? 'collective' : request.type,
    ...(request.type === 'exchange' && { name: request.kind }),
    ...(request.type === 'call' && { name: request.procedure }),
    members: partner === undefined ? [] : [partner],
    ...('tag' in request && request.tag !== undefined && { tag: request.tag }),
    count: 1,
    sinceMs,
  };
};

/** One entry for waits of the same type. It keeps a name or a tag only if all have it. */
const merged = (first: OpenWait, others: readonly OpenWait[]): OpenWait => {
  const { name, tag, ...rest } = first;
  return {
    ...rest,
    ...(name !== undefined && others.every((each) => each.name === name) && { name }),
    ...(tag !== undefined && others.every((each) => each.tag === tag) && { tag }),
    members: [...new Set([first, ...others].flatMap(({ members }) => members))],
    count: 1 + others.length,
  };
};

const summaryOf = (waits: readonly OpenWait[]): OpenWait[] => {
  const alike = new Map<string, { first: OpenWait; others: OpenWait[] }>();
  for (const wait of waits.toSorted((a, b) => a.sinceMs - b.sinceMs)) {
    // Rounds run one at a time, so only the first one waits for other members.
    const isRound = wait.type === 'collective' || wait.type === 'recover';
    const key = isRound ? 'round' : `${wait.type} ${wait.members.length}`;
    const known = alike.get(key);
    if (known === undefined) alike.set(key, { first: wait, others: [] });
    else if (!isRound) known.others.push(wait);
  }
  return Array.from(alike.values(), ({ first, others }) => merged(first, others));
};

export class StateFile {
  private readonly context: GroupContext;
  private readonly activity: Activity;
  private readonly unreceived: () => Unreceived;
  private readonly closed = new AbortController();
  private readonly running: Promise<void>;
  private number = 0;
  private written: { readonly path: string; readonly content: string } | null = null;

  constructor(context: GroupContext, activity: Activity, unreceived: () => Unreceived) {
    this.context = context;
    this.activity = activity;
    this.unreceived = unreceived;
    this.running = this.run();
  }

  async close({ isInterrupted }: { readonly isInterrupted: boolean }): Promise<void> {
    this.closed.abort('closed');
    await this.running;
    if (!isInterrupted && this.written !== null) await this.remove(this.written.path);
  }

  private async run(): Promise<void> {
    while (!this.closed.signal.aborted) {
      this.activity.sample();
      // The next look tries again after a file error, and no operation depends on this file.
      await this.publish().catch(ignoreFailure);
      await this.context.clock.sleep(LOOK_MS, this.closed.signal);
    }
  }

  private async publish(): Promise<void> {
    const { link, clock } = this.context;
    const state = this.state();
    const content = JSON.stringify(state);
    if (content === this.written?.content) return;
    const record: MemberState = {
      schema: 'flockstep-member-state-v1',
      at: Math.round(clock.wall()),
      ...state,
      waits: state.waits.map(({ sinceMs, ...wait }) => ({
        ...wait,
        waitedMs: Math.round(clock.now() - sinceMs),
      })),
    };
    this.number += 1;
    const path = layout.memberState(link.id, this.number);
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

  private state(): Omit<MemberState, 'schema' | 'at' | 'waits'> & { waits: OpenWait[] } {
    const { rosters } = this.context;
    const { lasting, claimSinceMs, idleMs, isStopped } = this.activity;
    const waits = lasting.map((each) => waitOf(rosters, each));
    if (claimSinceMs !== null)
      waits.push({ type: 'claim', members: [], count: 1, sinceMs: claimSinceMs });
    const isWaiting = idleMs >= LASTING_MS && waits.length > 0;
    const [roster = rosters.current] = lasting.flatMap(({ request }) =>
      request.type === 'send' || request.type === 'receive' || request.type === 'probe'
        ? rosters.meant(request.view)
        : [],
    );
    return {
      program: isStopped ? 'stopped' : isWaiting ? 'waits' : 'computes',
      waits: summaryOf(waits),
      unreceived: isWaiting ? this.unreceived() : [],
      ...(roster !== rosters.current && { ranks: [...roster.ids] }),
    };
  }
}
