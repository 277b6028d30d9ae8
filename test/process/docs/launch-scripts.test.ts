/**
 * Runs the unmodified PBS and ssh scripts from docs/examples. pbsdsh and ssh are not available
 * here, so stubs reproduce how they pass on a command line and its environment. slurm.test.ts tests
 * with a real Slurm.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { publishedResults, repository, start } from '../targets/support.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';
import { reportIn } from '../cli-helpers.ts';

const ITEMS = 12;

interface Site {
  readonly root: string;
  readonly bin: string;
  readonly environment: Record<string, string>;
  /**
   * Returns the number of completed executions. Each one appends a line to a file when it finishes.
   */
  readonly executions: () => number;
}

const program = (path: string, lines: readonly string[]): string => {
  writeFileSync(path, `#!/bin/sh\n${lines.join('\n')}\n`, { mode: 0o755 });
  return path;
};

/** Creates a directory with a space in its name, to catch quoting mistakes in the scripts. */
const setUp = (context: TestContext): Site => {
  const root = join(temporaryDirectory(context), 'a job');
  const bin = join(root, 'bin');
  mkdirSync(bin, { recursive: true });
  mkdirSync(join(root, 'in'));
  for (let index = 0; index < ITEMS; index++)
    writeFileSync(join(root, 'in', `${index}.txt`), `input ${index}\n`);
  program(join(bin, 'flockstep'), [
    `exec "${process.execPath}" "${join(repository, 'dist/src/cli/main.js')}" "$@"`,
  ]);
  const marks = join(root, 'marks');
  writeFileSync(marks, '');
  program(join(root, 'explore.sh'), [
    `while [ -e "${root}/wait" ]; do sleep 0.2; done`,
    'cat "$1"',
    `echo done >>"${marks}"`,
  ]);
  const path = `${bin}:${process.env['PATH'] ?? ''}`;
  return {
    root,
    bin,
    environment: { PATH: path, HOME: root, TERM: 'dumb' },
    executions: () => readFileSync(marks, 'utf8').split('\n').length - 1,
  };
};

const script = (name: string): string => join(repository, 'docs/examples', name);

const onPbs = async (
  context: TestContext,
  system: { readonly nodes: string; readonly variables: Record<string, string> },
  expected: { readonly masters: number },
): Promise<void> => {
  const { root, bin, environment } = setUp(context);
  const nodes = join(root, 'nodes');
  writeFileSync(nodes, system.nodes);
  // The pbsdsh stub starts one task per line of the node file, or one per host with -u. Each task
  // runs in the home directory, with the PBS variables but without the job's PATH. Tasks on the
  // same host share a PBS_NODENUM.
  program(join(bin, 'pbsdsh'), [
    `[ "$1" != -u ] || { shift; uniq "$PBS_NODEFILE" >"${root}/hosts"; PBS_NODEFILE="${root}/hosts"; }`,
    '[ "$1" = -- ] && shift',
    'task=1; node=-1; last=',
    'while read -r host; do',
    '  task=$((task + 1)); [ "$host" = "$last" ] || node=$((node + 1)); last=$host',
    '  (cd / && exec env -i PBS_JOBID="$PBS_JOBID" PBS_NODEFILE="$PBS_NODEFILE" \\',
    '    PBS_ENVIRONMENT=PBS_BATCH PBS_NODENUM=$node PBS_TASKNUM=$task HOME=/ PATH=/nowhere "$@") &',
    'done <"$PBS_NODEFILE"',
    'wait',
  ]);
  const job = start(context, ['/bin/bash', script('pbs/one-job.sh')], {
    ...environment,
    ...system.variables,
    PBS_JOBID: '4711.head',
    PBS_NODEFILE: nodes,
    PBS_O_WORKDIR: root,
    CORPUS: join(root, 'in'),
    OUTPUT: join(root, 'out'),
  });
  const ended = await job.ended;
  assert.equal(ended.status, 0, ended.stderr);
  const report = reportIn(ended) as ReturnType<typeof reportIn> & { run: string };
  assert.deepEqual(
    [report.exitCode, report.masters, report.published, report.run],
    [0, expected.masters, ITEMS, '4711.head'],
  );
};

test('pbs/one-job.sh starts one master per line of the node file', (context) =>
  onPbs(context, { nodes: 'alpha\nbeta\nbeta\n', variables: {} }, { masters: 3 }));

test('pbs/one-job.sh starts one master per host on Torque', (context) =>
  onPbs(
    context,
    { nodes: 'alpha\nalpha\nbeta\nbeta\n', variables: { PBS_NUM_PPN: '2', PBS_NP: '4' } },
    { masters: 2 },
  ));

test("the Slurm example scripts pass the job's --cpus-per-task on to srun", async (context) => {
  const { root, bin, environment } = setUp(context);
  const reported = join(root, 'told');
  program(join(bin, 'srun'), [`printf '%s\\n' "$*" >"${reported}"`]);
  for (const name of ['slurm/one-job', 'slurm/joining-job'])
    for (const [given, expected] of [
      [{ SLURM_CPUS_PER_TASK: '8' }, /--cpus-per-task=8 .*flockstep master/],
      [{}, /^--no-kill --kill-on-bad-exit=0 (--output=\S+ --error=\S+ )?flockstep master/],
    ] as const) {
      const line = ['bash', '-c', 'cd "$1" && shift && exec "$@"', 'bash', root, 'bash'];
      const words = [...line, script(`${name}.sh`), 'in', 'out', 'cat', '{}'];
      const job = start(context, words, { ...environment, SLURM_JOB_ID: '7', ...given });
      assert.equal((await job.ended).status, 0);
      assert.match(readFileSync(reported, 'utf8'), expected, name);
    }
});

test('the ssh loop in cluster.md works as written', async (context) => {
  const { root, bin, environment, executions } = setUp(context);
  program(join(root, 'solve'), ['exec ./explore.sh "$@"']);
  mkdirSync(join(root, 'corpus'));
  for (let index = 0; index < 3; index++) writeFileSync(join(root, `corpus/${index}`), `${index}`);
  // The stub requires -n, because a background ssh is suspended when it reads from the terminal.
  program(join(bin, 'ssh'), ['[ "$1" = -n ] || exit 149', 'shift 2', 'exec sh -c "$*"']);
  const page = readFileSync(join(repository, 'docs/how-to/cluster.md'), 'utf8');
  const loop = /```sh\n(for host in [\s\S]*?)```/.exec(page)?.[1] ?? '';
  const line = ['bash', '-c', loop.replace('cd /shared/job', `cd '${root}'`)];
  const { status, stderr } = await start(context, line, environment).ended;
  assert.deepEqual([status, executions()], [0, 3], stderr);
});

const onHosts = (context: TestContext, site: Site) => {
  const ssh = program(join(site.root, '..', 'ssh'), ['shift', 'cd /', 'exec sh -c "$*"']);
  const words = ['in', 'out', './explore.sh', '{}'];
  // The script works in the directory it was started in.
  return start(
    context,
    [
      '/bin/bash',
      '-c',
      'cd "$1" && shift && exec "$@"',
      'bash',
      site.root,
      script('ssh/start.sh'),
    ].concat(words),
    { ...site.environment, HOSTS: 'alpha beta', SSH: ssh },
  );
};

test('the example launch scripts pass FLOCKSTEP_* environment variables to all masters and enable --feedback only on request', async (context) => {
  const { root, bin, environment } = setUp(context);
  program(join(bin, 'flockstep'), [
    `echo "$FLOCKSTEP_FEEDBACK,$FLOCKSTEP_TIMEOUT: $*" >>"${root}/told"`,
  ]);
  program(join(bin, 'ssh'), ['shift', 'cd /', `exec env -i PATH="$PATH" sh -c "$*"`]);
  program(join(bin, 'pbsdsh'), ['shift', 'cd /', 'exec env -i PATH=/nowhere "$@"']);
  program(join(bin, 'srun'), ['while [ "$1" != flockstep ]; do shift; done', 'exec "$@"']);
  writeFileSync(join(root, 'nodes'), 'alpha\n');
  const words = ['in', 'out', './explore.sh', '{}', '{out}'];
  const site = {
    ...environment,
    HOSTS: 'alpha',
    CORPUS: 'in',
    OUTPUT: 'out',
    PBS_O_WORKDIR: root,
    PBS_NODEFILE: join(root, 'nodes'),
    SLURM_JOB_ID: '7',
    SLURM_ARRAY_JOB_ID: '7',
    SLURM_ARRAY_TASK_ID: '0',
  };
  const scripts = ['ssh/start', 'pbs/one-job', 'slurm/one-job', 'slurm/array', 'slurm/joining-job'];
  for (const name of scripts)
    for (const [asked, expected] of [
      [{}, /^,: master /],
      [{ FLOCKSTEP_FEEDBACK: '1', FLOCKSTEP_TIMEOUT: "1 'h" }, /^1,1 'h: master /],
    ] as const) {
      const line = ['bash', '-c', 'cd "$1" && shift && exec "$@"', 'bash', root, 'bash'];
      const job = start(context, [...line, script(`${name}.sh`), ...words], { ...site, ...asked });
      const { status, stderr } = await job.ended;
      assert.equal(status, 0, stderr);
      const reported = readFileSync(join(root, 'told'), 'utf8');
      rmSync(join(root, 'told'));
      assert.match(reported, expected, name);
      assert.doesNotMatch(reported, /--feedback/, name);
      assert.match(reported, /--input in --output out.* -- \.\/explore\.sh \{\} \{out\}\n$/, name);
    }
});

test('ssh/start.sh drains the masters on all hosts on SIGTERM, and rerunning it resumes the job', async (context) => {
  const site = setUp(context);
  const wait = join(site.root, 'wait');
  writeFileSync(wait, '');
  const first = onHosts(context, site);
  const registers = join(site.root, 'out/.flockstep/registers');
  const masters = (lifecycle: string): number =>
    existsSync(registers)
      ? readdirSync(registers)
          .filter((name) => name.endsWith('.json'))
          .map((name) => readFileSync(join(registers, name), 'utf8'))
          .filter((text) => text.includes(`"lifecycle":"${lifecycle}"`)).length
      : 0;
  await waitUntil(() => masters('running') === 2, 'both masters to work');
  process.kill(first.pid, 'SIGTERM');
  // A master with no running command finishes draining immediately, so wait until neither is in the
  // `running` state.
  await waitUntil(() => masters('running') === 0, 'both masters to drain');
  rmSync(wait);
  const stopped = await first.ended;
  assert.equal(stopped.status, 75, stopped.stderr);
  // The first master to finish draining leaves. Only the master that is root at the end prints the
  // summary.
  assert.equal(stopped.stderr.match(/^flockstep: .*exit 75\)$/gm)?.length, 1, stopped.stderr);
  assert.ok(site.executions() < ITEMS);
  const second = await onHosts(context, site).ended;
  assert.equal(second.status, 0, second.stderr);
  assert.match(second.stderr, /2 masters connected/);
  assert.equal(site.executions(), ITEMS);
  assert.equal(publishedResults(join(site.root, 'out')).length, ITEMS);
  assert.deepEqual(
    readdirSync(site.root).filter((name) => name.startsWith('.masters')),
    [],
  );
});
