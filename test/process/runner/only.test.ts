/** `--only` restricts `--rerun`, `--retry-failed` and `--touch` to some items. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

/** Runs a flockstep command line, and returns the lines that its commands appended to `ran`. */
const ranBy = async (
  shell: Shell,
  status: number,
  ...line: Parameters<Shell['start']>
): Promise<string[]> => {
  shell.remove('ran');
  await shell.expect(status, ...line);
  return shell.lines('ran');
};

const ONE = 'run --output one --table sheet.csv --name {sample} --makes mid/{sample}';
const FIT = 'echo {sample} >>ran; echo {dose} | tee mid/{sample}';
const SHEET = 'sample,dose\nann,1\nbob,2\ncy,3\n';
const WIDER_SHEET = 'sample,dose,batch\nann,1,may\nbob,2,may\ncy,3,june\n';

test('P-324: --only reruns a single pipeline item, and --touch --only avoids reruns after a table column is added', async (context) => {
  const shell = new Shell(context);
  const laterSteps = async (): Promise<string[]> => [
    ...(await ranBy(
      shell,
      0,
      'run --output two --from one --rerun changed',
      'echo {sample} >>ran; echo $$ {sample}',
    )),
    ...(await ranBy(
      shell,
      0,
      'run --output all --from two --gather --rerun changed',
      'echo all >>ran; ls {}',
    )),
  ];
  shell.write('sheet.csv', SHEET);
  await shell.expect(0, ONE, FIT);
  await laterSteps();
  assert.deepEqual(await ranBy(shell, 0, `${ONE} --rerun all --only ann`, FIT), ['ann']);
  assert.deepEqual(await laterSteps(), ['ann', 'all']);
  assert.equal((await shell.expect(0, 'results all --print')).stdout, 'ann\nbob\ncy\n');

  shell.write('sheet.csv', WIDER_SHEET);
  assert.match((await shell.expect(0, `${ONE} --touch`, FIT)).stderr, /0 accepted/);
  assert.deepEqual(await ranBy(shell, 0, `${ONE} --touch --only *`, FIT), []);
  assert.deepEqual(await ranBy(shell, 0, `${ONE} --rerun changed`, FIT), []);
  for (const job of ['one', 'two'])
    assert.equal(
      (await shell.expect(0, `results ${job} --columns batch`)).stdout,
      'may\nmay\njune\n',
    );
  assert.deepEqual(await laterSteps(), []);
  await shell.expect(0, 'verify one');

  shell.write('mid/bob', 'corrected\n');
  assert.match((await shell.expect(0, `${ONE} --touch`, FIT)).stderr, /1 with edited output/);
});

test('P-324: items outside --only do not run or affect the exit status', async (context) => {
  const shell = new Shell(context);
  const run = (status: number, options: string): Promise<string[]> =>
    ranBy(
      shell,
      status,
      `run --each-line list --max-attempts 1 ${options}`,
      'echo {} >>ran; [ -e ok-{} ]',
    );
  shell.write('list', 'ann\nbob\n');
  await run(1, '--quiet');
  shell.write('list', 'ann\nbob\nnew\n');
  shell.write('ok-ann');
  assert.deepEqual(await run(0, '--retry-failed --only ann'), ['ann']);
  assert.deepEqual(await run(1, '--rerun all --only b* --only #1 --masters 2'), ['ann', 'bob']);
  assert.match(
    (await shell.expect(1, 'why')).stdout,
    /to run the remaining and the failed items: flockstep run --retry-failed/,
  );
  assert.match(
    (await shell.expect(75, 'wait')).stderr,
    /flockstep run --retry-failed --masters 2 --each-line/,
  );
  assert.deepEqual(await run(1, '--quiet'), ['new']);
});

test('invalid uses of --only are rejected without modifying the job', async (context) => {
  const shell = new Shell(context);
  const files = () => readdirSync(join(shell.path, 'one'), { recursive: true });
  shell.write('sheet.csv', SHEET);
  await shell.expect(0, ONE, FIT);
  const before = files();
  for (const [options, message] of [
    ['--rerun all --only ann --only bbo', /--only bbo matches no item; the closest name is bob/],
    ['--touch --only z*', /--only 'z\*' matches no item/],
    ['--only ann', /--only requires --rerun, --retry-failed or --touch/],
  ] as const)
    assert.match((await shell.expect(2, `${ONE} ${options}`, FIT)).stderr, message);
  const preview = await shell.expect(0, `${ONE} --rerun all --only cy --dry-run`, FIT);
  assert.match(preview.stderr, /would run: cy: .*2 done, 1 would run/s);
  assert.deepEqual(files(), before);
});

test('if a rerun caused by a new table column is stopped, --touch marks all but the interrupted item as up to date', async (context) => {
  const shell = new Shell(context);
  const script = `: >mid/{sample}; echo {sample} >>ran; while [ -e hold ]; do sleep 0.1; done; echo {dose} >mid/{sample}`;
  shell.write('sheet.csv', SHEET);
  await shell.expect(0, ONE, script);
  shell.write('sheet.csv', WIDER_SHEET);
  shell.write('hold');
  shell.remove('ran');
  const running = shell.start(`${ONE} --workers 1`, script);
  await shell.untilLines('ran', 1);
  await shell.expect(0, 'stop --output one --now');
  const [, options] =
    /column batch has changed.*\n.*: flockstep run (--touch(?: --only \S+)+)/.exec(
      (await running.ended).stderr,
    ) ?? [];
  shell.remove('hold');
  assert.match((await shell.expect(0, `${ONE} ${options}`, script)).stderr, /2 accepted/);
  assert.deepEqual(await ranBy(shell, 0, ONE, script), ['ann']);
});

test('--touch marks a failed item as done when --only gives its exact name, but not when --only is a wildcard', async (context) => {
  const shell = new Shell(context);
  const [line, script] = [`${ONE} --max-attempts 1`, `[ {dose} -lt 9 ] && { ${FIT}; }`];
  shell.write('sheet.csv', 'sample,dose\nann,1\n');
  await shell.expect(0, line, script);
  shell.write('sheet.csv', 'sample,dose\nann,9\n');
  await shell.expect(1, line, script);
  shell.write('sheet.csv', 'sample,dose,batch\nann,9,may\n');
  await shell.expect(0, `${line} --touch --only *`, script);
  await shell.expect(1, line, script);
  await shell.expect(0, `${line} --touch --only ann`, script);
  await shell.expect(0, line, script);
  await shell.expect(0, 'verify one');
});

test('--touch --dry-run reports changed data files even if the command has also changed', async (context) => {
  const shell = new Shell(context);
  shell.write('ann.dat', '1');
  await shell.expect(0, 'run --makes mid/{}', 'cat {}.dat >mid/{}', ':::', 'ann');
  for (const name of ['ann.dat', 'mid/ann']) shell.write(name, 'new');
  const { stderr } = await shell.expect(
    0,
    'run --makes mid/{} --touch --dry-run',
    'cat {}.dat >mid/{} #',
    ':::',
    'ann',
  );
  assert.match(stderr, /the command has changed; ann.dat has changed; mid\/ann has changed/);
});

test('a run with --only still reports other outdated results, and a --with change does not hide an edited input', async (context) => {
  const shell = new Shell(context);
  const line = 'run --input in --with ref';
  for (const name of ['in/a', 'in/b', 'ref']) shell.write(name, name);
  await shell.expect(0, line, 'cat {}');
  const restricted = await shell.expect(0, `${line} --rerun all --only a`, 'cat {} #');
  assert.match(restricted.stderr, /1 result is outdated: b /);
  for (const name of ['in/b', 'ref']) shell.write(name, 'new');
  const { stderr } = await shell.expect(0, `${line} --touch --only * --dry-run`, 'cat {} #');
  assert.match(
    stderr,
    /accept: a: a file or directory passed to --with has changed\n.*accept: b: its input has changed/,
  );
});

test('flockstep results omits a result whose output a failed attempt overwrote, even if the table has an "id" column', async (context) => {
  const shell = new Shell(context);
  const line = 'run --table sheet.csv --name {id} --makes mid/{id} --max-attempts 1';
  for (const [status, options, sheet] of [
    [0, '', 'id,n\na,1\nb,1\n'],
    [1, '', 'id,n\na,1\nb,2\n'],
    [0, ' --touch --only a', 'id,n,note\na,1,x\nb,2,x\n'],
  ] as const) {
    shell.write('sheet.csv', sheet);
    await shell.expect(status, line + options, 'echo {n} >mid/{id}; [ {n} = 1 ]');
  }
  assert.equal((await shell.expect(0, 'results --columns input,state')).stdout, 'a\tup-to-date\n');
});

test('if both a table row and a --with path have changed, both are reported as reasons why the result is outdated', async (context) => {
  const shell = new Shell(context);
  const line = `${ONE} --with ref`;
  const preview = async () =>
    (await shell.expect(0, `${line} --touch --only ann --dry-run`, FIT)).stderr;
  shell.write('sheet.csv', SHEET);
  shell.write('ref', 'old');
  await shell.expect(0, line, FIT);
  shell.write('sheet.csv', WIDER_SHEET);
  assert.match(await preview(), /column batch has changed\n/);
  shell.write('ref', 'newer');
  const bothReasons = /column batch has changed; a file or directory passed to --with has changed/;
  assert.match(await preview(), bothReasons);
  assert.match((await shell.expect(0, line, FIT)).stderr, bothReasons);
});
