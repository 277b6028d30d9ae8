/** Tests how the library reads an output directory that several jobs share. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from 'flockstep';
import { steeredJob } from '../steering-helpers.ts';

test('readResults returns the results of all jobs that share one output directory', async (t) => {
  const job = steeredJob(t, 0);
  for (const name of ['a', 'b']) mkdirSync(join(job.path, `records-${name}`));
  for (const name of ['a', 'b'])
    await job.ask(`run --output out --dir records-${name} -- echo ::: ${name}`);
  const names: (string | null)[] = [];
  for await (const { name } of readResults({ output: join(job.path, 'out') })) names.push(name);
  assert.deepEqual(names, ['b', 'a']);
});
