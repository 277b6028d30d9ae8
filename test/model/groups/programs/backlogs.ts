/**
 * Test programs that keep many operations pending. Operations that they start later must not be
 * blocked by the pending ones.
 */
import type { Communicator, Procedures } from '../../../../src/index.ts';
import type { TestMember } from '../../../../src/testing/index.ts';
import { cancel } from '../recorder.ts';
import { drawMs } from '../scenario.ts';
import { range, type Program, type Stage } from './stage.ts';

/** The inbox quota for each sender. */
const ROOM = { messages: 1_024, bytes: 8 * 1024 * 1024 };
/** The maximum number of concurrent calls to one member. */
const CALLS_MAX = 16;
/** No message has this tag. */
const UNUSED = 9;

/** Returns a random number from `least` to `most`, or `least` in a brief run. */
const drawCount = ({ random, isBrief }: Stage, least: number, most: number): number =>
  isBrief ? least : least + random.below(most - least + 1);

const barrier = (stage: Stage, member: TestMember): Promise<void> =>
  stage.perform('a barrier', member.barrier());

const runAll = async (
  stage: Stage,
  members: readonly TestMember[],
  roles: readonly ((member: TestMember, world: Communicator) => Promise<void>)[],
): Promise<void> => {
  await Promise.all(
    members.map(async (member, rank) => {
      await roles[rank]?.(member, member.communicator());
      await stage.leave(member);
    }),
  );
};

const expectDeadline = async (
  stage: Stage,
  name: string,
  begin: Parameters<Stage['within']>[1],
): Promise<void> => {
  const result = await stage.perform(name, stage.within(drawMs(stage.random, 200), begin));
  stage.expect(name, result, null);
};

/**
 * Rank 0 starts all its receives before rank 1 sends anything, and later cancels those that got no
 * message.
 */
const openReceives = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const count = drawCount(stage, 2_000, 4_000);
  const sent = drawCount(stage, 100, count);
  const tags = 1 + random.below(3);
  await runAll(stage, await stage.start({ size: 2 }), [
    async (member, world) => {
      const rest = new AbortController();
      const receives = range(count).map((index) => {
        const filter = { tag: index % tags, ...(random.chance(0.5) && { from: 1 }) };
        const receive = world.receive<number>(filter, { signal: rest.signal });
        return stage
          .tolerate('an open receive', 'cancelled', receive)
          .then((message) => message?.data);
      });
      const later = async (): Promise<void> => {
        await expectDeadline(stage, 'a receive behind the open ones', (options) =>
          world.receive({ tag: UNUSED }, options),
        );
        stage.expect('a probe', await stage.perform('a probe', world.probe()), null);
        await stage.perform('the signal to begin', world.send(1, 0, null));
        await barrier(stage, member);
        cancel(rest);
        await barrier(stage, member);
      };
      const [numbers] = await Promise.all([Promise.all(receives), later()]);
      const expected = range(count).map((index) => (index < sent ? index : undefined));
      stage.expect('the numbers', numbers, expected);
    },
    async (member, world) => {
      await stage.perform('the wait for the signal', world.receive({ from: 0 }));
      await Promise.all(
        range(sent).map((index) =>
          stage.perform('an open send', world.send(0, index % tags, index)),
        ),
      );
      await barrier(stage, member);
      await barrier(stage, member);
    },
  ]);
};

/**
 * Rank 1 starts more sends than its quota in rank 0's inbox allows. Rank 0 receives them only after
 * a message from rank 2 has arrived. Rank 1 cancels all but the first `kept` sends.
 */
const fullRoom = async (stage: Stage, by: keyof typeof ROOM): Promise<void> => {
  const { random } = stage;
  const padding = 'x'.repeat(by === 'bytes' ? 30_000 : 0);
  const fitting = Math.min(ROOM.messages, Math.floor(ROOM.bytes / padding.length));
  const count = by === 'bytes' ? fitting + 50 : drawCount(stage, 2_000, 4_000);
  const kept = drawCount(stage, fitting + 10, count);
  await runAll(stage, await stage.start({ size: 3 }), [
    async (member, world) => {
      await barrier(stage, member);
      while ((await stage.perform('a probe', world.probe({ from: 2 }))) === null)
        await stage.sleep(50);
      const { data } = await stage.perform(
        'the receive from the third',
        world.receive({ from: 2 }),
      );
      stage.expect('the message of the third', data, padding);
      await barrier(stage, member);
      for (const index of range(kept)) {
        const message = await stage.perform('a late receive', world.receive({ from: 1 }));
        stage.expect('a message', message.data, [index, padding]);
      }
      await barrier(stage, member);
      stage.expect('the rest', await stage.perform('a probe', world.probe()), null);
    },
    async (member, world) => {
      const rest = new AbortController();
      let placed = 0;
      const sends = range(count).map(async (index) => {
        const send = world.send(
          0,
          0,
          [index, padding],
          index < kept ? {} : { signal: rest.signal },
        );
        await stage.tolerate('an open send', 'cancelled', send);
        placed += 1;
      });
      const later = async (): Promise<void> => {
        // Per-message overhead may reduce the number that fit by a few.
        await stage.until(() => placed >= fitting - (by === 'bytes' ? 3 : 0));
        await stage.sleep(500 + drawMs(random, 2_000));
        stage.demand(placed <= fitting, `${placed} messages are in a room for ${fitting}`);
        await expectDeadline(stage, 'a send behind the open ones', (options) =>
          world.send(0, UNUSED, null, options),
        );
        await stage.perform('a send to the third', world.send(2, 0, null));
        await barrier(stage, member);
        cancel(rest);
        await barrier(stage, member);
      };
      await Promise.all([...sends, later()]);
      await barrier(stage, member);
    },
    async (member, world) => {
      await stage.perform('the wait for a full room', world.receive({ from: 1 }));
      await barrier(stage, member);
      await stage.perform('the send of the third', world.send(0, 0, padding));
      await barrier(stage, member);
      await barrier(stage, member);
    },
  ]);
};

/**
 * Rank 1 makes many calls to root. The procedures block until a message and a collective have
 * completed.
 */
const slowCalls = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const count = drawCount(stage, 4 * CALLS_MAX, 500);
  const runs: number[] = [];
  let mayReturn = false;
  const procedures: Procedures = {
    square: {
      effect: 'outside',
      run: async ({ number }: { number: number }) => {
        runs.push(number);
        await stage.until(() => mayReturn);
        await stage.sleep(drawMs(random, 500));
        return number ** 2;
      },
    },
  };
  const sum = async (member: TestMember, value: number): Promise<void> =>
    stage.expect(
      'the sum',
      await stage.perform(
        'the allreduce',
        member.allreduce(value, (a, b) => a + b),
      ),
      3,
    );
  await runAll(stage, await stage.start({ size: 2, procedures }), [
    async (member, world) => {
      await sum(member, (await stage.perform('the receive', world.receive<number>())).data);
      await barrier(stage, member);
    },
    async (member, world) => {
      const calls = range(count).map((number) =>
        stage.perform('a slow call', member.call(0, 'square', { number })),
      );
      const later = async (): Promise<void> => {
        await stage.until(() => runs.length >= CALLS_MAX);
        await expectDeadline(stage, 'a call behind the open ones', async (options) => {
          const answer = await member.call(0, 'square', { number: -1 }, options);
          return answer.kind === 'refused' && answer.status === 'DEADLINE' ? null : answer;
        });
        await stage.perform('the send', world.send(0, 0, 1));
        await sum(member, 2);
        await stage.sleep(drawMs(random, 3_000));
        stage.expect('the calls under way', runs.length, CALLS_MAX);
        mayReturn = true;
      };
      const [answers] = await Promise.all([Promise.all(calls), later()]);
      const expected = range(count).map((number) => ({
        kind: 'replied',
        ok: true,
        result: number ** 2,
      }));
      stage.expect('the answers', answers, expected);
      stage.expect(
        'the runs',
        runs.toSorted((a, b) => a - b),
        range(count),
      );
      await barrier(stage, member);
    },
  ]);
};

export const BACKLOGS: readonly Program[] = [
  { name: 'thousands of open receives', run: openReceives },
  { name: 'thousands of open sends to a full room', run: (stage) => fullRoom(stage, 'messages') },
  { name: 'a room that is full of bytes', run: (stage) => fullRoom(stage, 'bytes') },
  { name: 'slow calls beside a collective', run: slowCalls },
];
