/**
 * Kills a command of ThreadStarter, and raises a signal before the thread reports the exit. Prints
 * the signal and the exit in the order in which they are handled.
 */
import { createCapturePipes } from '../../src/host/workers/command/capture-pipe.ts';
import { ThreadStarter } from '../../src/host/workers/command/thread-starter.ts';

const [stdout, stderr] = createCapturePipes(2);
const starter = new ThreadStarter();

process.on('SIGTERM', () => console.log('signal'));
// The starter's own listener has just asked the thread to reap the command. Block, so that the
// reply and the signal are both waiting at the next poll.
process.once('SIGCHLD', () => {
  process.kill(process.pid, 'SIGTERM');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
});

const common = { PATH: '/usr/bin:/bin' };
starter.start(
  { argv: ['sleep', '60'], common, environment: {}, stdout: stdout!, stderr: stderr! },
  {
    started: (pid) => void setImmediate(() => process.kill(pid, 'SIGKILL')),
    failed: (error) => {
      throw error;
    },
    ended: () => {
      console.log('exit');
      process.exit(0);
    },
    returned: () => {},
    isBeingEnded: () => false,
    setTimed: () => {},
  },
);
