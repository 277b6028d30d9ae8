/**
 * Preloaded into a program (`--import`): the program fails if a timer is still set when its event loop
 * has nothing left to do. Such a timer does not keep this process alive, but it would go on in one that lives.
 */
import { createHook } from 'node:async_hooks';

const timers = new Map<number, string>();

createHook({
  init: (id, type) => {
    if (type === 'Timeout') timers.set(id, new Error('a timer is left').stack ?? '');
  },
  destroy: (id) => void timers.delete(id),
}).enable();

// Node calls the destroy hooks one turn after a timer has ended.
process.once('beforeExit', () =>
  setImmediate(() => {
    const left = [...timers.values()].filter((stack) => stack.includes('/dist/library/'));
    if (left.length === 0) return;
    process.stderr.write(`${left.join('\n')}\n`);
    process.exitCode = 1;
  }),
);
