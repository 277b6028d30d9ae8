/** Tests how the library reads an output directory that several jobs share. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readResults } from 'flockstep';
import { steeredJob } from '../steering-helpers.ts';

test('readResults lists the last of the jobs that share an output directory, or all of them on request', async (t) => {
  const job = steeredJob(t, 0);
  for (const name of ['a', 'b']) mkdirSync(join(job.path, `records-${name}`));
  for (const name of ['a', 'b'])
    await job.ask(`run --output out --dir records-${name} -- echo ::: ${name}`);
  const namesOf = async (options: { current?: boolean }): Promise<(string | null)[]> => {
    const names: (string | null)[] = [];
    for await (const { name } of readResults({ output: join(job.path, 'out'), ...options }))
      names.push(name);
    return names;
  };
  assert.deepEqual(await namesOf({}), ['b']);
  assert.deepEqual(await namesOf({ current: false }), ['b', 'a']);
});
