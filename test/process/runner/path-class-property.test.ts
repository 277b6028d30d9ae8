/**
 * Tests that a real run applies the path comparison rules that
 * process/host/path-class-property.test.ts checks on random command lines.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DIRECTORY_NAMES_MAX } from '../../../src/base/records/limits.ts';
import { Shell } from '../pipeline-helpers.ts';

test('a dry run names a directory that is too large to compare, and detects edits to all other paths', async (context) => {
  const shell = new Shell(context);
  for (const name of ['mixed/table', 'idx/genome.1.bt2']) shell.write(name, 'x');
  for (let at = 0; at <= DIRECTORY_NAMES_MAX; at += 1) shell.write(`over/${at}.dat`);
  const line = 'run --rerun changed --workers 1 --makes mixed/{}/r';
  const script = ': mixed over filled idx/genome; mkdir -p filled; touch filled/"$1" mixed/{}/r';
  const command = [script, 'sh', '{}', ':::', 'a', 'b'] as const;
  const toRun = async (): Promise<number> => {
    const { stdout } = await shell.expect(0, `${line} --dry-run --json`, ...command);
    return (JSON.parse(stdout) as { toRun: number }).toRun;
  };
  await shell.expect(0, line, ...command);
  const { stderr } = await shell.expect(0, line, ...command);
  assert.match(stderr, /done already/);
  const preview = await shell.expect(0, `${line} --dry-run`, ...command);
  assert.match(preview.stderr, /over\/ is not compared/);
  assert.doesNotMatch(stderr, /filled/);
  assert.doesNotMatch(stderr, /genome/);
  shell.write('filled/a', 'edited');
  const afterEdit = await shell.expect(0, line, ...command);
  assert.doesNotMatch(afterEdit.stderr, /filled/);
  shell.write('mixed/a/r', 'edited');
  assert.equal(await toRun(), 1);
  shell.write('idx/genome.1.bt2', 'rebuilt');
  assert.equal(await toRun(), 2);
  shell.write('idx/genome.1.bt2', 'x');
  assert.equal(await toRun(), 1);
  shell.write('mixed/table', 'edited');
  assert.equal(await toRun(), 2);
});

test('results does not confuse a data file with a program of the same name in PATH', async (context) => {
  const shell = new Shell(context);
  shell.write('sort', 'data');
  await shell.expect(0, 'run', 'cat sort; : {}', ':::', 'a');
  assert.doesNotMatch((await shell.expect(0, 'results --jsonl')).stdout, /outdated/);
  shell.write('sort', 'edited');
  assert.match((await shell.expect(1, 'results --jsonl')).stdout, /outdated/);
});

test('only a dry run says that a path is not compared, unless --from or --with covers it', async (context) => {
  const shell = new Shell(context);
  for (const name of ['a.fq', 'ref.fa']) shell.write(name, 'x');
  await shell.expect(0, 'run --output first --makes qc/{}.txt', 'echo >qc/{}.txt', ':::', 'a');
  const [line, script] = [
    'run --output next --from first --with ref.fa',
    ': *.fq *.fa qc/**.txt {}',
  ];
  await shell.expect(0, line, script);
  assert.doesNotMatch((await shell.expect(0, line, script)).stderr, /not compared/);
  const { stderr } = await shell.expect(0, `${line} --dry-run`, script);
  assert.match(stderr, /^flockstep: \*\.fq is not compared/m);
  assert.doesNotMatch(stderr, /\*\.(?:fa|txt)/);
});
