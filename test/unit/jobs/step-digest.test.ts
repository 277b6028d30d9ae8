/**
 * Tests which changes to a result make a downstream step run again, varying one factor at a time.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { buildResult, openResult } from '../../../src/base/records/result.ts';
import { outputDigest } from '../../../src/jobs/pipelines/output.ts';
import { sha256, temporaryDirectory } from '../../support/fs.ts';

const BASE = {
  epoch: 'e'.repeat(64),
  item: 'c'.repeat(64),
  token: 1,
  durationMs: 5,
  stdout: 'one',
  stderr: 'one',
  name: 'data',
  content: 'one',
  mode: 0o644,
  modifiedUs: 1,
  target: 'one',
  directory: 'empty',
};
type Change = Partial<typeof BASE>;

/** The digest of a result with a file, a link and a directory, in a new output directory. */
const digestWith = (context: TestContext, change: Change): string => {
  const { epoch, item, token, durationMs, mode, modifiedUs, ...texts } = { ...BASE, ...change };
  const output = temporaryDirectory(context);
  const store = (text: string) => {
    const path = join(output, outputLayout.file(sha256(text)));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return { sha256: sha256(text), bytes: text.length };
  };
  const opened = openResult(
    buildResult({
      epoch,
      lease: { item, name: null, token },
      result: {
        exitStatus: 0,
        signal: null,
        timedOut: false,
        durationMs,
        stdout: { ...store(texts.stdout), truncated: false },
        stderr: { ...store(texts.stderr), truncated: false },
        stdoutBase64: btoa(texts.stdout),
        stderrBase64: btoa(texts.stderr),
        directories: [{ name: texts.directory, mode: 0o755, modifiedUs }],
      },
      files: [
        { name: texts.name, ...store(texts.content), mode, modifiedUs },
        { name: 'link', ...store(texts.target), link: true },
      ],
    }),
  );
  assert.ok(opened.ok, JSON.stringify(opened));
  return outputDigest(opened.value, output);
};

const COUNTED: Record<string, Change> = {
  'standard output': { stdout: 'two' },
  'the content of a file': { content: 'two' },
  'the name of a file': { name: 'date' },
  'whether a file is executable': { mode: 0o744 },
  'the target of a link': { target: 'two' },
  'the name of an empty directory': { directory: 'other' },
};

const IGNORED: Record<string, Change> = {
  'the location of the output directory': {},
  'standard error': { stderr: 'two' },
  'the duration': { durationMs: 6 },
  'file modification times': { modifiedUs: 2 },
  "a file's read permissions": { mode: 0o600 },
};

const ATTEMPTS: Record<string, Change> = {
  'the job': { epoch: 'f'.repeat(64) },
  'the item': { item: 'd'.repeat(64) },
  'the lease token': { token: 2 },
};

for (const [ingredient, change] of Object.entries(COUNTED))
  test(`the result digest used by downstream steps depends on ${ingredient}`, (t) => {
    assert.notEqual(digestWith(t, change), digestWith(t, {}));
  });

for (const [ingredient, change] of Object.entries(IGNORED))
  test(`the result digest used by downstream steps ignores ${ingredient}`, (t) => {
    assert.equal(digestWith(t, change), digestWith(t, {}));
  });

for (const [ingredient, change] of Object.entries(ATTEMPTS))
  test(`the result digest depends on ${ingredient} only if a symlink points outside the result`, (t) => {
    const target = '/elsewhere';
    assert.equal(digestWith(t, change), digestWith(t, {}));
    assert.notEqual(digestWith(t, { ...change, target }), digestWith(t, { target }));
  });
