/**
 * Tests that jobs in every released storage format resume without rerunning finished items, even
 * after being moved.
 *
 * Each archived job is unpacked away from its original path. It runs there, is stopped, is moved
 * again, and then runs to completion. The second move also tests the records that the current code
 * has added. Unless FLOCKSTEP_TEST_LONG=1, only one job per format gets the stopped run.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { readResults, type ItemResult } from 'flockstep';
import { flockstep, reportIn, waitUntil, type Running } from '../process/cli-helpers.ts';
import { command } from '../support/command.ts';
import { inLongForm, isLong } from '../support/long.ts';
import { MountFixture, mountsMissing } from '../support/mounts.ts';
import { cleanEnvironment } from '../support/processes.ts';
import { stubSleep } from './sleep-stub.ts';
import { folder } from './support.ts';

/** The paths with which a command line refers to a job. */
interface Dirs {
  readonly cwd: string;
  /** The directory that holds the inputs, as a prefix of their paths. */
  readonly inputs: string;
  readonly output: string;
}

interface StoredJob {
  readonly archive: string;
  readonly name: string;
  readonly words: (dirs: Dirs) => string[];
  readonly stdin?: (dirs: Dirs, names: readonly string[]) => string;
  /** The number of items that were finished when the job was archived. */
  readonly finished: number;
  /** The expected numbers of done and failed items once the job completes. */
  readonly done: number;
  readonly failed: number;
}

const COMMAND = ['--max-attempts', '2', '--', '../cmd.sh', '{}', '{out}'];
const ofDirectory = ({ inputs }: Dirs): string[] => ['--input', `${inputs}in`, ...COMMAND];
const FORMAT_1 = { archive: 'state-818a2a4.tgz', words: ofDirectory };
const FORMAT_2 = { archive: 'state-e16a3be.tgz', words: ofDirectory };
const FORMAT_3 = { archive: 'state-e09b61c.tgz', words: ofDirectory };
const FORMAT_4 = { archive: 'state-7f1ba5e.tgz', words: ofDirectory };
const FORMAT_5 = { archive: 'state-f8b0a56.tgz', words: ofDirectory };
const WITH_SOURCES = { archive: 'state-eefef21.tgz', words: ofDirectory };
const WITH_KEPT_ITEMS = { archive: 'state-399451b.tgz', words: ofDirectory };
const VERSION_0_2 = { archive: 'state-d545acc.tgz', words: ofDirectory };
const VERSION_0_5 = { archive: 'state-f52312c.tgz', words: ofDirectory };
const VERSION_0_6 = { archive: 'state-c878ad8.tgz', words: ofDirectory };

const ofTable = ({ inputs }: Dirs): string[] => [
  ...['--table', `${inputs}runs.csv`, '--results', 'table'],
  ...['--', 'sh', '-c', 'sleep 0.15; echo "$1 x $2"', 'sh', '{rate}', '{size}'],
];
const ofTree = ({ inputs }: Dirs): string[] => [
  ...['--input', `${inputs}in`, '--feedback'],
  ...['--', '../tree.sh', '{}', '{out}'],
];

const JOBS: readonly StoredJob[] = [
  { ...FORMAT_1, name: 'finished', finished: 40, done: 36, failed: 4 },
  { ...FORMAT_1, name: 'interrupted', finished: 18, done: 54, failed: 6 },
  { ...FORMAT_1, name: 'killed', finished: 25, done: 54, failed: 6 },
  {
    archive: 'state-818a2a4-more.tgz',
    name: 'grown',
    words: () => ['--input', '-', '--feedback', '--shards', '2', ...COMMAND],
    stdin: ({ inputs }, names) => names.map((name) => `${inputs}in/${name}\n`).join(''),
    finished: 20,
    done: 40,
    failed: 4,
  },
  { ...FORMAT_2, name: 'finished', finished: 40, done: 36, failed: 4 },
  { ...FORMAT_2, name: 'interrupted', finished: 20, done: 54, failed: 6 },
  { ...FORMAT_2, name: 'killed', finished: 28, done: 54, failed: 6 },
  { ...FORMAT_2, name: 'table', words: ofTable, finished: 33, done: 60, failed: 0 },
  { ...FORMAT_2, name: 'tree', words: ofTree, finished: 22, done: 63, failed: 0 },
  { ...FORMAT_3, name: 'killed', finished: 32, done: 54, failed: 6 },
  { ...FORMAT_3, name: 'table', words: ofTable, finished: 31, done: 60, failed: 0 },
  { ...FORMAT_3, name: 'tree', words: ofTree, finished: 22, done: 63, failed: 0 },
  { ...FORMAT_4, name: 'finished', finished: 40, done: 36, failed: 4 },
  { ...FORMAT_4, name: 'interrupted', finished: 24, done: 54, failed: 6 },
  { ...FORMAT_4, name: 'killed', finished: 8, done: 54, failed: 6 },
  { ...FORMAT_4, name: 'table', words: ofTable, finished: 8, done: 60, failed: 0 },
  { ...FORMAT_4, name: 'tree', words: ofTree, finished: 10, done: 63, failed: 0 },
  { ...FORMAT_5, name: 'finished', finished: 40, done: 36, failed: 4 },
  { ...FORMAT_5, name: 'interrupted', finished: 20, done: 54, failed: 6 },
  { ...FORMAT_5, name: 'killed', finished: 15, done: 54, failed: 6 },
  { ...FORMAT_5, name: 'table', words: ofTable, finished: 14, done: 60, failed: 0 },
  { ...FORMAT_5, name: 'tree', words: ofTree, finished: 14, done: 63, failed: 0 },
  { ...WITH_SOURCES, name: 'finished', finished: 40, done: 36, failed: 4 },
  { ...WITH_SOURCES, name: 'interrupted', finished: 21, done: 54, failed: 6 },
  { ...WITH_SOURCES, name: 'killed', finished: 13, done: 54, failed: 6 },
  { ...WITH_SOURCES, name: 'table', words: ofTable, finished: 10, done: 60, failed: 0 },
  { ...WITH_SOURCES, name: 'tree', words: ofTree, finished: 14, done: 63, failed: 0 },
  // This job's masters died with many committed items, whose files were stored before the commit.
  { ...WITH_KEPT_ITEMS, name: 'killed', finished: 20, done: 54, failed: 6 },
  ...inLongForm(
    { ...WITH_KEPT_ITEMS, name: 'finished', finished: 40, done: 36, failed: 4 },
    { ...WITH_KEPT_ITEMS, name: 'interrupted', finished: 28, done: 54, failed: 6 },
    { ...WITH_KEPT_ITEMS, name: 'table', words: ofTable, finished: 28, done: 60, failed: 0 },
    { ...WITH_KEPT_ITEMS, name: 'tree', words: ofTree, finished: 19, done: 63, failed: 0 },
  ),
  { ...VERSION_0_2, name: 'killed', finished: 13, done: 54, failed: 6 },
  ...inLongForm(
    { ...VERSION_0_2, name: 'finished', finished: 40, done: 36, failed: 4 },
    { ...VERSION_0_2, name: 'interrupted', finished: 14, done: 54, failed: 6 },
    { ...VERSION_0_2, name: 'table', words: ofTable, finished: 10, done: 60, failed: 0 },
    { ...VERSION_0_2, name: 'tree', words: ofTree, finished: 12, done: 63, failed: 0 },
  ),
  { ...VERSION_0_6, name: 'killed', finished: 15, done: 54, failed: 6 },
  ...inLongForm(
    { ...VERSION_0_6, name: 'finished', finished: 40, done: 36, failed: 4 },
    { ...VERSION_0_6, name: 'interrupted', finished: 17, done: 54, failed: 6 },
    { ...VERSION_0_6, name: 'table', words: ofTable, finished: 14, done: 60, failed: 0 },
    { ...VERSION_0_6, name: 'tree', words: ofTree, finished: 10, done: 63, failed: 0 },
    { ...VERSION_0_5, name: 'finished', finished: 40, done: 36, failed: 4 },
    { ...VERSION_0_5, name: 'interrupted', finished: 31, done: 54, failed: 6 },
    { ...VERSION_0_5, name: 'killed', finished: 18, done: 54, failed: 6 },
    { ...VERSION_0_5, name: 'table', words: ofTable, finished: 20, done: 60, failed: 0 },
    { ...VERSION_0_5, name: 'tree', words: ofTree, finished: 20, done: 63, failed: 0 },
  ),
];

interface Relocation {
  readonly title: string;
  readonly needsMounts?: true;
  /**
   * Relocates the job, which was unpacked in the fixture's `first` directory, and returns its new
   * paths.
   */
  readonly apply: (fixture: MountFixture, name: string) => Dirs;
}

const relativeTo = (cwd: string): Dirs => ({ cwd, inputs: '', output: 'out' });
const absolute = (cwd: string): Dirs => ({ cwd, inputs: `${cwd}/`, output: join(cwd, 'out') });

const RELOCATIONS: readonly Relocation[] = [
  {
    title: 'after it is moved',
    apply: ({ root }, name) => {
      renameSync(join(root, 'first'), join(root, 'second'));
      return relativeTo(join(root, 'second', name));
    },
  },
  {
    title: 'after it is copied and the original is deleted',
    apply: ({ root }, name) => {
      cpSync(join(root, 'first'), join(root, 'second'), { recursive: true });
      rmSync(join(root, 'first'), { recursive: true });
      return absolute(join(root, 'second', name));
    },
  },
  {
    title: 'under a second mount point',
    needsMounts: true,
    apply: (fixture, name) => {
      assert.equal(fixture.mount('second', ['--bind', join(fixture.root, 'first')]), '');
      return absolute(join(fixture.root, 'second', name));
    },
  },
  {
    title: 'when accessed through a symbolic link',
    apply: ({ root }, name) => {
      symlinkSync('first', join(root, 'second'));
      return absolute(join(root, 'second', name));
    },
  },
  {
    title: 'after its inputs and output are moved to separate places',
    apply: ({ root }, name) => {
      const cwd = join(root, 'first', name);
      renameSync(join(cwd, 'out'), join(root, 'output'));
      renameSync(cwd, join(root, 'inputs'));
      mkdirSync(cwd);
      return { cwd, inputs: `${root}/inputs/`, output: join(root, 'output') };
    },
  },
];

/** Executions before the first run is stopped. */
const BEFORE_STOP = 4;

/**
 * Returns a stub for `sleep`, which every archived command calls once. The stub logs the item, so
 * the commands themselves need no changes. It also holds back the first run's later executions
 * until that run is stopped.
 */
const sleepScript = (root: string): string => `
echo "$FLOCKSTEP_ITEM" >>"${root}/ran"
[ -e "${root}/held" ] && [ "$(wc -l <"${root}/ran")" -ge ${BEFORE_STOP} ] || exit 0
PATH=\${PATH#*:}
while [ -e "${root}/held" ]; do sleep 0.05; done
`;

const endedItems = async (output: string): Promise<ItemResult[]> => {
  const results: ItemResult[] = [];
  for await (const result of readResults({ output })) results.push(result);
  return results;
};

const resume = async (context: TestContext, job: StoredJob, move: Relocation): Promise<void> => {
  const fixture = new MountFixture(context);
  const { root } = fixture;
  for (const name of ['first', 'bin']) mkdirSync(join(root, name));
  // The names in some archives begin with `./`.
  const members = ['--no-anchored', job.name, job.name === 'tree' ? 'tree.sh' : 'cmd.sh'];
  execFileSync('tar', ['xzf', join(folder, job.archive), '-C', join(root, 'first'), ...members]);
  const stub = stubSleep(join(root, 'bin'), sleepScript(root));
  writeFileSync(join(root, 'ran'), '');
  const ran = (): string[] => readFileSync(join(root, 'ran'), 'utf8').split('\n').slice(0, -1);

  const first = relativeTo(join(root, 'first', job.name));
  const names = job.stdin === undefined ? [] : readdirSync(join(first.cwd, 'in')).toSorted();
  // Avoid `process.env`, which has a concurrent test's PATH while that test runs a command.
  const environment = { ...stub, PATH: `${root}/bin:${cleanEnvironment['PATH']}` };
  const lineAt = (dirs: Dirs): string[] => [
    ...['run', '--output', dirs.output, '--workers', '2', '--member-ttl', '10', '--json'],
    ...job.words(dirs),
  ];
  const start = (dirs: Dirs): Running =>
    flockstep(context, lineAt(dirs), {
      cwd: dirs.cwd,
      environment,
      stdin: job.stdin?.(dirs, names) ?? '',
    });
  const stored = await endedItems(join(first.cwd, 'out'));
  assert.equal(stored.length, job.finished);

  if (isLong || job.name === 'killed') {
    writeFileSync(join(root, 'held'), '');
    const stopped = start(first);
    const hasEnded = (): boolean => stopped.child.exitCode !== null;
    await waitUntil(() => ran().length >= BEFORE_STOP || hasEnded(), 'the first executions');
    stopped.child.kill('SIGTERM');
    rmSync(join(root, 'held'));
    const { status, stderr } = await stopped.ended;
    assert.equal(status, job.name === 'finished' ? 1 : 75, stderr);
  }

  const second = move.apply(fixture, job.name);
  const ended = await (job.stdin === undefined
    ? command(lineAt(second), { cwd: second.cwd, environment })
    : start(second).ended);
  assert.equal(ended.status, job.failed === 0 ? 0 : 1, ended.stderr);
  const { items, published, failed, remaining } = reportIn(ended);
  assert.deepEqual(
    [items, published, failed, remaining],
    [job.done + job.failed, job.done, job.failed, 0],
  );

  const results = await endedItems(resolve(second.cwd, second.output));
  assert.equal(results.length, items);
  const executions = ran();
  for (const { item, name, status: outcome, lastLine } of results) {
    const count = executions.filter((each) => each === item).length;
    const before = stored.find((each) => each.item === item);
    if (before !== undefined)
      assert.deepEqual([name, count, outcome, lastLine], [name, 0, before.status, before.lastLine]);
    else if (outcome === 'done') assert.equal(count, 1, `executions of ${name}`);
    else assert.ok(count === 1 || count === 2, `${count} executions of ${name}`);
  }
};

// Run concurrently, because resuming a killed job mostly involves waiting for its dead masters to
// time out.
describe('resuming a job from an older release reruns no finished item', { concurrency: 3 }, () => {
  for (const [jobIndex, job] of JOBS.entries())
    for (const [moveIndex, move] of RELOCATIONS.entries()) {
      if (!isLong && (jobIndex + 1) % RELOCATIONS.length !== moveIndex) continue;
      const skip = move.needsMounts === true && mountsMissing;
      it(
        `the "${job.name}" job from ${job.archive} resumes without rerunning finished items ${move.title}`,
        { skip },
        (context) => resume(context, job, move),
      );
    }
});
