/** Tests what 0.6.0 added to the stored data: locks on a path, and suspended attempts. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { withLock } from 'flockstep/lock';
import { print, unpack } from './support.ts';

const ARCHIVE = 'state-c878ad8.tgz';

for (const name of ['free', 'dead'])
  test(`the ${name} lock in ${ARCHIVE} can be taken, with a higher token`, async (context) => {
    const path = join(unpack(context, ARCHIVE, 'path-lock'), name);
    const token = await withLock(`${path}.lock`, (held) => held.token);
    assert.ok(token > Number(readFileSync(`${path}.token`, 'utf8')));
  });

test(`the job with a suspended attempt in ${ARCHIVE} is done, and its log shows that`, async (context) => {
  const cwd = unpack(context, ARCHIVE, 'suspended');
  const rows = await print(cwd, 'results out --jsonl --columns input,status');
  const items = rows
    .trim()
    .split('\n')
    .map((row) => JSON.parse(row) as { input: string; status: string });
  assert.deepEqual(
    items.map(({ status }) => status),
    ['done', 'done'],
  );
  let logs = '';
  for (const { input } of items) logs += await print(cwd, 'logs out', input);
  assert.match(logs, /suspended/);
  await print(cwd, 'verify --output out');
});
