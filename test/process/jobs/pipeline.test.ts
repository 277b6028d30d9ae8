/**
 * Tests pipeline steps that read other jobs' results, on one host. pipeline-model.test.ts tests
 * reruns.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openCoordinationForReading } from '../../../src/host/fs/open.ts';
import { readResults } from 'flockstep';
import { layout } from '../../../src/base/records/layout.ts';
import { EarlierResults } from '../../../src/jobs/pipelines/earlier-results.ts';
import { openStep } from '../../../src/jobs/pipelines/step.ts';
import { waitUntil } from '../cli-helpers.ts';
import { Shell } from '../pipeline-helpers.ts';

const HOLDING = 'echo {} >>begun; while [ {} = slow ] && [ -e hold ]; do sleep 0.2; done; echo {}';
const COPYING = 'cat {}/stdout | tee -a second';

const assertRefused = (
  shell: Shell,
  from: string,
  own: string,
  exitCode: number,
  message: RegExp,
): Promise<void> => {
  const output = join(shell.path, own);
  const options = { from: [join(shell.path, from)], gathers: false, allowsFailed: false };
  const opening = openStep(options, { output, directory: join(output, '.flockstep') });
  return assert.rejects(opening, { exitCode, message });
};

/**
 * Reruns job `a`, suspends its master as soon as it has created its view, and polls the job as a
 * downstream step would.
 */
const pollStalledRun = async (
  shell: Shell,
  line: readonly [string, string],
): Promise<EarlierResults> => {
  const output = join(shell.path, 'a');
  const directory = openCoordinationForReading(join(output, '.flockstep'));
  const results = new EarlierResults(
    { name: 'a', directory, output },
    { keyedBy: 'origin', notify: assert.fail },
  );
  const { child, ended } = shell.start(...line);
  while (!existsSync(directory.hostPath(layout.view(2))) && child.exitCode === null) await sleep(1);
  child.kill('SIGSTOP');
  try {
    // Poll repeatedly, because a silent master still counts as running for the first few seconds.
    for (let polls = 0; polls < 15 && results.activity?.kind !== 'ended'; polls += 1) {
      await sleep(1_000);
      await results.poll();
    }
  } finally {
    child.kill('SIGCONT');
  }
  assert.equal((await ended).status, 0);
  return results;
};

test('one slow item in the first step does not keep the other items from finishing the second step', async (context) => {
  const shell = new Shell(context);
  shell.write('hold');
  const first = shell.start('run --output a --workers 2', HOLDING, ':::', 'slow', 'x', 'y');
  await shell.untilLines('begun', 1);
  const second = shell.start('run --from a --output b --masters 2', COPYING);
  await shell.untilLines('second', 2);
  await waitUntil(async () => {
    let done = 0;
    for await (const { status } of readResults({ output: join(shell.path, 'b') }))
      done += Number(status === 'done');
    return done === 2;
  }, 'two results of the second step');
  assert.match((await shell.expect(0, 'status b')).stdout, /waits for a \(running\)/);
  // Retry, because a busy host can delay a master's heartbeat, and `why` then correctly reports
  // that master instead.
  await waitUntil(
    async () =>
      (await shell.expect(0, 'why b')).stdout.includes('is waiting for step "a" (running)'),
    'why to name the earlier step',
  );
  shell.remove('hold');
  assert.deepEqual([(await first.ended).status, (await second.ended).status], [0, 0]);
  assert.deepEqual(shell.lines('second'), ['slow', 'x', 'y']);
});

test('a failure two steps upstream blocks only its own group until the fix has passed through the middle step', async (context) => {
  const shell = new Shell(context);
  shell.write('rows.csv', 'who,lane\nann,1\nann,2\nbob,1\nbob,2\n');
  shell.write('bob2');
  const first = [
    'run --table rows.csv --output a --results table --retry-failed',
    '[ ! -e {who}{lane} ] && echo {lane}',
  ] as const;
  const merging = 'echo {who} $(cat {}/*/stdout) >>merged';
  await shell.expect(1, ...first);
  await shell.expect(1, 'run --from a --output b', COPYING);
  const { stderr } = await shell.expect(1, 'run --from b --group-by who --output c', merging);
  assert.match(stderr, /1 item failed in a: bob 2; 1 group \(bob\)/);
  assert.match(stderr, /^ +to retry the failed items of a: flockstep run --retry-failed /m);
  assert.deepEqual(shell.lines('merged'), ['ann 1 2']);
  await shell.expect(1, 'run --from b --group-by who --output c --allow-failed', merging);
  shell.remove('bob2');
  const stalled = await pollStalledRun(shell, first);
  assert.ok(
    !stalled.hasEnded || stalled.activity?.state?.items.failed === 0,
    'the old results are taken for final',
  );
  assert.match(
    (await shell.expect(75, 'wait c')).stderr,
    /more items may be added.*b has not read the latest run of a/s,
  );

  // Start both steps together, but delay the upstream one.
  const between = shell.start('run --output b', COPYING);
  between.child.kill('SIGSTOP');
  const last = shell.start('run --from b --group-by who --output c', merging);
  await Promise.race([once(last.child.stderr ?? assert.fail(), 'data'), last.ended]);
  last.child.kill('SIGSTOP');
  between.child.kill('SIGCONT');
  const { status } = await between.ended;
  shell.remove('a');
  last.child.kill('SIGCONT');
  assert.deepEqual([status, (await last.ended).status], [0, 0]);
  assert.match((await last.ended).stderr, /waiting for process \d+/);
  await assertRefused(shell, 'c', 'a', 2, /cycle/);
  assert.deepEqual(shell.lines('merged'), ['ann 1 2', 'bob 1', 'bob 1 2']);
});

test('if an upstream result is lost, --gather suggests --rerun changed and its exported files are preserved @mutants', async (context) => {
  const shell = new Shell(context);
  const gather = ['run --from a --gather --output b --export final', 'cat {}/*/stdout'] as const;
  await shell.expect(0, 'run --output a', 'echo {}', ':::', 'ann', 'bob');
  await shell.expect(0, ...gather);
  const names = readdirSync(join(shell.path, 'a/results'), { recursive: true, encoding: 'utf8' });
  shell.remove(`a/results/${names.find((name) => name.endsWith('.json')) ?? assert.fail()}`);
  const refused = await shell.expect(1, ...gather);
  assert.match(refused.stderr, /a has lost the results of \w+ \(.*flockstep run --rerun changed/);
  assert.doesNotMatch(refused.stderr, /--retry-failed/);
  const { stderr } = await shell.expect(1, 'results b --current --export final');
  assert.deepEqual(shell.lines('final/all/stdout'), ['ann', 'bob']);
  assert.match(stderr, /final\/all \(kept because.*a has lost the results.*E_INCOMPLETE/s);
  assert.doesNotMatch(refused.stderr + stderr, /\bmv /);
});

test('a rejected input counts as failed in every downstream step and in wait until it is removed @gate', async (context) => {
  const shell = new Shell(context);
  const first = ['run --input in --output a', 'cat {}'] as const;
  const second = ['run --from a --output b --export e --current', 'cat {}/stdout'] as const;
  const gather = ['run --from b --gather --output c', 'cat {}/*/stdout >>merged'] as const;
  for (const name of ['ann', 'bob']) shell.write(`in/${name}`, `${name}\n`);
  for (const [line, script] of [first, second]) await shell.expect(0, line, script);
  // The dangling link changes no item, so downstream steps can detect it only as a rejected input.
  symlinkSync('none', join(shell.path, 'in/cat'));
  await shell.expect(1, ...first);
  assert.match((await shell.expect(1, 'wait a')).stderr, /has refused an input \(cat: /);
  await shell.expect(75, 'wait b');
  shell.remove('in/bob');
  symlinkSync('none', join(shell.path, 'in/bob'));
  await shell.expect(1, ...first);
  assert.doesNotMatch((await shell.expect(1, ...second)).stderr, /to remove them/);
  assert.match((await shell.expect(1, ...gather)).stderr, /a has refused.*nothing is gathered/);
  assert.match(
    (await shell.expect(0, 'status c')).stdout,
    /^.*: incomplete because of an earlier step/,
  );
  await shell.expect(0, 'pause c');
  assert.match(
    (await shell.expect(0, 'status c')).stdout,
    /earlier step; `flockstep why` names it and the problem; paused/,
  );
  await shell.expect(0, 'resume c');
  await shell.expect(1, 'results b --current --export e');
  assert.deepEqual([shell.lines('e/bob/stdout'), shell.lines('merged')], [['bob'], []]);
  for (const name of ['bob', 'cat']) shell.remove(`in/${name}`);
  for (const [line, script] of [first, second, gather]) await shell.expect(0, line, script);
  assert.deepEqual([shell.lines('e/bob/stdout'), shell.lines('merged')], [[], ['ann']]);
  assert.match((await shell.expect(0, 'status c')).stdout, /^.*: done/);
});

test('--gather gives every item its own directory regardless of its name, and invalid pipelines are rejected', async (context) => {
  const shell = new Shell(context);
  const names = [
    '..',
    '.',
    '../up',
    '/',
    'a',
    'a/b',
    'a%2Fb',
    'a/stdout',
    '$(x) y',
    'n'.repeat(300),
  ];
  await shell.expect(
    0,
    'run --output a',
    'echo "$0"; echo "$0" >{out}/stdout',
    '{}',
    ':::',
    ...names,
  );
  await shell.expect(
    0,
    'run --from a --gather --output b',
    'cat {}/*/stdout >all; cat {}/*/stdout~ >files',
  );
  assert.deepEqual(
    [shell.lines('all'), shell.lines('files')],
    [names.toSorted(), names.toSorted()],
  );
  await assertRefused(shell, 'b', 'a', 2, /cycle: .*b reads a/);
  await assertRefused(shell, 'c', 'c', 2, /its own results/);
  await assertRefused(shell, 'none', 'c', 69, /none does not exist/);
  // The order matters. If the first command had started a new selection in job b despite its
  // invalid column, the last command, which reads b, would exit with 75.
  for (const [status, line, cause] of [
    [2, 'run --from a --group-by size --output b -- true', /has only these columns: 1/],
    [2, 'add b ::: more', /earlier step/],
    [1, 'run --from a --from b --output c -- true', /do not each have one item/],
  ] as const)
    assert.match((await shell.expect(status, line)).stderr, cause);
});

test('a step fails if it reads truncated upstream stdout, but not if it reads only upstream files @gate', async (context) => {
  const shell = new Shell(context);
  const first = ['seq {}; echo {} >{out}/n', ':::', '3', '100000'] as const;
  await shell.expect(0, 'run --output a --max-output 10K', ...first);
  const ofFiles = await shell.expect(
    0,
    'run --quiet --from a --output b',
    'cat {}/n >>files; readlink {}/stdout >>placeholders; cp -r {}/. {out}',
  );
  assert.equal(ofFiles.stderr, '');
  assert.deepEqual(shell.lines('files'), ['100000', '3']);
  assert.deepEqual(shell.lines('placeholders').map(existsSync), [false]);
  // The pipe hides any failure of `cat`, so flockstep itself must notice that the command read
  // truncated output.
  const counting = ['run --print --from a --gather --output c', 'cat {}/*/stdout | wc -l'] as const;
  const { stderr } = await shell.expect(1, ...counting);
  assert.match(stderr, /failed: not counted: the file stdout of 100000 in a is cut/);
  const third = await shell.expect(1, 'run --from b --output d', 'wc -c <{}/stdout~ | cat');
  assert.match(third.stderr, /failed: not counted: the file stdout~ of 100000 in b is cut/);
  await shell.expect(0, 'run --output a --rerun changed', ...first);
  assert.equal((await shell.expect(0, ...counting)).stdout, '100003\n');
});

const isRoot = process.geteuid?.() === 0;
/** In this user namespace, the root user loses its privileges but can still read this checkout. */
const AS_USER = isRoot ? 'unshare --map-user=1 --map-group=1' : '';
const fails = (line: string, cwd?: string): boolean =>
  spawnSync('sh', ['-c', line], { cwd }).status !== 0;

test('a downstream command cannot silently corrupt large upstream files', async (context) => {
  const shell = new Shell(context);
  const making = 'yes {} | head -c 2000000 >{out}/big; echo 1 >{out}/small; echo $PPID >>stamp';
  await shell.expect(0, 'run --output a', making, ':::', 'tries', 'writes', 'before');
  const stored = (): string[] =>
    readdirSync(join(shell.path, 'a/files'), { recursive: true, encoding: 'utf8' });
  const clones = !fails('cp --reflink=always stamp clone', shell.path);
  const isShared = clones ? ':' : '[ $(stat -c %h {}/big) = 2 ] || exit';

  await context.test(
    'large upstream files are unaffected by a command that modifies its reflink or copy',
    { skip: !clones && !isRoot && 'needs clones, or root' },
    async () => {
      const script = 'chmod u+w {}/big && echo no | tee {}/big {}/small && touch {}/index';
      await shell.expect(0, 'run --from a --output b', script);
      assert.ok(
        !fails(
          'for file in a/files/*/*; do sha256sum <$file | grep -q ${file##*/} || exit; done',
          shell.path,
        ),
      );
    },
  );

  await context.test(
    'modifying a large upstream file through a hard link fails the item and marks the file as damaged',
    { skip: (clones || fails(`${AS_USER} true`)) && 'needs an ordinary user, and no clones' },
    async () => {
      shell.before = `exec ${AS_USER} "$@"`;
      assert.ok(!fails('printf X 1<>$(grep -rl before a/files)', shell.path));
      // The write preserves both the file's size and its modification time.
      const script = `${isShared}; echo {/} >>ran; echo no | tee {}/big {}/small; chmod u+w {}/big
      [ {/} = tries ] || { touch -r {}/big stamp; printf X 1<>{}/big; touch -r stamp {}/big; }`;
      const { stderr } = await shell.expect(1, 'run --from a --output c', script);
      assert.match(stderr, /the file big of writes in a was changed while the command ran/);
      assert.match(stderr, /not run: the file big of before in a is damaged/);
      assert.deepEqual(shell.lines('ran'), ['tries', 'writes']);
      assert.equal(stored().filter((name) => name.endsWith('.damaged')).length, 2);
    },
  );
});

test('a running step detects that an upstream result was replaced or the upstream job was renamed', async (context) => {
  const shell = new Shell(context);
  shell.write('hold');
  await shell.expect(0, 'run --output a', 'echo old {}', ':::', 'slow', 'x');
  cpSync(join(shell.path, 'a'), join(shell.path, 'moved'), { recursive: true });
  shell.start('run --output b --workers 2', HOLDING, ':::', 'slow', 'x');
  await shell.untilLines('begun', 1);
  const line = ['run --from a --from b --output c', 'cat {}/a/stdout >>second'] as const;
  const step = shell.start(...line);
  const orphan = shell.start('run --from moved --from b --output d', 'echo {} >>third');
  await Promise.all([shell.untilLines('second', 1), shell.untilLines('third', 1)]);
  renameSync(join(shell.path, 'moved'), join(shell.path, 'elsewhere'));
  await shell.expect(0, 'run --output a --rerun all', 'echo new {}', ':::', 'slow', 'x');
  assert.equal((await orphan.ended).status, 69);
  assert.match((await orphan.ended).stderr, /moved' was removed or renamed/);
  shell.remove('hold');
  assert.equal((await step.ended).status, 75);
  await shell.expect(0, ...line);
  assert.deepEqual(
    shell.lines('second').filter((it) => it.startsWith('new')),
    ['new slow', 'new x'],
  );
});

test('later steps print in the present order of the first step’s inputs', async (context) => {
  const shell = new Shell(context);
  const printed = async (values: string): Promise<string> => {
    await shell.expect(0, `run --output a -- printf {} ::: ${values}`);
    await shell.expect(0, 'run --output b --from a', 'cat {}/stdout; printf {2}', ':::', '1', '2');
    const { stdout } = await shell.expect(0, 'run --output c --from b -k -- cat {}/stdout');
    assert.equal((await shell.expect(0, 'results c --print')).stdout, stdout);
    return stdout;
  };
  assert.equal(await printed('x y'), 'x1x2y1y2');
  assert.equal(await printed('y w x'), 'y1y2w1w2x1x2');
});
