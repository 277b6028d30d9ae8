/**
 * Tests MPI.Win and MPI.File on one host. The ranks' assertions are in mpi/windows.py and
 * mpi/files.py.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { missingCloudpickle, missingNumpy } from '../../support/python.ts';
import { launch, programNamed } from '../mpi-helpers.ts';

const run = (context: TestContext, masters: number, program: string, checks: string[]) =>
  launch(context, masters, ['-n', '4', programNamed(program), ...checks]).ended;

describe('windows and files of flockstep.mpi', { skip: missingCloudpickle, concurrency: 2 }, () => {
  test('a window stays accessible while its rank is computing, waiting or finished', async (context) => {
    const ended = await run(context, 2, 'windows.py', [
      'target_computes',
      'one_swap_wins',
      'flush_completes_large_requests',
      'reader_passes_blocked_writer',
      'shared',
      'dynamic',
      'errors',
      'signal_handler_runs',
      'target_has_ended',
    ]);
    assert.deepEqual(ended, { statuses: [0, 0], stdout: '42\n', stderr: '' });
  });

  for (const globals of ['released', 'held'])
    test(`exit handlers and finalizers can use MPI when the program's globals are ${globals} during interpreter shutdown`, async (context) => {
      const program = ['-n', '3', programNamed('cleanup.py'), globals];
      const { directory, ended } = launch(context, 1, program);
      assert.deepEqual(await ended, { statuses: [0], stdout: '41\n', stderr: '' });
      assert.deepEqual(readFileSync(join(directory, 'log'), 'utf8').trim().split('\n').toSorted(), [
        ...['finalizer', 'handler'].flatMap((when) => [0, 1, 2].map((rank) => `${when} ${rank}`)),
        'late 1',
        'window 40 read by 2',
      ]);
    });

  test(
    'a Python finalizer with an indirect reference to MPI can still use NumPy and files at exit',
    { skip: missingNumpy() },
    async (context) => {
      const ended = await run(context, 1, 'indirect_cleanup.py', []);
      assert.deepEqual(ended, { statuses: [0], stdout: '4j\n', stderr: '' });
    },
  );

  test("a deadlock among ranks waiting on an MPI window is reported with each rank's blocked call", async (context) => {
    const { statuses, stderr } = await run(context, 1, 'windows.py', ['stuck']);
    assert.deepEqual(statuses, [1]);
    assert.deepEqual(stderr.replaceAll(/, at windows\.py:\d+/g, '').match(/rank \d: .*/g), [
      'rank 0: waiting in Fence',
      'rank 1: waiting in Lock for another rank to unlock the window of rank 3',
      'rank 2: waiting in Wait for the Complete of rank 0',
      'rank 3: waiting at exit for the other ranks, because its program ended with a window or file still open',
    ]);
  });

  test('ranks write and read one file through views and pointers', async (context) => {
    const checks = [
      'interleaved_pages',
      'merged',
      'shared_pointer',
      'rotated',
      'refreshes_before_open',
      'random_views',
      'bounded_memory',
      'errors',
    ];
    assert.deepEqual(await run(context, 1, 'files.py', checks), {
      statuses: [0],
      stdout: 'bytes: 40 bytes\nview: 20000 bytes\nself: 20000 bytes\nall: 20000 bytes\n',
      stderr: '',
    });
  });
});
