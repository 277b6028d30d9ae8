/**
 * Tests downstream steps that run after the user has edited a `--makes` path of an upstream step.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { askUntil } from '../cli-helpers.ts';
import { Shell } from '../pipeline-helpers.ts';

const runFirst = (shell: Shell, makes: string, ...flags: string[]) =>
  shell.expect(
    0,
    ['run --output a --makes', makes, ...flags].join(' '),
    ...['mkdir -p out/{}; echo 1 >out/{}/n', ':::', 'ann', 'bob'],
  );

const runAndEdit = async (shell: Shell, makes: string): Promise<void> => {
  await runFirst(shell, makes);
  shell.write('out/ann/n', '100\n');
  shell.write('read', 'cat out/$1/n >>seen\n');
};

const READERS = {
  '--from a': ['sh read {1}'],
  '--from a --gather': ['sh read ann {}'],
  '--with ref=a': ['sh read {} {ref}', ':::', 'ann'],
};

for (const [options, words] of Object.entries(READERS))
  test(`a step with ${options} reads an edit to upstream output, or its reversal, only once it is accepted`, async (context) => {
    const shell = new Shell(context);
    const seenBy = async (status: number, flags = '--rerun changed') => {
      shell.remove('seen');
      await shell.expect(status, `run --output b ${options} ${flags}`, ...words);
      return shell.lines('seen');
    };
    await runAndEdit(shell, 'out/{}/n');
    assert.ok(!(await seenBy(1)).includes('100'));
    await runFirst(shell, 'out/{}/n', '--touch');
    assert.deepEqual(await seenBy(0), ['100']);
    shell.write('read', 'cat out/$1/n >>seen # with a comment\n');
    await seenBy(0, '--touch');
    assert.deepEqual(await seenBy(0), []);
    shell.write('out/ann/n', '1\n');
    assert.deepEqual(await seenBy(1), []);
    await runFirst(shell, 'out/{}/n', '--touch');
    assert.deepEqual(await seenBy(0), ['1']);
  });

test('reverting an edit that was made while a step ran outdates the result that read it, even after --touch', async (context) => {
  const shell = new Shell(context);
  const script = 'while [ -e hold ]; do echo >>waiting; sleep 0.1; done; sh read {1}';
  const line = 'run --output b --from a --workers 1';
  await runFirst(shell, 'out/{}/n');
  shell.write('read', 'echo $1 $(cat out/$1/n) >>seen\n');
  shell.write('hold');
  const run = shell.start(line, script);
  await shell.untilLines('waiting', 1);
  await askUntil(
    () => command(['results', 'b', '--all'], { cwd: shell.path }),
    ({ stdout }) => stdout.includes('ann') && stdout.includes('bob'),
  );
  for (const name of ['ann', 'bob']) shell.write(`out/${name}/n`, '100\n');
  shell.remove('hold');
  await run.ended;
  assert.deepEqual(shell.lines('seen'), ['ann 100', 'bob 100']);
  shell.write('read', 'echo $1 $(cat out/$1/n) >>seen # with a comment\n');
  await shell.expect(0, `${line} --touch`, script);
  for (const name of ['ann', 'bob']) shell.write(`out/${name}/n`, '1\n');
  assert.match((await shell.expect(1, line, script)).stderr, /out\/\w+\/n has changed/);
});

test("a second edit in an upstream step's declared directory outdates the downstream result again", async (context) => {
  const shell = new Shell(context);
  const run = (status: number) =>
    shell.expect(status, 'run --output b --from a --rerun changed', 'sh read {1}');
  await runAndEdit(shell, 'out/{}');
  await runFirst(shell, 'out/{}', '--touch');
  await run(0);
  await run(0);
  shell.write('out/ann/n', '20\n');
  await run(1);
  await runFirst(shell, 'out/{}', '--touch');
  await run(0);
  assert.deepEqual(shell.lines('seen'), ['1', '100', '20']);
});

test('two steps that modify the same upstream file in place fail instead of repeating each other', async (context) => {
  const shell = new Shell(context);
  const run = (step: string) =>
    [`run --output ${step} --from a --rerun changed`, `sh append {1} ${step}`] as const;
  await runFirst(shell, 'out/{}/n');
  shell.write('append', 'echo $2 >>out/$1/n');
  const { stderr } = await shell.expect(1, ...run('b'));
  assert.match(stderr, /out\/\w+\/n, a result of a, changed while the command ran/);
  for (const step of ['c', 'b', 'c'])
    assert.match((await shell.expect(1, ...run(step))).stderr, /'a', 2 results were edited/);
  assert.deepEqual(shell.lines('out/ann/n'), ['1', 'b']);
});

test('a step run from inside an edited upstream output directory does not outdate itself', async (context) => {
  const shell = new Shell(context);
  await runAndEdit(shell, 'out/{}');
  await runFirst(shell, 'out/{}', '--touch');
  const words = 'run --from ../../a --output b --rerun changed -- echo {1}'.split(' ');
  const run = () => command(words, { cwd: join(shell.path, 'out/ann') });
  assert.equal((await run()).status, 0);
  const { status, stderr } = await run();
  assert.equal(status, 0, stderr);
  assert.match(stderr, /done already/);
});
