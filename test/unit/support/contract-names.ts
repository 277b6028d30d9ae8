/**
 * Cases for ports-contract.ts that cover paths with untrusted content, and the `fresh-name` write
 * mode, in which each write creates a new file.
 */
import assert from 'node:assert/strict';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { FRAME_FILES_KEPT } from '../../../src/base/records/limits.ts';
import type { ContractSubjects } from '../ports-contract.ts';
import { bytesOf, eventually, MAX, text } from './contract.ts';

export const nameCases: Record<string, (subjects: ContractSubjects) => Promise<void>> = {
  'examine tells what stands under a name, and its size before its content': async (both) => {
    const { first, second } = both;
    await first.directory.makeDirectory('seen/folder');
    assert.deepEqual(first.directory.examine('seen/absent', MAX), { kind: 'absent' });
    assert.deepEqual(first.directory.examine('nothing/here', MAX), { kind: 'absent' });
    assert.equal(first.directory.examine('seen/folder', MAX).kind, 'odd');
    await first.directory.createOnce('seen/file', bytesOf('12345'));
    const found = await eventually(
      second.clock,
      () => second.directory.examine('seen/file', 5),
      (reading) => reading.kind === 'bytes' && reading.bytes.length === 5,
      'the file',
    );
    assert.equal(found.kind === 'bytes' && text(found.bytes), '12345');
    assert.deepEqual(first.directory.examine('seen/file', 4), { kind: 'too-large', bytes: 5 });
  },

  'move gives whatever stands there another name; nothing there is fine': async ({ first }) => {
    await first.directory.makeDirectory('from/folder');
    await first.directory.makeDirectory('to');
    await first.directory.createOnce('from/file', bytesOf('x'));
    await first.directory.move('from/file', 'to/file');
    await first.directory.move('from/folder', 'to/folder');
    await first.directory.move('from/absent', 'to/absent');
    assert.deepEqual(first.directory.listFresh('from'), []);
    assert.deepEqual(first.directory.listFresh('to'), ['file', 'folder']);
    assert.equal(first.directory.examine('to/file', MAX).kind, 'bytes');
  },

  'frames under fresh names: each whole for a second client, the last few stay (P-18)': async ({
    first,
    second,
  }) => {
    await first.directory.makeDirectory('registers');
    const trail = first.directory.createTrail('registers/t.d');
    for (let sequence = 1; sequence <= 3 * FRAME_FILES_KEPT; sequence += 1)
      trail.write(bytesOf(`frame ${sequence}\n`), sequence);
    const newest = 3 * FRAME_FILES_KEPT;
    const kept = Array.from({ length: FRAME_FILES_KEPT }, (_, at) => `${newest - at}.json`);
    await eventually(
      second.clock,
      () => second.directory.listFresh('registers/t.d'),
      (found) => found?.join() === kept.toSorted().join(),
      'exactly the last names',
    );
    const seen = second.directory.readFresh(`registers/t.d/${newest}.json`, MAX);
    assert.equal(text(seen), `frame ${newest}\n`);
    // A sequence number that is already in use cannot be written again.
    assert.throws(() => trail.write(bytesOf('again'), newest), FlockstepError);
  },
};
