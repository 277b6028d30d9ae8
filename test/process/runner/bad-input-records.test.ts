/**
 * Damages a real file between two runs. The next run must name the file, and all of its masters
 * must exit with the same code. Once the file is restored, or removed if it is not essential, the
 * same command must finish the job.
 *
 * model/bad-input.test.ts covers every kind of damage to a record's content, and
 * unit/host/corpus-publish.test.ts does the same for results.
 */
import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  assertComplete,
  assertRefused,
  directoryOf,
  makePaths,
  masterWords,
  visibleResults,
  type MasterWords,
} from '../bad-input-helpers.ts';
import { masterHere, mastersHere } from '../masters-here.ts';
import { flockstep, makeFixture, waitUntil, type Fixture } from '../cli-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { untilListed } from '../../support/listed.ts';
import { flipped, truncated } from '../../support/damage.ts';
import { inLongForm } from '../../support/long.ts';

const ITEMS = 4;

type Mutation = (path: string, good: Buffer) => void;

const MUTATIONS = {
  'a flipped byte': (path, good) => writeFileSync(path, flipped(good)),
  'a directory': (path) => {
    rmSync(path);
    mkdirSync(path);
  },
  'a symbolic link': (path) => {
    // Link to the intact record, so that the link itself is the only problem.
    renameSync(path, `${path}.good`);
    symlinkSync(`${path}.good`, path);
  },
} satisfies Record<string, Mutation>;

/**
 * Creates a job with one shard, one master and a list of input files, and stops it after its first
 * item.
 */
const makeStoppedJob = async (
  t: TestContext,
  fixture: Fixture,
  isStored = false,
): Promise<void> => {
  makePaths(fixture);
  // If other masters may join a job, it stores copies of listed files that are on a different file
  // system.
  const elsewhere = temporaryDirectory(t, '/dev/shm');
  cpSync(fixture.input, elsewhere, { recursive: true });
  writeFileSync(
    join(fixture.path, 'list'),
    Array.from({ length: ITEMS }, (_, index) => `${elsewhere}/${index}.txt\n`).join(''),
  );
  const words = masterWords(
    fixture,
    jobWords(fixture, { rank: null, command: [fixture.patient, '{}'] }),
  );
  const running = flockstep(
    t,
    isStored ? words.toSpliced(words.indexOf('--size'), 2, '--join') : words,
  );
  await waitUntil(() => fixture.executions().length > 0, 'the first command to begin');
  await untilListed(fixture.output, directoryOf(fixture));
  running.child.kill('SIGTERM');
  fixture.allow();
  const ended = await running.ended;
  assertRefused(ended, 'E_INTERRUPTED', /with \d items? left/);
  rmSync(join(fixture.path, 'go'));
};

const jobWords = (fixture: Fixture, words: MasterWords = {}): MasterWords => ({
  input: join(fixture.path, 'list'),
  // Use an inline script. All masters must have the same command, and a script file would have a
  // different path in each copy of the job.
  command: ['sh', '-c', 'cat "$1"', 'sh', '{}'],
  more: ['--shards', '1'],
  ...words,
});

/** Copies the job to a new directory. */
const copyOf = (t: TestContext, template: Fixture): Fixture => {
  const fixture = makeFixture(t, 0);
  for (const name of ['in', 'out', 'dir', 'list'])
    cpSync(join(template.path, name), join(fixture.path, name), { recursive: true });
  return fixture;
};

const onlyNameIn = (path: string, pick: (names: string[]) => string | undefined): string => {
  const name = pick(readdirSync(path).toSorted());
  assert.ok(name !== undefined, `something in ${path}`);
  return join(path, name);
};

const epochOf = (fixture: Fixture): string =>
  onlyNameIn(join(directoryOf(fixture), 'epochs'), ([first]) => first);

const ledgerOf = (fixture: Fixture): string =>
  onlyNameIn(join(epochOf(fixture), 'ledger', '0'), ([first]) => first);

const transactions = (fixture: Fixture): number[] =>
  readdirSync(ledgerOf(fixture))
    .map((name) => Number.parseInt(name, 10))
    .toSorted((a, b) => a - b);

interface Kind {
  readonly name: string;
  readonly mutations: readonly (keyof typeof MUTATIONS)[];
  readonly path: (fixture: Fixture) => string;
  /**
   * 'completes' if the job can finish once the damaged file is removed, or null if the file must be
   * restored.
   */
  readonly away: 'completes' | null;
}

const RUN = 'one';

const KINDS: readonly Kind[] = [
  {
    name: 'flockstep.json',
    mutations: ['a flipped byte', ...inLongForm('a directory')],
    path: (fixture) => join(directoryOf(fixture), 'flockstep.json'),
    away: 'completes',
  },
  {
    name: 'the latest view',
    mutations: ['a symbolic link'],
    path: (fixture) => join(directoryOf(fixture), 'views', '1.json'),
    // A job without any view counts as purged.
    away: null,
  },
  {
    name: 'a roster record of this run',
    mutations: inLongForm('a symbolic link'),
    path: (fixture) => onlyNameIn(join(directoryOf(fixture), 'roster', RUN), ([first]) => first),
    away: 'completes',
  },
  {
    name: 'the register of a master of the latest view',
    mutations: inLongForm('a symbolic link'),
    path: (fixture) => onlyNameIn(join(directoryOf(fixture), 'registers'), ([first]) => first),
    away: 'completes',
  },
  {
    name: 'job.json',
    mutations: inLongForm('a symbolic link'),
    path: (fixture) => join(epochOf(fixture), 'job.json'),
    away: null,
  },
  {
    name: 'the last ledger transaction',
    mutations: inLongForm('a symbolic link'),
    path: (fixture) => join(ledgerOf(fixture), `${transactions(fixture).at(-1)}.json`),
    away: 'completes',
  },
  {
    name: 'an earlier ledger transaction',
    mutations: ['a symbolic link'],
    path: (fixture) => join(ledgerOf(fixture), '2.json'),
    away: null,
  },
  {
    name: 'a stored input',
    // Damaged content is not tested, because the copy would be recreated from the listed file.
    mutations: ['a directory', 'a symbolic link'],
    path: (fixture) => {
      // Pick an input that is not done yet, regardless of which item ran first.
      const done = visibleResults(fixture.output);
      const inputs = join(epochOf(fixture), 'inputs');
      const stored = readdirSync(inputs, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile() && !done.some((id) => entry.parentPath.includes(id)))
        .map((entry) => join(entry.parentPath, entry.name));
      return stored.toSorted()[0] as string;
    },
    away: null,
  },
  {
    name: 'a shard lock',
    mutations: ['a directory', 'a symbolic link'],
    path: (fixture) => {
      // The lock file for the next view.
      const path = join(epochOf(fixture), 'locks', '0.2.lock');
      writeFileSync(path, 'of somebody else\n');
      return path;
    },
    away: 'completes',
  },
];

const spoil = (path: string, mutation: Mutation): Buffer => {
  const good = readFileSync(path);
  mutation(path, good);
  return good;
};

const putBack = (path: string, good: Buffer): void => {
  rmSync(path, { recursive: true });
  rmSync(`${path}.good`, { force: true });
  writeFileSync(path, good);
};

const checkKind = async (t: TestContext, kind: Kind, template: Fixture): Promise<void> => {
  for (const name of kind.mutations) {
    const fixture = copyOf(t, template);
    const path = kind.path(fixture);
    const good = spoil(path, MUTATIONS[name]);
    const words = jobWords(fixture);
    for (const ended of await mastersHere(t, fixture, { ...words, size: 2 }))
      assertRefused(ended, 'E_RECORD', path);
    if (kind.away === null) putBack(path, good);
    else renameSync(path, join(fixture.path, 'away'));
    // The stopped job ran its first item with a different command.
    const more = [...(words.more ?? []), '--rerun', 'changed'];
    assertComplete(await masterHere(t, fixture, { ...words, more }), fixture.output, ITEMS);
    if (name === 'a symbolic link' && kind.away !== null)
      assert.deepEqual(readFileSync(`${path}.good`), good, 'its target is neither cut nor written');
  }
};

test(
  'masters reject a damaged coordination file, and the job completes once it is restored or removed',
  { concurrency: 3 },
  async (t) => {
    const template = makeFixture(t, ITEMS);
    const stored = makeFixture(t, ITEMS);
    await Promise.all([makeStoppedJob(t, template), makeStoppedJob(t, stored, true)]);
    await Promise.all(
      KINDS.filter(({ mutations }) => mutations.length > 0).map((kind) =>
        t.test(
          `masters fail with E_RECORD if ${kind.name} is damaged or replaced (${kind.mutations.join(', ')})`,
          (each) => checkKind(each, kind, kind.name === 'a stored input' ? stored : template),
        ),
      ),
    );
  },
);

/**
 * Creates a job whose only result is committed and has a complete (sealed) record in the staging
 * directory, but is not yet published.
 */
const makeCommitting = async (t: TestContext) => {
  const fixture = makeFixture(t, 1);
  makePaths(fixture);
  const results = join(fixture.output, 'results');
  writeFileSync(results, 'in the way');
  // The output is too long to be stored inline in the ledger.
  const command = ['sh', '-c', 'echo >>"$0"; seq 5000', join(fixture.path, 'ran')];
  assertRefused(
    await masterHere(t, fixture, { command }),
    'E_DIRECTORY',
    results,
    /is not a directory/,
  );
  rmSync(results);
  const stage = join(fixture.output, '.flockstep-stage');
  const fan = onlyNameIn(stage, ([first]) => first);
  const sealed = join(
    onlyNameIn(fan, ([first]) => first),
    'result.json',
  );
  assert.ok(existsSync(sealed));
  return { fixture, sealed, command };
};

test('a resumed run rejects a truncated result awaiting publication, but repairs a truncated published copy', async (t) => {
  const { fixture, sealed, command } = await makeCommitting(t);
  const item = /([0-9a-f]{64})-1/.exec(sealed)?.[1] ?? '';
  const published = join(fixture.output, 'results', item.slice(0, 2), `${item}.json`);
  const whole = readFileSync(sealed);
  const words = { size: 2, command };
  writeFileSync(sealed, truncated(whole));
  for (const ended of await mastersHere(t, fixture, words))
    assertRefused(ended, 'E_RECORD', sealed);
  putBack(sealed, whole);
  mkdirSync(dirname(published), { recursive: true });
  writeFileSync(published, truncated(whole));
  for (const ended of await mastersHere(t, fixture, words))
    assertComplete(ended, fixture.output, 1);
  assert.deepEqual(readFileSync(published), whole, 'what was sealed is what is published');
  assert.equal(readFileSync(join(fixture.path, 'ran'), 'utf8'), '\n');
});
