/** Tests that the meaning of `:::` never changes within a job. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openHost, runMaster } from '../../../src/index.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('a job that has passed ::: to its command keeps its results, and refuses to expand it', async (t) => {
  const cwd = temporaryDirectory(t);
  mkdirSync(join(cwd, 'in'));
  writeFileSync(join(cwd, 'in/p'), 'p');
  // The library passes all arguments through literally.
  const words = ['echo', '{/}', ':::', 'x', 'y'];
  const host = { input: join(cwd, 'in'), output: join(cwd, 'out'), create: true };
  const options = { command: words, workers: 1 };
  assert.equal((await runMaster(options, await openHost(host, options))).exitCode, 0);
  const line = (output: string) => ['run', '--input', 'in', '--output', output, '--dry-run'];
  const refused = await command([...line('out'), '--', ...words], { cwd });
  assert.equal(refused.status, 2);
  assert.match(refused.stderr, /this job has passed :::/);
  assert.equal((await command(['results', 'out', '--print'], { cwd })).stdout, 'p ::: x y\n');
  const fresh = await command([...line('other'), '--', ...words], { cwd });
  assert.equal(fresh.stdout, 'echo p\necho p\n');
});
