/**
 * Runs the unmodified scripts from docs/examples/slurm on a real Slurm. Covers a job on two nodes,
 * scancel, an approaching time limit, and a job array whose elements join each other.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { isReport, type Report } from '../../../src/base/records/generated/report.ts';
import { missingSlurm, SlurmCluster } from '../slurm-cluster.ts';
import { until } from '../slurm-site.ts';
import { publishedResults, repository } from '../targets/support.ts';
import { untilListed } from '../../support/listed.ts';
import { waitUntil } from '../../support/wait.ts';
import { skipUnlessLong } from '../../support/long.ts';

const NODES = 2;
/** The number of reachable positions in the docs/demo puzzle. */
const REACHABLE = 360;
const demo = join(repository, 'docs/demo');
/**
 * The size of the smaller job used to test stopping and resuming. From the tenth item on, commands
 * wait while the file `hold` exists.
 */
const ITEMS = 60;
const script = (name: string): string => join(repository, 'docs/examples/slurm', name);

interface Site {
  readonly cluster: SlurmCluster;
  readonly output: string;
  /** The scripts' arguments: the corpus, the output directory and the command. */
  readonly exploration: readonly string[];
  readonly plain: readonly string[];
  readonly hold: string;
  /** One line for each execution: node and item. */
  readonly witnessed: () => string[];
  readonly report: (name: string) => Report;
}

const setUp = async (context: TestContext): Promise<Site> => {
  const cluster = await SlurmCluster.start(context, NODES);
  const { root } = cluster;
  const place = (name: string): string => join(root, name);
  mkdirSync(place('in'));
  for (let index = 0; index < ITEMS; index++)
    writeFileSync(join(place('in'), `${index}.txt`), `input ${index}\n`);
  const program = (name: string, work: string): string => {
    const lines = [
      '#!/bin/sh',
      `echo "$SLURMD_NODENAME $FLOCKSTEP_ITEM" >>"${place('witness')}"`,
      `while [ -e "${place('hold')}" ] && [ $(wc -l <"${place('witness')}") -ge 10 ]; do sleep 0.5; done`,
      `exec ${work} "$@"`,
    ];
    writeFileSync(place(name), `${lines.join('\n')}\n`, { mode: 0o755 });
    return place(name);
  };
  writeFileSync(place('witness'), '');
  const output = place('out');
  const explore = program('explore.sh', `"${join(demo, 'explore.sh')}"`);
  return {
    cluster,
    output,
    exploration: [join(demo, 'corpus'), output, explore, '{}', '{out}'],
    plain: [place('in'), output, program('plain.sh', 'cat'), '{}'],
    hold: place('hold'),
    witnessed: () => readFileSync(place('witness'), 'utf8').split('\n').slice(0, -1),
    report: (name) => {
      // There must be exactly one report, even if all masters were asked to stop. The master that
      // is root at the end prints it.
      const reports = readFileSync(place(name), 'utf8').trimEnd().split('\n');
      assert.equal(reports.length, 1, name);
      const value: unknown = JSON.parse(reports[0] ?? '');
      assert.ok(isReport(value), name);
      return value;
    },
  };
};

const oneJob = (work: readonly string[]): string[] => [
  ...[
    '--export=ALL,FLOCKSTEP_FEEDBACK=1',
    `--nodes=${NODES}`,
    '--cpus-per-task=2',
    script('one-job.sh'),
    ...work,
  ],
];

const nodesOf = (witnessed: readonly string[]): string[] =>
  [...new Set(witnessed.map((line) => line.split(' ')[0] ?? ''))].toSorted();

// Each test starts its own Slurm and spends most of its time waiting, so they run concurrently.
describe('the example scripts', { skip: missingSlurm(), concurrency: 4 }, () => {
  test('one-job.sh completes a job on two nodes and leaves the queue empty', async (context) => {
    const site = await setUp(context);
    const { cluster } = site;
    const said = await cluster.command('sbatch', [
      '--parsable',
      '--wait',
      ...oneJob(site.exploration),
    ]);
    assert.equal(said.status, 0, said.stderr);
    const job = said.stdout.trim();
    const report = site.report(`report-${job}.json`);
    assert.deepEqual(
      [report.exitCode, report.masters, report.published, report.failed, report.remaining],
      [0, NODES, REACHABLE, 0, 0],
    );
    assert.equal(report.run, `${job}.0`, 'job and step name the run');
    assert.equal(publishedResults(site.output).length, REACHABLE);
    assert.deepEqual(nodesOf(site.witnessed()), ['n0', 'n1'], 'both nodes worked');
    for (let node = 0; node < NODES; node++)
      assert.match(cluster.nodeLog(node), new RegExp(`launch task StepId=${job}\\.0 `));
    assert.deepEqual(await cluster.queue(), []);
  });

  test('a job interrupted by scancel is completed by the next submission', async (context) => {
    const site = await setUp(context);
    const { cluster } = site;
    writeFileSync(site.hold, '');
    const first = await cluster.submit(oneJob(site.plain));
    await waitUntil(() => site.witnessed().length >= 10, 'ten commands to begin');
    assert.equal((await cluster.command('scancel', [first])).status, 0);
    await cluster.untilEmpty();
    assert.equal((await cluster.verdict(first)).state, 'CANCELLED');
    const stopped = site.report(`report-${first}.json`);
    assert.deepEqual([stopped.exitCode, stopped.error?.code], [75, 'E_INTERRUPTED']);
    assert.equal(stopped.failed, 0);
    const before = publishedResults(site.output);
    assert.ok(before.length < ITEMS, 'it came in the middle');
    rmSync(site.hold);
    const said = await cluster.command('sbatch', ['--parsable', '--wait', ...oneJob(site.plain)]);
    assert.equal(said.status, 0, said.stderr);
    const report = site.report(`report-${said.stdout.trim()}.json`);
    assert.deepEqual(
      [report.exitCode, report.resumed, report.epoch, report.failed],
      [0, true, stopped.epoch, 0],
    );
    assert.equal(publishedResults(site.output).length, ITEMS);
    const after = new Map(publishedResults(site.output).map(({ item, bytes }) => [item, bytes]));
    for (const { item, bytes } of before)
      assert.equal(after.get(item), bytes, 'what was published is never replaced');
  });

  test('after scancel, commands that ignore SIGTERM are killed in time to release their leases', async (context) => {
    const site = await setUp(context);
    const { cluster, output } = site;
    const deaf = join(cluster.root, 'deaf.sh');
    const lines = ['#!/bin/bash', `echo begun >>"${cluster.root}/witness"`, "trap '' TERM"];
    writeFileSync(deaf, [...lines, 'while :; do sleep 1; done', ''].join('\n'), { mode: 0o755 });
    const job = await cluster.submit(oneJob([join(cluster.root, 'in'), output, deaf]));
    await waitUntil(() => site.witnessed().length >= NODES, 'commands to begin');
    await untilListed(output);
    assert.equal((await cluster.command('scancel', [job])).status, 0);
    await cluster.untilEmpty();
    const report = site.report(`report-${job}.json`);
    assert.deepEqual(
      [report.exitCode, report.error?.code, report.failed, report.remaining],
      [75, 'E_INTERRUPTED', 0, ITEMS],
    );
    const words = ['leases', 'list', '--json', join(output, '.flockstep')];
    const held = await cluster.command('flockstep', words);
    assert.deepEqual((JSON.parse(held.stdout) as { leases: unknown[] }).leases, [], held.stderr);
  });

  // Skipped by default, because slurm-events.test.ts also tests that this script requeues itself.
  test(
    'one-job.sh requeues itself before its time limit and resumes the job',
    { skip: skipUnlessLong },
    async (context) => {
      const site = await setUp(context);
      const { cluster } = site;
      writeFileSync(site.hold, '');
      // Use FLOCKSTEP_MAX_TIME, because Slurm's own time limit cannot be less than a minute.
      const job = await cluster.submit(
        oneJob(site.plain).with(0, '--export=ALL,FLOCKSTEP_MAX_TIME=40,FLOCKSTEP_WORKERS=1'),
      );
      await until('the requeue', async () => (await cluster.restarts(job)) > 0);
      const stopped = site.report(`report-${job}.json`);
      assert.equal(stopped.exitCode, 75);
      assert.ok(publishedResults(site.output).length < ITEMS, 'it came in the middle');
      rmSync(site.hold);
      await cluster.untilEmpty();
      assert.deepEqual(await cluster.verdict(job), { state: 'COMPLETED', status: '0:0' });
      const report = site.report(`report-${job}.json`);
      assert.deepEqual(
        [report.exitCode, report.resumed, report.epoch, report.run],
        [0, true, stopped.epoch, stopped.run],
        'the same run id, twice',
      );
      assert.equal(publishedResults(site.output).length, ITEMS);
    },
  );

  test('the three elements of a Slurm job array join the same job as they start', async (context) => {
    const site = await setUp(context);
    const { cluster } = site;
    writeFileSync(site.hold, '');
    const job = await cluster.submit(['--array=0-2', script('array.sh'), ...site.plain]);
    await waitUntil(() => site.witnessed().length >= 10, 'ten commands to begin');
    rmSync(site.hold);
    await cluster.untilEmpty();
    const reports = [0, 1, 2].map((element) => site.report(`report-${job}_${element}.json`));
    for (const report of reports) assert.equal(report.exitCode, 0, JSON.stringify(report.error));
    assert.equal(new Set(reports.map(({ epoch }) => epoch)).size, 1, 'one job');
    assert.equal(publishedResults(site.output).length, ITEMS);
    const items = site.witnessed().map((line) => line.split(' ')[1]);
    assert.equal(new Set(items).size, ITEMS);
    context.diagnostic(
      `masters in the last view: ${reports.map(({ masters }) => masters).join(', ')}`,
    );
  });

  test('a second batch job joins the first and completes the work after the first is cancelled', async (context) => {
    const site = await setUp(context);
    const { cluster } = site;
    writeFileSync(site.hold, '');
    const first = await cluster.submit(['--nodes=1', script('joining-job.sh'), ...site.plain]);
    await waitUntil(() => site.witnessed().length >= 3, 'the first to work');
    const second = await cluster.submit(['--nodes=2', script('joining-job.sh'), ...site.plain]);
    await waitUntil(() => nodesOf(site.witnessed()).length === 2, 'the second to work');
    assert.equal((await cluster.command('scancel', [first])).status, 0);
    rmSync(site.hold);
    await cluster.untilEmpty();
    assert.equal((await cluster.verdict(first)).state, 'CANCELLED');
    assert.deepEqual(await cluster.verdict(second), { state: 'COMPLETED', status: '0:0' });
    assert.equal(publishedResults(site.output).length, ITEMS);
    assert.equal(site.report(`report-${second}-0.json`).exitCode, 0);
  });
});
