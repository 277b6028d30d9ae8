/** MPI.Win and MPI.File on one host. mpi/windows.py and mpi/files.py have the ranks' checks. */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { missingCloudpickle } from '../../support/python.ts';
import { launch, programNamed } from '../mpi-helpers.ts';

const run = (context: TestContext, masters: number, program: string, checks: string[]) =>
  launch(context, masters, ['-n', '4', programNamed(program), ...checks]).ended;

describe('windows and files of flockstep.mpi', { skip: missingCloudpickle, concurrency: 2 }, () => {
  test('a window is served while its rank computes, waits or has ended', async (context) => {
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

  test('a deadlock is reported although the ranks serve a window', async (context) => {
    const { statuses, stderr } = await run(context, 1, 'windows.py', ['stuck']);
    assert.deepEqual(statuses, [1]);
    assert.deepEqual(stderr.replaceAll(/, at windows\.py:\d+/g, '').match(/rank \d: .*/g), [
      'rank 0: waiting in Fence',
      'rank 1: waiting in Lock for another rank to unlock the window of rank 3',
      'rank 2: waiting in Wait for the Complete of rank 0',
      'rank 3: waiting in end for the other ranks, because a window or file is still open',
    ]);
  });

  test('ranks write and read one file through views and pointers', async (context) => {
    const checks = [
      'interleaved_pages',
      'merged',
      'shared_pointer',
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
