/** Tests two archived jobs from 0.5.0 on: one with accepted results, and a group with a lock. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { print, runMember, unpack } from './support.ts';

const ARCHIVES = ['state-f52312c.tgz', 'state-c878ad8.tgz'];
const SCRIPT = 'echo "$1" >>ran; mkdir -p made; echo "$1" >"made/$1"';

for (const archive of ARCHIVES)
  test(`rows whose new column was accepted with --touch --only in ${archive} stay up to date`, async (context) => {
    const report = await print(
      unpack(context, archive, 'accepted'),
      'run --output out --json --rerun changed --table samples.csv --name {sample} --makes made/{sample}',
      ...['--', 'sh', '-c', SCRIPT, 'sh', '{sample}'],
    );
    assert.equal((JSON.parse(report) as { attempts: number }).attempts, 0);
  });

for (const archive of ARCHIVES)
  test(`a group's lock gets a higher token than it had in ${archive}`, (context) => {
    assert.equal(runMember(unpack(context, archive, 'locked'), 1), 'higher\n');
  });
