/**
 * Tests that a command line written for another tool works, warns or is rejected, but never
 * misbehaves silently.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PARALLEL_OPTIONS } from '../../../src/library/options/parallel-options.ts';
import { hintForOption } from '../../../src/library/options/foreign-options.ts';
import { parse, type Parsed } from '../../../src/library/options/parse.ts';
import { placeholderWarnings } from '../../../src/library/options/placeholders.ts';
import { fixture } from '../support/values.ts';

const parsed = (line: string): Parsed => {
  const result = parse(['run', ...line.split(' ')], { FLOCKSTEP_JOBS: '9' });
  assert.ok(result.kind === 'command');
  return result.parsed;
};

test('-j and --jobs are aliases for --workers, but only before the command', () => {
  for (const flags of ['-j3', '-j 3', '--jobs 3', '--jobs=3', '--workers 1 --jobs 2 -j3'])
    assert.deepEqual(parsed(`${flags} make`).flags, { workers: ['3'] }, flags);
  assert.equal(parsed('make -j3').values.workers, undefined);
});

test('-k means --keep-order', () => {
  assert.deepEqual(parsed('-kj2 make').flags, { workers: ['2'], 'keep-order': true });
});

test('a GNU parallel or xargs option gets migration advice instead of a spelling suggestion', () => {
  const hints = {
    '--halt now,fail=1': /': use --max-failures 1/,
    '--pipe': /does not split a stream/,
    '-0P4': /'-P4': use -j N/,
    '--colsep=,': /--table FILE/,
    '--results dir': /--export DIR/,
  };
  for (const [flags, hint] of Object.entries(hints))
    assert.throws(() => parsed(`${flags} c`), hint);
  const { command } = parsed('c');
  for (const [spellings, advice] of PARALLEL_OPTIONS)
    for (const spelling of spellings.split(' '))
      assert.ok(hintForOption(spelling, command)?.endsWith(advice), spelling);
});

test('an unsupported GNU parallel placeholder causes a warning', () => {
  const foreign = [
    '{%}',
    '{= s/a{1}/b/ =}',
    '{1=s/a//=}',
    '{-1}',
    '{..}',
    '{/..}',
    '{%.gz}',
    '{##}',
  ];
  const lines = [
    ...foreign.map((text) => [`--quiet --table t c x${text}`, text] as const),
    ['--each-line f c {1} {2}', '{2}'],
    ['--input d c {1/.}', '{1/.}'],
    ['c {1}{2}{3}{4} ::: a :::: f g', '{4}'],
  ] as const;
  for (const [line, text] of lines) {
    const warnings = placeholderWarnings(parsed(line));
    assert.equal(warnings.length, 1, line);
    assert.ok(warnings[0]?.includes(`${text} is not replaced`), line);
  }
  assert.match(
    placeholderWarnings(parsed('--input d c {1} {2} ::: a')).join(),
    /use \{\} for the input file/,
  );
});

test('valid placeholders, values and the braces of other languages cause no warning', () => {
  for (const line of [
    'c {} {#} {/.} {1} {2//} ::: {%} ::: {3}',
    '--input d c ${2} ${##} {1..3} {print} [0-9]{4} \\d{2} (ab){2} %{size} {%s}',
    '-I @ c @ {%} {2} ::: a',
    '--table t --no-header c {2}',
    'c {2}',
  ])
    assert.deepEqual(placeholderWarnings(parsed(line)), [], line);
});

test('a space-separated table is rejected if the command expects several columns', async (t) => {
  const { table } = fixture(t);
  const text = 'rate  size\n0.1   10\n';
  const refusal = { code: 'E_USAGE', message: /spaces do not separate columns/ };
  for (const word of ['{rate}', 's={size/.}', '{2}'])
    await assert.rejects(table(text, [word]), refusal);
  await assert.rejects(table('0.1 10\n', ['{1}', '{2}'], { header: 'none' }), refusal);
  await assert.rejects(table('a a.fq\nb b.fq\n', ['{1}', '{2}']), refusal);
  await assert.rejects(table('#name reads\na a.fq\nb b.fq\n', ['{reads}']), refusal);
  assert.match(
    (await table(text, ['echo $rate'])).remarks.join(),
    /uses \$rate, but .* one column/,
  );
  const { rows } = await table('sample id\nday one\n', ['{sample id}', '{}', '{id}', '{print}']);
  assert.deepEqual(rows, ['day one']);
});
