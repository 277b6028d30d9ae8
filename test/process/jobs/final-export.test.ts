/** Tests `run --export`, and `submit --export` on a fake Slurm. */
import assert from 'node:assert/strict';
import { chmodSync, existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setUp } from '../submit-fixture.ts';

const WRITES = `sh -c 'mkdir {out}/d; echo {} | tee -a ran >{out}/d/f; [ {} != bad ]'`;

test('run --export exports the done items, and a run without it prints the export command', async (t) => {
  const { root, call, lines } = setUp(t);
  const exported = (): string[] => readdirSync(join(root, 'e')).filter((name) => name[0] !== '.');
  chmodSync(root, 0o2755);
  const variables = { FLOCKSTEP_EXPORT: 'e' };
  const plain = await call(`flockstep run --output o -- ${WRITES} ::: a b`, 0, variables);
  assert.match(plain.stderr, / flockstep results o --export DIR\n$/);
  assert.ok(!existsSync(join(root, 'e')) && !existsSync(join(root, 'o/.flockstep-stage')));
  await call('flockstep results o', 0, variables);
  assert.deepEqual(exported(), ['a', 'b']);

  const line = `flockstep run --output o --masters 2 --max-attempts 1 --export e -- ${WRITES} ::: b c bad`;
  assert.doesNotMatch((await call(line, 1)).stderr, /--export DIR/);
  assert.deepEqual([exported(), lines('e/c/d/f')], [['a', 'b', 'c'], ['c']]);
  assert.equal(statSync(join(root, 'e/c/d')).mode & 0o2000, 0o2000, 'setgid is kept');
});

test('an unsuitable --export directory is rejected before anything runs', async (t) => {
  const { root, call } = setUp(t);
  for (const name of ['run', 'submit'])
    for (const folder of ['.', 'o', 'o/files', 'o/.flockstep/x', 'in/e', 'bin']) {
      const line = `flockstep ${name} --input in --output o --export ${folder} -- cat`;
      assert.match((await call(line, 2)).stderr, /--export: /);
    }
  assert.ok(!existsSync(join(root, 'o')));
});

test('wait fails if the export fails or its batch job dies, and resubmitting completes the export', async (t) => {
  const { root, run, call, lines } = setUp(t);
  const line = `flockstep submit --output o --export e -- ${WRITES} ::: a`;
  await call(line);
  run('mkdir e; touch e/foreign; begin-listed 1; true');
  assert.match(
    (await call('flockstep wait o', 1)).stderr,
    /is not empty and does not hold an earlier export.*E_EXPORT/s,
  );
  // Simulate a master that was killed during the export, before it wrote end.json.
  rmSync(join(root, 'o/.flockstep/submissions/1/end.json'));
  assert.match((await call('flockstep wait o', 1)).stderr, /during the export/);

  rmSync(join(root, 'e/foreign'));
  await call(line);
  run('begin-listed 2');
  await call('flockstep wait o');
  assert.deepEqual([lines('e/a/d/f'), lines('ran')], [['a'], ['a']]);
});
