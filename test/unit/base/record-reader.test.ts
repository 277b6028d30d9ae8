import assert from 'node:assert/strict';
import { test } from 'node:test';
import { damagedRecord } from '../../../src/base/async/record-reader.ts';
import type { SharedDirectory } from '../../../src/base/ports/directory.ts';
import { layout } from '../../../src/base/records/layout.ts';

test('the error for a damaged record advises moving it away only if the job can resume without it', () => {
  const directory = { hostPath: (path: string) => path } as SharedDirectory;
  const messageFor = (path: string) => damagedRecord(directory, path, 'empty').message;
  for (const path of [layout.view(1), layout.job('epoch')])
    assert.match(messageFor(path), /the file is empty; restore it from a backup, or remove/);
  assert.match(messageFor(layout.view(2)), /the file is empty; move the file away/);
});
