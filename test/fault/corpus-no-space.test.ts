/**
 * Tests storing inputs and results on a full file system. No partial file may be visible, and the
 * same steps must succeed once space is freed.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { RealCorpus } from '../../src/host/inputs/corpus.ts';
import { sealRecord } from '../../src/base/records/envelope.ts';
import type { InputSource } from '../../src/host/inputs/files/source.ts';
import { mountSmall } from '../support/mounts.ts';
import { temporaryDirectory } from '../support/fs.ts';

const ITEM = 'ab'.repeat(32);
const EPOCH = 'e'.repeat(64);

/** Runs `body` in a tmpfs of 256 KiB; skips where none can be mounted. */
const onSmallFileSystem = async (
  t: TestContext,
  body: (root: string) => Promise<void>,
): Promise<void> => {
  const root = mountSmall(t, 'size=256k');
  if (root === null) return;
  for (const name of ['coordination', 'output']) mkdirSync(join(root, name));
  await body(root);
};

const corpusAt = (root: string, input: InputSource): RealCorpus =>
  new RealCorpus({
    epoch: EPOCH,
    directory: join(root, 'coordination'),
    output: join(root, 'output'),
    input,
  });

const fill = (root: string): void => {
  assert.throws(() => writeFileSync(join(root, 'filler'), Buffer.alloc(400_000)), {
    code: 'ENOSPC',
  });
};

/** Recursively lists the names of all entries that are not directories. */
const filesIn = (path: string): string[] =>
  readdirSync(path, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => entry.name);

test('storing a result fails cleanly on a full file system and succeeds once space is freed', (t) =>
  onSmallFileSystem(t, async (root) => {
    const corpus = corpusAt(root, { kind: 'none' });
    const out = await corpus.stage(ITEM, 1);
    writeFileSync(join(out, 'x'), 'one');
    const inventory = await corpus.inventory(ITEM, 1);
    assert.ok('files' in inventory);
    const record = sealRecord({
      schema: 'flockstep-result-v1',
      epoch: EPOCH,
      item: ITEM,
      name: null,
      token: 1,
      exitStatus: 0,
      signal: null,
      timedOut: false,
      durationMs: 1,
      stdout: { bytes: 0, sha256: EPOCH, truncated: false, text: '', base64: null },
      stderr: { bytes: 0, sha256: EPOCH },
      files: inventory.files,
    });
    fill(root);
    const noSpace = { code: 'E_NO_SPACE', message: /ENOSPC/ };
    await assert.rejects(corpus.seal(ITEM, 1, inventory.files, record), noSpace);
    const digest = createHash('sha256').update(record).digest('hex');
    assert.equal(await corpus.publish(ITEM, 1, digest), 'missing');
    rmSync(join(root, 'filler'));
    await corpus.seal(ITEM, 1, inventory.files, record);
    assert.equal(await corpus.publish(ITEM, 1, digest), 'published');
  }));

test('storing listed inputs on a full file system leaves no partial files and can be retried', (t) =>
  onSmallFileSystem(t, async (root) => {
    const inputs = temporaryDirectory(t);
    writeFileSync(join(inputs, 'one'), Buffer.alloc(10_000, 'a'));
    writeFileSync(join(inputs, 'list'), 'one\n');
    const corpus = corpusAt(root, { kind: 'list', path: join(inputs, 'list') });
    const scan = async (): Promise<string[]> => {
      const kinds: string[] = [];
      for await (const entry of corpus.scan({ rank: 0, size: 1 })) kinds.push(entry.kind);
      return kinds;
    };
    fill(root);
    await assert.rejects(scan(), { code: 'E_NO_SPACE' });
    assert.deepEqual(filesIn(join(root, 'coordination')), [], 'nothing half is left');
    rmSync(join(root, 'filler'));
    assert.deepEqual(await scan(), ['input']);
  }));
