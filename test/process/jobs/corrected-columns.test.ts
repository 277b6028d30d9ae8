/**
 * Tests that a downstream step keeps its results when a column that it does not use is corrected.
 */
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openJob } from 'flockstep';
import { Shell } from '../pipeline-helpers.ts';

const FIRST = ['run --output a --table sheet.csv --name {sample}', 'echo {sample}'] as const;

const runFirst = (shell: Shell, remark: string, dose = '1'): Promise<unknown> => {
  shell.write('sheet.csv', `sample,dose,remark\nann,${dose},${remark}\nbob,1,male\n`);
  return shell.expect(0, ...FIRST);
};

/** Runs a flockstep command line, and returns the lines that its commands appended to `ran`. */
const ranBy = async (shell: Shell, ...line: Parameters<Shell['start']>): Promise<string[]> => {
  shell.remove('ran');
  await shell.expect(0, ...line);
  return shell.lines('ran');
};

test('a step keeps its results when an unused column is corrected, and passes the new value downstream @gate', async (context) => {
  const shell = new Shell(context);
  const second = ['run --output b --from a', 'cat {}/stdout >>ran'] as const;
  const third = ['run --output c --from b', 'echo {remark} >>ran'] as const;
  await runFirst(shell, 'femal');
  assert.deepEqual(await ranBy(shell, ...second), ['ann', 'bob']);
  assert.deepEqual(await ranBy(shell, ...third), ['femal', 'male']);

  await runFirst(shell, 'female');
  assert.match((await shell.expect(0, `${second[0]} --dry-run`, second[1])).stderr, /0 would run/);
  shell.remove('ran');
  await shell.expect(0, ...second);
  assert.deepEqual(shell.lines('ran'), []);
  await shell.expect(75, 'wait c');
  const { stdout } = await shell.expect(0, 'results b --csv --columns input,remark');
  assert.deepEqual(stdout.trim().split(/\r?\n/), ['input,remark', 'ann,female', 'bob,male']);
  const followed: string[] = [];
  for await (const { parameters } of (await openJob(join(shell.path, 'b'))).follow())
    followed.push(parameters.find(({ name }) => name === 'remark')?.value ?? '');
  assert.deepEqual(followed.toSorted(), ['female', 'male']);
  assert.deepEqual(await ranBy(shell, ...third), ['female']);

  const again = await ranBy(shell, `${second[0]} --rerun all`, second[1]);
  assert.deepEqual(again, ['ann', 'bob']);
});

test('a step reruns an item only if its script uses the corrected column, even with --with and ::: @gate', async (context) => {
  const shell = new Shell(context);
  shell.write('reference', 'x');
  shell.write('call', '#!/bin/sh\necho "$sample $dose" >>ran\n');
  chmodSync(join(shell.path, 'call'), 0o755);
  const second = ['run --output b --from a --with reference', './call {1}', ':::', 'x'] as const;
  await runFirst(shell, 'femal');
  assert.deepEqual(await ranBy(shell, ...second), ['ann 1', 'bob 1']);
  await runFirst(shell, 'female');
  assert.deepEqual(await ranBy(shell, ...second), []);
  await runFirst(shell, 'female', '2');
  assert.deepEqual(await ranBy(shell, ...second), ['ann 2']);
});

test('a step reruns an item if correcting a column also changed the upstream output @gate', async (context) => {
  const shell = new Shell(context);
  const second = ['run --output b --from a', 'cat {}/stdout >>ran'] as const;
  for (const remark of ['femal', 'female']) {
    shell.write('sheet.csv', `sample,remark\nann,${remark}\n`);
    await shell.expect(0, FIRST[0], 'echo {remark}');
    assert.deepEqual(await ranBy(shell, ...second), [remark]);
  }
});
