/**
 * Tests archived jobs of the kinds introduced in storage format 5: pipeline steps and Python
 * executor calls.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { readResults } from 'flockstep';
import { command } from '../support/command.ts';
import { linesIn } from '../support/fs.ts';
import { inLongForm } from '../support/long.ts';
import { cleanEnvironment, CLI } from '../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../support/python.ts';
import { contentIn, isPythonOfArchives, RECENT_ARCHIVES, resultsIn, unpack } from './support.ts';

const RELEASES = [
  { archive: 'state-f8b0a56.tgz', unfinished: 19 },
  { archive: 'state-eefef21.tgz', unfinished: 18 },
  ...inLongForm(
    { archive: 'state-399451b.tgz', unfinished: 9 },
    { archive: 'state-d545acc.tgz', unfinished: 21 },
    { archive: 'state-f52312c.tgz', unfinished: 12 },
    { archive: 'state-c878ad8.tgz', unfinished: 21 },
  ),
] as const;

/** Maps each item's name to the content of its result's only file. */
const contentsIn = (output: string): Map<string, string> =>
  new Map(
    resultsIn(output).map(({ name, files }) => [name, contentIn(output, files[0]?.sha256 ?? '')]),
  );

const runScript = (cwd: string, ...words: string[]): { stdout: string; stderr: string } =>
  spawnSync(PYTHON, ['-B', ...words], {
    cwd,
    env: { ...cleanEnvironment, FLOCKSTEP: CLI, PYTHONPATH: PACKAGE_PATH },
    encoding: 'utf8',
  });

for (const { archive, unfinished } of RELEASES) {
  test(`a killed downstream step from ${archive} resumes with only its unfinished items`, async (context) => {
    const cwd = unpack(context, archive, 'pipeline');
    const earlier = contentsIn(join(cwd, 'first'));
    const open = new Map(earlier);
    for await (const { name } of readResults({ output: join(cwd, 'out') })) open.delete(name ?? '');
    assert.deepEqual([earlier.size, open.size], [30, unfinished]);
    const line = 'run --from first --output out --workers 4 --member-ttl 10 -- sh -c';
    const script = 'sleep 0.3; cat "$1/n" >>ran; cp "$1/n" "$2/m"';
    const ended = await command([...line.split(' '), script, 'sh', '{}', '{out}'], { cwd });
    assert.equal(ended.status, 0, ended.stderr);
    const ran = readFileSync(join(cwd, 'ran'), 'utf8').split(/(?<=\n)/);
    assert.deepEqual(ran.toSorted(), [...open.values()].toSorted());
    assert.deepEqual(contentsIn(join(cwd, 'out')), earlier);
  });

  test(
    `a Python script resuming a job from ${archive} runs only its new calls`,
    { skip: missingCloudpickle },
    (context) => {
      const cwd = unpack(context, archive, 'python');
      const { stdout, stderr } = runScript(cwd, 'sweep.py', '20');
      assert.equal(stdout, '2470 95000\n', stderr);
      assert.equal(linesIn(join(cwd, 'ran')).toSorted().join(' '), '12 13 14 15 16 17 18 19');
      if (isPythonOfArchives()) assert.doesNotMatch(stderr, /ResumeWarning/);
    },
  );
}

test(
  "stored Python calls that refer to flockstep's own definitions are not rerun after an upgrade",
  { skip: missingCloudpickle },
  (context) => {
    const cwd = unpack(context, 'state-399451b-python.tgz', 'definitions');
    // The stored worker path must still exist, because a batch job queued by the old release would
    // run it.
    const [, worker] =
      /src\/python\/(\S+)/.exec(readFileSync(join(cwd, 'out/join.sh'), 'utf8')) ?? [];
    assert.ok(worker !== undefined && existsSync(join(PACKAGE_PATH, worker)), worker);
    const rerun = isPythonOfArchives() ? ['changed'] : [];
    const { stdout, stderr } = runScript(cwd, 'script.py', ...rerun);
    assert.deepEqual(
      stdout.split('\n'),
      [
        "('data.txt', 2, (Group(rank=0, size=1, members=('a',), gone=(), joined=()), " +
          "('initial_state', 'decide'), ('prepare', 'apply', 'is_applied')))",
        "('content', Message(source=0, tag=3, data='data'))",
        "Refusal('7: no')",
        "FlockstepError('no [E_USAGE]')",
        '22',
        '',
      ],
      stderr,
    );
    assert.equal(existsSync(join(cwd, 'ran')), false);
  },
);

for (const archive of RECENT_ARCHIVES)
  test(
    `iterate resumes from the pickled state in ${archive}`,
    { skip: missingCloudpickle },
    (context) => {
      const cwd = unpack(context, archive, 'pickled');
      const { stdout, stderr } = runScript(cwd, 'rounds.py', '20');
      assert.equal(stdout, 'Counter 210\n', stderr);
      if (isPythonOfArchives()) assert.equal(linesIn(join(cwd, 'ran')).length, 8);
    },
  );

const SHARED_STEPS = [
  {
    output: 'first',
    options: '--table samples.csv --output first --with ref=ref --name {sample}',
    script: 'echo "$FLOCKSTEP_NAME" >>ran; cat "$1" "$2" >"$3/bam"; seq 20000',
    values: ['{reads}', '{ref}', '{out}'],
  },
  {
    output: 'out',
    options: '--output out --export final --from first --gather',
    script: 'echo all >>ran; cat "$1"/*/bam >"$2/vcf"',
    values: ['{}', '{out}'],
  },
] as const;

const checkShared = async (context: TestContext, archive: string): Promise<void> => {
  const cwd = unpack(context, archive, 'shared');
  const print = async (line: string, ...more: string[]): Promise<string> => {
    const { status, stdout, stderr } = await command([...line.split(' '), ...more], { cwd });
    assert.equal(status, 0, stderr);
    return stdout;
  };
  for (const { output, options, script, values } of SHARED_STEPS) {
    const shown = (await print(`status ${output}`)).replaceAll("'", '');
    assert.ok(shown.includes(`run ${options} --quiet -- sh -c ${script}`), shown);
    await print(`run ${options} -- sh -c`, script, 'sh', ...values);
    await print(`verify --output ${output} --contents`);
  }
  assert.equal(existsSync(join(cwd, 'ran')), false);
  assert.equal(
    await print('results first --jsonl --columns input,state'),
    ['ann', 'bob', 'cat'].map((input) => `${JSON.stringify({ input, state: 'freed' })}\n`).join(''),
  );
  await print('results out --export again');
  for (const exported of ['final', 'again'])
    assert.equal(
      linesIn(join(cwd, exported, 'all/vcf')).join(' '),
      'ann genome bob genome cat genome',
    );
};

for (const archive of [
  'state-eefef21.tgz',
  ...inLongForm('state-399451b.tgz', 'state-d545acc.tgz', 'state-f52312c.tgz', 'state-c878ad8.tgz'),
])
  test(`a finished pipeline from ${archive}, cleaned by gc --files, can be inspected and exported, and reruns nothing`, (context) =>
    checkShared(context, archive));
