/** `run --touch` accepts outdated and edited results, and adopts output that another tool has made. */
import assert from 'node:assert/strict';
import { appendFileSync, chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { shimForSuite, shimMissing } from '../../fault/shim.ts';
import { amount } from '../../support/long.ts';
import { flockstep } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';
import { Shell } from '../pipeline-helpers.ts';

type Line = Parameters<Shell['start']>;

/** Runs a flockstep command line, and returns the items that its commands logged in `ran`. */
const ranBy = async (shell: Shell, ...line: Line): Promise<string[]> => {
  shell.remove('ran');
  await shell.expect(0, ...line);
  return shell.lines('ran');
};

/**
 * Runs a command line with --touch, and returns the numbers of accepted, adopted and untouched
 * items.
 */
const touch = async (shell: Shell, line: string, ...rest: string[]): Promise<number[]> => {
  shell.remove('ran');
  const touching = line.replace('run', 'run --touch --json');
  const { stdout } = await shell.expect(0, touching, ...rest);
  assert.deepEqual(shell.lines('ran'), [], 'no command runs');
  const { accepted, adopted, untouched } = JSON.parse(stdout) as Record<string, number>;
  return [accepted!, adopted!, untouched!];
};

/** The rows that `results` writes, also for a job that is unfinished or outdated. */
const rowsOf = async (shell: Shell, line: string): Promise<Record<string, unknown>[]> =>
  (await command([...line.split(' '), '--jsonl'], { cwd: shell.path })).stdout
    .trim()
    .split('\n')
    .map((row) => JSON.parse(row) as Record<string, unknown>);

const ONE = 'run --output one --input in --makes text/{/} -- ./clean.sh {} text/{/} {out}';
const TWO = 'run --output two --from one --rerun changed';
const COUNT = 'echo {/} >>ran';
const again = (line: string, what = 'changed'): string =>
  line.replace('run', `run --rerun ${what}`);

const twoSteps = async (shell: Shell, first = ONE): Promise<void> => {
  for (const name of ['a', 'b']) shell.write(`in/${name}`, `teh ${name}\n`);
  shell.write('clean.sh', '#!/bin/sh\necho ${1##*/} >>ran; cp $1 $2; seq 9000; echo kept >$3/f\n');
  chmodSync(join(shell.path, 'clean.sh'), 0o755);
  assert.deepEqual(await ranBy(shell, first), ['a', 'b']);
  assert.deepEqual(await ranBy(shell, TWO, COUNT), ['a', 'b']);
};

test('--touch keeps a manually edited output, and the downstream step reruns that item @gate', async (context) => {
  const shell = new Shell(context);
  await twoSteps(shell);
  shell.write('text/a', 'the a\n');
  for (const line of [ONE, 'results one --csv'])
    assert.match((await shell.expect(1, line)).stderr, /edited.*--rerun changed.*--touch/s);
  for (const line of ['results two --csv', 'why two']) {
    const { stdout, stderr } = await shell.expect(1, line);
    assert.match(
      (stdout + stderr).replaceAll(/\s+/g, ' '),
      /flockstep run --touch --only a .*--output one/,
      line,
    );
  }
  const preview = await shell.expect(0, ONE.replace('run', 'run --touch --dry-run'));
  assert.match(preview.stderr, /would accept: a: text\/a has changed/);
  assert.deepEqual(await touch(shell, ONE), [1, 0, 1]);
  assert.deepEqual(await touch(shell, ONE), [0, 0, 2]);
  assert.deepEqual(await ranBy(shell, again(ONE)), []);
  assert.deepEqual(shell.lines('text/a'), ['the a']);
  assert.deepEqual(await ranBy(shell, TWO, COUNT), ['a']);
  await shell.expect(0, 'verify one');

  await shell.expect(0, again(ONE, 'all --clean'));
  assert.deepEqual(readdirSync(join(shell.path, 'text')).toSorted(), ['a', 'a.yours', 'b']);
  assert.deepEqual(shell.lines('text/a.yours'), ['the a']);
});

test('--touch is never suggested without --only when an upstream result was replaced', async (context) => {
  const shell = new Shell(context);
  const runFirst = (factor: number) => {
    shell.write('t.csv', `name,k\nann,${factor}\n`);
    const line = 'run --output one --table t.csv --name {name} --makes text/{name}';
    return shell.expect(0, line, 'echo {k} >text/{name}');
  };
  await runFirst(1);
  await shell.expect(0, TWO, 'cat text/{name}');
  await runFirst(22);
  for (const reader of ['results', 'why']) {
    const { stdout, stderr } = await shell.start(`${reader} two`).ended;
    assert.match(stdout + stderr, /text\/ann has changed/, reader);
    assert.doesNotMatch(stdout + stderr, /--touch(?! --only ann )/, reader);
  }
});

test('after --touch accepts an edited script, neither step reruns until the script changes again @gate', async (context) => {
  const shell = new Shell(context);
  await twoSteps(shell);
  const printed = (await shell.expect(0, 'results one --print')).stdout;
  appendFileSync(join(shell.path, 'clean.sh'), '# a comment\n');
  for (const line of [ONE, 'results one --csv'])
    assert.match((await shell.expect(1, line)).stderr, /has changed.*--rerun changed.*--touch/s);
  assert.deepEqual(await touch(shell, ONE), [2, 0, 0]);
  assert.deepEqual(await ranBy(shell, again(ONE)), []);
  assert.deepEqual(await ranBy(shell, TWO, COUNT), []);
  await shell.expect(0, 'gc one --replaced --yes');
  await shell.expect(0, 'verify one');
  assert.equal((await shell.expect(0, 'results one --print')).stdout, printed);

  appendFileSync(join(shell.path, 'clean.sh'), 'echo more\n');
  assert.deepEqual(await ranBy(shell, again(ONE)), ['a', 'b']);

  shell.write('in/a', 'other\n');
  assert.deepEqual(
    await touch(shell, ONE),
    [0, 0, 2],
    'the output of the old input is not adopted',
  );
});

test('--touch accepts a changed command for every input type and result format', async (context) => {
  for (const [flags, ...values] of [
    ['--results table', ':::', 'a', 'b'],
    ['--each-line list'],
    ['--table rows.csv'],
  ] as [string, ...string[]][]) {
    const shell = new Shell(context);
    shell.write('list', 'a\nb\n');
    shell.write('rows.csv', 'value\na\nb\n');
    const [line, value] = [`run ${flags}`, flags.includes('csv') ? '{value}' : '{}'];
    const script = `echo ${value} | tee -a ran`;
    await shell.expect(0, line, script, ...values);
    assert.deepEqual(await touch(shell, line, `${script} # new`, ...values), [2, 0, 0], flags);
    assert.deepEqual(await ranBy(shell, again(line), `${script} # new`, ...values), []);
    assert.equal((await shell.expect(0, 'results --print')).stdout, 'a\nb\n');
    await shell.expect(0, 'verify');
  }
});

test('a glob adopts a failed item only if its output has changed since the attempt', async (context) => {
  const shell = new Shell(context);
  const line = 'run --max-attempts 1 --makes out/{} -- sh fail.sh {} ::: ann bob cy dee';
  shell.write(
    'fail.sh',
    'case $1 in cy) ;; dee) cp -p fail.sh out/dee ;; *) echo half >out/$1; esac; exit 1',
  );
  await shell.expect(1, line);
  // A copy of the project has other inodes and timestamps.
  shell.remove('out/ann');
  shell.write('out/ann', 'half\n');
  for (const name of ['bob', 'cy']) shell.write(`out/${name}`, 'full\n');
  assert.deepEqual(await touch(shell, line.replace('run', 'run --only *')), [0, 2, 2]);
  assert.deepEqual(await touch(shell, line.replace('run', 'run --only ann')), [0, 1, 0]);
});

test('--touch adopts existing output unless a failed attempt wrote it @gate', async (context) => {
  const shell = new Shell(context);
  const line = 'run --output one --input in --max-attempts 1 --makes text/{/}';
  const script = 'echo {/} >>ran; echo new >text/{/}; [ {/} != half ]';
  for (const name of ['old', 'same', 'absent']) shell.write(`in/${name}`, name);
  shell.write('text/old', 'old\n');
  shell.write('text/same', 'new\n');
  await shell.expect(0, `${line} --touch --dry-run`, script);
  assert.ok(!readdirSync(shell.path).includes('one'), 'a dry run creates no job');
  assert.deepEqual(await touch(shell, line, script), [0, 2, 1]);
  const [old] = (await rowsOf(shell, 'results one')).filter(({ input }) => input === 'old');
  assert.deepEqual([old?.['exit'], old?.['duration'], old?.['cause']], [null, null, 'adopted']);
  assert.match(
    (await shell.expect(1, 'why one')).stdout,
    /accepted existing output files for 2 items/,
  );
  assert.deepEqual(await ranBy(shell, line, script), ['absent']);
  assert.deepEqual(await ranBy(shell, TWO, COUNT), ['absent', 'old', 'same']);
  await shell.expect(0, 'verify one');

  await shell.expect(0, again(line, 'all --clean'), script);
  assert.deepEqual(shell.lines('text/old.yours'), ['old']);
  assert.equal(readdirSync(join(shell.path, 'text')).length, 4);

  shell.write('in/half', 'first');
  await shell.expect(1, line, script);
  assert.deepEqual(await touch(shell, line, script), [0, 0, 4]);
  // Changing the content makes the input a new item, which has never been attempted.
  shell.write('in/half', 'second');
  assert.deepEqual(await touch(shell, line, script), [0, 0, 4]);
});

test('--touch does not accept output produced from a different version of the input', async (context) => {
  for (const makes of [' --makes text/{}', '']) {
    const shell = new Shell(context);
    const line = 'run --with reference --max-attempts 1';
    const rest = ['cp reference text/{}; grep -q good reference', ':::', 'a'] as const;
    shell.write('reference', 'good');
    await shell.expect(0, `${line} --makes text/{}`, ...rest);
    shell.write('reference', 'wrong');
    await shell.expect(1, line + makes, ...rest);
    shell.write('reference', 'good');
    assert.deepEqual(await touch(shell, `${line} --makes text/{}`, ...rest), [0, 0, 1]);
  }
});

test('--touch fails without modifying the job if it cannot determine the current state', async (context) => {
  const shell = new Shell(context);
  const script = 'echo {} >>ran; until [ -e go ]; do sleep 0.1; done';
  const refusal = async (status: number, line: string): Promise<string> =>
    (await shell.expect(status, line, `${script} # new`, ':::', 'a')).stderr;
  assert.match(await refusal(2, 'run --touch'), /found no job.*--makes/);
  const running = shell.start('run --makes ran --makes go', script, ':::', 'a');
  await shell.untilLines('ran', 1);
  assert.match(await refusal(69, 'run --touch'), /while it is running/);
  shell.write('go');
  await running.ended;

  for (const flag of ['--rerun all', '--watch', '--feedback'])
    assert.match(await refusal(2, `run --touch ${flag}`), /--touch cannot be used with/);
  for (const name of ['explore', 'submit', 'master'])
    assert.match(
      await refusal(2, `${name} --touch`),
      /has no such option; use `flockstep run --touch`/,
    );
  const { stderr } = await shell.expect(2, 'run --touch --setup >set -- provided-tool {} ::: a');
  assert.match(
    stderr,
    /version of 'provided-tool', because that program is available only after --setup/,
  );
  assert.ok(!readdirSync(shell.path).includes('set'));
  assert.deepEqual(await touch(shell, 'run --makes ran --makes go', script, ':::', 'a'), [0, 0, 1]);
});

describe('a kill during --touch', { skip: shimMissing }, () => {
  const shim = shimForSuite();

  for (const isNamed of [false, true])
    test(`a killed --touch leaves each item either unchanged or fully accepted${isNamed ? ', with --only' : ''}`, async (context) => {
      const stride = amount('FLOCKSTEP_KILL_STRIDE', 37, 1);
      const line = 'run --output job --input in --makes text/{/}';
      const script = 'echo {/} >>ran; echo {/} | tee text/{/}; echo kept >{out}/f';
      const changed = `${script} # new`;
      const leftToDo = new Set<number>();
      for (let call = 1, isKilled = true; isKilled; call += stride) {
        const shell = new Shell(context);
        for (const name of ['a', 'b']) shell.write(`in/${name}`, name);
        await shell.expect(0, line, script);
        for (const name of ['text/a', 'text/c', 'in/c']) shell.write(name, 'mine\n');
        if (isNamed) shell.write('in/b', 'edited');
        const touching = isNamed ? `${line} --only *` : line;
        shim.set([`change kill after ${call} ${shell.path}/job/`]);
        const words = [...touching.split(' '), '--touch', '--', 'sh', '-c', changed];
        const options = { cwd: shell.path, environment: shim.environment };
        isKilled = (await flockstep(context, words, options).ended).status !== 0;

        const rows = await rowsOf(shell, 'results job --all');
        const current = rows.filter((row) => row['current'] === 'yes').length;
        const [accepted = 0, adopted = 0] = await touch(shell, touching, changed);
        leftToDo.add(accepted + adopted);
        assert.ok(accepted + adopted + current >= 3, `call ${call}: ${JSON.stringify(rows)}`);
        assert.deepEqual(await ranBy(shell, again(line), changed), [], `call ${call}`);
        assert.equal((await shell.expect(0, 'results job --print')).stdout, 'a\nb\n');
        assert.deepEqual([...shell.lines('text/a'), ...shell.lines('text/c')], ['mine', 'mine']);
        await shell.expect(0, 'verify job');
      }
      assert.ok(leftToDo.has(0) && leftToDo.has(3), 'kills fall before and after the change');
    });
});

test('--touch is suggested for an outdated result, but not for a failed item, which just runs again', async (context) => {
  const shell = new Shell(context);
  const run = (status: number) => shell.expect(status, 'run', 'grep ok {}', ':::', 'ann', 'bob');
  shell.write('ann', 'bad');
  shell.write('bob', 'ok');
  await run(1);
  shell.write('ann', 'ok');
  assert.doesNotMatch((await shell.start('why').ended).stdout, /--touch/);
  await run(0);
  shell.write('bob', 'ok too');
  assert.match((await shell.expect(1, 'why')).stdout, /--rerun changed.*--touch/s);
  assert.match((await run(1)).stderr, /--rerun changed.*--touch/s);
});
