/**
 * Tests that `readResults` returns every item, whatever its command printed, even after its part of
 * the ledger's log has been compacted.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { readResults, type ItemResult } from 'flockstep';
import { NOT_MEASURED } from '../../../src/jobs/reader/results/measures.ts';
import { segmentStart } from '../../../src/base/records/segment.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, waitUntil } from '../cli-helpers.ts';
import { recordsIn, runWords } from '../job-files.ts';
import { sha256 } from '../../support/fs.ts';

const resultsOf = async (output: string): Promise<Map<string, ItemResult>> => {
  const found = new Map<string, ItemResult>();
  for await (const result of readResults({ output })) {
    assert.ok(!found.has(result.name ?? ''), `${result.name} is told once`);
    found.set(result.name ?? '', result);
  }
  return found;
};

/**
 * The number of items without output. Each sleeps briefly, so that the ledger's log grows long
 * enough for two snapshots.
 */
const SILENT = 24;

test("readResults reports each item's outcome during the run and after the ledger is compacted", async (t) => {
  const fixture = makeFixture(t, 0);
  const go = join(fixture.path, 'go');
  const seen = join(fixture.path, 'seen');
  const inputs: Readonly<Record<string, string>> = {
    prints: 'echo words',
    accepted: 'exit 10',
    fails: 'echo half; echo why >&2; exit 3',
    dies: 'kill -9 $$',
    waits: `while [ ! -e ${go} ]; do sleep 0.05; done`,
    ...Object.fromEntries(
      Array.from({ length: SILENT }, (_, n) => [`silent-${n}`, `sleep 0.1; : ${n}`]),
    ),
  };
  for (const [name, text] of Object.entries(inputs)) writeFileSync(join(fixture.input, name), text);
  const startedAt = Date.now();
  const run = flockstep(
    t,
    runWords(fixture, [
      ...['--shards', '1', '--snapshot-every', '2', '--accept-exit', '10'],
      // Hold back all commands until the test has seen the log's first segment.
      ...['--setup', `until [ -e ${seen} ]; do sleep 0.05; done`],
      ...['--max-attempts', '2', '--', 'sh', '{}'],
    ]),
  );
  const epochs = join(fixture.output, '.flockstep', 'epochs');
  /** Returns whether the log's first segment exists. */
  const hasFirst = (): boolean => {
    const [epoch = ''] = existsSync(epochs) ? readdirSync(epochs) : [];
    const log = join(epochs, epoch, 'ledger', '0');
    return existsSync(log) && readdirSync(log).some((name) => segmentStart(name) === 1);
  };
  await waitUntil(() => hasFirst(), 'the log');
  writeFileSync(seen, '');
  // job.json is written after the log is created.
  const hasRecord = (epoch: string): boolean => existsSync(join(epochs, epoch, 'job.json'));
  await waitUntil(() => readdirSync(epochs).some(hasRecord), 'the record of the job');
  for (let found = 0; found < SILENT + 4; await sleep(20)) {
    const during = await resultsOf(fixture.output);
    found = during.size;
    for (const [name, { attempts, host }] of during)
      assert.deepEqual([attempts !== null, host], [true, hostname()], `${name} of ${found}`);
    assert.ok(!during.has('waits'), 'it has not ended');
  }
  await waitUntil(() => !hasFirst(), 'the beginning of the log to be retired');
  writeFileSync(go, '');
  const ended = await run.ended;
  assert.equal(ended.status, 1, ended.stderr);
  const results = await resultsOf(fixture.output);
  assert.deepEqual([...results.keys()].toSorted(), Object.keys(inputs).toSorted());

  const expected: Readonly<Record<string, Partial<ItemResult>>> = {
    prints: { stdoutBytes: 6 },
    accepted: { exitStatus: 10 },
    fails: {
      status: 'failed',
      cause: 'exit',
      exitStatus: 3,
      reason: 'exit status 3',
      stdoutBytes: 5,
    },
    dies: { status: 'failed', cause: 'signal', exitStatus: null, signal: 'SIGKILL' },
  };
  for (const [name, { startedAt: began, durationMs, ...result }] of results) {
    const isFailed = expected[name]?.status === 'failed';
    const { reason, stderrBytes, path, worker, parameters, lastLine, ...rest } = result;
    assert.ok((worker ?? 0) >= 1, name);
    assert.match(parameters?.find((each) => each.name === '#')?.value ?? '', /^[1-9]/, name);
    assert.equal(lastLine !== '', (rest.stdoutBytes ?? 0) + (stderrBytes ?? 0) > 0, name);
    assert.deepEqual(
      { ...rest, ...NOT_MEASURED },
      {
        ...NOT_MEASURED,
        item: sha256(inputs[name] ?? ''),
        content: sha256(inputs[name] ?? ''),
        name,
        status: 'done',
        exitStatus: 0,
        signal: null,
        timedOut: false,
        finding: null,
        attempts: isFailed ? 2 : 1,
        host: hostname(),
        stdoutBytes: 0,
        cause: null,
        memoryPerItemBytes: null,
        timeoutMs: null,
        origin: `in/${name}`,
        current: true,
        superseded: false,
        ...Object.fromEntries(
          Object.entries(expected[name] ?? {}).filter(([key]) => key !== 'reason'),
        ),
      },
      name,
    );
    assert.equal(reason === '', !isFailed, name);
    assert.equal(stderrBytes, name === 'fails' ? 4 : 0);
    assert.ok(began !== null && began >= startedAt && began <= Date.now(), `${name}: ${began}`);
    assert.ok(durationMs !== null && durationMs >= 0);
    const folder = { prints: 'results', fails: 'failures' }[name];
    const key = sha256(inputs[name] ?? '');
    const at = folder === undefined ? null : `${folder}/${key.slice(0, 2)}/${key}.json`;
    assert.equal(path, at, name);
  }
  const [failure, ...others] = recordsIn(fixture.output, 'failures');
  assert.equal(others.length, 0);
  assert.deepEqual(
    [failure?.name, failure?.reason, failure?.stdout.text, failure?.stderr.text],
    ['fails', 'exit status 3', 'half\n', 'why\n'],
  );
});

test('--results table stores results in one file per run, including those of rerun items', async (t) => {
  const fixture = makeFixture(t, 0);
  const inputs = { prints: 'echo $1', fails: 'echo half; exit 3', silent: ': nothing' };
  for (const [name, text] of Object.entries(inputs)) writeFileSync(join(fixture.input, name), text);
  const run = (...words: readonly string[]) =>
    command(
      runWords(fixture, ['--results', 'table', '--max-attempts', '1', ...words, '--', 'sh', '{}']),
    );
  const lineOf = (path: string | null, item: string): Record<string, unknown> => {
    const lines = readFileSync(join(fixture.output, path ?? ''), 'utf8')
      .trimEnd()
      .split('\n');
    const records = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
    return records.filter((record) => record['item'] === item).at(-1) ?? {};
  };
  for (const words of [[], ['--rerun', 'all']]) {
    const { status, stderr } = await run(...words);
    assert.equal(status, 1, stderr);
    const results = await resultsOf(fixture.output);
    const [prints, fails, silent] = ['prints', 'fails', 'silent'].map((name) => results.get(name));
    assert.ok(prints && fails && silent);
    assert.match(prints.path ?? '', /^results\/.*\.jsonl$/);
    assert.match(fails.path ?? '', /^failures\/.*\.jsonl$/);
    assert.equal(silent.path, null);
    const token = words.length === 0 ? 1 : 2;
    assert.equal(lineOf(prints.path, prints.item)['token'], token);
    assert.equal(lineOf(fails.path, fails.item)['reason'], 'exit status 3');
    const audit = await command([
      'verify',
      ...[join(fixture.output, '.flockstep'), '--output', fixture.output],
    ]);
    assert.equal(audit.status, 0, audit.stdout + audit.stderr);
  }
  const folders = readdirSync(join(fixture.output, 'results'));
  assert.equal(folders.length, 2, 'one table for each run');
});
