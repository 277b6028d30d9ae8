/**
 * k-means on a group whose members may come and go.
 *
 *   mpirun --enable-recovery -n 3 node kmeans.js points.txt 4
 *
 * The file has one point a line, as numbers between spaces. Its first k points are the first centres.
 */
import { readFileSync } from 'node:fs';
import { join } from 'flockstep/group';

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

const last = await cluster.iterate(
  { centres: points.slice(0, Number(k)), moved: Infinity, round: 0 },
  async ({ centres, round }, { rank, size }) => {
    const share = points.filter((_, index) => index % size === rank);
    const sums = await cluster.allreduce(sumsOf(share, centres), add);
    const means = sums.map(([count, ...sum], at) =>
      count ? sum.map((x) => x / count) : centres[at]!,
    );
    const moved = Math.max(...means.map((mean, at) => distance(mean, centres[at]!)));
    if (rank === 0) console.log(`round ${round + 1}: group of ${size}, moved ${moved.toFixed(4)}`);
    return { centres: means, moved, round: round + 1 };
  },
  { until: ({ moved, round }) => moved <= 1e-6 || round >= 100, version: points },
);

if (cluster.rank === 0)
  for (const centre of last.centres) console.log(...centre.map((x) => x.toFixed(4)));
await cluster.leave();
