/**
 * Tests that the findings, pauses, cancellations and added items stored by earlier releases, from
 * storage format 4 on, are still honoured.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { askUntil, flockstep, reportIn, type Running } from '../process/cli-helpers.ts';
import { imitateSlurm } from '../process/imitated-slurm.ts';
import { command } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { inLongForm } from '../support/long.ts';
import { stubSleep } from './sleep-stub.ts';
import { filesBelow, folder } from './support.ts';

const WITH_KEPT_ITEMS = 'state-399451b.tgz';
const VERSION_0_2 = 'state-d545acc.tgz';

/** In each entry, `steered` lists the cancelled item followed by the two added items. */
const RELEASES = [
  {
    archive: 'state-7f1ba5e.tgz',
    steeredDone: 25,
    explored: 10,
    edges: 16,
    steered: ['59', 'x', 'y'],
  },
  {
    archive: 'state-f8b0a56.tgz',
    steeredDone: 12,
    explored: 10,
    edges: 14,
    steered: ['55', '61', '62'],
  },
  {
    archive: 'state-eefef21.tgz',
    steeredDone: 12,
    explored: 9,
    edges: 14,
    steered: ['55', '61', '62'],
  },
  ...inLongForm(
    {
      archive: WITH_KEPT_ITEMS,
      steeredDone: 16,
      explored: 11,
      edges: 16,
      steered: ['55', '61', '62'],
    },
    {
      archive: VERSION_0_2,
      steeredDone: 10,
      explored: 9,
      edges: 14,
      steered: ['55', '61', '62'],
    },
    {
      archive: 'state-f52312c.tgz',
      steeredDone: 35,
      explored: 10,
      edges: 16,
      steered: ['55', '61', '62'],
    },
    {
      archive: 'state-c878ad8.tgz',
      steeredDone: 11,
      explored: 10,
      edges: 14,
      steered: ['55', '61', '62'],
    },
  ),
] as const;
const REQUESTS = 'state-7f1ba5e-requests.tgz';

/** A master that ignored the pause would start a command within a fraction of this time. */
const PAUSE_WATCH_MS = 2_000;

/**
 * The directory under which the job `queued` was created. Its batch script and submission record
 * contain that absolute path.
 */
const STORED_AT = '/var/opt';
const IN_NAMESPACE = `unshare --map-root-user --mount`;
const namespacesMissing =
  spawnSync('sh', ['-c', `${IN_NAMESPACE} mount --bind ${STORED_AT} ${STORED_AT}`]).status !== 0 &&
  `it needs a mount namespace and the directory ${STORED_AT}`;

interface Status {
  readonly paused?: boolean;
  readonly items: { readonly items: number; readonly done: number; readonly failed: number };
  readonly masters: readonly { readonly alive: boolean; readonly lifecycle: string }[];
  readonly campaign?: { readonly edges: number; readonly crashes: number };
}

interface Row {
  readonly item: string;
  readonly input: string;
  readonly status: string;
}

class Job {
  readonly path: string;
  private readonly context: TestContext;
  private readonly root: string;
  private readonly environment: Record<string, string>;

  constructor(context: TestContext, archive: string, name: string) {
    this.context = context;
    this.root = temporaryDirectory(context);
    this.path = join(this.root, name);
    const members = name === 'campaign' ? [name, 'steps.sh'] : [name];
    execFileSync('tar', ['xzf', join(folder, archive), '-C', this.root, ...members]);
    // Each command in the RELEASES archives calls `sleep` once. Replace `sleep` with a stub that
    // logs the item.
    mkdirSync(join(this.root, 'first'));
    const record = `echo "$FLOCKSTEP_ITEM" >>"${this.path}/ran"`;
    const stub = archive === REQUESTS ? {} : stubSleep(join(this.root, 'first'), record);
    this.environment = { ...stub, PATH: `${this.root}/first:${imitateSlurm(this.root).PATH}` };
    writeFileSync(join(this.path, 'ran'), '');
  }

  /** `prepare` is a shell command that may replace the command line. */
  private spawn(words: readonly string[], prepare: string): Running {
    const { context, path: cwd, environment } = this;
    const enter = `mount --bind "$0" ${STORED_AT} && cd ${STORED_AT}/queued && exec "$@"`;
    const place = `set -- ${IN_NAMESPACE} sh -c '${enter}' "${this.root}" "$@"`;
    const before = cwd.endsWith('/queued') ? `${prepare}; ${place}` : prepare;
    return flockstep(context, words, { cwd, environment, before });
  }

  /** Starts flockstep. `line` is split at spaces. */
  start(line: string, ...more: string[]): Running {
    return this.spawn([...line.split(' '), ...more], ':');
  }

  /** Runs a queued batch job. */
  begin(id: number): Running {
    return this.spawn([], `set -- begin ${id}`);
  }

  async print(line: string, expected = [0]): Promise<string> {
    const { path: cwd, environment } = this;
    const { status, stdout, stderr } = await (cwd.endsWith('/queued')
      ? this.start(line).ended
      : command(line.split(' '), { cwd, environment }));
    assert.ok(expected.includes(status ?? -1), `${line}: ${status}: ${stderr}`);
    return stdout;
  }

  async status(): Promise<Status> {
    return JSON.parse(await this.print('status out --json', [0, 1])) as Status;
  }

  /** `status` is 1 for the rows of an unfinished job. */
  async rows(status = 0, options = '--all --columns item,input,status'): Promise<Row[]> {
    const lines = (await this.print(`results out --jsonl ${options}`, [status])).trim().split('\n');
    return lines.map((line) => JSON.parse(line) as Row);
  }

  lines(name: string): string[] {
    return readFileSync(join(this.path, name), 'utf8').split('\n').slice(0, -1).toSorted();
  }

  /**
   * Asserts that the running master starts nothing while the job is paused, then resumes the job.
   */
  async resume(items: number): Promise<void> {
    const isOpen = (status: Status): boolean =>
      status.items.items === items &&
      status.masters.some(({ alive, lifecycle }) => alive && lifecycle === 'running');
    await askUntil(() => this.status(), isOpen);
    await sleep(PAUSE_WATCH_MS);
    assert.deepEqual([(await this.status()).paused, this.lines('ran')], [true, []]);
    await this.print('resume out');
  }
}

const countsOf = async ({ ended }: Running): Promise<unknown[]> => {
  const { exitCode, items, published, failed, remaining } = reportIn(await ended);
  return [exitCode, items, published, failed, remaining];
};

const itemsIn = (rows: readonly Row[], status: string): string[] =>
  rows.flatMap((row) => (row.status === status ? [row.item] : [])).toSorted();

const runSteered = (job: Job): Running =>
  job.start(
    'run --each-line list --output out --member-ttl 10 --json -- sh -c',
    ...['sleep 0.5; echo "did $1"', 'sh', '{}'],
  );

const checkSteered = async (
  job: Job,
  before: readonly Row[],
  run: Running,
  steered: readonly string[],
): Promise<void> => {
  assert.deepEqual(await countsOf(run), [1, 62, 61, 1, 0]);
  assert.deepEqual(job.lines('ran'), itemsIn(before, 'waiting'));
  const ends = new Map((await job.rows()).map(({ input, status }) => [input, status]));
  assert.deepEqual(
    steered.map((name) => ends.get(name)),
    ['failed', 'done', 'done'],
  );
  assert.notEqual((await job.status()).paused, true);
  await job.print('verify out/.flockstep --output out');
};

describe('jobs stored by release 7f1ba5e and later', { concurrency: 3 }, () => {
  for (const { archive, steeredDone, explored, edges, steered } of RELEASES) {
    it(`a paused job from ${archive} stays paused until resume and keeps its cancelled and added items`, async (context) => {
      const job = new Job(context, archive, 'steered');
      const { paused, items } = await job.status();
      assert.deepEqual([paused, items.items, items.done, items.failed], [true, 62, steeredDone, 1]);
      const before = await job.rows(1);
      const run = runSteered(job);
      await job.resume(62);
      await checkSteered(job, before, run, steered);
    });

    it(`a paused job from ${archive} can be unpaused before the next run starts`, async (context) => {
      const job = new Job(context, archive, 'steered');
      const before = await job.rows(1);
      // Accept either status. The request is guaranteed to be stored, but it may time out waiting
      // for the killed master.
      await job.print('resume out --answer-timeout 10', [0, 1]);
      await checkSteered(job, before, runSteered(job), steered);
    });

    it(`an exploration from ${archive} resumes with its coverage and its finding`, async (context) => {
      const job = new Job(context, archive, 'campaign');
      const { campaign } = await job.status();
      assert.deepEqual([campaign?.edges, campaign?.crashes], [edges, 1]);
      const [, id] = /^(\w{8}) +open +1 .* 4 bytes /m.exec(await job.print('findings out')) ?? [];
      assert.match(await job.print(`findings out ${id}`), /^report: +none\ninput: .*\/crashes\//m);
      const done = itemsIn(await job.rows(1), 'done');
      assert.equal(done.length, explored);
      const line = 'explore --input in --output out --member-ttl 10 --json -- ../steps.sh {} {out}';
      assert.deepEqual((await countsOf(job.start(line))).slice(1), [28, 28, 0, 0]);
      assert.deepEqual(
        [...done, ...job.lines('ran')].toSorted(),
        itemsIn(await job.rows(), 'done'),
      );
      const findings = (await job.rows(0, '--findings')) as unknown as { path: string }[];
      assert.deepEqual(
        findings.map(({ path }) => readFileSync(path, 'utf8')),
        ['abab'],
      );
      await job.print('verify out/.flockstep --output out');
    });
  }

  it('a job from an older release applies only the add request that had been accepted', async (context) => {
    const job = new Job(context, REQUESTS, 'added');
    const line = 'run --each-line list --output out --json -- sh -c';
    for (let round = 0; round < 2; round += 1) {
      const run = job.start(line, 'echo "$1" >>ran; echo "did $1"', 'sh', '{}');
      assert.deepEqual(await countsOf(run), [0, 4, 4, 0, 0]);
      assert.deepEqual(job.lines('ran'), ['c', 'd']);
    }
  });

  it(
    'a submission of version 1 can be read and stopped, but gets no more batch jobs',
    { skip: namespacesMissing },
    async (context) => {
      const job = new Job(context, REQUESTS, 'queued');
      assert.equal((await job.status()).paused, true);
      const submit = 'submit --output out --nodes 1 -- echo ::: a';
      const refused = await job.start(submit).ended;
      assert.match(refused.stderr, /from an incompatible release.*`flockstep stop`.*E_IN_USE/s);
      const { stdout, stderr } = await job.begin(1).ended;
      assert.match(stdout + stderr, /comes from an incompatible release/);
      assert.deepEqual(job.lines('ran'), []);
      await job.print('stop out');
      const submitted = await job.start(submit).ended;
      assert.equal(submitted.status, 0, submitted.stderr);
    },
  );

  it('inspect can read every record stored by an older release', async (context) => {
    for (const [archive, name] of [
      [RELEASES[0].archive, 'steered'],
      [RELEASES[0].archive, 'campaign'],
      [RELEASES[1].archive, 'steered'],
      [RELEASES[1].archive, 'campaign'],
      [RELEASES[1].archive, 'pipeline'],
      [RELEASES[1].archive, 'python'],
      [RELEASES[2].archive, 'steered'],
      [RELEASES[2].archive, 'campaign'],
      [RELEASES[2].archive, 'pipeline'],
      [RELEASES[2].archive, 'python'],
      [RELEASES[2].archive, 'shared'],
      [WITH_KEPT_ITEMS, 'kept'],
      [WITH_KEPT_ITEMS, 'group'],
      ...inLongForm('steered', 'campaign', 'pipeline', 'python', 'shared').map(
        (job) => [WITH_KEPT_ITEMS, job] as const,
      ),
      [VERSION_0_2, 'limits'],
      [VERSION_0_2, 'rounds'],
      ...inLongForm('steered', 'campaign', 'pipeline', 'python', 'shared', 'kept', 'group').map(
        (job) => [VERSION_0_2, job] as const,
      ),
      ['state-c878ad8.tgz', 'suspended'],
      [REQUESTS, 'added'],
      [REQUESTS, 'queued'],
    ] as const) {
      const job = new Job(context, archive, name);
      const paths = filesBelow(
        join(job.path, ['group', 'rounds'].includes(name) ? 'job' : 'out/.flockstep'),
      )
        .map((path) => relative(job.path, path))
        .filter((path) => /\.(json|jsonl|ndjson)$/.test(path));
      const { stdout } = await command(['inspect', '--json', ...paths], {
        cwd: job.path,
      });
      const { files } = JSON.parse(stdout) as { files: { path: string; findings: string[] }[] };
      assert.deepEqual(
        files.map(({ path, findings }) => [path, findings]),
        paths.map((path) => [path, []]),
      );
    }
  });
});
