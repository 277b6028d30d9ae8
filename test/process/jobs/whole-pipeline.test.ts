/** A script that passes its arguments to every step of a pipeline behaves like one job. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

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
): Promise<{ ran: string[]; said: string; printed: string[] }> => {
  shell.remove('ran');
  let said = '';
  const printed: string[] = [];
  for (const [step, ...command] of STEPS) {
    const line = `run${options} --quiet --rerun changed ${step}`;
    const { stdout, stderr } = await shell.expect(0, line, ...command);
    said += stderr;
    printed.push(stdout);
  }
  return { ran: shell.lines('ran'), said, printed };
};

test('P-370: --only runs one sample and its dependents, and reports the other once @gate', async (context) => {
  const shell = newProject(context);
  await runSteps(shell);
  editSamples(shell, 'edited');
  const { ran, said } = await runSteps(shell, ' --only bob');
  assert.deepEqual(ran, ['align bob', 'merge', 'sort bob']);
  assert.deepEqual(shell.lines('final/all/stdout'), ['ann old\tchr', 'bob edited\tchr']);
  assert.equal(said.match(/warning:/g)?.length, 1, said);
  assert.match(said, /^ {2}to rerun it: flockstep run .*--only ann .*--output aligned/m);
  assert.deepEqual((await runSteps(shell)).ran, ['align ann', 'merge', 'sort ann']);
  assert.equal((await runSteps(shell)).said, '');
  const [step, ...command] = STEPS[0];
  const misspelt = await shell.expect(2, `run --only bbo --rerun changed ${step}`, ...command);
  assert.match(misspelt.stderr, /bob/);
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

test('--touch --only warns if it keeps a correction from reaching a later step', async (context) => {
  const shell = new Shell(context);
  const first = ['--output one --makes out/{}', 'echo 1 >out/{}', ':::', 'ann'] as const;
  const second = ['--output two --from one', 'cat out/{1}'] as const;
  const run = async (options: string, [step, ...command]: readonly [string, ...string[]]) =>
    (await shell.expect(0, `run --quiet${options} ${step}`, command[0], ...command.slice(1)))
      .stderr;
  await run('', first);
  await run('', second);
  shell.write('out/ann', '99\n');
  await run(' --touch --only ann', first);
  assert.match(await run(' --touch --only ann', second), /does not reach it/);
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
