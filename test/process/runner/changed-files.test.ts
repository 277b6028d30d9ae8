/** Tests that a result becomes outdated when the program or files that produced it change. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openHost, readResults, runMaster } from 'flockstep';
import { command as inProcess } from '../../support/command.ts';
import { askUntil, flockstep, makeFixture } from '../cli-helpers.ts';
import { Shell } from '../pipeline-helpers.ts';

const jobOn = (t: TestContext) => {
  const { path: cwd } = makeFixture(t, 0);
  const write = (name: string, text: string): void =>
    fs.writeFileSync(join(cwd, name), text, { mode: 0o755 });
  /**
   * Runs flockstep, which must exit with `status`. The result's `ran` field has the lines that the
   * commands appended to the file `ran`.
   */
  const expect = async (status: number, ...words: string[]) => {
    write('ran', '');
    const ended = await inProcess(words, { cwd });
    assert.equal(ended.status, status, ended.stderr);
    const ran = fs.readFileSync(join(cwd, 'ran'), 'utf8').trim().split('\n').toSorted().join(' ');
    return { ...ended, ran };
  };
  return { cwd, write, expect, call: (...words: string[]) => expect(0, ...words) };
};

test('--rerun changed finds exactly the items that ran another version of a program', async (t) => {
  const { cwd, write, call, expect } = jobOn(t);
  // Item 2 edits the program, and item 4 reverts the edit. Without the sleep, several items would
  // share one check of the program's version.
  const version = (name: string): string =>
    `#!/bin/sh\necho $1 >>ran; echo ${name}; sleep 0.15\n[ -e next-$1 ] && mv next-$1 work.sh\nexit 0\n`;
  write('work.sh', version('first'));
  write('next-2', version('edited'));
  write('next-4', version('first'));
  const run = (status: number, ...more: string[]) =>
    expect(
      status,
      ...['run', '--workers', '1', ...more],
      ...['--', './work.sh', ':::', '1', '2', '3', '4', '5'],
    );
  const { stderr } = await run(1);
  assert.equal(stderr.match(/\.\/work\.sh changed during the run/g)?.length, 1, stderr);
  assert.doesNotMatch(stderr, /finished item/);

  write('work.sh', version('edited'));
  const kept = await run(0, '--dry-run', '--rerun', 'changed');
  assert.deepEqual(kept.stdout.match(/\d/g), ['1', '2', '4', '5'], 'item 3 has run this version');

  write('work.sh', version('first'));
  assert.match((await run(1, '--quiet')).stderr, /3 results are outdated: .*work\.sh has changed/);
  assert.equal((await run(0, '--rerun', 'changed')).ran, '2 3 4');
  assert.doesNotMatch((await call('why')).stdout, /changed/);
  const lines = [];
  for await (const { lastLine } of readResults({ output: join(cwd, 'flockstep-out') }))
    lines.push(lastLine);
  assert.deepEqual(lines, Array(5).fill('first'));
});

test('a helper that a script gains during a run is compared, by runs and reading commands', async (t) => {
  const { write, call, expect } = jobOn(t);
  // Item 1 replaces the script. It finds the new text by a pattern, which names no helper.
  write('work.sh', '#!/bin/sh\necho $1 >>ran; sleep 0.15; mv ne?t work.sh\n');
  write('next', '#!/bin/sh\necho $1 >>ran; . ./helper.sh; echo $value\n');
  write('helper.sh', 'value=old\n');
  const run = (status: number, ...more: string[]) =>
    expect(status, 'run', '--workers', '1', ...more, '--', './work.sh', ':::', '1', '2', '3');
  const states = async (): Promise<string[]> =>
    (await call('results', '--columns', 'state')).stdout.trim().split('\n');
  await run(1);
  assert.deepEqual(await states(), ['outdated', 'up-to-date', 'up-to-date']);

  write('helper.sh', 'value=edited\n');
  assert.deepEqual(await states(), ['outdated', 'outdated', 'outdated']);
  const { ran, stdout } = await run(0, '--rerun', 'changed', '--print');
  assert.equal(ran, '1 2 3');
  assert.equal(stdout, 'edited\n'.repeat(3));
});

test("editing a file named in a table row after the command exits makes that row's result outdated", async (t) => {
  const { cwd, write, call, expect } = jobOn(t);
  for (const name of ['a', 'b', 'c', 'd']) write(`${name}.dat`, name === 'd' ? '' : 'old');
  write('sheet.csv', 'from,to\na.dat,a.out\nb.dat,b.out\nc.dat,c.out\nd.dat,d.out\n');
  const script = 'echo {from} >>ran; cp {from} {to}; test -s {from}';
  const words = (...more: string[]) => [
    ...['run', '--table', 'sheet.csv', '--max-attempts', '1', ...more],
    ...['--', 'sh', '-c', script],
  ];
  assert.equal((await inProcess(words(), { cwd })).status, 1);
  write('a.dat', 'new');
  fs.utimesSync(join(cwd, 'a.dat'), 1e9, 1e9);
  fs.chmodSync(join(cwd, 'b.dat'), 0o600);
  fs.rmSync(join(cwd, 'c.dat'));
  write('d.dat', 'corrected');
  const notice = /a\.out \(a\.dat has changed\)/;
  const { stderr } = await call(...words('--dry-run'));
  assert.match(stderr, notice);
  assert.match(stderr, /would run: d\.dat d\.out: d\.dat has changed/);
  assert.match((await expect(1, 'why')).stdout.replaceAll(/\s+/g, ' '), notice);
  assert.equal((await call(...words('--rerun', 'changed'))).ran, 'a.dat d.dat');
  const last = await call(...words());
  assert.equal(last.ran, '');
  assert.doesNotMatch(last.stderr, /ha(s|ve) changed|in doubt/);
});

test('an input that is edited while its command runs is reported, also if it is restored', async (t) => {
  const { write, call } = jobOn(t);
  for (const name of ['edited', 'linked']) write(`in/${name}`, name);
  const script = `echo {/} >>ran; sleep 0.3
    if [ {/} = linked ]; then ln {} link; elif mkdir once; then echo other >{}; fi`;
  const run = (...more: string[]) =>
    call('run', '--input', 'in', ...more, '--', 'sh', '-c', script);
  const { stderr } = await run();
  assert.deepEqual(stderr.match(/\w+(?= changed while its command ran)/g), ['edited']);
  write('in/edited', 'edited');
  assert.equal((await run('--rerun', 'changed')).ran, 'edited');
});

test('--watch follows the latest content of a file and discards the failure of a partial upload', async (t) => {
  const { cwd, write } = jobOn(t);
  const output = join(cwd, 'flockstep-out');
  const words = ['run', '--watch', '--input', 'in', '--max-attempts', '1', '--', 'grep', 'whole'];
  const becomes = async (text: string, expected: string): Promise<void> => {
    write('in/upload', text);
    const rows = async (): Promise<string> => {
      await sleep(200);
      const found: string[] = [];
      try {
        for await (const { status, lastLine, current } of readResults({ output, current: false }))
          found.push(`${status} ${lastLine}${current ? '' : ' (old)'}`.trim());
      } catch {
        // The job has not begun yet.
      }
      return found.toSorted().join(', ');
    };
    assert.equal(await askUntil(rows, (found) => found === expected), expected);
  };
  const running = flockstep(t, words, { cwd });
  await becomes('half', 'failed');
  await becomes('whole 1', 'done whole 1');
  await becomes('whole 2', 'done whole 1 (old), done whole 2');
  await becomes('whole 1', 'done whole 1, done whole 2 (old)');
  running.child.kill('SIGTERM');
  await running.ended;
});

test('each edit in a case directory reruns only that case', async (t) => {
  const { cwd, write, call } = jobOn(t);
  write('prog', `#!/bin/sh\ncat INPUT >>'${cwd}/ran'; date +%N >OUTPUT\n`);
  const form = ['--workdir', '{}', '--', './prog', ':::', 'cases/a/', 'cases/b/'];
  const run = async (): Promise<string> => {
    const { ran, stderr } = await call('run', '--rerun', 'changed', ...form);
    assert.doesNotMatch(stderr, /doubt|outdated/);
    return ran;
  };
  for (const name of ['a', 'b']) {
    fs.mkdirSync(join(cwd, 'cases', name), { recursive: true });
    write(`cases/${name}/INPUT`, `${name}\n`);
  }
  assert.equal(await run(), 'a b');
  for (const text of ['c', 'd']) {
    write('cases/b/INPUT', `${text}\n`);
    assert.equal(await run(), text);
  }
  assert.equal(await run(), '');
});

test('a file that changed while its command ran causes warnings until --makes or --rerun all is used', async (t) => {
  const { write, call } = jobOn(t);
  write('data', 'old');
  write('edit.sh', 'echo $1 >>ran; [ -e calm ] || echo more >>$1');
  const run = (...more: string[]) =>
    call('run', '--quiet', ...more, '--', 'sh', 'edit.sh', ':::', 'data');
  const doubt = /data changed while .* in doubt .* --makes\n.* --rerun all/;
  assert.match((await run()).stderr, doubt);
  const again = await run('--rerun', 'changed');
  assert.deepEqual([again.ran, doubt.test(again.stderr)], ['', true]);
  assert.match((await call('results')).stderr, doubt);
  const later = () => call('run', '--from', 'flockstep-out', '--output', 'later', '--', 'true');
  // The next step does not repeat the warning, unless it is run again on its own.
  assert.doesNotMatch((await later()).stderr, doubt);
  assert.match((await later()).stderr, doubt);
  const declared = await run('--rerun', 'changed', '--makes', '{}');
  assert.deepEqual([declared.ran, declared.stderr], ['', '']);
  assert.equal((await call('results')).stderr, '');
  write('calm', '');
  const repeated = await run('--rerun', 'all');
  assert.deepEqual([repeated.ran, repeated.stderr], ['data', '']);
});

test('helpers, wildcards, prefixes, variables and newly installed programs are compared @gate', async (t) => {
  const shell = new Shell(t);
  const files = { 'code/lib.sh': 'word=old', 'lanes/a_1.fq': '1', 'idx/genome.1': 'x' };
  for (const [name, text] of Object.entries(files)) shell.write(name, `${text}\n`);
  shell.write('code/main.sh', '. "$(dirname "$0")/lib.sh"; echo $word $1; cat "$2".*');
  const script = '{ sh code/main.sh "$RATE" idx/genome; cat lanes/{}_*.fq; } | xargs; sieve || :';
  const run = (status: number, options = '') =>
    shell.expect(status, `run --quiet --print${options}`, script, ':::', 'a');
  const setRate = (rate: string): void => {
    shell.before = `export RATE=${rate} PATH="$PWD/in:$PATH"`;
  };
  const install = (): void => {
    shell.write('in/sieve', '#!/bin/sh\necho sieved\n');
    fs.chmodSync(join(shell.path, 'in/sieve'), 0o755);
  };
  setRate('low');
  assert.equal((await run(0)).stdout, 'old low x 1\n');
  const edits = [
    ['code/lib.sh', () => shell.write('code/lib.sh', 'word=new'), 'new low x 1\n'],
    ['lanes/a_2.fq', () => shell.write('lanes/a_2.fq', '2'), 'new low x 1 2\n'],
    ['idx/genome.1', () => shell.write('idx/genome.1', 'y\n'), 'new low y 1 2\n'],
    ['$RATE', () => setRate('high'), 'new high y 1 2\n'],
    ['sieve', install, 'new high y 1 2\nsieved\n'],
  ] as const;
  for (const [cause, edit, output] of edits) {
    edit();
    const { stderr } = await run(1);
    assert.ok(stderr.includes(`(${cause} has changed). [E_OUTDATED]`), stderr);
    assert.equal((await run(0, ' --rerun changed')).stdout, output);
  }
});

test('changing --setup, or a program that it provides or rebuilds, makes results outdated', async (t) => {
  const { write, expect } = jobOn(t);
  const setup = 'mkdir -p bin; cp tool.in bin/tool; cp built.in built; PATH=$PWD/bin:$PATH';
  const run = (status: number, text: string, ...more: string[]) =>
    expect(
      status,
      'run',
      '--setup',
      text,
      ...more,
      '--',
      'sh',
      '-c',
      'tool {}; ./built',
      ':::',
      'a',
    );
  const rerun = async (): Promise<string> => {
    const { ran, stderr } = await run(0, setup, '--rerun', 'changed');
    assert.doesNotMatch(stderr, /warning|outdated/);
    return ran;
  };
  write('tool.in', '#!/bin/sh\necho $1 >>ran\n');
  for (const name of ['built.in', 'built']) write(name, '#!/bin/sh\n');
  assert.equal(await rerun(), 'a');
  write('built.in', '#!/bin/sh\n# second\n');
  assert.equal(await rerun(), 'a');
  write('tool.in', '#!/bin/sh\necho $1$1 >>ran\n');
  assert.equal(await rerun(), 'aa');
  assert.equal(await rerun(), '');
  assert.match((await run(1, `${setup}; :`)).stderr, /1 result is outdated: .*--setup has changed/);
});

test('a script that --setup adds to PATH is compared by a run, and its verdict is kept @gate', async (t) => {
  const { write, call, expect } = jobOn(t);
  const run = (status: number, values: string, ...more: string[]) =>
    expect(
      status,
      ...['run', '--setup', 'PATH=$PWD/in:$PATH', ...more],
      ...['--', 'tool', ':::', ...values.split(' ')],
    );
  const install = (version: string) => write('in/tool', `#!/bin/sh\necho $1-${version} >>ran\n`);
  const changed = /1 result is outdated: .*tool \(from --setup\) has changed/;
  install('old');
  await run(0, 'a');
  install('new');
  assert.match((await run(0, 'a', '--dry-run')).stderr, /a dry run skips --setup/);
  assert.match((await run(1, 'a')).stderr, changed);

  assert.equal((await run(1, 'a b')).ran, 'b-new');
  assert.match((await expect(1, 'status')).stdout, changed);
  assert.equal((await run(0, 'a b', '--dry-run', '--rerun', 'changed')).stdout, 'tool a\n');

  install('old');
  assert.equal((await run(0, 'a', '--rerun', 'changed')).ran, '');
  assert.doesNotMatch((await call('status')).stdout, /outdated/, 'b is outside the selection');
  assert.equal((await run(0, 'a b', '--rerun', 'changed')).ran, 'b-old');
});

test('compiled tools that --setup builds on each host do not outdate any result @gate', async (t) => {
  const { cwd, write, call } = jobOn(t);
  for (const name of ['a', 'b']) write(`in/${name}`, name);
  const script = `cd '${cwd}'; touch began-$(cat {}); until [ $(ls | grep -c began) = 2 ]; do sleep 0.05; done; sleep 0.1`;
  const options = { command: ['sh', '-c', script], workers: 2 };
  const host = { input: join(cwd, 'in'), output: join(cwd, 'out'), create: true };
  const ports = await openHost({ ...host, equipment: { setup: ':' } }, options);
  // Each command sees a different build of the tool, as if it ran on a different host.
  let builds = 0;
  const beginCommand = async () => {
    const sha256 = `${(builds += 1)}`.padStart(64, 'a');
    const programsRun = await ports.versions!.beginCommand();
    return async () => [...(await programsRun()), { name: 'tool (from --setup)', sha256 }];
  };
  const listTools = async () => ['tool (from --setup)'];
  const versions = { ...ports.versions!, beginCommand, listTools };
  assert.equal((await runMaster(options, { ...ports, versions })).error, null);
  assert.doesNotMatch((await call('status', 'out')).stdout, /outdated/);
});

for (const [first, second] of [
  ['after', 'before'],
  ['before', 'after'],
] as const)
  test(`editing a program that --setup provides causes a rerun, even if one run reads program versions ${first} --setup runs and the next run reads them ${second} it @gate`, async (t) => {
    const { cwd, write } = jobOn(t);
    const host = {
      input: join(cwd, 'in'),
      output: join(cwd, 'out'),
      create: true,
      equipment: { setup: `PATH='${cwd}':$PATH` },
    };
    const options = { command: ['sh', '-c', 'tool', '{#}'], rerun: 'changed' } as const;
    write('in/a', 'a');
    for (const moment of [first, second]) {
      write('tool', `#!/bin/sh\necho ${moment} >>'${cwd}/ran'\n`);
      const ports = await openHost(host, options);
      const beforeSetup = await ports.programs!();
      const programs = async () =>
        moment === 'before'
          ? beforeSetup
          : ports.versions!.setUp!.then(() => ports.versions!.currentPrograms());
      assert.equal((await runMaster(options, { ...ports, programs })).error, null);
      assert.doesNotMatch(JSON.stringify(await ports.programs!()), /from --setup/);
    }
    assert.equal(fs.readFileSync(join(cwd, 'ran'), 'utf8'), `${first}\n${second}\n`);
  });

test('--watch warns about skipped file names and about placeholders that omit the input directory', async (t) => {
  const { write, call } = jobOn(t);
  write('in/wing.part', '');
  const { stderr } = await call(
    'run',
    '--input',
    'in',
    '--watch',
    '--watch-idle',
    '1',
    '--',
    'echo',
    '{.}',
  );
  assert.equal(stderr.match(/--watch skips files .* such as wing\.part/g)?.length, 1, stderr);
  assert.match(stderr, /\{\.\} do not include the watched directory/);
});
