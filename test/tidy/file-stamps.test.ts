/**
 * Checks that only host/fs/file-stamp.ts and its Python counterpart read the `stat` fields that
 * identify a file and its version (its "stamp").
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const FIELD = /\b(ino|[mc]timeNs|ctimeMs)\b|\.[mc]time\b|\.st_(ino|[mc]time)|\bget[mc]time\b/;
/** `mtimeMs` may be used for ages and ordering, but not in a key or an equality test. */
const TIME_AS_STAMP = /\$\{[^}]*mtimeMs|mtimeMs\)* [!=]==|[!=]== [\w.?(]*mtimeMs/;

const ALLOWED = [
  'src/host/fs/file-stamp.ts',
  // Measures the precision of a file system's times.
  'src/host/fs/mount/facts.ts',
  // Identifies the Node binary and a bundle on this host, before any bundle is loaded.
  'src/host/loader/code-cache.ts',
  // Estimates a heartbeat's age. The lock on a path must not load host/fs.
  'src/host/lock/directory.ts',
  // Looks up a file in /proc/locks, and the layering rules forbid it to import from host/fs.
  'src/host/process/process-facts.ts',
  'src/python/flockstep/_file_stamp.py',
  // The counterpart of host/lock/directory.ts.
  'src/python/flockstep/_lock/directory.py',
  // Compares the files that the clients of one NFS server have opened.
  'src/python/flockstep/mpi/_rank/files/mounts.py',
  // Recognizes an inherited pipe, which is never on a shared file system.
  'src/python/flockstep/mpi/_rank/handover.py',
];

const takesStamps = (text: string): boolean => FIELD.test(text) || TIME_AS_STAMP.test(text);

test('only allowlisted modules compare inode numbers or file timestamps', () => {
  const found = projectFiles()
    .filter((path) => /^src\/.*\.(ts|py)$/.test(path))
    .filter((path) => takesStamps(readFileSync(join(projectRoot, path), 'utf8')));
  assert.deepEqual(found.toSorted(), ALLOWED);
});

test('the file stamp check distinguishes timestamp comparisons from age calculations', () => {
  for (const text of [
    '{ ino } = status',
    '`${size} ${mtimeMs}`',
    'a.mtimeMs !== old',
    's.st_mtime_ns',
  ])
    assert.ok(takesStamps(text), text);
  assert.ok(!takesStamps('Date.now() - status.mtimeMs'));
});
