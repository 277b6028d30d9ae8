/**
 * Tests that scripts written for release 818a2a4 still work. Covers commands, published files,
 * reports and exit statuses.
 */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  flockstep,
  makeFixture,
  reportIn,
  waitUntil,
  type Ended,
  type Fixture,
} from '../process/cli-helpers.ts';
import {
  contentIn,
  filesBelow,
  missingFields,
  resultsIn,
  samples,
  sha256,
  type PublishedResult,
} from './support.ts';

/** Creates a fixture from a map of input names to contents. */
const fixtureWith = (context: TestContext, inputs: Readonly<Record<string, string>>): Fixture => {
  const fixture = makeFixture(context, 0);
  for (const [name, content] of Object.entries(inputs)) {
    if (name.includes('/')) mkdirSync(join(fixture.input, name, '..'), { recursive: true });
    writeFileSync(join(fixture.input, name), content);
  }
  return fixture;
};

const COMMAND = `#!/bin/sh
# Placeholders and variables say the same; the content gives the number; {out} is empty.
[ "$1 $2 $3" = "$FLOCKSTEP_INPUT $FLOCKSTEP_ITEM $FLOCKSTEP_OUT" ] || exit 11
[ "$(sha256sum <"$1" | cut -d' ' -f1)" = "$2" ] || exit 12
[ -d "$3" ] && [ -z "$(ls -A "$3")" ] || exit 13
case $(cat "$1") in
  bad) echo reason >&2; exit 3;;
  late) [ "$FLOCKSTEP_TOKEN" = 2 ] || exit 4;;
  silent) exit 0;;
esac
mkdir "$3/below" && cp "$1" "$3/below/copy"
echo "token $FLOCKSTEP_TOKEN"
`;

const RESULT: PublishedResult & { readonly durationMs: number } = {
  item: '',
  name: '',
  token: 1,
  exitStatus: 0,
  signal: null,
  timedOut: false,
  durationMs: 0,
  stdout: { bytes: 0, sha256: '', text: '' },
  stderr: { bytes: 0, sha256: '' },
  files: [{ name: '', sha256: '', bytes: 0 }],
};

test('command arguments, environment variables and published results stay compatible with release 818a2a4', async (context) => {
  const inputs = { 'a.txt': 'good', 'b.txt': 'late', 'c.txt': 'bad', 'd/e.txt': 'silent' };
  const fixture = fixtureWith(context, inputs);
  const { output, input } = fixture;
  const command = join(fixture.path, 'command.sh');
  writeFileSync(command, COMMAND);
  chmodSync(command, 0o755);
  const words = ['run', '--input', input, '--output', output, '--json'];
  const { ended } = flockstep(context, [...words, '--', command, '{}', '{id}', '{out}'], {
    environment: { FLOCKSTEP_MAX_ATTEMPTS: '2', FLOCKSTEP_QUIET: '1' },
  });
  const report = reportIn(await ended);
  assert.deepEqual(
    [(await ended).status, report.exitCode, report.error, report.items, report.published],
    [1, 1, null, 4, 3],
  );
  assert.deepEqual([report.failed, report.remaining, report.attempts], [1, 0, 6]);
  assert.deepEqual(
    report.failedItems.map(({ item, name }) => [item, name]),
    [[sha256('bad'), 'c.txt']],
  );
  assert.deepEqual(missingFields(samples['run'], report), []);

  const results = resultsIn(output);
  assert.deepEqual(
    results.map((result) => [result.name, result.item, result.exitStatus, result.stdout.text]),
    [
      ['a.txt', sha256('good'), 0, 'token 1\n'],
      ['b.txt', sha256('late'), 0, 'token 2\n'],
    ],
  );
  for (const { name, files, ...result } of results) {
    assert.deepEqual(missingFields(RESULT, { name, files, ...result }), []);
    assert.deepEqual(
      files.map((file) => [file.name, contentIn(output, file.sha256)]),
      [['below/copy', inputs[name as 'a.txt']]],
    );
    assert.equal(result.stdout.sha256, sha256(result.stdout.text ?? ''));
  }

  const coordination = join(output, '.flockstep');
  const reported = async (...more: string[]): Promise<Record<string, unknown>> => {
    const { status, stdout, stderr } = await flockstep(context, [...more, '--json']).ended;
    assert.equal(status, 0, stderr);
    return JSON.parse(stdout) as Record<string, unknown>;
  };
  const logs = await reported('logs', '--output', output, sha256('bad').slice(0, 8));
  assert.deepEqual(missingFields(samples['logs'], logs), []);
  const executions = logs['executions'] as { output: { stream: string; base64: string }[] }[];
  assert.deepEqual(
    executions.map(({ output }) =>
      output.map(({ stream, base64 }) => [stream, Buffer.from(base64, 'base64').toString()]),
    ),
    [[['stderr', 'reason\n']], [['stderr', 'reason\n']]],
  );
  const { errors } = (await reported('explain')) as {
    errors: { code: string; exitCode: number }[];
  };
  const statuses = Object.fromEntries(errors.map(({ code, exitCode }) => [code, exitCode]));
  assert.deepEqual({ ...statuses, ...STATUSES }, statuses);
  assert.deepEqual(missingFields(samples['explain'], { schema: '', errors }), []);
  assert.equal((await reported('verify', coordination, '--output', output))['findingsCount'], 0);
});

const STATUSES = {
  E_USAGE: 2,
  E_COMMAND: 2,
  E_EPOCH: 64,
  E_NOT_QUALIFIED: 65,
  E_NO_CLOBBER: 67,
  E_BUDGET: 68,
  E_DIRECTORY: 69,
  E_IN_USE: 69,
  E_RENDEZVOUS: 69,
  E_RECORD: 69,
  E_STORE: 69,
  E_NO_SPACE: 75,
  E_LOCK: 70,
  E_CONTROL: 70,
  E_MEMBER_LOST: 75,
  E_EVICTED: 75,
  E_INTERRUPTED: 75,
  E_LEASE: 75,
  E_RELEASE: 1,
  E_EXCHANGE: 75,
  E_SHUTDOWN: 71,
  E_NATIVE: 69,
  E_INVARIANT: 70,
};

test('an interrupted run exits with status 75, and the same command resumes it', async (context) => {
  const fixture = makeFixture(context, 3);
  const words = [
    ...['run', '--input', fixture.input, '--output', fixture.output, '--workers', '1', '--json'],
    ...['--', fixture.patient, '{}'],
  ];
  const first = flockstep(context, words);
  await waitUntil(() => fixture.executions().length > 0, 'the first command');
  const coordination = join(fixture.output, '.flockstep');
  const status = await flockstep(context, ['status', coordination, '--json']).ended;
  assert.equal(status.status, 0);
  const running = JSON.parse(status.stdout) as { state: string; items: { leased: number } };
  assert.equal(running.state, 'running');
  // Send a second signal to terminate the running command, which would never exit by itself.
  first.child.kill('SIGTERM');
  first.child.kill('SIGINT');
  const interrupted = await first.ended;
  const { error, remaining } = reportIn(interrupted);
  assert.deepEqual([interrupted.status, error?.code, remaining], [75, 'E_INTERRUPTED', 3]);
  fixture.allow();
  const resumed = await flockstep(context, words).ended;
  const report = reportIn(resumed);
  assert.deepEqual([resumed.status, report.published, report.remaining], [0, 3, 0]);
  assert.equal(resultsIn(fixture.output).length, 3);
});

test('run accepts a list on stdin together with every option from release 818a2a4', async (context) => {
  const fixture = fixtureWith(context, { a: 'one', b: 'three' });
  const key = join(fixture.path, 'key');
  writeFileSync(key, 'k'.repeat(32), { mode: 0o600 });
  const epoch = 'a'.repeat(64);
  const command = 'case $(cat "$0") in one) echo made >"$1/made";; three) echo 3; exit 3;; esac';
  const words = [
    ...['run', '--input', '-', '--output', fixture.output, '--dir', join(fixture.path, 'state')],
    ...['--masters', '1', '--workers', '2', '--timeout', '60', '--max-attempts', '1'],
    ...['--feedback', '--accept-exit', '0,3', '--run-id', 'night', '--epoch', epoch],
    ...['--shards', '4', '--snapshot-every', '1024', '--member-ttl', '30', '--carrier', 'auto'],
    ...['--join-timeout', '60', '--cluster-timeout', '30', '--renew-interval', '60'],
    ...['--renew-jitter', '0.1', '--cluster-key', key, '--call-journal', 'state'],
    ...['--shutdown-grace', '30', '--fail-fast', '--max-item-bytes', '1k'],
    ...['--json', '--quiet', '--progress', 'none', '--', 'sh', '-c', command, '{}', '{out}'],
  ];
  const stdin = `${filesBelow(fixture.input).join('\n')}\n`;
  const ended = await flockstep(context, words, { stdin }).ended;
  const report = reportIn(ended);
  assert.deepEqual([ended.status, report.run, report.epoch], [0, 'night', epoch]);
  // The file written by the first item becomes a third item.
  assert.deepEqual([report.items, report.published, report.failed], [3, 3, 0]);
  assert.deepEqual(
    resultsIn(fixture.output).map(({ item, exitStatus }) => [item, exitStatus]),
    [
      [sha256('one'), 0],
      [sha256('three'), 3],
    ],
  );
});

test('startup errors and a failed lock proof keep their released exit statuses', async (context) => {
  const fixture = makeFixture(context, 1);
  const { path, input, output } = fixture;
  const exits = async (words: readonly string[]): Promise<Ended> => flockstep(context, words).ended;
  const absent = join(path, 'absent');
  assert.equal((await exits(['run', '--input', input, '--output', output])).status, 2);
  assert.equal((await exits(['run', '--input', absent, '--', 'true'])).status, 2);
  assert.equal((await exits(['status', absent])).status, 69);
  const words = ['qualify', '--dir', join(path, 'q'), '--create', '--size', '1', '--json'];
  const qualified = await exits(words);
  assert.equal(qualified.status, 1);
  assert.deepEqual(missingFields(samples['qualify'], JSON.parse(qualified.stdout)), []);
  const doctor = await exits(['doctor', path, '--json']);
  const { exitCode } = JSON.parse(doctor.stdout) as { exitCode: number };
  assert.equal(doctor.status, exitCode);
  assert.deepEqual(missingFields(samples['doctor'], JSON.parse(doctor.stdout)), []);
  assert.equal(readFileSync(join(input, '0.txt'), 'utf8'), 'input 0\n');
});
