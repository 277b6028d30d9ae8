/** Exit status 0 means that every selected result is up to date. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { appendFileSync, chmodSync, copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { openJob } from '../../../src/library/api/job/open.ts';
import { Shell } from '../pipeline-helpers.ts';
import { setUp } from '../submit-fixture.ts';

const FIT = 'run --output one -- sh fit {} :::';

const writeFit = (shell: Shell, body: string): void =>
  shell.write('fit', `echo $1 >>ran\n${body}\n`);

/** A finished job whose script has since been edited. */
const editedJob = async (context: TestContext, items = 'a b'): Promise<Shell> => {
  const shell = new Shell(context);
  writeFit(shell, 'echo old $1');
  await shell.expect(0, `${FIT} ${items}`);
  writeFit(shell, 'echo new $1');
  shell.remove('ran');
  return shell;
};

/** The arguments of the command that follows `label` in a message. */
const advised = (text: string, label: string): string =>
  new RegExp(`^ +${label}[^:]*: flockstep (.*)$`, 'm').exec(text)?.[1]?.replaceAll("'", '') ??
  assert.fail(`no advice "${label}" in:\n${text}`);

test('a run does the new work, fails for the old results, and its advice settles that', async (context) => {
  const shell = await editedJob(context);
  const notify = 'run --notify echo\t$FLOCKSTEP_EVENT:$FLOCKSTEP_EXIT>>event';
  await shell.expect(1, `${FIT} a b`.replace('run', notify));
  assert.deepEqual(shell.lines('event'), ['outdated:1']);
  const { stderr } = await shell.expect(1, `${FIT} a b c`);
  assert.deepEqual(shell.lines('ran'), ['c']);
  const lastLines = stderr.slice(stderr.indexOf('not up to date'));
  assert.match(lastLines, /2 results are outdated: a, b \(fit has changed\) \[E_OUTDATED\]/);
  assert.match(advised(lastLines, 'to keep'), /^run --touch/);
  const rerun = await shell.expect(0, advised(lastLines, 'to rerun'));
  assert.match(rerun.stderr, /rerunning because fit has changed/);
  await shell.expect(0, `${FIT} a b c`);
  assert.deepEqual(shell.lines('ran'), ['a', 'b', 'c']);
});

test('no reading command calls an outdated job finished', async (context) => {
  const shell = await editedJob(context);
  assert.match((await shell.expect(1, 'status one --json')).stdout, /"state":"outdated"/);
  assert.doesNotMatch((await shell.expect(1, 'why one')).stdout, /finished/);
  const { stderr } = await shell.expect(1, 'wait one');
  const { exitCode, error } = await (await openJob(join(shell.path, 'one'))).wait();
  assert.deepEqual([exitCode, error?.code], [1, 'E_OUTDATED']);
  await shell.expect(0, advised(stderr, 'to keep'));
  for (const reader of ['status', 'why', 'wait']) await shell.expect(0, `${reader} one`);
  assert.deepEqual(shell.lines('ran'), []);
});

test('the advice for many items names none of them, and one command settles several causes', async (context) => {
  const shell = new Shell(context);
  const items = Array.from({ length: 60 }, (_, at) => `item${at}`);
  const line = `run --makes out/{} -- cp in/{} out/{} ::: ${items.join(' ')} same`;
  for (const item of [...items, 'same']) shell.write(`in/${item}`, 'old');
  await shell.expect(0, line);
  for (const item of items.slice(1)) shell.write(`in/${item}`, 'new');
  shell.remove('out/item0');
  const { stderr } = await shell.expect(1, line);
  const lastLines = stderr.slice(stderr.indexOf('not up to date'));
  assert.match(lastLines, /out\/item0 is missing\); 59 more for other reasons/);
  assert.doesNotMatch(advised(lastLines, 'to rerun'), /--only/);
  assert.match(advised(lastLines, 'to keep'), /^run --touch --only \* /);
  await shell.expect(0, advised(lastLines, 'to rerun'));
  await shell.expect(0, line);
});

test('with --only, only the named items decide the exit status', async (context) => {
  const shell = await editedJob(context);
  const only = (options: string): string => `${FIT} a b`.replace('run', `run ${options}`);
  await shell.expect(0, only('--only a --rerun changed'));
  const { stderr } = await shell.expect(1, only('--only b --retry-failed'));
  await shell.expect(0, advised(stderr.slice(stderr.indexOf('not up to date')), 'to keep'));
  await shell.expect(0, `${FIT} a b`);
  assert.deepEqual(shell.lines('ran'), ['a']);
});

test('a file that is edited after an item has read it fails the same run', async (context) => {
  const shell = new Shell(context);
  shell.write('a', 'old');
  shell.write('b', 'old');
  shell.write('fit', 'cat $1; [ $1 = a ] || echo new >"$(echo A | tr A a)"');
  const { stderr } = await shell.expect(1, 'run --workers 1 -- sh fit {} ::: a b');
  assert.match(stderr, /1 result is outdated: a \(a has changed\) \[E_OUTDATED\]/);
});

test('a command that edits its own input file does not fail the run', async (context) => {
  const shell = new Shell(context);
  shell.write('in/a', 'old\n');
  await shell.expect(0, 'run --input in', 'echo more >>"$1"', 'sh', '{}');
});

test('every master of a run exits with its verdict, and only root prints it', async (context) => {
  const shell = await editedJob(context);
  const masters = [0, 1].map(
    (rank) =>
      shell.start(`${FIT} a b`.replace('run', `master --size 2 --rank ${rank} --run-id r`)).ended,
  );
  const ends = await Promise.all(masters);
  assert.deepEqual(
    ends.map(({ status, stderr }) => [status, /E_OUTDATED/.test(stderr)]),
    [
      [1, true],
      [1, false],
    ],
  );
});

test('a plain run retries a failed item once its command has changed', async (context) => {
  const shell = new Shell(context);
  const line = `${FIT} a`.replace('run', 'run --max-attempts 1');
  writeFit(shell, 'exit 3');
  await shell.expect(1, line);
  await shell.expect(1, line);
  assert.deepEqual(shell.lines('ran'), ['a']);
  writeFit(shell, 'true');
  assert.match((await shell.expect(0, line.replace('run', 'run --dry-run'))).stderr, /1 would run/);
  await shell.expect(0, line);
  assert.deepEqual(shell.lines('ran'), ['a', 'a']);
});

test('a changed compiled program in PATH is reported, and a changed script there fails', async (context) => {
  const shell = new Shell(context);
  const at = (name: string): string => join(shell.path, name);
  mkdirSync(at('bin'));
  copyFileSync('/bin/sh', at('bin/tool'));
  shell.write('bin/script', '#!/bin/sh\necho $1 >>ran\n');
  chmodSync(at('bin/script'), 0o755);
  shell.before = `PATH=${at('bin')}:$PATH`;
  const line = 'run -- tool -c script ::: a';
  await shell.expect(0, line);
  appendFileSync(at('bin/tool'), 'another build');
  assert.match((await shell.expect(0, line)).stderr, /warning: .*\(tool has changed\)/);
  shell.before = undefined;
  await shell.expect(0, 'wait');
  shell.before = `PATH=${at('bin')}:$PATH`;
  assert.equal(shell.lines('ran').length, 1);
  await shell.expect(0, line.replace('run', 'run --rerun changed'));
  assert.equal(shell.lines('ran').length, 2);
  appendFileSync(at('bin/script'), '# edited\n');
  await shell.expect(1, line);
  shell.before = undefined;
  await shell.expect(1, 'wait');
});

test('a program that --setup builds is compared although nothing is left to run', async (context) => {
  const shell = new Shell(context);
  shell.write('build', 'cp source program');
  shell.write('source', 'echo old');
  const line = 'run --setup .\t./build -- sh program ::: a';
  await shell.expect(0, line);
  await shell.expect(0, line);
  shell.write('source', 'echo new');
  assert.match((await shell.expect(1, line)).stderr, /program has changed/);
});

test('--touch --only accepts deleted output, and a later step is not rerun', async (context) => {
  const shell = new Shell(context);
  const first = 'run --output one --makes big/{} -- cp data big/{} ::: a b';
  const second = ['run --output two --from one', 'echo {} >>ran'] as const;
  shell.write('data', 'x');
  await shell.expect(0, first);
  await shell.expect(0, ...second);
  shell.remove('big/a');
  shell.remove('ran');
  const { stderr } = await shell.expect(1, first);
  await shell.expect(0, first.replace('run', 'run --touch'));
  await shell.expect(1, first);
  await shell.expect(0, advised(stderr, 'to do without'));
  await shell.expect(0, first.replace('run', 'run --rerun changed'));
  await shell.expect(0, ...second);
  assert.deepEqual([shell.lines('ran'), existsSync(join(shell.path, 'big/a'))], [[], false]);
  shell.remove('big/b');
  await shell.expect(1, first);
});

for (const [link, script, expected] of [
  ['--from one', 'cat {}/stdout >>read', ['new c']],
  ['--from one --gather --allow-failed', 'cat {}/*/stdout >>read', []],
  ['--with all=one', 'cat {all}/*/stdout >>read; : {}', []],
] as const)
  test(`a step with ${link} reads no outdated result, and fails until there is none`, async (context) => {
    const shell = await editedJob(context);
    const values = link.startsWith('--with') ? [':::', 'x'] : [];
    const step = [`run --output two ${link}`, script, ...values] as const;
    await shell.expect(1, `${FIT} a b c`);
    const { stderr } = await shell.expect(1, ...step);
    assert.deepEqual(shell.lines('read'), expected);
    assert.match(stderr, /in the earlier step 'one', 2 results are outdated.*E_OUTDATED/);
    await shell.expect(
      1,
      'run --output three --from two --gather --allow-failed',
      'echo >>gathered',
    );
    assert.deepEqual(shell.lines('gathered'), []);
    await shell.expect(0, advised(stderr, 'to rerun'));
    await shell.expect(0, ...step);
    assert.deepEqual(shell.lines('read'), ['new a', 'new b', 'new c']);
  });

test("a step is outdated by an earlier step's variable, unless it has its own value", async (context) => {
  const shell = new Shell(context);
  const unaware = ['run --output two --from one', 'cat {}/stdout'] as const;
  shell.before = 'export RATE=1';
  await shell.expect(0, 'run --output one', 'echo {} $RATE', ':::', 'a');
  await shell.expect(0, ...unaware);
  shell.before = 'export RATE=2';
  assert.match((await shell.expect(1, ...unaware)).stderr, /\$RATE has changed/);
  await shell.expect(1, 'results two --print');
  await shell.expect(0, 'run --output three --from two', 'echo {} $RATE');
  await shell.expect(0, 'results three --print');
});

test('after an edit is undone, only the items that a step has left out fail the next', async (context) => {
  const shell = new Shell(context);
  const [two, three] = ['run --output two --from one -- true {}', 'run --output three --from two'];
  const failWhileEdited = async (): Promise<void> => {
    writeFit(shell, 'echo new $1');
    await shell.expect(1, two);
    writeFit(shell, 'echo old $1');
  };
  writeFit(shell, 'echo old $1');
  await shell.expect(0, `${FIT} a`);
  await shell.expect(0, two);
  await failWhileEdited();
  await shell.expect(0, three, 'true {}');
  await shell.expect(
    0,
    advised((await shell.expect(1, 'results two --csv')).stderr, 'to complete'),
  );
  await shell.expect(0, 'results two --csv');
  await shell.expect(0, `${FIT} a b`);
  await failWhileEdited();
  await shell.expect(0, advised((await shell.expect(1, three, 'true {}')).stderr, 'to update two'));
  await shell.expect(0, three, 'true {}');
});

test('a run succeeds if a new item restores the lost file of another', async (context) => {
  const shell = new Shell(context);
  const line = ['run --output one', 'echo same >{out}/file; : {}', ':::'] as const;
  await shell.expect(0, ...line, 'a');
  const digest = hash('sha256', 'same\n');
  shell.remove(`one/files/${digest.slice(0, 2)}/${digest}`);
  await shell.expect(1, ...line, 'a');
  await shell.expect(0, ...line, 'a', 'b');
});

test('submit reports an outdated job although it has nothing to run', async (context) => {
  const { run, call, lines } = setUp(context);
  run('echo "echo old" >fit');
  await call('flockstep run -- sh fit ::: a');
  run('echo "echo new" >fit');
  const { stderr } = await call('flockstep submit --time 1h -- sh fit ::: a', 1);
  assert.equal(stderr.match(/to rerun it: flockstep submit --rerun changed/g)?.length, 1, stderr);
  assert.match((await call('flockstep wait', 1)).stderr, /E_OUTDATED/);
  assert.deepEqual(lines('submitted'), []);
});

test('a rebuilt index beside a shared file outdates its readers, but not the indexers', async (context) => {
  const shell = new Shell(context);
  const index = (kind: string, status: number) =>
    shell.expect(status, `run --output ${kind} -- sh index ref/genome.fa ::: ${kind}`);
  const align = (status: number) => shell.expect(status, 'run -- sh align ref/genome.fa ::: a');
  shell.write('ref/genome.fa', 'ACGT');
  shell.write('index', 'echo $$ >$1.$2');
  shell.write('align', 'cat $1.bwt');
  await index('bwt', 0);
  await align(0);
  await index('fai', 0);
  await align(0);
  shell.write('ref/genome.fa.bwt', 'rebuilt');
  assert.match((await align(1)).stderr, /ref\/genome\.fa\.bwt has changed/);
  await index('fai', 0);
});

test('a command that is pasted into a shell without its variable is refused', async (context) => {
  const shell = new Shell(context);
  const line = ['echo {} $GAIN >>ran', ':::', 'a'] as const;
  shell.before = 'export GAIN=2';
  await shell.expect(0, 'run', ...line);
  shell.before = 'unset GAIN';
  for (const option of ['', ' --rerun changed', ' --touch', ' --dry-run'])
    assert.match((await shell.expect(2, `run${option}`, ...line)).stderr, /reads \$GAIN/);
  await shell.expect(0, 'results --csv');
  await shell.expect(0, 'run --rerun all', ...line);
  await shell.expect(0, 'run', ...line);
  assert.deepEqual(shell.lines('ran'), ['a', 'a 2']);
});

test('results lists rows in the order of the last run, with their own numbers and fields', async (context) => {
  const shell = new Shell(context);
  for (const values of ['1 3', '1 2 3'])
    await shell.expect(0, 'run', 'echo \'{"y": {}}\'', ':::', ...values.split(' '));
  const { stdout } = await shell.expect(0, 'results --csv --columns 1,y');
  assert.equal(stdout, '1,y\r\n1,1\r\n2,2\r\n3,3\r\n');
});

test('a run gives no reason for a rerun if only an unselected result is outdated', async (context) => {
  const shell = new Shell(context);
  const steps = async (first: string, second: string, values: string): Promise<string> => {
    await shell.expect(0, `run --rerun changed --output a -- echo ${first} ::: ${values}`);
    const line = `run --rerun changed --output b --from a -- echo ${second}`;
    return (await shell.expect(0, line)).stderr;
  };
  await steps('old', 'old', 'x');
  // This replaces the second step's item, which stays in its ledger with the old command.
  await steps('new', 'old', 'x');
  assert.match(await steps('new', 'new', 'x'), /rerunning because the command has changed/);
  assert.doesNotMatch(await steps('new', 'new', 'x y'), /rerunning/);
});
