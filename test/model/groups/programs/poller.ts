/**
 * A test program in which one member polls for reports from the others, which finish at different
 * times.
 */
import type { Communicator } from '../../../../src/index.ts';
import type { TestMember } from '../../../../src/testing/index.ts';
import { drawMs } from '../scenario.ts';
import { range, type Program, type Stage } from './stage.ts';

const WAYS = ['probe for one', 'probe for anybody', 'short receive'] as const;

class Poller {
  /** What each rank has reported. */
  readonly reports: number[][];
  /** The polling methods that have found nothing at least once. */
  readonly fruitless = new Set<string>();
  private readonly stage: Stage;
  private readonly member: TestMember;
  private readonly world: Communicator;

  constructor(stage: Stage, member: TestMember) {
    this.stage = stage;
    this.member = member;
    this.world = member.communicator();
    this.reports = range(this.world.size).map(() => []);
  }

  /**
   * Polls with a random choice of the three methods, until it has `counts[rank]` reports from each
   * rank.
   */
  async poll(counts: readonly number[]): Promise<void> {
    const { stage, world, reports } = this;
    const { random } = stage;
    const owes = (rank: number): boolean => reports[rank]?.length !== counts[rank];
    for (let owing = range(world.size).filter(owes); owing.length > 0; owing = owing.filter(owes)) {
      const how = random.pick(WAYS);
      const isFound = await (how === 'short receive'
        ? this.receiveBriefly()
        : this.probe(how === 'probe for one' ? { from: random.pick(owing) } : {}));
      const hasOneLeft = stage.membersOf(this.member).length < world.size;
      stage.reach(`a fruitless ${how} after a member has left`, !isFound && hasOneLeft);
      if (isFound) continue;
      this.fruitless.add(how);
      await stage.sleep(20 + drawMs(random, 200));
    }
  }

  /** Waits for a member to leave, then receives its reports until a probe finds none. */
  async drain(from: number): Promise<void> {
    const { stage, member, world } = this;
    await stage.until(() => !stage.membersOf(member).includes(world.members[from] ?? ''));
    while (await this.probe({ from }));
  }

  private async probe(filter: { readonly from?: number }): Promise<boolean> {
    const { stage, world } = this;
    const found = await stage.perform(
      `a probe for ${filter.from ?? 'anybody'}`,
      world.probe(filter),
    );
    if (found === null) return false;
    const { from, tag } = found;
    const { data } = await stage.perform(
      'the receive after a probe',
      world.receive<number>({ from }),
    );
    stage.expect('the tag that a probe has shown', tag, data % 2);
    this.reports[from]?.push(data);
    return true;
  }

  private async receiveBriefly(): Promise<boolean> {
    const { stage, world } = this;
    const deadlineMs = drawMs(stage.random, 50);
    const receive = stage.within(deadlineMs, (options) => world.receive<number>({}, options));
    const message = await stage.perform('a short receive', receive);
    if (message !== null) this.reports[message.from]?.push(message.data);
    return message !== null;
  }
}

const run = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const size = 3 + random.below(3);
  const own = random.below(size);
  const counts = range(size).map((rank) => (rank === own ? 0 : 1 + random.below(6)));
  const [first, last] = [(own + 1) % size, (own + 2) % size];
  const members = await stage.start({ size });
  const poller = new Poller(stage, members[own] as TestMember);
  const report = async (member: TestMember, rank: number): Promise<void> => {
    const world = member.communicator();
    if (rank === last) await stage.until(() => poller.fruitless.size === WAYS.length);
    for (const number of range(counts[rank] ?? 0)) {
      await stage.sleep(drawMs(random, 1_000));
      await stage.perform(`a send of rank ${rank}`, world.send(own, number % 2, number));
    }
  };
  const collect = async (): Promise<void> => {
    await poller.drain(first);
    await poller.poll(counts);
    stage.expect('the reports', poller.reports, counts.map(range));
  };
  await Promise.all(
    members.map(async (member, rank) => {
      await (rank === own ? collect() : report(member, rank));
      await stage.leave(member);
    }),
  );
};

export const POLLER: Program = { name: 'a poller', run };
