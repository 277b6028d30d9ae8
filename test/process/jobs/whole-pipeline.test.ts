/** A script that passes its arguments to every step of a pipeline behaves like one job. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { openRegistry } from '../../../src/host/process/registry.ts';
import { waitUntil } from '../../support/wait.ts';
import { adviceIn, Shell } from '../pipeline-helpers.ts';

const STEPS = [
  ['--output index', 'echo index >>ran; cp {} {out}/ref', ':::', 'genome'],
  [
    '--output aligned --table samples.csv --name {sample} --with ref=index',
    'echo align {sample} >>ran; paste {reads} {ref}/ref',
  ],
  ['--output sorted --from aligned', 'echo sort {sample} >>ran; cat {}/stdout'],
  ['--output merged --from sorted --gather --export final', 'echo merge >>ran; cat {}/*/stdout'],
] as const;

const newProject = (context: TestContext): Shell => {
  const shell = new Shell(context);
  shell.write('genome', 'chr\n');
  shell.write('samples.csv', 'sample,reads\nann,ann.fq\nbob,bob.fq\n');
  editSamples(shell, 'old');
  return shell;
};

const editSamples = (shell: Shell, text: string): void => {
  for (const name of ['ann', 'bob']) shell.write(`${name}.fq`, `${name} ${text}\n`);
};

const runSteps = async (
  shell: Shell,
  options = '',
  steps: readonly (readonly [string, string, ...string[]])[] = STEPS,
): Promise<{ ran: string[]; said: string; printed: string[] }> => {
  shell.remove('ran');
  let said = '';
  const printed: string[] = [];
  for (const [step, ...command] of steps) {
    const line = `run --quiet --rerun changed${options} ${step}`;
    const { stdout, stderr } = await shell.expect(0, line, ...command);
    said += stderr;
    printed.push(stdout);
  }
  return { ran: shell.lines('ran'), said, printed };
};

test('P-370: --only runs one sample and its dependents, but gathers no outdated one @gate', async (context) => {
  const shell = newProject(context);
  await runSteps(shell);
  editSamples(shell, 'edited');
  const { ran, said } = await runSteps(shell, ' --only bob', STEPS.slice(0, -1));
  assert.deepEqual(ran, ['align bob', 'sort bob']);
  assert.equal(said.match(/warning:/g)?.length, 1, said);
  assert.match(said, /^ {2}to rerun it: flockstep run .*--only ann .*--output aligned/m);
  const gather = await shell.expect(
    1,
    `run --only bob --rerun changed ${STEPS[3][0]}`,
    STEPS[3][1],
  );
  assert.match(gather.stderr, /ann \(ann.fq has changed\) \[E_OUTDATED\]/);
  assert.deepEqual(shell.lines('ran'), ran);
  assert.deepEqual((await runSteps(shell)).ran, ['align ann', 'merge', 'sort ann']);
  assert.equal((await runSteps(shell)).said, '');
  const [step, ...command] = STEPS[0];
  const misspelt = await shell.expect(2, `run --only bbo --rerun changed ${step}`, ...command);
  assert.match(misspelt.stderr, /bob/);
});

for (const first of ['echo {sample}', 'echo {sample}; date +%N >&2; date +%N >{out}/time'])
  test(`--only updates the group that a sample has left, after \`${first}\``, async (context) => {
    const shell = new Shell(context);
    const steps = [
      ['--output one --table sheet.csv --name {sample}', first],
      ['--output two --from one', 'cat {}/stdout'],
      ['--output groups --from two --gather --group-by site', 'echo $(cat {}/*/stdout)'],
      ['--output copies --from groups', 'echo {site} >>ran; cat {}/stdout'],
      ['--output all --from copies --gather --export final', 'cat {}/*/stdout'],
    ] as const;
    const moveAnn = async (site: string, options: string): Promise<string[]> => {
      shell.write('sheet.csv', `sample,site\nann,${site}\nbob,A\ncy,B\ndee,C\n`);
      await runSteps(shell, options, steps);
      return shell.lines('final/all/stdout');
    };
    await moveAnn('A', '');
    assert.deepEqual(await moveAnn('B', ' --only ann'), ['ann cy', 'bob', 'dee']);
    assert.deepEqual(shell.lines('ran'), ['A', 'B']);
    await moveAnn('B', ' --only ann --rerun all');
    assert.deepEqual(shell.lines('ran'), ['B']);
    assert.deepEqual(await moveAnn('D', ' --only ann'), ['ann', 'bob', 'cy', 'dee']);
    assert.deepEqual(await moveAnn('C', ' --only ann'), ['ann dee', 'bob', 'cy']);
  });

test('--dry-run previews a new pipeline, and the dependents of an outdated step', async (context) => {
  const shell = newProject(context);
  const preview = async (): Promise<string[]> => {
    const { ran, printed } = await runSteps(shell, ' --dry-run --json');
    assert.deepEqual(ran, []);
    return printed.map((text) => {
      const { toRun, earlierSteps = [] } = JSON.parse(text) as {
        toRun: number;
        earlierSteps?: { state: string; names: string[] }[];
      };
      return [toRun, ...earlierSteps.flatMap(({ state, names }) => [state, ...names])].join(' ');
    });
  };
  assert.deepEqual(await preview(), ['1', '2 new ann bob', '2 new ann bob', '1 new all']);
  assert.deepEqual(
    readdirSync(shell.path).filter((name) => /^(?:index|aligned)/.test(name)),
    [],
  );
  await runSteps(shell);
  assert.deepEqual(await preview(), ['0', '0', '0', '0']);
  shell.write('bob.fq', 'edited\n');
  assert.deepEqual(await preview(), ['0', '1', '1 outdated bob', '1 outdated all']);
});

test('--dry-run predicts the gather after a sample is removed, and after it is restored', async (context) => {
  const shell = newProject(context);
  await runSteps(shell);
  for (const rows of ['ann,ann.fq\n', 'ann,ann.fq\nbob,bob.fq\n']) {
    shell.write('samples.csv', `sample,reads\n${rows}`);
    const { printed } = await runSteps(shell, ' --dry-run --json');
    assert.deepEqual(
      printed.map((text) => (JSON.parse(text) as { toRun: number }).toRun),
      [0, 0, 0, 1],
    );
    await runSteps(shell);
  }
});

test('--touch --only * makes a copied project up to date, even if the shell expands the *', async (context) => {
  const [original, copy] = [newProject(context), new Shell(context)];
  await runSteps(original);
  cpSync(original.path, copy.path, { recursive: true, verbatimSymlinks: true });
  editSamples(copy, 'harmless');
  for (const [step, ...command] of STEPS) {
    const names = readdirSync(copy.path).filter((name) => !name.startsWith('.'));
    await copy.expect(
      0,
      `run --touch --only ${names.join(' ')} --rerun changed ${step}`,
      ...command,
    );
  }
  const { ran, said } = await runSteps(copy);
  assert.deepEqual([ran, said], [[], '']);
});

const CORRECTABLE = [
  ['--output one --table sheet.csv --name {sample} --makes out/{sample}', 'echo 1 >out/{sample}'],
  ['--output two --from one', 'echo {dose} $(cat out/{sample})'],
  ['--output all --from two --gather --export final', 'cat {}/*/stdout'],
] as const;

test('--touch --only, given to every step, passes a correction on and accepts a changed column', async (context) => {
  const shell = new Shell(context);
  const run = async (options = ''): Promise<string> =>
    (await runSteps(shell, options, CORRECTABLE)).said;
  shell.write('sheet.csv', 'sample,dose\nann,5\nbob,6\n');
  await run();
  shell.write('out/ann', '99\n');
  assert.match(await run(' --touch --only ann --dry-run'), /in two, 1 result is outdated: ann/);
  for (const _ of ['once', 'again'])
    assert.match(await run(' --touch --only ann'), /in two, 1 result is outdated: ann/);
  await run();
  assert.deepEqual(shell.lines('final/all/stdout'), ['5 99', '6 1']);

  shell.write('sheet.csv', 'sample,dose\nann,5.0\nbob,6\n');
  assert.doesNotMatch(await run(' --touch --only ann'), /in two/);
  await run();
  assert.deepEqual(shell.lines('final/all/stdout'), ['5 99', '6 1']);

  shell.write('out/bob', '77\n');
  await run(' --touch --only bob');
  const { said } = await runSteps(shell, ' --touch --only bob', [CORRECTABLE[1]]);
  const [keeping] = /--touch --only [0-9a-f]{12}/.exec(adviceIn(said, 'to keep it')) ?? [];
  await runSteps(shell, ` ${keeping}`, [CORRECTABLE[1]]);
  await run();
  assert.deepEqual(shell.lines('final/all/stdout'), ['5 99', '6 1'], 'its id keeps it');
});

/** Deletes the notes that name the test's directory, and leaves those of other tests. */
const DELETE_NOTES = `grep -rlsFZ "$PWD/" '${join(openRegistry(), 'notes')}' | xargs -0 rm -f`;

for (const [how, step] of Object.entries({
  'share a session': '"$@"',
  'have their own sessions @gate': 'setsid -w "$@"',
  'lose their notes': `${DELETE_NOTES}; "$@"`,
}))
  test(`--touch --only passes a correction on if the steps ${how}`, async (context) => {
    const shell = new Shell(context);
    shell.write('sheet.csv', 'sample,dose\nann,5\nbob,6\n');
    await runSteps(shell, '', CORRECTABLE);
    shell.write('out/ann', '99\n');
    const lines = CORRECTABLE.map(([options, script]) => `${step} ${options} -- sh -c '${script}'`);
    shell.before = `set -e; ${lines.join('; ')}; exit`;
    const { stderr } = await shell.expect(0, 'run --touch --only ann');
    assert.match(stderr, /accepted: ann.*in two, 1 result is outdated: ann/s);
    shell.before = undefined;
    await runSteps(shell, '', CORRECTABLE);
    assert.deepEqual(shell.lines('final/all/stdout'), ['5 99', '6 1']);
  });

test('--touch --only passes adopted output on to a step that reads it through --with', async (context) => {
  const shell = new Shell(context);
  const steps = [
    ['--output one --makes out/{}', '[ ! -e broken ] && echo 1 >out/{}', ':::', 'ann'],
    ['--output two --with one=one --export final', ': {}; cat out/ann', ':::', 'ann'],
  ] as const;
  const [[first, ...command]] = steps;
  await runSteps(shell, '', steps);
  shell.write('broken');
  await shell.expect(1, `run --rerun all ${first}`, ...command);
  shell.write('out/ann', '99\n');
  assert.match((await runSteps(shell, ' --touch --only ann', steps)).said, /in two, 1 result is/);
});

const QUALITY = [
  '--output each --table sheet.csv --name {n} --makes qc/{n}.txt',
  'echo {n} >qc/{n}.txt',
] as const;
const REPORT = '--output all --from each --gather --makes report';

for (const [script, remedy, report] of [
  ['find qc -type f | xargs cat >report', 'they are moved @gate', ['ann']],
  ['cat qc/*.txt >report', '--touch accepts them', ['ann', 'bob']],
  ['sh summarize', 'they are moved, if only its script names the directory', ['ann']],
] as const)
  test(`a gather refuses a removed sample's declared files until ${remedy}`, async (context) => {
    const shell = new Shell(context);
    const steps = [QUALITY, [REPORT, script]] as const;
    shell.write('summarize', 'cat qc/*.txt >report');
    shell.write('sheet.csv', 'n\nann\nbob\n');
    await runSteps(shell, '', steps);
    shell.write('sheet.csv', 'n\nann\n');
    await runSteps(shell, '', [QUALITY]);
    await runSteps(shell, ' --touch --only ann', steps);
    for (const options of ['', ' --rerun changed', ' --rerun changed --only ann']) {
      const { stderr } = await shell.expect(1, `run${options} ${REPORT}`, script);
      assert.match(
        stderr,
        /no longer current: qc\/bob.txt .*\n.*: tar .*\n.*: flockstep run --touch /,
      );
    }
    assert.deepEqual(shell.lines('qc/bob.txt'), ['bob']);
    if (report.length === 1) shell.remove('qc/bob.txt');
    else await shell.expect(0, `run --touch ${REPORT}`, script);
    await runSteps(shell, '', steps);
    assert.deepEqual(shell.lines('report'), report);
    shell.write('sheet.csv', 'n\nann\ncy\n');
    await runSteps(shell, '', steps);
    assert.deepEqual(shell.lines('report'), [...report, 'cy']);
    shell.remove('qc/bob.txt');
    await runSteps(shell, '', steps);
    assert.deepEqual(shell.lines('report'), ['ann', 'cy']);
  });

test('a gather refuses a backup that its wildcard matches @gate', async (context) => {
  const shell = new Shell(context);
  shell.write('sheet.csv', 'n\nann\n');
  await runSteps(shell, '', [QUALITY]);
  shell.write('qc/ann.txt', 'corrected\n');
  await runSteps(shell, ' --rerun changed', [QUALITY]);
  const { stderr } = await shell.expect(1, `run ${REPORT}`, 'cat qc/* >report');
  assert.match(stderr, /no longer current: qc\/ann.txt.yours /);
  execFileSync('sh', ['-c', /into an archive: (.*)/.exec(stderr)?.[1] ?? ''], { cwd: shell.path });
  await shell.expect(0, `run ${REPORT}`, 'cat qc/* >report');
  assert.deepEqual(shell.lines('report'), ['ann']);
});

test("a gather refuses a deleted job's files, but not its own or another step's", async (context) => {
  const shell = new Shell(context);
  const gather = ['--output all --from each --gather', 'cat qc/?n* qc/b* >qc/sum.txt'] as const;
  shell.write('sheet.csv', 'n\nann\nbob\n');
  await runSteps(shell, '', [QUALITY, gather]);
  for (const job of ['each', 'all']) shell.remove(job);
  shell.write('sheet.csv', 'n\nann\n');
  await runSteps(shell, '', [QUALITY]);
  await shell.expect(0, 'run --output more --from each --makes qc/{n}.2.txt', ': >qc/{n}.2.txt');
  const { stderr } = await shell.expect(1, `run ${gather[0]}`, 'cat qc/* >qc/sum.txt');
  assert.match(stderr, /no longer current: qc\/bob.txt \[/);
});

test("a gather accepts an earlier step's files that fit the declaration of the step after it", async (context) => {
  const shell = new Shell(context);
  await shell.expect(0, 'run --output raw --makes aln/{}.raw.txt', ': >aln/{}.raw.txt', ':::', 'a');
  await shell.expect(0, 'run --output each --from raw --makes aln/{/}.txt', ': >aln/{/}.txt');
  await shell.expect(0, 'run --output all --from each --gather', 'ls aln');
});

test('a gather refuses what the failed rerun of a removed sample has left', async (context) => {
  const shell = new Shell(context);
  const line = 'run --rerun all --output each --table sheet.csv --name {n} --makes qc/{n}';
  const script = 'mkdir -p qc/{n}; : >qc/{n}/log; [ ! -e broken-{n} ]';
  shell.write('sheet.csv', 'n\nann\nbob\n');
  await shell.expect(0, line, script);
  shell.write('broken-bob');
  await shell.expect(1, line, script);
  shell.write('sheet.csv', 'n\nann\n');
  await shell.expect(0, line, script);
  const { stderr } = await shell.expect(1, 'run --output all --from each --gather', 'find qc');
  assert.match(stderr, /no longer current: qc\/.flockstep-old-bob-\w+, qc\/bob \[/);
});

test("a gather runs if it cannot read a removed sample's files, or another item has remade them", async (context) => {
  const shell = new Shell(context);
  for (const rows of ['ann,1\nbob,1', 'ann,2']) {
    shell.write('sheet.csv', `n,version\n${rows}\n`);
    await runSteps(shell, '', [
      [QUALITY[0], 'echo {version} >qc/{n}.txt'],
      [REPORT, 'grep . qc/a*.txt >report'],
    ]);
  }
  assert.deepEqual(shell.lines('report'), ['2']);
});

test('--touch --only waits for a running earlier step before it follows the name @gate', async (context) => {
  const shell = new Shell(context);
  const first = 'run --output one --rerun all';
  const script = 'echo {} >>ran; until [ ! -e hold ]; do sleep 0.1; done';
  await shell.expect(0, first, script, ':::', 'ann');
  await shell.expect(0, 'run --output two --from one', 'true');
  shell.write('hold');
  const running = shell.start(first, script, ':::', 'ann');
  await shell.untilLines('ran', 2);
  const touching = shell.start('run --touch --only ann --output two --from one', 'true');
  await waitUntil(() => touching.words().includes("waiting for results from 'one'"), 'the wait');
  shell.remove('hold');
  for (const { ended } of [running, touching]) assert.equal((await ended).status, 0);
});

test('--touch offers to rerun a gather that a correction has made outdated', async (context) => {
  const shell = new Shell(context);
  shell.write('sheet.csv', 'sample,dose\nann,5\n');
  await runSteps(shell, '', CORRECTABLE);
  shell.write('out/ann', '99\n');
  await runSteps(shell, ' --touch', [CORRECTABLE[0]]);
  await runSteps(shell, '', [CORRECTABLE[1]]);
  const [step, script] = CORRECTABLE[2];
  const { stderr } = await shell.expect(0, `run --touch ${step}`, script);
  assert.match(stderr, /\n {2}to rerun it: flockstep run --rerun changed .*\n {2}to keep it: /);
});

test('the advice of a master does not ask for the other masters of its run', async (context) => {
  const shell = new Shell(context);
  const line = 'master --create --output out --size 1 --rank 0 --run-id';
  await shell.expect(0, `${line} first`, 'true', ':::', 'ann');
  const { stderr } = await shell.expect(1, `${line} second`, 'true; true', ':::', 'ann');
  assert.match(stderr, /to rerun it: flockstep run --rerun changed --output out -- /);
});

test('--dry-run --only promises a gather only if the other samples have results', async (context) => {
  const shell = newProject(context);
  const preview = async (name: string): Promise<number[]> =>
    (await runSteps(shell, ` --dry-run --json --only ${name}`)).printed.map(
      (text) => (JSON.parse(text) as { toRun: number }).toRun,
    );
  assert.deepEqual(await preview('genome'), [1, 2, 2, 1], 'every sample depends on the genome');
  await runSteps(shell);
  editSamples(shell, 'edited');
  assert.deepEqual(await preview('ann'), [0, 1, 1, 1]);
  shell.write('samples.csv', 'sample,reads\nann,ann.fq\nbob,bob.fq\ncarl,bob.fq\n');
  const { said, printed } = await runSteps(shell, ' --dry-run --only ann');
  assert.equal(printed.at(-1), '');
  assert.equal(said.match(/--only would leave 1 item of aligned without a result/g)?.length, 1);
  assert.match(said, /would run: ann: it depends on aligned/, 'reasons are shown despite --quiet');
});

test('a dry run refuses a --with path that is neither there nor a previewed step', async (context) => {
  const shell = newProject(context);
  await runSteps(shell, ' --dry-run', [STEPS[0]]);
  await shell.expect(0, 'run --dry-run --output b --with ref=index', 'ls {ref}', ':::', 'a');
  await shell.expect(2, 'run --dry-run --output b --with ref=indx', 'ls {ref}', ':::', 'a');
});

test('run, wait and why print the commands that complete a pipeline', async (context) => {
  const shell = new Shell(context);
  const first = ['--max-attempts 1 --output one', 'test -e {}', ':::', 'ann', 'bob'] as const;
  const [options, ...command] = first;
  shell.write('ann');
  const failed = await shell.expect(1, `run ${options}`, ...command);
  assert.match(failed.stderr, /^run them again: +flockstep run --retry-failed .* ::: ann bob$/m);
  const later = await shell.expect(1, 'run --output two --from one', 'true');
  const commands =
    /^ {2}to retry the failed items of one: flockstep run --retry-failed .*\n {2}then, to update this step: flockstep run .*--output two/m;
  assert.match(later.stderr, commands);
  assert.match((await shell.expect(1, 'wait two')).stderr, commands);
  assert.match((await shell.expect(1, 'why two')).stdout, commands);

  await shell.expect(
    0,
    'run --rerun changed --only ann --output part',
    'true',
    ':::',
    'ann',
    'bob',
  );
  const rest = /^ {2}to run the remaining items: flockstep run --output part -- /m;
  assert.match((await shell.expect(75, 'wait part')).stderr, rest);
  assert.match((await shell.expect(1, 'why part')).stdout, rest);
});

test('the advice for a last step starts with the step that has not read its input', async (context) => {
  const shell = new Shell(context);
  await shell.expect(0, 'run --output one', 'echo old {}', ':::', 'ann');
  await shell.expect(0, 'run --output two --from one', 'echo {1}; cat {}/stdout', ':::', 'x');
  await shell.expect(0, 'run --output three --from two --gather', 'true');
  await shell.expect(0, 'run --rerun changed --output one', 'echo new {}', ':::', 'ann');
  const { stderr } = await shell.expect(1, 'results three --csv');
  assert.match(
    stderr,
    /E_OUTDATED.*\n {2}to update that step: .*--output two .*\n {2}then, .*--output three /,
  );
});

test('a command that removes its directory spares the backups of paths that it no longer declares', async (context) => {
  const shell = new Shell(context);
  const run = (makes: string): Promise<unknown> =>
    shell.expect(
      0,
      `run --rerun all${makes}`,
      'rm -rf runs/{}; mkdir -p runs/{}/deep; echo 1 | tee runs/{}/fit >runs/{}/deep/fit',
      ':::',
      'ann',
    );
  await run(' --makes runs/{}/fit');
  shell.write('runs/ann/fit', 'corrected\n');
  for (const makes of [' --makes runs/{}/fit', ' --makes runs/{}/deep/fit', '']) {
    await run(makes);
    assert.deepEqual(shell.lines('runs/ann/fit.yours'), ['corrected'], makes);
  }
  shell.remove('runs/ann/fit.yours');
  await run('');
  assert.deepEqual(readdirSync(`${shell.path}/runs/ann`).toSorted(), ['deep', 'fit']);
  assert.deepEqual(
    readdirSync(shell.path).filter((name) => name.startsWith('.flockstep-')),
    [],
  );
});

test('a retry that rewrites its partial output is not accused of appending', async (context) => {
  const script = 'seq 3 >out/{}; [ "$FLOCKSTEP_ATTEMPT" = 2 ] && seq 4 6 >>out/{}';
  const { stderr } = await new Shell(context).expect(0, 'run --makes out/{}', script, ':::', 'a');
  assert.doesNotMatch(stderr, /still begins/);
});

test('a column name that is also a value does not disqualify a header', async (context) => {
  const shell = new Shell(context);
  shell.write('sheet.csv', 'Sample_ID,Y\ns1,Y\ns2,N\n');
  const { stdout } = await shell.expect(0, 'run --table sheet.csv --dry-run', 'echo {1}');
  assert.match(stdout, /s1.*\n.*s2/);
});
