/**
 * Tests `explore` with a concolic executor built on z3. The findings must not depend on which
 * masters do the work.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { flockstep, makeFixture, masterOf, reportIn, waitUntil } from '../cli-helpers.ts';
import { missingPrograms, publishedResults, repository } from '../targets/support.ts';

const skip = missingPrograms({ python3: 'python3', z3: 'z3' });
const EXECUTOR = ['python3', '-IS', join(repository, 'test/process/targets/concolic.py')];

const begin = (t: TestContext, options: readonly string[], wrapper: readonly string[] = []) => {
  const fixture = makeFixture(t, 0);
  writeFileSync(join(fixture.input, 'seed'), 'hello');
  const words = ['explore', '--input', fixture.input, '--output', fixture.output, '--json'];
  const command = ['--workers', '1', '--', ...wrapper, ...EXECUTOR, '{}', '{out}'];
  return {
    ...fixture,
    run: flockstep(t, [...words, ...options, ...command], { cwd: fixture.path }),
  };
};

const assertBugFound = async ({ run, output }: ReturnType<typeof begin>): Promise<void> => {
  const ended = await run.ended;
  assert.equal(ended.status, 0, ended.stderr);
  const crashes = readdirSync(join(output, 'crashes'));
  assert.ok(crashes.length > 0);
  for (const name of crashes)
    assert.match(readFileSync(join(output, 'crashes', name), 'latin1'), /^k=0*42;?$/);
  assert.equal(reportIn(ended).campaign?.crashes, crashes.length);
};

test(
  'an exploration still finds the bug in its target after one of two masters is killed with SIGKILL',
  { skip },
  async (t) => {
    // The seed's two children wait, so that the master is running an item when it is killed. Later
    // on, the order of the search decides whether there is an item for each master.
    const script =
      'echo >>marks; until [ "$(wc -l <marks)" -lt 2 -o -e go ]; do sleep 0.1; done; exec "$@"';
    const job = begin(t, ['--masters', '2'], ['sh', '-c', script, 'sh']);
    await waitUntil(() => job.executions().length >= 3, 'an execution on each master');
    process.kill(masterOf(job.run.child, 0) ?? NaN, 'SIGKILL');
    job.allow();
    await assertBugFound(job);
    assert.match(job.run.words(), /master 0.*SIGKILL/);
  },
);

test(
  'with --keep all, two masters explore the same inputs as an exhaustive single-process search',
  { skip },
  async (t) => {
    const { run, input, output } = begin(t, ['--masters', '2', '--keep', 'all']);
    const ended = await run.ended;
    assert.equal(ended.status, 0, ended.stderr);
    const words = [...EXECUTOR.slice(1), '--closure', join(input, 'seed')];
    const closure = execFileSync('python3', words, { encoding: 'utf8' }).trim().split('\n');
    assert.ok(closure.length > 20, `only ${closure.length} inputs are reached`);
    const explored = publishedResults(output).map(({ record }) => record.stdout.text.trim());
    assert.deepEqual(explored.toSorted(), closure.toSorted());
  },
);
