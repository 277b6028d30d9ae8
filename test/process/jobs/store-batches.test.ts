/**
 * Tests what `gc` retains, and which results a retired job lists, when several input batches or
 * jobs have used one output directory.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test, type TestContext } from 'node:test';
import { DurableContents } from '../../../src/host/inputs/durable-contents.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const project = (context: TestContext) => {
  const cwd = temporaryDirectory(context);
  /** Resolves to the sorted lines of the output. */
  const expect = async (status: number, line: string): Promise<string[]> => {
    const ended = await command(line.split(' '), { cwd });
    assert.equal(ended.status, status, `${line}: ${ended.stdout}${ended.stderr}`);
    return ended.stdout.trim().split('\n').toSorted();
  };
  const sh = (script: string): string =>
    execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim();
  return { cwd, expect, sh };
};

test("after gc --retire has removed several jobs, only the last job's results count as current", async (context) => {
  const { expect, sh } = project(context);
  for (const edit of [
    'mkdir in; echo old >in/a; echo dropped >in/b',
    'rm in/b; echo newer >in/a',
  ]) {
    sh(edit);
    await expect(0, 'run --input in --output o -- cat');
    await expect(0, 'gc o --retire --yes');
  }
  assert.deepEqual(await expect(0, 'results o --columns last'), ['newer']);
  assert.deepEqual(await expect(0, 'results o --all --columns last'), ['dropped', 'newer']);
});

test('an earlier result is preserved when its input directory is replaced by another with the same file names', async (context) => {
  const { expect, sh } = project(context);
  const run = (status: number, input: string, program: string) =>
    expect(status, `run --max-attempts 1 --input ${input} --output o -- ${program}`);
  const script = 'cat "$1"; cp "$1" "$2"; ! grep -q broken "$1"';
  sh(`echo '${script}' >copy; mkdir monday; echo first >monday/a`);
  await run(0, 'monday', 'sh copy {} {out}');
  sh('rm -r monday; mkdir tuesday; echo second >tuesday/a');
  await run(0, 'tuesday', 'sh copy {} {out}');
  sh('echo now broken >tuesday/a');
  await run(1, 'tuesday', 'sh copy {} {out}');
  await expect(0, 'gc o --replaced --yes');
  assert.equal(sh('cat o/files/*/* | sort'), 'first\nnow broken\nsecond');
  const listed = await expect(0, 'results o --all --columns last,current');
  await expect(0, 'gc o --retire --unfinished --yes');
  assert.deepEqual(await expect(0, 'results o --all --columns last,current'), listed);
  assert.ok(listed.some((line) => line.startsWith('first')));
});

test("after gc --retire, gc removes the job's superseded results but keeps published inputs", async (context) => {
  const { cwd, expect, sh } = project(context);
  sh(`echo 'cp word "$2"' >copy`);
  for (const word of ['earlier', 'latest']) {
    sh(`echo ${word} >word`);
    await expect(0, 'run --rerun all --output o -- sh copy {} {out} ::: a');
  }
  await new DurableContents(`${cwd}/o`).keep({ bytes: Buffer.from('published\n') }, 100);
  await expect(0, 'gc o --retire --yes');
  await expect(0, 'gc o --replaced --yes');
  assert.equal(sh('cat o/files/*/* | sort'), 'latest\npublished');
});
