import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseLegacyScriptArguments } from '../../../src/jobs/batch/arguments.ts';
import { fromArguments } from '../../../src/library/options/arguments.ts';
import { FLAGS, JOB_FLAGS } from '../../../src/library/options/flags.ts';
import { joinFlags, toArguments } from '../../../src/library/options/job-spec.ts';
import { readSpec } from '../../../src/library/options/parse.ts';
import { digestOfWork, masterSpecOf } from '../../../src/frontends/submit/order.ts';
import { projectRoot } from '../../tidy/files.ts';

/** The directory in which release f8b0a56 submitted the recorded command lines below. */
const directory = '/var/opt/project';
const RELEASED = JSON.parse(
  readFileSync(join(projectRoot, 'test/unit/submissions-f8b0a56.json'), 'utf8'),
) as {
  words: string[];
  environment: Record<string, string>;
  lists: string[];
  work: string;
  script: string[];
}[];

test('a submit command line produces the same digest and arguments as in the previous release', () => {
  for (const { words, environment, lists, work, script } of RELEASED) {
    const parsed = readSpec('submit', fromArguments('submit', words), environment);
    const spec = masterSpecOf(parsed);
    const replacementsMax = parsed.values['max-replacements']!;
    assert.equal(digestOfWork({ directory, spec, replacementsMax }, lists.join()), work);
    const stored = parseLegacyScriptArguments(script.join('\n'));
    assert.deepEqual(
      stored.filter((word) => !word.startsWith('--stored-input=')),
      toArguments(spec),
    );
  }
});

test('every job option round-trips arbitrary text through a command line', () => {
  const texts = ['--help', '--', '', 'a=b c\n'];
  const flags = Object.fromEntries(
    JOB_FLAGS.map((name) => [name, FLAGS[name].value === null || texts]),
  );
  const spec = { flags, operands: texts };
  assert.deepEqual(fromArguments('master', toArguments(spec)), spec);
});

test('joinFlags appends to list options and overrides single-value options', () => {
  const flags = joinFlags({ include: '*.a', nodes: 2, pin: true }, { include: '*.b', nodes: 3 });
  const { values, repeated } = readSpec('submit', { flags, operands: ['cat'] }, {});
  assert.deepEqual([values.include, values.nodes, values.pin], [['*.a', '*.b'], 3, true]);
  assert.deepEqual([...repeated], ['nodes']);
});
