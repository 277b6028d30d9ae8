/**
 * Tests row 45 of test/fault/field-reports.md: NFS, 9p and FUSE reject all renameat2 flags
 * (no-replace, exchange) with EINVAL. strace injects that error into a run, a second run and `gc`.
 * None of them may call renameat2, because flockstep uses `link` to create a name without replacing
 * it.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { assertComplete, assertExecutedOnce } from '../process/bad-input-helpers.ts';
import { makeFixture } from '../process/cli-helpers.ts';
import { CLI } from '../support/processes.ts';

const TRACE = [
  ...['-f', '-qq', '-e', 'trace=rename,renameat,renameat2,link,linkat'],
  ...['-e', 'inject=renameat2:error=EINVAL'],
];
const ITEMS = 6;

/** strace may be missing, or tracing may be forbidden on this host. */
const isTraceable = spawnSync('strace', [...TRACE, '-o', '/dev/null', 'true']).status === 0;

describe(
  'renameat2 without flag support',
  { skip: !isTraceable && 'strace traces nothing here' },
  () => {
    const traced = (log: string, words: readonly string[]) => {
      const { status, stdout, stderr } = spawnSync('strace', [...TRACE, '-o', log, ...words], {
        encoding: 'utf8',
        timeout: 120_000,
      });
      return { status, stdout, stderr, calls: readFileSync(log, 'utf8') };
    };

    it('row 45: the injected fault makes a rename with RENAME_NOREPLACE fail with EINVAL', (test) => {
      const { path } = makeFixture(test, 0);
      writeFileSync(join(path, 'from'), '');
      const { calls } = traced(join(path, 'log'), [
        'mv',
        '-n',
        join(path, 'from'),
        join(path, 'to'),
      ]);
      assert.match(calls, /renameat2\(.*RENAME_NOREPLACE\) = -1 EINVAL .*INJECTED/);
    });

    it('row 45: running, resuming and garbage-collecting a job never use rename flags', (test) => {
      const fixture = makeFixture(test, ITEMS);
      const dir = join(fixture.path, 'dir');
      for (const path of [dir, fixture.output]) mkdirSync(path);
      const run = (name: string) =>
        traced(join(fixture.path, name), [
          ...[
            process.execPath,
            CLI,
            'run',
            '--masters',
            '2',
            '--workers',
            '1',
            '--quiet',
            '--json',
          ],
          ...['--input', fixture.input, '--output', fixture.output, '--dir', dir],
          ...['--', fixture.quick, '{}'],
        ]);
      const first = run('first');
      assertComplete(first, fixture.output, ITEMS);
      assertExecutedOnce(fixture, ITEMS);
      const second = run('second');
      assertComplete(second, fixture.output, ITEMS);
      assertExecutedOnce(fixture, ITEMS);
      const collected = traced(join(fixture.path, 'collected'), [
        ...[
          process.execPath,
          CLI,
          'gc',
          '--dir',
          dir,
          '--output',
          fixture.output,
          '--yes',
          '--json',
        ],
      ]);
      assert.equal(collected.status, 0, collected.stderr);
      for (const { calls } of [first, second, collected]) assert.doesNotMatch(calls, /renameat2/);
      assert.match(first.calls, /link(at)?\(.*views\/1\.json/, 'the tracer saw how names are made');
      assert.ok(existsSync(join(dir, 'views', '2.json')));
    });
  },
);
