/** Tests that `run --watch` picks up inputs that arrive during the run, and exits when idle. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  flockstep,
  makeFixture,
  masterOf,
  reportIn,
  waitUntil,
  type Fixture,
} from '../cli-helpers.ts';

/** 0.txt runs until `fixture.allow`, so that the job is not idle before the test has added its files. */
const FIRST_WAITS =
  '"$0" "$1"; grep -qx "input 0" "$1" || exit 0; until [ -e "$2/go" ]; do sleep 0.1; done';

const words = (fixture: Fixture, more: readonly string[]): string[] => [
  ...['run', '--input', fixture.input, '--output', fixture.output, '--workers', '2'],
  ...['--json', '--progress', 'none', '--watch', ...more],
  ...['--', 'sh', '-c', FIRST_WAITS, fixture.quick, '{}', fixture.path],
];

test('--watch with two masters picks up new files and deduplicates a fuzzer queue by content @gate', async (t) => {
  const fixture = makeFixture(t, 3);
  const run = flockstep(t, words(fixture, ['--masters', '2', '--watch-idle', '4']));
  await waitUntil(() => fixture.executions().length === 3, 'the first inputs');
  const queue = join(fixture.input, 'fuzzer', 'queue');
  mkdirSync(queue, { recursive: true });
  writeFileSync(join(fixture.input, 'fuzzer', 'fuzzer_stats'), 'no input');
  writeFileSync(join(queue, '.cur_input'), 'no input either');
  for (let index = 0; index < 6; index++)
    writeFileSync(join(queue, `id:00000${index},src:000000`), `queue ${index}\n`);
  await waitUntil(() => fixture.executions().length === 9, 'the queue');
  writeFileSync(join(queue, 'id:000006,src:000000'), 'queue 0\n');
  fixture.allow();
  const ended = await run.ended;
  assert.equal(ended.status, 0, ended.stderr);
  assert.equal(reportIn(ended).items, 9, 'the same content is no second item');
  assert.equal(new Set(fixture.executions()).size, 9);
});

test('P-150 across a view change: each watched file becomes exactly one item after a master is dropped', async (t) => {
  const fixture = makeFixture(t, 8);
  const run = flockstep(
    t,
    words(fixture, ['--masters', '2', '--member-ttl', '10', '--watch-idle', '2']),
  );
  await waitUntil(() => fixture.executions().length === 8, 'the first inputs');
  // The commands for the first inputs have started, and each master has found some of those inputs.
  // Give the items time to finish before killing one master.
  await new Promise((wake) => setTimeout(wake, 2_000));
  const victim = masterOf(run.child, 1);
  assert.ok(victim !== undefined);
  process.kill(victim, 'SIGKILL');
  for (let index = 0; index < 12; index++)
    writeFileSync(join(fixture.input, `later-${index}`), `later ${index}\n`);
  await waitUntil(() => new Set(fixture.executions()).size === 20, 'all of the later ones');
  fixture.allow();
  const ended = await run.ended;
  const report = reportIn(ended);
  assert.equal(report.items, 20, ended.stderr);
  assert.equal(report.published, 20);
  assert.deepEqual(new Set(fixture.executions()).size, 20);
});
