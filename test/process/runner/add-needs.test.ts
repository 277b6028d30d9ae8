/** Tests that `add` rejects rows with invalid resource columns, as `run` does. */
import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { steeredJob } from '../steering-helpers.ts';

test('add rejects a whole table if one row has an invalid resource value', async (t) => {
  const job = steeredJob(t, 0);
  const tables = {
    first: 'name,limit\na,1h\n',
    bad: 'name,limit\nb,1h\nc,soon\n',
    lacking: 'name,size\nd,1h\n',
    good: 'name,limit\ne,1h\n',
  };
  for (const [name, text] of Object.entries(tables)) writeFileSync(join(job.path, name), text);
  const run = job.work('run --table first --timeout {limit} --json');
  await job.untilBegun(1);
  assert.match(await job.ask('add --table bad', 2), /\{limit\}: "soon" .*"c soon".*\[E_USAGE\]/);
  assert.match(await job.ask('add --table lacking', 2), /\{limit\}: .*\[E_USAGE\]/);
  await job.ask('add --table good');
  job.allow();
  const { status, stdout, stderr } = await run.ended;
  assert.equal(status, 0, stderr);
  const { items, epoch } = JSON.parse(stdout) as { items: number; epoch: string };
  assert.equal(items, 2);
  const stored = readdirSync(join(job.path, 'flockstep-out/.flockstep/epochs', epoch, 'additions'));
  assert.equal(
    stored.filter((name) => name.endsWith('.json')).length,
    1,
    'no refused list is kept',
  );
});
