/**
 * Builds the commands that start the programs in docs/examples/kmeans, and computes their expected
 * output.
 *
 * An incorrect intermediate round can still lead to the right centres, so every round is compared.
 * The coordinates are integers, so their sums are exact in any order.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const LANGUAGES = ['TypeScript', 'Python'] as const;
export type Language = (typeof LANGUAGES)[number];

export const MEMBERS = 3;
const CENTRES = 4;
const ROUND_AFTER_DEATH = 4;
/** In a virtual machine on a busy host, a member may need more than a minute to start. */
export const LONG_TIMEOUTS = ['FLOCKSTEP_JOIN_TIMEOUT=600', 'FLOCKSTEP_CLUSTER_TIMEOUT=240'];

export interface Death {
  readonly ranks: readonly number[];
  /** An empty directory that all members see. */
  readonly gate: string;
  /** Whether the survivors begin their next round only after the group has changed. */
  readonly isNoticedFirst: boolean;
}

/**
 * A prelude is code that runs before the example program. This one and its Python equivalent wait
 * until all members have finished a round. Then each member in `ranks` kills its agent and itself.
 */
const NODE_PRELUDE = `
import { subscribe } from 'node:diagnostics_channel';
import { readdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from 'flockstep';

const { ranks, gate, isNoticedFirst } = JSON.parse(process.env.DEATH);
const children = [];
subscribe('child_process', (child) => children.push(child.process));
const { allreduce } = Cluster.prototype;
let round = 0;
Cluster.prototype.allreduce = async function (...words) {
  if (++round === ${ROUND_AFTER_DEATH}) {
    writeFileSync(gate + '/' + this.rank, '');
    if (ranks.includes(this.rank)) {
      while (readdirSync(gate).length < ${MEMBERS}) await sleep(50);
      for (const { pid } of [...children, process]) process.kill(pid, 'SIGKILL');
    }
    while (isNoticedFirst && this.size === ${MEMBERS}) await sleep(50);
  }
  return allreduce.apply(this, words);
};
`;

const PYTHON_PRELUDE = `
import itertools, json, os, runpy, signal, sys, time
from flockstep import Master

death = json.loads(os.environ["DEATH"])
rounds, allreduce = itertools.count(1), Master.allreduce

def dying(self, *words):
    if next(rounds) == ${ROUND_AFTER_DEATH}:
        open(f"{death['gate']}/{self.rank}", "w").close()
        if self.rank in death["ranks"]:
            while len(os.listdir(death["gate"])) < ${MEMBERS}:
                time.sleep(0.05)
            for pid in self._lines.agent.pid, os.getpid():
                os.kill(pid, signal.SIGKILL)
        while death["isNoticedFirst"] and self.size == ${MEMBERS}:
            time.sleep(0.05)
    return allreduce(self, *words)

Master.allreduce = dying
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
`;

/**
 * These preludes let a test pause the program: the next round waits while the number of rounds
 * logged in the file `said` has reached the number in the file `limit`.
 */
const NODE_PACE = `
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from 'flockstep';

const { allreduce } = Cluster.prototype;
const read = (name) => readFileSync(name, 'utf8');
Cluster.prototype.allreduce = async function (...words) {
  while (read('said').split('moved').length > Number(read('limit'))) await sleep(100);
  return allreduce.apply(this, words);
};
`;

const PYTHON_PACE = `
import pathlib, runpy, sys, time
from flockstep import Master

allreduce, said, limit = Master.allreduce, pathlib.Path("said"), pathlib.Path("limit")

def paced(self, *words):
    while said.read_text().count("moved") >= int(limit.read_text() or 0):
        time.sleep(0.1)
    return allreduce(self, *words)

Master.allreduce = paced
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
`;

export const writePreludes = (project: string): void => {
  writeFileSync(join(project, 'dying.mjs'), NODE_PRELUDE);
  writeFileSync(join(project, 'dying.py'), PYTHON_PRELUDE);
  writeFileSync(join(project, 'paced.mjs'), NODE_PACE);
  writeFileSync(join(project, 'paced.py'), PYTHON_PACE);
};

/**
 * The command that starts one member. The directory `project` must contain the examples, the
 * preludes, points.txt, the installed package and `venv`.
 */
export const commandOf = (project: string, language: Language, how?: Death | 'paced'): string[] => {
  const stem = how === 'paced' ? how : 'dying';
  const own = (name: string): string => join(project, name);
  const [interpreter, prelude, program] =
    language === 'TypeScript'
      ? [process.execPath, `--import=${own(`${stem}.mjs`)}`, own('kmeans.js')]
      : [own('venv/bin/python3'), own(`${stem}.py`), own('kmeans.py')];
  const start =
    how === undefined ? [interpreter] : [`DEATH=${JSON.stringify(how)}`, interpreter, prelude];
  return ['env', ...LONG_TIMEOUTS, ...start, program, own('points.txt'), `${CENTRES}`];
};

type Point = readonly [x: number, y: number];

const squareBetween = ([x, y]: Point, [u, v]: Point): number => (x - u) ** 2 + (y - v) ** 2;

const meanOf = (points: readonly Point[]): Point => [
  points.reduce((sum, [x]) => sum + x, 0) / points.length,
  points.reduce((sum, [, y]) => sum + y, 0) / points.length,
];

/**
 * Lloyd's algorithm in one process. Returns how far the centres move in each round, and their final
 * positions.
 */
const sequential = (points: readonly Point[]): { moves: number[]; centres: Point[] } => {
  let centres = points.slice(0, CENTRES);
  const moves: number[] = [];
  while (moves.at(-1) !== 0) {
    const before = centres;
    const nearestTo = (point: Point): Point =>
      before.reduce((a, b) => (squareBetween(point, b) < squareBetween(point, a) ? b : a));
    let square = 0;
    centres = before.map((centre) => {
      const mean = meanOf(points.filter((point) => nearestTo(point) === centre));
      square = Math.max(square, squareBetween(mean, centre));
      return mean;
    });
    moves.push(Math.sqrt(square));
  }
  return { moves, centres };
};

/**
 * Removes duplicate lines. A member that finishes after rank 0 has left becomes rank 0, and prints
 * the centres again.
 */
export const withoutRepeats = (output: string): string =>
  [...new Set(output.split('\n'))].join('\n');

/**
 * The expected combined output of all members, given the text of points.txt. `left` is the group
 * size after members have been killed.
 */
export const expectedOutput = (text: string, size: number, left = size): string => {
  const points = [...text.matchAll(/(\d+) (\d+)/g)].map(([, x, y]): Point => [
    Number(x),
    Number(y),
  ]);
  const { moves, centres } = sequential(points);
  const lines = moves.map((moved, before) => {
    const members = before + 1 >= ROUND_AFTER_DEATH ? left : size;
    return `round ${before + 1}: group of ${members}, moved ${moved.toFixed(4)}`;
  });
  return [...lines, ...centres.map(([x, y]) => `${x.toFixed(4)} ${y.toFixed(4)}`), ''].join('\n');
};
