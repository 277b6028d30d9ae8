/**
 * Tests item identity: an item is identified by name and content, or by content alone if the job or
 * its input source specifies that.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { makeFixture, type Fixture } from '../cli-helpers.ts';
import { printedIn, recordsIn, runToEnd } from '../job-files.ts';
import { sha256 } from '../../support/fs.ts';

const INI = 'x = 1\n';
const NAMES = ['1', '2', '3', 'caseA/config.ini', 'caseB/config.ini'];
const TELL = ['--', 'sh', '-c', 'echo "$1 $FLOCKSTEP_ITEM"', 'sh', '{id}', '{}'];

/** Creates three empty files, and two identical files in separate directories. */
const equalInputs = (context: TestContext): Fixture => {
  const fixture = makeFixture(context, 0);
  for (const name of NAMES) {
    const isCase = name.startsWith('case');
    if (isCase) mkdirSync(join(fixture.input, name, '..'));
    writeFileSync(join(fixture.input, name), isCase ? INI : '');
  }
  return fixture;
};

const jobOf = ({ output }: Fixture): unknown => {
  const epochs = join(output, '.flockstep', 'epochs');
  const [epoch = ''] = readdirSync(epochs);
  return JSON.parse(readFileSync(join(epochs, epoch, 'job.json'), 'utf8'));
};

test('identical files with different names are separate items, even if added later', async (t) => {
  const fixture = equalInputs(t);
  const first = await runToEnd(fixture, TELL);
  assert.deepEqual([first.status, first.report.items, first.report.attempts], [0, 5, 5]);
  const results = recordsIn(fixture.output, 'results');
  assert.deepEqual(results.map(({ name }) => name ?? '').toSorted(), NAMES);
  for (const { name, content, stdout } of results) {
    assert.equal(content, sha256(name?.startsWith('case') === true ? INI : ''), name ?? '');
    assert.equal(stdout.text, `${content} ${content}\n`, '{id} and FLOCKSTEP_ITEM');
  }
  // The first item with a given content uses the content's digest as its key, because scripts look
  // for its result under that key.
  const keys = new Set(results.map(({ item }) => item));
  assert.equal(keys.size, 5);
  assert.ok(keys.has(sha256('')) && keys.has(sha256(INI)));

  writeFileSync(join(fixture.input, '4'), '');
  const later = await runToEnd(fixture, ['--once-per-content', ...TELL]);
  assert.deepEqual([later.status, later.report.items, later.report.attempts], [0, 6, 1]);
  assert.equal((jobOf(fixture) as { items: string }).items, 'named', 'a job stays as it began');
});

test('--once-per-content runs identical inputs once and stays in effect for later runs', async (t) => {
  const fixture = equalInputs(t);
  const first = await runToEnd(fixture, ['--once-per-content', ...TELL]);
  assert.deepEqual([first.status, first.report.items, first.report.attempts], [0, 2, 2]);
  const keys = recordsIn(fixture.output, 'results').map(({ item }) => item);
  assert.deepEqual(keys, [sha256(INI), sha256('')].toSorted());
  writeFileSync(join(fixture.input, '4'), '');
  const later = await runToEnd(fixture, TELL);
  assert.deepEqual([later.status, later.report.items, later.report.attempts], [0, 2, 0]);
  assert.equal((jobOf(fixture) as { items: string }).items, 'content', 'a job stays as it began');
});

/** A command that writes files to {out} and then terminates in the way that its input specifies. */
const ENDS = `
exec 2>/dev/null
leave() { printf left-"$1" >"$out/$2"; }
out=$2; case $(cat "$1") in
  abort) leave 1 a; leave 2 b; kill -ABRT $$;;
  segv) leave 2 c; echo said; kill -SEGV $$;;
  kill) leave 3 d; kill -KILL $$;;
  late) leave 4 e; trap 'kill -ABRT $$' TERM; while :; do sleep 0.05; done;;
  left-*) echo ran; leave 1 again;;
esac`;
const ENDINGS = ['abort', 'segv', 'kill', 'late'];
const endings = ['--timeout', '2', '--max-attempts', '2', '--', 'sh', '-c', ENDS, 'sh'];

test('with --feedback, a crash is a finding and its output files become deduplicated items', async (t) => {
  const fixture = makeFixture(t, 0);
  for (const name of ENDINGS) writeFileSync(join(fixture.input, name), name);
  const found = await runToEnd(fixture, ['--feedback', ...endings, '{}', '{out}']);
  const results = new Map(recordsIn(fixture.output, 'results').map((each) => [each.content, each]));
  for (const [name, signal] of Object.entries({ abort: 'SIGABRT', segv: 'SIGSEGV' })) {
    const result = results.get(sha256(name));
    assert.deepEqual(
      [result?.finding, result?.signal, result?.attempts],
      ['crash', signal, 1],
      name,
    );
  }
  for (const left of ['left-1', 'left-2']) {
    const result = results.get(sha256(left));
    assert.deepEqual([result?.item, result?.stdout.text], [sha256(left), 'ran\n'], left);
    assert.equal(result?.finding, undefined);
  }
  const late = results.get(sha256('late'));
  assert.deepEqual(
    [late?.timedOut, late?.finding],
    [true, undefined],
    'a time limit is no finding',
  );
  assert.equal(results.size, 6, 'what it left before its time limit has run too');
  assert.deepEqual(
    found.report.failedItems.map(({ name }) => name),
    ['kill'],
    'a KILL is no finding',
  );
  assert.deepEqual([found.status, found.report.attempts], [1, 8]);

  const output = join(fixture.path, 'plain');
  const plain = await runToEnd({ ...fixture, output }, [...endings, '{}', '{out}']);
  assert.deepEqual([plain.status, plain.report.failed], [1, 4], 'without --feedback as before');
  assert.deepEqual(printedIn(output), {});
  // Failures without output also have a record, because it lists their {out} files.
  assert.deepEqual(printedIn(output, 'failures'), {
    abort: '',
    kill: '',
    late: '',
    segv: 'said\n',
  });
});
