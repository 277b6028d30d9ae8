/** Tests two archived jobs from release 0.5.0: one with accepted results, and a group with a lock. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { print, runMember, unpack } from './support.ts';

const ARCHIVE = 'state-f52312c.tgz';
const SCRIPT = 'echo "$1" >>ran; mkdir -p made; echo "$1" >"made/$1"';

test('rows whose new column was accepted with --touch --only in release 0.5.0 stay up to date', async (context) => {
  const report = await print(
    unpack(context, ARCHIVE, 'accepted'),
    'run --output out --json --rerun changed --table samples.csv --name {sample} --makes made/{sample}',
    ...['--', 'sh', '-c', SCRIPT, 'sh', '{sample}'],
  );
  assert.equal((JSON.parse(report) as { attempts: number }).attempts, 0);
});

test("a group's lock gets a higher token than it had under release 0.5.0", (context) => {
  assert.equal(runMember(unpack(context, ARCHIVE, 'locked'), 1), 'higher\n');
});
