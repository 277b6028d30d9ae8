/**
 * Test programs whose members exchange messages with their neighbours, and leave as soon as their
 * own part is done.
 */
import type { TestMember } from '../../../../src/testing/index.ts';
import { drawMs } from '../scenario.ts';
import { range, type Program, type Stage } from './stage.ts';

const hop = (token: number, rank: number): number => (31 * token + rank + 1) % 1_000_003;

const ring = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const size = 3 + random.below(3);
  const laps = 1 + random.below(3);
  const pass = async (member: TestMember): Promise<void> => {
    const world = member.communicator();
    const { rank } = world;
    const before = (rank + size - 1) % size;
    const filter = random.chance(0.5) ? { from: before } : {};
    const receive = async (): Promise<number> => {
      const name = `the receive of rank ${rank}`;
      const { from, data } = await stage.perform(name, world.receive<number>(filter));
      stage.expect(`the sender for rank ${rank}`, from, before);
      return data;
    };
    for (const lap of range(laps)) {
      const token = rank === 0 && lap === 0 ? 0 : await receive();
      // In the last lap, the preceding members leave during this sleep.
      await stage.sleep(
        lap === laps - 1 ? random.between({ min: 0, max: 1_500 }) : drawMs(random, 100),
      );
      const hasOneLeft = (): boolean => stage.membersOf(member).length < size;
      if (stage.isBrief && lap === laps - 1 && rank === size - 1) await stage.until(hasOneLeft);
      stage.reach('tokens passed on after a member has left', hasOneLeft());
      await stage.perform(
        `the send of rank ${rank}`,
        world.send((rank + 1) % size, 0, hop(token, rank)),
      );
    }
    const expected = range(laps * size).reduce((token, step) => hop(token, step % size), 0);
    if (rank === 0) stage.expect('the token', await receive(), expected);
    await stage.leave(member);
  };
  await Promise.all((await stage.start({ size })).map(pass));
};

/** One step of a stencil. The result lacks `halo` cells at each end. */
const smooth = (cells: Float64Array, halo: number): Float64Array =>
  cells
    .subarray(halo, -halo)
    .map((cell, at) => ((cells[at] ?? 0) + 2 * cell + (cells[at + 2 * halo] ?? 0)) / 4);

const joined = (...parts: Float64Array[]): Float64Array =>
  Float64Array.from(parts.flatMap((part) => [...part]));

const haloExchange = async (stage: Stage): Promise<void> => {
  const { random } = stage;
  const size = 2 + random.below(4);
  const steps = 3 + random.below(6);
  // The wider halo is large enough to be sent as a file.
  const halo = random.pick([1, 5_000]);
  const width = halo + 3;
  const start: Float64Array = Float64Array.from(range(size * width), () => random.unit());
  const end = range(steps).reduce(
    (cells) => smooth(joined(cells.slice(-halo), cells, cells.slice(0, halo)), halo),
    start,
  );
  const compute = async (member: TestMember): Promise<void> => {
    const world = member.communicator();
    const { rank } = world;
    const [left, right] = [(rank + size - 1) % size, (rank + 1) % size];
    const shareOf = (all: Float64Array): Float64Array =>
      all.slice(rank * width, (rank + 1) * width);
    const shift = async (
      from: number,
      to: number,
      tag: number,
      edge: Float64Array,
    ): Promise<Float64Array> => {
      const [{ data }] = await Promise.all([
        stage.perform(`a receive of rank ${rank}`, world.receive<Float64Array>({ from, tag })),
        stage.perform(`a send of rank ${rank}`, world.send(to, tag, edge)),
      ]);
      return data;
    };
    let cells = shareOf(start);
    for (const step of range(steps)) {
      const [before, after] = await Promise.all([
        shift(left, right, 0, cells.slice(-halo)),
        shift(right, left, 1, cells.slice(0, halo)),
      ]);
      cells = smooth(joined(before, cells, after), halo);
      if (step === 1) {
        const steps = await stage.perform(
          'the allreduce',
          member.allreduce(step, (a, b) => a + b),
        );
        stage.expect('the sum of the steps', steps, size);
      }
      await stage.sleep(drawMs(random, 500));
    }
    stage.expect(`the cells of rank ${rank}`, cells, shareOf(end));
    await stage.leave(member);
  };
  await Promise.all((await stage.start({ size })).map(compute));
};

export const NEIGHBOURS: readonly Program[] = [
  { name: 'a ring', run: ring },
  { name: 'a halo exchange', run: haloExchange },
];
