/**
 * Tests downstream steps that run after the user has edited a `--makes` path of an upstream step.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { command } from '../../support/command.ts';
import { Shell } from '../pipeline-helpers.ts';

const runAndEdit = async (shell: Shell, makes: string): Promise<void> => {
  const script = 'mkdir -p out/{}; echo 1 >out/{}/n';
  await shell.expect(0, `run --output a --makes ${makes}`, script, ':::', 'ann', 'bob');
  shell.write('out/ann/n', '100\n');
  shell.write('read', 'cat out/$1/n >>seen\n');
};

const READERS = {
  '--from a': ['sh read {1}'],
  '--from a --gather': ['sh read ann {}'],
  '--with ref=a': ['sh read {} {ref}', ':::', 'ann'],
};

for (const [options, words] of Object.entries(READERS))
  test(`reverting an edit to upstream output outdates a result built with ${options}, even after --touch`, async (context) => {
    const shell = new Shell(context);
    const seenBy = async (flags: string) => {
      shell.remove('seen');
      await shell.expect(0, `run --output b ${options} ${flags}`, ...words);
      return shell.lines('seen');
    };
    await runAndEdit(shell, 'out/{}/n');
    assert.ok((await seenBy('--rerun changed')).includes('100'));
    shell.write('read', 'cat out/$1/n >>seen # with a comment\n');
    await seenBy('--touch');
    assert.deepEqual(await seenBy('--rerun changed'), []);
    shell.write('out/ann/n', '1\n');
    assert.deepEqual(await seenBy('--rerun changed'), ['1']);
  });

test("a second edit in an upstream step's declared directory outdates the downstream result again", async (context) => {
  const shell = new Shell(context);
  const run = () => shell.expect(0, 'run --output b --from a --rerun changed', 'sh read {1}');
  await runAndEdit(shell, 'out/{}');
  await run();
  await run();
  shell.write('out/ann/n', '20\n');
  await run();
  assert.deepEqual(shell.lines('seen'), ['1', '100', '20']);
});

test('two steps that modify the same upstream file in place do not outdate each other', async (context) => {
  const shell = new Shell(context);
  await runAndEdit(shell, 'out/{}/n');
  shell.write('append', 'echo $2 >>out/$1/n');
  for (const step of ['b', 'c', 'b', 'c'])
    await shell.expect(0, `run --output ${step} --from a --rerun changed`, `sh append {1} ${step}`);
  assert.deepEqual(shell.lines('out/ann/n'), ['100', 'b', 'c']);
});

test('a step run from inside an edited upstream output directory does not outdate itself', async (context) => {
  const shell = new Shell(context);
  await runAndEdit(shell, 'out/{}');
  const words = 'run --from ../../a --output b --export e --rerun changed -- echo {1}'.split(' ');
  const run = () => command(words, { cwd: join(shell.path, 'out/ann') });
  assert.equal((await run()).status, 0);
  assert.match((await run()).stderr, /done already/);
});
