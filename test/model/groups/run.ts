/**
 * Runs a random group scenario (scenario.ts) in the simulation, and returns its recorded history.
 */
import type { ClusterEvent, MemberOptions } from '../../../src/index.ts';
import { startCluster, type TestCluster, type TestMember } from '../../../src/testing/index.ts';
import { NO_FAULTS, SeededRandom } from '../../../src/testing/sim/index.ts';
import { Errands, proceduresOf } from './errands.ts';
import type { History, Operation } from './history.ts';
import { Recorder } from './recorder.ts';
import { Rounds, type ProgramContext } from './rounds.ts';
import { drawMs, TTL_MS, type Blow, type Scenario } from './scenario.ts';

const PAYLOADS = 'shared/payloads';
const MEMBERS_MAX = 5;
/** A run that exceeds this virtual time is considered stuck. Normal runs take a tenth as long. */
const RUN_MS_MAX = 200_000;

/**
 * Matches the error with which the proof correctly rejects a mount whose random delays hide both
 * rewritten files and new names.
 */
const UNFIT_MOUNT = /no way of reading was current|data was not current under the reacquired lock/;

const memberOptions = (recorder: Recorder, hasFileFaults: boolean): MemberOptions => {
  let member = '';
  const onEvent = (event: ClusterEvent): void => {
    const { history } = recorder;
    if (event.type === 'ended' && hasFileFaults && UNFIT_MOUNT.test(event.error?.message ?? ''))
      history.mountRefusedAt ??= history.views.findLast((view) => view.member === member)?.at ?? 0;
    if (event.type !== 'joined' && event.type !== 'view') return;
    member = event.members[event.rank] ?? '';
    history.views.push({ ...recorder.now(), member, members: event.members });
  };
  return { onEvent, procedures: proceduresOf(recorder, () => member) };
};

class Run {
  private readonly scenario: Scenario;
  private readonly cluster: TestCluster;
  private readonly recorder: Recorder;
  private readonly random: SeededRandom;
  private readonly contexts: ProgramContext[] = [];
  private readonly tasks: Promise<unknown>[] = [];
  private readonly struck = new Set<Blow>();
  private starting = 0;

  constructor(scenario: Scenario, cluster: TestCluster, recorder: Recorder) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.recorder = recorder;
    this.random = new SeededRandom(`run ${scenario.seed}`);
  }

  async all(): Promise<void> {
    const { cluster, scenario, recorder, random } = this;
    const { size, style } = scenario;
    // In a group that allows joining, members join one at a time even if they start together, so
    // wait for all of them.
    while (
      style !== 'wait' &&
      cluster.members.some((member) => recorder.membersOf(member).length < size)
    )
      await cluster.sleep(20);
    for (const member of cluster.members) this.tasks.push(this.program(member, false));
    while (cluster.members.length < size) {
      await cluster.sleep(drawMs(random, 1_000));
      this.tasks.push(this.program(await cluster.add(), false));
    }
    for (const task of this.tasks) await task;
  }

  private get living(): ProgramContext[] {
    return this.contexts.filter(({ isOver }) => !isOver);
  }

  private async program(member: TestMember, isNewcomer: boolean): Promise<void> {
    const { scenario, recorder } = this;
    const random = this.random.fork(`member ${this.contexts.length}`);
    const ranks = recorder.look(member);
    const context = { scenario, recorder, random, member, ranks, isOver: false };
    this.contexts.push(context);
    const ended = member.ended
      .catch(() => undefined)
      .then(() => {
        context.isOver = true;
        recorder.note(member.id, 'ended');
      });
    const hasMetAll = (): boolean =>
      recorder.history.views.some(
        (view) => view.member === member.id && view.members.length >= scenario.size,
      );
    while (!isNewcomer && !context.isOver && !hasMetAll()) await recorder.sleep(20);
    const errands = new Errands(context);
    const hasFinished = await new Rounds(context, (round) => this.arrive(round)).run({
      isNewcomer,
    });
    await errands.finish();
    await this.leave(context, hasFinished);
    await ended;
  }

  private async leave(context: ProgramContext, hasFinished: boolean): Promise<void> {
    const { member, isOver } = context;
    if (isOver) return;
    context.isOver = true;
    this.recorder.note(member.id, hasFinished ? 'finishing' : 'leaving');
    await (hasFinished ? member.leave().catch(() => undefined) : member[Symbol.asyncDispose]());
  }

  private arrive(round: number): void {
    for (const blow of this.scenario.blows) {
      if (blow.round !== round || this.struck.has(blow)) continue;
      this.struck.add(blow);
      this.tasks.push(this.strike(blow));
    }
  }

  private async strike({ kind, round, afterMs, victim }: Blow): Promise<void> {
    const { recorder, random } = this;
    await recorder.sleep(afterMs);
    if (kind === 'kill-after-first-answer') await this.awaitFirstAnswer(round);
    if (kind === 'join') return this.join();
    if (kind === 'damage' || kind === 'remove') return this.damage(kind);
    const [oldest] = this.living;
    const ids = oldest === undefined ? [] : recorder.membersOf(oldest.member);
    const ranked = ids.flatMap((id) => this.living.filter(({ member }) => member.id === id));
    const context = ranked[Math.floor(victim * ranked.length)];
    if (context === undefined || ranked.length === 1) return;
    const { member } = context;
    if (kind === 'leave') return this.leave(context, random.chance(0.5));
    if (kind.startsWith('kill')) {
      recorder.note(member.id, 'killed');
      context.isOver = true;
      return member.kill();
    }
    recorder.note(member.id, kind === 'stall' ? 'stalled' : 'stalled-beyond-ttl');
    member.pause(TTL_MS * (kind === 'stall' ? 0.3 * random.unit() : 0.9 + random.unit()));
  }

  /**
   * Waits until a member other than root has completed the round. Slows the server meanwhile, to
   * spread out root's answers.
   */
  private async awaitFirstAnswer(round: number): Promise<void> {
    const { faults } = this.cluster.world ?? {};
    const { latencyMs } = faults?.plan ?? NO_FAULTS;
    faults?.update({ latencyMs: { min: 0.1, max: 60 } });
    const isAnswered = (each: Operation): boolean =>
      each.type === 'collective' &&
      each.round === round &&
      each.ended !== undefined &&
      each.member !== each.members[0];
    while (this.living.length > 1 && !this.recorder.history.operations.some(isAnswered))
      await this.recorder.sleep(2);
    faults?.update({ latencyMs });
  }

  private async join(): Promise<void> {
    if (this.living.length === 0 || this.living.length + this.starting >= MEMBERS_MAX) return;
    this.starting += 1;
    // The simulation ends when its last member exits, even if another one is starting.
    const member = await Promise.race([this.cluster.add(), allEnded(this.cluster)]);
    this.starting -= 1;
    if (member !== undefined) await this.program(member, true);
  }

  private async damage(kind: 'damage' | 'remove'): Promise<void> {
    const files = this.cluster.world?.files;
    for (let looks = 0; files !== undefined && looks < 2_000; looks += 1) {
      const names = files.pristineNames(PAYLOADS)?.filter((name) => name.endsWith('.value')) ?? [];
      if (names.length === 0) {
        await this.recorder.sleep(1);
        continue;
      }
      const path = `${PAYLOADS}/${this.random.pick(names)}`;
      const bytes = Buffer.from(files.pristine(path) ?? []);
      // Find the affected operations. A file that holds a whole round stores its values as strings
      // within JSON, or as base64.
      const text = bytes.toString('latin1');
      for (const [, op] of text.matchAll(/"op\\*":(\d+)/g))
        this.recorder.history.damaged.push(Number(op));
      files.removeNow(path);
      const at = this.random.below(bytes.length);
      if (kind === 'damage') files.put(path, bytes.fill(bytes.readUInt8(at) ^ 1, at, at + 1));
      return;
    }
  }
}

export const runScenario = async (scenario: Scenario): Promise<History> => {
  const { seed, size, clients, mayJoin, style, hasFileFaults } = scenario;
  const recorder = new Recorder();
  const { history } = recorder;
  const cluster = await startCluster({
    masters: style === 'wait' ? 1 : size,
    clients,
    seed,
    join: mayJoin,
    options: { memberTtlMs: TTL_MS },
    faults: hasFileFaults ? { drawn: { visibilityMsMax: 150, budget: 20 } } : {},
    memberOf: () => memberOptions(recorder, hasFileFaults),
  }).catch((error: unknown) => {
    if (history.mountRefusedAt === undefined) throw error;
    return null;
  });
  if (cluster === null) return history;
  recorder.cluster = cluster;
  try {
    await Promise.race([
      new Run(scenario, cluster, recorder).all(),
      cluster.sleep(RUN_MS_MAX),
      // The simulation ends when its last member exits, and pending sleeps then never resolve.
      allEnded(cluster),
    ]);
    history.leftFiles.push(...(cluster.world?.files.pristineNames(PAYLOADS) ?? []));
  } catch (error) {
    if (history.mountRefusedAt === undefined) throw error;
  } finally {
    await cluster.close();
  }
  return history;
};

const allEnded = async ({ members }: TestCluster): Promise<void> => {
  for (const member of members) await member.ended.catch(() => undefined);
};
