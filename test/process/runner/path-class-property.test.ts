/**
 * Tests that a real run applies the path comparison rules that
 * process/host/path-class-property.test.ts checks on random command lines.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DIRECTORY_NAMES_MAX } from '../../../src/base/records/limits.ts';
import { Shell } from '../pipeline-helpers.ts';

test('a run lists the paths that it does not check for changes, and detects edits to all other paths', async (context) => {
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
  assert.match(stderr, /changes in over[^:]* will not cause a rerun, .* too large to track/);
  assert.doesNotMatch(stderr, /filled/);
  assert.doesNotMatch(stderr, /genome/);
  shell.write('filled/a', 'edited');
  const afterEdit = await shell.expect(0, line, ...command);
  assert.match(afterEdit.stderr, /changed after the job last ran: filled[^]*done already/);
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
