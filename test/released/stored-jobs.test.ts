/**
 * Tests that jobs stored by release 818a2a4 are still fully readable. Each was started in its own
 * directory with `flockstep run --input in --output out --masters 2 --workers 2 --max-attempts 2
 * --json -- ../cmd.sh {} {out}`.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { isReport } from 'flockstep';
import { flockstep, reportIn, type Ended } from '../process/cli-helpers.ts';
import { command } from '../support/command.ts';
import {
  contentIn,
  filesBelow,
  folder,
  missingFields,
  resultsIn,
  samples,
  sha256,
} from './support.ts';
import { takeTickets } from './tickets.ts';

interface Fact {
  readonly name: string;
  readonly text: string;
}

interface StoredJob {
  readonly path: string;
  readonly output: string;
  readonly coordination: string;
  /** Runs flockstep in the job's directory. */
  readonly flockstep: (words: readonly string[], stdin?: string) => Promise<Ended>;
  /** Runs a command with --json and returns the parsed output. */
  readonly reported: (
    words: readonly string[],
    status?: number,
  ) => Promise<Record<string, unknown>>;
}

const ARCHIVES: Readonly<Record<string, string>> = {
  finished: 'state-818a2a4.tgz',
  interrupted: 'state-818a2a4.tgz',
  killed: 'state-818a2a4.tgz',
  grown: 'state-818a2a4-more.tgz',
  tickets: 'state-818a2a4-more.tgz',
};

const open = (context: TestContext, name: string): StoredJob => {
  const fixture = mkdtempSync(join(tmpdir(), 'flockstep-released-'));
  context.after(() => rmSync(fixture, { recursive: true, force: true, maxRetries: 5 }));
  execFileSync('tar', ['xzf', join(folder, ARCHIVES[name] ?? ''), '-C', fixture, 'cmd.sh', name]);
  const path = join(fixture, name);
  const run = (words: readonly string[], stdin?: string): Promise<Ended> =>
    words[0] === 'run'
      ? flockstep(context, words, { cwd: path, stdin: stdin ?? '' }).ended
      : command(words, { cwd: path });
  return {
    path,
    output: join(path, 'out'),
    coordination: join(path, 'out/.flockstep'),
    flockstep: run,
    reported: async (words, status = 0) => {
      const ended = await run([...words, '--json']);
      assert.equal(ended.status, status, `${words[0]}: ${ended.stderr}`);
      return JSON.parse(ended.stdout) as Record<string, unknown>;
    },
  };
};

const runAgain = (job: StoredJob, more: readonly string[] = []): Promise<Ended> =>
  job.flockstep([
    ...['run', '--input', 'in', '--output', 'out', '--masters', '2', '--workers', '2'],
    ...['--max-attempts', '2', ...more, '--json', '--', '../cmd.sh', '{}', '{out}'],
  ]);

/** Returns the contents of all published files, keyed by their path in the output directory. */
const publishedFiles = (job: StoredJob): Map<string, string> =>
  new Map(
    ['results', 'files']
      .filter((part) => existsSync(join(job.output, part)))
      .flatMap((part) => filesBelow(join(job.output, part)))
      .map((path) => [relative(job.output, path), readFileSync(path, 'latin1')]),
  );

/**
 * Predicts what `cmd.sh` prints for an input and whether it writes a copy. Returns null if it fails
 * on that input.
 */
const workOf = (name: string): { stdout: string; copies: boolean } | null => {
  const number = basename(name, '.txt');
  if (number.endsWith('7')) return null;
  if (number.endsWith('8')) return { stdout: '', copies: false };
  const copies = /[35]$/.test(number);
  return { stdout: `${copies ? 'copied' : 'seen'} ${number}\n`, copies };
};

/** Asserts that every item that produced output has one result, with the expected content. */
const checkResults = (job: StoredJob): void => {
  const expected = readdirSync(join(job.path, 'in'))
    .toSorted()
    .flatMap((name) => {
      const work = workOf(name);
      if (work === null || work.stdout === '') return [];
      const content = readFileSync(join(job.path, 'in', name), 'utf8');
      const file = { name: 'copy.txt', sha256: sha256(content), bytes: content.length };
      const { stdout, copies } = work;
      if (copies) assert.equal(contentIn(job.output, file.sha256), content);
      return [{ item: sha256(content), name, exitStatus: 0, stdout, files: copies ? [file] : [] }];
    });
  const published = resultsIn(job.output).map(({ item, name, exitStatus, stdout, files }) => {
    const contents = files.map((file) => ({
      name: file.name,
      sha256: file.sha256,
      bytes: file.bytes,
    }));
    return { item, name, exitStatus, stdout: stdout.text, files: contents };
  });
  assert.deepEqual(published, expected);
};

/** Asserts that each command that reads the job reports it as finished. */
const checkEnd = async (job: StoredJob, published: number, failed: number): Promise<void> => {
  const { coordination } = job;
  const items = published + failed;
  const [status, leases, verification, logs] = await Promise.all([
    job.reported(['status', coordination]),
    job.reported(['leases', 'list', coordination]),
    job.reported(['verify', coordination, '--output', job.output]),
    job.reported(['logs', '--output', job.output, '07.txt']),
  ]);
  assert.equal(status['state'], 'done');
  const counts = { items, pending: 0, leased: 0, committing: 0, done: published, failed };
  assert.deepEqual(status['items'], counts);
  assert.deepEqual(leases['leases'], []);
  assert.deepEqual([verification['items'], verification['findings']], [items, []]);
  const executions = logs['executions'] as { end: { exitStatus: number } }[];
  assert.deepEqual(
    executions.map(({ end }) => end.exitStatus),
    [3, 3],
  );
  const page = await job.flockstep(['report', coordination, '--output', job.output, '-o', '-']);
  assert.match(page.stdout, new RegExp(`<h1>Finished: ${published} done, ${failed} failed</h1>`));
};

const checkRun = async (
  job: StoredJob,
  ended: Ended,
  [published, failed]: [number, number],
): Promise<void> => {
  assert.equal(ended.status, 1, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual(
    [report.error, report.items, report.published, report.failed, report.remaining],
    [null, published + failed, published, failed, 0],
  );
  assert.equal(report.resumed, true);
  assert.deepEqual(missingFields(samples['run'], report), []);
  assert.deepEqual(
    new Set(report.failedItems.map(({ name }) => name)),
    new Set(readdirSync(join(job.path, 'in')).filter((name) => workOf(name) === null)),
  );
  checkResults(job);
  await checkEnd(job, published, failed);
};

const checkKept = (before: ReadonlyMap<string, string>, job: StoredJob): void => {
  const after = publishedFiles(job);
  for (const [path, content] of before) assert.equal(after.get(path), content, path);
};

/**
 * Lists the stored files that this release's `inspect` could read, which excludes user data and
 * ledger snapshots.
 */
const recordsOf = (job: StoredJob): string[] =>
  filesBelow(job.path)
    .map((path) => relative(job.path, path))
    .filter((path) => /^(out|coordination)\//.test(path))
    .filter((path) => !/\/(files|inputs)\/|\/copy\.txt$|\.jsonl$/.test(path));

// These tests run concurrently, because each has its own copy of the job and mostly waits.
describe('jobs stored by release 818a2a4', { concurrency: 2 }, () => {
  it('a killed job resumes and finishes each item exactly once', async (context) => {
    const job = open(context, 'killed');
    const before = publishedFiles(job);
    assert.equal(before.size, 21);
    // Use a short TTL, because the run waits that long for the dead masters.
    await checkRun(job, await runAgain(job, ['--member-ttl', '10']), [54, 6]);
    checkKept(before, job);
  });

  it('status, leases, verify, logs, inspect and gc report their released fields for a killed job', async (context) => {
    const job = open(context, 'killed');
    const { coordination } = job;
    const reported: Record<string, Record<string, unknown>> = {
      status: await job.reported(['status', coordination], 1),
      leases: await job.reported(['leases', 'list', coordination]),
      verify: await job.reported(['verify', coordination, '--output', job.output]),
      logs: await job.reported(['logs', '--output', job.output, '12.txt']),
      inspect: await job.reported(['inspect', join(coordination, 'views/1.json')]),
      gc: await job.reported(['gc', '--dir', coordination, '--output', 'out', '--member-ttl', '2']),
    };
    for (const [command, report] of Object.entries(reported))
      assert.deepEqual(missingFields(samples[command], report, command), []);
  });

  it('gc --retire refuses an interrupted job, and resuming that job finishes each item exactly once', async (context) => {
    const job = open(context, 'interrupted');
    const before = publishedFiles(job);
    assert.equal(before.size, 17);
    const gc = ['gc', '--dir', job.coordination, '--member-ttl', '2', '--retire', '--yes'];
    assert.equal((await job.flockstep(gc)).status, 69);
    await checkRun(job, await runAgain(job), [54, 6]);
    checkKept(before, job);
  });

  it('a finished job reruns nothing and keeps its results after gc --retire', async (context) => {
    const job = open(context, 'finished');
    const before = publishedFiles(job);
    const ended = await runAgain(job);
    assert.equal(reportIn(ended).attempts, 0);
    await checkRun(job, ended, [36, 4]);
    assert.deepEqual(publishedFiles(job), before);
    const gc = ['gc', '--dir', job.coordination, '--output', 'out', '--member-ttl', '2', '--yes'];
    await job.reported(gc);
    assert.deepEqual((await job.reported(['verify', job.coordination]))['findings'], []);
    await job.reported([...gc, '--retire']);
    assert.equal((await job.flockstep(['status', job.coordination])).status, 69);
    assert.deepEqual(publishedFiles(job), before);
  });

  it('a --feedback job with ledger snapshots resumes and finishes each item exactly once', async (context) => {
    const job = open(context, 'grown');
    const before = publishedFiles(job);
    assert.equal(before.size, 23);
    const names = readdirSync(join(job.path, 'in')).toSorted();
    const ended = await job.flockstep(
      [
        ...['run', '--input', '-', '--feedback', '--output', 'out', '--masters', '2'],
        ...['--workers', '2', '--shards', '2', '--snapshot-every', '4', '--max-attempts', '2'],
        ...['--json', '--', '../cmd.sh', '{}', '{out}'],
      ],
      names.map((name) => `in/${name}\n`).join(''),
    );
    const { items, published, failed, remaining } = reportIn(ended);
    assert.deepEqual([ended.status, items, published, failed, remaining], [1, 44, 40, 4, 0]);
    checkKept(before, job);
    // Inputs whose number ends in 3 produced a child input, and those ending in 7 failed.
    const expected = names.flatMap((name) => {
      const number = basename(name, '.txt');
      if (number.endsWith('7')) return [];
      if (!number.endsWith('3')) return [`seen ${number}\n`];
      return [`grew ${number}\n`, `seen child of ${number}\n`];
    });
    const results = resultsIn(job.output);
    assert.deepEqual(
      results.map(({ stdout }) => stdout.text ?? '').toSorted(),
      expected.toSorted(),
    );
    const verification = await job.reported(['verify', job.coordination, '--output', 'out']);
    assert.deepEqual([verification['items'], verification['findings']], [44, []]);
  });

  it('a program resumes with the stored state of its procedures', async (context) => {
    const { path, output } = open(context, 'tickets');
    const place = { path, output, input: join(path, 'in') };
    const { answer, outcome } = await takeTickets(place, 1, { stops: false });
    // Three tickets were taken before the job was archived.
    assert.deepEqual(answer, { kind: 'replied', ok: true, result: { first: 3 } });
    assert.deepEqual([outcome.exitCode, outcome.summary?.done], [0, 8]);
    assert.equal(resultsIn(output).length, 8);
  });

  it('every kind of stored record can be inspected', async (context) => {
    for (const name of ['killed', 'tickets']) {
      const job = open(context, name);
      const paths = recordsOf(job);
      const inspection = await job.reported(['inspect', ...paths]);
      const files = inspection['files'] as { path: string; exitCode: number; findings: string[] }[];
      assert.deepEqual(
        files.map(({ path, exitCode, findings }) => [path, exitCode, findings]),
        paths.map((path) => [path, 0, []]),
      );
    }
  });

  it('inspect lists the RPC calls in a stored register and verifies them against the cluster key', async (context) => {
    const key = join(mkdtempSync(join(tmpdir(), 'flockstep-key-')), 'key');
    context.after(() => rmSync(dirname(key), { recursive: true }));
    const reported = async (secret: string): Promise<string[]> => {
      writeFileSync(key, secret, { mode: 0o600 });
      const words = ['inspect', '--json', '--cluster-key', key];
      const { stdout } = await command([...words, join(folder, 'register-with-calls.txt')]);
      const [file] = (JSON.parse(stdout) as { files: { facts: Fact[] }[] }).files;
      return (file?.facts ?? []).filter(({ name }) => name === 'rings').map(({ text }) => text);
    };
    const rings = await reported('a cluster key of thirty-two bytes');
    assert.deepEqual(
      rings.map((text) => text.replaceAll(/[0-9a-f]{12,}/g, '…')),
      [
        ...[0, 1].map(
          (slot) =>
            `rank-1: call ….${slot}.30: rank-0 asks rank-1 for bench.echo (slot ${slot}, sequence 30 of session …)`,
        ),
        ...[0, 1].map(
          (slot) =>
            `rank-1: reply ….${slot}.30: rank-0 to rank-1, answered: OK (slot ${slot}, sequence 30 of session …)`,
        ),
      ],
    );
    for (const text of await reported('another key of thirty-two bytes or so'))
      assert.match(text, /INVALID: its verifier/);
  });

  it('isReport accepts reports stored by the older release', (context) => {
    for (const name of ['finished', 'interrupted']) {
      const { path } = open(context, name);
      assert.ok(isReport(JSON.parse(readFileSync(join(path, 'report.json'), 'utf8'))), name);
    }
  });
});
