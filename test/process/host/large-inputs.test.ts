/**
 * Measures and prints the number of bytes that a run's processes read from sparse 100 MB inputs.
 * Linux adds a child's read count to its parent's when the child is reaped, so the test process's
 * counter includes every finished run.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { bytesReadBy } from '../../support/bytes-read.ts';
import { amount, inLongForm, isLong } from '../../support/long.ts';
import { command } from '../../support/command.ts';
import { flockstep, makeFixture, reportIn, type Fixture } from '../cli-helpers.ts';
import { printedIn } from '../job-files.ts';

const MB = 1_000_000;
const INPUTS = amount('FLOCKSTEP_INPUTS', 3, 200);
/**
 * An upper bound on how much the masters read from their own code and records. It is smaller than
 * one input.
 */
const OWN_MB = 90;
/**
 * An allowance for masters polling each other's state files while they hash. Three masters read
 * about 0.6 MB per input this way.
 */
const POLLED_MB = INPUTS;
const hasCounts = ['io', 'children'].every((file) => existsSync(`/proc/thread-self/${file}`));
const skip = !hasCounts && 'the kernel lists no children or no bytes read in /proc';

/** Prints field $2 of the /proc file $1 for each descendant of the test process. */
const SURVEY = `survey() {
  children=; read children </proc/$3/task/$3/children
  for child in $children; do
    while read key value unit; do [ "$key" != $2: ] || echo $value; done </proc/$child/$1
    survey $1 $2 $child
  done 2>/dev/null
}`;

const numbersIn = (path: string): number[] =>
  readFileSync(path, 'utf8').trim().split('\n').map(Number);

const putInputs = ({ input }: Fixture, count: number, bytes: number): string[] =>
  Array.from({ length: count }, (_, index) => {
    const path = join(input, `${index}.bin`);
    writeFileSync(path, `${index}`);
    truncateSync(path, bytes);
    return path;
  });

const measured = async (t: TestContext, fixture: Fixture, words: readonly string[]) => {
  const before = bytesReadBy(process.pid);
  const ended = await flockstep(t, ['run', '--workers', '1', ...words], { cwd: fixture.path })
    .ended;
  assert.equal(ended.status, 0, ended.stderr);
  return { ...ended, mb: Math.round((bytesReadBy(process.pid) - before) / MB) };
};

const CASES = [
  { masters: 2, input: 'in' },
  ...inLongForm(
    { masters: 1, input: 'in' },
    { masters: 3, input: 'list' },
    { masters: 3, input: 'in' },
  ),
];

for (const { masters, input } of CASES)
  test(
    `with --masters ${masters} --input "${input}", a run reads each large input once, and a second run or dry run does not reread it`,
    { skip },
    async (t) => {
      const fixture = makeFixture(t, 0);
      writeFileSync(join(fixture.path, 'list'), putInputs(fixture, INPUTS, 100 * MB).join('\n'));
      const words = ['--masters', `${masters}`, '--input', input, '--', 'true'];
      const first = await measured(t, fixture, ['--json', ...words]);
      const second = await measured(t, fixture, ['--json', ...words]);
      const dry = await measured(t, fixture, ['--dry-run', ...words]);
      t.diagnostic(
        `${INPUTS} inputs of 100 MB, MB read: ` +
          `${first.mb} in the whole run, ${second.mb} in a second run, ${dry.mb} in a dry run`,
      );
      assert.deepEqual([reportIn(first).attempts, reportIn(second).attempts], [INPUTS, 0]);
      assert.match(first.stderr, new RegExp(`${INPUTS} inputs found, ${INPUTS} new`));
      assert.ok(first.mb >= INPUTS * 100 && first.mb < INPUTS * 100 + OWN_MB + POLLED_MB);
      assert.ok(Math.max(second.mb, dry.mb) < OWN_MB);
    },
  );

test('a command starts while a later input is being hashed', async (t) => {
  const fixture = makeFixture(t, 1);
  // Hashing a terabyte takes many minutes, so the run ends only if the first command stops it.
  writeFileSync(join(fixture.input, 'z'), '');
  truncateSync(join(fixture.input, 'z'), 2 ** 40);
  const words = ['run', '--input', 'in', '--max-failures', '1', '--max-attempts', '1', '--json'];
  const ended = await command([...words, '--', 'false', '{id}'], { cwd: fixture.path });
  const { failed, refusedInputs = [] } = reportIn(ended);
  assert.deepEqual([ended.status, failed, refusedInputs], [75, 1, []], ended.stderr);
});

test('a watched file that is unchanged is not read in a later run', { skip }, async (t) => {
  const fixture = makeFixture(t, 0);
  putInputs(fixture, 1, 20 * MB);
  const words = ['--input', 'in', '--watch', '--watch-idle', '2', '--json', '--', 'true'];
  assert.equal(reportIn(await measured(t, fixture, words)).attempts, 1);
  const again = await measured(t, fixture, words);
  assert.deepEqual([reportIn(again).attempts, again.mb < 15], [0, true]);
  assert.match(again.stderr, /1 item done already/);
});

const LARGE_MB = isLong ? 5_000 : 250;

test(`an input of ${LARGE_MB} MB is hashed with little memory`, { skip }, async (t) => {
  const fixture = makeFixture(t, 0);
  putInputs(fixture, 1, LARGE_MB * MB);
  const script = `${SURVEY}; survey status VmHWM ${process.pid} >resident; echo {id}; sha256sum <in/0.bin`;
  const words = ['--masters', '2', '--input', 'in', '--output', fixture.output, '--json'];
  const ended = await measured(t, fixture, [...words, '--', 'sh', '-c', script]);

  const residentMb = (Math.max(...numbersIn(join(fixture.path, 'resident'))) * 1024) / MB;
  t.diagnostic(`at most ${Math.round(residentMb)} MB resident in a process`);
  assert.ok(residentMb > 0 && residentMb <= 200);
  assert.match(printedIn(fixture.output)['0.bin'] ?? '', /^([0-9a-f]{64})\n\1 /);
  assert.equal(reportIn(ended).attempts, 1);
  assert.doesNotMatch(ended.stderr, /was lost/);
});
