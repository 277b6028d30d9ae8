/** Tests the paths that a dry run shows in the commands that it would run. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { commandValuesOf, preview, createPreviewInputs } from '../../../src/host/inputs/preview.ts';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import { bytesReadBy } from '../../support/bytes-read.ts';
import { failsWith } from '../../support/fs.ts';
import { fixture, put } from '../support/inputs.ts';

test('a dry run shows the final path of a generated input that is not yet published', async () => {
  const [id, output] = ['a'.repeat(64), '/nonexistent/out'];
  const corpus = createPreviewInputs({
    epoch: '',
    directory: `${output}/.flockstep`,
    output,
    input: [],
  });
  const values = await commandValuesOf(
    corpus,
    { id, name: 'next', bytes: 1, adopted: true },
    output,
  );
  assert.equal(values?.path, `${output}/files/aa/${id}`);
});

test('an overlong line on stdin is rejected without reading the rest of the stream', async () => {
  const stream = Readable.from(Array.from<Buffer>({ length: 100 }).fill(Buffer.alloc(65_536, 'a')));
  const output = '/nonexistent/out';
  await assert.rejects(
    preview({ directory: `${output}/.flockstep`, output, input: { kind: 'stdin', stream } }, 1),
    failsWith('E_USAGE', /standard input: .* longer than/),
  );
  assert.equal(stream.readableEnded, false);
});

test('the dry run of a new job reads only the files of the items that it describes', async (t) => {
  const { root, inputs } = fixture(t);
  const content = 'x'.repeat(256 * 1024);
  const files = Array.from({ length: 40 }, (_, at) => [`file${at}`, content] as const);
  put(inputs, { 'a refused file': `${content}x`, ...Object.fromEntries(files) });
  const place = {
    directory: `${root}/job`,
    output: `${root}/out`,
    input: parseInputSources(inputs),
  };
  const before = bytesReadBy(process.pid);
  const found = await preview({ ...place, needsDigest: true, itemBytesMax: content.length }, 2);
  assert.ok(bytesReadBy(process.pid) - before < 10 * content.length);
  assert.deepEqual([found.items, found.refused.length], [40, 1]);
  const digest = hash('sha256', content);
  assert.deepEqual(
    found.first.map(({ id }) => id),
    [digest, digest],
  );
});
