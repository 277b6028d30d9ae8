/**
 * Compares message texts with golden files: test/unit/x.test.ts with test/golden/unit/x.txt.
 *
 * A golden file has a section for each test ("# title") with the test's texts in the order of the
 * calls. "> " starts a text and "| " continues it. `node test/run.mjs --update-golden NAME` rewrites
 * the files and drops the sections that the run did not use.
 *
 * A golden text checks wording only. Differences are reported when the file's tests have ended, and
 * only if all their assertions hold, so a change of behaviour is never offered as a text to update.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { isFlockstepError, type ErrorCode } from '../../src/base/errors/errors.ts';
import { withoutTags } from './tags.ts';

/** Formatted entries by test title. */
type Sections = Map<string, string[]>;

const isUpdate = process.env['FLOCKSTEP_TEST_UPDATE_GOLDEN'] === '1';

/** The runner gives each test file its own process. This file runs as dist/test/support/golden.js. */
const compiled = fileURLToPath(new URL('..', import.meta.url));
const name = relative(compiled, realpathSync(process.argv[1] ?? '.')).replace(/\.test\.js$/, '');
const path = join(compiled, '../../test/golden', `${name}.txt`);
const ADVICE = `If only the wording has changed: node test/run.mjs --update-golden ${name}.test`;

const parse = (file: string): Sections =>
  new Map(
    file
      .split(/^# /m)
      .slice(1)
      .map((section) => {
        const [title = '', ...entries] = section.trimEnd().split(/\n(?=>)/);
        return [title, entries];
      }),
  );

const stored = parse(existsSync(path) ? readFileSync(path, 'utf8') : '');
const seen: Sections = new Map();

/** Control characters and a trailing space are escaped, so that editors and diffs keep them. */
const visible = (line: string): string =>
  line.replaceAll(/\p{Cc}|\s$/gu, (each) => `\\u{${each.charCodeAt(0).toString(16)}}`);

const format = (text: string): string =>
  text
    .split('\n')
    .map((line, index) => `${index === 0 ? '>' : '|'} ${visible(line)}`.trimEnd())
    .join('\n');

const literal = (text: string): string => text.replaceAll(/[^\w/]/g, String.raw`\$&`);

const TEMPORARY = new RegExp(
  `(${literal(realpathSync(tmpdir()))}|${literal(tmpdir())})/flockstep-[a-z-]+-[A-Za-z0-9]{6}`,
  'g',
);

/**
 * Matches random hexadecimal IDs. Fixed test IDs such as 000…01 or efef…ef start with a repeated
 * pair of digits, and are not masked.
 */
const ID = /\b(?!(..)\1{3})(?:[0-9a-f]{4}){3,}\b/g;

/** Masks temporary directories and IDs, and abbreviates long repetitions, as in `ef{32}`. */
const mask = (text: string): string =>
  text
    .replaceAll(TEMPORARY, '<tmp>')
    .replaceAll(ID, '<id>')
    .replaceAll(/(\w\w??)\1{15,}/g, (run, unit: string) => `${unit}{${run.length / unit.length}}`);

/**
 * Masks durations, PIDs and the host name in a real process's output. `golden` does not do this
 * automatically, because with fixtures and simulations these values are part of the expected
 * result.
 */
export const maskRun = (text: string): string =>
  text
    .replaceAll(/\b(\d+ min )?\d+(\.\d+)? (ms|s|min)\b/g, '<duration>')
    .replaceAll(/\bpid \d+/g, 'pid <pid>')
    .replaceAll(new RegExp(`\\b(on|host) ${literal(hostname())}(?![\\w-])`, 'g'), '$1 <host>');

/**
 * Records `text` for comparison with the test's next golden entry, with temporary directories and
 * IDs masked.
 */
export const golden = (test: TestContext, text: string | null | undefined): void => {
  // Many validators return '' on success. --update-golden must not record that as an error message.
  assert.ok(typeof text === 'string' && text !== '', 'a message is expected');
  const title = visible(withoutTags(test.fullName));
  seen.set(title, [...(seen.get(title) ?? []), format(mask(text))]);
};

/** A validator for assert.throws and assert.rejects: the error has `code` and a golden message. */
export const goldenError =
  (test: TestContext, code: ErrorCode) =>
  (error: unknown): true => {
    assert.ok(isFlockstepError(error), String(error));
    assert.equal(error.code, code, error.message);
    golden(test, error.message);
    return true;
  };

/**
 * Rewrites the golden file. Unused sections are dropped unless a filter has excluded some tests.
 */
const update = (): void => {
  const isFiltered = process.execArgv.some((option) => /^--test-(\w+-pattern|only)/.test(option));
  const sections = isFiltered ? new Map([...stored, ...seen]) : seen;
  for (const title of stored.keys())
    if (!sections.has(title)) console.error(`test/golden/${name}.txt: dropped "${title}"`);
  const texts = [...sections].map(([title, entries]) => `# ${title}\n${entries.join('\n')}\n`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, texts.join('\n'));
};

const compare = (): void => {
  const differences = [...seen].flatMap(([title, actual]) => {
    const expected = stored.get(title) ?? [];
    return Array.from({ length: Math.max(actual.length, expected.length) }).flatMap((_, at) =>
      actual[at] === expected[at]
        ? []
        : `# ${title}\nExpected:\n${expected[at] ?? 'no entry'}\nActual:\n${actual[at] ?? 'no entry'}`,
    );
  });
  if (differences.length === 0) return;
  console.error([...differences, ADVICE].join('\n\n'));
  process.exitCode = 1;
};

// Compare at exit, because an `after` hook that throws would skip the test's own cleanup.
process.on('exit', (status) => {
  if (seen.size === 0 || status !== 0) return;
  if (isUpdate) update();
  else compare();
});
