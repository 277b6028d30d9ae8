/**
 * k-means on a group of members, which goes on when one of them dies.
 *
 *   mpirun --enable-recovery -n 3 node kmeans.js points.txt 4
 *
 * The file has one point a line, as numbers between spaces. Its first k points are the first centres.
 */
import { readFileSync } from 'node:fs';
import { isFlockstepError, join } from 'flockstep/group';

type Point = number[];

const [file = 'points.txt', k = '4'] = process.argv.slice(2);
const lines = readFileSync(file, 'utf8').trim().split('\n');
const points = lines.map((line) => line.trim().split(/\s+/).map(Number));

const distance = (a: Point, b: Point): number => Math.hypot(...a.map((x, axis) => x - b[axis]!));

/** For each centre: the number of points that are nearest to it, and then their sum on each axis. */
const sumsOf = (share: Point[], centres: Point[]): Float64Array[] => {
  const sums = centres.map((centre) => new Float64Array(1 + centre.length));
  for (const point of share) {
    const distances = centres.map((centre) => distance(point, centre));
    const sum = sums[distances.indexOf(Math.min(...distances))]!;
    for (const [at, x] of [1, ...point].entries()) sum[at]! += x;
  }
  return sums;
};

const add = (left: Float64Array[], right: Float64Array[]): Float64Array[] =>
  left.map((sum, centre) => sum.map((x, at) => x + right[centre]![at]!));

await using cluster = await join({ dir: 'job', output: 'out', create: true });
let { rank, size } = cluster;

/** Adds the sums of all members. If one is gone, the others share the points anew and try again. */
const sumsOfAll = async (centres: Point[]): Promise<Float64Array[]> => {
  for (;;) {
    const share = points.filter((_, index) => index % size === rank);
    try {
      return await cluster.allreduce(sumsOf(share, centres), add);
    } catch (error) {
      if (!isFlockstepError(error) || error.code !== 'E_EXCHANGE') throw error;
      const group = await cluster.recover();
      if (group.joined.length > 0) throw new Error('a new member lacks the centres');
      ({ rank, size } = group);
      if (rank === 0)
        for (const gone of group.gone) console.log(`rank ${gone.rank} on ${gone.host} is gone`);
    }
  }
};

// Every member gets the same sums, so all have the same centres and stop in the same round.
let centres = points.slice(0, Number(k));
for (let round = 1, moved = Infinity; round <= 100 && moved > 1e-6; round++) {
  const next = (await sumsOfAll(centres)).map(([count, ...sum], centre) =>
    count ? sum.map((x) => x / count) : centres[centre]!,
  );
  moved = Math.max(...next.map((point, centre) => distance(point, centres[centre]!)));
  centres = next;
  if (rank === 0) console.log(`round ${round}: group of ${size}, moved ${moved.toFixed(4)}`);
}
if (rank === 0) for (const centre of centres) console.log(...centre.map((x) => x.toFixed(4)));
await cluster.leave();
