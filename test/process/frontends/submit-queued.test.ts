/**
 * Tests a job that has been submitted to a fake Slurm but has no master yet: its stored input
 * lists, and the behaviour of the other commands.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { readResults } from 'flockstep';
import type { Status } from '../../../src/base/records/generated/status.ts';
import type { Why } from '../../../src/base/records/generated/why.ts';
import { inLongForm } from '../../support/long.ts';
import { workbookOf } from '../../unit/support/workbook.ts';
import { printed, setUp as setUpFixture } from '../submit-fixture.ts';

interface Fixture {
  readonly root: string;
  /** Runs a shell script and returns its standard output followed by its standard error. */
  readonly run: (lines: string, status?: number) => string;
  /** Like `run`, but executes a single `flockstep` command in this process. */
  readonly call: (line: string, status?: number) => Promise<string>;
  /** The words that commands have written to `ran`, sorted. */
  readonly ran: () => string;
  readonly counts: () => Promise<[pending: number, done: number, failed: number]>;
  /** `name:status` of each item. */
  readonly items: () => Promise<string>;
}

const NOTE = `sh -c 'echo "$*" >>ran' -`;

const setUp = (context: TestContext): Fixture => {
  const { root, run, call, lines } = setUpFixture(context);
  writeFileSync(join(root, 'in/c'), '');
  return {
    root,
    run: (script, status) => printed(run(`set -e; ${script}`, status)),
    call: (line, status) => call(line, status).then(printed),
    ran: () => lines('ran').toSorted().join(),
    counts: async () => {
      const { stdout } = await call('flockstep status --json');
      const { pending, done, failed } = (JSON.parse(stdout) as Status).items;
      return [pending, done, failed];
    },
    items: async () => {
      const found: string[] = [];
      const output = join(root, 'flockstep-out');
      for await (const { name, status } of readResults({ output, unfinished: true }))
        found.push(`${name}:${status}`);
      return found.toSorted().join();
    },
  };
};

test('editing an input list after submit does not change what the nodes run, and resubmitting is rejected', async (context) => {
  const { run, call, ran } = setUp(context);
  const submit = `flockstep submit --each-line list -- ${NOTE} {}`;
  run('echo first >list');
  await call(submit);
  run('echo second >list');
  assert.match(await call(submit, 69), /different inputs/);
  run('begin 1');
  assert.equal(ran(), 'first');
});

for (const [kind, files, inputs, expected] of [
  [
    'a list of paths relative to the list file',
    'printf "a\\nb\\n" >in/list',
    '--input in/list -- NOTE {/}',
    'a,b',
  ],
  ['two files of values', 'echo 1 >list; echo 2 >in/list', '-- NOTE :::: list in/list', '1 2'],
  ...inLongForm(
    [
      'a list and a directory',
      'mkdir -p d; touch d/x; echo in/a >list',
      '--input list --input d -- NOTE {/}',
      'a,x',
    ],
    ['a table', 'printf "n;m\\n1;2\\n" >list', '--table list -- NOTE {m} {n}', '2 1'],
  ),
] as const)
  test(`when submit is given ${kind}, nodes use its stored copy after the original is deleted, and a later run finds the items done`, async (context) => {
    const { run, call, ran } = setUp(context);
    const line = inputs.replace('NOTE', NOTE);
    run(files);
    await call(`flockstep submit ${line}`);
    run('rm -f list in/list; begin 1');
    assert.equal(ran(), expected);
    run(files);
    await call(`flockstep run ${line}`);
    assert.equal(ran(), expected);
  });

test('submit stores a copy of an Excel workbook, so the original can be deleted', async (context) => {
  const { root, run, call, ran } = setUp(context);
  writeFileSync(join(root, 't.xlsx'), workbookOf({ Old: [['n'], ['x']], New: [['n'], ['y']] }));
  await call(`flockstep submit --table t.xlsx --sheet New -- ${NOTE} {n}`);
  run('rm t.xlsx; begin 1');
  assert.equal(ran(), 'y');
});

test('submit stores a list from standard input, and later batch jobs use the copy too', async (context) => {
  const { run, call, ran } = setUp(context);
  run(`echo 1 | flockstep submit --each-line - -- ${NOTE} {}; begin 1`);
  await call('flockstep add ::: 2');
  run('begin 2');
  assert.equal(ran(), '1,2');
});

test('a batch job fails without running anything if the stored input list is damaged or missing', async (context) => {
  const { run, call, ran } = setUp(context);
  run('echo 1 >list');
  await call(`flockstep submit --nodes 2 --each-line list -- ${NOTE} {}`);
  const copy = 'flockstep-out/.flockstep/submissions/1/inputs/$(sha256sum <list | cut -c-64)';
  assert.match(run(`chmod +w ${copy}; echo 2 >${copy}; ! begin 1`), /copy of list is damaged/);
  assert.match(run(`rm ${copy}; ! begin 2`), /copy of list is missing/);
  assert.equal(ran(), '');
  assert.match(await call('flockstep why', 1), /^Batch job 2 could not start/);
});

test('status, results and the other read-only commands work on a job that is still queued', async (context) => {
  const { run, call, counts, items } = setUp(context);
  await call('flockstep submit -- echo ::: 1 2');
  assert.deepEqual(await counts(), [2, 0, 0]);
  assert.equal(await items(), '1:waiting,2:waiting');
  assert.match(await call('flockstep status'), /items {2}2 waiting\n/);
  assert.match(
    await call('flockstep results'),
    /^flockstep: no master has started yet: 2 items waiting/,
  );
  assert.match(
    await call('flockstep results --all --columns input,status'),
    /^1\twaiting\n2\twaiting\n/,
  );
  assert.match(await call('flockstep results --export exported', 1), /0 results written/);
  assert.match(await call('flockstep report -o -'), /Queued: 0 done, 2 left/);
  assert.match(
    await call('flockstep logs 2', 1),
    /"2" has no logs, because no master has started yet(?!\. Check)/,
  );
  assert.match(await call('flockstep why'), /^The job is waiting for its nodes.*2 left of 2/s);
  await call('flockstep gc');
  await call('flockstep inspect flockstep-out/.flockstep/submissions/1/submission.json');
  run('begin 1');
  assert.equal(await items(), '1:done,2:done');
});

test('an item cancelled before any master starts is not run and keeps its sequence number', async (context) => {
  const { run, call, ran, counts, items } = setUp(context);
  await call(`flockstep submit --input in -- ${NOTE} {#} {/}`);
  assert.match(await call('flockstep cancel a z', 2), /has no item "z"/);
  assert.match(await call('flockstep cancel b'), /b was cancelled while waiting/);
  assert.deepEqual(await counts(), [2, 0, 1]);
  assert.equal(await items(), 'a:waiting,b:failed,c:waiting');
  run('begin 1', 1);
  assert.equal(ran(), '1 a,3 c');
  assert.equal(await items(), 'a:done,b:failed,c:done');
  await call('flockstep verify');
  await call(`flockstep run --retry-failed --input in -- ${NOTE} {#} {/}`);
  assert.equal(ran(), '1 a,2 b,3 c');
});

test('add recognizes items of a queued job, and --retry-failed undoes their cancellation', async (context) => {
  const { run, call, ran, counts } = setUp(context);
  await call(`flockstep submit -- ${NOTE} ::: 1 2`);
  assert.match(
    await call('flockstep add ::: 2 3 4'),
    /2 items added, 1 already waiting or running/,
  );
  await call('flockstep cancel 1 2 4');
  assert.match(await call('flockstep add --retry-failed ::: 2'), /1 item added/);
  assert.deepEqual(await counts(), [2, 0, 2]);
  run('begin 1', 1);
  assert.equal(ran(), '2,3');
});

test('a second submission lists its new and retried items as waiting and allows cancelling them', async (context) => {
  const { run, call, ran, counts, items } = setUp(context);
  const command = `sh -c 'echo $0 >>ran; [ $0 != bad ]'`;
  await call(`flockstep run --max-attempts 1 -- ${command} ::: old bad`, 1);
  run(': >ran');
  await call(`flockstep submit --retry-failed -- ${command} ::: old bad x y`);
  assert.deepEqual(await counts(), [3, 1, 0]);
  assert.equal(await items(), 'bad:waiting,old:done,x:waiting,y:waiting');
  await call('flockstep cancel bad x');
  await call('flockstep add ::: z');
  assert.deepEqual(await counts(), [2, 1, 2]);
  run('begin 1', 1);
  assert.equal(ran(), 'y,z');
  assert.equal(await items(), 'bad:failed,old:done,x:failed,y:done,z:done');
  await call('flockstep verify');
});

test('flockstep why reports a deleted input directory as the main cause, and --notify fires once', async (context) => {
  const { run, call, ran } = setUp(context);
  const firstCause = async (): Promise<string> =>
    (JSON.parse(await call('flockstep why --json', 1)) as Why).causes[0]?.text ?? '';
  await call(`flockstep submit --nodes 2 --notify 'echo $FLOCKSTEP_EVENT >>ran' --input in -- cat`);
  run('rm -r in');
  assert.match(await firstCause(), /^The input directory \S+\/in no longer exists/);
  run('begin 1 || begin 2', 2);
  assert.match(await firstCause(), /^The input directory/);
  assert.equal(ran(), 'failed');
});

test('--notify does not fire when an allocation ends and is replaced', async (context) => {
  const { run, call, ran } = setUp(context);
  const untilShown = 'until flockstep status | head -1 | grep -q stopping; do sleep 1; done';
  const command = `sh -c '[ -e once ] || { touch once; warn-master; ${untilShown}; }'`;
  await call(
    `flockstep submit --workers 1 --notify 'echo $FLOCKSTEP_EVENT >>ran' -- ${command} ::: 1 2`,
  );
  run('echo $$ >pid; exec begin 1', 75);
  assert.equal(ran(), '');
  run('begin 1');
  assert.equal(ran(), 'done');
});

test('logs --follow waits for an item of a submitted job', async (t) => {
  const { run, call } = setUp(t);
  await call('flockstep submit -- echo said {} ::: x y');
  await call('flockstep logs -f z', 1);
  const text = run(`
    timeout 150 flockstep logs -f y 2>notes & follower=$!
    until grep -qs waiting notes; do kill -0 $follower; sleep 0.1; done
    begin-listed 1 >/dev/null 2>&1
    wait $follower`);
  assert.match(text, /^--- y .*\nsaid y\n--- exit 0 .*\n$/);
});
