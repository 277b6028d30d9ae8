/**
 * Tests complete runs under faults that have been reported on real clusters, injected by an
 * LD_PRELOAD shim. Either each item is published exactly once, or the run reports the failure and
 * can be resumed. `row N` in a title refers to the table in test/fault/field-reports.md.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { ERRORS } from '../../src/base/errors/errors.ts';
import {
  assertComplete,
  assertExecutedOnce,
  visibleResults,
} from '../process/bad-input-helpers.ts';
import { makeFixture, type Fixture } from '../process/cli-helpers.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { runToEnd } from '../support/shimmed-run.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { command as runCommand } from '../support/command.ts';
import { inLongForm, isLong } from '../support/long.ts';

const ITEMS = 12;
/** Shortens the member TTL, which is how long a persistently failing call is retried. */
const BRIEF_RETRIES = ['--member-ttl', '15'];

// The tests run concurrently, because each has its own fault rules and directories and mostly
// waits.
describe(
  'runs under faults reported from real deployments',
  { skip: shimMissing, concurrency: 3 },
  () => {
    const shim = shimForSuite();

    /**
     * Asserts that a run tolerates these fault rules: every item runs exactly once, `verify` finds
     * no problem, and the log of injected faults matches `struck`.
     */
    const bears = async (
      test: TestContext,
      rules: readonly string[],
      struck: RegExp,
    ): Promise<Fixture> => {
      const fixture = makeFixture(test, ITEMS);
      const rulesFile = join(fixture.path, 'rules');
      const environment = { ...shim.alone(rulesFile, rules) };
      const ends = await runToEnd(test, fixture, { environment });
      for (const { status, stderr } of ends) assert.equal(status, 0, stderr);
      assertComplete(ends[0]!, fixture.output, ITEMS);
      assertExecutedOnce(fixture, ITEMS);
      const audit = await runCommand(['verify', join(fixture.path, 'dir'), '--json']);
      assert.equal(audit.status, 0, audit.stdout + audit.stderr);
      assert.match(shim.struck(rulesFile).join('\n'), struck);
      return fixture;
    };

    it('row 2: a run never relies on flock on a read-only descriptor, which can fail with EBADF', async (test) => {
      // First check that the rule works, using Node's read-only open flag 'r'.
      const rules = shim.alone(join(temporaryDirectory(test), 'rules'), [
        'flock-readonly fail EBADF * *',
      ]);
      const file = join(temporaryDirectory(test), 'some.lock');
      writeFileSync(file, '');
      const locked = (flag: string): string => {
        const script = `const {createRequire} = require('module');
        const fsExt = createRequire(${JSON.stringify(import.meta.filename)})('fs-ext');
        try { fsExt.flockSync(require('fs').openSync(process.argv[1], '${flag}'), 'exnb'); console.log('held'); }
        catch (error) { console.log(error.code); }`;
        return spawnSync(process.execPath, ['-e', script, file], {
          encoding: 'utf8',
          env: { ...process.env, ...rules },
        }).stdout.trim();
      };
      assert.deepEqual([locked('r'), locked('r+')], ['EBADF', 'held']);

      const fixture = makeFixture(test, ITEMS);
      const rulesFile = join(fixture.path, 'rules');
      const environment = { ...shim.alone(rulesFile, ['flock-readonly fail EBADF * *']) };
      const ends = await runToEnd(test, fixture, { environment });
      assertComplete(ends[0]!, fixture.output, ITEMS);
      // Ignore the startup probe, which tries to lock a read-only descriptor once. Nothing depends
      // on its result.
      const own = shim.struck(rulesFile).filter((line) => !line.includes('/.flockstep-probe-'));
      assert.deepEqual(own, [], 'no lock was taken on a read-only descriptor');
    });

    it('row 6: every master reports ENOLCK when locks fail mid-run, and a later run resumes the job', async (test) => {
      // Use many items, because masters take a shard's lock only now and then (P-51). On a busy
      // machine, even 60 items may cause as few as 12 flock calls.
      const items = 60;
      const fixture = makeFixture(test, items);
      const rulesFile = join(fixture.path, 'rules');
      const rules = ['flock fail ENOLCK 3+ /locks/ lock-process-child'];
      const environment = { ...shim.alone(rulesFile, rules) };
      const command = [
        'sh',
        '-c',
        '[ -e "$2/go" ] || sleep 0.05; cat "$1"',
        'sh',
        '{}',
        fixture.path,
      ];
      const ends = await runToEnd(test, fixture, { environment, command, more: BRIEF_RETRIES });
      for (const { status, stdout, stderr } of ends) {
        assert.equal(status, 70, stderr);
        assert.match(stderr + stdout, /ENOLCK: no locks available/);
        assert.match(stderr + stdout, /E_LOCK|E_CONTROL/);
      }
      const before = visibleResults(fixture.output);
      assert.ok(before.length < items, 'it struck in the middle');
      fixture.allow();
      const [again] = await runToEnd(test, fixture, { masters: 1, command });
      assertComplete(again!, fixture.output, items);
      for (const item of before) assert.ok(visibleResults(fixture.output).includes(item));
    });

    it('row 16: a run completes when opens and reads periodically fail with ESTALE', async (test) => {
      await bears(
        test,
        [
          'open fail ESTALE 7+11 /registers/',
          'read fail ESTALE 5+11 /registers/',
          'open fail ESTALE 3+11 /dir/epochs/',
          'read fail ESTALE 3+11 /dir/epochs/',
          'open fail ESTALE 2+5 /dir/views/',
          'read fail ESTALE 2+5 /dir/views/',
        ],
        /open fail .*registers[\s\S]*read fail .*registers/,
      );
    });

    it('row 18: a run completes when every write is split in two and readers see half-written registers', async (test) => {
      await bears(
        test,
        [
          'write short - * /dir/',
          'write delay 20 1+7 /dir/registers/',
          'open fail ESTALE 9+40 /registers/',
        ],
        /open fail/,
      );
    });

    // fs-lost-replies.test.ts tests each errno on a single call.
    for (const errno of isLong ? ['EEXIST', 'ENOENT', 'EIO'] : ['EEXIST'])
      it(`row 21: a run completes when file operations often succeed but report ${errno}`, async (test) => {
        await bears(
          test,
          [
            `link lost ${errno} 2+3 /dir/`,
            `create lost EEXIST 1+2 /out/results/`,
            `mkdir lost EEXIST 1+2 /dir/`,
            `mkdir lost EEXIST 1+2 /out/`,
            `unlink lost ENOENT 1+2 /dir/`,
            `rename lost ENOENT 1+2 /dir/`,
            'create lost EEXIST 2+3 /dir/tmp/',
            'create lost EEXIST 2+3 /.flockstep-probe-',
          ],
          new RegExp('link lost .*/dir/[^]*create lost .*/out/results/'),
        );
      });

    it('row 23: a failed sync or write stops the run, and a later run completes the job', async (test) => {
      const command = ['sh', '-c', 'cat "$1"; cp "$1" "$2/copy"', 'sh', '{}', '{out}'];
      for (const [rule, code] of [
        ...inLongForm(['fsync fail ENOSPC 3+ /.flockstep-stage/', 'E_NO_SPACE']),
        ['fsync fail EIO 3+ /.flockstep-stage/', 'E_STORE'],
        ['write fail EDQUOT 3+ /out/results/', 'E_NO_SPACE'],
        ...inLongForm(['fsync fail EDQUOT 4+ /dir/tmp/', 'E_NO_SPACE']),
      ] as const) {
        const fixture = makeFixture(test, ITEMS);
        const environment = { ...shim.alone(join(fixture.path, 'rules'), [rule]) };
        const [root] = await runToEnd(test, fixture, {
          environment,
          masters: 1,
          command,
          more: BRIEF_RETRIES,
        });
        assert.ok(root !== undefined);
        assert.ok(root.stderr.endsWith(`[${code}]\n`), `${rule}: ${root.stderr}`);
        assert.equal(root.status, ERRORS[code].exitCode);
        const before = visibleResults(fixture.output);
        const [again] = await runToEnd(test, fixture, { masters: 1, command });
        assertComplete(again!, fixture.output, ITEMS);
        for (const item of before) assert.ok(visibleResults(fixture.output).includes(item));
      }
    });

    it('row 47: a run completes when renames intermittently fail with EACCES or EBUSY', async (test) => {
      await bears(
        test,
        ['rename fail EACCES 1+3 /dir/', 'rename fail EBUSY 2+3 /dir/'],
        /rename fail/,
      );
    });
  },
);
