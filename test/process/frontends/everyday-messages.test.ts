/** Tests flockstep's messages for common beginner mistakes. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { lastLine } from '../../../src/base/strings/error-text.ts';
import { hasUncheckedPipe } from '../../../src/runner/scheduler/pipe-notice.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { startPool } from '../workers-helpers.ts';

test('a command qualifies for the pipefail warning only if it contains a real shell pipeline and does not set pipefail', () => {
  assert.ok(hasUncheckedPipe(['timeout', '9', 'sh', '-c', 'a | b']));
  for (const script of [
    'a || b',
    'grep "a|b" x',
    'case x in a|b) c;; esac',
    'set -o pipefail; a | b',
  ])
    assert.ok(!hasUncheckedPipe(['bash', '-c', script]), script);
  assert.ok(!hasUncheckedPipe(['bash', '-o', 'pipefail', '-c', 'a | b']));
  assert.ok(!hasUncheckedPipe(['grep', '-E', 'a | b']));
});

test('a run warns once about pipefail when a pipeline succeeds but writes to standard error', async (t) => {
  const cwd = temporaryDirectory(t);
  const words = ['run', '-j1', '--', 'sh', '-c', 'ls -d {} | wc -l', ':::', '.', 'gone', 'lost'];
  const { status, stderr } = await command(words, { cwd });
  assert.equal(status, 0);
  assert.equal(stderr.match(/pipefail/g)?.length, 1);
  assert.match(stderr, /warning: gone is done, but wrote to standard error \(ls: .*gone/);
  assert.doesNotMatch((await command(words, { cwd })).stderr, /master/);
});

test('a script that cannot start is reported with the cause: Windows line endings or a missing interpreter', async (t) => {
  const bench = await startPool(t);
  const script = join(bench.directory, 'job');
  const reasonFor = async (text: string): Promise<string> => {
    writeFileSync(script, text, { mode: 0o755 });
    return (await bench.run([script])).startError ?? '';
  };
  assert.match(await reasonFor('#!/bin/sh\r\ntrue\r\n'), /Windows line endings/);
  assert.match(
    await reasonFor('#! /opt/none/python -u\n'),
    /interpreter \/opt\/none\/python, which is missing/,
  );
});

test('lastLine returns the last non-blank line without colour codes', () => {
  assert.equal(
    lastLine('\u001b[1;91mERROR\u001b(B\u001b[m: no image\n\u001b[0m'),
    'ERROR: no image',
  );
});

test('a named placeholder without --header and a pipeline without a shell are rejected with a suggested fix', async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, 'grid.csv'), 'n,k\n10,a\n');
  const refused: [words: string[], said: RegExp][] = [
    ['--table grid.csv -- echo {n} {seed} ::: seed 1'.split(' '), /\{seed\}.*pass "--header :"/],
    [['--', 'ls {} | wc', ':::', 'a'], /write `bash -o pipefail -c` before it/],
  ];
  for (const [words, said] of refused) {
    const { status, stderr } = await command(['run', '--dry-run', ...words], { cwd });
    assert.equal(status, 2);
    assert.match(stderr, said);
  }
});

test('an option from another tool is rejected with a hint that names the flockstep equivalent', async () => {
  const hints = {
    'run -o out': /'-o': --output sets/,
    'run --chdir=x': /--workdir sets/,
    'submit --mem 4G': /--memory-per-item sets.*--batch-option sets/,
    'submit --cpus-per-task 4': /--cpus-per-item sets.*--cpus sets/,
    'run -c4': /--cpus-per-item sets the number of CPUs per command\. /,
    'run -A lab': /unknown option '-A'\. /,
  };
  for (const [line, hint] of Object.entries(hints)) {
    const { status, stderr } = await command([...line.split(' '), '--', 'true']);
    assert.equal(status, 2);
    assert.match(stderr, hint);
  }
  assert.match((await command(['run', '--help', 'parameters'])).stdout, /:::\s+a\s+b/);
});
