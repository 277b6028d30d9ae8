/**
 * Test programs whose members join one by one, and add up their shares of a sum in the first
 * collective.
 */
import type { TestMember } from '../../../../src/testing/index.ts';
import { drawMs } from '../scenario.ts';
import { range, type Program, type Stage } from './stage.ts';

const TERMS = range(1_200).map((index) => index + 1);
const add = (left: number, right: number): number => left + right;
const SUM = TERMS.reduce(add);

const shareOf = (rank: number, size: number): number =>
  TERMS.filter((_, index) => index % size === rank).reduce(add);

/**
 * The ways in which a program can read the membership to compute its share. The test supplies any
 * other information out of band.
 */
const LOOKS = {
  size: (member: TestMember) => member.size,
  members: (member: TestMember) => member.members,
  communicator: (member: TestMember) => member.communicator(),
  rank: (member: TestMember) => member.rank,
};

/**
 * Every member waits for the full group. No collective may fail, because each program has either
 * seen all members or never read the membership.
 */
const waitForAll = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const size = 3 + random.below(3);
  const program = async (member: TestMember, index: number): Promise<void> => {
    // The first member never reads the membership, and the second reads the size before all have
    // joined.
    const hasRead = index > 1 ? random.chance(0.7) : index === 1;
    const rank = hasRead ? member.rank : stage.membersOf(member).indexOf(member.id);
    await stage.until(() => (hasRead ? member.size : stage.membersOf(member).length) === size);
    await stage.sleep(drawMs(random, 1_000));
    const sum = await stage.perform('the allreduce', member.allreduce(shareOf(rank, size), add));
    stage.expect('the sum', sum, SUM);
    stage.reach('sums after waiting for the size', hasRead && index < size - 1);
    await stage.leave(member);
  };
  const programs = (await stage.start({ size: 1, mayJoin: true })).map(program);
  const join = async (): Promise<void> => {
    for (let index = 1; index < size; index += 1) {
      await stage.sleep(drawMs(random, 1_000));
      programs.push(program(await stage.add(), index));
    }
  };
  await join();
  await Promise.all(programs);
};

/**
 * New members join while the others compute. A collective may fail only with `view`, after a change
 * that the program has not seen, and must never return a wrong sum.
 */
const meetNewcomers = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const looks = Object.entries(LOOKS);
  const firstLook = random.below(looks.length);
  const size = stage.isBrief ? looks.length : 1 + random.below(looks.length);
  let joining = stage.isBrief ? 1 : 1 + random.below(2);
  let failuresMost = 0;
  const program = async (member: TestMember, index: number): Promise<void> => {
    const [what, look] = looks[(firstLook + index) % looks.length] as (typeof looks)[number];
    const isSlow = index === 0 || (index < size && (stage.isBrief || random.chance(0.5)));
    for (let attempt = 0; ; attempt += 1) {
      look(member);
      const seen = stage.membersOf(member);
      const share = shareOf(seen.indexOf(member.id), seen.length);
      // A slow member is still computing when the first newcomer arrives.
      if (isSlow && attempt === 0) await stage.until(() => stage.membersOf(member).length > size);
      await stage.sleep(random.between({ min: 0, max: 1_500 }));
      // Reading only the rank, as a log message might, must not count as having seen the newcomer.
      if (what !== 'rank') LOOKS.rank(member);
      const isUnseen = attempt === 0 && stage.membersOf(member).length > seen.length;
      const sum = await stage.tolerate('the allreduce', 'view', member.allreduce(share, add));
      for (const [each] of looks)
        stage.reach(`shares cut by ${each} before a newcomer`, isUnseen && each === what);
      if (sum === null) {
        const hasChanged = stage.membersOf(member).join() !== seen.join();
        // A round that has failed for one member fails for the others too.
        stage.demand(
          hasChanged || attempt < failuresMost,
          `attempt ${attempt} has failed without a cause`,
        );
        failuresMost = Math.max(failuresMost, attempt + 1);
        continue;
      }
      stage.expect('the sum', sum, SUM);
      break;
    }
    // Wait for pending joins, because if all members leave, the job also stops for a member that is
    // still joining.
    await stage.until(() => joining === 0);
    await stage.leave(member);
  };
  const founders = await stage.start({ size, mayJoin: true });
  await stage.until(() => founders.every((member) => stage.membersOf(member).length === size));
  const newcomers = range(joining).map(async (index) => {
    await stage.sleep(drawMs(random, 2_000));
    const member = await stage.add();
    joining -= 1;
    await program(member, size + index);
  });
  await Promise.all([...founders.map(program), ...newcomers]);
};

export const JOINERS: readonly Program[] = [
  { name: 'members that wait for all others', run: waitForAll },
  { name: 'members that cut their shares before a newcomer arrives', run: meetNewcomers },
];
