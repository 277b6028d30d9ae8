/**
 * The source code of the worker threads in which thread-starter.ts spawns commands. It is a string
 * so that it needs no separate bundle.
 *
 * Node reports a child that was killed by a real-time signal as successful, so the main thread
 * reads the true wait status from /proc. That is possible only until the child is reaped. libuv
 * reaps a child only in the event loop that spawned it, so each worker thread blocks its event loop
 * until the main thread asks it to reap a command.
 */
export const SPAWN_PROGRAM = `
const { spawn } = require('node:child_process');
const { parentPort, receiveMessageOnPort, workerData } = require('node:worker_threads');

const { wakeFlag } = workerData;
const requests = [];
const children = new Set();
// The event loop runs until these commands have ended.
const awaited = new Set();

const finish = (reply) => {
  children.delete(reply.id);
  awaited.delete(reply.id);
  parentPort.postMessage(reply);
  setImmediate(serve);
};

const start = ({ id, argv, cwd, environment, stdio }) => {
  const fail = ({ code, errno, message }) =>
    finish({ kind: 'failed', id, error: { code, errno, message } });
  try {
    const child = spawn(argv[0], argv.slice(1), { detached: true, cwd, env: environment, stdio });
    if (child.pid === undefined) {
      // ENOENT, EACCES and the like come as an event, other errors are thrown.
      awaited.add(id);
      child.on('error', fail);
      return;
    }
    children.add(id);
    child.on('exit', (exitStatus, signal) => finish({ kind: 'ended', id, exitStatus, signal }));
    parentPort.postMessage({ kind: 'started', id, pid: child.pid });
  } catch (error) {
    awaited.add(id);
    setImmediate(fail, error);
  }
};

const serve = () => {
  for (;;) {
    Atomics.store(wakeFlag, 0, 0);
    const request = requests.shift() ?? receiveMessageOnPort(parentPort)?.message;
    if (request?.kind === 'start') start(request);
    else if (request?.kind === 'reap') {
      if (children.has(request.id)) awaited.add(request.id);
    } else if (awaited.size > 0) return;
    else Atomics.wait(wakeFlag, 0, 0);
  }
};

parentPort.on('message', (request) => {
  requests.push(request);
  setImmediate(serve);
});
`;
