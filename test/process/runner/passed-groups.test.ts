/**
 * Tests that if a job has passed `:::` to its command as a literal argument, later runs of that job
 * do the same.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openHost, runMaster } from '../../../src/index.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('a job that originally passed ::: to its command as an argument still does so on resume', async (t) => {
  const cwd = temporaryDirectory(t);
  mkdirSync(join(cwd, 'in'));
  writeFileSync(join(cwd, 'in/p'), 'p');
  // The library passes all arguments through literally, as the CLI did in older releases.
  const words = ['echo', '{/}', ':::', 'x', 'y'];
  const host = { input: join(cwd, 'in'), output: join(cwd, 'out'), create: true };
  const options = { command: words, workers: 1 };
  assert.equal((await runMaster(options, await openHost(host, options))).exitCode, 0);
  const line = (output: string) => ['run', '--input', 'in', '--output', output, '--dry-run'];
  const kept = await command([...line('out'), '--', ...words], { cwd });
  assert.match(kept.stderr, /::: and the values after it are passed to the command literally/);
  assert.match(kept.stderr, /1 done, 0 would run/);
  const fresh = await command([...line('other'), '--', ...words], { cwd });
  assert.equal(fresh.stdout, 'echo p\necho p\n');
});
