/**
 * Tests that all commands agree on whether a result is outdated, based on the current files and
 * limits.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

test('narrowing --accept-exit marks a result as outdated in run, status, why, results and report', async (context) => {
  const shell = new Shell(context);
  const work = ['echo {} >>ran; exit {}', ':::', '3', '10'] as const;
  const why = /--accept-exit no longer includes its exit status 3/;
  await shell.expect(0, 'run --accept-exit any', ...work);
  const narrowed = 'run --accept-exit 10 --max-attempts 1';
  assert.match(
    (await shell.expect(0, `${narrowed} --rerun changed --dry-run`, ...work)).stderr,
    why,
  );
  assert.doesNotMatch((await shell.expect(0, 'status')).stdout, /outdated/);
  assert.match((await shell.expect(1, narrowed, ...work)).stderr, why);
  for (const reader of ['status', 'why', 'results --csv']) {
    const { stdout, stderr } = await shell.expect(1, reader);
    assert.match((stdout + stderr).replaceAll(/\s+/g, ' '), why, reader);
  }
  await shell.expect(0, 'report');
  assert.match(readFileSync(join(shell.path, 'report.html'), 'utf8'), why);
  await shell.expect(1, `${narrowed} --rerun changed`, ...work);
  await shell.expect(1, `${narrowed} --rerun changed`, ...work);
  assert.deepEqual(shell.lines('ran'), ['10', '3', '3']);
});

test('with --accept-exit timeout, a timed-out item stays done even if it never wrote its --makes path', async (context) => {
  const shell = new Shell(context);
  const line = 'run --timeout 0.2 --accept-exit timeout --makes out/{} --rerun changed';
  await shell.expect(0, line, 'sleep 600', ':::', 'a');
  assert.match((await shell.expect(0, line, 'sleep 600', ':::', 'a')).stderr, /done already/);
  await shell.expect(0, 'run --output later --from flockstep-out --gather', 'test -d {}/a');
});

test('JupyterLab checkpoints do not count as changes to a directory', async (context) => {
  const shell = new Shell(context);
  const names = ['shared', 'common', 'own/a', 'made/a'];
  for (const name of names) shell.write(`${name}/x`);
  const run = () =>
    shell.expect(
      0,
      'run --rerun changed --with shared --makes made/{}',
      ': common own/{}; echo >made/{}/x',
      ':::',
      'a',
    );
  await run();
  for (const name of names) shell.write(`${name}/.ipynb_checkpoints/x`);
  assert.match((await run()).stderr, /done already/);
});
