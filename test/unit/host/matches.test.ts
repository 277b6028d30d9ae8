/** Tests when a change to the files that a wildcard or a prefix stands for outdates a result. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { DIRECTORY_NAMES_MAX } from '../../../src/base/records/limits.ts';
import { put } from '../support/inputs.ts';
import { enterNewDirectory, Line } from '../support/line.ts';

const filesNamed = (count: number, nameOf: (index: number) => string): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [nameOf(index), 'old']));

/** Runs `script` on the items a and b, which must then be up to date. */
const ranLine = async (t: TestContext, script: string, files: Record<string, string>) => {
  put(enterNewDirectory(t), files);
  const line = new Line({ command: ['sh', '-c', script] });
  await line.run(['a', 'b']);
  const { toRun, doubted } = await line.judge();
  assert.deepEqual([toRun, doubted], [[], []]);
  return line;
};

const outdated = async (line: Line): Promise<string> => (await line.judge()).toRun.join(' ');

for (const count of [2, 70])
  test(`adding, editing or deleting one of ${count} matches outdates only its item`, async (t) => {
    const line = await ranLine(t, 'cat lanes/{}/*.fq', {
      ...filesNamed(count, (index) => `lanes/a/${index}.fq`),
      ...filesNamed(count, (index) => `lanes/b/${index}.fq`),
    });
    put('.', { 'lanes/a/notes.txt': '', 'lanes/a/.hidden.fq': '' });
    assert.equal(await outdated(line), '');
    for (const change of [
      () => put('.', { 'lanes/b/new.fq': '' }),
      () => put('.', { 'lanes/b/0.fq': 'edited' }),
      () => rmSync('lanes/b/1.fq'),
    ]) {
      change();
      assert.equal(await outdated(line), 'b');
      await line.run(['b']);
      assert.equal(await outdated(line), '');
    }
    rmSync('lanes/b', { recursive: true });
    assert.equal(await outdated(line), '', 'a rerun without any match could only fail');
  });

test('a first match, and a file in a matching directory, are changes', async (t) => {
  const line = await ranLine(t, 'ls runs/{}-*/ || true', { 'runs/a-1/log': '' });
  put('.', { 'runs/b-1/log': '' });
  assert.equal(await outdated(line), 'b');
  put('.', { 'runs/a-1/more': '' });
  assert.equal(await outdated(line), 'a b');
});

test('matches that the command writes are output, and the others are still compared', async (t) => {
  const script = 'touch ref/{}.index; ls ref/* >ref/{}.list';
  const line = await ranLine(t, script, { 'ref/genome': 'old' });
  await line.run(['a']);
  assert.equal(await outdated(line), '');
  put('.', { 'ref/genome': 'edited' });
  assert.equal(await outdated(line), 'a b');
});

test('a wildcard for temporary files or output compares nothing', async (t) => {
  const script = 'mkdir -p t/{}; rm -f t/{}/*; seq 2 | split -l 1 - t/{}/x; cat t/{}/*';
  const line = await ranLine(t, script, {});
  await line.run(['a']);
  put('.', { 't/a/xaa.index': '', 't/b/xaa.index': '' });
  assert.equal(await outdated(line), '');
});

test('a prefix stands for the files of its index, but not for another index', async (t) => {
  const line = await ranLine(t, ': idx/hg19 {}', { 'idx/hg19.1.bt2': 'old' });
  put('.', { 'idx/hg19_masked.1.bt2': '' });
  assert.equal(await outdated(line), '');
  assert.deepEqual(await (await line.judge()).findNotCompared(), []);
  put('.', { 'idx/hg19.1.bt2': 'rebuilt' });
  assert.equal(await outdated(line), 'a b');
});

test('a prefix under which the commands write is output', async (t) => {
  const files = { tool: 'echo >"$1.$2"; echo >>"$1.log"', 'out/other': '' };
  const line = await ranLine(t, 'sh tool out/run {}', files);
  put('.', { 'out/run.pdf': '' });
  assert.equal(await outdated(line), '');
});

test('a wildcard in a large directory is not compared', async (t) => {
  const files = filesNamed(DIRECTORY_NAMES_MAX, (index) => `all/${index}`);
  const line = await ranLine(t, 'cat all/{}.*', { ...files, 'all/a.1': '', 'all/b.1': '' });
  put('.', { 'all/a.2': '' });
  assert.equal(await outdated(line), '');
});
