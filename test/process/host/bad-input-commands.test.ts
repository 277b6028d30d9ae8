/**
 * Tests misbehaving commands: the affected item fails and is named in the report, other items
 * succeed, and nothing leaks.
 */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import {
  assertComplete,
  assertRefused,
  directoryOf,
  makePaths,
  visibleResults,
} from '../bad-input-helpers.ts';
import { masterHere, mastersHere } from '../masters-here.ts';
import { makeFixture, reportIn, type Fixture } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { ERRORS } from '../../../src/base/errors/errors.ts';

const runOn = (fixture: Fixture, more: readonly string[], script: string): string[] => [
  ...['run', '--input', fixture.input, '--output', fixture.output, '--workers', '1'],
  ...['--max-attempts', '1', '--json', ...more, '--', 'sh', '-c', script, 'sh', '{}', '{out}'],
];

test('a command that is missing, a directory or not executable is rejected with E_COMMAND', async (t) => {
  const fixture = makeFixture(t, 1);
  makePaths(fixture);
  const plain = join(fixture.path, 'plain.sh');
  writeFileSync(plain, '#!/bin/sh\n', { mode: 0o644 });
  for (const program of [
    join(fixture.path, 'nowhere'),
    plain,
    fixture.input,
    'no-such-program-anywhere',
  ] as const)
    for (const ended of await mastersHere(t, fixture, { size: 2, command: [program, '{}'] })) {
      assertRefused(ended, 'E_COMMAND');
      golden(t, ended.stderr);
    }
  assert.ok(!existsSync(join(directoryOf(fixture), 'flockstep.json')), 'nothing was written');
  assertComplete(await masterHere(t, fixture), fixture.output, 1);
});

test('a startup error that gives its own advice is not followed by the general advice', async (t) => {
  const { output } = makeFixture(t, 0);
  for (const masters of ['1', '2']) {
    const options = ['--output', output, '--masters', masters, '--workers', '1'];
    const ended = await command(['run', ...options, '--', 'echo {}', ':::', 'a']);
    assertRefused(ended, 'E_COMMAND', 'remove the quotes');
    assert.ok(!ended.stderr.includes(ERRORS.E_COMMAND.remedy), ended.stderr);
  }
});

test('the advice for a quoted pipeline or redirection is to add a shell, not to remove the quotes', async (t) => {
  const { output } = makeFixture(t, 0);
  for (const line of ['echo {} | cat', 'echo {} >copy']) {
    const ended = await command(['run', '--output', output, '--', line, ':::', 'a']);
    assertRefused(ended, 'E_COMMAND', /single argument; write `[^`]+ -c` before it/);
  }
});

test('an item fails with the cause if its command is killed, exits non-zero or has a missing interpreter', async (t) => {
  const fixture = makeFixture(t, 3);
  const script = 'case $(cat "$1") in *0) kill -SEGV $$;; *1) exit 9;; esac; cat "$1"';
  const ended = await command(runOn(fixture, [], script));
  assert.equal(ended.status, 1, ended.stderr);
  assert.deepEqual([reportIn(ended).published, reportIn(ended).failed], [1, 2]);
  assert.match(ended.stderr, /0\.txt: .*SIGSEGV/);
  assert.match(ended.stderr, /1\.txt: .*exit status 9/);
  assert.equal(visibleResults(fixture.output).length, 1);
  const bad = join(fixture.path, 'bad.sh');
  writeFileSync(bad, '#!/no/such/interpreter\n', { mode: 0o755 });
  const other = makeFixture(t, 1);
  const uninterpreted = await command([
    ...['run', '--input', other.input, '--output', other.output, '--json', '--', bad, '{}'],
  ]);
  assert.equal(uninterpreted.status, 1, uninterpreted.stderr);
  assert.match(uninterpreted.stderr, /could not be started: .*ENOENT/);
});

const LEFT: readonly (readonly [name: string, script: string, cause: RegExp])[] = [
  ['a FIFO', 'mkfifo "$2/pipe"', /"pipe"/],
  [
    'a socket',
    `cd "$2" && { "${process.execPath}" -e 'require("net").createServer().listen("s",()=>process.kill(process.pid,9))' || true; }`,
    /"s"/,
  ],
  ['a symlink in place of {out}', 'rmdir "$2" && ln -s /etc "$2"', /\{out\} directory/],
  ['too many files', 'cd "$2" && seq 11 | xargs touch', /--max-out-files/],
  ['an oversized file', 'truncate -s 2500 "$2/large"', /--max-item-bytes/],
  ['too many bytes in total', 'truncate -s 2000 "$2/a" "$2/b"', /--max-out-bytes/],
];

test(`an item fails if its {out} has disallowed content: ${LEFT.map(([name]) => name).join(', ')}`, async (t) => {
  const fixture = makeFixture(t, LEFT.length + 1);
  const cases = LEFT.map(([, script], index) => `*' ${index}') ${script};;`).join('\n');
  const script = `case $(cat "$1") in\n${cases}\n*) mkdir "$2/d"; echo fine >"$2/d/fine";; esac`;
  const limits = ['--max-out-files', '10', '--max-out-bytes', '3000', '--max-item-bytes', '2000'];
  const ended = await command(runOn(fixture, ['--feedback', ...limits], script));
  assert.equal(ended.status, 1, ended.stderr);
  const report = reportIn(ended);
  // The last input succeeds, and its output file becomes one more item. That item writes an
  // identical file, so no further items are added.
  assert.deepEqual([report.items, report.failed], [LEFT.length + 2, LEFT.length], ended.stderr);
  for (const [index, [, , cause]] of LEFT.entries()) {
    const failure = report.failedItems.find(({ name }) => name === `${index}.txt`);
    assert.match(failure?.reason ?? '', cause);
    golden(t, failure?.reason);
  }
  assert.ok(existsSync('/etc/passwd'));
});
