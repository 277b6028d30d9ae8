/**
 * Checks the invariant in docs/reference/identity.md on random command lines: after any path in the
 * command line is edited, either a result is outdated or lost, or the run has reported that it does
 * not compare that path.
 */
import assert from 'node:assert/strict';
import { chmodSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { DIRECTORY_NAMES_MAX } from '../../../src/base/records/limits.ts';
import { SeededRandom } from '../../../src/testing/sim/random.ts';
import { seeds } from '../../support/long.ts';
import { put } from '../../unit/support/inputs.ts';
import { enterNewDirectory, Line } from '../../unit/support/line.ts';
import { tagIf } from '../../support/tags.ts';

const WRITTEN_AT = 1e9;
const ITEMS = ['a', 'b'];
const OWN_FILES_MAX = 64;

interface Path {
  /** The path as written in the command line, if it is an input. */
  readonly word?: string;
  /** The files that exist before the run. */
  readonly files?: readonly string[];
  readonly bytes?: number;
  /** The file that the test edits. Defaults to the last of `files`. */
  readonly edited?: string;
  /**
   * The name under which the run reports that it cannot compare the path. If absent, the path must
   * be compared.
   */
  readonly namedAs?: string;
  readonly script?: string;
  readonly makes?: string;
  readonly isSticky?: boolean;
}

const filesIn = (directory: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${directory}/${at}.dat`);
const ownFiles = (name: string, count: number): string[] =>
  ITEMS.flatMap((item) => filesIn(`${name}/${item}`, count));

const declaredDirectory = (name: string, count: number): Path => ({
  makes: `${name}/{}`,
  script: `mkdir ${name}/{}; seq -f ${name}/{}/%g.out ${count} | xargs touch`,
  edited: `${name}/b/${count}.out`,
});

/** The cases use distinct file names, so any of them can be combined in one command line. */
const PATHS: readonly Path[] = [
  { word: 'ref.fa', files: ['ref.fa'] },
  { word: 'plain', files: ['plain'] },
  { word: 'long.bin', files: ['long.bin'], bytes: 70_000 },
  { word: 'reads/{}.fq', files: ['reads/a.fq', 'reads/b.fq'] },
  { word: 'test', files: ['test/x'] },
  { word: 'sort', files: ['sort'] },
  { word: 'deep', files: ['deep/x/y/z'] },
  { word: 'full', files: filesIn('full', DIRECTORY_NAMES_MAX) },
  { word: 'over', files: filesIn('over', DIRECTORY_NAMES_MAX + 1), namedAs: 'over' },
  { word: 'few/{}', files: ownFiles('few', OWN_FILES_MAX) },
  { word: 'many/{}', files: ownFiles('many', OWN_FILES_MAX + 1) },
  { word: 'data', files: ['data/table'], script: 'echo >data/fit-{}.txt' },
  { word: 'logged', files: ['logged/table'], script: 'echo | tee -a logged/log' },
  { word: 'bare', files: ['bare/table'], script: 'echo >bare/{}', namedAs: 'bare/table' },
  { word: 'mixed', files: ['mixed/table'], makes: 'mixed/{}/r', script: 'touch mixed/{}/r' },
  { word: 'cases/{}', files: ownFiles('cases', 1), script: 'echo >cases/{}/log' },
  {
    word: 'alike',
    files: ['alike/x', 'alike/in.txt'],
    script: 'echo >alike/{}.txt',
    namedAs: 'alike/in.txt',
  },
  { word: 'idx/genome', files: ['idx/genome.1.bt2'] },
  { word: 'public', files: ['public/x'], isSticky: true, namedAs: 'public' },
  { script: 'ls lanes/*.fq', files: ['lanes/1.fq'] },
  { script: 'ls *.bed', files: ['1.bed'], namedAs: '*.bed' },
  { script: 'ls days/$(echo 1).csv', files: ['days/1.csv'], namedAs: 'days/$….csv' },
  { script: 'echo >{}.log', edited: 'a.log', namedAs: 'a.log' },
  { makes: '{}.sum', script: 'echo >{}.sum', edited: 'a.sum' },
  declaredDirectory('frames', DIRECTORY_NAMES_MAX),
  declaredDirectory('movies', DIRECTORY_NAMES_MAX + 1),
];
const PATHS_OF_A_LINE = 5;
const LINES_OF_A_ROUND = Math.ceil(PATHS.length / PATHS_OF_A_LINE);

/**
 * Picks the paths for a seed. Each round of LINES_OF_A_ROUND consecutive seeds covers every path
 * once.
 */
const pathsOf = (seed: number): Path[] => {
  const random = new SeededRandom(`round ${Math.floor(seed / LINES_OF_A_ROUND)}`);
  const shuffled = PATHS.map((path) => ({ path, key: random.unit() })).toSorted(
    (a, b) => a.key - b.key,
  );
  const first = (seed % LINES_OF_A_ROUND) * PATHS_OF_A_LINE;
  return shuffled.slice(first, first + PATHS_OF_A_LINE).map(({ path }) => path);
};

/** Builds a shell script and its arguments, giving each path a random position and spelling. */
const commandOf = (paths: readonly Path[], root: string, random: SeededRandom): string[] => {
  const choose = <T>(all: readonly T[]): T => all[random.below(all.length)] as T;
  const statements: string[] = [];
  const words = ['sh', '{}'];
  for (const { word, script } of paths) {
    if (script !== undefined) statements.push(script);
    if (word === undefined) continue;
    const isProgram = ['test', 'sort'].includes(word);
    const spelled = isProgram ? word : choose([word, `./${word}`, `${root}/${word}`, `.//${word}`]);
    choose([
      () => words.push(spelled),
      () => words.push(`--in=${spelled}`),
      () => words.push(`in=${spelled}`),
      () => statements.push(`: ${spelled}`),
      () => statements.push(`: --in="${spelled}"`),
      () => statements.push(`D=${root}; : "$D"/${word}`),
    ])();
  }
  return ['sh', '-c', [...statements, 'true'].join('; '), ...words];
};

for (const seed of seeds(LINES_OF_A_ROUND, 100, 0))
  test(`editing a file that the command names outdates the result, unless a dry run says that it is not compared, seed ${seed}${tagIf(seed === 0 || seed === 3, '@gate')}`, async (context) => {
    const root = enterNewDirectory(context);
    const paths = pathsOf(seed);
    const write = (name: string, text: string): void => {
      put(root, { [name]: text });
      utimesSync(name, WRITTEN_AT, WRITTEN_AT);
    };
    for (const { files = [], bytes = 1, word = '', isSticky } of paths) {
      for (const name of files) write(name, 'x'.repeat(bytes));
      if (isSticky === true) chmodSync(word, 0o1777);
    }
    const command = commandOf(paths, root, new SeededRandom(seed));
    const line = new Line({ command, makes: paths.flatMap(({ makes }) => makes ?? []) });
    await line.run(ITEMS);
    const { toRun, findNotCompared } = await line.judge();
    const notCompared = await findNotCompared();
    const said = [command.join(' '), ...notCompared].join('\n');
    assert.deepEqual(toRun, [], said);

    for (const { files = [], edited = files.at(-1) ?? '', namedAs } of paths) {
      if (namedAs !== undefined) {
        const isNamedIn = (texts: string[]): boolean =>
          texts.some((text) => text.includes(namedAs));
        // An input that cannot be compared is always reported. An output is reported only after it
        // is edited.
        assert.equal(isNamedIn(notCompared), files.length > 0, `${namedAs}: ${said}`);
        if (files.length > 0) continue;
        writeFileSync(edited, 'edited');
        assert.ok(
          isNamedIn(await (await line.judge()).findNotCompared()),
          `${namedAs} is not named: ${said}`,
        );
        continue;
      }
      const text = readFileSync(edited, 'utf8');
      writeFileSync(edited, `${text.slice(0, -1)}y`);
      const { toRun: outdated } = await line.judge();
      assert.ok(outdated.length > 0, `an edit of ${edited} is not noticed: ${said}`);
      // Undo the edit, so that the next one is the only change. Output must be regenerated, because
      // its timestamps cannot be restored.
      if (files.includes(edited)) write(edited, text);
      else await line.run(outdated, { cleans: true });
      assert.deepEqual((await line.judge()).toRun, [], said);
    }
  });
