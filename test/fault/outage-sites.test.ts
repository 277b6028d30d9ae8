/**
 * Finds real file calls that bypass the retry policy, by failing each node:fs call site in turn
 * (support/outage-at-each-site.ts). This covers the master and its two helper processes, which run
 * commands and take locks. A new call site is covered automatically, provided that this job reaches
 * it.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { flockstep, makeFixture, reportIn } from '../process/cli-helpers.ts';

const ITEMS = 6;
const LINES = 30_000;
const SCRIPT = `case $(cat "$1") in
  *0) mkdir "$2/sub"; cp "$1" "$2/sub/copy"; ln -s sub/copy "$2/link";;
  *1) seq ${LINES};;
  *2) echo shared >"$2/one"; ln "$2/one" "$2/two";;
  *3) echo kept >"$2/kept"; exit 3;;
  *4) seq 8000;;
esac`;

test("a temporary failure at any file system call site does not affect a job's results", async (t) => {
  const fixture = makeFixture(t, ITEMS);
  const output = join(fixture.path, 'job/out');
  const preload = new URL(`../support/outage-at-each-site.js?${fixture.path}/job`, import.meta.url);
  fs.mkdirSync(join(fixture.path, 'job'));
  const input = join(fixture.path, 'job/in');
  fs.renameSync(fixture.input, input);
  const ended = await flockstep(
    t,
    [
      ...['run', '--input', input, '--output', output, '--json', '--workers', '2'],
      ...['--max-attempts', '1', '--member-ttl', '120', '--cluster-timeout', '120'],
      ...['--joblog', join(fixture.path, 'joblog')],
      ...['--', 'sh', '-c', SCRIPT, 'sh', '{}', '{out}'],
    ],
    { environment: { NODE_OPTIONS: `--import=${preload.href}` } },
  ).ended;
  const outages = fs.readFileSync(join(fixture.path, 'job.outages'), 'utf8');
  const about = `${ended.stderr}\nthe last outages:\n${outages.slice(-1500)}`;
  assert.equal(ended.status, 1, about);
  const { published, failedItems } = reportIn(ended);
  const failures = failedItems.map(({ name, reason }) => `${name}: ${reason}`);
  assert.deepEqual([published, failures], [ITEMS - 1, ['3.txt: exit status 3']], about);
  t.diagnostic(`${outages.split('\n').length - 1} outages`);
  for (const caller of [
    /isDirectory/,
    /syncAndRead/,
    /writeThroughNewDescriptor/,
    /removeGradually|#remove/,
  ])
    assert.match(outages, caller);

  const exported = join(fixture.path, 'exported');
  const verified = await flockstep(t, ['verify', output]).ended;
  assert.equal(verified.status, 0, verified.stderr);
  const { status, stderr } = await flockstep(t, ['results', output, '--export', exported]).ended;
  assert.equal(status, 1, stderr);
  assert.match(stderr, /the output of 1 failed item is missing or incomplete. \[E_INCOMPLETE\]/);
  assert.doesNotMatch(stderr, /E_EXPORT/);
  const read = (path: string): string => fs.readFileSync(join(exported, path), 'utf8');
  assert.equal(read('0.txt/link'), fs.readFileSync(join(input, '0.txt'), 'utf8'));
  assert.equal(read('1.txt/stdout').split('\n').length, LINES + 1);
  assert.deepEqual([read('2.txt/two'), read('3.txt/kept')], ['shared\n', 'kept\n']);
});
