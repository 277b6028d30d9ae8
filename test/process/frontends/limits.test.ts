/** Tests that insufficient `ulimit` settings are reported before any work starts. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { addedThreads } from '../../../src/host/process/thread-pool.ts';
import { validateProcessLimits } from '../../../src/jobs/site/process-limits.ts';
import { golden } from '../../support/golden.ts';
import { makeFixture } from '../cli-helpers.ts';
import { CLI } from '../../support/processes.ts';

test('the required file and process limits grow with the number of masters and workers', (t) => {
  const plenty = { files: Infinity, processes: Infinity };
  assert.equal(validateProcessLimits({ masters: 64, workers: 64 }, plenty), null);
  const one = { masters: 1, workers: 1 };
  assert.equal(validateProcessLimits(one, { files: 256, processes: 100 }), null);
  assert.match(
    validateProcessLimits(one, { ...plenty, files: 64 }) ?? '',
    /the limit on open files is 64, .* need 96 \(ulimit -n 96\)/,
  );
  assert.match(
    validateProcessLimits({ masters: 1, workers: 64 }, { ...plenty, files: 256 }) ?? '',
    /ulimit -n 416/,
  );
  golden(t, validateProcessLimits(one, { ...plenty, processes: 20 }));
  assert.match(
    validateProcessLimits({ masters: 4, workers: 1 }, { ...plenty, processes: 100 }) ?? '',
    /4 masters/,
  );
  const threads = 4 * (37 + addedThreads(4));
  for (const processes of [threads - 1, threads]) {
    const why = validateProcessLimits({ masters: 4, workers: 1 }, { ...plenty, processes });
    assert.equal(why === null, processes === threads, 'the thread pools of the masters count');
  }
});

const isRoot = process.getuid?.() === 0;
/**
 * Use a dedicated user ID. The root user has no process limit, and `nobody` would share its limit
 * with the processes of other tests.
 */
const AS_OTHER_USER = 'setpriv --reuid=61234 --regid=61234 --clear-groups';

for (const [limit, named, who] of [
  ['-n 64', /^flockstep: the limit on open files is 64, .*\[E_LIMIT\]/m, ''],
  ['-u 30', /^flockstep: this user may start only \d+ more processes.*\[E_LIMIT\]/m, AS_OTHER_USER],
] as const)
  for (const workers of ['1', '64'])
    test(`run exits with 78 and a one-line error under ulimit ${limit} with ${workers} workers`, (t) => {
      if (who !== '' && !isRoot) return t.skip('needs another user');
      const { input, output } = makeFixture(t, 2);
      chmodSync(join(output, '..'), 0o777);
      const words = ['run', '--workers', workers, '--input', input, '--output', output];
      const ended = spawnSync(
        'bash',
        [
          '-c',
          `ulimit ${limit} && exec ${who} "$@"`,
          'bash',
          process.execPath,
          CLI,
          ...words,
          '--',
          'cat',
          '{}',
        ],
        { encoding: 'utf8', timeout: 60_000 },
      );
      assert.equal(ended.status, 78, ended.stderr);
      assert.match(ended.stderr, named);
      assert.ok(!existsSync(join(output, '.flockstep')), 'nothing was begun');
    });
