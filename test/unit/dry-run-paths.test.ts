/** The paths in the commands of a dry run. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { commandValuesOf, preview, previewCorpus } from '../../src/host/inputs/preview.ts';
import { failsWith } from '../support/fs.ts';

test('a file that a command left has its path before it is published', async () => {
  const [id, output] = ['a'.repeat(64), '/nonexistent/out'];
  const corpus = previewCorpus({ epoch: '', directory: `${output}/.flockstep`, output, input: [] });
  const values = await commandValuesOf(
    corpus,
    { id, name: 'next', bytes: 1, adopted: true },
    output,
  );
  assert.equal(values?.path, `${output}/files/aa/${id}`);
});

test('a list on standard input is refused at the limit, not after its end', async () => {
  const stream = Readable.from(Array.from<Buffer>({ length: 100 }).fill(Buffer.alloc(65_536, 'a')));
  const output = '/nonexistent/out';
  await assert.rejects(
    preview({ directory: `${output}/.flockstep`, output, input: { kind: 'stdin', stream } }, 1),
    failsWith('E_USAGE', /standard input: .* longer than/),
  );
  assert.equal(stream.readableEnded, false);
});
