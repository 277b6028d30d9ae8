/**
 * Tests the stored result record: output as text or base64, truncated output, and rejection of
 * invalid records.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { OUTPUT_FILES_MAX } from '../../../src/base/records/limits.ts';
import {
  buildResult,
  openResult,
  RESULT_BYTES_MAX,
  RESULT_NAMES_BYTES_MAX,
  textOrBase64,
  wholeCharactersLength,
} from '../../../src/base/records/result.ts';

const HEX = 'c'.repeat(64);
const execution = (stdout: Uint8Array, truncated = false) => ({
  exitStatus: 0,
  signal: null,
  timedOut: false,
  durationMs: 1.6,
  stdout: { bytes: stdout.length + (truncated ? 9 : 0), sha256: HEX, truncated },
  stderr: { bytes: 0, sha256: HEX, truncated: false },
  stdoutBase64: Buffer.from(stdout).toString('base64'),
});
const build = (stdout: Uint8Array, truncated = false, files: { name: string }[] = []) =>
  buildResult({
    epoch: HEX,
    lease: { item: HEX, name: null, token: 2 },
    result: execution(stdout, truncated),
    files: files.map(({ name }) => ({ name, sha256: HEX, bytes: 1 })),
  });
const open = (bytes: Uint8Array) => {
  const opened = openResult(bytes);
  assert.ok(opened.ok, JSON.stringify(opened));
  return opened.value;
};

test('stdout is stored as text if it is valid UTF-8, and as base64 otherwise', () => {
  const bom = Buffer.from('\ufeffé\0\u2028');
  assert.equal(open(build(bom)).stdout.text, bom.toString());
  assert.equal(open(build(bom)).stdout.base64, null);
  const binary = open(build(Buffer.from([0xff, 0x41])));
  assert.deepEqual([binary.stdout.text, binary.stdout.base64], [null, '/0E=']);
});

test('a trailing partial UTF-8 character is dropped only if the output was truncated', () => {
  const cut = Buffer.from('aé').subarray(0, 2);
  assert.equal(open(build(cut, true)).stdout.text, 'a');
  assert.equal(open(build(cut, false)).stdout.base64, cut.toString('base64'));
});

test('wholeCharactersLength never splits a UTF-8 character', () => {
  for (const text of ['', 'a', 'é', '€', '😀', 'x😀']) {
    const bytes = Buffer.from(text);
    assert.equal(wholeCharactersLength(bytes), bytes.length);
    for (let end = 0; end < bytes.length; end++) {
      const whole = bytes.subarray(0, wholeCharactersLength(bytes.subarray(0, end)));
      assert.ok(textOrBase64(whole).text !== null && text.startsWith(whole.toString()), text);
    }
  }
  assert.equal(
    wholeCharactersLength(Buffer.from([0x80, 0x80, 0x80, 0x80])),
    4,
    'no character at all',
  );
});

test('the largest possible result record fits within RESULT_BYTES_MAX', () => {
  const stdout = Buffer.alloc(64 * 1024, 1);
  const file = {
    name: 'n',
    nameBase64: 'bg==',
    sha256: HEX,
    bytes: Number.MAX_SAFE_INTEGER,
    link: true,
    mode: 0o777,
    modifiedUs: Number.MIN_SAFE_INTEGER,
  } as const;
  const lease = { item: HEX, name: null, token: 2 };
  const recordOf = (files: (typeof file)[]) =>
    buildResult({ epoch: HEX, lease, result: execution(stdout, true), files });
  const fileBytes = recordOf([file, file]).length - recordOf([file]).length;
  const largest = recordOf([]).length + OUTPUT_FILES_MAX * fileBytes + RESULT_NAMES_BYTES_MAX;
  assert.ok(largest < RESULT_BYTES_MAX, `${largest}`);
  assert.deepEqual(open(recordOf([file])).files, [file]);
});

test('result records that are malformed, tampered with or contain unsafe paths are rejected', () => {
  const record = Buffer.from(build(Buffer.from('x')));
  assert.ok(openResult(record).ok);
  assert.ok(!openResult(record.subarray(0, -1)).ok);
  assert.ok(!openResult(Buffer.from(record.toString().replace('"token":2', '"token":3'))).ok);
  const { digest: _digest, ...body } = open(record);
  const reseal = (change: object) => openResult(sealRecord({ ...body, ...change }));
  assert.ok(reseal({}).ok);
  for (const name of ['..a/.b', 'a/.../b', 'new\nline'])
    assert.ok(reseal({ files: [{ name, sha256: HEX, bytes: 1 }] }).ok, name);
  for (const change of [
    { token: 0 },
    { exitStatus: 256 },
    { extra: 1 },
    { durationMs: 1.5 },
    { files: [{ name: '/absolute', sha256: HEX, bytes: 1 }] },
    { files: [{ name: 'a/../b', sha256: HEX, bytes: 1 }] },
    { files: [{ name: '..', sha256: HEX, bytes: 1 }] },
    { files: [{ name: 'a//b', sha256: HEX, bytes: 1 }] },
  ])
    assert.ok(!reseal(change).ok, JSON.stringify(change));
});
