/**
 * Enumerates the possible crashes in a recording of a job's file system calls, selects the ones
 * worth testing, and resumes the job from each.
 */
import { createHash } from 'node:crypto';
import { join, relative } from 'node:path';
import { Disk, chance, linesOf, type Loss, type Tree } from './disk.ts';
import { judge, labelOf, resultsAmong, shownIn, type Crash, type Reported } from './judge.ts';
import { keepRecording, makeScratch, type Recording } from './record.ts';
import { removeTree } from '../remove-tree.ts';

export interface Case {
  /** The number of calls that had completed before the crash. */
  readonly calls: number;
  readonly loss: Loss;
  /** A description of the last completed call. */
  readonly last: string;
  readonly crash: Crash;
}

/**
 * The kinds of crash. `kill` loses nothing, `power` loses all unsynced changes, and `some` loses a
 * random subset of them.
 */
export const LOSSES = ['kill', 'power', 'some'] as const;
export type Losses = (typeof LOSSES)[number];

const lossOf = ({ loss }: Case): Losses => (typeof loss === 'number' ? 'some' : loss);

export interface Failure {
  readonly faults: readonly string[];
  /** One line that gives the call, the kind of loss, the problems, and how to reproduce them. */
  readonly text: string;
}

const textAt = (disk: Disk, path: string): string =>
  disk.tree(path, 'kill').get(path)?.bytes?.toString() ?? '';

const resultsIn = (tree: Tree): Map<string, Buffer> => {
  const files = [...tree].flatMap(([path, { bytes }]) =>
    path.startsWith('out/results/') && bytes !== null ? [[path, bytes] as const] : [],
  );
  return new Map([...resultsAmong(files)].filter(([, bytes]) => shownIn(bytes) !== null));
};

/**
 * The highest number of finished items reported, either by the progress line (`words`) or by the
 * final report.
 */
const countIn = (words: string, report: string): number => {
  const counts = [...words.matchAll(/ (\d+)\/\d+ items/g)].map(([, count]) => Number(count));
  const ended = /"published":(\d+),"failed":(\d+)/.exec(report);
  return Math.max(0, ...counts, ended === null ? 0 : Number(ended[1]) + Number(ended[2]));
};

/**
 * Crash points start this many calls before the first execution, so that they cover the claiming of
 * items.
 */
const CLAIM_CALLS = 40;

/** The indexes of the calls at which the last run starts and first executes a command. */
const bordersOf = ({ acts }: Recording): { readonly begins: number; readonly runs: number } => {
  const begins = acts.findLastIndex(
    ({ text }) => text === 'resize words' || text === 'create words',
  );
  const runs = acts.findIndex(({ text }, index) => index > begins && text === 'write ran');
  return { begins, runs };
};

interface Moment extends Omit<Case, 'loss' | 'crash'> {
  readonly crash: (loss: Loss) => Crash;
}

/**
 * Yields a crash point after each call made while items are processed. Each is valid only until the
 * next is requested.
 */
function* momentsOf(recording: Recording): Generator<Moment> {
  const { acts } = recording;
  const { begins, runs } = bordersOf(recording);
  const disk = new Disk();
  let before: ReadonlyMap<string, Buffer> = new Map();
  let spoken = 0;
  for (const [index, act] of acts.entries()) {
    disk.apply(act);
    if (index === begins) before = resultsIn(disk.tree('out', 'kill'));
    // Skip the counts printed before the first execution, because they describe an earlier run.
    if (index <= runs) spoken = textAt(disk, 'words').length;
    if (index < Math.max(begins, runs - CLAIM_CALLS)) continue;
    const visible = [...resultsIn(disk.tree('out', 'kill'))].filter(
      ([path, bytes]) => before.get(path)?.equals(bytes) !== true,
    );
    const report = index > runs ? textAt(disk, 'report') : '';
    const reported: Reported = {
      items: new Set(textAt(disk, 'told').split('\n').slice(0, -1).map(labelOf)),
      results: new Map(visible),
      count: countIn(textAt(disk, 'words').slice(spoken), report),
      isOver: /"exitCode":[01]\b/.test(report),
    };
    const ran = textAt(disk, 'ran');
    const crash = (loss: Loss): Crash => ({ left: disk.tree('out', loss), ran, reported });
    yield { calls: index + 1, last: act.text, crash };
  }
}

/**
 * Returns one case for each distinct tree that a crash can leave. If several crash points leave the
 * same tree, the last is used, because the most had been reported by then.
 */
export const casesOf = (recording: Recording, losses: readonly Losses[], seed: number): Case[] => {
  const cases = new Map<string, Case>();
  for (const { calls, last, crash } of momentsOf(recording))
    for (const kind of losses) {
      const loss = kind === 'some' ? seed * 100_000 + calls : kind;
      const each = { calls, last, loss, crash: crash(loss) };
      const print = createHash('sha256').update(linesOf(each.crash.left).join('\n'));
      cases.set(print.digest('hex'), each);
    }
  return [...cases.values()];
};

export const caseAt = (recording: Recording, calls: number, loss: Loss): Case => {
  for (const moment of momentsOf(recording))
    if (moment.calls === calls) return { ...moment, loss, crash: moment.crash(loss) };
  throw new Error(`call ${calls} is none of those on the way of the items`);
};

/** Recognises a crash point by what had been reported to the user, or by the files that survive. */
export type Landmark = (reported: Reported, left: Tree) => boolean;

const hasResult =
  (fits: (record: Buffer) => boolean) =>
  ({ results }: Reported): boolean =>
    [...results.values()].some(fits);

/**
 * Matches when the first item with output files is committed, but nothing after its commit is
 * synced yet.
 */
export const isAtFirstFiles = hasResult((record) => record.includes('"text-of-files-'));
/** Likewise for a record that is too large for the ledger. */
export const isAtFirstLong = hasResult((record) => record.includes('"long-1 says'));
/**
 * Matches when the ledger has finished an item without a `commit` operation, so that no master will
 * repeat the preceding writes.
 */
export const isAtFirstEnding: Landmark = (_, left) =>
  [...left].some(
    ([path, { bytes }]) =>
      path.includes('/ledger/') && /"kind":"(complete|fail)"/.test(String(bytes)),
  );

/**
 * Named crash points, which can be found in different recordings even though their call numbers
 * vary.
 */
export const LANDMARKS: Readonly<Record<string, Landmark>> = {
  'first-result': ({ results }) => results.size > 0,
  'first-files': isAtFirstFiles,
  'first-long': isAtFirstLong,
  'first-ending': isAtFirstEnding,
  'first-told': ({ items }) => items.size > 0,
};

export const firstCase = (recording: Recording, fits: Landmark, loss: Loss): Case => {
  for (const moment of momentsOf(recording)) {
    const crash = moment.crash(loss);
    if (fits(crash.reported, crash.left)) return { ...moment, loss, crash };
  }
  throw new Error('the recording has no such crash point');
};

/** Classifies a case by its last call, masking the IDs and numbers that vary between runs. */
const kindOf = ({ last }: Case): string => last.replaceAll(/[0-9a-f]{32,}|\d+/g, '#');

/**
 * Samples `count` cases for each kind of loss: one after the job has finished, and the others at
 * random. Every kind of call is sampled once before any is sampled twice.
 */
export const sampleOf = (cases: readonly Case[], count: number, seed: number): Case[] => {
  const seen = new Map<string, number>();
  const drawn = cases
    .map((each) => ({ each, order: chance(seed, each.calls, each.loss) }))
    .toSorted((a, b) => a.order - b.order)
    .map(({ each, order }) => {
      const kind = `${lossOf(each)} ${each.crash.reported.isOver ? 'over' : kindOf(each)}`;
      const times = seen.get(kind) ?? 0;
      seen.set(kind, times + 1);
      const isFirst = each.crash.reported.isOver && times === 0;
      return { each, order: isFirst ? -1 : times + order };
    })
    .toSorted((a, b) => a.order - b.order)
    .map(({ each }) => each);
  return LOSSES.flatMap((loss) => drawn.filter((each) => lossOf(each) === loss).slice(0, count));
};

const main = join(import.meta.dirname, 'main.js');
/** Recordings of failed cases are saved here, in the build directory. */
const KEPT = join(import.meta.dirname, '../../../losses');

const lossInWords = (loss: Loss): string => {
  if (loss === 'kill') return 'killed';
  return loss === 'power' ? 'without what was not synced' : 'without some of what was not synced';
};

/**
 * Cases run concurrently, because a resumed run mostly waits for heartbeats from the dead masters.
 */
const AT_ONCE = 4;

/** Resumes the job from each case, and calls `onEach` as each one finishes. */
export const strike = async (
  recording: Recording,
  cases: readonly Case[],
  {
    onEach = () => {},
    untilFailure = false,
  }: { onEach?: (failure: Failure | null) => void; untilFailure?: boolean } = {},
): Promise<Failure[]> => {
  const { job, acts, kept } = recording;
  const scratch = makeScratch();
  const failures: Failure[] = [];
  const waiting = [...cases.entries()];
  const digest = createHash('sha256').update(kept.log).digest('hex').slice(0, 8);
  const file = join(KEPT, `${job.name}-${digest}.gz`);
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [index, { calls, loss, last, crash }] = next;
      const faults = await judge(job, crash, join(scratch, String(index)));
      if (faults.length > 0) {
        if (failures.length === 0) keepRecording(recording, file);
        const [program, record] = [main, file].map((path) => relative(process.cwd(), path));
        const place = `job ${job.name}, call ${calls} of ${acts.length} (${last}), ${lossInWords(loss)}`;
        const repeat = `node ${program} --record ${record} --case ${calls}:${loss}`;
        failures.push({ faults, text: `${place}: ${faults.join('; ')}. Again: ${repeat}` });
        if (untilFailure) waiting.length = 0;
      }
      onEach(faults.length > 0 ? (failures.at(-1) ?? null) : null);
    }
  };
  try {
    await Promise.all(Array.from({ length: AT_ONCE }, work));
  } finally {
    removeTree(scratch);
  }
  return failures;
};
